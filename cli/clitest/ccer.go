package clitest

import (
	"testing"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/localnet"
	"carbonledger/tx"
)

// VoluntaryMarket is a network of one on which the CCER scenario has been played.
func VoluntaryMarket(t *testing.T) *Solo {
	t.Helper()
	play := ccerdemo.Market()
	n, err := localnet.Found(localnet.Options{
		Dir: t.TempDir(), P2PPorts: []int{1}, Sites: localnet.Sites(1), ChainID: "script-test", ScriptClock: true,
		Parties: play.Parties(), Instruments: []tx.Instrument{{Code: "CEA24", Vintage: 2024}}, Start: ccerdemo.Start,
	})
	if err != nil {
		t.Fatal(err)
	}
	s := &Solo{T: t, Dir: n.Dir, Genesis: n.Genesis}
	s.serve(false)
	for step, err := range play.Steps(n.Document.ChainID, n.Document.Hash()) {
		if err != nil {
			t.Fatal(err)
		}
		receipts, err := s.Submit(t.Context(), step.Transactions)
		if err != nil {
			t.Fatal(err)
		}
		for i := range receipts {
			if r := receipts[i].Rejection(); r != nil {
				t.Fatalf("%s: %s of %s: %v", step.Day, receipts[i].Reference, receipts[i].Party, r)
			}
		}
	}
	return s
}
