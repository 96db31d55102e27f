package people

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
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
func policiesOn(v *core.Visit, operation string) (all []tx.Policy, persons uint32) {
	persons = 1
	for _, p := range v.Self.Policies {
		if slices.Contains(rule.Covers(p.Operation, v.Self.Role, v.Head.ProtocolVersion), operation) {
			all, persons = append(all, p), max(persons, p.Persons)
		}
	}
	return all, persons
}

func showPolicy(v *core.Visit) *page.Page {
	topic := page.Field{Name: "topic", Control: page.Radios, Label: v.T("业务", "Kind of action")}
	var other page.Link
	if v.Is(domain.Holders...) && v.Head.ProtocolVersion >= 3 && !v.In.Values.Has("all") { // earlier, a policy covers one operation
		other = page.Link{Text: v.T("为其他业务设置", "Set it for another action"), Href: v.Link("people/policy", "all", 1)}
		for _, t := range policyTopics {
			if _, persons := policiesOn(v, t.operation); v.MayAsk(t.operation) {
				if t.operation == "AddKey" {
					persons = uint32(keySigners(v, v.Self))
				}
				topic.Options = append(topic.Options, page.Option{Value: t.operation,
					Label: v.T("%v（现为%v人）", "%v (now %v)", t.name, persons)})
			}
		}
	} else {
		topic.Control, topic.Options = page.Select, []page.Option{{Label: v.T("请选择", "Choose")}}
		for _, r := range v.OwnRules() {
			topic.Options = append(topic.Options, page.Option{Value: r.Operation, Label: v.RuleName(&r)})
		}
	}
	persons := form.Field[uint32](v.Language, "persons", v.T("签署人数", "People who sign"))
	persons.Hint = v.T("此后变更密钥也须这么多人签署。建议多备一名人员，否则一人遗失密钥就须由注册登记机构重置。",
		"Changes to keys then need as many. Have one person more than that, or one lost key means a recovery by the registry.")
	return &page.Page{Title: v.T("设置签署规则", "Set who must sign"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{topic, persons}, Buttons: v.ContinueButton(), Back: other,
	}}}
}

func submitPolicy(v *core.Visit) {
	operation, persons := form.Get[string](v.In, "topic"), form.Get[uint32](v.In, "persons")
	policies, now := policiesOn(v, operation)
	var changes []any
	if persons > now {
		changes = append(changes, &tx.SetPolicy{Operation: operation, Persons: persons})
	}
	for _, p := range policies {
		if p.Persons > persons { // the strictest one holds, so each must be relaxed
			changes = append(changes, &tx.SetPolicy{Operation: p.Operation, Persons: persons})
		}
	}
	proposeChanges(v, changes)
}
