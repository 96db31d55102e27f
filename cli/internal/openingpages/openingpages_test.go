package openingpages

import (
	"slices"
	"testing"

	"carbonledger/tx"
)

// An opening resumes only if a later release cuts the same pages.
func TestCutsNeverChange(t *testing.T) {
	rows := &tx.OpeningPage{
		Holdings: slices.Repeat([]tx.OpeningHolding{{Party: "entity-1", Instrument: "CEA22", Tonnes: 1}}, 2500),
		Money:    []tx.OpeningMoney{{Party: "entity-1", Amount: 1}},
	}
	for version, want := range map[uint32][]int{1: {2291, 210}, 2: {2291, 210}, 3: {700, 700, 700, 401}} {
		pages, err := Cut(rows, version)
		if err != nil {
			t.Fatal(err)
		}
		var got []int
		for _, raw := range pages {
			page, _ := tx.DecodeOpeningPage(raw)
			got = append(got, len(page.GetHoldings())+len(page.GetMoney()))
		}
		if !slices.Equal(got, want) {
			t.Errorf("version %d: pages of %v rows, want %v", version, got, want)
		}
	}
}
