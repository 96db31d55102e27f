package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var marketRules = []*rule.Rule{
	{
		Operation: "OpenDay", Chinese: "开市", English: "opening of a trading day",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "open the trading day {Day}",
		SaysChinese: "{Day}开市",
		Source:      "exchange's trading rules: calendar; Settlement Rules: reconciliation",
		Promise: "Opens trading on the ledger's current day. A business day opens only once, and only after the previous " +
			"trading day is reconciled without a difference.",
		Reasons: []tx.Reason{
			tx.WrongEngine, tx.DayOpen, tx.NotLedgerDay, tx.NotBusinessDay, tx.DayAlreadyClosed, tx.DayNotReconciled,
		},
		Run: rule.By((*tx.Operation).GetOpenDay, openDay),
	},
	{
		Operation: "CloseDay", Chinese: "闭市", English: "close of a trading day",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "close the trading day {Day}, and settle its trades",
		SaysChinese: "{Day}闭市，并结算当日成交",
		Source:      "exchange's trading rules: closing price; Settlement Rules: delivery versus payment after the close",
		Promise: "Computes each closing price as the volume-weighted mean of the day's listed trades. Settles the trades in the " +
			"order in which they were recorded, delivery versus payment. A trade from before version 4 that lacks units or money " +
			"becomes a settlement exception. Open orders lapse, and their units and money are unlocked. From version 3 on, the " +
			"settlement of a large day continues in the following blocks.",
		Reasons: []tx.Reason{
			tx.WrongEngine, tx.DayNotOpen,
		},
		Run: rule.By((*tx.Operation).GetCloseDay, closeDay),
	},
}

const (
	parameterWeights   = "composite.weights"
	parameterReference = "price.reference." // + instrument
)

var marketParameters = []*rule.Parameter{
	{Name: parameterWeights, Exchange: true, Values: rule.Weights,
		Means:  "the weight of each instrument in the composite price; equal weights if unset",
		Source: "the exchange: its weights are not public"},
	{Name: parameterReference + "INSTRUMENT", Exchange: true, Of: (*rule.Chain).HasInstrument, Values: rule.APrice,
		Means:  "the price that serves as the previous close of INSTRUMENT until it is first traded, in yuan a tonne",
		Source: rule.TradingRules},
}

// composite is the code under which the exchange quotes all vintages together.
const composite = "COMCEA"

const (
	rangeClose      byte = 0x0e
	rangeMarket     byte = 0x0f
	rangeBulletin   byte = 0x10
	rangeYearTotals byte = 0x11
	rangeYearTrader byte = 0x12
	rangeVolume     byte = 0x39
)

var marketRecords = []rule.Record{
	{Range: rangeClose, Name: "last close", Key: "instrument", Numbers: "fen"},
	{Range: rangeMarket, Name: "market", Numbers: "tonnes fen"},
	{Range: rangeBulletin, Name: "bulletin", Key: "day", Message: rule.A[tx.Bulletin]}, // of a day that was opened
	{Range: rangeYearTotals, Name: "year totals", Key: "year", Message: rule.A[tx.YearTotals]},
	{Range: rangeYearTrader, Name: "trader of a year", Key: "year party", Numbers: "sides"}, // 1: bought, 2: sold, 3: both
	{Range: rangeVolume, Name: "volume", Key: "year quarter instrument", Message: rule.A[tx.Volume]},
}

// Total is what was traded since the market's start.
type Total struct {
	Tonnes tx.Tonnes
	Amount tx.Fen
}

func Turnover(x *rule.Tx) Total {
	var tonnes, amount int64
	rule.Numbers(x.At([]byte{rangeMarket}).Value, &tonnes, &amount)
	return Total{tx.Tonnes(tonnes), tx.Fen(amount)}
}

func setTurnover(x *rule.Tx, t Total) {
	x.Set(x.At([]byte{rangeMarket}), rule.AppendNumbers(nil, int64(t.Tonnes), int64(t.Amount)))
}

func closeOf(x *rule.Tx, instrument string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeClose, instrument))
}

