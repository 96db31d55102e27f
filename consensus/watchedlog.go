package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// watchedLog is Raft's log as Raft sees it: writes that hold up its main loop
// are measured, what is stored is remembered, and a failed disk ends the main
// loop, where Raft itself would panic or go on.
type watchedLog struct {
	Log
	n *Node
}

var errHalted = errors.New("consensus: Raft's log failed, and Raft ended with it")

// termKey is the one under which Raft stores its current term.
var termKey = []byte("CurrentTerm")

func (l *watchedLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

func (l *watchedLog) StoreLogs(entries []*raft.Log) error {
	began := time.Now()
	for _, e := range entries {
		if e.Type == raft.LogCommand {
			l.n.newestBlock.Store(e.Index)
		}
	}
	err := l.measured(func() error { return l.Log.StoreLogs(entries) })
	l.n.syncs.took(time.Since(began))
	if err == nil && len(entries) > 0 {
		last := entries[len(entries)-1]
		l.n.memory.wrote(last.Term, last.Index)
		l.n.terms.stored(entries)
	}
	return err
}

// terms are those of the log's entries, also of those that have been cut off since this
// node started.
type terms struct {
	mu sync.Mutex
	// begun are the first entries of each term, from the first that was stored; last is the
	// newest.
	begun []struct{ entry, term uint64 }
	last  uint64
}

// keptTerms bounds what is remembered.
const keptTerms = 1000

func (t *terms) stored(entries []*raft.Log) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range entries {
		if e.Index > t.last+1 {
			t.begun = nil // behind a gap, which a snapshot leaves
		}
		for len(t.begun) > 0 && t.begun[len(t.begun)-1].entry >= e.Index {
			t.begun = t.begun[:len(t.begun)-1]
		}
		if k := len(t.begun); k == 0 || t.begun[k-1].term != e.Term {
			t.begun = append(t.begun[max(0, k-keptTerms):], struct{ entry, term uint64 }{e.Index, e.Term})
		}
		t.last = e.Index
	}
}

// of is the term of an entry, 0 where it is not known.
func (t *terms) of(entry uint64) (term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range t.begun {
		if b.entry <= entry && entry <= t.last {
			term = b.term
		}
	}
	return term
}

// syncs are how long the newest writes of the log took.
type syncs struct {
	mu   sync.Mutex
	last []time.Duration
}

const keptSyncs = 9

func (s *syncs) took(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = append(s.last[max(0, len(s.last)-keptSyncs+1):], d)
}

// usual is their median, 0 where there are too few.
func (s *syncs) usual() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.last) < keptSyncs {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s.last))
	return sorted[keptSyncs/2]
}

func (l *watchedLog) DeleteRange(from, to uint64) error {
	return l.measured(func() error { return l.Log.DeleteRange(from, to) })
}

func (l *watchedLog) Set(key, value []byte) error {
	return l.measured(func() error { return l.Log.Set(key, value) })
}

// SetUint64 does not return where it fails: Raft would panic.
func (l *watchedLog) SetUint64(key []byte, value uint64) error {
	if err := l.measured(func() error { return l.Log.SetUint64(key, value) }); err != nil {
		l.halt()
	}
	if bytes.Equal(key, termKey) {
		l.n.memory.entered(value)
	}
	return nil
}

// GetLog does not return where the disk fails: Raft would panic.
func (l *watchedLog) GetLog(index uint64, e *raft.Log) error {
	err := l.Log.GetLog(index, e)
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		l.n.fail(fmt.Errorf("consensus: Raft's log: %w", err))
		l.halt()
	}
	return err
}

func (l *watchedLog) measured(write func() error) error {
	began := time.Now()
	err := write()
	l.n.stalled("log", time.Since(began))
	if err != nil {
		l.n.fail(fmt.Errorf("consensus: Raft's log: %w", err))
	}
	return err
}

// halt ends the goroutine that called Raft's log, its deferred calls included:
// the main loop, or one that sends to a peer. The node has failed before.
func (l *watchedLog) halt() {
	l.n.haltOnce.Do(func() { close(l.n.halted) })
	runtime.Goexit()
}
