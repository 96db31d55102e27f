//go:build unix

package binary

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/internal/doublesign"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
	"carbonledger/test/process"
)

// provenDeposit is a signed transaction and the proof of its receipt, as files.
type provenDeposit struct{ file, proof string }

// depositWithProof pays into the account of entity-1 through the active validators.
func depositWithProof(n *process.Network, yuan string) provenDeposit {
	n.T.Helper()
	d := provenDeposit{
		file:  signedFile(n, "bank", "deposit", "--to", "entity-1", "--yuan", yuan),
		proof: n.Path(yuan + ".proof"),
	}
	n.CLI.Run("submit", d.file, "--api", process.Addresses(n.Active()...), "--genesis", n.Genesis).Must()
	n.As("bank", "receipt", "get", d.file, "--out", d.proof).Must()
	return d
}

// forked is a network of three whose voter twin has completed a majority with each of the others.
type forked struct {
	*process.Network
	twin, chosen, other *process.Validator
	// shared is on both branches. onChosen and onOther have the same registration number, and beyond has the next.
	shared, onChosen, onOther, beyond provenDeposit
	// held is a transaction that was submitted during the dispute.
	held string
}

// startForked returns when both honest validators have named the twin.
func startForked(t *testing.T) *forked {
	t.Helper()
	o := three()
	o.AnyLeader = true
	o.Diverges = true
	n := process.Start(t, o)
	f := &forked{Network: n, twin: n.Validators[0], chosen: n.Validators[1], other: n.Validators[2]}
	f.shared = depositWithProof(n, "1")
	n.AwaitSame()
	n.Stop(n.Validators...)
	if err := exec.Command("cp", "-a", f.twin.Dir, n.Path("copy")).Run(); err != nil {
		t.Fatal(err)
	}

	n.Start(f.twin, f.chosen)
	f.onChosen = depositWithProof(n, "20")
	n.Stop(f.twin, f.chosen)

	// This branch is the longer one, so the running twin can sign the height that it signed on the first.
	f.twin.Dir = n.Path("copy")
	n.Start(f.twin, f.other)
	f.onOther = depositWithProof(n, "300")
	f.beyond = depositWithProof(n, "4000")
	f.held = signedFile(n, "bank", "deposit", "--to", "entity-1", "--yuan", "50000")

	n.Launch(f.chosen)
	for _, v := range n.Others(f.twin) {
		n.AwaitStatus(v, "holds receipts and names the twin", func(s *api.StatusResponse) bool {
			return slices.ContainsFunc(s.Warnings, func(w api.Warning) bool {
				return w.Kind == warning.KindFork && w.Subject == f.twin.Name
			})
		})
	}
	return f
}

func (f *forked) run(args ...string) process.Result {
	f.T.Helper()
	return f.CLI.Run(append(args, "--genesis", f.Genesis)...)
}

// wantDispute checks that the commands name the twin, and that no honest validator gives a receipt.
func (f *forked) wantDispute() {
	f.T.Helper()
	honest := f.Others(f.twin)
	for _, v := range honest {
		statusCommand(f.Network, []*process.Validator{v}).Want(1, f.twin.Name+" signed two different histories")
		proof := process.Await(f.T, "one proof at "+v.Name, func() (string, error) {
			files, err := filepath.Glob(filepath.Join(v.Dir, "evidence", doublesign.FilePattern))
			if len(files) != 1 {
				return "", fmt.Errorf("it has %v (%v)", files, err)
			}
			return files[0], nil
		})
		verified := f.run("receipt", "verify", proof).Want(1)
		if verified.Field("verdict") != "double signing" || verified.Field("validator") != f.twin.Name {
			f.T.Errorf("the proof at %s:\n%s", v.Name, verified.Output())
		}
		f.Audit([]*process.Validator{v}).Want(0, "WARNING: "+f.twin.Name+" signed two hashes")
	}
	f.run("receipt", "verify", f.onChosen.proof, f.onOther.proof).Want(1, "cosigned both histories: "+f.twin.Name+";")
	f.run("submit", f.held, "--api", process.Addresses(honest...), "--timeout", "3s").Want(4)
}

// firstDropped returns the flag that drops the blocks above a height, or nothing if the chosen directory has none.
func (f *forked) firstDropped(above string) []string {
	f.T.Helper()
	height, err := strconv.Atoi(above)
	if err != nil {
		f.T.Fatal(err)
	}
	before := []string{"--before", strconv.Itoa(height + 1)}
	trial := f.run(append([]string{"recover", "plan", f.chosen.Dir, "--log-key", f.Keys("bank")[0].Public().String(),
		"--document", "D-1", "--off", "stopped", "--out", f.Path("trial.tx")}, before...)...)
	if strings.Contains(trial.Stderr, "ends at height") {
		return nil
	}
	return before
}

