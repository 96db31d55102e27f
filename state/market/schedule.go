package market

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A scheduled session is one that the ledger runs: it locks the seller's units ahead of the day, fixes floor and
// ceiling when the day opens, and picks the winners when the slot ends.

var scheduleRules = []*rule.Rule{
	{
		Operation: "ScheduleBidding", Chinese: "单向竞价排期", English: "scheduling of a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		Audience:    rule.Everybody,
		Says:        "schedule the bidding session {Session} for {Day}, from {From} until {Until}",
		SaysChinese: "将单向竞价{Session}安排于{Day} {From}至{Until}",
		Command: rule.Command{
			Use:     "bidding schedule {Session} --day {Day|trading day of the session} --from {From|start of the slot, such as 10:00} --until {Until|end of the slot}",
			Short:   "Schedule a bidding session for the ledger to run (exchange)",
			Example: "D-2025-7 --day 2025-03-17 --from 10:00 --until 10:30",
			By:      "exchange",
		},
		Source: "exchange's notice 2025-23",
		Promise: "Gives a session its day and slot, at least bidding.notice working days after the application and bidding.fund after today. " +
			"When fewer than bidding.fund are left, the ledger locks the seller's units, or withdraws the session if the seller cannot sell them.",
		Reasons: []tx.Reason{
			tx.UnknownSession, tx.SessionConcluded, tx.NotBusinessDay, tx.WrongEngine, tx.BiddingTooSoon, tx.OutsideHours,
			tx.PriceOutOfLimit, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetScheduleBidding, scheduleBidding),
	},
}

const parameterBiddingFund = "bidding.fund"

var scheduleParameters = []*rule.Parameter{
	{Name: parameterBiddingFund, Since: 2, Default: "5", Values: rule.ANumber, Means: "working days before a scheduled session by which the seller provides the units", Source: "exchange's notice 2025-23"},
}

const rangeSchedule byte = 0x41

var scheduleRecords = []rule.Record{
	{Range: rangeSchedule, Name: "scheduled sessions", Message: rule.A[tx.SessionSchedule]},
}

// maxScheduled bounds the sessions that wait, because every block reads their list.
const maxScheduled = 200

// schedule lists the sessions that have yet to end, by name.
func schedule(x *rule.Tx) []tx.ScheduledSession {
	var s tx.SessionSchedule
	rule.Decode(x.At(append(x.Key(), rangeSchedule)).Value, &s)
	return s.Sessions
}

func setSchedule(x *rule.Tx, all []tx.ScheduledSession) {
	x.SetMessage(x.At(append(x.Key(), rangeSchedule)), &tx.SessionSchedule{Sessions: all})
}

// putSession writes a session whose state has changed, and publishes it.
func putSession(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession) {
	x.SetMessage(c, s)
	publish(x, tx.MarketEvent{Kind: tx.FeedSession, Day: s.Day, Instrument: s.Instrument, Session: publicSession(*s)})
}

func scheduleBidding(x *rule.Tx, o *tx.ScheduleBidding) *tx.Rejection {
	c, s := session(x, o.Session)
	switch {
	case !c.Exists():
		return rule.About(tx.UnknownSession, o.Session)
	case s.Day != 0:
		return rule.About(tx.SessionConcluded, o.Session)
	}
	s.Day, s.From, s.Until = o.Day, o.From, o.Until
	if n := checkSlot(x, &s); n != nil {
		return n
	}
	if instrument := x.Chain.Instrument[s.Instrument]; PreviousClose(x, &instrument, s.Day) == 0 {
		return rule.About(tx.PriceOutOfLimit, s.Instrument+" has no reference price")
	}
	return addToSchedule(x, c, &s)
}

// checkSlot checks the day and the slot that a session is to have.
func checkSlot(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	if n := checkSlotDay(x, s); n != nil {
		return n
	}
	if n := checkNotice(x, s.Session, s.Applied, s.Day, x.WholeOn(parameterBiddingNotice, s.Day)); n != nil {
		return n
	}
	if n := checkNotice(x, s.Session, x.Today(), s.Day, x.WholeOn(parameterBiddingFund, s.Day)); n != nil {
		return n
	}
	return checkSlotHours(x, s)
}

func checkSlotDay(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	if !s.Day.Valid() || !x.Chain.BusinessDay(s.Day) {
		return rule.About(tx.NotBusinessDay, s.Day.String())
	}
	if !ledgerMatches(x, tx.Bidding, s.Day) {
		return wrongEngine(tx.Bidding)
	}
	return nil
}

func checkSlotHours(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	if !inHours(x, hoursBidding, s.Day, period{s.From, s.Until}) || s.Day.At(s.Until) <= x.Facts.Time {
		return rule.About(tx.OutsideHours, hoursBidding)
	}
	return nil
}

// addToSchedule is the last check of a new session, and enters it.
func addToSchedule(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession) *tx.Rejection {
	all := schedule(x)
	if len(all) >= maxScheduled {
		return rule.Counted(tx.TooMany, "sessions", maxScheduled, len(all)+1)
	}
	// Past this point the session is scheduled.
	all = append(all, tx.ScheduledSession{Session: s.Session, Day: s.Day, Ends: s.Day.At(s.Until), Unfunded: !s.Auction})
	slices.SortFunc(all, func(a, b tx.ScheduledSession) int { return cmp.Compare(a.Session, b.Session) })
	setSchedule(x, all)
	s.State = tx.SessionScheduled
	openSession(x, s)
	putSession(x, c, s)
	return nil
}

