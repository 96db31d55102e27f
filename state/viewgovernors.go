package state

import (
	"cmp"
	"slices"

	"carbonledger/state/internal/renewal"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// GoverningParties returns the IDs of all parties with a governing role. It reads every account.
func (v *View) GoverningParties() (ids []string, err error) {
	for _, value := range v.public().each([]byte{rule.RangeParty}, &err) {
		var p tx.Party
		rule.Decode(value, &p)
		if slices.Contains(renewal.GoverningRoles[:], p.Role) {
			ids = append(ids, p.Id)
		}
	}
	return ids, err
}

// KeyOutlook is what the end dates of the governing parties' keys will do.
type KeyOutlook struct {
	// Ends has an entry for each dated key that is not revoked: past ones, latest first, then future ones, earliest first.
	Ends []KeyEnd
	// Renewable means that governance can be restored after all of them have passed.
	Renewable bool
}

// KeyEnd is the last instant of a key.
type KeyEnd struct {
	Party string
	Role  tx.Role
	At    tx.Instant
	// StopsParty means that the party then has too few persons to govern or to sign a recovery, and StopsRole that
	// every party of its role has. For an end that has passed, they describe the present.
	StopsParty, StopsRole bool
	// Recovery is when a pending recovery of the party's keys takes effect; 0 if there is none.
	Recovery tx.Instant
}

// KeyOutlook examines the governing parties that the rules know, and those given. A LogView suffices.
func (v *View) KeyOutlook(governors []string) (o KeyOutlook, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	governors = slices.Compact(slices.Sorted(slices.Values(append(renewal.Governors(x), governors...))))
	o.Renewable = renewal.Check(x, governors) == nil
	var all []governor
	for _, id := range governors {
		if a, ok := x.Account(id); ok && !a.Closed {
			all = append(all, governor{x.Party(id), personsToGovern(x, &a)})
		}
	}
	for _, g := range all {
		var recovery tx.Instant
		if g.Recovery != nil && g.Recovery.From > x.Facts.Time {
			recovery = g.Recovery.From
		}
		for _, k := range g.Keys {
			if k.RevokedHeight != 0 || k.ValidUntil == 0 {
				continue
			}
			then := max(min(k.ValidUntil, rule.MaxInstant)+1, x.Facts.Time)
			canReplace := func(other governor) bool { return other.Role == g.Role && other.canSign(x, then) }
			stopsRole := !slices.ContainsFunc(all, canReplace)
			o.Ends = append(o.Ends, KeyEnd{g.Id, g.Role, k.ValidUntil, !g.canSign(x, then), stopsRole, recovery})
		}
	}
	slices.SortStableFunc(o.Ends, func(a, b KeyEnd) int {
		if max(a.At, b.At) < x.Facts.Time {
			return cmp.Compare(b.At, a.At)
		}
		return cmp.Compare(a.At, b.At)
	})
	return o, nil
}

// governor is a governing party, and how many of its persons must sign.
type governor struct {
	tx.Party
	need int
}

// personsToGovern also counts parameters that are set for a later day.
func personsToGovern(x *rule.Tx, a *rule.Account) int {
	if a.Role == tx.Exchange { // it does not sign a forced recovery
		return x.PersonsToRenew(a)
	}
	n := max(x.PersonsToRenew(a), x.Needed(rule.Named["Refound"], a))
	parameter := x.At(rule.KeyOf1(x.Key(), rule.RangeParameter, rule.ParameterPersons+"Refound"))
	for _, v := range rule.DecodeParameters(parameter.Value) {
		if later, _ := rule.ParsePersons(v.Value); v.From > x.Today() {
			n = max(n, later)
		}
	}
	return n
}

func (g *governor) canSign(x *rule.Tx, at tx.Instant) bool {
	valid := func(k *tx.KeyRecord) bool { return k.ValidFrom <= at && (k.ValidUntil == 0 || at <= k.ValidUntil) }
	return renewal.Signers(x, &g.Party, g.need, valid) == g.need
}
