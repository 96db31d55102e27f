package desk

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// position is where the own firm stands with one obligation.
type position struct {
	tx.Obligation
	deadline tx.Day
	// open is what is neither covered nor applied for.
	open tx.Tonnes
	// vintages are the holdings that count for the year, oldest first, and available is what can be surrendered of them.
	vintages  []tx.Holding
	available tx.Tonnes
	// arriving was bought today, and is delivered at the close. atProvince waits there for its release.
	arriving, atProvince tx.Tonnes
}

// short is what the firm has yet to buy.
func (p *position) short() tx.Tonnes { return max(0, p.open-p.available-p.arriving-p.atProvince) }

func covered(o *tx.Obligation) tx.Tonnes { return o.Surrendered + o.Offset }

func stillDue(o *tx.Obligation) tx.Tonnes { return o.Due - covered(o) - o.Deducted }

func available(h *tx.Holding) tx.Tonnes { return h.RegistryAvailable + h.TradingAvailable }

func deadline(parameters map[string]string, year tx.Year) tx.Day {
	day, _ := tx.ParseDay(parameters["obligation.deadline."+rule.YearName(year)]) // a year may have none
	return day
}

// pays reports whether a vintage covers obligations of a year.
func pays(parameters map[string]string, vintage, year tx.Year) bool {
	table, _ := rule.ParsePayable(parameters["obligation.vintages"])
	return slices.ContainsFunc(table, func(p rule.Payable) bool {
		return p.From <= year && year <= p.Until && p.First <= vintage && vintage <= cmp.Or(p.Last, year)
	})
}

func (v *visit) position(o tx.Obligation) position {
	parameters, holdings, trades, listings := v.parameters(), v.holdings(v.self.Id), v.ownTrades(v.head.Day), v.instruments()
	p := position{Obligation: o, open: max(0, stillDue(&o)-o.Submitted)}
	p.deadline = v.nextDeadline(v.self.Id, o.Year, stillDue(&o), deadline(parameters, o.Year))
	slices.SortStableFunc(listings, func(a, b tx.Listing) int { return cmp.Compare(a.Vintage, b.Vintage) })
	for _, l := range listings {
		if !pays(parameters, l.Vintage, o.Year) {
			continue
		}
		h := holding(holdings, l.Instrument)
		p.vintages, p.available = append(p.vintages, h), p.available+available(&h)
		for _, t := range trades {
			if t.Instrument == l.Instrument && t.Buy.Party == v.self.Id && t.State == tx.TradeRecorded {
				p.arriving += t.Tonnes
			}
		}
		out, err := v.desk.client.GetAllocation(v.ctx, &api.GetAllocationRequest{Entity: v.self.Id, Instrument: l.Instrument})
		v.failUnlessMissing(err)
		p.atProvince += out.GetAllocation().AtRegion
	}
	return p
}

// proposal spreads what is open over the vintages, oldest first: old vintages cover fewer later years.
func (p *position) proposal() []tx.Tonnes {
	mix, rest := make([]tx.Tonnes, len(p.vintages)), p.open
	for i := range p.vintages {
		mix[i] = min(rest, available(&p.vintages[i]))
		rest -= mix[i]
	}
	return mix
}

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
func (v *visit) chosenObligation() (chosen *tx.Obligation, years []tx.Year) {
	all := v.obligations(&v.self)
	if len(all) == 0 {
		return nil, nil
	}
	wanted := v.chosenYear(currentObligation(all).Year)
	for i := range all {
		if years = append(years, all[i].Year); all[i].Year == wanted {
			chosen = &all[i]
		}
	}
	return chosen, years
}

func (v *visit) positionFigures(p *position) page.Figures {
	due, _ := v.due(p.deadline)
	done := page.Figure{Label: v.T("已清缴", "Surrendered"), Value: v.Show(covered(&p.Obligation))}
	if p.Submitted > 0 {
		done.Note = v.T("另有%v待审核", "%v more wait for approval", p.Submitted)
	}
	held := page.Figure{Label: v.T("可用于清缴", "Ready to surrender"), Value: v.Show(p.available)}
	if p.arriving > 0 {
		held.Note = v.T("另有%v收市后到账", "%v more arrive at the close", p.arriving)
	}
	short := page.Figure{Label: v.T("缺口", "Short by"), Value: v.Show(p.short()), Tone: page.Bad}
	if p.short() == 0 {
		short.Tone = page.Good
	}
	if stillDue(&p.Obligation) == 0 {
		due = ""
	}
	return page.Figures{{Label: v.T("%v年度应清缴", "Due for %v", p.Year), Value: v.Show(p.Due), Note: due}, done, held, short}
}

