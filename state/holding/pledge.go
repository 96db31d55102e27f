package holding

import (
	"cmp"
	"math/big"
	"unicode/utf8"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var pledgeRules = []*rule.Rule{
	{
		Operation: "Pledge", Chinese: "质押登记", English: "registration of a pledge",
		Roles: asset.Holders, RolesSince: asset.HoldersSince, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Correct("ReleasePledge").Note("which only the creditor can sign", "须由质权人签署"),
		Effects:     effect.PledgeUnits,
		Audience:    rule.Audience{Parties: "Pledgee"},
		Says:        "pledge {Tonnes} of {Instrument} of {party} to {Pledgee}, registered as {Registration}[\ncondition: {Condition}]",
		SaysChinese: "将{party}的{Instrument} {Tonnes}质押给{Pledgee}，登记编号{Registration}[，条件{\"Condition\"}]",
		Command: rule.Command{
			Use:   "pledge create {Registration} --pledgee {Pledgee|id of the creditor} --instrument {Instrument} --tonnes {Tonnes} [--condition {Condition|what it secures}]",
			Short: "Pledge allowances or CCER to a creditor (holder)",
			Long: `Pledge allowances to a creditor. You remain their holder. REGISTRATION is the pledge's number
in the movable-property financing system. --instrument can name a batch of CCER.`,
			Example: "2024-0815 --pledgee bank --instrument CEA22 --tonnes 10,000 --condition 'loan L-7'",
			By:      "plant",
		},
		Source: "design: neither the Measures nor the Registration Rules cover pledges; guidance on pledge financing",
		Promise: "Pledges available units of the registry holding to a creditor. If pledge.duty is `duty`, enough units must stay " +
			"available to cover the pledgor's obligations. From version 3 on, the instrument can be a batch of CCER.",
		Reasons: []tx.Reason{
			tx.UnknownInstrument, tx.AmountNotPositive, tx.BadDocument, tx.BadPurpose, tx.SameParty, tx.UnknownCounterparty, tx.DocumentUsed,
			tx.AccountRestricted, tx.CompensationOwed, tx.ReceivableOutstanding, tx.DutyFirst, tx.InsufficientHolding, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetPledge, pledge),
	},
	{
		Operation: "ReleasePledge", Chinese: "解除质押", English: "release of a pledge",
		Roles: []tx.Role{tx.SettlementBank, tx.KeyEmittingEntity, tx.OtherInstitution}, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final.Note("only the holder can pledge the units again", "只有持有人可以重新出质"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Parties: "Registration.Pledgor"},
		Says:        "end the pledge {Registration} for ever: {party} has no claim on its units any more",
		SaysChinese: "永久解除质押{Registration}：{party}不再对该配额享有权利",
		Command: rule.Command{
			Use:     "pledge release {Registration}",
			Short:   "Release a pledge (creditor)",
			Example: "2024-0815",
			By:      "bank",
		},
		Source:  "design: as Pledge",
		Promise: "Returns the units to the pledgor's registry holding. Only the pledgee can release them.",
		Reasons: []tx.Reason{
			tx.UnknownPledge, tx.NotPledgee,
		},
		Run: rule.By((*tx.Operation).GetReleasePledge, releasePledge),
	},
}

const parameterPledgeDuty = "pledge.duty"

var pledgeParameters = []*rule.Parameter{
	{Name: parameterPledgeDuty, Default: "pledge", Values: rule.Words("pledge", "duty"),
		Means:  "whether a company may pledge allowances that it needs for its obligations: `pledge` allows it, `duty` refuses it",
		Source: rule.OperatorsChoice},
}

const (
	rangePledge byte = 0x2b
	rangeToLift byte = 0x34
)

var pledgeRecords = []rule.Record{
	{Range: rangePledge, Name: "pledge", Key: "registration", Message: rule.A[tx.PledgeRecord], Parties: pledgeParties},
	{Range: rangeToLift, Name: "pledges and freezes to lift", Key: "party", Owner: "party", Numbers: "open"}, // open ones that only this party lifts
}

func pledgeParties(m rule.Message) []string {
	p := m.(*tx.PledgeRecord)
	return []string{p.Pledgor, p.Pledgee}
}

func pledgeOf(x *rule.Tx, registration string) (*rule.Cell, tx.PledgeRecord) {
	var r tx.PledgeRecord
	c := x.At(rule.KeyOf1(x.Key(), rangePledge, registration))
	if c.Exists() {
		rule.Decode(c.Value, &r)
	}
	return c, r
}

// ToLift is how many open pledges and freezes of others wait for a party, which
// alone may lift them.
func ToLift(x *rule.Tx, party string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeToLift, party))
}

