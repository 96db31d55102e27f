package marketdata

import (
	"slices"
	"testing"

	"carbonledger/tx"
)

// tapeView has one day's trades, and counts how many are read.
type tapeView struct {
	View
	trades []tx.TapeTrade
	read   int
}

func (v *tapeView) Tape(_ tx.Day, _ string, after int64, limit int) ([]tx.TapeTrade, bool, error) {
	rest := v.trades[min(int(after), len(v.trades)):]
	v.read += min(limit, len(rest))
	return rest[:min(limit, len(rest))], len(rest) > limit, nil
}

func TestCandlesReadEachTradeOnce(t *testing.T) {
	const day tx.Day = 2025_03_03
	v, c := &tapeView{}, &candleCache{}
	trade := func(at tx.Minute, kind tx.TradeKind, price tx.Fen) {
		v.trades = append(v.trades, tx.TapeTrade{
			Number: int64(len(v.trades) + 1), Time: day.At(at) + 7, Method: kind, Instrument: "CEA23", Price: price, Tonnes: 2,
		})
	}
	check := func(height, wantHeight uint64, want ...tx.Candle) {
		t.Helper()
		got, at, err := c.get(v, height, day, "CEA23", 60*minute)
		if err != nil || at != wantHeight || !slices.Equal(got, want) || v.read != len(v.trades) {
			t.Errorf("at height %d, after reading %d of %d trades: %v, %v", at, v.read, len(v.trades), got, err)
		}
	}
	check(1, 1)
	for range 2500 {
		trade(9*60+30, tx.Listed, 7000)
	}
	first := tx.Candle{Start: day.At(9 * 60), Open: 7000, High: 7000, Low: 7000, Close: 7000, Tonnes: 5000, Amount: 35_000_000, Trades: 2500}
	check(2, 2, first)
	trade(9*60+59, tx.Listed, 6900)
	trade(10*60, tx.BlockTrade, 6000)
	trade(10*60, tx.Listed, 7100)
	first.Low, first.Close, first.Tonnes, first.Amount, first.Trades = 6900, 6900, 5002, 35_013_800, 2501
	second := tx.Candle{Start: day.At(10 * 60), Open: 7100, High: 7100, Low: 7100, Close: 7100, Tonnes: 2, Amount: 14_200, Trades: 1}
	check(3, 3, first, second)
	check(2, 3, first, second) // an older view gets the newer answer, with its height
}

func TestCandleCacheIsBounded(t *testing.T) {
	c := &candleCache{}
	for day := range tx.Day(10) {
		c.keep(day, &dayCandles{last: 1, candles: maxCandles / 4}, maxCandles/4)
	}
	if len(c.days) != 4 || c.days[9] == nil {
		t.Errorf("%d days are kept; the newest is %v", len(c.days), c.days[9])
	}
}
