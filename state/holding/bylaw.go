package holding

import (
	"crypto/sha256"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/product"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var byLawRules = []*rule.Rule{
	{
		Operation: "TransferByLaw", Chinese: "非交易过户", English: "transfer by law",
		Roles: []tx.Role{tx.Registry, tx.CCERRegistry}, RolesSince: map[tx.Role]uint32{tx.CCERRegistry: asset.Since},
		Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut: wayout.Correct("TransferByLaw").
			Note("while the receiver has the units, except for a province's release",
				"限于受让方仍持有该配额，省级账户的划转除外"),
		Effects:     effect.SeizeUnits,
		Audience:    rule.Audience{Parties: "From To"},
		Says:        "transfer {Tonnes} of {Instrument} from {From} to {To} by law ({Kind}), by document {Document}[\ncorrects transaction {Corrects}][\nout of the freeze {Freeze}]",
		SaysChinese: "依据文件{Document}办理非交易过户（{Kind}）：{Instrument} {Tonnes}，由{From}至{To}[，出自冻结{Freeze}][，更正交易{Corrects}]",
		Source:      "Trial Measures, Art. 18 and 23; registration rules: other changes",
		Promise: "Moves units into the recipient's registry holding on a legal ground. A succession, division or correction takes " +
			"available units of the registry holding. A judicial transfer takes frozen units, and a release takes those that a " +
			"province holds for the company. A correction names the transaction that it corrects and moves at most as much back; " +
			"the original stays visible. From version 2 on, units of the sectors in allocation.verified.YEAR are released only once " +
			"that year's obligation is covered. From version 3 on, the CCER registry moves batches of CCER in the same way. " +
			"From version 4 on, the recipient of a succession or a division inherits the five-day rule of CCER, and must be as " +
			"restricted as the holder is by the other authorities of that market.",
		Reasons: []tx.Reason{
			tx.BadTransferKind, tx.UnknownInstrument, tx.AmountNotPositive, tx.BadDocument, tx.SameParty, tx.UnknownCounterparty, tx.NotOwnEntity,
			tx.UnknownFreeze, tx.MissingCosignature, tx.DutyFirst, tx.OpenBusiness, tx.UnknownTransfer, tx.DocumentUsed, tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetTransferByLaw, transferByLaw),
	},
}

const rangeByLaw byte = 0x2c

var bylawRecords = []rule.Record{
	{Range: rangeByLaw, Name: "transfer by law", Key: "bytes", Numbers: "tonnes"}, // transaction id, from 0 to 0 instrument → what is not corrected
	{Range: asset.RangeSuccession, Name: "units taken over by succession", Key: "party predecessor", Numbers: "tonnes"},
}

// recordSuccession counts a transfer towards the heir's right to read. Any correction in the other direction counts
// against it, so the record never exceeds what is uncorrected.
func recordSuccession(x *rule.Tx, o *tx.TransferByLaw) {
	switch o.Kind {
	case tx.Succession:
		book.Add(x, x.At(rule.KeyOf2(x.Key(), asset.RangeSuccession, o.To, o.From)), int64(o.Tonnes))
	case tx.Correction:
		if c := x.At(rule.KeyOf2(x.Key(), asset.RangeSuccession, o.From, o.To)); c.Exists() {
			x.SetNumber(c, max(0, c.Number()-int64(o.Tonnes)))
		}
	}
}

// byLaw is how much of a transaction's transfers between two parties is not
// corrected yet.
func byLaw(x *rule.Tx, id []byte, from, to, instrument string) *rule.Cell {
	b := append(append(x.Key(), rangeByLaw), id...)
	b = append(append(append(append(b, from...), 0), to...), 0)
	return x.At(append(b, instrument...))
}

// transferByLaw moves units for a reason that the law knows (Trial Measures,
// Art. 18 and 23), into the registry holding of the receiver.
func transferByLaw(x *rule.Tx, o *tx.TransferByLaw) *tx.Rejection {
	if o.Kind == tx.TransferKindUnspecified {
		return rule.About(tx.BadTransferKind, o.Kind.String())
	}
	if n := asset.CheckAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if n := asset.CheckRole(x, o.Instrument); n != nil {
		return n
	}
	if o.Kind == tx.Release && book.IsCCER(x, o.Instrument) {
		return rule.About(tx.BadTransferKind, o.Kind.String())
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if o.From == o.To {
		return rule.About(tx.SameParty, o.To)
	}
	from, to, n := transferParties(x, o)
	if n != nil {
		return n
	}
	if n := checkTransfer(x, o, &from, &to); n != nil {
		return n
	}
	document := x.At(rule.DocumentKey(x.Key(), o.To, o.Instrument, o.Document, o.From))
	if document.Exists() {
		return rule.About(tx.DocumentUsed, o.Document+" for "+o.Instrument+" of "+o.To)
	}
	if have := transferable(x, o); have < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+o.From, have, o.Tonnes)
	}
	// Past this point the transfer cannot fail.
	x.Set(document, rule.Mark)
	source := book.RegistryAvailable
	switch o.Kind {
	case tx.Judicial:
		source = book.Frozen
		c, r := frozenBy(x, o.Freeze)
		lift(x, c, &r, o.Tonnes)
	case tx.Release:
		c, a := compliance.AllocationOf(x, o.To, o.Instrument)
		a.AtRegion -= o.Tonnes
		x.SetMessage(c, &a)
	case tx.Correction:
		book.Add(x, byLaw(x, o.Corrects, o.To, o.From, o.Instrument), -int64(o.Tonnes))
	}
	book.Change(x, o.From, o.Instrument, source, -o.Tonnes)
	book.Change(x, o.To, o.Instrument, book.RegistryAvailable, o.Tonnes)
	if toSuccessor(x, o) && book.IsCCER(x, o.Instrument) {
		product.InheritTurn(x, o.From, o.To, o.Instrument)
	}
	if x.Version >= 4 {
		recordSuccession(x, o)
	}
	id := x.Verified.ID()
	book.Add(x, byLaw(x, id[:], o.From, o.To, o.Instrument), int64(o.Tonnes))
	return nil
}

