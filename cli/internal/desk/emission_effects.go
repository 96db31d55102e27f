package desk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// emissionEffects shows the tonnes that follow from a draft's operations but do not stand in them. It needs only the
// operations and the ledger, so every signer sees the same. Where it cannot compute a result, it says so.
func (v *visit) emissionEffects(d *draft.Draft) (blocks []page.Block) {
	if d.Refusal != nil || d.State == draft.Unconfirmed { // nothing can be signed, and perhaps no node answers
		return nil
	}
	party, operations := d.Parts[0].Body.Party, effective(d)
	defer func(earlier error) { v.err = earlier }(v.err)
	try := func(show func() []page.Block) {
		v.err = nil
		if shown := show(); v.err == nil {
			blocks = append(blocks, shown...)
		} else {
			_, cause := v.explainError(v.err)
			blocks = append(blocks, v.noResult(cause.Title)...)
		}
	}
	for i := range operations {
		if o := operations[i].GetIssueTable(); o != nil {
			try(func() []page.Block { return v.issuedRows(o) })
		} else if d.State == draft.Unsigned { // later, the ledger no longer has the figures from before
			try(func() []page.Block { return v.emissionEffect(party, &operations[i]) })
		}
	}
	if d.State == draft.Unsigned {
		try(func() []page.Block { return v.monthEffects(party, operations) })
		try(func() []page.Block { return v.statedEffects(operations) })
	}
	return blocks
}

func (v *visit) noResult(cause string) []page.Block {
	return []page.Block{&page.Message{Tone: page.Bad, Lines: []string{cause},
		Title: v.T("无法显示此业务的结果，请核实后再签名。", "The result cannot be shown. Check it before you sign.")}}
}

// refusalText words the cause of a failed computation.
func (v *visit) refusalText(y *companyYear, no *edition.Refusal) string {
	cause, subject := v.Term(no.Reason), no.Subject
	var facility string
	var month uint32
	var where []string
	if place, rest, found := strings.Cut(subject, ": "); found {
		if _, _ = fmt.Sscanf(place, "%s month %d", &facility, &month); y.facility(facility) != nil { // the year has no month
			subject, where = rest, []string{v.monthName(facility, month)}
		}
	}
	if path, rest, _ := strings.Cut(subject, ":"); y.input(facility, month, path).Field != nil {
		subject = v.phrase(y.input(facility, month, path).Label()) + rest
	}
	for word := range strings.FieldsSeq(no.Subject) {
		if rule := y.edition.Rule(strings.TrimSuffix(word, ":")); rule != nil {
			cause, subject = v.T(rule.Chinese, rule.English), v.rangeInWords(no.Detail)
		}
	}
	if subject != "" {
		where = append(where, subject)
	}
	return v.T("账本会拒绝：%v", "The ledger would refuse this: %v", cause) + v.aside(strings.Join(where, v.T("，", ", ")))
}

// plainComparison returns a broken rule's formula if it has only numbers. Others are program text, which people need not read.
func plainComparison(formula string) string {
	if strings.ContainsFunc(formula, unicode.IsLetter) {
		return ""
	}
	return formula
}

// aside puts a text in brackets, unless it is empty.
func (v *visit) aside(s string) string {
	if s == "" {
		return ""
	}
	return v.T("（%v）", " (%v)", s)
}

func (v *visit) emissionEffect(party string, op *tx.Operation) []page.Block {
	of := func(company string, year tx.Year, show func(*companyYear) []page.Block) []page.Block {
		if y := v.companyYear(company, year); y != nil {
			return show(y)
		}
		return nil
	}
	switch o := form.Message(op).Addr().Interface().(type) {
	case *tx.FileReport:
		return of(cmp.Or(o.Origin, party), o.Year, func(y *companyYear) []page.Block { return v.reportEffect(y, o) })
	case *tx.SubmitVerification:
		return of(o.Entity, o.Year, func(y *companyYear) []page.Block { return v.verificationEffect(y, o) })
	case *tx.ConfirmVerification:
		return of(o.Entity, o.Year, func(y *companyYear) []page.Block { return v.confirmationEffect(y, o) })
	case *tx.FileObjection:
		return of(cmp.Or(o.Origin, party), o.Year, func(y *companyYear) []page.Block {
			return v.objectionEffect(y, text("提出异议不改变已确认的%v，须待省级主管部门复核。",
				"The objection does not change the confirmed %v. The province decides on it."))
		})
	case *tx.DecideObjection:
		outcome := text("异议不成立：已确认的%v维持不变。", "Dismissed: the confirmed %v stand.")
		if o.Upheld {
			outcome = text("异议成立：须重新核查。新结果确认前，排放量仍为%v。",
				"Upheld: the year is verified again. The %v stand until the new result is confirmed.")
		}
		return of(o.Entity, o.Year, func(y *companyYear) []page.Block { return v.objectionEffect(y, outcome) })
	case *tx.DrawTable:
		return v.expectedRows(party, o)
	}
	return nil
}

