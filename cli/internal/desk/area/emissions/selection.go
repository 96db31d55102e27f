package emissions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// selectableSteps are those that a province takes for many companies at once.
var selectableSteps = []domain.YearStep{
	{ID: "enrolment", Name: text("列入名录", "Enrol companies"), Operation: "SetEnrolment"},
	domain.StepOf("commission"), domain.StepOf("confirmation"),
}

// selection is the form on which a province ticks the companies for a step.
type selection struct {
	*core.Form
	step domain.YearStep
	year tx.Year
	// open can be ticked. begun counts the companies that are left out because they are in an open request.
	open  []tx.EmissionProgress
	begun int
}

// readSelection returns nil if the address names no step that the desk can take.
func readSelection(v *core.Visit) *selection {
	step := core.Find(selectableSteps, func(s domain.YearStep) bool { return s.ID == v.Request.PathValue("step") })
	if !v.MayAsk(step.Operation) {
		return nil
	}
	s := &selection{Form: core.NewForm(v, rule.Named[step.Operation]), step: step}
	s.Omit("Entity", "Year", "Tonnes", "Ended")
	s.year, _ = chosenDataYear(v)
	begun := map[string]bool{}
	for _, op := range signing.InFlight(v) {
		if op.Name() == step.Operation && signed.Get[tx.Year](form.Message(&op), "Year") == s.year {
			begun[signed.Get[string](form.Message(&op), "Entity")] = true
		}
	}
	s.begun = len(begun)
	s.open = slices.DeleteFunc(s.candidates(), func(p tx.EmissionProgress) bool { return begun[p.Enrolment.Entity] })
	return s
}

// candidates lists the companies that lack the step. A body can be commissioned before the report is filed.
func (s *selection) candidates() (all []tx.EmissionProgress) {
	enrolled := map[string]bool{}
	for _, p := range domain.EmissionProgress(s.Visit, s.year) {
		enrolled[p.Enrolment.Entity] = true // restoring an ended enrolment is a correction, which has the single form
		if p.Next == s.step.ID || s.step.ID == "commission" && p.Enrolment.Body == "" && !p.Enrolment.Ended {
			all = append(all, p)
		}
	}
	for _, p := range s.Generated.Choices.Parties {
		if s.step.ID == "enrolment" && p.Role == tx.KeyEmittingEntity && p.Region == s.Self.Id && !enrolled[p.Id] {
			all = append(all, tx.EmissionProgress{Enrolment: tx.Enrolment{Entity: p.Id}})
		}
	}
	return all
}

// key is the value of a company's checkbox. It includes the tonnes to confirm, so a tick never applies to a newer result.
func (s *selection) key(p *tx.EmissionProgress) string {
	if s.step.ID == "confirmation" {
		return fmt.Sprintf("%s/%d", p.Enrolment.Entity, p.Verified)
	}
	return p.Enrolment.Entity
}

func showSelection(v *core.Visit) *page.Page {
	s := readSelection(v)
	if s == nil {
		return v.NotFound()
	}
	p := &page.Page{Caption: v.T("%v年度排放数据", "Emissions of %v", s.year), Title: v.Show(s.step.Name)}
	v.AddYearTabs(p, v.Path(), enrolmentYears(v), s.year)
	p.Add(page.Buttons{core.SheetLink(v, s.step.Operation, "year", s.year),
		{Text: v.T("单独办理或更正", "Enter or correct one company"), Href: v.Action(s.step.Operation, "Year", s.year)}})
	if signing.Requests(v, signing.Briefly).Failure != nil {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("无法读取待签业务，下列单位可能已在办理中。",
			"The inbox cannot be read, so a colleague may have entered some of these companies already.")})
	}
	if s.begun > 0 {
		p.Add(&page.Message{Links: []page.Link{{Href: v.Link("review"),
			Text: v.T("另有%v家单位正在办理，未在此列出", "Left out because they are in an open request: %v", s.begun)}}})
	}
	if len(s.open) == 0 {
		p.Add(page.Paragraph(v.T("本年度没有等待此环节的单位。", "No company waits for this step in this year.")))
		return p
	}
	p.Lead = v.T("先勾选单位，再在列表下方填写文号等内容。",
		"Tick the companies, then enter the document number below the list. ") +
		v.Catalog.Action(s.step.Operation).Fields["Entity"].Hint.In(v.Language)
	s.Generate()
	s.Field("Reason").Folded = true
	s.Inputs.Table = s.table()
	p.Add(s.Inputs)
	return p
}

