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

func TestFreezesFollowTheirHoldings(t *testing.T) {
	for instrument, want := range map[string]int{"CEA22": 0, "wind": 1} {
		pages, err := Cut(&tx.OpeningPage{
			CcerHoldings: slices.Repeat([]tx.ReductionHolding{{Party: "entity-1", Batch: "wind", Tonnes: 1}}, maxRows+1),
			Freezes:      []tx.FreezeRecord{{Party: "entity-1", Instrument: instrument, Tonnes: 1}},
		}, 3)
		if err != nil {
			t.Fatal(err)
		}
		if page, _ := tx.DecodeOpeningPage(pages[want]); len(page.GetFreezes()) != 1 {
			t.Errorf("the freeze of %s is not on page %d", instrument, want+1)
		}
	}
}
