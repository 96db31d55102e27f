package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var freezeRules = []*rule.Rule{
	{
		Operation: "Freeze", Chinese: "司法冻结", English: "judicial freeze",
		Roles: rule.Court, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut: wayout.Correct("Unfreeze").
			Note("but ended orders are not restored", "但已终止的委托不予恢复"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "freeze {Tonnes} of {Instrument} of {Party} by document {Document}",
		SaysChinese: "依据文件{Document}冻结{Party}的{Instrument} {Tonnes}",
		Command: rule.Command{
			Use:   "freeze {Document} --holder {Party|id of the holder} --instrument {Instrument} --tonnes {Tonnes}",
			Short: "Freeze allowances or CCER by court order (court)",
			Long: `Freeze allowances by court order. Free units go first. Sell orders and sessions
then end or shrink. --instrument can also name a batch of CCER.
Units that are already sold are delivered to their buyer. The freeze
records them as its shortfall, which "query freezes" shows.`,
			Example: "E-01-2024-77 --holder plant --instrument CEA22 --tonnes 500 --cosign court-2.key",
			By:      "court", Heading: "Registry and courts",
		},
		Source: "registration rules: judicial freeze",
		Promise: "Freezes available units of the registry holding, then those of the trading holding, then locked units. From " +
			"version 3 on, sell orders and then sessions give up their units first, and the instrument can be a batch of CCER. " +
			"From version 4 on, it takes no sold units, and records them as its shortfall. Before, a trade that lacked units at " +
			"the close became a settlement exception.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.BadDocument, tx.UnknownCounterparty, tx.DocumentUsed, tx.InsufficientHolding,
			tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetFreeze, freeze),
	},
	{
		Operation: "Unfreeze", Chinese: "解除冻结", English: "lifting of a freeze",
		Roles: rule.Court, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Correct("Freeze").Note("while the holder has the units", "限于持有人仍持有该配额"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Parties: "Freeze.Party"},
		Says:        "lift {Tonnes} of the freeze {Freeze}",
		SaysChinese: "解除冻结{Freeze}中的{Tonnes}",
		Command: rule.Command{
			Use:     "unfreeze {Freeze|DOCUMENT} --tonnes {Tonnes}",
			Short:   "Lift all or part of a freeze that you ordered (court)",
			Example: "E-01-2024-77 --tonnes 500 --cosign court-2.key",
			By:      "court", Heading: "Registry and courts",
		},
		Source:  "registration rules: judicial freeze",
		Promise: "Returns frozen units to the registry holding, in whole or in part. From version 3 on, an unsettled sale that lacks units gets them first.",
		Reasons: []tx.Reason{
			tx.UnknownFreeze, tx.AmountNotPositive, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetUnfreeze, unfreeze),
	},
}

const (
	rangeFreeze    byte = 0x2a
	rangeShortfall byte = 0xd9
)

var freezeRecords = []rule.Record{
	{Range: rangeFreeze, Name: "freeze", Key: "document", Message: rule.A[tx.FreezeRecord], Parties: freezeParties},
	{Range: book.RangeFreezeDay, Name: "day of a freeze", Key: "document", Numbers: "day"},
	// A freeze's own record is also a row of opening positions, whose format cannot change.
	{Range: rangeShortfall, Name: "shortfall of a freeze", Key: "document", Message: rule.A[tx.FreezeShortfall], Parties: freezeParties},
}

func freezeParties(m rule.Message) []string {
	f := m.(interface {
		GetParty() string
		GetCourt() string
	})
	return []string{f.GetParty(), f.GetCourt()}
}

func frozenBy(x *rule.Tx, document string) (*rule.Cell, tx.FreezeRecord) {
	var r tx.FreezeRecord
	c := x.At(rule.KeyOf1(x.Key(), rangeFreeze, document))
	if c.Exists() {
		rule.Decode(c.Value, &r)
	}
	return c, r
}

