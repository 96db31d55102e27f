package cover

import (
	"slices"
	"testing"

	"carbonledger/tx"
)

func TestAssign(t *testing.T) {
	need := func(first, last tx.Year) *Need {
		return &Need{Tonnes: 100, MaxCredits: 5, Accepts: func(vintage tx.Year) bool { return first <= vintage && vintage <= last }}
	}
	for name, c := range map[string]struct {
		lots         []Lot
		short, toBuy []tx.Tonnes
	}{
		"a tonne counts once":     {[]Lot{{Held, 2025, 150}}, []tx.Tonnes{0, 50}, []tx.Tonnes{0, 50}},
		"an unusable vintage":     {[]Lot{{Held, 2024, 200}}, []tx.Tonnes{0, 100}, []tx.Tonnes{0, 100}},
		"a shared vintage waits":  {[]Lot{{Held, 2025, 100}, {Bought, 2024, 100}}, []tx.Tonnes{0, 0}, []tx.Tonnes{0, 0}},
		"an order is not certain": {[]Lot{{Ordered, 2025, 100}, {Held, 2025, 70}}, []tx.Tonnes{30, 100}, []tx.Tonnes{0, 30}},
		"CCER up to the limit":    {[]Lot{{Credits, 0, 4}, {Credits, 0, 4}}, []tx.Tonnes{100, 100}, []tx.Tonnes{95, 97}},
	} {
		a, b := need(2019, 2025), need(2025, 2026)
		Assign([]*Need{a, b}, c.lots)
		short, toBuy := []tx.Tonnes{a.Short(), b.Short()}, []tx.Tonnes{a.ToBuy(), b.ToBuy()}
		if !slices.Equal(short, c.short) || !slices.Equal(toBuy, c.toBuy) {
			t.Errorf("%s: short by %v and to buy %v, want %v and %v", name, short, toBuy, c.short, c.toBuy)
		}
	}
}
