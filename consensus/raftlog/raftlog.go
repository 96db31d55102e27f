package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"carbonledger/state/disk"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

var (
	// ErrDamaged means that the stored log is corrupt: the disk does not hold what was written.
	ErrDamaged = errors.New("raft's log is damaged: remove the node's data directory and let it rejoin as a new validator")
	// errNotFound reports a missing key in the stable store. hashicorp/raft recognizes it by its exact text.
	errNotFound = errors.New("not found")
)

// Options configures a Store.
type Options struct {
	// FS is the file system that holds the store. nil means the operating system's.
	FS vfs.FS
	// OnFailure is called once, with the first disk error. The node must then stop.
	OnFailure func(error)
	Logger    *slog.Logger
	// Synced, if not nil, is called with the duration of each write, including its fsync.
	Synced func(time.Duration)
}

const (
	entryRange  byte = 'l' // index, 8 bytes big endian → entry
	stableRange byte = 's' // Raft's key → value
)

// memTableBytes is the size of Pebble's memtable, and so of one flush. It is small because all validators flush at the
// same entry, and the next fsync waits for the flush.
const memTableBytes = 4 << 20

// Store implements raft.LogStore and raft.StableStore. Writes are serialized and each is synced, so a write that a
// crash has torn can be told from corruption.
type Store struct {
	db     *disk.DB
	synced func(time.Duration)

	// writing serializes writes. mu is not held during disk I/O, so a slow disk does not block FirstIndex or LastIndex.
	writing sync.Mutex

	// reading guards closed. GetLog holds it for reading, so Close waits for reads in progress.
	reading sync.RWMutex
	closed  bool

	mu    sync.RWMutex
	first uint64   // 0: the log is empty
	sizes []uint32 // of the entries from first on
	bytes uint64   // sum of sizes
}

// Open opens the log in dir, or creates an empty one, and reads every entry once. The error wraps ErrDamaged if an
// entry is missing or unreadable.
func Open(dir string, o Options) (*Store, error) {
	db, err := disk.Open(dir, disk.Options{FS: o.FS, Synced: true, Queue: true, MemTableBytes: memTableBytes, Apart: []byte{stableRange}, OnFailure: o.OnFailure, Logger: o.Logger})
	if err != nil {
		return nil, fmt.Errorf("raftlog: %w", wrapDamage(err))
	}
	s := &Store{db: db, synced: o.Synced}
	if s.synced == nil {
		s.synced = func(time.Duration) {}
	}
	if err := s.readAll(); err != nil {
		err = fmt.Errorf("raftlog: read %s: %w", dir, wrapDamage(err))
		if db.Err() == nil { // otherwise Close would repeat the error
			err = errors.Join(err, db.Close())
		}
		return nil, err
	}
	return s, nil
}

func (s *Store) readAll() error {
	i, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{entryRange}, UpperBound: []byte{entryRange + 1}})
	if err != nil {
		return err
	}
	var l raft.Log
	for ok := i.First(); ok; ok = i.Next() {
		value, err := i.ValueAndErr()
		if err != nil {
			return errors.Join(err, i.Close())
		}
		index, err := indexOf(i.Key())
		if err == nil {
			err = decode(value, index, &l)
		}
		if next := s.first + uint64(len(s.sizes)); err == nil && s.first != 0 && index != next {
			err = fmt.Errorf("%w: entry %d follows entry %d", ErrDamaged, index, next-1)
		}
		if err != nil {
			return errors.Join(err, i.Close())
		}
		if s.first == 0 {
			s.first = index
		}
		s.add(len(value))
	}
	return i.Close()
}

// wrapDamage wraps err in ErrDamaged if the database reports it as corruption. It returns other errors unchanged.
func wrapDamage(err error) error {
	if !errors.Is(err, ErrDamaged) && disk.Damaged(err) {
		return fmt.Errorf("%w (%w)", ErrDamaged, err)
	}
	return err
}

func (s *Store) add(size int) {
	s.sizes = append(s.sizes, uint32(size))
	s.bytes += uint64(size)
}

// Close closes the store. GetLog may still be called: a leader's Raft reads the oldest entry
// every ten seconds for a metric, and does not wait for that when it shuts down.
func (s *Store) Close() error {
	if s.db.Err() == nil { // a failed store stays open, and its readers may never return
		s.reading.Lock()
		s.closed = true
		s.reading.Unlock()
	}
	if err := s.db.Close(); err != nil {
		return fmt.Errorf("raftlog: %w", err)
	}
	return nil
}

// IsMonotonic tells Raft that the log cannot have gaps, so Raft empties it after it installs a snapshot.
func (s *Store) IsMonotonic() bool { return true }

// Bytes returns the total encoded size of the entries in the log.
func (s *Store) Bytes() uint64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.bytes
}

// DiskBytes returns the disk space that the store uses.
func (s *Store) DiskBytes() uint64 { return s.db.Bytes() }

// FirstIndex returns the index of the oldest entry, or 0 if the log is empty.
func (s *Store) FirstIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.first, s.db.Err()
}

// LastIndex returns the index of the newest entry, or 0 if the log is empty.
func (s *Store) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.last(), s.db.Err()
}

func (s *Store) last() uint64 {
	if s.first == 0 {
		return 0
	}
	return s.first + uint64(len(s.sizes)) - 1
}

// GetLog reads an entry, or returns raft.ErrLogNotFound.
func (s *Store) GetLog(index uint64, l *raft.Log) error {
	s.reading.RLock()
	defer s.reading.RUnlock()
	if s.closed {
		return fmt.Errorf("raftlog: read entry %d: %w", index, os.ErrClosed)
	}
	value, closer, err := s.db.Get(entryKey(index))
	if errors.Is(err, pebble.ErrNotFound) {
		return raft.ErrLogNotFound
	}
	if err != nil {
		return fmt.Errorf("raftlog: read entry %d: %w", index, wrapDamage(err))
	}
	err = decode(value, index, l)
	return errors.Join(err, closer.Close())
}

