package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/warning"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// The voter n1 runs twice, with the same keys and the unchanged program. All other voters are honest.
const (
	original = "n1"
	copied   = "n1'"
)

// twinCluster is a cluster in which every voter has a site of its own, and one has a twin.
type twinCluster struct {
	*Cluster
	honest []string

	mu sync.Mutex
	// dials says which of the twins an honest voter reaches under their common name.
	dials  map[string]string
	serial int
}

func newTwinCluster(t *testing.T, voters int, seed uint64, log *slog.Logger) *twinCluster {
	c := &twinCluster{dials: map[string]string{}}
	c.Cluster = New(t, Options{
		Voters: voters, Entities: 1, ScriptClock: true, NoConservation: true, Seed: seed, Logger: log,
		SnapshotLogBytes: 16 << 10, TrailingLogs: 4,
		Found: func(f *tx.Founding) {
			for i := range f.Validators {
				f.Validators[i].Site = f.Validators[i].Name
			}
		},
		configure: func(config *consensus.Config) {
			config.Network = twinPort{config.Network, c, config.Name}
			config.OnValidators = nil // the wire would not admit the copy
			withDistance(config)
		},
	})
	c.honest = slices.Clone(c.Names[1:])
	c.Add(copied, 1).Name = original
	return c
}

// logIfFailed returns a logger whose output is printed if the test fails.
func logIfFailed(t *testing.T) *slog.Logger {
	var logs bytes.Buffer
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("logs:\n%s", &logs)
		}
	})
	return slog.New(slog.NewTextHandler(&logs, nil))
}

// twinPort shows both twins under the original's name.
type twinPort struct {
	consensus.Network
	c    *twinCluster
	name string
}

func (p twinPort) Dial(ctx context.Context, to, stream string) (net.Conn, error) {
	p.c.mu.Lock()
	if to == original && p.c.dials[p.name] == copied {
		to = copied
	}
	p.c.mu.Unlock()
	conn, err := p.Network.Dial(ctx, to, stream)
	return twinConn{conn}, err
}

func (p twinPort) Listen(stream string) (net.Listener, error) {
	l, err := p.Network.Listen(stream)
	return twinListener{l}, err
}

type twinListener struct{ net.Listener }

func (l twinListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return twinConn{conn}, err
}

type twinConn struct{ net.Conn }

func (c twinConn) RemoteAddr() net.Addr {
	return address(strings.TrimSuffix(c.Conn.RemoteAddr().String(), "'"))
}

// connect lets the named honest voters reach the copy, and the others the original. With apart, those two groups do not
// reach each other. Links that stay are not interrupted.
func (c *twinCluster) connect(withCopy []string, apart bool) {
	for _, name := range c.honest {
		twin, other := original, copied
		if slices.Contains(withCopy, name) {
			twin, other = copied, original
		}
		c.mu.Lock()
		c.dials[name] = twin
		c.mu.Unlock()
		c.Wire.Cut(name, other)
		c.Wire.join(name, twin)
		for _, peer := range c.honest {
			if apart && slices.Contains(withCopy, name) != slices.Contains(withCopy, peer) {
				c.Wire.Cut(name, peer)
			} else {
				c.Wire.join(name, peer)
			}
		}
	}
}

// reboot ends a process in order or by a power cut, and starts it again.
func (c *twinCluster) reboot(name string, crash bool) {
	c.end(name, crash)
	c.Start(name)
}

// end ends a process, and keeps the partitions, which Crash would heal.
func (c *twinCluster) end(name string, crash bool) {
	if !crash {
		c.Stop(name)
		return
	}
	cut := slices.DeleteFunc(slices.Clone(c.Names), func(peer string) bool {
		c.Wire.mu.Lock()
		defer c.Wire.mu.Unlock()
		return !c.Wire.cut[[2]string{name, peer}]
	})
	c.Crash(name)
	c.Wire.Cut(name, cut...)
}

// copyDisk gives one twin a snapshot of the other's machine.
func (c *twinCluster) copyDisk(from, to string) {
	c.Nodes[to].FS = c.Nodes[from].FS.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: c.random})
}

// tryPay submits a new deposit, and gives up after a while.
func (c *twinCluster) tryPay(n *consensus.Node, patience time.Duration) (tx.Receipt, bool) {
	c.mu.Lock()
	c.serial++
	raw := c.Sign("bank", fmt.Sprint("twins-", c.serial), deposit(1))
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	receipts, err := n.Submit(ctx, [][]byte{raw})
	if err != nil {
		return tx.Receipt{}, false
	}
	return receipts[0], true
}

// forkWarnings reports whether a validator's status has the warning "fork", and returns the validators that it names.
func (c *Cluster) forkWarnings(at string) (reported bool, named []string) {
	for _, w := range c.Nodes[at].Health(context.Background(), consensus.Survey).All {
		if w.Kind != warning.KindFork {
			continue
		}
		reported = true
		if w.Subject != "" {
			named = append(named, w.Subject)
		}
	}
	return reported, named
}

// evidence lists the files in a validator's evidence directory.
func (c *Cluster) evidence(at string) []string {
	files, _ := c.Nodes[at].FS.List("evidence") // there may be none
	return files
}

// toldToDiscard reports whether a validator has stopped as diverged, or advises a new data directory.
func (c *Cluster) toldToDiscard(name string) bool {
	n := c.Nodes[name]
	return errors.Is(n.Err(), consensus.ErrDiverged) || strings.Contains(n.Status().Problem, "init node")
}
