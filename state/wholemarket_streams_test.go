package state_test

import (
	"maps"
	"slices"

	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// simStreams is what the parties know from their order events alone.
type simStreams struct {
	read map[string]uint64
	open map[tx.OrderName]tx.Tonnes
}

var simEventCountRanges = simRanges(market.Subject.Records, "order events of a party")

// observeOrderEvents reads the events that the block added.
func (r *simRun) observeOrderEvents(source rule.Source, written simWrites) {
	r.orderEvents = nil
	for _, key := range written.in(simEventCountRanges...) {
		party := key[1:]
		for r.streams.read[party] < uint64(source.At([]byte(key)).Number()) {
			r.streams.read[party]++
			prefix, number := rule.KeyOf2(nil, rule.RangeOf[tx.OrderEvent](), party, ""), r.streams.read[party]
			_, e := rule.Read[tx.OrderEvent](source.Tx, rule.AppendNumbers(prefix, int64(number)))
			if e.Number != number || e.Party != party || e.Height != r.head.Height {
				r.script.t.Errorf("event %d of %s at height %d is %v", number, party, r.head.Height, e)
			}
			r.orderEvents = append(r.orderEvents, *e)
		}
	}
}

// checkStreams: the order events give exactly the open orders, and report each step of a trade once to each side.
func (r *simRun) checkStreams() {
	if r.blockVersion < 3 {
		return
	}
	open := r.streams.open
	for _, e := range r.orderEvents {
		name := tx.OrderName{Party: e.Party, Reference: e.Reference}
		switch {
		case e.Reference == "" || e.Kind == tx.EventSettled || e.Kind == tx.EventFailed:
			continue
		case e.Kind == tx.EventPlaced:
			open[name] += e.Tonnes
		case e.Kind == tx.EventOpened:
			open[name] = min(open[name], e.Tonnes)
		default:
			open[name] -= e.Tonnes
		}
		if open[name] != e.Remaining {
			r.failf("event %d of %s leaves %d t, but its stream adds up to %d t", e.Number, e.Party, e.Remaining, open[name])
		}
	}
	maps.DeleteFunc(open, func(_ tx.OrderName, left tx.Tonnes) bool { return left == 0 })
	want := map[tx.OrderName]tx.Tonnes{}
	for _, o := range r.orders {
		want[tx.OrderName{Party: o.Party, Reference: o.Reference}] = o.Quantity - o.Filled
	}
	if !r.busy && !maps.Equal(open, want) { // the orders of version 2 enter the streams in parts
		r.failf("the streams give the open orders %v, and the ledger has %v", open, want)
	}
	r.checkTradeEvents()
}

func (r *simRun) checkTradeEvents() {
	left := simFilter(r.orderEvents, func(e *tx.OrderEvent) bool { return e.Trade != 0 })
	expect := func(kind tx.OrderEventKind, t *tx.TradeRecord) {
		for _, side := range []tx.Side{tx.Buy, tx.Sell} {
			name, fee := t.Buy, t.BuyFee
			if side == tx.Sell {
				name, fee = t.Sell, t.SellFee
			}
			i := slices.IndexFunc(left, func(e tx.OrderEvent) bool {
				waived := kind == tx.EventFilled && t.State == tx.TradeException
				return e.Kind == kind && e.Trade == t.Number && e.Side == side && e.Party == name.Party && e.Reference == name.Reference &&
					e.Instrument == t.Instrument && e.Tonnes == t.Tonnes && e.Price == t.Price && (e.Fee == fee || waived)
			})
			if i < 0 {
				r.failf("the stream of %s lacks %s for trade %d", name.Party, kind, t.Number)
			}
			left = slices.Delete(left, i, i+1)
		}
	}
	for i := range r.trades {
		t, isNew := &r.trades[i], i >= len(r.previous.trades)
		if isNew {
			expect(tx.EventFilled, t)
		}
		if t.State != tx.TradeRecorded && (isNew || r.previous.trades[i].State != t.State) {
			expect(map[tx.TradeState]tx.OrderEventKind{tx.TradeSettled: tx.EventSettled, tx.TradeException: tx.EventFailed}[t.State], t)
		}
	}
	if len(left) > 0 {
		r.failf("no trade explains the event %v", &left[0])
	}
}
