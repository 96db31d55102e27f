package sim

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"

	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// inherited is the most persons that an operation needs through others with its effect. Which those are is data, which
// the model takes from the table.
func (m *model) inherited(p party, operation string) (n int) {
	if covered := rule.Covers(operation, p.role, m.founding.ProtocolVersion); len(covered) > 1 {
		for _, twin := range covered {
			set, _ := strconv.Atoi(m.parameter("persons."+twin, m.today()))
			n = max(n, set, p.policies[twin])
		}
	}
	return n
}

// guarding is what version 3 adds to the persons who change keys: never more than the party has.
func (m *model) guarding(p party) (n int) {
	if m.founding.ProtocolVersion < 3 {
		return 0
	}
	for name, r := range m.rows {
		if m.hasRole(p, r) {
			n = max(n, m.inherited(p, name))
		}
		n = max(n, p.policies[name])
	}
	return min(n, m.persons(m.keysOf(p)))
}

// thirdPerson: the ministry agrees to a signing key of an absent person of those who sign by three.
func (m *model) thirdPerson(p party, k key) verdict {
	if m.founding.ProtocolVersion < 3 || p.role != tx.VerificationBody && p.role != tx.CCERRegistry || k.rights&agreeing == 0 ||
		slices.ContainsFunc(m.own, func(o key) bool { return o.person == k.person && o.rights&agreeing != 0 }) {
		return fine
	}
	return m.agreesByRole(tx.Ministry, "AddKey")
}

func (m *model) setKeyLimit(o *tx.SetKeyLimit) verdict {
	p, k := m.parties[m.body.Party], m.owners[o.Key.String()]
	limit := tx.KeyLimit{Tonnes: o.Tonnes, Amount: o.Amount, DayTonnes: o.DayTonnes, DayAmount: o.DayAmount}
	switch {
	case k.party != p.id:
		return refuse(tx.UnknownKey)
	case k.revoked:
		return refuse(tx.KeyRevoked)
	case o.Tonnes < 0: // the workload spoils no other field
		return refuse(tx.AmountNotPositive)
	case o.Tonnes > 250e6:
		return refuse(tx.AmountOverflow)
	case limit == p.limits[k.person]:
		return refuse(tx.NothingChanged)
	case limit != tx.KeyLimit{} && !slices.ContainsFunc(m.keysOf(p), func(other key) bool {
		return !other.revoked && (other.until == 0 || other.until >= m.now) && other.rights&tx.RightApprove != 0 && other.person != k.person
	}):
		return refuse(tx.TooFewPersons, 1, 2)
	}
	limits := map[string]tx.KeyLimit{}
	maps.Copy(limits, p.limits)
	limits[k.person], p.limits = limit, limits
	set(m, m.parties, p.id, p)
	return fine
}

func (m *model) hasLimit(k key) bool { return m.parties[k.party].limits[k.person] != tx.KeyLimit{} }

// alone returns the key whose limits apply to an operation.
func (m *model) alone(r *state.Rule, keys []key, right tx.Right) (key, bool) {
	makers := slices.DeleteFunc(slices.Clone(keys), func(k key) bool { return k.rights&right == 0 })
	if len(makers) == 0 || slices.ContainsFunc(makers, func(k key) bool { return !m.hasLimit(k) }) || enough(keys, right, 2) == fine {
		return key{}, false
	}
	return makers[0], r.Effects.Commits() || r.Effects == m.rows["AddKey"].Effects
}

// spending is one operation that a person with limits signed alone. Floating point is exact up to every limit.
type spending struct {
	person      string
	day         tx.Day
	body        *tx.Body // nil for a signed order
	tonnes, fen float64
}

