package party

import (
	"slices"
	"strings"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var partyKeyRules = []*rule.Rule{
	{
		Operation: "AddKey", Chinese: "增加公钥", English: "addition of a key",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true, Preparable: true,
		WayOut: wayout.Amend("RevokeKey").
			Note("but what the key has signed stays valid", "但该密钥已签署的业务仍然有效"),
		Effects:     effect.ChangeSigners,
		Audience:    rule.SenderOnly,
		Says:        "let the key {Key.Key} act for {party} with {Key.Rights}[, of the person {\"Key.Person\"}][, from {Key.ValidFrom}][, until {Key.ValidUntil}]",
		SaysChinese: "允许公钥{Key.Key}代表{party}，{Key.Rights}[，持有人{\"Key.Person\"}][，自{Key.ValidFrom}起][，至{Key.ValidUntil}止]",
		Source:      "design: several operators with rights of their own (Trial Measures, Art. 8)",
		Promise: "Adds a key to the sender's account. It needs as many persons as the sender's strictest operation. A right that no " +
			"signer has can be granted only if the registry also signs. From version 3 on, the ministry also signs if the CCER " +
			"registry or a verification body gives the right to prepare or approve to a person who does not sign.",
		Reasons: []tx.Reason{
			tx.BadKey, tx.KeyInUse, tx.BadRights, tx.MissingCosignature, tx.TooManyKeys,
		},
		Run: rule.By((*tx.Operation).GetAddKey, addKey),
	},
	{
		Operation: "RevokeKey", Chinese: "撤销公钥", English: "revocation of a key",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true, Preparable: true,
		WayOut:      wayout.Final.Note("the person can get a new key", "可以为该人员添加新密钥"),
		Effects:     effect.ChangeSigners,
		Audience:    rule.SenderOnly,
		Says:        "revoke the key {Key} of {party}, everywhere, at once and for ever",
		SaysChinese: "撤销{party}的公钥{Key}：立即在各处失效，不可恢复",
		Source:      "design: as AddKey",
		Promise: "Revokes a key of the sender, on all validators at the same height. Orders that the key signed can no longer " +
			"be registered. An order that is already registered stays open, and its trader can withdraw it.",
		Reasons: []tx.Reason{
			tx.UnknownKey, tx.KeyRevoked, tx.LastKey, tx.TooFewPersons,
		},
		Run: rule.By((*tx.Operation).GetRevokeKey, revokeKey),
	},
}

// checkNewKey: a key enters the ledger canonical and not of small order, and
// belongs to one party for ever, revoked or not. tx.Verify has seen the proof
// that its owner holds it.
func checkNewKey(x *rule.Tx, k *tx.PublicKey) *tx.Rejection {
	x.Meter.Add(meter.KeyCheck)
	if k.Validate() != nil {
		return rule.About(tx.BadKey, k.String())
	}
	if f, ok := x.KeyOwner(k); ok {
		return rule.About(tx.KeyInUse, k.String()+" of "+f.Party)
	}
	return nil
}

// CheckGrant: rights that exist, a person's name that shows, a time of validity
// that is not over before it begins.
func CheckGrant(k *tx.ProvenKey) *tx.Rejection {
	if tx.Right(k.Rights)&^tx.AllRights != 0 || k.Person != "" && !rule.PrintableText(k.Person, MaxPerson) ||
		k.ValidFrom < 0 || k.ValidUntil < 0 || k.ValidUntil != 0 && k.ValidUntil < k.ValidFrom {
		return rule.About(tx.BadRights, k.Key.String())
	}
	return nil
}

// MaxPerson bounds the name of a person.
const MaxPerson = 64

// keyRecord fills in what a grant leaves open: all rights, and the key itself as
// a person whom no other key has.
func keyRecord(x *rule.Tx, k *tx.ProvenKey) tx.KeyRecord {
	r := tx.KeyRecord{
		Key: k.Key, AddedHeight: x.Height, Rights: k.Rights, Person: k.Person, ValidFrom: k.ValidFrom, ValidUntil: k.ValidUntil,
	}
	if r.Rights == 0 {
		r.Rights = uint32(tx.AllRights)
	}
	if r.Person == "" {
		r.Person = k.Key.String()
	}
	return r
}

// checkPersons: with these keys the party has as many persons as its strictest
// operation needs, one who prepares and others who approve: it can change its keys
// and policies. Keys whose time is over do not count, those to come do.
func checkPersons(x *rule.Tx, a *rule.Account, keys []tx.KeyRecord) *tx.Rejection {
	return x.CheckPersonsFor(a, keys, x.Strictest(a))
}

// PutNewKey adds a checked key to a party's record, which its caller writes.
func PutNewKey(x *rule.Tx, p *tx.Party, k *tx.ProvenKey) {
	r := keyRecord(x, k)
	r.Limit = limitOf(p, r.Person)
	p.Keys = append(p.Keys, r)
	putKey(x, &r.Key, p.Id, &r)
}

func putKey(x *rule.Tx, k *tx.PublicKey, party string, r *tx.KeyRecord) {
	x.Accounts.Dirty = true
	f := rule.KeyFacts{
		Party: party, Person: r.Person, Added: r.AddedHeight, Revoked: r.RevokedHeight,
		Rights: tx.Right(r.Rights), From: r.ValidFrom, Until: r.ValidUntil,
	}
	x.Set(x.At(rule.PublicKeyKey(x.Key(), k)), f.Encode())
}

// MaxKeys is how many keys a party has in all its time: its record holds each. Only a recovery of a governing party
// may exceed it.
const MaxKeys = 64

// addKey lets one more key act for the asking party.
func addKey(x *rule.Tx, o *tx.AddKey) *tx.Rejection {
	if n := checkNewKey(x, &o.Key.Key); n != nil {
		return n
	}
	if n := CheckGrant(&o.Key); n != nil {
		return n
	}
	k := keyRecord(x, &o.Key)
	if n := checkMayGrant(x, k.Person, tx.Right(k.Rights)); n != nil {
		return n
	}
	p := x.Party(x.Asker.Id)
	if n := checkSpelling(x, &p, o.Key.Person); n != nil {
		return n
	}
	if len(p.Keys) >= MaxKeys {
		return rule.Counted(tx.TooManyKeys, p.Id, MaxKeys, len(p.Keys)+1)
	}
	// Past this point the key is added.
	PutNewKey(x, &p, &o.Key)
	x.PutParty(&p)
	return nil
}

// checkSpelling keeps a typing mistake from making a new person, who would have no limits and count as a second signer.
func checkSpelling(x *rule.Tx, p *tx.Party, person string) *tx.Rejection {
	if x.Version < effect.Since || person == "" || slices.ContainsFunc(p.Keys, func(k tx.KeyRecord) bool { return k.Person == person }) {
		return nil
	}
	name := foldName(person)
	for i := range p.Keys {
		known := p.Keys[i].Person
		if x.Meter.Add(meter.Comparison * meter.Work(len(known))); foldName(known) == name {
			return rule.About(tx.BadRights, `write "`+known+`" for that person, or a clearly different name for another`)
		}
	}
	return nil
}

// foldName drops spaces and ASCII case. It uses no Unicode table, because those change between Go releases.
func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ' || r == '\u3000':
			return -1
		case r >= 'A' && r <= 'Z':
			return r + 'a' - 'A'
		}
		return r
	}, name)
}