// PreviousClose is the price that a day's limits start from: the last close,
// else the reference price that the exchange set, else the one of genesis.
// 0 says that there is none.
func PreviousClose(x *rule.Tx, i *tx.Instrument, day tx.Day) tx.Fen {
	if c := closeOf(x, i.Code); c.Exists() {
		return tx.Fen(c.Number())
	}
	if s := x.Parameter(parameterReference+i.Code, day); s != "" {
		price, ok := rule.ParsePrice(s)
		if !ok {
			panic("state: the reference price of " + i.Code + " is none")
		}
		return price
	}
	return i.ReferencePrice
}

// Prices of decoding one quote of a bulletin, and of parsing one weight of the composite.
const priceQuote, priceWeight meter.Work = 650, 600

func bulletin(x *rule.Tx, day tx.Day) (*rule.Cell, tx.Bulletin) {
	var b tx.Bulletin
	c := x.At(rule.DayKey(x.Key(), rangeBulletin, day))
	if c.Exists() {
		rule.Decode(c.Value, &b)
	}
	x.Meter.Add(priceQuote * meter.Work(len(b.Instruments)))
	return c, b
}

func yearTotals(x *rule.Tx, year tx.Year) (*rule.Cell, tx.YearTotals) {
	t := tx.YearTotals{Year: year}
	c := x.At(rule.YearKey(x.Key(), rangeYearTotals, year))
	if c.Exists() {
		rule.Decode(c.Value, &t)
	}
	return c, t
}

// openDay begins trading. A day is opened once, and days only go up.
func openDay(x *rule.Tx, o *tx.OpenDay) *tx.Rejection {
	switch {
	case clockDay(x, o.Day):
		return rule.About(tx.WrongEngine, parameterEngineDay)
	case x.Facts.OpenDay != 0:
		return rule.About(tx.DayOpen, x.Facts.OpenDay.String())
	case o.Day != x.Facts.Day():
		return rule.Counted(tx.NotLedgerDay, o.Day.String(), x.Facts.Day(), o.Day)
	case !x.Chain.BusinessDay(o.Day):
		return rule.About(tx.NotBusinessDay, o.Day.String())
	case o.Day <= x.Facts.LastDay:
		return rule.About(tx.DayAlreadyClosed, o.Day.String())
	}
	if day := allowanceMarket.unreconciled(x); day != 0 {
		return rule.About(tx.DayNotReconciled, day.String())
	}
	// Past this point the day is open.
	beginDay(x, o.Day)
	return nil
}

// beginDay opens a day and starts its bulletin.
func beginDay(x *rule.Tx, day tx.Day) {
	markAdopted(x)
	shutUnreconciled(x)
	x.Facts.Orders, x.Facts.Trades, x.Facts.Ordered = 0, 0, 0
	all := Turnover(x)
	totalsCell, totals := yearTotals(x, day.Year())
	b := tx.Bulletin{
		Day: day, YearTonnes: totals.ListedTonnes + totals.BlockTonnes + totals.BiddingTonnes,
		YearAmount:       totals.ListedAmount + totals.BlockAmount + totals.BiddingAmount,
		CumulativeTonnes: all.Tonnes, CumulativeAmount: all.Amount,
	}
	for i := range x.Chain.Instruments {
		if x.Chain.Instruments[i].From > day {
			continue
		}
		p := PreviousClose(x, &x.Chain.Instruments[i], day)
		b.Instruments = append(b.Instruments, tx.Quote{Instrument: x.Chain.Instruments[i].Code, Close: p, PreviousClose: p})
	}
	price := compositeOf(x, &b)
	b.Composite = tx.Quote{Instrument: composite, Close: price, PreviousClose: price}
	x.SetMessage(x.At(rule.DayKey(x.Key(), rangeBulletin, day)), &b)
	totals.TradingDays++
	totals.CumulativeTonnes, totals.CumulativeAmount = all.Tonnes, all.Amount
	x.SetMessage(totalsCell, &totals)
	x.Facts.OpenDay, x.Facts.LastDay = day, day
}

