package state_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"carbonledger/state/internal/change"
	"carbonledger/tx"
)

// simChanges are the operations that always make a change. noteCoverage detects the other changes.
var simChanges = map[string]change.Kind{
	"RestrictAccount": change.Restriction, "Freeze": change.Freeze, "Pledge": change.Pledge,
	"ForceSurrender": change.ForcedSurrender, "RevokeKey": change.KeyRevoked, "SetPolicy": change.PolicyChanged,
	"MergeAccounts": change.Merger, "CloseAccount": change.Closing, "SetGroup": change.NewGroup,
	"BanBody": change.BodyBanned, "SetParameter": change.NewParameter, "CloseYear": change.YearClosed,
	"SetProtocolVersion": change.Activation,
}

// simRequired are the operations that the histories must carry out, besides those behind changes and deep states.
const simRequired = `TakeOrders AcceptBlock RecordTrade WithdrawOrder WithdrawAllOrders RemoveOrder TakeBest RemoveAllOrders
	ConcludeBidding Reconcile Approve CorrectEmissions ReverseSurrender ReverseCancellation CutAllocation ConfirmSlotEnd
	Surrender SurrenderOnBehalf Offset CancelVoluntarily RepayReceivable FixBalance RecordCCERTrade OrderCompensation
	CancelAuction`

// noteCoverage counts what a block reached. Each state that it names must be reached by some history.
func (r *simRun) noteCoverage() {
	note := func(name string, reached bool) {
		n := r.reached[name]
		if reached {
			n++
		}
		r.reached[name] = n
	}
	r.noteCorrections(note)
	r.noteExchange(note)
	r.noteFinal(note)
	r.noteVenues(note)
	r.noteOrders(note)
	r.noteSealed(note)
	r.noteCaps(note)
	r.noteSectors(note)
	before := &r.previous
	note("activation with open orders", r.head.ProtocolVersion > r.blockVersion && len(r.orders) > 0)
	for _, e := range r.events {
		note(e.Name(), true)
		if kind, ok := simChanges[e.Name()]; ok {
			note(kind.String(), true)
		}
		writer, confirmation, ended := e.GetCorrectWriter(), e.GetConfirmVerification(), len(r.orders) < len(before.orders)
		note(change.TransferByLaw.String(), e.GetTransferByLaw().GetKind() == tx.Judicial)
		note(change.NewProvince.String(), e.GetChangeAccount().GetRegion() != "")
		note(change.NewSector.String(), e.GetChangeAccount().GetSector() != tx.SectorUnspecified)
		note(change.NewEdition.String(), e.GetSetEdition() != nil && len(r.tables) > 0)
		note(change.BodyConflicted.String(), writer.GetWriter() != "")
		note("orders ended by a restriction", ended && e.GetRestrictAccount() != nil)
		note("orders ended by a freeze", ended && e.GetFreeze() != nil)
		note("upheld objection", e.GetDecideObjection().GetUpheld())
		note("corrected month", e.GetFileEvidence().GetFinding() != 0)
		note("adjustment", e.GetIssueTable() != nil && r.table(e.GetIssueTable()).Stage == tx.Adjustment)
		note("pre-allocation", e.GetIssueTable() != nil && r.table(e.GetIssueTable()).Stage == tx.PreAllocation)
		note("last year closed", e.GetCloseYear().GetYear() == slices.Max(simYears))
		note("confirmation after a merger", confirmation != nil && slices.ContainsFunc(r.parties, func(p tx.Party) bool {
			return p.Successor == confirmation.Entity && r.books.year(p.Id, confirmation.Year).due > 0
		}))
		review := e.GetReviewFile()
		note("sink credited after a loss", review.GetTonnes() > 0 && slices.ContainsFunc(r.files, func(f tx.ProjectFile) bool {
			return f.Project == review.Project && f.State == tx.FileRegistered && r.books.gains[simReport{f.Project, f.From}] < 0
		}))
	}
	if r.head.OpenDay == before.head.OpenDay {
		return
	}
	note("third calendar year", r.head.Day.Year() >= r.script.f.Start.Day().Year()+2)
	note(change.Receivable.String(), slices.ContainsFunc(r.holdings, func(h tx.Holding) bool { return h.Receivable > 0 }))
	for _, s := range simFilter(r.sessions, func(s *tx.BiddingSession) bool { return s.Day == before.head.OpenDay }) {
		note(change.Outage.String(), s.NotHeld == tx.NotHeldOutage)
	}
	for _, t := range simFilter(r.trades, func(t *tx.TradeRecord) bool { return t.Day == before.head.OpenDay }) {
		note("failed trade", t.State == tx.TradeException)
		note("settled auction", t.State == tx.TradeSettled && t.Auction)
		note("settled session", t.State == tx.TradeSettled && t.Kind == tx.Bidding && !t.Auction)
	}
}

func checkSimCoverage(t *testing.T, reached map[string]int) {
	required := slices.AppendSeq(strings.Fields(simRequired), maps.Keys(reached))
	for _, kind := range change.Kinds() {
		required = append(required, kind.String())
	}
	required = append(required, "transferred month", "merger in a running year", "settled pre-allocation", "comparison with a twin")
	slices.Sort(required)
	for _, name := range slices.Compact(required) {
		if reached[name] == 0 {
			t.Errorf("no history reached %q: make the generator try it more often", name)
		}
	}
}

// simCoverageReport lists accepted operations, refusals and states with their counts.
func simCoverageReport(reached map[string]int) string {
	var counts []string
	for _, name := range slices.Sorted(maps.Keys(reached)) {
		counts = append(counts, fmt.Sprint(name, " ", reached[name]))
	}
	return "reached: " + strings.Join(counts, ", ")
}
