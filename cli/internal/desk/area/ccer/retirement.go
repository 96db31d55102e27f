package ccer

import (
	"cmp"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/reversed"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

func retirement(v *core.Visit, number string) (tx.SerialRange, error) {
	out, err := domain.CCERData(v).GetSerialRange(v.Ctx, &ccerdata.GetSerialRangeRequest{Cancellation: number})
	return out.GetRange(), err
}

func retirementLink(v *core.Visit, number string) page.Link {
	return page.Link{Text: v.T("注销证明", "Retirement certificate"), Href: v.Link("ccer", "retirement", number)}
}

// retirementsTable lists the own party's retirements and offsets, newest first.
func retirementsTable(v *core.Visit) *page.Table {
	t := v.Table(text("注销记录", "Retirements"),
		text("序列号|数量（吨）|用途|注销日|证明", "Serial numbers|Tonnes|For|Date|Certificate"))
	all := core.List(v, v.Client.ListCancellations, &api.ListCancellationsRequest{Owner: v.Self.Id},
		(*api.ListCancellationsResponse).GetCancellations)
	slices.SortStableFunc(all, func(a, b tx.Cancellation) int { return cmp.Compare(b.Day, a.Day) })
	for _, c := range all {
		serials, certificate := c.Batch, page.Link{Text: page.None}
		if c.FirstSerial != 0 {
			r := tx.SerialRange{Batch: c.Batch, First: c.FirstSerial, Last: c.FirstSerial + int64(c.Tonnes) - 1, Reversed: c.Reversed}
			serials, certificate = r.Serials(), retirementLink(v, c.Cancellation)
		}
		t.Row(page.Cell{Text: serials, Note: c.Cancellation}, c.Tonnes, v.Label(c.Kind), c.Day, certificate)
	}
	return v.Downloadable("retirements", t)
}

func retirementCertificate(v *core.Visit, number string) *page.Page {
	r, err := retirement(v, number)
	v.Fail(err)
	if err != nil {
		return nil
	}
	if r.Beneficiary == r.Owner { // the ledger's default
		r.Beneficiary = ""
	}
	facts := page.Facts{
		{Label: v.T("注销单位", "Retired by"), Value: v.Name(r.Owner)},
		{Label: v.T("受益人", "Beneficiary"), Value: cmp.Or(r.Beneficiary, v.Name(r.Owner))},
		{Label: v.T("项目", "Project"), Value: r.ProjectName, Note: ccerVintage(v, r.Batch)},
		{Label: v.T("用途", "For"), Value: v.Label(r.Kind), Note: r.Purpose},
		{Label: v.T("使用国", "Country of use"), Value: r.Country, Note: r.Authorisation},
		{Label: v.T("注销日", "Date"), Value: v.Show(r.Day)},
		{Label: v.T("注销编号", "Cancellation number"), Value: r.Cancellation},
	}
	if r.ReversibleUntil != 0 {
		facts = append(facts, page.Fact{Label: v.T("可撤销截止日", "Reversible until"), Value: v.Show(r.ReversibleUntil)})
	}
	var result page.Block = &page.Confirmation{
		Title: v.T("已注销%v", "%v retired", r.Tonnes()), Text: v.T("序列号%v", "Serial numbers %v", r.Serials()),
	}
	if reversal := reversed.Of(&r); r.Reversed != 0 {
		result = &page.Message{Tone: page.Waiting, Title: v.Label(text(reversal.ZH, reversal.EN))}
	}
	p := &page.Page{Title: v.T("CCER注销证明", "CCER retirement certificate"), Blocks: []page.Block{
		result,
		slices.DeleteFunc(facts, func(f page.Fact) bool { return f.Value == "" }),
		page.Paragraph(v.T("本页是账本记录的摘要，本身没有签名。任何人都可以在公众网站上查询这些序列号。",
			"This page summarises the ledger and is not itself signed. Anyone can look up the serial numbers on the public site.")),
	}}
	p.Add(domain.SiteCode(v, "ccer/serial?q="+url.QueryEscape(r.Serials()))...)
	p.Add(page.PrintButton{})
	return p
}

// reversibleOptions lists the cancellations that the CCER registry can still reverse.
func reversibleOptions(v *core.Visit) (all []page.Option) {
	for _, r := range core.List(v, domain.CCERData(v).ListSerialRanges, &ccerdata.ListSerialRangesRequest{},
		(*ccerdata.ListSerialRangesResponse).GetRanges) {
		if r.ReversibleUntil >= v.Head.Day && r.Tonnes() > 0 {
			all = append(all, page.Option{Value: r.Cancellation, Label: core.JoinNames(r.Cancellation, v.Name(r.Owner), v.Show(r.Tonnes()))})
		}
	}
	return all
}
