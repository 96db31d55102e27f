package consensus

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// maxSkew is how far a block's timestamp may be ahead of network time. A new block may be behind by as much, or by four
// leases if that is longer.
const maxSkew = 10 * time.Second

// ClockStatus compares a validator's clocks with network time, which is the time that the voters keep together. It is
// zero on a network with a script clock, whose ledger time is set by transactions.
type ClockStatus struct {
	// Offset is how far this machine's clock is ahead of network time.
	Offset time.Duration
	// Jump is how far the clocks of a majority of voters have jumped ahead of network time, or 0. Network time does not
	// follow such a jump unless Config.ClockConfirmed confirms it.
	Jump time.Duration
	// LedgerLag is how far ledger time is behind network time. It reaches 5/4 of Timing.Idle on an idle network.
	LedgerLag time.Duration
}

// timekeeper corrects network time from the clocks in the voters' reports, and checks the timestamps of the leader's
// blocks against it.
type timekeeper struct {
	cfg        *Config
	raft       *raftHandle
	stores     *stores
	validators *validatorSet
	stages     *stages
	clock      *networkClock
	agreement  *agreement

	// late and standstill need no lock: late is used only while the message filter handles a message, and standstill
	// only by the upkeep goroutine.
	late       lateBlocks
	standstill standstill
}

func (tk *timekeeper) now() time.Time { return tk.clock.now() }

func (tk *timekeeper) status() ClockStatus {
	if tk.cfg.Founding.ScriptClock {
		return ClockStatus{}
	}
	return ClockStatus{Offset: tk.clock.ownOffset(), Jump: tk.clock.heldJump(), LedgerLag: tk.ledgerLag(tk.clock.now())}
}

// peerOffset returns how far a peer's machine clock is ahead of network time. It returns 0 if the peer is unreachable,
// or if ledger time is set by a script.
func (tk *timekeeper) peerOffset(p *peer) time.Duration {
	if tk.cfg.Founding.ScriptClock || !tk.agreement.reachable(p) {
		return 0
	}
	return tk.clock.offset(p.wall)
}

// ledgerLag returns how far the time of the newest block is behind now. It returns 0 if ledger time is set by a script.
func (tk *timekeeper) ledgerLag(now time.Time) time.Duration {
	if tk.cfg.Founding.ScriptClock {
		return 0
	}
	return now.Sub(time.UnixMilli(int64(tk.stores.ledger().Head().Time)))
}

// catchingUp reports whether ledger time is further behind now than one block can advance it, as after an outage. The
// leader then proposes only empty blocks, so that no transaction is dated in the past.
func (tk *timekeeper) catchingUp(now time.Time) bool { return tk.ledgerLag(now) > maxGap }

// update corrects network time from the voters' reports, and reports whether this node knows the time well enough to
// stamp blocks.
func (tk *timekeeper) update() bool {
	if tk.cfg.Founding.ScriptClock {
		return true
	}
	voters := tk.validators.voters()
	r := clockReadings{voters: len(voters), ledger: tk.clock.originOf(time.UnixMilli(int64(tk.stores.ledger().Head().Time)))}
	view := tk.agreement.view()
	for _, v := range voters {
		if p := view.peer(v.Name); v.Name == tk.cfg.Name {
			r.walls = append(r.walls, tk.clock.originOf(tk.cfg.Now()))
		} else if tk.agreement.reachable(p) {
			if r.walls = append(r.walls, p.wall); !p.networkTime.IsZero() {
				r.networkTimes = append(r.networkTimes, p.networkTime)
			}
		}
	}
	before, stateBefore := tk.clock.read()
	tk.clock.update(r, tk.cfg.ClockConfirmed)
	after, stateAfter := tk.clock.read()
	if by := after.Sub(before); stateBefore.canStamp() && by.Abs() > maxClockOffset {
		tk.cfg.Logger.Warn("consensus: network time follows the voters' clocks", "by", by.Round(time.Second))
	}
	return stateAfter.canStamp()
}

// timeOf estimates the current time by which a peer stamps and checks blocks: its network time, or its machine's clock
// if it reports none.
func (tk *timekeeper) timeOf(p *peer) time.Time {
	if p.networkTime.IsZero() { // it has just started, or runs an earlier release
		return p.wall.Add(tk.clock.uptime())
	}
	return p.networkTime.Add(tk.clock.uptime())
}

// clockFault is the error for a leader that does not keep ledger time by the clocks of a majority of voters: it stamps
// blocks too early or too late, or lets ledger time stand still. The leader is banned for it.
type clockFault struct{ what string }

func (f clockFault) Error() string { return f.what }

