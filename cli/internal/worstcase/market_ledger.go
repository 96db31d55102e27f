package worstcase

import (
	"fmt"
	"strings"

	"carbonledger/tx"
)

// This file has the cases of the ledger's own matching, and of the market's time-driven work.

// The schedule is full with so many sessions of sellers and auctions. A party has at most marketBids bids in each.
const marketSales, marketAuctions, marketBids = 150, 50, 20

// marketOnLedger is the midnight before a clock day.
var marketOnLedger = &Stage{On: marketFunded, Build: func(w *World) {
	for _, engine := range []string{"day", "listed", "block", "bidding"} {
		w.Do("ministry", &tx.SetParameter{Name: "engine." + engine, From: firstDay, Value: "ledger"})
	}
}}

var marketOpen = &Stage{On: marketOnLedger, Build: func(w *World) { w.At(firstDay.At(marketFrom)) }}

func marketSlot(i int, day tx.Day) any {
	return &tx.ScheduleBidding{Session: marketName("s", i), Day: day, From: marketFrom, Until: marketUntil}
}

func marketAuction(i int, day tx.Day) any {
	return &tx.AnnounceAuction{
		Session: marketName("a", i), Instrument: marketCode, Tonnes: marketLot, Reserve: marketPrice, Day: day,
		From: marketFrom, Until: marketUntil, Document: wide(64),
	}
}

func marketSchedule(w *World, sales, auctions int, day tx.Day) {
	w.Each("exchange", sales, func(i int) any { return marketSlot(i, day) })
	w.Each("ministry+registry", auctions, func(i int) any { return marketAuction(i, day) })
	w.runDueWork()
}

var marketScheduled = &Stage{On: marketOnLedger, Build: func(w *World) { marketSchedule(w, marketSales, marketAuctions, firstDay) }}

var marketInSlot = &Stage{On: marketScheduled, Build: func(w *World) { w.At(firstDay.At(marketFrom)) }}

// marketBidden has all the bids that the firms may place in one session, and one of each in an auction. Most win.
var marketBidden = &Stage{On: marketInSlot, Build: func(w *World) {
	for firm := 1; firm < marketFirms; firm++ {
		w.Each(marketFirm(firm), marketBids+1, func(i int) any {
			o := &tx.Bid{Reference: marketName("b", i), Session: marketName("s", 0), Price: marketPrice + tx.Fen(500*i+firm*37%500), Tonnes: 12}
			if i == marketBids {
				o.Session = marketName("a", 0)
			}
			return o
		})
	}
}}

var marketNotHeld = &Stage{On: marketInSlot, Build: func(w *World) {
	w.Do("exchange", &tx.SuspendTrading{Suspended: true, Document: "d"})
	w.At(firstDay.At(marketUntil))
}}

func marketListed(i int, side tx.Side, price tx.Fen) *tx.PlaceOrder {
	return &tx.PlaceOrder{Reference: marketName("o", i), Day: firstDay, Instrument: marketCode, Side: side, Price: price, Tonnes: 1}
}

// marketLapsing is an order that lapses before all earlier ones.
func marketLapsing(i int) any {
	o := marketListed(i, tx.Sell, marketTop)
	o.LapsesAt = firstDay.At(marketFrom+1) - tx.Instant(i)
	return o
}

// marketBook has a sell order of each firm at the worst price, numbered from 1, and many better prices of firm 0.
var marketBook = &Stage{On: marketOpen, Build: func(w *World) {
	for i := range marketFirms {
		w.Do(marketFirm(i), marketListed(i, tx.Sell, marketTop))
	}
	w.Each("m0", 2*plenty, func(i int) any { return marketListed(1+i, tx.Sell, marketTop-1-tx.Fen(i)) })
	w.Each("m0", plenty, func(i int) any { return &tx.WithdrawOrder{Reference: marketName("o", 1+plenty+i)} })
}}

func marketOffer(reference string, side tx.Side, answers int) *tx.OfferBlock {
	return &tx.OfferBlock{
		Reference: reference, Day: firstDay, Instrument: marketCode, Side: side, Price: marketPrice, Tonnes: marketLot, Answers: int64(answers),
	}
}

// marketCountered has offers of firm 0, and a counter-offer of each other firm, numbered from marketFirms+1.
var marketCountered = &Stage{On: marketOpen, Build: func(w *World) {
	w.Each("m0", marketFirms, func(i int) any { return marketOffer(marketName("o", i), tx.Sell, 0) })
	for i := 1; i < marketFirms; i++ {
		w.Do(marketFirm(i), marketOffer("counter", tx.Buy, i))
	}
}}

// marketLongHours gives the hours the most future values, each with the most periods. Every use reads them all.
func marketLongHours(w *World) {
	var periods []string
	for minute := 0; len(periods) < 166; minute += 2 {
		periods = append(periods, fmt.Sprintf("%02[1]d:%02[2]d-%02[1]d:%02[3]d", minute/60, minute%60, minute%60+1))
	}
	for _, method := range []string{"listed", "block", "bidding"} {
		w.Each("exchange", 32, func(i int) any {
			return &tx.SetParameter{Name: "hours." + method, From: firstDay + tx.Day(1+i)*1_00_00, Value: strings.Join(periods, " ")}
		})
	}
}

func marketClock(to tx.Instant) Input { return one("timekeeper", &tx.SetClock{Time: to}) }

