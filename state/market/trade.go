package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var tradeRules = []*rule.Rule{
	{
		Operation: "RecordTrade", Chinese: "成交登记", English: "registration of a trade",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:   wayout.Final,
		Effects:  effect.RecordTrade,
		Audience: rule.Audience{Parties: "Buy.Party Sell.Party"},
		Source:   "Trial Measures, Art. 23; exchange's trading rules",
		Promise: "Records a trade between two registered orders, at a price within both of their limits. A listed trade has the " +
			"price of the earlier order. Units and money move only at the close. If the buyer pays less than its limit, the " +
			"difference is unlocked. The seller may buy with the proceeds at once.",
		Reasons: []tx.Reason{
			tx.WrongEngine, tx.UnknownInstrument, tx.AmountNotPositive, tx.DayNotOpen, tx.NotLedgerDay, tx.OutsideHours, tx.TradingSuspended, tx.UnknownOrder,
			tx.OrderNotOpen, tx.OrderWrongSide, tx.OrderWrongInstrument, tx.OrderWrongKind, tx.OrderPrice, tx.OrderOverfilled, tx.SameParty,
			tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetRecordTrade, recordTrade),
	},
}

const rangeTrade byte = 0x1c

var tradeRecords = []rule.Record{
	{Range: rangeTrade, Name: "trade", Key: "day number", Message: rule.A[tx.TradeRecord], Parties: tradeParties},
}

func tradeParties(m rule.Message) []string {
	t := m.(*tx.TradeRecord)
	return []string{t.Buy.Party, t.Sell.Party}
}

func tradeOfDay(x *rule.Tx, day tx.Day, number int64) (*rule.Cell, tx.TradeRecord) {
	var t tx.TradeRecord
	c := x.At(rule.NumberKey(x.Key(), rangeTrade, day, number))
	rule.Decode(c.Value, &t)
	return c, t
}

// recordTrade records a matched trade of two registered orders (Trial Measures,
// Art. 23). It is final; units and money change hands at the close.
func recordTrade(x *rule.Tx, o *tx.RecordTrade) *tx.Rejection {
	if n := exchangeMatches(x, o.Kind); n != nil {
		return n
	}
	if _, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if o.Price <= 0 {
		return rule.Counted(tx.AmountNotPositive, "price", 0, o.Price)
	}
	if n := dayRuns(x); n != nil {
		return n
	}
	if n := tradable(x, o.Kind, o.Instrument); n != nil {
		return n
	}
	buyCell, buy := order(x, o.Buy.Party, o.Buy.Reference)
	sellCell, sell := order(x, o.Sell.Party, o.Sell.Reference)
	if !buyCell.Exists() {
		return rule.About(tx.UnknownOrder, orderName(&o.Buy))
	}
	if !sellCell.Exists() {
		return rule.About(tx.UnknownOrder, orderName(&o.Sell))
	}
	if n := checkOrder(x, o, &buy, tx.Buy); n != nil {
		return n
	}
	if n := checkOrder(x, o, &sell, tx.Sell); n != nil {
		return n
	}
	if buy.Party == sell.Party {
		return rule.About(tx.SameParty, buy.Party)
	}
	if first := standing(&buy, &sell); o.Kind == tx.Listed && o.Price != first.LimitPrice {
		return rule.Counted(tx.OrderPrice, first.Reference+" of "+first.Party, first.LimitPrice, o.Price)
	}
	trade := []tx.TradeRecord{{
		Day: x.Facts.OpenDay, Kind: o.Kind, Instrument: o.Instrument, Price: o.Price, Tonnes: o.Tonnes, Buy: o.Buy, Sell: o.Sell, State: tx.TradeRecorded,
	}}
	if n := fitting(x, trade); n != nil {
		return n
	}
	// Past this point the trade cannot fail.
	conclude(x, &trade[0], buyCell, &buy, sellCell, &sell)
	return nil
}

// standing is the order that was registered first: a listed trade has its price (exchange's notice
// of 2021-06-22: the taker accepts the price of the order that it picks).
func standing(a, b *tx.OrderRecord) *tx.OrderRecord {
	if a.Number < b.Number {
		return a
	}
	return b
}

func orderName(o *tx.OrderName) string { return o.Reference + " of " + o.Party }

