package state_test

import (
	"bytes"
	"reflect"
	"slices"
	"strings"

	"carbonledger/internal/previewing"
	"carbonledger/state/internal/figure"
	"carbonledger/state/rule"
)

// unshownFields need no figure of their own.
var unshownFields = strings.Fields(
	// They cite or date a decision that has a figure.
	`Allocation.Final Allocation.Pre AllocationCut.Document BalancePoint.Document BanBody.Document BodyApproval.Approved
	BodyApproval.Document BodyApproval.Withdrawal CorrectWriter.Document CutAllocation.Document CutAllocation.Reason
	Enrolment.Commission
	Enrolment.Document GroupMembership.Document OwnerStanding.Document Party.RecoveredHeight Project.EndDocument
	ProjectFile.Published ReportCertificates.Message Verification.Height ` +
		// Another figure shows the same change.
		`BalancePoint.Given BanBody.Term CutAllocation.Percent EmissionReport.WriterKey Enforcement.Cut Enrolment.Region
	FileDigest.Length FileDigest.Name FirmYear.Facilities Party.Restrictions Project.Revoked ProjectFile.Owner Reduction.Project ` +
		// They follow from the reversed tonnes of a cancellation.
		`Cancellation.FirstSerial Cancellation.ReversalDocument Cancellation.ReversedOn Cancellation.Tonnes Reduction.Reversed
	SerialRange.First SerialRange.ReversalDocument SerialRange.Reversed SerialRange.ReversedOn ` +
		// A key that is added and revoked at once has no figure, but all others have.
		`Party.Keys ` +
		// A preview cannot know which body will cosign.
		`Verification.Verifier ` +
		// The ledger counts or computes them, so no request has an old value of them.
		`Allocation.PreTonnes BiddingSession.NotHeld BiddingSession.Orders FileValues.GridFactors FileValues.LossBefore
	FileValues.Reviewers FileValues.ZeroBecause FirmYear.Confirmed FirmYear.EndedHeight FirmYear.Findings
	FirmYear.FindingsOpen FirmYear.Reopened FirmYear.Reviews FirmYear.Revision FirmYear.Tables FirmYear.Unconfirmed
	FreezeRecord.Lifts Obligation.Completed Obligation.HandedIn Obligation.OffsetSubmitted ObligationDetail.Returned
	OwnerStanding.LiveProjects Product.Issues Product.ListedDay Product.ListedFen Product.ListedTonnes Project.Excess
	Project.FormerOwners Project.LossOrder Project.PendingLoss Project.PendingLossUntil Project.Periods Project.Reports
	ProjectFile.Comments ProjectFile.CorrectedYears SessionSeal.KeysDue SessionSeal.MaxTonnes SessionSeal.Recovery
	SessionSeal.RecoveryId SessionSeal.Slot`)

// checkReplacedFields fails if a transaction replaces the value of a field that has no figure. An older request could
// undo such a change without a warning. A record with a version needs no other figure.
func (s *script) checkReplacedFields(pos string, before, after map[string][]byte) {
	for key, value := range after {
		if len(before[key]) == 0 || len(value) == 0 || bytes.Equal(value, before[key]) || figure.Of(key).Transient {
			continue
		}
		figures := func(value []byte) []previewing.Figure {
			return s.differences(map[string][]byte{key: before[key]}, map[string][]byte{key: value})
		}
		records := rule.Records()
		record := records[slices.IndexFunc(records, func(r rule.Record) bool { return r.Range == key[0] })]
		isVersion := func(f previewing.Figure) bool { return f.Name == "version" }
		if record.Message == nil || slices.ContainsFunc(figures(value), isVersion) {
			continue
		}
		old, now := record.Message(), record.Message()
		rule.Decode(before[key], old)
		rule.Decode(value, now)
		eachReplacedField(reflect.ValueOf(old).Elem(), reflect.ValueOf(now).Elem(), func(name string) {
			if len(figures(rule.Encode(nil, old))) == 0 && !slices.Contains(unshownFields, name) {
				s.t.Errorf("%s: %s is replaced without a figure: see state/internal/figure, and unshownFields", pos, name)
			}
		})
	}
}

// eachReplacedField calls visit for each field that is set in old and differs in now. During the call, that field of
// old has the new value.
func eachReplacedField(old, now reflect.Value, visit func(name string)) {
	for i := range old.NumField() {
		field, was := old.Field(i), old.Field(i).Interface()
		inner, innerNow := reflect.Indirect(field), reflect.Indirect(now.Field(i))
		switch {
		case field.IsZero() || reflect.DeepEqual(was, now.Field(i).Interface()):
		case inner.Kind() == reflect.Struct && innerNow.IsValid():
			eachReplacedField(inner, innerNow, visit)
		default:
			field.Set(now.Field(i))
			visit(old.Type().Name() + "." + old.Type().Field(i).Name)
			field.Set(reflect.ValueOf(was))
		}
	}
}
