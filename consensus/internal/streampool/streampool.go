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

// maxIdle bounds the unused streams to one peer.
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
	// serves is the outcome of the last dial, and failed the time of the last one that failed.
	serves  bool
	failed  time.Time
	filling bool
}

// New returns a pool that pauses for retry after a failed dial. The owner of dial closes its streams at shutdown.
func New(dial func(ctx context.Context, peer string) (net.Conn, error), retry time.Duration) *Pool {
	return &Pool{dial: dial, retry: retry, peers: map[string]*peer{}}
}

// peer is called with the mutex held.
func (p *Pool) peer(name string) *peer {
	if p.peers[name] == nil {
		p.peers[name] = new(peer)
	}
	return p.peers[name]
}

// Fill opens streams in the background until count are unused.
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

// Dial opens a new stream.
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

// Take returns an unused stream or nil, without waiting. serves reports whether the last dial of the peer succeeded.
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

// Put returns a stream whose answers have all been read. It is dropped if the peer closes it or sends anything.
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

// remove reports whether the stream was unused.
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
	// watcher reads the first byte that arrives after Put.
	watcher sync.WaitGroup
}

func (s *Stream) Read(p []byte) (int, error) {
	s.watcher.Wait()
	return s.from.Read(p)
}
