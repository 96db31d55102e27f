package state_test

import (
	"encoding/binary"
	"errors"
	"slices"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/disk"
	"carbonledger/state/disk/disktest"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// TestScrubOfIndexes checks that the scrub finds a changed byte in the log's indexes, a statement's entries or the
// block summaries, even if the checksums are valid.
func TestScrubOfIndexes(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	s, blocks := history(t, 11, 40)
	s.open()
	for _, e := range entriesOf(blocks) {
		_, err := s.ledger.Apply([]state.Entry{e})
		s.must(err)
	}
	s.must(errors.Join(s.ledger.Flush(), s.ledger.Close()))
	// look opens the ledger and checks all its local data, as the scrub does.
	look := func() (found error) {
		s.open()
		defer func() { s.must(s.ledger.Close()) }()
		v, err := s.ledger.View()
		s.must(err)
		defer func() { s.must(v.Close()) }()
		err = v.Entries(0, v.LogSize(), func(index uint64, entry []byte) error {
			r, err := tx.DecodeRecord(entry)
			s.must(err)
			return v.CheckRecord(index, r)
		})
		return errors.Join(err, v.CheckState(nil), s.ledger.Scrub(nil))
	}
	s.must(look())
	flip := func(key []byte, at int) {
		db, err := disk.Open(s.dir, disk.Options{FS: s.fs, DisableWAL: true})
		s.must(err)
		i, err := db.NewIter(nil)
		s.must(err)
		if !i.SeekGE(key) || !slices.Equal(i.Key(), key) {
			t.Fatalf("no record %x", key)
		}
		value := slices.Clone(i.Value())
		value[(at+len(value))%len(value)] ^= 1
		b := db.NewBatch()
		s.must(errors.Join(b.Set(key, value, nil), i.Close(), db.Commit(b, false), db.Flush(), db.Close()))
	}
	end := binary.BigEndian.AppendUint64([]byte{0x85}, 17)
	for _, test := range []struct {
		what string
		key  []byte
		at   int
	}{
		{"the trail to a balance of the past", []byte("\x07e0"), -3}, {"the hash of a block", end, 0}, {"its size", end, 39}, {"its time", end, 41},
	} {
		flip(test.key, test.at)
		if err := look(); err == nil {
			t.Errorf("%s: nothing is found", test.what)
		} else {
			t.Logf("%s: %v", test.what, err)
		}
		flip(test.key, test.at)
	}
	// Any changed bit of the history alters a record's earlier version or a statement.
	size, err := disktest.SizeOf(s.fs, s.dir, "history")
	s.must(err)
	if size < 10_000 {
		t.Fatalf("the history has %d bytes", size)
	}
	for place := uint64(10); place < size; place += 293 {
		s.must(disktest.Flip(s.fs, s.dir, "history", place))
		if err := look(); err == nil {
			t.Errorf("a bit of the history at %d of %d: nothing is found", place, size)
		}
		s.must(disktest.Flip(s.fs, s.dir, "history", place))
	}
	s.must(look())
	// A receipt in the store takes the place of the log's: a false one would free a reference.
	db, err := disk.Open(s.dir, disk.Options{FS: s.fs, DisableWAL: true})
	s.must(err)
	b := db.NewBatch()
	s.must(b.Set(rule.HeightKey(rule.LocalReceipt, 2), rule.Encode(nil, &tx.Receipt{Id: make([]byte, 32), Index: 2, Reference: "another"}), nil))
	s.must(errors.Join(db.Commit(b, false), db.Flush(), db.Close()))
	if look() == nil {
		t.Error("a false receipt: nothing is found")
	}
}

// TestWritesBesideBlocks checks that local writes made concurrently with Apply do not corrupt the blocks' data.
func TestWritesBesideBlocks(t *testing.T) {
	s, blocks := history(t, 12, 150)
	s.open()
	applied, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		var err error
		for day := tx.Day(20240101); err == nil; day++ {
			select {
			case <-applied:
				ended <- nil
				return
			default:
				err = s.ledger.KeepCheckpoint(day, []byte("signed"))
			}
		}
		ended <- err
	}()
	for _, e := range entriesOf(blocks) {
		_, err := s.ledger.Apply([]state.Entry{e})
		s.must(err)
	}
	close(applied)
	s.must(<-ended)
	v, err := s.ledger.View()
	s.must(err)
	s.must(errors.Join(s.ledger.Scrub(nil), v.CheckState(nil), v.Entries(0, v.LogSize(), func(uint64, []byte) error { return nil }), v.Close(), s.ledger.Close()))
}

// TestScrubRests checks that Scrub and CheckState call their Rest callback throughout, and stop when it returns an
// error.
func TestScrubRests(t *testing.T) {
	s, blocks := history(t, 11, 20)
	s.open()
	_, err := s.ledger.Apply(entriesOf(blocks))
	s.must(err)
	v, err := s.ledger.View()
	s.must(err)
	enough := errors.New("enough")
	for _, check := range []func(state.Rest) error{s.ledger.Scrub, v.CheckState} {
		left := v.Head().Transactions
		err := check(func() error {
			if left--; left == 0 {
				return enough
			}
			return nil
		})
		if !errors.Is(err, enough) || left != 0 {
			t.Errorf("%v, with %d rests to come", err, left)
		}
	}
	s.must(errors.Join(v.Close(), s.ledger.Close()))
}
