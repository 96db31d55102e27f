package p2p

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"fmt"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
)

// Report is the announcement (see Config.News) that a peer sent in its hello. Any peer can send one, admitted or not.
type Report struct {
	News []byte
	// Proof is opaque evidence for News, such as a signature. Peers that speak only the first hello protocol send none.
	Proof []byte
	// Key is the sender's identity, authenticated by the connection. Network is the network ID that the sender claims.
	Key     ed25519.PublicKey
	Network [32]byte
}

// SetNews sets the announcement and its proof that every later hello carries. The proof is truncated to 255 bytes.
func (h *Host) SetNews(news, proof []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.news, h.proof = news, proof[:min(len(proof), maxProof)]
}

func (h *Host) currentNews() (news, proof []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.news, h.proof
}

// Tell sets the announcement that every later hello carries, and closes all connections. A peer whose next stream is
// refused then exchanges hellos, and so receives the announcement. A proof that SetNews set for the same news is kept.
func (h *Host) Tell(news []byte) {
	h.mu.Lock()
	if !bytes.Equal(h.news, news) {
		h.news, h.proof = news, nil
	}
	h.mu.Unlock()
	for _, id := range h.swarm.Peers() {
		if err := h.swarm.ClosePeer(id); err != nil {
			h.log.Debug("close connections", "error", err)
		}
	}
}

// deliverNews passes the announcement in a peer's hello to Config.OnNews and Config.OnReport. If it equals this host's
// own announcement, OnNews is skipped, and OnReport is called only while this host lacks a proof.
func (h *Host) deliverNews(from peer.ID, theirs hello) {
	if len(theirs.news) == 0 {
		return
	}
	news, proof := h.currentNews()
	known := bytes.Equal(theirs.news, news)
	if h.config.OnNews != nil && !known {
		h.config.OnNews(theirs.news)
	}
	if h.config.OnReport == nil || known && len(proof) > 0 {
		return
	}
	r := Report{News: theirs.news, Proof: theirs.proof, Network: theirs.network}
	if key, err := from.ExtractPublicKey(); err == nil {
		r.Key, _ = key.Raw() // without a key the report counts as anonymous
	}
	h.config.OnReport(r)
}

// Greet exchanges hellos, and with them announcements, with a peer that is not on the allow list, and disconnects. The
// peer gains no access by it. Greet does nothing for an admitted peer. It takes at most 10 seconds.
func (h *Host) Greet(ctx context.Context, p Peer) error {
	m, err := h.member(p)
	if err != nil {
		return err
	}
	if m.id == h.swarm.LocalPeer() || h.gate.memberOf(m.id) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	h.gate.greeting.Store(m.id, true)
	defer h.gate.greeting.Delete(m.id)
	if m.address != nil {
		h.book.AddAddr(m.id, m.address, peerstore.TempAddrTTL)
	}
	var c network.Conn
	if c, err = h.connect(ctx, m); err == nil {
		defer c.Close()
		_, err = h.exchangeHellos(ctx, c, false)
	}
	if err != nil {
		return fmt.Errorf("p2p: greet %s: %w", p.Name, err)
	}
	return nil
}
