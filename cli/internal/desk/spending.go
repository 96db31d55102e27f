package desk

import (
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// fromRegistry returns what an operation takes out of its sender's registry holding.
func (v *visit) fromRegistry(op *tx.Operation) (instrument string, tonnes tx.Tonnes) {
	if !v.catalog.Of(op).Spends {
		return "", 0
	}
	return signed.Get[string](form.Message(op), "Instrument"), signed.Get[tx.Tonnes](form.Message(op), "Tonnes")
}

// spends returns the allowances of either holding that an operation uses up.
func (v *visit) spends(op *tx.Operation) (instrument string, tonnes tx.Tonnes) {
	if o := op.GetApplyBidding(); o != nil {
		return o.Instrument, o.Tonnes
	}
	if order := v.termsOf(op); order.Side == tx.Sell && order.Day >= v.head.Day {
		return order.Instrument, order.Tonnes
	}
	return v.fromRegistry(op)
}

// withMoves first moves to the registry holding what the operations need there. Purchases arrive in the trading holding.
func (v *visit) withMoves(p *draft.Proposal) {
	defer v.tolerate()() // a key that cannot read can still sign
	needed := map[string]tx.Tonnes{}
	for _, op := range p.Operations {
		if instrument, tonnes := v.fromRegistry(&op); tonnes > 0 {
			needed[instrument] += tonnes
		}
	}
	if len(needed) == 0 {
		return
	}
	var all []tx.Operation
	for _, h := range v.holdings(p.Party) {
		if short := min(needed[h.Instrument]-h.RegistryAvailable, h.TradingAvailable); short > 0 {
			all = append(all, form.Wrap(&tx.MoveHolding{Instrument: h.Instrument, Tonnes: short, To: tx.RegistryAvailable}))
		}
	}
	p.Operations = append(all, p.Operations...)
}

// termsOf describes an order of any kind. It returns the zero value for other messages, or if the offer or session is gone.
func (v *visit) termsOf(op *tx.Operation) taking.Terms {
	switch o := form.Content(op).(type) {
	case *tx.AcceptBlock:
		for _, offer := range v.bulkOffers("") {
			if offer.Order == o.Order {
				return taking.Terms{Day: o.Day, Instrument: o.Instrument, Side: offer.Side.Opposite(), Tonnes: o.Tonnes}
			}
		}
	case *tx.Bid:
		// Nothing has checked the session's name yet, so an error only means that the bid does not count.
		if out, err := v.client.GetSession(v.ctx, &api.GetSessionRequest{Session: o.Session}); err == nil {
			return taking.Terms{Day: out.Session.Day, Instrument: out.Session.Instrument, Side: tx.Buy, Tonnes: o.Tonnes}
		}
	}
	return taking.TermsOf(op)
}
