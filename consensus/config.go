package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"carbonledger/consensus/internal/sleep"
	"carbonledger/consensus/snapshots"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

var (
	// ErrNoLeader means that no leader accepted the transactions. Nothing was submitted.
	ErrNoLeader = errors.New("no leader is known: nothing was submitted; try again")
	// ErrOverloaded means that the request exceeds a limit on load or size. Nothing was submitted.
	ErrOverloaded = errors.New("node is overloaded: nothing was submitted; try again later")
	// ErrDiskFull means that this node refuses transactions until disk space is freed. Nothing was submitted.
	ErrDiskFull = errors.New("the disk is nearly full: nothing was submitted")
	// ErrUnknownOutcome means that the transactions may or may not have been committed. Resubmitting is safe.
	ErrUnknownOutcome = errors.New("the outcome is unknown: send the same bytes again")
	// ErrDiverged means that this replica stopped because its state differs from that of a majority of voters.
	ErrDiverged = errors.New("this replica's state differs from a majority of voters")
	// ErrStopping means that this node is shutting down. Nothing was submitted.
	ErrStopping = errors.New("the node is stopping: nothing was submitted")
	// ErrSuperseded means that the ledger continues without this node, after a forced recovery (refounding). Nothing
	// was submitted.
	ErrSuperseded = errors.New("nothing was submitted")
	// ErrLostMemory means that this voter has lost data that it had acknowledged, and so must not vote again.
	ErrLostMemory = errors.New("this voter has lost what it acknowledged")
)

// Network carries named byte streams between admitted peers. A peer is addressed by its validator name, which is also
// the RemoteAddr of an accepted connection.
type Network interface {
	Listen(name string) (net.Listener, error)
	Dial(ctx context.Context, to, name string) (net.Conn, error)
}

// Log is Raft's log and stable store on disk.
type Log interface {
	raft.LogStore
	raft.MonotonicLogStore
	raft.StableStore
	// Bytes returns the total size of the entries in the log.
	Bytes() uint64
}

// Timing holds the durations that an operator may tune.
type Timing struct {
	// Lease is how long a leader may be silent before it is replaced. It
	// must exceed the longest stall of a follower's main loop (slowest log
	// write plus a full queue of blocks), because heartbeats are answered
	// there: see docs/adr/001.
	Lease time.Duration
	// Commit is Raft's commit timeout: the longest that a follower waits to learn of a commit. Receipts do not wait for
	// it: see ADR 071.
	Commit time.Duration
	// Idle is how long a leader of a wall-clock network waits before it
	// proposes an empty block, so that ledger time moves.
	Idle time.Duration
}

// DefaultTiming is for sites in several cities; LoopbackTiming for one machine.
var (
	DefaultTiming  = Timing{Lease: time.Second, Commit: 100 * time.Millisecond, Idle: time.Minute}
	LoopbackTiming = Timing{Lease: 400 * time.Millisecond, Commit: 100 * time.Millisecond, Idle: time.Minute}
)

