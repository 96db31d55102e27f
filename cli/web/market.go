package web

import (
	"context"
	"fmt"
	"time"

	"carbonledger/cli/internal/candles"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/query"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// quoteRow is a line of the table of prices.
type quoteRow struct {
	*tx.Quote
	Change change
	Tonnes tx.Tonnes
	Amount tx.Fen
}

func rowOf(q *tx.Quote) quoteRow { return quoteRow{q, changeOf(q), tonnesOf(q), amountOf(q)} }

// trading is a trading day as the exchange tells it.
type trading struct {
	*tx.Bulletin
	Composite quoteRow
	Vintages  []quoteRow
	Sentence  string
}

func (a *asked) trading(b *tx.Bulletin) *trading {
	t := &trading{Bulletin: b, Composite: rowOf(&b.Composite)}
	for i := range b.Instruments {
		t.Vintages = append(t.Vintages, rowOf(&b.Instruments[i]))
	}
	if b.Closed {
		t.Sentence = a.sentence(t)
	}
	return t
}

// sentence is the day as the exchange publishes it, ready to be copied.
func (a *asked) sentence(t *trading) string {
	q, day := &t.Composite, t.Day
	if a.code == "en" {
		return fmt.Sprintf("National carbon market on %s: open %s, high %s, low %s, close %s yuan per tonne, %s %% from the previous close. Listed trades: %s t for %s yuan. "+
			"Block trades: %s t for %s yuan. Total: %s t for %s yuan; since the market opened, %s t for %s yuan.",
			day, q.Open, q.High, q.Low, q.Close, q.Change.Text, cell(q.ListedTonnes), cell(q.ListedAmount), cell(q.BlockTonnes), cell(q.BlockAmount),
			cell(q.Tonnes), cell(q.Amount), cell(t.CumulativeTonnes), cell(t.CumulativeAmount))
	}
	moved := "与前一日持平"
	if word := map[string]string{"up": "上涨", "dn": "下跌"}[q.Change.Class]; word != "" {
		moved = "较前一日" + word + string([]rune(q.Change.Text)[1:]) + "%"
	}
	return fmt.Sprintf("%d年%d月%d日，全国碳市场综合价格行情为：开盘价%s元/吨，最高价%s元/吨，最低价%s元/吨，收盘价%s元/吨，收盘价%s。"+
		"今日挂牌协议交易成交量%s吨，成交额%s元；大宗协议交易成交量%s吨，成交额%s元。今日全国碳排放配额总成交量%s吨，总成交额%s元。"+
		"截至当日，全国碳市场碳排放配额累计成交量%s吨，累计成交额%s元。",
		day/10000, day/100%100, day%100, q.Open, q.High, q.Low, q.Close, moved, cell(q.ListedTonnes), cell(q.ListedAmount), cell(q.BlockTonnes), cell(q.BlockAmount),
		cell(q.Tonnes), cell(q.Amount), cell(t.CumulativeTonnes), cell(t.CumulativeAmount))
}

// marketPage is the first page: the newest day, and the year.
type marketPage struct {
	Year   tx.Year
	Years  []tx.Year
	Day    *trading
	Charts []*candles.Chart
	Totals *yearTotals
	// Low and High are the year's closes.
	Low, High *tx.Bulletin
	Vintages  []vintage
}

// yearTotals are a year's sums, by every way of trading.
type yearTotals struct{ tx.YearTotals }

func (y *yearTotals) All() tx.Tonnes { return y.ListedTonnes + y.BlockTonnes + y.BiddingTonnes }
func (y *yearTotals) Paid() tx.Fen   { return y.ListedAmount + y.BlockAmount + y.BiddingAmount }

// vintage is what was traded of one in a year.
type vintage struct {
	Instrument string
	Tonnes     tx.Tonnes
	Amount     tx.Fen
	Mean       tx.Fen
}

func (s *Site) market(ctx context.Context, a *asked) (any, error) {
	asked, err := a.year()
	if err != nil {
		return nil, err
	}
	m := &marketPage{}
	for y, now := tx.Year(0), a.Head.Day.Year(); y < 8; y++ {
		out, err := s.Client.GetYearTotals(ctx, &api.GetYearTotalsRequest{Year: now - y})
		if err != nil && !api.IsNotFound(err) {
			return nil, err
		}
		if err != nil || out.Totals.TradingDays == 0 && out.Totals.Trades == 0 {
			if now-y == asked {
				return nil, errNoPage
			}
			if len(m.Years) > 0 {
				break
			}
			continue
		}
		m.Years = append(m.Years, now-y)
		if m.Totals == nil && asked == 0 || now-y == asked {
			m.Year, m.Totals = now-y, &yearTotals{out.Totals}
		}
	}
	if m.Totals == nil {
		if asked != 0 {
			return nil, errNoPage
		}
		return m, nil // nothing has been traded yet
	}
	// The chart shows twelve months: those of a past year, or else those up to today.
	until := min(tx.Day(m.Year)*10000+1231, a.Head.Day)
	from := tx.Instant(time.UnixMilli(int64(until.Next().Start())).UTC().AddDate(-1, 0, 0).UnixMilli()).Day()
	days, err := s.Client.ListBulletins(ctx, &api.ListBulletinsRequest{From: from, To: until, Limit: 500})
	if err != nil {
		return nil, err
	}
	for i := range days.Bulletins {
		b := &days.Bulletins[i]
		if b.Day.Year() != m.Year {
			continue
		}
		if b.Composite.Trades > 0 || b.Closed {
			m.Day = a.trading(b)
		}
		if !b.Closed || b.Composite.Close == 0 {
			continue
		}
		if m.Low == nil || b.Composite.Close < m.Low.Composite.Close {
			m.Low = b
		}
		if m.High == nil || b.Composite.Close > m.High.Composite.Close {
			m.High = b
		}
	}
	for _, c := range []*candles.Chart{newChart(a.language, "wide", 1072, 324, 60, days.Bulletins),
		newChart(a.language, "narrow", 358, 284, 24, days.Bulletins)} {
		if c != nil {
			m.Charts = append(m.Charts, c)
		}
	}
	m.Vintages, err = s.vintages(ctx, m.Year)
	return m, err
}

func (s *Site) vintages(ctx context.Context, year tx.Year) (all []vintage, err error) {
	out, err := s.Client.ListVolumes(ctx, &api.ListVolumesRequest{Year: year})
	if err != nil {
		return nil, err
	}
	at := map[string]int{}
	for i := range out.Volumes {
		v := &out.Volumes[i]
		k, known := at[v.Instrument]
		if !known {
			k = len(all)
			at[v.Instrument], all = k, append(all, vintage{Instrument: v.Instrument})
		}
		all[k].Tonnes += v.ListedTonnes + v.BlockTonnes + v.BiddingTonnes
		all[k].Amount += v.ListedAmount + v.BlockAmount + v.BiddingAmount
	}
	for i := range all {
		all[i].Mean = query.Mean(all[i].Amount, all[i].Tonnes)
	}
	return all, nil
}

// dayPage is one trading day.
type dayPage struct {
	*trading
	Settlement   *tx.DaySettlement
	Before, Next tx.Day
}

func (s *Site) day(ctx context.Context, a *asked) (any, error) {
	day, err := parse.Day(a.get("day"))
	if err != nil {
		return nil, errNoPage
	}
	out, err := s.Client.GetBulletin(ctx, &api.GetBulletinRequest{Day: day})
	if err != nil {
		return nil, err
	}
	d := &dayPage{trading: a.trading(&out.Bulletin)}
	settled, err := s.Client.GetSettlement(ctx, &api.GetSettlementRequest{Day: day})
	if err == nil {
		d.Settlement = &settled.Settlement
	}
	days, err := s.Client.ListBulletins(ctx, &api.ListBulletinsRequest{From: day - 10000, To: day + 10000, Limit: 1000})
	if err != nil {
		return nil, err
	}
	for i := range days.Bulletins {
		if days.Bulletins[i].Day < day {
			d.Before = days.Bulletins[i].Day
		} else if days.Bulletins[i].Day > day && d.Next == 0 {
			d.Next = days.Bulletins[i].Day
		}
	}
	return d, nil
}
