package state

import (
	"cmp"

	"carbonledger/internal/readwork"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
)

// Prices of a view's reads, besides meter.ReadByte for each byte. They are not part of the protocol.
const (
	priceLookup   readwork.Work = 4_000
	priceScanStep readwork.Work = 250
	priceTapeRead readwork.Work = 2_000
)

// CountWork makes the view count its reads and obey the meter's limits. Any page may then be short or empty, and the
// view is for one goroutine. The API calls it for each request; other views are unbounded.
func (v *View) CountWork(m *readwork.Meter) { v.store = withMeter(v.store, m) }

// meteredStore counts lookups. Iterators and tapes cannot be wrapped, so scanStored, eachEntry and readNode call spend.
type meteredStore struct {
	storeReader
	meter *readwork.Meter
}

// withMeter replaces a store's meter; nil removes it.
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

// spend counts one read of so many bytes.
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

// rules lets a query call the rules' functions. What they count, such as formulas, is part of the view's work.
// A record is thus counted twice, which matches its cost: a snapshot lacks the buffer that blocks read from.
func (v *View) rules() *rule.Tx { return v.rulesOn(v.store) }

func (v *View) rulesOn(store storeReader) *rule.Tx {
	x := newTx(v.at.chain, store, v.at.facts)
	meterOf(store).Include(func() readwork.Work { return readwork.Work(x.Meter.Used()) })
	return x
}
