//go:build linux

package campaign

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

// TestRecoveryIgnoresUsedReferences: neither a used reference nor a submitted recovery file blocks a recovery.
func TestRecoveryIgnoresUsedReferences(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.Validators[0]
	n.Does("ministry", "take-state-root", "--reference", "refounding-1")
	n.Kill(v)
	submitted := n.planOnly(v)
	n.Start(v)
	if r := n.CLI.Run(n.asking(n.Validators, "submit", submitted.file)...); r.Code == 0 {
		t.Fatalf("a running validator accepts a refounding: %s", r.Output())
	}
	n.Kill(v)
	n.apply(n.plan(v), v)
	n.Start(v)
	n.takes(v)
}

// TestRecoveryPlanFindsObstacles: what would fail after six people have signed fails in the plan, and leaves no file.
func TestRecoveryPlanFindsObstacles(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v, work := n.Validators[0], t.TempDir()
	n.Kill(v)
	key, out, taken := filepath.Join(work, "new.key"), filepath.Join(work, "refound.tx"), filepath.Join(work, "taken.txt")
	n.command("keys", "new", "--work-factor", "10", key)
	public := n.command("keys", "show", key)
	plan := func(more ...string) []string {
		return append([]string{"recover", "plan", v.Dir, "--genesis", n.Genesis, "--document", "d", "--off", "o", "--log-key", public, "--out", out}, more...)
	}
	line := n.command("init", "node", "--dir", filepath.Join(work, "new"), "--name", "new", "--site", "Beijing", "--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	must(t, os.WriteFile(taken, nil, 0o644))
	for _, c := range []struct {
		want string
		args []string
	}{
		{"is not written over", []string{"--policy", taken}},
		{"no such file", []string{"--policy", filepath.Join(work, "missing", "policy.txt")}},
		{"would refuse", []string{"--off", strings.Repeat("x", 300)}},
		{"would refuse", []string{"--document", ""}},
		{"current log key", []string{"--log-key", tx.PublicKey{Scheme: tx.Ed25519, Key: n.Founding.LogKey}.String()}},
		{"new", []string{"--validators", line, "--validators", line}},
	} {
		n.refuses(c.want, plan(c.args...)...)
		if exists(out) {
			t.Errorf("the refused plan with %v leaves its file", c.args)
			must(t, os.Remove(out))
		}
	}
	contains(t, n.command(plan()...), "ministry: 2 persons of ministry", "auditor: 2 persons of auditor", "valid until")
	contains(t, n.command("show", out, "--genesis", n.Genesis), "signatures none yet", "wuhan-1 in Wuhan goes on")

	// A plan that has expired cannot be applied.
	late := n.planOnly(v)
	must(t, os.Remove(out), os.Remove(late.file))
	n.command(plan("--valid-for", "1ms")...)
	n.command("cosign", out, "--out", late.file, "--yes", "--genesis", n.Genesis, "--key", n.KeyFile("ministry"))
	n.refuses("expired", "recover", "apply", late.file, "--data", v.Dir, "--log-key", key, "--genesis", n.Genesis)

	// Without an auditor nobody could sign.
	n.Start(v)
	n.Does("registry", "account", "close", "auditor", "--document", "d")
	n.Kill(v)
	must(t, os.Remove(out))
	n.refuses("no party with the role auditor", plan()...)
}

// TestRecoverySignedButNotApplied: a signed plan retires nobody, and can be withdrawn.
func TestRecoverySignedButNotApplied(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan", "Shanghai", "Beijing")
	n.Kill(n.Validators...)
	on := n.Validators[0]
	r := n.planOnly(on)
	n.Start(n.Validators...)
	refused := n.CLI.Run(n.asking(n.Validators, "query", "parameters", "--refounding", r.file)...)
	for _, v := range n.Validators {
		if exists(datadir.SupersededFile(v.Dir)) {
			t.Fatalf("%s has retired on a refounding that was only signed", v.Name)
		}
	}
	wantFailure(refused, "signed but never applied")
	n.takes(on)

	n.Kill(n.Validators...)
	r = n.planOnly(on)
	n.command("recover", "withdraw", r.unsigned(), "--data", on.Dir, "--genesis", n.Genesis)
	n.refuses("was withdrawn", "recover", "apply", r.file, "--data", on.Dir, "--log-key", r.logKey, "--genesis", n.Genesis)

	// Copying the file into a directory is not applying it.
	r = n.planOnly(on)
	for v, text := range map[*validator]string{on: "not applied", n.Validators[1]: "from before refounding 1"} {
		origin, err := os.ReadFile(datadir.OriginKeyFile(v.Dir))
		must(t, err, os.Remove(datadir.OriginKeyFile(v.Dir)), os.WriteFile(datadir.RefoundingFile(v.Dir), r.Raw, 0o600))
		n.startFails(v, text)
		if v == on {
			n.refuses("not applied", "recover", "apply", r.file, "--data", on.Dir, "--log-key", r.logKey, "--genesis", n.Genesis)
		}
		must(t, os.Remove(datadir.RefoundingFile(v.Dir)), os.WriteFile(datadir.OriginKeyFile(v.Dir), origin, 0o600))
	}
	n.Start(n.Validators...)
	n.takes(on)
}

// TestRecoveryForkAlarm: two refoundings with one number raise an alarm on both nodes, in status and in clients.
func TestRecoveryForkAlarm(t *testing.T) {
	t.Parallel()
	for _, meeting := range []string{"status asks both", "the nodes reach each other"} {
		t.Run(meeting, func(t *testing.T) {
			t.Parallel()
			n := running(t, "Wuhan", "Shanghai")
			a, b := n.Validators[0], n.Validators[1]
			n.Kill(a, b)
			kept, dropped := n.planOnly(a), n.planOnly(b)
			n.apply(kept, a)
			n.apply(dropped, b)
			if meeting == "status asks both" {
				n.links.Cut(a.Site)
			}
			n.Launch(a, b)
			n.takes(a)
			n.AwaitStatus(b, "serves", func(s *api.StatusResponse) bool { return s.Serving })
			payment, journal := n.Path("payment.tx"), n.Path("journal")
			n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "0.02", "--reference", "only-there", "--out", payment)
			n.command(n.asking([]*validator{b}, "submit", payment, "--journal", journal)...)
			if meeting == "status asks both" {
				n.refuses("ALARM", n.asking(n.Validators, "status")...)
			}
			a.Process().AwaitLog("the ledger has forked")
			b.Process().AwaitLog("the ledger has forked")
			if meeting != "status asks both" {
				return
			}
			n.Kill(a, b)
			n.Start(a)
			n.takes(a)
			only := []*validator{a}
			n.refuses("ALARM", n.asking(only, "status")...) // it survives a restart

			// The operators keep one side. What the other accepted is salvaged, or sent again by its journal.
			n.Kill(a)
			contains(t, n.command("recover", "withdraw", datadir.ConflictFile(a.Dir), "--data", a.Dir, "--genesis", n.Genesis), "fork alarm cleared true")
			n.Start(a)
			n.command(n.asking(only, "status", "--wait")...)
			contains(t, n.command("recover", "salvage", b.Dir, "--refounded", kept.file, "--out", n.Path("found"), "--genesis", n.Genesis), "only-there")
			if out := n.command(n.asking(only, "submit", payment, "--journal", journal)...); strings.Contains(out, "from the journal") {
				t.Errorf("a receipt from the other side of the fork counts: %s", out)
			}
		})
	}
}

