package sim

import (
	"slices"

	"carbonledger/tx"
)

func (m *model) setKeyRights(o *tx.SetKeyRights) verdict {
	p, k, rights := m.parties[m.body.Party], m.owners[o.Key.String()], tx.Right(o.Rights)
	added := key{person: k.person, rights: rights &^ k.rights}
	switch {
	case k.party != p.id:
		return refuse(tx.UnknownKey)
	case k.revoked:
		return refuse(tx.KeyRevoked)
	case rights == 0 || rights > 31 || p.recovery != nil && p.recovery.from > m.now:
		return refuse(tx.BadRights)
	case rights == k.rights:
		return refuse(tx.NothingChanged)
	case !m.mayGive(added.rights):
		return refuse(tx.MissingRight)
	case m.thirdPerson(p, added) != fine:
		return m.thirdPerson(p, added)
	}
	removed := k.rights &^ rights
	for i := range k.changes {
		k.changes[i] += int((k.rights ^ rights) >> i & 1)
	}
	k.rights = rights
	if v := m.keepsControl(p, append(m.otherKeys(p, k), k)); removed != 0 && v != fine {
		return v
	}
	set(m, m.owners, k.text, k)
	return fine
}

// otherKeys are a party's keys that are not revoked, except one.
func (m *model) otherKeys(p party, k key) []key {
	return slices.DeleteFunc(m.keysOf(p), func(other key) bool { return other.revoked || other.text == k.text })
}

// keepsControl checks that a party could still change its keys and limits with only these keys.
func (m *model) keepsControl(p party, left []key) verdict {
	if n, need := m.persons(left), m.strictest(p); n < need {
		return refuse(tx.TooFewPersons, int64(n), int64(need))
	}
	if m.persons(left) < 2 && m.persons(slices.DeleteFunc(left, m.hasLimit)) == 0 {
		return refuse(tx.TooFewPersons, 1, 2)
	}
	return fine
}

// keptRights are the rights of an earlier copy of a key that have not changed since.
func (m *model) keptRights(k key) tx.Right {
	for i, n := range m.owners[k.text].changes {
		if n != k.changes[i] {
			k.rights &^= 1 << i
		}
	}
	return k.rights
}

func (w *workload) setKeyRights() request {
	p := pick(w, w.entity(), w.entity(), w.entity(), "ministry")
	keys := slices.DeleteFunc(w.m.keysOf(w.m.parties[p]), func(k key) bool { return !w.holds(k.text) })
	if len(keys) == 0 || w.m.founding.ProtocolVersion < 3 {
		return w.addKey()
	}
	o := &tx.SetKeyRights{Key: w.keys[pick(w, keys...).text].Public(), Rights: pick[uint32](w, 31, 31, 31, 30, 29, 23, 15, 0, 32)}
	if w.some(8) {
		o.Key = w.parties.Key("nobody").Public()
	}
	if w.some(30) {
		return ask(p, o).and("registry")
	}
	return ask(p, o)
}
