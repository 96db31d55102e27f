//go:build linux

package campaign

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/release"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
)

// TestRecoveryAcrossReleases: what release e3f1a5c planned, applied or left behind keeps working. The test
// switches the program of the whole package, so it must not run in parallel.
func TestRecoveryAcrossReleases(t *testing.T) {
	current, earlier := program, filepath.Join(t.TempDir(), "carbonledger")
	must(t, release.Build(t.Context(), release.Version1, earlier))
	scenario := func(name string, play func(t *testing.T)) {
		defer func() { program = current }()
		program = earlier
		t.Run(name, play)
	}
	const retired = "without this validator" // the releases word the rest differently

	scenario("a validator that retired on an unused plan", func(t *testing.T) {
		n := running(t, "Wuhan")
		v := n.nodes[0]
		n.kill(v)
		unused, second := n.planOnly(v), n.planOnly(v)
		n.start(v)
		n.awaitServing(v)
		_, _ = n.run(n.asking(n.nodes, "query", "parameters", "--refounding", unused.file)...) // fails, and retires it
		n.awaitLog(v, retired)
		n.kill(v)
		disk := n.copyOf(v)
		n.apply(second, v) // leaves superseded.tx behind

		program = current
		n.start(v)
		n.takes(v, "after-the-second-plan")
		n.kill(v)

		copyDisk(t, disk.dir, v.dir)
		n.start(v)
		awaitProblem(n, v, "recover withdraw")
		n.kill(v)
		contains(t, n.command("recover", "withdraw", datadir.SupersededFile(v.dir), "--data", v.dir, "--genesis", n.genesisFile()), "validator reinstated true")
		n.start(v)
		n.takes(v, "reinstated")
	})

	for name, programs := range map[string][2]string{"the survivor is upgraded": {current, earlier}, "the old validator is upgraded": {earlier, current}} {
		scenario(name, func(t *testing.T) {
			n := running(t, "Wuhan", "Shanghai")
			on, old := n.nodes[0], n.nodes[1]
			n.kill(on, old)
			r := n.planOnly(on)
			program = programs[0]
			n.apply(r, on)
			n.start(on)
			n.takes(on, "recovered")
			program = programs[1]
			n.start(old)
			n.awaitLog(old, retired)
		})
	}

	scenario("a new validator that retired for lack of the file", func(t *testing.T) {
		n := running(t, "Wuhan")
		on := n.nodes[0]
		n.kill(on)
		r := n.planOnly(on)
		n.apply(r, on)
		n.start(on)
		n.awaitServing(on)
		fresh := n.admit("Shanghai")
		must(t, os.Remove(datadir.RefoundingFile(fresh.dir)), os.Remove(datadir.OriginKeyFile(fresh.dir)))
		n.start(fresh)
		n.awaitLog(fresh, retired)
		n.kill(fresh)
		program = current
		n.startFails(fresh, "refounding.tx is missing")
		n.command("recover", "join", r.file, "--data", fresh.dir, "--log-key", r.logKey, "--genesis", n.genesisFile())
		n.start(fresh)
		n.awaitServing(fresh)
	})

	scenario("an apply that stopped at a mount point", func(t *testing.T) {
		n := running(t, "Wuhan")
		v := n.nodes[0]
		n.kill(v)
		r, raft := n.planOnly(v), []string{filepath.Join(v.dir, "raft")}
		apply := []string{"recover", "apply", r.file, "--data", v.dir, "--log-key", r.logKey, "--genesis", n.genesisFile()}
		if out, err := mounted(t, raft, apply...); err == nil || !strings.Contains(out, "busy") {
			t.Fatalf("the earlier release: %v\n%s", err, out)
		}
		program = current
		if out, err := mounted(t, raft, apply...); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		n.start(v)
		n.takes(v, "recovered")
	})
}

func awaitProblem(n *network, v *validator, text string) {
	n.t.Helper()
	n.awaitStatus(v, "reports "+text, func(s *api.StatusResponse) error {
		if s.Serving || !strings.Contains(s.Problem, text) {
			return fmt.Errorf("serving %v, problem %q", s.Serving, s.Problem)
		}
		return nil
	})
}
