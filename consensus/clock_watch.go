package consensus

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// maxSkew is how far a new block's stamp may be from network time.
const maxSkew = 10 * time.Second

// ClockStatus compares a validator's clocks with network time, which is the time that the voters keep together. It is
// zero on a script clock.
type ClockStatus struct {
	// Offset is how far this machine's clock is ahead of network time.
	Offset time.Duration
	// Jump is how far the clocks of a majority of voters have jumped ahead, while network time does not follow them.
	// It waits for the clocks to return, or for Config.ClockConfirmed.
	Jump time.Duration
	// LedgerLag is how far ledger time is behind network time. It reaches 5/4 of Timing.Idle on an idle network.
	LedgerLag time.Duration
}

// Now is network time. On a script clock, and until enough voters have been heard, it is this validator's clock.
func (n *Node) Now() time.Time { return n.clock.now() }

func (n *Node) clockStatus() ClockStatus {
	if n.cfg.Founding.ScriptClock {
		return ClockStatus{}
	}
	return ClockStatus{Offset: n.clock.ownOffset(), Jump: n.clock.heldJump(), LedgerLag: n.ledgerLag(n.clock.now())}
}

// peerOffset is how far a peer's clock is ahead of network time; 0 if that is unknown or of no concern.
func (n *Node) peerOffset(p *peer) time.Duration {
	if n.cfg.Founding.ScriptClock || !n.fresh(p) {
		return 0
	}
	return n.clock.offset(p.wall)
}

// ledgerLag is how far ledger time is behind now; 0 on a script clock.
func (n *Node) ledgerLag(now time.Time) time.Duration {
	if n.cfg.Founding.ScriptClock {
		return 0
	}
	return now.Sub(time.UnixMilli(int64(n.stores.ledger().Head().Time)))
}

// updateClock corrects network time from the voters' reports, and returns whether this node can stamp blocks.
func (n *Node) updateClock() bool {
	if n.cfg.Founding.ScriptClock {
		return true
	}
	voters := n.validators.voters()
	r := clockReadings{voters: len(voters), ledger: n.clock.originOf(time.UnixMilli(int64(n.stores.ledger().Head().Time)))}
	view := n.view()
	for _, v := range voters {
		if p := view.peer(v.Name); v.Name == n.cfg.Name {
			r.walls = append(r.walls, n.clock.originOf(n.cfg.Now()))
		} else if n.fresh(p) {
			if r.walls = append(r.walls, p.wall); !p.kept.IsZero() {
				r.kept = append(r.kept, p.kept)
			}
		}
	}
	before, state := n.clock.read()
	n.clock.update(r, n.cfg.ClockConfirmed)
	after, known := n.clock.read()
	if by := after.Sub(before); state.stamps() && by.Abs() > maxClockOffset {
		n.cfg.Logger.Warn("consensus: network time follows the voters' clocks", "by", by.Round(time.Second))
	}
	return known.stamps()
}

// timeOf is the time by which a peer stamps and judges blocks.
func (n *Node) timeOf(p *peer) time.Time {
	if p.kept.IsZero() { // it has just started, or runs an older program
		return p.wall.Add(n.clock.uptime())
	}
	return p.kept.Add(n.clock.uptime())
}

// majorityAgrees reports whether this node and enough reachable voters for a majority satisfy a condition. The
// caller has checked this node.
func (n *Node) majorityAgrees(holds func(*peer) bool) bool {
	voters, count := n.validators.voters(), 0
	n.agreement.mu.Lock()
	defer n.agreement.mu.Unlock()
	for _, v := range voters {
		if p := n.agreement.peer(v.Name); v.Name == n.cfg.Name || n.fresh(p) && holds(p) {
			count++
		}
	}
	return count > len(voters)/2
}

// untimely is the fault of a leader whose blocks a majority of voters finds too early or too late.
type untimely struct{ what string }

func (u untimely) Error() string { return u.what }

