package state

import (
	"cmp"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/state/disk"
	"carbonledger/state/rule"
)

const (
	// cacheBytes is the size of Pebble's block cache.
	cacheBytes = 48 << 20
	// memTableBytes is the size of a Pebble memtable. Every read and write searches the memtable, and a larger one
	// causes more CPU cache misses.
	memTableBytes = 4 << 20
	// With Options.Replay, the caches are smaller, and the memtables are larger so that compactions are rarer.
	replayCacheBytes    = 16<<20 + 2*replayMemTableBytes // Pebble takes its memtables out of the cache
	replayBufferBytes   = 48 << 20
	replayMemTableBytes = 12 << 20
)

// Options configures a ledger. The zero value is suitable for a ledger on disk.
type Options struct {
	// FS is the file system that holds the store. nil means the operating system's.
	FS vfs.FS
	// OnFailure is called with errors that occur outside Apply, such as a failed background flush. The node must then
	// stop. It may be called from any goroutine.
	OnFailure func(error)
	// ReadOnly opens an existing ledger as of its last flush and changes nothing on disk, so that it can be examined as
	// evidence. Such a ledger applies no blocks.
	ReadOnly bool
	// CheckConservation sums all accounts after each block, and panics if units or money do not balance. It is for
	// tests.
	CheckConservation bool
	// Replay is for a ledger that only re-executes a log. Its caches are smaller, and it does not remember what recent
	// transactions changed.
	Replay bool
}

// store returns the options of the ledger's store.
func (o *Options) store(bufferBytes int) disk.Options {
	store := disk.Options{
		FS: o.FS, ReadOnly: o.ReadOnly, OnFailure: o.OnFailure, DisableWAL: true, Filters: true, Buffered: true, Indexed: true,
		Tapes: tapes, Apart: []byte{rule.RangeReference, rule.LocalRanges}, MemTableBytes: memTableBytes, CacheBytes: cacheBytes,
		BufferBytes: bufferBytes,
	}
	if o.Replay {
		store.CacheBytes, store.BufferBytes = replayCacheBytes, cmp.Or(bufferBytes, replayBufferBytes)
		store.MemTableBytes = replayMemTableBytes
	}
	if !o.ReadOnly {
		store.FilteredRanges = filteredRanges()
	}
	return store
}