func init() {
	add("PlaceOrder", marketBook, func(*World) Input {
		return many("m1", plenty, func(i int) any { return marketListed(2+i, tx.Buy, marketTop-1-plenty-tx.Fen(i)) })
	})
	add("TakeOrders", marketBook, func(*World) Input {
		return many(marketFirm(marketFirms-1), marketFirms/tx.MaxPicks-1, func(i int) any {
			o := &tx.TakeOrders{Reference: marketName("t", i), Day: firstDay, Instrument: marketCode, Side: tx.Buy}
			for n := range tx.MaxPicks {
				o.Picks = append(o.Picks, tx.Pick{Order: int64(1 + i*tx.MaxPicks + n), Price: marketTop, Tonnes: 1})
			}
			return o
		})
	})
	add("WithdrawOrder", marketBook, func(*World) Input {
		return many("m0", plenty, func(i int) any { return &tx.WithdrawOrder{Reference: marketName("o", 1+i)} })
	})
	add("WithdrawAllOrders", marketBook, func(*World) Input { return repeated("m0", plenty, &tx.WithdrawAllOrders{}) })
	add("WithdrawAllOrders/selected", marketBook, func(w *World) Input { // it reads every order, and keeps them all
		return repeated("m0", plenty, &tx.WithdrawAllOrders{Instrument: w.Founding.Instruments[1].Code})
	})
	add("PlaceOrder/lapsing", marketOpen, func(*World) Input { return many("m0", plenty, marketLapsing) })
	add("SetClock/lapses", marketOpen, func(w *World) Input {
		w.Each("m0", plenty, marketLapsing)
		return marketClock(firstDay.At(marketFrom + 1))
	})
	add("RemoveOrder", marketBook, func(*World) Input {
		return many("exchange", plenty, func(i int) any { return &tx.RemoveOrder{Party: "m0", Reference: marketName("o", 1+i), Document: "d"} })
	})
	add("SuspendTrading", marketBook, func(*World) Input {
		return many("exchange", plenty, func(i int) any { return &tx.SuspendTrading{Suspended: i%2 == 0, Document: "d"} })
	})
	add("ExtendHours", marketOpen, func(*World) Input {
		const minutes = 240
		return many("exchange", 4*minutes, func(i int) any {
			return &tx.ExtendHours{Day: firstDay + tx.Day(i/minutes), Until: marketClose + 1 + tx.Minute(i%minutes), Document: "d"}
		})
	})
	add("OfferBlock", marketCountered, func(*World) Input {
		return many("m0", marketFirms-1, func(i int) any { return marketOffer(marketName("again", i), tx.Sell, marketFirms+1+i) })
	})
	add("AcceptBlock", marketCountered, func(*World) Input {
		return many("m0", marketFirms-1, func(i int) any {
			return &tx.AcceptBlock{
				Reference: marketName("a", i), Day: firstDay, Order: int64(marketFirms + 1 + i), Instrument: marketCode,
				Price: marketPrice, Tonnes: marketLot,
			}
		})
	})
}

func init() {
	add("ScheduleBidding", marketOpen, func(w *World) Input {
		marketSchedule(w, 50, marketAuctions, firstDay)
		return many("exchange", marketSales-50, func(i int) any { return marketSlot(50+i, firstDay) })
	})
	add("AnnounceAuction", marketOpen, func(w *World) Input {
		marketSchedule(w, 100, 0, firstDay)
		return many("ministry+registry", 100, func(i int) any { return marketAuction(i, firstDay) })
	})
	newSlot := func(i int) any {
		return &tx.RescheduleBidding{Session: marketName("s", i), Day: firstDay, From: marketClose - 30, Until: marketClose, Document: "d"}
	}
	add("RescheduleBidding", marketNotHeld, func(*World) Input { return many("exchange", marketSales, newSlot) })
	add("RescheduleAuction", marketNotHeld, func(w *World) Input {
		w.Each("exchange", marketSales, newSlot)
		w.runDueWork()
		return many("ministry", marketAuctions, func(i int) any {
			return &tx.RescheduleAuction{Session: marketName("a", i), Day: firstDay, From: marketClose - 30, Until: marketClose, Document: "d"}
		})
	})
	add("Bid", marketBidden, func(*World) Input {
		return many("m0", marketAuctions*marketBids, func(i int) any {
			return &tx.Bid{Reference: name("b", i), Session: marketName("a", i%marketAuctions), Price: marketPrice, Tonnes: 1}
		})
	})
}

func init() {
	add("SetClock/funding", marketOnLedger, func(w *World) Input {
		marketSchedule(w, marketSales, marketAuctions, firstDay.Next())
		return marketClock(firstDay.Next().Start())
	})
	add("SetClock/market-opens", marketScheduled, func(w *World) Input {
		marketLongHours(w)
		return marketClock(firstDay.At(marketFrom))
	})
	add("SetClock/slot-end", marketBidden, func(*World) Input { return marketClock(firstDay.At(marketUntil)) })
	// A script clock has no outages. Sessions that an outage calls off take the same steps as these.
	add("SetClock/not-held", marketBidden, func(w *World) Input {
		w.Do("exchange", &tx.SuspendTrading{Suspended: true, Document: "d"})
		return marketClock(firstDay.At(marketUntil))
	})
	add("SetClock/missed-start", marketOpen, func(w *World) Input {
		marketSchedule(w, marketSales, marketAuctions, firstDay.Next())
		w.At(firstDay.Next().Start()) // nobody reconciles the first day
		return marketClock(firstDay.Next().At(marketFrom))
	})
	add("SetClock/close", marketBook, func(w *World) Input {
		w.Each("m1", len(w.Founding.Instruments), func(i int) any {
			o := marketListed(2+i, tx.Buy, marketTop-1-plenty)
			o.Instrument = w.Founding.Instruments[i].Code
			return o
		})
		marketLongHours(w)
		return marketClock(firstDay.At(marketClose))
	})
	add("SetClock/settlement", marketBidden, func(w *World) Input {
		w.At(firstDay.At(marketUntil))
		return marketClock(firstDay.At(marketClose))
	})
}
