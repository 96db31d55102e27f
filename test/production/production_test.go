//go:build production && linux

package production

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx/keyfile"
)

// TestProduction takes one network through its stages in order, because creating it is the expensive part.
func TestProduction(t *testing.T) {
	n := newNetwork(t)
	p := n.startPrometheus(t)

	t.Log("a trading day")
	n.tradingDay(t)
	n.checkKeyFiles(t)
	p.checkDashboards(t, n)

	t.Log("a rolling restart")
	for _, v := range n.Validators {
		n.Stop(v)
		p.await(t, `member:carbonledger_member_up:max{member="`+v.Name+`"} == 0`)
		n.deposit(t)
		n.Start(v)
		n.awaitHealthy(t)
	}
	p.await(t, "sum(member:carbonledger_member_up:max) == 5")
	if fired := p.fired(); len(fired) > 0 {
		t.Fatalf("a rolling restart fired %v", fired)
	}

	t.Log("a lost site")
	n.Kill(n.At("wuhan")...)
	n.deposit(t)
	p.await(t, `ALERTS{alertstate="firing"}`)
	if fired := p.fired(); !slices.Equal(fired, []string{"CarbonledgerSiteLost wuhan"}) {
		t.Fatalf("the loss of wuhan fired %v", fired)
	}
	n.Start(n.At("wuhan")...)
	n.awaitHealthy(t)
	p.await(t, `absent(ALERTS{alertstate="firing"})`)

	t.Log("failing signers")
	n.failSigner(t, p, syscall.SIGSTOP, "did not answer within 5s")
	n.failSigner(t, p, syscall.SIGKILL, "exited unexpectedly")

	t.Log("the backup")
	p.await(t, "carbonledger_backup_size == scalar(max(carbonledger_checkpoint_size))")
	p.await(t, "time() - carbonledger_backup_success_timestamp_seconds < 60")
	requireText(t, n.command("audit", "carbonledger-backup", "--genesis", "genesis.toml", "--policy", "policy.txt"), "verdict passed")

	t.Log("the document service")
	n.checkDocuments(t, p)

	t.Log("a forced recovery")
	n.forceRecovery(t)
}

// forceRecovery continues the ledger on one validator, with a new log key that is generated in its token.
func (n *network) forceRecovery(t *testing.T) {
	n.Kill(n.Validators...)
	v := n.Validators[2]
	n.generateKey(t, v.Name, "log-2", 50)
	n.as(v.Name, "recover plan "+v.Name+" --document D-1 --off destroyed --out plan.tx --log-key "+n.as(v.Name, "keys show signer:log-2"))
	file := "plan.tx"
	for _, party := range []string{"ministry", "registry", "auditor"} {
		n.as(party, "cosign "+file+" --cosign signer:second --out "+party+".tx")
		file = party + ".tx"
	}
	n.as(v.Name, "recover apply "+file+" --log-key signer:log-2")
	n.Start(v)
	n.as(v.Name, "status --wait --api "+v.API)
	n.as("bank", "deposit --to seller --yuan 1 --cosign signer:second --api "+v.API)
	n.as(v.Name, "query refoundings --out refounding.tx --api "+v.API)
	if !keyfile.IsLink(n.Path(v.Name+"/origin.key")) || len(must(os.ReadFile(n.Path("refounding.tx.applied")))) == 0 {
		t.Error("the new log key is not a link, or the recovery has no proof")
	}
}

func requireText(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, w := range want {
		if !strings.Contains(process.PlainSpaces(got), w) {
			t.Fatalf("%q is not in:\n%s", w, got)
		}
	}
}

// awaitText repeats a query, because the node that answers may be behind, or in an election.
func (n *network) awaitText(t *testing.T, who, line, want string) {
	t.Helper()
	process.Until(t, line, func() error {
		r := n.try(who, line)
		if r.Code == 0 && !strings.Contains(process.PlainSpaces(r.Stdout), want) {
			return fmt.Errorf("%q is not in:\n%s", want, r.Stdout)
		}
		return r.Err()
	})
}

func (n *network) deposit(t *testing.T) {
	t.Helper()
	n.as("bank", "deposit --to seller --yuan 1 --cosign signer:second")
}

