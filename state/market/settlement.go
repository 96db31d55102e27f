package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeSettlement byte = 0x1d
	rangeCursor     byte = 0x40
)

var settlementRecords = []rule.Record{
	{Range: rangeSettlement, Name: "settlement", Key: "day", Message: rule.A[tx.DaySettlement]},
	{Range: rangeCursor, Name: "settlement in progress", Numbers: "day trades orders tonnes fen exceptions"},
}

func settlement(x *rule.Tx, day tx.Day) (*rule.Cell, tx.DaySettlement) {
	var d tx.DaySettlement
	c := x.At(rule.DayKey(x.Key(), rangeSettlement, day))
	if c.Exists() {
		rule.Decode(c.Value, &d)
	}
	return c, d
}

// In version 2, one block settles at most so many trades of a clock day, and looks at so many of its order numbers.
const (
	tradesPerPart = 1000
	ordersPerPart = 4000
)

// cursor is how far the settlement of a day has come. Its day is 0 once it is complete.
type cursor struct {
	day                                        tx.Day
	trades, orders, tonnes, amount, exceptions int64
}

func cursorOf(x *rule.Tx) (c cursor) {
	var day int64
	rule.Numbers(x.At(append(x.Key(), rangeCursor)).Value, &day, &c.trades, &c.orders, &c.tonnes, &c.amount, &c.exceptions)
	c.day = tx.Day(day)
	return c
}

func setCursor(x *rule.Tx, c *cursor) {
	value := rule.AppendNumbers(nil, int64(c.day), c.trades, c.orders, c.tonnes, c.amount, c.exceptions)
	x.Set(x.At(append(x.Key(), rangeCursor)), value)
}

// settling reports whether a day has closed and is not fully settled.
func settling(x *rule.Tx) bool { return x.Facts.OpenDay == 0 && cursorOf(x).day != 0 }

// settle settles a day that the exchange closed, all at once, before version 3.
func settle(x *rule.Tx, day tx.Day) {
	c := cursor{day: day}
	c.advance(x, x.Facts.Trades, x.Facts.Orders)
	c.finish(x, currentTotals(x))
}

// settlePart settles the next part of a clock day in version 2, and reports whether it was the last.
func settlePart(x *rule.Tx) (last bool) {
	c := cursorOf(x)
	if last = c.advance(x, tradesPerPart, ordersPerPart); last {
		c.finish(x, currentTotals(x))
		publish(x, tx.MarketEvent{Kind: tx.FeedPhase, Day: c.day, Phase: tx.PhaseSettled})
		c = cursor{}
	}
	setCursor(x, &c)
	return last
}

// advance delivers trades one by one in the order of recording, units against money (Settlement Rules: gross, trade
// by trade, delivery versus payment). After the last trade, open orders lapse. It reports whether all is done.
func (c *cursor) advance(x *rule.Tx, trades, orders int64) bool {
	for end := min(x.Facts.Trades, c.trades+trades); c.trades < end; {
		c.trades++
		cell, t := tradeOfDay(x, c.day, c.trades)
		c.tonnes, c.amount = c.tonnes+int64(t.Tonnes), c.amount+int64(t.Amount)
		if t.State = tx.TradeSettled; !deliver(x, &t) {
			t.State, t.BuyFee, t.SellFee = tx.TradeException, 0, 0
			c.exceptions++
		}
		countSold(x, sellerOf(&t), t.Instrument, -t.Tonnes)
		collectFees(x, &t)
		x.SetMessage(cell, &t)
		reportSettlement(x, &t)
		if book.IsCCER(x, t.Instrument) {
			countCCERSettled(x, &t)
		}
	}
	if c.trades < x.Facts.Trades {
		return false
	}
	for end := min(x.Facts.Orders, c.orders+orders); c.orders < end; {
		c.orders++
		if cell, r := orderOfDay(x, c.day, c.orders); r.State == tx.OrderOpen {
			release(x, cell, &r, tx.OrderLapsed)
		}
	}
	return c.orders == x.Facts.Orders
}

// dayTotals are the balances that a reconciliation compares: all money, and the tradable units of each instrument.
type dayTotals struct {
	money    int64
	tradable []int64
}

func currentTotals(x *rule.Tx) dayTotals {
	_, m := book.MoneySupplyOf(x)
	t := dayTotals{money: m.BroughtForward + m.Deposited - m.Withdrawn}
	for i := range x.Chain.Instruments {
		_, s := book.SupplyOf(x, x.Chain.Instruments[i].Code)
		t.tradable = append(t.tradable, s.Tradable)
	}
	return t
}

// finish writes the day's settlement, and has the block leave a state root.
func (c *cursor) finish(x *rule.Tx, totals dayTotals) {
	d := tx.DaySettlement{
		Day: c.day, Trades: c.trades, Tonnes: tx.Tonnes(c.tonnes), Amount: tx.Fen(c.amount), Exceptions: c.exceptions,
		Money: tx.Fen(totals.money),
	}
	for i, tonnes := range totals.tradable {
		d.Tradable = append(d.Tradable, tx.InstrumentTotal{Instrument: x.Chain.Instruments[i].Code, Tonnes: tx.Tonnes(tonnes)})
	}
	separateCCER(x, &d)
	cell, _ := settlement(x, c.day)
	x.SetMessage(cell, &d)
	x.Closed = c.day
}

// deliver moves a trade's units and money, both or neither. Both sides' claims
// on each other end in either case. Only a trade from before version 4 can fail.
func deliver(x *rule.Tx, t *tx.TradeRecord) bool {
	if t.Auction {
		return deliverAuctioned(x, t)
	}
	_, units := book.HoldingOf(x, t.Sell.Party, t.Instrument)
	if units.Of[book.Locked] < t.Tonnes {
		locks.Refill(x, t.Sell.Party, t.Instrument)
		_, units = book.HoldingOf(x, t.Sell.Party, t.Instrument)
	}
	buyer, seller := book.MoneyOf(x, t.Buy.Party), book.MoneyOf(x, t.Sell.Party)
	delivered := units.Of[book.Locked] >= t.Tonnes && buyer.Balance >= t.Amount+t.BuyFee
	buyer.Locked -= t.Amount + t.BuyFee
	seller.Proceeds -= t.Amount - t.SellFee
	if delivered {
		buyer.Balance -= t.Amount
		seller.Balance += t.Amount
		book.Change(x, t.Sell.Party, t.Instrument, book.Locked, -t.Tonnes)
		book.Change(x, t.Buy.Party, t.Instrument, book.TradingAvailable, t.Tonnes)
		if !book.IsCCER(x, t.Instrument) {
			book.AddSales(x, t.Day.Year(), t.Sell.Party, t.Instrument, t.Tonnes, 0)
			book.AddSales(x, t.Day.Year(), t.Buy.Party, t.Instrument, 0, t.Tonnes)
		}
	} else {
		locks.Unlock(x, t.Sell.Party, t.Instrument, t.Tonnes)
	}
	book.SetMoney(x, buyer)
	book.SetMoney(x, seller)
	return delivered
}
