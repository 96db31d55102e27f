package state

import (
	"cmp"

	"carbonledger/internal/readwork"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
)

// The fixed work charged for each kind of read in a query, in addition to meter.ReadByte for each byte. These prices
// are not part of the protocol.
const (
	priceLookup   readwork.Work = 4_000
	priceScanStep readwork.Work = 250
	priceTapeRead readwork.Work = 2_000
)

// CountWork makes the view charge its reads to m and obey m's limits. Any page may then be short or empty, and only one
// goroutine may use the view. The API calls it for each request; other views are unlimited.
func (v *View) CountWork(m *readwork.Meter) { v.store = withMeter(v.store, m) }

// meteredStore charges each lookup to a query's meter. Iterators and tapes (append-only files) cannot be wrapped, so
// scanStored, eachEntry and readNode call spend themselves.
type meteredStore struct {
	storeReader
	meter *readwork.Meter
}

// withMeter returns store with its reads charged to m instead of any previous meter. If m is nil, the result is
// unmetered.
func withMeter(store storeReader, m *readwork.Meter) storeReader {
	if s, ok := store.(*meteredStore); ok {
		store = s.storeReader
	}
	if m == nil {
		return store
	}
	return &meteredStore{store, m}
}

// meterOf returns a store's meter, or nil.
func meterOf(store any) *readwork.Meter {
	if s, ok := store.(*meteredStore); ok {
		return s.meter
	}
	return nil
}

// spend charges the store's meter, if it has one, for a read of the given price and size. It returns an error if the
// meter's limit is exceeded.
func spend(store any, price readwork.Work, bytes int) error {
	return meterOf(store).Spend(price + readwork.Work(meter.ReadByte)*readwork.Work(bytes))
}

func (s *meteredStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	value, ok, err := s.storeReader.Read(into, key, keep)
	return value, ok, cmp.Or(err, spend(s, priceLookup, max(0, len(value)-len(into))))
}

func (s *meteredStore) Find(key []byte) ([]uint64, error) {
	indices, err := s.storeReader.Find(key)
	return indices, cmp.Or(err, spend(s, priceLookup, 0))
}

// rules returns an overlay in which a query can call the rules' functions. The work that they meter, such as formulas,
// is added to the view's. A record read is thus charged twice, which matches its cost: a snapshot lacks the write-back
// cache that blocks read from.
func (v *View) rules() *rule.Tx { return v.rulesOn(v.store) }

func (v *View) rulesOn(store storeReader) *rule.Tx {
	x := newTx(v.at.chain, store, v.at.facts)
	meterOf(store).Include(func() readwork.Work { return readwork.Work(x.Meter.Used()) })
	return x
}