func (v *visit) yearName(company string, year tx.Year) string {
	return v.T("%v，%v年度", "%v, %v", v.name(company), year)
}

func (v *visit) reportEffect(y *companyYear, o *tx.FileReport) []page.Block {
	var results []tx.FacilityYear
	var sum tx.Tonnes
	for _, in := range emissionyear.Annuals(y.Facilities, y.evidence, o.Facilities) {
		result, _, no := y.edition.Year(in)
		if no != nil {
			return v.noResult(v.refusalText(y, no))
		}
		results, sum = append(results, result), sum+result.Tonnes
	}
	t := v.table(text("各设施排放量（吨）", "Emissions by facility (t)"),
		text("范围|上一版报告|本报告|增减", "Scope|Previous version|This report|Change"))
	v.addFacilityRows(t, y.Report.GetResults(), results)
	return []page.Block{page.Figures{{Label: v.T("%v年度报告排放量", "Reported for %v", y.year), Value: v.Show(sum)}}, t}
}

// resultFigures compare a verified result with the report, and with the confirmed result that it would replace.
func (v *visit) resultFigures(y *companyYear, r *tx.VerificationReport) page.Figures {
	before := y.Report.GetTonnes()
	figures, change := page.Figures{{Label: v.T("报告排放量", "Reported"), Value: v.Show(before)}}, v.T("较报告增减", "Change")
	if binding := confirmedOf(y.EmissionYear); binding != nil && binding != r {
		before, change = binding.Tonnes, v.T("较此前确认增减", "Change from the confirmed")
		figures = append(figures, page.Figure{Label: v.T("此前确认", "Confirmed before"), Value: v.Show(before)})
	}
	return append(figures, page.Figure{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)},
		page.Figure{Label: change, Value: v.tonnesChange(r.Tonnes - before)})
}

func (v *visit) tonnesChange(t tx.Tonnes) string {
	if t > 0 {
		return "+" + v.Show(t)
	}
	return v.Show(t)
}

// unknownFacility words the first correction of a facility that is not declared, if there is one.
func (v *visit) unknownFacility(y *companyYear, corrections []tx.ValueCorrection) string {
	for _, c := range corrections {
		if y.facility(c.Facility) == nil {
			return v.T("该单位没有设施%v，请核对设施编号。", "The company has no facility %v. Check its ID.", parse.Quote(c.Facility))
		}
	}
	return ""
}

// verified computes a verification as the ledger would, or words why that would refuse it.
func (v *visit) verified(y *companyYear, o *tx.SubmitVerification) (_ []emissionyear.Verified, _ tx.Tonnes, refusal string) {
	if y.Report == nil {
		return nil, 0, v.T("该单位尚未提交年度排放报告。", "The company has not filed its annual report.")
	}
	if refusal = v.unknownFacility(y, o.Corrections); refusal != "" {
		return nil, 0, refusal
	}
	all, sum, no := emissionyear.Verify(y.edition, y.number, y.annuals(), o.Corrections)
	if no != nil {
		refusal = v.refusalText(y, no)
	}
	return all, sum, refusal
}

func (v *visit) verificationEffect(y *companyYear, o *tx.SubmitVerification) []page.Block {
	verified, sum, refusal := v.verified(y, o)
	if refusal != "" {
		return v.noResult(refusal)
	}
	r := &tx.VerificationReport{Corrections: o.Corrections, Tonnes: sum}
	for _, f := range verified {
		r.Results = append(r.Results, f.Result)
	}
	return append([]page.Block{v.resultFigures(y, r)}, v.verificationDetails(y, r, verified, v.yearName(y.company, y.year))...)
}

func (v *visit) confirmationEffect(y *companyYear, o *tx.ConfirmVerification) []page.Block {
	blocks := v.resultUnderReview(y, y.newest())
	if r := y.newest(); r != nil && r.Tonnes != o.Tonnes {
		return slices.Insert(blocks, 0, page.Block(&page.Message{Tone: page.Bad,
			Title: v.T("最新核查结果是%v，不是%v，账本会拒绝。",
				"The newest verification gives %v, not %v, so the ledger would refuse this.", r.Tonnes, o.Tonnes)}))
	}
	return blocks
}

