package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Before version 4 a freeze could take sold units. The sale then fails at the close, and so does every purchase that
// relies on its proceeds. This file limits that damage, and keeps it from the trades of version 4 on the day of the
// activation.

// activationJob counts the sales that are unsettled when version 4 begins. Nobody trades until it has finished.
const activationJob = "(version 4)"

// activationWork is a kind that release 0e068f1e knows. Its audit would call an unknown one damage, before it notices that
// the version is newer.
const activationWork = tx.WorkEndOrders

const rangeActivation byte = 0xd3

// The number is the day of the activation if one of its earlier sales lacks units, else 0.
var activationRecords = []rule.Record{{Range: rangeActivation, Name: "market at the start of version 4", Numbers: "day"}}

func activation(x *rule.Tx) *rule.Cell { return x.At(append(x.Key(), rangeActivation)) }

// upgraded reports whether the ledger has reached version 4 from an earlier one.
func upgraded(x *rule.Tx) bool {
	return x.Version >= locks.FinalSince && x.Chain.ProtocolVersion < locks.FinalSince
}

func needsActivation(x *rule.Tx) bool { return upgraded(x) && !activation(x).Exists() }

func activating(x *rule.Tx) bool { return upgraded(x) && backlog.Has(x, activationJob) }

func (p *part) startActivation() {
	x := p.x
	x.SetNumber(activation(x), 0)
	if x.InheritParameters() {
		p.did(activationWork, x.Today())
	}
	if dayUnsettled(x) {
		backlog.Push(x, backlog.Job{Name: activationJob})
	}
}

// activate advances the job, and reports whether it is complete. It visits the trades, and then, if one will fail, the
// orders from the newest on.
func (p *part) activate() bool {
	x := p.x
	p.did(activationWork, x.Today())
	progress := backlog.Progress(x, activationJob)
	for n := progress.Number() + 1; dayUnsettled(x) && n <= x.Facts.Trades+x.Facts.Orders; n++ {
		if n <= x.Facts.Trades {
			adoptSale(x, n)
		} else if dayHasFailures(x) {
			c, r := orderOfDay(x, x.Facts.LastDay, x.Facts.Trades+x.Facts.Orders+1-n)
			endIfReliesOnProceeds(x, c, &r)
		} else {
			break
		}
		if p.full() {
			x.SetNumber(progress, n)
			return false
		}
	}
	x.Set(progress, nil)
	return true
}

func adoptSale(x *rule.Tx, number int64) {
	_, t := tradeOfDay(x, x.Facts.LastDay, number)
	if t.State != tx.TradeRecorded {
		return
	}
	locks.AddSold(x, sellerOf(&t), t.Instrument, t.Tonnes)
	_, h := book.HoldingOf(x, t.Sell.Party, t.Instrument)
	if !t.Auction && locks.Sold(x, t.Sell.Party, t.Instrument) > h.Of[book.Locked] {
		x.SetNumber(activation(x), int64(x.Facts.LastDay))
	}
}

func dayHasFailures(x *rule.Tx) bool {
	return upgraded(x) && activation(x).Number() == int64(x.Facts.LastDay)
}

// proceedsAtRisk reports whether the proceeds of a party's sales may never come. On the day of the activation, one
// failure can reach anybody's.
func proceedsAtRisk(x *rule.Tx, party string) bool {
	if x.Version < locks.FinalSince {
		return locks.AnyShortfall(x, party)
	}
	return dayHasFailures(x)
}

func endIfReliesOnProceeds(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord) {
	if m := book.MoneyOf(x, r.Party); r.State == tx.OrderOpen && r.Side == tx.Buy && m.Locked > m.Balance {
		endOrder(x, c, r, tx.EndedByFreeze)
	}
}

// endPurchase is a sweep's third pass in version 3: if a shortfall remains after its orders and sessions, a sale will
// fail. It visits the n-th newest order, and reports false once the pass is over.
func (w *sweep) endPurchase(x *rule.Tx, orders index, n int64) bool {
	if x.Version >= locks.FinalSince {
		return false
	}
	m := book.MoneyOf(x, w.party)
	if n >= orders.size || m.Locked <= m.Balance || !locks.AnyShortfall(x, w.party) {
		return false
	}
	c, r := order(x, w.party, string(orders.entry(x, orders.size-n).Value))
	if r.State == tx.OrderOpen && r.Side == tx.Buy {
		endOrder(x, c, &r, tx.EndedByFreeze)
	}
	return true
}
