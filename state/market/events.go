package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Each party has a private, numbered stream of what happens to its orders. See ADR 067.

const eventsSince = 3

const (
	rangeOrderEvent byte = 0x97
	rangeEventCount byte = 0x98
)

// The events have no Owner: the party's statement already has the orders and balances that they describe.
var eventRecords = []rule.Record{
	{Range: rangeOrderEvent, Name: "order event", Key: "party number", Message: rule.A[tx.OrderEvent],
		Parties: func(m rule.Message) []string { return []string{m.(*tx.OrderEvent).Party} }},
	{Range: rangeEventCount, Name: "order events of a party", Key: "party", Numbers: "events"},
}

func eventCount(x *rule.Tx, party string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeEventCount, party))
}

func eventKey(b []byte, party string, number int64) []byte {
	return rule.AppendNumbers(rule.KeyOf2(b, rangeOrderEvent, party, ""), number)
}

// report appends an event to its party's stream.
func report(x *rule.Tx, e tx.OrderEvent) {
	if x.Version < eventsSince {
		return
	}
	count := eventCount(x, e.Party)
	number := count.Number() + 1
	e.Number, e.Height, e.Time = uint64(number), x.Height, x.Facts.Time
	x.SetMessage(x.Fresh(eventKey(x.Key(), e.Party, number)), &e)
	x.SetNumber(count, number)
}

func eventOfOrder(kind tx.OrderEventKind, r *tx.OrderRecord, tonnes tx.Tonnes) tx.OrderEvent {
	return tx.OrderEvent{
		Kind: kind, Party: r.Party, Day: r.Day, Reference: r.Reference, Order: r.Number, Method: r.Kind, Instrument: r.Instrument,
		Side: r.Side, Price: r.LimitPrice, Tonnes: tonnes, Remaining: remaining(r), Session: r.Session, Counterparty: r.To,
		Answers: r.Answers, Sealed: r.Sealed,
	}
}

func eventOfTrade(kind tx.OrderEventKind, t *tx.TradeRecord, side tx.Side) tx.OrderEvent {
	name, fee := t.Buy, t.BuyFee
	if side == tx.Sell {
		name, fee = t.Sell, t.SellFee
	}
	return tx.OrderEvent{
		Kind: kind, Party: name.Party, Day: t.Day, Reference: name.Reference, Method: t.Kind, Instrument: t.Instrument,
		Side: side, Price: t.Price, Tonnes: t.Tonnes, Trade: t.Number, Fee: fee, Session: t.Session,
	}
}

func reportPlaced(x *rule.Tx, r *tx.OrderRecord, tonnes tx.Tonnes) {
	e := eventOfOrder(tx.EventPlaced, r, tonnes)
	e.Remaining = tonnes
	report(x, e)
	reportOffer(x, tx.EventOffered, r)
}

// reportFill reports a numbered trade of an order, of which so many tonnes are then left.
func reportFill(x *rule.Tx, r *tx.OrderRecord, t *tx.TradeRecord, left tx.Tonnes) tx.Fill {
	e := eventOfTrade(tx.EventFilled, t, r.Side)
	e.Order, e.Remaining, e.Session = r.Number, left, r.Session
	report(x, e)
	reportOffer(x, tx.EventOfferEnded, r)
	return tx.Fill{Trade: e.Trade, Price: e.Price, Tonnes: e.Tonnes, Fee: e.Fee}
}

// reportReduced reports the tonnes that an order has given up without a trade.
func reportReduced(x *rule.Tx, r *tx.OrderRecord, tonnes tx.Tonnes) {
	e := eventOfOrder(tx.EventRemoved, r, tonnes)
	switch e.Cause = r.EndCause; {
	case r.State == tx.OrderOpen:
		e.Cause = tx.EndedByFreeze
	case r.State == tx.OrderLapsed:
		e.Kind = tx.EventLapsed
	case r.EndCause == tx.EndCauseUnspecified:
		e.Kind = tx.EventWithdrawn
	}
	report(x, e)
	reportOffer(x, tx.EventOfferEnded, r)
}

// reportOffer tells the addressee of an offer, if there is one. It learns the sender only if the sender named it.
func reportOffer(x *rule.Tx, kind tx.OrderEventKind, r *tx.OrderRecord) {
	to := addressee(x, r)
	if to == "" {
		return
	}
	e := eventOfOrder(kind, r, r.Quantity)
	if e.Party, e.Reference = to, ""; r.To != "" {
		e.Counterparty = r.Party
	}
	report(x, e)
}

// reportSettlement tells both sides how a trade ended, and the public if it failed.
func reportSettlement(x *rule.Tx, t *tx.TradeRecord) {
	kind := tx.EventSettled
	if t.State == tx.TradeException {
		if kind = tx.EventFailed; t.Time != 0 && x.Version >= eventsSince {
			publish(x, tradeEvent(tx.FeedFailure, t))
		}
	}
	buy, sell := eventOfTrade(kind, t, tx.Buy), eventOfTrade(kind, t, tx.Sell)
	if t.Kind == tx.Bidding && t.Session == "" && x.Version >= eventsSince { // at an outside exchange, only the orders name it
		_, r := order(x, t.Sell.Party, t.Sell.Reference)
		buy.Session, sell.Session = r.Session, r.Session
	}
	report(x, buy)
	report(x, sell)
}
