package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// This file has what the CCER book keeps apart from the allowance market's bulletins and totals.

const parameterEngineCCER = parameterEngine + "ccer"

var ccerParameters = []*rule.Parameter{
	{Name: parameterEngineCCER, Since: asset.Since, Default: engineExchange, Values: rule.Words(engineExchange, engineLedger),
		Means: "whether the ledger also matches CCER orders on a clock day (`ledger`); the CCER exchange can always record trades " +
			"matched elsewhere",
		Source: rule.OperatorsChoice},
	{Name: ccerMarket.leastListed, Since: asset.Since, Default: "1", Values: rule.ANumber,
		Means: "minimum size of an order placed in the CCER book, in tonnes", Source: "CCER trading rules, Art. 11"},
	{Name: ccerMarket.leastBlock, Since: asset.Since, Default: "1", Values: rule.ANumber,
		Means: "minimum size of a block offer of CCER, in tonnes", Source: "no size is published"},
}

const (
	rangeCCERDay   byte = 0x9c
	rangeCCERPrice byte = 0x9d
)

var ccerRecords = []rule.Record{
	{Range: rangeCCERDay, Name: "day of the CCER book", Key: "day", Numbers: "orders trades tonnes fen exceptions"},
	{Range: rangeCCERPrice, Name: "last price in the CCER book", Key: "day batch", Numbers: "fen"},
}

// ccerDay is the CCER book's share of a day's orders, and of the trades that settlement has reached.
type ccerDay struct {
	cell   *rule.Cell
	orders int64
	tx.CCERSettlement
}

func ccerDayOf(x *rule.Tx, day tx.Day) ccerDay {
	d := ccerDay{cell: x.At(rule.DayKey(x.Key(), rangeCCERDay, day))}
	rule.Numbers(d.cell.Value, &d.orders, &d.Trades, (*int64)(&d.Tonnes), (*int64)(&d.Amount), &d.Exceptions)
	return d
}

func (d *ccerDay) put(x *rule.Tx) {
	x.Set(d.cell, rule.AppendNumbers(nil, d.orders, d.Trades, int64(d.Tonnes), int64(d.Amount), d.Exceptions))
}

func countCCERSettled(x *rule.Tx, t *tx.TradeRecord) {
	d := ccerDayOf(x, t.Day)
	d.Trades, d.Tonnes, d.Amount = d.Trades+1, d.Tonnes+t.Tonnes, d.Amount+t.Amount
	if t.State == tx.TradeException {
		d.Exceptions++
	}
	d.put(x)
}

// separateCCER moves the CCER book's trades out of the totals that the allowance exchange reconciles.
func separateCCER(x *rule.Tx, s *tx.DaySettlement) {
	if d := ccerDayOf(x, s.Day); d.Trades > 0 {
		s.Trades, s.Tonnes, s.Amount = s.Trades-d.Trades, s.Tonnes-d.Tonnes, s.Amount-d.Amount
		s.Exceptions, s.Ccer = s.Exceptions-d.Exceptions, &d.CCERSettlement
		s.Ccer.MustReconcile = x.Version >= venuesSince
	}
}

func lastCCERPrice(x *rule.Tx, batch string) *rule.Cell {
	return x.At(append(rule.DayKey(x.Key(), rangeCCERPrice, x.Facts.OpenDay), batch...))
}

// bookCCERTrade enters a trade into the voluntary market's statistics.
func bookCCERTrade(x *rule.Tx, t *tx.TradeRecord) {
	countUnquoted(x, t.Tonnes, t.Amount)
	if t.Kind == tx.Listed {
		x.SetNumber(lastCCERPrice(x, t.Instrument), int64(t.Price))
	}
	product.RecordTrade(x, &tx.RecordCCERTrade{
		Batch: t.Instrument, Seller: t.Sell.Party, Buyer: t.Buy.Party, Tonnes: t.Tonnes, Price: t.Price, Method: t.Kind,
	})
}

// checkCCERSide refuses a party that may not trade a product on this side now.
func checkCCERSide(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	if r.Side == tx.Sell {
		if n := book.CheckNoCompensation(x, r.Party); n != nil {
			return n
		}
	}
	return product.CheckTurn(x, r.Party, r.Instrument, r.Side)
}
