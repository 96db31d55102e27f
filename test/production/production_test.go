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
	for _, v := range n.validators {
		if err := v.stop(syscall.SIGTERM); err != nil {
			t.Fatalf("stop %s: %v", v.name, err)
		}
		p.await(t, `member:carbonledger_member_up:max{member="`+v.name+`"} == 0`)
		n.deposit(t)
		n.start(t, v)
		n.awaitHealthy(t)
	}
	p.await(t, "sum(member:carbonledger_member_up:max) == 5")
	if fired := p.fired(); len(fired) > 0 {
		t.Fatalf("a rolling restart fired %v", fired)
	}

	t.Log("a lost site")
	for _, v := range n.validators[:2] {
		_ = v.stop(syscall.SIGKILL)
	}
	n.deposit(t)
	p.await(t, `ALERTS{alertstate="firing"}`)
	if fired := p.fired(); !slices.Equal(fired, []string{"CarbonledgerSiteLost wuhan"}) {
		t.Fatalf("the loss of wuhan fired %v", fired)
	}
	for _, v := range n.validators[:2] {
		n.start(t, v)
	}
	n.awaitHealthy(t)
	p.await(t, `absent(ALERTS{alertstate="firing"})`)

	t.Log("failing signers")
	n.failSigner(t, p, syscall.SIGSTOP, "did not answer within 5s")
	n.failSigner(t, p, syscall.SIGKILL, "exited unexpectedly")

	t.Log("the backup")
	p.await(t, "carbonledger_backup_size == scalar(max(carbonledger_checkpoint_size))")
	p.await(t, "time() - carbonledger_backup_success_timestamp_seconds < 60")
	requireText(t, n.run(t, program, "audit", "carbonledger-backup", "--genesis", "genesis.toml", "--policy", "policy.txt"), "verdict passed")

	t.Log("a forced recovery")
	n.forceRecovery(t)
}

