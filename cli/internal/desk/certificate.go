package desk

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/certificate"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/query"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// proofLink downloads the proof of a transaction, as a page that holds it and can be verified offline.
func (v *visit) proofLink(id []byte) page.Link {
	if len(id) == 0 || v.config.Founding.LogOrigin == "" {
		return page.Link{Text: page.None}
	}
	return page.Link{Text: v.T("下载凭证", "Download proof"), Href: v.link(fmt.Sprintf("proof/%x", id))}
}

func (v *visit) policy() (*proof.Policy, error) {
	if p := v.config.Policy; p != nil {
		return p, nil
	}
	text, err := query.Policy(v.ctx, v.client, &v.config.Founding, 0)
	if err != nil {
		return nil, err
	}
	return proof.ParsePolicy(text)
}

// certify fetches the proof of a transaction and verifies it.
func (v *visit) certify(id []byte) (*certificate.Certificate, error) {
	policy, err := v.policy()
	if err != nil {
		return nil, err
	}
	out, err := v.client.GetProof(v.ctx, &api.GetProofRequest{Id: id})
	if err != nil {
		return nil, err
	}
	c, err := certificate.Sources{Receipt: out.Receipt, Leaf: out.Record}.Certify(policy)
	if err == nil && !bytes.Equal(c.Main.Outcome().Id, id) {
		err = errors.New("the node sent the proof of another transaction")
	}
	return c, err
}

func serveProof(v *visit) *page.Page {
	id, err := tx.ParseID(v.r.PathValue("id"))
	if err != nil {
		return v.notFound()
	}
	c, err := v.certify(id[:])
	if errors.Is(err, tx.ErrLaterRelease) && c != nil && bytes.Equal(c.Main.Outcome().Id, id[:]) {
		return v.sendFile(fmt.Sprintf("proof-%d.tlog-proof", c.Main.Index), c.Main.File(), nil) // it proves the same
	}
	if v.fail(err); err != nil {
		return nil
	}
	content, err := c.ForVersion(v.head.ProtocolVersion).Page()
	return v.sendFile(fmt.Sprintf("proof-%d.html", c.Main.Index), content, err)
}

// showCertificate is one page that says a year's obligation is fulfilled, and names the decisions that prove it.
func showCertificate(v *visit) *page.Page {
	o, _ := v.chosenObligation()
	if o == nil {
		return v.notFound()
	}
	p := &page.Page{Caption: v.T("全国碳排放权交易市场", "National carbon emission trading market"),
		Title: v.T("%v年度履约证明", "Compliance certificate for %v", o.Year)}
	if covered(o) < o.Due {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("足额清缴并经批准后才能出具证明。目前已清缴%v，应清缴%v。",
			"There is no certificate until the obligation is fulfilled. So far %v of %v are approved.", covered(o), o.Due)})
		return p
	}
	p.Add(&page.Confirmation{Title: v.Label(o.State),
		Text: v.T("%v年度：应清缴%[3]v，已清缴%[2]v。", "%v: %v of %v.", o.Year, covered(o), o.Due)},
		page.Facts{
			{Label: v.T("单位名称", "Company"), Value: v.self.Name},
			{Label: v.T("统一社会信用代码", "Unified social credit code"), Value: v.self.USCC},
			{Label: v.T("省级主管部门", "Province"), Value: v.name(o.Region)},
			{Label: v.T("其中", "Of which"),
				Value: v.T("配额%v，CCER抵销%v", "%v in allowances, %v in CCER", o.Surrendered, o.Offset)},
			{Label: v.T("完成日期", "Completed on"), Value: v.Show(o.Completed)},
		})
	if decisions := v.provenDecisions(p, o); len(decisions.Rows) > 0 {
		p.Add(decisions)
	}
	p.Add(v.siteCode("companies/" + url.PathEscape(v.self.Id))...)
	p.Add(
		page.Paragraph(v.T("本页是账本记录的摘要，本身没有签名。请连同各项凭证一并保存：任何人都可以在公众网站的“核验”页面核验凭证。",
			"This page summarises the ledger and is not itself signed. Keep the proofs with it: anyone can check them on the public site, under Verify.")),
		page.PrintButton{})
	return p
}

// siteAddress returns the address of the public site, or "". A flag for the same network overrides a stored network file.
func (v *visit) siteAddress() string {
	own, given := v.config.Network, v.desk.server.started.Network
	switch {
	case own == nil:
		return ""
	case given != nil && given.Site != "" && bytes.Equal(given.Genesis, own.Genesis):
		return given.Site
	}
	return own.Site
}

// siteCode returns a QR code and the printed address of a page of the public site. path is escaped, lies below the site's
// language, and may have a query. A desk that does not know the site prints neither.
func (v *visit) siteCode(path string) []page.Block {
	site := v.siteAddress()
	if site == "" {
		return nil
	}
	address := strings.TrimRight(site, "/") + v.T("/", "/en/") + strings.TrimPrefix(path, "/")
	picture, size, err := certificate.QRCode(address)
	v.fail(err)
	return []page.Block{&page.Columns{
		Left: []page.Block{&page.Message{Title: v.T("扫码或打开以下网址，在公众网站上核对", "Scan the code or open this address to check the public record"),
			Links: []page.Link{{Text: address, Href: address}}}},
		Right: []page.Block{&page.QRCode{Label: v.T("公众网站网址的二维码", "QR code of the address on the public site"), Path: picture, Size: size}},
	}}
}

// provenDecisions lists the approved applications of an obligation, and the registration numbers of the decisions. It
// warns on the page of a decision whose proof it cannot verify.
func (v *visit) provenDecisions(p *page.Page, o *tx.Obligation) *page.Table {
	t := v.table(text("批准记录", "Decisions"),
		text("品种|数量（吨）|批准日|登记号|凭证", "Vintage|Tonnes|Approved on|Registration number|Evidence"))
	for _, a := range v.applications(api.ListApplicationsRequest{Beneficiary: v.self.Id, State: tx.ApplicationApproved}) {
		if a.Year != o.Year || a.Kind == tx.CarryOverApplication {
			continue
		}
		number := page.None
		c, err := v.certify(a.DecidedBy)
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
		t.Row(a.Instrument+a.Batch, a.Tonnes, a.Decided, number, v.proofLink(a.DecidedBy))
	}
	return t
}

func approves(op *tx.Operation, a *tx.Application) bool {
	decision := a.Decision(true)
	decision.Remark = a.Remark
	return decision.Equal(op.GetDecideApplication())
}
