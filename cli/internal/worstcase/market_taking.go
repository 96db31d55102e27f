package worstcase

import "carbonledger/tx"

// This file has the cases that search or clear a book, with fees in both markets.

const (
	marketBatch = "batch-with-a-long-name-1"
	// marketFills are the most trades of one TakeBest.
	marketFills = 100
	// marketFullTakings is how many such takings marketDeep allows.
	marketFullTakings = (marketFirms - 2) / marketFills
	// marketSkipped orders of its own group can be ahead of a taker, within the work of one transaction.
	marketSkipped = 2000
)

// marketWithFees is the second day, on which a batch has its first price. The firms m0 and m1 are a group.
var marketWithFees = &Stage{On: marketOnLedger, Build: func(w *World) {
	w.Do("ministry", &tx.SetParameter{Name: "engine.ccer", From: firstDay, Value: "ledger"})
	for _, rate := range []string{"allowance.buy", "allowance.sell", "ccer.buy", "ccer.sell"} {
		w.Do("ministry", &tx.SetParameter{Name: "fee." + rate, From: firstDay, Value: "499/10000"})
	}
	w.Each("registry", 2, func(i int) any { return &tx.SetGroup{Party: marketFirm(i), Group: "g", Document: "d"} })
	w.Do("ccer-registry", &tx.RegisterReduction{Batch: marketBatch, Project: "p", To: "m0", Tonnes: 1e8, Document: "d"})
	w.Do("ccer-exchange", &tx.SetCCERPrice{Batch: marketBatch, Price: marketPrice, Document: "d"})
	w.At(firstDay.Next().At(marketFrom))
}}

func marketBuyOrder(w *World, instrument string, i int, price tx.Fen) *tx.PlaceOrder {
	o := marketListed(i, tx.Buy, price)
	o.Day, o.Instrument = w.Today(), instrument
	return o
}

func marketSale(w *World, instrument string, i int, tonnes tx.Tonnes) *tx.TakeBest {
	return &tx.TakeBest{
		Reference: marketName("t", i), Day: w.Today(), Instrument: instrument, Side: tx.Sell, Price: marketPrice, Tonnes: tonnes,
	}
}

// marketDeep has a buy order of each firm outside the group in both markets, each at a price of its own.
var marketDeep = &Stage{On: marketWithFees, Build: func(w *World) {
	for i := 2; i < marketFirms; i++ {
		price := marketTop - tx.Fen(i)
		w.Do(marketFirm(i), marketBuyOrder(w, marketCode, 0, price), marketBuyOrder(w, marketBatch, 1, price))
	}
}}

// marketBlocked has orders that m0 may not take, each at a price of its own, ahead of one that it may.
var marketBlocked = &Stage{On: marketWithFees, Build: func(w *World) {
	w.Each("m1", marketSkipped, func(i int) any { return marketBuyOrder(w, marketBatch, i, marketTop-tx.Fen(i)) })
	o := marketBuyOrder(w, marketBatch, 0, marketPrice)
	o.Tonnes = plenty
	w.Do("m2", o)
}}

func marketTakings(instrument string, count int, tonnes tx.Tonnes) func(*World) Input {
	return func(w *World) Input {
		return many("m0", count, func(i int) any { return marketSale(w, instrument, i, tonnes) })
	}
}

func init() {
	add("TakeBest", marketDeep, marketTakings(marketCode, marketFullTakings, marketFills))
	add("TakeBest/ccer", marketDeep, marketTakings(marketBatch, marketFullTakings, marketFills))
	add("TakeBest/skipping", marketBlocked, marketTakings(marketBatch, plenty, 1))
	add("PlaceOrder/skipping", marketBlocked, func(w *World) Input {
		return many("m0", plenty, func(i int) any {
			o := marketBuyOrder(w, marketBatch, i, marketPrice+1)
			o.Side = tx.Sell
			return o
		})
	})
	add("RemoveAllOrders", marketDeep, func(*World) Input {
		return repeated("ccer-exchange", plenty, &tx.RemoveAllOrders{AllTraders: true, Document: "d"})
	})
	add("RemoveAllOrders/trader", marketBlocked, func(*World) Input {
		return repeated("ccer-exchange", plenty, &tx.RemoveAllOrders{Party: "m1", Document: "d"})
	})
	add("SetClock/fees", marketDeep, func(w *World) Input {
		w.Each("m0", marketFullTakings, func(i int) any { return marketSale(w, marketBatch, i, marketFills) })
		return marketClock(w.Today().At(marketClose))
	})
}