// TestRecoveryRetiredValidatorFirst: a retired validator that is first in --api does not spoil payments.
func TestRecoveryRetiredValidatorFirst(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan", "Shanghai")
	old, on := n.Validators[0], n.Validators[1]
	n.Kill(old, on)
	n.apply(n.planOnly(on), on)
	n.Launch(old, on)
	n.AwaitServing(on)
	old.Process().AwaitLog("the ledger continued without this validator")
	n.AwaitStatus(old, "answers", func(*api.StatusResponse) bool { return true })
	contains(t, n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1.00").Text(), "accepted at height")
	list := n.command(n.asking(n.Validators, "query", "refoundings", "--json")...)
	if !strings.Contains(strings.ReplaceAll(list, " ", ""), `"complete":true`) || !strings.Contains(list, "MEE-1") {
		t.Errorf("query refoundings is not the whole list: %s", list)
	}

	// It holds proof, so it cannot be reinstated. But the ledger can be recovered from it if its successor is lost.
	n.Kill(old, on)
	n.refuses("holds proof", "recover", "withdraw", datadir.SupersededFile(old.Dir), "--data", old.Dir, "--genesis", n.Genesis)
	second := n.plan(old)
	if second.Number != 2 {
		t.Errorf("the plan makes refounding %d, although the directory proves that refounding 1 was applied", second.Number)
	}
	n.apply(second, old)
	n.Start(old)
	n.takes(old)
}

// TestRecoveryForgottenFile: a new validator without refounding.tx names the file, and works once it has it.
func TestRecoveryForgottenFile(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	on := n.Validators[0]
	n.Kill(on)
	unused, r := n.planOnly(on), n.planOnly(on)
	n.apply(r, on)
	n.Start(on)
	fresh := n.admit("Shanghai")
	file := datadir.RefoundingFile(fresh.Dir)
	must(t, os.Remove(file))
	n.startFails(fresh, file) // with the new log key
	must(t, os.Remove(datadir.OriginKeyFile(fresh.Dir)))
	n.startFails(fresh, file+" is missing")
	must(t, os.WriteFile(file, unused.Raw, 0o600))
	n.startFails(fresh, file+" holds a different one")

	join := func(key string) []string {
		return []string{"recover", "join", r.file, "--data", fresh.Dir, "--log-key", key, "--genesis", n.Genesis}
	}
	n.refuses("another key of the log", join(unused.logKey)...)
	n.command(join(r.logKey)...)
	n.Start(fresh)
}
