package market

import (
	"slices"

	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var rescheduleRules = []*rule.Rule{
	{
		Operation: "RescheduleBidding", Chinese: "单向竞价重新排期", English: "new slot for a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 3, Preparable: true,
		WayOut:      sessionWayOut,
		Effects:     effect.ScheduleSale,
		Audience:    rule.Everybody,
		Says:        "hold the bidding session {Session} on {Day} instead, from {From} until {Until}, by document {Document}",
		SaysChinese: "依据文件{Document}将未举行的单向竞价{Session}改于{Day} {From}至{Until}举行",
		Fields:      newSlotFields,
		Command: rule.Command{
			Use:     "bidding reschedule " + newSlotArguments,
			Short:   "Give a new slot to a bidding session that was not held (exchange)",
			Example: "D-2025-7 --day 2025-03-17 --from 14:00 --until 14:30 --document T-2025-12",
			By:      "exchange",
		},
		Source: assumed,
		Promise: "Reschedules a session that was not held, at least 15 minutes ahead and at most 10 working days after the missed " +
			"slot. The seller's units are locked again, or the session is withdrawn, as for a first slot. Earlier bids do not " +
			"count.",
		Reasons: newSlotReasons,
		Run:     rule.By((*tx.Operation).GetRescheduleBidding, rescheduleBidding),
	},
	{
		Operation: "RescheduleAuction", Chinese: "有偿分配拍卖重新排期", English: "new slot for an auction",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:      auctionWayOut,
		Effects:     effect.IssueUnits,
		Audience:    rule.Everybody,
		Says:        "hold the auction {Session} on {Day} instead, from {From} until {Until}, by document {Document}",
		SaysChinese: "依据文件{Document}将未举行的拍卖{Session}改于{Day} {From}至{Until}举行",
		Fields:      newSlotFields,
		Command: rule.Command{
			Use:     "auction reschedule " + newSlotArguments,
			Short:   "Give a new slot to an auction that was not held (ministry)",
			Example: "A-2025-1 --day 2025-03-17 --from 14:00 --until 14:30 --document MEE-2025-11 --cosign ministry-2.key",
			By:      "ministry",
		},
		Source: assumed,
		Promise: "Reschedules an auction that was not held, at least 15 minutes ahead and at most 10 working days after the missed " +
			"slot. Its tonnes and reserve price stay, so the registry does not sign again. Earlier bids do not count.",
		Reasons: slices.Concat(newSlotReasons, []tx.Reason{tx.OverVintageCap}),
		Run:     rule.By((*tx.Operation).GetRescheduleAuction, rescheduleAuction),
	},
}

const newSlotArguments = "{Session} --day {Day|trading day of the new slot} --from {From|start of the slot, such as 14:00} " +
	"--until {Until|end of the slot} --document {Document|number of the announcement}"

var newSlotFields = map[string]rule.Field{
	"Session":  {Chinese: "场次", English: "Session"},
	"Day":      {Chinese: "交易日", English: "Trading day"},
	"From":     {Chinese: "开始时间", English: "From"},
	"Until":    {Chinese: "结束时间", English: "Until"},
	"Document": {Chinese: "文件号", English: "Document"},
}

var newSlotReasons = []tx.Reason{
	tx.BadDocument, tx.UnknownSession, tx.NotReschedulable, tx.NotBusinessDay, tx.WrongEngine, tx.NotYetTraded,
	tx.OutsideHours, tx.BadNewSlot, tx.TooMany,
}

const (
	// newSlotNotice gives every bidder time to learn of a new slot.
	newSlotNotice tx.Instant = 15 * 60 * 1000
	// newSlotDays bounds, in working days, how long a seller's offer outlives a missed slot.
	newSlotDays = 10
)

func rescheduleBidding(x *rule.Tx, o *tx.RescheduleBidding) *tx.Rejection {
	return reschedule(x, o, false)
}

func rescheduleAuction(x *rule.Tx, o *tx.RescheduleAuction) *tx.Rejection {
	slot := &tx.RescheduleBidding{Session: o.Session, Day: o.Day, From: o.From, Until: o.Until, Document: o.Document}
	return reschedule(x, slot, true)
}

func reschedule(x *rule.Tx, o *tx.RescheduleBidding, auction bool) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	c, s := session(x, o.Session)
	switch {
	case !c.Exists():
		return rule.About(tx.UnknownSession, o.Session)
	case s.State != tx.SessionNotHeld || s.Auction != auction:
		return rule.About(tx.NotReschedulable, o.Session)
	}
	old := s
	lastDay := addWorkingDays(x, s.Day, newSlotDays)
	s.Day, s.From, s.Until = o.Day, o.From, o.Until
	if n := checkSlotDay(x, &s); n != nil {
		return n
	}
	if n := checkSlotHours(x, &s); n != nil {
		return n
	}
	switch starts, earliest := s.Day.At(s.From), x.Facts.Time+newSlotNotice; {
	case starts < earliest:
		return rule.Counted(tx.BadNewSlot, o.Session, earliest, starts)
	case s.Day > lastDay:
		return rule.Counted(tx.BadNewSlot, o.Session, lastDay.Start()+rule.DayLength-1, starts)
	}
	s.NotHeld, s.Concluded = tx.NotHeldReasonUnspecified, false
	if !auction {
		s.Floor, s.Ceiling = 0, 0 // fixed again when the new day opens
	}
	if n := addToSchedule(x, c, &s); n != nil {
		return n
	}
	recordAmendment(x, &s, o.Document, correction.Standard(x, "not held"), slotChange(&old, &s))
	return nil
}

func addWorkingDays(x *rule.Tx, day tx.Day, n int) tx.Day {
	for n > 0 && day.Valid() {
		x.Meter.Add(meter.CalendarStep)
		if day = day.Next(); x.Chain.WorkingDay(day) {
			n--
		}
	}
	return day
}
