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

// KeyOutlook describes the consequences of the expiry of the governing parties' keys.
type KeyOutlook struct {
	// Ends has an entry for each unrevoked key with an end date: first the expired keys, latest first, and then the
	// others, earliest first.
	Ends []KeyEnd
	// Renewable reports whether governance can be restored after all keys with an end date have expired.
	Renewable bool
}

// KeyEnd describes the expiry of a governing party's key. At is the last instant at which the key is valid.
type KeyEnd struct {
	Party string
	Role  tx.Role
	At    tx.Instant
	// StopsParty means that after the expiry the party has too few persons to govern or to sign a forced recovery.
	// StopsRole means that this is so for every party with its role. For a key that has already expired, both describe
	// the present.
	StopsParty, StopsRole bool
	// Recovery is when a pending recovery of the party's keys takes effect; 0 if there is none.
	Recovery tx.Instant
}

// KeyOutlook reports on the key expiries of the governing parties that the rules track, and of those in governors. It
// works on a LogView too.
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

// personsToGovern returns how many of a governing party's persons must sign to renew its keys or to approve a forced
// recovery, whichever is more. It also considers parameter values that take effect on a later day.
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
