package sim

import (
	"bytes"
	"maps"
	"reflect"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/tx"
)

var askAnswers = []answer{
	to((*model).prepare), to((*model).approve), to((*model).withdrawPrepared),
	to(func(m *model, _ *tx.TakeStateRoot) verdict { return m.takeRoot() }),
	to((*model).recordDrill), to((*model).setValidator), to((*model).removeValidator), to((*model).setLogKey),
	to(func(m *model, o *tx.RegisterOrder) verdict { return m.registerSigned(&o.Order) }),
}

// nameOf is an operation's name in the table.
func nameOf(o *tx.Operation) string {
	name := typeName(o.Operation)
	return name[strings.Index(name, "_")+1:]
}

// hasRole reports whether a party's role may send an operation in this protocol version.
func (m *model) hasRole(p party, r *state.Rule) bool {
	return r.Roles == nil || slices.Contains(r.Roles, p.role) && r.RolesSince[p.role] <= m.founding.ProtocolVersion
}

// operation checks role and persons, and then the operation itself.
func (m *model) operation(o *tx.Operation) verdict {
	r := m.rows[nameOf(o)]
	if !m.hasRole(m.parties[m.body.Party], r) {
		return refuse(tx.WrongRole)
	}
	if v := m.signed(r, m.own); v != fine {
		return v
	}
	return m.rule(o)
}

// registerSigned reads the order as its trader signed it.
func (m *model) registerSigned(s *tx.SignedOrder) verdict {
	body, ok := s.Read()
	if !ok {
		panic("a verified order does not read")
	}
	return m.registerOrder(tx.Order{OrderBody: body, Key: s.Signature.Key})
}

// answer is the model's rule of one operation.
type answer struct {
	message reflect.Type
	give    func(*model, any) verdict
}

func to[O any](rule func(*model, *O) verdict) answer {
	return answer{reflect.TypeFor[*O](), func(m *model, message any) verdict { return rule(m, message.(*O)) }}
}

// answers are found by the message that is asked with. Their lists stand above the rules, and
// beside them how often which business is made at random: see workload.
var answers = map[reflect.Type]answer{}

func init() {
	for _, a := range slices.Concat(ledgerAnswers, askAnswers, biddingAnswers, calendarAnswers, directAnswers, outageAnswers, dutyAnswers, forceAnswers, lawAnswers, marketAnswers, offsetAnswers, partyAnswers, recoveryAnswers) {
		answers[a.message] = a
	}
}

func (m *model) rule(o *tx.Operation) verdict {
	message := reflect.ValueOf(o.Operation).Elem().Field(0)
	a, known := answers[message.Type()]
	if !known {
		panic("the model does not know " + nameOf(o))
	}
	m.running = o
	if v := m.spend(m.own, m.rows[nameOf(o)].Right); v != fine {
		return v
	}
	if v := a.give(m, message.Interface()); v != fine {
		return v
	}
	return m.withinLimit(o)
}

func (m *model) prepare(o *tx.Prepare) verdict {
	if len(m.body.Operations) != 1 {
		return refuse(tx.NotAlone, 1, int64(len(m.body.Operations)))
	}
	if len(o.Operations) == 0 {
		return refuse(tx.NotPreparable)
	}
	for i := range o.Operations {
		r := m.rows[nameOf(&o.Operations[i])]
		switch {
		case !r.Preparable:
			return refuse(tx.NotPreparable)
		case !m.hasRole(m.parties[m.body.Party], r):
			return refuse(tx.WrongRole)
		case !slices.ContainsFunc(m.own, func(k key) bool { return k.rights&r.Right != 0 }):
			return refuse(tx.MissingRight)
		}
	}
	if n := m.body.Size(); n > 50_000 {
		return refuse(tx.PreparedTooLarge, 50_000, int64(n))
	}
	days := m.whole("prepared.days", m.today())
	lapses := m.now + tx.Instant(days)*day
	if m.body.Expiry != 0 && m.body.Expiry < lapses {
		lapses = m.body.Expiry
	}
	// Who may only read signs for nothing.
	signers := slices.DeleteFunc(slices.Clone(m.own), func(k key) bool { return k.rights&^tx.RightView == 0 })
	set(m, m.prepared, m.id, prepared{m.body.Party, o.Operations, signers, lapses, false, m.neededByAll(o.Operations, m.own)})
	return fine
}

// acting are those keys that may act now, with the rights that they have kept.
func (m *model) acting(keys []key) (all []key) {
	for _, k := range keys {
		if now := m.owners[k.text]; !now.revoked && now.valid(m.now) {
			k.rights = m.keptRights(k)
			all = append(all, k)
		}
	}
	return all
}

// laidDown finds what is prepared.
func (m *model) laidDown(raw []byte) (id tx.ID, p prepared, v verdict) {
	copy(id[:], raw)
	p, known := m.prepared[id]
	switch {
	case !known || p.party != m.body.Party:
		return id, p, refuse(tx.UnknownPrepared)
	case p.done:
		return id, p, refuse(tx.PreparedDone)
	}
	return id, p, fine
}

