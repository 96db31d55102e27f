package market

import (
	"slices"

	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var bulkRules = []*rule.Rule{
	{
		Operation: "OfferBlock", Chinese: "大宗协议报价", English: "bulk offer",
		Roles: asset.Holders, RolesSince: asset.HoldersSince,
		Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:   wayout.Withdraw("WithdrawOrder").Note("until it is accepted", "限于对方接受前"),
		Effects:  effect.Trade,
		Audience: rule.Audience{Parties: "To"},
		Says: "make the bulk offer {Reference} of {party} for {Day}: {Side} {Tonnes} of {Instrument} at {Price} a tonne" +
			"[, only to {To}][, as a counter-offer to order {Answers}]" + saysLapse,
		SaysChinese: "{party}于{Day}发出大宗协议报价{Reference}：{Side}{Instrument} {Tonnes}，每吨{Price}" +
			"[，仅向{To}发出][，回应第{Answers}号申报]" + saysLapseChinese,
		Fields: lapseFields,
		Source: noticeOf2021,
		Promise: "Locks units or money for an offer that is accepted whole or not at all. It is public, addressed to one party, or a counter-offer " +
			"to the party of the offer that it answers. Answering a counter-offer withdraws one's own earlier offer. " +
			"From version 4 on, a public offer must not meet a listed order or a public offer of its own trader, and any offer " +
			"can name a time at which it lapses.",
		Reasons: slices.Concat(commonReasons, []tx.Reason{
			tx.BlockTooSmall, tx.PriceOutOfLimit, tx.LapseTimePassed, tx.OrderReferenceReused, tx.SameParty, tx.NotTrader,
			tx.UnknownOrder, tx.OrderWrongKind, tx.OrderWrongInstrument, tx.OrderWrongSide, tx.NotAddressed, tx.OrderNotOpen,
			tx.OwnOrderCrossed,
		}, coverReasons, []tx.Reason{tx.TooMany}),
		Run: rule.By((*tx.Operation).GetOfferBlock, offerBlock),
	},
	{
		Operation: "AcceptBlock", Chinese: "大宗协议确认", English: "acceptance of a bulk offer",
		Roles: asset.Holders, RolesSince: asset.HoldersSince,
		Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly,
		Says:        "accept the bulk offer with order number {Order} of {Day} for {party}, as order {Reference}: {Tonnes} of {Instrument} at {Price} a tonne",
		SaysChinese: "{party}确认{Day}第{Order}号大宗协议报价（申报{Reference}）：{Instrument} {Tonnes}，每吨{Price}",
		Source:      noticeOf2021,
		Promise: "Trades the whole offer at its price. A counter-offer can be accepted only while the offer that it answers is open; " +
			"that offer is then withdrawn.",
		Reasons: slices.Concat(commonReasons, []tx.Reason{
			tx.OrderReferenceReused, tx.UnknownOrder, tx.OrderWrongKind, tx.OrderWrongInstrument, tx.SameParty,
			tx.NotAddressed, tx.OrderNotOpen, tx.TermsDiffer, tx.OrderProtected,
		}, coverReasons),
		Run: rule.By((*tx.Operation).GetAcceptBlock, acceptBlock),
	},
}

const rangeOffer byte = 0x4a

var bulkRecords = []rule.Record{
	{Range: rangeOffer, Name: "bulk offer of a day", Key: "day number", Value: "nothing"},
}

func offerBlock(x *rule.Tx, o *tx.OfferBlock) *tx.Rejection {
	r := directOrder(x, tx.BlockTrade, o.Reference, o.Day, o.Instrument)
	r.Side, r.LimitPrice, r.Quantity, r.To, r.Answers = o.Side, o.Price, o.Tonnes, o.To, o.Answers
	r.LapsesAt = o.LapsesAt
	c, n := checkPricedOrder(x, &r)
	if n != nil {
		return n
	}
	if o.To == r.Party {
		return rule.About(tx.SameParty, o.To)
	}
	if o.To != "" {
		if _, n := asset.Holder(x, o.To, o.Instrument); n != nil {
			return rule.About(tx.NotTrader, o.To)
		}
	}
	if o.Answers != 0 {
		_, answered, n := standingOffer(x, o.Answers, &r)
		if n != nil {
			return n
		}
		withdrawAnswered(x, &answered)
	}
	if n := checkNotCrossed(x, &r); n != nil {
		return n
	}
	if n := cover(x, &r); n != nil {
		return n
	}
	if n := takePlace(x, &r); n != nil {
		return n
	}
	// Past this point the offer stands.
	addOrder(x, c, &r)
	x.Set(x.Fresh(rule.NumberKey(x.Key(), rangeOffer, r.Day, r.Number)), rule.Mark)
	publishOffer(x, &r)
	return nil
}

func acceptBlock(x *rule.Tx, o *tx.AcceptBlock) *tx.Rejection {
	r := directOrder(x, tx.BlockTrade, o.Reference, o.Day, o.Instrument)
	r.LimitPrice, r.Quantity = o.Price, o.Tonnes
	if n := checkCommon(x, &r); n != nil {
		return n
	}
	c, n := unusedReference(x, &r)
	if n != nil {
		return n
	}
	offerCell, offer, n := standingOffer(x, o.Order, &r)
	switch {
	case n != nil:
		return n
	case offer.LimitPrice != o.Price:
		return rule.Counted(tx.TermsDiffer, "price", offer.LimitPrice, o.Price)
	case offer.Quantity != o.Tonnes:
		return rule.Counted(tx.TermsDiffer, "tonnes", offer.Quantity, o.Tonnes)
	}
	if offer.Answers != 0 && !withdrawAnswered(x, &offer) {
		return rule.About(tx.OrderNotOpen, orderNumber(offer.Answers))
	}
	r.Side = offer.Side.Opposite()
	trades := []tx.TradeRecord{tradeBetween(&r, &offer, r.Quantity)}
	return tradeAtOnce(x, c, &r, trades, []storedOrder{{offerCell, offer}})
}

// standingOffer is an open offer that the order r may answer or accept. An acceptance has no side yet.
func standingOffer(x *rule.Tx, number int64, r *tx.OrderRecord) (*rule.Cell, tx.OrderRecord, *tx.Rejection) {
	c, offer, n := standingOrder(x, number, tx.BlockTrade, r.Instrument)
	if n != nil {
		return c, offer, n
	}
	switch to := addressee(x, &offer); {
	case offer.Side == r.Side:
		n = rule.About(tx.OrderWrongSide, orderNumber(number))
	case offer.Party == r.Party:
		n = rule.About(tx.SameParty, orderNumber(number))
	case to != "" && to != r.Party:
		n = rule.About(tx.NotAddressed, orderNumber(number))
	case !mayFill(x, &offer):
		n = rule.About(tx.OrderNotOpen, orderNumber(number))
	}
	return c, offer, n
}

// addressee is the only party that may accept an offer; "" for a public one. A counter-offer's record does not name
// it, because its owner can read that record and must not learn who made a public offer.
func addressee(x *rule.Tx, offer *tx.OrderRecord) string {
	if offer.Answers == 0 {
		return offer.To
	}
	_, answered := orderOfDay(x, offer.Day, offer.Answers)
	return answered.Party
}

// withdrawAnswered withdraws the asking party's offer that a counter-offer answers, so that its units or money can
// cover the next step. It reports whether there was an open one. A later refusal rolls it back.
func withdrawAnswered(x *rule.Tx, counter *tx.OrderRecord) bool {
	if counter.Answers == 0 {
		return false
	}
	c, own := orderOfDay(x, counter.Day, counter.Answers)
	if own.State != tx.OrderOpen {
		return false
	}
	release(x, c, &own, tx.OrderWithdrawn)
	return true
}
