package consensus

import (
	"context"
	"slices"
	"sort"

	"carbonledger/tx"
)

// After a power cut, possibly no validator remembers that the last entries were committed, and a Byzantine voter could
// then replace them. Yet a correct leader may replace even an entry that a majority has stored (Raft paper, Figure 8).
// Only Raft's commit rule tells the two cases apart: an entry is committed if a majority stored it, or a later entry,
// during that entry's own term. So each validator records how far its log got in each term, and the message filter
// polls the voters before it lets a leader replace an entry.

// termEnd identifies the last log entry of a term that this node stored while that term was its current term.
type termEnd struct {
	Term  uint64 `json:"term"`
	Entry uint64 `json:"entry"`
}

// termEnds records how far this node's log got in each past term, for the terms whose last entry it had not executed
// yet. It is evidence of which entries are committed.
type termEnds []termEnd

// with returns a copy of t that also has last, the end of the log, if that entry is of the current term. The copy omits
// entries at or below the executed index.
func (t termEnds) with(last termEnd, current, executed uint64) termEnds {
	t = slices.DeleteFunc(slices.Clone(t), func(e termEnd) bool { return e.Entry <= executed })
	if last.Term == current && last.Entry > executed {
		t = append(t, last)
	}
	return t
}

// commitEvidence is one validator's evidence that a log entry is committed. A validator of an earlier release sends
// none.
type commitEvidence struct {
	// Executed is set if the validator has executed the entry.
	Executed bool `json:"executed,omitempty"`
	// During lists each term T during which the validator stored an entry of term T at or after the entry's index.
	During []uint64 `json:"during,omitempty"`
}

// commitEvidence returns this node's evidence that its log entry at the given index is committed.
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

// isCommitted polls the voters for up to half a lease, and reports whether their answers prove that the local entry
// with this index and term is committed. False means only that there is no proof. If an answer shows that this node
// executed the entry before a crash, isCommitted also has Raft replay it.
func (mf *messageFilter) isCommitted(entry, term uint64) bool {
	ctx, cancel := context.WithTimeout(mf.life.ctx, mf.cfg.Timing.Lease/2)
	defer cancel()
	voters := mf.raft.voters()
	executed := 0
	most := 0
	during := map[uint64]int{}
	for _, a := range poll(ctx, voters, mf.asker.askFunc(ctx, question{Entry: entry})) {
		if mf.provesExecuted(a.Seen, entry) { // this node must not sign another block in its place
			mf.persisted.noteExecuted(a.Seen.Stored.Executed)
			mf.replay(mf.life.ctx)
			return true
		}
		if a.Term != term {
			continue
		}
		if a.Holding.Executed { // one voter's claim is not proof, but it counts as one copy in every term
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

// provesExecuted reports whether own, an attestation that a peer has kept, proves that this node executed the given
// entry of its current log before a crash. It must bear this node's signature, and the last entry that it names must
// match the log. own may be nil.
func (mf *messageFilter) provesExecuted(own *tx.Attestation, entry uint64) bool {
	if own == nil || own.Stored.Executed < entry {
		return false
	}
	self, _ := mf.validators.find(mf.cfg.Name)
	term, err := mf.history.termOf(own.Stored.Entry)
	return err == nil && term == own.Stored.EntryTerm && mf.validators.signedBy(self, own)
}
