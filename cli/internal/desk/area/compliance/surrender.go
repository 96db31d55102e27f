package compliance

import (
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/cover"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// currentObligation is the oldest that is still due, or else the newest.
func currentObligation(newestFirst []tx.Obligation) *tx.Obligation {
	for i := range slices.Backward(newestFirst) {
		if stillDue(&newestFirst[i]) > 0 {
			return &newestFirst[i]
		}
	}
	return &newestFirst[0]
}

// chosenObligation returns the own obligation that the address names, or the current one; nil if there is none.
func chosenObligation(v *core.Visit) (*tx.Obligation, []tx.Year) {
	return chooseObligation(v, domain.Obligations(v, &v.Self))
}

func chooseObligation(v *core.Visit, all []tx.Obligation) (chosen *tx.Obligation, years []tx.Year) {
	if len(all) == 0 {
		return nil, nil
	}
	wanted := v.ChosenYear(currentObligation(all).Year)
	for i := range all {
		years = append(years, all[i].Year)
		if all[i].Year == wanted {
			chosen = &all[i]
		}
	}
	return chosen, years
}

// chosenPosition is like chosenObligation.
func chosenPosition(v *core.Visit) (*position, []tx.Year) {
	all := domain.Obligations(v, &v.Self)
	o, years := chooseObligation(v, all)
	if o == nil {
		return nil, nil
	}
	return readOutlook(v, &v.Self, all).of(o.Year), years
}

func fulfilled(v *core.Visit, o *tx.Obligation) *page.Message {
	return &page.Message{Tone: page.Good,
		Title: v.T("%v年度已足额清缴。", "The obligation for %v is fulfilled.", o.Year), Links: []page.Link{
			{Text: v.T("查看并打印履约证明", "See and print the compliance certificate"),
				Href: v.Link("surrender/certificate", "year", o.Year)},
		}}
}

func showSurrender(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("配额清缴", "Surrender allowances")}
	at, years := chosenPosition(v)
	if at == nil {
		p.Add(page.Paragraph(v.T("省级主管部门尚未核定本单位的应清缴量。",
			"The province has not set an obligation for your company.")))
		return p
	}
	o := &at.Obligation
	v.AddYearTabs(p, "surrender", years, o.Year)
	p.Add(positionBlocks(v, at)...)
	p.Add(domain.CorrectionNotes(v, v.Self.Id, o.Year)...)
	switch {
	case o.Deducted > 0 && stillDue(o) == 0:
		p.Add(&page.Message{Tone: page.Bad, Title: v.T("未清缴的%v将从以后年度的配额中核减。",
			"The missing %v are deducted from a later allocation.", o.Deducted)})
	case stillDue(o) == 0:
		p.Add(fulfilled(v, o))
	case at.Tonnes+at.signing == 0:
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("已全部提交，等待省级主管部门审核。",
			"Everything is submitted, and waits for the province's decision.")})
	default:
		addSurrenderForm(v, p, at)
	}
	return p
}

func addSurrenderForm(v *core.Visit, p *page.Page, at *position) {
	if at.deadline != 0 && at.deadline < v.Head.Day {
		p.Add(&page.Message{Tone: page.Bad, Title: v.T("清缴期限（%v）已过。仍可清缴，但将记为逾期。",
			"The deadline was %v. You can still surrender, but it is recorded as late.", at.deadline)})
	}
	addWaysToCover(v, p, at)
	if at.Tonnes == 0 || !slices.ContainsFunc(at.vintages, func(h vintageHolding) bool { return domain.Available(&h.Holding) > 0 }) {
		return
	}
	f := &page.Form{Action: v.Link("surrender"), Buttons: v.ContinueButton(),
		Fields: []page.Field{{Name: "year", Control: page.Hidden, Value: fmt.Sprint(at.Year)}}}
	for _, held := range at.vintages {
		if h := &held.Holding; domain.Available(h) > 0 {
			field := form.Field[tx.Tonnes](v.Language, vintageField(h), h.Instrument)
			field.Value = tx.Grouped(int64(at.proposed(held.vintage)))
			field.Hint = v.T("登记持仓%v，交易持仓%v。", "You have %v in the registry holding and %v in the trading holding.",
				h.RegistryAvailable, h.TradingAvailable)
			f.Fields = append(f.Fields, field)
		}
	}
	p.Add(page.Heading(v.T("清缴方案", "What to surrender")), page.Paragraph(v.T(
		"以下方案先用较早年度的配额，您可以修改。交易持仓中的配额会自动转回。"+
			"经省级主管部门批准后，本单位不能自行撤回。",
		"This proposal uses the oldest vintages first, and you can change it. Allowances in the trading holding are moved for you. "+
			"Once the province approves, you cannot take a surrender back on your own.")), f)
}

// addWaysToCover lists how the company gets what it cannot surrender now.
func addWaysToCover(v *core.Visit, p *page.Page, at *position) {
	var a core.Agenda
	advise(v, &a, at, "")
	if tasks := slices.Concat(a.Todo, a.Waiting); len(tasks) > 0 {
		p.Add(&page.Tasks{Title: v.T("尚待落实的部分", "Still to cover"), Items: tasks})
	}
	var buttons page.Buttons
	if tonnes := at.From[cover.Credits]; tonnes > 0 {
		for _, h := range offsettable(v, v.Self.Id, domain.Parameters(v)) {
			buttons = append(buttons, page.Link{
				Text: v.T("用CCER抵销（%v，持有%v）", "Offset with CCER of %v (you hold %v)", h.Batch, h.Tonnes),
				Href: v.Action("Offset", "Batch", h.Batch, "Year", at.Year, "Tonnes", int64(min(h.Tonnes, tonnes)), "OrRest", "yes"),
			})
		}
	}
	if _, urgency := v.Due(at.deadline); urgency != "" && (at.awaited() > 0 || at.allocationUnknown && at.ToBuy() > 0) {
		if buy := buyLink(v, at, at.awaited()+at.ToBuy()); buy.Href != "" {
			buy.Text = v.T("如不能按期到账，改为买入", "Buy instead, if they cannot arrive in time")
			buttons = append(buttons, buy)
		}
	}
	if len(buttons) > 0 {
		p.Add(buttons)
	}
}

func vintageField(h *tx.Holding) string { return "vintage-" + h.Instrument }

func submitSurrender(v *core.Visit) {
	at, _ := chosenPosition(v)
	if at == nil {
		v.NotFound()
		return
	}
	var surrenders []any
	for _, h := range at.vintages {
		if tonnes := form.Optional[tx.Tonnes](v.In, vintageField(&h.Holding)); tonnes != 0 {
			surrenders = append(surrenders, &tx.Surrender{Instrument: h.Instrument, Tonnes: tonnes, Year: at.Year})
		}
	}
	if len(surrenders) == 0 && !v.In.Failed() {
		v.In.Fail("", "请至少填写一个品种的数量。", "Enter a quantity for at least one vintage.")
	}
	signing.Propose(v, surrenders...)
}
