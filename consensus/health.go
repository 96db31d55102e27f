package consensus

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/internal/warning"
	"carbonledger/tx"
)

// Health is a node's Status together with all known warnings. Its SurvivableSites and CriticalSites consider whether
// clients would still get receipts with Merkle proofs, not only whether a majority of votes would remain.
type Health struct {
	Status
	// Own holds this validator's warnings. All merges them with the warnings of every peer that was queried.
	Own, All []warning.Warning
}

// Depth selects how much of the network Node.Health examines.
type Depth int

const (
	// Local examines only this node, and queries no peer.
	Local Depth = iota
	// Survey also queries every reachable validator for its warnings. A validator that does not answer counts as
	// unreachable.
	Survey
	// Probe is a Survey in which each validator first tests its links, and the leader tries to publish a checkpoint.
	Probe
)

const (
	// probeTime bounds a validator's active checks at the depth Probe, so that it can still answer within askTimeout.
	probeTime = askTimeout * 3 / 4
	// maxPeerWarnings is the most warnings accepted from one peer, and maxWarningBytes the largest size of each.
	// Warnings beyond these limits are dropped.
	maxPeerWarnings, maxWarningBytes = 64, 2 << 10
)

// Examiner contributes to a validator's Health the warnings that arise outside package consensus.
type Examiner interface {
	// Probe returns when the leader has tried to publish a checkpoint, or ctx ends.
	Probe(ctx context.Context)
	// Warnings returns the examiner's warnings for a node with the given status.
	Warnings(*Status) []warning.Warning
}

// healthMonitor builds Status and Health from the node's other components, which it only reads. No decision in this
// package depends on it, except when discovery drops its list of newer validators.
type healthMonitor struct {
	cfg         *Config
	version     tx.KnownVersion
	life        *lifecycle
	stall       *stall
	raft        *raftHandle
	stores      *stores
	persisted   *persistedState
	validators  *validatorSet
	asker       *asker
	disputes    *disputes
	clock       *networkClock
	pool        *pool
	agreement   *agreement
	timekeeper  *timekeeper
	fitness     *fitness
	discovery   *discovery
	snapshotter *snapshotter
	bans        *banList
	filter      *messageFilter
	proposer    *proposer
	arbiter     *arbiter

	examiner atomic.Pointer[Examiner]

	mu sync.Mutex
	// leaders describes which validators follow which leader while they disagree, and is empty otherwise.
	// leadersSince is when the disagreement began.
	leaders      string
	leadersSince time.Time
	// startIndex is the log index of the last block that may have been committed before this node started. It is valid
	// once startKnown is set.
	startIndex uint64
	startKnown bool
	// wasReady is the last value of Status.Serving. A node that is ready may lag a little, but one that is not must
	// first catch up completely.
	wasReady bool
}

// setExaminer installs e as the source of the warnings that arise outside this package.
func (hm *healthMonitor) setExaminer(e Examiner) { hm.examiner.Store(&e) }

// starting reports whether Config.AwaitExaminer is set and no Examiner has been installed yet. Call it before a probe,
// not after: a probe that ran without an Examiner has checked nothing.
func (hm *healthMonitor) starting() bool { return hm.cfg.AwaitExaminer && hm.examiner.Load() == nil }

// examine returns this node's status and warnings. Unless depth is Local, it also queries the reachable peers and
// merges their warnings.
func (hm *healthMonitor) examine(ctx context.Context, depth Depth) Health {
	var reports []warning.Report
	var peers surveyResult
	leader := hm.raft.leader()
	starting := hm.starting()
	if depth != Local {
		reports, peers = hm.survey(ctx, depth, depth == Probe)
	}
	h := Health{Status: hm.status(peers)}
	h.Own = hm.warnings(&h.Status, starting)
	if depth == Probe && h.Serving && h.Leader != leader {
		untried := "it became the leader during the check, so its cosigners and witnesses were not tried"
		h.Own = append(h.Own, warning.About(warning.KindUnchecked, h.Leader, untried)...)
	}
	h.All = warning.Merge(slices.Insert(reports, 0, warning.Report{Validator: h.Name, Ready: h.Serving, Warnings: h.Own}))
	if slices.ContainsFunc(h.All, func(w warning.Warning) bool {
		return h.Serving && w.Subject == h.Leader && (w.Kind == warning.KindNotReady || w.Kind == warning.KindUnreachable)
	}) {
		h.All = slices.Concat(warning.About(warning.KindNoReceipts, h.Leader, "it leads, but is not ready or does not answer"), h.All)
	}
	h.SurvivableSites, h.CriticalSites = warning.Losses(h.members, int(h.SitesAcknowledged), h.All)
	return h
}

