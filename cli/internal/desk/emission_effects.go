package desk

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/node/api/preview"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// computedEffects wraps a hook that shows figures which follow from a draft but are not stated in it. If they cannot be read,
// signers are warned.
func computedEffects(show DraftBlocks) DraftBlocks {
	return func(v *visit, d *draft.Draft) []page.Block {
		if d.Refusal != nil || d.State == draft.Unconfirmed { // nothing can be signed, and perhaps no node answers
			return nil
		}
		defer v.tolerate()()
		v.err = nil
		if shown := show(v, d); v.err == nil {
			return shown
		} else if !d.Signable() {
			return nil
		}
		_, cause := v.explainError(v.err)
		return v.noResult(cause.Title)
	}
}

// written returns the records of one kind that a preview or a booking has written.
func written[M any, P interface {
	*M
	Reset()
	String() string
	ProtoMessage()
}](v *visit, answer *preview.PreviewResponse) []preview.Change[M] {
	all, err := preview.Written[M, P](answer)
	v.fail(err)
	return all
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
		subject = v.Label(y.input(facility, month, path).Label()) + rest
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

func (v *visit) yearName(company string, year tx.Year) string {
	return v.T("%v，%v年度", "%v, %v", v.name(company), year)
}

func (v *visit) reportEffects(d *draft.Draft) (blocks []page.Block) {
	for _, c := range written[tx.EmissionReport](v, d.Preview) {
		if c.After.Version == c.Before.GetVersion() { // only its writer is corrected
			continue
		}
		t := v.table(text("各设施排放量（吨）", "Emissions by facility (t)"),
			text("范围|上一版报告|本报告|增减", "Scope|Previous version|This report|Change"))
		v.addFacilityRows(t, c.Before.GetResults(), c.After.Results)
		total := page.Figure{Label: v.T("%v年度报告排放量", "Reported for %v", c.After.Year), Value: v.Show(c.After.Tonnes)}
		blocks = append(blocks, page.Figures{total}, t)
	}
	return blocks
}

// resultFigures compare a verified result with the report, and with the confirmed result that it would replace.
func (v *visit) resultFigures(y *companyYear, r *tx.VerificationReport) page.Figures {
	before := y.Report.GetTonnes()
	figures, change := page.Figures{{Label: v.T("报告排放量", "Reported"), Value: v.Show(before)}}, v.T("较报告增减", "Change")
	if binding := confirmedOf(y.EmissionYear); binding != nil && binding.Number != r.Number {
		before, change = binding.Tonnes, v.T("较此前确认增减", "Change from the confirmed")
		figures = append(figures, page.Figure{Label: v.T("此前确认", "Confirmed before"), Value: v.Show(before)})
	}
	return append(figures, page.Figure{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)},
		page.Figure{Label: change, Value: withSign(v, r.Tonnes-before)})
}

// verificationEffects shows the verifications that a draft submits, confirms or disputes.
func (v *visit) verificationEffects(d *draft.Draft) (blocks []page.Block) {
	for _, c := range written[tx.VerificationReport](v, d.Preview) {
		r, name := c.After, v.yearName(c.After.Entity, c.After.Year)
		y := v.companyYear(r.Entity, r.Year)
		if y == nil {
			return nil
		}
		if !r.Objection.Equal(c.Before.GetObjection()) {
			m := v.objectionEffect(r)
			if !d.Preview.Booked {
				m.Title, m.Lines = v.T("登记后", "Once this is booked"), []string{m.Title}
			}
			blocks = append(blocks, m)
		}
		record := c.Before // a preview's dates and documents are not facts yet
		if d.Preview.Booked {
			record = r
		}
		if blocks = append(blocks, v.resultFigures(y, r)); c.Before != nil {
			blocks = append(blocks, v.verificationRecord(y, record, name))
		}
		blocks = append(blocks, v.verifiedValues(y, r, name)...)
	}
	for _, op := range effective(d) {
		if o := op.GetSubmitVerification(); o != nil && blocks == nil && d.Signable() {
			return v.estimatedVerification(o)
		}
	}
	return blocks
}

func (v *visit) objectionEffect(r *tx.VerificationReport) *page.Message {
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
func (v *visit) monthEffects(d *draft.Draft) []page.Block {
	if d.Preview.GetVerdict() == preview.NotChecked && d.Signable() {
		return v.estimatedMonths(d)
	}
	months := written[tx.Evidence](v, d.Preview)
	if len(months) == 0 {
		return nil
	}
	y := v.yearWithoutMonths(months[0].After.Entity, months[0].After.Year)
	if y == nil {
		return nil
	}
	blocks := v.comparedMonths(text("各月排放量（吨）", "Emissions by month (t)"), y, months, effective(d))
	if d.Preview.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("月份过多，此表可能不完整，请查看排放数据页面。",
			"This table may lack some months, because there are so many. The company's year has them all.")))
	}
	return blocks
}

// comparedMonths shows months beside those that they replace. It adds the latter to y, which must have no months.
func (v *visit) comparedMonths(title page.Text, y *companyYear, months []preview.Change[tx.Evidence],
	operations []tx.Operation,
) []page.Block {
	t := v.table(title, text("设施与月份|此前存证|本次存证|增减", "Facility and month|Filed before|This filing|Change"))
	found, after := doubts{months: map[string][]string{}}, &companyYear{EmissionYear: y.EmissionYear}
	for _, c := range months {
		name := v.monthName(c.After.Facility, c.After.Month)
		found.add(v, y, name, c.After.Flags)
		t.Row(changeRow(name, emissionyear.Emission(c.Before), emissionyear.Emission(c.After))...)
		if after.evidence = append(after.evidence, *c.After); c.Before != nil {
			y.evidence = append(y.evidence, *c.Before)
		}
	}
	return slices.Concat(found.warning(v), v.signedGrids(y, after, operations), []page.Block{t})
}