// checkOrder checks one side's order against the trade, in this order: state,
// side, instrument, method, price, what is left.
func checkOrder(x *rule.Tx, t *tx.RecordTrade, r *tx.OrderRecord, side tx.Side) *tx.Rejection {
	name := r.Reference + " of " + r.Party
	switch {
	case !mayFill(x, r):
		return rule.About(tx.OrderNotOpen, name)
	case r.Side != side:
		return rule.About(tx.OrderWrongSide, name)
	case r.Instrument != t.Instrument:
		return rule.About(tx.OrderWrongInstrument, name)
	case r.Kind != t.Kind, t.Kind == tx.Bidding: // the ledger itself concludes bidding
		return rule.About(tx.OrderWrongKind, name)
	case side == tx.Buy && t.Price > r.LimitPrice, side == tx.Sell && t.Price < r.LimitPrice:
		return rule.Counted(tx.OrderPrice, name, r.LimitPrice, t.Price)
	}
	if left := r.Quantity - r.Filled; t.Tonnes > left {
		return rule.Counted(tx.OrderOverfilled, name, left, t.Tonnes)
	}
	return nil
}

// allTraded is the market's turnover plus what was auctioned: the greatest of all sums of tonnes and of fen.
func allTraded(x *rule.Tx) Total {
	all := Turnover(x)
	_, sold := auctioned(x)
	return Total{all.Tonnes + sold.Tonnes, all.Amount + sold.Amount}
}

// fitting computes the trades' amounts, if they and the market's sums fit into 63 bits.
func fitting(x *rule.Tx, trades []tx.TradeRecord) *tx.Rejection {
	all := allTraded(x)
	for i := range trades {
		t := &trades[i]
		amount, ok := tx.Amount(t.Tonnes, t.Price)
		if !ok || !book.Fits(int64(all.Tonnes), int64(t.Tonnes)) || !book.Fits(int64(all.Amount), int64(amount)) {
			return rule.About(tx.AmountOverflow, t.Instrument)
		}
		t.Amount, all.Tonnes, all.Amount = amount, all.Tonnes+t.Tonnes, all.Amount+amount
	}
	return nil
}

// conclude books a trade of two open orders.
func conclude(x *rule.Tx, t *tx.TradeRecord, buyCell *rule.Cell, buy *tx.OrderRecord, sellCell *rule.Cell, sell *tx.OrderRecord) {
	numberTrade(x, t)
	fill(x, buyCell, buy, t)
	fill(x, sellCell, sell, t)
	refund(x, t, buy)
	creditTrade(x, t, nil)
	reportFill(x, buy, t, remaining(buy))
	reportFill(x, sell, t, remaining(sell))
}

// fill counts traded tonnes against an order.
func fill(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, t *tx.TradeRecord) {
	if r.Filled += t.Tonnes; r.Filled == r.Quantity {
		r.State = tx.OrderFilled
		freePlace(x, r)
	}
	splitFeeLock(x, r, t)
	x.SetMessage(c, r)
}

// refund unlocks what a buyer pays less than the limit at which its money was locked.
func refund(x *rule.Tx, t *tx.TradeRecord, buy *tx.OrderRecord) {
	m := book.MoneyOf(x, buy.Party)
	m.Locked -= tx.Fen(int64(t.Tonnes) * int64(buy.LimitPrice-t.Price))
	book.SetMoney(x, m)
}

// addTrade books a trade that passed fitting, but not the orders that it fills. taken is nil in a session.
func addTrade(x *rule.Tx, t *tx.TradeRecord, taken *tx.OrderRecord) {
	numberTrade(x, t)
	creditTrade(x, t, taken)
}

func numberTrade(x *rule.Tx, t *tx.TradeRecord) {
	setFees(x, t)
	x.Facts.Trades++
	t.Number, t.Time = x.Facts.Trades, clockTime(x)
	x.SetMessage(x.Fresh(rule.NumberKey(x.Key(), rangeTrade, t.Day, t.Number)), t)
}

// creditTrade lets the seller buy with the proceeds at once, and enters the trade into statistics and feed.
func creditTrade(x *rule.Tx, t *tx.TradeRecord, taken *tx.OrderRecord) {
	m := book.MoneyOf(x, t.Sell.Party)
	m.Proceeds += t.Amount - t.SellFee
	book.SetMoney(x, m)
	if !t.Auction { // priceBid has counted a whole auction
		countSold(x, t.Sell.Party, t.Instrument, t.Tonnes)
	}
	switch {
	case t.Auction:
		countUnquoted(x, t.Tonnes, t.Amount)
	case book.IsCCER(x, t.Instrument):
		bookCCERTrade(x, t)
	default:
		bookTrade(x, t)
	}
	if t.Time == 0 {
		return
	}
	e := tradeEvent(tx.FeedTrade, t)
	if taken != nil && t.Kind == tx.Listed && x.Version >= eventsSince {
		e.Order, e.Side = taken.Number, taken.Side.Opposite()
	}
	publish(x, e)
}
