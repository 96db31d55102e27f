package ccer

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// selectTerms selects the methodology that the address names for a new design, if it is in force.
func (f *projectForm) selectTerms() {
	f.project, f.terms = tx.Project{}, nil
	for _, m := range domain.CCERMethodologies(f.Visit, f.Head.Day) {
		if m.Terms.Code == f.In.Values.Get("Methodology") &&
			m.Terms.Version == cmp.Or(f.In.Values.Get("Version"), m.Terms.Version) {
			f.terms = &m.Terms
		}
	}
}

// bodyOptions lists the bodies approved for the methodology's field, except banned ones and the project's validator.
func (c *projectView) bodyOptions() []page.Option {
	approvals, banned := listApprovals(c.Visit), map[string]bool{}
	c.Attempt(func() {
		for _, b := range domain.BodyBans(c.Visit) {
			banned[b.Ban.Body] = b.Until == 0 || c.Head.Day < b.Until
		}
	})
	return slices.DeleteFunc(domain.AccountOptions(c.Visit, tx.VerificationBody), func(o page.Option) bool {
		barred, byCode := banned[c.Account(o.Value).CreditCode] // a record under the code is the newer one
		barred = barred || !byCode && banned[o.Value]
		return barred || o.Value == c.project.Design.Body || !slices.ContainsFunc(approvals, func(a tx.BodyApproval) bool {
			return a.Body == o.Value && a.Field == c.terms.GetField() && a.Withdrawn == 0
		})
	})
}

// offerBodies makes the field Body a list.
func (f *projectForm) offerBodies() {
	bodies := f.bodyOptions()
	f.offer("Body", bodies)
	if len(bodies) == 0 {
		f.Page.Add(&page.Message{Tone: page.Waiting,
			Title: f.T("此领域暂无可选的审定与核查机构，须先经市场监管部门批准。",
				"No body can be chosen in this field yet. The market regulator must approve one first.")})
	}
}

func showDesign(f *projectForm) {
	f.selectTerms()
	if f.terms == nil {
		f.Inputs, f.Page.Lead = nil, f.T("请先选择项目适用的方法学。公示后不能更换。",
			"First choose the project's methodology. It cannot change later.")
		f.Page.Add(methodologyTable(f.Visit, f.Head.Day))
		return
	}
	f.Page.Caption = core.JoinNames(domain.CCERMethodologyName(f.Visit, f.terms), f.terms.Code+" "+f.terms.Version)
	f.Page.Lead = f.T("所填内容和文件都将公开。减排量在项目登记后按监测数据计算。",
		"All that you enter becomes public. Tonnes are computed from monitored values once the project is registered.")
	f.Inputs.Back = page.Link{Text: f.T("另选方法学", "Choose another methodology"), Href: f.Action("PublishProject")}
	conditions := &page.Message{Title: f.T("适用条件", "Conditions")}
	for _, c := range f.terms.Conditions {
		conditions.Lines = core.AppendNew(conditions.Lines, f.condition(c.Name))
	}
	if len(conditions.Lines) > 0 {
		f.Page.Add(conditions)
	}
	f.Fix("Methodology", f.terms.Code)
	f.Fix("Version", f.terms.Version)
	f.adaptDesign()
	f.offerBodies()
	f.addFacts(f.T("请填写能证明项目符合适用条件的参数。在此填写的，以后各期报告无须再填。",
		"Enter what shows that the project meets the conditions. Reports need not repeat it."))
}

// adaptDesign adapts the fields that a new design and its correction share.
func (f *projectForm) adaptDesign() {
	f.offer("Region", domain.AccountOptions(f.Visit, tx.RegionDepartment))
	f.offer("Grid", gridOptions(f.Visit))
	if !slices.ContainsFunc(f.terms.Inputs, func(in tx.MethodologyInput) bool { return in.Source == tx.GridInput }) {
		f.Omit("Grid")
	}
	f.Field("Grid").Optional = false
	f.Field("CreditingUntil").Hint = f.T("计入期：%v。", "Crediting period: %v.", creditingText(f.Visit, f.terms))
}

