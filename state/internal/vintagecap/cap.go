// Package vintagecap keeps each vintage within the total that the ministry sets. It watches the records that use
// allowances up, so no rule has to call it. See ADR 093.
package vintagecap

import (
	"math"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// since is the first protocol version that counts what is used of a vintage.
const since = 5

// Subject declares the parameter and the counters.
var Subject = rule.Subject{
	Parameters: []*rule.Parameter{{
		Name: rule.ParameterCap + "YEAR", Of: rule.AYearIs, Since: since, Values: rule.ATotal, Check: checkCounted,
		Means:  "cap of the vintage YEAR, in tonnes: its net allocations and what auctions have sold or announced",
		Source: "the ministry's progress report announces a total cap by 2030",
	}},
	Records: []rule.Record{
		{Range: rangeUsed, Name: "used of a vintage", Key: "year", Numbers: usedNumbers, Check: checkRaise},
		{Range: rangeCursor, Name: "count of what vintages have used", Value: "last key"},
	},
	Watches: watches,
	Opened: func(x *rule.Tx, _ *tx.BringForward) *tx.Rejection {
		countOpening(x)
		return nil
	},
	Timer: countTimer,
}

// Of returns a vintage's cap today, and what is used of it. It returns nil while the ledger has no complete count.
func Of(x *rule.Tx, vintage tx.Year) *tx.VintageCap {
	if counted(x) != everything {
		return nil
	}
	return standing(x, vintage, usedCell(x, vintage).Value)
}

// OfRecord is Of for one value of a counter's record.
func OfRecord(x *rule.Tx, key string, value []byte) *tx.VintageCap {
	return standing(x, vintageOf(&rule.Cell{Key: key}), value)
}

func standing(x *rule.Tx, vintage tx.Year, record []byte) *tx.VintageCap {
	u := decodeUsed(record)
	c := &tx.VintageCap{Vintage: vintage, Auctioned: u.auctioned.tonnes()}
	c.AllocatedNet = book.Capped(u.allocated.tonnes(), tx.Tonnes(u.opening))
	c.Used = book.Capped(c.AllocatedNet, c.Auctioned)
	if total, set := rule.ParseWhole(x.Parameter(rule.ParameterCap+rule.YearName(vintage), x.Today())); set {
		c.Capped = true
		c.Cap = tx.Tonnes(total)
		c.Left = max(0, c.Cap-c.Used)
	}
	return c
}

// checkRaise refuses an operation that has raised the used tonnes to above the cap.
func checkRaise(x *rule.Tx, c *rule.Cell, before []byte) *tx.Rejection {
	vintage := vintageOf(c)
	now := standing(x, vintage, c.Value)
	if !now.Capped || now.Used <= now.Cap {
		return nil
	}
	// Beyond 63 bits, the sums no longer show whether they rose. An auction must still be cancellable there.
	then := standing(x, vintage, before)
	if now.Used > then.Used || now.Used == math.MaxInt64 && decodeUsed(c.Value).exceeds(decodeUsed(before)) {
		return rule.Counted(tx.OverVintageCap, "vintage "+rule.YearName(vintage), then.Left, now.Used-then.Used)
	}
	return nil
}

// checkCounted refuses a cap in the few blocks after the activation in which it could not be enforced.
func checkCounted(x *rule.Tx, _ *tx.SetParameter) *tx.Rejection {
	if counted(x) != everything {
		return rule.About(tx.OpenBusiness, "earlier allocations and auctions are being counted: try again in a few seconds")
	}
	return nil
}
