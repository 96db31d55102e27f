package worstcase

import (
	"cmp"
	"runtime"
	"slices"
	"time"

	"carbonledger/state"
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
	// Role is the sender's. Floods is set if the case suits a Flood.
	Role   tx.Role
	Floods bool
}

// leastWork is the work from which the fixed cost of a block does not distort its CPU time for a unit. Measure fills a
// smaller block with refused copies of its transaction.
const leastWork = 5_000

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
	var r tx.Receipt
	t.onCopy(func(w *World) { c.Operations, r = t.fill(w) })
	t.View(func(v *state.View) error {
		p, _, err := v.Party(r.Party)
		c.Stored, c.Role, c.Floods = r.Stored, p.Role, t.floods()
		return err
	})
	var raws [][]byte
	if r.Work < leastWork && !t.Alone {
		size := int64(len(t.sign(t.By, t.repeatable())))
		for range min(4*leastWork/r.Work, tx.MaxBlockBytes*3/4/size) {
			raws = append(raws, t.sign(t.By, t.repeatable()))
		}
	}
	raws = append(raws, t.sign(t.By, t.all[:c.Operations]))
	var blocks, timed []BlockCost
	for range rounds {
		t.onCopy(func(w *World) {
			runtime.GC()
			check(refusal(&w.block(t.Refounding, raws...)[len(raws)-1], t.all))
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
