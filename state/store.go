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

// storeReader gives read access to a disk.DB or a snapshot of one: its records, its index from keys to log entries, and
// its tapes (append-only files).
type storeReader interface {
	pebble.Reader
	Read(into, key []byte, keep bool) (value []byte, ok bool, err error)
	Find(key []byte) ([]uint64, error)
	Leads(key []byte, index uint64) (bool, error)
	Tape(i int) *disk.Tape
}

// ledgerStore reads all records of the ledger, including the two of each transaction that are not stored: its reference
// record and its receipt index. Both are derived from the transaction's log entry, to which the store keeps only an
// index (ADR 021).
type ledgerStore struct{ storeReader }

// logged reports whether the records of the key range r are derived from the log instead of being stored.
func logged(r byte) bool { return r == rule.RangeReference || r == rule.RangeReceipt }

// loggedRecords returns the two records that are derived from a receipt: reference → transaction ID, and transaction ID
// → log index. It uses b as a buffer.
func loggedRecords(b []byte, r *tx.Receipt) [2]rule.Put {
	reference := rule.KeyOf2(b, rule.RangeReference, r.Party, r.Reference)
	receipt := rule.ReceiptKey(reference[len(reference):], (*tx.ID)(r.Id))
	return [2]rule.Put{{Key: reference, Value: r.Id}, {Key: receipt, Value: rule.AppendNumbers(receipt[len(receipt):], int64(r.Index))}}
}

// coldRanges marks the key ranges whose reads are not cached. Opening accounts and allocating allowances read them
// about once for every company, so on a large ledger they would fill the cache and displace the balances.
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

// Read implements rule.Store. It derives reference and receipt records from the log.
func (s ledgerStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	if !logged(key[0]) {
		return s.storeReader.Read(into, key, keep && !coldRanges()[key[0]])
	}
	if key[0] == rule.RangeReceipt {
		// Rules look up only receipts that exist, so a single match in the index must be the right one. An approval
		// then does not need to read an old log entry, which may be corrupt on this node.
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

// KeysFrom yields the keys of the existing records in from's key range, in order, starting at from.
func (s ledgerStore) KeysFrom(from []byte, yield func(key []byte) bool) error {
	return scanStored(s.storeReader, from[:1], from, func(key, stored []byte) bool {
		_, exists := current(key, stored)
		return !exists || yield(key)
	})
}

// find looks up a reference or receipt record in the log. It returns the receipt from which the record is derived, and
// the record's value, which is nil if there is no such record.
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

// newTx returns an overlay in which transactions run on top of store, with the chain c and the facts f.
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

// storeOf returns the store that was passed to newTx to create x.
func storeOf(x *rule.Tx) storeReader { return x.Store.(ledgerStore).storeReader }