func (s *selection) table() *page.Table {
	t := s.Table(text("请勾选单位", "Select the companies"),
		text("单位|报告排放量（吨）|核查排放量（吨）|增减（吨）|核查机构",
			"Company|Reported (t)|Verified (t)|Change (t)|Verification body"))
	columns := map[string]int{"enrolment": 1, "commission": 2}[s.step.ID]
	t.Name, t.Columns = "companies", t.Columns[:cmp.Or(columns, len(t.Columns))]
	for _, p := range s.open {
		company := p.Enrolment.Entity
		reported, verified := resultCells(&p)
		row := []any{page.Cell{Text: s.Name(company), Account: company, Pick: s.key(&p)}, reported, verified,
			changeCell(s.Visit, p.Verified-p.Reported),
			page.Link{Text: s.Name(p.Enrolment.Body), Href: yearLink(s.Visit, company, s.year)}}
		t.Row(row[:len(t.Columns)]...)
	}
	return t
}

func changeCell(v *core.Visit, change tx.Tonnes) page.Cell {
	return page.Decimal(strings.TrimRight(signing.WithSign(v, change), "吨\u00a0t")) // the heading has the unit
}

func submitSelection(v *core.Visit) {
	s := readSelection(v)
	if s == nil {
		return
	}
	s.failOutdated()
	shared, picked := s.Generated.Read(v.In), domain.Picked(v, s.open, s.key)
	if v.In.Failed() {
		return
	}
	var messages []any
	for _, p := range picked {
		switch o := form.Content(&shared).(type) {
		case *tx.SetEnrolment:
			o.Entity, o.Year = p.Enrolment.Entity, s.year
			messages = append(messages, new(*o))
		case *tx.CommissionBody:
			o.Entity, o.Year = p.Enrolment.Entity, s.year
			messages = append(messages, new(*o))
		case *tx.ConfirmVerification:
			o.Entity, o.Year, o.Tonnes = p.Enrolment.Entity, s.year, p.Verified
			messages = append(messages, new(*o))
		}
	}
	refused := map[tx.Reason][]string{}
	for i, no := range domain.Refusals(v, form.WrapAll(messages)) {
		refused[no.Reason] = append(refused[no.Reason], v.Name(picked[i].Enrolment.Entity))
	}
	for reason, names := range refused {
		v.In.Fail(reason.String(), "账本会拒绝%v：%v。请取消勾选，或先消除原因。",
			"The ledger would refuse %v: %v. Clear their ticks, or remove the cause.", strings.Join(names, v.T("、", ", ")), v.Term(reason))
	}
	signing.Propose(v, messages...)
}

// failOutdated names the ticked companies that are no longer offered as the person saw them.
func (s *selection) failOutdated() {
	offered := map[string]bool{}
	for i := range s.open {
		offered[s.key(&s.open[i])] = true
	}
	var names []string
	for _, key := range s.In.Values["pick"] {
		if company, _, _ := strings.Cut(key, "/"); !offered[key] {
			names = append(names, s.Name(company))
		}
	}
	if names != nil {
		s.In.Fail("", "以下单位的数据已变动或已有人办理，已取消勾选：%v。",
			"These have changed or been dealt with meanwhile, and are no longer selected: %v.", strings.Join(names, s.T("、", ", ")))
	}
}

// resultEffects shows the verifications of a draft in full. For many confirmations it lists only the results that are
// not simply the company's report, which takes one query in place of several for each company.
func resultEffects(v *core.Visit, d *draft.Draft) []page.Block {
	const mostInFull = 3
	operations := signing.Effective(d)
	if len(operations) <= mostInFull {
		return verificationEffects(v, d)
	}
	year := operations[0].GetConfirmVerification().GetYear()
	if year == 0 || slices.ContainsFunc(operations, func(op tx.Operation) bool { return op.GetConfirmVerification().GetYear() != year }) {
		return verificationEffects(v, d)
	}
	reported, corrections := map[string]tx.Tonnes{}, map[string]int{}
	for _, p := range domain.EmissionProgress(v, year) {
		reported[p.Enrolment.Entity] = p.Reported
	}
	for _, c := range domain.Written[tx.VerificationReport](v, d.Preview) {
		corrections[c.After.Entity] = len(c.After.Corrections)
	}
	t := v.Table(text("经更正或与报告不一致的核查结果", "Results to look at: corrected, or different from the report"),
		text("单位|报告排放量（吨）|核查排放量（吨）|增减（吨）", "Company|Reported (t)|Verified (t)|Change (t)"))
	t.Empty = v.T("各单位的核查排放量均与报告一致。", "Every result equals the company's report.")
	for _, op := range operations {
		o := op.GetConfirmVerification()
		if before := reported[o.Entity]; before != o.Tonnes || corrections[o.Entity] > 0 {
			t.Row(page.Link{Text: v.Name(o.Entity), Href: yearLink(v, o.Entity, year)}, before, o.Tonnes, changeCell(v, o.Tonnes-before))
		}
	}
	if len(t.Rows) == 0 || !d.Signable() {
		return []page.Block{t}
	}
	return []page.Block{t, &page.Message{Tone: page.Waiting,
		Title: v.T("核查作了更正的单位：%v家", "Results changed in verification: %v", len(t.Rows)),
		Lines: []string{v.T("请打开下表中的单位，查看更正的数值及其触发的规则。",
			"Open each in the table below, for the corrected values and any rules that they break.")}}}
}
