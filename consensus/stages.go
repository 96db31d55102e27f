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

// stage times one kind of local work that a block waits for, such as writing the Raft log or signing.
type stage struct {
	progress.Meter
	name string
	// hangsAfter is how long one step may run before the node is not ready, even if no other voter can take over.
	hangsAfter time.Duration
	// probe performs a harmless step of this work, so that an idle stage can be timed. It is nil if there is no such
	// step.
	probe   func()
	probing atomic.Bool
}

// stages times the local work on the path of a block, so that the watchdog can detect a stall (ADR 061).
type stages struct {
	cfg  *Config
	life *lifecycle

	writing, signing, reading, executing stage
	// applying is set while the ledger executes blocks or restores a snapshot.
	applying atomic.Bool
	syncs    syncs
}

// all returns the stages in the order in which a stall is attributed to them. Execution comes last, because it also
// waits for the other stages.
func (st *stages) all() []*stage {
	return []*stage{&st.writing, &st.signing, &st.reading, &st.executing}
}

// probeText is the dummy value that probes write and sign in order to time the disk and the signer. No verifier accepts
// a message with this tag.
var probeText = []byte("carbonledger/probe/v1\x00")

func newStages(cfg *Config, life *lifecycle, stores *stores) *stages {
	st := &stages{cfg: cfg, life: life}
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
	define(&st.reading, "reading from disk", 15*unit, func() { _, _, _ = stores.ledger().NextWork() })
	define(&st.executing, "executing blocks", 15*unit, nil)
	return st
}

// startProbe times a harmless step of stage s in the background. It does nothing if the stage is busy, is already being
// probed, or has no probe.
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

// retrySlowStages reports whether the last step of any stage was slow, and probes such a stage again once it has been
// idle for two stall units. A stage without a probe then counts as recovered.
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

// slowestStep returns the duration of the longest recent step of any stage. It probes idle stages first, because a
// follower has not yet attempted the write in which its leader hangs. known is false if the probes do not finish within
// half a stall unit.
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

// Stalls returns the values that Observer.Stalled can receive as the name of the work that caused a delay.
func Stalls() []string { return []string{"apply", "log", "snapshot", "restore"} }

// noteDelay logs the named work and passes it to Observer.Stalled, if it took more than half a lease. Such work delays
// Raft's main loop, which answers heartbeats.
func (st *stages) noteDelay(what string, took time.Duration) {
	if took <= st.cfg.Timing.Lease/2 {
		return
	}
	st.cfg.Logger.Warn("consensus: a stall of more than half the lease", "of", what, "took", took, "lease", st.cfg.Timing.Lease)
	if o := st.cfg.Observer.Stalled; o != nil {
		o(what, took)
	}
}

// syncs holds the durations of the last keptSyncs writes to the Raft log.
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

// median returns the median duration of the recent log writes, or 0 until keptSyncs writes have been recorded.
func (s *syncs) median() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.last) < keptSyncs {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s.last))
	return sorted[keptSyncs/2]
}
