package sim

import (
	"slices"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// renewal is what the governing parties could still do after every dated key has ended.
type renewal struct {
	// best is by role, in the order of governing: the persons that its best party has, and those that it needs.
	best     [4][2]int
	possible bool
}

var governing = []tx.Role{tx.Ministry, tx.Registry, tx.Exchange, tx.Auditor}

func (r *renewal) lack(role int) int { return r.best[role][1] - r.best[role][0] }

func (m *model) renewal() (r renewal) {
	if m.founding.ProtocolVersion < 4 {
		return renewal{possible: true}
	}
	r.best = [4][2]int{{0, 99}, {0, 99}, {0, 99}, {0, 99}}
	for _, p := range m.parties {
		role := slices.Index(governing, p.role)
		if role < 0 || p.closed {
			continue
		}
		need := m.needToRenew(p)
		if have := min(need, m.lastingPersons(p)); need-have < r.lack(role) {
			r.best[role] = [2]int{have, need}
		}
	}
	r.possible = r.lack(0) == 0 || r.lack(1)+r.lack(2)+r.lack(3) == 0
	return r
}

// keysAfterRecovery is what counts towards the limit of 64 keys.
func (m *model) keysAfterRecovery(p party, added int) int {
	if m.founding.ProtocolVersion >= 4 && slices.Contains(governing, p.role) {
		return added
	}
	return len(p.keys) + added
}

// needToRenew is the most that one of the party's own operations or a recovery needs, from today on.
func (m *model) needToRenew(p party) int {
	n := 2
	counts := func(name string) bool {
		r := m.rows[name]
		return name == "RecoverKeys" || r != nil && name != "Approve" && m.hasRole(p, r) && r.RolesSince[p.role] < 3
	}
	for name, persons := range p.policies {
		if counts(name) {
			n = max(n, persons)
		}
	}
	for parameter, values := range m.parameters {
		if name, ok := strings.CutPrefix(parameter, "persons."); ok && counts(name) {
			for _, v := range values {
				persons, _ := strconv.Atoi(m.parameter(parameter, max(v.From, m.today())))
				n = max(n, persons)
			}
		}
	}
	return n
}

// lastingPersons counts those with undated keys, whether a waiting recovery completes or is stopped.
func (m *model) lastingPersons(p party) int {
	right := tx.RightPrepare
	if p.role == tx.Exchange || p.role == tx.Auditor {
		right = agreeing
	}
	count := func(keys []key, at tx.Instant) (n int) {
		keys = slices.DeleteFunc(keys, func(k key) bool { return k.revoked || k.until != 0 || k.from > at })
		for enough(keys, right, n+1) == fine {
			n++
		}
		return n
	}
	if p.recovery == nil || p.recovery.from <= m.now {
		return count(m.keysOf(p), m.now)
	}
	kept := m.keysOf(p)
	for i, old := range p.recovery.old {
		kept[i].until = old.until
	}
	return min(count(kept, m.now), count(m.keysOf(p), p.recovery.from))
}

// staysRenewable judges a whole transaction.
func (m *model) staysRenewable(before renewal) verdict {
	after := m.renewal()
	if after.possible {
		return fine
	}
	short := func(role int) verdict {
		return refuse(tx.TooFewPersons, int64(after.best[role][0]), int64(after.best[role][1]))
	}
	for role := range governing {
		if after.lack(role) > before.lack(role) && after.best[role][1] != 99 {
			return short(role)
		}
		if after.lack(role) > before.lack(role) {
			return short(0)
		}
	}
	return fine
}
