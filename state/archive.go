package state

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// ErrArchived reports that the log entry at Index is not stored on this node. The node dropped the entry after it found
// an identical copy in the archive at URL.
type ErrArchived struct {
	Index uint64
	URL   string
}

// Error says where the entry is.
func (e *ErrArchived) Error() string {
	return fmt.Sprintf("the entry %d of the log is not on this node any more, it is in the archive %s", e.Index, e.URL)
}

// Archived returns the entry's index and the archive's URL, for packages that do not import state.
func (e *ErrArchived) Archived() (index uint64, url string) { return e.Index, e.URL }

// Archive returns the index of the first log entry that this node still stores, and the URL of the archive that has the
// earlier entries. It returns 0 and "" if no entry was dropped.
func (v *View) Archive() (first uint64, url string, err error) {
	b := v.archive
	if b == nil {
		return 0, "", nil
	}
	if len(b) < 8 {
		return 0, "", fmt.Errorf("state: the record of the archive has %d bytes", len(b))
	}
	return binary.BigEndian.Uint64(b), string(b[8:]), nil
}

// DropEntries deletes the log entries before the index to, which must be a multiple of the tile width. The caller has
// compared them with the archive at url. Their receipts and Merkle hashes are kept.
func (l *Ledger) DropEntries(to uint64, url string) error {
	if !l.IndexKnown() {
		return errors.New("state: a rebuilt ledger cannot drop entries until it knows its Raft index")
	}
	v, err := l.View()
	if err != nil {
		return err
	}
	first, _, err := v.Archive()
	if err := errors.Join(err, v.Close()); err != nil {
		return err
	}
	if to%proof.TileWidth != 0 || to < first || to > v.LogSize() || url == "" {
		return fmt.Errorf("state: no entries from %d up to %d can be dropped from a log of size %d", first, to, v.LogSize())
	}
	if err := l.keepReceipts(first, to); err != nil {
		return err
	}
	err = l.writeLocal("drop entries", func(b *pebble.Batch) error {
		return b.Set([]byte{rule.LocalArchive}, append(binary.BigEndian.AppendUint64(nil, to), url...), nil)
	})
	if err != nil {
		return err
	}
	// The archive record must be on disk before any file of entries is deleted.
	if err := l.Flush(); err != nil {
		return err
	}
	return l.dropFiles(to)
}

// keepReceipts copies the receipts of the log entries in [from, to) into the store, one tile per batch, so that they
// outlive the entries. A crash leaves a partial copy, which is harmless.
func (l *Ledger) keepReceipts(from, to uint64) error {
	for ; from < to; from += proof.TileWidth {
		err := l.writeLocal("keep the receipts of entries", func(b *pebble.Batch) error {
			return eachEntry(l.db, from, from+proof.TileWidth, func(index uint64, entry []byte, whole bool) error {
				if !whole {
					return damagedEntry(index)
				}
				r, err := tx.DecodeRecord(entry)
				if err != nil || r.Receipt == nil {
					return err
				}
				return b.Set(rule.HeightKey(rule.LocalReceipt, index), rule.Encode(nil, r.Receipt), nil)
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *Ledger) dropFiles(to uint64) error {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	start, err := startOf(l.db, to)
	if err != nil {
		return err
	}
	return l.db.Tape(tapeEntries).Drop(start)
}

// ClosedDay returns the newest closed business day whose state root is published in the first size entries of the log.
// The bool is false if there is no such day.
func (v *View) ClosedDay(size uint64) (tx.Day, bool, error) {
	for height := v.at.height; height > 0; {
		e, ok, err := v.CloseAt(height - 1)
		if err != nil || !ok {
			return 0, false, err
		}
		entry, err := v.RootEntry(e.Height)
		if err != nil || entry < size {
			return e.Day, err == nil, err
		}
		height = e.Height
	}
	return 0, false, nil
}

// KeptCheckpoint returns the signed log checkpoint that KeepCheckpoint stored for a closed business day, or nil.
func (v *View) KeptCheckpoint(day tx.Day) ([]byte, error) {
	return v.get(rule.DayKey(nil, rule.LocalKept, day))
}

// KeepCheckpoint stores a published log checkpoint for a business day. The write is not synced, so a crash can lose it;
// the other validators keep their own copies.
func (l *Ledger) KeepCheckpoint(day tx.Day, signed []byte) error {
	return l.writeLocal("keep a checkpoint", func(b *pebble.Batch) error { return b.Set(rule.DayKey(nil, rule.LocalKept, day), signed, nil) })
}

// writeLocal commits, without syncing, a batch of node-local records that belongs to no block. fill adds the records,
// and what names the action in errors.
func (l *Ledger) writeLocal(what string, fill func(*pebble.Batch) error) error {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	b := l.db.NewBatch()
	if err := fill(b); err != nil {
		return errors.Join(fmt.Errorf("state: %s: %w", what, err), b.Close())
	}
	if err := l.db.Commit(b, false); err != nil {
		return fmt.Errorf("state: %s: %w", what, err)
	}
	return nil
}
