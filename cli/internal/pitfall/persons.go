package pitfall

import (
	"slices"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	policyBypassed = &fault{
		Text{EN: "This requirement covers only the operation that it names. Fewer persons can reach the same effect with %s.",
			ZH: "此要求只适用于所列操作，更少的人仍可通过%s达到同样效果。"},
		Text{EN: "Set the same policy for each of these operations.", ZH: "请为上述每项操作设置同样的签署策略。"},
	}
	signedOrdersBypass = &fault{
		Text{EN: "The requirement on %s does not reach orders that are signed for an outside exchange: one key is enough for those.",
			ZH: "对%s的要求不适用于提交给外部交易系统的签名申报：一把密钥即可签署。"},
		Text{EN: "Give the trade right only to persons who may trade alone, or activate version 3.", ZH: "请只向可以单独交易的人员授予交易权限，或启用协议版本3。"},
	}
	parameterBypassed = &fault{
		policyBypassed.Outcome,
		Text{EN: "Set the persons parameter of each of these operations too.", ZH: "请同时为上述每项操作设置persons参数。"},
	}
)

// twins returns the other operations of version 2 that a requirement would reach in version 3.
func twins(operation string, role tx.Role) []string {
	// Changes of keys and policies already need as many persons as the party's strictest operation.
	if r := rule.InVersion(operation, Version); r == nil || r.Effects == rule.Named["SetPolicy"].Effects {
		return nil
	}
	return slices.DeleteFunc(rule.Covers(operation, role, Version+1), func(twin string) bool {
		r := rule.InVersion(twin, Version)
		return twin == operation || r == nil || !rule.MayEverAsk(r, role) && !slices.Contains(r.Reasons, tx.MissingCosignature)
	})
}

func (c *checker) policy(o *tx.SetPolicy) {
	var p tx.Party
	c.warnIfUnread(policyBypassed, "…", func() { p = c.party(c.sender) })
	c.signedOrders(o.Operation, p.Role, int(o.Persons), c.head.Time.Day())
	policies := map[string]uint32{}
	for _, policy := range p.Policies {
		policies[policy.Operation] = policy.Persons
	}
	for i := range c.operations {
		if set := c.operations[i].GetSetPolicy(); set != nil {
			policies[set.Operation] = set.Persons
		}
	}
	for _, twin := range twins(o.Operation, p.Role) {
		c.warn(policyBypassed, twin, func() bool {
			return c.persons(twin, p.Role, c.head.Time.Day()) < int(o.Persons) && c.mayRead(c.sender) && policies[twin] < o.Persons
		})
	}
}

func (c *checker) parameter(o *tx.SetParameter) {
	operation, ok := strings.CutPrefix(o.Name, rule.ParameterPersons)
	r := rule.InVersion(operation, Version)
	if !ok || r == nil {
		return
	}
	wanted, _ := rule.ParsePersons(o.Value)
	for _, role := range r.Roles {
		c.signedOrders(operation, role, wanted, o.From)
		for _, twin := range twins(operation, role) {
			c.warn(parameterBypassed, twin, func() bool { return c.persons(twin, role, o.From) < wanted })
		}
	}
}

// persons is what an operation's row and parameter require on a day.
func (c *checker) persons(operation string, role tx.Role, day tx.Day) int {
	n, _ := rule.ParsePersons(c.valueOn(rule.ParameterPersons+operation, day))
	r := rule.Named[operation]
	if r.InstitutionPairSince != 0 && r.InstitutionPairSince <= Version && role.Institution() {
		n = max(n, 2)
	}
	return max(n, r.Persons)
}

// valueOn is a parameter's value on a day, counting the values that are being signed.
func (c *checker) valueOn(name string, day tx.Day) string {
	var newest tx.ParameterValue
	consider := func(p tx.ParameterValue) {
		if p.Name == name && newest.From <= p.From && p.From <= day {
			newest = p
		}
	}
	for _, p := range c.parameters() {
		consider(p)
	}
	for i := range c.operations {
		if p := c.operations[i].GetSetParameter(); p != nil {
			consider(tx.ParameterValue{Name: p.Name, From: p.From, Value: p.Value})
		}
	}
	return newest.Value
}

// signedOrders warns of a requirement on trading while an outside exchange matches some kind of order.
func (c *checker) signedOrders(operation string, role tx.Role, persons int, day tx.Day) {
	outside := func(engine string) bool { return c.valueOn("engine."+engine, day) != "ledger" }
	c.warn(signedOrdersBypass, operation, func() bool {
		return persons > 1 && slices.Contains(rule.Traders, role) && slices.Contains(rule.Covers(operation, role, Version+1), "PlaceOrder") &&
			slices.ContainsFunc([]string{"listed", "block", "bidding"}, outside)
	})
}
