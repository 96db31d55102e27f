package disk

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// filterKeys is the number of keys for which a keyFilter is sized, and the most that Open reads to build one.
const filterKeys = 1 << 20

// keyFilter is a Bloom filter of a fixed size. Beyond filterKeys it excludes fewer and fewer absent keys. A nil filter
// excludes none.
type keyFilter struct {
	words []uint64 // nil until the first key
}

func (f *keyFilter) bits(hash uint64) (word *uint64, bits uint64) {
	return &f.words[hash>>32%(filterKeys/wordMarks)], filterBits(hash)
}

func (f *keyFilter) add(hash uint64) {
	if f == nil {
		return
	}
	if f.words == nil {
		f.words = make([]uint64, filterKeys/wordMarks)
	}
	word, bits := f.bits(hash)
	*word |= bits
}

func (f *keyFilter) excludes(hash uint64) bool {
	if f == nil || f.words == nil {
		return f != nil
	}
	word, bits := f.bits(hash)
	return *word&bits != bits
}

// sharedFilterKeys is the most that Open reads of a range that has no filter of its own.
const sharedFilterKeys = 1 << 10

// readFilters gives each of the own ranges a filter, and all others one to share. A range with too many keys gets none.
func (b *buffer) readFilters(db *pebble.DB, own []byte) error {
	i, err := db.NewIter(nil)
	if err != nil {
		return err
	}
	shared := new(keyFilter)
	for r := range byte(rangePage) {
		f, limit := shared, sharedFilterKeys
		if slices.Contains(own, r) {
			f, limit = new(keyFilter), filterKeys
		}
		if f.addRange(i, r, limit) {
			b.tables[r].filter = f
		}
		if i.Error() != nil { // the next seek would clear it
			break
		}
	}
	return i.Close()
}

// addRange adds the keys of a range, and reports whether it has at most limit.
func (f *keyFilter) addRange(i *pebble.Iterator, r byte, limit int) bool {
	for ok := i.SeekGE([]byte{r}); ok && i.Key()[0] == r; ok = i.Next() {
		if limit--; limit < 0 {
			return false
		}
		f.add(hashOf(i.Key()))
	}
	return true
}

// Preload reads the records that begin with one of the prefixes into the cache of a buffered store, until it is full.
// From then on the cache also keeps what is written under the first byte of each prefix. It sorts prefixes, and
// ignores empty ones.
func (d *DB) Preload(prefixes [][]byte) error {
	b := d.buffer
	if err := d.Err(); err != nil || b == nil {
		return err
	}
	// Without a drain nothing is evicted, so the buffer has every record that is newer than the iterator.
	b.draining.Lock()
	defer b.draining.Unlock()
	i, err := d.db.NewIter(nil)
	if err != nil {
		return err
	}
	slices.SortFunc(prefixes, bytes.Compare)
	var last []byte
	for _, prefix := range prefixes {
		if len(prefix) == 0 || last != nil && bytes.HasPrefix(prefix, last) {
			continue
		}
		last = prefix
		if err := b.preload(i, prefix); err != nil {
			return errors.Join(err, i.Close())
		}
	}
	return i.Close()
}

func (b *buffer) preload(i *pebble.Iterator, prefix []byte) error {
	t := &b.tables[prefix[0]]
	b.mu.Lock()
	b.cache(t)
	room := b.kept < b.mostKept
	b.mu.Unlock()
	for ok := room && i.SeekGE(prefix); ok && bytes.HasPrefix(i.Key(), prefix); ok = room && i.Next() {
		value, err := i.ValueAndErr()
		if err != nil {
			return err
		}
		b.mu.Lock()
		b.fill(t, 0, i.Key(), value)
		room = b.kept < b.mostKept
		b.mu.Unlock()
	}
	return i.Error()
}
