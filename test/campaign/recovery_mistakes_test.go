//go:build linux

package campaign

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/datadir"
	"carbonledger/test/process"
	"carbonledger/tx"
)

func (n *network) genesisFile() string { return filepath.Join(n.dir, "genesis.toml") }

// asking completes a command with the genesis document and the addresses of some validators.
func (n *network) asking(at []*validator, args ...string) []string {
	var addresses []string
	for _, v := range at {
		addresses = append(addresses, v.api)
	}
	return append(args, "--api", strings.Join(addresses, ","), "--genesis", n.genesisFile())
}

// as completes a command with the signatures of two persons of a party.
func (n *network) as(party string, args ...string) []string {
	return append(args, "--party", party, "--key", n.keyFile(party), "--cosign", n.keyFile(party+"-2"), "--yes", "--pending", n.dir)
}

// planOnly signs a refounding without telling the network's clients of it.
func (n *network) planOnly(dead ...*validator) refounding {
	n.t.Helper()
	defer func() { n.refoundings = nil }()
	return n.plan(dead...)
}

func (r refounding) unsigned() string { return strings.TrimSuffix(r.file, ".tx") + ".asked" }

// running is a network whose validators serve and have the same transaction.
func running(t *testing.T, sites ...string) *network {
	t.Helper()
	n := found(t, sites...)
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	n.takes(n.nodes[0], "first")
	n.alike()
	return n
}

// awaitLog waits until a validator has logged a text.
func (n *network) awaitLog(v *validator, text string) {
	n.t.Helper()
	process.Await(n.t, v.name+" logs "+text, func() (any, error) {
		logged, err := os.ReadFile(filepath.Join(n.dir, v.name+".log"))
		if err == nil && !strings.Contains(string(logged), text) {
			err = errors.New(v.process.Tail())
		}
		return nil, err
	})
}

