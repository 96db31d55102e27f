package emissions

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/node/api/preview"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// refusalText words the cause of a failed computation.
func refusalText(v *core.Visit, y *companyYear, no *edition.Refusal) string {
	cause, subject := v.Term(no.Reason), no.Subject
	var facility string
	var month uint32
	var where []string
	if place, rest, found := strings.Cut(subject, ": "); found {
		_, _ = fmt.Sscanf(place, "%s month %d", &facility, &month)
		if y.facility(facility) != nil { // the year has no month
			subject, where = rest, []string{monthName(v, facility, month)}
		}
	}
	if path, rest, _ := strings.Cut(subject, ":"); y.input(facility, month, path).Field != nil {
		subject = v.Label(y.input(facility, month, path).Label()) + rest
	}
	for word := range strings.FieldsSeq(no.Subject) {
		if rule := y.edition.Rule(strings.TrimSuffix(word, ":")); rule != nil {
			cause, subject = v.T(rule.Chinese, rule.English), rangeInWords(v, no.Detail)
		}
	}
	if subject != "" {
		where = append(where, subject)
	}
	return v.T("账本会拒绝：%v", "The ledger would refuse this: %v", cause) + v.Aside(strings.Join(where, v.T("，", ", ")))
}

// plainComparison returns a broken rule's formula if it has only numbers. Others are program text, which people need not read.
func plainComparison(formula string) string {
	if strings.ContainsFunc(formula, unicode.IsLetter) {
		return ""
	}
	return formula
}

func yearName(v *core.Visit, company string, year tx.Year) string {
	return v.T("%v，%v年度", "%v, %v", v.Name(company), year)
}

func reportEffects(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, c := range domain.Written[tx.EmissionReport](v, d.Preview) {
		if c.After.Version == c.Before.GetVersion() { // only its writer is corrected
			continue
		}
		t := v.Table(text("各设施排放量（吨）", "Emissions by facility (t)"),
			text("范围|上一版报告|本报告|增减", "Scope|Previous version|This report|Change"))
		addFacilityRows(v, t, c.Before.GetResults(), c.After.Results)
		total := page.Figure{Label: v.T("%v年度报告排放量", "Reported for %v", c.After.Year), Value: v.Show(c.After.Tonnes)}
		blocks = append(blocks, page.Figures{total}, t)
	}
	return blocks
}

// resultFigures compare a verified result with the report, and with the confirmed result that it would replace.
func resultFigures(v *core.Visit, y *companyYear, r *tx.VerificationReport) page.Figures {
	before := y.Report.GetTonnes()
	figures, change := page.Figures{{Label: v.T("报告排放量", "Reported"), Value: v.Show(before)}}, v.T("较报告增减", "Change")
	if binding := confirmedOf(y.EmissionYear); binding != nil && binding.Number != r.Number {
		before, change = binding.Tonnes, v.T("较此前确认增减", "Change from the confirmed")
		figures = append(figures, page.Figure{Label: v.T("此前确认", "Confirmed before"), Value: v.Show(before)})
	}
	return append(figures, page.Figure{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)},
		page.Figure{Label: change, Value: signing.WithSign(v, r.Tonnes-before)})
}

// verificationEffects shows the verifications that a draft submits, confirms or disputes.
func verificationEffects(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, c := range domain.Written[tx.VerificationReport](v, d.Preview) {
		r, name := c.After, yearName(v, c.After.Entity, c.After.Year)
		y := readCompanyYear(v, r.Entity, r.Year)
		if y == nil {
			return nil
		}
		if !r.Objection.Equal(c.Before.GetObjection()) {
			m := objectionEffect(v, r)
			if !d.Preview.Booked {
				m.Title, m.Lines = v.T("登记后", "Once this is booked"), []string{m.Title}
			}
			blocks = append(blocks, m)
		}
		record := c.Before // a preview's dates and documents are not facts yet
		if d.Preview.Booked {
			record = r
		}
		blocks = append(blocks, resultFigures(v, y, r))
		if c.Before != nil {
			blocks = append(blocks, verificationRecord(v, y, record, name))
		}
		blocks = append(blocks, verifiedValues(v, y, r, name)...)
	}
	for _, op := range signing.Effective(d) {
		if o := op.GetSubmitVerification(); o != nil && blocks == nil && d.Signable() {
			return estimatedVerification(v, o)
		}
	}
	return blocks
}

func objectionEffect(v *core.Visit, r *tx.VerificationReport) *page.Message {
	outcome := text("异议不成立：已确认的%v维持不变。", "Dismissed: the confirmed %v stand.")
	if r.Objection.GetDecided() == 0 {
		outcome = text("提出异议不改变已确认的%v，须待省级主管部门复核。",
			"The objection does not change the confirmed %v. The province decides on it.")
	} else if r.Objection.Upheld {
		outcome = text("异议成立：须重新核查。新结果确认前，排放量仍为%v。",
			"Upheld: the year is verified again. The %v stand until the new result is confirmed.")
	}
	return &page.Message{Title: outcome.In(v.Language, r.Tonnes)}
}

// monthEffects compares the months that a draft files with those that they replace. A form files one company's year.
func monthEffects(v *core.Visit, d *draft.Draft) []page.Block {
	if d.Preview.GetVerdict() == preview.NotChecked && d.Signable() {
		return estimatedMonths(v, d)
	}
	months := domain.Written[tx.Evidence](v, d.Preview)
	if len(months) == 0 {
		return nil
	}
	y := yearWithoutMonths(v, months[0].After.Entity, months[0].After.Year)
	if y == nil {
		return nil
	}
	blocks := comparedMonths(v, text("各月排放量（吨）", "Emissions by month (t)"), y, months, signing.Effective(d))
	if d.Preview.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("月份过多，此表可能不完整，请查看排放数据页面。",
			"This table may lack some months, because there are so many. The company's year has them all.")))
	}
	return blocks
}

// comparedMonths shows months beside those that they replace. It adds the latter to y, which must have no months.
func comparedMonths(v *core.Visit, title page.Text, y *companyYear, months []preview.Change[tx.Evidence],
	operations []tx.Operation,
) []page.Block {
	t := v.Table(title, text("设施与月份|此前存证|本次存证|增减", "Facility and month|Filed before|This filing|Change"))
	found, after := doubts{months: map[string][]string{}}, &companyYear{EmissionYear: y.EmissionYear}
	for _, c := range months {
		name := monthName(v, c.After.Facility, c.After.Month)
		found.add(v, y, name, c.After.Flags)
		t.Row(changeRow(name, emissionyear.Emission(c.Before), emissionyear.Emission(c.After))...)
		after.evidence = append(after.evidence, *c.After)
		if c.Before != nil {
			y.evidence = append(y.evidence, *c.Before)
		}
	}
	return slices.Concat(found.warning(v), signedGrids(v, y, after, operations), []page.Block{t})
}
