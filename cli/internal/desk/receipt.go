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
		receipts.Row(page.Cell{Text: fmt.Sprint(r.Index), Note: part.ID.String()}, result, r.Time, v.proofLink(r.Id))
	}
	if no := d.Rejection(); no != nil {
		p.Title = v.T("账本拒绝了此业务", "The ledger rejected this")
		p.Lead = v.T("没有登记任何内容。", "Nothing was booked.")
		if accepted > 0 {
			p.Lead = v.T("前%v笔交易已登记，其余未登记。",
				"The first %v transactions were booked, and the others were not.", accepted)
		}
		p.Add(v.explainRejection(no, d.Operations()),
			page.Buttons{{Text: v.T("返回修改", "Change"), Href: v.link("") + originOf(d).back}})
	} else {
		p.Add(v.confirmation(d)...)
	}
	p.Add(v.summary(d)...)
	p.Add(v.consequences(d)...)
	p.Add(receipts, page.PrintButton{})
}

// confirmation says what an accepted draft has achieved, and what comes next.
func (v *visit) confirmation(d *draft.Draft) []page.Block {
	operations := d.Operations()
	last := &operations[len(operations)-1]
	done := &page.Confirmation{Title: v.T("已登记", "Booked"), Text: v.T("业务已办理完毕。", "There is nothing more to do.")}
	next := page.Buttons{{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")}}
	switch {
	case d.Route == draft.Prepare:
		done.Title = v.T("已提交复核", "Sent for approval")
		done.Text = v.T("同事在其工作台复核后才会生效。", "It takes effect when a colleague approves it at their desk.")
	case last.GetApprove() != nil:
		done.Title = v.T("已复核", "Approved")
		if v.stillWaiting(tx.ID(last.GetApprove().Prepared)) {
			done.Text = v.T("还须其他同事复核后才会生效。", "It takes effect when more colleagues have approved it.")
		} else if v.err != nil {
			done.Text = v.T("您的复核已登记。", "Your approval is booked.")
		}
	case last.GetTakeOrders() != nil || last.GetTakeBest() != nil || last.GetAcceptBlock() != nil:
		done.Title = v.T("已成交", "Traded")
		done.Text = v.T("配额和资金在今日收市后交收。", "Allowances and money change hands after today's close.")
		next = append(next, page.Link{Text: v.T("返回交易", "Back to trading"), Href: v.link("") + originOf(d).screen()})
	case last.OrderReference() != nil:
		done.Title = v.T("申报已登记", "Order placed")
		done.Text = v.T("相应的资金或配额已锁定，直至成交、撤单或收市。",
			"Its money or allowances are locked until it trades, you withdraw it, or the day closes.")
		next = append(next, page.Link{Text: v.T("返回交易", "Back to trading"), Href: v.link("") + originOf(d).screen()})
	case draft.OwnName(last) != nil:
		done.Title = v.T("申请已提交", "Application submitted")
		done.Text = v.T("正在等待审核，进度见首页。", "It now waits for a decision. The home page shows its progress.")
	}
	return []page.Block{done, next}
}
