package state

import (
	"errors"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

var errOvertaken = errors.New("state: a block was committed during the trial")

// trialStore lets a trial execution (Ledger.Try) read the live store and its cache, which is far cheaper than a
// snapshot. Every read fails with errOvertaken once the next commit has begun, so rules never see a mix of two heights.
type trialStore struct {
	storeReader
	height     uint64
	committing *atomic.Uint64
}

func (s trialStore) check(err error) error {
	if s.committing.Load() > s.height {
		return errOvertaken
	}
	return err
}

func (s trialStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	value, ok, err := s.storeReader.Read(into, key, keep)
	return value, ok, s.check(err)
}

func (s trialStore) Find(key []byte) ([]uint64, error) {
	indices, err := s.storeReader.Find(key)
	return indices, s.check(err)
}

func (s trialStore) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	i, err := s.storeReader.NewIter(o)
	if err != nil {
		return nil, err
	}
	if err := s.check(nil); err != nil {
		return nil, errors.Join(err, i.Close())
	}
	return i, nil
}

// trialView opens a view of the newest height over a trialStore.
func (l *Ledger) trialView() (*View, error) {
	l.publish.Lock() // wait for a commit in progress, which would invalidate the view at once
	defer l.publish.Unlock()
	v, err := l.LogView()
	if err == nil {
		v.store = trialStore{v.store, v.at.height, &l.committing}
	}
	return v, err
}
