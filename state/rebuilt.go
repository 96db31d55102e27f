package state

import (
	"errors"
	"fmt"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A ledger that was rebuilt from the transparency log has a height but no Raft index, because that log does not record
// one. Its stored index is 0. Apply gives every Raft entry with a block exactly one height. So the ledger counts
// entries from the start of Raft's log, skips those whose blocks it already has, and takes the index of the last one
// skipped.

// MarkRebuilt durably clears the Raft index of a ledger that was rebuilt from the transparency log. After a crash
// during the call, the index may or may not be cleared, so the caller must call it again.
func (l *Ledger) MarkRebuilt() error {
	if err := l.setIndex(0); err != nil {
		return fmt.Errorf("state: mark the ledger as rebuilt: %w", err)
	}
	return l.Flush()
}

// StandAt sets the Raft index of a rebuilt ledger directly, for when no Raft log is left whose entries it could count.
// The next entry to apply must have a greater index.
func (l *Ledger) StandAt(index uint64) error {
	if err := l.setIndex(index); err != nil {
		return fmt.Errorf("state: write the rebuilt ledger's Raft index: %w", err)
	}
	return nil
}

// CountFrom tells a rebuilt ledger that the Raft entries up to index produced the blocks up to height, which it already
// has. The ledger resumes counting entries from there. This is not durable, and must be repeated after a crash.
func (l *Ledger) CountFrom(height, index uint64) error {
	if height == l.Head().Height {
		return l.StandAt(index)
	}
	l.passed.height, l.passed.index = height, index
	return nil
}

// IndexKnown reports whether the ledger knows the Raft index of its head. It is false only for a ledger that was
// rebuilt from the transparency log and has yet to find its position in Raft's log.
func (l *Ledger) IndexKnown() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.now.height == 0 || l.now.index != 0
}

// setIndex writes the applied Raft index, without syncing. If a crash loses the write, the entries can be counted
// again, because Raft truncates its log only after a snapshot, and a snapshot flushes the ledger first.
func (l *Ledger) setIndex(index uint64) error {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	b := l.db.NewBatch()
	if err := b.Set([]byte{rule.LocalApplied}, rule.AppendNumbers(nil, int64(index)), nil); err != nil {
		return errors.Join(err, b.Close())
	}
	l.publish.Lock()
	defer l.publish.Unlock()
	if err := l.db.Commit(b, false); err != nil {
		return err
	}
	l.mu.Lock()
	l.now.index = index
	l.mu.Unlock()
	return nil
}

// skipRebuilt returns how many leading entries to skip because a rebuilt ledger already has their blocks. When the
// count reaches the ledger's height, it stores that entry's Raft index.
func (l *Ledger) skipRebuilt(entries []Entry) (passed int, err error) {
	for passed < len(entries) && !l.IndexKnown() {
		e := entries[passed]
		passed++
		if e.Index <= l.passed.index {
			continue
		}
		l.passed.height, l.passed.index = l.passed.height+1, e.Index
		if err := l.checkPassed(l.passed.height, e); err != nil {
			return passed, err
		}
		if l.passed.height == l.now.height {
			if err := l.setIndex(e.Index); err != nil {
				return passed, fmt.Errorf("state: write the rebuilt ledger's Raft index: %w", err)
			}
		}
	}
	return passed, nil
}

// checkPassed checks that the block header in the Raft entry e, with its timestamp and running hash, equals the one
// that the transparency log has at height. An entry from a fork must not be skipped.
func (l *Ledger) checkPassed(height uint64, e Entry) error {
	before, err := endOf(height-1, l.get)
	if err != nil {
		return err
	}
	raw, err := entryAt(l.db, before.size)
	if err != nil {
		return err
	}
	record, err := tx.DecodeRecord(raw)
	if err != nil {
		return fmt.Errorf("state: the log entry %d: %w", before.size, err)
	}
	var head *tx.BlockHead
	if b, ok := tx.DecodeBlock(e.Block, height); ok {
		head = b.Head()
	}
	if !head.Equal(record.Head) {
		return fmt.Errorf("state: this ledger was rebuilt from a log in which block %d is another one than Raft's entry %d: they are of two histories: "+
			"keep both for the auditors, and begin with a new data directory", height, e.Index)
	}
	return nil
}