// probe makes the Examiner try to publish a checkpoint, for at most probeTime. It does nothing unless this node is the
// leader and has an Examiner.
func (hm *healthMonitor) probe(ctx context.Context) {
	if e := hm.examiner.Load(); e != nil && hm.raft.leads() {
		ctx, cancel := context.WithTimeout(ctx, probeTime)
		defer cancel()
		(*e).Probe(ctx)
	}
}

// surveyResult records which peers answered a survey (a health query to all reachable peers). The zero value means that
// no survey ran.
type surveyResult struct {
	surveyed bool
	// answered and silent name the queried peers that did and did not reply. A peer in neither list was unreachable
	// when the survey began.
	answered, silent []string
}

// missed reports whether a health survey ran and got no answer from the named peer, whether or not it was queried.
func (r surveyResult) missed(name string) bool {
	return r.surveyed && !slices.Contains(r.answered, name)
}

// survey queries all reachable peers for their warnings, and returns their reports and which of them answered. At the
// depth Local the peers answer without a report, which only tests the links. If probe is set, this node runs its own
// probe concurrently.
func (hm *healthMonitor) survey(ctx context.Context, depth Depth, probe bool) (reports []warning.Report, peers surveyResult) {
	peers.surveyed = true
	var probing sync.WaitGroup
	defer probing.Wait()
	if probe {
		probing.Go(func() { hm.probe(ctx) })
	}
	for _, p := range hm.status(surveyResult{}).Peers {
		if p.Reachable {
			peers.silent = append(peers.silent, p.Name)
		}
	}
	asked := slices.DeleteFunc(slices.Clone(hm.validators.all()), func(v tx.Validator) bool {
		return !slices.Contains(peers.silent, v.Name)
	})
	for s, a := range poll(ctx, servers(asked), hm.asker.askFunc(ctx, question{Health: depth})) {
		name := string(s.Address)
		peers.answered = append(peers.answered, name)
		peers.silent = slices.DeleteFunc(peers.silent, func(other string) bool { return other == name })
		if r := a.Health; r != nil { // an earlier release sends none
			r.Validator, r.Warnings = name, r.Warnings[:min(len(r.Warnings), maxPeerWarnings)]
			r.Warnings = slices.DeleteFunc(r.Warnings, func(w warning.Warning) bool {
				accuses := w.Kind == warning.KindFork && w.Subject != "" && w.Subject != name // an accusation needs a proof
				return accuses || len(w.Kind)+len(w.Subject)+len(w.Text)+len(w.Remedy) > maxWarningBytes
			})
			reports = append(reports, *r)
		}
	}
	slices.SortFunc(reports, func(a, b warning.Report) int { return strings.Compare(a.Validator, b.Validator) })
	return reports, peers
}

// healthReport returns this node's readiness and warnings in reply to a peer's health query. At the depth Probe, it
// first tests the links to its peers and runs its own probe.
func (hm *healthMonitor) healthReport(depth Depth) *warning.Report {
	var peers surveyResult
	starting := hm.starting()
	if depth == Probe {
		ctx, cancel := context.WithTimeout(hm.life.ctx, probeTime)
		defer cancel()
		_, peers = hm.survey(ctx, Local, true)
	}
	s := hm.status(peers)
	all := hm.warnings(&s, starting)
	return &warning.Report{Ready: s.Serving && !warning.Has(all, warning.KindNotReady), Warnings: all}
}

// warnings returns this validator's own warnings for the status s, the most urgent first. If starting is set, the node
// counts as not ready.
func (hm *healthMonitor) warnings(s *Status, starting bool) []warning.Warning {
	all := slices.Concat(warning.Stalled(s.Name, s.Stalled), warning.About(warning.KindSnapshot, s.Name, s.SnapshotProblem), s.concerns)
	all = append(all, hm.disputes.warnings()...)
	switch {
	case s.Removed:
		all = append(all, warning.About(warning.KindRemoved, s.Name, s.Problem)...)
	case !s.Serving:
		all = append(all, warning.About(warning.KindNotReady, s.Name, s.Problem)...)
	case starting:
		all = append(all, warning.About(warning.KindNotReady, s.Name, "it is still starting")...)
	default:
		all = append(all, warning.About(warning.KindNoReceipts, s.Name, hm.proposer.refusalReason())...)
		all = append(all, warning.Pending(s.Pending)...)
	}
	for _, p := range s.Peers {
		if !s.Removed { // all peers refuse a removed validator
			all = append(all, warning.Peer(s.Name, p.Name, p.Reachable, p.Agrees)...)
		}
	}
	if e := hm.examiner.Load(); e != nil {
		all = append(all, (*e).Warnings(s)...)
	}
	warning.Sort(all)
	return all
}
