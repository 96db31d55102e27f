package sim

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"carbonledger/state"
	"carbonledger/tx"
)

var partyAnswers = []answer{
	to(func(_ *model, _ *tx.BringForward) verdict { return refuse(tx.NotFirstBlock) }),
	to(func(_ *model, _ *tx.BringForwardPage) verdict { return refuse(tx.PageNotExpected) }),
	to(func(_ *model, _ *tx.AbandonOpening) verdict { return refuse(tx.MissingCosignature) }),
	to((*model).openAccount), to((*model).addKey), to((*model).revokeKey), to((*model).setParameter), to((*model).setPolicy), to((*model).recoverKeys),
	to((*model).changeAccount), to((*model).restrict), to((*model).setGroup), to((*model).setKeyLimit), to((*model).setKeyRights),
	to(func(_ *model, _ *tx.Refound) verdict { return refuse(tx.NotARefounding) }),
	to(func(m *model, o *tx.SetProtocolVersion) verdict {
		if o.Version != m.founding.ProtocolVersion+1 {
			return refuse(tx.VersionNotNewer, int64(m.founding.ProtocolVersion), int64(o.Version))
		}
		panic("the model knows one version")
	}),
}

var partyKinds = []kind{
	{4, (*workload).openAccount, false}, {6, (*workload).addKey, false}, {3, (*workload).revokeKey, false}, {2, (*workload).setPolicy, false}, {3, (*workload).recoverKeys, false},
	{7, (*workload).changeAccount, false}, {5, (*workload).restrict, false}, {2, (*workload).merge, false}, {2, (*workload).closeAccount, false},
	{5, (*workload).prepare, false}, {7, (*workload).approve, false}, {2, (*workload).withdrawPrepared, false}, {4, (*workload).setParameter, false}, {2, (*workload).clock, false},
	{2, (*workload).governance, false}, {2, (*workload).setGroup, false}, {3, (*workload).setKeyLimit, false},
	{3, (*workload).setKeyRights, false}, {2, (*workload).dateKey, false},
}

// party is an account.
type party struct {
	id, name, region, uscc, contact, successor string
	group                                      string
	role                                       tx.Role
	sector                                     tx.Sector
	more                                       []tx.Sector
	restrictions                               restrictions
	closed                                     bool
	keys                                       []string // public keys, revoked ones too
	policies                                   map[string]int
	limits                                     map[string]tx.KeyLimit // by person
	spent                                      []spending
	recovery                                   *recovery
}

// recovery of the ministry's keys that waits: the old ones as they were.
type recovery struct {
	from tx.Instant
	old  []key
	new  []string
}

// key is what a public key may do.
type key struct {
	text, party, person string
	rights              tx.Right
	from, until         tx.Instant
	revoked             bool
	changes             [5]int // how often each right was added or removed
}

func (k key) valid(at tx.Instant) bool { return at >= k.from && (k.until == 0 || at <= k.until) }

type prepared struct {
	party      string
	operations []tx.Operation
	signers    []key
	lapses     tx.Instant
	done       bool
	persons    int // needed at the last signature
}

const day = tx.Instant(24 * 60 * 60 * 1000)

func keyOf(id string, k *tx.ProvenKey) key {
	text := k.Key.String()
	made := key{text: text, party: id, person: k.Person, rights: tx.Right(k.Rights), from: k.ValidFrom, until: k.ValidUntil}
	if made.person == "" {
		made.person = text
	}
	if made.rights == 0 {
		made.rights = tx.AllRights
	}
	return made
}

func (m *model) found(o *tx.OpenAccount) {
	p := party{id: o.Id, name: o.Name, region: o.Region, uscc: o.USCC, role: o.Role, sector: o.Sector, more: o.MoreSectors}
	if p.role == tx.KeyEmittingEntity && p.sector == 0 {
		p.sector = tx.Power
	}
	for i := range o.Keys {
		k := keyOf(o.Id, &o.Keys[i])
		p.keys = append(p.keys, k.text)
		set(m, m.owners, k.text, k)
	}
	if o.USCC != "" {
		set(m, m.codes, o.USCC, o.Id)
	}
	set(m, m.parties, o.Id, p)
}

func (m *model) open(id string, roles ...tx.Role) bool {
	p := m.parties[id]
	return p.role != 0 && !p.closed && slices.Contains(roles, p.role)
}

