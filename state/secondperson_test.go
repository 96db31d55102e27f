package state_test

import (
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

// stakes are the high-risk operations: they create or remove institutions, keys, money, units, parameters, validators
// or versions, or freeze or permanently close something.
var stakes = []string{
	"OpenAccount", "AddKey", "RevokeKey", "SetPolicy", "RecoverKeys", "CloseAccount", "MergeAccounts", "RestrictAccount",
	"Deposit", "Withdraw", "BringForward", "AbandonOpening", "IssueAllowances", "RegisterReduction", "TransferByLaw", "ForceSurrender", "DecideApplication",
	"SetParameter", "SetValidator", "RemoveValidator", "SetProtocolVersion", "Freeze", "Unfreeze", "CloseDay", "CloseYear", "Reconcile",
	"AmendAuction", "CancelAuction", "AmendBidding", "CancelBidding", "CorrectPayment", "AmendInstrument",
	"SetEdition", "SetEnrolment", "CommissionBody", "SubmitVerification", "FixBalance", "DrawTable", "IssueTable", "BanBody", "RecordEnforcement",
	"CorrectWriter", "PublishNotice", "RemoveOrder", "SuspendTrading", "ConfirmVerification", "DecideObjection", "SetLogKey",
}

// TestSecondPerson checks that no institution can send an operation in stakes with one person, whatever its policies
// say.
func TestSecondPerson(t *testing.T) {
	s := newFrameLedger(t, asked{})
	defer s.close()
	rows := map[string]state.Rule{}
	for _, r := range state.Rules() {
		rows[r.Operation] = r
	}
	for _, operation := range stakes {
		r := rows[operation]
		roles := r.Roles
		for _, role := range tx.Roles() {
			if r.Roles == nil && role.Institution() {
				roles = append(roles, role)
			}
		}
		if len(roles) == 0 {
			t.Errorf("nobody asks for %s", operation)
		}
		for _, role := range roles {
			s.expect(tx.MissingSecondPerson, role, []tx.Operation{s.smallest(wrapperOf(operation), role)}, "first")
		}
	}
}

// TestOnePerson checks that genesis can waive the second person on a script clock, but not on a wall clock. No network
// can waive it by a later decision.
func TestOnePerson(t *testing.T) {
	s := newFrameLedger(t, asked{})
	s.close()
	s.f.ScriptClock = false
	s.f.Parameters = []tx.SetParameter{{Name: "one.person", From: s.f.Start.Day(), Value: "on"}}
	s.dir = "wall"
	if _, err := state.Open(s.dir, s.f, tx.NewVerifier(s.f.Hash), state.Options{FS: s.fs}); err == nil {
		t.Error("a network with a wall clock was founded without second persons")
	}
	s.f.ScriptClock, s.dir = true, "script"
	s.open()
	defer s.close()
	s.expect(tx.Accepted, tx.Ministry, []tx.Operation{op(&tx.Operation_SetParameter{SetParameter: &tx.SetParameter{Name: "risk.days", From: s.f.Start.Day(), Value: "31"}})}, "first")
}