// checkMayGrant checks that the signers may give these rights to a person.
func checkMayGrant(x *rule.Tx, person string, rights tx.Right) *tx.Rejection {
	if beyond := rights &^ ownRights(x); beyond != 0 && x.AgreesByRole(tx.Registry, "AddKey") != nil {
		return rule.About(tx.MissingRight, beyond.String())
	}
	return checkThirdPerson(x, person, rights)
}

// threePersonRoles have rules that count three persons, although two can add a key.
var threePersonRoles = []tx.Role{tx.CCERRegistry, tx.VerificationBody}

// checkThirdPerson keeps two persons from making themselves a third, under a new name or that of an absent colleague.
func checkThirdPerson(x *rule.Tx, person string, rights tx.Right) *tx.Rejection {
	if x.Version < effect.Since || !slices.Contains(threePersonRoles, x.Asker.Role) || rights&rule.Consenting == 0 ||
		x.OnePerson() || slices.Contains(x.SigningPersons(), person) {
		return nil
	}
	return x.AgreesByRole(tx.Ministry, "AddKey")
}

// ownKey finds a key of the sender that is not revoked.
func ownKey(x *rule.Tx, key *tx.PublicKey) (rule.KeyFacts, *tx.Rejection) {
	k, ok := x.KeyOwner(key)
	switch {
	case !ok || k.Party != x.Asker.Id:
		return k, rule.About(tx.UnknownKey, key.String())
	case k.Revoked != 0:
		return k, rule.About(tx.KeyRevoked, key.String())
	}
	return k, nil
}

// ownRights are those that any of the asker's signers has: nobody gives another what
// nobody who signs has himself.
func ownRights(x *rule.Tx) (all tx.Right) {
	for i := range x.Own {
		all |= x.Own[i].Rights
	}
	return all
}

// revokeKey ends a key of the asking party, for transactions and for orders
// that are not registered yet.
func revokeKey(x *rule.Tx, o *tx.RevokeKey) *tx.Rejection {
	if _, n := ownKey(x, &o.Key); n != nil {
		return n
	}
	p := x.Party(x.Asker.Id)
	k := findKey(&p, &o.Key)
	k.RevokedHeight = x.Height
	if !slices.ContainsFunc(p.Keys, func(k tx.KeyRecord) bool { return k.RevokedHeight == 0 }) {
		return rule.About(tx.LastKey, o.Key.String())
	}
	if n := checkNotLockedOut(x, &p); n != nil {
		return n
	}
	// Past this point the key is revoked.
	putKey(x, &o.Key, p.Id, k)
	x.PutParty(&p)
	return nil
}

// findKey returns the record of a key that ownKey has accepted.
func findKey(p *tx.Party, key *tx.PublicKey) *tx.KeyRecord {
	return &p.Keys[slices.IndexFunc(p.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(key) })]
}

// checkNotLockedOut checks that the sender can still change its keys, policies and limits with the keys of p.
func checkNotLockedOut(x *rule.Tx, p *tx.Party) *tx.Rejection {
	if n := checkPersons(x, &x.Asker, p.Keys); n != nil {
		return n
	}
	return checkLimitsCanChange(x, p)
}
