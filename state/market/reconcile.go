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
		Roles:      []tx.Role{tx.Exchange, tx.SettlementBank, tx.CCERExchange},
		RolesSince: map[tx.Role]uint32{tx.CCERExchange: venuesSince},
		Right:      tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("StateTotals").Note("until the day is reconciled", "限于当日对账完成前"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "state the totals of {party} for the trading day {Day}",
		SaysChinese: "报送{party} {Day}交易日的对账总数",
		Source:      "Settlement Rules: reconciliation",
		Promise: "Reports totals as of the last trading day's settlement. The exchange reports trades, tonnes, turnover and " +
			"tradable units, and the bank the money of all accounts. A later statement replaces an earlier one. From " +
			"version 4 on, the CCER exchange reports the trades, tonnes and turnover of its book, and an earlier day that is not " +
			"reconciled can be reported too.",
		Reasons: []tx.Reason{
			tx.DayOpen, tx.NotLastDay, tx.AlreadyReconciled, tx.BadStatement,
		},
		Run: rule.By((*tx.Operation).GetStateTotals, stateTotals),
	},
	{
		Operation: "Reconcile", Chinese: "日终对账", English: "reconciliation of a day",
		Roles: []tx.Role{tx.Registry, tx.CCERRegistry}, RolesSince: map[tx.Role]uint32{tx.CCERRegistry: venuesSince},
		Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("Reconcile").Note("while a difference remains", "限于仍有差异时"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "reconcile the trading day {Day}: compare the statements with the ledger's totals",
		SaysChinese: "对{Day}交易日进行对账：比对各方报送数与账本总数",
		Source:      "Settlement Rules: reconciliation; two-level review",
		Promise: "Compares the exchange's and the bank's statements with the ledger, and records any differences. If there are " +
			"none, the next day may open. From version 4 on, each registry does that for its own market, and neither market " +
			"waits for the other. A CCER book without trades needs only the bank's statement.",
		Reasons: []tx.Reason{
			tx.DayOpen, tx.NotLastDay, tx.AlreadyReconciled, tx.StatementMissing,
		},
		Run: rule.By((*tx.Operation).GetReconcile, reconcile),
	},
}

// marketTotals is one market's part of a day's settlement: the ledger's figures, and the places of its reconciliation.
type marketTotals struct {
	ledger     tx.StateTotals
	stated     **tx.StateTotals
	breaks     *[]string
	reconciled *bool
}

func (v *venue) totalsIn(d *tx.DaySettlement) marketTotals {
	if v == allowanceMarket {
		ledger := tx.StateTotals{Trades: d.Trades, Tonnes: d.Tonnes, Amount: d.Amount, Tradable: d.Tradable}
		return marketTotals{ledger, &d.Exchange, &d.Breaks, &d.Reconciled}
	}
	if d.Ccer == nil {
		d.Ccer = &tx.CCERSettlement{}
	}
	c := d.Ccer
	return marketTotals{tx.StateTotals{Trades: c.Trades, Tonnes: c.Tonnes, Amount: c.Amount}, &c.Exchange, &d.CcerBreaks, &c.Reconciled}
}

// unreconciledSettlement is the settlement of a day that the sender's market has yet to reconcile. The bank's total is
// final once either market has, or a later day has opened on it. Before venuesSince, only the last day can be unreconciled.
func unreconciledSettlement(x *rule.Tx, day tx.Day) (*rule.Cell, *tx.DaySettlement, *tx.Rejection) {
	if day == x.Facts.LastDay && closing(x) {
		return nil, nil, rule.About(tx.NotLastDay, day.String()+" waits for its settlement")
	}
	if x.Facts.OpenDay != 0 && x.Facts.OpenDay == day {
		return nil, nil, rule.About(tx.DayOpen, day.String())
	}
	c, d := settlement(x, day)
	reconciled := *ownVenue(x).totalsIn(&d).reconciled
	if x.Asker.Role == tx.SettlementBank {
		reconciled = reconciled || d.Ccer.GetReconciled() || day != x.Facts.LastDay
	}
	switch {
	case !c.Exists(), day != x.Facts.LastDay && (reconciled || x.Version < venuesSince):
		return nil, nil, rule.About(tx.NotLastDay, day.String())
	case reconciled:
		return nil, nil, rule.About(tx.AlreadyReconciled, day.String())
	}
	return c, &d, nil
}

// stateTotals records an exchange's or the bank's own statement of a day (Settlement Rules; CCER trading rules, Art. 28).
func stateTotals(x *rule.Tx, o *tx.StateTotals) *tx.Rejection {
	c, d, n := unreconciledSettlement(x, o.Day)
	if n != nil {
		return n
	}
	t := ownVenue(x).totalsIn(d)
	if !wellStated(x, o, t.ledger.Tradable) {
		return rule.About(tx.BadStatement, o.Day.String())
	}
	// Past this point the statement is recorded.
	if x.Asker.Role == tx.SettlementBank {
		d.Bank = o
	} else {
		*t.stated = o
	}
	x.SetMessage(c, d)
	return nil
}

// wellStated: each states its own figures only, none negative, an exchange all
// instruments of its settlement in their order.
func wellStated(x *rule.Tx, o *tx.StateTotals, tradable []tx.InstrumentTotal) bool {
	if x.Asker.Role == tx.SettlementBank {
		return o.Trades == 0 && o.Tonnes == 0 && o.Amount == 0 && len(o.Tradable) == 0 && o.Money >= 0
	}
	if o.Money != 0 || o.Trades < 0 || o.Tonnes < 0 || o.Amount < 0 || len(o.Tradable) != len(tradable) {
		return false
	}
	for i := range o.Tradable {
		if o.Tradable[i].Instrument != tradable[i].Instrument || o.Tradable[i].Tonnes < 0 {
			return false
		}
	}
	return true
}

// reconcile compares both statements with the ledger. A break stands on the
// record until somebody states otherwise and the registry reconciles again.
func reconcile(x *rule.Tx, o *tx.Reconcile) *tx.Rejection {
	c, d, n := unreconciledSettlement(x, o.Day)
	if n != nil {
		return n
	}
	v := ownVenue(x)
	t := v.totalsIn(d)
	if *t.stated == nil {
		return rule.About(tx.StatementMissing, v.exchange.String())
	}
	if d.Bank == nil {
		return rule.About(tx.StatementMissing, tx.SettlementBank.String())
	}
	// Past this point the comparison is recorded.
	*t.breaks = append(v.exchangeBreaks(t), bankBreaks(d)...)
	*t.reconciled = len(*t.breaks) == 0
	x.SetMessage(c, d)
	if *t.reconciled && v.overdue(x) == o.Day {
		x.Set(v.overdueCell(x), nil)
	}
	return nil
}

// exchangeBreaks lists where the exchange's statement differs from the ledger.
func (v *venue) exchangeBreaks(t marketTotals) (all []string) {
	stated := *t.stated
	all = appendBreak(all, "trades", v.exchangeName, stated.Trades, t.ledger.Trades)
	all = appendBreak(all, "tonnes", v.exchangeName, int64(stated.Tonnes), int64(t.ledger.Tonnes))
	all = appendBreak(all, "amount", v.exchangeName, int64(stated.Amount), int64(t.ledger.Amount))
	for i, own := range t.ledger.Tradable {
		all = appendBreak(all, "tradable "+own.Instrument, v.exchangeName, int64(stated.Tradable[i].Tonnes), int64(own.Tonnes))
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
