package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeFeed     byte = 0x45
	rangeFeedSize byte = 0x46
)

var feedRecords = []rule.Record{
	{Range: rangeFeed, Name: "market event", Key: "number", Message: rule.A[tx.MarketEvent]},
	{Range: rangeFeedSize, Name: "market feed", Numbers: "events"},
}

func feedSize(x *rule.Tx) *rule.Cell { return x.At(append(x.Key(), rangeFeedSize)) }

func feedKey(b []byte, number int64) []byte { return rule.AppendNumbers(append(b, rangeFeed), number) }

// publish appends an event to the market feed. The feed is public: an event must name no party.
func publish(x *rule.Tx, e tx.MarketEvent) {
	size := feedSize(x)
	number := size.Number() + 1
	e.Number, e.Time = uint64(number), x.Facts.Time
	x.SetMessage(x.Fresh(feedKey(x.Key(), number)), &e)
	x.SetNumber(size, number)
}

// publishOffer reports what is left of a bulk offer, unless the offer is for one party. It also keeps the prices
// that checkOwnOffers compares.
func publishOffer(x *rule.Tx, r *tx.OrderRecord) {
	noteOfferPrice(x, r)
	if isPublic(r) {
		publish(x, orderEvent(tx.FeedOffer, r))
	}
}

func orderEvent(kind tx.MarketEventKind, r *tx.OrderRecord) tx.MarketEvent {
	return tx.MarketEvent{
		Kind: kind, Day: r.Day, Instrument: r.Instrument, Order: r.Number, Side: r.Side, Price: r.LimitPrice,
		Tonnes: remaining(r),
	}
}

func tradeEvent(kind tx.MarketEventKind, t *tx.TradeRecord) tx.MarketEvent {
	return tx.MarketEvent{
		Kind: kind, Day: t.Day, Instrument: t.Instrument, Trade: t.Number, Method: t.Kind, Price: t.Price,
		Tonnes: t.Tonnes, Auction: t.Auction,
	}
}

// remaining is what can still be traded of an order.
func remaining(r *tx.OrderRecord) tx.Tonnes {
	if r.State != tx.OrderOpen {
		return 0
	}
	return r.Quantity - r.Filled
}

// publicSession hides who sells, what happened to the seller, and how many sealed bids there are.
func publicSession(s tx.BiddingSession) *tx.BiddingSession {
	s.Seller, s.SellReference, s.Orders, s.EndCause = "", "", 0, tx.EndCauseUnspecified
	return &s
}
