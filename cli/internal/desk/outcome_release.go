package desk

import (
	"slices"

	"carbonledger/tx"
)

// nextRelease leads on to what a province's account still holds after an issue or a release.
func (o *achievement) nextRelease(done []tx.Operation) {
	v := o.v
	if v.is(deciders...) && !v.attempt(func() {
		var provinces []string
		for _, op := range done {
			if m := op.GetIssueAllowances(); m.GetBeneficiary() != "" {
				provinces = appendNew(provinces, m.To)
			} else if m := op.GetTransferByLaw(); m.GetKind() == tx.Release {
				provinces = appendNew(provinces, m.From)
			} else if m := op.GetIssueTable(); m != nil {
				for _, t := range v.drawnTables(m.Year, m.Table) {
					provinces = appendNew(provinces, t.Region)
				}
			}
		}
		for _, province := range provinces[:min(len(provinces), mostProvincesRead)] { // the home page leads to all
			if open := slices.DeleteFunc(v.releases(province), func(r release) bool { return !r.ready }); len(open) > 0 {
				t := v.releaseTask(province, open)
				o.step("仍有配额在省级账户中。%v：%v", "Allowances are still in the province's account. %v: %v", t.Text, t.Detail)
				o.links = slices.Insert(o.links, 0, t.Link)
			}
		}
	}) {
		o.unread()
	}
}
