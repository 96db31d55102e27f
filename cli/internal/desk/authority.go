package desk

import (
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// addAuthority shows the party's policies with all that they cover, and the limits of its people.
func (v *visit) addAuthority(p *page.Page) {
	if len(v.self.Policies) > 0 {
		t := v.table(text("签署规则", "Policies on signatures"), text("业务|签署人数|适用范围", "Action|People|Covers"))
		for _, policy := range v.self.Policies {
			t.Row(v.ruleName(rule.Named[policy.Operation]), int(policy.Persons), v.coveredBy(policy.Operation))
		}
		p.Add(t)
	}
	t := v.table(text("超出以下限额须由第二人签署", "Limits above which a second person signs"),
		text("人员|单笔数量|单笔金额|单日数量|单日金额", "Person|Tonnes a transaction|Amount a transaction|Tonnes a day|Amount a day"))
	seen := map[string]bool{}
	for _, k := range v.self.Keys {
		if l := k.Limit; l != nil && k.RevokedHeight == 0 && !seen[k.Person] {
			seen[k.Person] = true
			t.Row(v.person(k.Key), limitText(v, l.Tonnes), limitText(v, l.Amount), limitText(v, l.DayTonnes), limitText(v, l.DayAmount))
		}
	}
	if len(seen) > 0 {
		p.Add(t)
	}
}

func limitText[N tx.Tonnes | tx.Fen](v *visit, limit N) string {
	if limit == 0 {
		return v.T("不限", "No limit")
	}
	return v.Show(limit)
}

// coveredBy names the actions for which an own policy on an operation holds.
func (v *visit) coveredBy(named string) string {
	var names []string
	for _, operation := range rule.Covers(named, v.self.Role, v.head.ProtocolVersion) {
		names = append(names, v.ruleName(rule.Named[operation]))
	}
	return strings.Join(names, v.T("、", "; "))
}