// judgeStamp refuses a block that is stamped too far ahead of network time, and a new block that is stamped too far
// behind it. Bytes that are no block have no time.
func (n *Node) judgeStamp(m *raft.AppendEntriesRequest, e *raft.Log) error {
	var head tx.BlockHead
	if n.cfg.Founding.ScriptClock || head.Unmarshal(e.Data) != nil {
		return nil
	}
	now, state := n.clock.read()
	stamp := time.UnixMilli(int64(head.Stamp))
	// A network with a long lease has disks on which a block may wait that long.
	maxAge := max(maxSkew, 4*n.cfg.Timing.Lease)
	timely := func(at time.Time) bool { return at.Sub(stamp) <= maxAge && stamp.Sub(at) <= maxSkew }
	if timely(now) || slices.ContainsFunc(n.clock.acrossStep(), timely) || e.Index <= n.executedByOthers() {
		return nil
	}
	off := stamp.Sub(now)
	if off < 0 {
		if n.isNew(m, e) && n.majorityAgrees(func(p *peer) bool { return n.timeOf(p).Sub(stamp) > maxAge }) {
			what := fmt.Sprintf("its new block %d is stamped %v behind the voters' time", e.Index, off.Abs().Round(time.Second))
			return n.gate.late.refusal(m.Term, n.cfg.Timing.Lease, what)
		}
		return nil
	}
	if (state == clockTied || state == clockDisputed) && e.Term < m.Term {
		return nil // it is from before this start, and may show that the clock here is behind
	}
	what := fmt.Sprintf("its block %d is stamped %v ahead of the time here", e.Index, off.Round(time.Second))
	if n.majorityAgrees(func(p *peer) bool { return stamp.Sub(n.timeOf(p)) > maxSkew }) {
		return untimely{what}
	}
	return fmt.Errorf("%s, and too few peers are reachable to know whose clock is wrong", what)
}

// lateBlocks tells a leader that keeps sending old blocks from a request that waited in a broken link.
type lateBlocks struct {
	term        uint64
	first, last time.Time
}

// refusal blames the leader's clock only once such blocks have come for half a lease.
func (l *lateBlocks) refusal(term uint64, lease time.Duration, what string) error {
	if term != l.term || time.Since(l.last) > 2*lease {
		l.term, l.first = term, time.Now()
	}
	l.last = time.Now()
	if l.last.Sub(l.first) < lease/2 {
		return errors.New(what)
	}
	return untimely{what}
}

// executedByOthers is the newest entry that a majority has executed without this node. It is in the ledger, whatever
// the clocks showed then.
func (n *Node) executedByOthers() uint64 {
	return n.majority(func(name string, p *peer) uint64 {
		if name == n.cfg.Name {
			return 0
		}
		return p.said.Stored.Executed
	})
}

// isNew reports whether an entry is the leader's own and not yet committed. The leader's commit index is not
// trusted against a majority that lacks the entry. Entries of earlier terms may have been acknowledged, so they are
// always replicated.
func (n *Node) isNew(m *raft.AppendEntriesRequest, e *raft.Log) bool {
	if e.Term != m.Term || !n.validators.isVoter() {
		return false
	}
	return e.Index > m.LeaderCommitIndex ||
		e.Index > n.raft.LastIndex() && n.majorityAgrees(func(p *peer) bool { return p.said.Stored.Entry < e.Index })
}

// standstill is a follower's observation that ledger time does not gain on network time under a leader.
type standstill struct {
	leader string
	since  time.Time
	lag    time.Duration
}

// watchLedgerTime makes a voter ignore a leader under which ledger time stands still. That covers a leader that sends
// no block, or passes off its blocks as those of an earlier term.
func (n *Node) watchLedgerTime(s *standstill) {
	leader := n.raft.leader()
	now, state := n.clock.read()
	lag, limit := n.ledgerLag(now), n.cfg.Timing.Idle*3/2
	_, undisputed := n.AgreedHeight()
	excused := leader == "" || leader == n.cfg.Name || !undisputed || !n.validators.isVoter() || !n.level() || n.lacksSite() != nil
	if excused || !state.stamps() || lag <= limit || leader != s.leader || lag < s.lag {
		*s = standstill{leader, time.Now(), lag}
		return
	}
	if time.Since(s.since) > max(maxSkew, 4*n.cfg.Timing.Lease) && !n.stages.applying.Load() &&
		n.majorityAgrees(func(p *peer) bool { return n.ledgerLag(n.timeOf(p)) > limit }) {
		n.gate.refuse(leader, untimely{fmt.Sprintf("it has not advanced ledger time for %v", lag.Round(time.Second))})
		*s = standstill{}
	}
}

// liftClockBans ends the ban of each validator whose time agrees with network time again.
func (n *Node) liftClockBans() {
	view := n.view()
	n.gate.pardon(func(name string) bool {
		p := view.peer(name)
		return n.fresh(p) && n.timeOf(p).Sub(n.clock.now()).Abs() <= maxSkew/2
	})
}
