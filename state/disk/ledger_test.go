package disk_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/state/disk"
	"carbonledger/state/disk/disktest"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// openLedger opens a store as a ledger has it, with small bounds.
func openLedger(t *testing.T, fs vfs.FS) *store {
	s := open(t, fs, disk.Options{
		DisableWAL: true, Buffered: true, FilteredRanges: []byte{2}, Indexed: true, Tapes: []string{"tape"}, MemTableBytes: 256 << 10,
	})
	s.Shrink(10, 1<<10, 4<<10)
	return s
}

func (s *store) must(errs ...error) {
	s.t.Helper()
	if err := errors.Join(errs...); err != nil {
		s.t.Fatal(err)
	}
}

// TestBufferCannotBeSeen: whatever it holds, every way to read answers as a map does.
func TestBufferCannotBeSeen(t *testing.T) {
	s, r, model := openLedger(t, vfs.NewMem()), rand.New(rand.NewPCG(1, 2)), map[string]string{}
	anyKey := func() []byte { return []byte{byte(1 + r.IntN(4)), byte(r.IntN(40))} }
	compare := func(from pebble.Reader, want map[string]string, lower, upper []byte) {
		i, err := from.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
		s.must(err)
		got := map[string]string{}
		for ok := i.First(); ok; ok = i.Next() {
			got[string(i.Key())] = string(i.Value())
		}
		s.must(i.Close())
		maps.DeleteFunc(want, func(k, _ string) bool { return k < string(lower) || k >= string(upper) })
		if !maps.Equal(got, want) {
			t.Fatalf("from %x to %x: %q, want %q", lower, upper, got, want)
		}
	}
	write := func() {
		b := s.NewBatch()
		for range 1 + r.IntN(3) {
			k, v := anyKey(), bytes.Repeat([]byte{byte(r.Int())}, r.IntN(90))
			if model[string(k)] = string(v); r.IntN(6) > 0 {
				s.must(b.Set(k, v, nil))
				continue
			}
			delete(model, string(k))
			s.must(b.Delete(k, nil))
		}
		s.must(s.Commit(b, false))
	}
	for i := range 10_000 {
		if write(); i >= 9_000 { // so that the size at the end does not depend on scheduling
			s.AwaitDrain()
		}
		k := anyKey()
		got, ok, err := s.Read([]byte("before"), k, r.IntN(3) > 0 && k[0] != 4)
		if want, there := model[string(k)]; err != nil || ok != there || string(got) != "before"+want {
			t.Fatalf("%x is %q, %v, %v; want %q, %v", k, got, ok, err, want, there)
		}
		switch r.IntN(40) {
		case 0:
			compare(s.DB, maps.Clone(model), k[:1], k)
		case 1:
			compare(s.DB, maps.Clone(model), k, []byte{k[0] + 1})
		case 3:
			s.must(s.Preload([][]byte{{3}, {2, k[1]}, {3, k[1]}, nil}))
		case 2:
			view, err := s.NewSnapshot()
			s.must(err)
			then := maps.Clone(model)
			write()
			compare(view, then, []byte{0}, []byte{9})
			s.must(view.Close())
		}
	}
	s.AwaitDrain()
	if held, evictions := s.Buffered(); held > 12<<10 || evictions < 10 {
		t.Errorf("the buffer holds %d bytes after %d evictions", held, evictions)
	}
	s.must(s.Close())
}

