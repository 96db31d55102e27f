package compliance

import (
	"cmp"

	"carbonledger/cli/internal/desk/core"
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

// issueOutcome reports a lot that differs from the stated tonnes. A final allocation states the whole year's amount,
// deductions are set off, and a negative adjustment takes only what there is.
func issueOutcome(b *core.Booking, op *tx.Operation) string {
	v, o := b.Visit, op.GetIssueAllowances()
	lots := core.Remembered(b.Lookup, o.Instrument, func() (map[string][]tx.Lot, error) {
		byCompany := map[string][]tx.Lot{}
		in := &api.ListLotsRequest{Instrument: o.Instrument}
		for _, lot := range core.List(v, v.Client.ListLots, in, (*api.ListLotsResponse).GetLots) {
			company := cmp.Or(lot.Beneficiary, lot.To)
			byCompany[company] = append(byCompany[company], lot)
		}
		return byCompany, nil
	})
	lot := core.Only(lots[cmp.Or(o.Beneficiary, o.To)], func(l *tx.Lot) bool {
		return l.Document == o.Document && l.Stage == o.Stage && b.MayBeAt(l.Height)
	})
	switch {
	case lot == nil || lot.Tonnes == o.Tonnes:
		return ""
	case lot.Tonnes < 0 || o.Tonnes < 0:
		return v.T("实际收回%v", "took back %v", -lot.Tonnes)
	}
	return v.T("实际发放%v", "issued %v", lot.Tonnes)
}