// freeze freezes units on a court's document (registration rules): registry-
// available ones first, then trading-available, then locked ones that are not sold.
func freeze(x *rule.Tx, o *tx.Freeze) *tx.Rejection {
	if n := asset.CheckAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if _, n := asset.Holder(x, o.Party, o.Instrument); n != nil {
		return n
	}
	c, _ := frozenBy(x, o.Document)
	if c.Exists() {
		return rule.About(tx.DocumentUsed, o.Document)
	}
	_, h := book.HoldingOf(x, o.Party, o.Instrument)
	free := h.Of[book.RegistryAvailable] + h.Of[book.TradingAvailable]
	if have := free + h.Of[book.Locked]; have < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+o.Party, have, o.Tonnes)
	}
	taken := min(o.Tonnes, free+max(0, h.Of[book.Locked]-locks.Sold(x, o.Party, o.Instrument)))
	event := change.Event{Kind: change.Freeze, Party: o.Party, Instrument: o.Instrument, Tonnes: max(0, taken-free)}
	if n := x.CheckChange(event); n != nil {
		return n
	}
	if taken > 0 {
		if n := places.Freezes.Take(x, places.Forever); n != nil {
			return n
		}
	}
	seize(x, c, &tx.FreezeRecord{Document: o.Document, Party: o.Party, Instrument: o.Instrument, Tonnes: taken, Court: x.Asker.Id})
	if taken < o.Tonnes {
		missing := tx.FreezeShortfall{
			Document: o.Document, Party: o.Party, Instrument: o.Instrument, Tonnes: o.Tonnes - taken, Court: x.Asker.Id,
		}
		x.SetMessage(x.At(rule.KeyOf1(x.Key(), rangeShortfall, o.Document)), &missing)
	}
	if x.Version >= 2 {
		x.SetNumber(book.FreezeDay(x, o.Document), int64(x.Today()))
	}
	x.ApplyChange(event)
	return nil
}

// seize freezes units, of which there are enough. A freeze that gets none is over at once.
func seize(x *rule.Tx, c *rule.Cell, r *tx.FreezeRecord) {
	book.Take(x, r.Party, r.Instrument, r.Tonnes, book.RegistryAvailable, book.TradingAvailable, book.Locked)
	book.Change(x, r.Party, r.Instrument, book.Frozen, r.Tonnes)
	if r.Tonnes > 0 {
		book.Add(x, ToLift(x, r.Court), 1)
	}
	x.SetMessage(c, r)
}

// lift takes units out of a freeze; with the last ones it is over.
func lift(x *rule.Tx, c *rule.Cell, r *tx.FreezeRecord, tonnes tx.Tonnes) {
	if r.Tonnes -= tonnes; r.Tonnes == 0 {
		book.Add(x, ToLift(x, r.Court), -1)
		places.Freezes.Free(x, r.Court, places.Forever)
	}
	x.SetMessage(c, r)
}

// unfreeze returns frozen units to the registry holding. Only the court that
// froze them.
func unfreeze(x *rule.Tx, o *tx.Unfreeze) *tx.Rejection {
	c, r := frozenBy(x, o.Freeze)
	switch {
	case !c.Exists() || r.Court != x.Asker.Id:
		return rule.About(tx.UnknownFreeze, o.Freeze)
	case o.Tonnes <= 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	case o.Tonnes > r.Tonnes:
		return rule.Counted(tx.InsufficientHolding, r.Instrument+" of "+r.Party, r.Tonnes, o.Tonnes)
	}
	// Past this point the units are free.
	if last := len(r.Lifts) - 1; x.Version >= 3 && last >= 0 && r.Lifts[last].Day == x.Today() {
		r.Lifts[last].Tonnes += o.Tonnes // one entry a day keeps the record small
	} else {
		r.Lifts = append(r.Lifts, tx.Lift{Day: x.Today(), Tonnes: o.Tonnes})
	}
	lift(x, c, &r, o.Tonnes)
	book.Shift(x, r.Party, r.Instrument, book.Frozen, book.RegistryAvailable, o.Tonnes)
	locks.Refill(x, r.Party, r.Instrument)
	return nil
}
