package market

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A scheduled session is one that the ledger runs: it locks the seller's units ahead of the day, fixes floor and
// ceiling when the day opens, and picks the winners when the slot ends.

var scheduleRules = []*rule.Rule{
	{
		Operation: "ScheduleBidding", Chinese: "单向竞价排期", English: "scheduling of a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      sessionWayOut,
		Effects:     effect.ScheduleSale,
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
			tx.UnknownSession, tx.SessionConcluded, tx.ApplicationLapsed, tx.NotBusinessDay, tx.WrongEngine, tx.NotYetTraded,
			tx.BiddingTooSoon, tx.OutsideHours, tx.PriceOutOfLimit, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetScheduleBidding, scheduleBidding),
	},
}

const parameterBiddingFund = "bidding.fund"

var scheduleParameters = []*rule.Parameter{
	{Name: parameterBiddingFund, Since: 2, Default: "5", Values: rule.ANumber,
		Means: "working days before a scheduled bidding session by which the seller must provide the allowances; capped at 250 from " +
			"version 3 on",
		Source: "exchange's notice 2025-23"},
}

const rangeSchedule byte = 0x41

var scheduleRecords = []rule.Record{
	{Range: rangeSchedule, Name: "scheduled sessions", Message: rule.A[tx.SessionSchedule]},
}

// maxScheduled bounds the sessions that wait, because every block reads their list.
const maxScheduled = 200

// From version 3 on, neither the ministry, nor the exchange, nor one seller can fill the schedule alone.
const (
	maxScheduledAuctions = 100
	maxScheduledSales    = 150
	maxScheduledOfSeller = 30
)

// maxFundingDays caps bidding.fund from version 3 on, because every block counts those days.
const maxFundingDays = 250

func fundingDays(x *rule.Tx, day tx.Day) int64 {
	days := x.WholeOn(parameterBiddingFund, day)
	if x.Version >= 3 {
		return min(days, maxFundingDays)
	}
	return days
}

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
	s.Seal = currentSeal(x, s)
	x.SetMessage(c, s)
	publish(x, tx.MarketEvent{Kind: tx.FeedSession, Day: s.Day, Instrument: s.Instrument, Session: publicSession(*s)})
}

func scheduleBidding(x *rule.Tx, o *tx.ScheduleBidding) *tx.Rejection {
	c, s := session(x, o.Session)
	if !c.Exists() {
		return rule.About(tx.UnknownSession, o.Session)
	}
	if n := checkWaiting(x, &s); n != nil {
		return n
	}
	s.Day, s.From, s.Until = o.Day, o.From, o.Until
	if n := checkSlot(x, &s); n != nil {
		return n
	}
	if n := checkValidOn(x, &s, s.Day); n != nil {
		return n
	}
	if instrument := x.Chain.Instrument[s.Instrument]; PreviousClose(x, &instrument, s.Day) == 0 {
		return rule.About(tx.PriceOutOfLimit, s.Instrument+" has no reference price")
	}
	if n := addToSchedule(x, c, &s); n != nil {
		return n
	}
	closeApplication(x, &s)
	return nil
}

