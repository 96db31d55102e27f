package node

import (
	"log/slog"
	"strings"
	"time"

	"carbonledger/consensus"
)

// statusLog writes into the log what an operator wants to know of a validator's day, one line a
// change: whether it serves, who leads, and which validators are not heard. Raft and the
// connections say the same a hundred times a minute, at the level for debugging.
type statusLog struct {
	log *slog.Logger
	// serving, problem and leader are what was said last; unheard names whose silence was.
	serving         bool
	problem, leader string
	unreachable     map[string]bool
	// changedAt is since when something is other than what was said.
	changedAt map[string]time.Time
	// problemLoggedAt is when the problem was said.
	problemLoggedAt time.Time
}

const (
	// debounceTime is how long a change lasts before it is said: who leads after an election is
	// news, the moment without a leader is none.
	debounceTime = time.Second
	// problemEvery is how often it is said how a problem goes on, such as how far a node has
	// caught up.
	problemEvery = 10 * time.Second
)

func newStatusLog(log *slog.Logger, now time.Time) *statusLog {
	// Why it not ready is said after two seconds: most begin to serve before.
	return &statusLog{log: log, unreachable: map[string]bool{}, changedAt: map[string]time.Time{}, problemLoggedAt: now.Add(2*time.Second - problemEvery)}
}

// update compares a status with what was said.
func (l *statusLog) update(s *consensus.Status, height uint64, now time.Time) {
	switch {
	case s.Serving && !l.serving:
		l.log.Info("ready", "height", height, "leader", s.Leader)
		l.serving, l.leader, l.problem = true, s.Leader, ""
	case l.debounce("serving", l.serving && !s.Serving, now):
		l.log.Warn("no longer ready", "height", height, "because", s.Problem)
		l.serving, l.problem, l.problemLoggedAt = false, s.Problem, now
	case s.Problem != l.problem && s.Serving == l.serving && now.Sub(l.problemLoggedAt) >= problemEvery:
		l.logProblem(s)
		l.problem, l.problemLoggedAt = s.Problem, now
	}
	if !l.serving {
		return
	}
	if s.Leader != "" && s.Leader != l.leader {
		l.log.Info("leader changed", "leader", s.Leader, "height", height)
		l.leader = s.Leader
	}
	for _, p := range s.Peers {
		if !l.debounce(p.Name, p.Reachable == l.unreachable[p.Name], now) {
			continue
		}
		if l.unreachable[p.Name] = !p.Reachable; p.Reachable {
			l.log.Info("peer reachable again", "validator", p.Name, "site", p.Site)
		} else {
			l.log.Warn("peer unreachable", "validator", p.Name, "site", p.Site, "would_stop_the_register", describeCriticalSites(s.CriticalSites))
		}
	}
}

func (l *statusLog) logProblem(s *consensus.Status) {
	switch {
	case !s.Serving:
		l.log.Info("not ready", "because", s.Problem)
	case s.Problem != "":
		l.log.Warn("ready, with a problem", "problem", s.Problem)
	default:
		l.log.Info("problem cleared", "was", l.problem)
	}
}

// debounce says whether something has been other than what was said for long enough.
func (l *statusLog) debounce(what string, differs bool, now time.Time) bool {
	since, known := l.changedAt[what]
	switch {
	case !differs:
		delete(l.changedAt, what)
	case !known:
		l.changedAt[what] = now
	case now.Sub(since) >= debounceTime:
		delete(l.changedAt, what)
		return true
	}
	return false
}

// describeCriticalSites names the sites whose loss would be one too many.
func describeCriticalSites(sites []string) string {
	if len(sites) == 0 {
		return "no other site"
	}
	return "the loss of " + strings.Join(sites, " or ")
}
