package consensus

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// admitRaftStream counts a peer's stream until end is called. An honest peer has one each for its pipeline, single
// requests, heartbeats, commits, votes and a snapshot, and three spare ones.
func (mf *messageFilter) admitRaftStream(from string) (end func(), ok bool) {
	if end, ok = mf.streams.Take(from); !ok {
		mf.refuse(from, fmt.Errorf("%s has %d streams open to Raft already", from, maxUnfinished))
	}
	return end, ok
}

// serveRaft hands the messages of one stream to the gate.
func (mf *messageFilter) serveRaft(ctx context.Context, conn net.Conn) {
	from := conn.RemoteAddr().String()
	end, ok := mf.admitRaftStream(from)
	if !ok {
		conn.Close()
		return
	}
	defer end()
	c := &inbound{Conn: conn, closed: make(chan struct{})}
	t := newNetworkTransport(mf.cfg, newOneStream(mf.cfg.Name, c))
	defer func() { _, _ = c.Close(), t.Close() }()
	for {
		select {
		case rpc := <-t.Consumer():
			if m, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
				c.expect(m.Size)
			}
			if !mf.deliver(ctx, from, rpc) {
				return
			}
		case <-c.closed:
			return
		case <-ctx.Done():
			return
		}
	}
}

// inbound is a stream that a peer opened to Raft: requests one after the other, each
// followed by its answer.
type inbound struct {
	net.Conn
	closed chan struct{}
	once   sync.Once

	mu sync.Mutex
	// read of the request so far, of at most most.
	read, most int64
	values     valueCounter
}

var errRequestTooLong = errors.New("consensus: a message to Raft is too long, or has too many parts")

func (c *inbound) Read(p []byte) (int, error) {
	k, err := c.Conn.Read(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	message := p[:k]
	if c.read == 0 && k > 0 {
		_ = c.SetReadDeadline(time.Now().Add(requestTime))
		c.values.begin()
		message = message[1:] // its kind
	}
	if c.read += int64(k); c.read > max(c.most, maxRequestBytes) || !c.values.consume(message) {
		return 0, errRequestTooLong
	}
	return k, err
}

// expect lets a snapshot of this size follow, which takes its time.
func (c *inbound) expect(size int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.most = c.read + size
	_ = c.SetReadDeadline(time.Time{})
}

// Write begins the answer, after which another request may take its time to come.
func (c *inbound) Write(p []byte) (int, error) {
	c.mu.Lock()
	c.read, c.most = 0, 0
	_ = c.SetReadDeadline(time.Time{})
	c.mu.Unlock()
	_ = c.SetWriteDeadline(time.Now().Add(requestTime))
	return c.Conn.Write(p)
}

func (c *inbound) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}
