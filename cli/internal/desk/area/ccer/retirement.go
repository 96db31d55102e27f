package ccer

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/url"
	"reflect"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/reversed"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

func showRetirement(f *projectForm) {
	free, s := domain.FreeCCER(f.Visit, f.Self.Id), standingOf(f.Visit, f.Self.Id)
	basic := f.Generated.Rule.Operation == "CancelCCER" // it allows neither compensation nor use abroad
	if s.Owed > 0 && basic {
		f.Redirect(domain.CCERRetireLink(f.Visit, f.In.Values.Get("Batch")))
		return
	}
	f.Page.Lead = f.T("注销记录向社会公开。", "A retirement is public.")
	if s.Owed > 0 {
		f.Page.Add(&page.Message{Tone: page.Waiting, Title: f.T("本单位须于%v前等量注销%v，此前不能为其他用途注销。",
			"By %v you must retire %v as compensation. Until then no other purpose is possible.", s.Deadline, s.Owed)})
		f.Omit("Beneficiary")
	}
	if len(free) == 0 {
		f.Page.Add(&page.Message{Title: f.T("本单位没有可注销的CCER。已挂单、质押或冻结的不能注销。",
			"You have no CCER to retire. Those that are offered, pledged or frozen cannot be retired.")})
		f.Inputs = nil
		return
	}
	if f.MayAsk("Offset") && s.Owed == 0 {
		f.Page.Add(&page.Message{Lines: []string{f.T("在此注销不计入全国碳市场履约。",
			"A retirement here does not count for the national market.")},
			Links: []page.Link{{Text: f.T("申请用CCER抵销清缴", "Apply for an offset instead"),
				Href: f.Action("Offset", "Batch", f.In.Values.Get("Batch"))}}})
	}
	purposes := []tx.CancellationKind{tx.CorporateOffset, tx.EventNeutrality, tx.LocalOffset, tx.VoluntaryBenefit}
	if s.Owed > 0 {
		purposes = []tx.CancellationKind{tx.Compensation}
	} else if !basic && domain.Parameters(f.Visit)["ccer.abroad"] == "on" {
		purposes = append(purposes, tx.TransferAbroad)
	}
	f.Omit("Cancellation")
	if !slices.Contains(purposes, tx.TransferAbroad) {
		f.Omit("Country", "Authorisation", "Adjusted")
	}
	f.offer("Batch", domain.CCERHoldingOptions(f.Visit, free))
	*f.Field("Kind") = page.Field{Name: "Kind", Label: f.Field("Kind").Label,
		Control: page.Radios, Options: enumOptions(f.Visit, purposes...)}
}

func readRetirement(f *projectForm) any {
	f.Omit("Cancellation")
	o := readGenerated(f)
	// The number must be unique on the whole ledger, and others must not be able to take it first.
	number := fmt.Sprintf("ZX-%d-%s", int32(f.Head.Day), rand.Text()[:8])
	number = cmp.Or(form.Optional[string](f.In, "Cancellation"), number)
	reflect.ValueOf(o).Elem().FieldByName("Cancellation").SetString(number)
	return o
}

func retirementRemedy(v *core.Visit, m *page.Message, no *tx.Rejection, _ *tx.Operation) {
	if no.Reason == tx.CancellationUsed {
		m.Lines = append(m.Lines, v.T("此注销编号已经用过。如是另一笔注销，请换一个编号。",
			"This number is taken. For another retirement, enter a new one."))
	}
}

func retirement(v *core.Visit, number string) (tx.SerialRange, error) {
	out, err := domain.CCERData(v).GetSerialRange(v.Ctx, &ccerdata.GetSerialRangeRequest{Cancellation: number})
	return out.GetRange(), err
}

func retirementLink(v *core.Visit, number string) page.Link {
	return page.Link{Text: v.T("注销证明", "Retirement certificate"), Href: v.Link("ccer", "retirement", number)}
}

// retirementsTable lists the party's retirements and offsets, newest first.
func retirementsTable(v *core.Visit) *page.Table {
	t := v.Table(text("注销记录", "Retirements"),
		text("序列号|数量（吨）|用途|注销日|证明", "Serial numbers|Tonnes|For|Date|Certificate"))
	t.Empty = v.T("注销CCER后，可在此打印证明。", "After you retire CCER, their certificate is here.")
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
		{Label: v.T("项目", "Project"), Value: r.ProjectName, Note: vintageOf(v, r.Batch)},
		{Label: v.T("用途", "For"), Value: v.Label(r.Kind), Note: r.Purpose},
		{Label: v.T("使用国", "Country of use"), Value: r.Country, Note: r.Authorisation},
		{Label: v.T("注销日", "Date"), Value: v.Show(r.Day)},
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
	p.AsDocument(domain.LedgerImprint(v, r.Cancellation, r.Day))
	return p
}

// reversibleOptions lists the cancellations that the CCER registry can still reverse.
func reversibleOptions(v *core.Visit) (all []page.Option) {
	for _, r := range core.List(v, domain.CCERData(v).ListSerialRanges, &ccerdata.ListSerialRangesRequest{},
		(*ccerdata.ListSerialRangesResponse).GetRanges) {
		if r.ReversibleUntil >= v.Head.Day && r.Tonnes() > 0 {
			all = append(all, page.Option{Value: r.Cancellation,
				Label: core.JoinNames(r.Cancellation, v.Name(r.Owner), v.Show(r.Tonnes()))})
		}
	}
	return all
}