// needsUnits reports whether a session's units must be locked on a day: fewer than bidding.fund working days are
// left, or its own day has come.
func needsUnits(x *rule.Tx, s tx.ScheduledSession, on tx.Day) bool {
	if !s.Unfunded {
		return false
	}
	fund := x.WholeOn(parameterBiddingFund, s.Day)
	return s.Day <= on || workingDays(x, on, s.Day, fund) < fund
}

// fundingTime is when the units of a session are to be locked, if that is today or tomorrow.
func fundingTime(x *rule.Tx, waiting []tx.ScheduledSession) tx.Instant {
	next, asked := rule.Never, map[tx.Day]bool{}
	for _, s := range waiting {
		if !s.Unfunded || asked[s.Day] {
			continue
		}
		asked[s.Day] = true
		if tomorrow := x.Today().Next(); needsUnits(x, s, tomorrow) {
			if needsUnits(x, s, x.Today()) {
				return x.Today().Start()
			}
			next = tomorrow.Start()
		}
	}
	return next
}

// fundSessions locks the units that are due, by name of the session, and reports whether there were any. A session
// is withdrawn if its seller lacks the units or may no longer sell.
func fundSessions(x *rule.Tx) (funded bool) {
	var kept []tx.ScheduledSession
	for _, waiting := range schedule(x) {
		if !needsUnits(x, waiting, x.Today()) {
			kept = append(kept, waiting)
			continue
		}
		funded = true
		c, s := session(x, waiting.Session)
		if canSell(x, &s) {
			book.Shift(x, s.Seller, s.Instrument, book.TradingAvailable, book.Locked, s.Tonnes)
			s.State, waiting.Unfunded = tx.SessionFunded, false
			kept = append(kept, waiting)
			openSession(x, &s)
		} else {
			s.State, s.Concluded = tx.SessionWithdrawn, true
		}
		putSession(x, c, &s)
	}
	if funded {
		setSchedule(x, kept)
	}
	return funded
}

func canSell(x *rule.Tx, s *tx.BiddingSession) bool {
	seller, n := x.Trader(s.Seller)
	_, h := book.HoldingOf(x, s.Seller, s.Instrument)
	return n == nil && rule.Unrestricted(&seller, tx.NoTrading) == nil && !book.HasReceivable(x, s.Seller) &&
		h.Of[book.TradingAvailable] >= s.Tonnes
}

// openSession lets a session accept bids during its slot, if its day is open for ledger bidding and its units are
// locked. It reports whether it changed s.
func openSession(x *rule.Tx, s *tx.BiddingSession) bool {
	if s.Day != x.Facts.OpenDay || !ledgerMatches(x, tx.Bidding, s.Day) {
		return false
	}
	if !s.Auction {
		previous := openedAt(x, s.Instrument)
		if s.State != tx.SessionFunded || previous == 0 {
			return false
		}
		fixPrices(x, s, previous)
	}
	s.State = tx.SessionOpen
	return true
}

// endSlots ends the sessions whose slots are over, by end time and then by name. It returns their days.
func endSlots(x *rule.Tx) (days []tx.Day) {
	var over, kept []tx.ScheduledSession
	for _, s := range schedule(x) {
		if s.Ends <= x.Facts.Time {
			over = append(over, s)
		} else {
			kept = append(kept, s)
		}
	}
	if len(over) == 0 {
		return nil
	}
	slices.SortStableFunc(over, func(a, b tx.ScheduledSession) int { return cmp.Compare(a.Ends, b.Ends) })
	for _, s := range over {
		endSession(x, s.Session)
		days = append(days, s.Day)
	}
	setSchedule(x, kept)
	return slices.Compact(days)
}

// endSession picks the winners and unlocks the rest. In version 2, if the session's day has closed already, its bids
// lapse in that day's settlement instead.
func endSession(x *rule.Tx, name string) {
	c, s := session(x, name)
	if why := whyNotHeld(x, &s); why != tx.NotHeldReasonUnspecified {
		markNotHeld(x, c, &s, why)
		return
	}
	if s.State == tx.SessionOpen && s.Day == x.Facts.OpenDay {
		all := bids(x, &s)
		if trades := winners(&s, all); notSuspended(x, s.Instrument) == nil && fitting(x, trades) == nil {
			for i := range trades {
				trades[i].Session, trades[i].Auction = s.Session, s.Auction
				fill(x, all[i].cell, &all[i].order, trades[i].Tonnes)
				refund(x, &trades[i], &all[i].order)
				addTrade(x, &trades[i])
				s.Sold += trades[i].Tonnes
			}
		}
		lapse(x, all)
	}
	unlockUnsold(x, &s)
	s.State, s.Concluded = tx.SessionEnded, true
	putSession(x, c, &s)
}

// unlockUnsold returns the units of a session that is ending, if they were locked.
func unlockUnsold(x *rule.Tx, s *tx.BiddingSession) {
	if !s.Auction && s.State != tx.SessionScheduled {
		unlockUnits(x, s.Seller, s.Instrument, s.Tonnes-s.Sold)
	}
}
