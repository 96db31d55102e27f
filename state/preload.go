package state

import (
	"errors"
	"strings"

	"carbonledger/state/internal/orderindex"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// preloadedOrders bounds the orders that a start looks up. The cache has no room for more.
const preloadedOrders = 1 << 18

// filteredRanges are those in which each new order reads a key that is usually absent.
func filteredRanges() []byte { return []byte{rule.RangeOf[tx.OrderRecord](), orderindex.ByParty} }

// preload restores what a ledger that had not stopped would have in memory. No result depends on it.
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

// dayPrefixes covers the records of a trading day on both venues: all that are keyed by day, the day's orders, and the
// indexes of the scheduled sessions. It names each of these ranges even if the day has no record in it.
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
