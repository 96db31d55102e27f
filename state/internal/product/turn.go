package product

import (
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeTurn    byte = 0x5c
	rangeOrdered byte = 0x9e
)

// Subject declares the records of this package.
var Subject = rule.Subject{Records: []rule.Record{
	// With an empty batch, the record says that the party has traded CCER.
	{Range: rangeTurn, Name: "last CCER trades", Key: "party batch", Owner: "party", Numbers: "bought sold"},
	{Range: rangeOrdered, Name: "open and filled CCER orders of a day", Key: "day party batch", Numbers: "buy_minus_sell"},
}}

// lastTrades returns the days on which a party last bought and sold a product; 0 for never.
func lastTrades(x *rule.Tx, party, batch string) (c *rule.Cell, bought, sold int64) {
	c = x.At(rule.KeyOf2(x.Key(), rangeTurn, party, batch))
	rule.Numbers(c.Value, &bought, &sold)
	return c, bought, sold
}

// CheckTurn refuses a trade that follows the party's opposite one too closely. It also refuses while the party has an
// open order on the other side, so a resting order can always be filled without another check.
func CheckTurn(x *rule.Tx, party, batch string, side tx.Side) *tx.Rejection {
	_, bought, sold := lastTrades(x, party, batch)
	opposite := tx.Day(sold)
	if side == tx.Sell {
		opposite = tx.Day(bought)
	}
	if opposite != 0 {
		if from := TradingDaysAfter(x, opposite, x.WholeOn(ParameterTurnDays, x.Today())); x.Today() < from {
			return rule.Counted(tx.TurnTooSoon, party, from, x.Today())
		}
	}
	if x.Facts.OpenDay != 0 && signed(side, ordered(x, party, batch).Number()) < 0 {
		return rule.About(tx.OppositeOrderOpen, batch+" of "+party)
	}
	return nil
}

func ordered(x *rule.Tx, party, batch string) *rule.Cell {
	return x.At(append(rule.DayKey(x.Key(), rangeOrdered, x.Facts.OpenDay), party+"\x00"+batch...))
}

func signed(side tx.Side, tonnes int64) int64 {
	if side == tx.Sell {
		return -tonnes
	}
	return tonnes
}

// CountOrder adds the tonnes of a new order of the open day, or subtracts those that an order gives up.
func CountOrder(x *rule.Tx, r *tx.OrderRecord, tonnes tx.Tonnes) {
	c := ordered(x, r.Party, r.Instrument)
	x.SetNumber(c, c.Number()+signed(r.Side, int64(tonnes)))
}

func noteTurn(x *rule.Tx, o *tx.RecordCCERTrade) {
	c, bought, _ := lastTrades(x, o.Seller, o.Batch)
	x.Set(c, rule.AppendNumbers(nil, bought, int64(x.Today())))
	c, _, sold := lastTrades(x, o.Buyer, o.Batch)
	x.Set(c, rule.AppendNumbers(nil, int64(x.Today()), sold))
}

// InheritTurn makes a party's last trades of a product count for its legal successor too.
func InheritTurn(x *rule.Tx, from, to, batch string) {
	if c, bought, sold := lastTrades(x, from, batch); c.Exists() {
		c, ownBought, ownSold := lastTrades(x, to, batch)
		x.Set(c, rule.AppendNumbers(nil, max(bought, ownBought), max(sold, ownSold)))
	}
}

// TradingDaysAfter returns the nth trading day after a day.
func TradingDaysAfter(x *rule.Tx, day tx.Day, n int64) tx.Day {
	for n > 0 {
		x.Meter.Add(meter.CalendarStep)
		if day = day.Next(); x.Chain.BusinessDay(day) {
			n--
		}
	}
	return day
}
