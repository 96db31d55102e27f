package compliance

import (
	"errors"
	"fmt"
	"net/url"
	"slices"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// showCertificate is one page that says a year's obligation is fulfilled, and names the decisions that prove it.
func showCertificate(v *core.Visit) *page.Page {
	o, _ := chosenObligation(v)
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
			{Label: v.T("其中", "Of which"),
				Value: v.T("配额%v，CCER抵销%v", "%v in allowances, %v in CCER", o.Surrendered, o.Offset)},
			{Label: v.T("完成日期", "Completed on"), Value: v.Show(o.Completed)},
		})
	if decisions := provenDecisions(v, p, o); len(decisions.Rows) > 0 {
		p.Add(decisions)
	}
	p.Add(domain.SiteCode(v, "companies/"+url.PathEscape(v.Self.Id))...)
	p.Add(
		page.Paragraph(v.T("本页是账本记录的摘要，本身没有签名。请连同各项凭证一并保存：任何人都可以在公众网站的“核验”页面核验凭证。",
			"This page summarises the ledger and is not itself signed. Keep the proofs with it: anyone can check them on the public site, under Verify.")),
		page.PrintButton{})
	return p
}

// provenDecisions lists the approved applications of an obligation, and the registration numbers of the decisions. It
// warns on the page of a decision whose proof it cannot verify.
func provenDecisions(v *core.Visit, p *page.Page, o *tx.Obligation) *page.Table {
	t := v.Table(text("批准记录", "Decisions"),
		text("品种|数量（吨）|批准日|登记号|凭证", "Vintage|Tonnes|Approved on|Registration number|Evidence"))
	for _, a := range domain.Applications(v, api.ListApplicationsRequest{Beneficiary: v.Self.Id, State: tx.ApplicationApproved}) {
		if a.Year != o.Year || a.Kind == tx.CarryOverApplication {
			continue
		}
		number := page.None
		c, err := domain.Certify(v, a.DecidedBy)
		if err == nil && !slices.ContainsFunc(c.Main.Operations(), func(op *tx.Operation) bool { return approves(op, &a) }) {
			err = errors.New("the proven transaction does not approve this application")
		}
		if err != nil {
			p.Blocks = slices.Insert(p.Blocks, 0, page.Block(&page.Message{
				Tone: page.Bad, Title: v.T("未能核验申请%v的凭证。",
					"The proof for application %v could not be verified.", a.Application),
				Lines: []string{exit.Message(err)},
			}))
		} else {
			number = fmt.Sprint(c.Main.Index)
		}
		t.Row(a.Instrument+a.Batch, a.Tonnes, a.Decided, number, signing.ProofLink(v, a.DecidedBy))
	}
	return t
}

func approves(op *tx.Operation, a *tx.Application) bool {
	decision := a.Decision(true)
	decision.Remark = a.Remark
	return decision.Equal(op.GetDecideApplication())
}
