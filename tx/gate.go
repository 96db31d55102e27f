package tx

import (
	"runtime"
	"slices"
	"sync"
)

// batcher combines the signatures of concurrent callers into shared batches: while one batch is verified, the next
// accumulates. A signature costs five times as much to verify alone as in a batch.
type batcher struct {
	// work is held by the caller that is currently verifying a batch on behalf of all callers in it.
	work sync.Mutex

	mu      sync.Mutex
	waiting []*caller
	// unbatched is the number of further callers that must bypass the shared batch, because a recent one contained an
	// invalid signature. See unbatchedAfterFailure.
	unbatched int

	// large is a semaphore with one slot per processor. It limits how many large requests are verified at once, because
	// a decoded request takes many times its encoded size until its signatures have been checked.
	large chan struct{}
}

// largeRequestBytes is the size above which a request must acquire the semaphore batcher.large before it is decoded.
const largeRequestBytes = 64 << 10

// caller is one goroutine's request to a batcher. Once done is set, valid has the result for each claim.
type caller struct {
	claims []claim
	valid  []bool
	done   bool
}

// unbatchedAfterFailure is the number of callers that are verified separately after a shared batch contained an invalid
// signature. An attacker who sends invalid signatures thus costs other callers no more than the benefit of batching.
const unbatchedAfterFailure = 64

// checkTogether verifies client signatures, batching concurrent calls. It reports for each claim whether it is valid.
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

// join queues c for a shared batch. It returns false if batching is suspended after an invalid signature, in which case
// the caller must verify its claims itself.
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

// next dequeues the callers of the next shared batch, oldest first, until they have roundSignatures signatures per core
// or the queue is empty.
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
		c.valid = valid[:n:n]
		c.done = true
		valid = valid[n:]
	}
}

// yields is how often a goroutine yields the processor before it verifies a shared batch. On busy processors this lets
// other callers join the batch, which would otherwise be verified one by one. On idle processors it costs nothing.
const yields = 3

// roundSignatures is the number of signatures per core at which a shared batch is full. Later callers wait for the next
// batch.
const roundSignatures = 1024
