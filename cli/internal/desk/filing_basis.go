package desk

import (
	"cmp"
	"slices"

	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// filingBasis returns the checks that the filings which operations replace, or compute from, are still those of this visit.
func (v *visit) filingBasis(party string, operations []tx.Operation) (checks []changeCheck) {
	type facilityYear struct {
		company, facility string
		year              tx.Year
	}
	months, height := map[facilityYear][]uint32{}, v.head.Height
	for _, op := range operations {
		if o := op.GetFileEvidence(); o != nil {
			at := facilityYear{cmp.Or(o.Origin, party), o.Facility, o.Year}
			if months[at] = append(months[at], o.Month); len(months[at]) == 1 {
				checks = append(checks, func(v *visit) []string { return v.filedSince(height, at.company, at.year, at.facility, months[at]) })
			}
		} else if o := op.GetFileReport(); o != nil {
			checks = append(checks, v.yearBasis(cmp.Or(o.Origin, party), o.Year)...)
		} else if o := op.GetSubmitVerification(); o != nil {
			checks = append(checks, v.yearBasis(o.Entity, o.Year)...)
		}
	}
	return checks
}

// filedSince names those of some months that were filed after a height. An empty facility stands for all.
func (v *visit) filedSince(height uint64, company string, year tx.Year, facility string, months []uint32) (names []string) {
	for _, m := range v.filedMonths(company, year, facility) {
		if m.Height > height && slices.Contains(months, m.Month) {
			names = append(names, v.monthName(m.Facility, m.Month))
		}
	}
	if api.IsDenied(v.err) { // a key may sign without the right to view
		v.err = nil
	}
	return names
}

func (v *visit) yearBasis(company string, year tx.Year) []changeCheck {
	read := func(v *visit) (tx.EmissionYear, error) {
		out, err := v.emissions().GetEmissionYear(v.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: company})
		return out.GetFirm(), err
	}
	height := v.head.Height
	before, err := read(v)
	if api.IsNotFound(err) || api.IsDenied(err) { // the ledger refuses the operation, and says why
		return nil
	}
	v.fail(err)
	return []changeCheck{func(v *visit) (names []string) {
		now, err := read(v)
		v.fail(err)
		if !slices.EqualFunc(before.Facilities, now.Facilities, func(a, b tx.Facility) bool { return a.Id == b.Id && a.Version == b.Version }) {
			names = append(names, v.T("生产设施", "the facilities"))
		}
		if before.Report.GetVersion() != now.Report.GetVersion() {
			names = append(names, v.T("年度报告", "the annual report"))
		}
		if len(before.Verifications) != len(now.Verifications) {
			names = append(names, v.T("核查结果", "the verification"))
		}
		return append(names, v.filedSince(height, company, year, "", everyMonth)...)
	}}
}
