package vintagecap

import (
	"carbonledger/state/compliance"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The counters cover the records up to a key. After an activation, a timer moves that key through all sources.

const rangeCursor byte = 0xe1

// everything is behind the keys of all sources.
const everything = "\xff"

// page records are listed in one block at most.
const page = 2000

// counted returns the last key that the counters cover.
func counted(x *rule.Tx) string {
	switch {
	case x.Version < since:
		return ""
	case x.Chain.ProtocolVersion >= since:
		return everything
	}
	return string(x.At([]byte{rangeCursor}).Value)
}

// watches keeps the counters equal to the sum of the records that they cover.
func watches() (all []rule.Watch) {
	for _, r := range sources() {
		all = append(all, rule.Watch{Range: r, Written: recount})
	}
	return all
}

func recount(x *rule.Tx, c *rule.Cell, before []byte) {
	if c.Key > counted(x) {
		return
	}
	old := partOf(x.Chain, c.Key[0], before)
	if now := partOf(x.Chain, c.Key[0], c.Value); now != old {
		add(x, old, -1)
		add(x, now, 1)
	}
}

var countTimer = &rule.Timer{
	Since: since,
	Next: func(x *rule.Tx) tx.Instant {
		if counted(x) == everything {
			return rule.Never
		}
		return x.Facts.Time
	},
	Run: countEarlierRecords,
}

// countEarlierRecords counts the next of the records that earlier protocol versions have left.
func countEarlierRecords(x *rule.Tx) []tx.WorkStep {
	cursor := x.At([]byte{rangeCursor})
	for _, r := range sources() {
		keys := x.KeysAfter(r, string(cursor.Value), page)
		for _, key := range keys {
			if x.Meter.PartDone() {
				return nil
			}
			add(x, partOf(x.Chain, r, x.At([]byte(key)).Value), 1)
			x.Set(cursor, []byte(key))
		}
		if len(keys) == page {
			return nil
		}
	}
	x.Set(cursor, []byte(everything))
	countOpening(x)
	return nil
}

// countOpening adds the totals that an opening position brought without allocations, once both it and the count are
// complete. Later allocations come on top.
func countOpening(x *rule.Tx) {
	if counted(x) != everything || x.Facts.PagesMissing > 0 {
		return
	}
	for _, i := range x.Chain.Instruments {
		c := usedCell(x, i.Vintage)
		u := decodeUsed(c.Value)
		if _, year := compliance.YearOf(x, i.Vintage); u.allocations == 0 && year.IssuedBefore > 0 {
			u.opening = year.IssuedBefore
			x.Set(c, u.encode())
		}
	}
}

// OpeningTotal returns what countOpening has added to a vintage.
func OpeningTotal(x *rule.Tx, vintage tx.Year) tx.Tonnes {
	return tx.Tonnes(decodeUsed(usedCell(x, vintage).Value).opening)
}
