package consensus

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"carbonledger/internal/warning"
	"carbonledger/tx"
	"carbonledger/tx/quorum"
)

// Status is a node's view of itself and its peers, for operators and monitoring.
type Status struct {
	Name, Site   string
	Voter        bool   // whether the ledger lists this node as a voter
	Role         string // Raft's state (Leader, Follower, Candidate, Shutdown), or Starting before Raft runs
	Leader       string // the leader's name; empty while none is known
	Term         uint64
	LastLogIndex uint64
	CommitIndex  uint64
	AppliedIndex uint64
	LogBytes     uint64
	Pool         int // the number of transactions that wait for a block
	Peers        []PeerStatus
	// Serving reports whether this node is ready: it reaches a quorum and a leader, and has caught up with a majority.
	// Problem gives the reason if it is not, followed by any other condition that needs an operator's attention.
	Serving bool
	Problem string
	// SurvivableSites are the sites of which any one could fail now without stopping the network. The failure of one of
	// the CriticalSites would stop it.
	SurvivableSites, CriticalSites []string
	// SitesAcknowledged is the number of sites that must have a block before it is acknowledged.
	SitesAcknowledged int64
	Known             tx.KnownVersion
	// Pending describes the membership changes that the ledger lists and that Raft's configuration on this node does
	// not have yet. Until it has them, votes are counted as before.
	Pending []string
	Clock   ClockStatus
	// Stalled names the local work that is too slow for this node to be ready; it is empty if there is none.
	Stalled string
	// SnapshotProblem describes a damaged snapshot, or one that this node or a peer refused; it is empty if there is
	// none.
	SnapshotProblem string
	// Removed reports whether this validator has been removed from the network.
	Removed bool
	// DoubleSigners are the validators against which this node holds a proof that they signed two histories.
	DoubleSigners []string

	// members describes all validators for the computation of which sites may fail.
	members []quorum.Member
	// concerns are the warnings that do not affect this node's readiness, such as banned peers.
	concerns []warning.Warning
}

// PeerStatus is a node's view of another validator.
type PeerStatus struct {
	Name, Site string
	Voter      bool
	Reachable  bool
	Height     uint64
	// Agrees is false if the peer's running hash is known to differ from this node's at some height, or if the peer is
	// excluded from a current dispute for proven double signing.
	Agrees bool
	// Known is the peer's signed statement of the newest protocol version that its release supports.
	Known tx.KnownVersion
	// ClockOffset is how far the peer's clock is ahead of network time. It is 0 while the peer is unreachable.
	ClockOffset time.Duration
}

