package desk

import (
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

// showDraft shows a draft as it stands: to check and sign, or with its outcome.
func showDraft(v *visit) *page.Page {
	d, ok := v.drafts.Get(v.r.PathValue("draft"))
	if !ok {
		return v.notFound()
	}
	return v.draftPage(d)
}

func (v *visit) draftPage(d draft.Draft) *page.Page {
	if d.IsRecovery() {
		return v.catalog.RecoveryPage(v, &d)
	}
	if v.namesFresh = d.Failure != nil || d.State == draft.Unconfirmed; !v.namesFresh {
		v.loadSelf()
	}
	defer func() { v.err = nil }() // the draft's own state matters most when no node answers
	p := &page.Page{Caption: v.heading(&d)}
	if v.in.Values.Has("repeated") && d.State != draft.Unsigned {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("此业务已经签署过，没有重复提交。", "This was already signed. It was not sent twice.")})
	}
	v.addUploadWarning(p, &d)
	switch d.State {
	case draft.Unsigned:
		v.describeUnsigned(p, &d)
	case draft.Unconfirmed:
		v.describeUnconfirmed(p, &d)
	case draft.Circulating:
		v.describeCirculating(p, &d)
	default:
		v.describeReceipt(p, &d)
	}
	return p
}

func (v *visit) describeUnsigned(p *page.Page, d *draft.Draft) {
	back := page.Link{Text: v.T("返回修改", "Change"), Href: v.link("") + originOf(d).back}
	if strings.HasPrefix(originOf(d).back, "review") { // somebody else has entered it
		back.Text = v.T("返回", "Go back")
	}
	if d.Refusal == nil {
		p.Caption, p.Title = v.T("核对并签名", "Check and sign"), p.Caption
		var meanings []string
		for _, op := range effective(d) {
			if a := v.catalog.Of(&op); a.MeaningIf == nil || a.MeaningIf(&op) {
				meanings = appendNew(meanings, v.Show(a.Meaning))
			}
		}
		p.Lead = strings.TrimSpace(strings.Join(meanings, " "))
	}
	switch {
	case d.Refusal != nil:
		p.Title = v.T("账本不会受理此业务", "The ledger would reject this")
		p.Lead = v.T("这只是试运行：没有签署或登记任何内容。", "This was only a dry run. Nothing was signed or booked.")
		why := v.explainRejection(d.Refusal, effective(d))
		if changed := v.staleQuote(d, d.Refusal); changed != nil && d.Revised {
			why, back.Text = changed, v.T("按最新盘口重新申报", "Get a new quote")
		}
		p.Add(why)
	case d.Expired():
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("试运行已超过%v分钟，请返回后重新提交。",
			"The dry run is more than %v minutes old. Go back and submit the form again.", int(draft.Lifetime.Minutes()))})
	case d.Failure != nil:
		_, m := v.explainError(d.Failure)
		m.Lines = append([]string{v.T("没有登记任何内容，可以再次签名。", "Nothing was booked. You can sign again.")},
			m.Lines...)
		p.Add(m)
	default:
		p.Add(v.routeMessage(d))
	}
	p.Add(v.verdict(d)...)
	back.Primary = true
	if d.Refusal != nil || d.Expired() {
		p.Add(v.summary(d)...)
		p.Add(page.Buttons{back})
		raiseWarnings(p)
		return
	}
	sign := &page.Form{Action: v.link("check/" + d.ID), Back: back, Buttons: v.signingButtons(d)}
	if d.Revised {
		p.Blocks = slices.Insert(p.Blocks, 0, page.Block(topWarning{&page.Message{Tone: page.Waiting,
			Title: v.T("签名页生成后账本已有变动，因此没有签名。请重新核对。",
				"The ledger changed while this page was open, so nothing was signed. Check it again.")}}))
		sign.Fields = []page.Field{heightField(d)}
	}
	p.Add(v.summary(d, slices.Concat(v.effects(d), v.blocksOf(d, v.catalog.Notes...))...)...)
	p.Add(v.wayOut(d))
	raiseWarnings(p)
	checks, slips := v.runChecks(d)
	p.Blocks = slices.Concat(v.pitfalls(d), checks, p.Blocks)
	v.addRepetition(p, sign, d)
	v.addSlips(p, sign, d, slips)
	v.addUploadRefusal(p, sign, d)
	p.Add(sign)
}

// heightField returns, with a form, the height of the preview that its page has shown.
func heightField(d *draft.Draft) page.Field {
	return page.Field{Name: "height", Control: page.Hidden, Value: strconv.FormatUint(d.Preview.GetHeight(), 10)}
}

func (v *visit) shownHeight() uint64 {
	height, _ := strconv.ParseUint(v.in.Values.Get("height"), 10, 64) // 0 confirms nothing
	return height
}

// topWarning is a part of a summary that the signer must see first.
type topWarning struct{ *page.Message }

// raiseWarnings moves each topWarning to the top. No message below one is green.
func raiseWarnings(p *page.Page) {
	var top, rest []page.Block
	for _, b := range p.Blocks {
		if w, ok := b.(topWarning); ok {
			top = append(top, w.Message)
		} else {
			rest = append(rest, b)
		}
	}
	for _, b := range rest {
		if m, ok := b.(*page.Message); ok && top != nil && m.Tone == page.Good {
			m.Tone = ""
		}
	}
	p.Blocks = append(top, rest...)
}

func (v *visit) describeUnconfirmed(p *page.Page, d *draft.Draft) {
	p.Title = v.T("结果尚未确认", "The outcome is not known yet")
	m := &page.Message{Tone: page.Waiting, Title: v.T("已签名并发出，但未收到回执。它可能已经登记。",
		"This was signed and sent, but no receipt came. It may have been booked."), Lines: []string{
		v.T("请勿重新填写表单。点击下方按钮会重发同一笔账本交易；无论重发多少次，账本都只登记一次。重启工作台后也可继续。",
			"Do not fill in the form again. The button resends the same transaction, which the ledger books only once. "+
				"This also works after a restart of the desk."),
	}}
	if d.Failure != nil {
		_, cause := v.explainError(d.Failure)
		m.Lines = append(m.Lines, cause.Lines...)
	}
	p.Add(m, &page.Form{Action: v.link("check/" + d.ID),
		Buttons: []page.Button{{Label: v.T("重发并查询结果", "Send again and get the receipt")}}})
	p.Add(v.summary(d)...)
}
