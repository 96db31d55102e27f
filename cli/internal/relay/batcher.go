package relay

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxCalls bounds a batcher's queued and running calls. One address can cause half of them.
	maxCalls    = 2 * maxPerAddress
	callTimeout = 10 * time.Second
)

// batcher starts at most one upstream call in each interval, and runs one at a time for each key. Requests with the
// same key share a call that has not started yet, so no answer is older than its request. A cache could return a book's
// second page from before its first.
type batcher[K comparable, V any] struct {
	ctx      context.Context
	interval time.Duration
	// immutable lets requests also join a running call.
	immutable bool

	mu     sync.Mutex
	next   time.Time
	calls  int
	latest map[K]*call[V]
}

type call[V any] struct {
	started atomic.Bool
	done    chan struct{}
	value   V
	err     error
}

func newBatcher[K comparable, V any](ctx context.Context, interval time.Duration) *batcher[K, V] {
	return &batcher[K, V]{ctx: ctx, interval: interval, latest: map[K]*call[V]{}}
}

// do returns the result of fetch. The request that queued a call waits for it even after ctx has ended, so that the
// call keeps counting against its address.
func (b *batcher[K, V]) do(ctx context.Context, key K, fetch func(context.Context) (V, error)) (none V, _ error) {
	b.mu.Lock()
	earlier := b.latest[key]
	if earlier != nil && (b.immutable || !earlier.started.Load()) {
		b.mu.Unlock()
		select {
		case <-earlier.done:
			return earlier.value, earlier.err
		case <-ctx.Done():
			return none, ctx.Err()
		}
	}
	if b.calls == maxCalls {
		b.mu.Unlock()
		return none, overloaded.with("%d different queries are waiting for the validators: retry", maxCalls)
	}
	c := &call[V]{done: make(chan struct{})}
	b.latest[key] = c
	b.calls++
	b.mu.Unlock()
	defer b.finish(key, c)

	if earlier != nil {
		<-earlier.done // a slow validator gets fewer queries, each for more readers
	}
	if c.err = sleep(b.ctx, b.reserve()); c.err == nil {
		c.started.Store(true)
		bounded, cancel := context.WithTimeout(b.ctx, callTimeout)
		defer cancel()
		c.value, c.err = fetch(bounded)
	}
	return c.value, c.err
}

// reserve takes the next free interval, and returns the time until it begins.
func (b *batcher[K, V]) reserve() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	delay := max(0, time.Until(b.next))
	b.next = time.Now().Add(delay + b.interval)
	return delay
}

func (b *batcher[K, V]) finish(key K, c *call[V]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.calls--; b.latest[key] == c {
		delete(b.latest, key)
	}
	close(c.done)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}
