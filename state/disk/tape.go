package disk

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Tape is a sequence of bytes that only grows, in files beside the store: what is written once
// and never changes costs a store far more than a file. The store says how long it is: what
// lies behind that is of blocks that a crash took back, and is written again.
//
// What a commit brings is in the files before the commit is in the store, and on the disk
// before the store's tables that hold the commit count (see strictFile.Write). So a tape is
// never shorter than the store says.
//
// A part is a file, named after the place where it begins. A checkpoint ends the newest one: those
// that have ended never change, and a copy of the store has them too.
type Tape struct {
	d    *DB
	name string

	// mu is held while parts are read, and taken where one begins or is dropped.
	mu    sync.RWMutex
	parts []part
	size  atomic.Uint64
	// waiting is written by the next CommitWithTapes. It is the appender's alone.
	waiting []byte

	// syncing is held while the disk works: who comes second must not think that it is done.
	syncing sync.Mutex
	synced  uint64
	// out is the end of the newest part; nil: the next write begins one.
	out vfs.File

	// writingBack is the goroutine that hands the newest part to the disk; busy is set while it runs.
	writingBack sync.WaitGroup
	busy        atomic.Bool
	// written is the length of the newest part, handed how much of it was handed to the disk. Both are the appender's.
	written, handed int64
}

const (
	// trickleBytes are handed to the disk at a time. Otherwise the next sync writes tens of megabytes at once, and
	// Raft's log waits behind them.
	trickleBytes = 512 << 10
	// hotBytes at the end of a part are left alone: a write can block on a page that is being written back.
	hotBytes = 1 << 20
)

type part struct {
	start uint64
	file  vfs.File
}

// openTape finds the parts of a tape.
func (d *DB) openTape(fs vfs.FS, name string) (*Tape, error) {
	t := &Tape{d: d, name: name}
	files, err := fs.List(d.dir)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		place, ok := strings.CutPrefix(f, name+".")
		if !ok {
			continue
		}
		start, err := strconv.ParseUint(place, 16, 64)
		if err != nil {
			return nil, fmt.Errorf("%w: %s is not a valid tape file name", ErrDamaged, f)
		}
		file, err := fs.Open(fs.PathJoin(d.dir, f))
		if err != nil {
			return nil, errors.Join(err, t.close())
		}
		t.parts = append(t.parts, part{start, file})
	}
	slices.SortFunc(t.parts, func(a, b part) int {
		if a.start < b.start {
			return -1
		}
		return 1
	})
	return t, nil
}

func (t *Tape) path(start uint64) string {
	return t.d.fs.PathJoin(t.d.dir, fmt.Sprintf("%s.%016x", t.name, start))
}

// SetSize says where the tape ends, as the store has it: once, before it is used. An error says
// that it is shorter.
func (t *Tape) SetSize(size uint64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.parts) > 0 && t.parts[len(t.parts)-1].start >= size {
		// It was begun after the last moment that the store has kept, and is written again.
		last := t.parts[len(t.parts)-1]
		t.parts = t.parts[:len(t.parts)-1]
		err := last.file.Close()
		if !t.d.readOnly {
			err = errors.Join(err, t.d.fs.Remove(t.path(last.start)))
		}
		if err != nil {
			return err
		}
	}
	t.size.Store(size)
	t.synced = size
	if size == 0 {
		return nil
	}
	err := fmt.Errorf("disk: %w: the file of %s ends before place %d", ErrDamaged, t.name, size)
	if len(t.parts) == 0 {
		return err
	}
	last := t.parts[len(t.parts)-1]
	if info, statErr := last.file.Stat(); statErr != nil || last.start+uint64(info.Size()) < size {
		return errors.Join(err, statErr)
	}
	return nil
}

// Size of the tape with all that was appended, also what no commit has taken yet.
func (t *Tape) Size() uint64 { return t.size.Load() + uint64(len(t.waiting)) }

// Written is the size of the tape without what waits for a commit. It may be asked by anybody.
func (t *Tape) Written() uint64 { return t.size.Load() }

// Append adds bytes to the next CommitWithTapes, on the same goroutine.
func (t *Tape) Append(b []byte) { t.waiting = append(t.waiting, b...) }

// write puts what waits into the files.
func (t *Tape) write() error {
	if len(t.waiting) == 0 {
		return nil
	}
	if t.out == nil {
		if err := t.begin(); err != nil {
			return err
		}
	}
	if _, err := t.out.Write(t.waiting); err != nil {
		return err
	}
	t.size.Add(uint64(len(t.waiting)))
	t.written += int64(len(t.waiting))
	t.writeBack()
	if t.waiting = t.waiting[:0]; cap(t.waiting) > 4<<20 { // more than a block needs: the founding
		t.waiting = nil
	}
	return nil
}