func (m *model) entity(id string) bool { return m.open(id, tx.KeyEmittingEntity) }
func (m *model) trader(id string) bool {
	return m.open(id, tx.KeyEmittingEntity, tx.OtherInstitution)
}

// parameter is a value on a day.
func (m *model) parameter(name string, on tx.Day) string {
	value := defaults[name]
	for _, later := range laterDefaults[name] {
		if later.From <= on {
			value = later.Value
		}
	}
	from := tx.Day(0)
	for _, p := range m.parameters[name] {
		if p.From <= on && p.From >= from {
			from, value = p.From, p.Value
		}
	}
	return value
}

// laterDefaults are those that a plan brings on a day.
var laterDefaults = func() map[string][]tx.ParameterValue {
	all := map[string][]tx.ParameterValue{}
	for _, p := range state.Parameters() {
		all[p.Name] = p.Later
	}
	return all
}()

// defaults are what a network begins with: data, which the model takes from the table.
var defaults = func() map[string]string {
	all := map[string]string{}
	for _, p := range state.Parameters() {
		all[p.Name] = p.Default
	}
	return all
}()

func (m *model) whole(name string, on tx.Day) int64 {
	n, err := strconv.ParseInt(m.parameter(name, on), 10, 64)
	if err != nil {
		panic(name + ": " + err.Error())
	}
	return n
}

func (m *model) share(name string, on tx.Day) (numerator, denominator int64) {
	a, b, _ := strings.Cut(m.parameter(name, on), "/")
	numerator, err1 := strconv.ParseInt(a, 10, 64)
	denominator, err2 := strconv.ParseInt(b, 10, 64)
	if err1 != nil || err2 != nil {
		panic(name)
	}
	return numerator, denominator
}

func (m *model) date(name string, on tx.Day) tx.Day {
	d, err := tx.ParseDay(m.parameter(name, on))
	if err != nil {
		return 0
	}
	return d
}

// need is how many persons of a party sign an operation.
func (m *model) need(p party, r *state.Rule) int {
	n := r.Persons
	if r.InstitutionPairSince != 0 && r.InstitutionPairSince <= m.founding.ProtocolVersion && p.role.Institution() {
		n = 2
	}
	if s := m.parameter("persons."+r.Operation, m.today()); s != "" {
		set, _ := strconv.Atoi(s)
		n = max(n, set)
	}
	return max(n, p.policies[r.Operation])
}

// strictest is the most that any operation of the party asks for.
func (m *model) strictest(p party) int {
	n := 1
	if p.role.Institution() {
		n = 2
	}
	for name, r := range m.rows {
		// What a role gains in version 3 counts only in guarding.
		if name != "Approve" && m.hasRole(p, r) && r.RolesSince[p.role] < 3 {
			n = max(n, m.need(p, r))
		}
	}
	return max(n, m.guarding(p))
}

// signed says whether enough persons with the rights for an operation signed.
func (m *model) signed(r *state.Rule, keys []key) verdict {
	return enough(keys, r.Right, m.needed(m.parties[m.body.Party], r))
}

// needed is need, and for keys and policies the strictest.
func (m *model) needed(p party, r *state.Rule) int {
	switch r.Operation {
	case "AddKey", "RevokeKey", "SetPolicy", "SetKeyLimit", "SetKeyRights", "RecoverKeys":
		return max(m.need(p, r), m.strictest(p))
	}
	return max(m.need(p, r), m.inherited(p, r.Operation))
}

// enough: one with the right, and others who approve.
func enough(keys []key, right tx.Right, need int) verdict {
	makers, checkers, all := map[string]bool{}, map[string]bool{}, map[string]bool{}
	signing := 0
	for _, k := range keys {
		if k.rights&right != 0 {
			makers[k.person] = true
		}
		if k.rights&tx.RightApprove != 0 {
			checkers[k.person] = true
		}
		if k.rights&(right|tx.RightApprove) != 0 {
			all[k.person] = true
			signing++
		}
	}
	if len(makers) == 0 {
		return refuse(tx.MissingRight)
	}
	for person := range makers {
		others := len(checkers)
		if checkers[person] {
			others--
		}
		if others >= need-1 {
			return fine
		}
	}
	switch {
	case len(all) >= need:
		return refuse(tx.MissingRight)
	case signing >= need:
		return refuse(tx.SamePerson, int64(len(all)), int64(need))
	}
	return refuse(tx.MissingSecondPerson, int64(len(all)), int64(need))
}

