package state

import (
	"errors"
	"strings"

	"carbonledger/state/internal/orderindex"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// preloadedOrders is the most orders that Open loads into the cache, which has no room for more.
const preloadedOrders = 1 << 18

// filteredRanges returns the key ranges that get a Bloom filter, because each new order looks up a key in them that is
// usually absent.
func filteredRanges() []byte { return []byte{rule.RangeOf[tx.OrderRecord](), orderindex.ByParty} }

// preload warms the caches after a restart, with the newest trading day and the state tree. It affects only speed.
func (l *Ledger) preload() (err error) {
	defer rule.Recover(&err)
	defer l.x.Reset()
	prefixes, err := l.dayPrefixes(l.now.facts.LastDay)
	if err != nil {
		return err
	}
	if err := l.prepareRoot(); err != nil {
		return err
	}
	return l.db.Preload(prefixes)
}

// dayPrefixes returns the key prefixes of a trading day's records in the allowance and CCER markets: all records that
// are keyed by day, the day's orders, and the indexes of the scheduled sessions. It includes a prefix for each of these
// ranges even if the day has no record in it.
func (l *Ledger) dayPrefixes(day tx.Day) ([][]byte, error) {
	orders := rule.RangeOf[tx.OrderRecord]()
	prefixes := [][]byte{{orders, 0}, {orderindex.BySession, 0}}
	for _, r := range recordsByRange() {
		if first, _, _ := strings.Cut(r.Key, " "); first == "day" {
			prefixes = append(prefixes, rule.DayKey(nil, r.Range, day))
		}
	}
	var schedule tx.SessionSchedule
	err := schedule.Unmarshal(l.x.Uncharged([]byte{rule.RangeOf[tx.SessionSchedule]()}))
	for _, s := range schedule.Sessions {
		prefixes = append(prefixes, rule.KeyOf2(nil, orderindex.BySession, s.Session, ""))
	}
	err = errors.Join(err, scan(l.db, rule.DayKey(nil, orderindex.ByDay, day), func(_, name []byte) bool {
		prefixes = append(prefixes, append([]byte{orders}, name...))
		return len(prefixes) < preloadedOrders
	}))
	return prefixes, err
}
