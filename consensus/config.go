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
	// ErrNoLeader: no leader took the transactions; nothing happened.
	ErrNoLeader = errors.New("no leader is known: nothing was submitted; try again")
	// ErrOverloaded: this node refuses to take more; nothing happened.
	ErrOverloaded = errors.New("node is overloaded: nothing was submitted; try again later")
	// ErrDiskFull: this node takes no more until there is room; nothing happened.
	ErrDiskFull = errors.New("the disk is nearly full: nothing was submitted")
	// ErrUnknownOutcome: the transactions may or may not have been committed.
	ErrUnknownOutcome = errors.New("the outcome is unknown: send the same bytes again")
	// ErrDiverged: this replica's state differs from a majority's.
	ErrDiverged = errors.New("this replica's state differs from a majority of voters")
	// ErrStopping: this node is going down; nothing happened.
	ErrStopping = errors.New("the node is stopping: nothing was submitted")
	// ErrSuperseded: the register went on by a refounding without this node; nothing happened.
	ErrSuperseded = errors.New("nothing was submitted")
	// ErrLostMemory: the peers have seen this voter store more than it has.
	ErrLostMemory = errors.New("this voter has lost what it acknowledged")
)

// Network carries named byte streams between admitted peers. Peers are named
// as validators are; RemoteAddr of an accepted connection is the peer's name.
type Network interface {
	Listen(name string) (net.Listener, error)
	Dial(ctx context.Context, to, name string) (net.Conn, error)
}

// Log is Raft's log and stable store on disk.
type Log interface {
	raft.LogStore
	raft.MonotonicLogStore
	raft.StableStore
	// Bytes of entries held.
	Bytes() uint64
}

