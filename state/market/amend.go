package market

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var amendRules = []*rule.Rule{
	{
		Operation: "AmendAuction", Chinese: "变更有偿分配拍卖", English: "amendment of an auction",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:   auctionWayOut,
		Effects:  effect.IssueUnits,
		Audience: rule.Everybody,
		Says:     "amend the auction {Session}[, to sell {Tonnes}][, at {Reserve} a tonne or more]" + saysSlot + saysGround,
		SaysChinese: "依据文件{Document}变更拍卖{Session}[，数量改为{Tonnes}][，保留价改为每吨{Reserve}]" +
			saysSlotChinese + saysGroundChinese,
		Fields: amendmentFields(map[string]rule.Field{"Reserve": {Chinese: "新保留价", English: "New reserve price"}}),
		Command: rule.Command{
			Use: "auction amend {Session} [--tonnes {Tonnes}] [--reserve {Reserve|new lowest price, in yuan a tonne}] " +
				slotArguments + groundArguments,
			Short: "Change the terms of an auction, or move it, before its slot (ministry, with the registry)",
			Long:  amendHelp + " The registry signs too (--cosign).",
			Example: `A-2025-1 --reserve 60.00 --document MEE-2025-10 --reason "typing error" ` +
				"--cosign ministry-2.key --cosign registry.key --cosign registry-2.key",
			By: "ministry",
		},
		Source:  assumed,
		Promise: "Changes the tonnes, the reserve price or the slot, with the registry's signature. " + noticePromise,
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownSession, tx.NotAmendable, tx.MissingCosignature, tx.AmountNotPositive,
			tx.PriceOutOfLimit, tx.NothingChanged, tx.BlockTooSmall, tx.NotBusinessDay, tx.WrongEngine, tx.NotYetTraded,
			tx.OutsideHours, tx.NoticeTooShort, tx.OverVintageCap,
		},
		Run: rule.By((*tx.Operation).GetAmendAuction, amendAuction),
	},
	{
		Operation: "AmendBidding", Chinese: "变更单向竞价", English: "amendment of a bidding session",
		Roles: rule.Exchange, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:  sessionWayOut,
		Effects: effect.ScheduleSale,
		// Its signatures can name the seller. The public learns of it from the feed and the register of corrections.
		Audience: rule.SenderOnly,
		Says: "amend the bidding session {Session}[, to sell {Tonnes}][, {Mode}]{LowFloor?, with the floor below the previous close|}" +
			"{CloseFloor?, with the previous close as its floor|}" + saysSlot + saysGround,
		SaysChinese: "依据文件{Document}变更单向竞价{Session}[，数量改为{Tonnes}][，{Mode}]" +
			"{LowFloor?，底价低于前收盘价|}{CloseFloor?，底价为前收盘价|}" + saysSlotChinese + saysGroundChinese,
		Fields: amendmentFields(map[string]rule.Field{
			"Mode":       {Chinese: "新成交方式", English: "New pricing"},
			"LowFloor":   {Chinese: "底价改为低于前收盘价", English: "Floor below the previous close"},
			"CloseFloor": {Chinese: "底价改为前收盘价", English: "Floor at the previous close"},
		}),
		Command: rule.Command{
			Use: "bidding amend {Session} [--tonnes {Tonnes}] [--mode {Mode}] [--low-floor {LowFloor|put the floor below the previous close}] " +
				"[--close-floor {CloseFloor|put the floor at the previous close}] " + slotArguments + groundArguments,
			Short:   "Change the terms of a bidding session, or move it, before its slot (exchange)",
			Long:    amendHelp + "\nThe seller signs too (--cosign), except for a postponement while its application is valid.",
			Example: `D-2025-7 --day 2025-03-19 --document T-2025-13 --reason "wrong day" --cosign exchange-2.key`,
			By:      "exchange",
		},
		Source: assumed,
		Promise: "Changes the terms of an application, or the terms or slot of a scheduled session. The seller signs as for an application, " +
			"except for a postponement within bidding.lapse. Its units are locked or unlocked at once. " + noticePromise,
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownSession, tx.NotAmendable, tx.BadSession, tx.MissingCosignature,
			tx.NothingChanged, tx.BlockTooSmall, tx.NotBusinessDay, tx.WrongEngine, tx.NotYetTraded, tx.OutsideHours,
			tx.NoticeTooShort, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetAmendBidding, amendBidding),
	},
}