// pledge encumbers units of the asking holder for a creditor (design: neither the
// Measures nor the Registration Rules know pledges).
func pledge(x *rule.Tx, o *tx.Pledge) *tx.Rejection {
	if n := asset.CheckAmount(x, o.Instrument, o.Tonnes); n != nil {
		return n
	}
	if n := asset.CheckRole(x, o.Instrument); n != nil {
		return n
	}
	if n := rule.ValidDocument(o.Registration); n != nil {
		return n
	}
	if utf8.RuneCountInString(o.Condition) > rule.MaxName {
		return rule.About(tx.BadPurpose, o.Registration)
	}
	if o.Pledgee == x.Asker.Id {
		return rule.About(tx.SameParty, o.Pledgee)
	}
	if n := checkPledgee(x, o.Pledgee); n != nil {
		return n
	}
	c, _ := pledgeOf(x, o.Registration)
	if c.Exists() {
		return rule.About(tx.DocumentUsed, o.Registration)
	}
	if n := mayPledge(x, o); n != nil {
		return n
	}
	if _, h := book.HoldingOf(x, x.Asker.Id, o.Instrument); h.Of[book.RegistryAvailable] < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+x.Asker.Id, h.Of[book.RegistryAvailable], o.Tonnes)
	}
	if n := places.Pledges.Take(x, places.Forever); n != nil {
		return n
	}
	encumber(x, c, &tx.PledgeRecord{
		Registration: o.Registration, Pledgor: x.Asker.Id, Pledgee: o.Pledgee, Instrument: o.Instrument, Tonnes: o.Tonnes, Condition: o.Condition,
	})
	return nil
}

// mayPledge refuses what a restriction, or a debt in the same market, keeps in the account.
func mayPledge(x *rule.Tx, o *tx.Pledge) *tx.Rejection {
	if book.IsCCER(x, o.Instrument) {
		return cmp.Or(rule.Unrestricted(&x.Asker, tx.NoUse), book.CheckNoCompensation(x, x.Asker.Id))
	}
	if n := book.MayLeave(x); n != nil {
		return n
	}
	return leavesForObligation(x, o.Tonnes)
}

func checkPledgee(x *rule.Tx, id string) *tx.Rejection {
	if a, ok := x.Account(id); !ok || a.Closed || a.Role != tx.SettlementBank && a.Role != tx.KeyEmittingEntity && a.Role != tx.OtherInstitution {
		return rule.About(tx.UnknownCounterparty, id)
	}
	return nil
}

// encumber pledges registry-available units, of which there are enough.
func encumber(x *rule.Tx, c *rule.Cell, r *tx.PledgeRecord) {
	book.Shift(x, r.Pledgor, r.Instrument, book.RegistryAvailable, book.Pledged, r.Tonnes)
	book.Add(x, ToLift(x, r.Pledgee), 1)
	x.SetMessage(c, r)
}

// leavesForObligation: where duty goes first, a pledge leaves as many available units, of
// whatever vintage, as the asker still owes for all years.
func leavesForObligation(x *rule.Tx, pledge tx.Tonnes) *tx.Rejection {
	if x.Parameter(parameterPledgeDuty, x.Facts.Day()) != "duty" {
		return nil
	}
	left := new(big.Int) // over several years and vintages: beyond 63 bits
	for i := range x.Chain.Instruments {
		_, h := book.HoldingOf(x, x.Asker.Id, x.Chain.Instruments[i].Code)
		left.Add(left, big.NewInt(int64(h.Of[book.RegistryAvailable]+h.Of[book.TradingAvailable])))
	}
	for year := rule.FirstYear; year <= x.Facts.Day().Year(); year++ {
		_, o := compliance.ObligationOf(x, year, x.Asker)
		left.Sub(left, big.NewInt(int64(compliance.StillDue(&o)-o.Submitted)))
	}
	switch {
	case left.Sign() <= 0:
		return rule.Counted(tx.DutyFirst, x.Asker.Id, 0, pledge)
	case left.Cmp(big.NewInt(int64(pledge))) < 0:
		return rule.Counted(tx.DutyFirst, x.Asker.Id, tx.Tonnes(left.Int64()), pledge)
	}
	return nil
}

// releasePledge returns pledged units to the pledgor. The pledgee alone, or who
// goes on in its place.
func releasePledge(x *rule.Tx, o *tx.ReleasePledge) *tx.Rejection {
	c, r := pledgeOf(x, o.Registration)
	switch {
	case !c.Exists() || r.Released:
		return rule.About(tx.UnknownPledge, o.Registration)
	case x.Successor(r.Pledgee) != x.Asker.Id:
		return rule.About(tx.NotPledgee, o.Registration+" of "+r.Pledgee)
	}
	// Past this point the pledge is released.
	r.Released = true
	places.Pledges.Free(x, r.Pledgor, places.Forever)
	book.Add(x, ToLift(x, x.Asker.Id), -1)
	x.SetMessage(c, &r)
	book.Shift(x, r.Pledgor, r.Instrument, book.Pledged, book.RegistryAvailable, r.Tonnes)
	return nil
}