// writeBack hands what was written to the disk, on another goroutine: only on ext2, ext3 and ext4 does SyncTo return
// without waiting for the disk. A failure stops the store (strictFile).
func (t *Tape) writeBack() {
	out, upTo := t.out, t.written-hotBytes
	if upTo-t.handed < trickleBytes || t.busy.Swap(true) {
		return
	}
	t.handed = upTo
	t.writingBack.Go(func() {
		defer t.busy.Store(false)
		_, _ = out.SyncTo(upTo)
	})
}

// begin makes a part at the tape's end. A crash behind it leaves an empty one, which the next
// start takes away.
func (t *Tape) begin() error {
	start := t.size.Load()
	out, err := t.d.fs.Create(t.path(start), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	in, err := t.d.fs.Open(t.path(start))
	if err != nil {
		return err
	}
	dir, err := t.d.fs.OpenDir(t.d.dir)
	if err != nil {
		return err
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return err
	}
	t.mu.Lock()
	t.parts = append(t.parts, part{start, in})
	t.mu.Unlock()
	t.syncing.Lock()
	defer t.syncing.Unlock()
	t.out, t.written, t.handed = out, 0, 0
	return nil
}

// sync puts everything that commits have written on the disk.
func (t *Tape) sync() error {
	t.syncing.Lock()
	defer t.syncing.Unlock()
	return t.syncHeld()
}

func (t *Tape) syncHeld() error {
	size := t.size.Load()
	if t.out == nil || t.synced == size {
		return nil
	}
	if err := t.out.SyncData(); err != nil {
		return err
	}
	t.synced = size
	return nil
}

// end closes the newest part for good.
func (t *Tape) end() error {
	t.writingBack.Wait()
	t.syncing.Lock()
	defer t.syncing.Unlock()
	if t.out == nil {
		return nil
	}
	err := errors.Join(t.syncHeld(), t.out.Close())
	t.out = nil
	return err
}

// link gives the parts, which have ended, to a copy of the store.
func (t *Tape) link(dir string) error {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, p := range t.parts {
		from := t.path(p.start)
		if err := vfs.LinkOrCopy(t.d.fs, from, t.d.fs.PathJoin(dir, t.d.fs.PathBase(from))); err != nil {
			return err
		}
	}
	return nil
}

// Read fills b with the bytes from a place on.
func (t *Tape) Read(b []byte, place uint64) error {
	if err := t.d.Err(); err != nil {
		return err
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	if place+uint64(len(b)) > t.size.Load() {
		return fmt.Errorf("disk: %s has no bytes from %d to %d", t.name, place, place+uint64(len(b)))
	}
	for len(b) > 0 {
		i := t.partOf(place)
		if i < 0 {
			return fmt.Errorf("disk: %s has no bytes at %d any more", t.name, place)
		}
		some := b
		if i+1 < len(t.parts) {
			some = b[:min(uint64(len(b)), t.parts[i+1].start-place)]
		}
		if n, err := t.parts[i].file.ReadAt(some, int64(place-t.parts[i].start)); n < len(some) {
			return fmt.Errorf("disk: read %s at %d: %w: %w", t.name, place, ErrDamaged, err)
		}
		place, b = place+uint64(len(some)), b[len(some):]
	}
	return nil
}

// partOf is the index of the part with a place, -1 where it was dropped.
func (t *Tape) partOf(place uint64) int {
	return sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > place }) - 1
}

// Repair writes bytes anew that the disk has damaged. A crash in between leaves them damaged.
func (t *Tape) Repair(b []byte, place uint64) error {
	return t.d.bounded("repair", func() error {
		t.mu.RLock()
		defer t.mu.RUnlock()
		for len(b) > 0 {
			i := t.partOf(place)
			if i < 0 || place+uint64(len(b)) > t.size.Load() {
				return fmt.Errorf("disk: %s has no bytes at %d", t.name, place)
			}
			some := b
			if i+1 < len(t.parts) {
				some = b[:min(uint64(len(b)), t.parts[i+1].start-place)]
			}
			f, err := t.d.fs.OpenReadWrite(t.path(t.parts[i].start), vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			_, err = f.WriteAt(slices.Clone(some), int64(place-t.parts[i].start))
			if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
				return err
			}
			place, b = place+uint64(len(some)), b[len(some):]
		}
		return nil
	})
}

// Drop removes the files that end before a place. A crash in between leaves some of them,
// which the next call removes.
func (t *Tape) Drop(place uint64) error {
	return t.d.bounded("drop", func() error {
		t.mu.Lock()
		defer t.mu.Unlock()
		for len(t.parts) > 1 && t.parts[1].start <= place {
			first := t.parts[0]
			t.parts = t.parts[1:]
			if err := errors.Join(first.file.Close(), t.d.fs.Remove(t.path(first.start))); err != nil {
				return err
			}
		}
		return nil
	})
}

// bytes that its files take.
func (t *Tape) bytes() uint64 {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.parts) == 0 {
		return 0
	}
	return t.size.Load() - t.parts[0].start
}

func (t *Tape) close() error {
	err := t.end()
	for _, p := range t.parts {
		err = errors.Join(err, p.file.Close())
	}
	t.parts, t.out = nil, nil
	return err
}