// Timing holds the durations that an operator may tune.
type Timing struct {
	// Lease is how long a leader may be silent before it is replaced. It
	// must exceed the longest stall of a follower's main loop (slowest log
	// write plus a full queue of blocks), because heartbeats are answered
	// there: see docs/adr/001.
	Lease time.Duration
	// Commit is how long a follower may be left without news of commits. Receipts do not wait for it: see ADR 071.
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

// Config says who this node is and what it stands on. Log, Snapshots and
// Network stay the caller's to close, after Shutdown.
type Config struct {
	// Name of this validator; Incarnation is the SHA-256 of the random bytes
	// in its data directory.
	Name        string
	Incarnation [32]byte
	// Key signs attestations: the node key that the ledger knows.
	Key tx.PrivateKey
	// SignerUp reports whether an external Key can sign now. It may be nil.
	SignerUp func() bool
	Founding tx.Founding
	Verifier *tx.Verifier
	// PrimarySite is preferred for the leader; empty for no preference.
	PrimarySite string

	// StateDir holds the ledger's stores. FS is nil for the real file system.
	StateDir  string
	FS        vfs.FS
	Log       Log
	Snapshots *snapshots.Store
	Network   Network
	Timing    Timing

	// SnapshotLogBytes is by how much the Raft log grows before a snapshot is
	// taken and the log cut; 0 means 128 MiB.
	SnapshotLogBytes uint64
	// TrailingLogs is how many entries stay after that; 0 means 256, at most
	// 128 MiB.
	TrailingLogs uint64
	// SnapshotBytesPerSecond limits what a snapshot takes of the connection
	// that heartbeats share; 0 means 32 MiB.
	SnapshotBytesPerSecond int
	// PoolBytes bounds what waits for a block; 0 means 64 MiB.
	PoolBytes int

	// CheckConservation adds up every account after every block (tests).
	CheckConservation bool
	// OnValidators is told the validators that the ledger lists, and those that
	// this node knows by introduction alone and admits to IntroducedStreams, at
	// start and whenever they change; it must not block. A removed one is among
	// the latter until Raft's configuration is without it: where several are removed
	// Raft takes one after the other out, and counts the votes of the rest for that.
	OnValidators func(listed, introduced []tx.Validator)
	// Introduce leads from the validators that the ledger lists at the start to
	// those of today, from a file that they signed; nil where there is none.
	Introduce func(trusted []tx.Validator) ([]tx.Validator, error)
	// Keeper maintains the validator chain; nil for none. Package node sets it.
	Keeper chainKeeper
	// Refounding is the newest one, where there was any: until the ledger here has its block, its
	// validators are those whom this node believes, in place of the ledger's.
	Refounding *tx.Refound
	// Superseded says that the register went on without this validator, and how: then it shows its
	// ledger and takes no part, for ever. Empty: it takes part.
	Superseded string
	// Now is this validator's clock; nil for the machine's. Blocks are stamped with network time, which follows the
	// clocks of a majority of voters, except through a jump of more than a minute.
	Now func() time.Time
	// Asleep is how long the machine has been suspended in all; nil to ask the system. Time spent asleep is no jump.
	Asleep func() time.Duration
	// ClockConfirmed reports whether an operator has confirmed that it is now, which the voters' clocks show after a
	// jump. It is called twice a lease while the jump is held, and may be nil.
	ClockConfirmed func(now time.Time) bool
	// FreeDisk says how many bytes the data directory may still take; below
	// MinFreeDisk the node hands over leadership and refuses submissions.
	FreeDisk    func() (uint64, error)
	MinFreeDisk uint64
	// OnPanic gets the error of a block that panics: in the leader's trial, or after its commit, before the node stops.
	// While BugKnown reports true, the leader tries every block; it must return at once. Both may be nil.
	OnPanic  func(error)
	BugKnown func() bool
	// NoRoutineTrials makes the leader try blocks only once a bug is known, as under peak load. It is for drills.
	NoRoutineTrials bool
	// AwaitExaminer makes Health count this validator as not ready until SetExaminer is called. Set it if there will
	// be an Examiner: peers ask for this validator's warnings as soon as it runs.
	AwaitExaminer bool
	// Observer is told what metrics need; nil for none.
	Observer Observer
	Logger   *slog.Logger
}

// Observer receives measurements. Its functions are called on hot paths and
// must return at once; nil ones are skipped.
type Observer struct {
	// Applied: one batch of blocks was executed.
	Applied func(blocks, transactions int, rejected []tx.Reason, took time.Duration)
	// Worked: one block was executed with so many units of work.
	Worked func(units int64)
	// Stalled: the main loop, or the blocks that it waits for, were held up for
	// longer than half the lease by a write of the log, by executing blocks, or
	// by freezing or restoring a snapshot.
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

// stallUnit is the lease, but at least a second: a shorter pause may be nothing but a busy processor.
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
	// Snapshots are triggered by the size of the log, not by Raft's counting.
	r.SnapshotInterval, r.SnapshotThreshold = 24*time.Hour, 1<<62
	// Raft would restore its newest snapshot over a newer state; the adapter
	// compares and decides itself (fsm.go).
	r.NoSnapshotRestoreOnStart = true
	// A leader that loses its vote goes on as a follower. Only Shutdown ends Raft, and so
	// can wait for it.
	r.ShutdownOnRemove = false
	r.NoLegacyTelemetry = true
	r.Logger = newRaftLogger(c.Logger)
	return r
}

// serverID binds a voter's identity to its data directory: a node that lost
// its disk cannot come back under the old vote.
func (c *Config) serverID() raft.ServerID { return serverID(c.Name, c.Incarnation[:]) }

func serverID(name string, incarnationSHA256 []byte) raft.ServerID {
	return raft.ServerID(fmt.Sprintf("%s#%x", name, incarnationSHA256[:min(8, len(incarnationSHA256))]))
}

// newRaftLogger hands Raft's messages to slog. Only what fails on this machine is for
// operators. Of peers that are gone, elections and retries Raft writes several lines a
// second; the node itself says once who is gone and who leads.
func newRaftLogger(to *slog.Logger) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{
		Level: hclog.Info, DisableTime: true, Output: slogWriter{to},
	})
}

type slogWriter struct{ to *slog.Logger }

// Write takes one line of hclog's text form, such as "[ERROR] text: k=v".
func (w slogWriter) Write(line []byte) (int, error) {
	text, level := strings.TrimSpace(string(line)), slog.LevelDebug
	if rest, failed := strings.CutPrefix(text, "[ERROR]"); failed && !aboutPeer(rest) && !handled(rest) {
		level = slog.LevelError
	}
	if _, rest, ok := strings.Cut(text, "]"); ok && strings.HasPrefix(text, "[") {
		text = strings.TrimSpace(rest)
	}
	w.to.Log(context.Background(), level, "raft: "+text)
	return len(line), nil
}

// handled reports whether a line is about an error that is dealt with elsewhere: whoever asks for a snapshot gets its
// error, and a follower that needs an entry from before the log is sent a snapshot.
func handled(line string) bool {
	return strings.Contains(line, "failed to take snapshot") ||
		strings.Contains(line, "failed to get log") && strings.Contains(line, raft.ErrLogNotFound.Error())
}

// aboutPeer says whether a line is about a connection, or about who is at its other end.
func aboutPeer(line string) bool {
	return slices.ContainsFunc([]string{" peer=", " target=", "incoming command", "flush response"}, func(s string) bool { return strings.Contains(line, s) })
}
