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
	must(t, err)
	s := &Solo{T: t, Dir: n.Dir, Genesis: n.Genesis}
	s.serve(false)
	for step, err := range play.Steps(n.Document.ChainID, n.Document.Hash()) {
		must(t, err)
		s.mustAccept(step.Day.String(), step.Transactions)
	}
	return s
}
