package cluster

import (
	"bytes"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// transcript collects the log of all nodes.
type transcript struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *transcript) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *transcript) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// needsSnapshot returns a cluster whose stopped n3 needs the snapshot of the leader n1, and that snapshot's directory.
func needsSnapshot(t *testing.T) (*Cluster, string, *transcript) {
	log := new(transcript)
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 2, Logger: slog.New(slog.NewTextHandler(log, nil))})
	c.must(c.Lead("n1"))
	c.Stop("n3")
	c.pays("n1", nil, 8)
	c.must(c.Lead("n2")) // the label's entry is then later than the last block
	c.must(c.Lead("n1"))
	time.Sleep(15 * time.Second)
	c.must(c.Nodes["n1"].Snapshot())
	label, _ := c.newest("n1")
	return c, "snapshots/" + label.ID, log
}

func (c *Cluster) rewrite(name, path string, change func([]byte) []byte) {
	c.t.Helper()
	fs := c.Nodes[name].FS
	f, err := fs.Open(path)
	c.must(err)
	b, err := io.ReadAll(f)
	c.must(err)
	c.must(f.Close())
	f, err = fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified) // in place, as hard links see it
	c.must(err)
	_, err = f.WriteAt(change(b), 0)
	c.must(err)
	c.must(f.Close())
}

func garble(b []byte) []byte { copy(b, "\x01\x02\x03\x04"); return b }

func (c *Cluster) tableOf(dir string) string {
	names, err := c.Nodes["n1"].FS.List(dir + "/files")
	c.must(err)
	slices.Sort(names)
	return dir + "/files/" + names[slices.IndexFunc(names, func(s string) bool { return strings.HasSuffix(s, ".sst") })]
}

func (c *Cluster) awaitReplaced(name, dir string) {
	c.t.Helper()
	c.awaitStatus(name, "rid of "+dir, func(s consensus.Status) bool {
		_, err := c.Nodes[name].FS.Stat(dir)
		return err != nil && s.Serving
	})
}

func TestDamagedSnapshotIsReplaced(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for name, damage := range map[string]func(*Cluster, string){
		"table":         func(c *Cluster, dir string) { c.rewrite("n1", c.tableOf(dir), garble) },
		"missing table": func(c *Cluster, dir string) { c.must(c.Nodes["n1"].FS.Remove(c.tableOf(dir))) },
		"head":          func(c *Cluster, dir string) { c.rewrite("n1", dir+"/head", garble) },
		"label":         func(c *Cluster, dir string) { c.rewrite("n1", dir+"/label.json", garble) },
		"label version": func(c *Cluster, dir string) {
			c.rewrite("n1", dir+"/label.json", func(b []byte) []byte { return bytes.Replace(b, []byte(":1"), []byte(":0"), 1) })
		},
	} {
		for _, when := range []string{"running", "stopped"} {
			t.Run(name+" while "+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c, dir, _ := needsSnapshot(t)
					if damage(c, dir); when == "stopped" {
						c.Stop("n1")
						c.Start("n1")
					}
					c.awaitReplaced("n1", dir)
					c.must(c.Lead("n1"))
					c.Start("n3")
					c.Level(8)
				})
			})
		}
	}
}

// A receiver that meets the damage before the scrub does tells the sender, which replaces the snapshot.
func TestDamagedSnapshotIsRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, dir, log := needsSnapshot(t)
		c.rewrite("n1", c.tableOf(dir), garble)
		c.Start("n3")
		c.Level(8)
		text := log.String()
		if !strings.Contains(text, "n3 refused this node's snapshot: the snapshot is damaged") ||
			strings.Contains(text, "check the disk") || strings.Contains(text, "failed to get log") {
			t.Errorf("the log:\n%s", text)
		}
	})
}

func TestRestartWithLongLogLogsNoError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		log := new(transcript)
		c := New(t, Options{Voters: 1, Entities: 1, ScriptClock: true, TrailingLogs: 2, Logger: slog.New(slog.NewTextHandler(log, nil))})
		c.pays(c.Leader(), nil, 8)
		c.Stop("n1")
		c.options.SnapshotLogBytes = 1000
		c.Start("n1")
		time.Sleep(10 * time.Second)
		if first, _ := c.LogRange("n1"); first == 1 || strings.Contains(log.String(), "ERROR") {
			t.Errorf("the Raft log begins at entry %d, and the node logged:\n%s", first, log)
		}
	})
}

// While the sender has no room for a new snapshot, both sides show why the receiver does not catch up.
func TestDamagedSnapshotIsShown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, dir, _ := needsSnapshot(t)
		table := c.tableOf(dir)
		c.rewrite("n1", table, garble)
		c.Nodes["n2"].Full.Store(true) // so that n1 cannot hand over
		c.Nodes["n3"].Full.Store(true)
		time.Sleep(time.Second)
		c.Nodes["n1"].Full.Store(true)
		c.Start("n3")
		for text, name := range map[string]string{table: "n1", "free disk space": "n1", "n3 refused": "n1", "snapshot of n1": "n3"} {
			c.awaitStatus(name, "showing "+text, func(s consensus.Status) bool { return strings.Contains(s.SnapshotProblem, text) })
		}
		c.Nodes["n1"].Full.Store(false)
		_, err := c.Nodes["n1"].RenewSnapshot(t.Context())
		c.must(err)
		for _, name := range c.Names {
			c.awaitStatus(name, "sound", func(s consensus.Status) bool { return s.SnapshotProblem == "" })
		}
		c.Level(8)
	})
}
