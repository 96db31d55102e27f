package market

import (
	"iter"

	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// An outside exchange can match and settle trades of CCER, and only record them here. From venuesSince on, they obey
// the same hours, suspensions and totals as the book, and raise the same alerts.

const rangeOutside byte = 0xd6

var outsideRecords = []rule.Record{{
	Range: rangeOutside, Name: "outside CCER trade, by the book's trades before it and its own number", Key: "day number number",
	Message: rule.A[tx.RecordCCERTrade],
}}

// AdmitOutsideTrade refuses a trade of CCER while its market does not trade, and otherwise keeps it for alerts.
func AdmitOutsideTrade(x *rule.Tx, o *tx.RecordCCERTrade) *tx.Rejection {
	if x.Version < venuesSince {
		return nil
	}
	today := x.Today()
	if !x.Chain.BusinessDay(today) {
		return rule.About(tx.NotBusinessDay, today.String())
	}
	if n := tradableOn(x, today, o.Method, o.Batch); n != nil {
		return n
	}
	if today == x.Facts.LastDay && tradingDay(x) == 0 && runsCCERBook(x, today) { // it closed while this market was shut
		return dayNotOpen(x, ccerMarket)
	}
	// The money of an outside trade is not at the bank, so only the book's own totals count.
	if day := ccerMarket.unreconciled(x); day != 0 {
		if _, d := settlement(x, day); d.Ccer.GetMustReconcile() {
			return dayNotOpen(x, ccerMarket)
		}
	}
	var before int64
	if today == x.Facts.LastDay {
		before = x.Facts.Trades
	}
	_, all := product.Bulletin(x, today, "")
	x.SetMessage(x.Fresh(rule.AppendNumbers(rule.DayKey(x.Key(), rangeOutside, today), before, all.Trades)), o)
	return nil
}

// watchedTrades yields a day's trades in order, with the outside ones. Those have no number.
func (d Data) watchedTrades(day tx.Day) iter.Seq[*tx.TradeRecord] {
	return func(yield func(*tx.TradeRecord) bool) {
		prefix := rule.DayKey(nil, rangeOutside, day)
		next, stop := iter.Pull(d.trades(day, 0))
		defer stop()
		booked, more := next()
		for key, value := range d.Scan(prefix, prefix) {
			for ; more && booked.Number <= rule.Number(key[:8]); booked, more = next() {
				if !yield(booked) {
					return
				}
			}
			var o tx.RecordCCERTrade
			rule.Decode(value, &o)
			if !yield(&tx.TradeRecord{
				Day: day, Kind: o.Method, Instrument: o.Batch, Price: o.Price, Tonnes: o.Tonnes,
				Buy: tx.OrderName{Party: o.Buyer}, Sell: tx.OrderName{Party: o.Seller},
			}) {
				return
			}
		}
		for more && yield(booked) {
			booked, more = next()
		}
	}
}
