package movement

import (
	"maps"
	"slices"

	"carbonledger/tx"
)

// Total leads one asset from its opening to its closing balance, in fen or tonnes.
type Total struct {
	Asset
	Opening, Increase, Decrease, Closing int64
	// Partial is set if only the closing balance is known.
	Partial bool
}

// Summarize has a total for each asset that an account held or moved.
func Summarize(opening Balances, movements []tx.Movement) []Total {
	assets := Balances{}
	maps.Copy(assets, opening)
	for i := range movements {
		m := &movements[i]
		if m.Amount != 0 || m.Instrument == "" {
			assets[Money] = 0
		}
		if m.Tonnes != 0 || m.Kind == FirstBalance {
			assets[unitsOf(m)] = 0
		}
	}
	totals, of := make([]Total, len(assets)), map[Asset]*Total{}
	for i, a := range assets.Assets() {
		totals[i] = Total{Asset: a, Opening: opening[a], Closing: opening[a]}
		of[a] = &totals[i]
	}
	for i := range movements {
		m := &movements[i]
		if m.Kind == FirstBalance {
			of[unitsOf(m)].Partial = true
			_, of[unitsOf(m)].Closing = unitsOf(m).Change(m)
		}
		for _, a := range slices.Compact([]Asset{Money, unitsOf(m)}) {
			change, after := a.Change(m)
			if t := of[a]; change != 0 {
				t.Increase, t.Decrease, t.Closing = t.Increase+max(change, 0), t.Decrease+max(-change, 0), after
			}
		}
	}
	return totals
}
