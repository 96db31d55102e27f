//go:build unix

package binary

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/node/datadir"
	"carbonledger/test/process"
)

// The only voter is replaced, so its own signature of its removal is needed. The next newcomer knows no running
// validator, and gets a snapshot that no founder has signed.
func TestJoinAfterTheLastFounder(t *testing.T) {
	t.Parallel()
	n := process.Start(t, process.Options{Sites: []string{"Wuhan"}, NodeFlags: []string{"--max-raft-log", "1"}, Lease: 2 * time.Second, AnyLeader: true})
	founder := n.Validators[0]
	fill(n, 270, 1)
	fillUntilSnapshot(n, founder)
	successor := n.Admit("wuhan-2", "Wuhan")
	if err := os.Remove(datadir.OriginKeyFile(successor.Dir)); err != nil {
		t.Fatal(err)
	}
	n.Start(successor)
	n.Promote(successor)
	n.As("ministry", "validator", "remove", founder.Name, "--yes").Want(3, "no running voter would hold the log's key")
	n.CLI.Run("init", "log-key", datadir.OriginKeyFile(founder.Dir), "--dir", successor.Dir,
		"--passphrase-file", secretFile(t), "--work-factor", "2").Must()
	n.Stop(successor)
	n.Start(successor)
	n.Remove(founder)
	process.Until(t, "the removal is signed", func() error {
		r := n.As("auditor", "query", "voters")
		if !strings.Contains(process.PlainSpaces(r.Stdout), "removed wuhan-1 wuhan-1 wuhan-2 true") {
			return fmt.Errorf("the chain is %s", r.Output())
		}
		return nil
	})
	n.Kill(founder)

	newcomer := n.Admit("wuhan-3", "Wuhan")
	n.Start(newcomer)
	n.AwaitSame()
	if current, err := os.ReadFile(filepath.Join(newcomer.Dir, "state", "CURRENT")); err != nil || strings.TrimSpace(string(current)) == "1" {
		t.Errorf("the newcomer took no snapshot: CURRENT %q, %v", current, err)
	}
	awaitAuditedNow(n, newcomer)
}

// A newcomer would refuse a snapshot that most voters signed with keys which they have since replaced.
func TestJoinAfterNodeKeysRotated(t *testing.T) {
	t.Parallel()
	o := three("--max-raft-log", "1")
	o.AnyLeader = true
	n := process.Start(t, o)
	fill(n, 270, 1)
	fillUntilSnapshot(n, n.Validators...)
	for _, v := range n.Others(n.Leader()) {
		n.Stop(v)
		n.Does("ministry", "validator", "set", n.CLI.Run("init", "node-key", "--dir", v.Dir).Must().Text(), "--voter")
		n.Start(v)
		n.AwaitSame()
	}
	n.Start(n.Admit("chengdu-1", "Chengdu"))
	n.AwaitSame()
}

func TestBackupFromAFullDisk(t *testing.T) {
	t.Parallel()
	n := process.Start(t, process.Options{Sites: []string{"Wuhan"}})
	height := n.Commit(n.Sign("bank", process.Deposit("entity-1", 1)))[0].Height
	n.AwaitAudited(height, n.Validators)
	v := n.Validators[0]
	n.Stop(v)
	v.Flags = []string{"--min-free-disk", "1000000000"}
	n.Launch(v)
	n.AwaitCheckpoint(v)
	n.AwaitAudited(height, n.Validators)
}
