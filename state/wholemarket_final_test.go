package state_test

import (
	"slices"
	"strings"

	"carbonledger/tx"
)

// simFinalVersion is the first protocol version under which trades are final, and authorities are independent.
const simFinalVersion = 4

// sold is what a party has sold of an instrument and not yet delivered, according to the list of trades.
func (s *simSnapshot) sold(party, code string) (tonnes tx.Tonnes) {
	for i := range s.trades {
		if t := &s.trades[i]; t.State == tx.TradeRecorded && t.Sell.Party == party && t.Instrument == code {
			tonnes += t.Tonnes
		}
	}
	return tonnes
}

// isFinal reports whether the i-th trade of the history was matched under a version that must settle it.
func (r *simRun) isFinal(i int) bool {
	return r.books.matchedUnder[i] >= min(r.version, simFinalVersion)
}

// checkFinal: a matched trade is delivered and paid with its day, and a freeze leaves only what is sold.
func (r *simRun) checkFinal() {
	for i := range r.trades {
		t := &r.trades[i]
		if r.isFinal(i) && (t.State == tx.TradeException || t.State != tx.TradeSettled && r.settlement(t.Day).Day != 0) {
			r.failf("the sale of %d t of %s by %s to %s did not settle", t.Tonnes, t.Instrument, t.Sell.Party, t.Buy.Party)
		}
	}
	r.checkDeliveries()
	for _, e := range r.events {
		if o := e.GetFreeze(); o != nil {
			r.checkFreeze(o)
		}
	}
}

func (r *simRun) checkFreeze(o *tx.Freeze) {
	taken := simFind(r.freezes, func(f *tx.FreezeRecord) bool { return f.Document == o.Document }).Tonnes
	missing := r.shortfall(o.Document)
	if taken+missing != o.Tonnes {
		r.failf("a freeze of %d t took %d t, and has a shortfall of %d t", o.Tonnes, taken, missing)
	}
	h := r.holding(o.Party, o.Instrument)
	if unsold := h.RegistryAvailable + h.TradingAvailable + h.Locked - r.sold(o.Party, o.Instrument); missing > 0 && unsold > 0 {
		r.failf("a freeze lacks %d t, although %s has %d t that are not sold", missing, o.Party, unsold)
	}
}

func (s *simSnapshot) shortfall(document string) tx.Tonnes {
	return simFind(s.shortfalls, func(f *tx.FreezeShortfall) bool { return f.Document == document }).Tonnes
}

// checkDeliveries compares what a block's settled trades move with the change of the balances. It applies to blocks in
// which nothing else can move units or money.
func (r *simRun) checkDeliveries() {
	neutral := []string{"SetClock", "CloseDay", "Freeze"}
	if slices.ContainsFunc(r.events, func(e simEvent) bool { return !slices.Contains(neutral, e.Name()) }) {
		return
	}
	type holding struct{ party, code string }
	units, money := map[holding]tx.Tonnes{}, map[string]tx.Fen{}
	for i, t := range r.trades {
		if t.State != tx.TradeSettled || i < len(r.previous.trades) && r.previous.trades[i].State == t.State {
			continue
		}
		units[holding{t.Buy.Party, t.Instrument}] += t.Tonnes
		if !t.Auction {
			units[holding{t.Sell.Party, t.Instrument}] -= t.Tonnes
		}
		money[t.Buy.Party] -= t.Amount + t.BuyFee
		money[t.Sell.Party] += t.Amount - t.SellFee
	}
	for k, want := range units {
		if got := r.holding(k.party, k.code).Tonnes - r.previous.holding(k.party, k.code).Tonnes; got != want {
			r.failf("the settlement gave %s %d t of %s, and its trades %d t", k.party, got, k.code, want)
		}
	}
	for party, want := range money {
		if got := r.moneyOf(party).Amount - r.previous.moneyOf(party).Amount; got != want {
			r.failf("the settlement gave %s %d fen, and its trades %d", party, got, want)
		}
	}
}

// freezeSale freezes more than the unsold units of a company whose sale in one of the markets waits for its settlement.
func (w *simWorld) freezeSale(in ...*simVenue) {
	t := simPick(w, simFilter(w.trades, func(t *tx.TradeRecord) bool {
		return t.State == tx.TradeRecorded && !t.Auction && t.Sell.Party != simSupplier && slices.Contains(in, simVenueOf(t.Instrument))
	})...)
	switch sold := w.sold(t.Sell.Party, t.Instrument); {
	case sold == 0:
	case w.busy: // the next part may deliver some of them first
		w.freezeAllBut(t.Sell.Party, t.Instrument, sold-1)
	default:
		w.freezeAllBut(t.Sell.Party, t.Instrument, simPick(w, 0, sold/2, sold-1))
	}
}

