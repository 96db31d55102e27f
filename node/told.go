package node

import (
	"log/slog"
	"strings"
	"time"

	"carbonledger/consensus"
)

// told writes into the log what an operator wants to know of a validator's day, one line a
// change: whether it serves, who leads, and which validators are not heard. Raft and the
// connections say the same a hundred times a minute, at the level for debugging.
type told struct {
	log *slog.Logger
	// serving, problem and leader are what was said last; unheard names whose silence was.
	serving         bool
	problem, leader string
	unheard         map[string]bool
	// differs is since when something is other than what was said.
	differs map[string]time.Time
	// problemSaid is when the problem was said.
	problemSaid time.Time
}

const (
	// heldFor is how long a change lasts before it is said: who leads after an election is
	// news, the moment without a leader is none.
	heldFor = time.Second
	// problemEvery is how often it is said how a problem goes on, such as how far a node has
	// caught up.
	problemEvery = 10 * time.Second
)

func newTold(log *slog.Logger, now time.Time) *told {
	// Why it not ready is said after two seconds: most begin to serve before.
	return &told{log: log, unheard: map[string]bool{}, differs: map[string]time.Time{}, problemSaid: now.Add(2*time.Second - problemEvery)}
}

// tell compares a status with what was said.
func (t *told) tell(s *consensus.Status, height uint64, now time.Time) {
	switch {
	case s.Serving && !t.serving:
		t.log.Info("ready", "height", height, "leader", s.Leader)
		t.serving, t.leader, t.problem = true, s.Leader, ""
	case t.held("serving", t.serving && !s.Serving, now):
		t.log.Warn("no longer ready", "height", height, "because", s.Problem)
		t.serving, t.problem, t.problemSaid = false, s.Problem, now
	case s.Problem != t.problem && s.Serving == t.serving && now.Sub(t.problemSaid) >= problemEvery:
		t.tellProblem(s)
		t.problem, t.problemSaid = s.Problem, now
	}
	if !t.serving {
		return
	}
	if s.Leader != "" && s.Leader != t.leader {
		t.log.Info("leader changed", "leader", s.Leader, "height", height)
		t.leader = s.Leader
	}
	for _, p := range s.Peers {
		if !t.held(p.Name, p.Reachable == t.unheard[p.Name], now) {
			continue
		}
		if t.unheard[p.Name] = !p.Reachable; p.Reachable {
			t.log.Info("peer reachable again", "validator", p.Name, "site", p.Site)
		} else {
			t.log.Warn("peer unreachable", "validator", p.Name, "site", p.Site, "would_stop_the_register", orNone(s.CriticalSites))
		}
	}
}

func (t *told) tellProblem(s *consensus.Status) {
	switch {
	case !s.Serving:
		t.log.Info("not ready", "because", s.Problem)
	case s.Problem != "":
		t.log.Warn("ready, with a problem", "problem", s.Problem)
	default:
		t.log.Info("problem cleared", "was", t.problem)
	}
}

// held says whether something has been other than what was said for long enough.
func (t *told) held(what string, differs bool, now time.Time) bool {
	since, known := t.differs[what]
	switch {
	case !differs:
		delete(t.differs, what)
	case !known:
		t.differs[what] = now
	case now.Sub(since) >= heldFor:
		delete(t.differs, what)
		return true
	}
	return false
}

// orNone names the sites whose loss would be one too many.
func orNone(sites []string) string {
	if len(sites) == 0 {
		return "no other site"
	}
	return "the loss of " + strings.Join(sites, " or ")
}
