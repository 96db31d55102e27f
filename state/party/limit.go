package party

import (
	"cmp"
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var limitRules = []*rule.Rule{
	{
		Operation: "SetKeyLimit", Chinese: "设置密钥限额", English: "limits of a key",
		Roles: []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution, tx.CCERParticipant},
		Right: tx.RightPrepare, Persons: 1, Since: 3, Opening: true, Preparable: true,
		WayOut:   wayout.Amend("SetKeyLimit"),
		Effects:  effect.ChangeSigners,
		Audience: rule.SenderOnly,
		Says: "replace the limits of the person with the key {Key} of {party}: a transaction {Tonnes?|any tonnes} and {Amount?|any amount}, " +
			"a day {DayTonnes?|any tonnes} and {DayAmount?|any amount}; above them a second person signs",
		SaysChinese: "重新设置{party}公钥{Key}持有人的限额：单笔{Tonnes?|数量不限}、{Amount?|金额不限}，" +
			"单日{DayTonnes?|数量不限}、{DayAmount?|金额不限}；超出限额须由第二人签署",
		Fields: map[string]rule.Field{
			"Key":       {Chinese: "公钥", English: "Key"},
			"Tonnes":    {Chinese: "单笔数量限额", English: "Tonnes in one transaction", Optional: true},
			"Amount":    {Chinese: "单笔金额限额", English: "Amount in one transaction", Optional: true},
			"DayTonnes": {Chinese: "单日数量限额", English: "Tonnes in one day", Optional: true},
			"DayAmount": {Chinese: "单日金额限额", English: "Amount in one day", Optional: true},
		},
		Source: "design: maker and checker",
		Promise: "Replaces the limits of a key and of all other keys of its person; 0 means no limit. Above a limit, and to change keys, " +
			"policies or limits, that person needs a second one. Another person must have the right to approve.",
		Reasons: []tx.Reason{
			tx.UnknownKey, tx.KeyRevoked, tx.AmountNotPositive, tx.AmountOverflow, tx.NothingChanged, tx.TooFewPersons,
		},
		Run: rule.By((*tx.Operation).GetSetKeyLimit, setKeyLimit),
	},
}

// The greatest limits keep a party's record small enough for a state proof.
const (
	maxLimitTonnes tx.Tonnes = 250_000_000
	maxLimitAmount tx.Fen    = 1_000_000_000_000
)

func setKeyLimit(x *rule.Tx, o *tx.SetKeyLimit) *tx.Rejection {
	key, n := ownKey(x, &o.Key)
	if n != nil {
		return n
	}
	if min(o.Tonnes, o.DayTonnes) < 0 || min(o.Amount, o.DayAmount) < 0 {
		return rule.About(tx.AmountNotPositive, "limit")
	}
	if max(o.Tonnes, o.DayTonnes) > maxLimitTonnes || max(o.Amount, o.DayAmount) > maxLimitAmount {
		return rule.About(tx.AmountOverflow, "a limit is at most 250 million t or 10 billion yuan")
	}
	limit := &tx.KeyLimit{Tonnes: o.Tonnes, Amount: o.Amount, DayTonnes: o.DayTonnes, DayAmount: o.DayAmount}
	p := x.Party(x.Asker.Id)
	if *cmp.Or(limitOf(&p, key.Person), &tx.KeyLimit{}) == *limit {
		return rule.About(tx.NothingChanged, o.Key.String())
	}
	if *limit == (tx.KeyLimit{}) {
		limit = nil
	} else if !hasApprover(x, p.Keys, key.Person) {
		return rule.Counted(tx.TooFewPersons, p.Id, 1, 2)
	}
	// Past this point the limits stand.
	for i := range p.Keys {
		if p.Keys[i].Person == key.Person {
			p.Keys[i].Limit = limit
		}
	}
	x.PutParty(&p)
	return nil
}

// limitOf returns a person's limits, or nil. Revoked keys keep them, so that a replacement inherits them.
func limitOf(p *tx.Party, person string) *tx.KeyLimit {
	for i := range p.Keys {
		if p.Keys[i].Person == person {
			return p.Keys[i].Limit
		}
	}
	return nil
}

// usable reports whether a key can sign now or later.
func usable(x *rule.Tx, k *tx.KeyRecord) bool {
	return k.RevokedHeight == 0 && (k.ValidUntil == 0 || k.ValidUntil >= x.Facts.Time)
}

// hasApprover reports whether somebody can be the second person of a person.
func hasApprover(x *rule.Tx, keys []tx.KeyRecord, person string) bool {
	return slices.ContainsFunc(keys, func(k tx.KeyRecord) bool {
		return usable(x, &k) && tx.Right(k.Rights)&tx.RightApprove != 0 && k.Person != person
	})
}

// checkLimitsCanChange refuses keys with which a party could never change its limits or keys again.
func checkLimitsCanChange(x *rule.Tx, p *tx.Party) *tx.Rejection {
	if slices.ContainsFunc(p.Keys, func(k tx.KeyRecord) bool {
		return usable(x, &k) && tx.Right(k.Rights)&tx.RightPrepare != 0 && k.Limit == nil
	}) {
		return nil
	}
	return x.CheckPersonsFor(&rule.Account{Id: p.Id}, p.Keys, 2)
}
