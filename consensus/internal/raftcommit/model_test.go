//go:build !race

package raftcommit_test

import (
	"fmt"
	"hash/maphash"
	"math/bits"
	"slices"
	"strings"
)

// This file is a model of the early-commit rule (ADR 071), and an exhaustive search of its states. The model restates
// the rule and does not call Notifier: change both together.
//
// Any request or notice that a leader has ever been able to send may arrive at any later time, twice or never. An
// election is one step. Snapshots and Byzantine validators are left out. The search checks that a term has one leader,
// and that every later leader has every entry that any server has executed.

// The arrays of a state have fixed sizes, so that it can be copied and hashed as a value.
const (
	maxServers = 6
	maxTerms   = 4
	maxEntries = 5
)

// setting bounds a search.
type setting struct {
	voters  int // at the start
	change  change
	terms   int
	entries int // in one log
	fault   fault
}

func (s setting) String() string {
	return fmt.Sprintf("%d voters, %s, %d terms, %d entries", s.voters, s.change, s.terms, s.entries)
}

// change is what a configuration entry does to the vote of server 0. A log has at most one such entry.
type change string

const (
	noChange    change = "no change"
	addVoter    change = "one added"
	removeVoter change = "one removed"
)

// fault is a deliberate mistake in the rule. The search must find each.
type fault int

const (
	noFault         fault = iota
	countsOldTerms        // copies of an earlier term's entry count
	acceptsLate           // a follower accepts a notice after it has entered a later term
	comparesIndex         // a follower does not compare the term of the entry that a notice names
	countsNonVoter        // a non-voter's own copy counts
	sendsUnsynced         // the leader sends an entry before it has synced it
	countsSent            // another follower's copy counts as soon as it was sent
	majorityIsFinal       // a follower refuses to replace an entry that a majority has
)

type kind byte

const (
	noop kind = iota + 1
	command
	configuration
)

type entry struct {
	term byte
	kind kind
}

// raftLog holds the entry of index i at position i-1. Unused positions are zero.
type raftLog [maxEntries]entry

func (l raftLog) lastIndex() int {
	n := 0
	for n < len(l) && l[n] != (entry{}) {
		n++
	}
	return n
}

func (l raftLog) termAt(index int) byte {
	if index == 0 {
		return 0
	}
	return l[index-1].term
}

// reconfigured reports whether the log has the configuration entry.
func (l raftLog) reconfigured() bool {
	return slices.ContainsFunc(l[:], func(e entry) bool { return e.kind == configuration })
}

// newerThan is the comparison of logs in Raft's election.
func (l raftLog) newerThan(other raftLog) bool {
	last, otherLast := l.lastIndex(), other.lastIndex()
	term, otherTerm := l.termAt(last), other.termAt(otherLast)
	return term > otherTerm || term == otherTerm && last > otherLast
}

type server struct {
	term    byte
	votedIn byte // the last term in which it voted
	leads   byte // the term that it leads, or 0
	log     raftLog
	// By term: the last index that it acknowledged, and one bit for each index named by a notice to it.
	acked, notices [maxTerms + 1]byte
}

type state struct {
	servers [maxServers]server
	// By term: the leader's log, its commit index, and the last index that any server executed on its authority.
	leaderLog        [maxTerms + 1]raftLog
	commit, executed [maxTerms + 1]byte
}

func (x *state) hadLeader(term byte) bool { return x.leaderLog[term].lastIndex() > 0 }

// step describes a transition. It is formatted only for a counterexample.
type step struct {
	format string
	args   [3]int
}

// search is a depth-first search that stops at the first violation.
type search struct {
	setting
	servers  int
	lastTerm byte

	seed maphash.Seed
	seen map[uint64]struct{} // hashes of the visited states
	path []step

	// early counts the steps in which a follower executed ahead of its leader.
	early int
	// violation is empty if the invariants hold. Otherwise trace has the steps that lead to it.
	violation, trace string
}

func explore(s setting) *search {
	m := &search{
		setting: s, servers: s.voters, lastTerm: byte(s.terms),
		seed: maphash.MakeSeed(), seen: map[uint64]struct{}{},
	}
	if s.change == addVoter {
		m.servers++
	}
	m.visit(state{}, step{"%d servers, %d terms, %d entries", [3]int{m.servers, s.terms, s.entries}})
	return m
}

func (m *search) violate(format string, args ...any) {
	if m.violation != "" {
		return
	}
	var trace strings.Builder
	for _, s := range m.path {
		fmt.Fprintf(&trace, "\n  "+s.format, s.args[0], s.args[1], s.args[2])
	}
	m.violation, m.trace = fmt.Sprintf(format, args...), trace.String()
}

func (m *search) visit(x state, via step) {
	m.path = append(m.path, via)
	defer func() { m.path = m.path[:len(m.path)-1] }()
	m.settle(&x)
	hash := m.hash(x)
	if _, seen := m.seen[hash]; seen || m.violation != "" {
		return
	}
	m.seen[hash] = struct{}{}
	for i := range m.servers {
		m.elect(&x, i)
		m.appendEntry(&x, i)
		m.receive(&x, i)
	}
}

