package state

import (
	"bytes"
	"fmt"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// storeReader is a store, or a snapshot of one, with its tapes and its index.
type storeReader interface {
	pebble.Reader
	Read(into, key []byte, keep bool) (value []byte, ok bool, err error)
	Find(key []byte) ([]uint64, error)
	Leads(key []byte, index uint64) (bool, error)
	Tape(i int) *disk.Tape
}

// ledgerStore reads all records of the ledger. Two of each transaction, the use of its reference
// and the index of its receipt, say nothing that its entry in the log does not. The store has
// only marks that lead there (ADR 021).
type ledgerStore struct{ storeReader }

// logged reports whether the records of a range are read from the log.
func logged(r byte) bool { return r == rule.RangeReference || r == rule.RangeReceipt }

// loggedRecords are the two of a receipt. Their bytes are appended to b.
func loggedRecords(b []byte, r *tx.Receipt) [2]rule.Put {
	reference := rule.KeyOf2(b, rule.RangeReference, r.Party, r.Reference)
	receipt := rule.ReceiptKey(reference[len(reference):], (*tx.ID)(r.Id))
	return [2]rule.Put{{Key: reference, Value: r.Id}, {Key: receipt, Value: rule.AppendNumbers(receipt[len(receipt):], int64(r.Index))}}
}

// coldRanges are not cached. Opening accounts and allocating allowances read them about once for every firm, so on a
// large ledger they would fill the cache and displace the balances.
var coldRanges = sync.OnceValue(func() *[256]bool {
	var cold [256]bool
	for _, name := range []string{
		"unified social credit code", "document", "lot", "allocation", "part of an allocation", "cut of an allocation",
		"verification", "deduction", "origins of a successor", "correction",
	} {
		r := slices.IndexFunc(recordsByRange()[:], func(r rule.Record) bool { return r.Name == name })
		if r < 0 {
			panic("state: no range is named " + name)
		}
		cold[r] = true
	}
	return &cold
})

// Read is rule.Store's.
func (s ledgerStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	if !logged(key[0]) {
		return s.storeReader.Read(into, key, keep && !coldRanges()[key[0]])
	}
	if key[0] == rule.RangeReceipt {
		// Rules ask only for that of a transaction which has one, so a single mark is its own. An
		// approval then needs no old entry, which may be damaged here.
		if indices, err := s.Find(key); err == nil && len(indices) == 1 {
			return rule.AppendNumbers(into, int64(indices[0])), true, nil
		}
	}
	_, value, err := s.find(key)
	return append(into, value...), value != nil, err
}

// Keys implements rule.Lister.
func (s ledgerStore) Keys(r byte, yield func(key []byte) bool) error {
	return s.KeysFrom([]byte{r}, yield)
}

// KeysFrom is Keys from a key on.
func (s ledgerStore) KeysFrom(from []byte, yield func(key []byte) bool) error {
	return scanStored(s.storeReader, from[:1], from, func(key, stored []byte) bool {
		_, exists := current(key, stored)
		return !exists || yield(key)
	})
}

// find is the value of a record that is read from the log, nil for none, and the receipt that has it.
func (s ledgerStore) find(key []byte) (_ tx.Receipt, value []byte, _ error) {
	indices, err := s.Find(key)
	if err != nil {
		return tx.Receipt{}, nil, fmt.Errorf("state: look for %x: %w", key, err)
	}
	for _, index := range indices {
		r, err := receiptAt(s.storeReader, index)
		if err != nil {
			return r, nil, err
		}
		for _, p := range loggedRecords(nil, &r) {
			if bytes.Equal(p.Key, key) {
				return r, p.Value, nil
			}
		}
	}
	return tx.Receipt{}, nil, nil
}

// newTx runs transactions over a store or a snapshot of one.
func newTx(c *rule.Chain, store storeReader, f rule.Facts) *rule.Tx {
	x := rule.New(c, ledgerStore{store}, f)
	x.ReceiptAt = func(index uint64) tx.Receipt {
		r, err := receiptAt(store, index)
		if err == nil {
			err = addUsage(store, &r)
		}
		if err != nil {
			panic(rule.Failure{Err: err})
		}
		return r
	}
	return x
}

// storeOf is what newTx was given.
func storeOf(x *rule.Tx) storeReader { return x.Store.(ledgerStore).storeReader }