// status returns this node's current Status. peers is the result of a health survey, or the zero value. A peer that did
// not answer the survey counts as unreachable, even if it reported a moment ago or has just reconnected.
func (hm *healthMonitor) status(peers surveyResult) Status {
	s := Status{
		Name: hm.cfg.Name, Known: hm.version, Role: "Starting", LogBytes: hm.cfg.Log.Bytes(), Pool: hm.pool.size(),
		AppliedIndex: hm.stores.ledger().AppliedIndex(),
	}
	if me, ok := hm.validators.find(hm.cfg.Name); ok {
		s.Site, s.Voter = me.Site, me.Voter
	}
	if r := hm.raft.running(); r != nil {
		s.Role = r.State().String()
		s.Leader = hm.raft.leader()
		if hm.stall.yielded.Load() { // a stalled leader has given up leadership, but Raft's main loop may be blocked
			s.Role = raft.Follower.String()
		}
		s.LastLogIndex, s.CommitIndex = r.LastIndex(), r.CommitIndex()
		s.Term, _ = strconv.ParseUint(r.Stats()["term"], 10, 64)
		if future := r.GetConfiguration(); future.Error() == nil {
			s.Pending = pendingMembership(hm.validators.all(), future.Configuration().Servers)
		}
	}
	s.Clock = hm.timekeeper.status()
	s.SnapshotProblem = hm.snapshotter.problem()
	s.DoubleSigners = hm.disputes.doubleSigners()
	excluded := hm.disputes.book.Verdict().Excluded
	if !hm.agreement.signerDown() { // a failed signer has its own message and alert
		s.Stalled = hm.stall.stalledIn()
	}
	hm.mu.Lock()
	defer hm.mu.Unlock()
	view := hm.agreement.view()
	up := map[string]bool{hm.cfg.Name: hm.raft.running() != nil && !hm.agreement.signerDown()}
	reachable := maps.Clone(up) // readiness outlasts a short disconnection, redundancy does not
	for _, v := range hm.validators.all() {
		if v.Name == hm.cfg.Name {
			continue
		}
		p := view.peer(v.Name)
		// A peer that was not asked may only be reconnecting. That costs redundancy, but not this node's readiness.
		reachable[v.Name] = hm.agreement.reachable(p) && !slices.Contains(peers.silent, v.Name)
		up[v.Name] = reachable[v.Name] && p.streams > 0 && !peers.missed(v.Name)
		signedBoth := slices.Contains(s.DoubleSigners, v.Name) && slices.Contains(excluded, v.Name)
		s.Peers = append(s.Peers, PeerStatus{
			Name: v.Name, Site: v.Site, Voter: v.Voter, Reachable: up[v.Name], Height: p.height,
			Agrees: p.differsAt == 0 && !signedBoth, Known: p.version, ClockOffset: hm.timekeeper.peerOffset(p),
		})
	}
	removal := hm.agreement.removalNotice()
	s.Removed = removal != ""
	s.Problem = cmp.Or(removal, hm.notReadyReason(s, view, reachable))
	s.Serving = s.Problem == ""
	if len(peers.silent) == 0 {
		hm.wasReady = s.Serving
	}
	s.concerns = hm.bans.warnings()
	if s.Serving {
		s.concerns = append(s.concerns, warning.About(warning.KindTwoLeaders, s.Name, hm.twoLeaders())...)
	}
	for _, w := range s.concerns {
		s.Problem = strings.TrimPrefix(s.Problem+"; "+strings.TrimPrefix(w.String(), w.Subject+": "), "; ")
	}
	s.SitesAcknowledged = hm.validators.requiredSites.Load()
	s.members = hm.members(view, up)
	s.SurvivableSites, s.CriticalSites = warning.Losses(s.members, int(s.SitesAcknowledged), s.concerns)
	return s
}

// members describes all validators for the computation of which failures the network can survive. up tells which are
// reachable. A peer that is catching up, has diverged or follows no leader is marked as behind, because it could not
// replace a voter that fails.
func (hm *healthMonitor) members(view peerView, up map[string]bool) (all []quorum.Member) {
	own := view.height
	for _, v := range hm.validators.all() {
		m := quorum.Member{Name: v.Name, Site: v.Site, Voter: v.Voter, Up: up[v.Name]}
		if p := view.peer(v.Name); v.Name != hm.cfg.Name {
			m.Behind = p.latest.Height < p.catchUpHeight || p.latest.Height+maxLag < own || p.differsAt != 0 ||
				p.leader == "" && hm.raft.leader() != ""
			m.CannotLead = p.unfit
		} else {
			m.CannotLead = hm.fitness.unfitReason() != ""
			m.Behind = own+maxLag < view.clusterHeight || hm.stall.yielded.Load()
		}
		all = append(all, m)
	}
	return all
}