// Config holds a validator's identity, stores, network and limits. The caller remains responsible for closing Log,
// Snapshots and Network, after Shutdown.
type Config struct {
	// Name is this validator's name. Incarnation, the SHA-256 of random bytes in its data directory, ties its identity
	// to that directory.
	Name        string
	Incarnation [32]byte
	// Key is the node key that the ledger lists for this validator. It signs attestations.
	Key tx.PrivateKey
	// SignerUp reports whether an external Key can sign now. It may be nil.
	SignerUp func() bool
	Founding tx.Founding
	Verifier *tx.Verifier
	// PrimarySite is the site whose voters are preferred as leader. Empty means no preference.
	PrimarySite string

	// StateDir holds the ledger's stores. FS is nil for the real file system.
	StateDir  string
	FS        vfs.FS
	Log       Log
	Snapshots *snapshots.Store
	Network   Network
	Timing    Timing

	// SnapshotLogBytes is how much the Raft log may grow before a snapshot is taken and the log is compacted; 0 means
	// 128 MiB.
	SnapshotLogBytes uint64
	// TrailingLogs is how many entries the Raft log keeps when it is compacted; 0 means 256, which take at most 128
	// MiB.
	TrailingLogs uint64
	// SnapshotBytesPerSecond limits the rate at which a snapshot is sent, because heartbeats share its connection; 0
	// means 32 MiB.
	SnapshotBytesPerSecond int
	// PoolBytes limits the total size of the transactions that wait at the leader for a block; 0 means 64 MiB.
	PoolBytes int

	// CheckConservation sums all accounts after every block, to check that the totals are conserved. It is for tests.
	CheckConservation bool
	// OnValidators is called at start, and whenever the peers to admit change. It must not block. listed are the
	// validators on the local ledger. introduced are those known only from a newer list, such as a signed validator-set
	// update (introduction), and may open only IntroducedStreams. A removed validator is among the introduced while
	// Raft's configuration has it: Raft removes servers one at a time, and needs the votes of the remaining ones to do
	// so.
	OnValidators func(listed, introduced []tx.Validator)
	// Introduce verifies a signed validator-set update (introduction) against the voters that this node trusts at
	// start, and returns the current validators. It is nil if there is no such update.
	Introduce func(trusted []tx.Validator) ([]tx.Validator, error)
	// Keeper maintains the validator chain; nil for none. Package node sets it.
	Keeper chainKeeper
	// Refounding is the latest forced recovery, or nil if there was none. Until the local ledger has executed its
	// block, this node trusts the validators that it names instead of the ledger's.
	Refounding *tx.Refound
	// Superseded, if not empty, describes the forced recovery that replaced this validator. The node then serves its
	// ledger for reading, and never takes part in consensus.
	Superseded string
	// Now is this validator's clock; nil for the machine's. Blocks are stamped with network time, which follows the
	// clocks of a majority of voters, except through a jump of more than a minute.
	Now func() time.Time
	// Asleep returns the total time for which the machine has been suspended; nil to query the operating system. Time
	// spent suspended does not count as a clock jump.
	Asleep func() time.Duration
	// ClockConfirmed reports whether an operator has confirmed that now, the time that the voters' clocks show after a
	// jump, is correct. It is called twice a lease until network time follows the jump, and may be nil.
	ClockConfirmed func(now time.Time) bool
	// FreeDisk returns the free bytes on the data directory's disk; nil disables the check. Below MinFreeDisk, the node
	// hands over leadership and refuses submissions.
	FreeDisk    func() (uint64, error)
	MinFreeDisk uint64
	// OnPanic receives the error of a block that panics, either in the leader's trial (dry run) or after its commit,
	// before the node stops. While BugKnown reports true, the leader dry-runs every block. BugKnown must not block.
	// Both may be nil.
	OnPanic  func(error)
	BugKnown func() bool
	// NoRoutineTrials makes the leader dry-run blocks only once a bug is known, as under peak load. It is for drills.
	NoRoutineTrials bool
	// AwaitExaminer makes Health count this validator as not ready until SetExaminer is called. Set it if there will be
	// an Examiner, because peers request this validator's warnings as soon as it runs.
	AwaitExaminer bool
	// Observer receives measurements for metrics. The zero value discards them.
	Observer Observer
	Logger   *slog.Logger
}

// Observer receives measurements. Its functions are called on hot paths and
// must return at once; nil ones are skipped.
type Observer struct {
	// Applied is called after a batch of blocks is executed, with the reason for each rejected transaction.
	Applied func(blocks, transactions int, rejected []tx.Reason, took time.Duration)
	// Worked is called for each executed block, with its cost in units of work.
	Worked func(units int64)
	// Stalled is called when a log write, block execution, or taking or restoring a snapshot has delayed Raft's main
	// loop, or the blocks that it waits for, by more than half a lease. what is one of the values of Stalls.
	Stalled func(what string, took time.Duration)
}