// transferParties finds both accounts: a release goes from a region to an entity
// of it, all others between trading parties.
func transferParties(x *rule.Tx, o *tx.TransferByLaw) (from, to rule.Account, n *tx.Rejection) {
	if o.Kind != tx.Release {
		if from, n = asset.Holder(x, o.From, o.Instrument); n != nil {
			return from, to, n
		}
		to, n = asset.Holder(x, o.To, o.Instrument)
		return from, to, n
	}
	from, ok := x.Account(o.From)
	if !ok || from.Closed || from.Role != tx.RegionDepartment {
		return from, to, rule.About(tx.UnknownCounterparty, o.From)
	}
	if to, n = x.Entity(o.To); n == nil && to.Region != from.Id {
		n = rule.About(tx.NotOwnEntity, to.Id+" of "+to.Region)
	}
	return from, to, n
}

// checkTransfer checks what a kind of transfer rests on: a freeze, signatures, or
// an earlier transfer.
func checkTransfer(x *rule.Tx, o *tx.TransferByLaw, from, to *rule.Account) *tx.Rejection {
	signer := ""
	switch o.Kind {
	case tx.Division:
		signer = from.Region
	case tx.Release:
		signer = from.Id
	case tx.Judicial:
		c, r := frozenBy(x, o.Freeze)
		if !c.Exists() || r.Party != o.From || r.Instrument != o.Instrument {
			return rule.About(tx.UnknownFreeze, o.Freeze)
		}
		signer = r.Court
	}
	if signer != "" {
		if n := x.Agrees(signer, "TransferByLaw", rule.Consenting); n != nil {
			return n
		}
	}
	if o.Kind == tx.Release {
		return checkRelease(x, to, o.Instrument)
	}
	if toSuccessor(x, o) {
		return checkSuccessorRestricted(x, from, to)
	}
	if o.Kind != tx.Correction {
		return nil
	}
	if len(o.Corrects) != sha256.Size {
		return rule.About(tx.UnknownTransfer, "")
	}
	if left := byLaw(x, o.Corrects, to.Id, from.Id, o.Instrument).Number(); left < int64(o.Tonnes) {
		return rule.Counted(tx.UnknownTransfer, o.Instrument, left, int64(o.Tonnes))
	}
	return nil
}

// toSuccessor reports whether a transfer's recipient continues the holder, with its restrictions and trading history.
func toSuccessor(x *rule.Tx, o *tx.TransferByLaw) bool {
	return x.Version >= 4 && (o.Kind == tx.Succession || o.Kind == tx.Division)
}

// checkSuccessorRestricted keeps a registry from freeing units that another authority has restricted.
func checkSuccessorRestricted(x *rule.Tx, from, to *rule.Account) *tx.Rejection {
	others := []tx.Role{tx.Exchange}
	if x.Asker.Role == tx.CCERRegistry {
		others = []tx.Role{tx.Registry, tx.CCERExchange}
	}
	return from.CheckAsRestricted(to, others...)
}

// checkRelease refuses to hand an entity units that stay in the province's account until its obligation for their
// year is set and covered.
func checkRelease(x *rule.Tx, e *rule.Account, instrument string) *tx.Rejection {
	vintage := x.Chain.Instrument[instrument].Vintage
	if !book.StaysAtProvince(x, e, vintage) {
		return nil
	}
	if _, o := compliance.ObligationOf(x, vintage, *e); o.Due == 0 || compliance.StillDue(&o) > 0 {
		return rule.About(tx.DutyFirst, instrument+" of "+e.Id)
	}
	return nil
}

// transferable is how many units a transfer can take.
func transferable(x *rule.Tx, o *tx.TransferByLaw) tx.Tonnes {
	_, h := book.HoldingOf(x, o.From, o.Instrument)
	switch o.Kind {
	case tx.Judicial:
		_, r := frozenBy(x, o.Freeze)
		return r.Tonnes
	case tx.Release:
		_, a := compliance.AllocationOf(x, o.To, o.Instrument)
		return min(a.AtRegion, h.Of[book.RegistryAvailable])
	}
	return h.Of[book.RegistryAvailable]
}
