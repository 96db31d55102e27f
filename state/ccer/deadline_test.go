package ccer_test

import (
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

// extendToToday extends the deadlines of a past day.
func (l *ledger) extendToToday(due tx.Day) {
	l.t.Helper()
	today := l.Head().Day
	l.accept("ministry", &tx.SetParameter{Name: "ccer.deadline." + due.String(), From: today, Value: today.String()})
}

func (l *ledger) refused(reason tx.Reason, signers string, message any) tx.Receipt {
	l.t.Helper()
	r := l.send(signers, message)
	if r.Reason != reason {
		l.t.Fatalf("%T: %v, want %v", message, r.Reason, reason)
	}
	return r
}

func TestPeriodsOfAFileCanBeExtended(t *testing.T) {
	l := newLedger(t, 3)
	l.allowProjects()
	l.accept(firms[0], design(1))
	l.wait(40)
	comment := &tx.CommentFile{Project: 1, CommentSha256: hash}
	opinion := &tx.AttestFile{Project: 1, OpinionSha256: hash, CommitmentSha256: hash}
	l.extendToToday(tx.Day(l.refused(tx.CommentsClosed, firms[1], comment).Have))
	l.refused(tx.CommentsOpen, "validator", opinion)
	l.accept(firms[1], comment)
	l.accept(firms[0], &tx.AnswerComment{Project: 1, Comment: 1, AnswerSha256: hash})

	file := func() *tx.ProjectFile {
		return read(l, func(v *state.View) (*tx.ProjectFile, error) {
			f, _, err := v.CCER().File(1, 0)
			return f, err
		})
	}
	lateUntilExtended := func(turn tx.FileTurn) {
		t.Helper()
		l.wait(100)
		f := file()
		if f.Turn != turn || !f.Late {
			t.Fatalf("before the extension: %v", f)
		}
		if l.extendToToday(f.Due); file().Late || file().Due != l.Head().Day {
			t.Fatalf("after the extension: %v", file())
		}
	}
	lateUntilExtended(tx.BodysTurn)
	l.accept("validator", opinion)
	l.accept(firms[0], &tx.ApplyFile{Project: 1, CommitmentSha256: hash})
	lateUntilExtended(tx.RegistrysTurn)
}

func TestLastDayToApplyCanBeExtended(t *testing.T) {
	l := newLedger(t, 3)
	l.allowProjects()
	l.newProject(firms[0], 1)
	l.accept(firms[0], report(1, 2023_06_01, 100))
	l.wait(40)
	l.accept("verifier", &tx.AttestFile{Project: 1, Report: 1, OpinionSha256: hash, CommitmentSha256: hash})
	l.accept("timekeeper", &tx.SetClock{Time: tx.Day(2028_06_02).Start()})
	apply := &tx.ApplyFile{Project: 1, Report: 1, CommitmentSha256: hash}
	l.refused(tx.ProducedTooEarly, firms[0], apply)
	l.extendToToday(2028_06_01)
	l.wait(1)
	l.refused(tx.ProducedTooEarly, firms[0], apply)
	l.extendToToday(2028_06_01)
	l.accept(firms[0], apply)
}

func TestCompensationCanBeExtended(t *testing.T) {
	l := newLedger(t, 3)
	l.allowProjects()
	l.newProject(firms[0], 1)
	l.issue(firms[0], 1, 1, 100)
	due := l.Head().Day
	l.accept("registry+province", &tx.OrderCompensation{Project: 1, Tonnes: 60, Deadline: due, Document: "first"})
	l.wait(1)
	l.accept("ministry", &tx.SetParameter{Name: "ccer.deadline." + due.String(), From: due, Value: due.Next().Next().String()})
	// A further order with an earlier day does not shorten the extension.
	l.accept("registry+province", &tx.OrderCompensation{Project: 1, Tonnes: 1, Deadline: due.Next(), Document: "second"})
	l.wait(1)
	force := &tx.ForceCompensation{Owner: firms[0], Document: "F"}
	l.refused(tx.CompensationNotDue, "registry", force)
	shown := read(l, func(v *state.View) ([]tx.OwnerStanding, error) {
		all, _, _, err := v.CCER().Sanctions("", 1)
		return all, err
	})
	if shown[0].Deadline != l.Head().Day {
		t.Errorf("the list of sanctions shows %s", shown[0].Deadline)
	}
	l.wait(1)
	l.accept("registry", force)
}
