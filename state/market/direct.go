package market

import (
	"cmp"
	"math"
	"strconv"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/product"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A direct order is one that a trader sends to the ledger's own matching. This file has the checks and the
// bookkeeping that all of them share.

const parameterHoldingOver = "holding.over"

var directParameters = []*rule.Parameter{
	{
		Name: parameterHoldingOver, Since: 2, Default: "any", Values: rule.Most,
		Means: "holding limit: tonnes by which a buyer's holding, open buy orders and purchases of the day together may exceed its " +
			"allocation of the instrument; `any` means no limit",
		Source: "the form of the Beijing pilot market's rule 4.5 (2014)",
	},
}

const rangeBuying byte = 0x47

var directRecords = []rule.Record{
	{Range: rangeBuying, Name: "open buy orders and purchases under a holding limit", Key: "day party instrument", Numbers: "tonnes"},
}

// commonReasons are those of checkCommon, in its order.
var commonReasons = []tx.Reason{
	tx.UnknownInstrument, tx.AmountNotPositive, tx.DayNotOpen, tx.WrongEngine, tx.OrderWrongDay, tx.OutsideHours,
	tx.TradingSuspended, tx.NoBasePrice, tx.AccountRestricted,
}

// coverReasons are those of cover, in its order.
var coverReasons = []tx.Reason{
	tx.CompensationOwed, tx.TurnTooSoon, tx.OppositeOrderOpen,
	tx.HoldingLimit, tx.ReceivableOutstanding, tx.AmountOverflow, tx.InsufficientHolding, tx.InsufficientMoney,
}

// directOrder starts the record of an order of the asking party.
func directOrder(x *rule.Tx, kind tx.TradeKind, reference string, day tx.Day, instrument string) tx.OrderRecord {
	id := x.Verified.ID()
	return tx.OrderRecord{
		Party: x.Asker.Id, Reference: reference, OrderId: id[:], Kind: kind, Day: day, Instrument: instrument,
		State: tx.OrderOpen, Direct: true, Keys: signingKeys(x),
	}
}

// signingKeys are the sender's keys that signed an order, or that prepared and approved it.
func signingKeys(x *rule.Tx) (all []tx.PublicKey) {
	if x.Version < selectionSince {
		return nil
	}
	for i := range x.Own {
		all = append(all, x.Own[i].PublicKey())
	}
	return all
}

func positive(tonnes tx.Tonnes, price tx.Fen) *tx.Rejection {
	switch {
	case tonnes <= 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, tonnes)
	case price <= 0:
		return rule.Counted(tx.AmountNotPositive, "price", 0, price)
	}
	return nil
}

// checkCommon checks that the asking party may trade an instrument by this method now.
func checkCommon(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	if n := cmp.Or(asset.CheckKnown(x, r.Instrument), asset.CheckRole(x, r.Instrument)); n != nil {
		return n
	}
	if n := positive(r.Quantity, r.LimitPrice); n != nil {
		return n
	}
	v, engine := venueOf(x, r.Instrument), parameterEngine+hoursOf[r.Kind]
	isCCER := v == ccerMarket
	if isCCER {
		engine = parameterEngineCCER
	}
	switch {
	case v.openDay(x) == 0:
		return dayNotOpen(x, v)
	case isCCER && !clockDay(x, x.Facts.OpenDay):
		return rule.About(tx.WrongEngine, parameterEngineDay)
	case !ledgerRuns(x, engine, x.Facts.OpenDay):
		return rule.About(tx.WrongEngine, engine)
	case r.Day != x.Facts.OpenDay:
		return rule.Counted(tx.OrderWrongDay, r.Reference, x.Facts.OpenDay, r.Day)
	}
	if n := tradable(x, r.Kind, r.Instrument); n != nil {
		return n
	}
	if isCCER && openedAt(x, r.Instrument) == 0 {
		return rule.About(tx.NoBasePrice, r.Instrument)
	}
	if r.Kind == tx.Listed {
		if lowest, highest := band(x, r.Instrument); highest-lowest >= maxBand {
			return rule.About(tx.TradingSuspended, r.Instrument)
		}
	}
	return x.Asker.CheckMayTrade(v.exchange)
}

// unusedReference is the place for a new order's record.
func unusedReference(x *rule.Tx, r *tx.OrderRecord) (*rule.Cell, *tx.Rejection) {
	c, _ := order(x, r.Party, r.Reference)
	if c.Exists() {
		return nil, rule.About(tx.OrderReferenceReused, r.Reference+" of "+r.Party)
	}
	return c, nil
}

// orderNumber names another party's order in a refusal without naming the party.
func orderNumber(n int64) string { return "order " + strconv.FormatInt(n, 10) }

// standingOrder is an order of the open day, if it has this trade method and instrument.
func standingOrder(x *rule.Tx, number int64, kind tx.TradeKind, instrument string) (*rule.Cell, tx.OrderRecord, *tx.Rejection) {
	if number < 1 || number > x.Facts.Orders {
		return nil, tx.OrderRecord{}, rule.About(tx.UnknownOrder, orderNumber(number))
	}
	c, r := orderOfDay(x, x.Facts.OpenDay, number)
	switch {
	case x.Version >= 3 && hiddenFrom(x, &r, x.Asker.Id):
		return nil, tx.OrderRecord{}, rule.About(tx.UnknownOrder, orderNumber(number))
	case r.Kind != kind:
		return c, r, rule.About(tx.OrderWrongKind, orderNumber(number))
	case r.Instrument != instrument:
		return c, r, rule.About(tx.OrderWrongInstrument, orderNumber(number))
	}
	return c, r, nil
}

