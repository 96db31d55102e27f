//go:build upgrade && unix

package upgrade

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// A change from before the upgrade is signed afterwards, and the earlier release reads checkpoints that carry the chain.
func TestChangeBeforeTheUpgrade(t *testing.T) {
	for _, old := range tested {
		if old.version <= 2 { // later releases sign changes
			t.Run(old.commit, func(t *testing.T) { changeBeforeTheUpgrade(t, old) })
		}
	}
}

func changeBeforeTheUpgrade(t *testing.T, old *released) {
	n := &network{old: old, Network: process.Start(t, process.Options{Sites: process.ThreeSites(), Program: old.program})}
	founders := n.Validators
	newcomer := n.Admit("chengdu-1", "Chengdu")
	n.Start(newcomer)
	n.Promote(newcomer)
	n.CLI.Program = process.Program()
	for _, v := range founders[:2] {
		n.replace(v, process.Program())
	}
	process.Until(t, "the change is signed", func() error {
		if r := n.AsAt(founders[:1], "auditor", "query", "voters"); strings.Count(r.Stdout, "true") != 2 {
			return fmt.Errorf("the chain is %s", r.Output())
		}
		return nil
	})
	n.As("auditor", "status", "--wait", "--check").Must()

	n.CLI.Program = old.program
	id := n.Commit(n.Sign("bank", process.Deposit("entity-1", 1)))[0].Id
	n.AsAt(founders[:1], "bank", "receipt", "get", fmt.Sprintf("%x", id), "--out", n.Path("receipt")).Must()
	n.CLI.Run("receipt", "verify", n.Path("receipt"), "--policy", n.Path("policy.txt")).Must()
	n.AsAt(founders[:1], "bank", "receipt", "get", fmt.Sprintf("%x", id)).Want(0, "validator-chain")
}