// TestGoOnAfterAFork follows "Go on after a fork" in docs/design/failure-model.md. Both branches have receipts, and
// neither has a majority without the twin.
func TestGoOnAfterAFork(t *testing.T) {
	t.Parallel()
	t.Run("keep the chosen branch", func(t *testing.T) { goOnAfterAFork(t, true) })
	t.Run("go back to the fork point", func(t *testing.T) { goOnAfterAFork(t, false) })
}

func goOnAfterAFork(t *testing.T, keep bool) {
	t.Parallel()
	f := startForked(t)
	n := f.Network
	f.wantDispute()

	// Steps 1 to 4: stop the twin, and find where the branches part and how far the chosen one is proven.
	n.Stop(f.twin)
	audited := n.Audit([]*process.Validator{f.chosen}).Must().Field("height")
	n.Stop(f.chosen, f.other)
	forkPoint := f.run("diverge", f.chosen.Dir, f.other.Dir).Want(1).Field("height")
	n.Forget(f.twin, f.other)

	// Steps 5 and 6: force a recovery, and add validators.
	flags := []string{"--before", forkPoint}
	if keep {
		flags = f.firstDropped(audited)
	}
	r := refound(n, f.chosen, append(flags, "--save", n.Path("saved"))...)
	added := []*process.Validator{n.Admit("wuhan-2", "Wuhan"), n.Admit("beijing-2", "Beijing")}
	n.Start(added...)
	for _, v := range added {
		n.Promote(v)
	}
	depositWithProof(n, "600000")

	policy := n.Path("policy-2.txt")
	if err := os.WriteFile(policy, []byte(f.run("query", "policy", "--api", f.chosen.API).Must().Stdout), 0o600); err != nil {
		t.Fatal(err)
	}
	verify := func(proofs ...string) process.Result {
		return f.run(append([]string{"receipt", "verify", "--policy", policy}, proofs...)...)
	}
	verify(f.shared.proof).Want(0)
	verify(f.beyond.proof).Want(1, "this receipt is void")
	if keep {
		verify(f.onChosen.proof).Want(0)
		// A policy voids by registration number, and this one was kept. Only a comparison or the ledger exposes it.
		verify(f.onChosen.proof, f.onOther.proof).Want(1, "the receipts conflict")
	} else {
		verify(f.onChosen.proof).Want(1, "this receipt is void")
		verify(f.onOther.proof).Want(1, "this receipt is void")
	}
	n.As("bank", "receipt", f.onOther.file).Want(4)

	// Step 7: submit the chosen branch's dropped transactions, and then those of the other branch.
	if !keep {
		f.run("submit", n.Path("saved"), "--api", f.chosen.API).Must()
	}
	r.salvage(f.other, n.Path("found"), "--log", "http://"+f.chosen.HTTP, "--policy", policy).Must()
	f.run("submit", n.Path("found"), "--api", f.chosen.API).Must()
	n.As("bank", "receipt", f.onChosen.file).Want(0, "accepted")
	n.As("bank", "receipt", "get", f.onOther.file, "--out", n.Path("again.proof")).Must()
	verify(n.Path("again.proof")).Want(0)
	f.run("submit", f.held, f.onChosen.file, f.onOther.file, f.beyond.file, "--api", f.chosen.API).Must()
	n.As("auditor", "query", "money", "entity-1").Want(0, "654,321.00")

	// Step 8: nothing of the dispute is left, also not after a restart.
	n.Stop(f.chosen)
	n.Start(f.chosen)
	trust := []string{"--policy", policy, "--refounding", r.signed}
	n.AwaitAudited(n.AwaitSame().Height, n.Validators, trust...)
	if out := n.Audit(n.Validators, trust...).Want(0).Output(); strings.Contains(out, "signed two hashes") {
		t.Errorf("the audit names a validator:\n%s", out)
	}
	for _, v := range n.Validators {
		process.Until(t, "status --check passes at "+v.Name, func() error {
			return n.AsAt([]*process.Validator{v}, "auditor", "status", "--check").Err()
		})
		if files, _ := filepath.Glob(filepath.Join(v.Dir, "evidence", "*")); len(files) > 0 {
			t.Errorf("%s still has evidence: %v", v.Name, files)
		}
	}
	kept, _ := filepath.Glob(filepath.Join(f.chosen.Dir, "before-refounding-1", "evidence", doublesign.FilePattern))
	if len(kept) != 1 {
		t.Errorf("the recovery kept the proofs %v, want that of %s", kept, f.twin.Name)
	}
}
