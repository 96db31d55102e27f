package core

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var ErrOtherNetwork = errors.New("the node serves another network than that of the genesis document")

// copyReader replaces the account of a desk on an audited copy. No party can have its ID.
var copyReader = tx.Party{Id: "(auditor)", Role: tx.Auditor}

// recallSelf copies the head and the account from the last visit, and reports whether there was one.
func recallSelf(v *Visit) bool {
	v.desk.mu.Lock()
	defer v.desk.mu.Unlock()
	v.Head, v.Self = v.desk.head, v.desk.self
	return v.Self.Id != ""
}

// LoadSelf reads the head and the desk's account.
func LoadSelf(v *Visit) {
	d, party := v.desk, v.Config.Client.Party
	out, err := &api.GetPartyResponse{Party: copyReader}, error(nil)
	if !v.OnCopy() {
		out, err = d.client.GetParty(v.Ctx, &api.GetPartyRequest{Id: party})
	}
	if api.IsNotFound(err) && isValidator(v) {
		out, err = &api.GetPartyResponse{Party: tx.Party{Id: party, Role: Validator}}, nil
	}
	head, headErr := d.client.Head(v.Ctx) // second, because only the query above waits for the desk's own transactions
	if headErr == nil && !bytes.Equal(head.Chain.GenesisHash, d.config.Founding.Hash[:]) {
		err = ErrOtherNetwork
	}
	err = cmp.Or(err, headErr)
	if err != nil {
		if api.IsNotFound(err) {
			v.Redirect(v.Link("progress"))
		}
		v.Fail(err)
		return
	}
	v.Head, v.Self = *head, out.Party
	d.mu.Lock()
	defer d.mu.Unlock()
	d.head, d.self = v.Head, v.Self
}

func isValidator(v *Visit) bool {
	out, err := v.Client.ListValidators(v.Ctx, &api.ListValidatorsRequest{})
	return err == nil && slices.ContainsFunc(out.Validators,
		func(n tx.Validator) bool { return n.Name == v.Config.Client.Party })
}

func (v *Visit) OwnKey() tx.PublicKey { return v.Config.Client.Key.Public() }

// KeyRecord finds a key among those of the own account. The ledger shows them only to a key with the right to view.
func (v *Visit) KeyRecord(key tx.PublicKey) *tx.KeyRecord {
	if i := slices.IndexFunc(v.Self.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(&key) }); i >= 0 {
		return &v.Self.Keys[i]
	}
	return nil
}

// Usable reports whether a key is neither revoked nor expired.
func Usable(v *Visit, k *tx.KeyRecord) bool {
	return k.RevokedHeight == 0 && (k.ValidUntil == 0 || k.ValidUntil >= v.Head.Time)
}

// SignersWithout counts the account's people who could still consent to a change if one key were removed.
func (v *Visit) SignersWithout(key tx.PublicKey) int {
	people := map[string]bool{}
	for _, k := range v.Self.Keys {
		if Usable(v, &k) && tx.Right(k.Rights)&rule.Consenting != 0 && !k.Key.Equal(&key) {
			people[k.Person] = true
		}
	}
	return len(people)
}

// Person names the holder of a key, or abbreviates the key.
func (v *Visit) Person(key tx.PublicKey) string {
	if k := v.KeyRecord(key); k != nil && k.Person != key.String() {
		return k.Person
	}
	if own := v.OwnKey(); key.Equal(&own) {
		return v.T("本人", "You")
	}
	return UnnamedKey(v, key)
}

// UnnamedKey identifies a key by the start of its check code.
func UnnamedKey(v *Visit, key tx.PublicKey) string {
	return v.T("密钥%.9s", "Key %.9s", checkcode.OfKey(key))
}