// agrees: persons of another party sign beside, as many as if it asked itself.
func (m *model) agrees(party, operation string, rights tx.Right) verdict {
	keys := slices.DeleteFunc(slices.Clone(m.others), func(k key) bool { return k.party != party || k.rights&rights == 0 })
	if len(keys) == 0 {
		return refuse(tx.MissingCosignature)
	}
	return enough(keys, rights, m.needed(m.parties[party], m.rows[operation]))
}

// agreesByRole is agrees for the first party of a role that does.
func (m *model) agreesByRole(role tx.Role, operation string) verdict {
	v := refuse(tx.MissingCosignature)
	for _, k := range m.others {
		if m.parties[k.party].role == role && v != fine {
			v = m.agrees(k.party, operation, agreeing)
		}
	}
	return v
}

const agreeing = tx.RightPrepare | tx.RightApprove

func document(s string) bool { return s != "" && utf8.RuneCountInString(s) <= 64 }

// persons counts who of these may prepare and approve together: what was revoked
// or is over does not count.
func (m *model) persons(keys []key) (n int) {
	able := slices.DeleteFunc(slices.Clone(keys), func(k key) bool { return k.revoked || k.until != 0 && k.until < m.now })
	for n < 64 && enough(able, tx.RightPrepare, n+1) == fine {
		n++
	}
	return n
}

func (m *model) keysOf(p party) (all []key) {
	for _, text := range p.keys {
		all = append(all, m.owners[text])
	}
	return all
}

func badGrant(k *tx.ProvenKey) bool {
	return k.Rights > 31 || utf8.RuneCountInString(k.Person) > 64 || k.ValidFrom < 0 || k.ValidUntil < 0 || k.ValidUntil != 0 && k.ValidUntil < k.ValidFrom
}

// newKeys checks the keys that a party is to have alone.
func (m *model) newKeys(p party, keys []tx.ProvenKey) verdict {
	if len(keys) == 0 {
		return refuse(tx.LastKey)
	}
	if len(keys) > 64 {
		return refuse(tx.TooManyKeys, 64, int64(len(keys)))
	}
	var all []key
	for i := range keys {
		k := keyOf(p.id, &keys[i])
		if _, known := m.owners[k.text]; known || slices.ContainsFunc(all, func(o key) bool { return o.text == k.text }) {
			return refuse(tx.KeyInUse)
		}
		if badGrant(&keys[i]) {
			return refuse(tx.BadRights)
		}
		all = append(all, k)
	}
	if n, need := m.persons(all), m.strictest(p); n < need {
		return refuse(tx.TooFewPersons, int64(n), int64(need))
	}
	return fine
}

func (m *model) openAccount(o *tx.OpenAccount) verdict {
	trading := o.Role == tx.KeyEmittingEntity || o.Role == tx.OtherInstitution
	openers := state.Openers(o.Role)
	switch {
	case len(openers) == 0:
		return refuse(tx.RoleNotOpenable)
	case !slices.Contains(openers, m.parties[m.body.Party].role):
		return refuse(tx.WrongRole)
	case o.Role == tx.OtherInstitution && m.parameter("other.institutions", m.today()) != "on":
		return refuse(tx.RoleOff)
	case o.Id == "" || len(o.Id) > 24 || strings.Trim(strings.ToLower(o.Id), "abcdefghijklmnopqrstuvwxyz0123456789-") != "":
		return refuse(tx.BadAccountID)
	case o.Name == "" || len(o.Name) > 200:
		return refuse(tx.BadName)
	case m.parties[o.Id].role != 0:
		return refuse(tx.AccountExists)
	case (trading || o.USCC != "") && !tx.ValidUSCC(o.USCC):
		return refuse(tx.BadUSCC)
	case o.USCC != "" && m.codes[o.USCC] != "":
		return refuse(tx.USCCInUse)
	case !sectorsFit(o.Role, o.Sector, o.MoreSectors):
		return refuse(tx.BadSector)
	}
	if v := m.newKeys(party{id: o.Id, role: o.Role}, o.Keys); v != fine {
		return v
	}
	if (o.Region != "" || o.Role == tx.KeyEmittingEntity) && m.parties[o.Region].role != tx.RegionDepartment {
		return refuse(tx.UnknownRegion)
	}
	m.found(o)
	return fine
}

