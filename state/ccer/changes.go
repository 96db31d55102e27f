package ccer

import (
	"cmp"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/places"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// unrelated changes reach no business of this module. A project's province is where its facility stands, whatever the
// owner's account says. Editions and writers' conflicts concern emission reports, and seizures take only units.
const unrelated = change.OfUnits | change.OfSigners | change.NewProvince | change.NewSector | change.NewGroup |
	change.BodyConflicted | change.NewEdition | change.YearClosed | change.Outage | change.Activation

// mergerWaited refuses a merger as version 2 did, in which nothing of this module moved to the successor.
func mergerWaited(check func(*rule.Tx, string) *tx.Rejection) func(*rule.Tx, change.Event) *tx.Rejection {
	return func(x *rule.Tx, e change.Event) *tx.Rejection {
		if x.Version >= change.Since {
			return nil
		}
		return check(x, e.Party)
	}
}

var bodyBanned = rule.Reaction{
	To: change.BodyBanned, Outcome: change.Stale,
	Text: "No opinion, application or passing review is accepted while the body is banned, closed or not approved. The owner " +
		"withdraws the submission and publishes it with another body. What is registered stays.",
}

var business = []rule.Business{
	{
		Name: "CCER project", Chinese: "CCER项目", Unaffected: unrelated,
		Reactions: []rule.Reaction{
			{
				To: change.Merger, Outcome: change.Moves, Released: true, Wait: mergerWaited(checkProjectsEnded), Apply: inheritProjects,
				Text: "The successor owns all projects, also ended ones, with their credited periods and carried losses.",
			},
			{
				To: change.Closing, Outcome: change.Waits, Released: true,
				Text: "The owner's account stays open until its projects are transferred or ended.",
				Wait: func(x *rule.Tx, e change.Event) *tx.Rejection { return checkProjectsEnded(x, e.Party) },
			},
			bodyBanned,
			{
				To: change.NewParameter, Outcome: change.Stale,
				Text: "A design that no longer meets ccer.built.after is not registered. Its comment period keeps its length.",
			},
		},
	},
	{
		Name: "CCER report", Chinese: "CCER减排量核算报告", Unaffected: unrelated,
		Reactions: []rule.Reaction{
			{To: change.Merger, Outcome: change.Moves, Text: "The successor continues it at the same step."},
			{To: change.Closing, Outcome: change.Waits, Text: "The owner's account stays open until the project is transferred or ended."},
			bodyBanned,
			{
				To: change.NewParameter, Outcome: change.Stale,
				Text: "A report that no longer meets ccer.produced.after or ccer.age.years is not issued. " +
					"The owner withdraws it and publishes a shorter period.",
			},
		},
	},
	{
		Name: "order to compensate", Chinese: "责令等量注销", Unaffected: unrelated | change.BodyBanned | change.NewParameter,
		Reactions: []rule.Reaction{{
			To: change.Merger, Outcome: change.Moves, Released: true, Wait: mergerWaited(checkCompensated), Apply: inheritDebts,
			Text: "The successor owes it. If both owe, the later deadline holds. An order that follows a merger binds the successor.",
		}, {
			To: change.Closing, Outcome: change.Waits, Released: true,
			Text: "The debtor's account stays open until it has paid.",
			Wait: func(x *rule.Tx, e change.Event) *tx.Rejection { return checkCompensated(x, e.Party) },
		}},
	},
	{
		Name: "ban of a CCER owner", Chinese: "CCER项目业主禁入",
		Unaffected: unrelated | change.BodyBanned | change.NewParameter,
		Reactions: []rule.Reaction{{
			To: change.Merger, Outcome: change.Moves, Apply: inheritBan,
			Text: "The successor is banned for as long, as it is when a project is revoked after the merger.",
		}, {To: change.Closing, Outcome: change.Ends, Text: "The account can publish nothing any more."}},
	},
}

// CheckNoProjects refuses to close an account that has a live project or owes compensation.
// rule.Tx.CheckChange includes these checks.
func CheckNoProjects(x *rule.Tx, party string) *tx.Rejection {
	return cmp.Or(checkProjectsEnded(x, party), checkCompensated(x, party))
}

func checkProjectsEnded(x *rule.Tx, party string) *tx.Rejection {
	if _, s := book.StandingOf(x, party); s.LiveProjects > 0 {
		return rule.Counted(tx.OpenBusiness, "CCER projects of "+party, s.LiveProjects, 0)
	}
	return nil
}

func checkCompensated(x *rule.Tx, party string) *tx.Rejection {
	if _, s := book.StandingOf(x, party); s.Owed > 0 {
		return rule.Counted(tx.OpenBusiness, "compensation of "+party, s.Owed, 0)
	}
	return nil
}

// inheritProjects moves the counts. The projects themselves follow their owner when they are read: see heir.
func inheritProjects(x *rule.Tx, e change.Event) {
	if _, s := book.StandingOf(x, e.Party); s.LiveProjects > 0 {
		countProjects(x, e.Party, -s.LiveProjects)
		countProjects(x, e.To, s.LiveProjects)
		places.Projects.Inherit(x, e.Party, e.To)
		places.Reports.Inherit(x, e.Party, e.To)
	}
}

func inheritDebts(x *rule.Tx, e change.Event) {
	if c, s := book.StandingOf(x, e.Party); s.Owed > 0 {
		charge(x, e.To, s.Document, debtsOf(x, e.Party)...)
		s.Owed = 0
		x.SetMessage(c, s)
	}
}

func inheritBan(x *rule.Tx, e change.Event) {
	_, from := book.StandingOf(x, e.Party)
	if !from.BannedPermanently && from.BannedUntil <= x.Today() {
		return
	}
	c, to := book.StandingOf(x, e.To)
	to.BannedUntil = max(to.BannedUntil, from.BannedUntil)
	to.BannedPermanently = to.BannedPermanently || from.BannedPermanently
	x.SetMessage(c, to)
}
