package p2p

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/multiformats/go-multistream"
)

// These errors are the reasons for which Dial fails. Test for them with errors.Is.
var (
	// ErrNotAdmitted means that one of the two nodes does not have the other on its allow list.
	ErrNotAdmitted error = notAdmitted{}
	// ErrOtherGenesis means that the peer has another network ID: it runs another ledger, or is on the other side of a
	// forced recovery. Dial's message shows a prefix of both IDs.
	ErrOtherGenesis = errors.New("it runs another genesis")
	// ErrOtherVersion means that the peer supports no version of the hello message that this release understands.
	ErrOtherVersion = errors.New("it speaks another version")
	// ErrUnreachable means that no host with the peer's key answers at its address, or that the peer is not listening
	// for the stream name. The caller may retry later.
	ErrUnreachable = errors.New("unreachable")
)

// notAdmitted is the type of ErrNotAdmitted. Its method lets callers recognize the error without importing this
// package.
type notAdmitted struct{}

func (notAdmitted) Error() string { return "not admitted" }

// NotAdmitted marks the error as an allow-list refusal, for packages that do not import p2p.
func (notAdmitted) NotAdmitted() bool { return true }

// Dial opens a stream called name to the listed peer to, over an existing connection or a new one. It takes at most 10
// seconds. Success means that the peer was listening for name when the stream was opened. The error includes a remedy,
// and wraps ErrNotAdmitted, ErrOtherGenesis, ErrOtherVersion, ErrUnreachable, or net.ErrClosed after Close.
func (h *Host) Dial(ctx context.Context, to, name string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	s, err := h.dial(ctx, to, name)
	if err == nil {
		return newConn(s, h.config.Name, to), nil
	}
	if closed := h.errClosed(); closed != nil {
		err = closed
	}
	return nil, fmt.Errorf("p2p: dial %s: %w", to, err)
}

func (h *Host) dial(ctx context.Context, to, name string) (network.Stream, error) {
	proto, err := h.protocol(name)
	if err != nil {
		return nil, err
	}
	m := h.gate.member(to)
	if m == nil {
		return nil, fmt.Errorf("%w: %s has no peer of this name on its allow list: check the name, or have it added", ErrNotAdmitted, h.config.Name)
	}
	// Try twice: an existing connection may be stale, or the cause of a refusal may end while the reason is requested.
	var last error
	for range 2 {
		c, err := h.connect(ctx, m)
		if err != nil {
			return nil, err
		}
		s, err := openStream(ctx, c, proto)
		if err == nil {
			return s, nil
		}
		if !c.IsClosed() && ctx.Err() == nil {
			err = h.refusalReason(ctx, c)
		}
		if errors.Is(err, ErrNotAdmitted) {
			h.offerGossip(ctx, m, c)
		}
		switch {
		case errors.Is(err, ErrNotAdmitted), errors.Is(err, ErrOtherGenesis), errors.Is(err, ErrOtherVersion):
			c.Close() // of no use to either side
			h.gate.logRefusal(m, err)
			return nil, err
		case err == nil:
			last = fmt.Errorf("%w: it does not serve %q now: it may be starting, stopping or overloaded: try again", ErrUnreachable, name)
		case ctx.Err() != nil:
			return nil, fmt.Errorf("%w: it is connected but does not answer: %w: try again, and look at its load", ErrUnreachable, ctx.Err())
		default:
			last = fmt.Errorf("%w: it drops the connection: %w: try again, and look at its log", ErrUnreachable, err)
		}
	}
	return nil, last
}

// dialWithoutBackoff connects to m without libp2p's back-off, which would delay reaching a restarted peer by 5 seconds
// or more. network.WithForceDirectDial skips it too, but such a dial panics in libp2p if the swarm closes meanwhile.
func (h *Host) dialWithoutBackoff(ctx context.Context, m *member) (network.Conn, error) {
	for {
		h.swarm.Backoff().Clear(m.id)
		c, err := h.swarm.DialPeer(ctx, m.id)
		if !errors.Is(err, swarm.ErrDialBackoff) { // a concurrent dial that fails sets the back-off again
			return c, err
		}
	}
}

// connect returns an open connection to a peer, dialing when there is none.
func (h *Host) connect(ctx context.Context, m *member) (network.Conn, error) {
	c, err := h.dialWithoutBackoff(ctx, m)
	if err == nil {
		return c, nil
	}
	var all *swarm.DialError
	if errors.As(err, &all) {
		if len(all.DialErrors) > 0 {
			err = all.DialErrors[0].Cause // one address, one cause: the rest of the text repeats it over several lines
		} else if all.Cause != nil {
			err = all.Cause
		}
	}
	var other sec.ErrPeerIDMismatch
	switch {
	case m.address == nil && m.addressErr != nil:
		return nil, fmt.Errorf("%w: it is not connected, and %w", ErrUnreachable, m.addressErr)
	case m.address == nil:
		return nil, fmt.Errorf("%w: it is not connected, and no address is known: wait for it to dial, or add its address", ErrUnreachable)
	case errors.As(err, &other):
		return nil, fmt.Errorf("%w: the node at %s has the key %s, not %s: check the address and the key", ErrUnreachable, m.address, keyText(other.Actual), keyText(m.id))
	case errors.Is(err, swarm.ErrNoGoodAddresses):
		return nil, fmt.Errorf("%w: the name in %s does not resolve, or the address is our own: check it", ErrUnreachable, m.address)
	case errors.Is(err, swarm.ErrGaterDisallowedConnection):
		return nil, fmt.Errorf("%w: it left the allow list of %s meanwhile", ErrNotAdmitted, h.config.Name)
	}
	return nil, fmt.Errorf("%w at %s: %w: check that it runs, its address, and the network between", ErrUnreachable, m.address, err)
}

// openStream opens a stream on the connection c, and waits until the peer has agreed to one of the protocols.
func openStream(ctx context.Context, c network.Conn, protos ...protocol.ID) (network.Stream, error) {
	s, err := c.NewStream(ctx)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { s.Reset() })
	proto, err := multistream.SelectOneOf(protos, s)
	if err == nil {
		err = s.SetProtocol(proto)
	}
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		s.Reset()
		return nil, err
	}
	return s, nil
}
