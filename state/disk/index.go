package disk

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// The keys of the index, which the owner of a store leaves alone.
const (
	rangeSecret  byte = 0xfd // → what fingerprints are keyed with
	rangeJournal byte = 0xfe // a commit's last number → its marks
	rangePage    byte = 0xff // bucket, 2 bytes, the last number so far → marks
)

const (
	bucketBits = 12
	// openMarks wait in the journal before they are sorted into pages.
	openMarks = 1 << 18
	// wordMarks share 64 bits of a filter at most. One key in 200 that is not there then passes it.
	wordMarks   = 4
	secretBytes = 16
)

// index leads from keys that are added once, and never change, to numbers (ADR 021). As records
// of their own Pebble would merge them again and again, the longer the more there are.
//
// It keeps a mark for each: a fingerprint of the key, 8 bytes, and the number as uvarint. A commit
// has its marks in one record of the journal. From time to time the journal is sorted into a page
// for each bucket. A bucket's Bloom filter, in memory, answers for most keys that are not there.
type index struct {
	// secret keeps a party from choosing keys that fall into one bucket.
	secret []byte
	most   int // open marks

	// The appender's alone: waiting are for the next commit, and last is their greatest number.
	waiting []byte
	last    uint64
	open    int
	fresh   bool // the store does not have the secret yet

	// mu is taken by the appender to change, and by others to read.
	mu      sync.RWMutex
	buckets [1 << bucketBits]bucket
	below   uint64 // every number is
}

type bucket struct {
	filter []uint64 // nil until its first mark
	open   []byte   // marks that no page has
	marks  int
}

func (x *index) fingerprint(key []byte) uint64 {
	var room [128]byte
	sum := sha256.Sum256(append(append(room[:0], x.secret...), key...))
	return binary.BigEndian.Uint64(sum[:])
}

func bucketOf(fingerprint uint64) uint16 { return uint16(fingerprint >> (64 - bucketBits)) }

// bits are the five that a fingerprint sets in one word of the filter.
func (b *bucket) bits(f uint64) (word *uint64, bits uint64) {
	return &b.filter[uint32(f>>30)%uint32(len(b.filter))], filterBits(f)
}

func filterBits(f uint64) uint64 {
	return 1<<(f&63) | 1<<(f>>6&63) | 1<<(f>>12&63) | 1<<(f>>18&63) | 1<<(f>>24&63)
}

func (b *bucket) mayHave(fingerprint uint64) bool {
	if b.filter == nil {
		return false
	}
	word, bits := b.bits(fingerprint)
	return *word&bits == bits
}

func (b *bucket) add(fingerprint uint64) {
	word, bits := b.bits(fingerprint)
	*word |= bits
	b.marks++
}

func appendMark(b []byte, fingerprint, number uint64) []byte {
	return binary.AppendUvarint(binary.BigEndian.AppendUint64(b, fingerprint), number)
}

func eachMark(marks []byte, take func(fingerprint, number uint64)) error {
	for len(marks) > 0 {
		number, used := binary.Uvarint(marks[min(8, len(marks)):])
		if used <= 0 {
			return fmt.Errorf("%w: a record of the index is cut short", ErrDamaged)
		}
		take(binary.BigEndian.Uint64(marks), number)
		marks = marks[8+used:]
	}
	return nil
}

// eachStored reads the marks of the records from one key up to another.
func eachStored(db *pebble.DB, from, to []byte, take func(fingerprint, number uint64)) error {
	i, err := db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		return err
	}
	for ok := i.First(); ok && err == nil; ok = i.Next() {
		var marks []byte
		if marks, err = i.ValueAndErr(); err == nil {
			err = eachMark(marks, take)
		}
	}
	return errors.Join(err, i.Close())
}

func pagesOf(bucket uint16) []byte { return binary.BigEndian.AppendUint16([]byte{rangePage}, bucket) }

// openIndex makes the filters of the pages, and takes the journal in.
func openIndex(db *pebble.DB) (*index, error) {
	secret, ok, err := get(db, nil, []byte{rangeSecret})
	if err != nil {
		return nil, err
	}
	if !ok {
		secret = make([]byte, secretBytes)
		_, _ = rand.Read(secret) // never fails
	}
	x := &index{secret: secret, fresh: !ok, most: openMarks}
	err = eachStored(db, []byte{rangePage}, nil, func(f, number uint64) {
		x.buckets[bucketOf(f)].marks++
		x.below = max(x.below, number+1)
	})
	for i := range x.buckets {
		if marks := x.buckets[i].marks; marks > 0 {
			x.buckets[i] = roomFor(i, marks)
		}
	}
	return x, errors.Join(err,
		eachStored(db, []byte{rangePage}, nil, func(f, _ uint64) { x.buckets[bucketOf(f)].add(f) }),
		eachStored(db, []byte{rangeJournal}, []byte{rangePage}, x.add))
}

// roomFor is bucket i, empty, with room for about twice so many marks. Buckets fill alike: with
// the same room they would all be widened in the same second.
func roomFor(i, marks int) bucket {
	return bucket{filter: make([]uint64, max(16, marks)*(24+i%16)/16/wordMarks)}
}

func (x *index) add(fingerprint, number uint64) {
	b := &x.buckets[bucketOf(fingerprint)]
	if b.filter == nil {
		*b = roomFor(int(bucketOf(fingerprint)), 0)
	}
	b.add(fingerprint)
	b.open = appendMark(b.open, fingerprint, number)
	x.open, x.below = x.open+1, max(x.below, number+1)
}

