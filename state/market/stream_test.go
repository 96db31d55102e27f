package market_test

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// follower is a trading program that knows only its opening balances and its party's order events.
type follower struct {
	party   string
	read    uint64
	money   tx.Fen
	units   map[string]tx.Tonnes
	orders  map[string]followedOrder // by reference
	offers  map[int64]followedOrder  // the open ones of other parties, by number
	pending map[int64]tx.OrderEvent  // fills that await settlement, by trade
}

type followedOrder struct {
	number                   int64
	instrument, counterparty string
	method                   tx.TradeKind
	side                     tx.Side
	price                    tx.Fen
	left                     tx.Tonnes
	last                     tx.OrderEventKind
}

func newFollower(party string) *follower {
	return &follower{
		party: party, units: map[string]tx.Tonnes{}, orders: map[string]followedOrder{}, offers: map[int64]followedOrder{},
		pending: map[int64]tx.OrderEvent{},
	}
}

func (l *ledger) orderEvents(party string, after uint64) []tx.OrderEvent {
	return records[tx.OrderEvent](l, party+"\x00", rule.AppendNumbers(nil, int64(after)+1))
}

// catchUp applies the new events, and returns them.
func (f *follower) catchUp(l *ledger) []tx.OrderEvent {
	l.t.Helper()
	events := l.orderEvents(f.party, f.read)
	for _, e := range events {
		if f.read++; e.Number != f.read || e.Party != f.party || e.Tonnes <= 0 || !f.apply(e) {
			l.t.Fatalf("event %d of %s does not follow from the earlier ones: %v", f.read, f.party, &e)
		}
	}
	return events
}

// apply reports whether an event is consistent with the earlier ones.
func (f *follower) apply(e tx.OrderEvent) bool {
	own, known := f.orders[e.Reference]
	_, offered := f.offers[e.Order]
	described := followedOrder{e.Order, e.Instrument, e.Counterparty, e.Method, e.Side, e.Price, e.Tonnes, e.Kind}
	switch e.Kind {
	case tx.EventPlaced:
		f.orders[e.Reference] = described
		return !known && e.Remaining == e.Tonnes
	case tx.EventOffered:
		f.offers[e.Order] = described
		return !offered && e.Reference == ""
	case tx.EventOfferEnded:
		delete(f.offers, e.Order)
		return offered && e.Reference == ""
	case tx.EventSettled, tx.EventFailed:
		return f.settle(e)
	case tx.EventFilled:
		if f.pending[e.Trade] = e; e.Reference == "" { // the seller in a session has no order
			return e.Session != "" && e.Side == tx.Sell
		}
	}
	own.left, own.last = own.left-e.Tonnes, e.Kind
	f.orders[e.Reference] = own
	return known && own.number == e.Order && own.left == e.Remaining && (e.Kind == tx.EventRemoved) == (e.Cause != tx.EndCauseUnspecified)
}

func (f *follower) settle(e tx.OrderEvent) bool {
	fill := f.pending[e.Trade]
	delete(f.pending, e.Trade)
	bought := map[tx.Side]tx.Tonnes{tx.Buy: e.Tonnes, tx.Sell: -e.Tonnes}[e.Side]
	if e.Kind == tx.EventFailed {
		bought, fill.Fee = 0, 0
	}
	f.units[e.Instrument] += bought
	f.money -= cost(bought, e.Price) + e.Fee
	fill.Number, fill.Height, fill.Time, fill.Kind, fill.Order, fill.Remaining = e.Number, e.Height, e.Time, e.Kind, 0, 0
	return fill.Equal(&e)
}
