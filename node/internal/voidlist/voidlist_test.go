package voidlist

import (
	"errors"
	"os"
	"slices"
	"testing"

	"carbonledger/tx"
)

func write(data string, recovery byte, source string, count uint64, failure error) error {
	return Write(data, []byte{recovery}, source, func(take func(*tx.OutcomeRecord) error) error {
		err := take(&tx.OutcomeRecord{}) // a block without a transaction
		for height := uint64(1); height <= count; height++ {
			receipt := &tx.Receipt{Id: make([]byte, len(tx.ID{})), Height: height, Time: tx.Instant(height * 10)}
			r := &tx.OutcomeRecord{Transaction: []byte("a\nb"), Receipt: receipt}
			err = errors.Join(err, take(r))
		}
		return errors.Join(err, failure)
	})
}

// TestLongestListStays: neither a shorter list nor a failed one replaces it, and other recoveries do not see it.
func TestLongestListStays(t *testing.T) {
	data := t.TempDir()
	if err := errors.Join(write(data, 1, "backup", 2, nil), write(data, 1, "backup", 3, nil), write(data, 1, "backup", 0, nil)); err != nil {
		t.Fatal(err)
	}
	if write(data, 1, "backup", 5, errors.New("unreachable")) == nil {
		t.Error("a failed read is not reported")
	}
	var heights []uint64
	for _, f := range Files(data, []byte{1}) {
		if heights = append(heights, f.Height); f.Source != "backup" || f.Time != tx.Instant(f.Height*10) {
			t.Errorf("%+v", f)
		}
	}
	if !slices.Equal(heights, []uint64{0, 3}) || len(Files(data, []byte{2})) != 0 {
		t.Errorf("lists up to %v, and %v of another recovery", heights, Files(data, []byte{2}))
	}
}

// TestEveryOffset: whatever offset a client names, it gets whole records: those that begin at it or later.
func TestEveryOffset(t *testing.T) {
	data := t.TempDir()
	if err := write(data, 1, "apply", 3, nil); err != nil {
		t.Fatal(err)
	}
	f := Files(data, []byte{1})[0]
	read := func(offset int64) (starts []int64) {
		err := f.Read(offset, func(_ *tx.OutcomeRecord, at int64) bool {
			starts = append(starts, at)
			return true
		})
		if err != nil {
			t.Fatalf("from %d: %v", offset, err)
		}
		return starts
	}
	all := read(0)
	info, err := os.Stat(f.Path)
	if err != nil || len(all) != 3 {
		t.Fatalf("records at %v: %v", all, err)
	}
	for offset := int64(-1); offset < info.Size()+2; offset++ {
		want := slices.DeleteFunc(slices.Clone(all), func(at int64) bool { return at < offset })
		if got := read(offset); !slices.Equal(got, want) {
			t.Errorf("from %d: records at %v, want %v", offset, got, want)
		}
	}
}

// TestRecordWithoutID: a reader converts the ID to an array, which would panic.
func TestRecordWithoutID(t *testing.T) {
	data := t.TempDir()
	err := Write(data, []byte{1}, "copy", func(take func(*tx.OutcomeRecord) error) error {
		return take(&tx.OutcomeRecord{Receipt: &tx.Receipt{Height: 1}})
	})
	if err != nil {
		t.Fatal(err)
	}
	if Files(data, []byte{1})[0].Read(0, func(*tx.OutcomeRecord, int64) bool { return true }) == nil {
		t.Error("the record is not reported as damaged")
	}
}
