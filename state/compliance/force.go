package compliance

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/payable"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var forceRules = []*rule.Rule{
	{
		Operation: "ForceSurrender", Chinese: "强制履约", English: "forced surrender",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.SeizeUnits,
		Audience:    rule.Audience{Parties: "Entity"},
		Says:        "surrender what there is of {Entity} for its obligation of {Year}, up to what is due, for ever, by document {Document}",
		SaysChinese: "依据文件{Document}，以{Entity}现有配额强制清缴其{Year}年度应清缴量，以尚未清缴的数量为限，不可撤回",
		Command: rule.Command{
			Use:   "force-surrender --entity {Entity} --year {Year} --document {Document|document number of the province's mandate}",
			Short: "Force a company's surrender, up to the amount due (registry, with the province)",
			Long: `Surrender what the province holds for a company, then the company's own allowances, up to the
amount due. Whatever the province still holds is released to the company. The province signs
the mandate (--cosign).`,
			Example: "--entity plant --year 2023 --document HB-2024-99 --cosign registry-2.key --cosign hubei.key",
			By:      "registry", Heading: "Registry and courts",
		},
		Source: "plan 国环规气候〔2024〕1号, part 6: differentiated allocation",
		Promise: "Surrenders the units that the province holds for a company, then the company's own in the order of forced.order, " +
			"up to the amount due. The province signs the mandate, and any units that it still holds go to the company. For sectors " +
			"in allocation.verified.YEAR, units taken from the province count as the company's own surrender. No application for " +
			"the obligation may be undecided.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownCounterparty, tx.MissingCosignature, tx.NoObligation, tx.OpenBusiness, tx.NothingDue,
			tx.InsufficientHolding,
		},
		Run: rule.By((*tx.Operation).GetForceSurrender, forceSurrender),
	},
}

const parameterForcedOrder = "forced.order"

var forceParameters = []*rule.Parameter{
	{Name: parameterForcedOrder, Default: "current-first", Values: rule.Words("current-first", "oldest-first"), Means: "which vintage a forced surrender takes first", Source: "plan 国环规气候〔2024〕1号"},
}

// forceSurrender surrenders on a region's signed entrustment (plan
// 国环规气候〔2024〕1号, part 6): what the region holds for the entity, then what the
// entity has, up to what is due; the rest that the region holds goes to the entity.
func forceSurrender(x *rule.Tx, o *tx.ForceSurrender) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	e, n := x.Entity(o.Entity)
	if n != nil {
		return n
	}
	if n := x.Agrees(e.Region, "ForceSurrender", rule.Consenting); n != nil {
		return n
	}
	c, obligation, n := dueOf(x, o.Year, e)
	if n != nil {
		return n
	}
	if obligation.Submitted > 0 {
		return rule.About(tx.OpenBusiness, e.Id)
	}
	due := StillDue(&obligation)
	if due == 0 {
		return rule.About(tx.NothingDue, e.Id)
	}
	vintages := usable(x, o.Year)
	for _, i := range x.Chain.Instruments {
		if !slices.Contains(vintages, i.Code) && payable.PaysSupplement(x, i.Vintage, &obligation) {
			vintages = append(vintages, i.Code)
		}
	}
	if forcible(x, &e, vintages) < due { // a refusal rolls this back
		x.ApplyChange(change.Event{Kind: change.ForcedSurrender, Party: e.Id})
	}
	if forcible(x, &e, vintages) == 0 && !unlocking(x, e.Id, vintages) {
		return rule.Counted(tx.InsufficientHolding, e.Id, 0, due)
	}
	// Past this point something is surrendered.
	for _, code := range vintages {
		forceFrom(x, &e, &obligation, code, true, book.RegistryAvailable)
	}
	for _, sub := range []book.SubBalance{book.RegistryAvailable, book.TradingAvailable} {
		for _, code := range vintages {
			forceFrom(x, &e, &obligation, code, false, sub)
		}
	}
	x.SetMessage(c, &obligation)
	if StillDue(&obligation) == 0 {
		for i := range x.Chain.Instruments {
			releaseRest(x, &e, x.Chain.Instruments[i].Code)
		}
	}
	return nil
}

// usable are the instruments that count for a year, in the order in which a
// forced surrender takes them.
func usable(x *rule.Tx, year tx.Year) []string {
	var all []tx.Instrument
	table := payable.Table(x)
	for _, i := range x.Chain.Instruments {
		if payable.Pays(table, i.Vintage, year) {
			all = append(all, i)
		}
	}
	oldest := x.Parameter(parameterForcedOrder, x.Facts.Day()) == "oldest-first"
	slices.SortStableFunc(all, func(a, b tx.Instrument) int {
		if oldest {
			return cmp.Compare(a.Vintage, b.Vintage)
		}
		return cmp.Compare(b.Vintage, a.Vintage)
	})
	var codes []string
	for _, i := range all {
		codes = append(codes, i.Code)
	}
	return codes
}

// forcible is how many units a forced surrender can take.
func forcible(x *rule.Tx, e *rule.Account, codes []string) (sum tx.Tonnes) {
	for _, code := range codes {
		_, a := AllocationOf(x, e.Id, code)
		_, h := book.HoldingOf(x, e.Id, code)
		sum = book.Capped(sum, a.AtRegion+h.Of[book.RegistryAvailable]+h.Of[book.TradingAvailable])
	}
	return sum
}

// unlocking reports whether the market may still free units of an entity. A refusal would roll that work back.
func unlocking(x *rule.Tx, entity string, codes []string) bool {
	return backlog.Any(x) && slices.ContainsFunc(codes, func(code string) bool {
		_, h := book.HoldingOf(x, entity, code)
		return h.Of[book.Locked] > 0
	})
}

// forceFrom surrenders what it can of one instrument from one place.
func forceFrom(x *rule.Tx, e *rule.Account, o *tx.Obligation, code string, atRegion bool, sub book.SubBalance) {
	party, most := e.Id, StillDue(o)
	c, a := AllocationOf(x, e.Id, code)
	if atRegion {
		party, most = e.Region, min(most, a.AtRegion)
	}
	taken := book.Take(x, party, code, most, sub)
	if taken == 0 {
		return
	}
	if atRegion {
		a.AtRegion -= taken
		x.SetMessage(c, &a)
	}
	if !atRegion || !book.AsVerified(x, x.Chain.Instrument[code].Vintage, e.Sectors) {
		o.Forced += taken
	}
	cover(x, o, tx.CoverPart{Tonnes: taken, Instrument: code, Day: x.Today()})
}

// releaseRest hands what a region holds for an entity to it.
func releaseRest(x *rule.Tx, e *rule.Account, code string) {
	c, a := AllocationOf(x, e.Id, code)
	if a.AtRegion == 0 {
		return
	}
	taken := book.Take(x, e.Region, code, a.AtRegion, book.RegistryAvailable)
	a.AtRegion -= taken
	x.SetMessage(c, &a)
	book.Change(x, e.Id, code, book.RegistryAvailable, taken)
}
