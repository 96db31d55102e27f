package signing

import (
	"fmt"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func describeReceipt(v *core.Visit, p *page.Page, d *draft.Draft) {
	p.Title = v.T("回执", "Receipt")
	receipts := v.Table(text("账本记录", "Ledger record"),
		text("登记号|结果|账本时间|凭证", "Registration number|Result|Ledger time|Evidence"))
	accepted := 0
	for _, part := range d.Parts {
		r := part.Receipt
		if r == nil {
			receipts.Row(page.None, page.Tag(v.T("未提交", "Not sent"), page.Waiting), nil, nil)
			continue
		}
		result := page.Tag(v.T("已拒绝", "Rejected"), page.Bad)
		if r.Reason == tx.Accepted {
			result, accepted = page.Tag(v.T("已登记", "Booked"), page.Good), accepted+1
		}
		receipts.Row(fmt.Sprint(r.Index), result, r.Time, ProofLink(v, r.Id))
	}
	if no := d.Rejection(); no != nil {
		p.Title = v.T("账本拒绝了此业务", "The ledger rejected this")
		p.Lead = v.T("没有登记任何内容。", "Nothing was booked.")
		if accepted > 0 {
			p.Lead = v.T("前%v笔账本交易已登记，其余未登记。",
				"The first %v transactions were booked, and the others were not.", accepted)
		}
		why := v.ExplainRejection(no, d.Operations())
		back := page.Link{Text: v.T("返回修改", "Change"), Href: v.Link("") + OriginOf(d).Back}
		if changed := staleQuote(v, d, no); changed != nil {
			why, back.Text, back.Primary = changed, v.T("按最新盘口重新申报", "Get a new quote"), true
		}
		p.Add(why, page.Buttons{back})
	} else {
		p.Add(Confirmation(v, d)...)
	}
	p.Add(Summary(v, d, Effects(v, d)...)...)
	if accepted > 0 {
		p.Add(WayOut(v, d)...)
	}
	p.Add(receipts, page.PrintButton{})
}

// ProofLink downloads the proof of a transaction, as a page that holds it and can be verified offline.
func ProofLink(v *core.Visit, id []byte) page.Link {
	if len(id) == 0 || v.Config.Founding.LogOrigin == "" {
		return page.Link{Text: page.None}
	}
	return page.Link{Text: v.T("下载凭证", "Download proof"), Href: v.Link(fmt.Sprintf("proof/%x", id))}
}

// maxResults bounds the operations whose results a receipt reads one by one.
const maxResults = 20

// Confirmation says what an accepted draft has achieved, and what comes next.
func Confirmation(v *core.Visit, d *draft.Draft) []page.Block {
	last := d.Parts[len(d.Parts)-1]
	o := &core.Receipt{Lookup: NewLookup(v, d), Draft: d, Earlier: last.Booking == api.BookingFound,
		Links: nextRequest(v, d)}
	if last.Booking != api.BookingNew {
		o.Repetition = &page.Message{Tone: page.Waiting, Title: v.T("已登记", "Booked")}
	}
	if o.Earlier {
		o.Repetition.Title = v.T("此业务早已登记（%v），本次请求未作任何变更。",
			"Booked earlier, at %v. This request changed nothing.", last.Receipt.GetTime())
	}
	done := v.Catalog.Principal(carriedOut(o))
	for _, add := range v.Catalog.Totals {
		add(o, done)
	}
	if len(done) > maxResults && o.Results == nil {
		o.Result("共%v项，明细见下。", "There are %v items, listed below.", len(done))
	}
	booking := &core.Booking{Lookup: o.Lookup}
	if len(d.Parts) == 1 {
		booking.Height = last.Receipt.GetHeight()
	}
	for i := range done {
		a := v.Catalog.Of(&done[i])
		o.LinkScreen(a.NextScreens...)
		if a.Next.EN != "" {
			o.Step(a.Next.ZH, a.Next.EN)
		}
		if a.Result != nil && len(done) <= maxResults {
			a.Result(o, &done[i])
		} else if len(done) <= maxResults && done[i].OrderReference() == nil { // the totals have reported the orders
			reportOutcome(o, booking, &done[i])
		}
	}
	for _, add := range v.Catalog.FollowUps {
		add(o, done)
	}
	if o.Results == nil && len(done) > 0 {
		o.Result("账本已登记：%v。", "The ledger has carried this out: %v.", VerbOf(v, done))
	}
	o.SetTitle("已登记", "Booked")
	blocks := []page.Block{&page.Confirmation{Title: o.Title, Text: strings.Join(o.Results, "\n")}}
	if m := o.Repetition; m != nil && m.Lines != nil {
		blocks[0] = m
	} else if o.Earlier {
		blocks = append([]page.Block{m}, blocks...)
	}
	if o.Steps != nil {
		blocks = append(blocks, page.Heading(v.T("下一步", "What happens next")), page.Paragraph(strings.Join(o.Steps, "\n")))
	}
	next := append(page.Buttons(o.Links[:min(len(o.Links), 3)]), v.HomeLink())
	next[0].Primary = true
	return append(blocks, next)
}

func reportOutcome(o *core.Receipt, booking *core.Booking, op *tx.Operation) {
	if result := booking.Outcome(op); result != "" {
		o.Title = o.Visit.T("已登记，请核对结果", "Booked: check the result")
		line := core.JoinSet(o.Visit.T("：", ": "), concernedText(o.Lookup, []tx.Operation{*op}), result)
		o.Result("%v。", "%v.", term.Capitalize(line))
	}
}

// carriedOut returns the operations of a draft that have taken effect, and reports on those that needed an approval.
func carriedOut(o *core.Receipt) (done []tx.Operation) {
	for _, part := range o.Draft.Parts {
		for _, op := range part.Body.Operations {
			id := op.GetApprove().GetPrepared()
			if op.GetPrepare() != nil {
				id = part.ID[:]
			} else if !IsApproval(op) {
				done = append(done, op)
				continue
			}
			out := core.Fetch(o.Lookup, o.Visit.Client.ListPrepared, &api.ListPreparedRequest{Party: o.Party, Id: id})
			p := append(out.GetPrepared(), tx.Prepared{})[0]
			if p.State == tx.PreparedCarriedOut {
				o.SetTitle("已复核", "Approved")
				done = append(done, p.Operations...)
			} else {
				notCarriedOut(o, &p, IsApproval(op))
			}
		}
	}
	return done
}

func notCarriedOut(o *core.Receipt, p *tx.Prepared, approval bool) {
	o.LinkScreen("review")
	switch {
	case p.State == tx.PreparedWithdrawn || p.State == tx.PreparedWaiting && p.Lapses < o.Visit.Head.Time:
		o.SetTitle("未办理", "Not carried out")
		o.Result("此业务已被撤回，或已超过复核期限。", "This was withdrawn, or was not approved in time.")
		return
	case !approval:
		o.SetTitle("已提交复核", "Sent for approval")
		o.Result("同事在其工作台复核后才会生效。", "It takes effect when a colleague approves it at their desk.")
	case p.State == tx.PreparedWaiting:
		o.Result("还须其他同事复核后才会生效。", "It takes effect when more colleagues have approved it.")
	default:
		o.Result("您的复核已登记。", "Your approval is booked.")
	}
	o.SetTitle("已复核", "Approved")
	if p.Lapses != 0 {
		o.Step("请通知同事在%v前复核。", "Ask a colleague to approve it by %v.", approvalDeadline(p))
	}
}
