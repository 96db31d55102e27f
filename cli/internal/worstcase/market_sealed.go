package worstcase

import (
	"carbonledger/internal/envelope"
	"carbonledger/state"
	"carbonledger/tx"
)

// marketKeeper is the input with which a keeper takes one step in each seller's session.
func marketKeeper(w *World, keeper, step string) Input {
	return many(keeper, marketSales, func(i int) any {
		session, slot := marketName("s", i), marketSeal(w, i).Slot
		public, private := envelope.SlotKeys(nil, slot, keeper)
		return map[string]any{
			"publish": &tx.PublishSlotKey{Session: session, Slot: slot, PublicKey: public},
			"confirm": &tx.ConfirmSlotEnd{Session: session, Slot: slot},
			"reveal":  &tx.RevealSlotKey{Session: session, Slot: slot, PrivateKey: private},
		}[step]
	})
}

func marketSeal(w *World, i int) (seal *tx.SessionSeal) {
	w.View(func(v *state.View) error {
		s, _, err := v.Session(marketName("s", i))
		seal = s.Seal
		return err
	})
	return seal
}

// marketSealedBids fill a firm's places in one session after another.
func marketSealedBids(w *World, firm string) Input {
	return many(firm, plenty, func(i int) any {
		seal, session := marketSeal(w, i/marketBids), marketName("s", i/marketBids)
		o := &tx.SealedBid{Reference: name("b", i), Session: session, MaxPrice: marketPrice, MaxTonnes: 20, Seal: seal.Digest()}
		check(envelope.Seal(seal, firm, o, tx.BidTerms{Price: marketPrice, Tonnes: 12}))
		return o
	})
}

func init() {
	keepers := []string{"registry", "exchange", "bank"}
	kept := &Stage{On: marketScheduled, Build: func(w *World) {
		w.Do("ministry", &tx.SetParameter{Name: "bidding.keepers", From: firstDay, Value: "registry exchange bank"})
	}}
	bidden := &Stage{On: kept, Build: func(w *World) {
		for _, keeper := range keepers {
			w.Each(keeper, marketSales, marketKeeper(w, keeper, "publish").Nth)
		}
		w.At(firstDay.At(marketFrom))
		for firm := 1; firm <= 20; firm++ { // several parts of an opening
			w.Each(marketFirm(firm), marketBids, marketSealedBids(w, marketFirm(firm)).Nth)
		}
	}}
	waiting := &Stage{On: bidden, Build: func(w *World) {
		w.extraTimed = 10_000 // the opening
		w.At(firstDay.At(marketUntil))
		for _, keeper := range keepers[:2] {
			w.Each(keeper, marketSales, marketKeeper(w, keeper, "reveal").Nth)
		}
	}}
	add("PublishSlotKey", kept, func(w *World) Input { return marketKeeper(w, "bank", "publish") })
	add("SealedBid", bidden, func(w *World) Input { return marketSealedBids(w, marketFirm(marketFirms-1)) })
	add("SetClock/keys-due", bidden, func(*World) Input { return marketClock(firstDay.At(marketUntil)) })
	add("ConfirmSlotEnd", waiting, func(w *World) Input { return marketKeeper(w, "bank", "confirm") })
	add("RevealSlotKey", waiting, func(w *World) Input { return marketKeeper(w, "bank", "reveal") })
}
