package state_test

import (
	"fmt"
	"slices"

	"carbonledger/tx"
)

// simOrder is what the simulation knows of an order from the transactions alone.
type simOrder struct {
	keys           []tx.PublicKey
	placed, lapses tx.Instant
	direct         bool
	// withdrawn is set once a WithdrawAllOrders has selected it.
	withdrawn bool
}

func (o *simOrder) hasLapsed(now tx.Instant) bool { return o.lapses != 0 && o.lapses <= now }

func (b *simBooks) order(party, reference string) *simOrder {
	k := tx.OrderName{Party: party, Reference: reference}
	if b.orders[k] == nil {
		b.orders[k] = new(simOrder)
	}
	return b.orders[k]
}

// enterOrder books an operation that places or withdraws orders.
func (r *simRun) enterOrder(e simEvent) {
	place := func(reference string, lapses tx.Instant) {
		*r.books.order(e.sender, reference) = simOrder{keys: e.keys, placed: r.head.Time, lapses: lapses, direct: true}
	}
	switch e.Name() {
	case "PlaceOrder":
		place(e.GetPlaceOrder().Reference, e.GetPlaceOrder().LapsesAt)
	case "OfferBlock":
		place(e.GetOfferBlock().Reference, e.GetOfferBlock().LapsesAt)
	case "Bid":
		place(e.GetBid().Reference, 0)
	case "SealedBid":
		place(e.GetSealedBid().Reference, 0)
	case "RegisterOrder":
		signed := &e.GetRegisterOrder().Order
		body, _ := signed.Read()
		r.books.order(body.Party, body.Reference).keys = []tx.PublicKey{signed.Signature.Key}
	case "WithdrawAllOrders":
		o := e.GetWithdrawAllOrders()
		limited := o.Instrument != "" || o.Key != nil
		for _, open := range r.previous.orders {
			own := r.books.order(open.Party, open.Reference)
			signed := o.Key == nil || slices.ContainsFunc(own.keys, func(k tx.PublicKey) bool { return k.Equal(o.Key) })
			if open.Party == e.sender && signed && (o.Instrument == "" || o.Instrument == open.Instrument) &&
				(open.Kind != tx.Bidding || o.Bids || !limited) && !r.slotEnded(open.Session) {
				own.withdrawn = true
			}
		}
	}
}

// protectedUntil is when orders from before the last outage can be taken again; 0 if they can.
func (r *simRun) protectedUntil(v *simVenue) tx.Instant {
	until := min(r.books.resumed, r.head.Time) + 1000*tx.Instant(whole(r.authorities.setting(v, v.grace, r.head.Day)))
	if until <= r.head.Time {
		return 0
	}
	return until
}

// checkOrders: an order ends when its time comes or a withdrawal selects it, and not otherwise. It meets no order of
// its own trader, and is not taken right after an outage.
func (r *simRun) checkOrders() {
	for _, t := range r.trades[len(r.previous.trades):] {
		for _, name := range []tx.OrderName{t.Buy, t.Sell} {
			switch o := r.books.order(name.Party, name.Reference); {
			case t.Kind == tx.Bidding: // the end of its session came first
			case o.withdrawn || o.hasLapsed(r.head.Time):
				r.failf("order %s of %s traded after its end", name.Reference, name.Party)
			case o.direct && o.placed < r.books.resumed && r.protectedUntil(simVenueOf(t.Instrument)) != 0:
				r.failf("order %s of %s was taken right after an outage", name.Reference, name.Party)
			}
		}
	}
	for i := range r.orders {
		open := &r.orders[i]
		if o := r.books.order(open.Party, open.Reference); !r.busy && (o.withdrawn || o.hasLapsed(r.head.Time)) {
			r.failf("order %s of %s stands after its end", open.Reference, open.Party)
		}
		if open.Direct && !r.busy && !r.slotEnded(open.Session) &&
			r.authorities.hasClosed(simVenueOf(open.Instrument), r.head.Time) {
			r.failf("order %s of %s stands after the close of its market", open.Reference, open.Party)
		}
		if open.Direct && open.Side == tx.Buy && !r.busy {
			r.checkNotCrossed(open)
		}
	}
	single := slices.ContainsFunc(r.events, func(e simEvent) bool {
		return e.GetWithdrawOrder() != nil || e.GetOfferBlock() != nil || e.GetAcceptBlock() != nil
	})
	for _, e := range r.orderEvents {
		switch o := r.books.order(e.Party, e.Reference); {
		case e.Kind == tx.EventWithdrawn && !o.withdrawn && !single:
			r.failf("order %s of %s was withdrawn, although nobody selected it", e.Reference, e.Party)
		case e.Kind == tx.EventLapsed && e.Session == "" && e.Day == r.head.OpenDay && !o.hasLapsed(r.head.Time) &&
			!r.authorities.hasClosed(simVenueOf(e.Instrument), r.head.Time):
			r.failf("order %s of %s lapsed before its time", e.Reference, e.Party)
		}
	}
}

