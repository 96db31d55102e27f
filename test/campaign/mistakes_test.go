//go:build linux

package campaign

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"carbonledger/test/process"
)

// mistakes are what operators and the ministry get wrong in ordinary work on five voters.
var mistakes = []fault{
	{"mistake: the wrong voter is removed while two are down", true, plain((*network).removeWrongVoter)},
	{"mistake: a vote for a validator that is not running", false, plain((*network).voteTooEarly)},
	{"mistake: a new directory under a voter's name", false, plain((*network).reuseName)},
	{"mistake: a validator is started twice", false, plain((*network).startTwice)},
	{"mistake: a majority is stopped for maintenance", false, plain((*network).stopMajority)},
	{"mistake: foreign files in a data directory", false, plain((*network).leaveFiles)},
	{"mistake: the next restarts follow the all-clear at once", false, plain((*network).hurryRestarts)},
	{"mistake: an unused recovery file is shown and submitted", false, plain((*network).showUnusedPlan)},
}

const unsafeChange = "UNSAFE_VALIDATOR_CHANGE"

// shuffled returns the validators in random order.
func (n *network) shuffled() []*validator {
	all := slices.Clone(n.Validators)
	n.random.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all
}

// commits fails the test unless the validators that run now accept a transaction.
func (n *network) commits() {
	n.T.Helper()
	n.Does("bank", "deposit", "--to", "entity-2", "--yuan", "1")
}

func (n *network) removeWrongVoter() {
	all := n.shuffled()
	n.Kill(all[:2]...)
	n.commits()
	wantFailure(n.As("ministry", "validator", "remove", all[2].Name, "--yes"), unsafeChange)
	n.commits()
	n.Start(all[:2]...)
}

func (n *network) voteTooEarly() {
	all := n.shuffled()
	n.Kill(all[:2]...)
	n.commits()
	fresh := n.admit(all[0].Site)
	wantFailure(n.As("ministry", "validator", "set", fresh.Descriptor, "--voter", "--yes"), unsafeChange)
	n.Remove(fresh)
	wantFailure(n.As("ministry", "validator", "set", fresh.Descriptor, "--voter", "--yes"), unsafeChange)
	n.commits()
	n.Start(all[:2]...)
}

func (n *network) reuseName() {
	v := n.shuffled()[0]
	line := n.command("init", "node", "--dir", filepath.Join(n.T.TempDir(), v.Name), "--name", v.Name, "--site", v.Site,
		"--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "10")
	wantFailure(n.As("ministry", "validator", "set", line, "--voter", "--yes"), unsafeChange)
	wantFailure(n.As("ministry", "validator", "set", line, "--yes"), unsafeChange)
}

func (n *network) startTwice() {
	n.refuses("is in use", "node", "--data", n.Leader().Dir, "--genesis", n.Genesis,
		"--p2p-listen", "/ip4/127.0.0.1/tcp/0", "--api-listen", process.Loopback(0))
}

func (n *network) stopMajority() {
	stopped := n.shuffled()[:3]
	n.Stop(stopped...)
	process.HoldFault(away / 2)
	n.restart(stopped...)
}

func (n *network) leaveFiles() {
	v := n.shuffled()[0]
	n.Stop(v)
	for _, dir := range []string{"snapshots", "state"} {
		err := errors.Join(os.MkdirAll(filepath.Join(v.Dir, dir, "lost+found"), 0o700), os.WriteFile(filepath.Join(v.Dir, dir, ".DS_Store"), nil, 0o600))
		if err != nil {
			n.T.Fatal(err)
		}
	}
	n.Start(v)
}

// hurryRestarts stops a second site as soon as "status --wait --check" allows, while the first has a backlog.
func (n *network) hurryRestarts() {
	first := n.At(n.shuffled()[0].Site)
	n.Stop(first...)
	process.HoldFault(away)
	n.Launch(first...)
	n.As("auditor", "status", "--wait", "--check", "--timeout", process.Patience.String()).Must()
	others := slices.DeleteFunc(n.shuffled(), func(v *validator) bool { return slices.Contains(first, v) })
	second := n.At(others[0].Site)
	n.Kill(second...)
	n.commits()
	n.Start(second...)
}

// showUnusedPlan has a forced recovery signed during an outage that then ends by itself.
func (n *network) showUnusedPlan() {
	n.Kill(n.Validators...)
	unused := n.planOnly(n.shuffled()[0])
	n.restart(n.Validators...)
	n.commits()
	// Both commands may fail. What counts is that the ledger goes on.
	n.CLI.Run(n.asking(n.Validators, "query", "parameters", "--refounding", unused.file, "--timeout", "10s")...)
	n.CLI.Run(n.asking(n.Validators, "submit", unused.file, "--timeout", "10s")...)
	n.commits()
}
