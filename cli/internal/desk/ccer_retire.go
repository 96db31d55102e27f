package desk

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// ccerRetireLink leads to the form that retires a batch, or any.
func (v *visit) ccerRetireLink(batch string) string {
	if v.head.ProtocolVersion < 2 {
		return v.action("CancelCCER", "Batch", batch)
	}
	return v.action("RetireCCER", "Batch", batch)
}

// purposes returns what the ledger lets the own party retire credits for with this operation.
func (f *ccerForm) purposes(owed tx.Tonnes) []tx.CancellationKind {
	all := []tx.CancellationKind{tx.CorporateOffset, tx.EventNeutrality, tx.LocalOffset, tx.VoluntaryBenefit}
	switch named := f.generated.Rule.Operation == "RetireCCER"; {
	case named && owed > 0:
		return []tx.CancellationKind{tx.Compensation}
	case named && f.parameters()["ccer.abroad"] == "on":
		return append(all, tx.TransferAbroad)
	}
	return all
}

func (f *ccerForm) showRetirement() {
	free, s := f.ccerFree(f.self.Id), f.ccerStanding(f.self.Id)
	if s.Owed > 0 && f.generated.Rule.Operation != "RetireCCER" {
		f.redirect(f.ccerRetireLink(f.in.Values.Get("Batch")))
		return
	}
	f.page.Lead = f.T("注销记录向社会公开。", "A retirement is public.")
	if s.Owed > 0 {
		f.page.Add(&page.Message{Tone: page.Waiting, Title: f.T("本单位须于%v前等量注销%v，此前不能为其他用途注销。",
			"By %v you must retire %v as compensation. Until then no other purpose is possible.", s.Deadline, s.Owed)})
		f.drop("Beneficiary")
	}
	if len(free) == 0 {
		f.page.Add(&page.Message{Title: f.T("本单位没有可注销的CCER。已挂单、质押或冻结的不能注销。",
			"You have no CCER to retire. Those that are offered, pledged or frozen cannot be retired.")})
		f.form = nil
		return
	}
	if f.mayAsk("Offset") && s.Owed == 0 {
		f.page.Add(&page.Message{Lines: []string{f.T("在此注销不计入全国碳市场履约。",
			"A retirement here does not count for the national market.")},
			Links: []page.Link{{Text: f.T("申请用CCER抵销清缴", "Apply for an offset instead"),
				Href: f.action("Offset", "Batch", f.in.Values.Get("Batch"))}}})
	}
	purposes := f.purposes(s.Owed)
	if f.drop("Cancellation"); !slices.Contains(purposes, tx.TransferAbroad) {
		f.drop("Country", "Authorisation", "Adjusted")
	}
	f.offer("Batch", f.ccerHoldingOptions(free))
	f.describe("Batch", text("注销哪批减排量", "Credits to retire"), "")
	*f.field("Kind") = page.Field{Name: "Kind", Label: f.T("用途", "For"),
		Control: page.Radios, Options: ccerEnumOptions(f.visit, purposes...)}
	f.describe("Beneficiary", text("受益人", "Beneficiary"),
		f.T("载于注销证明。留空则为本单位。", "Printed on the certificate. Leave it empty for yourself."))
	f.describe("Purpose", text("用途说明", "Description"),
		f.T("如活动名称，或所抵销排放的年度。", "Such as the event, or the year whose emissions are offset."))
	f.field("Country").Hint = f.T("仅转往境外时填写：两位国家代码，如SG。", "Only for use abroad: a two-letter code, such as SG.")
}

func (f *ccerForm) readRetirement() tx.Operation {
	f.omit("Cancellation")
	op := f.readGenerated()
	m := form.Message(&op)
	// The number must be unique on the whole ledger, and others must not be able to take it first.
	number := fmt.Sprintf("ZX-%d-%s", int32(f.head.Day), rand.Text()[:8])
	m.FieldByName("Cancellation").SetString(cmp.Or(form.Optional[string](f.in, "Cancellation"), number))
	return op
}

func (v *visit) ccerHoldingTable() *page.Table {
	t := v.table(text("持有的CCER", "CCER held"), text("批次|数量（吨）|办理|项目|可用（吨）", "Batch|Tonnes|Action|Project|Free (t)"))
	held := v.credits()
	if len(held) == 0 {
		return t
	}
	projects, free := map[string]page.Link{}, map[string]tx.Tonnes{}
	for _, b := range v.ccerBatches(0) {
		projects[b.Batch] = page.Link{Text: b.ProjectName, Href: v.ccerProjectLink(b.Project)}
	}
	for _, h := range v.ccerFree(v.self.Id) {
		free[h.Batch] = h.Tonnes
	}
	for _, h := range held {
		action := page.Link{Text: page.None}
		if free[h.Batch] > 0 {
			action = page.Link{Text: v.T("注销", "Retire"), Href: v.ccerRetireLink(h.Batch)}
		}
		t.Row(h.Batch, h.Tonnes, action, projects[h.Batch], free[h.Batch])
	}
	return t
}

func retirementRemedy(v *visit, m *page.Message, no *tx.Rejection, _ *tx.Operation) {
	if no.Reason == tx.CancellationUsed {
		m.Lines = append(m.Lines, v.T("此注销编号已经用过。如是另一笔注销，请换一个编号。", "This number is taken. For another retirement, enter a new one."))
	}
}
