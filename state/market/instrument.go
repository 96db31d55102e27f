package market

import (
	"cmp"

	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var instrumentRules = []*rule.Rule{
	{
		Operation: "AmendInstrument", Chinese: "变更配额品种", English: "amendment of an instrument",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut: wayout.Amend("AmendInstrument").
			Note("its price and first day, before that day", "限于首个交易日前变更参考价和该日期"),
		Effects:  effect.DefineInstrument,
		Audience: rule.Everybody,
		Says:     "amend the instrument {Instrument}[, traded from {From} on][, at first from the price {Price} a tonne]" + saysGround,
		SaysChinese: "依据文件{Document}变更配额品种{Instrument}[，改自{From}起交易]" +
			"[，初始参考价改为每吨{Price}]" + saysGroundChinese,
		Fields: withGround(map[string]rule.Field{
			"Instrument": {Chinese: "品种", English: "Instrument"},
			"Price":      {Chinese: "新参考价", English: "New reference price"},
			"From":       {Chinese: "新首个交易日", English: "New first trading day"},
		}),
		Command: rule.Command{
			Use: "instrument amend {Instrument} [--price {Price|new reference price, in yuan a tonne}] " +
				"[--from {From|new first trading day, after today}] " + groundArguments,
			Short: "Change an instrument before its first trading day (registry, with the ministry)",
			Example: `CEA24 --price 97.49 --document R-2024-31 --reason "typing error" ` +
				"--cosign registry-2.key --cosign ministry.key --cosign ministry-2.key",
			By: "registry",
		},
		Source: assumed,
		Promise: "Changes the reference price or the first trading day before that day, with the ministry's signature. The day cannot move " +
			"past a scheduled session or auction. Later, and until the first trade, the exchange sets price.reference.INSTRUMENT instead.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.UnknownInstrument, tx.NotAmendable, tx.BadInstrument, tx.DateInPast,
			tx.NothingChanged, tx.MissingCosignature, tx.NotYetTraded,
		},
		Run: rule.By((*tx.Operation).GetAmendInstrument, amendInstrument),
	},
}

// priceCopiedInstrument is copying one instrument into the amended chain.
const priceCopiedInstrument meter.Work = 200

func amendInstrument(x *rule.Tx, o *tx.AmendInstrument) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	old, known := x.Chain.Instrument[o.Instrument]
	price, from := cmp.Or(o.Price, old.ReferencePrice), cmp.Or(o.From, old.From)
	switch {
	case !known:
		return rule.About(tx.UnknownInstrument, o.Instrument)
	case old.From <= x.Today():
		return rule.About(tx.NotAmendable, o.Instrument+" is open for trading")
	case price < 0 || price > rule.MaxPrice || !from.Valid():
		return rule.About(tx.BadInstrument, o.Instrument)
	case from <= x.Today():
		return rule.Counted(tx.DateInPast, o.Instrument, x.Today().Next(), from)
	case price == old.ReferencePrice && from == old.From:
		return rule.About(tx.NothingChanged, o.Instrument)
	}
	if n := x.AgreesByRole(tx.Ministry, "AmendInstrument"); n != nil {
		return n
	}
	for _, waiting := range schedule(x) {
		if x.Meter.Add(priceScheduled); waiting.Day < old.From || waiting.Day >= from {
			continue
		}
		if _, s := session(x, waiting.Session); s.Instrument == o.Instrument {
			return rule.About(tx.NotYetTraded, s.Session+" is scheduled for "+s.Day.String())
		}
	}
	// Past this point the instrument changes.
	x.Meter.Add(priceCopiedInstrument * meter.Work(len(x.Chain.Instruments)))
	x.AddInstrument(&tx.CreateInstrument{Instrument: old.Code, Vintage: old.Vintage, Price: price, From: from})
	correction.Record(x, tx.CorrectionRecord{
		Public: true, Kind: "instrument", Subject: old.Code, Year: old.Vintage, Document: o.Document, Reason: o.Reason,
		Changes: []tx.ValueChange{
			correction.Money("price", old.ReferencePrice, price), correction.Text("first-day", old.From.String(), from.String()),
		},
	})
	return nil
}
