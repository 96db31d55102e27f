package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// dayNotOpen refuses an operation while no day is open. From version 3 on, its subject says which day waits for whom.
// The subject is hashed, so its words never change.
func dayNotOpen(x *rule.Tx) *tx.Rejection {
	if x.Version < 3 {
		return rule.No(tx.DayNotOpen)
	}
	if last := x.Facts.LastDay; last != 0 {
		if c, d := settlement(x, last); !c.Exists() {
			return waitsFor(last, "its settlement")
		} else if !d.Reconciled {
			return waitsFor(last, nextToReconcile(&d))
		}
	}
	switch today := x.Today(); {
	case today <= x.Facts.LastDay || !x.Chain.BusinessDay(today):
	case !clockDay(x, today):
		return waitsFor(today, "the exchange to open it")
	case !readyToOpen(x):
		return waitsFor(today, "the first units or money")
	}
	return rule.No(tx.DayNotOpen)
}

func waitsFor(day tx.Day, whom string) *tx.Rejection {
	return rule.About(tx.DayNotOpen, day.String()+" waits for "+whom)
}

// nextToReconcile names who must act next. Totals are wrong only once the registry has recorded a break.
func nextToReconcile(d *tx.DaySettlement) string {
	exchange, bank, what := d.Exchange == nil, d.Bank == nil, "the totals of "
	if len(d.Breaks) > 0 && !exchange && !bank {
		exchange, bank, what = len(exchangeBreaks(d)) > 0, len(bankBreaks(d)) > 0, "corrected totals of "
	}
	switch {
	case exchange && bank:
		return what + "the exchange and the bank"
	case exchange:
		return what + "the exchange"
	case bank:
		return what + "the bank"
	}
	return "the registry to reconcile it"
}
