package emissions

import (
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/tx"
)

// setbacks warns of the verifications and the city reviewers that a draft sets aside.
func setbacks(v *core.Visit, d *draft.Draft) ([]page.Block, pitfall.Slips) {
	reopened := text("已有核查结果的单位须重新核查并确认",
		"Companies that already have a result must be verified again, and the new result confirmed")
	unreviewed := text("已有市级主管部门初审的单位将改由省级主管部门初审",
		"Companies lose their city reviewer, so the province will review first")
	return slices.Concat(
		warnOfCompanies(v, d, reopened, func(o *tx.CommissionBody, p *tx.EmissionProgress) bool {
			return isVerified(p) && (o.Body != p.Enrolment.Body || o.Document != p.Enrolment.Commission)
		}),
		warnOfCompanies(v, d, unreviewed, func(o *tx.SetEnrolment, p *tx.EmissionProgress) bool {
			return !o.Ended && o.City == "" && p.Enrolment.City != ""
		})), nil
}

type yearMessage interface {
	GetEntity() string
	GetYear() tx.Year
}

// warnOfCompanies names the companies that a draft's messages of one type affect. It reads one list for each year.
func warnOfCompanies[M yearMessage](v *core.Visit, d *draft.Draft, title page.Text,
	affects func(M, *tx.EmissionProgress) bool,
) (warnings []page.Block) {
	byYear := map[tx.Year][]M{}
	for _, op := range signing.Effective(d) {
		if o, ok := form.Content(&op).(M); ok {
			byYear[o.GetYear()] = append(byYear[o.GetYear()], o)
		}
	}
	for _, year := range slices.Sorted(maps.Keys(byYear)) {
		var names []string
		var all []tx.EmissionProgress
		if !v.Attempt(func() { all = domain.EmissionProgress(v, year) }) {
			names = []string{v.T("未能核对涉及哪些单位（如有）", "the desk could not check which companies, if any, this affects")}
		}
		for _, p := range all {
			if slices.ContainsFunc(byYear[year], func(o M) bool { return o.GetEntity() == p.Enrolment.Entity && affects(o, &p) }) {
				names = append(names, v.Name(p.Enrolment.Entity))
			}
		}
		if names != nil {
			line := v.T("%v年度：%v。", "%v: %v.", year, strings.Join(names, v.T("、", ", ")))
			warnings = append(warnings, &page.Message{Tone: page.Waiting, Title: v.Show(title), Lines: []string{line}})
		}
	}
	return warnings
}