// spend adds the running operation to all that its signer has committed, and compares the sums with the limits.
func (m *model) spend(keys []key, right tx.Right) verdict {
	r, over := m.rows[m.signedAs()], refuse(tx.MissingSecondPerson, 1, 2)
	k, limited := m.alone(r, keys, right)
	if o := m.running.GetRevokeKey(); !limited || o != nil && m.owners[o.Key.String()].person == k.person {
		return fine
	}
	if !r.Effects.Commits() {
		return over
	}
	p, now := m.parties[k.party], m.measure()
	now.person, now.day = k.person, m.today()
	limit, batch, today := p.limits[k.person], now, now
	for _, s := range p.spent {
		if s.person == now.person && s.day == now.day {
			today.tonnes, today.fen = today.tonnes+s.tonnes, today.fen+s.fen
			if s.body == now.body && s.body != nil {
				batch.tonnes, batch.fen = batch.tonnes+s.tonnes, batch.fen+s.fen
			}
		}
	}
	above := func(sum float64, limit int64) bool { return limit != 0 && sum > float64(limit) }
	if above(batch.tonnes, int64(limit.Tonnes)) || above(today.tonnes, int64(limit.DayTonnes)) ||
		above(batch.fen, int64(limit.Amount)) || now.fen > 0 && above(today.fen, int64(limit.DayAmount)) ||
		now.fen == 0 && limit.Tonnes+limit.DayTonnes == 0 {
		return over
	}
	p.spent = append(slices.Clone(p.spent), now)
	set(m, m.parties, p.id, p)
	return fine
}

func (m *model) measure() spending {
	s := spending{body: m.body}
	add := func(tonnes tx.Tonnes, price tx.Fen) {
		s.tonnes += float64(max(tonnes, 0))
		s.fen += float64(max(tonnes, 0)) * float64(max(price, 0))
	}
	switch o := reflect.ValueOf(m.running.Operation).Elem().Field(0).Interface().(type) {
	case *tx.RegisterOrder:
		order, _ := o.Order.Read()
		add(order.Quantity, order.LimitPrice)
		s.body = nil
	case *tx.TakeOrders:
		for _, p := range o.Picks {
			add(p.Tonnes, p.Price)
		}
	case *tx.AmendBidding:
		s.tonnes, s.fen = math.Inf(1), math.Inf(1)
	case *tx.ApplyBidding:
		add(o.Tonnes, 0)
		s.fen = math.Inf(1)
	case interface{ GetTonnes() tx.Tonnes }:
		price := tx.Fen(0)
		if priced, ok := o.(interface{ GetPrice() tx.Fen }); ok {
			price = priced.GetPrice()
		}
		add(o.GetTonnes(), price)
	}
	return s
}

// traderSigns checks the keys of a party that trades in another's transaction.
func (m *model) traderSigns(party string, keys ...key) verdict {
	name := m.signedAs()
	rights := tx.RightApprove
	if keys == nil { // no order carries its signature
		if v := m.agrees(party, name, tx.RightTrade); m.founding.ProtocolVersion < 3 || v == refuse(tx.MissingCosignature) {
			return v
		}
		rights |= tx.RightTrade
	} else if m.founding.ProtocolVersion < 3 {
		return fine
	}
	for _, k := range m.others {
		if k.party == party && k.rights&rights != 0 {
			keys = append(keys, k)
		}
	}
	if v := enough(keys, tx.RightTrade, m.needed(m.parties[party], m.rows[name])); v != fine {
		return v
	}
	return m.spend(keys, tx.RightTrade)
}

// neededByAll is how many persons prepared operations need, given who has signed.
func (m *model) neededByAll(operations []tx.Operation, signers []key) (n int) {
	for i := range operations {
		r := m.rows[nameOf(&operations[i])]
		n = max(n, m.needed(m.parties[m.body.Party], r))
		if _, limited := m.alone(r, signers, r.Right); limited {
			n = max(n, 2)
		}
	}
	return n
}

func (w *workload) setKeyLimit() request {
	p := w.entity()
	keys := slices.DeleteFunc(w.m.keysOf(w.m.parties[p]), func(k key) bool { return !w.holds(k.text) })
	if len(keys) == 0 || w.m.founding.ProtocolVersion < 3 {
		return w.setPolicy()
	}
	o := &tx.SetKeyLimit{Key: w.keys[pick(w, keys...).text].Public()}
	if w.some(75) {
		o.Tonnes, o.DayTonnes = pick[tx.Tonnes](w, 0, 0, 500, 500, 200_000, -1, 1e13), pick[tx.Tonnes](w, 0, 2_000, 300_000)
		o.Amount, o.DayAmount = pick[tx.Fen](w, 0, 0, 5_000_000), pick[tx.Fen](w, 0, 0, 20_000_000)
	}
	if w.some(8) {
		o.Key = w.parties.Key("nobody").Public()
	}
	return ask(p, o)
}