// mayGive: each right is one of somebody who signs, or the registry signs too.
func (m *model) mayGive(rights tx.Right) bool {
	for _, k := range m.own {
		rights &^= k.rights
	}
	return rights == 0 || m.agreesByRole(tx.Registry, "AddKey") == fine
}

func (m *model) addKey(o *tx.AddKey) verdict {
	p := m.parties[m.body.Party]
	k := keyOf(p.id, &o.Key)
	switch _, known := m.owners[k.text]; {
	case known:
		return refuse(tx.KeyInUse)
	case badGrant(&o.Key):
		return refuse(tx.BadRights)
	case !m.mayGive(k.rights):
		return refuse(tx.MissingRight)
	case m.thirdPerson(p, k) != fine:
		return m.thirdPerson(p, k)
	case len(p.keys) >= 64:
		return refuse(tx.TooManyKeys, 64, int64(len(p.keys)+1))
	}
	set(m, m.owners, k.text, k)
	p.keys = append(slices.Clone(p.keys), k.text)
	set(m, m.parties, p.id, p)
	return fine
}

func (m *model) revokeKey(o *tx.RevokeKey) verdict {
	p, k := m.parties[m.body.Party], m.owners[o.Key.String()]
	if k.party != p.id {
		return refuse(tx.UnknownKey)
	}
	if k.revoked {
		return refuse(tx.KeyRevoked)
	}
	left := m.otherKeys(p, k)
	if len(left) == 0 {
		return refuse(tx.LastKey)
	}
	if v := m.keepsControl(p, left); v != fine {
		return v
	}
	k.revoked = true
	set(m, m.owners, k.text, k)
	return fine
}

func (m *model) setPolicy(o *tx.SetPolicy) verdict {
	if m.rows[o.Operation] == nil || o.Persons < 1 || o.Persons > 16 {
		return refuse(tx.BadPolicy)
	}
	p := m.parties[m.body.Party]
	policies := map[string]int{}
	for name, n := range p.policies {
		policies[name] = n
	}
	policies[o.Operation] = int(o.Persons)
	p.policies = policies
	if n, need := m.persons(m.keysOf(p)), m.strictest(p); n < need {
		return refuse(tx.TooFewPersons, int64(n), int64(need))
	}
	if n := m.persons(m.keysOf(p)); m.founding.ProtocolVersion >= 3 && n < int(o.Persons) {
		return refuse(tx.TooFewPersons, int64(n), int64(o.Persons))
	}
	set(m, m.parties, p.id, p)
	return fine
}

func (m *model) revokeAll(p party) {
	for _, k := range m.keysOf(p) {
		k.revoked = true
		set(m, m.owners, k.text, k)
	}
}

func (m *model) recoverKeys(o *tx.RecoverKeys) verdict {
	asker, p := m.parties[m.body.Party], m.parties[o.Party]
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case p.role == 0 || p.closed:
		return refuse(tx.UnknownCounterparty)
	case (asker.role == tx.Ministry) != (p.role == tx.Registry):
		return refuse(tx.WrongRole)
	}
	if p.role == tx.Ministry {
		return m.recoverMinistry(p, o)
	}
	if asker.role == tx.Registry {
		if v := m.agreesByRole(tx.Ministry, "RecoverKeys"); v != fine {
			return v
		}
	}
	if v := m.newKeys(p, o.Keys); v != fine {
		return v
	}
	m.revokeAll(p)
	p.keys = slices.Clone(p.keys)
	for i := range o.Keys {
		k := keyOf(p.id, &o.Keys[i])
		set(m, m.owners, k.text, k)
		p.keys = append(p.keys, k.text)
	}
	set(m, m.parties, p.id, p)
	return fine
}