// StoreLog stores one entry.
func (s *Store) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries atomically, and returns once they are synced to disk. An earlier crash may lose them, which
// is safe because Raft has not acknowledged them yet.
func (s *Store) StoreLogs(logs []*raft.Log) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if len(logs) == 0 {
		return nil
	}
	b := s.db.NewBatch()
	next, sizes := s.last()+1, make([]int, len(logs))
	if s.first == 0 {
		next = logs[0].Index
	}
	for i, l := range logs {
		if l.Index != next+uint64(i) || l.Index == 0 {
			return errors.Join(fmt.Errorf("raftlog: entry %d cannot follow entry %d", l.Index, next+uint64(i)-1), b.Close())
		}
		sizes[i] = encodedSize(l)
		d := b.SetDeferred(9, sizes[i])
		copy(d.Key, entryKey(l.Index))
		encode(d.Value[:0], l)
		if err := d.Finish(); err != nil {
			return errors.Join(fmt.Errorf("raftlog: prepare entry %d: %w", l.Index, err), b.Close())
		}
	}
	if err := s.sync(b); err != nil {
		return fmt.Errorf("raftlog: store entries %d to %d: %w", logs[0].Index, logs[len(logs)-1].Index, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.first == 0 {
		s.first = logs[0].Index
	}
	for _, n := range sizes {
		s.add(n)
	}
	return nil
}

// DeleteRange atomically removes the entries with indexes in [from, to]. The range must be a prefix of the log
// (compaction after a snapshot) or a suffix (entries that conflict with the leader's).
func (s *Store) DeleteRange(from, to uint64) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	last := s.last()
	from, to = max(from, s.first), min(to, last)
	if s.first == 0 || from > to {
		return nil
	}
	if from != s.first && to != last {
		return fmt.Errorf("raftlog: removing entries %d to %d would leave a gap in %d to %d", from, to, s.first, last)
	}
	b := s.db.NewBatch()
	if err := b.DeleteRange(entryKey(from), entryKey(to+1), nil); err != nil {
		return errors.Join(fmt.Errorf("raftlog: prepare to remove entries: %w", err), b.Close())
	}
	if err := s.sync(b); err != nil {
		return fmt.Errorf("raftlog: remove entries %d to %d: %w", from, to, err)
	}
	oldest, before := from == s.first, s.bytes
	if s.forget(from, to); !oldest || before-s.bytes < memTableBytes {
		return nil
	}
	if err := s.db.Reclaim(entryKey(0), entryKey(to+1)); err != nil {
		return fmt.Errorf("raftlog: free the space of entries up to %d: %w", to, err)
	}
	return nil
}

// forget updates the in-memory first index and sizes after the entries in [from, to] were deleted.
func (s *Store) forget(from, to uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.sizes[from-s.first : to-s.first+1] {
		s.bytes -= uint64(n)
	}
	if from == s.first {
		s.sizes, s.first = append([]uint32(nil), s.sizes[to-s.first+1:]...), to+1
	} else {
		s.sizes = s.sizes[:from-s.first]
	}
	if len(s.sizes) == 0 {
		s.first = 0
	}
}

func (s *Store) sync(b *pebble.Batch) error {
	began := time.Now()
	err := s.db.Commit(b, true)
	s.synced(time.Since(began))
	return err
}

// Set stores a value durably.
func (s *Store) Set(key, value []byte) error { return s.set([2][]byte{key, value}) }

// SetBoth combines SetUint64(numberKey, number) and Set(key, value) in one atomic, synced write.
func (s *Store) SetBoth(numberKey []byte, number uint64, key, value []byte) error {
	return s.set([2][]byte{numberKey, binary.BigEndian.AppendUint64(nil, number)}, [2][]byte{key, value})
}

// set writes key-value pairs to the stable store in one atomic, synced batch.
func (s *Store) set(pairs ...[2][]byte) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	b := s.db.NewBatch()
	for _, pair := range pairs {
		if err := b.Set(stableKey(pair[0]), pair[1], nil); err != nil {
			return errors.Join(fmt.Errorf("raftlog: prepare %q: %w", pair[0], err), b.Close())
		}
	}
	if err := s.sync(b); err != nil {
		return fmt.Errorf("raftlog: store %q: %w", pairs[0][0], err)
	}
	return nil
}

// Get returns a value of the stable store. For a missing key the error has the text "not found", as Raft expects.
func (s *Store) Get(key []byte) ([]byte, error) {
	value, closer, err := s.db.Get(stableKey(key))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, errNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("raftlog: read %q: %w", key, wrapDamage(err))
	}
	value = append([]byte{}, value...)
	return value, closer.Close()
}

// SetUint64 stores a number durably.
func (s *Store) SetUint64(key []byte, n uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, n))
}

// GetUint64 returns a number of the stable store. For a missing key the error has the text "not found", as Raft
// expects.
func (s *Store) GetUint64(key []byte) (uint64, error) {
	b, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("raftlog: %q holds %d bytes, not a number: %w", key, len(b), ErrDamaged)
	}
	return binary.BigEndian.Uint64(b), nil
}

func entryKey(index uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{entryRange}, index)
}

func indexOf(key []byte) (uint64, error) {
	if len(key) != 9 {
		return 0, fmt.Errorf("%w: an entry's key is %x", ErrDamaged, key)
	}
	return binary.BigEndian.Uint64(key[1:]), nil
}

func stableKey(key []byte) []byte { return append([]byte{stableRange}, key...) }
