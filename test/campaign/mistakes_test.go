//go:build linux

package campaign

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"carbonledger/test/process"
)

// mistakes are what operators and the ministry get wrong in ordinary work on five voters.
var mistakes = []fault{
	{"mistake: the wrong voter is removed while two are down", true, (*network).removeWrongVoter},
	{"mistake: a vote for a validator that is not running", false, (*network).voteTooEarly},
	{"mistake: a new directory under a voter's name", false, (*network).reuseName},
	{"mistake: a validator is started twice", false, (*network).startTwice},
	{"mistake: a majority is stopped for maintenance", false, (*network).stopMajority},
	{"mistake: foreign files in a data directory", false, (*network).leaveFiles},
	{"mistake: the next restarts follow the all-clear at once", false, (*network).hurryRestarts},
	{"mistake: an unused recovery file is shown and submitted", false, (*network).showUnusedPlan},
}

const unsafeChange = "UNSAFE_VALIDATOR_CHANGE"

// shuffled returns the validators in random order.
func (n *network) shuffled() []*validator {
	all := slices.Clone(n.nodes)
	rand.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all
}

func (n *network) terminate(all ...*validator) {
	for _, v := range all {
		n.signal(v, syscall.SIGTERM)
		<-v.process.Done()
	}
}

// commits fails the test unless the validators that run now accept a transaction.
func (n *network) commits() {
	n.t.Helper()
	n.command("deposit", "--to", "entity-2", "--yuan", "1", "--api", n.running(), "--genesis", filepath.Join(n.dir, "genesis.toml"),
		"--party", "bank", "--key", n.keyFile("bank"), "--cosign", n.keyFile("bank-2"), "--yes", "--pending", n.dir)
}

func (n *network) removeWrongVoter() {
	all := n.shuffled()
	n.kill(all[:2]...)
	n.commits()
	n.refuses(unsafeChange, n.asMinistry("validator", "remove", all[2].name)...)
	n.commits()
	n.start(all[:2]...)
}

func (n *network) voteTooEarly() {
	all := n.shuffled()
	n.kill(all[:2]...)
	n.commits()
	fresh := n.admit(all[0].site)
	n.refuses(unsafeChange, n.asMinistry("validator", "set", fresh.line, "--voter")...)
	n.drop(fresh)
	n.ministry("validator", "remove", fresh.name)
	n.refuses(unsafeChange, n.asMinistry("validator", "set", fresh.line, "--voter")...)
	n.commits()
	n.start(all[:2]...)
}

func (n *network) reuseName() {
	v := n.shuffled()[0]
	line := n.command("init", "node", "--dir", filepath.Join(n.t.TempDir(), v.name), "--name", v.name, "--site", v.site,
		"--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	n.refuses(unsafeChange, n.asMinistry("validator", "set", line, "--voter")...)
	n.refuses(unsafeChange, n.asMinistry("validator", "set", line)...)
}

func (n *network) startTwice() {
	ctx, cancel := context.WithTimeout(n.t.Context(), process.Patience)
	defer cancel()
	second := exec.CommandContext(ctx, program, "node", "--data", n.leader().dir, "--genesis", filepath.Join(n.dir, "genesis.toml"),
		"--p2p-listen", "/ip4/127.0.0.1/tcp/0", "--api-listen", loopback(0))
	second.Env = append(os.Environ(), "CARBONLEDGER_PASSPHRASE="+passphrase)
	if out, err := second.CombinedOutput(); err == nil || !strings.Contains(string(out), "is in use") {
		n.t.Errorf("a second node on one directory: %v\n%s", err, out)
	}
}

func (n *network) stopMajority() {
	stopped := n.shuffled()[:3]
	n.terminate(stopped...)
	awaitPast(time.Now().Add(away / 2))
	n.start(stopped...)
}

func (n *network) leaveFiles() {
	v := n.shuffled()[0]
	n.terminate(v)
	for _, dir := range []string{"snapshots", "state"} {
		err := errors.Join(os.MkdirAll(filepath.Join(v.dir, dir, "lost+found"), 0o700), os.WriteFile(filepath.Join(v.dir, dir, ".DS_Store"), nil, 0o600))
		if err != nil {
			n.t.Fatal(err)
		}
	}
	n.start(v)
}

// hurryRestarts stops a second site as soon as "status --wait --check" allows, while the first has a backlog.
func (n *network) hurryRestarts() {
	first := n.at(n.shuffled()[0].site)
	n.terminate(first...)
	awaitPast(time.Now().Add(away))
	n.start(first...)
	n.command("status", "--wait", "--check", "--timeout", process.Patience.String(), "--api", n.running(),
		"--genesis", filepath.Join(n.dir, "genesis.toml"), "--party", "auditor", "--key", n.keyFile("auditor"))
	others := slices.DeleteFunc(n.shuffled(), func(v *validator) bool { return slices.Contains(first, v) })
	second := n.at(others[0].site)
	n.kill(second...)
	n.commits()
	n.start(second...)
}

// showUnusedPlan has a forced recovery signed during an outage that then ends by itself.
func (n *network) showUnusedPlan() {
	n.kill(n.nodes...)
	unused := n.plan(n.shuffled()[0])
	n.refoundings = n.refoundings[:len(n.refoundings)-1]
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	n.commits()
	// Both commands may fail. What counts is that the ledger goes on.
	to := []string{"--api", n.running(), "--genesis", filepath.Join(n.dir, "genesis.toml"), "--timeout", "10s"}
	_, _ = n.run(append([]string{"query", "parameters", "--refounding", unused.file}, to...)...)
	_, _ = n.run(append([]string{"submit", unused.file}, to...)...)
	n.commits()
}
