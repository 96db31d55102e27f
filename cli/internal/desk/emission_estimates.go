package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Without a preview, as when a large company's filing or verification is too much work, the desk evaluates the edition.

func (v *visit) estimatedVerification(o *tx.SubmitVerification) []page.Block {
	y := v.companyYear(o.Entity, o.Year)
	if y == nil || y.Report == nil {
		return nil
	}
	verified, sum, no := emissionyear.Verify(y.edition, y.number, y.annuals(), o.Corrections)
	if no != nil {
		return v.noResult(v.refusalText(y, no))
	}
	r := &tx.VerificationReport{Corrections: o.Corrections, Tonnes: sum}
	for _, f := range verified {
		r.Results = append(r.Results, f.Result)
	}
	details := v.verificationDetails(y, r, verified, v.yearName(y.company, y.year))
	return append([]page.Block{v.estimateNote(), v.resultFigures(y, r)}, details...)
}

func (v *visit) estimateNote() page.Block {
	return page.Paragraph(v.T("以下结果由本工作台计算，未经账本预览。",
		"This desk has computed the following, without a preview."))
}

// estimatedMonths covers the filings of one company's year, as a form makes them.
func (v *visit) estimatedMonths(d *draft.Draft) []page.Block {
	var filings []*tx.FileEvidence
	for _, op := range effective(d) {
		if o := op.GetFileEvidence(); o != nil {
			filings = append(filings, o)
		}
	}
	unrelated := func(o *tx.FileEvidence) bool { return o.Year != filings[0].Year || o.Origin != filings[0].Origin }
	if filings == nil || slices.ContainsFunc(filings, unrelated) {
		return nil
	}
	y := v.yearWithoutMonths(cmp.Or(filings[0].Origin, d.Parts[0].Body.Party), filings[0].Year)
	if y == nil {
		return nil
	}
	var months []preview.Change[tx.Evidence]
	filed := map[string][]tx.Evidence{}
	for _, o := range filings {
		facility := y.facility(o.Facility)
		if facility == nil || !slices.Contains(everyMonth, o.Month) {
			return v.noResult(v.T("%v：没有此设施或月份。", "%v: there is no such facility or month.",
				v.monthName(o.Facility, o.Month)))
		}
		if filed[o.Facility] == nil {
			// The company may have had no earlier year.
			v.attempt(func() { filed[o.Facility] = v.filedMonths(y.company, y.year-1, o.Facility) })
			filed[o.Facility] = append(filed[o.Facility], v.filedMonths(y.company, y.year, o.Facility)...)
		}
		replaced, month, no := emissionyear.Month(y.edition, facility, y.Plan.GetItems(), filed[o.Facility], o, v.head.Day)
		if no != nil {
			return v.noResult(v.refusalText(y, no))
		}
		filed[o.Facility] = append(filed[o.Facility], month)
		months = append(months, preview.Change[tx.Evidence]{Before: replaced, After: &month})
	}
	title := text("本工作台计算的各月排放量（吨）", "Emissions by month, as this desk computes them (t)")
	return append([]page.Block{v.estimateNote()}, v.comparedMonths(title, y, months, effective(d))...)
}
