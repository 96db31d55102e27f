package tx

import (
	"runtime"
	"slices"
	"sync"
)

// batcher brings together the signatures of callers that come at the same time: while some are
// verified, the next gather. One alone costs five times what it costs in a batch.
type batcher struct {
	// work is held by the caller that verifies, for others too.
	work sync.Mutex

	mu      sync.Mutex
	waiting []*caller
	// unbatched is how many callers are still verified alone: see aloneAfter.
	unbatched int

	// large has a place for each processor: what is decoded of a large request takes many times
	// its size until its signatures are checked.
	large chan struct{}
}

// largeRequestBytes is how large a request waits for such a place.
const largeRequestBytes = 64 << 10

type caller struct {
	claims []claim
	valid  []bool
	done   bool
}

// unbatchedAfterFailure is how many callers are verified alone after one brought a false signature: who
// sends such ones on purpose costs the others no more than their company.
const unbatchedAfterFailure = 64

// checkTogether is check for claims that come from outside.
func (v *Verifier) checkTogether(claims []claim) []bool {
	c := &caller{claims: claims}
	if len(claims) == 0 || !v.batcher.join(c) {
		return v.check(claims)
	}
	v.batcher.work.Lock()
	defer v.batcher.work.Unlock()
	for !c.done {
		for range yields {
			runtime.Gosched()
		}
		v.checkCallers(v.batcher.next())
	}
	return c.valid
}

// join lets a caller wait with others, unless they are apart now.
func (g *batcher) join(c *caller) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.unbatched > 0 {
		g.unbatched--
		return false
	}
	g.waiting = append(g.waiting, c)
	return true
}

// next takes those who wait, as many as the cores verify at once.
func (g *batcher) next() []*caller {
	g.mu.Lock()
	defer g.mu.Unlock()
	n, signatures := 0, 0
	for n < len(g.waiting) && signatures < roundSignatures*runtime.GOMAXPROCS(0) {
		signatures += len(g.waiting[n].claims)
		n++
	}
	taken := g.waiting[:n:n]
	g.waiting = g.waiting[n:]
	return taken
}

func (v *Verifier) checkCallers(callers []*caller) {
	claims := callers[0].claims
	if len(callers) > 1 {
		claims = nil
		for _, c := range callers {
			claims = append(claims, c.claims...)
		}
	}
	valid := v.check(claims)
	if len(callers) > 1 && slices.Contains(valid, false) {
		v.batcher.mu.Lock()
		v.batcher.unbatched = unbatchedAfterFailure
		v.batcher.mu.Unlock()
	}
	for _, c := range callers {
		n := len(c.claims)
		c.valid, c.done, valid = valid[:n:n], true, valid[n:]
	}
}

// yields is how often who verifies lets others run first. On busy processors they have not come to
// the gate yet, and each would be verified alone; on idle ones it costs nothing.
const yields = 3

// roundSignatures for each core are verified before the next callers have their turn.
const roundSignatures = 1024