// closeDay ends trading, computes closes and settles the day.
func closeDay(x *rule.Tx, o *tx.CloseDay) *tx.Rejection {
	if clockDay(x, o.Day) {
		return rule.About(tx.WrongEngine, parameterEngineDay)
	}
	if tradingDay(x) == 0 || o.Day != x.Facts.OpenDay {
		return rule.About(tx.DayNotOpen, o.Day.String())
	}
	// Past this point the day is closed.
	if x.Version >= backlog.Since {
		closeInParts(x)
	} else {
		closeByExchange(x)
		settle(x, o.Day)
	}
	return nil
}

func closeByExchange(x *rule.Tx) {
	c, b := bulletin(x, x.Facts.OpenDay)
	fixCloses(x, &b)
	x.SetMessage(c, &b)
	bookVolumes(x, &b)
	x.Facts.OpenDay = 0
}

// fixCloses completes a day's bulletin. An instrument's close is the volume-weighted mean of the day's listed
// trades, half up to a fen, or the previous close where there were none.
func fixCloses(x *rule.Tx, b *tx.Bulletin) {
	for i := range b.Instruments {
		q := &b.Instruments[i]
		q.Close = q.PreviousClose
		if q.ListedTonnes > 0 {
			q.Close = tx.Fen(HalfUp(int64(q.ListedAmount), int64(q.ListedTonnes)))
		}
		if q.Trades > 0 || closeOf(x, q.Instrument).Exists() {
			x.SetNumber(closeOf(x, q.Instrument), int64(q.Close))
		}
	}
	b.Composite.Close = compositeOf(x, b)
	b.Closed = true
}

// bookVolumes adds a closed day to the published statistics of its quarter and year.
func bookVolumes(x *rule.Tx, b *tx.Bulletin) {
	year, quarter := b.Day.Year(), int64(b.Day/100%100+2)/3
	for i := range b.Instruments {
		q := &b.Instruments[i]
		if q.Trades == 0 {
			continue
		}
		c, v := volume(x, year, quarter, q.Instrument)
		v.Trades += q.Trades
		v.ListedTonnes, v.ListedAmount = v.ListedTonnes+q.ListedTonnes, v.ListedAmount+q.ListedAmount
		v.BlockTonnes, v.BlockAmount = v.BlockTonnes+q.BlockTonnes, v.BlockAmount+q.BlockAmount
		v.BiddingTonnes, v.BiddingAmount = v.BiddingTonnes+q.BiddingTonnes, v.BiddingAmount+q.BiddingAmount
		x.SetMessage(c, &v)
	}
	c, totals := yearTotals(x, year)
	orders := x.Facts.Orders - ccerDayOf(x, b.Day).orders
	totals.Orders, totals.OrderedTonnes = totals.Orders+orders, book.Capped(totals.OrderedTonnes, tx.Tonnes(x.Facts.Ordered))
	x.SetMessage(c, &totals)
}

func volume(x *rule.Tx, year tx.Year, quarter int64, instrument string) (*rule.Cell, tx.Volume) {
	v := tx.Volume{Year: year, Quarter: quarter, Instrument: instrument}
	c := x.At(append(rule.AppendNumbers(rule.YearKey(x.Key(), rangeVolume, year), quarter), instrument...))
	if c.Exists() {
		rule.Decode(c.Value, &v)
	}
	return c, v
}

// HalfUp is n/d rounded half up, for n ≥ 0 and d > 0.
func HalfUp(n, d int64) int64 {
	q, r := n/d, n%d
	if r >= d-r {
		q++
	}
	return q
}

// compositeOf is Σ weight × close ÷ Σ weight over the instruments that have a
// price, half up to a fen; while a day is open, close is the last listed price.
// Rounding keeps the order of prices, so the greatest of rounded prices is the
// rounded greatest. 0 says that no instrument has a price.
func compositeOf(x *rule.Tx, b *tx.Bulletin) tx.Fen {
	weights := map[string]int64{}
	value := x.Parameter(parameterWeights, b.Day)
	if value != "" {
		var ok bool
		if weights, ok = x.Chain.ParseWeights(value); !ok {
			panic("state: the composite's weights do not parse: " + value)
		}
	}
	x.Meter.Add(priceWeight * meter.Work(len(weights)))
	var sum, all int64
	for i := range b.Instruments {
		q := &b.Instruments[i]
		if q.Close == 0 {
			continue
		}
		weight := weights[q.Instrument]
		if value == "" {
			weight = 1
		}
		sum, all = sum+weight*int64(q.Close), all+weight
	}
	if all == 0 {
		return 0
	}
	return tx.Fen(HalfUp(sum, all))
}

