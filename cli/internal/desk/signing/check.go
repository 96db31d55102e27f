package signing

import (
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

// ShowDraft shows a draft as it stands: to check and sign, or with its outcome.
func ShowDraft(v *core.Visit) *page.Page {
	d, ok := v.Drafts.Get(v.Request.PathValue("draft"))
	if !ok {
		return v.NotFound()
	}
	return DraftPage(v, d)
}

func DraftPage(v *core.Visit, d draft.Draft) *page.Page {
	if d.IsRecovery() {
		return v.Catalog.RecoveryPage(v, &d)
	}
	v.NamesFresh = d.Failure != nil || d.State == draft.Unconfirmed
	if !v.NamesFresh {
		core.LoadSelf(v)
	}
	defer func() { v.Err = nil }() // the draft's own state matters most when no node answers
	p := &page.Page{Caption: Heading(v, &d)}
	if v.In.Values.Has("repeated") && d.State != draft.Unsigned {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("此业务已经签署过，没有重复提交。", "This was already signed. It was not sent twice.")})
	}
	addUploadWarning(v, p, &d)
	switch d.State {
	case draft.Unsigned:
		describeUnsigned(v, p, &d)
	case draft.Unconfirmed:
		describeUnconfirmed(v, p, &d)
	case draft.Circulating:
		describeCirculating(v, p, &d)
	default:
		describeReceipt(v, p, &d)
	}
	return p
}

func describeUnsigned(v *core.Visit, p *page.Page, d *draft.Draft) {
	back := page.Link{Text: v.T("返回修改", "Change"), Href: v.Link("") + OriginOf(d).Back}
	if strings.HasPrefix(OriginOf(d).Back, "review") { // somebody else has entered it
		back.Text = v.T("返回", "Go back")
	}
	if d.Refusal == nil {
		p.Caption, p.Title = v.T("核对并签名", "Check and sign"), p.Caption
		var meanings []string
		for _, op := range Effective(d) {
			if a := v.Catalog.Of(&op); a.MeaningIf == nil || a.MeaningIf(&op) {
				meanings = core.AppendNew(meanings, v.Show(a.Meaning))
			}
		}
		p.Lead = strings.TrimSpace(strings.Join(meanings, " "))
	}
	switch {
	case d.Refusal != nil:
		p.Title = v.T("账本不会受理此业务", "The ledger would reject this")
		p.Lead = v.T("这只是试运行：没有签署或登记任何内容。", "This was only a dry run. Nothing was signed or booked.")
		why := v.ExplainRejection(d.Refusal, Effective(d))
		if changed := staleQuote(v, d, d.Refusal); changed != nil && d.Revised {
			why, back.Text = changed, v.T("按最新盘口重新申报", "Get a new quote")
		}
		p.Add(why)
	case d.Expired():
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("试运行已超过%v分钟，请返回后重新提交。",
			"The dry run is more than %v minutes old. Go back and submit the form again.", int(draft.Lifetime.Minutes()))})
	case d.Failure != nil:
		_, m := v.ExplainError(d.Failure)
		m.Lines = append([]string{v.T("没有登记任何内容，可以再次签名。", "Nothing was booked. You can sign again.")},
			m.Lines...)
		p.Add(m)
	default:
		p.Add(routeMessage(v, d))
	}
	p.Add(Verdict(v, d)...)
	back.Primary = true
	if d.Refusal != nil || d.Expired() {
		p.Add(Summary(v, d)...)
		p.Add(page.Buttons{back})
		RaiseWarnings(p)
		return
	}
	sign := &page.Form{Action: v.Link("check/" + d.ID), Back: back, Buttons: SigningButtons(v, d)}
	if d.Revised {
		p.Blocks = slices.Insert(p.Blocks, 0, page.Block(TopWarning{&page.Message{Tone: page.Waiting,
			Title: v.T("签名页生成后账本已有变动，因此没有签名。请重新核对。",
				"The ledger changed while this page was open, so nothing was signed. Check it again.")}}))
		sign.Fields = []page.Field{HeightField(d)}
	}
	p.Add(Summary(v, d, slices.Concat(Effects(v, d), blocksOf(v, d, v.Catalog.Notes...))...)...)
	p.Add(WayOut(v, d))
	RaiseWarnings(p)
	checks, slips := runChecks(v, d)
	p.Blocks = slices.Concat(pitfalls(v, d), checks, p.Blocks)
	AddRepetition(v, p, sign, d)
	addSlips(v, p, sign, d, slips)
	addUploadRefusal(v, p, sign, d)
	p.Add(sign)
}

// HeightField returns, with a form, the height of the preview that its page has shown.
func HeightField(d *draft.Draft) page.Field {
	return page.Field{Name: "height", Control: page.Hidden, Value: strconv.FormatUint(d.Preview.GetHeight(), 10)}
}

func ShownHeight(v *core.Visit) uint64 {
	height, _ := strconv.ParseUint(v.In.Values.Get("height"), 10, 64) // 0 confirms nothing
	return height
}

// TopWarning is a part of a summary that the signer must see first.
type TopWarning struct{ *page.Message }

// RaiseWarnings moves each TopWarning to the top. No message below one is green.
func RaiseWarnings(p *page.Page) {
	var top, rest []page.Block
	for _, b := range p.Blocks {
		if w, ok := b.(TopWarning); ok {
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

func describeUnconfirmed(v *core.Visit, p *page.Page, d *draft.Draft) {
	p.Title = v.T("结果尚未确认", "The outcome is not known yet")
	m := &page.Message{Tone: page.Waiting, Title: v.T("已签名并发出，但未收到回执。它可能已经登记。",
		"This was signed and sent, but no receipt came. It may have been booked."), Lines: []string{
		v.T("请勿重新填写表单。点击下方按钮会重发同一笔账本交易；无论重发多少次，账本都只登记一次。重启工作台后也可继续。",
			"Do not fill in the form again. The button resends the same transaction, which the ledger books only once. "+
				"This also works after a restart of the desk."),
	}}
	if d.Failure != nil {
		_, cause := v.ExplainError(d.Failure)
		m.Lines = append(m.Lines, cause.Lines...)
	}
	p.Add(m, &page.Form{Action: v.Link("check/" + d.ID),
		Buttons: []page.Button{{Label: v.T("重发并查询结果", "Send again and get the receipt")}}})
	p.Add(Summary(v, d)...)
}
