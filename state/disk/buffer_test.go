package disk_test

import (
	"testing"

	"carbonledger/state/disk"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const testBufferBytes = 64 << 10

func openBuffered(t *testing.T, fs vfs.FS) *store {
	return open(t, fs, disk.Options{DisableWAL: true, Buffered: true, BufferBytes: testBufferBytes, FilteredRanges: []byte{1}})
}

// fillRange writes the keys 0 to count-1 of a range, and flushes them.
func (s *store) fillRange(r byte, count int) {
	b := s.NewBatch()
	for n := range count {
		s.must(b.Set(append([]byte{r}, key(n)...), key(n), nil))
	}
	s.must(s.Commit(b, false), s.Flush())
	s.AwaitDrain()
}

// missesOf reads keys of a range, and returns how many of the reads reached Pebble.
func (s *store) missesOf(r byte, from, to int, exist bool) uint64 {
	s.t.Helper()
	before := s.BufferMisses()
	for n := from; n < to; n++ {
		value, ok, err := s.Read(nil, append([]byte{r}, key(n)...), false)
		if err != nil || ok != exist || ok && string(value) != string(key(n)) {
			s.t.Fatalf("key %d of range %d: %x, %v, %v", n, r, value, ok, err)
		}
	}
	return s.BufferMisses() - before
}

func TestEvictionTakesTheOldestOfTheLargestRange(t *testing.T) {
	s := openBuffered(t, vfs.NewMem())
	s.must(s.Preload([][]byte{{1}, {2}}))
	s.fillRange(2, 100)
	s.fillRange(1, 4000)
	s.fillRange(3, 4000) // not cached
	if misses := s.missesOf(2, 0, 100, true) + s.missesOf(1, 3900, 4000, true); misses != 0 {
		t.Errorf("%d records were evicted that are new or of the small range", misses)
	}
	if held, _ := s.Buffered(); held > testBufferBytes || s.missesOf(1, 0, 100, true) != 100 {
		t.Errorf("the buffer holds %d bytes, or the oldest records", held)
	}
	s.must(s.Close())
}

func TestRestartWithMoreThanFits(t *testing.T) {
	const count = 4000
	fs := vfs.NewMem()
	s := openBuffered(t, fs)
	s.fillRange(1, count)
	s.must(s.Close())
	s = openBuffered(t, fs)
	s.must(s.Preload([][]byte{{1}}))
	if misses := s.missesOf(1, 0, count, true); misses < count/3 || misses > count*2/3 {
		t.Errorf("%d of %d records were not preloaded, although about half fit", misses, count)
	}
	if misses := s.missesOf(1, count, 2*count, false); misses > count/100 {
		t.Errorf("%d absent keys passed the filter", misses)
	}
	for limit, want := range map[int]bool{count - 1: false, count: true} {
		if got, err := s.GetsFilter(1, limit); got != want || err != nil {
			t.Errorf("filter of %d keys with the limit %d: %v, %v", count, limit, got, err)
		}
	}
	s.must(s.Close())
}
