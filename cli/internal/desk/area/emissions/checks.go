package emissions

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/output"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// These functions show the results of an edition's rules: for a filing, a refusal, or the trial of a whole year.

// rejectRefused shows the months that the ledger would refuse, if there are any.
func rejectRefused(v *core.Visit, checked []emission.CheckedMonth) bool {
	refused := slices.DeleteFunc(slices.Clone(checked), func(m emission.CheckedMonth) bool { return !m.Refused })
	if len(refused) > 0 {
		v.In.Fail(domain.SheetField, "账本会拒绝标出的数据，请更正后重新上传。",
			"The ledger would refuse the marked values. Correct them, and upload it again.")
		v.Report = append(v.Report, checkedMonths(v, refused, true)...)
	}
	return len(refused) > 0
}

// checkedMonths shows each filed value beside the rules that it breaks. withRows adds its row in the spreadsheet.
func checkedMonths(v *core.Visit, checked []emission.CheckedMonth, withRows bool) (blocks []page.Block) {
	for _, m := range checked {
		title := monthName(v, m.Filing.Facility, m.Filing.Month)
		if !m.Refused {
			title += v.T("：排放%v", ": %v emitted", m.Emissions)
		}
		if m.Refusal != nil {
			blocks = append(blocks, &page.Message{Tone: page.Bad, Lines: form.Problems(v.Language, m.Refusal)})
		}
		t := v.Table(text(title, title), text("参数|数值|规则检查|表格行号", "Field|Value|Rules|Row"))
		if len(m.Results) > 0 {
			t.Row(v.T("本月整体", "The month as a whole"), "", ruleResults(v, m.Results), "")
		}
		broken := len(m.Results) > 0 || slices.ContainsFunc(m.Cells, func(c emission.CheckedCell) bool { return len(c.Results) > 0 })
		shared, labels := sharedDelays(v, m)
		for _, r := range shared {
			t.Row(page.Cell{Fold: v.T("涉及%v个数值", "%v values", len(labels[r])), Note: strings.Join(labels[r], v.T("、", ", "))},
				"", ruleResults(v, []emission.RuleResult{r}), "")
		}
		for _, c := range m.Cells {
			own := slices.DeleteFunc(slices.Clone(c.Results), func(r emission.RuleResult) bool { return slices.Contains(shared, r) })
			results := ruleResults(v, own)
			if len(own) == 0 && (m.Refused || len(c.Results) > 0) { // checking ends at the first refusal
				results = page.Cell{Text: page.None}
			} else if len(own) == 0 && broken { // a rule can read any value through a computed one
				results = page.Cell{Text: v.T("请一并核对", "Check this too")}
			}
			in := emissionname.Input{Path: c.Path, Field: c.Field}
			t.Row(v.Label(in.Label()), filedValue(v, in, c.Value), results, c.Row)
		}
		if !withRows {
			t.Columns = t.Columns[:3]
			for i := range t.Rows {
				t.Rows[i] = t.Rows[i][:3]
			}
		}
		blocks = append(append(blocks, t), foldedFormulas(v, m)...)
	}
	return blocks
}

func severityTag(v *core.Visit, s tx.Severity) page.Cell {
	switch s {
	case tx.SeverityStop:
		return page.Tag(v.T("不予受理", "Refused"), page.Bad)
	case tx.SeverityFinding:
		return page.Tag(v.T("将记为问题", "Opens a finding"), page.Waiting)
	}
	return page.Tag(v.T("提示", "Notice"), "")
}

func ruleResults(v *core.Visit, results []emission.RuleResult) page.Cell {
	if len(results) == 0 {
		return page.Cell{Text: v.T("通过", "Passed")}
	}
	worst := slices.MaxFunc(results, func(a, b emission.RuleResult) int { return cmp.Compare(a.Severity, b.Severity) })
	cell := severityTag(v, worst.Severity)
	for _, r := range results {
		if r.Severity != worst.Severity {
			cell.Note += severityTag(v, r.Severity).Text + v.T("：", ": ")
		}
		cell.Note += v.T(r.Chinese, term.Capitalize(r.English)) + v.Aside(describeRange(v, r.Detail)) + "\n"
	}
	return cell
}