// hash ignores the order of interchangeable servers. Only server 0 can differ from the others, by its vote.
func (m *search) hash(x state) uint64 {
	var servers [maxServers]uint64
	for i := range m.servers {
		servers[i] = maphash.Comparable(m.seed, x.servers[i])
	}
	if m.change == noChange {
		slices.Sort(servers[:m.servers])
	} else {
		slices.Sort(servers[1:m.servers])
	}
	x.servers = [maxServers]server{}
	return maphash.Comparable(m.seed, x) ^ maphash.Comparable(m.seed, servers)
}

// votes reports whether a server is a voter, before or after the configuration entry.
func (m *search) votes(i int, reconfigured bool) bool {
	return i > 0 || m.change == noChange || (m.change == addVoter) == reconfigured
}

const nobody = -1

// majority returns the highest value that a majority of the voters has reached. If extra is a non-voter, its value
// counts too, without making the majority larger.
func (m *search) majority(reconfigured bool, extra int, reached func(server int) int) int {
	values := make([]int, 0, maxServers)
	for i := range m.servers {
		if m.votes(i, reconfigured) || i == extra {
			values = append(values, reached(i))
		}
	}
	slices.Sort(values)
	if extra != nobody && !m.votes(extra, reconfigured) {
		values = values[1:]
	}
	return values[(len(values)-1)/2]
}

// lastCommand corresponds to lastCommand in raftcommit.go.
func (m *search) lastCommand(l raftLog, upTo int, term byte) int {
	for index := upTo; index > 0; index-- {
		if e := l[index-1]; e.kind == command && (e.term == term || m.fault == countsOldTerms) {
			return index
		}
	}
	return 0
}

// completedBy corresponds to Notifier.completedBy, for a follower that was sent the entries up to sent.
func (m *search) completedBy(x *state, leader, follower, sent int, reconfigured bool) int {
	term := x.servers[leader].leads
	log := x.leaderLog[term]
	sentCommand := m.lastCommand(log, sent, term)
	extra := nobody
	if m.fault == countsNonVoter {
		extra = follower
	}
	return m.majority(reconfigured, extra, func(i int) int {
		if i == follower || i == leader || m.fault == countsSent {
			return sentCommand
		}
		return min(m.lastCommand(log, int(x.servers[i].acked[term]), term), sentCommand)
	})
}

// lead lets a leader commit as Raft does, and send every notice that it may. The notices follow the configuration
// that Raft has published, which can be older than the one in its log.
func (m *search) lead(x *state, leader int, published bool) {
	term := x.servers[leader].leads
	log := x.leaderLog[term]
	stored := m.majority(log.reconfigured(), nobody, func(i int) int { return int(x.servers[i].acked[term]) })
	if log.termAt(stored) == term {
		x.commit[term] = max(x.commit[term], byte(stored))
		x.executed[term] = max(x.executed[term], byte(stored))
	}
	for follower := range m.servers {
		if follower == leader {
			continue
		}
		for sent := 1; sent <= log.lastIndex(); sent++ {
			x.servers[follower].notices[term] |= 1 << m.completedBy(x, leader, follower, sent, published)
		}
	}
}

// settle sends and delivers all possible notices, and checks that no executed entry is lost.
func (m *search) settle(x *state) {
	for i := range m.servers {
		if term := x.servers[i].leads; term != 0 {
			m.lead(x, i, x.leaderLog[term].reconfigured())
		}
	}
	for term := byte(1); term <= m.lastTerm; term++ {
		for i := range m.servers {
			m.deliverNotices(x, &x.servers[i], term)
		}
		m.forget(x, term)
		executed := x.executed[term]
		for later := term + 1; later <= m.lastTerm; later++ {
			if x.hadLeader(later) && !slices.Equal(x.leaderLog[later][:executed], x.leaderLog[term][:executed]) {
				m.violate("the leader of term %d lacks entry %d, which was executed in term %d", later, executed, term)
			}
		}
	}
}

// deliverNotices lets a server execute up to each notice of a term that it accepts now.
func (m *search) deliverNotices(x *state, s *server, term byte) {
	if s.term > term && m.fault != acceptsLate {
		s.notices[term] = 0
	}
	if s.term < term {
		return
	}
	for index := 1; index <= s.log.lastIndex(); index++ {
		named := s.notices[term]&(1<<index) != 0
		matches := s.log.termAt(index) == x.leaderLog[term].termAt(index) || m.fault == comparesIndex
		if !named || !matches {
			continue
		}
		if !slices.Equal(s.log[:index], x.leaderLog[term][:index]) {
			m.violate("a follower executes what its leader does not have")
		}
		if byte(index) > x.executed[term] {
			x.executed[term] = byte(index)
			m.early++
		}
	}
}

