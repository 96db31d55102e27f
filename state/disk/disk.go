package disk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/internal/fdlimit"
)

// DefaultSlow is how long one disk operation may take before the store counts
// as failed: longer than any stall of a working disk, shorter than an
// operator's patience.
const DefaultSlow = 30 * time.Second

// ErrSlow: an operation took longer than Options.Slow. Its outcome on disk is
// unknown.
var ErrSlow = errors.New("the disk does not answer")

// Options of a store. The zero value is a synced store on the machine's disk.
type Options struct {
	// FS holds the store; nil stands for the machine's.
	FS vfs.FS
	// DisableWAL: a commit is durable only after a flush. The ledger replays
	// what a crash loses from Raft's log.
	DisableWAL bool
	// ReadOnly opens a store that must exist, and changes nothing of it.
	ReadOnly bool
	// Synced promises that every commit is synced and follows the one before.
	// Open then tells damage from the torn end of the last commit.
	Synced bool
	// MemTableBytes before a flush; 0 means 64 MiB.
	MemTableBytes uint64
	// CacheBytes of blocks read; 0 means 16 MiB.
	CacheBytes int64
	// Queue is for records that come in order of key and are soon deleted in that order: they are not
	// compressed, and their tables are seldom merged: see Reclaim.
	Queue bool
	// Buffered puts a write-back cache in front of a store without a write-ahead log. Its batches
	// set and delete single keys.
	Buffered bool
	// BufferBytes of records stay in that cache; 0 means 64 MiB. About a sixteenth as much waits for Pebble.
	BufferBytes int
	// FilteredRanges are first bytes of keys. A buffered store keeps a Bloom filter of each such range in memory, which
	// answers most reads of absent keys. Open reads their keys; a range with more than 2^20 gets no filter.
	// If there are any, the other ranges that are small at Open share one more filter.
	FilteredRanges []byte
	// Indexed gives the store an index (Mark, Find), which takes the keys from 0xfd on.
	Indexed bool
	// Apart are first bytes of keys at which a new table begins, in order. What changes often then
	// does not make Pebble write again what lies beside it and never changes.
	Apart []byte
	// Filters keeps a Bloom filter of each table's keys, for stores that are asked
	// for many keys that they do not have.
	Filters bool
	// Tapes are the names of those that the store has.
	Tapes []string
	// Slow is the longest that one operation may take; 0 means DefaultSlow.
	Slow time.Duration
	// OnFailure is told the first failure, once, on a goroutine of its own.
	OnFailure func(error)
	// Logger gets Pebble's own errors; nil for none.
	Logger *slog.Logger
}

// DB is a Pebble store that fails for good, and aloud. Every method may be
// called by any goroutine, Close once all others have returned.
type DB struct {
	db   *pebble.DB
	dir  string
	fs   vfs.FS
	slow time.Duration
	tell func(error)
	// tapes are there once the store is open: it writes its first manifest before.
	tapes    atomic.Pointer[[]*Tape]
	readOnly bool
	reading  sstable.ReaderOptions
	buffer   *buffer // nil for none
	index    *index  // nil for none

	failure atomic.Pointer[error]
	failed  chan struct{}

	// jobs go to the worker of bounded.
	jobs       chan func()
	stopWorker context.CancelFunc

	mu      sync.Mutex
	flushes map[int]*time.Timer // by Pebble's job
}

