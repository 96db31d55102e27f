package state

import (
	"testing"

	"carbonledger/tx"
)

// TestFine checks the fine of the Interim Regulations, Art. 24: a multiple of the month's exact average price times the
// shortfall, rounded half up to a fen.
func TestFine(t *testing.T) {
	const most = 1<<63 - 1
	for _, c := range []struct {
		p     tx.Penalty
		times int64
		want  tx.Fen
	}{
		{tx.Penalty{MonthTonnes: 1, MonthAmount: 10_000, Unsurrendered: 1000}, 5, 50_000_000},
		{tx.Penalty{MonthTonnes: 1, MonthAmount: 10_000, Unsurrendered: 1000}, 10, 100_000_000},
		{tx.Penalty{MonthTonnes: 2, MonthAmount: 1, Unsurrendered: 1}, 5, 3}, // 2.5
		{tx.Penalty{MonthTonnes: 300, MonthAmount: 1, Unsurrendered: 29}, 5, 0},
		{tx.Penalty{MonthTonnes: 300, MonthAmount: 1, Unsurrendered: 30}, 5, 1}, // 0.5
		{tx.Penalty{MonthTonnes: most, MonthAmount: most, Unsurrendered: most / 10}, 10, most / 10 * 10},
		{tx.Penalty{MonthTonnes: 1, MonthAmount: 10_000, Unsurrendered: most}, 5, most},
	} {
		if have := fine(&c.p, c.times); have != c.want {
			t.Errorf("%d × %d ÷ %d × %d: %d, want %d", c.times, c.p.MonthAmount, c.p.MonthTonnes, c.p.Unsurrendered, have, c.want)
		}
	}
}
