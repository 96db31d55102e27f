package emissions

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Without a preview, as when a large company's filing or verification is too much work, the desk evaluates the edition.

func estimatedVerification(v *core.Visit, o *tx.SubmitVerification) []page.Block {
	y := readCompanyYear(v, o.Entity, o.Year)
	if y == nil || y.Report == nil {
		return nil
	}
	verified, sum, no := emissionyear.Verify(y.edition, y.number, y.annuals(), o.Corrections)
	if no != nil {
		return domain.NoResult(v, refusalText(v, y, no))
	}
	r := &tx.VerificationReport{Corrections: o.Corrections, Tonnes: sum}
	for _, f := range verified {
		r.Results = append(r.Results, f.Result)
	}
	details := verificationDetails(v, y, r, verified, yearName(v, y.company, y.year))
	return append([]page.Block{estimateNote(v), resultFigures(v, y, r)}, details...)
}

func estimateNote(v *core.Visit) page.Block {
	return page.Paragraph(v.T("以下结果由本工作台计算，未经账本预览。",
		"This desk has computed the following, without a preview."))
}

// estimatedMonths covers the filings of one company's year, as a form makes them.
func estimatedMonths(v *core.Visit, d *draft.Draft) []page.Block {
	var filings []*tx.FileEvidence
	for _, op := range signing.Effective(d) {
		if o := op.GetFileEvidence(); o != nil {
			filings = append(filings, o)
		}
	}
	unrelated := func(o *tx.FileEvidence) bool { return o.Year != filings[0].Year || o.Origin != filings[0].Origin }
	if filings == nil || slices.ContainsFunc(filings, unrelated) {
		return nil
	}
	y := yearWithoutMonths(v, cmp.Or(filings[0].Origin, d.Parts[0].Body.Party), filings[0].Year)
	if y == nil {
		return nil
	}
	var months []preview.Change[tx.Evidence]
	filed := map[string][]tx.Evidence{}
	for _, o := range filings {
		facility := y.facility(o.Facility)
		if facility == nil || !slices.Contains(everyMonth, o.Month) {
			return domain.NoResult(v, v.T("%v：没有此设施或月份。", "%v: there is no such facility or month.",
				monthName(v, o.Facility, o.Month)))
		}
		if filed[o.Facility] == nil {
			// The company may have had no earlier year.
			v.Attempt(func() { filed[o.Facility] = filedMonths(v, y.company, y.year-1, o.Facility) })
			filed[o.Facility] = append(filed[o.Facility], filedMonths(v, y.company, y.year, o.Facility)...)
		}
		replaced, month, no := emissionyear.Month(y.edition, facility, y.Plan.GetItems(), filed[o.Facility], o, v.Head.Day)
		if no != nil {
			return domain.NoResult(v, refusalText(v, y, no))
		}
		filed[o.Facility] = append(filed[o.Facility], month)
		months = append(months, preview.Change[tx.Evidence]{Before: replaced, After: &month})
	}
	title := text("本工作台计算的各月排放量（吨）", "Emissions by month, as this desk computes them (t)")
	return append([]page.Block{estimateNote(v)}, comparedMonths(v, title, y, months, signing.Effective(d))...)
}
