package worstcase

import "carbonledger/tx"

// Each change of a session rewrites the full schedule.
func init() {
	add("AmendAuction", marketScheduled, func(*World) Input {
		return many("ministry+registry", plenty, func(i int) any {
			return &tx.AmendAuction{Session: marketName("a", i%marketAuctions), Reserve: tx.Fen(1 + i), Document: "d", Reason: "r"}
		})
	})
	add("AmendBidding", marketScheduled, func(*World) Input {
		return many("exchange", marketSales, func(i int) any {
			return &tx.AmendBidding{Session: marketName("s", i), Day: firstDay.Next(), Document: "d", Reason: "r"}
		})
	})
	add("CancelAuction", marketScheduled, func(*World) Input {
		return many("ministry+registry", marketAuctions, func(i int) any {
			return &tx.CancelAuction{Session: marketName("a", i), Document: "d", Reason: "r"}
		})
	})
	add("CancelBidding", marketScheduled, func(*World) Input {
		return many("exchange", marketSales, func(i int) any {
			return &tx.CancelBidding{Session: marketName("s", i), Document: "d", Reason: "r"}
		})
	})
	add("WithdrawBidding", marketFunded, func(w *World) Input {
		const applications = 499
		w.Each("m0", applications, func(i int) any { return marketApplication(name("w", i)) })
		return many("m0", applications, func(i int) any { return &tx.WithdrawBidding{Session: name("w", i)} })
	})
	add("AmendInstrument", nil, func(w *World) Input {
		w.Each("registry+ministry", 59, func(i int) any {
			return &tx.CreateInstrument{Instrument: name("I", i), Vintage: 2100 + tx.Year(i), From: w.Today().Next()}
		})
		return many("registry+ministry", plenty, func(i int) any {
			return &tx.AmendInstrument{Instrument: name("I", i%59), Price: tx.Fen(1 + i), Document: "d", Reason: "r"}
		})
	})
	// Each correction decodes the log entry and the pages of a full batch, which must fit one transaction.
	add("CorrectPayment", funded, func(w *World) Input {
		batch := make([]any, firmCount)
		for i := range batch {
			batch[i] = &tx.Deposit{Party: name("f", i), Amount: 2}
		}
		original := w.Do("bank", batch...).Reference
		return many("bank", len(batch), func(i int) any {
			return &tx.CorrectPayment{Original: original, Party: name("f", i), Recorded: 2, Amount: 1, Document: "d", Reason: "r"}
		})
	})
}
