package clitest

import (
	"fmt"
	"testing"

	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/tx"
)

// Played is a network of one on which a year of the market has been played.
func Played(t *testing.T, year string) *Solo {
	t.Helper()
	f, err := scenario.Load(year)
	must(t, err)
	p, err := scenario.Generate(f, 1, nil)
	must(t, err)
	p.LedgerMatches = true
	parties := []localnet.Party{{ID: scenario.Ministry, Role: tx.Ministry}, {ID: scenario.Registry, Role: tx.Registry}, {ID: scenario.Timekeeper, Role: tx.Timekeeper}}
	for i := range parties {
		parties[i].Name = parties[i].ID
		parties[i].Keys, err = p.Keys(parties[i].ID)
		must(t, err)
	}
	n, err := localnet.Found(localnet.Options{
		Dir: t.TempDir(), P2PPorts: []int{1}, Sites: localnet.Sites(1), ChainID: "script-test", ScriptClock: true,
		Parties: parties, Instruments: p.Instruments(), ClosedDays: p.ClosedDays(), Start: p.Start(),
	})
	must(t, err)
	s := &Solo{T: t, Dir: n.Dir, Genesis: n.Genesis}
	s.serve(false)
	for step, err := range p.Batches(n.Document.ChainID, n.Document.Hash()) {
		must(t, err)
		for all := step.Transactions; len(all) > 0; {
			size, most := 0, 0
			for most < len(all) && size < 400_000 { // what a leader would take into a block
				size, most = size+len(all[most]), most+1
			}
			s.mustAccept(fmt.Sprint(step.Day, " ", step.What), all[:most])
			all = all[most:]
		}
	}
	return s
}