// startFails starts a validator that must exit with a text.
func (n *network) startFails(v *validator, text string) {
	n.t.Helper()
	n.start(v)
	process.Await(n.t, v.name+" exits", func() (any, error) {
		if v.process.Running() {
			return nil, errors.New(v.process.Tail())
		}
		return nil, nil
	})
	if said := v.process.Tail(); !strings.Contains(said, text) {
		n.t.Fatalf("%s exits without %q:\n%s", v.name, text, said)
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(process.PlainSpaces(text), part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// TestRecoveryIgnoresUsedReferences: neither a used reference nor a submitted recovery file blocks a recovery.
func TestRecoveryIgnoresUsedReferences(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v := n.nodes[0]
	n.command(n.as("ministry", n.asking(n.nodes, "take-state-root", "--reference", "refounding-1")...)...)
	n.kill(v)
	submitted := n.planOnly(v)
	n.start(v)
	n.awaitServing(v)
	if out, err := n.run(n.asking(n.nodes, "submit", submitted.file)...); err == nil {
		t.Fatalf("a running validator accepts a refounding: %s", out)
	}
	n.kill(v)
	n.apply(n.plan(v), v)
	n.start(v)
	n.takes(v, "recovered")
}

// TestRecoveryPlanFindsObstacles: what would fail after six people have signed fails in the plan, and leaves no file.
func TestRecoveryPlanFindsObstacles(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	v, work := n.nodes[0], t.TempDir()
	n.kill(v)
	key, out, taken := filepath.Join(work, "new.key"), filepath.Join(work, "refound.tx"), filepath.Join(work, "taken.txt")
	n.command("keys", "new", "--work-factor", "10", key)
	public := n.command("keys", "show", key)
	plan := func(more ...string) []string {
		return append([]string{"recover", "plan", v.dir, "--genesis", n.genesisFile(), "--document", "d", "--off", "o", "--log-key", public, "--out", out}, more...)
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
		{"current log key", []string{"--log-key", tx.PublicKey{Scheme: tx.Ed25519, Key: n.founding.LogKey}.String()}},
		{"new", []string{"--validators", line, "--validators", line}},
	} {
		n.refuses(c.want, plan(c.args...)...)
		if exists(out) {
			t.Errorf("the refused plan with %v leaves its file", c.args)
			must(t, os.Remove(out))
		}
	}
	contains(t, n.command(plan()...), "ministry: 2 persons of ministry", "auditor: 2 persons of auditor", "valid until")
	contains(t, n.command("show", out, "--genesis", n.genesisFile()), "signatures none yet", "wuhan-1 in Wuhan goes on")

	// A plan that has expired cannot be applied.
	late := n.planOnly(v)
	must(t, os.Remove(out), os.Remove(late.file))
	n.command(plan("--valid-for", "1ms")...)
	n.command("cosign", out, "--out", late.file, "--yes", "--genesis", n.genesisFile(), "--key", n.keyFile("ministry"))
	n.refuses("expired", "recover", "apply", late.file, "--data", v.dir, "--log-key", key, "--genesis", n.genesisFile())

	// Without an auditor nobody could sign.
	n.start(v)
	n.awaitServing(v)
	n.command(n.as("registry", n.asking(n.nodes, "account", "close", "auditor", "--document", "d")...)...)
	n.kill(v)
	must(t, os.Remove(out))
	n.refuses("no party with the role auditor", plan()...)
}

// TestRecoverySignedButNotApplied: a signed plan retires nobody, and can be withdrawn.
func TestRecoverySignedButNotApplied(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan", "Shanghai", "Beijing")
	n.kill(n.nodes...)
	on := n.nodes[0]
	r := n.planOnly(on)
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	_, refused := n.run(n.asking(n.nodes, "query", "parameters", "--refounding", r.file)...)
	for _, v := range n.nodes {
		if exists(datadir.SupersededFile(v.dir)) {
			t.Fatalf("%s has retired on a refounding that was only signed", v.name)
		}
	}
	contains(t, fmt.Sprint(refused), "signed but never applied")
	n.takes(on, "payments-go-on")

	n.kill(n.nodes...)
	r = n.planOnly(on)
	n.command("recover", "withdraw", r.unsigned(), "--data", on.dir, "--genesis", n.genesisFile())
	n.refuses("was withdrawn", "recover", "apply", r.file, "--data", on.dir, "--log-key", r.logKey, "--genesis", n.genesisFile())

	// Copying the file into a directory is not applying it.
	r = n.planOnly(on)
	for v, text := range map[*validator]string{on: "not applied", n.nodes[1]: "from before refounding 1"} {
		origin, err := os.ReadFile(datadir.OriginKeyFile(v.dir))
		must(t, err, os.Remove(datadir.OriginKeyFile(v.dir)), os.WriteFile(datadir.RefoundingFile(v.dir), r.Raw, 0o600))
		n.startFails(v, text)
		if v == on {
			n.refuses("not applied", "recover", "apply", r.file, "--data", on.dir, "--log-key", r.logKey, "--genesis", n.genesisFile())
		}
		must(t, os.Remove(datadir.RefoundingFile(v.dir)), os.WriteFile(datadir.OriginKeyFile(v.dir), origin, 0o600))
	}
	n.start(n.nodes...)
	n.takes(on, "still-healthy")
}

// TestRecoveryForkAlarm: two refoundings with one number raise an alarm on both nodes, in status and in clients.
func TestRecoveryForkAlarm(t *testing.T) {
	t.Parallel()
	for _, meeting := range []string{"status asks both", "the nodes reach each other"} {
		t.Run(meeting, func(t *testing.T) {
			n := running(t, "Wuhan", "Shanghai")
			a, b := n.nodes[0], n.nodes[1]
			n.kill(a, b)
			kept, dropped := n.planOnly(a), n.planOnly(b)
			n.apply(kept, a)
			n.apply(dropped, b)
			if meeting == "status asks both" {
				n.lines.cut(a.site)
			}
			n.start(a, b)
			n.takes(a, "only-here")
			payment, journal := filepath.Join(n.dir, "payment.tx"), filepath.Join(n.dir, "journal")
			must(t, os.WriteFile(payment, n.sign("bank", "only-there", n.keys("bank"), deposit("entity-1", 2)), 0o644))
			n.command(n.asking([]*validator{b}, "submit", payment, "--journal", journal)...)
			if meeting == "status asks both" {
				n.refuses("ALARM", n.asking(n.nodes, "status")...)
			}
			n.awaitLog(a, "the ledger has forked")
			n.awaitLog(b, "the ledger has forked")
			if meeting != "status asks both" {
				return
			}
			n.kill(a, b)
			n.start(a)
			n.takes(a, "keeps-serving")
			only := []*validator{a}
			n.refuses("ALARM", n.asking(only, "status")...) // it survives a restart

			// The operators keep one side. What the other accepted is salvaged, or sent again by its journal.
			n.kill(a)
			contains(t, n.command("recover", "withdraw", datadir.ConflictFile(a.dir), "--data", a.dir, "--genesis", n.genesisFile()), "fork alarm cleared true")
			n.start(a)
			n.command(n.asking(only, "status", "--wait")...)
			contains(t, n.command("recover", "salvage", b.dir, "--refounded", kept.file, "--out", filepath.Join(n.dir, "found"), "--genesis", n.genesisFile()), "only-there")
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
	old, on := n.nodes[0], n.nodes[1]
	n.kill(old, on)
	n.apply(n.planOnly(on), on)
	n.start(old, on)
	n.awaitServing(on)
	n.awaitLog(old, "the ledger continued without this validator")
	process.Await(t, "the retired validator answers", func() (any, error) { return n.status(old) })
	contains(t, n.command(n.as("bank", n.asking(n.nodes, "deposit", "--to", "entity-1", "--yuan", "1.00")...)...), "accepted at height")
	list := n.command(n.asking(n.nodes, "query", "refoundings", "--json")...)
	if !strings.Contains(strings.ReplaceAll(list, " ", ""), `"complete":true`) || !strings.Contains(list, "MEE-1") {
		t.Errorf("query refoundings is not the whole list: %s", list)
	}

	// It holds proof, so it cannot be reinstated. But the ledger can be recovered from it if its successor is lost.
	n.kill(old, on)
	n.refuses("holds proof", "recover", "withdraw", datadir.SupersededFile(old.dir), "--data", old.dir, "--genesis", n.genesisFile())
	n.apply(n.planOnly(old), old)
	n.start(old)
	n.takes(old, "recovered-again")
}

// TestRecoveryForgottenFile: a new validator without refounding.tx names the file, and works once it has it.
func TestRecoveryForgottenFile(t *testing.T) {
	t.Parallel()
	n := running(t, "Wuhan")
	on := n.nodes[0]
	n.kill(on)
	unused, r := n.planOnly(on), n.planOnly(on)
	n.apply(r, on)
	n.start(on)
	n.awaitServing(on)
	fresh := n.admit("Shanghai")
	file := datadir.RefoundingFile(fresh.dir)
	must(t, os.Remove(file))
	n.startFails(fresh, file) // with the new log key
	must(t, os.Remove(datadir.OriginKeyFile(fresh.dir)))
	n.startFails(fresh, file+" is missing")
	must(t, os.WriteFile(file, unused.Raw, 0o600))
	n.startFails(fresh, file+" holds a different one")

	join := func(key string) []string {
		return []string{"recover", "join", r.file, "--data", fresh.dir, "--log-key", key, "--genesis", n.genesisFile()}
	}
	n.refuses("another key of the log", join(unused.logKey)...)
	n.command(join(r.logKey)...)
	n.start(fresh)
	n.awaitServing(fresh)
}
