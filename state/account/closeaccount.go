package account

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var closeAccountRules = []*rule.Rule{
	{
		Operation: "CloseAccount", Chinese: "销户", English: "closing of an account",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.CloseAccount,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "close the account {Party} for ever, by document {Document}",
		SaysChinese: "依据文件{Document}永久注销账户{Party}",
		Command: rule.Command{
			Use:     "account close {Party|ID} --document {Document|number of the document that closes it}",
			Short:   "Permanently close an account that has no open business (registry)",
			Example: "mill --document HB-2024-41 --cosign registry-2.key",
			By:      "registry",
		},
		Source:  "registration rules: closing",
		Promise: "Permanently closes an account and revokes its keys. It must have no holdings, money, receivables or open obligations.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownCounterparty, tx.OpenBusiness,
		},
		Run: rule.By((*tx.Operation).GetCloseAccount, closeAccount),
	},
}

// closeAccount closes an account without open business, for ever. Ministry,
// registry and timekeeper stay: nobody could stand in for them.
func closeAccount(x *rule.Tx, o *tx.CloseAccount) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	a, ok := x.Account(o.Party)
	if !ok || a.Closed || slices.Contains([]tx.Role{tx.Ministry, tx.Registry, tx.Timekeeper}, a.Role) {
		return rule.About(tx.UnknownCounterparty, o.Party)
	}
	e := change.Event{Kind: change.Closing, Party: a.Id}
	if n := checkNothingLeft(x, &a, e); n != nil {
		return n
	}
	// Past this point the account closes.
	x.ApplyChange(e)
	endAccount(x, a.Id, "")
	return nil
}

// endAccount revokes the keys of an account and closes it.
func endAccount(x *rule.Tx, id, successor string) {
	p := x.Party(id)
	party.RevokeAll(x, &p)
	p.ClosedHeight, p.Successor = x.Height, successor
	x.PutParty(&p)
}

// checkNothingLeft refuses while the account has units, money, CCER, receivables,
// obligations that are not complete, or others' pledges and freezes
// that only it can lift.
func checkNothingLeft(x *rule.Tx, a *rule.Account, e change.Event) *tx.Rejection {
	if n := checkUnencumbered(x, a); n != nil {
		return n
	}
	if n := x.CheckChange(e); n != nil {
		return n
	}
	for i := range x.Chain.Instruments {
		code := x.Chain.Instruments[i].Code
		if _, h := book.HoldingOf(x, a.Id, code); h.All() > 0 {
			return rule.Counted(tx.OpenBusiness, code+" of "+a.Id, h.All(), 0)
		}
		if owed := book.Receivable(x, a.Id, code).Number(); owed > 0 {
			return rule.Counted(tx.OpenBusiness, "receivable "+code+" of "+a.Id, owed, 0)
		}
	}
	if n := x.CheckChange(e.In(change.Claims)); n != nil {
		return n
	}
	if m := book.MoneyOf(x, a.Id); m.Balance > 0 {
		return rule.Counted(tx.OpenBusiness, "money of "+a.Id, m.Balance, 0)
	}
	return x.CheckChange(e.In(change.Debts))
}

// encumbered names the sub-balances that are not available.
var encumbered = map[book.SubBalance]string{book.Locked: "locked", book.Pending: "pending", book.Pledged: "pledged", book.Frozen: "frozen"}

// checkUnencumbered refuses while units or money wait for something, or while the account has CCER.
func checkUnencumbered(x *rule.Tx, a *rule.Account) *tx.Rejection {
	for i := range x.Chain.Instruments {
		code := x.Chain.Instruments[i].Code
		_, h := book.HoldingOf(x, a.Id, code)
		for sub := book.Locked; sub <= book.Frozen; sub++ {
			if h.Of[sub] > 0 {
				return rule.Counted(tx.OpenBusiness, encumbered[sub]+" "+code+" of "+a.Id, h.Of[sub], 0)
			}
		}
	}
	if m := book.MoneyOf(x, a.Id); m.Locked > 0 || m.Proceeds > 0 {
		return rule.Counted(tx.OpenBusiness, "locked money of "+a.Id, m.Locked+m.Proceeds, 0)
	}
	if t := book.ReductionTotal(x, a.Id).Number(); t > 0 {
		return rule.Counted(tx.OpenBusiness, "CCER of "+a.Id, t, 0)
	}
	return nil
}
