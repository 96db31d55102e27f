package market

import (
	"fmt"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reconcileRules = []*rule.Rule{
	{
		Operation: "StateTotals", Chinese: "日终对账单", English: "statement of a day's totals",
		Roles: []tx.Role{tx.Exchange, tx.SettlementBank}, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("StateTotals").Note("until the day is reconciled", "限于当日对账完成前"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "state the totals of {party} for the trading day {Day}",
		SaysChinese: "报送{party} {Day}交易日的对账总数",
		Source:      "Settlement Rules: reconciliation",
		Promise: "Reports totals as of the last trading day's settlement. The exchange reports trades, tonnes, turnover and " +
			"tradable units, and the bank the money of all accounts. A later statement replaces an earlier one.",
		Reasons: []tx.Reason{
			tx.DayOpen, tx.NotLastDay, tx.AlreadyReconciled, tx.BadStatement,
		},
		Run: rule.By((*tx.Operation).GetStateTotals, stateTotals),
	},
	{
		Operation: "Reconcile", Chinese: "日终对账", English: "reconciliation of a day",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("Reconcile").Note("while a difference remains", "限于仍有差异时"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "reconcile the trading day {Day}: compare the statements with the ledger's totals",
		SaysChinese: "对{Day}交易日进行对账：比对各方报送数与账本总数",
		Source:      "Settlement Rules: reconciliation; two-level review",
		Promise: "Compares the exchange's and the bank's statements with the ledger, and records any differences. If there are " +
			"none, the next day may open.",
		Reasons: []tx.Reason{
			tx.DayOpen, tx.NotLastDay, tx.AlreadyReconciled, tx.StatementMissing,
		},
		Run: rule.By((*tx.Operation).GetReconcile, reconcile),
	},
}

// lastSettlement is the settlement of a day that must be the last one, closed and
// not reconciled yet.
func lastSettlement(x *rule.Tx, day tx.Day) (*rule.Cell, tx.DaySettlement, *tx.Rejection) {
	if day == x.Facts.LastDay && closing(x) {
		return nil, tx.DaySettlement{}, rule.About(tx.NotLastDay, day.String()+" waits for its settlement")
	}
	if x.Facts.OpenDay != 0 && x.Facts.OpenDay == day {
		return nil, tx.DaySettlement{}, rule.About(tx.DayOpen, day.String())
	}
	c, d := settlement(x, day)
	switch {
	case day != x.Facts.LastDay || !c.Exists():
		return c, d, rule.About(tx.NotLastDay, day.String())
	case d.Reconciled:
		return c, d, rule.About(tx.AlreadyReconciled, day.String())
	}
	return c, d, nil
}

// stateTotals records the exchange's or the bank's own statement of the last day
// (Settlement Rules).
func stateTotals(x *rule.Tx, o *tx.StateTotals) *tx.Rejection {
	c, d, n := lastSettlement(x, o.Day)
	if n != nil {
		return n
	}
	if !wellStated(x, o, &d) {
		return rule.About(tx.BadStatement, o.Day.String())
	}
	// Past this point the statement is recorded.
	if x.Asker.Role == tx.Exchange {
		d.Exchange = o
	} else {
		d.Bank = o
	}
	x.SetMessage(c, &d)
	return nil
}

// wellStated: each states its own figures only, none negative, the exchange all
// instruments of the settlement in their order.
func wellStated(x *rule.Tx, o *tx.StateTotals, d *tx.DaySettlement) bool {
	if x.Asker.Role == tx.SettlementBank {
		return o.Trades == 0 && o.Tonnes == 0 && o.Amount == 0 && len(o.Tradable) == 0 && o.Money >= 0
	}
	if o.Money != 0 || o.Trades < 0 || o.Tonnes < 0 || o.Amount < 0 || len(o.Tradable) != len(d.Tradable) {
		return false
	}
	for i := range o.Tradable {
		if o.Tradable[i].Instrument != d.Tradable[i].Instrument || o.Tradable[i].Tonnes < 0 {
			return false
		}
	}
	return true
}

// reconcile compares both statements with the ledger. A break stands on the
// record until somebody states otherwise and the registry reconciles again.
func reconcile(x *rule.Tx, o *tx.Reconcile) *tx.Rejection {
	c, d, n := lastSettlement(x, o.Day)
	if n != nil {
		return n
	}
	if d.Exchange == nil {
		return rule.About(tx.StatementMissing, tx.Exchange.String())
	}
	if d.Bank == nil {
		return rule.About(tx.StatementMissing, tx.SettlementBank.String())
	}
	// Past this point the comparison is recorded.
	d.Breaks = append(exchangeBreaks(&d), bankBreaks(&d)...)
	d.Reconciled = len(d.Breaks) == 0
	x.SetMessage(c, &d)
	return nil
}

// exchangeBreaks lists where the exchange's statement differs from the ledger.
func exchangeBreaks(d *tx.DaySettlement) (all []string) {
	all = appendBreak(all, "trades", "exchange", d.Exchange.Trades, d.Trades)
	all = appendBreak(all, "tonnes", "exchange", int64(d.Exchange.Tonnes), int64(d.Tonnes))
	all = appendBreak(all, "amount", "exchange", int64(d.Exchange.Amount), int64(d.Amount))
	for i, own := range d.Tradable {
		all = appendBreak(all, "tradable "+own.Instrument, "exchange", int64(d.Exchange.Tradable[i].Tonnes), int64(own.Tonnes))
	}
	return all
}

func bankBreaks(d *tx.DaySettlement) []string {
	return appendBreak(nil, "money", "bank", int64(d.Bank.Money), int64(d.Money))
}

func appendBreak(all []string, what, whose string, stated, own int64) []string {
	if stated == own {
		return all
	}
	return append(all, fmt.Sprintf("%s: %s %d, ledger %d", what, whose, stated, own))
}
