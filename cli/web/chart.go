package web

import (
	"strings"
	"time"

	"carbonledger/cli/internal/candles"
	"carbonledger/tx"
)

// newChart draws the days that had a price, by week if they are too many. It leaves room for at least fewest candles.
func newChart(l language, class string, width, height, fewest int, days []tx.Bulletin) *candles.Chart {
	var shown []tx.Bulletin
	for i := range days {
		if days[i].Composite.Open != 0 && days[i].Composite.Low != 0 {
			shown = append(shown, days[i])
		}
	}
	if len(shown) == 0 {
		return nil
	}
	first, last := &shown[0], &shown[len(shown)-1]
	c := &candles.Chart{Class: "chart " + class, Width: width, Height: height, Fewest: fewest}
	if len(shown) > c.Capacity() {
		shown = byWeek(shown)
	}
	for i := range shown {
		q := &shown[i].Composite
		c.Periods = append(c.Periods, candles.Period{Label: shown[i].Day.String(), Open: q.Open, High: q.High, Low: q.Low,
			Close: q.Close, Tonnes: tonnesOf(q)})
	}
	c.Title = strings.NewReplacer("{from}", first.Day.String(), "{to}", last.Day.String(), "{a}", first.Composite.Close.String(), "{b}", last.Composite.Close.String()).Replace(
		l.T("{from} 至 {to} 综合价格走势与成交量：收盘价由 {a} 元/吨到 {b} 元/吨", "Composite price and volume from {from} to {to}: the close went from {a} to {b} yuan per tonne"))
	return c
}

// byWeek merges the composite prices and volumes of each calendar week, under its last trading day.
func byWeek(days []tx.Bulletin) (weeks []tx.Bulletin) {
	var current [2]int
	for _, b := range days {
		year, week := time.Date(int(b.Day.Year()), time.Month(b.Day/100%100), int(b.Day%100), 0, 0, 0, 0, time.UTC).ISOWeek()
		if current != [2]int{year, week} {
			current, weeks = [2]int{year, week}, append(weeks, b)
			continue
		}
		weeks[len(weeks)-1].Day = b.Day
		sum, q := &weeks[len(weeks)-1].Composite, &b.Composite
		sum.High, sum.Low, sum.Close = max(sum.High, q.High), min(sum.Low, q.Low), q.Close
		sum.ListedTonnes += q.ListedTonnes
		sum.BlockTonnes += q.BlockTonnes
		sum.BiddingTonnes += q.BiddingTonnes
	}
	return weeks
}

func tonnesOf(q *tx.Quote) tx.Tonnes { return q.ListedTonnes + q.BlockTonnes + q.BiddingTonnes }

func amountOf(q *tx.Quote) tx.Fen { return q.ListedAmount + q.BlockAmount + q.BiddingAmount }
