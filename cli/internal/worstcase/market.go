package worstcase

import (
	"fmt"
	"strings"

	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// This file has the market's stages, and the operations of an outside exchange.

const (
	marketFirms = 500
	marketCode  = "CEA22"
	// marketPrice gives the widest band that a book can have. marketTop, its highest price, needs the largest bitmap.
	marketPrice tx.Fen    = 327_000
	marketTop   tx.Fen    = 359_700
	marketLot   tx.Tonnes = 100_000
	// Sessions have this slot, and the day closes an hour later.
	marketFrom, marketUntil, marketClose tx.Minute = 13 * 60, 14 * 60, 15 * 60
)

func marketFirm(i int) string { return name("m", i%marketFirms) }

// marketName is a name of a session or an order, as long as a session's can be.
func marketName(prefix string, i int) string { return fmt.Sprintf("%s%0*d", prefix, 24-len(prefix), i) }

// marketFunded has the most instruments, a holding limit, and firms with money and tradable units.
var marketFunded = &Stage{
	Found: func(f *tx.Founding) {
		for i := len(f.Instruments); i < rule.MaxInstruments; i++ {
			f.Instruments = append(f.Instruments, tx.Instrument{Code: marketName("I", i), Vintage: tx.Year(2021 + i)})
		}
		var weights []string
		for i := range f.Instruments {
			f.Instruments[i].ReferencePrice = marketPrice
			weights = append(weights, f.Instruments[i].Code+":1000")
		}
		foundWith(f, "composite.weights", strings.Join(weights, " "))
		for _, p := range [][2]string{
			{"bidding.notice", "0"}, {"bidding.fund", "0"}, {"holding.over", "1000000000"}, {"group.listed", "refuse"},
			{"listed.passed", "100000"},
		} {
			foundWith(f, p[0], p[1])
		}
	},
	Build: func(w *World) {
		w.Firms("m", marketFirms)
		w.Each("bank", marketFirms, func(i int) any { return &tx.Deposit{Party: marketFirm(i), Amount: 1e14} })
		w.Each("registry+hubei", marketFirms, func(i int) any { return issue(marketFirm(i), marketCode, 1e8, "d") })
		for i := range marketFirms {
			w.Do(marketFirm(i), &tx.MoveHolding{Instrument: marketCode, Tonnes: 1e8, To: tx.TradingAvailable})
			w.Do(marketFirm(i), marketApplication(marketName("s", i)))
		}
	},
}

func marketApplication(session string) *tx.ApplyBidding {
	return &tx.ApplyBidding{Session: session, Instrument: marketCode, Tonnes: marketLot, Mode: tx.UniformPrice}
}

// marketOutside is a day that the exchange has opened.
var marketOutside = &Stage{On: marketFunded, Build: func(w *World) {
	w.At(firstDay.At(marketFrom))
	w.Do("exchange", &tx.OpenDay{Day: firstDay})
}}

// marketRegistration is a signed order: a listed one unless it names a session.
func marketRegistration(w *World, of tx.OrderName, side tx.Side, tonnes tx.Tonnes, session string) *tx.RegisterOrder {
	body := &tx.OrderBody{
		ChainId: w.Founding.ChainID, Party: of.Party, Reference: of.Reference, Instrument: marketCode, Side: side,
		LimitPrice: marketPrice, Quantity: tonnes, Day: firstDay, Kind: tx.Listed,
	}
	if session != "" {
		body.Kind, body.Session = tx.Bidding, session
	}
	o, err := tx.NewOrder(w.Founding.Hash, body, w.Keys(of.Party)[0])
	check(err)
	return &tx.RegisterOrder{Order: o}
}

func marketOrder(i int) tx.OrderName {
	return tx.OrderName{Party: marketFirm(i), Reference: marketName("o", i)}
}

// marketRegistered has a pair of orders for each of marketFirms trades.
var marketRegistered = &Stage{On: marketOutside, Build: func(w *World) {
	w.Each("exchange", 2*marketFirms, func(i int) any {
		return marketRegistration(w, marketOrder(i), []tx.Side{tx.Buy, tx.Sell}[i%2], 10, "")
	})
}}

func marketTrade(i int, tonnes tx.Tonnes) *tx.RecordTrade {
	i %= marketFirms
	return &tx.RecordTrade{
		Kind: tx.Listed, Instrument: marketCode, Price: marketPrice, Tonnes: tonnes, Buy: marketOrder(2 * i), Sell: marketOrder(2*i + 1),
	}
}

// marketTraded is a day that CloseDay cannot settle alone.
var marketTraded = &Stage{On: marketRegistered, Build: func(w *World) {
	w.Each("exchange", 4*marketFirms, func(i int) any { return marketTrade(i, 1) })
}}

var marketSettled = &Stage{On: marketTraded, Build: func(w *World) {
	w.Do("exchange", &tx.CloseDay{Day: firstDay})
	w.runDueWork()
}}

// marketWrongTotals differ from the ledger in every figure, so that the day can be reconciled again and again.
func marketWrongTotals(w *World) *tx.StateTotals {
	o := &tx.StateTotals{Day: firstDay}
	w.View(func(v *state.View) error {
		s, _, err := v.Settlement(firstDay)
		for _, t := range s.Tradable {
			o.Tradable = append(o.Tradable, tx.InstrumentTotal{Instrument: t.Instrument, Tonnes: 1 << 62})
		}
		return err
	})
	return o
}

// marketConclusion announces sessions, each with so many winning bids.
func marketConclusion(sessions, bids int) func(*World) Input {
	return func(w *World) Input {
		for s := range sessions {
			session := marketName("s", s)
			w.Do("exchange", &tx.AnnounceBidding{Session: session}, marketRegistration(w, marketOrder(s), tx.Sell, marketLot, session))
			w.Each("exchange", bids, func(i int) any {
				i += s * bids
				of := tx.OrderName{Party: marketFirm(sessions + i%(marketFirms-sessions)), Reference: marketName("b", i)}
				return marketRegistration(w, of, tx.Buy, 1, session)
			})
		}
		return many("exchange", sessions, func(i int) any { return &tx.ConcludeBidding{Session: marketName("s", i)} })
	}
}

func init() {
	add("OpenDay", marketFunded, func(*World) Input { return one("exchange", &tx.OpenDay{Day: firstDay}) })
	add("RegisterOrder", marketOutside, func(w *World) Input {
		return many("exchange", marketFirms, func(i int) any { return marketRegistration(w, marketOrder(i), tx.Sell, 1, "") })
	})
	add("RecordTrade", marketRegistered, func(*World) Input {
		return many("exchange", marketFirms, func(i int) any { return marketTrade(i, 10) })
	})
	add("CloseDay", marketTraded, func(*World) Input { return one("exchange", &tx.CloseDay{Day: firstDay}) })
	add("StateTotals", marketSettled, func(w *World) Input {
		statement := &tx.StateTotals{Day: firstDay}
		w.Do("exchange", marketWrongTotals(w))
		w.Do("bank", statement)
		w.Do("registry", &tx.Reconcile{Day: firstDay})
		return repeated("bank", plenty, statement)
	})
	add("Reconcile", marketSettled, func(w *World) Input {
		w.Do("exchange", marketWrongTotals(w))
		w.Do("bank", &tx.StateTotals{Day: firstDay})
		return repeated("registry", plenty, &tx.Reconcile{Day: firstDay})
	})
	add("ApplyBidding", marketFunded, func(*World) Input {
		return many("e0", 500, func(i int) any { return marketApplication(marketName("new", i)) })
	})
	add("AnnounceBidding", marketOutside, func(*World) Input {
		return many("exchange", marketFirms, func(i int) any { return &tx.AnnounceBidding{Session: marketName("s", i)} })
	})
	add("ConcludeBidding", marketOutside, marketConclusion(4, 127))
	add("ConcludeBidding/parts", marketOutside, marketConclusion(1, 1500))
}
