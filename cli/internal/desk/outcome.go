package desk

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// achievement is what a booked draft has achieved, and what comes next. It is read from the ledger as it stands.
type achievement struct {
	*lookup
	draft *draft.Draft
	// repetition is set unless the booking is known to be new. If it gets lines, it replaces the confirmation.
	repetition *page.Message
	// earlier is set if the draft was found to be booked already.
	earlier bool

	title          string
	results, steps []string
	links          []page.Link
}

// mostResults bounds the operations whose results a receipt reads one by one.
const mostResults = 20

// confirmation says what an accepted draft has achieved, and what comes next.
func (v *visit) confirmation(d *draft.Draft) []page.Block {
	last := d.Parts[len(d.Parts)-1]
	o := &achievement{lookup: v.newLookup(d), draft: d, earlier: last.Booking == api.BookingFound}
	if last.Booking != api.BookingNew {
		o.repetition = &page.Message{Tone: page.Waiting, Title: v.T("已登记", "Booked")}
	}
	if o.earlier {
		o.repetition.Title = v.T("此业务早已登记（%v），本次请求未作任何变更。",
			"Booked earlier, at %v. This request changed nothing.", last.Receipt.GetTime())
	}
	done := v.catalog.Principal(o.carriedOut(d))
	for _, add := range v.catalog.Totals {
		add(o, done)
	}
	if len(done) > mostResults && o.results == nil {
		o.result("共%v项，明细见下。", "There are %v items, listed below.", len(done))
	}
	for i := range done {
		a := v.catalog.Of(&done[i])
		o.linkScreen(a.NextScreens...)
		if a.Next.EN != "" {
			o.step(a.Next.ZH, a.Next.EN)
		}
		if a.Result != nil && len(done) <= mostResults {
			a.Result(o, &done[i])
		}
	}
	for _, add := range v.catalog.FollowUps {
		add(o, done)
	}
	if o.results == nil && len(done) > 0 {
		o.result("账本已登记：%v。", "The ledger has carried this out: %v.", v.verbOf(done))
	}
	blocks := []page.Block{&page.Confirmation{Title: cmp.Or(o.title, v.T("已登记", "Booked")), Text: strings.Join(o.results, "\n")}}
	if m := o.repetition; m != nil && m.Lines != nil {
		blocks[0] = m
	} else if o.earlier {
		blocks = append([]page.Block{m}, blocks...)
	}
	if o.steps != nil {
		blocks = append(blocks, page.Heading(v.T("下一步", "What happens next")), page.Paragraph(strings.Join(o.steps, "\n")))
	}
	next := append(page.Buttons(o.links[:min(len(o.links), 3)]), page.Link{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")})
	next[0].Primary = true
	return append(blocks, next)
}

func (o *achievement) call(zh, en string) { o.title = cmp.Or(o.title, o.v.T(zh, en)) }

func (o *achievement) result(zh, en string, values ...any) {
	o.results = appendNew(o.results, o.v.T(zh, en, values...))
}

func (o *achievement) step(zh, en string, values ...any) {
	o.steps = appendNew(o.steps, o.v.T(zh, en, values...))
}

func (o *achievement) link(text, href string) {
	if href != "" {
		o.links = appendNew(o.links, page.Link{Text: text, Href: href})
	}
}

// linkScreen leads to the first of some screens of the menu that the desk's role has.
func (o *achievement) linkScreen(paths ...string) {
	for _, path := range paths {
		if s := o.v.openable(path); s != nil {
			o.link(o.v.T("前往“%v”", "Go to %v", s.menu), o.v.link(path))
			return
		}
	}
}

// carriedOut returns the operations of a draft that have taken effect, and reports on those that needed an approval.
func (o *achievement) carriedOut(d *draft.Draft) (done []tx.Operation) {
	for _, part := range d.Parts {
		for _, op := range part.Body.Operations {
			id := op.GetApprove().GetPrepared()
			if op.GetPrepare() != nil {
				id = part.ID[:]
			} else if !isApproval(op) {
				done = append(done, op)
				continue
			}
			out := remembered(o.lookup, id, func() (*api.ListPreparedResponse, error) {
				return o.v.client.ListPrepared(o.v.ctx, &api.ListPreparedRequest{Party: o.party, Id: id})
			})
			p := append(out.GetPrepared(), tx.Prepared{})[0]
			if p.State == tx.PreparedCarriedOut {
				o.call("已复核", "Approved")
				done = append(done, p.Operations...)
			} else {
				o.notCarriedOut(&p, isApproval(op))
			}
		}
	}
	return done
}

func (o *achievement) notCarriedOut(p *tx.Prepared, approval bool) {
	switch o.linkScreen("review"); {
	case p.State == tx.PreparedWithdrawn || p.State == tx.PreparedWaiting && p.Lapses < o.v.head.Time:
		o.call("未办理", "Not carried out")
		o.result("此业务已被撤回，或已超过复核期限。", "This was withdrawn, or was not approved in time.")
		return
	case !approval:
		o.call("已提交复核", "Sent for approval")
		o.result("同事在其工作台复核后才会生效。", "It takes effect when a colleague approves it at their desk.")
	case p.State == tx.PreparedWaiting:
		o.result("还须其他同事复核后才会生效。", "It takes effect when more colleagues have approved it.")
	default:
		o.result("您的复核已登记。", "Your approval is booked.")
	}
	if o.call("已复核", "Approved"); p.Lapses != 0 {
		o.step("请通知同事在%v前复核。", "Ask a colleague to approve it by %v.", lapse(p))
	}
}

// unread says that a result is missing from the receipt.
func (o *achievement) unread() {
	o.step("未能读取办理结果，请稍后刷新本页。", "The result could not be read. Reload this page later.")
}
