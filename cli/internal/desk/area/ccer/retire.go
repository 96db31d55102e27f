package ccer

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"reflect"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func showRetirement(f *projectForm) {
	free, s := domain.CCERFree(f.Visit, f.Self.Id), ccerStanding(f.Visit, f.Self.Id)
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
		Control: page.Radios, Options: ccerEnumOptions(f.Visit, purposes...)}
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
		m.Lines = append(m.Lines, v.T("此注销编号已经用过。如是另一笔注销，请换一个编号。", "This number is taken. For another retirement, enter a new one."))
	}
}
