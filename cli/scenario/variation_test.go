package scenario

import (
	"slices"
	"testing"

	"carbonledger/tx"
)

// With any seed, prices move like a market's and keep the published extremes of 2024.
func TestDailyVariation(t *testing.T) {
	t.Parallel()
	f := year(t, "2024")
	for seed := range uint64(12) {
		p, err := Generate(f, seed, nil)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		composite := &prices{f: f, days: p.Days, own: p.own}
		for _, code := range f.Instruments {
			composite.weights = append(composite.weights, f.Invented.Weights[code])
		}
		var closes []tx.Fen
		for i := range p.Days {
			closes = append(closes, composite.composite(i, p.prices[i].close))
		}
		turns := 0
		for i := 2; i < len(closes); i++ {
			if (closes[i]-closes[i-1])*(closes[i-1]-closes[i-2]) < 0 {
				turns++
			}
		}
		if turns < len(closes)/3 {
			t.Errorf("seed %d: the price turns on only %d of %d days", seed, turns, len(closes))
		}
		peak := p.Days[slices.Index(closes, slices.Max(closes))]
		above := p.Days[slices.IndexFunc(closes, func(price tx.Fen) bool { return price > 100_00 })]
		low, fourthLow := slices.Min(closes), slices.Min(closes[p.dayFrom(20241001):])
		if peak != 20241113 || above != 20240424 || low != 69_00 || fourthLow != 97_49 {
			t.Errorf("seed %d: peak on %s, above 100 on %s, lowest %s, lowest of the fourth quarter %s", seed, peak, above, low, fourthLow)
		}
	}
}