// forceRecovery continues the ledger on one validator, with a new log key that is generated in its token.
func (n *network) forceRecovery(t *testing.T) {
	for _, v := range n.validators {
		_ = v.stop(syscall.SIGKILL)
	}
	v := n.validators[2]
	n.generateKey(t, v.name, "log-2", 50)
	n.as(t, v.name, "recover plan "+v.name+" --document D-1 --off destroyed --out plan.tx --log-key "+n.as(t, v.name, "keys show signer:log-2"))
	file := "plan.tx"
	for _, party := range []string{"ministry", "registry", "auditor"} {
		n.as(t, party, "cosign "+file+" --cosign signer:second --out "+party+".tx")
		file = party + ".tx"
	}
	n.as(t, v.name, "recover apply "+file+" --log-key signer:log-2")
	n.start(t, v)
	n.as(t, v.name, "status --wait --api "+address(v.api))
	n.as(t, "bank", "deposit --to seller --yuan 1 --cosign signer:second --api "+address(v.api))
	n.as(t, v.name, "query refoundings --out refounding.tx --api "+address(v.api))
	if !keyfile.IsLink(n.path(v.name+"/origin.key")) || len(must(os.ReadFile(n.path("refounding.tx.applied")))) == 0 {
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
	process.Await(t, line, func() (string, error) {
		out, err := n.try(program, append(strings.Fields(line), "--config", who+".toml")...)
		if err == nil && !strings.Contains(process.PlainSpaces(out), want) {
			err = fmt.Errorf("%q is not in:\n%s", want, out)
		}
		return out, err
	})
}

func (n *network) deposit(t *testing.T) {
	t.Helper()
	n.as(t, "bank", "deposit --to seller --yuan 1 --cosign signer:second")
}

func (n *network) tradingDay(t *testing.T) {
	n.as(t, "verifier", "verification record --entity seller --year 2023 --tonnes 50,000 --report genesis.toml")
	n.as(t, "region", "obligation set --entity seller --year 2023 --tonnes 50,000")
	// The registry and the province have different tokens, so they pass a file.
	n.as(t, "registry", "issue --stage final --to seller --instrument CEA23 --tonnes 50,000 --document A-1 --table genesis.toml "+
		"--cosign signer:second --out 1.tx")
	n.as(t, "region", "cosign 1.tx --out 2.tx")
	n.as(t, "region", "cosign 2.tx --key signer:second --out 3.tx")
	n.as(t, "region", "submit 3.tx")
	n.as(t, "seller", "holding move --instrument CEA23 --tonnes 50,000 --to trading")
	n.as(t, "bank", "deposit --to buyer --yuan 1,000,000 --prepare --out deposit.tx")
	n.as(t, "bank", "submit deposit.tx")
	n.awaitText(t, "bank", "approve --key signer:second", "buyer")
	n.as(t, "bank", "approve deposit.tx --key signer:second")

	order := "order place CEA23 sell 3,000 --price 70.10 --reference S-1 --json"
	n.as(t, "seller", order)
	requireText(t, n.as(t, "seller", order), "ACCEPTED") // the same salt, and so the first receipt
	n.awaitText(t, "buyer", "query board CEA23", "70.10")
	n.as(t, "buyer", "order take CEA23 buy 2,000 --up-to 70.10 --reference B-1")
	n.as(t, "timekeeper", "clock set 2025-03-03T15:00:00+08:00")
	n.awaitText(t, "bank", "query settlement 2025-03-03", "reconciled")
	n.as(t, "exchange", "day state 2025-03-03 --trades 1 --tonnes 2,000 --yuan 140,200 --tradable CEA23=50,000")
	n.as(t, "bank", "day state 2025-03-03 --money 1,000,000")
	n.as(t, "registry", "day reconcile 2025-03-03 --cosign signer:second")
	n.awaitText(t, "buyer", "query trades 2025-03-03", "70.10 2,000 140,200.00 buyer B-1 seller S-1 settled")
	n.awaitText(t, "buyer", "query settlement 2025-03-03", "reconciled true")
}

// checkKeyFiles requires that the TLS keys are the validators' only secret keys on disk. Parties have no files to sign with.
func (n *network) checkKeyFiles(t *testing.T) {
	files := must(filepath.Glob(n.path("*/*.key")))
	for _, file := range files {
		if keyfile.IsLink(file) == (filepath.Base(file) == "tls.key") {
			t.Errorf("%s: link %v", file, keyfile.IsLink(file))
		}
	}
	if len(files) != 4*len(n.validators) {
		t.Errorf("key files: %v", files)
	}
}

// failSigner signals the leader's signer, and keeps new ones from logging in until the network has carried on without it.
func (n *network) failSigner(t *testing.T, p *prometheus, signal syscall.Signal, logged string) {
	leader := p.await(t, "(carbonledger_leader == 1) * on (instance) group_left (validator) carbonledger_build_info")[0]
	v := n.validators[slices.IndexFunc(n.validators, func(v *validator) bool { return v.name == leader.Metric["validator"] })]
	own, pin := `{instance="`+address(v.metrics)+`"}`, n.path(v.name+".pin")
	signers := process.In(t, pin)
	if len(signers) != 1 {
		t.Fatalf("%s has the signers %v", v.name, signers)
	}
	if err := errors.Join(os.Rename(pin, pin+".away"), syscall.Kill(signers[0], signal)); err != nil {
		t.Fatal(err)
	}
	if signal == syscall.SIGSTOP {
		process.AwaitStopped(t, signers[0])
	}
	n.deposit(t)
	p.await(t, fmt.Sprintf("carbonledger_signer_up%s == 0 and carbonledger_serving == 0 and carbonledger_leader == 0", own))
	p.await(t, `member:carbonledger_member_up:max{member="`+v.name+`"} == 0`)
	n.deposit(t)
	n.awaitText(t, "ministry", "status", "this node cannot sign with its key")
	requireText(t, string(must(os.ReadFile(n.path(v.name+".log")))), logged)
	// The validator's operator is not locked out of "status" by the same failure.
	n.awaitText(t, v.name, "status", "SERVING")

	if err := os.Rename(pin+".away", pin); err != nil {
		t.Fatal(err)
	}
	n.awaitHealthy(t)
	n.as(t, "bank", "deposit --to seller --yuan 1 --cosign signer:second --api "+address(v.api))
	p.await(t, "sum(carbonledger_signer_up) == 5 and sum(carbonledger_serving) == 5 and sum(carbonledger_leader) == 1")
}
