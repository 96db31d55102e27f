//go:build linux

package campaign

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/release"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/test/process"
)

// use makes a program the one of all commands, and of validators from their next start.
func (n *network) use(program string) {
	n.CLI.Program = program
	for _, v := range n.Validators {
		v.Program = program
	}
}

// TestRecoveryAcrossReleases: what release e3f1a5c planned, applied or left behind keeps working.
func TestRecoveryAcrossReleases(t *testing.T) {
	t.Parallel()
	current, earlier := process.Program(), filepath.Join(t.TempDir(), "carbonledger")
	must(t, release.Build(t.Context(), release.Version1, earlier))
	scenario := func(name string, sites []string, play func(*testing.T, *network)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t, process.Options{Sites: sites, Program: earlier})
			n.takes(n.Validators[0])
			n.AwaitSame()
			play(t, n)
		})
	}
	const retired = "without this validator" // the releases word the rest differently

	scenario("a validator that retired on an unused plan", []string{"Wuhan"}, func(t *testing.T, n *network) {
		v := n.Validators[0]
		n.Kill(v)
		unused, second := n.planOnly(v), n.planOnly(v)
		n.Start(v)
		n.ExpectElection()
		n.CLI.Run(n.asking(n.Validators, "query", "parameters", "--refounding", unused.file)...) // fails, and retires it
		v.Process().AwaitLog(retired)
		n.Kill(v)
		disk := n.copyOf(v)
		n.apply(second, v) // leaves superseded.tx behind

		n.use(current)
		n.Start(v)
		n.takes(v)
		n.Kill(v)

		copyDisk(t, disk.Dir, v.Dir)
		n.Launch(v)
		n.AwaitStatus(v, "names the remedy", func(s *api.StatusResponse) bool {
			return !s.Serving && strings.Contains(s.Problem, "recover withdraw")
		})
		n.Kill(v)
		contains(t, n.command("recover", "withdraw", datadir.SupersededFile(v.Dir), "--data", v.Dir, "--genesis", n.Genesis), "validator reinstated true")
		n.Start(v)
		n.takes(v)
	})

	for name, applier := range map[string]string{"a plan that was not applied": current, "a plan that was applied": earlier} {
		scenario(name, []string{"Wuhan", "Shanghai"}, func(t *testing.T, n *network) {
			on, old := n.Validators[0], n.Validators[1]
			n.Kill(on, old)
			r := n.planOnly(on)
			n.use(applier)
			n.apply(r, on)
			n.use(current)
			n.Start(on)
			n.takes(on)
			n.Launch(old)
			old.Process().AwaitLog(retired)
		})
	}

	scenario("a new validator that retired for lack of the file", []string{"Wuhan"}, func(t *testing.T, n *network) {
		on := n.Validators[0]
		n.Kill(on)
		r := n.planOnly(on)
		n.apply(r, on)
		n.Start(on)
		fresh := n.admit("Shanghai")
		must(t, os.Remove(datadir.RefoundingFile(fresh.Dir)), os.Remove(datadir.OriginKeyFile(fresh.Dir)))
		n.Launch(fresh)
		fresh.Process().AwaitLog(retired)
		n.Kill(fresh)
		n.use(current)
		n.startFails(fresh, "refounding.tx is missing")
		n.command("recover", "join", r.file, "--data", fresh.Dir, "--log-key", r.logKey, "--genesis", n.Genesis)
		n.Start(fresh)
	})

	scenario("an apply that stopped at a mount point", []string{"Wuhan"}, func(t *testing.T, n *network) {
		v := n.Validators[0]
		n.Kill(v)
		r, raft := n.planOnly(v), []string{filepath.Join(v.Dir, "raft")}
		apply := []string{"recover", "apply", r.file, "--data", v.Dir, "--log-key", r.logKey, "--genesis", n.Genesis}
		wantFailure(n.mounted(raft, apply...), "busy")
		n.use(current)
		n.mounted(raft, apply...).Must()
		n.Start(v)
		n.takes(v)
	})
}
