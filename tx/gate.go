package tx

import (
	"runtime"
	"slices"
	"sync"
)

// gate brings together the signatures of callers that come at the same time: while some are
// verified, the next gather. One alone costs five times what it costs in a batch.
type gate struct {
	// work is held by the caller that verifies, for others too.
	work sync.Mutex

	mu      sync.Mutex
	waiting []*caller
	// apart is how many callers are still verified alone: see aloneAfter.
	apart int

	// large has a place for each processor: what is decoded of a large request takes many times
	// its size until its signatures are checked.
	large chan struct{}
}

// largeEntering is how large a request waits for such a place.
const largeEntering = 64 << 10

type caller struct {
	claims []claim
	holds  []bool
	done   bool
}

// aloneAfter is how many callers are verified alone after one brought a false signature: who
// sends such ones on purpose costs the others no more than their company.
const aloneAfter = 64

// together is check for claims that come from outside.
func (v *Verifier) together(claims []claim) []bool {
	c := &caller{claims: claims}
	if len(claims) == 0 || !v.gate.join(c) {
		return v.check(claims)
	}
	v.gate.work.Lock()
	defer v.gate.work.Unlock()
	for !c.done {
		for range yields {
			runtime.Gosched()
		}
		v.checkCallers(v.gate.next())
	}
	return c.holds
}

// join lets a caller wait with others, unless they are apart now.
func (g *gate) join(c *caller) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.apart > 0 {
		g.apart--
		return false
	}
	g.waiting = append(g.waiting, c)
	return true
}

// next takes those who wait, as many as the cores verify at once.
func (g *gate) next() []*caller {
	g.mu.Lock()
	defer g.mu.Unlock()
	n, signatures := 0, 0
	for n < len(g.waiting) && signatures < gateSignatures*runtime.GOMAXPROCS(0) {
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
	holds := v.check(claims)
	if len(callers) > 1 && slices.Contains(holds, false) {
		v.gate.mu.Lock()
		v.gate.apart = aloneAfter
		v.gate.mu.Unlock()
	}
	for _, c := range callers {
		n := len(c.claims)
		c.holds, c.done, holds = holds[:n:n], true, holds[n:]
	}
}

// yields is how often who verifies lets others run first. On busy processors they have not come to
// the gate yet, and each would be verified alone; on idle ones it costs nothing.
const yields = 3

// gateSignatures for each core are verified before the next callers have their turn.
const gateSignatures = 1024