func (v *visit) objectionEffect(y *companyYear, outcome page.Text) (blocks []page.Block) {
	r := confirmedOf(y.EmissionYear)
	if r != nil {
		blocks = append(blocks, &page.Message{Title: v.T(outcome.ZH, outcome.EN, r.Tonnes)})
	}
	return append(blocks, v.resultUnderReview(y, r)...)
}

func (v *visit) resultUnderReview(y *companyYear, r *tx.VerificationReport) []page.Block {
	name := v.yearName(y.company, y.year)
	if r == nil {
		return v.noResult(v.T("%v：没有相应的核查结果。", "%v: there is no such verification.", name))
	}
	return append([]page.Block{v.resultFigures(y, r)}, v.recordedVerification(y, r, name)...)
}

// monthEffects compares the tonnes of the months that operations file with those that they replace.
func (v *visit) monthEffects(party string, operations []tx.Operation) []page.Block {
	t := v.table(text("各月排放量（吨）", "Emissions by month (t)"),
		text("设施与月份|此前存证|本次存证|增减", "Facility and month|Filed before|This filing|Change"))
	var y *companyYear
	var annuals map[string]*edition.Annual
	var filings []*tx.FileEvidence
	var grids []page.Block
	found := doubts{months: map[string][]string{}}
	for i := range operations {
		o := operations[i].GetFileEvidence()
		if o == nil {
			continue
		}
		if company := cmp.Or(o.Origin, party); y == nil || y.company != company || y.year != o.Year {
			grids, filings = append(grids, v.signedGrids(y, filings, annuals)...), nil
			if y = v.yearWithoutMonths(company, o.Year); y == nil {
				return nil
			}
			annuals = map[string]*edition.Annual{}
		}
		name := v.monthName(o.Facility, o.Month)
		if y.facility(o.Facility) == nil || !slices.Contains(everyMonth, o.Month) {
			return v.noResult(v.T("%v：没有此设施或月份。", "%v: there is no such facility or month.", name))
		}
		at := o.Facility
		if filings = append(filings, o); annuals[at] == nil {
			annuals[at] = &edition.Annual{Facility: y.facility(at), Months: v.loadGrid(y, y.facility(at)).months}
		}
		before := annuals[at].Months[o.Month-1]
		if no := emissionyear.Refile(y.edition, annuals[at], y.Plan.GetItems(), o, v.head.Day); no != nil {
			return v.noResult(v.refusalText(y, no))
		}
		found.add(v, y, name, annuals[at].Months[o.Month-1].GetFlags())
		t.Row(changeRow(name, emissionyear.Emission(before), emissionyear.Emission(annuals[at].Months[o.Month-1]))...)
	}
	if y == nil {
		return nil
	}
	return slices.Concat(found.warning(v), grids, v.signedGrids(y, filings, annuals), []page.Block{t})
}

// verifiedTonnes are the public results of a year, by company.
func (v *visit) verifiedTonnes(year tx.Year) map[string]tx.Tonnes {
	all := map[string]tx.Tonnes{}
	for _, r := range v.verificationsOf(year) {
		all[r.Entity] = r.Tonnes
	}
	return all
}

// statedEffects compares emissions that operations state as a figure with those that they replace.
func (v *visit) statedEffects(operations []tx.Operation) []page.Block {
	t := v.table(text("将被取代的核查排放量（吨）", "Verified emissions that are replaced (t)"),
		text("单位|此前|此后|增减", "Company|Before|After|Change"))
	recorded := map[tx.Year]map[string]tx.Tonnes{}
	compare := func(company string, year tx.Year, after tx.Tonnes) {
		if recorded[year] == nil {
			recorded[year] = v.verifiedTonnes(year)
		}
		if before, ok := recorded[year][company]; ok {
			t.Row(changeRow(v.yearName(company, year), exactTonnes(before), exactTonnes(after))...)
		}
	}
	for i := range operations {
		if o := operations[i].GetRecordVerification(); o != nil {
			compare(o.Entity, o.Year, o.Tonnes)
		} else if o := operations[i].GetCorrectEmissions(); o != nil {
			compare(o.Entity, o.Year, o.Tonnes)
		}
	}
	if len(t.Rows) == 0 {
		return nil
	}
	return []page.Block{t}
}
