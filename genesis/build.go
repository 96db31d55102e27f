package genesis

import (
	"encoding/hex"
	"fmt"
	"strings"
	"time"
	"unicode"

	"carbonledger/internal/sector"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// These are the ledger's limits on the bytes of a party's name, the number of instruments, and a price in fen (0.01
// yuan) per tonne.
const (
	maxPartyName   = 200
	maxInstruments = 64
	maxPrice       = 1_000_000_000_000
)

// builder validates a Document and converts it to a tx.Founding. It records only the first problem that it finds.
type builder struct {
	at      lines
	problem *Error
	names   map[string]bool
	keys    map[string]string
}

func newBuilder(content []byte) *builder {
	return &builder{at: locate(content), names: map[string]bool{}, keys: map[string]string{}}
}

func (b *builder) bad(field, format string, args ...any) {
	if b.problem == nil {
		b.problem = &Error{Line: b.at.of(field), Field: field, What: fmt.Sprintf(format, args...)}
	}
}

func (b *builder) check(field string, err error) {
	if err != nil {
		b.bad(field, "%v", err)
	}
}

// once records a problem at field if the document has already used name for this kind of item.
func (b *builder) once(field, kind, name string) {
	if b.names[kind+" "+name] {
		b.bad(field, "%s %q is named twice: remove one, or give it another name", kind, name)
	}
	b.names[kind+" "+name] = true
}

// key parses the public key s, whose owner is named by of. It records a problem at field if the key is malformed or
// occurs twice in the document.
func (b *builder) key(field, s, of string) tx.PublicKey {
	k, err := tx.ParsePublicKey(s)
	if err != nil {
		b.bad(field, "%v", err)
		return k
	}
	if other, twice := b.keys[s]; twice {
		b.bad(field, "the key of %s is also one of %s: every key has one owner", of, other)
	}
	b.keys[s] = of
	return k
}

// build validates the document, whose SHA-256 is hash, and sets the value that Founding returns.
func (d *Document) build(b *builder, hash tx.Domain) error {
	f := &d.founding
	*f = tx.Founding{ChainID: d.ChainID, Hash: hash, ProtocolVersion: d.ProtocolVersion, FreeTransfers: d.FreeTransfers, ScriptClock: d.Clock == ScriptClock}
	if d.ChainID == "" || len(d.ChainID) > 64 || strings.ContainsFunc(d.ChainID, func(r rune) bool { return r <= ' ' || r > '~' }) {
		b.bad("chain_id", "%q: use 1 to 64 printable ASCII characters without spaces", d.ChainID)
	}
	if d.ProtocolVersion == 0 {
		b.bad("protocol_version", "missing, or 0: use 1")
	}
	if d.Clock != WallClock && d.Clock != ScriptClock {
		b.bad("clock", "%q: use %q (ledger time from the leader's clock) or %q (from transactions of the timekeeper)", d.Clock, WallClock, ScriptClock)
	}
	start, err := time.Parse(time.RFC3339Nano, d.Start)
	if err != nil || start.UnixMilli() < 0 || !time.UnixMilli(start.UnixMilli()).Equal(start) {
		b.bad("start", "%q: use a time such as 2024-01-01T00:00:00+08:00", d.Start)
	}
	f.Start = tx.Instant(start.UnixMilli())
	f.Validators = b.validators("validators", d.Validators)
	b.parties(d, f)
	b.accounts(d, f)
	b.instruments(d, f)
	b.calendar(d, f)
	b.parameters(d, f)
	b.scriptChain(d)
	b.log(d, f)
	if b.problem != nil {
		return b.problem
	}
	return nil
}

// log validates the name and the key of the transparency log, if the document has one, and sets them in f.
func (b *builder) log(d *Document, f *tx.Founding) {
	if d.Log == nil {
		return
	}
	b.check("log.origin", proof.CheckOrigin(d.Log.Origin))
	k := b.key("log.key", d.Log.Key, "the log")
	if b.problem == nil && k.Scheme != tx.Ed25519 {
		b.bad("log.key", "the log's key must be an Ed25519 key: the checkpoint format supports no other")
	}
	f.LogOrigin, f.LogKey = d.Log.Origin, k.Key
}

// ScriptPrefix starts the chain ID of every network whose time is set by a script, and of no other network. It shows
// the reader of a transaction, a receipt or a report that its time is not real.
const ScriptPrefix = "script-"

func (b *builder) scriptChain(d *Document) {
	switch script := strings.HasPrefix(d.ChainID, ScriptPrefix); {
	case d.Clock == ScriptClock && !script:
		b.bad("chain_id", "%q: with clock = %q it begins with %q, so that nobody takes it for a market's: use %q", d.ChainID, ScriptClock, ScriptPrefix, ScriptPrefix+d.ChainID)
	case d.Clock == WallClock && script:
		b.bad("chain_id", "%q: only with clock = %q it begins with %q: choose another one", d.ChainID, ScriptClock, ScriptPrefix)
	}
}

// validators validates and converts a list of validators, at least one of which must be a voter. list is the list's
// path in the file, for error messages.
func (b *builder) validators(list string, all []Validator) (checked []tx.Validator) {
	voters := 0
	for i, v := range all {
		at := func(field string) string { return fmt.Sprintf("%s[%d].%s", list, i, field) }
		b.check(at("name"), CheckName(v.Name))
		b.once(at("name"), "validator", v.Name)
		b.check(at("site"), CheckName(v.Site))
		b.check(at("address"), CheckAddress(v.Address))
		w := tx.Validator{Name: v.Name, Site: v.Site, Address: v.Address, Voter: v.Voter == nil || *v.Voter}
		for _, k := range []struct {
			field, text string
			into        *[]byte
		}{{"node_key", v.NodeKey, &w.NodeKey}, {"cosign_key", v.CosignKey, &w.CosignKey}} {
			key := b.key(at(k.field), k.text, v.Name)
			if key.Scheme != tx.Ed25519 {
				b.bad(at(k.field), "a validator's keys are Ed25519 keys: ed25519:…")
			}
			*k.into = key.Key
		}
		for _, h := range []struct {
			field, what, text string
			into              *[]byte
		}{{"incarnation_sha256", "incarnation", v.Incarnation, &w.IncarnationSha256}, {"tls_key_sha256", "TLS key", v.TLSKey, &w.TlsKeySha256}} {
			sum, err := hex.DecodeString(h.text)
			if err != nil || len(sum) != 32 {
				b.bad(at(h.field), "%q is not 64 hexadecimal digits", h.text)
			}
			b.once(at(h.field), h.what, h.text)
			*h.into = sum
		}
		if w.Voter {
			voters++
		}
		checked = append(checked, w)
	}
	if voters == 0 {
		b.bad(list, "no voter: a network needs at least one; three sites need five")
	}
	return checked
}

// roles maps the role names of a genesis document to their values.
var roles = map[string]tx.Role{
	"ministry": tx.Ministry, "region": tx.RegionDepartment, "registry": tx.Registry, "exchange": tx.Exchange,
	"bank": tx.SettlementBank, "entity": tx.KeyEmittingEntity, "auditor": tx.Auditor, "timekeeper": tx.Timekeeper,
	"ccer-registry": tx.CCERRegistry, "ccer-exchange": tx.CCERExchange, "verifier": tx.VerificationBody, "court": tx.Court, "other": tx.OtherInstitution,
	"city": tx.CityDepartment, "ccer-participant": tx.CCERParticipant, "regulator": tx.MarketRegulator,
	"certificate-centre": tx.CertificateCentre,
}

// ParseRole returns the role with the name s, such as "ministry".
func ParseRole(s string) (tx.Role, error) {
	r, ok := roles[s]
	if !ok {
		return 0, fmt.Errorf("%q is not a role: use ministry, region, city, registry, exchange, bank, entity, auditor, ccer-registry, ccer-exchange, "+
			"ccer-participant, regulator, certificate-centre, verifier, court, other or timekeeper", s)
	}
	return r, nil
}

// RoleName returns the name of a role as a genesis document spells it.
func RoleName(r tx.Role) string {
	for name, role := range roles {
		if role == r {
			return name
		}
	}
	return r.String()
}

// ParseSector returns the industry sector with the name s. The empty string means no sector.
func ParseSector(s string) (tx.Sector, error) {
	row, ok := sector.Named(s)
	if !ok && s != "" {
		return 0, fmt.Errorf("%q is not a sector: use %s", s, sector.Choices(sector.All()))
	}
	return row.ID, nil
}

// ParseSectors parses a comma-separated list of a company's industry sectors. The first is its main sector.
func ParseSectors(s string) (first tx.Sector, more []tx.Sector, err error) {
	for i, name := range strings.Split(s, ",") {
		id, err := ParseSector(name)
		if err != nil || i > 0 && name == "" {
			return 0, nil, fmt.Errorf("%q is not a list of sectors: use %s, separated by commas", s, sector.Choices(sector.All()))
		}
		if i == 0 {
			first = id
		} else {
			more = append(more, id)
		}
	}
	return first, more, nil
}

// SectorNames returns a party's industry sectors as a comma-separated list, the main one first, or "" if it has none.
func SectorNames(p *tx.Party) string {
	names := []string{SectorName(p.Sector)}
	for _, s := range p.MoreSectors {
		names = append(names, SectorName(s))
	}
	return strings.Join(names, ",")
}

// SectorName returns the name of an industry sector as a genesis document spells it. It returns "" for no sector, and
// the number for a sector that only a later release knows.
func SectorName(s tx.Sector) string {
	if _, known := tx.Sector_name[int32(s)]; !known {
		return s.String()
	}
	return sector.Of(s).Name
}

func (b *builder) parties(d *Document, f *tx.Founding) {
	regions := map[string]bool{}
	for _, p := range d.Parties {
		if p.Role == "region" {
			regions[p.ID] = true
		}
	}
	timekeeper, ministry := false, false
	for i := range d.Parties {
		p := &d.Parties[i]
		a := b.party(i, p)
		at := func(field string) string { return fmt.Sprintf("parties[%d].%s", i, field) }
		timekeeper = timekeeper || a.Role == tx.Timekeeper
		ministry = ministry || a.Role == tx.Ministry
		if a.Role == tx.Timekeeper && d.Clock != ScriptClock {
			b.bad(at("role"), "a timekeeper needs clock = %q", ScriptClock)
		}
		if regional := a.Role == tx.KeyEmittingEntity || a.Role == tx.CityDepartment; regional && !regions[p.Region] || !regional && p.Region != "" {
			b.bad(at("region"), "%q: only a company or a city department names the id of a party with the role region, which comes before it", p.Region)
		}
		if version, since := max(1, d.ProtocolVersion), sector.Of(a.Sector).Since; since > version {
			b.bad(at("sector"), "%q is not a sector: use %s, or set protocol_version = %d",
				p.Sector, sector.Choices(sector.InVersion(version)), since)
		}
		if a.Role.Institution() && len(a.Keys) == 1 && !d.onePerson() {
			b.bad(at("keys"), "one key: an institution has two persons at least, each with a key, so that no single one acts for it")
		}
		f.Parties = append(f.Parties, a)
	}
	if d.Clock == ScriptClock && !timekeeper {
		b.bad("clock", "a script clock needs a party with the role timekeeper")
	}
	if !ministry {
		b.bad("parties", "no party with the role ministry: without one nobody could ever admit a validator or set a parameter; name it here, it cannot come later")
	}
	b.regionsFirst(d)
}

// party validates and converts the document's i-th party. Checks that involve its relations to other parties or to the
// network's settings are left to the caller.
func (b *builder) party(i int, p *Party) tx.OpenAccount {
	at := func(field string) string { return fmt.Sprintf("parties[%d].%s", i, field) }
	b.check(at("id"), CheckName(p.ID))
	b.once(at("id"), "party", p.ID)
	role, err := ParseRole(p.Role)
	b.check(at("role"), err)
	if p.Name == "" || len(p.Name) > maxPartyName || strings.ContainsFunc(p.Name, unicode.IsControl) {
		b.bad(at("name"), "%q: use 1 to %d bytes without control characters", p.Name, maxPartyName)
	}
	a := tx.OpenAccount{Id: p.ID, Role: role, Name: p.Name, Region: p.Region, USCC: p.USCC}
	a.Sector, err = ParseSector(p.Sector)
	b.check(at("sector"), err)
	if a.Sector != tx.SectorUnspecified && role != tx.KeyEmittingEntity {
		b.bad(at("sector"), "only a company has a sector")
	}
	b.uscc(at("uscc"), role, p.USCC)
	for _, k := range p.Keys {
		a.Keys = append(a.Keys, tx.ProvenKey{Key: b.key(at("keys"), k, p.ID)})
	}
	if len(a.Keys) == 0 {
		b.bad(at("keys"), "a party has at least one key: give the key that its operator shows with \"carbonledger keys show\"")
	}
	return a
}

// uscc validates a party's unified social credit code, which must be unique. Companies and other trading institutions
// must have one, and for the remaining roles it is optional.
func (b *builder) uscc(field string, role tx.Role, code string) {
	switch trades := role == tx.KeyEmittingEntity || role == tx.OtherInstitution; {
	case code == "" && !trades:
	case !tx.ValidUSCC(code):
		b.bad(field, "%q is not a valid unified social credit code (GB 32100-2015): it has 18 characters, the last of which checks the others", code)
	default:
		b.once(field, "the unified social credit code", code)
	}
}

// regionsFirst checks that each company is listed after its province, because the ledger opens the accounts in the
// document's order.
func (b *builder) regionsFirst(d *Document) {
	seen := map[string]bool{}
	for i, p := range d.Parties {
		if p.Role == "entity" && !seen[p.Region] {
			b.bad(fmt.Sprintf("parties[%d].region", i), "the province %q must come before its companies", p.Region)
		}
		seen[p.ID] = true
	}
}

func (b *builder) instruments(d *Document, f *tx.Founding) {
	for i, in := range d.Instruments {
		at := func(field string) string { return fmt.Sprintf("instruments[%d].%s", i, field) }
		b.check(at("code"), CheckName(in.Code))
		b.once(at("code"), "instrument", in.Code)
		if in.Vintage < 1990 || in.Vintage > 9999 {
			b.bad(at("vintage"), "%d is not a valid vintage", in.Vintage)
		}
		if vintage := fmt.Sprint("vintage ", in.Vintage); b.names[vintage] {
			b.bad(at("vintage"), "%d has an instrument already: a year has one", in.Vintage)
		} else {
			b.names[vintage] = true
		}
		var price tx.Fen
		if in.ReferencePrice != "" {
			p, err := tx.ParseFen(in.ReferencePrice)
			if err != nil || p <= 0 || p > maxPrice {
				b.bad(at("reference_price"), "%q is not a price in yuan such as \"79.42\"", in.ReferencePrice)
			}
			price = p
		}
		f.Instruments = append(f.Instruments, tx.Instrument{Code: in.Code, Vintage: tx.Year(in.Vintage), ReferencePrice: price})
	}
	if len(d.Instruments) == 0 || len(d.Instruments) > maxInstruments {
		b.bad("instruments", "%d of them: use 1 to %d", len(d.Instruments), maxInstruments)
	}
}

func (b *builder) calendar(d *Document, f *tx.Founding) {
	var last tx.Day
	for _, s := range d.Calendar.ClosedDays {
		day, err := tx.ParseDay(s)
		if err != nil {
			b.bad("calendar.closed_days", "%v", err)
		} else if day <= last {
			b.bad("calendar.closed_days", "%s does not come after %s: list each day once, the earliest first", day, last)
		}
		last = day
		f.ClosedDays = append(f.ClosedDays, day)
	}
}
