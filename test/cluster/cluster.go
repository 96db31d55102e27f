// Package cluster runs whole networks of validators in one process: the real
// consensus, ledger and Raft log, over a wire of pipes that can be cut and
// memory disks that lose in a crash what was not synced. Inside a
// testing/synctest bubble an hour of cluster time takes seconds.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"
	"carbonledger/state/disk/disktest"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"
)

// Options of a cluster.
type Options struct {
	Voters, Entities int
	ScriptClock      bool
	// SnapshotLogBytes and TrailingLogs as in consensus.Config.
	SnapshotLogBytes, TrailingLogs uint64
	// SnapshotBytesPerSecond as in consensus.Config.
	SnapshotBytesPerSecond int
	// Seed of what a crash loses.
	Seed uint64
	// PrimarySite is preferred for the leader; empty for no preference.
	PrimarySite string
	// NoConservation leaves out the check after every block (long runs).
	NoConservation bool
	// Found changes the founding; nil where it is good as it is.
	Found  func(*tx.Founding)
	Logger *slog.Logger

	timing consensus.Timing // zero for consensus.LoopbackTiming
	// signers makes the node keys external, so that Node.signing applies.
	signers bool
	// configure changes each node's configuration. It may be nil.
	configure func(*consensus.Config)
	// beside starts what runs with each node, sets its examiner, and returns how to stop it. It may be nil.
	beside func(*Cluster, *Node) (stop func())
}

// Cluster is a network under test. Its methods are not safe for concurrent
// use.
type Cluster struct {
	Parties
	Founding tx.Founding
	Wire     *Wire
	Nodes    map[string]*Node
	Names    []string

	t       testing.TB
	options Options
	random  *rand.Rand
}

// Node is one validator of a cluster and its disk.
type Node struct {
	*consensus.Node
	Name       string
	FS         *disktest.Mem
	Generation int
	// Introduced are the validators that a file introduces to it; none for no file.
	Introduced []tx.Validator
	// Up: the process runs, as far as the test knows.
	Up bool
	// Clock is how far its clock is ahead, in nanoseconds.
	Clock atomic.Int64
	// Frozen is the time at which its clock stands still; nil while it runs.
	Frozen atomic.Pointer[time.Time]
	// Asleep is how long its machine has been suspended, in nanoseconds. Its clock has counted that time.
	Asleep atomic.Int64
	// Confirms: its operator confirms the next jump of the clocks.
	Confirms atomic.Bool
	// Full: its disk has less room than the node wants.
	Full atomic.Bool
	// Broken: every sync of its Raft log fails.
	Broken atomic.Bool
	// Slow is how long a sync of its Raft log takes more, in nanoseconds. Outside of a
	// synctest bubble only: whoever waits for the log holds up fake time.
	Slow atomic.Int64
	// Executing and Storing are how long Raft waits for a processor, in nanoseconds: after it
	// has executed blocks, and before it stores entries.
	Executing, Storing atomic.Int64

	// writing delays all writes of the Raft log, and executing the end of each batch of blocks.
	writing, executing delay
	// signing delays signatures, and stateDisk all access to the state's files. Neither works in a bubble.
	signing, stateDisk delay

	log       *raftlog.Store
	snapshots *snapshots.Store
	// stopBeside ends what Options.beside started.
	stopBeside func()
}

// ErrBroken is how the disk of a broken node fails.
var ErrBroken = errors.New("injected: input/output error")

// disk is the node's, with its faults.
func (n *Node) disk() vfs.FS {
	return errorfs.Wrap(n.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if strings.HasPrefix(op.Path, "state") {
			n.stateDisk.wait()
		}
		sync := op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData || op.Kind == errorfs.OpFileSyncTo
		if !sync || !strings.HasPrefix(op.Path, "raftlog") {
			return nil
		}
		if n.Broken.Load() {
			return ErrBroken
		}
		if slow := n.Slow.Load(); slow > 0 {
			time.Sleep(time.Duration(slow))
		}
		return nil
	}))
}

// lateLog is the node's Raft log, which waits for Storing.
type lateLog struct {
	*raftlog.Store
	n *Node
}

func (l lateLog) StoreLogs(entries []*raft.Log) error {
	time.Sleep(time.Duration(l.n.Storing.Load()))
	l.n.writing.wait()
	return l.Store.StoreLogs(entries)
}

func (l lateLog) Set(key, value []byte) error {
	l.n.writing.wait()
	return l.Store.Set(key, value)
}

func (l lateLog) SetBoth(numberKey []byte, number uint64, key, value []byte) error {
	l.n.writing.wait()
	return l.Store.SetBoth(numberKey, number, key, value)
}

