package trading

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

func restingSide(v *core.Visit, side tx.Side) string {
	if side == tx.Sell {
		return v.T("卖", "For sale")
	}
	return v.T("买", "Wanted")
}

// orderBook links each price to the order that takes everything up to it.
func orderBook(v *core.Visit, b *tx.Board, own []tx.OrderRecord) *page.Book {
	levels := func(side tx.Side, all []tx.PriceLevel) (rows []page.BookLevel) {
		var depth tx.Tonnes
		for i, level := range all {
			others := max(0, domain.OthersAt(b.Instrument, side, level, own))
			row := page.BookLevel{PriceLevel: level, Name: restingSide(v, side) + v.T(fmt.Sprint(i+1), ""), Own: level.Tonnes - others}
			depth += others
			if others > 0 && v.Is(domain.Holders...) {
				row.Take = page.Link{Text: v.T("以%[2]v%[1]v", "%v at %v", v.Label(side.Opposite()), level.Price),
					Href: v.Link("market", "instrument", b.Instrument, "side", ticketSides[side.Opposite()], "price", level.Price,
						"tonnes", int64(depth))}
			}
			rows = append(rows, row)
		}
		return rows
	}
	return &page.Book{Sell: levels(tx.Sell, b.Sell), Buy: levels(tx.Buy, b.Buy)}
}

// marketClock is the time of day in Beijing.
func marketClock(v *core.Visit, at tx.Instant) string {
	_, clock, _ := strings.Cut(v.Show(at), " ")
	return cmp.Or(clock, page.None)
}

// latestTrades searches only the end of the day's tape, which all instruments share.
func latestTrades(v *core.Visit, instrument string) *page.Table {
	const shown = 10
	t := v.Table(text("最新成交", "Latest trades"), text("时间|价格（元）|数量（吨）|方式", "Time|Price (yuan)|Tonnes|Method"))
	t.Whole, t.Empty = true, v.T("今日最近的成交中没有该品种。", "None among today's recent trades.")
	var trades []tx.TapeTrade
	for _, window := range []uint32{50, 1000} {
		if trades = core.List(v, domain.MarketData(v).ListTape, &marketdata.ListTapeRequest{Day: domain.TradingDay(v), Instrument: instrument, Last: window},
			(*marketdata.ListTapeResponse).GetTrades); len(trades) >= shown {
			break
		}
	}
	for _, trade := range slices.Backward(trades[max(0, len(trades)-shown):]) {
		method := page.Cell{Text: v.Label(trade.Method)}
		if trade.Failed {
			method = v.StateTag(tx.TradeException, page.Bad)
		} else if trade.Auction {
			method.Text = v.T("有偿分配", "Auction")
		}
		t.Row(marketClock(v, trade.Time), trade.Price, trade.Tonnes, method)
	}
	return t
}

func addPricePoint(v *core.Visit, c *page.Chart, label string, price tx.Fen) {
	if c.Series == nil {
		c.Series = make([]page.Series, 1)
	}
	s := &c.Series[0]
	c.Labels, s.Points = append(c.Labels, label), append(s.Points, page.Point{Value: float64(price) / 100, Text: v.Show(price)})
	c.Summary = v.T("%v：从%v到%v", "%v: from %v to %v", c.Title, s.Points[0].Text, price)
}

func priceCharts(v *core.Visit, l marketListing) []page.Block {
	today, daily := &page.Chart{Title: v.T("今日挂牌成交价（元/吨）", "Today's listed prices (yuan/t)")}, dailyPriceChart(v, l)
	for _, c := range core.List(v, domain.MarketData(v).GetCandles, &marketdata.GetCandlesRequest{Instrument: l.Instrument, Day: domain.TradingDay(v), Minutes: 5},
		(*marketdata.GetCandlesResponse).GetCandles) {
		if today.Series == nil {
			addPricePoint(v, today, v.T("开盘", "Open"), c.Open)
		}
		addPricePoint(v, today, strings.TrimSuffix(marketClock(v, c.Start), ":00"), c.Close)
	}
	heading := page.Heading(v.T("价格走势", "Prices"))
	if today.Series == nil && daily.Series == nil {
		return []page.Block{heading, page.Paragraph(v.T("近%v天没有挂牌成交。", "There was no listed trade in the last %v days.", priceChartDays))}
	}
	return []page.Block{heading, today, daily}
}

const priceChartDays = 90

// dailyPriceChart has the closing prices of a vintage, or the average listed prices of a batch.
func dailyPriceChart(v *core.Visit, l marketListing) *page.Chart {
	c, from := &page.Chart{Title: v.T("每日收盘价（元/吨）", "Daily closing prices (yuan/t)")}, v.DaysAgo(priceChartDays)
	add := func(day tx.Day, price tx.Fen) { addPricePoint(v, c, day.String()[len("2006-"):], price) }
	if l.ccer {
		c.Title = v.T("每日挂牌成交均价（元/吨）", "Daily average listed prices (yuan/t)")
		for _, b := range core.List(v, domain.CCERData(v).ListCCERBulletins, &ccerdata.ListCCERBulletinsRequest{From: from, ByBatch: true},
			(*ccerdata.ListCCERBulletinsResponse).GetBulletins) {
			if tonnes := tx.Fen(b.ListedTonnes); b.Batch == l.Instrument && tonnes > 0 && b.Day != v.Head.OpenDay {
				add(b.Day, (b.ListedAmount+tonnes/2)/tonnes)
			}
		}
		return c
	}
	for _, b := range core.List(v, v.Client.ListBulletins, &api.ListBulletinsRequest{From: from, To: v.Head.Day},
		(*api.ListBulletinsResponse).GetBulletins) {
		if q := core.Find(b.Instruments, func(q tx.Quote) bool { return q.Instrument == l.Instrument }); b.Closed && q.Close > 0 {
			add(b.Day, q.Close)
		}
	}
	return c
}
