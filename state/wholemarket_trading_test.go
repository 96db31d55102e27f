package state_test

import (
	"fmt"
	"strings"

	"carbonledger/tx"
)

var simSides = map[tx.Side]string{tx.Buy: "buy", tx.Sell: "sell"}

func (w *simWorld) openDay(day tx.Day, outside bool) {
	engine := "ledger"
	if w.outside = outside; outside {
		engine = "exchange"
		w.reconcile(simVenues[0])
	}
	w.setParameters(day, "engine.day="+engine, "engine.listed="+engine, "engine.block="+engine, "engine.bidding="+engine)
	if !outside && w.chance(70) {
		w.offerSession(day)
	}
	if w.moveClock(day, simOpen, true); outside {
		w.send("exchange", "open-day day=%d", day)
	}
}

// closeDay closes, settles and reconciles the trading day.
func (w *simWorld) closeDay() {
	if day := w.head.OpenDay; day == w.head.Day {
		w.moveClock(day, simClose, true)
	}
	w.outwaitKeepers()
	if day := w.head.OpenDay; day != 0 {
		for _, s := range w.sessions {
			if s.Day == day && !s.Concluded && s.State == tx.SessionStateUnspecified {
				w.send("exchange", "conclude session=%s", s.Session)
			}
		}
		w.send("exchange", "close-day day=%d", day)
	}
	for i := 0; w.busy && i < 10; i++ {
		w.play(simStep{command: "block"})
	}
	w.reconcileSome(25)
}

func (s *simSnapshot) board(code string) *tx.Board {
	return simFind(s.boards, func(b *tx.Board) bool { return b.Instrument == code })
}

// stock picks a company's holding with at least so many free units.
func (w *simWorld) stock(least tx.Tonnes) tx.Holding {
	all := simFilter(w.holdings, func(h *tx.Holding) bool {
		return strings.HasPrefix(h.Party, "e") && h.RegistryAvailable+h.TradingAvailable >= least
	})
	if len(all) == 0 {
		return tx.Holding{Party: w.firm(), Instrument: "CEA24"}
	}
	return simPick(w, all...)
}

// tradable picks a holding, and moves its units into the trading holding if that has too few.
func (w *simWorld) tradable(least tx.Tonnes) tx.Holding {
	h := w.stock(least)
	if h.TradingAvailable < least {
		w.send(h.Party, "move of=%s t=%d to=trading", h.Instrument, h.RegistryAvailable)
	}
	return h
}

func (w *simWorld) trade() {
	running := simFilter(w.sessions, func(s *tx.BiddingSession) bool {
		return s.Day == w.head.Day && !s.Concluded && w.head.Time >= s.Day.At(s.From)
	})
	standing := simFilter(w.orders, func(o *tx.OrderRecord) bool { return o.Session == "" })
	switch n := w.random.IntN(100); {
	case len(running) > 0 && w.chance(40):
		w.bid(simPick(w, running...))
	case n < 42 || len(standing) == 0:
		w.placeOrder()
	case n < 75:
		o := simPick(w, standing...)
		if o.To == "" {
			o.To = w.firm(o.Party)
		}
		w.take(o.To, &o)
	case n < 77:
		w.propose(simPick(w, w.orders...).Party, "withdraw-all-orders")
	case n < 80:
		o := simPick(w, w.orders...)
		w.send(o.Party, "withdraw-order reference=%s", o.Reference)
	case n < 83:
		o := simPick(w, w.orders...)
		_, exchange := simMarketOf(o.Instrument)
		w.propose(exchange, "remove-order party=%s reference=%s doc=$", o.Party, o.Reference)
	case n < 85:
		code := simPick(w, w.orders...).Instrument
		w.send(simVenueOf(code).exchange, "suspend of=%s suspended doc=$", code)
	case n < 88:
		firm := w.firm()
		w.propose("bank", "withdraw from=%s fen=%d", firm, w.moneyOf(firm).Amount-w.moneyOf(firm).Locked)
	case n < 93:
		w.propose("bank", "deposit to=%s fen=3000000000", w.firm())
	default:
		w.offerSession(w.nextDay)
	}
}

