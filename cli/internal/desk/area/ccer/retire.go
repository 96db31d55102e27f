package ccer

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// purposes returns what the ledger lets the own party retire credits for with this operation.
func (f *ccerForm) purposes(owed tx.Tonnes) []tx.CancellationKind {
	all := []tx.CancellationKind{tx.CorporateOffset, tx.EventNeutrality, tx.LocalOffset, tx.VoluntaryBenefit}
	switch named := f.generated.Rule.Operation == "RetireCCER"; {
	case named && owed > 0:
		return []tx.CancellationKind{tx.Compensation}
	case named && domain.Parameters(f.Visit)["ccer.abroad"] == "on":
		return append(all, tx.TransferAbroad)
	}
	return all
}

func (f *ccerForm) showRetirement() {
	free, s := domain.CCERFree(f.Visit, f.Self.Id), ccerStanding(f.Visit, f.Self.Id)
	if s.Owed > 0 && f.generated.Rule.Operation != "RetireCCER" {
		f.Redirect(domain.CCERRetireLink(f.Visit, f.In.Values.Get("Batch")))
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
	if f.MayAsk("Offset") && s.Owed == 0 {
		f.page.Add(&page.Message{Lines: []string{f.T("在此注销不计入全国碳市场履约。",
			"A retirement here does not count for the national market.")},
			Links: []page.Link{{Text: f.T("申请用CCER抵销清缴", "Apply for an offset instead"),
				Href: f.Action("Offset", "Batch", f.In.Values.Get("Batch"))}}})
	}
	purposes := f.purposes(s.Owed)
	f.drop("Cancellation")
	if !slices.Contains(purposes, tx.TransferAbroad) {
		f.drop("Country", "Authorisation", "Adjusted")
	}
	f.offer("Batch", domain.CCERHoldingOptions(f.Visit, free))
	f.describe("Batch", text("注销哪批减排量", "Credits to retire"), "")
	*f.field("Kind") = page.Field{Name: "Kind", Label: f.T("用途", "For"),
		Control: page.Radios, Options: ccerEnumOptions(f.Visit, purposes...)}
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
	number := fmt.Sprintf("ZX-%d-%s", int32(f.Head.Day), rand.Text()[:8])
	m.FieldByName("Cancellation").SetString(cmp.Or(form.Optional[string](f.In, "Cancellation"), number))
	return op
}

func retirementRemedy(v *core.Visit, m *page.Message, no *tx.Rejection, _ *tx.Operation) {
	if no.Reason == tx.CancellationUsed {
		m.Lines = append(m.Lines, v.T("此注销编号已经用过。如是另一笔注销，请换一个编号。", "This number is taken. For another retirement, enter a new one."))
	}
}
