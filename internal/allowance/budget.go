package allowance

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Budget divides places or bytes among holders. By default nobody may hold more than is free, so one greedy holder
// gets half, and ten of them leave an eleventh. It is safe for concurrent use.
type Budget[H comparable] struct {
	// Share is the most that a holder may have, given what is free. Set it before the first use.
	Share func(who H, free int) int

	mu          sync.Mutex
	free, total int
	held        map[H]int
	// lines has each holder's waiting claims, in order.
	lines map[H][]*claim
}

type claim struct {
	n      int
	served chan struct{}
}

// NewBudget returns a budget of at least 1.
func NewBudget[H comparable](total int) *Budget[H] {
	total = max(1, total)
	share := func(_ H, free int) int { return free }
	return &Budget[H]{Share: share, free: total, total: total, held: map[H]int{}, lines: map[H][]*claim{}}
}

// Try takes room if there is some at once.
func (b *Budget[H]) Try(who H, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.lines[who]) == 0 && b.grab(who, n)
}

// TryWithin is Try for a holder that may have at most a given amount in all.
func (b *Budget[H]) TryWithin(who H, n, most int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.held[who]+n <= most && b.grab(who, n)
}

// Take waits for room until ctx ends, at most for the given time, and reports whether
// it has some.
func (b *Budget[H]) Take(ctx context.Context, who H, n int, patience time.Duration) bool {
	if b.Try(who, n) {
		return true
	}
	c := &claim{n, make(chan struct{})}
	b.mu.Lock()
	b.lines[who] = append(b.lines[who], c)
	b.serve()
	b.mu.Unlock()
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-c.served:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.Index(b.lines[who], c)
	if i < 0 {
		return true // served in this very moment
	}
	b.line(who, slices.Delete(b.lines[who], i, i+1))
	b.serve() // the next claim may be smaller
	return false
}

// Give returns room.
func (b *Budget[H]) Give(who H, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.free += n
	b.drop(who, n)
	b.serve()
}

// Pass puts room that one holds into the name of another, if that one could take it.
func (b *Budget[H]) Pass(from, to H, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.held[to] > b.Share(to, b.free) {
		return false
	}
	b.drop(from, n)
	b.held[to] += n
	b.serve()
	return true
}

// Idle reports whether nobody holds anything.
func (b *Budget[H]) Idle() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.free == b.total
}

// Fits reports whether a holder's share has room now.
func (b *Budget[H]) Fits(who H, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.held[who]+n <= b.Share(who, b.free)
}

// drop, grab, serve and line need the mutex.
func (b *Budget[H]) drop(who H, n int) {
	if b.held[who] -= n; b.held[who] == 0 {
		delete(b.held, who)
	}
}

func (b *Budget[H]) grab(who H, n int) bool {
	if n > b.free || b.held[who]+n > b.Share(who, b.free) {
		return false
	}
	b.free -= n
	b.held[who] += n
	return true
}

// serve looks at the first of each line alone, so that a long one costs nobody time.
func (b *Budget[H]) serve() {
	for who, line := range b.lines {
		for len(line) > 0 && b.grab(who, line[0].n) {
			close(line[0].served)
			line = line[1:]
		}
		b.line(who, line)
	}
}

func (b *Budget[H]) line(who H, line []*claim) {
	if b.lines[who] = line; len(line) == 0 {
		delete(b.lines, who)
	}
}
