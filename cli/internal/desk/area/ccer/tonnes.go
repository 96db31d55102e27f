package ccer

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

func totalTonnes(years []tx.ComputedYear) (sum tx.Tonnes) {
	for _, y := range years {
		sum += min(y.Tonnes, math.MaxInt64-sum)
	}
	return sum
}

// draftEffects shows every signer the tonnes of the reports that a draft publishes or endorses.
func draftEffects(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	if d.State != draft.Unsigned && d.State != draft.Circulating || d.Refusal != nil {
		return nil
	}
	operations := signing.Effective(d)
	for _, op := range operations[:min(len(operations), signing.MostForecast)] {
		switch form.Content(&op).(type) {
		case *tx.PublishReport, *tx.AttestFile, *tx.ApplyFile, *tx.ReviewFile:
			var effect []page.Block
			if !v.Attempt(func() { effect = effectOf(v, &op, d.Preview) }) {
				effect = uncomputed(v, v.T("未能读取账本，请刷新本页。", "The ledger could not be read. Reload this page."))
			}
			blocks = append(blocks, effect...)
		}
	}
	return blocks
}

func uncomputed(v *core.Visit, cause string) []page.Block {
	return []page.Block{&page.Message{Tone: page.Waiting,
		Title: v.T("未能计算减排量", "The tonnes could not be computed"), Lines: []string{cause}}}
}

// effectOf shows the file that an operation is about. The tonnes of new values are those of the preview.
func effectOf(v *core.Visit, op *tx.Operation, answer *preview.PreviewResponse) []page.Block {
	c := loadProject(v, projectOf(op)).open(reportOf(op))
	switch o := op.GetPublishReport(); {
	case c.file.Project == 0:
		return nil
	case o != nil:
		c.file = tx.ProjectFile{From: o.From, Until: o.Until}
	case c.file.Report == 0:
		return append(c.changedFacts(op.GetAttestFile().GetFacts()),
			&page.Fold{Label: v.T("已公示的项目信息", "The published design"), Blocks: []page.Block{c.designFacts()}})
	case len(op.GetAttestFile().GetYears()) == 0:
		return c.computation()
	}
	var years []tx.ComputedYear
	for _, y := range domain.Written[tx.ComputedYear](v, answer) {
		years = append(years, *y.After)
	}
	if years == nil {
		return uncomputed(v, v.T("账本未提供这些数值的预览。", "The ledger gave no preview of these values."))
	}
	return c.result(years, c.years)
}

// changedFacts compares the facts of an opinion with the published ones, which they replace.
func (c *projectView) changedFacts(facts []tx.MonitoredValue) (blocks []page.Block) {
	t := c.Table(text("审定机构修改的数值", "Values that the body changes"),
		text("参数|原值|新值|单位", "Input|Old|New|Unit"))
	before, after := formValues(c.project.Design.Facts, nil), formValues(facts, nil)
	for _, in := range ccervalues.DesignInputs(c.terms) {
		if name := factPrefix + in.Name; len(facts) > 0 && before[name] != after[name] {
			old, changed := c.shownValue(before[name]), c.shownValue(after[name])
			t.Row(c.inputLabel(&in), page.Decimal(old), page.Decimal(changed), c.inputUnit(&in))
			blocks = []page.Block{t}
		}
	}
	return blocks
}

// computation shows the ledger's computation of the report.
func (c *projectView) computation() []page.Block {
	if len(c.years) == 0 {
		return uncomputed(c.Visit, c.T("现有电网因子或项目信息与本报告的数据不符。",
			"The report's values do not fit the present grid factors or design."))
	}
	return c.result(c.years, nil)
}

// result shows the tonnes of the file's years, how they are computed, and what holds them up. before may be nil.
func (c *projectView) result(years, before []tx.ComputedYear) []page.Block {
	total := totalTonnes(years)
	figures := page.Figures{{Label: c.T("核算减排量", "Computed reduction"),
		Value: c.Show(total), Note: c.T("%v至%v", "%v to %v", c.file.From, c.file.Until)}}
	if len(c.terms.Steps) == 0 {
		figures[0].Label = c.T("填报减排量", "Stated reduction")
	}
	if before != nil {
		figures = append(figures,
			page.Figure{Label: c.T("按公示数值", "With the published values"), Value: c.Show(totalTonnes(before))},
			page.Figure{Label: c.T("差额", "Difference"), Value: c.Show(total - totalTonnes(before))})
	}
	notes := &page.Message{}
	obstacles := &page.Message{Tone: page.Waiting, Title: c.T("签发前须处理的事项", "To resolve before the issue")}
	working := &page.Fold{Label: c.T("监测数据和计算过程", "Values and computation")}
	for _, y := range years {
		if parts := c.deductions(&y); len(parts) > 0 || len(years) > 1 {
			parts = slices.Insert(parts, 0, c.T("%v年：%v", "%v: %v", y.Year, y.Tonnes))
			notes.Lines = append(notes.Lines, strings.Join(parts, c.T("；", "; ")))
		}
		for _, obstacle := range obstaclesOf(c.Visit, c.terms, &y) {
			obstacles.Lines = append(obstacles.Lines, c.T("%v年：%v", "%v: %v", y.Year, obstacle))
		}
		working.Blocks = append(working.Blocks, c.working(&y))
	}
	blocks := []page.Block{figures}
	if len(notes.Lines) > 0 {
		blocks = append(blocks, notes)
	}
	if missing := c.missingMonths(c.file.From, c.file.Until); len(missing) > 0 {
		obstacles.Lines = append(obstacles.Lines,
			c.T("绿证核发机构尚有%v未报送（最早为%v）。已售绿证的电量将在签发时扣除。",
				"The certificate centre has yet to report %v, from %v. "+
					"Electricity sold as green certificates is subtracted at the issue.",
				c.Count(len(missing), "%v个月", "1 month", "%v months"), missing[0]))
	}
	if len(obstacles.Lines) > 0 && c.file.Closed == 0 {
		blocks = append(blocks, obstacles)
	}
	return append(blocks, working)
}