func (c *Config) setDefaults() error {
	if c.Timing == (Timing{}) {
		c.Timing = DefaultTiming
	}
	if c.SnapshotLogBytes == 0 {
		c.SnapshotLogBytes = 128 << 20
	}
	if c.TrailingLogs == 0 {
		c.TrailingLogs = 256
	}
	if c.SnapshotBytesPerSecond == 0 {
		c.SnapshotBytesPerSecond = 32 << 20
	}
	if c.PoolBytes == 0 {
		c.PoolBytes = 64 << 20
	}
	if c.FS == nil {
		c.FS = vfs.Default
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Asleep == nil {
		c.Asleep = sleep.Total
	}
	if c.ClockConfirmed == nil {
		c.ClockConfirmed = func(time.Time) bool { return false }
	}
	if c.OnPanic == nil {
		c.OnPanic = func(error) {}
	}
	if c.BugKnown == nil {
		c.BugKnown = func() bool { return false }
	}
	if c.OnValidators == nil {
		c.OnValidators = func(_, _ []tx.Validator) {}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Name == "" || c.Log == nil || c.Snapshots == nil || c.Verifier == nil {
		return errors.New("consensus: name, log, snapshots and verifier must be given")
	}
	return nil
}

// stallUnit returns the time unit of stall detection: the lease, but at least a second, because a shorter pause may
// only be a busy CPU.
func (c *Config) stallUnit() time.Duration { return max(c.Timing.Lease, time.Second) }

func (c *Config) dial(ctx context.Context, to, name string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, c.Timing.Lease)
	defer cancel()
	return c.Network.Dial(ctx, to, name)
}

func (c *Config) raftConfig() *raft.Config {
	r := raft.DefaultConfig()
	r.LocalID = c.serverID()
	r.HeartbeatTimeout, r.ElectionTimeout, r.LeaderLeaseTimeout = c.Timing.Lease, c.Timing.Lease, c.Timing.Lease
	r.CommitTimeout = c.Timing.Commit
	r.MaxAppendEntries = maxAppendEntries
	r.BatchApplyCh = true
	r.TrailingLogs = c.TrailingLogs
	// Snapshots are triggered by the size of the log, not by Raft's timer or entry count.
	r.SnapshotInterval, r.SnapshotThreshold = 24*time.Hour, 1<<62
	// Raft would restore its newest snapshot even over a newer state. restoreAtStart compares the two first.
	r.NoSnapshotRestoreOnStart = true
	// A leader that loses its vote continues as a follower. Only Node.Shutdown stops Raft, so it can wait for Raft to
	// finish.
	r.ShutdownOnRemove = false
	r.NoLegacyTelemetry = true
	r.Logger = newRaftLogger(c.Logger)
	return r
}

// serverID returns this node's Raft ID. The ID includes the data directory's incarnation, so a node that lost its disk
// cannot return as the same voter and vote twice.
func (c *Config) serverID() raft.ServerID { return serverID(c.Name, c.Incarnation[:]) }

func serverID(name string, incarnationSHA256 []byte) raft.ServerID {
	return raft.ServerID(fmt.Sprintf("%s#%x", name, incarnationSHA256[:min(8, len(incarnationSHA256))]))
}

// newRaftLogger returns a logger that forwards Raft's messages to slog. Only local failures are logged as errors, and
// the rest at debug level: Raft writes several lines a second about unreachable peers, elections and retries, while the
// node itself logs each such change once.
func newRaftLogger(to *slog.Logger) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{
		Level: hclog.Info, DisableTime: true, Output: slogWriter{to},
	})
}

type slogWriter struct{ to *slog.Logger }

// Write logs one line in hclog's text format, such as "[ERROR] text: k=v".
func (w slogWriter) Write(line []byte) (int, error) {
	text, level := strings.TrimSpace(string(line)), slog.LevelDebug
	if rest, failed := strings.CutPrefix(text, "[ERROR]"); failed && !aboutPeer(rest) && !handledElsewhere(rest) {
		level = slog.LevelError
	}
	if _, rest, ok := strings.Cut(text, "]"); ok && strings.HasPrefix(text, "[") {
		text = strings.TrimSpace(rest)
	}
	w.to.Log(context.Background(), level, "raft: "+text)
	return len(line), nil
}

// handledElsewhere reports whether a line of Raft's log output describes an error that is handled elsewhere. A failed
// snapshot is returned to the caller that requested it, and a follower that needs a compacted entry is sent a snapshot.
func handledElsewhere(line string) bool {
	return strings.Contains(line, "failed to take snapshot") ||
		strings.Contains(line, "failed to get log") && strings.Contains(line, raft.ErrLogNotFound.Error())
}

// aboutPeer reports whether a line of Raft's log output concerns a peer or a connection, rather than a local failure.
func aboutPeer(line string) bool {
	return slices.ContainsFunc([]string{" peer=", " target=", "incoming command", "flush response"}, func(s string) bool { return strings.Contains(line, s) })
}
