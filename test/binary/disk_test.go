//go:build unix

package binary

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/node/api"
	"carbonledger/state/disk/disktest"
	"carbonledger/test/process"
)

// newest is the last file of a directory in order of name, with this ending.
func newest(t *testing.T, dir, ending string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*"+ending))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has no file *%s (%v)", dir, ending, err)
	}
	return slices.Max(files)
}

// flip changes one bit of a file, counted from its end where at is negative,
// and returns what puts it right again.
func flip(t *testing.T, path string, at int) (restore func()) {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	damaged := slices.Clone(content)
	damaged[(at+len(content))%len(content)] ^= 0x01
	write := func(b []byte) {
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(damaged)
	return func() { write(content) }
}

// size of a file.
func size(t *testing.T, path string) int {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return int(info.Size())
}

// refuses starts a node that must end with exit code 1 and these words.
func refuses(n *process.Network, v *process.Validator, words ...string) {
	n.T.Helper()
	n.Launch(v)
	said := n.AwaitExit(v).Want(1, "carbonledger: ").Stdout
	said = said[max(0, strings.LastIndex(said, "carbonledger: ")):]
	for _, w := range words {
		if !strings.Contains(said, w) {
			n.T.Errorf("%s says nothing of %q:\n%s", v.Name, w, said)
		}
	}
}

// stateDir is where a validator's live ledger lies: restoring a snapshot begins
// a new generation.
func stateDir(t *testing.T, v *process.Validator) string {
	t.Helper()
	current, err := os.ReadFile(filepath.Join(v.Dir, "state", "CURRENT"))
	if err != nil {
		t.Fatal(err)
	}
	generation, err := strconv.Atoi(strings.TrimSpace(string(current)))
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(v.Dir, "state", fmt.Sprintf("%08d", generation))
}

// TestDamagedFiles: a byte flips in a node that is down. It says so and names
// the file and the remedy, and the remedy works.
func TestDamagedFiles(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three("--max-raft-log", "1"))
	v := n.Others(n.Leader())[0]
	fillUntilSnapshot(n, v)
	n.Stop(v)

	// No more snapshots here, which would take the damage over.
	v.Flags = []string{"--max-raft-log", "128"}

	n.Subtest("raft log", func(t *testing.T) {
		log := newest(t, filepath.Join(v.Dir, "raft"), ".log")
		for _, at := range []int{20, size(t, log) / 2} {
			restore := flip(t, log, at)
			refuses(n, v, "raft's log is damaged", filepath.Base(log), "remove the node's data directory and let it rejoin as a new validator")
			restore()
		}
	})
	n.Subtest("identity", func(t *testing.T) {
		restore := flip(t, filepath.Join(v.Dir, "incarnation"), 5)
		refuses(n, v, filepath.Join(v.Dir, "incarnation"), "does not fit the public line", "init node")
		restore()
		restore = flip(t, filepath.Join(v.Dir, "node.key"), -10)
		refuses(n, v, filepath.Join(v.Dir, "node.key"))
		restore()
	})
	n.Subtest("state at start", func(t *testing.T) {
		table := newest(t, stateDir(t, v), ".sst")
		for _, at := range []int{20, -100} {
			restore := flip(t, table, at)
			refuses(n, v, table, "the store is damaged", "move "+filepath.Join(v.Dir, "state")+" away and start")
			restore()
		}
	})
	// What the start does not read is found by the scrub.
	n.Subtest("state when read", func(t *testing.T) {
		table := newest(t, stateDir(t, v), ".sst")
		// The last eighth holds what nobody asks for; the node's own scrub reads it.
		flip(t, table, -size(t, table)/8)
		n.Launch(v)
		n.AwaitExit(v).Want(1, table, "the store is damaged")
		if err := os.Rename(filepath.Join(v.Dir, "state"), filepath.Join(v.Dir, "state.damaged")); err != nil {
			t.Fatal(err)
		}
		n.Start(v)
		n.AwaitSame()
		n.AwaitStatus(v, "serves a checkpoint", func(s *api.StatusResponse) bool { return s.Log.Size_ > 0 })
		n.Audit([]*process.Validator{v}).Want(0, "passed")
	})
	n.Subtest("stored entry", func(t *testing.T) { alteredEntry(t, n, v) })
}

// alteredEntry: somebody with root changes one byte of an entry of the log that a
// node has stored, and one of a leaf. The node
// finds both, does not cosign meanwhile, and takes them from its peers.
func alteredEntry(t *testing.T, n *process.Network, v *process.Validator) {
	n.Stop(v)
	if err := errors.Join(disktest.FlipEntry(vfs.Default, stateDir(t, v), 4), disktest.FlipLeaf(vfs.Default, stateDir(t, v), 6)); err != nil {
		t.Fatal(err)
	}
	n.Start(v)
	n.AwaitStatus(v, "repairs both", func(s *api.StatusResponse) bool { return s.Log.Repaired >= 2 && s.Log.Problem == "" })
	n.Audit(n.Validators).Want(0, "passed")
}

// copyOf a data directory, as a backup program makes it.
func copyOf(t *testing.T, from, to string) {
	t.Helper()
	if out, err := exec.Command("cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v: %s", from, err, out)
	}
}

// TestRolledBackDirectory: a node whose data directory is an old copy has
// forgotten what it acknowledged, and one whose disk is new has no vote. Neither
// takes part; a directory with a new name does, once it is admitted.
func TestRolledBackDirectory(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	v := n.Others(n.Leader())[0]
	rest := n.Others(v)
	n.Stop(v)
	backup := filepath.Join(t.TempDir(), "backup")
	copyOf(t, v.Dir, backup)
	n.Start(v)
	fill(n, 20, 1)
	n.AwaitSame()
	n.Kill(v)
	if err := os.Rename(v.Dir, v.Dir+".good"); err != nil {
		t.Fatal(err)
	}
	copyOf(t, backup, v.Dir)
	refuses(n, v, "this voter has lost what it acknowledged", "has its signature of start number", "It must not vote again under this identity",
		"carbonledger init node", "carbonledger validator set --voter=false")
	// Trying again does not wear it down.
	refuses(n, v, "this voter has lost what it acknowledged")

	// An empty directory under the old name.
	if err := os.RemoveAll(v.Dir); err != nil {
		t.Fatal(err)
	}
	refuses(n, v, v.Dir, "is not a validator's data directory", "carbonledger init node")
	secret := secretFile(t)
	process.Run(t, "init", "node", "--dir", v.Dir, "--name", v.Name, "--site", v.Site, "--p2p", fmt.Sprint("/ip4/127.0.0.1/tcp/", v.PeerPort),
		"--passphrase-file", secret, "--work-factor", "10").Must()
	refuses(n, v, "genesis names the validator "+v.Name+" with a node key or incarnation that differs", "a directory with a new name")

	// The remedy.
	fresh := n.Admit(v.Site+"-new", v.Site)
	n.Start(fresh)
	n.Remove(v)
	n.Promote(fresh)
	n.Kill(rest[0])
	n.Leader()
	n.AsAt([]*process.Validator{fresh}, "bank", "deposit", "--to", "entity-2", "--yuan", "1", "--yes").Must()
	awaitAuditedNow(n, fresh)
}