func creditingText(v *core.Visit, m *tx.PublishMethodology) string {
	switch {
	case m.LeastYears > 0 && m.MostYears > 0:
		return v.T("%v至%v年", "%v to %v years", m.LeastYears, m.MostYears)
	case m.MostYears > 0:
		return v.T("最长%v年", "at most %v years", m.MostYears)
	case m.LeastYears > 0:
		return v.T("至少%v年", "at least %v years", m.LeastYears)
	}
	return v.T("见方法学文本", "see the methodology's text")
}

func readDesign(f *projectForm) any {
	o := readGenerated(f).(*tx.PublishProject)
	f.selectTerms()
	if f.terms != nil && len(o.Facts) == 0 {
		o.Facts, _ = f.readFacts()
	}
	return o
}

// readPeriod makes the entered period that of the file, and reports whether the project can have a report for it.
func (f *projectForm) readPeriod() bool {
	from, until, d := form.Get[tx.Day](f.In, "From"), form.Get[tx.Day](f.In, "Until"), &f.project.Design
	other := core.Find(f.project.Periods, func(p tx.ProjectPeriod) bool { return from <= p.Until && p.From <= until })
	switch {
	case from == 0 || until == 0:
	case from < d.CreditingFrom:
		f.In.Fail("From", "不能早于计入期首日%v。", "Crediting begins only on %v.", d.CreditingFrom)
	case until > d.CreditingUntil:
		f.In.Fail("Until", "不能晚于计入期末日%v。", "Crediting ends on %v.", d.CreditingUntil)
	case until < from || until >= f.Head.Day:
		f.In.Fail("Until", "末日不能早于首日，且须在今天之前。",
			"It must not be before the first day, and must be before today.")
	case other.Report != 0:
		f.In.Fail("From", "与第%v期（%v至%v）重叠，请另选时段。",
			"Report %v covers %v to %v. Choose other days.", other.Report, other.From, other.Until)
	default:
		f.file, f.years = tx.ProjectFile{Project: f.project.Number, From: from, Until: until}, nil
		return true
	}
	return false
}

// proposePeriod fills in the first days without a report, up to the end of their year.
func (f *projectForm) proposePeriod() {
	from, until := f.project.Design.CreditingFrom, f.project.Design.CreditingUntil
	if after, err := tx.ParseDay(domain.Parameters(f.Visit)["ccer.produced.after"]); err == nil {
		from = max(from, after.Next())
	}
	byDay := func(a, b tx.ProjectPeriod) int { return cmp.Compare(a.From, b.From) }
	for _, p := range slices.SortedFunc(slices.Values(f.project.Periods), byDay) {
		if p.From <= from {
			from = max(from, p.Until.Next())
		} else {
			until = min(until, (p.From.Start() - 1).Day())
		}
	}
	until = min(until, tx.Day(from.Year())*1_00_00+12_31, (f.Head.Day.Start() - 1).Day())
	if from <= until {
		f.Field("From").Value, f.Field("Until").Value = from.String(), until.String()
	}
}

func showReport(f *projectForm) {
	if !f.In.Values.Has("From") || !f.readPeriod() {
		f.proposePeriod()
		f.Page.Lead = f.T("请先确定核算期，可以跨年。项目的计入期为%v至%v。",
			"First choose the period, which may span years. Crediting runs from %v to %v.",
			f.project.Design.CreditingFrom, f.project.Design.CreditingUntil)
		f.Inputs.Search, f.Inputs.Fields = true, []page.Field{*f.Field("Project"), *f.Field("From"), *f.Field("Until")}
		return
	}
	f.Page.Lead = f.T("核算期：%v至%v。所填内容和文件都将公开。",
		"Period: %v to %v. All that you enter becomes public.", f.file.From, f.file.Until)
	f.Inputs.Back = page.Link{Text: f.T("另选核算期", "Choose another period"),
		Href: f.Action("PublishReport", "Project", f.project.Number)}
	f.Fix("From", f.file.From)
	f.Fix("Until", f.file.Until)
	if f.Head.ProtocolVersion < 3 {
		f.Omit("Series")
	}
	f.offerBodies()
	f.addYears(f.T("请按年填写核算期内的合计数。数值后可写其他单位，工作台会换算。",
		"Enter each year's totals within the period. If you type another unit after a value, it is converted."))
}

func readReport(f *projectForm) any {
	f.Omit("Years")
	o := readGenerated(f).(*tx.PublishReport)
	if f.readPeriod() {
		o.Years = f.readYears()
	}
	return o
}
