// Package locks keeps locked units and the claims on them in step. Sell orders, funded sessions and unsettled sales
// share one sub-balance. From protocol version 3 on, what a freeze takes from it is recorded as a shortfall:
//
//	claims = locked units + shortfall
//
// A claim that ends reduces the shortfall before it frees a unit. See ADR 050.
package locks

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const rangeShortfall byte = 0x90

// Subject declares the records of this package. Without an instrument, a shortfall counts those of the party.
var Subject = rule.Subject{Records: []rule.Record{
	{Range: rangeShortfall, Name: "shortfall of locked units", Key: "party instrument", Numbers: "tonnes"},
	{Range: rangeSold, Name: "sold and undelivered units", Key: "party instrument", Numbers: "tonnes"},
}}

func cell(x *rule.Tx, party, instrument string) *rule.Cell {
	return x.At(rule.KeyOf2(x.Key(), rangeShortfall, party, instrument))
}

func shortfall(x *rule.Tx, party, instrument string) tx.Tonnes {
	if x.Version < change.Since {
		return 0
	}
	return tx.Tonnes(max(0, cell(x, party, instrument).Number()))
}

// AnyShortfall reports whether a party has a shortfall in any instrument.
func AnyShortfall(x *rule.Tx, party string) bool { return shortfall(x, party, "") > 0 }

// AddShortfall changes a shortfall.
func AddShortfall(x *rule.Tx, party, instrument string, tonnes tx.Tonnes) {
	if tonnes == 0 {
		return
	}
	c := cell(x, party, instrument)
	before := c.Number()
	x.SetNumber(c, before+int64(tonnes))
	switch after := c.Number(); {
	case before <= 0 && after > 0:
		book.Add(x, cell(x, party, ""), 1)
	case before > 0 && after <= 0:
		book.Add(x, cell(x, party, ""), -1)
	}
}

// Recount forgets the claims on a holding. The caller then passes each of them to AddShortfall.
func Recount(x *rule.Tx, party, instrument string) {
	_, h := book.HoldingOf(x, party, instrument)
	AddShortfall(x, party, instrument, -h.Of[book.Locked]-tx.Tonnes(cell(x, party, instrument).Number()))
}

// Refill covers a shortfall with the party's free units, and returns what is left of it.
func Refill(x *rule.Tx, party, instrument string) tx.Tonnes {
	missing := shortfall(x, party, instrument)
	if missing == 0 {
		return 0
	}
	taken := book.Take(x, party, instrument, missing, book.RegistryAvailable, book.TradingAvailable)
	if taken > 0 {
		book.Change(x, party, instrument, book.Locked, taken)
		AddShortfall(x, party, instrument, -taken)
	}
	return missing - taken
}

// Unlock ends a claim, and returns the units that no other claim needs to the trading holding.
func Unlock(x *rule.Tx, party, instrument string, tonnes tx.Tonnes) {
	missing := min(tonnes, shortfall(x, party, instrument))
	AddShortfall(x, party, instrument, -missing)
	_, h := book.HoldingOf(x, party, instrument)
	book.Shift(x, party, instrument, book.Locked, book.TradingAvailable, min(tonnes-missing, h.Of[book.Locked]))
}
