package compliance

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/cover"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// sourceAdvice has the texts for each source that can cover an obligation, except the allowances already held.
var sourceAdvice = []struct {
	source cover.Source
	// name is a format for the tonnes. A source without a status waits for the company itself.
	name, detail, status page.Text
	// urgent is what to do instead of waiting, once the deadline is near.
	urgent page.Text
	path   string
}{
	{source: cover.Bought, name: text("今日买入的%v", "%v bought today"), status: text("待交收", "Not settled yet"),
		detail: text("收市后到账，届时即可清缴。", "They arrive at the close, and you can surrender them then.")},
	{source: cover.AtProvince, name: text("省级账户代持的%v", "%v held by the province"), status: text("待释放", "Not released yet"),
		detail: text("省级主管部门释放后即可清缴。",
			"You can surrender them once the province releases them."), urgent: askProvince},
	{source: cover.Carried, name: text("正在结转的%v", "%v being carried over"), status: text("待审核", "Waiting for a decision"),
		detail: text("注册登记机构批准后即可清缴。", "You can surrender them once the registry approves."),
		urgent: askRegistry, path: "account"},
	{source: cover.Allocation, name: text("预计由待发放配额覆盖的%v", "%v expected from the allocation"),
		status: text("待发放", "Not issued yet"),
		detail: text("按已确认的排放量测算，以实际发放为准。",
			"This is an estimate from your confirmed emissions."), urgent: askProvince},
	{source: cover.Ordered, name: text("已申报买入的%v", "%v in open buy orders and bids"), status: text("未成交", "Not traded yet"),
		detail: text("收市时仍未成交的部分将失效。", "What has not traded by the close lapses."),
		urgent: text("请关注成交情况，必要时撤单改价。", "Watch them, and change your price if needed."), path: "market"},
	{source: cover.Requested, name: text("已发起买入的%v", "%v in purchases under way"), status: text("尚未登记", "Not booked yet"),
		detail: text("须在收市前完成签名和登记。",
			"They must be signed and booked before the close."), urgent: core.AskSigners, path: "review"},
	{source: cover.OnSale, name: text("卖出申报锁定的%v", "%v locked in your sell orders"), path: "market",
		detail: text("履约需要这些配额。请撤单，否则须另行买入。",
			"You need them yourself. Withdraw the orders, or you must buy as much again.")},
	{source: cover.Committed, name: text("其他未办结业务占用的%v", "%v set aside for other pending actions"), path: "account",
		detail: text("履约需要这些配额。请撤回相关申请或待签业务，否则须另行买入。",
			"You need them yourself. Withdraw those applications or requests, or you must buy as much again.")},
	{source: cover.Carriable, name: text("可申请结转的%v", "%v that you can carry over"), path: "actions/ApplyCarryOver",
		detail: text("较早年度的配额结转后方可用于清缴，请在结转期限内申请。",
			"Your older vintages count only after a carry-over. Apply while that is open.")},
	{source: cover.Credits, name: text("可用CCER抵销的%v", "%v that you can offset with CCER"),
		detail: text("申请抵销后，这部分无须买入配额。", "If you apply for the offset, you need no allowances for this part.")},
}

var (
	askProvince = text("清缴期限不因此顺延，请立即联系省级主管部门。",
		"The deadline still applies, so contact the province now.")
	askRegistry = text("请立即联系注册登记机构。", "Contact the registry now.")
)

// adviseOnSources adds a task for each source on which a need relies. href is for those without a page of their own.
func adviseOnSources(v *core.Visit, a *core.Agenda, n *cover.Need, purpose, href string, due tx.Day) {
	for _, s := range sourceAdvice {
		if n.From[s.source] == 0 {
			continue
		}
		t := v.Task(s.name.In(v.Language, n.From[s.source]), href, v.JoinSentences(purpose, v.Show(s.detail)), due)
		if all := n.Offered[s.source]; s.source <= cover.Allocation && all > n.From[s.source] {
			t.Text = s.name.In(v.Language, all)
			t.Detail = v.JoinSentences(purpose, v.T("需用其中%v。", "You need %v of them.", n.From[s.source]), v.Show(s.detail))
		}
		if s.source == cover.Carriable {
			last, _ := tx.ParseDay(domain.Parameters(v)["carryover.until"]) // the ledger has checked it
			t.Status, t.Tone = v.Due(min(last, cmp.Or(due, last)))
		}
		if s.path != "" {
			t.Href = v.Link(s.path)
		} else if s.source == cover.Bought && v.Config.Practice != nil {
			t.Href = v.Link("practice")
			t.Detail += v.T("在演示中，点击即可立即收市。", " In this demo, follow the link to close the day now.")
		}
		if s.status.EN == "" {
			a.Todo = append(a.Todo, t)
		} else {
			core.AddWaiting(v, a, t, s.status, s.urgent)
		}
	}
}