// checkStamp returns an error if the block in e is stamped too far ahead of network time, or is new and stamped too far
// behind it. The error is a clockFault only if a majority of voters finds the stamp wrong. It accepts a block that a
// majority has already executed, and an entry that does not decode as a block.
func (tk *timekeeper) checkStamp(m *raft.AppendEntriesRequest, e *raft.Log) error {
	var head tx.BlockHead
	if tk.cfg.Founding.ScriptClock || head.Unmarshal(e.Data) != nil {
		return nil
	}
	now, state := tk.clock.read()
	stamp := time.UnixMilli(int64(head.Stamp))
	// A network with a long lease has disks on which a block may wait that long.
	maxAge := max(maxSkew, 4*tk.cfg.Timing.Lease)
	timely := func(at time.Time) bool { return at.Sub(stamp) <= maxAge && stamp.Sub(at) <= maxSkew }
	if timely(now) || slices.ContainsFunc(tk.clock.acrossStep(), timely) || e.Index <= tk.agreement.executedByOthers() {
		return nil
	}
	off := stamp.Sub(now)
	if off < 0 {
		if tk.isNew(m, e) && tk.agreement.majorityAgrees(func(p *peer) bool { return tk.timeOf(p).Sub(stamp) > maxAge }) {
			what := fmt.Sprintf("its new block %d is stamped %v behind the voters' time", e.Index, off.Abs().Round(time.Second))
			return tk.late.refusal(m.Term, tk.cfg.Timing.Lease, what)
		}
		return nil
	}
	if (state == clockTied || state == clockDisputed) && e.Term < m.Term {
		return nil // a block of an earlier term may show that the local clock is behind
	}
	what := fmt.Sprintf("its block %d is stamped %v ahead of the time here", e.Index, off.Round(time.Second))
	if tk.agreement.majorityAgrees(func(p *peer) bool { return stamp.Sub(tk.timeOf(p)) > maxSkew }) {
		return clockFault{what}
	}
	return fmt.Errorf("%s, and too few peers are reachable to know whose clock is wrong", what)
}

// lateBlocks tracks a run of blocks that arrive with too old a stamp. It distinguishes a leader that keeps sending such
// blocks from a single request that was delayed in a broken link.
type lateBlocks struct {
	term        uint64
	first, last time.Time
}

// refusal returns the error, with the text what, for a block whose stamp is too old. It is a clockFault, which bans the
// leader, only once such blocks have kept arriving in one term for half a lease.
func (l *lateBlocks) refusal(term uint64, lease time.Duration, what string) error {
	if term != l.term || time.Since(l.last) > 2*lease {
		l.term = term
		l.first = time.Now()
	}
	l.last = time.Now()
	if l.last.Sub(l.first) < lease/2 {
		return errors.New(what)
	}
	return clockFault{what}
}

// isNew reports whether e is an uncommitted entry of the leader's own term, and so may be refused for its age. The
// leader's commit index is not trusted if a majority reports that it lacks the entry. Entries of earlier terms may have
// been acknowledged, so they are always replicated. On a non-voter no entry is new.
func (tk *timekeeper) isNew(m *raft.AppendEntriesRequest, e *raft.Log) bool {
	if e.Term != m.Term || !tk.validators.isVoter() {
		return false
	}
	return e.Index > m.LeaderCommitIndex ||
		e.Index > tk.raft.LastIndex() &&
			tk.agreement.majorityAgrees(func(p *peer) bool { return p.latest.Stored.Entry < e.Index })
}

// standstill records since when a follower has seen ledger time fail to catch up with network time under one leader,
// and the lag at that moment.
type standstill struct {
	leader string
	since  time.Time
	lag    time.Duration
}

// watchLedgerTime returns the leader's name, and a clockFault if ledger time has stood still under that leader for too
// long by the clocks of a majority. This catches a leader that proposes no blocks, or passes its blocks off as those of
// an earlier term.
func (tk *timekeeper) watchLedgerTime() (leader string, err error) {
	s := &tk.standstill
	leader = tk.raft.leader()
	now, state := tk.clock.read()
	lag := tk.ledgerLag(now)
	limit := tk.cfg.Timing.Idle * 3 / 2
	_, undisputed := tk.agreement.agreedHeight()
	excused := leader == "" || leader == tk.cfg.Name || !undisputed || !tk.validators.isVoter() ||
		!tk.agreement.caughtUp() || tk.agreement.checkSites() != nil
	if excused || !state.canStamp() || lag <= limit || leader != s.leader || lag < s.lag {
		*s = standstill{leader, time.Now(), lag}
		return leader, nil
	}
	if time.Since(s.since) > max(maxSkew, 4*tk.cfg.Timing.Lease) && !tk.stages.applying.Load() &&
		tk.agreement.majorityAgrees(func(p *peer) bool { return tk.ledgerLag(tk.timeOf(p)) > limit }) {
		*s = standstill{}
		return leader, clockFault{fmt.Sprintf("it has not advanced ledger time for %v", lag.Round(time.Second))}
	}
	return leader, nil
}

// synchronizedPeers lists the reachable peers whose time agrees with network time.
func (tk *timekeeper) synchronizedPeers() (names []string) {
	for name, p := range tk.agreement.view().peers {
		if tk.agreement.reachable(&p) && tk.timeOf(&p).Sub(tk.clock.now()).Abs() <= maxSkew/2 {
			names = append(names, name)
		}
	}
	return names
}
