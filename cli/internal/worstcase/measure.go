package worstcase

import (
	"cmp"
	"runtime"
	"slices"
	"time"

	"carbonledger/tx"
)

// BlockCost is what a block took, from verifying its signatures to its commit.
type BlockCost struct {
	Work int64
	CPU  time.Duration
}

// MicrosPerUnit is the CPU time for a unit of work.
func (c BlockCost) MicrosPerUnit() float64 { return float64(c.CPU.Microseconds()) / float64(c.Work) }

// Cost is what a block with a case's largest transaction takes.
type Cost struct {
	BlockCost
	Operations int
	// Stored is by how many bytes the transaction grows the state.
	Stored int64
	// Timed is the slowest block of the time-driven work that the transaction made due, if any.
	Timed BlockCost
}

// rounds is how often a measurement is repeated for its median.
const rounds = 3

func byCPU(a, b BlockCost) int { return cmp.Compare(a.CPU, b.CPU) }

func median(all []BlockCost) BlockCost {
	slices.SortFunc(all, byCPU)
	return all[len(all)/2]
}

// Measure executes the largest transaction on copies of the ledger that were just opened, so that no record is cached.
func (t *Trial) Measure() (c Cost, err error) {
	defer catch(&err)
	t.onCopy(func(w *World) {
		var r tx.Receipt
		c.Operations, r = t.fill(w)
		c.Stored = r.Stored
	})
	var blocks, timed []BlockCost
	for range rounds {
		t.onCopy(func(w *World) {
			runtime.GC()
			t.send(w, t.all[:c.Operations]...)
			blocks = append(blocks, w.last)
			timed = append(timed, w.runDueWork())
		})
	}
	c.BlockCost, c.Timed = median(blocks), median(timed)
	return c, nil
}

func (w *World) onCopy(f func(*World)) {
	c := w.fork()
	defer func() { check(c.Close()) }()
	f(c)
}