// checkSlot checks the day and the slot that a session is to have.
func checkSlot(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	if n := checkSlotDay(x, s); n != nil {
		return n
	}
	if n := checkNotice(x, s.Session, s.Applied, s.Day, x.WholeOn(parameterBiddingNotice, s.Day)); n != nil {
		return n
	}
	if n := checkNotice(x, s.Session, x.Today(), s.Day, fundingDays(x, s.Day)); n != nil {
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
	if first := x.Chain.Instrument[s.Instrument].From; x.Version >= 3 && s.Day < first {
		return rule.About(tx.NotYetTraded, s.Instrument+" trades from "+first.String())
	}
	return nil
}

func checkSlotHours(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	if !allowanceMarket.inHours(x, hoursBidding, s.Day, period{s.From, s.Until}) || s.Day.At(s.Until) <= x.Facts.Time {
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
	if n := checkScheduleShare(x, all, s); n != nil {
		return n
	}
	// Past this point the session is scheduled.
	enterSchedule(x, all, c, s, tx.SessionScheduled)
	return nil
}

// enterSchedule adds a session to the waiting ones, as scheduled or as funded, and publishes it.
func enterSchedule(x *rule.Tx, all []tx.ScheduledSession, c *rule.Cell, s *tx.BiddingSession, state tx.SessionState) {
	unfunded := !s.Auction && state != tx.SessionFunded
	all = append(all, tx.ScheduledSession{Session: s.Session, Day: s.Day, Ends: s.Day.At(s.Until), Unfunded: unfunded})
	slices.SortFunc(all, func(a, b tx.ScheduledSession) int { return cmp.Compare(a.Session, b.Session) })
	markAdopted(x)
	setSchedule(x, all)
	if s.State == tx.SessionStateUnspecified { // an application of version 2 has no entry yet
		indexSession(x, s)
	}
	s.State = state
	biddingDayOf(x).open(s)
	putSession(x, c, s)
}

// scheduleWithout lists the other waiting sessions.
func scheduleWithout(x *rule.Tx, session string) []tx.ScheduledSession {
	waiting := schedule(x)
	x.Meter.Add(priceScheduled * meter.Work(len(waiting)))
	return slices.DeleteFunc(waiting, func(w tx.ScheduledSession) bool { return w.Session == session })
}

// priceScheduled is decoding and sorting one waiting session when another is added.
const priceScheduled meter.Work = 800

func checkScheduleShare(x *rule.Tx, all []tx.ScheduledSession, s *tx.BiddingSession) *tx.Rejection {
	if x.Version < 3 {
		return nil
	}
	x.Meter.Add(priceScheduled * meter.Work(len(all)))
	ofKind, ofSeller := 1, 1
	for _, waiting := range all {
		_, other := session(x, waiting.Session)
		if other.Auction == s.Auction {
			ofKind++
		}
		if other.Seller == s.Seller {
			ofSeller++
		}
	}
	switch {
	case s.Auction && ofKind > maxScheduledAuctions:
		return rule.Counted(tx.TooMany, "auctions", maxScheduledAuctions, ofKind)
	case !s.Auction && ofKind > maxScheduledSales:
		return rule.Counted(tx.TooMany, "sessions of all sellers", maxScheduledSales, ofKind)
	case !s.Auction && ofSeller > maxScheduledOfSeller:
		return rule.Counted(tx.TooMany, "sessions of one seller", maxScheduledOfSeller, ofSeller)
	}
	return nil
}

// needsUnits reports whether a session's units must be locked on the day left.after: fewer than bidding.fund working
// days are left, or its own day has come.
func needsUnits(x *rule.Tx, s tx.ScheduledSession, left *workingDays) bool {
	return s.Unfunded && (s.Day <= left.after || !left.reach(x, fundingDays(x, s.Day), s.Day))
}

// fundingTime is when the units of a session are to be locked, if that is today or tomorrow.
func fundingTime(x *rule.Tx, waiting []tx.ScheduledSession) tx.Instant {
	next, asked := rule.Never, map[tx.Day]bool{}
	today, tomorrow := workingDaysAfter(x.Today()), workingDaysAfter(x.Today().Next())
	for _, s := range waiting {
		if !s.Unfunded || asked[s.Day] {
			continue
		}
		asked[s.Day] = true
		if needsUnits(x, s, tomorrow) {
			if needsUnits(x, s, today) {
				return x.Today().Start()
			}
			next = tomorrow.after.Start()
		}
	}
	return next
}

// fundSessions locks the units that are due, by name of the session, and reports whether none is left. A session
// is withdrawn if its seller lacks the units or may no longer sell.
func (p *part) fundSessions() (finished bool) {
	x := p.x
	var kept []tx.ScheduledSession
	left, funded := workingDaysAfter(x.Today()), false
	finished = true
	for _, waiting := range schedule(x) {
		if finished = p.hasRoom(); !finished || !needsUnits(x, waiting, left) {
			kept = append(kept, waiting)
			continue
		}
		funded = true
		p.did(tx.WorkFundBidding, x.Today())
		c, s := session(x, waiting.Session)
		if locks.Refill(x, s.Seller, s.Instrument); canSell(x, &s) {
			book.Shift(x, s.Seller, s.Instrument, book.TradingAvailable, book.Locked, s.Tonnes)
			s.State, waiting.Unfunded = tx.SessionFunded, false
			kept = append(kept, waiting)
			biddingDayOf(x).open(&s)
		} else {
			s.State, s.Concluded = tx.SessionWithdrawn, true
		}
		putSession(x, c, &s)
	}
	if funded {
		setSchedule(x, kept)
	}
	return finished
}

func canSell(x *rule.Tx, s *tx.BiddingSession) bool {
	seller, n := x.Trader(s.Seller)
	_, h := book.HoldingOf(x, s.Seller, s.Instrument)
	return n == nil && seller.CheckMayTrade(tx.Exchange) == nil && !sellerOwes(x, s.Seller) &&
		h.Of[book.TradingAvailable] >= s.Tonnes
}

// biddingDay is what sessions need of the open day. It is empty unless a day is open for ledger bidding.
type biddingDay struct {
	bulletin tx.Bulletin
	limit    rule.Share
}

func biddingDayOf(x *rule.Tx) *biddingDay {
	day := tradingDay(x)
	if day == 0 || !ledgerMatches(x, tx.Bidding, day) {
		return &biddingDay{}
	}
	_, b := bulletin(x, day)
	return &biddingDay{b, x.ShareOn(parameterBiddingLimit, day)}
}

// open lets a session of this day accept bids during its slot, if its units are locked. It reports whether it changed s.
func (d *biddingDay) open(s *tx.BiddingSession) bool {
	if s.Day != d.bulletin.Day {
		return false
	}
	if !s.Auction {
		previous := previousCloseIn(&d.bulletin, s.Instrument)
		if s.State != tx.SessionFunded || previous == 0 {
			return false
		}
		fixPrices(s, previous, d.limit)
	}
	s.State = tx.SessionOpen
	return true
}

// endSlots ends the sessions whose slots are over and that wait for no keeper, by end time and then by name. It returns
// their days.
func endSlots(x *rule.Tx, end func(x *rule.Tx, session string)) (days []tx.Day) {
	var over, kept []tx.ScheduledSession
	for _, s := range schedule(x) {
		if s.Ends <= x.Facts.Time && s.KeysDue == 0 {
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
		end(x, s.Session)
		days = append(days, s.Day)
	}
	setSchedule(x, kept)
	return slices.Compact(days)
}

// endAtOnce picks the winners and unlocks the rest, in version 2. If the session's day has closed already, its bids
// lapse in that day's settlement instead.
func endAtOnce(x *rule.Tx, name string) {
	c, s := session(x, name)
	if s.State == tx.SessionOpen && s.Day == x.Facts.OpenDay {
		all := bids(x, &s)
		trades := winners(&s, all)
		if notSuspended(x, s.Instrument) != nil || fitting(x, trades) != nil {
			trades = nil
		}
		awardAll(x, &s, trades, all)
	}
	finishScheduled(x, c, &s, tx.SessionEnded)
}

// locksUnits reports whether the seller's units are locked for a session of the ledger.
func locksUnits(s *tx.BiddingSession) bool {
	return !s.Auction && (s.State == tx.SessionFunded || s.State == tx.SessionOpen)
}

// finishScheduled concludes a session of the ledger, and returns its unsold units if they were locked.
func finishScheduled(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession, state tx.SessionState) {
	if locksUnits(s) {
		locks.Unlock(x, s.Seller, s.Instrument, s.Tonnes-s.Sold)
	}
	s.State, s.Concluded = state, true
	putSession(x, c, s)
}
