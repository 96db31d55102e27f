package consensus

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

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

// SetExaminer completes the warnings from now on. See Config.AwaitExaminer for the time before.
func (n *Node) SetExaminer(e Examiner) { n.examiner.Store(&e) }

// starting reports whether the examiner is still awaited. Read it before a probe, which does nothing without one.
func (n *Node) starting() bool { return n.cfg.AwaitExaminer && n.examiner.Load() == nil }

// Health examines this validator and, by depth, the others. It takes a round trip or two, and two seconds at most.
func (n *Node) Health(ctx context.Context, depth Depth) Health {
	var reports []warning.Report
	var peers surveyResult
	leader := n.raft.leader()
	starting := n.starting()
	if depth != Local {
		reports, peers = n.survey(ctx, depth, depth == Probe)
	}
	h := Health{Status: n.status(peers)}
	h.Own = n.warnings(&h.Status, starting)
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

func (n *Node) probe(ctx context.Context) {
	if e := n.examiner.Load(); e != nil && n.raft.leads() {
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
func (n *Node) survey(ctx context.Context, depth Depth, probe bool) (reports []warning.Report, peers surveyResult) {
	peers.surveyed = true
	var probing sync.WaitGroup
	defer probing.Wait()
	if probe {
		probing.Go(func() { n.probe(ctx) })
	}
	for _, p := range n.Status().Peers {
		if p.Reachable {
			peers.silent = append(peers.silent, p.Name)
		}
	}
	asked := slices.DeleteFunc(slices.Clone(n.validators.all()), func(v tx.Validator) bool {
		return !slices.Contains(peers.silent, v.Name)
	})
	for s, a := range poll(ctx, servers(asked), n.asker.asking(ctx, question{Health: depth})) {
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
func (n *Node) healthReport(depth Depth) *warning.Report {
	var peers surveyResult
	starting := n.starting()
	if depth == Probe {
		ctx, cancel := context.WithTimeout(n.life.ctx, probeTime)
		defer cancel()
		_, peers = n.survey(ctx, Local, true)
	}
	s := n.status(peers)
	all := n.warnings(&s, starting)
	return &warning.Report{Ready: s.Serving && !warning.Has(all, warning.KindNotReady), Warnings: all}
}

// warnings are this validator's own, the most urgent first.
func (n *Node) warnings(s *Status, starting bool) []warning.Warning {
	all := slices.Concat(warning.Stalled(s.Name, s.Stalled), warning.About(warning.KindSnapshot, s.Name, s.SnapshotProblem), s.concerns)
	all = append(all, n.disputes.warnings()...)
	switch {
	case s.Removed:
		all = append(all, warning.About(warning.KindRemoved, s.Name, s.Problem)...)
	case !s.Serving:
		all = append(all, warning.About(warning.KindNotReady, s.Name, s.Problem)...)
	case starting:
		all = append(all, warning.About(warning.KindNotReady, s.Name, "it is still starting")...)
	default:
		all = append(all, warning.About(warning.KindNoReceipts, s.Name, n.refusesBlocks())...)
		all = append(all, warning.Pending(s.Pending)...)
	}
	for _, p := range s.Peers {
		if !s.Removed { // its peers refuse it
			all = append(all, warning.Peer(s.Name, p.Name, p.Reachable, p.Agrees)...)
		}
	}
	if e := n.examiner.Load(); e != nil {
		all = append(all, (*e).Warnings(s)...)
	}
	warning.Sort(all)
	return all
}

// refusesBlocks says why this node proposes no transactions although it leads, or would not if it led.
func (n *Node) refusesBlocks() string {
	switch {
	case n.proposer.dueWorkPanics.Load() > n.stores.ledger().Head().Height:
		return errDueWork.Error()
	case !n.raft.leads():
		return ""
	case n.timekeeper.catchingUp(n.clock.now()):
		return errLedgerTime.Error()
	case n.idleLeader.Load():
		return fmt.Sprintf("it leads, but has accepted no transaction for over %v", n.cfg.Timing.Lease)
	}
	return ""
}