func (w *simWorld) placeOrder() {
	o := tx.OrderRecord{Kind: tx.Listed, Side: tx.Sell, Quantity: simPick[tx.Tonnes](w, 2, 20_000, 50_000, 90_000)}
	if w.chance(30) {
		o.Kind, o.Quantity = tx.BlockTrade, 100_000
	}
	h, spread := w.tradable(o.Quantity), tx.Fen(simPick(w, 10, 10, 20))
	if o.Party, o.Instrument = h.Party, h.Instrument; w.chance(35) {
		o.Party, o.Side, spread = w.firm(), tx.Buy, -spread
	}
	if o.LimitPrice = w.board(o.Instrument).PreviousClose + spread; w.chance(50) {
		o.To = w.firm(o.Party)
	}
	w.order(o)
}

// order enters an order with today's engine, and returns its record if it stands.
func (w *simWorld) order(o tx.OrderRecord) *tx.OrderRecord {
	terms := fmt.Sprintf("day=%d of=%s side=%s t=%d", w.head.Day, o.Instrument, simSides[o.Side], o.Quantity)
	switch {
	case w.outside:
		w.send("exchange", "order name=%s/$ key=%s %s limit=%d kind=%s session=%s",
			o.Party, simPick(w, w.keysOf(o.Party)...), terms, o.LimitPrice, simMethods[o.Kind], o.Session)
	case o.Kind == tx.Listed:
		w.send(w.orderSender(o.Party), "place-order reference=$ %s price=%d%s", terms, o.LimitPrice, w.lapseTerm())
	case o.Kind == tx.BlockTrade:
		w.send(w.orderSender(o.Party), "offer-block reference=$ %s price=%d to=%s%s", terms, o.LimitPrice, o.To, w.lapseTerm())
	default:
		w.send(w.orderSender(o.Party), "bid reference=$ session=%s price=%d t=%d", o.Session, o.LimitPrice, o.Quantity)
	}
	return w.orderNamed(w.receipt.Reference)
}

var simMethods = map[tx.TradeKind]string{tx.Listed: "listed", tx.BlockTrade: "block", tx.Bidding: "bidding"}

func (s *simSnapshot) orderNamed(reference string) *tx.OrderRecord {
	return simFind(s.orders, func(o *tx.OrderRecord) bool { return o.Reference == reference })
}

// take trades against a standing order.
func (w *simWorld) take(taker string, o *tx.OrderRecord) {
	tonnes, side, day := o.Quantity-o.Filled, o.Side.Opposite(), w.head.Day
	if o.Kind == tx.Listed && w.chance(50) {
		tonnes = (tonnes + 1) / 2
	}
	if w.outside {
		other := w.order(tx.OrderRecord{
			Party: taker, Kind: o.Kind, Instrument: o.Instrument, Side: side, LimitPrice: o.LimitPrice, Quantity: tonnes,
		})
		if other.Party != "" {
			w.send("exchange", "trade kind=%s of=%s price=%d t=%d %s=%s/%s %s=%s/%s", simMethods[o.Kind], o.Instrument,
				o.LimitPrice, tonnes, simSides[o.Side], o.Party, o.Reference, simSides[side], taker, other.Reference)
		}
		return
	}
	if o.Kind == tx.Listed && w.head.ProtocolVersion >= 3 && w.chance(40) {
		w.send(taker, "take-best reference=$ day=%d of=%s side=%s price=%d t=%d partial",
			day, o.Instrument, simSides[side], o.LimitPrice, tonnes+simPick[tx.Tonnes](w, 0, 5000))
		return
	}
	format := "accept-block order=%d price=%d t=%d"
	if o.Kind == tx.Listed {
		format = "take-orders picks=%d:%d:%d side=" + simSides[side]
	} else if w.chance(25) {
		format = "offer-block answers=%d price=%d t=%d side=" + simSides[side]
	}
	w.sendComposed(taker, func(r *simRun) string {
		number := r.orderNamed(o.Reference).Number
		return fmt.Sprintf(format+" reference=$ day=%d of=%s", number, o.LimitPrice, tonnes, day, o.Instrument)
	})
}

