package state_test

import (
	"fmt"
	"slices"

	"carbonledger/tx"
)

const simSealedVersion = 4

// sealingChance is chance for the choices of keepers and their bidders. It is false in a history without keepers.
func (w *simWorld) sealingChance(percent int) bool {
	return w.sealing != nil && w.head.ProtocolVersion >= simSealedVersion && w.sealing.IntN(100) < percent
}

// nameKeepers often changes the keepers from a day on, also for sessions that have keys.
func (w *simWorld) nameKeepers(day tx.Day) {
	if w.sealingChance(60) {
		values := []string{"ministry_registry", "exchange_bank", "ministry_exchange_bank", "registry_exchange_bank", "none"}
		w.setParameters(day, "bidding.keepers="+values[w.sealing.IntN(len(values))])
	}
}

// keep lets most keepers send the key that a session awaits.
func (w *simWorld) keep() {
	for _, s := range simFilter(w.sessions, func(s *tx.BiddingSession) bool { return !s.Concluded }) {
		seal := w.script.sealOf(s.Session)
		for _, keeper := range seal.Awaited() {
			switch {
			case seal.KeysDue == 0 && w.sealingChance(90):
				w.send(keeper, "publish-slot-key session=%s", s.Session)
			case seal.KeysDue != 0 && w.sealingChance(85):
				w.send(keeper, "confirm-slot-end session=%s", s.Session)
				w.send(keeper, "reveal-slot-key session=%s", s.Session)
			}
		}
	}
}

// sealBids adds sealed bids to the open ones. Some of them will be void.
func (w *simWorld) sealBids() {
	for _, s := range simFilter(w.sessions, func(s *tx.BiddingSession) bool { return s.State == tx.SessionOpen && s.Seal != nil }) {
		for _, firm := range w.openFirms() {
			if !w.sealingChance(60) {
				continue
			}
			terms := fmt.Sprintf("price=%d t=%d", s.Floor-5+tx.Fen(w.sealing.IntN(60)), 1+w.sealing.IntN(42_000))
			if w.sealingChance(10) {
				terms += " damaged=yes"
			}
			w.send(firm, "sealed-bid reference=$ session=%s max-price=%d max-tonnes=40000 %s", s.Session, s.Floor+50, terms)
		}
	}
}

// disturbWait tries to end bids that are final.
func (w *simWorld) disturbWait() {
	for _, o := range simFilter(w.orders, func(o *tx.OrderRecord) bool { return w.slotEnded(o.Session) }) {
		switch {
		case w.sealingChance(10):
			w.send(o.Party, "withdraw-all-orders")
		case w.sealingChance(10):
			w.send("exchange", "remove-all-orders party=%s doc=$", o.Party)
		case w.sealingChance(30) && w.party(o.Party).Restriction == tx.Unrestricted:
			w.send("exchange", "restrict party=%s restriction=trading doc=$", o.Party)
		}
	}
}

// outwaitKeepers mostly lets the keepers' time run out. On a wall clock a history skips hours by outages, each of
// which renews that time and so keeps the day open.
func (w *simWorld) outwaitKeepers() {
	for _, s := range w.sessions {
		due := s.Seal.GetKeysDue()
		if !s.Concluded && due > w.head.Time && (w.careful || w.sealingChance(70)) {
			w.moveClock(due.Day(), tx.Minute((due-due.Day().Start()+59_999)/60_000), false)
		}
	}
}

// slotEnded reports whether a session has keepers, and its bids are final.
func (s *simSnapshot) slotEnded(session string) bool {
	return s.session(session).Seal.GetKeysDue() != 0
}

// checkSealed: no bid opens or trades before all keys are revealed, and none ends while its session waits for them.
func (r *simRun) checkSealed() {
	for _, e := range r.orderEvents {
		s := r.session(e.Session)
		needsKeys := e.Kind == tx.EventOpened || e.Kind == tx.EventFilled || e.Cause == tx.EndedAsVoid
		switch {
		case s.Seal == nil || s.Seal.Opened():
		case needsKeys:
			r.failf("order %s of %s was read without all keys", e.Reference, e.Party)
		case r.previous.slotEnded(e.Session) && !r.previous.busy && e.Kind != tx.EventLapsed:
			r.failf("order %s of %s changed after its slot", e.Reference, e.Party)
		}
	}
}

// noteSealed is noteCoverage for sessions with keepers.
func (r *simRun) noteSealed(note func(string, bool)) {
	for _, e := range r.orderEvents {
		note("opened bid", e.Kind == tx.EventOpened)
		note("void bid", e.Cause == tx.EndedAsVoid)
		note("sealed bid lapsed", e.Kind == tx.EventLapsed && e.Sealed)
		note("settled session with keepers", e.Kind == tx.EventSettled && r.slotEnded(e.Session))
	}
	for _, s := range r.sessions {
		absent := s.NotHeld == tx.NotHeldKeeperAbsent && r.previous.session(s.Session).NotHeld != s.NotHeld
		note("keeper absent before the slot", absent && s.Seal.KeysDue == 0)
		note("keeper absent after the slot", absent && s.Seal.KeysDue != 0)
	}
	note("final bid of a restricted party", slices.ContainsFunc(r.orders, func(o tx.OrderRecord) bool {
		return r.slotEnded(o.Session) && r.whyBarred(o.Party, o.Instrument, o.Side) != ""
	}))
}
