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

// dialer lets Raft dial peers by name. Its streams end with the transport.
type dialer struct {
	*oneStream
	t *transport
}

// Dial gives up sooner than Raft asks: a dial that began while the link was down may not notice that it is back.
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

// bindToContext makes a stream end with a context.
func bindToContext(ctx context.Context, c net.Conn) net.Conn {
	return &boundConn{c, context.AfterFunc(ctx, func() { _ = c.Close() })}
}

type boundConn struct {
	net.Conn
	unbind func() bool
}

// Write gives up on a peer that reads no more, such as one that has refused a snapshot. Raft's own
// deadline grows with the snapshot, to hours.
func (c *boundConn) Write(b []byte) (int, error) {
	_ = c.SetWriteDeadline(time.Now().Add(rpcTimeout))
	return c.Conn.Write(b)
}

func (c *boundConn) Close() error {
	c.unbind()
	return c.Conn.Close()
}

// oneStream gives a transport a single stream of a peer's, or none.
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
