package consensus

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/consensus/internal/progress"
)

// stage is one kind of local work that a block waits for.
type stage struct {
	progress.Meter
	name string
	// hangsAfter is how long one step may run before the node is not ready, even if no other voter can take over.
	hangsAfter time.Duration
	// probe does a step that has no effect. It is nil where there is none.
	probe   func()
	probing atomic.Bool
}

// stages are what watchProgress measures.
type stages struct {
	cfg    *Config
	life   *lifecycle
	stores *stores

	writing, signing, reading, executing stage
	// applying is set while the ledger executes blocks or restores a snapshot.
	applying atomic.Bool
	syncs    syncs
}

// all lists the stages. Execution comes last, because it also waits for the others.
func (st *stages) all() []*stage {
	return []*stage{&st.writing, &st.signing, &st.reading, &st.executing}
}

// probeText is stored and signed by probes. No verifier accepts a message with this tag.
var probeText = []byte("carbonledger/probe/v1\x00")

func newStages(cfg *Config, life *lifecycle, stores *stores) *stages {
	st := &stages{cfg: cfg, life: life, stores: stores}
	unit := st.cfg.stallUnit()
	define := func(s *stage, name string, hangsAfter time.Duration, probe func()) {
		s.Slow, s.Memory, s.name, s.hangsAfter, s.probe = unit/2, 5*unit, name, hangsAfter, probe
	}
	define(&st.writing, "writing the Raft log", 5*unit, func() {
		if err := st.cfg.Log.Set(probeText, nil); err != nil {
			st.life.fail(fmt.Errorf("consensus: Raft's log: %w", err))
		}
	})
	// The signer and the state report their own failures.
	define(&st.signing, "signing", 5*unit, func() { _, _ = st.cfg.Key.Sign(probeText) })
	define(&st.reading, "reading from disk", 15*unit, func() { _, _, _ = st.stores.ledger().NextWork() })
	define(&st.executing, "executing blocks", 15*unit, nil)
	return st
}

// startProbe measures an idle stage in the background.
func (st *stages) startProbe(s *stage) {
	if s.probe == nil || s.Read().Busy || s.probing.Swap(true) {
		return
	}
	st.life.run(func(context.Context) {
		defer s.probing.Store(false)
		defer s.Begin(1)()
		s.probe()
	})
}

// retrySlowStages measures again the stages whose last step was slow, and reports whether there are any. A stage
// without a probe counts as recovered once it has been idle for a while.
func (st *stages) retrySlowStages() (slow bool) {
	for _, s := range st.all() {
		r := s.Read()
		if r.Streak == 0 {
			continue
		}
		if slow = true; !r.Busy && r.Age > 2*st.cfg.stallUnit() {
			if s.probe == nil {
				s.Begin(1)()
			}
			st.startProbe(s)
		}
	}
	return slow
}

// slowestStep is the longest recent step of any stage. Idle stages are probed first, because a follower has not yet
// tried the write that its leader hangs in. It is false if that takes too long.
func (st *stages) slowestStep() (longest time.Duration, known bool) {
	unit := st.cfg.stallUnit()
	for began := time.Now(); ; time.Sleep(unit / 50) {
		known = true
		for _, s := range st.all() {
			r := s.Read()
			if longest = max(longest, r.Peak); s.probe != nil && r.Age > unit && r.Peak <= s.Slow {
				known = false
				st.startProbe(s)
			}
		}
		if known || time.Since(began) > unit/2 || st.life.ctx.Err() != nil {
			return longest, known
		}
	}
}

// Stalls are the words that Observer.Stalled hears for what was held up.
func Stalls() []string { return []string{"apply", "log", "snapshot", "restore"} }

// noteDelay reports what held up the loop that answers heartbeats for longer
// than half the lease.
func (st *stages) noteDelay(what string, took time.Duration) {
	if took <= st.cfg.Timing.Lease/2 {
		return
	}
	st.cfg.Logger.Warn("consensus: a stall of more than half the lease", "of", what, "took", took, "lease", st.cfg.Timing.Lease)
	if o := st.cfg.Observer.Stalled; o != nil {
		o(what, took)
	}
}

// syncs are how long the newest writes of the log took.
type syncs struct {
	mu   sync.Mutex
	last []time.Duration
}

const keptSyncs = 9

func (s *syncs) record(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = append(s.last[max(0, len(s.last)-keptSyncs+1):], d)
}

// median is their median, 0 where there are too few.
func (s *syncs) median() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.last) < keptSyncs {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s.last))
	return sorted[keptSyncs/2]
}
