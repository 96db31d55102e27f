// Package cut keeps the share of an allocation that a firm loses for false data. state/emission decides it, and
// state/compliance withholds it from every stage.
package cut

import (
	"carbonledger/state/internal/correction"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const rangeCut byte = 0xa6

// Records are written from protocol version 3 on.
var Records = []rule.Record{
	{Range: rangeCut, Name: "cut of an allocation", Key: "year entity", Owner: "entity", Message: rule.A[tx.AllocationCut]},
}

// Of returns the cut of a firm's own allocation for a year. Its share is 0 if there is none.
func Of(x *rule.Tx, year tx.Year, entity string) *tx.AllocationCut {
	c := new(tx.AllocationCut)
	if x.Version >= correction.Since {
		_, c = rule.Read[tx.AllocationCut](x, rule.YearPartyKey(x.Key(), rangeCut, year, entity))
	}
	return c
}

// Put stores a cut.
func Put(x *rule.Tx, c *tx.AllocationCut) {
	x.SetMessage(x.At(rule.YearPartyKey(x.Key(), rangeCut, c.Year, c.Entity)), c)
}

// Tonnes returns what a cut takes of an allocation, rounded down.
func Tonnes(c *tx.AllocationCut, allocation tx.Tonnes) tx.Tonnes {
	return tx.Tonnes(rule.Share{Numerator: int64(c.Percent), Denominator: 100}.Of(int64(max(0, allocation))))
}