// TestCommitsGoOnDuringADrain checks that a commit waits for Pebble only when twice the usual amount is unwritten.
func TestCommitsGoOnDuringADrain(t *testing.T) {
	s := openLedger(t, vfs.NewMem())
	commit := func(n int) error {
		b := s.NewBatch()
		return errors.Join(b.Set(key(n), make([]byte, 600), nil), s.Commit(b, false))
	}
	resume := s.StallDrains()
	s.must(commit(1), commit(2), commit(3))
	fourth := make(chan error, 1)
	go func() { fourth <- commit(4) }()
	select {
	case err := <-fourth:
		t.Fatalf("the buffer grows without bound while Pebble stalls: %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	resume()
	s.must(<-fourth)
	view, err := s.NewSnapshot()
	s.must(err)
	for n := 1; n <= 4; n++ {
		if value, _, err := view.Read(nil, key(n), false); err != nil || len(value) != 600 {
			t.Errorf("Pebble has %d bytes of record %d: %v", len(value), n, err)
		}
	}
	s.must(view.Close(), s.Close())
}

// A block of these tests is its number: in the head, in one of some accounts, on the tape, and marked.
const accounts = 97

var head = []byte("head")

func (s *store) block(n int) {
	b := s.NewBatch()
	s.Tape(0).Append(key(n))
	s.Mark(key(n), uint64(n))
	s.must(b.Set(head, key(n), nil), b.Set(key(n%accounts), key(n), nil), s.CommitWithTapes(b))
}

func (s *store) number(of []byte) int {
	b, ok, err := s.Read(nil, of, true)
	if err != nil {
		s.t.Error(err)
	}
	if !ok {
		return 0
	}
	return int(binary.BigEndian.Uint64(b))
}

func (s *store) marked(n int) bool {
	found, err := s.Find(key(n))
	if err != nil {
		s.t.Error(err)
	}
	there := slices.Equal(found, []uint64{uint64(n)})
	own, e1 := s.Leads(key(n), uint64(n))
	other, e2 := s.Leads(key(n), uint64(n-1))
	if own != there || other || e1 != nil || e2 != nil {
		s.t.Errorf("key %d finds %v; it leads to its number: %v, %v; to another: %v, %v", n, found, own, e1, other, e2)
	}
	return there
}

// whole checks that tape, records and index have the blocks up to the head, and no later one.
func (s *store) whole(most int) {
	height := s.number(head)
	for n := 1; n <= most; n++ {
		there, onTape := n <= height, make([]byte, 8)
		err := s.Tape(0).Read(onTape, uint64(8*(n-1)))
		if s.marked(n) != there || (s.number(key(n%accounts)) == n) != there || (err == nil && bytes.Equal(onTape, key(n))) != there {
			s.t.Fatalf("the head is %d; block %d: marked %v, its account %d, on the tape %x, %v", height, n, s.marked(n), s.number(key(n%accounts)), onTape, err)
		}
	}
}

// TestCrashAnywhere cuts the power before every write. Each file loses what was not synced, or a
// part of that, or nothing. What was flushed is there, every block is whole, and the store goes on.
func TestCrashAnywhere(t *testing.T) {
	longtest.Slow(t)
	const blocks = 45
	type crash struct {
		fs      vfs.FS
		flushed int
		before  string
	}
	var (
		mu      sync.Mutex
		crashes []crash
		flushed atomic.Int64
	)
	mem, r := disktest.NewMem(), rand.New(rand.NewPCG(3, 4))
	s := openLedger(t, errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		for _, kept := range []int{0, 50, 100} {
			promised := int(flushed.Load())
			crashes = append(crashes, crash{mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: r}), promised, op.Path})
		}
		return nil
	})))
	for n := 1; n <= blocks; n++ {
		if s.block(n); n%13 == 0 {
			s.must(s.Flush())
			flushed.Store(int64(n))
		}
		if n%10 == 1 { // as Pebble does by itself, here behind new pages of the index
			s.must(s.FlushPebble())
		}
		if n == 26 {
			s.must(s.Checkpoint("copy"))
		}
	}
	s.must(s.Close())
	heights := map[int]bool{}
	for _, c := range crashes {
		s := openLedger(t, c.fs)
		height := s.number(head)
		if heights[height] = true; height < c.flushed {
			t.Fatalf("before a write to %s: the head is %d, flushed was %d", c.before, height, c.flushed)
		}
		s.must(s.Tape(0).SetSize(uint64(8 * height)))
		s.whole(blocks)
		for n := height + 1; n <= blocks; n++ {
			s.block(n)
		}
		s.whole(blocks)
		s.must(s.Close())
	}
	seen := fmt.Sprintf("%d crashes left the heights %v", len(crashes), slices.Sorted(maps.Keys(heights)))
	if t.Log(seen); len(heights) < 8 {
		t.Error(seen)
	}
}