// hiddenFrom reports whether an order is another party's bid, or an offer between two other parties.
func hiddenFrom(x *rule.Tx, r *tx.OrderRecord, party string) bool {
	to := addressee(x, r)
	return r.Party != party && (r.Kind == tx.Bidding || to != "" && to != party)
}

// cover is an order's last check but for takePlace, and locks its units or money. An order that trades at once passes
// its trades, and locks exactly what they cost.
func cover(x *rule.Tx, r *tx.OrderRecord, trades ...tx.TradeRecord) *tx.Rejection {
	if book.IsCCER(x, r.Instrument) {
		if n := checkCCERSide(x, r); n != nil {
			return n
		}
	} else if r.Side == tx.Buy {
		if n := checkHoldingLimit(x, r); n != nil {
			return n
		}
	} else if book.HasReceivable(x, r.Party) {
		return rule.About(tx.ReceivableOutstanding, r.Party)
	}
	var amount tx.Fen
	if len(trades) == 0 {
		var fits bool
		if amount, fits = tx.Amount(r.Quantity, r.LimitPrice); !fits {
			return rule.About(tx.AmountOverflow, r.Reference+" of "+r.Party)
		}
	} else if n := fitting(x, trades); n != nil {
		return n
	}
	for i := range trades {
		amount += trades[i].Amount
	}
	return lockFor(x, r, amount, trades...)
}

// holdingLimit is the most that a party may hold of an instrument on a day; false where no limit is set.
func holdingLimit(x *rule.Tx, day tx.Day, party, instrument string) (tx.Tonnes, bool) {
	over := x.MostOn(parameterHoldingOver, day)
	if over == math.MaxInt64 || book.IsCCER(x, instrument) {
		return 0, false
	}
	_, a := compliance.AllocationOf(x, party, instrument)
	allocated := a.PreTonnes
	if a.Final {
		allocated = a.FinalTonnes
	}
	allocated = max(0, book.Capped(allocated, max(0, a.Adjusted))+min(0, a.Adjusted))
	return book.Capped(allocated, tx.Tonnes(over)), true
}

func buying(x *rule.Tx, day tx.Day, party, instrument string) *rule.Cell {
	key := append(append(rule.DayKey(x.Key(), rangeBuying, day), party...), 0)
	return x.At(append(key, instrument...))
}

func checkHoldingLimit(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	limit, set := holdingLimit(x, r.Day, r.Party, r.Instrument)
	if !set {
		return nil
	}
	_, h := book.HoldingOf(x, r.Party, r.Instrument)
	used := book.Capped(h.All(), tx.Tonnes(buying(x, r.Day, r.Party, r.Instrument).Number()))
	if left := max(0, limit-used); r.Quantity > left {
		return rule.Counted(tx.HoldingLimit, r.Instrument+" of "+r.Party, left, r.Quantity)
	}
	return nil
}

// countOrdered keeps the sum that the five-day rule or the holding limit needs. Each counted tonne is covered, so it fits.
func countOrdered(x *rule.Tx, r *tx.OrderRecord, tonnes tx.Tonnes) {
	if book.IsCCER(x, r.Instrument) {
		product.CountOrder(x, r, tonnes)
	} else if r.Side == tx.Buy && x.MostOn(parameterHoldingOver, r.Day) != math.MaxInt64 {
		book.Add(x, buying(x, r.Day, r.Party, r.Instrument), int64(tonnes))
	}
}

// leaveMarket takes the unfilled tonnes of an order that has just ended or shrunk out of a clock day's totals.
func leaveMarket(x *rule.Tx, r *tx.OrderRecord, tonnes tx.Tonnes) {
	countOrdered(x, r, -tonnes)
	if !r.Direct {
		return
	}
	switch r.Kind {
	case tx.Listed:
		reduceBook(x, r, tonnes)
	case tx.BlockTrade:
		publishOffer(x, r)
	case tx.Bidding:
		b := bidderOf(x, r.Session, r.Party)
		b.tonnes -= int64(tonnes)
		b.put(x)
	}
}

// tradeBetween is a trade of a new order with a standing one, at the standing order's price.
func tradeBetween(taker, standing *tx.OrderRecord, tonnes tx.Tonnes) tx.TradeRecord {
	buy, sell := taker, standing
	if taker.Side == tx.Sell {
		buy, sell = standing, taker
	}
	return tx.TradeRecord{
		Day: standing.Day, Kind: standing.Kind, Instrument: standing.Instrument, Price: standing.LimitPrice,
		Tonnes: tonnes, State: tx.TradeRecorded,
		Buy:  tx.OrderName{Party: buy.Party, Reference: buy.Reference},
		Sell: tx.OrderName{Party: sell.Party, Reference: sell.Reference},
	}
}

// tradeAtOnce covers a new order and fills it whole: trades[i] takes from standing[i].
func tradeAtOnce(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, trades []tx.TradeRecord, standing []storedOrder) *tx.Rejection {
	if n := checkUnprotected(x, r.Instrument, standing); n != nil {
		return n
	}
	if n := cover(x, r, trades...); n != nil {
		return n
	}
	// Past this point the trades are made.
	r.Filled, r.State = r.Quantity, tx.OrderFilled
	addOrder(x, c, r)
	receipt, left := &x.Orders[len(x.Orders)-1], r.Quantity
	for i := range trades {
		t, taken := &trades[i], &standing[i].order
		addTrade(x, t, taken)
		fill(x, standing[i].cell, taken, t)
		if r.Kind == tx.Listed {
			reduceBook(x, taken, t.Tonnes)
		} else {
			publishOffer(x, taken)
		}
		left -= t.Tonnes
		receipt.Fills = append(receipt.Fills, reportFill(x, r, t, left))
		reportFill(x, taken, t, remaining(taken))
	}
	return nil
}
