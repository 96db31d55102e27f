//go:build upgrade && unix

package upgrade

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/exit"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// evidence is a file that this build wrote for the firm.
type evidence struct {
	// command has the subcommand that verifies the file.
	command, file string
	// since is the protocol version of the oldest release that verifies it.
	since uint32
	// refusal is what the release before that one says.
	refusal string
}

// What earlier releases say of genuine evidence. docs/reference/compatibility.md lists the same.
const (
	notInLog     = "is not in the log"
	altered      = "its text was altered"
	notCanonical = "not in canonical encoding"
	unknown      = "UNKNOWN_OPERATION"
	otherFormat  = "not written as its format says"
)

// checkEvidence has each tested release verify the files that this build writes under a protocol version.
func (n *network) checkEvidence(e entries, version uint32) {
	current := company{n, process.Program(), n.Validators}
	write := func(since uint32, refusal, format string, a ...any) evidence {
		file := filepath.Join(n.T.TempDir(), "evidence")
		current.run(format+" --out "+file, a...).Must()
		return evidence{strings.Fields(format)[0], file, since, refusal}
	}
	const (
		certificate = "receipt certificate %s --policy policy.txt"
		byDefault   = "statement " + firm + " --from %d --to %d"
	)
	statement, annexedSince := byDefault, uint32(4)
	if version >= annexedSince {
		statement += " --annex=false"
	}
	roots := min(version, 2) // version 2 blinds them
	single, extract := write(1, "", "receipt get %s", e.single), write(2, notInLog, "receipt get %s", e.batch)
	all := []evidence{
		single, extract,
		write(min(n.old.version, 2), altered, certificate, single.file),
		write(2, "", certificate, extract.file),
		write(roots, "", "prove obligation %s 2023 --at %d", firm, e.between),
		write(roots, "", statement, e.before+1, e.between),
		write(2, "", byDefault+" --separate-signatures", e.between+1, e.after),
	}
	annexed := byDefault
	if version < annexedSince {
		annexed += " --annex"
	}
	all = append(all, write(annexedSince, otherFormat, annexed, e.before+1, e.after))
	if version < 3 {
		all = append(all, write(2, "", statement, e.between+1, e.after),
			write(3, notCanonical, statement+" --separate-signatures=false", e.between+1, e.after))
	} else {
		all = append(all, write(3, notCanonical, statement, e.between+1, e.after))
		correction, root := n.correctPayment(), n.takeRoot()
		n.AwaitSame()
		all = append(all, write(3, unknown, "receipt get %s", correction), write(3, unknown, statement, e.after+1, root))
		// It makes no difference which program fetches the statement.
		for _, r := range tested[1:] {
			result := company{n, r.program, n.Validators}.fetch(byDefault, e.after+1, root)
			if r.version < 3 {
				result.Want(1, unknown)
			} else {
				result.Want(0, "CorrectPayment")
			}
		}
	}
	for _, r := range tested {
		for _, f := range all {
			recipient := process.Runner{T: n.T, Program: r.program, Dir: n.Dir}
			result := recipient.Run(f.command, "verify", f.file, "--policy", "policy.txt")
			switch {
			case r.version >= f.since:
				result.Want(0, firm)
			case r.version+1 == f.since:
				result.Want(1, f.refusal)
			default:
				result.Want(1)
			}
		}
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
	defer n.with(n.old.program)()
	refusal := "newer than this program"
	if n.old.version == 2 { // it cannot decode the due work with which version 3 begins
		refusal = "the history is wrong"
	}
	code := exit.Failed
	if n.old.version >= 4 {
		code = exit.Later
	}
	n.Audit(n.Validators[:1]).Want(code, refusal)
	if n.old.version >= 3 { // earlier releases have no document service
		service := n.CLI.Spawn("documents", n.PartyArgs(n.Validators, "auditor",
			"documents", "serve", "--data", n.T.TempDir(), "--listen", process.FreeAddress(n.T))...)
		service.AwaitLog("upgrade the document service")
		service.Kill()
	}
}

// The receipt is validly signed, and its operation has a field that no release knows.
func TestVersion3ReleaseRefusesLaterFields(t *testing.T) {
	requireAllReleases(t)
	old := process.Runner{T: t, Program: releases[2].program, Dir: "testdata"}
	old.Run("receipt", "verify", "later-field.tlog-proof", "--policy", "later-policy.txt").Want(1, "MALFORMED")
}
