package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/internal/bug"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Copy is the source that a copy of the log is under this checkpoint.
func Copy(ctx context.Context, log audit.Log, note []byte) Shown {
	return Shown{
		Name: log.Name(), Note: note,
		BeginsWith: func(own, earlier proof.Checkpoint) error {
			return audit.BeginsWith(ctx, log, own, earlier.Size, earlier.Root)
		},
		records: func(own proof.Checkpoint, from uint64, take func(*tx.OutcomeRecord) error) error {
			return audit.Records(ctx, log, own, from, take)
		},
		voidedBy: func(number int) bool {
			dir := fmt.Sprint("voided/", number)
			_, err := log.Get(ctx, dir+"/"+proof.CheckpointPath)
			return err == nil || strings.HasSuffix(filepath.ToSlash(filepath.Clean(log.Name())), dir)
		},
	}
}

// copiesOf returns the copies of the log that follows this many refoundings, shortest first.
func copiesOf(all []history, refoundings int) []history {
	copies := slices.DeleteFunc(slices.Clone(all), func(h history) bool { return h.records == nil || h.refoundings != refoundings })
	slices.SortStableFunc(copies, func(a, b history) int { return cmp.Compare(a.end.Size, b.end.Size) })
	return copies
}

// compare returns audit.ErrFork unless one of the ledger and a copy continues the other.
func (s *survivor) compare(c history) error {
	own, err := s.tree(c.end.Size)
	switch {
	case err != nil || own.Root == c.end.Root:
		return err
	case own.Size == c.end.Size:
		return forked(s.source, c)
	}
	if err := c.BeginsWith(c.end, own); errors.Is(err, audit.ErrFork) {
		return forked(s.source, c)
	} else if err != nil {
		return unreadError{err}
	}
	return nil
}

// unreadError is that of a copy that lacks a file. Another copy may have it.
type unreadError struct{ error }

// catchUp executes what copies have beyond the ledger, up to a boundary, which may be nil. The result takes the place
// of s, also after an error. The caller verifies the signatures of the copies' checkpoints.
func (s *survivor) catchUp(copies []history, b *boundary) (*survivor, error) {
	contradicts := func(c history) bool { return errors.Is(s.compare(c), audit.ErrFork) }
	if s.Ledger().Head().Height > s.Executed() && slices.ContainsFunc(copies, contradicts) {
		// The Raft log ends with blocks that were never committed. The copy has those that were.
		committed, _, err := openStored(s.source, filepath.Join(s.dir, "committed"), s.config)
		if err != nil {
			return s, err
		}
		if err := s.close(); err != nil {
			return committed, err
		}
		if s = committed; b != nil {
			b.tail = nil
		}
	}
	for _, c := range copies {
		err := s.compare(c)
		if err == nil {
			err = s.extend(c, b)
		}
		if errors.As(err, new(unreadError)) {
			s.unread = append(s.unread, err)
		} else if err != nil {
			return s, err
		}
	}
	return s, nil
}

// extend re-executes the further blocks of a copy that continues the ledger, as far as it can be read.
func (s *survivor) extend(c history, b *boundary) error {
	own, err := s.tree(c.end.Size)
	if err != nil || own.Size == c.end.Size {
		return err
	}
	r := replay{ledger: s.Ledger()}
	if b != nil {
		r.boundary = &boundary{height: b.height, time: b.time, chain: b.chain}
	}
	read := c.records(c.end, own.Size, r.add)
	if read == nil {
		err = r.endBlock()
	} else if !errors.As(read, new(*audit.ReadError)) {
		err = read
	}
	if err == nil {
		err = r.execute()
	}
	if poisoned, ok := errors.AsType[*bug.Report](err); ok {
		return fmt.Errorf("recovery: %s: %w: install a corrected program, or give --before %d", c.Name, err, poisoned.Height)
	} else if err != nil {
		return err
	}
	if b != nil { // the copy knows the outcomes of its blocks, and the Raft log may have further ones
		end, _ := r.boundary.end(s.Ledger().Head())
		b.tail = append(r.boundary.tail, slices.DeleteFunc(b.tail, func(t tailBlock) bool { return t.height <= end })...)
	}
	if err := s.compare(c); err != nil { // equal roots show that every entry is the one that execution gives
		return fmt.Errorf("recovery: re-execution does not confirm %s: see \"carbonledger audit\", and leave it out: %v", c.Name, err)
	}
	if read != nil {
		return unreadError{read}
	}
	return nil
}
