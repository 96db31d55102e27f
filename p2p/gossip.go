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
	// offerEvery bounds how often a peer that refuses this host is sent its document.
	offerEvery = time.Second
)

// gossip exchanges one public, self-authenticating document. It is open to peers outside the allow list, because the
// document is how a host with an outdated list learns of them.
type gossip struct {
	protocol protocol.ID
	handler  atomic.Pointer[gossipHandler]
	// unlistedMu is held while the document of a peer outside the allow list is verified.
	unlistedMu sync.Mutex
}

type gossipHandler struct {
	ours    func() []byte
	receive func([]byte)
}

// SetGossip sets the source of this host's document, and the receiver of others'. Anybody can read the one and send
// the other, up to 256 KiB.
func (h *Host) SetGossip(ours func() []byte, receive func([]byte)) {
	h.gossip.handler.Store(&gossipHandler{ours, receive})
}

// Gossip exchanges documents with a peer of the allow list, even if that peer does not admit this host.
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

// offerGossip sends the document to a peer that has just refused this host, before the connection closes.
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

// answerGossip serves one stream, whose deadline is set.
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