const (
	saysSlot        = "[, on {Day}][, from {From}][, until {Until}]"
	saysSlotChinese = "[，日期改为{Day}][，开始时间改为{From}][，结束时间改为{Until}]"
	slotArguments   = "[--day {Day|new trading day}] [--from {From|new start of the slot}] [--until {Until|new end of the slot}] "

	amendHelp = `Give only what changes. New terms need bidding.amend working days of notice, so a late
change also needs a later --day. The reason is public.`
	noticePromise = "The slot must not have begun, and the new one begins at least 15 minutes from now. New terms or a shorter slot need " +
		"bidding.amend working days of notice. An earlier start needs the notice of a first announcement."
)

func amendmentFields(fields map[string]rule.Field) map[string]rule.Field {
	fields["Session"] = sessionField
	fields["Tonnes"] = rule.Field{Chinese: "新数量", English: "New quantity"}
	fields["Day"] = rule.Field{Chinese: "新交易日", English: "New trading day"}
	fields["From"] = rule.Field{Chinese: "新开始时间", English: "New start"}
	fields["Until"] = rule.Field{Chinese: "新结束时间", English: "New end"}
	return withGround(fields)
}

const parameterBiddingAmend = "bidding.amend"

var amendParameters = []*rule.Parameter{
	{Name: parameterBiddingAmend, Since: 3, Default: "1", Values: rule.UpTo(maxFundingDays), Source: assumed,
		Means: "minimum working days from a change of terms to the bidding session or auction; bidding.notice applies if it is shorter"},
}

func amendAuction(x *rule.Tx, o *tx.AmendAuction) *tx.Rejection {
	c, old, n := amendable(x, o.Session, true, o.Document, o.Reason)
	if n != nil {
		return n
	}
	if n := x.AgreesByRole(tx.Registry, "AmendAuction"); n != nil {
		return n
	}
	s := *old
	s.Tonnes, s.Floor = cmp.Or(o.Tonnes, s.Tonnes), cmp.Or(o.Reserve, s.Floor)
	s.Day, s.From, s.Until = cmp.Or(o.Day, s.Day), cmp.Or(o.From, s.From), cmp.Or(o.Until, s.Until)
	if n := positive(s.Tonnes, s.Floor); n != nil {
		return n
	}
	if s.Floor > rule.MaxPrice {
		return rule.Counted(tx.PriceOutOfLimit, s.Instrument, rule.MaxPrice, s.Floor)
	}
	return amend(x, c, old, &s, o.Document, o.Reason)
}

func amendBidding(x *rule.Tx, o *tx.AmendBidding) *tx.Rejection {
	c, old, n := amendable(x, o.Session, false, o.Document, o.Reason)
	switch {
	case n != nil:
		return n
	case old.Day == 0 && (o.Day != 0 || o.From != 0 || o.Until != 0):
		return rule.About(tx.NotAmendable, o.Session+" has no slot yet")
	case o.LowFloor && o.CloseFloor:
		return rule.About(tx.BadSession, o.Session+" with two floors")
	}
	s := *old
	s.Tonnes, s.Mode, s.LowFloor = cmp.Or(o.Tonnes, s.Tonnes), cmp.Or(o.Mode, s.Mode), o.LowFloor || s.LowFloor && !o.CloseFloor
	s.Day, s.From, s.Until = cmp.Or(o.Day, s.Day), cmp.Or(o.From, s.From), cmp.Or(o.Until, s.Until)
	if newTerms(old, &s) || startsEarlier(old, &s) || s.Day > max(old.Day, validUntil(x, old)) {
		if n := x.Agrees(s.Seller, "ApplyBidding", tx.RightTrade); n != nil {
			return n
		}
	}
	return amend(x, c, old, &s, o.Document, o.Reason)
}

// amendable is changeable for an application, or a session that waits for its slot.
func amendable(x *rule.Tx, name string, auction bool, document, reason string) (*rule.Cell, *tx.BiddingSession, *tx.Rejection) {
	c, s, n := changeable(x, name, auction, document, reason)
	switch {
	case n != nil:
	case s.State == tx.SessionNotHeld:
		n = rule.About(tx.NotAmendable, name+" was not held")
	case s.State == tx.SessionStateUnspecified && s.Day != 0:
		n = rule.About(tx.NotAmendable, name+" is announced")
	}
	return c, s, n
}

func newTerms(old, s *tx.BiddingSession) bool {
	return s.Until-s.From < old.Until-old.From ||
		slices.ContainsFunc(termChanges(old, s), func(c tx.ValueChange) bool { return c.Before != c.After })
}

