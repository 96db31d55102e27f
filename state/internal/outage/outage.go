// Package outage records the periods in which a wall-clock ledger made no block. See ADR 045.
package outage

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Since is the first protocol version that records outages.
const Since = 3

// longestPause is the most that a stamp may lie after ledger time without an outage. An idle leader proposes a block
// every 60 to 75 seconds.
const longestPause tx.Instant = 2 * 60 * 1000

const (
	rangeOutage   byte = 0x3c
	rangeProgress byte = 0x3d
)

// Subject declares the records of this package.
var Subject = rule.Subject{Records: []rule.Record{
	{Range: rangeOutage, Name: "outage", Key: "number", Message: rule.A[tx.Outage]},
	{Range: rangeProgress, Name: "number of outages, and catch-up", Numbers: "outages phase"},
}}

// The phases of ledger time. They are stored.
const (
	current      = 0
	afterOutage  = 1 // catching up; the newest outage is still growing
	afterGenesis = 2 // catching up from the start of the genesis document, which is no outage
)

type progress struct{ outages, phase int64 }

func progressOf(x *rule.Tx) (*rule.Cell, progress) {
	var p progress
	c := x.At(append(x.Key(), rangeProgress))
	rule.Numbers(c.Value, &p.outages, &p.phase)
	return c, p
}

func record(x *rule.Tx, number int64) (*rule.Cell, *tx.Outage) {
	return rule.Read[tx.Outage](x, rule.AppendNumbers(append(x.Key(), rangeOutage), number))
}

func applies(x *rule.Tx) bool { return x.Version >= Since && !x.Chain.ScriptClock }

// Trails reports whether ledger time is behind the stamp of the block that is being executed, so that its transactions
// would be dated in the past. A refounding is exempt: no block can come before it to close the gap.
func Trails(x *rule.Tx, stamp tx.Instant) bool {
	return applies(x) && x.Facts.Time < stamp && !x.Refounding
}

// CatchingUp reports whether ledger time has yet to reach the stamps.
func CatchingUp(x *rule.Tx) bool {
	if !applies(x) {
		return false
	}
	_, p := progressOf(x)
	return p.phase != current
}

// Note begins or extends an outage once a block has moved ledger time on from previous. It reports whether the block
// begins or ends the outage, which the log then shows.
func Note(x *rule.Tx, previous, stamp tx.Instant) (logged bool) {
	if !applies(x) {
		return false
	}
	c, before := progressOf(x)
	p := before
	if p.phase == current && stamp > previous+longestPause {
		if p.phase = afterGenesis; x.Height > 1 {
			p.outages, p.phase = p.outages+1, afterOutage
		}
	}
	// The ledger serves again only after the block that follows a refounding.
	ends := x.Facts.Time >= stamp && !x.Refounding
	if p.phase == afterOutage {
		cell, o := record(x, p.outages)
		logged = ends || !cell.Exists()
		if !cell.Exists() {
			o.Number, o.From, o.FirstHeight = uint64(p.outages), previous, x.Height
		}
		o.Until, o.LastHeight = x.Facts.Time, x.Height
		x.SetMessage(cell, o)
	}
	if ends {
		p.phase = current
	}
	if p != before {
		x.Set(c, rule.AppendNumbers(nil, p.outages, p.phase))
	}
	return logged
}

// Last returns the newest outage, or nil.
func Last(x *rule.Tx) *tx.Outage {
	if !applies(x) {
		return nil
	}
	if _, p := progressOf(x); p.outages > 0 {
		_, o := record(x, p.outages)
		return o
	}
	return nil
}

// OfBlock returns the outage that the current block began or extended, or nil.
func OfBlock(x *rule.Tx) *tx.Outage {
	if o := Last(x); o != nil && o.LastHeight == x.Height {
		return o
	}
	return nil
}