// forget clears what can no longer matter in a term, so that equivalent states have the same hash.
func (m *search) forget(x *state, term byte) {
	led := slices.ContainsFunc(x.servers[:m.servers], func(s server) bool { return s.leads == term })
	upToExecuted := byte(2)<<x.executed[term] - 1
	for i := range m.servers {
		x.servers[i].notices[term] &^= upToExecuted
		if !led {
			x.servers[i].acked[term] = 0
		}
	}
	if !led {
		x.commit[term] = 0
	}
}

// elect visits each election that a candidate can win: in any later term, with any smallest majority.
func (m *search) elect(x *state, candidate int) {
	log := x.servers[candidate].log
	last := log.lastIndex()
	if !m.votes(candidate, log.reconfigured()) || last == m.entries {
		return
	}
	quorum := m.quorum(log.reconfigured())
	for term := x.servers[candidate].term + 1; term <= m.lastTerm; term++ {
		for voters := range 1 << m.servers { // one bit for each server
			if voters&(1<<candidate) == 0 || bits.OnesCount(uint(voters)) != quorum {
				continue
			}
			next := *x
			if !m.grantVotes(&next, voters, term, log) {
				continue
			}
			if next.hadLeader(term) {
				m.violate("two leaders in one term")
			}
			next.servers[candidate].leads = term
			next.store(candidate, noop)
			m.visit(next, step{"server %d leads term %d with the votes %06b", [3]int{candidate, int(term), voters}})
		}
	}
}

func (m *search) quorum(reconfigured bool) int {
	voters := m.servers
	if !m.votes(0, reconfigured) {
		voters--
	}
	return voters/2 + 1
}

// grantVotes records the votes of a set of servers for a candidate with the given log. It reports whether all agree.
func (m *search) grantVotes(x *state, voters int, term byte, log raftLog) bool {
	for i := range m.servers {
		if voters&(1<<i) == 0 {
			continue
		}
		s := &x.servers[i]
		if !m.votes(i, log.reconfigured()) || s.term > term || s.votedIn >= term || s.log.newerThan(log) {
			return false
		}
		s.term, s.votedIn, s.leads = term, term, 0
	}
	return true
}

// store adds an entry to a leader's log.
func (x *state) store(leader int, k kind) {
	s := &x.servers[leader]
	last := s.log.lastIndex()
	s.log[last] = entry{s.leads, k}
	s.acked[s.leads] = byte(last + 1)
	x.leaderLog[s.leads] = s.log
}

// appendEntry visits the states in which a leader has appended a command or the configuration.
func (m *search) appendEntry(x *state, leader int) {
	term, log := x.servers[leader].leads, x.servers[leader].log
	last := log.lastIndex()
	if term == 0 || last == m.entries {
		return
	}
	for _, k := range []kind{command, configuration} {
		// Raft changes the configuration only after it has committed an entry of its own term.
		if k == configuration && (m.change == noChange || log.reconfigured() || x.commit[term] == 0) {
			continue
		}
		next := *x
		next.store(leader, k)
		if k == configuration {
			m.lead(&next, leader, false) // Raft sends a configuration before it publishes it
		}
		args := [3]int{leader, last + 1, int(k)}
		m.visit(next, step{"server %d appends entry %d of kind %d", args})
		if m.fault == sendsUnsynced {
			s := &next.servers[leader]
			s.acked[term]--
			m.settle(&next)
			s.log[last] = entry{}
			s.leads = 0
			m.visit(next, step{"server %d sends entry %d of kind %d, and loses it in a power cut", args})
		}
	}
}

// receive visits the states in which a follower has accepted a prefix of the log of any leader that it still obeys.
func (m *search) receive(x *state, follower int) {
	for term := max(x.servers[follower].term, 1); term <= m.lastTerm; term++ {
		if !x.hadLeader(term) || x.servers[follower].leads == term {
			continue
		}
		sent := x.leaderLog[term]
		for upTo := 0; upTo <= sent.lastIndex(); upTo++ {
			next := *x
			s := &next.servers[follower]
			same := 0
			for same < upTo && s.log[same] == sent[same] {
				same++
			}
			if same < upTo {
				if m.fault == majorityIsFinal && m.majorityHas(x, s.log, same+1) {
					m.violate("server %d refuses entry %d from the honest leader of term %d", follower, same+1, term)
				}
				clear(s.log[same:])
				copy(s.log[same:], sent[same:upTo])
			}
			s.term, s.leads = term, 0
			s.acked[term] = max(s.acked[term], byte(upTo))
			if *s != x.servers[follower] {
				args := [3]int{follower, int(term), upTo}
				m.visit(next, step{"server %d accepts the log of term %d up to entry %d", args})
			}
		}
	}
}

// majorityHas reports whether a log has an entry at the index, and a majority has the same.
func (m *search) majorityHas(x *state, log raftLog, index int) bool {
	copies := func(i int) int {
		if x.servers[i].log[index-1] == log[index-1] {
			return 1
		}
		return 0
	}
	return index <= log.lastIndex() && m.majority(log.reconfigured(), nobody, copies) == 1
}
