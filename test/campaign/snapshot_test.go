//go:build linux

package campaign

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// A validator joins although the snapshot that it needs is damaged.
func TestJoinWithDamagedSnapshot(t *testing.T) {
	t.Parallel()
	// Catching up with the clock makes enough empty blocks for the log to be cut.
	n := start(t, process.Options{
		InitFlags: []string{"--start", time.Now().AddDate(0, 0, -100).Format(time.RFC3339)}, NodeFlags: []string{"--max-raft-log", "1"},
	})
	leader := n.Validators[0]
	n.takes(leader)
	n.AwaitStatus(leader, "a log that was cut", func(s *api.StatusResponse) bool { return s.LogBytes < 1<<20 })
	fresh := n.admit("Beijing")
	contains(t, n.command("snapshot", "--data", leader.Dir), leader.Name)
	tables, err := filepath.Glob(filepath.Join(leader.Dir, "snapshots", "*", "files", "*.sst"))
	if must(t, err); len(tables) == 0 {
		t.Fatal("no snapshot has a table")
	}
	for _, table := range tables {
		if f, err := os.OpenFile(table, os.O_WRONLY, 0); !errors.Is(err, os.ErrNotExist) { // the scrub may be quicker
			must(t, err)
			_, err = f.WriteAt([]byte{1, 2, 3, 4}, 20)
			must(t, err, f.Close())
		}
	}
	n.Start(fresh)
	leader.Process().AwaitLog("replacing a damaged snapshot")
	if strings.Contains(fresh.Log(), "check the disk") {
		t.Errorf("the receiver blames its own disk:\n%s", fresh.Log())
	}
	for _, v := range n.Validators {
		n.AwaitStatus(v, "no warning", func(s *api.StatusResponse) bool {
			return !slices.ContainsFunc(s.Warnings, func(w api.Warning) bool { return w.Kind == "snapshot" })
		})
	}
	n.Stop(fresh)
	n.refuses("is stopped", "snapshot", "--data", fresh.Dir, "--timeout", "100ms")
}
