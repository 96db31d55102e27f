package p2p

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
)

const (
	maxGossipBytes = 256 << 10
	// offerEvery is the minimum interval between two gossip exchanges with a peer that refuses this host.
	offerEvery = time.Second
)

// gossip is the state of a protocol in which two hosts swap one public, self-authenticating document each, such as a
// signed list of validators. It is open to peers outside the allow list, because the document is how a host with an
// outdated list learns of them.
type gossip struct {
	protocol protocol.ID
	handler  atomic.Pointer[gossipHandler]
	// unlistedMu is held while an unlisted peer's document is verified. Documents that other unlisted peers send
	// meanwhile are dropped.
	unlistedMu sync.Mutex
}

type gossipHandler struct {
	ours    func() []byte
	receive func([]byte)
}

// SetGossip sets the callbacks of the gossip protocol: ours returns this host's document, and receive gets a peer's.
// Any peer, admitted or not, can read the former and send the latter, up to 256 KiB.
func (h *Host) SetGossip(ours func() []byte, receive func([]byte)) {
	h.gossip.handler.Store(&gossipHandler{ours, receive})
}

// Gossip swaps documents (see SetGossip) with the listed peer to, even if that peer does not admit this host.
func (h *Host) Gossip(ctx context.Context, to string) error {
	m := h.gate.member(to)
	if m == nil {
		return fmt.Errorf("p2p: gossip with %s: %w", to, ErrNotAdmitted)
	}
	c, err := h.connect(ctx, m)
	if err != nil {
		return err
	}
	return h.gossipOn(ctx, c)
}

// offerGossip swaps gossip documents with a peer that has just refused this host, before the connection closes, so that
// the peer can update an outdated allow list. It does so at most once per offerEvery.
func (h *Host) offerGossip(ctx context.Context, m *member, c network.Conn) {
	m.offering.Lock() // other refused dials wait here, and do not close the connection meanwhile
	defer m.offering.Unlock()
	if c.IsClosed() || time.Since(m.offered) < offerEvery {
		return
	}
	if err := h.gossipOn(ctx, c); err != nil {
		h.log.Debug("gossip failed", "peer", m.name, "error", err)
	}
	m.offered = time.Now()
}

func (h *Host) gossipOn(ctx context.Context, c network.Conn) error {
	handler := h.gossip.handler.Load()
	if handler == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, negotiateTimeout)
	defer cancel()
	s, err := openStream(ctx, c, h.gossip.protocol)
	if err != nil {
		return err
	}
	defer s.Close()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	if _, err := s.Write(handler.ours()); err != nil {
		return err
	}
	if err := s.CloseWrite(); err != nil {
		return err
	}
	theirs, err := io.ReadAll(io.LimitReader(s, maxGossipBytes))
	if err == nil {
		handler.receive(theirs)
	}
	return err
}

// answerGossip serves an inbound gossip stream: it reads the peer's document and replies with this host's. The caller
// has set the stream's deadline.
func (h *Host) answerGossip(s network.Stream, admitted bool) {
	defer s.Close()
	theirs, err := io.ReadAll(io.LimitReader(s, maxGossipBytes))
	handler := h.gossip.handler.Load()
	if err != nil || handler == nil {
		return
	}
	if admitted {
		handler.receive(theirs)
	} else if h.gossip.unlistedMu.TryLock() { // the sender tries again
		handler.receive(theirs)
		h.gossip.unlistedMu.Unlock()
	}
	_, _ = s.Write(handler.ours())
}
