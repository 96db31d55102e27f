package party

import (
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var groupRules = []*rule.Rule{
	{
		Operation: "SetGroup", Chinese: "登记所属集团", English: "assignment to a corporate group",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("SetGroup"),
		Effects:     effect.ChangeAccount,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "record by document {Document} that {Party} belongs to {Group?the|no} corporate group[ {\"Group\"}]",
		SaysChinese: "依据文件{Document}登记：{Party}{Group?属于|不属于任何}集团[{\"Group\"}]",
		Command: rule.Command{
			Use: "account group {Party|ID} [--group {Group|name of the corporate group; omit it to leave the group}] " +
				"--document {Document|number of the document that shows the ownership}",
			Short: "Assign a company to a corporate group, or remove it from one (registry)",
			Long: `Assign a company to a corporate group. Companies with exactly the same group name form one group,
and a company belongs to at most one. Without --group the company leaves its group.
"query groups" shows the surplus or deficit of each group.`,
			Example: "plant --group Qinglan --document HB-2025-12 --cosign registry-2.key",
			By:      "registry",
		},
		Source:  "design: reporting and surveillance by corporate group",
		Promise: "Assigns a trading party to a corporate group of up to 64 characters, or to none. It moves no units and changes no obligation.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownCounterparty, tx.BadGroup, tx.NothingChanged,
		},
		Run: rule.By((*tx.Operation).GetSetGroup, setGroup),
	},
}

const rangeGroup byte = 0x3a

var groupRecords = []rule.Record{
	{Range: rangeGroup, Name: "group membership", Key: "party", Owner: "party", Message: rule.A[tx.GroupMembership]},
}

// maxGroupName bounds the name of a corporate group, in characters.
const maxGroupName = 64

func membership(x *rule.Tx, id string) (c *rule.Cell, m tx.GroupMembership) {
	if c = x.At(rule.KeyOf1(x.Key(), rangeGroup, id)); c.Exists() {
		rule.Decode(c.Value, &m)
	}
	return c, m
}

// GroupOf returns the corporate group of a party, or "" if it belongs to none.
func GroupOf(x *rule.Tx, id string) string {
	_, m := membership(x, id)
	return m.Group
}

func setGroup(x *rule.Tx, o *tx.SetGroup) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if _, n := x.Trader(o.Party); n != nil {
		return n
	}
	// A space at either end would make a second group that looks like the first.
	if g := o.Group; g != "" && (!rule.PrintableText(g, maxGroupName) || g[0] == ' ' || g[len(g)-1] == ' ') {
		return rule.About(tx.BadGroup, o.Party)
	}
	c, m := membership(x, o.Party)
	if m.Group == o.Group {
		return rule.About(tx.NothingChanged, o.Party)
	}
	// Past this point the group changes.
	x.SetMessage(c, &tx.GroupMembership{Party: o.Party, Group: o.Group, Document: o.Document})
	return nil
}