// Mark lets Find lead from a key to a number, with the next CommitWithTapes of the same goroutine.
// A commit's numbers are greater than those of the commits before.
func (d *DB) Mark(key []byte, number uint64) {
	x := d.index
	x.waiting, x.last = appendMark(x.waiting, x.fingerprint(key), number), max(x.last, number)
}

// commitMarked commits a batch with the marks that wait: a crash loses both or neither.
func (d *DB) commitMarked(b *pebble.Batch) error {
	x := d.index
	err := b.Set(binary.BigEndian.AppendUint64([]byte{rangeJournal}, x.last), x.waiting, nil)
	if x.fresh {
		err, x.fresh = errors.Join(err, b.Set([]byte{rangeSecret}, x.secret, nil)), false
	}
	if err == nil {
		err = d.commit(b, pebble.NoSync)
	}
	if err != nil {
		return err
	}
	var crowded []uint16
	x.mu.Lock()
	err = eachMark(x.waiting, func(f, number uint64) {
		x.add(f, number)
		if b := &x.buckets[bucketOf(f)]; b.marks > wordMarks*len(b.filter) {
			crowded = append(crowded, bucketOf(f))
		}
	})
	x.mu.Unlock()
	x.waiting = x.waiting[:0]
	slices.Sort(crowded)
	for _, i := range slices.Compact(crowded) {
		err = errors.Join(err, x.widen(d.db, i))
	}
	if err != nil || x.open < x.most {
		return err
	}
	// No page may be in Pebble before the commits that its marks belong to.
	if err := d.buffer.drain(d.db); err != nil {
		return err
	}
	return x.seal(d.db)
}

// widen gives a bucket a larger filter.
func (x *index) widen(db *pebble.DB, i uint16) error {
	wide := roomFor(int(i), x.buckets[i].marks)
	wide.open = x.buckets[i].open
	add := func(f, _ uint64) { wide.add(f) }
	if err := errors.Join(eachStored(db, pagesOf(i), pagesOf(i+1), add), eachMark(wide.open, add)); err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.buckets[i] = wide
	return nil
}

// seal replaces the journal by pages, in one batch: a crash leaves the one or the others.
func (x *index) seal(db *pebble.DB) error {
	b := db.NewBatch()
	err := b.DeleteRange([]byte{rangeJournal}, []byte{rangePage}, nil)
	for i := range x.buckets {
		if open := x.buckets[i].open; len(open) > 0 {
			err = errors.Join(err, b.Set(binary.BigEndian.AppendUint64(pagesOf(uint16(i)), x.last), open, nil))
		}
	}
	if err == nil {
		err = commit(b, pebble.NoSync)
	}
	if err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for i := range x.buckets {
		x.buckets[i].open = x.buckets[i].open[:0]
	}
	x.open = 0
	return nil
}

// Find returns the numbers that a key may have been marked with. Its own is among them, if it has
// one. Very rarely another key's is: the caller checks each.
func (d *DB) Find(key []byte) (numbers []uint64, err error) {
	if err := d.Err(); err != nil {
		return nil, err
	}
	x := d.index
	wanted := x.fingerprint(key)
	take := func(f, number uint64) {
		if f == wanted && !slices.Contains(numbers, number) {
			numbers = append(numbers, number)
		}
	}
	may, err := x.eachOpen(wanted, take)
	if i := bucketOf(wanted); may && err == nil {
		err = eachStored(d.db, pagesOf(i), pagesOf(i+1), take)
	}
	return numbers, err
}

// Leads reports whether Find would return a number for a key. It reads one page at most, however
// long the history is: a page's key ends with the last number that it can have.
func (d *DB) Leads(key []byte, number uint64) (found bool, err error) {
	if err := d.Err(); err != nil {
		return false, err
	}
	wanted := d.index.fingerprint(key)
	take := func(f, n uint64) { found = found || f == wanted && n == number }
	if may, err := d.index.eachOpen(wanted, take); found || !may || err != nil {
		return found, err
	}
	i := bucketOf(wanted)
	pages, err := d.db.NewIter(&pebble.IterOptions{LowerBound: binary.BigEndian.AppendUint64(pagesOf(i), number), UpperBound: pagesOf(i + 1)})
	if err != nil {
		return false, err
	}
	if pages.First() {
		var marks []byte
		if marks, err = pages.ValueAndErr(); err == nil {
			err = eachMark(marks, take)
		}
	}
	return found, errors.Join(err, pages.Close())
}

// eachOpen reads the open marks of a fingerprint's bucket, if its filter says that it may be there.
// Read pages after it: what is sealed meanwhile is then seen twice, not missed.
func (x *index) eachOpen(wanted uint64, take func(fingerprint, number uint64)) (may bool, err error) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	b := &x.buckets[bucketOf(wanted)]
	if !b.mayHave(wanted) {
		return false, nil
	}
	return true, eachMark(b.open, take)
}

// Leads is the store's, without what was marked after the view was opened.
func (s *Snapshot) Leads(key []byte, number uint64) (bool, error) {
	found, err := s.db.Leads(key, number)
	return found && number < s.below, err
}

// Find is the store's, without what was marked after the view was opened.
func (s *Snapshot) Find(key []byte) ([]uint64, error) {
	numbers, err := s.db.Find(key)
	return slices.DeleteFunc(numbers, func(n uint64) bool { return n >= s.below }), err
}

// bound is greater than every number that was committed.
func (x *index) bound() uint64 {
	if x == nil {
		return 0
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.below
}
