package relay

import (
	"context"
	"sync"
	"time"
)

const (
	// maxCalls bounds a batcher's queued and running calls. One address can cause half of them.
	maxCalls    = 2 * maxPerAddress
	callTimeout = 10 * time.Second
)

// batcher starts at most one upstream call in each interval. Requests with the same key share a call that has not
// started yet, so no answer is older than its request. A cache could return a book's second page from before its first.
type batcher[K comparable, V any] struct {
	ctx      context.Context
	interval time.Duration
	// immutable lets requests also join a running call.
	immutable bool

	mu       sync.Mutex
	next     time.Time
	calls    int
	joinable map[K]*call[V]
}

type call[V any] struct {
	done  chan struct{}
	value V
	err   error
}

func newBatcher[K comparable, V any](ctx context.Context, interval time.Duration) *batcher[K, V] {
	return &batcher[K, V]{ctx: ctx, interval: interval, joinable: map[K]*call[V]{}}
}

// do returns the result of fetch. The request that queued a call waits for it even after ctx has ended, so that the
// call keeps counting against its address.
func (b *batcher[K, V]) do(ctx context.Context, key K, fetch func(context.Context) (V, error)) (none V, _ error) {
	b.mu.Lock()
	if c := b.joinable[key]; c != nil {
		b.mu.Unlock()
		select {
		case <-c.done:
			return c.value, c.err
		case <-ctx.Done():
			return none, ctx.Err()
		}
	}
	if b.calls == maxCalls {
		b.mu.Unlock()
		return none, overloaded.with("%d different queries are waiting for the validators: retry", maxCalls)
	}
	c, delay := &call[V]{done: make(chan struct{})}, max(0, time.Until(b.next))
	b.joinable[key], b.calls, b.next = c, b.calls+1, time.Now().Add(delay+b.interval)
	b.mu.Unlock()

	c.value, c.err = b.run(key, delay, fetch)
	close(c.done)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.calls--
	return c.value, c.err
}

func (b *batcher[K, V]) run(key K, delay time.Duration, fetch func(context.Context) (V, error)) (none V, _ error) {
	err := sleep(b.ctx, delay)
	if b.immutable {
		defer b.seal(key)
	} else {
		b.seal(key)
	}
	if err != nil {
		return none, err
	}
	ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
	defer cancel()
	return fetch(ctx)
}

// seal makes later requests for a key start a new call.
func (b *batcher[K, V]) seal(key K) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.joinable, key)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}