// brokenMonthRules lists each rule that a facility breaks, with the months and values concerned.
func brokenMonthRules(v *core.Visit, checked []emission.CheckedMonth) []page.Block {
	type breach struct {
		facility, rule string
		severity       tx.Severity
	}
	var order []breach
	months, labels := map[breach][]string{}, map[breach][]string{}
	for _, m := range checked {
		for _, c := range append([]emission.CheckedCell{{Results: m.Results}}, m.Cells...) {
			for _, r := range c.Results {
				b := breach{m.Filing.Facility, v.T(r.Chinese, term.Capitalize(r.English)), r.Severity}
				order, months[b] = core.AppendNew(order, b), core.AppendNew(months[b], gridMonth(v, m.Filing.Month))
				if c.Path != "" && len(labels[b]) <= mostMarked {
					labels[b] = core.AppendNew(labels[b], v.Label(emissionname.Input{Path: c.Path, Field: c.Field}.Label()))
				}
			}
		}
	}
	if len(order) == 0 {
		return nil
	}
	comma := v.T("、", ", ")
	t := v.Table(text("触发的规则", "Rules broken"), text("规则|结果|设施与月份", "Rule|Result|Facility and months"))
	for _, b := range order {
		if len(labels[b]) > mostMarked {
			labels[b][mostMarked] = "…"
		}
		t.Row(page.Cell{Text: b.rule, Note: strings.Join(labels[b], comma)}, severityTag(v, b.severity),
			v.T("%v：%v", "%v: %v", b.facility, strings.Join(months[b], comma)))
	}
	t.Whole = true
	return []page.Block{t}
}

// sharedDelays returns the missed time limits that several values of a month have in common, with the values' labels.
func sharedDelays(v *core.Visit, m emission.CheckedMonth) ([]emission.RuleResult, map[emission.RuleResult][]string) {
	var shared []emission.RuleResult
	labels := map[emission.RuleResult][]string{}
	for _, c := range m.Cells {
		for _, r := range c.Results {
			if r.Severity != tx.SeverityStop && strings.Contains(r.Detail, "days(") {
				labels[r] = append(labels[r], v.Label(emissionname.Input{Path: c.Path, Field: c.Field}.Label()))
				if len(labels[r]) == 2 {
					shared = append(shared, r)
				}
			}
		}
	}
	return shared, labels
}

// foldedFormulas shows the comparisons behind a month's broken rules in a collapsed section.
func foldedFormulas(v *core.Visit, m emission.CheckedMonth) []page.Block {
	var lines []page.Block
	for _, c := range append([]emission.CheckedCell{{Results: m.Results}}, m.Cells...) {
		for _, r := range c.Results {
			var line page.Block = page.Paragraph(v.T(r.Chinese, r.English) + v.Aside(r.Detail))
			if plainComparison(r.Detail) != "" && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if lines == nil {
		return nil
	}
	return []page.Block{&page.Fold{Label: v.T("规则的计算式", "The rules' formulas"), Blocks: lines}}
}

var rangeFormula = regexp.MustCompile(`^(?:(-?[\d.]+) <= )?(-?[\d.]+) <= (-?[\d.]+)$`)

// describeRange describes a formula that is a range or an upper limit. It returns "" for any other.
func describeRange(v *core.Visit, formula string) string {
	m := rangeFormula.FindStringSubmatch(formula)
	if m == nil {
		return ""
	}
	value, most := emissionname.Grouped(m[2]), emissionname.Grouped(m[3])
	if m[1] == "" {
		return v.T("%v大于%v", "%v is more than %v", value, most)
	}
	return v.T("现为%v，应在%v至%v之间", "it is %v, and should be from %v to %v", value, emissionname.Grouped(m[1]), most)
}

// plainComparison returns a formula if it has only numbers. It returns "" for program text, which is not shown.
func plainComparison(formula string) string {
	if strings.ContainsFunc(formula, unicode.IsLetter) {
		return ""
	}
	return formula
}

// refusalText explains why the ledger would refuse a computation, and names the value at fault.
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
			cause, subject = v.T(rule.Chinese, rule.English), describeRange(v, no.Detail)
		}
	}
	if subject != "" {
		where = append(where, subject)
	}
	return v.T("账本会拒绝：%v", "The ledger would refuse this: %v", cause) + v.Aside(strings.Join(where, v.T("，", ", ")))
}

