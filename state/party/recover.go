package party

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var recoveryRules = []*rule.Rule{
	{
		Operation: "RecoverKeys", Chinese: "重置公钥", English: "recovery of keys",
		Roles: []tx.Role{tx.Registry, tx.Ministry}, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true, Preparable: true,
		WayOut:      wayout.Correct("RecoverKeys").Note("but revoked keys stay revoked", "但已吊销的密钥不能恢复"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "revoke all keys of {Party} for ever and give it new ones, by document {Document}: at once, those of the ministry after 14 days",
		SaysChinese: "依据文件{Document}永久撤销{Party}的全部公钥，并换发新公钥：立即生效，生态环境部的14日后生效",
		Source:      "design: a party that lost its keys; visible in its record",
		Promise: "Replaces all keys of a party. The registry sends it and the ministry also signs. For the registry's keys, the " +
			"ministry sends it. For the ministry's keys, the exchange and an auditor also sign, and the new keys replace the old " +
			"ones after 14 days.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownCounterparty, tx.WrongRole, tx.MissingCosignature, tx.LastKey, tx.TooManyKeys, tx.BadKey, tx.KeyInUse,
			tx.BadRights, tx.TooFewPersons,
		},
		Run: rule.By((*tx.Operation).GetRecoverKeys, recoverKeys),
	},
	{
		Operation: "StopRecovery", Chinese: "终止公钥重置", English: "end of a recovery of keys",
		Roles: rule.Ministry, Right: tx.AllRights, Persons: 1, Since: 1, Opening: true,
		WayOut:      wayout.Final.Note("the registry can start a new recovery", "注册登记机构可以重新发起恢复"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "keep the keys of {party}: they were not lost",
		SaysChinese: "保留{party}的公钥：公钥并未遗失",
		Command: rule.Command{
			Use:   "key keep",
			Short: "Stop a recovery of the ministry's keys (ministry)",
			Long: `Stop a recovery of the ministry's keys that were not lost. Any one key of the ministry can
do this within 14 days of the request, unless a policy demands more persons. "query party"
shows a pending recovery as keys that expire and keys that are not yet valid.`,
			By: "ministry",
		},
		Source: "design: the ministry's keys were not lost",
		Promise: "Cancels a pending recovery of the ministry's keys: the current keys stay valid, and the new ones never take " +
			"effect. Any one key of the ministry is enough.",
		Reasons: []tx.Reason{
			tx.NoRecovery,
		},
		Run: rule.By((*tx.Operation).GetStopRecovery, stopRecovery),
	},
}

// recoverKeys revokes all keys of a party that lost them and gives it new ones.
// The registry asks with the ministry's signature; for a registration institution
// the ministry asks. The ministry's own keys are lost for good only if nobody of it
// objects: see recoverMinistry.
func recoverKeys(x *rule.Tx, o *tx.RecoverKeys) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	a, ok := x.Account(o.Party)
	if !ok || a.Closed {
		return rule.About(tx.UnknownCounterparty, o.Party)
	}
	if byMinistry := x.Asker.Role == tx.Ministry; byMinistry != (a.Role == tx.Registry) {
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	}
	if a.Role == tx.Ministry {
		return recoverMinistry(x, &a, o)
	}
	if x.Asker.Role == tx.Registry {
		if n := x.AgreesByRole(tx.Ministry, "RecoverKeys"); n != nil {
			return n
		}
	}
	p := x.Party(o.Party)
	if n := checkKeys(x, &a, o.Keys, len(p.Keys)); n != nil {
		return n
	}
	// Past this point the keys change.
	RevokeAll(x, &p)
	for i := range o.Keys {
		PutNewKey(x, &p, &o.Keys[i])
	}
	p.RecoveredHeight = x.Height
	x.PutParty(&p)
	return nil
}

// recoveryDays is how long any key of the ministry can stop a recovery of its keys.
const recoveryDays = 14

// recoverMinistry replaces the ministry's keys after recoveryDays: registry, exchange and an
// auditor agree that they are lost. A later request takes the place of one that waits.
func recoverMinistry(x *rule.Tx, a *rule.Account, o *tx.RecoverKeys) *tx.Rejection {
	for _, role := range []tx.Role{tx.Exchange, tx.Auditor} {
		if n := x.AgreesByRole(role, "RecoverKeys"); n != nil {
			return n
		}
	}
	from := x.Facts.Time + recoveryDays*rule.DayLength
	for i := range o.Keys {
		if until := o.Keys[i].ValidUntil; until != 0 && until < from {
			return rule.About(tx.BadRights, o.Keys[i].Key.String()) // it would never hold
		}
	}
	p := x.Party(a.Id)
	undoRecovery(x, &p)
	if n := checkKeys(x, a, o.Keys, len(p.Keys)); n != nil {
		return n
	}
	// Past this point the keys change, each at its time.
	r := tx.Recovery{From: from, Added: uint32(len(o.Keys)), RecoveredHeight: p.RecoveredHeight}
	for i := range p.Keys {
		k := &p.Keys[i]
		r.ValidUntil = append(r.ValidUntil, k.ValidUntil)
		if k.ValidUntil == 0 || k.ValidUntil >= r.From {
			k.ValidUntil = r.From - 1
			putKey(x, &k.Key, p.Id, k)
		}
	}
	for _, k := range o.Keys {
		k.ValidFrom = max(k.ValidFrom, r.From)
		PutNewKey(x, &p, &k)
	}
	p.Recovery, p.RecoveredHeight = &r, x.Height
	x.PutParty(&p)
	return nil
}

// stopRecovery keeps the keys that were said to be lost.
func stopRecovery(x *rule.Tx, _ *tx.StopRecovery) *tx.Rejection {
	p := x.Party(x.Asker.Id)
	if !undoRecovery(x, &p) {
		return rule.No(tx.NoRecovery)
	}
	x.PutParty(&p)
	return nil
}

func recoveryPending(x *rule.Tx, p *tx.Party) bool {
	return p.Recovery != nil && p.Recovery.From > x.Facts.Time
}

// undoRecovery puts the keys of a party's record back as they were before a recovery that
// has not taken effect; false where none waits. Its caller writes the record.
func undoRecovery(x *rule.Tx, p *tx.Party) bool {
	if !recoveryPending(x, p) {
		return false
	}
	r := p.Recovery
	for i, until := range r.ValidUntil {
		if k := &p.Keys[i]; k.ValidUntil != until {
			k.ValidUntil = until
			putKey(x, &k.Key, p.Id, k)
		}
	}
	// The keys that the refused recovery added leave the party's record: otherwise somebody
	// could fill it with such keys. They stay known as the party's, so that nobody uses them again.
	from, to := len(r.ValidUntil), len(r.ValidUntil)+int(r.Added)
	for i := from; i < to; i++ {
		k := &p.Keys[i]
		k.RevokedHeight = max(k.RevokedHeight, x.Height)
		putKey(x, &k.Key, p.Id, k)
	}
	p.Keys = slices.Delete(p.Keys, from, to)
	p.Recovery, p.RecoveredHeight = nil, r.RecoveredHeight
	return true
}

// RevokeAll revokes every key of a party's record, which its caller writes.
func RevokeAll(x *rule.Tx, p *tx.Party) {
	for i := range p.Keys {
		if r := &p.Keys[i]; r.RevokedHeight == 0 {
			r.RevokedHeight = x.Height
			putKey(x, &r.Key, p.Id, r)
		}
	}
}
