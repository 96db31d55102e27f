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

// admitRaftStream counts a peer's stream to Raft as open until end is called. ok is false if the peer has too many open
// already. A correct peer has one each for its pipeline, single requests, heartbeats, commit notices, votes and a
// snapshot, and three spare ones.
func (mf *messageFilter) admitRaftStream(from string) (end func(), ok bool) {
	if end, ok = mf.streams.Take(from); !ok {
		mf.refuse(from, fmt.Errorf("%s has %d streams open to Raft already", from, maxUnfinished))
	}
	return end, ok
}

// serveRaft decodes the Raft requests on a peer's stream and passes them through the message filter, until the stream
// ends. Each stream gets its own raft.NetworkTransport, so that the sender of every request is known.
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

// inbound wraps a stream that a peer opened to Raft, and limits the size, the number of values and the reading time of
// each request. The stream carries one request at a time, each followed by its response.
type inbound struct {
	net.Conn
	closed chan struct{}
	once   sync.Once

	// mu guards the fields below it.
	mu sync.Mutex
	// read counts the bytes of the current request that have been read. limit replaces maxRequestBytes as their bound
	// when a larger snapshot follows the request, and is 0 if no snapshot follows.
	read, limit int64
	values      valueCounter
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
		message = message[1:] // the first byte is the RPC type, and not MessagePack
	}
	if c.read += int64(k); c.read > max(c.limit, maxRequestBytes) || !c.values.consume(message) {
		return 0, errRequestTooLong
	}
	return k, err
}

// expect allows size more bytes for the snapshot that follows the current request. It removes the read deadline,
// because the transfer can take long.
func (c *inbound) expect(size int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.limit = c.read + size
	_ = c.SetReadDeadline(time.Time{})
}

// Write sends a response. That ends the current request, so it resets the byte count, and removes the read deadline
// until the next request begins.
func (c *inbound) Write(p []byte) (int, error) {
	c.mu.Lock()
	c.read, c.limit = 0, 0
	_ = c.SetReadDeadline(time.Time{})
	c.mu.Unlock()
	_ = c.SetWriteDeadline(time.Now().Add(requestTime))
	return c.Conn.Write(p)
}

func (c *inbound) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}