// advise adds the tasks of a position, apart from the surrender itself.
func advise(v *core.Visit, a *core.Agenda, p *position, href string) {
	switch {
	case p.ToBuy() == 0:
	case p.allocationUnknown:
		t := v.Task(v.T("%v年度配额尚待核定发放", "The final allocation for %v is still to come", p.Year), href,
			v.T("目前还有%v没有着落。分配量确定后，才能知道是否需要买入。",
				"So far %v are not covered. Whether you must buy any depends on its size, which is not known yet.",
				p.ToBuy()), p.deadline)
		core.AddWaiting(v, a, t, text("待发放", "Not issued yet"), askProvince)
	default:
		addPurchase(v, a, buyLink(v, p, p.ToBuy()), v.T("%v年度清缴尚有缺口。", "You need these to cover %v.", p.Year), p.deadline)
	}
	if p.signing > 0 {
		t := v.Task(v.T("已发起的%[2]v年度清缴%[1]v", "%v for %v are being signed", p.signing, p.Year), v.Link("review"),
			v.T("完成签名并登记后，才算提交。", "They count as submitted only once that is booked."), p.deadline)
		core.AddWaiting(v, a, t, text("尚未登记", "Not booked yet"), core.AskSigners)
	}
	adviseOnSources(v, a, &p.Need, v.T("用于%v年度。", "For %v.", p.Year), href, p.deadline)
}

func addPurchase(v *core.Visit, a *core.Agenda, buy page.Link, why string, due tx.Day) {
	means := cmp.Or(domain.RestrictedAdvice(v, domain.AllowanceVenue),
		v.T("可用资金%v。", "You have %v to spend.", domain.Spendable(domain.OwnMoney(v))))
	a.Todo = append(a.Todo, v.Task(buy.Text, buy.Href, v.JoinSentences(why, means), due))
}

func adviseOnDebt(v *core.Visit, a *core.Agenda, d *debt) {
	why := v.T("多发的%v须退回。", "%v that were allocated in excess must go back.", d.instrument)
	if d.ToBuy() > 0 {
		addPurchase(v, a, purchaseLink(v, d.instrument, d.ToBuy()), why, 0)
	}
	if tonnes := min(d.receivable, d.From[cover.Held]); tonnes > 0 {
		a.Todo = append(a.Todo, v.Task(v.T("退回%[2]v %[1]v", "Hand back %v of %v", tonnes, d.instrument),
			v.Action("RepayReceivable", "Instrument", d.instrument, "Tonnes", int64(tonnes)), why, 0))
	}
	adviseOnSources(v, a, &d.Need, why, "", 0)
}

func addObligations(v *core.Visit, a *core.Agenda) {
	all := listObligations(v, &v.Self)
	o := readOutlook(v, &v.Self, all)
	for _, p := range o.positions {
		if p.Year == currentObligation(all).Year {
			a.Top = append(a.Top, positionBlocks(v, p)...)
			if stillDue(&p.Obligation) == 0 && p.Deducted == 0 {
				a.Top = append(a.Top, fulfilledMessage(v, &p.Obligation))
			}
		}
		href := v.Link("surrender", "year", p.Year)
		advise(v, a, p, href)
		if ready := p.From[cover.Held]; ready > 0 {
			a.Todo = append(a.Todo, v.Task(v.T("清缴%[2]v年度配额%[1]v", "Surrender %v for %v", ready, p.Year), href,
				v.T("工作台已为您拟好品种组合。", "The desk proposes which vintages to use."), p.deadline))
		}
	}
	for _, d := range o.debts {
		adviseOnDebt(v, a, d)
	}
	a.Top = append(a.Top, correctionNotes(v, v.Self.Id, 0)...)
}

