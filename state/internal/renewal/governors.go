package renewal

import (
	"slices"
	"strings"

	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// GoverningRoles are the ministry, and the three roles that together recover its keys.
var GoverningRoles = [...]tx.Role{tx.Ministry, tx.Registry, tx.Exchange, tx.Auditor}

const rangeGovernors byte = 0xe9

// Subject declares the package's record.
var Subject = rule.Subject{Records: []rule.Record{
	{Range: rangeGovernors, Name: "governing parties", Value: "IDs of those that were opened or changed from version 4 on, each after a space"},
}}

// Governors returns the IDs of the parties with a governing role. A rule cannot search all accounts, so one that was
// opened between genesis and protocol version 4 is missing until its record next changes.
func Governors(x *rule.Tx) (ids []string) {
	x.Meter.Add(meter.Comparison * meter.Work(len(x.Chain.Parties)))
	for i := range x.Chain.Parties {
		if p := &x.Chain.Parties[i]; slices.Contains(GoverningRoles[:], p.Role) {
			ids = append(ids, p.Id)
		}
	}
	return append(ids, strings.Split(string(x.At([]byte{rangeGovernors}).Value), " ")[1:]...)
}

// noteGovernor reports whether a party has a governing role, and then makes sure that Governors lists it.
func noteGovernor(x *rule.Tx, id string) bool {
	if a, _ := x.Account(id); !slices.Contains(GoverningRoles[:], a.Role) {
		return false
	}
	if !slices.Contains(Governors(x), id) {
		c := x.At([]byte{rangeGovernors})
		x.Set(c, []byte(string(c.Value)+" "+id))
	}
	return true
}

// Signers counts the persons of a governing party who can sign together, up to most. It uses only the keys for which
// counts is true.
func Signers(x *rule.Tx, p *tx.Party, most int, counts func(*tx.KeyRecord) bool) int {
	var keys []rule.KeyFacts
	for i := range p.Keys {
		if k := &p.Keys[i]; k.RevokedHeight == 0 && counts(k) {
			keys = append(keys, rule.KeyFacts{Person: k.Person, Rights: tx.Right(k.Rights)})
		}
	}
	if p.Role == tx.Exchange || p.Role == tx.Auditor { // they only cosign
		return x.PersonsAmong(keys, rule.Consenting, most)
	}
	return x.PersonsAmong(keys, tx.RightPrepare, most)
}