// buy gets a company units from the supplier. They arrive with the settlement.
func (w *simWorld) buy(firm, code string, tonnes tx.Tonnes) {
	if w.head.OpenDay == 0 {
		return
	}
	offer := w.order(tx.OrderRecord{
		Party: simSupplier, To: firm, Kind: tx.BlockTrade, Side: tx.Sell, Instrument: code,
		Quantity: max(tonnes, 100_000), LimitPrice: w.board(code).PreviousClose,
	})
	if offer.Party != "" {
		amount := tx.Fen(offer.Quantity) * offer.LimitPrice
		w.send("bank", "deposit to=%s fen=%d", firm, amount+w.fee(offer.Day, code, "", tx.Buy, amount))
		w.take(firm, offer)
	}
}

func simSlotOn(day tx.Day) string {
	return fmt.Sprintf("day=%d from=%d until=%d", day, simSlot, simSlotEnd)
}

// offerSession starts a company's session or an auction, or gives one that was not held a new slot.
func (w *simWorld) offerSession(day tx.Day) {
	missed := simPick(w, simFilter(w.sessions, func(s *tx.BiddingSession) bool {
		return s.State == tx.SessionNotHeld && day <= simBusinessDay(s.Day, 4)
	})...)
	switch {
	case missed.Auction:
		w.send("ministry with=registry", "reschedule-auction session=%s %s doc=$", missed.Session, simSlotOn(day))
	case missed.Session != "":
		w.send("exchange", "reschedule-bidding session=%s %s doc=$", missed.Session, simSlotOn(day))
	case !w.outside && w.chance(30):
		w.send("ministry with=registry", "announce-auction session=$ of=CEA25 t=200000 reserve=8800 %s doc=$", simSlotOn(day))
	default:
		h, mode := w.tradable(100_000), simPick(w, "uniform", "pay-as-bid")
		if w.send(h.Party, "apply-bidding session=$ of=%s t=100000 mode=%s", h.Instrument, mode) && w.chance(85) {
			w.schedule(w.receipt.Reference, day)
		}
	}
}

func (w *simWorld) schedule(name string, day tx.Day) {
	if !w.outside {
		w.send("exchange", "schedule-bidding session=%s %s", name, simSlotOn(day))
	} else if w.send("exchange", "announce session=%s", name) {
		s := w.session(name)
		w.order(tx.OrderRecord{
			Party: s.Seller, Kind: tx.Bidding, Side: tx.Sell, Session: name, Instrument: s.Instrument,
			Quantity: s.Tonnes, LimitPrice: s.Floor,
		})
	}
}

func (w *simWorld) bid(s tx.BiddingSession) {
	w.order(tx.OrderRecord{
		Party: w.firm(s.Seller), Kind: tx.Bidding, Side: tx.Buy, Session: s.Session, Instrument: s.Instrument,
		Quantity: simPick[tx.Tonnes](w, 10_000, 50_000), LimitPrice: s.Floor + tx.Fen(w.random.IntN(50)),
	})
}

// marketChores has no steps for what the end of a day finishes.
func (w *simWorld) marketChores() (all simChores) {
	for _, s := range w.sessions {
		if w.sessionStands(&s) {
			all.add(s.Seller, "session "+s.Session, func() {
				if s.Day == 0 {
					w.schedule(s.Session, w.nextDay)
				}
			})
		}
	}
	for _, o := range w.orders {
		all.add(o.Party, "order "+o.Reference, nil)
	}
	for _, t := range w.trades {
		if t.State == tx.TradeRecorded {
			all.add(t.Sell.Party, "unsettled sale", nil)
		}
	}
	for _, v := range simVenues {
		if len(w.unreconciled(v)) > 0 {
			all.add(v.registry, "reconciliation", nil)
		}
	}
	return all
}
