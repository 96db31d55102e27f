package party

import (
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ownRestrictionsSince is the first protocol version in which authorities do not share one restriction of an account.
const ownRestrictionsSince = 4

// restricting are the authorities that can restrict an account, sorted.
var restricting = []tx.Role{tx.Registry, tx.Exchange, tx.CCERExchange}

var restrictRules = []*rule.Rule{
	{
		Operation: "RestrictAccount", Chinese: "限制使用", English: "restriction of an account",
		Roles: restricting, RolesSince: map[tx.Role]uint32{tx.CCERExchange: ownRestrictionsSince},
		Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:   wayout.Amend("RestrictAccount"),
		Effects:  effect.StopTrading,
		Audience: rule.Audience{Parties: "Party"},
		Command: rule.Command{
			Use:   "account restrict {Party|ID} --restriction {Restriction} --document {Document|number of the document that orders it}",
			Short: "Restrict an account, or lift a restriction (registry, exchange, CCER exchange)",
			Long: `Set an account's restriction: trading (no orders), use (allowances leave only to cover its
obligation) or none. An exchange can set and lift only the trading restriction.
The account's orders, offers, bids and sessions end.
A bid whose slot is over is final, and stays.
Each authority sets and lifts only its own restriction, and the strictest
holds. An exchange's restriction applies in its market, and the registry's in both.`,
			Example: "plant --restriction trading --document CD-2024-9 --cosign registry-2.key",
			By:      "registry",
		},
		Source: "Trial Measures, Art. 34",
		Promise: "Sets or lifts a restriction on a trader's account: either no trading, or no use of units except for its " +
			"obligation. An exchange can set and lift only the trading restriction. From version 4 on, each authority has its own " +
			"restriction: an exchange's applies in its market, and the registry's in both. An earlier one is the registry's.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownCounterparty, tx.WrongRole, tx.NothingChanged,
		},
		Run: rule.By((*tx.Operation).GetRestrictAccount, restrictAccount),
	},
}

// restrictAccount sets or lifts the sender's restriction of a trading party (Trial Measures, Art. 34; CCER trading rules,
// Art. 39, 46 and 48). An exchange sets and lifts the one on trading alone.
func restrictAccount(x *rule.Tx, o *tx.RestrictAccount) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	authority, restrictable := x.Asker.Role, x.CCERHolder
	if x.Version < ownRestrictionsSince {
		authority = tx.Registry
	} else if authority == tx.Exchange {
		restrictable = x.Trader
	}
	a, n := restrictable(o.Party)
	previous := a.RestrictionBy(authority)
	switch {
	case n != nil:
		return n
	case x.Asker.Role != tx.Registry && max(previous, o.Restriction) > tx.NoTrading:
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	case o.Restriction == tx.Unrestricted && previous == tx.Unrestricted && a.Restriction != tx.Unrestricted:
		return rule.About(tx.NothingChanged, o.Party+" is restricted by another authority, which alone can lift that")
	case previous == o.Restriction:
		return rule.About(tx.NothingChanged, o.Party)
	}
	// Past this point the restriction changes. One that was set before version 3 has not reached all open business, so
	// it does that when it is lifted.
	if o.Restriction >= tx.NoTrading || previous >= tx.NoTrading && x.Chain.ProtocolVersion < change.Since {
		x.ApplyChange(change.Event{Kind: change.Restriction, Party: o.Party, Authority: authority})
	}
	p := x.Party(o.Party)
	if x.Version < ownRestrictionsSince {
		p.Restriction = o.Restriction
	} else {
		setRestriction(&p, tx.AuthorityRestriction{Authority: authority, Restriction: o.Restriction})
	}
	x.PutParty(&p)
	return nil
}

// setRestriction replaces one authority's restriction, and keeps the strictest where earlier readers look for it.
func setRestriction(p *tx.Party, own tx.AuthorityRestriction) {
	before := *p
	p.Restriction, p.Restrictions = tx.Unrestricted, nil
	for _, authority := range restricting {
		r := tx.AuthorityRestriction{Authority: authority, Restriction: before.RestrictionBy(authority)}
		if authority == own.Authority {
			r = own
		}
		if r.Restriction != tx.Unrestricted {
			p.Restriction, p.Restrictions = max(p.Restriction, r.Restriction), append(p.Restrictions, r)
		}
	}
}

var restrictionBusiness = rule.Business{
	Name: "restriction of an account", Chinese: "账户限制",
	Unaffected: change.OfUnits | change.OfSigners | change.NewProvince | change.NewSector | change.NewGroup |
		change.OfBody | change.OfRules,
	Reactions: []rule.Reaction{
		{To: change.Merger, Outcome: change.Waits, Wait: checkSuccessorRestricted,
			Text: "It is lifted first, or the same authority restricts the successor as strictly."},
		{To: change.Closing, Outcome: change.Ends, Text: "The account is empty."},
	},
}

// checkSuccessorRestricted keeps a merger from freeing restricted units.
func checkSuccessorRestricted(x *rule.Tx, e change.Event) *tx.Rejection {
	from, _ := x.Account(e.Party)
	to, _ := x.Account(e.To)
	return from.CheckAsRestricted(&to, restricting...)
}