// assumedFile replaces the evidence files, which a trial does not need.
func assumedFile(name string) (tx.FileDigest, error) {
	sum := sha256.Sum256([]byte(name))
	return tx.FileDigest{Name: path.Base(name), Sha256: sum[:], Length: 1}, nil
}

func runTrial(v *core.Visit) {
	w := readWorkbook(v, everyMonth, assumedFile)
	if w == nil {
		return
	}
	record, err := w.Trial()
	if err != nil && !core.IsLedgerFailure(err) { // show a refused value beside its cell if that is the cause
		if checked, failed := w.CheckMonths(filer(v), w.FilledMonths(), v.Head.Day); failed == nil &&
			rejectRefused(v, checked) {
			return
		}
	}
	if domain.SheetFailed(v, err) {
		return
	}
	result := record.ByName()
	balance := page.Figure{Label: v.T("盈余", "Surplus"), Value: v.Show(result["surplus"]), Tone: page.Good}
	if surplus, _ := result["surplus"].(tx.Tonnes); surplus < 0 {
		balance = page.Figure{Label: v.T("缺口", "Short by"), Value: v.Show(-surplus), Tone: page.Bad}
	}
	v.Report = append(v.Report, page.Figures{
		{Label: v.T("数据年度", "Data year"), Value: v.Show(result["year"])},
		{Label: v.T("排放量", "Emissions"), Value: v.Show(result["emissions"])},
		{Label: v.T("预计配额", "Expected allowances"), Value: v.Show(result["allowances"])},
		balance,
	})
	v.Report = append(v.Report, sheetNotes(w.Notes())(v)...)
	months := v.Table(text("各月排放量", "Emissions by month"),
		text("设施与月份|排放量（吨）", "Facility and month|Emissions (t)"))
	for _, row := range result["months"].([]output.Record) {
		m := row.ByName()
		months.Row(monthName(v, m["facility"].(string), m["month"].(uint32)), m["emissions"])
	}
	broken := v.Table(text("触发的规则", "Rules broken"), text("位置|结果|规则", "Where|Result|Rule"))
	for _, row := range result["broken_rules"].([]output.Record) {
		r := row.ByName()
		rule := w.Edition().Rule(r["rule"].(string))
		says := page.Cell{Text: v.T(rule.GetChinese(), rule.GetEnglish()), Note: plainComparison(r["needs"].(string))}
		if says.Note != "" {
			says.Fold = v.T("计算式", "Formula")
		}
		broken.Row(trialPlace(v.T, r["facility"].(string), r["period"].(string), r["at"].(string)),
			severityTag(v, rule.GetSeverity()), says)
	}
	v.Report = append(v.Report, broken, months, page.Heading(v.T("再算一次", "Calculate again")))
}

// trialPlace names the place where a trial found a broken rule. For an annual rule, the path repeats the facility.
func trialPlace(in func(chinese, english string, values ...any) string, facility, period, path string) string {
	switch period {
	case "year":
		period = in("全年", "year")
	case "plan":
		period = in("质量控制方案", "plan")
	default:
		period = fmt.Sprintf(in("%s月", "month %s"), period)
	}
	if path == facility {
		path = ""
	}
	return strings.TrimSpace(facility + " " + period + " " + path)
}
