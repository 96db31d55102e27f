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

// Health is a node's status with everything that is known to be wrong. Its sites count proven receipts, not only votes.
type Health struct {
	Status
	// Own are this validator's warnings, and All those of every validator that was asked.
	Own, All []warning.Warning
}

// Depth says how much Health examines.
type Depth int

const (
	// Local asks nobody.
	Local Depth = iota
	// Survey asks every reachable validator for its warnings. One without an answer counts as unreachable.
	Survey
	// Probe is a Survey before which each validator tries its links, and the leader publishes a checkpoint.
	Probe
)

const (
	// probeTime leaves a peer the time to answer within askTimeout.
	probeTime = askTimeout * 3 / 4
	// A peer's report is cut to these limits.
	maxPeerWarnings, maxWarningBytes = 64, 2 << 10
)

// Examiner adds what consensus does not see to a validator's Health.
type Examiner interface {
	// Probe returns when the leader has tried to publish a checkpoint, or ctx ends.
	Probe(ctx context.Context)
	Warnings(*Status) []warning.Warning
}

// healthMonitor builds Status and Health from the other parts. It only reads them, and no decision of consensus but
// discovery depends on it.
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
	// leaders describes which validators follow which leader, if they differ, and since is when that began.
	leaders string
	since   time.Time
	// startIndex is the last command that may have been committed before this node started, once startKnown is set.
	startIndex uint64
	startKnown bool
	// wasReady is the last value of Status.Serving. A node that is ready may lag a little, but one that is not must first
	// catch up completely.
	wasReady bool
}

// setExaminer implements Node.SetExaminer.
func (hm *healthMonitor) setExaminer(e Examiner) { hm.examiner.Store(&e) }

// starting reports whether the examiner is still awaited. Read it before a probe, which does nothing without one.
func (hm *healthMonitor) starting() bool { return hm.cfg.AwaitExaminer && hm.examiner.Load() == nil }

// examine implements Node.Health.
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

func (hm *healthMonitor) probe(ctx context.Context) {
	if e := hm.examiner.Load(); e != nil && hm.raft.leads() {
		ctx, cancel := context.WithTimeout(ctx, probeTime)
		defer cancel()
		(*e).Probe(ctx)
	}
}

// surveyResult says how the peers took part in a survey. The zero value stands for no survey.
type surveyResult struct {
	surveyed bool
	// answered and silent were asked. A peer in neither list was unreachable when the survey began.
	answered, silent []string
}

// missed reports whether a survey ran, and a peer did not answer or was not asked.
func (r surveyResult) missed(name string) bool {
	return r.surveyed && !slices.Contains(r.answered, name)
}

// survey returns the reports of the reachable peers, and who answered. At the depth Local they answer without a report.
// With probe, this node probes meanwhile.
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
				accuses := w.Kind == warning.KindFork && w.Subject != "" && w.Subject != name // that takes a proof
				return accuses || len(w.Kind)+len(w.Subject)+len(w.Text)+len(w.Remedy) > maxWarningBytes
			})
			reports = append(reports, *r)
		}
	}
	slices.SortFunc(reports, func(a, b warning.Report) int { return strings.Compare(a.Validator, b.Validator) })
	return reports, peers
}

// healthReport answers a peer's survey.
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

// warnings are this validator's own, the most urgent first.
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
		all = append(all, warning.About(warning.KindNoReceipts, s.Name, hm.proposer.refusesBlocks())...)
		all = append(all, warning.Pending(s.Pending)...)
	}
	for _, p := range s.Peers {
		if !s.Removed { // its peers refuse it
			all = append(all, warning.Peer(s.Name, p.Name, p.Reachable, p.Agrees)...)
		}
	}
	if e := hm.examiner.Load(); e != nil {
		all = append(all, (*e).Warnings(s)...)
	}
	warning.Sort(all)
	return all
}
