package book

import (
	"fmt"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// From protocol version 3 on, HoldingOf and Change also serve batches of CCER, so that orders, freezes and pledges need
// no second implementation. The record of RangeReductionHeld stays the total that a party owns. CCER have no trading
// holding: HoldingOf reports the free units as RegistryAvailable, and Change treats both available sub-balances alike.

// RangeEncumbrance holds the part of a party's batch that is not free.
const RangeEncumbrance byte = 0x9a

var encumbranceRecords = []rule.Record{
	{Range: RangeEncumbrance, Name: "encumbered CCER", Key: "party batch", Owner: "party", Past: rule.Kept, Numbers: "locked pledged frozen"},
}

// IsCCER reports whether the instrument of an order, trade, freeze or pledge is a batch of CCER.
func IsCCER(x *rule.Tx, instrument string) bool {
	return x.Version >= 3 && !x.Chain.HasInstrument(instrument)
}

// DecodeBatchHolding splits the tonnes that a party owns of a batch by its record of RangeEncumbrance.
func DecodeBatchHolding(owned tx.Tonnes, encumbrance []byte) (h Holding) {
	rule.Numbers(encumbrance, (*int64)(&h.Of[Locked]), (*int64)(&h.Of[Pledged]), (*int64)(&h.Of[Frozen]))
	h.Of[RegistryAvailable] = owned - h.All()
	return h
}

func batchHolding(x *rule.Tx, party, batch string) (*rule.Cell, Holding) {
	c := x.At(rule.KeyOf2(x.Key(), RangeEncumbrance, party, batch))
	return c, DecodeBatchHolding(tx.Tonnes(ReductionHeld(x, party, batch).Number()), c.Value)
}

// ReductionFree is what a party holds of a batch that is not locked, pledged or frozen.
func ReductionFree(x *rule.Tx, party, batch string) tx.Tonnes {
	_, h := batchHolding(x, party, batch)
	return h.Of[RegistryAvailable]
}

func changeBatch(x *rule.Tx, party, batch string, sub SubBalance, n tx.Tonnes) {
	if sub == TradingAvailable {
		sub = RegistryAvailable
	}
	c, h := batchHolding(x, party, batch)
	if h.Of[sub] += n; h.Of[sub] < 0 || sub == Pending {
		panic(fmt.Sprintf("state: sub-balance %d of %q would be %d", sub, c.Key[1:], h.Of[sub]))
	}
	if sub != RegistryAvailable {
		x.Set(c, rule.AppendNumbers(nil, int64(h.Of[Locked]), int64(h.Of[Pledged]), int64(h.Of[Frozen])))
	}
	ChangeReduction(x, party, batch, n)
}
