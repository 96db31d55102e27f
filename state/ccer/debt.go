package ccer

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/correction"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// debt is unpaid compensation for one project. Project 0 stands for the orders of version 2, which kept only a sum.
type debt struct {
	project tx.ProjectNumber
	tonnes  tx.Tonnes
}

// debts divide what an owner owes among its projects, oldest first.
type debts []debt

const debtBytes = 16

func debtsCell(x *rule.Tx, owner string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeDebts, owner))
}

// debtsOf returns an owner's debts. A payment only lowers the owner's sum, and counts for the oldest debts here.
func debtsOf(x *rule.Tx, owner string) (all debts) {
	_, s := book.StandingOf(x, owner)
	left := s.Owed
	for b := debtsCell(x, owner).Value; len(b) > 0 && left > 0; b = b[:len(b)-debtBytes] {
		var project, tonnes int64
		rule.Numbers(b[len(b)-debtBytes:], &project, &tonnes)
		d := debt{tx.ProjectNumber(project), min(left, tx.Tonnes(tonnes))}
		all, left = append(all, d), left-d.tonnes
	}
	if left > 0 {
		all = append(all, debt{0, left})
	}
	slices.Reverse(all)
	return all
}

func (all debts) put(x *rule.Tx, owner string) {
	var b []byte
	for _, d := range all {
		if d.tonnes > 0 {
			b = rule.AppendNumbers(b, int64(d.project), int64(d.tonnes))
		}
	}
	x.Set(debtsCell(x, owner), b)
}

// of returns a project's unpaid compensation. Debts of version 2 count for it up to what it was ordered.
func (all debts) of(p *tx.Project) (owed tx.Tonnes) {
	for _, d := range all {
		if d.project == p.Number || d.project == 0 {
			owed += d.tonnes
		}
	}
	return min(owed, p.Ordered)
}

// charge adds to an owner's debts. An owner has one deadline, the latest.
func charge(x *rule.Tx, owner string, deadline tx.Day, document string, more ...debt) {
	if x.Version >= correction.Since {
		all := debtsOf(x, owner)
		for _, d := range more {
			if last := len(all) - 1; last >= 0 && all[last].project == d.project {
				all[last].tonnes += d.tonnes
			} else {
				all = append(all, d)
			}
		}
		all.put(x, owner)
		x.ApplyChange(change.Event{Kind: change.Receivable, Party: owner, Compensation: true})
	}
	c, s := book.StandingOf(x, owner)
	if s.Owed == 0 || extended(x, s.Deadline) < extended(x, deadline) {
		s.Deadline = deadline
	}
	for _, d := range more {
		s.Owed += d.tonnes
	}
	s.Document = document
	x.SetMessage(c, s)
}

// relieve frees the owner of some of a project's unpaid compensation.
func relieve(x *rule.Tx, p *tx.Project, tonnes tx.Tonnes) {
	all := debtsOf(x, p.Owner)
	c, s := book.StandingOf(x, p.Owner)
	s.Owed -= tonnes
	x.SetMessage(c, s)
	for _, project := range []tx.ProjectNumber{p.Number, 0} {
		for i, d := range slices.Backward(all) {
			if d.project == project {
				part := min(tonnes, d.tonnes)
				all[i].tonnes, tonnes = d.tonnes-part, tonnes-part
			}
		}
	}
	all.put(x, p.Owner)
}