func startsEarlier(old, s *tx.BiddingSession) bool {
	return s.Day < old.Day || s.Day == old.Day && s.From < old.From
}

// amend replaces old with s.
func amend(x *rule.Tx, c *rule.Cell, old, s *tx.BiddingSession, document, reason string) *tx.Rejection {
	if s.Equal(old) {
		return rule.About(tx.NothingChanged, s.Session)
	}
	if least := max(1, x.WholeOn(parameterBiddingLeast, x.Today())); s.Tonnes != old.Tonnes && int64(s.Tonnes) < least {
		return rule.Counted(tx.BlockTooSmall, s.Instrument, least, s.Tonnes)
	}
	changes := termChanges(old, s)
	if old.Day == 0 {
		x.SetMessage(c, s)
		recordAmendment(x, s, document, reason, changes...)
		return nil
	}
	if n := checkAmendedSlot(x, old, s); n != nil {
		return n
	}
	state, n := relock(x, old, s)
	if n != nil {
		return n
	}
	enterSchedule(x, scheduleWithout(x, s.Session), c, s, state)
	recordAmendment(x, s, document, reason, append(changes, slotChange(old, s))...)
	return nil
}

// checkAmendedSlot checks the slot, and that bidders have time to learn of the amendment.
func checkAmendedSlot(x *rule.Tx, old, s *tx.BiddingSession) *tx.Rejection {
	if n := checkSlotDay(x, s); n != nil {
		return n
	}
	if n := checkSlotHours(x, s); n != nil {
		return n
	}
	earliest := x.Facts.Time + newSlotNotice
	wait := func(from tx.Day, days int64) {
		earliest = max(earliest, addWorkingDays(x, from, int(min(days, maxFundingDays))).Start())
	}
	notice := x.WholeOn(parameterBiddingNotice, s.Day)
	if startsEarlier(old, s) {
		applied := s.Applied
		if s.Auction {
			applied = x.Today()
		}
		wait(applied, notice)
		wait(x.Today(), fundingDays(x, s.Day))
		earliest = max(x.Facts.Time+newSlotNotice, min(earliest, old.Day.At(old.From)))
	}
	if newTerms(old, s) {
		wait(x.Today(), min(notice, x.WholeOn(parameterBiddingAmend, x.Today())))
	}
	if starts := s.Day.At(s.From); starts < earliest {
		return rule.Counted(tx.NoticeTooShort, s.Session, earliest, starts)
	}
	return nil
}

// relock is the last check of an amendment. It locks what the amended session needs today, and returns its state.
func relock(x *rule.Tx, old, s *tx.BiddingSession) (tx.SessionState, *tx.Rejection) {
	state := tx.SessionScheduled
	if s.Auction {
		return state, nil
	}
	var locked, needed tx.Tonnes
	if locksUnits(old) {
		locked = old.Tonnes
	}
	if needsUnits(x, tx.ScheduledSession{Day: s.Day, Unfunded: true}, workingDaysAfter(x.Today())) {
		state, needed = tx.SessionFunded, s.Tonnes
	}
	switch {
	case needed < locked:
		locks.Unlock(x, s.Seller, s.Instrument, locked-needed)
	case needed > locked:
		locks.Refill(x, s.Seller, s.Instrument)
		if _, h := book.HoldingOf(x, s.Seller, s.Instrument); h.Of[book.TradingAvailable] < needed-locked {
			return state, rule.Counted(tx.InsufficientHolding, s.Instrument+" of "+s.Seller, locked+h.Of[book.TradingAvailable], needed)
		}
		book.Shift(x, s.Seller, s.Instrument, book.TradingAvailable, book.Locked, needed-locked)
	}
	s.Floor, s.Ceiling = 0, 0 // fixed again when its day opens
	return state, nil
}

func termChanges(old, s *tx.BiddingSession) []tx.ValueChange {
	tonnes := correction.Tonnes("tonnes", old.Tonnes, s.Tonnes)
	if s.Auction {
		return []tx.ValueChange{tonnes, correction.Money("reserve", old.Floor, s.Floor)}
	}
	modes := map[bool]string{true: "uniform", false: "pay-as-bid"}
	floors := map[bool]string{true: "below-close", false: "previous-close"}
	return []tx.ValueChange{
		tonnes,
		correction.Text("mode", modes[old.Mode == tx.UniformPrice], modes[s.Mode == tx.UniformPrice]),
		correction.Text("floor", floors[old.LowFloor], floors[s.LowFloor]),
	}
}
