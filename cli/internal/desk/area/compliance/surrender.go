package compliance

import (
	"errors"
	"fmt"
	"net/url"
	"slices"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/cover"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// currentObligation returns the oldest obligation that is still due, or else the newest.
func currentObligation(newestFirst []tx.Obligation) *tx.Obligation {
	for i := range slices.Backward(newestFirst) {
		if stillDue(&newestFirst[i]) > 0 {
			return &newestFirst[i]
		}
	}
	return &newestFirst[0]
}

// chosenObligation returns the obligation that the address names, by default the current one. It is nil if there is none.
func chosenObligation(v *core.Visit, all []tx.Obligation) *tx.Obligation {
	for i := range all {
		if all[i].Year == v.ChosenYear(currentObligation(all).Year) {
			return &all[i]
		}
	}
	return nil
}

// chosenPosition returns the position of the chosen obligation, or nil, and the years that have an obligation.
func chosenPosition(v *core.Visit) (chosen *position, years []tx.Year) {
	all := listObligations(v, &v.Self)
	for _, o := range all {
		years = append(years, o.Year)
	}
	if o := chosenObligation(v, all); o != nil {
		chosen = readOutlook(v, &v.Self, all).of(o.Year)
	}
	return chosen, years
}

func fulfilledMessage(v *core.Visit, o *tx.Obligation) *page.Message {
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
	p.Add(correctionNotes(v, v.Self.Id, o.Year)...)
	switch {
	case o.Deducted > 0 && stillDue(o) == 0:
		p.Add(&page.Message{Tone: page.Bad, Title: v.T("未清缴的%v将从以后年度的配额中核减。",
			"The missing %v are deducted from a later allocation.", o.Deducted)})
	case stillDue(o) == 0:
		p.Add(fulfilledMessage(v, o))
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
	available := func(h vintageHolding) bool { return domain.Available(&h.Holding) > 0 }
	if at.Tonnes == 0 || !slices.ContainsFunc(at.vintages, available) {
		return
	}
	f := &page.Form{Action: v.Link("surrender"), Buttons: v.ContinueButton(),
		Fields: []page.Field{{Name: "year", Control: page.Hidden, Value: fmt.Sprint(at.Year)}}}
	for _, h := range at.vintages {
		if available(h) {
			field := form.Field[tx.Tonnes](v.Language, vintageField(h), h.Instrument)
			field.Value = tx.Grouped(int64(at.proposed(h.vintage)))
			field.Hint = v.T("登记持仓%v，交易持仓%v。", "You have %v in the registry holding and %v in the trading holding.",
				h.RegistryAvailable, h.TradingAvailable)
			f.Fields = append(f.Fields, field)
		}
	}
	p.Add(page.Heading(v.T("清缴方案", "What to surrender")), page.Paragraph(v.T(
		"以下方案先用较早年度的配额，您可以修改。交易持仓中的配额会自动转回。"+
			"经省级主管部门批准后，本单位不能自行撤回。",
		"This proposal uses the oldest vintages first, and you can change it. "+
			"Allowances in the trading holding are moved for you. "+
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
	p.Add(buttons)
}

func vintageField(h vintageHolding) string { return "vintage-" + h.Instrument }

func submitSurrender(v *core.Visit) {
	at, _ := chosenPosition(v)
	if at == nil {
		v.NotFound()
		return
	}
	var surrenders []any
	for _, h := range at.vintages {
		if tonnes := form.Optional[tx.Tonnes](v.In, vintageField(h)); tonnes != 0 {
			surrenders = append(surrenders, &tx.Surrender{Instrument: h.Instrument, Tonnes: tonnes, Year: at.Year})
		}
	}
	if len(surrenders) == 0 && !v.In.Failed() {
		v.In.Fail("", "请至少填写一个品种的数量。", "Enter a quantity for at least one vintage.")
	}
	signing.Propose(v, surrenders...)
}

// showCertificate states that a year's obligation is fulfilled, and names the decisions that prove it.
func showCertificate(v *core.Visit) *page.Page {
	o := chosenObligation(v, listObligations(v, &v.Self))
	if o == nil {
		return v.NotFound()
	}
	p := &page.Page{Caption: v.T("全国碳排放权交易市场", "National carbon emission trading market"),
		Title: v.T("%v年度履约证明", "Compliance certificate for %v", o.Year)}
	if domain.Covered(o) < o.Due {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("足额清缴并经批准后才能出具证明。目前已清缴%v，应清缴%v。",
			"There is no certificate until the obligation is fulfilled. So far %v of %v are approved.", domain.Covered(o), o.Due)})
		return p
	}
	p.Add(&page.Confirmation{Title: v.Label(o.State),
		Text: v.T("%v年度：应清缴%[3]v，已清缴%[2]v。", "%v: %v of %v.", o.Year, domain.Covered(o), o.Due)},
		page.Facts{
			{Label: v.T("单位名称", "Company"), Value: v.Self.Name},
			{Label: v.T("统一社会信用代码", "Unified social credit code"), Value: v.Self.USCC},
			{Label: v.T("省级主管部门", "Province"), Value: v.Name(o.Region)},
			{Label: v.T("其中", "Of which"), Value: v.T("配额%v，CCER抵销%v", "%v in allowances, %v in CCER", o.Surrendered, o.Offset)},
			{Label: v.T("完成日期", "Completed on"), Value: v.Show(o.Completed)},
		})
	decisions, issued := provenDecisions(v, p, o)
	var corrections []tx.CorrectionRecord
	for _, r := range domain.CorrectionRecords(v, v.Self.Id, "") {
		if r.Year == o.Year {
			issued = max(issued, r.Day)
		}
		if r.Year == o.Year && slices.Contains([]string{"emissions", "surrender", "offset"}, r.Kind) {
			corrections = append(corrections, r)
		}
	}
	if len(decisions.Rows) > 0 {
		p.Add(decisions)
	}
	if corrections != nil {
		p.Add(domain.CorrectionsTable(v, text("合计已计入以下更正", "The totals include these corrections"), corrections))
	}
	p.Add(domain.SiteCode(v, "companies/"+url.PathEscape(v.Self.Id))...)
	p.Add(page.Paragraph(v.T("本页是账本记录的摘要，本身没有签名。"+
		"请连同各项凭证一并保存：任何人都可以在公众网站的“核验”页面核验凭证。",
		"This page summarises the ledger and is not itself signed. "+
			"Keep the proofs with it: anyone can check them on the public site, under Verify.")))
	p.AsDocument(domain.LedgerImprint(v, fmt.Sprintf("%d-%s", o.Year, v.Self.Id), max(issued, o.Completed)))
	return p
}

// provenDecisions lists the approved applications of an obligation, and the registration numbers of the decisions. It
// warns on the page of a decision whose proof it cannot verify. It also returns the day of the last decision.
func provenDecisions(v *core.Visit, p *page.Page, o *tx.Obligation) (t *page.Table, last tx.Day) {
	t = v.Table(text("批准记录", "Decisions"),
		text("品种|数量（吨）|批准日|登记号|凭证", "Vintage|Tonnes|Approved on|Registration number|Evidence"))
	in := api.ListApplicationsRequest{Beneficiary: v.Self.Id, State: tx.ApplicationApproved}
	for _, a := range domain.Applications(v, in) {
		if a.Year != o.Year || a.Kind == tx.CarryOverApplication {
			continue
		}
		number := page.None
		decision := a.Decision(true)
		decision.Remark = a.Remark
		approves := func(op *tx.Operation) bool { return decision.Equal(op.GetDecideApplication()) }
		c, err := domain.Certify(v, a.DecidedBy)
		if err == nil && !slices.ContainsFunc(c.Main.Operations(), approves) {
			err = errors.New("the proven transaction does not approve this application")
		}
		if err != nil {
			p.Prepend(&page.Message{
				Tone: page.Bad, Title: v.T("未能核验申请%v的凭证。", "The proof for application %v could not be verified.", a.Application),
				Lines: []string{exit.Message(err)},
			})
		} else {
			number = fmt.Sprint(c.Main.Index)
		}
		t.Row(a.Instrument+a.Batch, a.Tonnes, a.Decided, number, signing.ProofLink(v, a.DecidedBy))
		last = max(last, a.Decided)
	}
	return t, last
}
