package candles

import (
	"testing"

	"carbonledger/tx"
)

func TestCandlesStayInsideTheGrid(t *testing.T) {
	for _, count := range []tx.Fen{1, 20, 77} {
		c := &Chart{Width: 358, Height: 180, Fewest: 1}
		for i := range count {
			c.Periods = append(c.Periods, Period{Label: "01-02", Open: 7000, High: 7000 + 90*i, Low: 7000 - i, Close: 7000 + i})
		}
		p := c.plot()
		for _, one := range p.Candles {
			if one.X+one.Wide > c.Edge() || one.High < p.Grid[len(p.Grid)-1].At || one.Low > p.Grid[0].At {
				t.Errorf("%d periods: %+v is outside %v", count, one, p.Grid)
			}
		}
	}
}