// bookTrade enters a trade into the day's bulletin and the year's totals. Its rule
// has checked that the sums stay within 63 bits.
func bookTrade(x *rule.Tx, t *tx.TradeRecord) {
	amount := t.Amount
	c, b := bulletin(x, x.Facts.OpenDay)
	listed := t.Kind == tx.Listed
	for i := range b.Instruments {
		if q := &b.Instruments[i]; q.Instrument == t.Instrument {
			count(q, t)
			if listed {
				price(q, t.Price)
			}
		}
	}
	count(&b.Composite, t)
	if listed {
		price(&b.Composite, compositeOf(x, &b))
	}
	all := Turnover(x)
	all.Tonnes, all.Amount = all.Tonnes+t.Tonnes, all.Amount+amount
	setTurnover(x, all)
	b.YearTonnes, b.YearAmount = b.YearTonnes+t.Tonnes, b.YearAmount+amount
	b.CumulativeTonnes, b.CumulativeAmount = all.Tonnes, all.Amount
	x.SetMessage(c, &b)

	totalsCell, totals := yearTotals(x, b.Day.Year())
	totals.Trades++
	switch t.Kind {
	case tx.Listed:
		totals.ListedTonnes, totals.ListedAmount = totals.ListedTonnes+t.Tonnes, totals.ListedAmount+amount
	case tx.BlockTrade:
		totals.BlockTonnes, totals.BlockAmount = totals.BlockTonnes+t.Tonnes, totals.BlockAmount+amount
	case tx.Bidding:
		totals.BiddingTonnes, totals.BiddingAmount = totals.BiddingTonnes+t.Tonnes, totals.BiddingAmount+amount
	}
	countTrader(x, &totals, t.Buy.Party, 1, &totals.Buyers)
	countTrader(x, &totals, t.Sell.Party, 2, &totals.Sellers)
	totals.CumulativeTonnes, totals.CumulativeAmount = all.Tonnes, all.Amount
	x.SetMessage(totalsCell, &totals)
}

// countTrader counts a party once a year, and once for the side on which it trades.
func countTrader(x *rule.Tx, totals *tx.YearTotals, party string, side int64, ofSide *int64) {
	c := sidesOf(x, totals.Year, party)
	sides := c.Number()
	if sides == 0 {
		totals.PartiesTrading++
	}
	if sides&side == 0 {
		*ofSide++
		x.SetNumber(c, sides|side)
	}
}

// sidesOf is 1 where a party bought in a year, 2 where it sold, 3 for both.
func sidesOf(x *rule.Tx, year tx.Year, party string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), rangeYearTrader, year, party))
}

// count adds a trade's volume to a quote.
func count(q *tx.Quote, t *tx.TradeRecord) {
	amount := t.Amount
	q.Trades++
	switch t.Kind {
	case tx.Listed:
		q.ListedTonnes, q.ListedAmount = q.ListedTonnes+t.Tonnes, q.ListedAmount+amount
	case tx.BlockTrade:
		q.BlockTonnes, q.BlockAmount = q.BlockTonnes+t.Tonnes, q.BlockAmount+amount
	case tx.Bidding:
		q.BiddingTonnes, q.BiddingAmount = q.BiddingTonnes+t.Tonnes, q.BiddingAmount+amount
	}
}

// price enters a listed price into a quote.
func price(q *tx.Quote, p tx.Fen) {
	if q.Open == 0 {
		q.Open, q.High, q.Low = p, p, p
	}
	q.High, q.Low, q.Close = max(q.High, p), min(q.Low, p), p
}
