package state

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state/internal/figure"
	"carbonledger/state/internal/vintagecap"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// CheckBooked is like Check, but for a transaction that is signed for submission and not as a dry run.
func (v *View) CheckBooked(raw []byte) (tx.Receipt, error) {
	verified, err := v.ledger.verifier.Verify(raw)
	return v.dryRunReceipt(verified, err, raw)
}

// OpenWithBuffer is Open with a bound for the write-back cache.
var OpenWithBuffer = openWithBuffer

// PebbleReads counts the reads of single keys that the write-back cache could not answer.
func (l *Ledger) PebbleReads() uint64 { return l.db.BufferMisses() }

// HasStateTree reports whether the next state root reads only what has changed.
func (l *Ledger) HasStateTree() bool { return l.newest.StateTree != nil }

// ErrOvertaken makes Try start again on a snapshot.
var ErrOvertaken = errOvertaken

// TrialReads opens the view of a trial, calls meanwhile, and returns the errors of a read, an index look-up, a scan and a trial.
func (l *Ledger) TrialReads(meanwhile func()) []error {
	v, err := l.trialView()
	if err != nil {
		return []error{err}
	}
	meanwhile()
	key := StatementKey("e0")
	_, read := v.get(key)
	_, find := v.store.Find(key)
	list := scan(v.store, key, func(_, _ []byte) bool { return true })
	return []error{read, find, list, tryOn(func() (*View, error) { return v, nil }, 0, nil)}
}

// WatchReads reports each record that the execution of blocks reads from the store, with the size of its value.
func (l *Ledger) WatchReads(read func(key []byte, size int)) {
	l.x.Store = ledgerStore{watchedStore{l.db, read}}
}

type watchedStore struct {
	storeReader
	read func(key []byte, size int)
}

func (s watchedStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	value, ok, err := s.storeReader.Read(into, key, keep)
	s.read(key, max(0, len(value)-len(into)))
	return value, ok, err
}

// ShownRecords returns all records that have figures, by key.
func (v *View) ShownRecords() (map[string][]byte, error) {
	all := map[string][]byte{}
	var err error
	for _, r := range rule.Records() {
		if figure.Of(string([]byte{r.Range})).Shown() {
			for key, value := range v.unfiltered().each([]byte{r.Range}, &err) {
				all[string([]byte{r.Range})+string(key)] = bytes.Clone(value)
			}
		}
	}
	return all, err
}

// ForgetReplaced makes the ledger look as if a release that keeps no replaced values had executed its blocks.
func (l *Ledger) ForgetReplaced() error {
	b := l.db.NewBatch()
	return errors.Join(b.Delete([]byte{localReplaced}, nil), l.db.CommitWithTapes(b))
}

// countingStore counts the look-ups and scans that pass the overlay.
type countingStore struct {
	storeReader
	reads *uint64
}

func (s countingStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	*s.reads++
	return s.storeReader.Read(into, key, keep)
}

func (s countingStore) Find(key []byte) ([]uint64, error) {
	*s.reads++
	return s.storeReader.Find(key)
}

func (s countingStore) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	*s.reads++
	return s.storeReader.NewIter(o)
}

// CountReads makes execution count its reads of the store.
func (l *Ledger) CountReads(reads *uint64) { l.x.Store = ledgerStore{countingStore{l.db, reads}} }

// VintageCap returns a vintage's cap and what is used of it, or nil if the ledger does not count that yet.
func (v *View) VintageCap(vintage tx.Year) (_ *tx.VintageCap, err error) {
	defer rule.Recover(&err)
	return vintagecap.Of(v.rules(), vintage), nil
}