// positionBlocks shows a position's key figures, and what they leave out.
func positionBlocks(v *core.Visit, p *position) []page.Block {
	due, _ := v.Due(p.deadline)
	done := page.Figure{Label: v.T("已清缴", "Surrendered"), Value: v.Show(domain.Covered(&p.Obligation))}
	if p.Submitted > 0 {
		done.Note = v.T("另有%v待审核", "%v more wait for approval", p.Submitted)
	}
	held := page.Figure{Label: v.T("可用于清缴", "Ready to surrender"), Value: v.Show(p.ready)}
	if bought := p.From[cover.Bought]; bought > 0 {
		held.Note = v.T("另有%v收市后到账", "%v more arrive at the close", bought)
	}
	blocks := []page.Block{page.Figures{
		{Label: v.T("%v年度应清缴", "Due for %v", p.Year), Value: v.Show(p.Due), Note: due}, done, held, shortFigure(v, p),
	}}
	if note := notCounted(v, p); note != "" {
		blocks = append(blocks, page.Paragraph(note))
	}
	return blocks
}

func shortFigure(v *core.Visit, p *position) page.Figure {
	f := page.Figure{Label: v.T("缺口", "Short by"), Value: v.Show(p.Short()), Tone: page.Waiting}
	switch {
	case p.allocationUnknown && p.Short() > 0:
		f.Value, f.Note = v.T("待定", "Not known"), v.T("配额核定发放前尚差%v", "%v before the final allocation", p.Short())
		return f
	case p.allocationUnknown && p.Tonnes > 0:
		f.Note = v.T("配额核定后可能变化", "The final allocation can change this")
	case p.ToBuy() < p.Short():
		f.Note = v.T("其中尚须申报买入%v", "Of these, still to order: %v", p.ToBuy())
	case p.awaited() > 0:
		f.Note = v.T("已计入尚未到账的%v", "If %v arrive as expected", p.awaited())
	default:
		f.Tone = page.Good
	}
	if p.Short() > 0 {
		f.Tone = page.Bad
	}
	return f
}

// notCounted names the allowances that a company with a gap has, but cannot use.
func notCounted(v *core.Visit, p *position) string {
	var frozen, pledged tx.Tonnes
	for _, h := range p.vintages {
		frozen, pledged = frozen+h.Frozen, pledged+h.Pledged
	}
	var parts []string
	add := func(tonnes tx.Tonnes, zh, en string) {
		if tonnes > 0 {
			parts = append(parts, v.T(zh, en, tonnes))
		}
	}
	add(p.forDebts, "因多发而须退回或预计收回的%v", "%v allocated in excess, which go back")
	add(p.forEarlier, "以前年度清缴所需的%v", "%v needed for earlier years")
	add(p.locked, "已卖出或因卖出而锁定的%v", "%v sold or locked for a sale")
	add(pledged, "质押中的%v（解除后可用）", "%v pledged, until the pledge is released")
	add(frozen, "司法冻结的%v（解冻后可用）", "%v frozen, until the court lifts the freeze")
	if len(parts) == 0 || p.Short() == 0 && (p.forDebts == 0 || p.Tonnes == 0) {
		return ""
	}
	return v.T("未计入：%v。", "Not counted: %v.", strings.Join(parts, v.T("；", "; ")))
}

// buyLink leads to an order in the usable vintage of which others offer most. It avoids those that are not traded.
func buyLink(v *core.Visit, p *position, tonnes tx.Tonnes) page.Link {
	instrument, most, own := "", tx.Tonnes(-1), domain.OpenOrders(v)
	for _, l := range slices.Backward(domain.Instruments(v)) {
		if !p.Accepts(l.Vintage) || l.From > v.Head.Day {
			continue
		}
		offered := tx.Tonnes(-1)
		if v.Head.ProtocolVersion > 1 && !l.Suspended {
			offered = 0
			for _, level := range domain.Board(v, l.Instrument).Sell {
				offered = min(offered+domain.OthersTonnesAt(l.Instrument, tx.Sell, level, own), tonnes)
			}
		}
		if instrument == "" || offered > most {
			instrument, most = l.Instrument, offered
		}
	}
	return purchaseLink(v, instrument, tonnes)
}

// purchaseLink links to a buy order. It has no address if there is no instrument to buy.
func purchaseLink(v *core.Visit, instrument string, tonnes tx.Tonnes) page.Link {
	link := page.Link{Text: v.T("买入%v", "Buy %v", tonnes)}
	if instrument != "" {
		link.Href = v.Link("market", "instrument", instrument, "side", "buy", "tonnes", int64(tonnes))
	}
	return link
}
