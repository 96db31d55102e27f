package ccer

import (
	"bytes"
	"slices"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

func projectOf(op *tx.Operation) tx.ProjectNumber {
	return signed.Get[tx.ProjectNumber](form.Message(op), "Project")
}

func reportOf(op *tx.Operation) uint32 { return signed.Get[uint32](form.Message(op), "Report") }

func projectResult(o *core.Receipt, op *tx.Operation) {
	o.Link(o.Visit.T("查看项目", "See the project"), domain.CCERProjectLink(o.Visit, projectOf(op)))
}

func priceResult(o *core.Receipt, op *tx.Operation) {
	m := op.GetSetCCERPrice()
	o.Result("%v的基准价为每吨%v，自登记后的下一交易日起生效，届时显示在项目页和行情中。",
		"The base price of %v is %v a tonne. It applies, and is shown, from the trading day after this booking.",
		m.Batch, m.Price)
	o.LinkScreen("ccer")
}

func designResult(o *core.Receipt, op *tx.Operation) {
	m := op.GetPublishProject()
	o.SetTitle("项目已公示", "Project published")
	describeFile(o, fileQuery{Party: o.Party}, func(f *tx.ProjectFile) bool {
		return f.Report == 0 && bytes.Equal(f.DocumentSha256, m.DesignSha256) &&
			domain.NamesOf(o.Lookup).Project(f.Project).Design.Facility == m.Facility
	})
}

func reportResult(o *core.Receipt, op *tx.Operation) {
	m := op.GetPublishReport()
	o.SetTitle("减排量已公示", "Report published")
	describeFile(o, fileQuery{Project: m.Project},
		func(f *tx.ProjectFile) bool { return f.From == m.From && bytes.Equal(f.DocumentSha256, m.ReportSha256) })
}

func fileResult(o *core.Receipt, op *tx.Operation) {
	describeFile(o, fileQuery{Project: projectOf(op)},
		func(f *tx.ProjectFile) bool { return f.Report == reportOf(op) })
}

// describeFile reports on the newest file that matches.
func describeFile(o *core.Receipt, in fileQuery, matches func(*tx.ProjectFile) bool) {
	v := o.Visit
	defer o.LinkScreen("ccer")
	var all []tx.ProjectFile
	v.Attempt(func() { all = listFiles(v, in) })
	for _, f := range slices.Backward(all) {
		if !matches(&f) {
			continue
		}
		o.Result("项目编号%v。%v（%v）。", "Project number %v. %v (%v).",
			f.Project, fileName(v, &f), caption(v, ccerview.States[f.State]))
		if f.Report != 0 {
			o.Result("减排量%v。", "Reduction: %v.", f.Tonnes)
			v.Attempt(func() {
				if years := computedYears(v, &f); len(years) > 0 && totalTonnes(years) != f.Tonnes {
					o.Result("按现有绿证和扣减数据，可签发%v。",
						"With today's certificates and deductions, %v can be issued.", totalTonnes(years))
				}
			})
		}
		if f.Turn == tx.PublicsTurn {
			o.Step("公示至%v，之后由审定与核查机构出具意见。",
				"Comments are open until %v. Then the body gives its opinion.", f.CommentsUntil)
		} else if f.Turn != tx.NobodysTurn {
			o.Step("下一办理方：%v。", "It now waits for: %v.", caption(v, ccerview.Turns[f.Turn]))
		}
		action := nextStep(v, &f, 0)
		if action.Href == "" && action.Text != page.None {
			o.Step("%v。", "%v.", action.Text)
		}
		o.Link(action.Text, action.Href)
		o.Link(v.T("查看项目", "See the project"), fileLink(v, &f))
		return
	}
	o.Unread()
}

func retirementResult(o *core.Receipt, op *tx.Operation) {
	number := signed.Get[string](form.Message(op), "Cancellation")
	o.SetTitle("CCER已注销", "CCER retired")
	r, err := retirement(o.Visit, number)
	if err == nil {
		o.Result("已注销%v，序列号%v。", "%v retired, with the serial numbers %v.", r.Tonnes(), r.Serials())
		certificate := retirementLink(o.Visit, number)
		o.Link(certificate.Text, certificate.Href)
	} else if o.Visit.Head.ProtocolVersion > 1 { // version 1 has no serial numbers
		o.Unread()
	}
	o.LinkScreen("ccer")
}

// forcedOutcome says how far forced cancellations have paid an owner's debt. The ledger keeps only their sum.
func forcedOutcome(b *core.Booking, op *tx.Operation) string {
	owner := op.GetForceCompensation().Owner
	s := core.Remembered(b.Lookup, owner, func() (tx.OwnerStanding, error) { return standingOf(b.Visit, owner), nil })
	if s.Owner == "" {
		return ""
	}
	return b.Visit.T("累计强制注销%v；现尚欠%v", "forced %v in all; still owed now: %v", s.Forced, s.Owed)
}