// delay is a duration in nanoseconds. Lowering it releases the calls that wait.
type delay struct{ atomic.Int64 }

func (d *delay) wait() {
	for began := time.Now(); time.Since(began) < time.Duration(d.Load()); {
		time.Sleep(10 * time.Millisecond)
	}
}

func (c *Cluster) nodeKey(n *Node) tx.PrivateKey {
	key := c.Key("node/" + n.Name)
	if !c.options.signers {
		return key
	}
	external, err := tx.NewExternalKey(key.Public(), func(message []byte) ([]byte, error) {
		n.signing.wait()
		return key.Sign(message)
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return external
}

func (n *Node) now() time.Time {
	if at := n.Frozen.Load(); at != nil {
		return *at
	}
	return time.Now().Add(time.Duration(n.Clock.Load()) + n.asleep())
}

func (n *Node) asleep() time.Duration { return time.Duration(n.Asleep.Load()) }

const minFreeDisk = 100 << 20

func (n *Node) freeDisk() (uint64, error) {
	if n.Full.Load() {
		return minFreeDisk - 1, nil
	}
	return 2 * minFreeDisk, nil
}

// New founds a cluster and starts all of it. It is stopped when the test ends.
func New(t testing.TB, o Options) *Cluster {
	f := Founding(o.Voters, o.Entities, o.ScriptClock)
	if !o.ScriptClock {
		f.Start = tx.Instant(time.Now().UnixMilli())
	}
	if o.Found != nil {
		o.Found(&f)
	}
	c := &Cluster{
		Parties:  Parties{Domain: f.Hash, ChainID: f.ChainID},
		Founding: f, Wire: NewWire(), Nodes: map[string]*Node{}, t: t, options: o,
		random: rand.New(rand.NewPCG(o.Seed, 1)),
	}
	for _, v := range f.Validators {
		c.Add(v.Name, 1)
	}
	for _, name := range c.Names {
		c.Start(name)
	}
	return c
}

// Add makes an empty disk for a node, without starting it.
func (c *Cluster) Add(name string, generation int) *Node {
	n := &Node{Name: name, FS: disktest.NewMem(), Generation: generation}
	if c.Nodes[name] == nil {
		c.Names = append(c.Names, name)
	}
	c.Nodes[name] = n
	return n
}

// Start runs a node on its disk and fails the test if it cannot.
func (c *Cluster) Start(name string) {
	c.t.Helper()
	if err := c.TryStart(name); err != nil {
		c.t.Fatalf("start %s: %v", name, err)
	}
}

func (c *Cluster) logger(name string) *slog.Logger {
	logger := c.options.Logger
	if logger == nil && os.Getenv("CLUSTER_LOG") != "" {
		logger = slog.New(slog.NewTextHandler(os.Stderr, nil))
	} else if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	return logger.With("node", name)
}

// TryStart runs a node on its disk.
func (c *Cluster) TryStart(name string) error {
	n, logger := c.Nodes[name], c.logger(name)
	disk := n.disk()
	log, err := raftlog.Open("raftlog", raftlog.Options{FS: disk, Logger: logger})
	if err != nil {
		return err
	}
	kept, err := snapshots.Open(disk, "snapshots")
	if err != nil {
		return errors.Join(err, log.Close())
	}
	config := consensus.Config{
		Name: n.Name, Incarnation: Incarnation(n.Name, n.Generation), Key: c.nodeKey(n),
		Founding: c.Founding, Verifier: tx.NewVerifier(c.Domain),
		StateDir: "state", FS: disk, Log: lateLog{log, n}, Snapshots: kept, Network: c.Wire.At(name),
		Timing: cmp.Or(c.options.timing, consensus.LoopbackTiming), PrimarySite: c.options.PrimarySite,
		Now: n.now, Asleep: n.asleep, ClockConfirmed: func(time.Time) bool { return n.Confirms.Swap(false) },
		FreeDisk: n.freeDisk, MinFreeDisk: minFreeDisk,
		Introduce:        n.introduce(),
		AwaitExaminer:    c.options.beside != nil,
		OnValidators:     func(all, introduced []tx.Validator) { c.Wire.admit(name, all, introduced) },
		SnapshotLogBytes: c.options.SnapshotLogBytes, TrailingLogs: c.options.TrailingLogs,
		SnapshotBytesPerSecond: c.options.SnapshotBytesPerSecond, CheckConservation: !c.options.NoConservation, Logger: logger,
		Observer: consensus.Observer{Applied: func(int, int, []tx.Reason, time.Duration) {
			time.Sleep(time.Duration(n.Executing.Load()))
			n.executing.wait()
		}},
	}
	if c.options.configure != nil {
		c.options.configure(&config)
	}
	node, err := consensus.Start(config)
	if err != nil {
		return errors.Join(err, log.Close())
	}
	n.Node, n.log, n.snapshots, n.Up = node, log, kept, true
	n.stopBeside = func() {}
	if c.options.beside != nil {
		n.stopBeside = c.options.beside(c, n)
	}
	c.t.Cleanup(func() {
		if n.Node == node && n.Up {
			c.Stop(name)
		}
	})
	return nil
}

func (n *Node) introduce() func([]tx.Validator) ([]tx.Validator, error) {
	if n.Introduced == nil {
		return nil
	}
	return func([]tx.Validator) ([]tx.Validator, error) { return n.Introduced, nil }
}

// Stop ends a node in order.
func (c *Cluster) Stop(name string) {
	c.t.Helper()
	n := c.Nodes[name]
	n.Up = false
	n.stopBeside()
	if err := errors.Join(n.Shutdown(context.Background()), n.log.Close()); err != nil && !n.Broken.Load() {
		c.t.Errorf("stop %s: %v", name, err)
	}
	c.Wire.Leave(name)
}

// Crash ends a node as a power cut does: its disk keeps what was synced and
// a random part of the rest.
func (c *Cluster) Crash(name string) {
	n := c.Nodes[name]
	n.Up = false
	// The process is gone; what it still does as it is taken down reaches
	// neither the wire nor the disk that the next one starts from. The wire goes
	// first, or the node could acknowledge what that disk does not have.
	c.Wire.Cut(name, c.Names...)
	after := n.FS.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: c.random})
	n.stopBeside()
	_ = errors.Join(n.Shutdown(expired()), n.log.Close())
	c.Wire.Leave(name)
	c.Wire.join(name, c.Names...)
	n.FS = after
}

