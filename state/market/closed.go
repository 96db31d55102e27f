package market

import (
	"cmp"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A market trades only once its totals of the previous day are reconciled. A day opens as soon as one market may trade.
// The other stays shut until it has reconciled the day that it lacks.

const rangeOverdue byte = 0xd7

var overdueRecords = []rule.Record{
	{Range: rangeOverdue, Name: "unreconciled day of a shut market", Key: "market", Numbers: "day"},
}

func (v *venue) overdueCell(x *rule.Tx) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeOverdue, v.name))
}

// overdue is the day that the market had not reconciled when a later one opened, until it does; else 0.
func (v *venue) overdue(x *rule.Tx) tx.Day {
	if x.Version < venuesSince {
		return 0
	}
	return tx.Day(v.overdueCell(x).Number())
}

// mayFollow reports whether a day's settlement lets the market trade again. A CCER book without trades needs only the
// bank's total.
func (v *venue) mayFollow(d *tx.DaySettlement) bool {
	if v == allowanceMarket {
		return d.Reconciled
	}
	if d.Ccer.GetMustReconcile() {
		return d.Ccer.Reconciled
	}
	return d.Reconciled || d.Bank != nil && len(bankBreaks(d)) == 0
}

// unreconciled is the day whose totals keep the market from trading; 0 if there is none.
func (v *venue) unreconciled(x *rule.Tx) tx.Day {
	if day := v.overdue(x); day != 0 || x.Facts.OpenDay != 0 || x.Facts.LastDay == 0 {
		return day
	}
	if _, last := settlement(x, x.Facts.LastDay); v.mayFollow(&last) {
		return 0
	}
	return x.Facts.LastDay
}

// isShut reports whether the totals of an earlier day keep the market from trading on a day.
func (v *venue) isShut(x *rule.Tx, day tx.Day) bool {
	lacks := v.unreconciled(x)
	return lacks != 0 && lacks < day
}

// shutUnreconciled precedes the opening of a day.
func shutUnreconciled(x *rule.Tx) {
	if x.Version < venuesSince {
		return
	}
	for _, v := range venues {
		if day := v.unreconciled(x); day != 0 {
			x.SetNumber(v.overdueCell(x), int64(day))
		}
	}
}

// openDay is the day on which the market can trade now, else 0.
func (v *venue) openDay(x *rule.Tx) tx.Day {
	if v.overdue(x) != 0 {
		return 0
	}
	return tradingDay(x)
}

// dayNotOpen refuses an operation while a market has no open day. From version 3 on, its subject says which day waits
// for whom. The subject is hashed, so its words never change.
func dayNotOpen(x *rule.Tx, v *venue) *tx.Rejection {
	if x.Version < 3 {
		return rule.No(tx.DayNotOpen)
	}
	v = v.governedBy(x)
	if last := cmp.Or(v.overdue(x), x.Facts.LastDay); last != 0 {
		if whom := v.waitsFor(x, last); whom != "" {
			return waitsFor(last, whom)
		}
	}
	switch today := x.Today(); {
	case today <= x.Facts.LastDay || !x.Chain.BusinessDay(today):
	case !clockDay(x, today):
		return waitsFor(today, "the exchange to open it")
	case !readyToOpen(x, today):
		return waitsFor(today, "the first units or money")
	}
	return rule.No(tx.DayNotOpen)
}

func waitsFor(day tx.Day, whom string) *tx.Rejection {
	return rule.About(tx.DayNotOpen, day.String()+" waits for "+whom)
}

// waitsFor names who must act next before the market can follow a day, or returns "". Totals are wrong only once the
// registry has recorded a break.
func (v *venue) waitsFor(x *rule.Tx, day tx.Day) string {
	c, d := settlement(x, day)
	switch {
	case !c.Exists():
		return "its settlement"
	case v.mayFollow(&d):
		return ""
	}
	t := v.totalsIn(&d)
	exchange, bank, what := *t.stated == nil, d.Bank == nil, "the totals of "
	if v == ccerMarket && !d.Ccer.MustReconcile {
		if bank {
			return "the totals of the bank"
		}
		return "corrected totals of the bank"
	}
	if len(*t.breaks) > 0 && !exchange && !bank {
		exchange, bank, what = len(v.exchangeBreaks(t)) > 0, len(bankBreaks(&d)) > 0, "corrected totals of "
	}
	switch {
	case exchange && bank:
		return what + "the " + v.exchangeName + " and the bank"
	case exchange:
		return what + "the " + v.exchangeName
	case bank:
		return what + "the bank"
	}
	return "the " + v.registryName + " to reconcile it"
}