// buyLink leads to an order for what is missing, in the usable vintage of which the book has most.
func (v *visit) buyLink(p *position) page.Link {
	instrument, most := "", tx.Tonnes(-1)
	for _, h := range slices.Backward(p.vintages) {
		var offered tx.Tonnes
		if v.head.ProtocolVersion > 1 {
			for _, level := range v.board(h.Instrument).Sell {
				offered += level.Tonnes
			}
		}
		if offered = min(offered, p.short()); offered > most {
			instrument, most = h.Instrument, offered
		}
	}
	return page.Link{Text: v.T("买入%v", "Buy %v", p.short()),
		Href: v.link("market", "instrument", instrument, "side", "buy", "tonnes", int64(p.short()))}
}

func (v *visit) addObligations(a *agenda) {
	all := v.obligations(&v.self)
	for i, o := range slices.Backward(all) {
		current := &all[i] == currentObligation(all)
		if stillDue(&o) == 0 && !current {
			continue
		}
		p := v.position(o)
		if current {
			a.top = append(a.top, v.positionFigures(&p))
		}
		if current && stillDue(&o) == 0 && o.Deducted == 0 {
			a.top = append(a.top, v.fulfilled(&o))
		}
		if p.short() > 0 {
			buy := v.buyLink(&p)
			a.todo = append(a.todo, v.task(buy.Text, buy.Href, v.T("%v年度清缴尚有缺口。可用资金%v。",
				"You need these to cover %v. You have %v to spend.", o.Year, spendable(v.ownMoney())), p.deadline))
		}
		if ready := min(p.open, p.available); ready > 0 {
			a.todo = append(a.todo, v.task(v.T("清缴%[2]v年度配额%[1]v", "Surrender %v for %v", ready, o.Year),
				v.link("surrender", "year", o.Year),
				v.T("工作台已为您拟好品种组合。", "The desk proposes which vintages to use."), p.deadline))
		}
		if p.open > p.available {
			a.waiting = append(a.waiting, v.incoming(&p)...)
		}
	}
	a.top = append(a.top, v.correctionNotes(v.self.Id, 0)...)
}

// incoming are the allowances that the firm will have without buying more.
func (v *visit) incoming(p *position) (tasks []page.Task) {
	if p.arriving > 0 {
		tasks = append(tasks, page.Task{
			Link:   page.Link{Text: v.T("今日买入的%v", "%v bought today", p.arriving)},
			Status: v.T("待交收", "Not settled yet"), Tone: page.Waiting,
			Detail: v.T("收市后到账，届时即可清缴。", "They arrive at the close, and you can surrender them then."),
		})
		if v.desk.config.Practice != nil {
			tasks[0].Href = v.link("practice")
			tasks[0].Detail += v.T("在演示中，点击即可立即收市。", " In this demo, follow the link to close the day now.")
		}
	}
	if p.atProvince > 0 {
		tasks = append(tasks, page.Task{
			Link:   page.Link{Text: v.T("省级账户代持的%v", "%v held by the province", p.atProvince)},
			Status: v.T("待释放", "Not released yet"), Tone: page.Waiting,
			Detail: v.T("省级主管部门释放后即可清缴。", "You can surrender them once the province releases them."),
		})
	}
	return tasks
}

func (v *visit) fulfilled(o *tx.Obligation) *page.Message {
	return &page.Message{Tone: page.Good,
		Title: v.T("%v年度已足额清缴。", "The obligation for %v is fulfilled.", o.Year), Links: []page.Link{
			{Text: v.T("查看并打印履约证明", "See and print the compliance certificate"),
				Href: v.link("surrender/certificate", "year", o.Year)},
		}}
}