func (w *simWorld) freezeAllBut(party, code string, spared tx.Tonnes) {
	h := w.holding(party, code)
	w.send("court", "freeze party=%s of=%s t=%d doc=$", party, code, h.RegistryAvailable+h.TradingAvailable+h.Locked-spared)
}

// freezeDuringJobs lets unfinished work run, with a freeze between its parts.
func (w *simWorld) freezeDuringJobs() {
	for i := 0; w.busy && i < 3; i++ {
		w.freezeSale(simVenues...)
	}
}

// newTrader opens an account that no random change hits, with so many units of CEA24 and no money.
func (w *simWorld) newTrader(id string, tonnes tx.Tonnes) string {
	w.send("registry", "account id=%s role=entity region=hubei uscc=#%d keys=%[1]s", id, 100+len(w.parties))
	w.send("registry", "by-law kind=succession from=%s to=%s of=CEA24 t=%d doc=$", simSupplier, id, tonnes)
	w.send(id, "move of=CEA24 t=%d to=trading", tonnes)
	return id
}

// stage prepares a scene that must succeed: it lifts what hinders trading, and offers a new trader's session today.
// Nobody makes mistakes until the caller ends the scene.
func (w *simWorld) stage(seller string) (session string, price tx.Fen) {
	w.careful = true
	w.reconcile(simVenues[0])
	for _, chore := range w.venueChores() {
		chore.do()
	}
	w.send(w.newTrader(seller, 100_000), "apply-bidding session=$ of=CEA24 t=100000 mode=uniform")
	session = w.receipt.Reference
	w.schedule(session, w.head.Day)
	return session, w.board("CEA24").PreviousClose
}

// spoilSales prepares the activation of version 4 on a day of the outside exchange. A company pays for a purchase with
// the proceeds of a sale, and its seller bids with the proceeds of that purchase. A freeze then spoils the first sale.
// The session is concluded after midnight, so its trades belong to version 4.
func (w *simWorld) spoilSales() {
	const code, tonnes = "CEA24", 200_000
	session, price := w.stage("offerer")
	chain := []string{w.newTrader("first", 1), w.newTrader("second", tonnes), w.newTrader("third", tonnes)}
	w.send("bank", "deposit to=%s fen=%d", chain[0], 2*tonnes*price)
	for i, seller := range chain[1:] {
		sale := tx.OrderRecord{Party: seller, Kind: tx.BlockTrade, Side: tx.Sell, Instrument: code, LimitPrice: price}
		sale.Quantity = tonnes / tx.Tonnes(i+1)
		if o := w.order(sale); o.Party != "" {
			w.take(chain[i], o)
		}
	}
	for _, bidder := range chain {
		w.order(tx.OrderRecord{
			Party: bidder, Kind: tx.Bidding, Side: tx.Buy, Session: session, Instrument: code, Quantity: 10_000, LimitPrice: price,
		})
	}
	w.freezeAllBut(chain[1], code, 0)
	w.careful = false
}

// noteFinal is noteCoverage for freezes of sold units.
func (r *simRun) noteFinal(note func(string, bool)) {
	final := r.blockVersion >= simFinalVersion
	for _, e := range r.events {
		short := e.GetFreeze() != nil && r.shortfall(e.GetFreeze().Document) > 0
		note("freeze of sold allowances", short && !simIsCCER(e.GetFreeze().Instrument))
		note("freeze of sold CCER", short && simIsCCER(e.GetFreeze().Instrument))
		note("freeze of sold units between the parts of a close", short && r.busy && r.head.OpenDay == 0)
	}
	note("freeze refused while a session is booked",
		final && r.refused.GetFreeze() != nil && strings.Contains(r.receipt.Subject, "being booked"))
	var failed, settled bool
	for i, t := range r.trades {
		if t.Day == r.lastOpenDay && len(r.settlements) > len(r.previous.settlements) {
			failed = failed || t.State == tx.TradeException
			settled = settled || r.books.matchedUnder[i] >= simFinalVersion
		}
	}
	note("trade of version 4 beside a failed one of version 3", failed && settled)
	note("bid ended by the activation of version 4", final && slices.ContainsFunc(r.orderEvents,
		func(e tx.OrderEvent) bool { return e.Side == tx.Buy && e.Cause == tx.EndedByFreeze }))
}