func (m *model) approve(o *tx.Approve) verdict {
	id, p, v := m.laidDown(o.Prepared)
	switch {
	case v != fine:
		return v
	case m.now > p.lapses:
		return refuse(tx.PreparedLapsed)
	}
	// Keys that were revoked since, or are over, count no longer.
	signers := m.acting(p.signers)
	fresh := false
	p.signers = slices.Clone(p.signers)
	for _, k := range m.own {
		if m.keptRights(k)&tx.RightApprove == 0 {
			continue
		}
		fresh = fresh || !slices.ContainsFunc(signers, func(s key) bool { return s.person == k.person && s.changes == m.owners[s.text].changes })
		p.signers = append(p.signers, k)
	}
	signers = m.acting(p.signers)
	before := p.persons
	if p.persons = m.neededByAll(p.operations, signers); !fresh && (m.founding.ProtocolVersion < 3 || p.persons >= before) {
		return refuse(tx.SamePerson)
	}
	for i := range p.operations {
		if m.signed(m.rows[nameOf(&p.operations[i])], signers) != fine {
			set(m, m.prepared, id, p)
			return fine
		}
	}
	p.done = true
	set(m, m.prepared, id, p)
	asking := m.own
	defer func() { m.own = asking }()
	m.own = signers
	for i := range p.operations {
		r := m.rows[nameOf(&p.operations[i])]
		if !m.hasRole(m.parties[m.body.Party], r) {
			return refuse(tx.WrongRole)
		}
		if v := m.rule(&p.operations[i]); v != fine {
			return v
		}
	}
	return fine
}

func (m *model) withdrawPrepared(o *tx.WithdrawPrepared) verdict {
	id, p, v := m.laidDown(o.Prepared)
	if v != fine {
		return v
	}
	p.done = true
	set(m, m.prepared, id, p)
	return fine
}

// takeRoot: requests lie some time apart, but those of one block.
func (m *model) takeRoot() verdict {
	next := m.rootTime + tx.Instant(m.whole("root.minutes", m.today()))*60*1000
	if m.rootHeight != 0 && m.rootHeight != m.height && m.now < next {
		return refuse(tx.RootTooSoon, int64(next), int64(m.now))
	}
	put(m, &m.rootTime, m.now)
	put(m, &m.rootHeight, m.height)
	return fine
}

// recordDrill: the workload names no checkpoint but the founding's, none, or one that is never
// reached.
func (m *model) recordDrill(o *tx.RecordDrill) verdict {
	site := o.Site == ""
	if o.Kind == tx.SiteDrill {
		site = false
		for _, s := range m.validators {
			site = site || s.site == o.Site
		}
	}
	lasted := int64(o.Ended - o.Began)
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case o.Kind == 0, !site, o.Began < 1, lasted < 1, o.Ended > m.now, o.RTOMillis > uint64(lasted), o.Checkpoint != 1, o.RPORecords > 1:
		return refuse(tx.BadDrill)
	case m.drills[o.Document]:
		return refuse(tx.DocumentUsed)
	}
	if v := m.agreesByRole(tx.Auditor, "RecordDrill"); v != fine {
		return v
	}
	set(m, m.drills, o.Document, true)
	return fine
}

// seat is where a validator is, and whether it votes.
type seat struct {
	site  string
	votes bool
}

func seatOf(v *tx.Validator) seat { return seat{v.Site, v.Voter} }

// votesAt is at how many sites there are voters.
func votesAt(validators map[string]seat) int64 {
	sites := map[string]bool{}
	for _, s := range validators {
		if s.votes {
			sites[s.site] = true
		}
	}
	return int64(len(sites))
}

// setValidators keeps a voter, and voters at two sites where that is asked for, or will be.
func (m *model) setValidators(after map[string]seat) verdict {
	need := m.whole("sites.acknowledged", m.today())
	for _, p := range m.parameters["sites.acknowledged"] {
		if p.From > m.today() && p.Value == "2" {
			need = 2
		}
	}
	switch sites := votesAt(after); {
	case sites == 0:
		return refuse(tx.LastVoter)
	case sites < need:
		return refuse(tx.LastVoter, sites, need)
	}
	put(m, &m.validators, after)
	return fine
}

func (m *model) setValidator(o *tx.SetValidator) verdict {
	v := &o.Validator
	if v.Name == "" || len(v.NodeKey) != 32 || len(v.CosignKey) != 32 || len(v.IncarnationSha256) != 32 || len(v.TlsKeySha256) != 32 || bytes.Equal(v.NodeKey, v.CosignKey) {
		return refuse(tx.BadValidator)
	}
	after := maps.Clone(m.validators)
	after[v.Name] = seatOf(v)
	return m.setValidators(after)
}

func (m *model) removeValidator(o *tx.RemoveValidator) verdict {
	if _, known := m.validators[o.Name]; !known {
		return refuse(tx.UnknownValidator)
	}
	after := maps.Clone(m.validators)
	delete(after, o.Name)
	return m.setValidators(after)
}

func (m *model) setLogKey(o *tx.SetLogKey) verdict {
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case len(o.LogKey) != 32:
		return refuse(tx.BadKey)
	}
	return fine
}
