//go:build unix

package binary

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// options describe a network that allows free transfers and checks conservation after each block.
func options(sites []string, nodeFlags ...string) process.Options {
	return process.Options{Sites: sites, InitFlags: []string{"--free-transfers"}, NodeFlags: append([]string{"--check-conservation"}, nodeFlags...)}
}

func one(nodeFlags ...string) process.Options   { return options(nil, nodeFlags...) }
func three(nodeFlags ...string) process.Options { return options(process.ThreeSites(), nodeFlags...) }

// founded adds flags for "init".
func founded(o process.Options, initFlags ...string) process.Options {
	o.InitFlags = append(o.InitFlags, initFlags...)
	return o
}

// issue returns the command that issues allowances as an adjustment, with the province's signatures.
func issue(n *process.Network, flags ...string) []string {
	return append([]string{
		"issue", "--stage", "adjustment", "--table", strings.Repeat("ab", 32), "--cosign", n.KeyFile("region"), "--cosign", n.KeyFile("region-2"),
	}, flags...)
}

// signedFile writes a party's signed transaction, and returns the file.
func signedFile(n *process.Network, party string, args ...string) string {
	n.T.Helper()
	file := filepath.Join(n.T.TempDir(), "signed.tx")
	n.AsAt(n.Validators, party, append(args, "--yes", "--out", file)...).Must()
	return file
}

// secretFile returns a file with the harness's passphrase.
func secretFile(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte(process.Passphrase+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// statusCommand runs "status" against validators, with the key of the first.
func statusCommand(n *process.Network, of []*process.Validator, flags ...string) process.Result {
	n.T.Helper()
	return n.CLI.Run(append([]string{"status", "--api", process.Addresses(of...), "--data", of[0].Dir, "--genesis", n.Genesis}, flags...)...)
}

// fill commits requests of so many deposits of one fen each, one request after the other.
func fill(n *process.Network, requests, deposits int) {
	n.T.Helper()
	keys := n.Keys("bank")
	for range requests {
		raws := make([][]byte, deposits)
		for i := range raws {
			var err error
			if raws[i], err = tx.NewTransaction(n.Founding.Hash, n.Body("bank", process.Deposit("entity-1", 1)), keys...); err != nil {
				n.T.Fatal(err)
			}
		}
		n.Commit(raws...)
	}
}

// fillUntilSnapshot commits 10,000 deposits, which exceed --max-raft-log 1, and waits until each validator has taken a
// new snapshot. That writes its state to disk and cuts its Raft log.
func fillUntilSnapshot(n *process.Network, all ...*process.Validator) {
	n.T.Helper()
	snapshots := func(v *process.Validator) []string {
		labels, err := filepath.Glob(filepath.Join(v.Dir, "snapshots", "*[0-9]", "label.json"))
		if err != nil {
			n.T.Fatal(err)
		}
		return labels
	}
	var before []string
	for _, v := range all {
		before = append(before, snapshots(v)...)
	}
	fill(n, 10, 1000)
	for _, v := range all {
		process.Until(n.T, "a new snapshot of "+v.Name, func() error {
			if !slices.ContainsFunc(snapshots(v), func(label string) bool { return !slices.Contains(before, label) }) {
				return errors.New("there is none")
			}
			return nil
		})
	}
}

// awaitAuditedNow waits until a validator's log passes the audit under the policy of the current validators.
func awaitAuditedNow(n *process.Network, v *process.Validator) {
	n.T.Helper()
	policy := filepath.Join(n.T.TempDir(), "policy.txt")
	text := n.CLI.Run("query", "policy", "--api", v.API, "--genesis", n.Genesis).Must().Stdout
	if err := os.WriteFile(policy, []byte(text), 0o600); err != nil {
		n.T.Fatal(err)
	}
	n.AwaitAudited(0, []*process.Validator{v}, "--policy", policy)
}

// awaitMissed waits until the active validators report that these are unreachable, which takes up to two leases.
func awaitMissed(n *process.Network, gone ...*process.Validator) {
	n.T.Helper()
	for _, v := range n.Active() {
		n.AwaitStatus(v, "misses its peers", func(s *api.StatusResponse) bool {
			return !slices.ContainsFunc(s.Peers, func(p api.PeerStatus) bool { return p.Reachable && slices.Contains(gone, n.Validator(p.Name)) })
		})
	}
}

// storeWithoutQuorum pauses the followers and calls submit. It returns when the leader has a new entry in its Raft log,
// which it cannot commit. A leader that steps down before that is a lost precondition.
func storeWithoutQuorum(n *process.Network, submit func()) {
	n.T.Helper()
	leader := n.Leader()
	before := n.AwaitStatus(leader, "commits its log", func(s *api.StatusResponse) bool { return s.CommitIndex == s.LastLogIndex })
	n.Pause(n.Others(leader)...)
	submit()
	after := n.AwaitStatus(leader, "stores the transaction or steps down", func(s *api.StatusResponse) bool {
		return s.LastLogIndex > before.LastLogIndex || s.Leader != leader.Name
	})
	if after.LastLogIndex == before.LastLogIndex {
		process.LostPrecondition(n.T, "%s stepped down before it stored the transaction", leader.Name)
	}
}
