//go:build unix

package binary

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// saveLog keeps a copy of a validator's log up to a height.
func saveLog(n *process.Network, v *process.Validator, height uint64) (dir string) {
	n.T.Helper()
	dir = filepath.Join(n.T.TempDir(), "archive")
	n.AwaitAudited(height, []*process.Validator{v}, "--save", dir)
	return dir
}

func rebuild(n *process.Network, v *process.Validator, archive string) process.Result {
	n.T.Helper()
	return process.Run(n.T, "rebuild", archive, "--data", v.Dir, "--genesis", n.Genesis, "--policy", n.Path("policy.txt"))
}

// holds compares what a node says of entity-1's allowances.
func holds(n *process.Network, v *process.Validator, tonnes int, flags ...string) {
	n.T.Helper()
	args := append([]string{"query", "holdings", "entity-1", "--json"}, flags...)
	n.AsAt([]*process.Validator{v}, "auditor", args...).Want(0, fmt.Sprintf(`"tonnes":%d,`, tonnes))
}

// answersAlone: with nobody else there, a rebuilt node shows what the archive has.
func answersAlone(n *process.Network, v *process.Validator, height uint64, id string, holding int) {
	n.T.Helper()
	s := n.AwaitStatus(v, "answers", func(s *api.StatusResponse) bool { return s.Head.Height == height && s.Log.Size_ > height })
	if s.Serving {
		n.T.Error("a node without others says that it serves")
	}
	alone := []*process.Validator{v}
	holds(n, v, holding, "--allow-stale")
	process.Run(n.T, "receipt", id, "--api", v.API, "--allow-stale").Want(0, "accepted")
	proof := filepath.Join(n.T.TempDir(), "r.tlog-proof")
	n.AsAt(alone, "auditor", "receipt", "get", id, "--out", proof, "--allow-stale").Must()
	process.Run(n.T, "receipt", "verify", proof, "--policy", n.Path("policy.txt")).Want(0, "verified")
	n.Audit(alone).Want(0, "passed")
}

// TestRebuild: a node is rebuilt from an archive alone, with every other node down.
// It answers at once, and goes on when the others are back: from Raft's log, and
// where that was cut from a snapshot.
func TestRebuild(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three("--max-raft-log", "1"))
	founders := n.Validators
	n.Does("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "100", "--document", "d-1")...)
	n.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "101", "--yes").Want(3)
	fill(n, 5, 3)
	fresh := n.Admit("chengdu-1", "Chengdu")
	file := signedFile(n, "entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "30")
	id := n.As("entity-1", "submit", file, "--json").Must().JSON()["id"].(string)
	height := n.AwaitSame(founders...).Height
	archive := saveLog(n, founders[0], height)

	n.Subtest("refused", func(t *testing.T) {
		rebuild(n, founders[0], archive).Want(1, "is in use by process")
		spoiled := filepath.Join(t.TempDir(), "spoiled")
		copyOf(t, archive, spoiled)
		bundles, err := filepath.Glob(filepath.Join(spoiled, "tile", "entries", "*.p", "*"))
		if err != nil || len(bundles) == 0 {
			t.Fatal(bundles, err)
		}
		for _, b := range bundles { // one for each checkpoint that was seen
			flip(t, b, -20)
		}
		rebuild(n, fresh, spoiled).Want(1, "the archive is wrong at entry")
		process.Run(t, "rebuild", archive, "--data", fresh.Dir).Want(2, "give --genesis")
		rebuild(n, fresh, filepath.Join(archive, "nowhere")).Want(1)
		if _, err := os.Stat(filepath.Join(fresh.Dir, "state")); err == nil {
			t.Error("a refused rebuild leaves a state")
		}
	})
	// What the archive does not have yet, and the end of the others.
	n.Does("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "7")
	n.Kill(founders...)
	rebuild(n, founders[0], archive).Want(1, "is a voter of the genesis document", "new name")
	rebuild(n, fresh, archive).Want(0, "rebuilt: start the node", fmt.Sprint(height))
	rebuild(n, fresh, archive).Want(1, "is not empty")
	n.Launch(fresh)
	answersAlone(n, fresh, height, id, 70)
	// Stopped and started it counts again.
	n.Stop(fresh)
	n.Launch(fresh)
	answersAlone(n, fresh, height, id, 70)

	n.Start(founders...)
	n.AwaitServing(fresh)
	n.AwaitSame()
	holds(n, fresh, 63)
	n.Promote(fresh)
	n.Kill(founders[0])
	n.AwaitServing()
	n.Does("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "3")
	n.Start(founders[0])
	n.AwaitSame()
	awaitAuditedNow(n, fresh)
	if current, err := os.ReadFile(filepath.Join(fresh.Dir, "state", "CURRENT")); err != nil || strings.TrimSpace(string(current)) != "1" {
		t.Errorf("it did not go on from what was rebuilt: generation %q, %v", current, err)
	}

	n.Subtest("the log was cut", func(t *testing.T) {
		second := n.Admit("lhasa-1", "Lhasa")
		rebuild(n, second, archive).Want(0, "rebuilt")
		fill(n, 270, 1)
		fillUntilSnapshot(n, n.Active()...) // the rebuilt one too, which has learned its place
		n.Start(second)
		n.AwaitSame()
		if current, err := os.ReadFile(filepath.Join(second.Dir, "state", "CURRENT")); err != nil || strings.TrimSpace(string(current)) == "1" {
			t.Errorf("it took no snapshot: CURRENT %q, %v", current, err)
		}
		holds(n, second, 60)
		awaitAuditedNow(n, second)
	})
}