func showSurrender(v *visit) *page.Page {
	p := &page.Page{Title: v.T("配额清缴", "Surrender allowances")}
	o, years := v.chosenObligation()
	if o == nil {
		p.Add(page.Paragraph(v.T("省级主管部门尚未核定本单位的应清缴量。",
			"The province has not set an obligation for your firm.")))
		return p
	}
	at := v.position(*o)
	v.addYearTabs(p, "surrender", years, o.Year)
	p.Add(v.positionFigures(&at))
	switch p.Add(v.correctionNotes(v.self.Id, o.Year)...); {
	case o.Deducted > 0 && stillDue(o) == 0:
		p.Add(&page.Message{Tone: page.Bad, Title: v.T("未清缴的%v将从以后年度的配额中核减。",
			"The missing %v are deducted from a later allocation.", o.Deducted)})
	case stillDue(o) == 0:
		p.Add(v.fulfilled(o))
	case at.open == 0:
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("已全部提交，等待省级主管部门审核。",
			"Everything is submitted, and waits for the province's decision.")})
	default:
		v.addSurrenderForm(p, &at)
	}
	return p
}

func (v *visit) addSurrenderForm(p *page.Page, at *position) {
	if at.deadline != 0 && at.deadline < v.head.Day {
		p.Add(&page.Message{Tone: page.Bad, Title: v.T("清缴期限（%v）已过。仍可清缴，但将记为逾期。",
			"The deadline was %v. You can still surrender, but it is recorded as late.", at.deadline)})
	}
	if at.short() > 0 {
		m := &page.Message{
			Tone: page.Waiting, Title: v.T("还差%v。", "You are %v short.", at.short()), Links: []page.Link{v.buyLink(at)},
			Lines: []string{v.T("可以先清缴现有配额，其余买入后再清缴。",
				"You can surrender what you have now, and the rest after buying it.")},
		}
		for _, h := range v.credits() {
			m.Links = append(m.Links, page.Link{
				Text: v.T("用CCER抵销（%v，持有%v）", "Offset with CCER of %v (you hold %v)", h.Batch, h.Tonnes),
				Href: v.action("Offset", "Batch", h.Batch, "Year", at.Year, "Tonnes",
					int64(min(h.Tonnes, at.short())), "OrRest", "yes"),
			})
		}
		p.Add(m)
	}
	if incoming := v.incoming(at); len(incoming) > 0 && at.open > at.available {
		p.Add(&page.Tasks{Title: v.T("尚未到账", "Still to arrive"), Items: incoming})
	}
	if at.available == 0 {
		return
	}
	f := &page.Form{Action: v.link("surrender"), Buttons: v.continueButton(),
		Fields: []page.Field{{Name: "year", Control: page.Hidden, Value: fmt.Sprint(at.Year)}}}
	for i, tonnes := range at.proposal() {
		if h := &at.vintages[i]; available(h) > 0 {
			field := form.Field[tx.Tonnes](v.Language, vintageField(h), h.Instrument)
			field.Value = tx.Grouped(int64(tonnes))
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

func vintageField(h *tx.Holding) string { return "vintage-" + h.Instrument }

func submitSurrender(v *visit) {
	o, _ := v.chosenObligation()
	if o == nil {
		v.notFound()
		return
	}
	at := v.position(*o)
	var moves, surrenders []any
	rest := at.open
	for _, h := range at.vintages {
		field := vintageField(&h)
		switch tonnes := form.Optional[tx.Tonnes](v.in, field); {
		case tonnes == 0:
		case tonnes > rest:
			v.in.Fail(field, "合计超过了尚须清缴的%v。", "The total is more than the %v that are left to surrender.", at.open)
		case tonnes < 0 || tonnes > available(&h):
			v.in.Fail(field, "请填写0至%v。", "Enter 0 to %v.", available(&h))
		default:
			if rest -= tonnes; tonnes > h.RegistryAvailable {
				moves = append(moves, &tx.MoveHolding{Instrument: h.Instrument, Tonnes: tonnes - h.RegistryAvailable,
					To: tx.RegistryAvailable})
			}
			surrenders = append(surrenders, &tx.Surrender{Instrument: h.Instrument, Tonnes: tonnes, Year: o.Year})
		}
	}
	if len(surrenders) == 0 && !v.in.Failed() {
		v.in.Fail("", "请至少填写一个品种的数量。", "Enter a quantity for at least one vintage.")
	}
	v.propose(append(moves, surrenders...)...)
}
