package consensus

import (
	"context"
	"slices"
	"sort"

	"carbonledger/tx"
)

// After a power cut no validator may remember that the last entries were committed, and a Byzantine one could speak
// first and replace them. Yet an honest leader may replace even an entry that a majority has (Raft paper, Figure 8).
// Only Raft's commit rule tells the two apart: an entry is final if a majority stored it, or an entry after it, during
// the term of that entry. So each validator records how far it got in each term, and the message filter asks them.

// termEnd is the last entry of a term that this node stored during that term.
type termEnd struct {
	Term  uint64 `json:"term"`
	Entry uint64 `json:"entry"`
}

// termEnds are those of the terms that are over, and whose entries were not all executed then.
type termEnds []termEnd

// with adds the end of the log, if that is of the current term.
func (t termEnds) with(last termEnd, current, executed uint64) termEnds {
	t = slices.DeleteFunc(slices.Clone(t), func(e termEnd) bool { return e.Entry <= executed })
	if last.Term == current && last.Entry > executed {
		t = append(t, last)
	}
	return t
}

// commitEvidence is a validator's evidence on an entry. An earlier release sends none.
type commitEvidence struct {
	Executed bool `json:"executed,omitempty"`
	// During lists each term T in which it stored an entry of term T that is this one, or follows it.
	During []uint64 `json:"during,omitempty"`
}

func (lh *localHistory) commitEvidence(entry uint64) commitEvidence {
	term, last, err := lastEntry(lh.cfg.Log, lh.cfg.Snapshots)
	ends, executed := lh.persisted.termEnds(termEnd{term, last})
	evidence := commitEvidence{Executed: entry <= executed}
	if err != nil || evidence.Executed {
		return evidence
	}
	for _, end := range ends {
		// The log may have lost some or all entries of that term since. Its terms never decrease.
		count := min(end.Entry, last) + 1 - min(entry, end.Entry+1, last+1)
		_, found := sort.Find(int(count), func(i int) int {
			at, _ := lh.termOf(entry + uint64(i))
			return int(end.Term - at)
		})
		if found {
			evidence.During = append(evidence.During, end.Term)
		}
	}
	return evidence
}

// isCommitted reports whether the voters prove that an entry is committed.
func (mf *messageFilter) isCommitted(entry, term uint64) bool {
	ctx, cancel := context.WithTimeout(mf.life.ctx, mf.cfg.Timing.Lease/2)
	defer cancel()
	voters, executed, most, during := mf.raft.voters(), 0, 0, map[uint64]int{}
	for _, a := range poll(ctx, voters, mf.asker.askFunc(ctx, question{Entry: entry})) {
		if mf.provesExecuted(a.Seen, entry) { // this node must not sign another block in its place
			mf.persisted.noteExecuted(a.Seen.Stored.Executed)
			mf.replay(mf.life.ctx)
			return true
		}
		if a.Term != term {
			continue
		}
		if a.Holding.Executed { // one voter's word is no proof, but it counts for every term
			executed++
			continue
		}
		for _, t := range slices.Compact(slices.Sorted(slices.Values(a.Holding.During))) {
			during[t]++
			most = max(most, during[t])
		}
	}
	return executed+most > len(voters)/2
}

// provesExecuted reports whether this node signed, before a crash, that it had executed an entry of its present log.
func (mf *messageFilter) provesExecuted(own *tx.Attestation, entry uint64) bool {
	if own == nil || own.Stored.Executed < entry {
		return false
	}
	self, _ := mf.validators.find(mf.cfg.Name)
	term, err := mf.history.termOf(own.Stored.Entry)
	return err == nil && term == own.Stored.EntryTerm && mf.validators.signedBy(self, own)
}
