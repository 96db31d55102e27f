package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// open books the pledges and freezes of an earlier register, of units that it has just brought.
func open(x *rule.Tx, p *tx.OpeningPage) *tx.Rejection {
	if n := rule.Each(p.Pledges, func(r *tx.PledgeRecord) *tx.Rejection { return openPledge(x, r) }); n != nil {
		return n
	}
	return rule.Each(p.Freezes, func(r *tx.FreezeRecord) *tx.Rejection { return openFreeze(x, r) })
}

func openPledge(x *rule.Tx, r *tx.PledgeRecord) *tx.Rejection {
	if n := rule.ValidDocument(r.Registration); n != nil {
		return n
	}
	if n := checkPledgee(x, r.Pledgee); n != nil {
		return n
	}
	if n := checkEncumbered(x, r.Pledgor, r.Instrument, r.Tonnes); n != nil {
		return n
	}
	c, _ := pledgeOf(x, r.Registration)
	switch {
	case c.Exists():
		return rule.About(tx.DocumentUsed, r.Registration)
	case r.Released:
		return rule.About(tx.BadOpening, "released pledge "+r.Registration)
	}
	encumber(x, c, r)
	return nil
}

func openFreeze(x *rule.Tx, r *tx.FreezeRecord) *tx.Rejection {
	if n := rule.ValidDocument(r.Document); n != nil {
		return n
	}
	if a, ok := x.Account(r.Court); !ok || a.Role != tx.Court {
		return rule.About(tx.UnknownCounterparty, r.Court)
	}
	if n := checkEncumbered(x, r.Party, r.Instrument, r.Tonnes); n != nil {
		return n
	}
	c, _ := frozenBy(x, r.Document)
	switch {
	case c.Exists():
		return rule.About(tx.DocumentUsed, r.Document)
	case len(r.Lifts) > 0 || r.Carried != 0:
		return rule.About(tx.BadOpening, "lifts of the freeze "+r.Document)
	}
	seize(x, c, r)
	return nil
}

// checkEncumbered: the holder has so many units that nothing encumbers yet.
func checkEncumbered(x *rule.Tx, party, instrument string, tonnes tx.Tonnes) *tx.Rejection {
	if n := asset.CheckAmount(x, instrument, tonnes); n != nil {
		return n
	}
	if _, n := asset.Holder(x, party, instrument); n != nil {
		return n
	}
	if _, h := book.HoldingOf(x, party, instrument); h.Of[book.RegistryAvailable] < tonnes {
		return rule.Counted(tx.InsufficientHolding, instrument+" of "+party, h.Of[book.RegistryAvailable], tonnes)
	}
	return nil
}
