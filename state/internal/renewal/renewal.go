// Package renewal keeps the passing of time from deadlocking governance. An expired key never signs again, so the
// governing parties must keep enough keys without an end date to replace all others.
package renewal

import (
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Since is the protocol version from which the governing parties must stay able to renew their keys.
const Since = 4

// UndatedOnly ends the subject of that rule's rejection.
const UndatedOnly = ", counting only keys without an end date: add such keys first"

// CountsOldKeys reports whether a party's earlier keys count towards the limit of keys in a recovery. Those of a governing
// party do not, or a full record would be a dead end.
func CountsOldKeys(x *rule.Tx, role tx.Role) bool {
	return x.Version < Since || !slices.Contains(GoverningRoles[:], role)
}

// reserve is how many persons of a party can still sign once every dated key has ended, and how many must.
type reserve struct {
	party      string // empty if the role has no open account
	have, need int
}

func (r reserve) missing() int { return r.need - r.have }

// reserves holds the best reserve of each of GoverningRoles.
type reserves [len(GoverningRoles)]reserve

// renewable reports whether all keys can still be replaced once every dated key has ended. The ministry can do that
// alone: it recovers a registry's keys, and together they recover all others. Without it, a registry, an exchange and an
// auditor must first recover the ministry's keys.
func (r *reserves) renewable() bool {
	short := func(one reserve) bool { return one.missing() > 0 }
	return !short(r[0]) || !slices.ContainsFunc(r[1:], short)
}

func reservesOf(x *rule.Tx, governors []string) (r reserves) {
	for i := range r {
		r[i].need = rule.MaxPersons + 1
	}
	for _, id := range governors {
		a, ok := x.Account(id)
		if !ok || a.Closed {
			continue
		}
		p, need := x.Party(id), x.PersonsToRenew(&a)
		one := reserve{id, undatedSigners(x, &p, need), need}
		if best := &r[slices.Index(GoverningRoles[:], a.Role)]; one.missing() < best.missing() {
			*best = one
		}
		if r.renewable() {
			break
		}
	}
	return r
}

// undatedSigners counts the persons whose keys have begun and never end. A pending recovery may complete or be stopped,
// so the worse outcome counts. StopRecovery therefore never lowers the count, and is never refused.
func undatedSigners(x *rule.Tx, p *tx.Party, most int) int {
	count := func(p *tx.Party, at tx.Instant) int {
		return Signers(x, p, most, func(k *tx.KeyRecord) bool { return k.ValidUntil == 0 && k.ValidFrom <= at })
	}
	if p.Recovery == nil || p.Recovery.From <= x.Facts.Time {
		return count(p, x.Facts.Time)
	}
	stopped := tx.Party{Role: p.Role, Keys: slices.Clone(p.Keys)}
	for i, until := range p.Recovery.ValidUntil {
		stopped.Keys[i].ValidUntil = until
	}
	return min(count(p, p.Recovery.From), count(&stopped, x.Facts.Time))
}

func (r reserve) rejection() *tx.Rejection {
	return rule.Counted(tx.TooFewPersons, r.party+UndatedOnly, r.have, r.need)
}

// Check says what the ministry lacks, if the given governing parties could not renew their keys once every
// dated key has ended.
func Check(x *rule.Tx, governors []string) *tx.Rejection {
	if r := reservesOf(x, governors); !r.renewable() && r[0].party != "" {
		return r[0].rejection()
	}
	return nil
}

// CheckTransaction runs after a transaction's last operation, and goes by the records that it wrote, so that no
// operation is exempt. If the keys were not renewable before, it refuses only what lowers a role's reserve.
func CheckTransaction(x *rule.Tx) *tx.Rejection {
	if x.Version < Since || !noteGoverningWrites(x) {
		return nil
	}
	governors := Governors(x)
	after := reservesOf(x, governors)
	if after.renewable() {
		return nil
	}
	var before reserves
	x.AsBefore(func() { before = reservesOf(x, governors) })
	for i, role := range after {
		if role.missing() <= before[i].missing() {
			continue
		}
		if role.party == "" {
			role = after[0]
			role.party = before[i].party + " is the last account of its role, and closing it leaves renewal to " + role.party
		}
		return role.rejection()
	}
	return nil
}

// noteGoverningWrites reports whether the transaction wrote a parameter or the record of a governing party.
func noteGoverningWrites(x *rule.Tx) (wrote bool) {
	previous := "" // a batch often writes one party's record many times
	for _, u := range x.Undo {
		switch key := u.Cell.Key; {
		case key[0] == rule.RangeParameter:
			wrote = true
		case key[0] == rule.RangeParty && key != previous:
			previous = key
			wrote = noteGovernor(x, key[1:]) || wrote
		}
	}
	return wrote
}
