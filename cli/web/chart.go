package web

import (
	"fmt"
	"strings"
	"time"

	"carbonledger/tx"
)

// chart has a candle and a bar of volume for each day, in pixels.
type chart struct {
	Class         string
	Width, Height int
	Edge          int // where the grid ends and the prices stand
	Grid          []mark
	// Dates label the horizontal axis.
	Dates   []mark
	Candles []candle
	// Title says in words what the picture shows.
	Title string
}

type mark struct {
	At   int
	Text string
}

// candle is hollow where the price rose.
type candle struct {
	Class                     string
	X, Middle, Wide           int
	High, Top, Tall, Low, End int
	VolumeTop, VolumeTall     int
	Text                      string
}

// Sizes in pixels.
const (
	minPitch       = 4
	priceAxisWidth = 48
	dateAxisHeight = 24
	dateWidth      = 72
	dateSpacing    = 110
)

// AxisTop is where the volume bars end and the date axis begins.
func (c *chart) AxisTop() int { return c.Height - dateAxisHeight }

// newChart draws the days that had a price, by week if they are too many. It leaves room for at least fewest candles.
func newChart(l language, class string, width, height, fewest int, days []tx.Bulletin) *chart {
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
	if len(shown)*minPitch > width-priceAxisWidth {
		shown = byWeek(shown)
	}
	low, high, volume := shown[0].Composite.Low, shown[0].Composite.High, tx.Tonnes(1)
	for i := range shown {
		q := &shown[i].Composite
		low, high, volume = min(low, q.Low), max(high, q.High), max(volume, tonnesOf(q))
	}
	step := tx.Fen(50)
	for (high-low)/step > 6 {
		step *= 2
	}
	low, high = low/step*step, (high+step-1)/step*step
	if low == high {
		high += step
	}
	c := &chart{Class: class, Width: width, Height: height + dateAxisHeight, Edge: width - priceAxisWidth}
	bottom := height * 3 / 4
	y := func(f tx.Fen) int { return 12 + int((high-f)*tx.Fen(bottom-12)/(high-low)) }
	for f := low; f <= high; f += step {
		c.Grid = append(c.Grid, mark{y(f), f.String()})
	}
	slots := max(fewest, len(shown))
	for i := range shown {
		q := &shown[i].Composite
		one := candle{Class: "up", X: i * c.Edge / slots, Wide: max(2, c.Edge/slots*2/3), High: y(q.High), Low: y(q.Low), Top: y(max(q.Open, q.Close)), End: y(min(q.Open, q.Close))}
		if q.Close < q.Open {
			one.Class = "dn"
		}
		one.Middle, one.Tall = one.X+one.Wide/2, max(1, one.End-one.Top)
		one.VolumeTall = max(1, int(tonnesOf(q)*tx.Tonnes(height-bottom-12)/volume))
		one.VolumeTop = height - one.VolumeTall
		one.Text = fmt.Sprintf("%s  %s", shown[i].Day, q.Close)
		c.Candles = append(c.Candles, one)
		if (i == 0 || one.X >= c.Dates[len(c.Dates)-1].At+dateSpacing) && one.X+dateWidth <= width {
			c.Dates = append(c.Dates, mark{one.X, shown[i].Day.String()})
		}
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