func (c *projectView) deductions(y *tx.ComputedYear) (all []string) {
	add := func(applies bool, zh, en string, value any) {
		if applies {
			all = append(all, c.T(zh, en, value))
		}
	}
	add(y.SoldMwh > 0, "已扣除作为绿证出售的%v兆瓦时", "without %v MWh sold as green certificates", y.SoldMwh)
	add(y.Uncredited > 0, "已扣除不可计入时段的%v", "without %v for days that earn nothing", y.Uncredited)
	add(y.LossOffset > 0, "已弥补损失%v", "%v of losses made up", y.LossOffset)
	add(y.LossLeft > 0, "尚有损失%v待弥补", "%v of losses carried forward", y.LossLeft)
	add(y.ZeroBecause != "", "因未通过检查而不计减排量（%v）", "a failed check leaves nothing (%v)", c.condition(y.ZeroBecause))
	return all
}

var arithmetic = strings.NewReplacer("*", "×", " - ", " − ")

func (c *projectView) working(y *tx.ComputedYear) *page.Table {
	t := page.NewTable(c.T("%v年", "%v", y.Year), c.T("参数|数值|单位|来源或算式", "Input|Value|Unit|Source or working"))
	t.Whole = true
	for _, in := range y.Inputs {
		label := ccervalues.InputLabel(c.Language, in.Name)
		if in.Name == c.terms.CertificateInput && y.SoldMwh > 0 {
			label += c.T("（扣除绿证后）", ", less certificates")
		}
		if in.Source != tx.OptionalInput || in.Value != "0" {
			t.Row(label, page.Decimal(c.shownValue(in.Value)), c.unitOf(in.Name), c.Label(in.Source))
		}
	}
	for _, s := range y.Steps {
		t.Row(ccervalues.StepLabel(c.Language, s.Name), page.Decimal(c.shownValue(s.Value)), ccervalues.InputUnit(c.Language, s.Unit),
			arithmetic.Replace(c.T(signed.InChinese(s.Working), s.Working)))
	}
	t.Total(c.T("减排量", "Reduction"), y.Tonnes, c.T("吨", "t"), c.T("按年向下取整", "Rounded down for each year"))
	return t
}

func (c *projectView) shownValue(value string) string {
	return emissionname.Grouped(ccervalues.FactWord(c.Language, ccerview.Number(value)))
}

func checkText(v *core.Visit, c *tx.MethodologyCheck) string {
	return cmp.Or(v.T(signed.InChinese(c.ChineseText), c.Text), c.Text, c.Name)
}

// obstaclesOf lists what prevents a year's issue. Unlike ccerview.Obstacles, it keeps identifiers out of Chinese text.
// terms may be nil unless the year has an impossible value.
func obstaclesOf(v *core.Visit, terms *tx.PublishMethodology, y *tx.ComputedYear) (all []string) {
	if y.Impossible != "" {
		all = append(all, impossibleText(v, terms, y.Impossible))
	}
	for _, size := range y.MissingSizes {
		all = append(all, v.T("须更正项目信息，补填%v", "The design must be corrected to state: %v",
			ccervalues.InputLabel(v.Language, size)))
	}
	for _, f := range y.Findings {
		all = append(all, v.T("疑点：", "Finding "+f.Name+": ")+checkText(v, &f))
	}
	return all
}

var outOfRange = regexp.MustCompile(`^(?:\w+\.)?(\w+) is (\S+), outside (\S+) to (\S+) ?(.*)`)

// impossibleText translates the ledger's reason for refusing a value.
func impossibleText(v *core.Visit, terms *tx.PublishMethodology, cause string) string {
	if m := outOfRange.FindStringSubmatch(cause); m != nil {
		return strings.TrimSpace(v.T("%v为%v，超出%v至%v%v的范围", "%v is %v, outside %v to %v %v",
			ccervalues.InputLabel(v.Language, m[1]), m[2], m[3], m[4], ccervalues.InputUnit(v.Language, m[5])))
	}
	name, _, _ := strings.Cut(cause, ":")
	check := core.Find(terms.GetLimits().GetChecks(), func(c tx.MethodologyCheck) bool { return c.Name == name })
	return cmp.Or(checkText(v, &check), cause)
}

// condition describes the methodology's condition or limit with the given name.
func (c *projectView) condition(name string) string {
	switch found := core.Find(c.terms.Conditions, func(m tx.MethodologyCondition) bool { return m.Name == name }); {
	case found.Holds != "":
		return signed.Condition(c.Language, found.Holds, c.unitOf)
	case found.Text != "":
		return c.T("符合方法学文本规定的条件，由审定机构确认", term.Capitalize(found.Text))
	}
	return impossibleText(c.Visit, c.terms, name)
}

var slipCode = regexp.MustCompile(`^[A-Z_]+（(\d+年)）`)

// translateSlip takes the identifiers of checks and inputs out of a Chinese warning about operations on projects.
func translateSlip(operations []tx.Operation, warning string) string {
	for _, op := range operations {
		if op.GetPublishProject() == nil && projectOf(&op) == 0 {
			return warning
		}
	}
	return signed.InChinese(slipCode.ReplaceAllString(warning, "$1"))
}