// notReadyReason returns the reason why this node is not ready, or "" if it is ready. up tells which validators are
// reachable. The caller must hold hm.mu.
func (hm *healthMonitor) notReadyReason(s Status, view peerView, up map[string]bool) string {
	if err := hm.life.failure(); err != nil {
		return err.Error()
	}
	if p := hm.life.problem.Load(); p != nil && *p != "" {
		return *p
	}
	if hm.agreement.signerDown() {
		return errSigner.Error()
	}
	if s.Stalled != "" {
		return "stalled: " + s.Stalled + " takes too long"
	}
	alive := 0
	voters := hm.validators.voters()
	for _, v := range voters {
		if up[v.Name] {
			alive++
		}
	}
	_, listed := hm.validators.find(hm.cfg.Name)
	advice := hm.discovery.introductionAdvice(view.height)
	switch fork, full := hm.arbiter.problem(view), hm.fitness.diskFull(); {
	case fork != "":
		return fork
	case alive <= len(voters)/2 && !listed:
		return fmt.Sprintf("is not on the ledger's list of height %d: it is not admitted yet, or has not caught up", view.height)
	case alive <= len(voters)/2:
		return fmt.Sprintf("no quorum: %d of %d voters are reachable%s", alive, len(voters),
			cmp.Or(hm.discovery.outdatedAdvice(), advice))
	case s.Leader == "":
		return "no leader is known" + hm.filter.conflictAdvice() + hm.discovery.outdatedAdvice()
	case full != nil:
		return full.Error()
	case s.Role == raft.Follower.String() && time.Since(hm.raft.LastContact()) > 2*hm.cfg.Timing.Lease:
		return "no contact with the leader for two leases"
	}
	if _, state := hm.clock.read(); state == clockDisputed {
		return "the voters' clocks disagree, and no majority shows which is right: set the wrong clock, or start another voter"
	}
	if err := hm.agreement.checkSites(); err != nil {
		return err.Error()
	}
	// After a restart, the newest entries are executed again. The ledger's index is read second because it advances
	// first: in the other order, a block executed in between would look like a replay.
	was := hm.persisted.stored().Executed
	if at := hm.stores.ledger().AppliedIndex(); at < was {
		return fmt.Sprintf("catching up: replaying its log, at entry %d of %d%s", at, was, advice)
	}
	// A node must catch up completely before it becomes ready, or it would answer with stale data. Once ready, it may
	// lag by maxLag.
	if view.height+maxLag < view.clusterHeight || view.height < view.clusterHeight && !hm.wasReady {
		return fmt.Sprintf("catching up: at height %d of %d%s", view.height, view.clusterHeight, advice)
	}
	if !hm.appliedEarlierTerms(s) {
		return "catching up: waiting for the entries that were committed before this start" + advice
	}
	return ""
}

// appliedEarlierTerms reports whether this node has applied everything that was committed before it started. After a
// power cut every replica may be equally far behind, so heights do not tell. Raft knows the true commit index only once
// an entry of the current term is committed. Callers hold mu.
func (hm *healthMonitor) appliedEarlierTerms(s Status) bool {
	if !hm.startKnown {
		if s.CommitIndex == 0 {
			return false
		}
		// The ledger sees only commands, so find the last one. Entries that are no longer in the log are in a snapshot.
		for index := s.CommitIndex; index > 0; index-- {
			var entry raft.Log
			if hm.cfg.Log.GetLog(index, &entry) != nil {
				break
			}
			if index == s.CommitIndex && entry.Term < s.Term {
				return false
			}
			if entry.Type == raft.LogCommand {
				hm.startIndex = index
				break
			}
		}
		hm.startKnown = true
	}
	return hm.stores.ledger().AppliedIndex() >= hm.startIndex
}

// twoLeaders returns a warning text if the reachable validators have followed different leaders for more than four
// leases, and "" otherwise. The caller must hold hm.mu.
func (hm *healthMonitor) twoLeaders() string {
	if hm.leaders != "" && time.Since(hm.leadersSince) > 4*hm.cfg.Timing.Lease {
		return "two leaders: " + hm.leaders
	}
	return ""
}

// watchLeaders records whether the reachable validators follow different leaders, and since when. The duration matters
// because they do so briefly after every election.
func (hm *healthMonitor) watchLeaders() {
	by := map[string][]string{}
	own := hm.raft.leader()
	if own != "" {
		by[own] = []string{hm.cfg.Name}
	}
	hm.mu.Lock()
	defer hm.mu.Unlock()
	view := hm.agreement.view()
	for _, v := range hm.validators.all() {
		if p := view.peer(v.Name); v.Name != hm.cfg.Name && p.leader != "" && hm.agreement.reachable(p) {
			by[p.leader] = append(by[p.leader], v.Name)
		}
	}
	was := hm.leaders
	if hm.leaders = ""; len(by) < 2 {
		return
	}
	var all []string
	for leader, names := range by {
		slices.Sort(names)
		leader = strings.Trim(fmt.Sprintf("%.64q", leader), `"`) // a peer may send any bytes
		all = append(all, fmt.Sprintf("%s, according to %s", leader, strings.Join(names, " and ")))
	}
	slices.Sort(all)
	if hm.leaders = strings.Join(all, "; "); was == "" {
		hm.leadersSince = time.Now()
	}
}