func expired() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// join undoes Cut between a and others.
func (w *Wire) join(a string, others ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, b := range others {
		delete(w.cut, [2]string{a, b})
		delete(w.cut, [2]string{b, a})
	}
}

// Leader waits until the nodes that are up agree on a leader among them that
// serves, and returns its name. It gives up after a minute.
func (c *Cluster) Leader(among ...string) string {
	c.t.Helper()
	if len(among) == 0 {
		among = c.Names
	}
	for range 6000 {
		for _, name := range among {
			if n := c.Nodes[name]; n.Up && n.Err() == nil {
				if s := n.Status(); s.Leader == name && s.Serving && s.Role == "Leader" {
					return name
				}
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.t.Fatalf("no leader among %v within a minute", among)
	return ""
}

// Submit sends transactions to a node and waits at most a minute.
func (c *Cluster) Submit(at string, raws ...[]byte) ([]tx.Receipt, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	return c.Nodes[at].Submit(ctx, raws)
}

// Level waits until the named nodes (all that are up, where none are named)
// have executed the same height with the same running hash, at least the
// given one, and returns it. Their reports of it may still be on the way.
func (c *Cluster) Level(least uint64, names ...string) (uint64, tx.ID) {
	c.t.Helper()
	if len(names) == 0 {
		for _, name := range c.Names {
			if c.Nodes[name].Up {
				names = append(names, name)
			}
		}
	}
	var last string
	for range 6000 {
		heads := map[string]bool{}
		var head tx.Head
		last = ""
		for _, name := range names {
			head = c.Nodes[name].Ledger().Head()
			heads[fmt.Sprintf("%d %x", head.Height, head.Hash)] = true
			last += fmt.Sprintf(" %s:%d", name, head.Height)
		}
		if len(heads) == 1 && head.Height >= least {
			return head.Height, tx.ID(head.Hash)
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.t.Fatalf("the replicas are not level after a minute:%s", last)
	return 0, tx.ID{}
}

// Lead makes a node the leader.
func (c *Cluster) Lead(name string) error {
	for range 100 {
		leader := c.Leader()
		if leader == name {
			return nil
		}
		if err := c.Nodes[leader].HandOver(name); err != nil {
			time.Sleep(100 * time.Millisecond)
		}
	}
	return fmt.Errorf("cluster: %s does not become leader", name)
}

// LogRange is the first and the last index in a node's Raft log.
func (c *Cluster) LogRange(name string) (first, last uint64) {
	first, err1 := c.Nodes[name].log.FirstIndex()
	last, err2 := c.Nodes[name].log.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		c.t.Fatalf("the log of %s: %v", name, err)
	}
	return first, last
}
