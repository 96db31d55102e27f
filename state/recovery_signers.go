package state

import (
	"slices"

	"carbonledger/internal/voterchain"
	"carbonledger/state/internal/renewal"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// refoundingRoles are the roles that must all sign a refounding (forced recovery). The first role sends the
// transaction.
var refoundingRoles = []tx.Role{tx.Ministry, tx.Registry, tx.Auditor}

// RecoveryParties returns the IDs of the parties with a role that signs forced recoveries. It reads every account.
func (v *View) RecoveryParties() (ids []string, err error) {
	signs := func(p *tx.Party) bool { return slices.Contains(refoundingRoles, p.Role) }
	parties, _, _, err := records(v.public(), []byte{rule.RangeOf[tx.Party]()}, "", "", maxSigningParties, signs)
	for i := range parties {
		ids = append(ids, parties[i].Id)
	}
	return ids, err
}

// RecoverySigners returns the keys that can sign a forced recovery now. ids is a recent result of RecoveryParties.
func (v *View) RecoverySigners(ids []string) (signers voterchain.Signers, err error) {
	defer rule.Recover(&err)
	x := newTx(v.at.chain, v.store, v.at.facts)
	signers = voterchain.NewSigners(x.Chain.Hash)
	for _, id := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(ids, renewal.Governors(x))))) {
		p, _, err := v.Party(id)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(refoundingRoles, p.Role) {
			continue
		}
		if persons, n := canSignRefounding(x, &p); n == nil {
			signers = signers.With(p.Role, persons, signerKeys(x, &p))
		}
	}
	return signers, nil
}

// signerKeys describes a party's valid keys without the names of their persons.
func signerKeys(x *rule.Tx, p *tx.Party) (all []voterchain.SignerKey) {
	first := rule.Consenting
	if p.Role == tx.Ministry {
		first = rule.Named["Refound"].Right
	}
	var persons []string
	for _, key := range validKeys(x, p) {
		k, _ := x.KeyOwner(&key)
		if k.Rights&(first|tx.RightApprove) == 0 {
			continue
		}
		if !slices.Contains(persons, k.Person) {
			persons = append(persons, k.Person)
		}
		all = append(all, voterchain.SignerKey{
			Key: key, Person: byte(slices.Index(persons, k.Person)), First: k.Rights&first != 0, Further: k.Rights&tx.RightApprove != 0,
		})
	}
	return all
}

// validKeys returns the keys with which a party can sign now.
func validKeys(x *rule.Tx, p *tx.Party) (keys []tx.PublicKey) {
	for i := range p.Keys {
		if k, ok := x.KeyOwner(&p.Keys[i].Key); ok && k.Revoked == 0 && k.Valid(x.Facts.Time) {
			keys = append(keys, p.Keys[i].Key)
		}
	}
	return keys
}

// EndedChains returns, for each refounding (forced recovery), the chain of validator sets of the log that it ended. The
// links carry no proofs.
func (v *View) EndedChains() (links voterchain.Links, err error) {
	all, err := v.Refoundings()
	if err != nil || len(all) == 0 {
		return nil, err
	}
	f := &v.at.chain.Founding
	first := voterchain.Beginning(f, nil)
	for i := range all {
		later, err := v.PeriodsAfter(first)
		if err != nil {
			return nil, err
		}
		later = slices.DeleteFunc(later, func(p voterchain.Period) bool { return p.Height >= all[i].Height })
		links = append(links, voterchain.Link{Chain: voterchain.NewRoster("", append([]voterchain.Period{first}, later...)).Chain})
		first = voterchain.Beginning(f, &all[i].Refound)
	}
	return links, nil
}
