// Package renewal keeps the passing of time from deadlocking governance. An expired key never signs again, so the
// governing parties must keep enough keys without an end date to replace all others.
package renewal

import (
	"slices"

	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Since is the protocol version from which the governing parties must stay able to renew their keys.
const Since = 4

// UndatedOnly ends the subject of that rule's rejection.
const UndatedOnly = ", counting only keys without an end date: add such keys first"

// reserve is how many persons of a party can still sign once every dated key has ended, and how many must.
type reserve struct {
	party      string // empty if the role has no open account
	have, need int
}

func (r reserve) missing() int { return r.need - r.have }

// reserves holds the best reserve of each of GoverningRoles.
type reserves struct {
	roles [len(GoverningRoles)]reserve
	// room means that the ministry's record can take the keys of a recovery.
	room bool
}

// renewable reports whether all keys can still be replaced once every dated key has ended. The ministry can do that
// alone: it recovers a registry's keys, and together they recover all others. Without it, a registry, an exchange and an
// auditor must first recover the ministry's keys.
func (r *reserves) renewable() bool {
	short := func(one reserve) bool { return one.missing() > 0 }
	return !short(r.roles[0]) || r.room && !slices.ContainsFunc(r.roles[1:], short)
}

func reservesOf(x *rule.Tx, governors []string) (r reserves) {
	for i := range r.roles {
		r.roles[i].need = rule.MaxPersons + 1
	}
	for _, id := range governors {
		a, ok := x.Account(id)
		if !ok || a.Closed {
			continue
		}
		p, need := x.Party(id), x.PersonsToRenew(&a)
		one := reserve{id, undatedSigners(x, &p, need), need}
		if best := &r.roles[slices.Index(GoverningRoles[:], a.Role)]; one.missing() < best.missing() {
			*best = one
		}
		r.room = r.room || a.Role == tx.Ministry && len(p.Keys)+need <= party.MaxKeys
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
	if r := reservesOf(x, governors); !r.renewable() && r.roles[0].party != "" {
		return r.roles[0].rejection()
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
	for i, role := range after.roles {
		if role.missing() > before.roles[i].missing() {
			if role.party == "" { // its last account was closed
				role = after.roles[0]
			}
			return role.rejection()
		}
	}
	if before.renewable() { // the ministry's record has filled up
		return after.roles[0].rejection()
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
