package compliance

import (
	"cmp"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func offsetOutcome(b *core.Booking, op *tx.Operation) string {
	o := op.GetOffset()
	if !o.OrRest {
		return ""
	}
	a := findApplication(b.Lookup, b.Party, o.Application)
	if a == nil || a.Tonnes == o.Tonnes {
		return ""
	}
	return b.Visit.T("实际申请抵销%v（至多%v）", "applied to offset %v of %v", a.Tonnes, o.Tonnes)
}

// issueOutcome reports an issue that moves other tonnes than it states. A final allocation states the whole year's
// amount, deductions are set off, new units first repay a receivable, and what cannot be taken back becomes one.
func issueOutcome(b *core.Booking, op *tx.Operation) string {
	v := b.Visit
	o := op.GetIssueAllowances()
	lots := lotsOf(b, o)
	lot := core.Only(lots, func(l *tx.Lot) bool { return l.Document == o.Document && l.Stage == o.Stage && b.MayBeAt(l.Height) })
	if lot == nil {
		return ""
	}
	var owed tx.Tonnes
	if core.Only(lots, func(l *tx.Lot) bool { return l.Height == lot.Height }) != nil { // several lots share one movement
		owed = changeOfReceivable(b, o, lot)
	}
	switch {
	case owed > 0 && owed <= -lot.Tonnes:
		return v.T("实际收回%v（应收回%v）；其余尚待退回", "took back %v of %v; the rest is owed", -lot.Tonnes-owed, -lot.Tonnes)
	case owed < 0 && -owed <= lot.Tonnes:
		return v.T("净发放%v（应发%v）；其余抵还此前多发的配额", "issued a net %v of %v; the rest repaid an earlier excess",
			lot.Tonnes+owed, lot.Tonnes)
	case lot.Tonnes == o.Tonnes:
		return ""
	case lot.Tonnes < 0 || o.Tonnes < 0:
		return v.T("配额调减%v（所填%v）", "lowered the allocation by %v (stated: %v)", -lot.Tonnes, o.Tonnes)
	}
	return v.T("实际发放%v（所填%v）", "issued %v (stated: %v)", lot.Tonnes, o.Tonnes)
}

// lotsOf returns all lots of an issue's company and vintage.
func lotsOf(b *core.Booking, o *tx.IssueAllowances) []tx.Lot {
	v := b.Visit
	lots := core.Remembered(b.Lookup, o.Instrument, func() (map[string][]tx.Lot, error) {
		byCompany := map[string][]tx.Lot{}
		in := &api.ListLotsRequest{Instrument: o.Instrument}
		for _, lot := range core.List(v, v.Client.ListLots, in, (*api.ListLotsResponse).GetLots) {
			company := cmp.Or(lot.Beneficiary, lot.To)
			byCompany[company] = append(byCompany[company], lot)
		}
		return byCompany, nil
	})
	return lots[cmp.Or(o.Beneficiary, o.To)]
}

// changeOfReceivable returns how much more a company owes after an issue, or 0 if the desk cannot tell. Only an
// adjustment has a correction record, so the company's own statement compares the lot with the movement.
func changeOfReceivable(b *core.Booking, o *tx.IssueAllowances, lot *tx.Lot) tx.Tonnes {
	if o.Stage != tx.Adjustment && b.InStatement && o.To == b.Visit.Self.Id && o.Beneficiary == "" {
		var moved tx.Tonnes
		for _, m := range b.Moved {
			if m.Instrument == o.Instrument {
				moved += m.Tonnes
			}
		}
		return moved - lot.Tonnes
	}
	before, after := domain.CorrectedValue(b, "allocation", "receivable", func(r *tx.CorrectionRecord) bool {
		return r.Height == lot.Height && r.Document == o.Document && r.Subject == cmp.Or(o.Beneficiary, o.To)
	})
	return tx.Tonnes(after - before)
}

// forcedOutcome says what a forced surrender took from the desk's account, or else the ledger's sum for the obligation.
func forcedOutcome(b *core.Booking, op *tx.Operation) string {
	v := b.Visit
	o := op.GetForceSurrender()
	all := core.Remembered(b.Lookup, o.Year, func() ([]tx.Obligation, error) {
		in := &api.ListObligationsRequest{Year: o.Year}
		return core.List(v, v.Client.ListObligations, in, (*api.ListObligationsResponse).GetObligations), nil
	})
	due := core.Find(all, func(d tx.Obligation) bool { return d.Entity == o.Entity })
	if due.Forced == 0 {
		return ""
	}
	var taken tx.Tonnes
	for _, m := range b.Moved {
		if m.Document == o.Document && o.Entity == v.Self.Id {
			taken += max(0, -m.Tonnes)
		}
	}
	result := v.T("%[2]v年度累计强制履约%[1]v", "forced %v in all for %v", due.Forced, o.Year)
	if taken > 0 {
		result = v.T("%[2]v年度强制履约，从本账户划扣%[1]v", "took %v from your account for %v", taken, o.Year)
	}
	return result + v.T("；现尚欠%v", "; still due now: %v", stillDue(&due))
}
