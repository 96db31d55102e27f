package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// policyTopics name one operation for each effect that a company may want to guard.
var policyTopics = []struct {
	operation string
	name      page.Text
}{
	{"PlaceOrder", text("交易", "Trading")},
	{"Surrender", text("清缴", "Surrender")},
	{"CancelCCER", text("注销", "Cancellation and retirement")},
	{"Pledge", text("质押", "Pledges")},
	{"AddKey", text("人员、密钥和签署规则的变更", "Changes to people, keys and these rules")},
}

// policiesOn returns the own policies that cover an operation, and the most persons that they require.
func (v *visit) policiesOn(operation string) (all []tx.Policy, persons uint32) {
	persons = 1
	for _, p := range v.self.Policies {
		if slices.Contains(rule.Covers(p.Operation, v.self.Role, v.head.ProtocolVersion), operation) {
			all, persons = append(all, p), max(persons, p.Persons)
		}
	}
	return all, persons
}

func showPolicy(v *visit) *page.Page {
	topic := page.Field{Name: "topic", Control: page.Radios, Label: v.T("业务", "Kind of action")}
	var other page.Link
	if v.is(holders...) && v.head.ProtocolVersion >= 3 && !v.in.Values.Has("all") { // earlier, a policy covers one operation
		other = page.Link{Text: v.T("为其他业务设置", "Set it for another action"), Href: v.link("people/policy", "all", 1)}
		for _, t := range policyTopics {
			if _, persons := v.policiesOn(t.operation); v.mayAsk(t.operation) {
				if t.operation == "AddKey" {
					persons = uint32(v.keySigners(v.self))
				}
				topic.Options = append(topic.Options, page.Option{Value: t.operation,
					Label: v.T("%v（现为%v人）", "%v (now %v)", t.name, persons)})
			}
		}
	} else {
		topic.Control, topic.Options = page.Select, []page.Option{{Label: v.T("请选择", "Choose")}}
		for _, r := range v.ownRules() {
			topic.Options = append(topic.Options, page.Option{Value: r.Operation, Label: v.ruleName(&r)})
		}
	}
	persons := form.Field[uint32](v.Language, "persons", v.T("签署人数", "People who sign"))
	persons.Hint = v.T("此后变更密钥也须这么多人签署。建议多备一名人员，否则一人遗失密钥就须由注册登记机构重置。",
		"Changes to keys then need as many. Have one person more than that, or one lost key means a recovery by the registry.")
	return &page.Page{Title: v.T("设置签署规则", "Set who must sign"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{topic, persons}, Buttons: v.continueButton(), Back: other,
	}}}
}

func submitPolicy(v *visit) {
	operation, persons := form.Get[string](v.in, "topic"), form.Get[uint32](v.in, "persons")
	policies, now := v.policiesOn(operation)
	var changes []any
	if persons > now {
		changes = append(changes, &tx.SetPolicy{Operation: operation, Persons: persons})
	}
	for _, p := range policies {
		if p.Persons > persons { // the strictest one holds, so each must be relaxed
			changes = append(changes, &tx.SetPolicy{Operation: p.Operation, Persons: persons})
		}
	}
	v.proposeChanges(changes)
}
