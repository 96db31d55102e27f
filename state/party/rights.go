package party

import (
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// rightsSince is the protocol version from which a key's rights can change.
const rightsSince = 3

var rightsRules = []*rule.Rule{
	{
		Operation: "SetKeyRights", Chinese: "设置密钥权限", English: "rights of a key",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, Since: rightsSince, Opening: true, Preparable: true,
		WayOut: wayout.Amend("SetKeyRights").
			Note("but the registry must agree to a right that no signer has", "但授予签署人均不具有的权限须经注册登记机构同意"),
		Effects:     effect.ChangeSigners,
		Audience:    rule.SenderOnly,
		Says:        "replace the rights of the key {Key} of {party} with {Rights}",
		SaysChinese: "重新设置{party}公钥{Key}的权限，此后{Rights}",
		Fields: map[string]rule.Field{
			"Key":    {Chinese: "公钥", English: "Key"},
			"Rights": {Chinese: "权限", English: "Rights"},
		},
		Source: "design: as AddKey",
		Promise: "Replaces the rights of one key of the sender. An added right needs the same signers as AddKey, and a removed one must leave " +
			"enough persons, as with RevokeKey. A signature on a prepared transaction counts only with the rights that its key has had " +
			"ever since. Rights cannot change while a recovery of the sender's keys is pending.",
		Reasons: []tx.Reason{
			tx.UnknownKey, tx.KeyRevoked, tx.BadRights, tx.NothingChanged, tx.MissingCosignature, tx.TooFewPersons,
		},
		Run: rule.By((*tx.Operation).GetSetKeyRights, setKeyRights),
	},
}

const rangeRightsChanges byte = 0xe8

var rightsRecords = []rule.Record{
	{Range: rangeRightsChanges, Name: "last changes of a key's rights", Key: "party key", Numbers: "prepare approve trade treasury view"},
}

func setKeyRights(x *rule.Tx, o *tx.SetKeyRights) *tx.Rejection {
	key, n := ownKey(x, &o.Key)
	if n != nil {
		return n
	}
	rights, p := tx.Right(o.Rights), x.Party(x.Asker.Id)
	switch {
	case rights == 0 || rights&^tx.AllRights != 0:
		return rule.About(tx.BadRights, "give at least one of "+tx.AllRights.String()+", or revoke the key")
	case recoveryPending(x, &p): // the count of persons would mix old and new keys, of which only one set will remain
		return rule.About(tx.BadRights, "a recovery of the keys is pending: stop it first")
	case rights == key.Rights:
		return rule.About(tx.NothingChanged, o.Key.String())
	}
	if n := checkMayGrant(x, key.Person, rights&^key.Rights); n != nil {
		return n
	}
	k := findKey(&p, &o.Key)
	k.Rights = o.Rights
	if key.Rights&^rights != 0 {
		if n := checkNotLockedOut(x, &p); n != nil {
			return n
		}
	}
	// Past this point the rights change.
	noteChange(x, &o.Key, key.Rights^rights)
	putKey(x, &o.Key, p.Id, k)
	x.PutParty(&p)
	return nil
}

// lastChanges returns, for each right of a key of the sender, the number of the transaction that last added or
// removed it. Transactions count from 1, so 0 means never.
func lastChanges(x *rule.Tx, key *tx.PublicKey) (c *rule.Cell, last [5]int64) {
	c = x.At(rule.KeyOf2(x.Key(), rangeRightsChanges, x.Asker.Id, key.String()))
	rule.Numbers(c.Value, &last[0], &last[1], &last[2], &last[3], &last[4])
	return c, last
}

func noteChange(x *rule.Tx, key *tx.PublicKey, changed tx.Right) {
	c, last := lastChanges(x, key)
	for i := range last {
		if changed&(1<<i) != 0 {
			last[i] = int64(x.Facts.Transactions) + 1
		}
	}
	x.Set(c, rule.AppendNumbers(nil, last[:]...))
}

// changedAfter returns the rights that a key of the sender has gained or lost after so many transactions.
func changedAfter(x *rule.Tx, key *tx.PublicKey, transactions uint64) (changed tx.Right) {
	if x.Version < rightsSince {
		return 0
	}
	_, last := lastChanges(x, key)
	for i := range last {
		if uint64(last[i]) > transactions {
			changed |= 1 << i
		}
	}
	return changed
}
