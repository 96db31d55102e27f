package p2p

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// protocol validates a stream name, and returns its libp2p protocol ID, which includes the network ID.
func (h *Host) protocol(name string) (protocol.ID, error) {
	for _, r := range name {
		if (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '-' {
			return "", fmt.Errorf("the stream name %q may only have a-z, 0-9 and -", name)
		}
	}
	if name == "" {
		return "", errors.New("a stream needs a name of a-z, 0-9 and -")
	}
	return protocol.ID("/carbonledger/" + hex.EncodeToString(h.config.Network[:]) + "/" + name + "/1"), nil
}

// Listen returns a listener for the streams called name that admitted peers open. Up to 64 streams wait to be accepted,
// and further ones are reset. Closing the listener resets the waiting streams, leaves accepted ones open, and ends
// Accept with net.ErrClosed. A name can have one listener at a time.
func (h *Host) Listen(name string) (net.Listener, error) {
	proto, err := h.protocol(name)
	if err != nil {
		return nil, fmt.Errorf("p2p: listen for %s: %w", name, err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return nil, fmt.Errorf("p2p: listen for %s: host %s: %w", name, h.config.Name, net.ErrClosed)
	}
	if h.listeners[proto] != nil {
		return nil, fmt.Errorf("p2p: listen for %s: it has a listener already: close that one first", name)
	}
	l := &listener{host: h, proto: proto, waiting: make(chan *conn, acceptBacklog), done: make(chan struct{})}
	h.listeners[proto] = l
	h.memberProtocols.AddHandler(proto, nil)
	return l, nil
}

// handle serves an inbound stream, on a goroutine that libp2p starts for it. It negotiates the protocol, and passes the
// stream to the hello handler, the gossip handler or a listener. Unlisted peers are offered only hello and gossip.
func (h *Host) handle(s network.Stream) {
	if !h.begin() {
		s.Reset()
		return
	}
	defer h.handlers.Done()
	from, ok := h.gate.admitStream(s.Conn())
	if !ok || s.SetDeadline(time.Now().Add(negotiateTimeout)) != nil {
		s.Reset()
		return
	}
	offered := h.publicProtocols
	if from != nil {
		offered = h.offeredTo(from)
	}
	proto, _, err := offered.Negotiate(s)
	if err == nil {
		err = s.SetProtocol(proto)
	}
	if err != nil {
		s.Reset()
		return
	}
	if proto == helloProtocol || proto == provenHelloProtocol {
		h.answerHello(s, from != nil)
		return
	}
	if proto == h.gossip.protocol {
		h.answerGossip(s, from != nil)
		return
	}
	h.mu.Lock()
	l := h.listeners[proto]
	h.mu.Unlock()
	if l == nil || s.SetDeadline(time.Time{}) != nil || !l.deliver(newConn(s, h.config.Name, from.name)) {
		s.Reset()
	}
}

type listener struct {
	host    *Host
	proto   protocol.ID
	waiting chan *conn
	done    chan struct{}

	mu     sync.Mutex
	closed bool
}

// deliver queues a stream for Accept. It returns false if the queue is full or the listener is closed.
func (l *listener) deliver(c *conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	select {
	case l.waiting <- c:
		return true
	default:
		l.host.log.Warn("stream reset: the accept queue is full", "peer", c.remote, "protocol", l.proto, "waiting", len(l.waiting))
		return false
	}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.waiting:
		return c, nil
	case <-l.done:
		return nil, &net.OpError{Op: "accept", Net: "p2p", Addr: l.Addr(), Err: net.ErrClosed}
	}
}

func (l *listener) Addr() net.Addr { return addr(l.host.config.Name) }

func (l *listener) Close() error {
	l.host.mu.Lock()
	if l.host.listeners[l.proto] == l {
		delete(l.host.listeners, l.proto)
		l.host.memberProtocols.RemoveHandler(l.proto)
	}
	l.host.mu.Unlock()
	l.shut()
	return nil
}

func (l *listener) shut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return
	}
	l.closed = true
	close(l.done)
	for {
		select {
		case c := <-l.waiting:
			c.stream.Reset()
		default:
			return
		}
	}
}

// addr is a node's name as a net.Addr.
type addr string

func (a addr) Network() string { return "p2p" }
func (a addr) String() string  { return string(a) }

// conn adapts a libp2p stream to net.Conn. Errors from Read and Write other than io.EOF are *net.OpError and name both
// ends. Reads are serialized, and so are Writes: concurrent Writes overrun a yamux stream's window, and the peer then
// closes the whole connection (go-yamux v5.1.0; nettest's RacyWrite shows it).
type conn struct {
	stream        network.Stream
	local, remote addr
	reads, writes sync.Mutex
	closed        atomic.Bool
}

func newConn(s network.Stream, local, remote string) *conn {
	return &conn{stream: s, local: addr(local), remote: addr(remote)}
}

func (c *conn) Read(b []byte) (int, error) {
	c.reads.Lock()
	defer c.reads.Unlock()
	n, err := c.stream.Read(b)
	return n, c.netError("read", err)
}

func (c *conn) Write(b []byte) (int, error) {
	c.writes.Lock()
	defer c.writes.Unlock()
	n, err := c.stream.Write(b)
	return n, c.netError("write", err)
}

func (c *conn) Close() error {
	c.closed.Store(true)
	return c.stream.Close()
}

func (c *conn) LocalAddr() net.Addr           { return c.local }
func (c *conn) RemoteAddr() net.Addr          { return c.remote }
func (c *conn) SetDeadline(t time.Time) error { return c.netError("set", c.stream.SetDeadline(t)) }
func (c *conn) SetReadDeadline(t time.Time) error {
	return c.netError("set", c.stream.SetReadDeadline(t))
}
func (c *conn) SetWriteDeadline(t time.Time) error {
	return c.netError("set", c.stream.SetWriteDeadline(t))
}

// netError converts a stream error to the form that users of net.Conn expect: net.ErrClosed after a local Close, io.EOF
// for a read after the peer's Close, and os.ErrDeadlineExceeded after a deadline.
func (c *conn) netError(op string, err error) error {
	var timeout interface{ Timeout() bool }
	switch {
	case err == nil:
		return nil
	case c.closed.Load():
		err = net.ErrClosed
	case err == io.EOF && op == "read":
		return err
	case errors.As(err, &timeout) && timeout.Timeout():
		err = os.ErrDeadlineExceeded
	}
	return &net.OpError{Op: op, Net: "p2p", Source: c.local, Addr: c.remote, Err: err}
}
