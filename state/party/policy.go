package party

import (
	"slices"
	"strings"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var policyRules = []*rule.Rule{
	{
		Operation: "SetPolicy", Chinese: "设置签署规则", English: "policy on signatures",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true, Preparable: true,
		WayOut:      wayout.Amend("SetPolicy"),
		Effects:     effect.ChangeSigners,
		Audience:    rule.SenderOnly,
		Says:        "ask for signatures of {Persons} of {party} on every {Operation}",
		SaysChinese: "{party}的每项{Operation}须由{Persons}签署",
		Command: rule.Command{
			Use:   "policy set {Operation} --persons {Persons|1 to 16}",
			Short: "Require several persons of your party to sign an operation (any party)",
			Long: `Require a number of your party's persons to sign an operation, such as Surrender or
PlaceOrder (docs/rules.md lists the names). The ledger's own requirement is the minimum.

The policy holds for all operations with the same effect, which
are listed before you sign. If several policies cover an operation, the strictest holds.
"query party" shows them. To lift one, set it to 1 under the name that it was set with.`,
			Example: "Surrender --persons 2 --cosign plant-2.key",
			By:      "plant",
		},
		Source: "design: maker and checker (Settlement Rules: separate posts, two-level review)",
		Promise: "Sets how many of the sender's persons must sign an operation and, from version 3 on, all operations with the same " +
			"effect. It needs as many persons as the sender's strictest operation.",
		Reasons: []tx.Reason{
			tx.BadPolicy, tx.TooFewPersons,
		},
		Run: rule.By((*tx.Operation).GetSetPolicy, setPolicy),
	},
}

// maxPolicies keeps a party's record small enough for a state proof. Version 2 has exactly so many operations.
const maxPolicies = 116

// setPolicy asks for more persons of the asking party on an operation than the
// ledger does, or for fewer than a policy before (Settlement Rules: separate
// posts, two-level review). A policy that the party's own persons cannot keep to
// is refused: the party would be locked out.
func setPolicy(x *rule.Tx, o *tx.SetPolicy) *tx.Rejection {
	if rule.InVersion(o.Operation, x.Version) == nil {
		return rule.About(tx.BadPolicy, o.Operation)
	}
	if o.Persons < 1 || o.Persons > rule.MaxPersons {
		return rule.Counted(tx.BadPolicy, o.Operation, rule.MaxPersons, o.Persons)
	}
	p := x.Party(x.Asker.Id)
	policies := slices.DeleteFunc(slices.Clone(p.Policies), func(y tx.Policy) bool { return y.Operation == o.Operation })
	if len(policies) >= maxPolicies { // a policy of one person has no effect
		policies = slices.DeleteFunc(policies, func(y tx.Policy) bool { return y.Persons == 1 })
	}
	if len(policies) >= maxPolicies {
		return rule.Counted(tx.BadPolicy, "too many policies: set one of them to 1 person", maxPolicies, len(policies)+1)
	}
	policies = append(policies, tx.Policy{Operation: o.Operation, Persons: o.Persons})
	slices.SortFunc(policies, func(a, b tx.Policy) int { return strings.Compare(a.Operation, b.Operation) })
	after := x.Asker
	after.Policies = policies
	if n := checkPersons(x, &after, p.Keys); n != nil {
		return n
	}
	if x.Version >= effect.Since { // also on an operation that the party only cosigns
		if n := x.CheckPersonsFor(&after, p.Keys, int(o.Persons)); n != nil {
			return n
		}
	}
	// Past this point the policy stands.
	p.Policies = policies
	x.PutParty(&p)
	return nil
}