// Open opens the store in dir or makes an empty one. A store in a newer format is
// refused with ErrNewerFormat before anything is written.
func Open(dir string, o Options) (*DB, error) {
	if o.FS == nil {
		o.FS = vfs.Default
	}
	if o.MemTableBytes == 0 {
		o.MemTableBytes = 64 << 20
	}
	if o.CacheBytes == 0 {
		o.CacheBytes = 16 << 20
	}
	if o.BufferBytes <= 0 {
		o.BufferBytes = 64 << 20
	}
	if o.Slow == 0 {
		o.Slow = DefaultSlow
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.OnFailure == nil {
		o.OnFailure = func(error) {}
	}
	d := &DB{dir: dir, slow: o.Slow, tell: o.OnFailure, failed: make(chan struct{}), flushes: map[int]*time.Timer{}}
	// The store may be opened long after it stopped and have much to replay,
	// so opening is not bounded by Slow.
	opened := make(chan error, 1)
	go func() { opened <- d.open(o) }()
	select {
	case err := <-opened:
		if err != nil {
			return nil, fmt.Errorf("disk: open %s: %w", dir, err)
		}
		open, stop := context.WithCancel(context.Background())
		d.jobs, d.stopWorker = make(chan func()), stop
		go d.work(open.Done())
		return d, nil
	case <-d.failed:
		return nil, d.Err()
	}
}

func (d *DB) open(o Options) error {
	cache := pebble.NewCache(o.CacheBytes)
	defer cache.Unref()
	options := &pebble.Options{
		FS:                 strictFS{o.FS, d},
		Cache:              cache,
		DisableWAL:         o.DisableWAL,
		ReadOnly:           o.ReadOnly,
		MaxOpenFiles:       fdlimit.StoreFiles(),
		MemTableSize:       o.MemTableBytes,
		FormatMajorVersion: pebbleFormat,
		Logger:             pebbleLogger{d, o.Logger},
		EventListener: &pebble.EventListener{
			BackgroundError: d.backgroundError,
			DataCorruption:  d.corrupted,
			FlushBegin:      d.flushBegins,
			FlushEnd:        d.flushEnds,
		},
	}
	options.Experimental.SpanPolicyFunc = o.tableEnd
	if o.Buffered { // few reads come to the tables: many may lie on one another before they are merged
		options.L0CompactionThreshold, options.L0StopWritesThreshold = 16, 40
	}
	if o.Queue {
		options.L0CompactionThreshold, options.L0StopWritesThreshold = 200, 1000
		options.ApplyCompressionSettings(func() pebble.DBCompressionSettings { return pebble.DBCompressionNone })
	}
	if o.Filters {
		options.Levels[0].FilterPolicy = bloom.FilterPolicy(10)
	}
	if o.ReadOnly {
		options.FS = strictFS{readOnlyFS{o.FS}, d}
	}
	if err := CheckFormat(o.FS, d.dir); err != nil {
		return err
	}
	was, err := peek(o.FS, d.dir)
	if err != nil {
		return err
	}
	if was.Exists {
		if err := checkLogs(o.FS, d.dir, was.ManifestFilename, o.Synced); err != nil {
			return err
		}
	}
	defaults := options.Clone()
	defaults.EnsureDefaults()
	d.fs, d.readOnly, d.reading = options.FS, o.ReadOnly, defaults.MakeReaderOptions()
	if d.db, err = pebble.Open(d.dir, options); err != nil {
		return err
	}
	if err := d.openTapes(o.Tapes); err != nil {
		return errors.Join(err, d.db.Close())
	}
	if o.Buffered {
		// Replicas write the same bytes: with the same bound they would all drain at once.
		unwritten := max(1, o.BufferBytes/16)
		d.buffer = &buffer{mostUnwritten: unwritten/2 + rand.IntN(unwritten), mostKept: o.BufferBytes}
		if len(o.FilteredRanges) > 0 {
			if err := d.buffer.readFilters(d.db, o.FilteredRanges); err != nil {
				return errors.Join(err, d.db.Close(), d.eachTape((*Tape).close))
			}
		}
	}
	if o.Indexed {
		if d.index, err = openIndex(d.db); err != nil {
			return errors.Join(err, d.db.Close(), d.eachTape((*Tape).close))
		}
	}
	if o.DisableWAL || was.Exists && was.FormatMajorVersion == pebbleFormat {
		return nil
	}
	// Pebble begins the first log of a new store before it raises the format:
	// that log would be one of the oldest kind. A crash here leaves a store
	// without content.
	if err := d.db.Close(); err != nil {
		return err
	}
	d.db, err = pebble.Open(d.dir, options)
	return err
}

// tableEnd is the key before which a table ends that begins with first, nil for any.
func (o *Options) tableEnd(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	apart := o.Apart
	if o.Indexed {
		apart = append(slices.Clip(apart), rangePage)
	}
	if i := slices.IndexFunc(apart, func(r byte) bool { return len(first) == 0 || r > first[0] }); i >= 0 {
		end = apart[i : i+1]
	}
	return pebble.SpanPolicy{}, end, nil
}

func (d *DB) openTapes(names []string) error {
	var all []*Tape
	for _, name := range names {
		t, err := d.openTape(d.fs, name)
		if err != nil {
			return err
		}
		all = append(all, t)
	}
	d.tapes.Store(&all)
	return nil
}

// Tape is one of those that Options name, by its number there.
func (d *DB) Tape(i int) *Tape { return (*d.tapes.Load())[i] }

func (d *DB) eachTape(f func(*Tape) error) error {
	all := d.tapes.Load()
	if all == nil {
		return nil
	}
	for _, t := range *all {
		if err := f(t); err != nil {
			return err
		}
	}
	return nil
}

// Err is the failure that ended the store, nil while it works.
func (d *DB) Err() error {
	if p := d.failure.Load(); p != nil {
		return *p
	}
	return nil
}

// fail poisons the store. Only the first failure counts.
func (d *DB) fail(err error) {
	err = fmt.Errorf("disk: %s failed and takes no more: check the disk, then start again: %w", d.dir, err)
	if d.failure.CompareAndSwap(nil, &err) {
		close(d.failed)
		go d.tell(err)
	}
}

// NewBatch is an empty batch, to be filled and given to Commit, or closed.
func (d *DB) NewBatch() *pebble.Batch { return d.db.NewBatch() }

// Commit writes a batch, all of it or nothing, and takes it over: the caller
// touches it no more. With sync it returns after the write-ahead log is on the
// disk; without, a crash may lose it together with everything younger. An
// error leaves the outcome open, and the store takes no more.
func (d *DB) Commit(b *pebble.Batch, sync bool) error {
	o := pebble.NoSync
	if sync {
		o = pebble.Sync
	}
	return d.bounded("commit", func() error { return d.commit(b, o) })
}

// CommitWithTapes is Commit, without sync, of a batch that belongs to what was appended to tapes:
// that is written before it. It is for the one goroutine that appends; others may Commit meanwhile.
func (d *DB) CommitWithTapes(b *pebble.Batch) error {
	return d.bounded("commit", func() error {
		if err := d.eachTape((*Tape).write); err != nil {
			return err
		}
		if d.index != nil && len(d.index.waiting) > 0 {
			return d.commitMarked(b)
		}
		return d.commit(b, pebble.NoSync)
	})
}

func (d *DB) commit(b *pebble.Batch, o *pebble.WriteOptions) error {
	if d.buffer == nil {
		return commit(b, o)
	}
	waiting, err := d.buffer.take(b)
	switch {
	case err != nil || waiting <= d.buffer.mostUnwritten:
		return err
	case waiting > 2*d.buffer.mostUnwritten: // Pebble does not keep up, so the commit waits
		return d.buffer.drain(d.db)
	case d.buffer.background.TryLock():
		go func() {
			defer d.buffer.background.Unlock()
			_ = d.drained("commit", func() error { return nil }) // an error fails the store
		}()
	}
	return nil
}

// drained is bounded for an operation that needs every commit so far in Pebble.
func (d *DB) drained(what string, operation func() error) error {
	return d.bounded(what, func() error {
		if err := d.buffer.drain(d.db); err != nil {
			return err
		}
		return operation()
	})
}

func commit(b *pebble.Batch, o *pebble.WriteOptions) error {
	if err := b.Commit(o); err != nil {
		return err
	}
	return b.Close()
}

// Flush returns after everything committed is in tables on the disk.
func (d *DB) Flush() error { return d.drained("flush", d.db.Flush) }

// Reclaim removes the tables of a range of keys that were deleted. Pebble by itself waits until it
// merges them. A crash in between leaves them, and the keys deleted.
func (d *DB) Reclaim(from, to []byte) error {
	return d.drained("reclaim", func() error {
		if err := d.db.Flush(); err != nil {
			return err
		}
		return d.db.Excise(context.Background(), pebble.KeyRange{Start: from, End: to})
	})
}

// Checkpoint writes a store of its own to dir, which must not exist, with all
// that is in tables and in the synced log. A crash before it returns leaves a
// directory that is to be removed. No commit may run meanwhile.
func (d *DB) Checkpoint(dir string) error {
	return d.bounded("checkpoint", func() error {
		if err := d.db.Checkpoint(dir, pebble.WithFlushedWAL()); err != nil {
			return err
		}
		if err := d.eachTape(func(t *Tape) error { return errors.Join(t.end(), t.link(dir)) }); err != nil {
			return err
		}
		made, err := d.fs.OpenDir(dir)
		if err != nil {
			return err
		}
		return errors.Join(made.Sync(), made.Close())
	})
}

// Bytes that the store takes on the disk, 0 for a failed one.
func (d *DB) Bytes() uint64 {
	var n uint64
	if d.bounded("measure", func() error {
		n = d.db.Metrics().DiskSpaceUsage()
		return d.eachTape(func(t *Tape) error { n += t.bytes(); return nil })
	}) != nil {
		return 0
	}
	return n
}

// Close ends the store. A failed one is left as it is, because Pebble would
// wait for the operation that never ends: the process is about to stop.
func (d *DB) Close() error {
	defer d.stopWorker()
	if err := d.Err(); err != nil {
		return err
	}
	err := d.bounded("close", func() error {
		if d.buffer != nil {
			d.buffer.background.Lock()
			defer d.buffer.background.Unlock()
		}
		if err := d.Err(); err != nil { // a drain that failed may still be running
			return err
		}
		return errors.Join(d.db.Close(), d.eachTape((*Tape).close))
	})
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, t := range d.flushes {
		t.Stop()
	}
	return err
}

// backgroundError never returns: Pebble would try again for ever, and hold up
// commits without a word.
func (d *DB) backgroundError(err error) {
	d.fail(fmt.Errorf("background work: %w", err))
	select {}
}

// corrupted returns, unlike Pebble's own answer: the read that met the damage
// then returns it too.
func (d *DB) corrupted(i pebble.DataCorruptionInfo) {
	d.fail(fmt.Errorf("%w: %s: %w", ErrDamaged, i.Path, i.Details))
}

func (d *DB) flushBegins(i pebble.FlushInfo) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.flushes[i.JobID] = time.AfterFunc(d.slow, func() {
		d.fail(fmt.Errorf("a flush took longer than %s: %w", d.slow, ErrSlow))
	})
}

func (d *DB) flushEnds(i pebble.FlushInfo) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if t := d.flushes[i.JobID]; t != nil {
		t.Stop()
		delete(d.flushes, i.JobID)
	}
}

// pebbleLogger hears what Pebble says only to its log.
type pebbleLogger struct {
	d   *DB
	log *slog.Logger
}

func (l pebbleLogger) Infof(string, ...any) {}

func (l pebbleLogger) Errorf(format string, args ...any) {
	l.log.Error("disk: " + fmt.Sprintf(format, args...))
}

// Fatalf never returns, as Pebble demands: what follows it in Pebble's code
// counts on that.
func (l pebbleLogger) Fatalf(format string, args ...any) {
	l.d.fail(fmt.Errorf(format, args...))
	select {}
}
