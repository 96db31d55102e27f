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
	if order := v.termsOf(message); order.side == tx.Sell && order.day >= v.head.Day {
		return order.instrument, order.tonnes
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

// termsOf describes an order of any kind. It returns the zero value for other messages, or if the offer or session is gone.
func (v *visit) termsOf(message any) (terms listedOrder) {
	switch o := message.(type) {
	case *tx.PlaceOrder, *tx.TakeBest, *tx.TakeOrders:
		terms, _ = listedOrderOf([]tx.Operation{form.Wrap(o)})
	case *tx.OfferBlock:
		return listedOrder{day: o.Day, instrument: o.Instrument, side: o.Side, tonnes: o.Tonnes}
	case *tx.AcceptBlock:
		for _, offer := range v.bulkOffers("") {
			if offer.Order == o.Order {
				return listedOrder{day: o.Day, instrument: o.Instrument, side: offer.Side.Opposite(), tonnes: o.Tonnes}
			}
		}
	case *tx.Bid:
		// Nothing has checked the session's name yet, so an error only means that the bid does not count.
		if out, err := v.desk.client.GetSession(v.ctx, &api.GetSessionRequest{Session: o.Session}); err == nil {
			return listedOrder{day: out.Session.Day, instrument: out.Session.Instrument, side: tx.Buy, tonnes: o.Tonnes}
		}
	}
	return terms
}
