package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// yearOperations advance a company's emission year.
var yearOperations = strings.Fields(`SetEnrolment SetFacility RemoveFacility FilePlan FileEvidence RaiseFinding AnswerFinding
	CloseFinding FileReport CommissionBody SubmitVerification ConfirmVerification FileObjection DecideObjection`)

// emissionYears reports on the emission year that operations advance, if they are all about one.
func (o *achievement) emissionYears(done []tx.Operation) {
	var company string
	var year tx.Year
	for i := range done {
		if !slices.Contains(yearOperations, done[i].Name()) {
			continue
		}
		m := form.Message(&done[i])
		c, y := cmp.Or(signed.Get[string](m, "Entity"), signed.Get[string](m, "Origin"), o.party), signed.Get[tx.Year](m, "Year")
		if company != "" && (c != company || y != year) {
			o.step("各单位的下一步见“排放数据”。", "Emissions shows each company's next step.")
			o.linkScreen("emissions")
			return
		}
		company, year = c, y
	}
	if company == "" {
		return
	}
	v, p := o.v, o.emissionYear(company, year).Progress
	if p.Next == "" {
		o.unread()
		return
	}
	switch done[len(done)-1].Name() {
	case "FileEvidence":
		o.result("月度存证：应提交%v份，已提交%v份。", "Monthly evidence: %[2]v of %[1]v filed.", p.MonthsDue, p.MonthsFiled)
	case "FileReport":
		o.result("%v年度报告排放量为%v。", "Reported emissions for %v: %v.", year, p.Reported)
	case "SubmitVerification", "ConfirmVerification":
		o.result("%v年度经核查的排放量为%v。", "Verified emissions for %v: %v.", year, p.Verified)
	}
	href := v.firmYearLink(company, year)
	if company == v.self.Id {
		href = v.link("emissions", "year", year)
	}
	o.openFindings(company, year, href)
	if next := v.stepLink(&p); p.Next != "done" && p.Next != "ended" {
		o.step("%v年度的下一环节：%v。", "The next step for %v: %v.", year, next.Text)
		o.link(next.Text, next.Href)
	}
	if p.FindingsOpen == 0 {
		o.link(v.T("查看%v年度排放数据", "See the emissions of %v", year), href)
	}
}

func (o *achievement) openFindings(company string, year tx.Year, href string) {
	var open []tx.Finding
	if !o.v.attempt(func() { open = o.v.findings(year, company, true) }) {
		o.unread()
	}
	var deadlines []tx.Day
	for i := range open {
		if open[i].Answered == 0 {
			deadlines = append(deadlines, answerBy(&open[i]))
		}
	}
	if len(open) > 0 {
		o.result("%v年度有%v项问题未关闭，其中%v项待答复。",
			"Open findings for %v: %v. Without an answer: %v.", year, len(open), len(deadlines))
		o.link(o.v.T("查看问题", "See the findings"), href)
	}
	if len(deadlines) > 0 {
		o.step("%v须答复这些问题，最早的期限为%v。",
			"%v must answer the findings, the first by %v.", o.Account(company), slices.Min(deadlines))
	}
}
