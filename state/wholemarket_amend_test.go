package state_test

import (
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

// observeApplications asks for each waiting application again, because one can end without a write.
func (r *simRun) observeApplications(v *state.View) {
	r.sessions = slices.Clone(r.sessions)
	for i, s := range r.sessions {
		if s.Day == 0 && !s.Concluded {
			now, _, err := v.Session(s.Session)
			r.script.must(err)
			r.sessions[i] = now
		}
	}
}

// mistakeInMarket mistypes a payment or a sale, lets the market go on, and corrects it.
func (w *simWorld) mistakeInMarket() {
	if w.head.ProtocolVersion < 3 {
		return
	}
	if w.chance(35) {
		w.mistypePayment()
		return
	}
	w.offerSession(w.nextDay)
	s := simPick(w, simFilter(w.sessions, func(s *tx.BiddingSession) bool { return !s.Concluded || s.State == tx.SessionNotHeld })...)
	const ground = " session=%s doc=$ reason=slip"
	switch cancel := w.chance(35); {
	case s.Session == "":
	case s.Auction && cancel:
		w.send("ministry with=registry", "cancel-auction"+ground, s.Session)
	case s.Auction:
		w.send("ministry with=registry", "amend-auction reserve=%d day=%d"+ground, s.Floor+10, w.nextDay, s.Session)
	case s.Day == 0 && w.chance(50):
		w.send(s.Seller, "withdraw-bidding session=%s", s.Session)
	case cancel:
		w.send("exchange", "cancel-bidding"+ground, s.Session)
	default:
		tonnes, day := simPick(w, 100_000, 120_000, 300_000), simPick(w, 0, w.nextDay)
		w.send("exchange with="+s.Seller, "amend-bidding t=%d day=%d"+ground, tonnes, day, s.Session)
	}
}

func (w *simWorld) mistypePayment() {
	firm := w.firm()
	if !w.send("bank", "deposit to=%s fen=1000000000", firm) {
		return
	}
	original := w.receipt.Reference
	w.act(2)
	w.send("bank", "correct-payment original=%s party=%s recorded=1000000000 fen=10000000 partial doc=$ reason=slip", original, firm)
}
