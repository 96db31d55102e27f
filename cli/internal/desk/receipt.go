package desk

import (
	"fmt"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func (v *visit) describeReceipt(p *page.Page, d *draft.Draft) {
	p.Title = v.T("回执", "Receipt")
	receipts := v.table(text("账本记录", "Ledger record"),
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
		receipts.Row(fmt.Sprint(r.Index), result, r.Time, v.proofLink(r.Id))
	}
	if no := d.Rejection(); no != nil {
		p.Title = v.T("账本拒绝了此业务", "The ledger rejected this")
		p.Lead = v.T("没有登记任何内容。", "Nothing was booked.")
		if accepted > 0 {
			p.Lead = v.T("前%v笔账本交易已登记，其余未登记。",
				"The first %v transactions were booked, and the others were not.", accepted)
		}
		why, back := v.explainRejection(no, d.Operations()), page.Link{Text: v.T("返回修改", "Change"), Href: v.link("") + originOf(d).back}
		if changed := v.staleQuote(d, no); changed != nil {
			why, back.Text, back.Primary = changed, v.T("按最新盘口重新申报", "Get a new quote"), true
		}
		p.Add(why, page.Buttons{back})
	} else {
		p.Add(v.confirmation(d)...)
	}
	p.Add(page.Heading(v.T("签署内容", "What was signed")))
	p.Add(v.summary(d, v.effects(d)...)...)
	if accepted > 0 {
		p.Add(v.wayOut(d))
	}
	p.Add(receipts, page.PrintButton{})
}
