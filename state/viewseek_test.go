package state

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

type iteratorsOnly struct {
	storeReader
	db *pebble.DB
}

func (s iteratorsOnly) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	return s.db.NewIter(o)
}

// Keys are read in any order, are prefixes of one another, and lie in tables and in memory, among deleted ones.
func TestSeekingStoreReadsWhatWasWritten(t *testing.T) {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	random, written := rand.New(rand.NewPCG(1, 2)), map[string][]byte{}
	someKey := func() []byte {
		key := make([]byte, 1+random.IntN(5))
		for i := range key {
			key[i] = []byte{0, 1, 'a', 255}[random.IntN(4)]
		}
		return key
	}
	for i := range 2000 {
		switch key := someKey(); {
		case i%700 == 699:
			err = errors.Join(err, db.Flush())
		case i%3 == 0:
			delete(written, string(key))
			err = errors.Join(err, db.Delete(key, nil))
		default:
			written[string(key)] = someKey()[1:]
			err = errors.Join(err, db.Set(key, written[string(key)], nil))
		}
	}
	s := &seekingStore{storeReader: iteratorsOnly{db: db}}
	keys := make([][]byte, 40_000)
	for i := range keys {
		keys[i] = someKey()
	}
	for run := range slices.Chunk(keys[20_000:], 1000) { // most of these follow the one before closely
		slices.SortFunc(run, bytes.Compare)
	}
	for _, key := range keys {
		want, exists := written[string(key)]
		if got, ok, err := s.Read(nil, key, false); err != nil || ok != exists || !bytes.Equal(got, want) {
			t.Fatalf("%x: got %x, %v, %v; want %x, %v", key, got, ok, err, want, exists)
		}
	}
	s.release(&err)
	if err := errors.Join(err, db.Close()); err != nil { // Close reports a leaked iterator
		t.Fatal(err)
	}
}
