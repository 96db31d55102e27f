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
	lot := findLot(b, o)
	if lot == nil {
		return ""
	}
	switch owed := changeOfReceivable(b, o, lot); {
	case owed > 0 && owed <= -lot.Tonnes:
		return v.T("实际收回%v（应收回%v）；其余尚待退回", "took back %v of %v; the rest is owed", -lot.Tonnes-owed, -lot.Tonnes)
	case owed < 0 && -owed <= lot.Tonnes:
		return v.T("实际到账%v（发放%v）；其余抵还此前多发的配额", "delivered %v of %v; the rest repaid an earlier excess",
			lot.Tonnes+owed, lot.Tonnes)
	case lot.Tonnes == o.Tonnes:
		return ""
	case lot.Tonnes < 0 || o.Tonnes < 0:
		return v.T("配额调减%v（所填%v）", "lowered the allocation by %v (stated: %v)", -lot.Tonnes, o.Tonnes)
	}
	return v.T("实际发放%v（所填%v）", "issued %v (stated: %v)", lot.Tonnes, o.Tonnes)
}

// findLot returns the lot of an issue, or nil.
func findLot(b *core.Booking, o *tx.IssueAllowances) *tx.Lot {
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
	return core.Only(lots[cmp.Or(o.Beneficiary, o.To)], func(l *tx.Lot) bool {
		return l.Document == o.Document && l.Stage == o.Stage && b.MayBeAt(l.Height)
	})
}

// changeOfReceivable returns how much more a company owes after an issue, or 0 if the desk cannot tell. Only an
// adjustment has a correction record, so the company's own statement compares the lot with the movement.
func changeOfReceivable(b *core.Booking, o *tx.IssueAllowances, lot *tx.Lot) tx.Tonnes {
	if o.Stage != tx.Adjustment && b.InStatement && o.To == b.Visit.Self.Id && o.Beneficiary == "" {
		var moved tx.Tonnes
		for _, m := range b.Moved {
			if m.Instrument == o.Instrument && m.Document == o.Document {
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

// forcedOutcome says how far forced surrenders have covered an obligation. The ledger keeps only their sum.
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
	return v.T("%[2]v年度累计强制清缴%[1]v；现尚欠%[3]v", "forced %v in all for %v; still due now: %v", due.Forced, o.Year, stillDue(&due))
}
