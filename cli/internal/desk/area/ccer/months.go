package ccer

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// Green certificates, which the certificate centre reports for each month of a project.

// monthsOf yields the months that a period touches, such as 2024-03.
func monthsOf(from, until tx.Day) iter.Seq[string] {
	return func(yield func(string) bool) {
		for month := from / 100; from.Valid() && month <= until/100; month++ {
			if n := int(month % 100); n >= 1 && n <= 12 && !yield(fmt.Sprintf("%04d-%02d", int(month/100), n)) {
				return
			}
		}
	}
}

func (c *projectView) statedMonths() map[string]tx.ReportCertificates {
	all := map[string]tx.ReportCertificates{}
	for _, m := range listMonths(c.Visit, ccerdata.ListCertificateMonthsRequest{Project: c.project.Number}) {
		all[m.Stated.Month] = m.Stated
	}
	return all
}

// missingMonths returns the months of a period whose green certificates are not reported.
func (c *projectView) missingMonths(from, until tx.Day) (missing []string) {
	if c.terms.GetCertificateInput() == "" {
		return nil
	}
	last, _ := tx.ParseDay(domain.Parameters(c.Visit)["ccer.certificates.until"])
	stated := c.statedMonths()
	for month := range monthsOf(from, min(until, cmp.Or(last, until))) {
		if _, ok := stated[month]; !ok {
			missing = append(missing, month)
		}
	}
	return missing
}

// awaitedMonths returns the months that are over, and for which one of the project's reports waits.
func (c *projectView) awaitedMonths() []string {
	reported := map[string]bool{}
	for _, p := range c.project.Periods {
		for month := range monthsOf(p.From, p.Until) {
			reported[month] = !strings.HasPrefix(c.Head.Day.String(), month)
		}
	}
	missing := c.missingMonths(c.project.Design.CreditingFrom, c.Head.Day)
	return slices.DeleteFunc(missing, func(month string) bool { return !reported[month] })
}

func (c *projectView) monthsLink() page.Link {
	return page.Link{Text: c.T("补报绿证数据", "Report the missing months"),
		Href: domain.CCERProjectLink(c.Visit, c.project.Number) + "/certificates", Primary: true}
}

// monthTasks returns a task for each of the first projects whose reports wait for the certificate centre.
func monthTasks(v *core.Visit) (tasks []page.Task) {
	const most = 50
	open, terms := map[tx.ProjectNumber]bool{}, termsFinder(v)
	for _, turn := range []tx.FileTurn{tx.RegistrysTurn, tx.OwnersTurn, tx.BodysTurn, tx.PublicsTurn} {
		for _, f := range listFiles(v, fileQuery{Turn: turn}) {
			open[f.Project] = open[f.Project] || f.Report != 0
		}
	}
	for _, p := range listProjects(v, "") {
		if !open[p.Number] || len(tasks) == most {
			continue
		}
		c := &projectView{Visit: v, project: p, terms: terms(&p)}
		if months := c.awaitedMonths(); len(months) > 0 {
			tasks = append(tasks, page.Task{Link: c.monthsLink(),
				Detail: v.T("%v：缺%v，减排量因此无法签发。", "%v: the issue waits for %v.",
					p.Design.Name, v.Count(len(months), "%v个月", "1 month", "%v months"))})
		}
	}
	return tasks
}

func showMissingMonths(v *core.Visit) *page.Page {
	c := requestedProject(v)
	p := &page.Page{Caption: c.project.Design.Name, Title: c.monthsLink().Text, Styles: []string{"project.css"},
		Lead: v.T("已售绿证的电量不再获得CCER。留空的月份暂不报送。",
			"Electricity sold as certificates earns no CCER. Months left empty are not sent.")}
	f := &page.Form{Buttons: v.ContinueButton()}
	label, unit := core.FieldLabel[tx.ReportCertificates], v.Show(megawattHours)
	for _, month := range c.awaitedMonths() {
		f.Above = append(f.Above, &page.ValueGroup{Legend: month, Fields: []page.Field{
			{Name: "Message-" + month, Label: label(v, "Message"), Control: page.Short},
			{Name: "SoldMwh-" + month, Label: label(v, "SoldMwh"), Control: page.Short, Unit: unit},
			{Name: "FrozenMwh-" + month, Label: label(v, "FrozenMwh"), Control: page.Short, Unit: unit, Optional: true},
		}})
	}
	p.Add(f)
	if len(f.Above) == 0 {
		p.Lead, p.Blocks = v.T("此项目没有待报送的月份。", "No month of this project is missing."), nil
	}
	return p
}

func submitMissingMonths(v *core.Visit) {
	c, used := requestedProject(v), map[string]bool{}
	var all []any
	for _, month := range c.awaitedMonths() {
		message, sold, frozen := "Message-"+month, "SoldMwh-"+month, "FrozenMwh-"+month
		if parse.Trim(v.In.Values.Get(message)+v.In.Values.Get(sold)+v.In.Values.Get(frozen)) == "" {
			continue
		}
		o := &tx.ReportCertificates{Project: c.project.Number, Month: month, Message: form.Get[string](v.In, message),
			SoldMwh: form.Get[int64](v.In, sold), FrozenMwh: form.Optional[int64](v.In, frozen)}
		if used[o.Message] {
			v.In.Fail(message, "每个月份须使用不同的报文编号。", "Each month needs a message number of its own.")
		}
		all, used[o.Message] = append(all, o), true
	}
	if len(all) == 0 {
		v.In.Fail("", "请至少填写一个月份。", "Fill in at least one month.")
	}
	signing.Propose(v, all...)
}

// showMonth builds the form that reports one month, or replaces its figures.
func showMonth(f *projectForm) {
	stated := f.statedMonths()
	var months []page.Option
	for month := range monthsOf(f.project.Design.CreditingFrom, min(f.project.Design.CreditingUntil, f.Head.Day-100)) {
		option := page.Option{Value: month, Label: month}
		if _, ok := stated[month]; ok {
			option.Label += f.T("（已报送，将被替换）", " (replaces what was reported)")
		}
		months = append(months, option)
	}
	slices.Reverse(months)
	f.offer("Month", months)
	if present, ok := stated[f.In.Values.Get("Month")]; ok {
		f.Field("SoldMwh").Value = fmt.Sprint(present.SoldMwh)
		f.Field("FrozenMwh").Value = fmt.Sprint(present.FrozenMwh)
		f.Field("CancelledMwh").Value = fmt.Sprint(present.CancelledMwh)
	}
}

func monthTable(v *core.Visit, title page.Text, in ccerdata.ListCertificateMonthsRequest) *page.Table {
	t := v.Table(title, text("月份|已售（兆瓦时）|已冻结（兆瓦时）|已注销（兆瓦时）|CCER签发日",
		"Month|Sold (MWh)|Frozen (MWh)|Cancelled (MWh)|CCER issued"))
	t.Empty = v.T("绿证数据报送后在此列出。", "A month appears here once its green certificates are reported.")
	for _, m := range listMonths(v, in) {
		name := page.Cell{Text: m.Stated.Month}
		if in.Project == 0 {
			name.Note = v.T("项目%v", "Project %v", m.Stated.Project)
		}
		if v.Is(tx.CertificateCentre) {
			name.Href = v.Action("ReportCertificates", "Project", m.Stated.Project, "Month", m.Stated.Month)
		}
		t.Row(name, m.Stated.SoldMwh, m.Stated.FrozenMwh, m.Stated.CancelledMwh, m.Credited)
	}
	return t
}
