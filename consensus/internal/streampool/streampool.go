// Package streampool keeps streams to peers open, so that a request does not pay a round trip for opening one.
//
// It suits protocols in which the peer only answers. A peer of an earlier release may not serve the protocol at all, so
// the pool finds that out in the background, and callers need another way to reach it.
package streampool

import (
	"bufio"
	"context"
	"net"
	"slices"
	"sync"
	"time"
)

// maxIdle is the maximum number of idle streams that the pool keeps to one peer.
const maxIdle = 256

// Pool holds the unused streams of one protocol. It is safe for concurrent use.
type Pool struct {
	dial  func(ctx context.Context, peer string) (net.Conn, error)
	retry time.Duration

	mu    sync.Mutex
	peers map[string]*peer
}

type peer struct {
	idle []*Stream
	// serves reports whether the last dial of this peer succeeded. failed is the time of the last failed dial.
	serves  bool
	failed  time.Time
	filling bool
}

// New returns a pool that opens streams with dial. After a failed dial, Fill skips that peer for the duration retry.
// The pool has no Close: the owner of dial must close the streams at shutdown.
func New(dial func(ctx context.Context, peer string) (net.Conn, error), retry time.Duration) *Pool {
	return &Pool{dial: dial, retry: retry, peers: map[string]*peer{}}
}

// peer returns the state of the named peer, and creates it if needed. The caller must hold p.mu.
func (p *Pool) peer(name string) *peer {
	if p.peers[name] == nil {
		p.peers[name] = new(peer)
	}
	return p.peers[name]
}

// Fill opens streams to the named peer in the background, until count of them are idle.
func (p *Pool) Fill(ctx context.Context, name string, count int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	to := p.peer(name)
	if to.filling || len(to.idle) >= count || time.Since(to.failed) < p.retry {
		return
	}
	to.filling = true
	go func(missing int) {
		for range missing {
			s, err := p.Dial(ctx, name)
			if err != nil {
				break
			}
			p.Put(s)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		to.filling = false
	}(count - len(to.idle))
}

// Dial opens a new stream to the named peer, and records whether that succeeded.
func (p *Pool) Dial(ctx context.Context, name string) (*Stream, error) {
	conn, err := p.dial(ctx, name)
	if err != nil && ctx.Err() != nil {
		return nil, err // the caller gave up, which says nothing about the peer
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	to := p.peer(name)
	if to.serves = err == nil; err != nil {
		to.failed = time.Now()
		return nil, err
	}
	return &Stream{Conn: conn, peer: to, from: bufio.NewReader(conn)}, nil
}

// Take removes an idle stream to the named peer from the pool, or returns nil, without waiting. serves reports whether
// the last dial of the peer succeeded.
func (p *Pool) Take(name string) (s *Stream, serves bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	to := p.peer(name)
	if last := len(to.idle) - 1; last >= 0 {
		s = to.idle[last]
		to.idle = slices.Delete(to.idle, last, last+1)
	}
	return s, to.serves
}

// Put returns a stream to the pool. The caller must have read all responses on it. The pool drops an idle stream if the
// peer closes it or sends anything.
func (p *Pool) Put(s *Stream) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(s.peer.idle) >= maxIdle {
		go s.Close()
		return
	}
	s.peer.idle = append(s.peer.idle, s)
	s.watcher.Go(func() {
		_, _ = s.from.Peek(1) // a stream that has failed fails the next read too
		if p.remove(s) {
			s.Close()
		}
	})
}

// remove takes s off the idle list, and reports whether it was on that list.
func (p *Pool) remove(s *Stream) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(s.peer.idle, s)
	if i >= 0 {
		s.peer.idle = slices.Delete(s.peer.idle, i, i+1)
	}
	return i >= 0
}

// Stream is a connection that can go back to its pool after a request and its answer.
type Stream struct {
	net.Conn
	peer *peer
	from *bufio.Reader
	// watcher tracks the goroutine that Put starts to detect a close or unexpected data. Read waits for it, so the two
	// never read concurrently.
	watcher sync.WaitGroup
}

func (s *Stream) Read(p []byte) (int, error) {
	s.watcher.Wait()
	return s.from.Read(p)
}
