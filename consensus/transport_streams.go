package consensus

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/time/rate"
)

type limitedReader struct {
	ctx   context.Context
	from  io.Reader
	limit *rate.Limiter
}

func (r *limitedReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p[:min(len(p), r.limit.Burst())])
	if n > 0 {
		if e := r.limit.WaitN(r.ctx, n); e != nil && err == nil {
			err = e
		}
	}
	return n, err
}

// dialer is the raft.StreamLayer for outgoing requests. It dials peers by validator name, and its streams are closed
// when the transport hangs up.
type dialer struct {
	*oneStream
	t *transport
}

// Dial returns a pooled stream to the peer, or opens a new one. It uses a shorter timeout than Raft asks for, because a
// dial that began while the link was down may not notice that the link is back.
func (d *dialer) Dial(to raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	t := d.t
	if s, _ := t.raftStreams.Take(string(to)); s != nil {
		return s, nil
	}
	ctx, cancel := context.WithTimeout(t.ctx, t.cfg.stallUnit())
	defer cancel()
	c, err := t.cfg.Network.Dial(ctx, string(to), raftStream)
	if err != nil {
		return nil, err
	}
	return bindToContext(t.ctx, c), nil
}

// bindToContext wraps c so that it is closed when ctx ends, and so that each write times out after rpcTimeout.
func bindToContext(ctx context.Context, c net.Conn) net.Conn {
	return &boundConn{c, context.AfterFunc(ctx, func() { _ = c.Close() })}
}

type boundConn struct {
	net.Conn
	unbind func() bool
}

// Write fails after rpcTimeout if the peer has stopped reading, as it does when it refuses a snapshot. Raft's own
// deadline grows with the size of the snapshot, and can be hours.
func (c *boundConn) Write(b []byte) (int, error) {
	_ = c.SetWriteDeadline(time.Now().Add(rpcTimeout))
	return c.Conn.Write(b)
}

func (c *boundConn) Close() error {
	c.unbind()
	return c.Conn.Close()
}

// oneStream is a raft.StreamLayer whose Accept returns at most one connection, given in advance, and then blocks until
// Close. It cannot dial.
type oneStream struct {
	name   raft.ServerAddress
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newOneStream(name string, c net.Conn) *oneStream {
	s := &oneStream{name: raft.ServerAddress(name), conns: make(chan net.Conn, 1), closed: make(chan struct{})}
	if c != nil {
		s.conns <- c
	}
	return s
}

func (s *oneStream) Accept() (net.Conn, error) {
	select {
	case c := <-s.conns:
		return c, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

func (s *oneStream) Close() error   { s.once.Do(func() { close(s.closed) }); return nil }
func (s *oneStream) Addr() net.Addr { return nodeAddr(s.name) }

func (s *oneStream) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	return nil, errors.New("consensus: this transport does not dial")
}

// nodeAddr is a validator's name as a net.Addr.
type nodeAddr string

func (a nodeAddr) Network() string { return "consensus" }
func (a nodeAddr) String() string  { return string(a) }