func (r *simRun) checkNotCrossed(buy *tx.OrderRecord) {
	public := func(o *tx.OrderRecord) bool { return o.Kind != tx.Bidding && o.To == "" && o.Answers == 0 }
	for i := range r.orders {
		if sell := &r.orders[i]; sell.Party == buy.Party && sell.Instrument == buy.Instrument &&
			sell.Side == tx.Sell && sell.LimitPrice <= buy.LimitPrice && public(buy) && public(sell) {
			r.failf("the orders %s and %s of %s cross", buy.Reference, sell.Reference, buy.Party)
		}
	}
}

// orderSender is a trader, which sometimes signs with only one of its keys.
func (w *simWorld) orderSender(party string) string {
	if keys := w.keysOf(party); w.head.ProtocolVersion >= simFinalVersion && len(keys) > 1 && w.chance(60) {
		return party + " by=" + simPick(w, keys...)
	}
	return party
}

// lapseTerm sometimes gives an order a time at which it lapses, which may have passed.
func (w *simWorld) lapseTerm() string {
	if w.head.ProtocolVersion < simFinalVersion || !w.chance(25) {
		return ""
	}
	return fmt.Sprintf(" lapses-at=%d/%d", w.head.Day, simPick(w, simSlot, simSlotEnd, simSlotEnd+1, simClose+10))
}

// useOrders withdraws some of a trader's orders, answers one with its own, or takes one after an outage.
func (w *simWorld) useOrders() {
	if w.head.ProtocolVersion < simFinalVersion || len(w.orders) == 0 {
		return
	}
	o := simPick(w, w.orders...)
	switch n := w.random.IntN(10); {
	case n < 3 && !w.head.Chain.ScriptClock && o.Session == "":
		minute := tx.Minute((w.head.Time - w.head.Day.Start()) / 60_000)
		w.moveClock(w.head.Day, minute+3, true)
		w.take(w.firm(o.Party), &o)
		w.moveClock(w.head.Day, minute+8, false)
		w.take(w.firm(o.Party), &o)
	case n < 6 && o.Session == "":
		o.Side, o.To = o.Side.Opposite(), ""
		o.LimitPrice += simPick[tx.Fen](w, -1, 0, 1)
		w.order(o)
	default:
		instrument, key := " of="+simPick(w, o.Instrument, o.Instrument, "CEA25"), " key="+simPick(w, w.keysOf(o.Party)...)
		w.propose(o.Party, "withdraw-all-orders%s%s", simPick(w, instrument, key, instrument+key), simPick(w, "", " bids"))
	}
}

// crowd fills the book and a session during its slot, so that a withdrawal, the session's end and the close each take
// several blocks. It moves the clock to the end of the slot.
func (w *simWorld) crowd(day tx.Day) {
	const seller = "popular"
	session, price := w.stage(seller)
	taker := w.newTrader("taker", 1)
	for _, bidder := range append(w.openFirms(), taker) {
		w.send("bank", "deposit to=%s fen=%d", bidder, 4000*price)
		w.send(bidder, "20x bid reference=$-{n} session=%s price=%d t=100", session, price)
	}
	keys := []string{simSupplier, simSupplier + "/2"}
	w.send(simSupplier, "add-key key=%s", keys[1])
	best := price + 1
	const place = "%dx place-order reference=$-{n} day=%d of=CEA24 side=sell t=1 price=%d"
	for range 7 {
		w.send(simSupplier+" by="+keys[0], place, 101, day, best)
		w.send(simSupplier+" by="+keys[1], place, 115, day, best+100)
		w.send(taker, "take-best reference=$ day=%d of=CEA24 side=buy t=100 price=%d partial", day, best)
	}
	w.send(simSupplier+" by="+keys[0], "withdraw-all-orders key=%s", keys[1])
	w.moveClock(day, simSlotEnd, false)
	w.freezeAllBut(seller, "CEA24", 0)
	w.careful = false
}

// noteOrders is noteCoverage for the order rules of version 4.
func (r *simRun) noteOrders(note func(string, bool)) {
	for _, e := range r.events {
		o := e.GetWithdrawAllOrders()
		ended := slices.ContainsFunc(r.orderEvents, func(e tx.OrderEvent) bool { return e.Kind == tx.EventWithdrawn })
		spared := slices.ContainsFunc(r.orders, func(open tx.OrderRecord) bool { return open.Party == e.sender })
		note("withdrawal of one instrument", o.GetInstrument() != "" && ended && spared)
		note("withdrawal of one key", o.GetKey() != nil && ended && spared)
		note("limited withdrawal as a job", o.GetKey() != nil && r.busy)
	}
	for _, e := range r.orderEvents {
		note("order lapsed at its time", e.Kind == tx.EventLapsed && e.Session == "" && e.Day == r.head.OpenDay)
	}
	for _, reason := range []tx.Reason{tx.OwnOrderCrossed, tx.LapseTimePassed, tx.OrderProtected} {
		note(reason.String(), r.refused != nil && r.receipt.Reason == reason)
	}
	for _, reason := range []tx.Reason{tx.AccountRestricted, tx.OutsideHours, tx.TradingSuspended} {
		note("outside trade refused with "+reason.String(), r.refused.GetRecordCCERTrade() != nil && r.receipt.Reason == reason)
	}
}
