package market

import (
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// An application is a session without a day. It lapses without a write: rules and queries ask applicationEnd.

var applicationRules = []*rule.Rule{
	{
		Operation: "WithdrawBidding", Chinese: "撤回单向竞价申请", English: "withdrawal of a bidding application",
		Roles: rule.Traders, Right: tx.RightTrade, Persons: 1, Since: 3, Preparable: true,
		WayOut:      wayout.Final.Note("the seller can apply again", "出售方可重新申请"),
		Effects:     effect.Withdraw,
		Audience:    rule.SenderOnly,
		Says:        "withdraw the application for the bidding session {Session}",
		SaysChinese: "撤回单向竞价{Session}的申请",
		Fields:      map[string]rule.Field{"Session": sessionField},
		Command: rule.Command{
			Use:     "bidding withdraw {Session}",
			Short:   "Withdraw an application that the exchange has not announced or scheduled (trader)",
			Example: "D-2025-7",
			By:      "plant",
		},
		Source: assumed,
		Promise: "Ends the sender's application so that it no longer counts towards open.sessions. The name stays taken. Only the " +
			"exchange cancels an announced session.",
		Reasons: []tx.Reason{tx.UnknownSession, tx.NotAmendable, tx.SessionConcluded, tx.ApplicationLapsed},
		Run:     rule.By((*tx.Operation).GetWithdrawBidding, withdrawBidding),
	},
}

const parameterBiddingLapse = "bidding.lapse"

var applicationParameters = []*rule.Parameter{
	{Name: parameterBiddingLapse, Since: 3, Default: "90", Values: rule.UpTo(3660), Source: assumed,
		Means: "calendar days for which an application for a bidding session is valid; the value on the day of the application applies"},
}

const (
	rangeValidity     byte = 0xb4
	rangeUnindexedEnd byte = 0xb5
)

var applicationRecords = []rule.Record{
	{Range: rangeValidity, Name: "validity of a bidding application", Key: "session", Numbers: "day"},
	{Range: rangeUnindexedEnd, Name: "end of a seller's applications of version 2", Key: "party", Numbers: "cause"},
}

// validity exists for the applications of version 3 and later.
func validity(x *rule.Tx, session string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeValidity, session))
}

func lastValidDay(x *rule.Tx, applied tx.Day) tx.Day {
	days := tx.Instant(x.WholeOn(parameterBiddingLapse, applied))
	return min(applied.Start()+days*rule.DayLength, rule.MaxInstant).Day()
}

// validUntil is the last day for which the exchange can schedule a session without asking its seller again.
func validUntil(x *rule.Tx, s *tx.BiddingSession) tx.Day {
	if c := validity(x, s.Session); c.Exists() {
		return tx.Day(c.Number())
	}
	return lastValidDay(x, s.Applied)
}

// openApplication is the last check of an application. Its place lapses with it.
func openApplication(x *rule.Tx, session string) *tx.Rejection {
	if x.Version < correction.Since {
		return nil
	}
	until := lastValidDay(x, x.Today())
	if n := places.Sessions.Take(x, until); n != nil {
		return n
	}
	x.SetNumber(validity(x, session), int64(until))
	return nil
}

func closeApplication(x *rule.Tx, s *tx.BiddingSession) {
	if x.Version >= correction.Since {
		places.Sessions.Free(x, s.Seller, tx.Day(validity(x, s.Session).Number()))
	}
}

func unindexedEnd(x *rule.Tx, seller string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeUnindexedEnd, seller))
}

// endUnindexedApplications ends a seller's applications from before version 3, which no sweep can find.
func endUnindexedApplications(x *rule.Tx, seller string, cause tx.EndCause) {
	if cause != tx.EndCauseUnspecified && x.Chain.ProtocolVersion < correction.Since && !unindexedEnd(x, seller).Exists() {
		x.SetNumber(unindexedEnd(x, seller), int64(cause))
	}
}

// applicationEnd is why an application has ended although its record does not show that.
func applicationEnd(x *rule.Tx, s *tx.BiddingSession) tx.EndCause {
	switch {
	case x.Version < correction.Since || s.Day != 0 || s.Concluded:
		return tx.EndCauseUnspecified
	case validUntil(x, s) < x.Today():
		return tx.EndedByLapse
	case validity(x, s.Session).Exists():
		return tx.EndCauseUnspecified
	case unindexedEnd(x, s.Seller).Exists():
		return tx.EndCause(unindexedEnd(x, s.Seller).Number())
	}
	return standingGrounds(x, s.Seller).cause(allowanceMarket, tx.Sell)
}

// isOver reports whether a session or an application can never sell again.
func isOver(x *rule.Tx, s *tx.BiddingSession) bool {
	return s.Concluded && s.State != tx.SessionNotHeld || applicationEnd(x, s) != tx.EndCauseUnspecified
}

// checkWaiting refuses anything but an application that waits for the exchange.
func checkWaiting(x *rule.Tx, s *tx.BiddingSession) *tx.Rejection {
	switch cause := applicationEnd(x, s); {
	case cause == tx.EndedByLapse:
		return checkValidOn(x, s, x.Today())
	case s.Day != 0 || s.Concluded || cause != tx.EndCauseUnspecified:
		return rule.About(tx.SessionConcluded, s.Session)
	}
	return nil
}

func checkValidOn(x *rule.Tx, s *tx.BiddingSession, day tx.Day) *tx.Rejection {
	if x.Version >= correction.Since && day > validUntil(x, s) {
		return rule.About(tx.ApplicationLapsed, s.Session+" after "+validUntil(x, s).String())
	}
	return nil
}

func withdrawBidding(x *rule.Tx, o *tx.WithdrawBidding) *tx.Rejection {
	c, s := session(x, o.Session)
	switch {
	case s.Seller != x.Asker.Id:
		return rule.About(tx.UnknownSession, o.Session)
	case s.Day != 0 && !isOver(x, &s):
		return rule.About(tx.NotAmendable, o.Session+" is announced")
	}
	if n := checkWaiting(x, &s); n != nil {
		return n
	}
	withdrawSession(x, c, &s, tx.EndedByWithdrawal)
	return nil
}

// Session returns a session or an application. Sealed bids are counted only once it is over.
func (d Data) Session(name string) (tx.BiddingSession, bool) {
	c, s := session(d.X, name)
	if !c.Exists() {
		return s, false
	}
	if cause := applicationEnd(d.X, &s); cause != tx.EndCauseUnspecified {
		s.Concluded, s.EndCause = true, cause
	}
	if s.State == tx.SessionOpen {
		s.Orders = 0
	}
	d.refreshSeal(&s)
	return s, true
}

// Waiting reports whether a record is an application that waits for the exchange, and then sets its ValidUntil.
func (d Data) Waiting(s *tx.BiddingSession) bool {
	if s.Day != 0 || isOver(d.X, s) {
		return false
	}
	if d.X.Version >= correction.Since {
		s.ValidUntil = validUntil(d.X, s)
	}
	return true
}