func (n *network) tradingDay(t *testing.T) {
	n.as("verifier", "verification record --entity seller --year 2023 --tonnes 50,000 --report genesis.toml")
	n.as("region", "obligation set --entity seller --year 2023 --tonnes 50,000")
	// The registry and the province have different tokens, so they pass a file.
	n.as("registry", "issue --stage final --to seller --instrument CEA23 --tonnes 50,000 --document A-1 --table genesis.toml "+
		"--cosign signer:second --out 1.tx")
	n.as("region", "cosign 1.tx --out 2.tx")
	n.as("region", "cosign 2.tx --key signer:second --out 3.tx")
	n.as("region", "submit 3.tx")
	n.as("seller", "holding move --instrument CEA23 --tonnes 50,000 --to trading")
	n.as("bank", "deposit --to buyer --yuan 1,000,000 --prepare --out deposit.tx")
	n.as("bank", "submit deposit.tx")
	n.awaitText(t, "bank", "approve --key signer:second", "buyer")
	n.as("bank", "approve deposit.tx --key signer:second")

	order := "order place CEA23 sell 3,000 --price 70.10 --reference S-1 --json"
	n.as("seller", order)
	requireText(t, n.as("seller", order), "ACCEPTED") // the same salt, and so the first receipt
	n.awaitText(t, "buyer", "query board CEA23", "70.10")
	n.as("buyer", "order take CEA23 buy 2,000 --up-to 70.10 --reference B-1")
	n.as("timekeeper", "clock set 2025-03-03T15:00:00+08:00")
	n.awaitText(t, "bank", "query settlement 2025-03-03", "reconciled")
	n.as("exchange", "day state 2025-03-03 --trades 1 --tonnes 2,000 --yuan 140,200 --tradable CEA23=50,000")
	n.as("bank", "day state 2025-03-03 --money 1,000,000")
	n.as("registry", "day reconcile 2025-03-03 --cosign signer:second")
	n.awaitText(t, "buyer", "query trades 2025-03-03", "70.10 2,000 140,200.00 buyer B-1 seller S-1 settled")
	n.awaitText(t, "buyer", "query settlement 2025-03-03", "reconciled true")
}

// checkKeyFiles requires that the TLS keys are the validators' only secret keys on disk. Parties have no files to sign with.
func (n *network) checkKeyFiles(t *testing.T) {
	files := append(must(filepath.Glob(n.Path("*/*.key"))), must(filepath.Glob(n.Path("*/log-keys/*.key")))...)
	for _, file := range files {
		if keyfile.IsLink(file) == (filepath.Base(file) == "tls.key") {
			t.Errorf("%s: link %v", file, keyfile.IsLink(file))
		}
	}
	if len(files) != 4*len(n.Validators) {
		t.Errorf("key files: %v", files)
	}
}

// failSigner signals the leader's signer, and keeps new ones from logging in until the network has carried on without it.
func (n *network) failSigner(t *testing.T, p *prometheus, signal syscall.Signal, logged string) {
	leader := p.await(t, "(carbonledger_leader == 1) * on (instance) group_left (validator) carbonledger_build_info")[0]
	v := n.Validator(leader.Metric["validator"])
	own, pin := `{instance="`+v.Metrics+`"}`, n.Path(v.Name+".pin")
	signers := process.In(t, pin)
	if len(signers) != 1 {
		t.Fatalf("%s has the signers %v", v.Name, signers)
	}
	if err := errors.Join(os.Rename(pin, pin+".away"), syscall.Kill(signers[0], signal)); err != nil {
		t.Fatal(err)
	}
	if signal == syscall.SIGSTOP {
		process.AwaitStopped(t, signers[0])
	}
	n.deposit(t)
	p.await(t, fmt.Sprintf("carbonledger_signer_up%s == 0 and carbonledger_serving == 0 and carbonledger_leader == 0", own))
	p.await(t, `member:carbonledger_member_up:max{member="`+v.Name+`"} == 0`)
	n.deposit(t)
	n.awaitText(t, "ministry", "status", "this node cannot sign with its key")
	v.Process().AwaitLog(logged)
	// The validator's operator is not locked out of "status" by the same failure.
	n.awaitText(t, v.Name, "status", "SERVING")

	if err := os.Rename(pin+".away", pin); err != nil {
		t.Fatal(err)
	}
	n.awaitHealthy(t)
	n.as("bank", "deposit --to seller --yuan 1 --cosign signer:second --api "+v.API)
	p.await(t, "sum(carbonledger_signer_up) == 5 and sum(carbonledger_serving) == 5 and sum(carbonledger_leader) == 1")
}
