package state

import (
	"cmp"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/state/disk"
	"carbonledger/state/rule"
)

const (
	// cacheBytes of the store's blocks are kept in memory.
	cacheBytes = 48 << 20
	// memTableBytes are written before they go into a table. Every write and read
	// searches there: in larger ones it misses the processor's caches.
	memTableBytes = 4 << 20
	// Under Options.Replay the caches are smaller, and larger tables are merged less often.
	replayCacheBytes    = 16<<20 + 2*replayMemTableBytes // Pebble takes its memtables out of the cache
	replayBufferBytes   = 48 << 20
	replayMemTableBytes = 12 << 20
)

// Options of a ledger. The zero value is good for a ledger on disk.
type Options struct {
	// FS holds the store; nil stands for the machine's.
	FS vfs.FS
	// OnFailure hears of errors that happen beside Apply, such as a failed
	// flush; the node must stop. It may be called from any goroutine.
	OnFailure func(error)
	// ReadOnly opens a ledger that must exist, as far as it was flushed, and changes
	// nothing on the disk: for evidence. It applies no block.
	ReadOnly bool
	// CheckConservation adds up every account after each block and panics
	// where a tonne or a fen is missing: for tests.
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
