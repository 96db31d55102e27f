package desk

import (
	"carbonledger/cli/internal/desk/form"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// fromRegistry returns what an operation takes out of its sender's registry holding.
func fromRegistry(message any) (instrument string, tonnes tx.Tonnes) {
	switch message.(type) {
	case *tx.Surrender, *tx.SurrenderOnBehalf, *tx.CancelVoluntarily, *tx.ApplyCarryOver, *tx.RepayReceivable, *tx.Pledge, *tx.Transfer:
		units := message.(interface {
			GetInstrument() string
			GetTonnes() tx.Tonnes
		})
		return units.GetInstrument(), units.GetTonnes()
	}
	return "", 0
}

// spends returns the allowances of either holding that an operation uses up.
func (v *visit) spends(message any) (instrument string, tonnes tx.Tonnes) {
	if o, ok := message.(*tx.ApplyBidding); ok {
		return o.Instrument, o.Tonnes
	}
	if order := v.termsOf(message); order.Side == tx.Sell && order.Day >= v.head.Day {
		return order.Instrument, order.Tonnes
	}
	return fromRegistry(message)
}

// withMoves first moves to the registry holding what the operations need there. Purchases arrive in the trading holding.
func (v *visit) withMoves(party string, operations []tx.Operation) (all []tx.Operation) {
	defer v.tolerate()() // a key that cannot read can still sign
	needed := map[string]tx.Tonnes{}
	for _, op := range operations {
		if instrument, tonnes := fromRegistry(form.Message(&op).Addr().Interface()); tonnes > 0 {
			needed[instrument] += tonnes
		}
	}
	if len(needed) == 0 {
		return operations
	}
	for _, h := range v.holdings(party) {
		if short := min(needed[h.Instrument]-h.RegistryAvailable, h.TradingAvailable); short > 0 {
			all = append(all, form.Wrap(&tx.MoveHolding{Instrument: h.Instrument, Tonnes: short, To: tx.RegistryAvailable}))
		}
	}
	return append(all, operations...)
}

// orderTerms is what all kinds of orders have in common.
type orderTerms struct {
	Day        tx.Day
	Instrument string
	Side       tx.Side
	Tonnes     tx.Tonnes
}

// termsOf returns the zero value if a message is not an order, or if its offer or session is gone.
func (v *visit) termsOf(message any) (terms orderTerms) {
	switch o := message.(type) {
	case *tx.PlaceOrder:
		return orderTerms{o.Day, o.Instrument, o.Side, o.Tonnes}
	case *tx.TakeBest:
		return orderTerms{o.Day, o.Instrument, o.Side, o.Tonnes}
	case *tx.OfferBlock:
		return orderTerms{o.Day, o.Instrument, o.Side, o.Tonnes}
	case *tx.TakeOrders:
		terms = orderTerms{o.Day, o.Instrument, o.Side, 0}
		for _, pick := range o.Picks {
			terms.Tonnes += pick.Tonnes
		}
	case *tx.AcceptBlock:
		for _, offer := range v.bulkOffers("") {
			if offer.Order == o.Order {
				return orderTerms{o.Day, o.Instrument, offer.Side.Opposite(), o.Tonnes}
			}
		}
	case *tx.Bid:
		// Nothing has checked the session's name yet, so an error only means that the bid does not count.
		if out, err := v.desk.client.GetSession(v.ctx, &api.GetSessionRequest{Session: o.Session}); err == nil {
			return orderTerms{out.Session.Day, out.Session.Instrument, tx.Buy, o.Tonnes}
		}
	}
	return terms
}
