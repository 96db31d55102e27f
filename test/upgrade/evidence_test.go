//go:build upgrade && unix

package upgrade

import (
	"fmt"
	"path/filepath"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// checkEvidence has the earlier release verify each form of evidence that this build writes.
func (n *network) checkEvidence(e entries) {
	correction := n.correctPayment()
	root := n.takeRoot()
	n.AwaitSame()
	current := company{n, process.Program(), n.Validators}
	recipient := process.Runner{T: n.T, Program: oldProgram, Dir: n.Dir}
	// check returns the file that the command wrote.
	check := func(format string, a ...any) string {
		n.T.Helper()
		file := filepath.Join(n.T.TempDir(), "evidence")
		current.run(format+" --out "+file, a...).Must()
		recipient.Run(strings.Fields(format)[0], "verify", file, "--policy", "policy.txt").Want(0, firm)
		return file
	}
	for _, id := range []string{e.single, e.batch, correction} {
		receipt := check("receipt get %s", id)
		check("receipt certificate %s --policy policy.txt", receipt)
	}
	check("prove obligation %s 2023 --at %d", firm, e.between)
	for _, form := range []string{"", "--annex=false", "--separate-signatures"} {
		check("statement %s --from %d --to %d %s", firm, e.before+1, root, form)
	}
}

// correctPayment has the bank correct a deposit of the firm, and returns the correction's ID. It changes no balance.
func (n *network) correctPayment() string {
	reference := fmt.Sprint("P-", n.AwaitSame().Height)
	n.Does("bank", "deposit", "--to", firm, "--yuan", "0.02", "--reference", reference)
	correction := n.Does("bank", "payment", "correct", reference, "--of", firm, "--recorded", "0.02", "--yuan", "0.01",
		"--document", reference, "--reason", "A typing error")
	n.commit("bank", tx.Operation{Operation: &tx.Operation_Withdraw{Withdraw: &tx.Withdraw{Party: firm, Amount: 1}}})
	return correction.Field("transaction")
}

// checkFollowers runs the earlier release's programs that follow the log, after the next version has begun.
func (n *network) checkFollowers() {
	defer n.with(oldProgram)()
	n.Audit(n.Validators[:1]).Want(exit.Later, "newer than this program")
	service := n.CLI.Spawn("documents", n.PartyArgs(n.Validators, "auditor",
		"documents", "serve", "--data", n.T.TempDir(), "--listen", process.FreeAddress(n.T))...)
	service.AwaitLog("upgrade the document service")
	service.Kill()
}
