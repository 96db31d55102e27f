package sim

import (
	"slices"

	"carbonledger/tx"
)

var recoveryAnswers = []answer{
	to(func(m *model, _ *tx.StopRecovery) verdict { return m.stopRecovery() }),
}

// recoverMinistry: exchange and auditor agree, and after 14 days the old keys end and the new
// ones begin.
func (m *model) recoverMinistry(p party, o *tx.RecoverKeys) verdict {
	for _, role := range []tx.Role{tx.Exchange, tx.Auditor} {
		if v := m.agreesByRole(role, "RecoverKeys"); v != fine {
			return v
		}
	}
	from := m.now + 14*day
	for i := range o.Keys {
		if until := o.Keys[i].ValidUntil; until != 0 && until < from {
			return refuse(tx.BadRights)
		}
	}
	keep, left := m.kept(p)
	if n := m.keysAfterRecovery(left, len(o.Keys)); n > 64 {
		return refuse(tx.TooManyKeys, 64, int64(n))
	}
	if v := m.newKeys(p, o.Keys); v != fine {
		return v
	}
	keep()
	r := &recovery{from: from}
	left.recovery, left.keys = r, slices.Clone(left.keys)
	for _, k := range m.keysOf(left) {
		r.old = append(r.old, k)
		if k.until == 0 || k.until >= from {
			k.until = from - 1
		}
		set(m, m.owners, k.text, k)
	}
	for i := range o.Keys {
		k := keyOf(p.id, &o.Keys[i])
		k.from = max(k.from, from)
		set(m, m.owners, k.text, k)
		r.new, left.keys = append(r.new, k.text), append(left.keys, k.text)
	}
	set(m, m.parties, p.id, left)
	return fine
}

func (m *model) stopRecovery() verdict {
	p := m.parties[m.body.Party]
	if p.recovery == nil || p.recovery.from <= m.now {
		return refuse(tx.NoRecovery)
	}
	keep, left := m.kept(p)
	keep()
	set(m, m.parties, p.id, left)
	return fine
}

// kept is a party without the recovery that waits, and what puts its keys back.
func (m *model) kept(p party) (keep func(), left party) {
	r := p.recovery
	if r == nil || r.from <= m.now {
		return func() {}, p
	}
	left = p
	left.recovery = nil
	left.keys = slices.DeleteFunc(slices.Clone(p.keys), func(text string) bool { return slices.Contains(r.new, text) })
	return func() {
		for _, old := range r.old {
			k := m.owners[old.text]
			k.until = old.until
			set(m, m.owners, k.text, k)
		}
		for _, text := range r.new {
			k := m.owners[text]
			k.revoked = true
			set(m, m.owners, k.text, k)
		}
	}, left
}