// TestReadersBesideCommits: what was committed is never missed, while the buffer drains and forgets
// and the index makes pages. A view finds nothing that came later.
func TestReadersBesideCommits(t *testing.T) {
	const blocks = 3000
	s := openLedger(t, vfs.NewMem())
	s.Shrink(100, 1<<10, 1<<10)
	s.block(1)
	view, err := s.NewSnapshot()
	s.must(err)
	var done atomic.Int64
	done.Store(1)
	var readers sync.WaitGroup
	for range 2 {
		readers.Go(func() {
			for newest := 1; newest < blocks && !t.Failed(); newest = int(done.Load()) {
				if n := max(1, newest-rand.IntN(accounts)); !s.marked(n) || s.number(key(n%accounts)) < n {
					t.Errorf("block %d is missed", n)
				}
			}
		})
	}
	for n := 2; n <= blocks; n++ {
		s.block(n)
		done.Store(int64(n))
	}
	readers.Wait()
	first, e1 := view.Find(key(1))
	later, e2 := view.Find(key(2))
	if len(first) != 1 || len(later) != 0 {
		t.Errorf("a view of block 1 finds %v and %v", first, later)
	}
	s.must(e1, e2, view.Close(), s.Close())
}

// TestIndexGrows: its filters grow with it, before a restart and after one.
func TestIndexGrows(t *testing.T) {
	longtest.Slow(t)
	const marks, strangers = 400_000, 20_000
	fs := vfs.NewMem()
	s := open(t, fs, disk.Options{DisableWAL: true, Buffered: true, Indexed: true})
	for n := 1; n <= marks; n++ {
		if s.Mark(key(n), uint64(n)); n%1000 == 0 {
			s.must(s.CommitWithTapes(s.NewBatch()))
		}
	}
	for range 2 {
		for n := 1; n <= marks; n++ {
			if !s.Passes(key(n)) || n%101 == 0 && !s.marked(n) {
				t.Fatalf("key %d is not found", n)
			}
		}
		passed := 0
		for n := range strangers {
			if s.Passes(key(marks + 1 + n)) {
				passed++
			}
		}
		if passed > strangers/100 {
			t.Errorf("%d of %d keys that are not there pass the filters", passed, strangers)
		}
		s.must(s.Flush(), s.Close())
		s = openLedger(t, fs)
	}
	s.must(s.Close())
}

// BenchmarkIndex asks for keys that are there, in the order of the log, as a scrub does. Find costs
// more as the index grows; Leads should not.
func BenchmarkIndex(b *testing.B) {
	s := open(b, vfs.NewMem(), disk.Options{DisableWAL: true, Buffered: true, Indexed: true, MemTableBytes: 4 << 20, CacheBytes: 48 << 20})
	n := 0
	for _, marks := range []int{1_000_000, 8_000_000} {
		for n < marks {
			n++
			if s.Mark(key(n), uint64(n)); n%1000 == 0 {
				s.must(s.CommitWithTapes(s.NewBatch()))
			}
		}
		b.Run(fmt.Sprint("Find/", marks), func(b *testing.B) {
			for i := 1; b.Loop(); i = i%marks + 1 {
				if found, err := s.Find(key(i)); len(found) == 0 {
					b.Fatal(i, err)
				}
			}
		})
		b.Run(fmt.Sprint("Leads/", marks), func(b *testing.B) {
			for i := 1; b.Loop(); i = i%marks + 1 {
				if found, err := s.Leads(key(i), uint64(i)); !found {
					b.Fatal(i, err)
				}
			}
		})
	}
	s.must(s.Close())
}

// TestCheckTables: a changed bit is found wherever it is in a table, also where no record is.
func TestCheckTables(t *testing.T) {
	fs := vfs.NewMem()
	s := open(t, fs, disk.Options{DisableWAL: true, Filters: true})
	s.must(s.commits(20, 10, false), s.Flush(), s.CheckTables())
	names, err := fs.List("db")
	s.must(err)
	table, err := fs.UnsafeGetFileDataBuffer("db/" + names[slices.IndexFunc(names, suffix(".sst"))])
	s.must(err, s.Close())
	s = open(t, fs, disk.Options{DisableWAL: true, Filters: true, ReadOnly: true}) // nobody else reads
	for at := range table {
		table[at] ^= 0x40
		if s.CheckTables() == nil {
			t.Errorf("byte %d of %d: nothing is found", at, len(table))
		}
		table[at] ^= 0x40
	}
	s.must(s.CheckTables(), s.Close())
}
