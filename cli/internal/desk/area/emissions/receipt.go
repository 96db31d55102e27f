package emissions

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// reportEmissionYear reports on the emission year that operations advance, if they are all about one.
func reportEmissionYear(o *core.Receipt, done []tx.Operation) {
	var company string
	var year tx.Year
	for i := range done {
		if !slices.Contains(yearActions, o.Visit.Catalog.Of(&done[i])) {
			continue
		}
		m := form.Message(&done[i])
		c, y := cmp.Or(signed.Get[string](m, "Entity"), signed.Get[string](m, "Origin"), o.Party), signed.Get[tx.Year](m, "Year")
		if company != "" && (c != company || y != year) {
			o.Step("各单位的下一步见“排放数据”。", "Emissions shows each company's next step.")
			o.LinkScreen("emissions")
			return
		}
		company, year = c, y
	}
	if company == "" {
		return
	}
	v, p := o.Visit, domain.FindEmissionYear(o.Lookup, company, year).Progress
	if p.Next == "" {
		o.Unread()
		return
	}
	switch form.Content(&done[len(done)-1]).(type) {
	case *tx.FileEvidence:
		o.Result("月度存证：应提交%v份，已提交%v份。", "Monthly evidence: %[2]v of %[1]v filed.", p.MonthsDue, p.MonthsFiled)
	case *tx.FileReport:
		o.Result("%v年度报告排放量为%v。", "Reported emissions for %v: %v.", year, p.Reported)
	case *tx.SubmitVerification, *tx.ConfirmVerification:
		o.Result("%v年度经核查的排放量为%v。", "Verified emissions for %v: %v.", year, p.Verified)
	}
	href := companyYearLink(v, company, year)
	if company == v.Self.Id {
		href = v.Link("emissions", "year", year)
	}
	openFindings(o, company, year, href)
	if next := stepLink(v, &p); p.Next != "done" && p.Next != "ended" {
		o.Step("%v年度的下一环节：%v。", "The next step for %v: %v.", year, next.Text)
		o.Link(next.Text, next.Href)
	}
	if p.FindingsOpen == 0 {
		o.Link(v.T("查看%v年度排放数据", "See the emissions of %v", year), href)
	}
}

func openFindings(o *core.Receipt, company string, year tx.Year, href string) {
	var open []tx.Finding
	if !o.Visit.Attempt(func() { open = findings(o.Visit, year, company, true) }) {
		o.Unread()
	}
	var deadlines []tx.Day
	for i := range open {
		if open[i].Answered == 0 {
			deadlines = append(deadlines, answerBy(&open[i]))
		}
	}
	if len(open) > 0 {
		o.Result("%v年度有%v项问题未关闭，其中%v项待答复。",
			"Open findings for %v: %v. Without an answer: %v.", year, len(open), len(deadlines))
		o.Link(o.Visit.T("查看问题", "See the findings"), href)
	}
	if len(deadlines) > 0 {
		o.Step("%v须答复这些问题，最早的期限为%v。",
			"%v must answer the findings, the first by %v.", o.Account(company), slices.Min(deadlines))
	}
}
