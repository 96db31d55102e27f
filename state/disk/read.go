package disk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// Read appends the value of a key to into; ok is false where there is none. With keep a buffered
// store caches the answer, and later writes to keys with the same first byte.
func (d *DB) Read(into, key []byte, keep bool) (value []byte, ok bool, err error) {
	if err := d.Err(); err != nil {
		return nil, false, err
	}
	if d.buffer == nil {
		return get(d.db, into, key)
	}
	return d.buffer.read(d.db, into, key, keep)
}

// BufferMisses counts the reads of single keys that the write-back cache has passed on to Pebble.
func (d *DB) BufferMisses() uint64 {
	if d.buffer == nil {
		return 0
	}
	d.buffer.mu.Lock()
	defer d.buffer.mu.Unlock()
	return d.buffer.misses
}

// Get is pebble.Reader's.
func (d *DB) Get(key []byte) ([]byte, io.Closer, error) {
	if err := d.Err(); err != nil {
		return nil, nil, err
	}
	if d.buffer == nil {
		return d.db.Get(key)
	}
	value, ok, err := d.buffer.read(d.db, nil, key, false)
	if err == nil && !ok {
		err = pebble.ErrNotFound
	}
	return value, io.NopCloser(nil), err
}

// NewIter is pebble.Reader's.
func (d *DB) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	return d.NewIterWithContext(context.Background(), o)
}

// NewIterWithContext is pebble.Reader's.
func (d *DB) NewIterWithContext(ctx context.Context, o *pebble.IterOptions) (*pebble.Iterator, error) {
	if err := d.Err(); err != nil {
		return nil, err
	}
	if d.buffer != nil && d.buffer.hides(o) {
		if err := d.drained("commit", func() error { return nil }); err != nil {
			return nil, err
		}
	}
	return d.db.NewIterWithContext(ctx, o)
}

// Tape is the store's: it has what the view has, and more behind it.
func (s *Snapshot) Tape(i int) *Tape { return s.db.Tape(i) }

// Snapshot is a view that later commits do not change.
type Snapshot struct {
	*pebble.Snapshot
	db *DB
	// below are the numbers that the index had.
	below uint64
}

// NewSnapshot opens a view, which the caller closes before the store. Pebble
// takes its lock here, which a failed flush keeps for ever.
func (d *DB) NewSnapshot() (*Snapshot, error) {
	var s *pebble.Snapshot
	below := d.index.bound()
	if err := d.drained("snapshot", func() error { s = d.db.NewSnapshot(); return nil }); err != nil {
		return nil, err
	}
	return &Snapshot{s, d, below}, nil
}

// Close ends the view.
func (s *Snapshot) Close() error { return s.db.bounded("close a snapshot", s.Snapshot.Close) }

// Read is as the store's, and keeps nothing.
func (s *Snapshot) Read(into, key []byte, _ bool) ([]byte, bool, error) {
	return get(s.Snapshot, into, key)
}

// CheckTables reads every block of every table from the disk, and so its checksum. A walk over the
// records does not: it takes what is cached, and passes filters and properties by.
func (d *DB) CheckTables() error {
	var levels [][]pebble.SSTableInfo
	if err := d.bounded("list the tables", func() (err error) { levels, err = d.db.SSTables(); return err }); err != nil {
		return err
	}
	for _, t := range slices.Concat(levels...) {
		name := d.fs.PathJoin(d.dir, t.BackingSSTNum.String()+".sst")
		if err := d.checkTable(name); err != nil && !errors.Is(err, os.ErrNotExist) { // merged meanwhile
			return fmt.Errorf("disk: check %s: %w", name, err)
		}
	}
	return d.Err()
}

func (d *DB) checkTable(name string) error {
	f, err := d.fs.Open(name)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(context.Background(), readable, d.reading)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
