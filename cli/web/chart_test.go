package web

import (
	"testing"

	"carbonledger/tx"
)

func TestNarrowChartMergesWeeks(t *testing.T) {
	var days []tx.Bulletin
	for d, price := tx.Day(2024_12_30), tx.Fen(7000); len(days) < 140; d, price = d.Next(), price+1 { // from a Monday
		days = append(days, tx.Bulletin{Day: d, Composite: tx.Quote{Open: price, Low: price - 5, High: price + 5, Close: price, BlockTonnes: 2}})
	}
	for width, want := range map[int]int{1072: 140, 358: 20} {
		c := newChart(languages[0], "", width, 300, 1, days)
		if len(c.Periods) != want {
			t.Errorf("width %d: %d candles, want %d", width, len(c.Periods), want)
		}
	}
	if q := byWeek(days)[0].Composite; q.Open != 7000 || q.Low != 6995 || q.High != 7011 || q.Close != 7006 || tonnesOf(&q) != 14 {
		t.Errorf("the first week is %+v", q)
	}
}
