package party

import (
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var restrictRules = []*rule.Rule{
	{
		Operation: "RestrictAccount", Chinese: "限制使用", English: "restriction of an account",
		Roles: []tx.Role{tx.Registry, tx.Exchange}, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:   wayout.Amend("RestrictAccount"),
		Effects:  effect.StopTrading,
		Audience: rule.Audience{Parties: "Party"},
		Command: rule.Command{
			Use:   "account restrict {Party|ID} --restriction {Restriction} --document {Document|number of the document that orders it}",
			Short: "Restrict an account, or lift a restriction (registry, exchange)",
			Long: `Set an account's restriction: trading (no orders), use (allowances leave only to cover its
obligation) or none. The exchange can set and lift only the trading restriction.
From protocol version 3 on, the account's orders, offers, bids and sessions end.`,
			Example: "plant --restriction trading --document CD-2024-9 --cosign registry-2.key",
			By:      "registry",
		},
		Source: "Trial Measures, Art. 34",
		Promise: "Sets or lifts a restriction on a trader's account: either no trading, or no use of units except for its " +
			"obligation. The exchange can set and lift only the trading restriction.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownCounterparty, tx.WrongRole, tx.NothingChanged,
		},
		Run: rule.By((*tx.Operation).GetRestrictAccount, restrictAccount),
	},
}

// restrictAccount sets or lifts a restriction of a trading party (Trial Measures,
// Art. 34). The exchange sets and lifts the one on trading alone.
func restrictAccount(x *rule.Tx, o *tx.RestrictAccount) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	a, n := x.CCERHolder(o.Party)
	switch {
	case n != nil:
		return n
	case x.Asker.Role == tx.Exchange && (a.Restriction > tx.NoTrading || o.Restriction > tx.NoTrading):
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	case a.Restriction == o.Restriction:
		return rule.About(tx.NothingChanged, o.Party)
	}
	// Past this point the restriction changes. One that was set before version 3 has not reached all open business, so
	// it does that when it is lifted.
	if o.Restriction >= tx.NoTrading || a.Restriction >= tx.NoTrading && x.Chain.ProtocolVersion < change.Since {
		x.ApplyChange(change.Event{Kind: change.Restriction, Party: o.Party})
	}
	p := x.Party(o.Party)
	p.Restriction = o.Restriction
	x.PutParty(&p)
	return nil
}

var restrictionBusiness = rule.Business{
	Name: "restriction of an account", Chinese: "账户限制",
	Unaffected: change.OfUnits | change.OfSigners | change.NewProvince | change.NewSector | change.NewGroup |
		change.OfBody | change.OfRules,
	Reactions: []rule.Reaction{
		{To: change.Merger, Outcome: change.Waits, Wait: checkSuccessorRestricted,
			Text: "It is lifted first, or the successor is restricted as strictly."},
		{To: change.Closing, Outcome: change.Ends, Text: "The account is empty."},
	},
}

// checkSuccessorRestricted keeps a merger from freeing restricted units.
func checkSuccessorRestricted(x *rule.Tx, e change.Event) *tx.Rejection {
	from, _ := x.Account(e.Party)
	if to, _ := x.Account(e.To); from.Restriction > to.Restriction {
		return rule.About(tx.OpenBusiness, "restriction of "+e.Party+": lift it, or restrict "+e.To+" too")
	}
	return nil
}
