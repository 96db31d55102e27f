package node

import (
	"log/slog"
	"strings"
	"time"

	"carbonledger/consensus"
)

// statusLog logs one line for each change that matters to an operator: whether the node is ready, which validator
// leads, and which peers are unreachable. Raft and p2p log the same events far more often, at debug level.
type statusLog struct {
	log *slog.Logger
	// serving, problem and leader are the values that were last logged. unreachable marks the peers that were last
	// logged as unreachable.
	serving         bool
	problem, leader string
	unreachable     map[string]bool
	// changedAt holds, for each change that is not yet logged, the time at which it was first seen. The key is
	// "serving" or a peer's name.
	changedAt map[string]time.Time
	// problemLoggedAt is when the node's problem was last logged.
	problemLoggedAt time.Time
}

const (
	// debounceTime is how long a loss of readiness or a change in a peer's reachability must last before it is logged.
	// It hides the brief gap during an election.
	debounceTime = time.Second
	// problemEvery is the minimum interval between log lines about a changing problem, such as the progress of catching
	// up.
	problemEvery = 10 * time.Second
)

func newStatusLog(log *slog.Logger, now time.Time) *statusLog {
	// Delay the first "not ready" line by two seconds, because most nodes are ready sooner.
	return &statusLog{
		log:             log,
		unreachable:     map[string]bool{},
		changedAt:       map[string]time.Time{},
		problemLoggedAt: now.Add(2*time.Second - problemEvery),
	}
}

// update logs how the status s differs from the last logged one.
func (l *statusLog) update(s *consensus.Status, height uint64, now time.Time) {
	switch {
	case s.Serving && !l.serving:
		l.log.Info("ready", "height", height, "leader", s.Leader)
		l.serving = true
		l.leader = s.Leader
		l.problem = ""
	case l.debounce("serving", l.serving && !s.Serving, now):
		l.log.Warn("no longer ready", "height", height, "because", s.Problem)
		l.serving = false
		l.problem = s.Problem
		l.problemLoggedAt = now
	case s.Problem != l.problem && s.Serving == l.serving && now.Sub(l.problemLoggedAt) >= problemEvery:
		l.logProblem(s)
		l.problem = s.Problem
		l.problemLoggedAt = now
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

// debounce reports whether the item named what has differed from its logged value for at least debounceTime. differs
// tells whether it differs now.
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

// describeCriticalSites formats, for a log line, the sites whose loss would stop the cluster.
func describeCriticalSites(sites []string) string {
	if len(sites) == 0 {
		return "no other site"
	}
	return "the loss of " + strings.Join(sites, " or ")
}