func (m *model) changeAccount(o *tx.ChangeAccount) verdict {
	p, asker := m.parties[o.Party], m.parties[m.body.Party]
	if p.role == 0 || p.closed {
		return refuse(tx.UnknownCounterparty)
	}
	registered := o.Name != "" || o.Region != "" || o.USCC != "" || o.Sector != 0 || len(o.MoreSectors) > 0
	switch {
	case registered && asker.role != tx.Registry, o.Contact != "" && asker.id != p.id, asker.role != tx.Registry && asker.id != p.id:
		return refuse(tx.WrongRole)
	case utf8.RuneCountInString(o.Contact) > 200:
		return refuse(tx.BadContact)
	case registered && !document(o.Document):
		return refuse(tx.BadDocument)
	}
	changed := p
	change := func(to *string, s string) {
		if s != "" {
			*to = s
		}
	}
	change(&changed.name, o.Name)
	change(&changed.region, o.Region)
	change(&changed.uscc, o.USCC)
	change(&changed.contact, o.Contact)
	if o.Sector != 0 {
		changed.sector, changed.more = o.Sector, o.MoreSectors
	}
	switch {
	case changed.name == p.name && changed.region == p.region && changed.uscc == p.uscc && changed.contact == p.contact && changed.sector == p.sector && slices.Equal(changed.more, p.more) && (o.Sector != 0 || len(o.MoreSectors) == 0):
		return refuse(tx.NothingChanged)
	case len(o.Name) > 200:
		return refuse(tx.BadName)
	case o.Region != "" && m.parties[o.Region].role != tx.RegionDepartment:
		return refuse(tx.UnknownRegion)
	case o.USCC != "" && !tx.ValidUSCC(o.USCC):
		return refuse(tx.BadUSCC)
	case o.USCC != "" && m.codes[o.USCC] != "" && m.codes[o.USCC] != p.id:
		return refuse(tx.USCCInUse)
	case !sectorsFit(p.role, o.Sector, o.MoreSectors):
		return refuse(tx.BadSector)
	case (changed.region != p.region || changed.sector != p.sector || !slices.Equal(changed.more, p.more)) && m.parties[p.region].role != 0 && !m.parties[p.region].closed && m.agrees(p.region, "ChangeAccount", agreeing) != fine:
		return m.agrees(p.region, "ChangeAccount", agreeing)
	case changed.region != p.region && m.agrees(changed.region, "ChangeAccount", agreeing) != fine:
		return m.agrees(changed.region, "ChangeAccount", agreeing)
	case changed.region != p.region && m.regionBusy(p.id):
		return refuse(tx.OpenBusiness)
	}
	if o.USCC != "" {
		set(m, m.codes, o.USCC, p.id)
	}
	set(m, m.parties, p.id, changed)
	return fine
}

// regionBusy says that a region holds units for an entity or has to decide an
// application for its obligations.
func (m *model) regionBusy(id string) bool {
	for at, d := range m.obligations {
		if at.party == id && d.submitted > 0 {
			return true
		}
	}
	return slices.ContainsFunc(m.instruments, func(code string) bool { return m.allocations[of{id, code}].atRegion > 0 })
}

func (m *model) setParameter(o *tx.SetParameter) verdict {
	setter, known, good := m.parameterFits(o.Name, o.Value)
	role := m.parties[m.body.Party].role
	switch {
	case !o.From.Valid():
		return refuse(tx.BadParameterValue)
	case !known:
		return refuse(tx.UnknownParameter)
	case !good:
		return refuse(tx.BadParameterValue)
	case role != setter:
		return refuse(tx.WrongRole)
	case m.founding.ProtocolVersion >= 3 && isDeadline(o.Name):
		return m.setDeadline(*o)
	case o.From < m.today():
		return refuse(tx.DateInPast, int64(m.today()), int64(o.From))
	case o.From <= m.openDay:
		return refuse(tx.DayOpen, int64(m.openDay.Next()), int64(o.From))
	case o.Name == "sites.acknowledged" && o.Value == "2" && votesAt(m.validators) < 2:
		return refuse(tx.BadParameterValue, votesAt(m.validators), 2)
	}
	all := slices.DeleteFunc(slices.Clone(m.parameters[o.Name]), func(p tx.SetParameter) bool { return p.From == o.From })
	set(m, m.parameters, o.Name, append(all, *o))
	return fine
}

// parameterFits knows the names and values that the workload sets; "bad" is none
// of a known one.
func (m *model) parameterFits(name, value string) (setter tx.Role, known, good bool) {
	switch setter = tx.Ministry; {
	case name == "hours.ccer":
		setter = tx.CCERExchange
	case strings.HasPrefix(name, "hours."), strings.HasPrefix(name, "price.reference."), name == "composite.weights":
		setter = tx.Exchange
	}
	_, known = defaults[name]
	for _, beginning := range []string{"persons.", "obligation.deadline.", "price.reference.", "composite.weights"} {
		known = known || strings.HasPrefix(name, beginning)
	}
	return setter, known, value != "bad"
}
