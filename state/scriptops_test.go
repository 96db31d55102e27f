package state_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// shortNames maps the abbreviations that scripts use for operations and fields.
var shortNames = map[string]string{
	"issue": "issue-allowances", "obligation": "set-obligation", "clock": "set-clock", "parameter": "set-parameter",
	"version": "set-protocol-version", "account": "open-account", "trade": "record-trade", "order": "register-order", "policy": "set-policy",
	"validator": "set-validator", "bring-page": "bring-forward-page", "verification": "record-verification", "deduction": "record-deduction",
	"behalf": "surrender-on-behalf", "decide": "decide-application", "force": "force-surrender", "repay": "repay-receivable", "move": "move-holding",
	"restrict": "restrict-account", "merge": "merge-accounts", "close": "close-account", "change": "change-account", "by-law": "transfer-by-law",
	"announce": "announce-bidding", "conclude": "conclude-bidding", "suspend": "suspend-trading", "totals": "state-totals", "trade-ccer": "trade-ccer",
	"reduction": "register-reduction", "cancel": "cancel-voluntarily", "carry-over": "apply-carry-over",
}

var shortFields = map[string][]string{
	"of": {"instrument", "entity", "batch"}, "t": {"tonnes"}, "doc": {"document", "cancellation", "registration"}, "fen": {"amount"},
	"to": {"to", "party"}, "from": {"from", "party"}, "for": {"entity", "beneficiary"}, "n": {"version", "persons"}, "app": {"application"},
	"table": {"table_sha256", "report_sha256"}, "money": {"money"},
}

// operation reads "deposit to=e0 fen=100".
func (s *script) operation(d *datadriven.TestData, asker, text string) tx.Operation {
	w := strings.Fields(text)
	a := map[string]string{}
	for _, x := range w[1:] {
		name, value, _ := strings.Cut(x, "=")
		a[name] = value
	}
	name := w[0]
	if long, short := shortNames[name]; short {
		name = long
	}
	if name == "none" {
		return tx.Operation{}
	}
	if o, invented := s.emissionOperation(name, a); invented {
		return o
	}
	if o, rare := s.rarer(d, asker, name, a, text); rare {
		return o
	}
	for _, wrapper := range (*tx.Operation)(nil).XXX_OneofWrappers() {
		t := reflect.TypeOf(wrapper).Elem()
		if kebab(protoName(t.Field(0))) != name {
			continue
		}
		v := reflect.New(t)
		m := reflect.New(t.Field(0).Type.Elem())
		v.Elem().Field(0).Set(m)
		s.ccerDefaults(m.Interface(), a)
		s.sealDefaults(m.Interface(), asker, a)
		for field, value := range a {
			s.setField(d, m.Elem(), field, value)
		}
		return op(v.Interface())
	}
	d.Fatalf(s.t, "no operation %s", w[0])
	return tx.Operation{}
}

func protoName(f reflect.StructField) string {
	for part := range strings.SplitSeq(f.Tag.Get("protobuf"), ",") {
		if name, is := strings.CutPrefix(part, "name="); is {
			return name
		}
	}
	return ""
}

func kebab(s string) string { return strings.ReplaceAll(s, "_", "-") }

// setField sets a field of a message by its name in tx.proto, or a short one.
// Enumerations have the end of their value's name, bytes are hexadecimal, or the
// SHA-256 of a word after "sha:", or the id of a transaction after "id:".
func (s *script) setField(d *datadriven.TestData, m reflect.Value, field, value string) {
	names := append([]string{field, strings.ReplaceAll(field, "-", "_")}, shortFields[field]...)
	for i := range m.NumField() {
		if !slices.Contains(names, protoName(m.Type().Field(i))) {
			continue
		}
		f := m.Field(i)
		if field == "paragraphs" { // TEXT|TEXT, where N*TEXT repeats a text
			for part := range strings.SplitSeq(strings.ReplaceAll(value, "_", " "), "|") {
				if count, text, repeats := strings.Cut(part, "*"); repeats {
					part = strings.Repeat(text, int(whole(count)))
				}
				f.Set(reflect.Append(f, reflect.ValueOf(part)))
			}
			return
		}
		if count, text, repeats := strings.Cut(value, "*"); repeats && field == "more-text" {
			value = strings.Repeat(text, int(whole(count)))
		}
		if setEmissionField(f.Addr().Interface(), value) || setCCERField(f.Addr().Interface(), value) {
			return
		}
		if day, minute, is := strings.Cut(value, "/"); is && field == "lapses-at" { // DAY/MINUTE
			f.SetInt(int64(tx.Day(whole(day)).At(tx.Minute(whole(minute)))))
			return
		}
		switch f.Kind() {
		case reflect.String:
			f.SetString(strings.ReplaceAll(value, "_", " "))
		case reflect.Bool:
			f.SetBool(value == "yes" || value == "")
		case reflect.Int64:
			f.SetInt(whole(value))
		case reflect.Uint32, reflect.Uint64:
			f.SetUint(uint64(whole(value)))
		case reflect.Int32:
			f.SetInt(int64(s.enumeration(d, f, value)))
		case reflect.Slice:
			s.setSlice(d, f, value)
		default:
			if key, is := f.Addr().Interface().(*tx.PublicKey); is {
				*key = s.key(value).Public()
				return
			}
			if key, is := f.Addr().Interface().(**tx.PublicKey); is {
				*key = new(s.key(value).Public())
				return
			}
			if order, is := f.Addr().Interface().(*tx.OrderName); is {
				order.Party, order.Reference, _ = strings.Cut(value, "/")
				return
			}
			d.Fatalf(s.t, "a script cannot set %s", field)
		}
		return
	}
	d.Fatalf(s.t, "no field %s", field)
}

// enumeration reads a number, or the end of a value's name in lower case.
func (s *script) enumeration(d *datadriven.TestData, f reflect.Value, value string) int32 {
	if n, err := strconv.Atoi(value); err == nil {
		return int32(n)
	}
	end := "_" + strings.ToUpper(strings.ReplaceAll(value, "-", "_"))
	for n := int32(0); n < 64; n++ {
		f.SetInt(int64(n))
		if e, is := f.Interface().(fmt.Stringer); is && strings.HasSuffix(e.String(), end) {
			return n
		}
	}
	d.Fatalf(s.t, "no value %s", value)
	return 0
}

func sectorNamed(name string) tx.Sector {
	return tx.Sector(tx.Sector_value["SECTOR_"+strings.ToUpper(strings.ReplaceAll(name, "-", "_"))])
}

// setSlice reads bytes, or INSTRUMENT:TONNES with commas between.
func (s *script) setSlice(d *datadriven.TestData, f reflect.Value, value string) {
	if totals, is := f.Addr().Interface().(*[]tx.InstrumentTotal); is {
		for part := range strings.SplitSeq(value, ",") {
			code, n, _ := strings.Cut(part, ":")
			*totals = append(*totals, tx.InstrumentTotal{Instrument: code, Tonnes: tx.Tonnes(whole(n))})
		}
		return
	}
	if picks, is := f.Addr().Interface().(*[]tx.Pick); is { // ORDER:PRICE:TONNES
		for part := range strings.SplitSeq(value, ",") {
			n := strings.Split(part, ":")
			*picks = append(*picks, tx.Pick{Order: whole(n[0]), Price: tx.Fen(whole(n[1])), Tonnes: tx.Tonnes(whole(n[2]))})
		}
		return
	}
	if sectors, is := f.Addr().Interface().(*[]tx.Sector); is {
		for name := range strings.SplitSeq(value, ",") {
			*sectors = append(*sectors, sectorNamed(name))
		}
		return
	}
	if days, is := f.Addr().Interface().(*[]tx.Day); is {
		for part := range strings.SplitSeq(value, ",") {
			*days = append(*days, tx.Day(whole(part)))
		}
		return
	}
	if word, is := strings.CutPrefix(value, "sha:"); is {
		sum := sha256.Sum256([]byte(word))
		f.SetBytes(sum[:])
		return
	}
	if label, is := strings.CutPrefix(value, "id:"); is {
		id, err := tx.TransactionID(s.f.Hash, s.raws[label])
		if err != nil {
			id = sha256.Sum256([]byte(label)) // of nothing
		}
		f.SetBytes(id[:])
		return
	}
	b, err := hex.DecodeString(value)
	if err != nil {
		d.Fatalf(s.t, "%s: %v", value, err)
	}
	f.SetBytes(b)
}

// rarer parses the operations that carry keys, orders, pages or other operations, and fills in the common fields of an
// issue.
func (s *script) rarer(d *datadriven.TestData, asker, verb string, a map[string]string, text string) (tx.Operation, bool) {
	switch verb {
	case "set-clock":
		at := s.f.Start
		if a["ms"] != "" {
			at += tx.Instant(whole(a["ms"]))
		}
		if a["day"] != "" {
			at = tx.Day(whole(a["day"])).Start()
		}
		if a["minute"] != "" {
			at += tx.Instant(whole(a["minute"]) * 60_000)
		}
		return op(&tx.Operation_SetClock{SetClock: &tx.SetClock{Time: at}}), true
	case "issue-allowances":
		if _, given := a["stage"]; !given {
			a["stage"] = "adjustment"
		}
		if _, given := a["table"]; !given {
			a["table"] = "sha:table"
		}
	case "record-verification":
		if _, given := a["table"]; !given {
			a["table"] = "sha:report"
		}
	case "decide-application": // with what is seen there, unless the line says otherwise
		seen := s.seen(a["applicant"], a["app"]+a["application"])
		seen.Applicant, seen.Application = a["applicant"], a["app"]+a["application"]
		o := seen.Decision(false)
		for field, value := range a {
			s.setField(d, reflect.ValueOf(o).Elem(), field, value)
		}
		return op(&tx.Operation_DecideApplication{DecideApplication: o}), true
	case "open-account":
		o := &tx.OpenAccount{Id: strings.ReplaceAll(a["id"], "_", " "), Role: tx.Role(tx.Role_value["ROLE_"+strings.ToUpper(strings.ReplaceAll(a["role"], "-", "_"))]), Name: "test", Region: a["region"], USCC: a["uscc"]}
		if name, given := a["name"]; given {
			o.Name = name
		}
		if n, given := strings.CutPrefix(a["uscc"], "#"); given {
			o.USCC = tx.PracticeUSCC(int(whole(n)))
		}
		o.Sector = sectorNamed(a["sector"])
		o.Keys = s.provenAll(o.Id, a["keys"])
		if o.Document = a["doc"]; a["files"] != "" {
			setEmissionField(&o.Files, a["files"])
		}
		return op(&tx.Operation_OpenAccount{OpenAccount: o}), true
	case "recover-keys":
		o := &tx.RecoverKeys{Party: a["party"], Keys: s.provenAll(a["party"], a["keys"]), Document: a["doc"]}
		return op(&tx.Operation_RecoverKeys{RecoverKeys: o}), true
	case "add-key":
		return op(&tx.Operation_AddKey{AddKey: &tx.AddKey{Key: s.proven(asker, a["key"])}}), true
	case "revoke-key":
		return op(&tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{Key: s.key(a["key"]).Public()}}), true
	case "prepare": // prepare [operation] [operation]
		o := new(tx.Prepare)
		_, inner, _ := strings.Cut(text, " ")
		for part := range strings.SplitSeq(inner, "]") {
			if part = strings.TrimLeft(part, " ["); part != "" {
				o.Operations = append(o.Operations, s.operation(d, asker, part))
			}
		}
		return op(&tx.Operation_Prepare{Prepare: o}), true
	case "register-order":
		return op(&tx.Operation_RegisterOrder{RegisterOrder: &tx.RegisterOrder{Order: s.order(a)}}), true
	case "refound":
		return op(&tx.Operation_Refound{Refound: s.refound(a)}), true
	case "set-validator":
		v := s.validator(a["name"], a["voter"] != "no")
		if a["site"] != "" {
			v.Site = strings.ReplaceAll(a["site"], "_", " ")
		}
		if a["as"] != "" {
			other := s.validator(a["as"], true)
			v.NodeKey = other.NodeKey
		}
		if a["incarnation"] != "" {
			v.IncarnationSha256 = s.validator(a["incarnation"], true).IncarnationSha256
		}
		if a["tls"] != "" {
			v.TlsKeySha256 = s.validator(a["tls"], true).TlsKeySha256
		}
		return op(&tx.Operation_SetValidator{SetValidator: &tx.SetValidator{Validator: v}}), true
	case "set-protocol-version": // known=NAME:VERSION,… are signed by the nodes' keys, !NAME by another
		o := &tx.SetProtocolVersion{Version: uint32(whole(a["n"])), From: tx.Day(whole("0" + a["from"]))}
		for part := range strings.SplitSeq(a["known"], ",") {
			if name, version, given := strings.Cut(part, ":"); given {
				name, wrong := strings.CutPrefix(name, "!")
				key := s.key("node/" + name)
				if wrong {
					key = s.key("thief")
				}
				k, err := tx.NewKnownVersion(s.f.Hash, name, uint32(whole(version)), key)
				s.must(err)
				o.Known = append(o.Known, k)
			}
		}
		if names := a["without"]; names != "" {
			o.Without = strings.Split(names, ",")
		}
		return op(&tx.Operation_SetProtocolVersion{SetProtocolVersion: o}), true
	case "bring-forward":
		return op(&tx.Operation_BringForward{BringForward: s.opening(a)}), true
	case "bring-forward-page":
		page, known := s.pages[a["page"]]
		if !known {
			page = []byte(a["page"])
		}
		return op(&tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}), true
	}
	return tx.Operation{}, false
}

// seen returns an application as it is just before the current line, using a ledger with the same blocks and this
// block's earlier transactions.
func (s *script) seen(applicant, number string) (a tx.Application) {
	l := s.ledger
	if len(s.before) > 0 {
		var err error
		l, err = state.Open("seen", s.f, tx.NewVerifier(s.f.Hash), state.Options{FS: vfs.NewMem()})
		s.must(err)
		b, err := (&tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32), Transactions: s.before}).Marshal()
		s.must(err)
		_, err = l.Apply(append(slices.Clone(s.entries), state.Entry{Index: s.index + 1, Block: b}))
		s.must(err)
		defer func() { s.must(l.Close()) }()
	}
	v, err := l.View()
	s.must(err)
	all, _, _, err := v.Applications(applicant, "", tx.ApplicationStateUnspecified, "", 1000)
	s.must(err)
	for i := range all {
		if all[i].Application == number {
			a = all[i]
		}
	}
	s.must(v.Close())
	return a
}

func (s *script) provenAll(party, names string) (all []tx.ProvenKey) {
	for k := range strings.SplitSeq(names, ",") {
		if k != "" {
			all = append(all, s.proven(party, k))
		}
	}
	return all
}

// op wraps an operation message in a tx.Operation. Code outside package tx cannot name the case of the oneof.
func op(o any) (operation tx.Operation) {
	reflect.ValueOf(&operation.Operation).Elem().Set(reflect.ValueOf(o))
	return operation
}

// proven returns a key with its proof of possession for a party. "!k" corrupts the proof, and "small" is a key of small
// order with a proof that needs no private key. The name may be followed by these, each after a colon: the rights as a
// number, the person, and the first and last instants of validity in milliseconds after genesis.
func (s *script) proven(party, text string) tx.ProvenKey {
	name, rest, _ := strings.Cut(text, ":")
	bad := strings.HasPrefix(name, "!")
	k, err := tx.ProveKey(s.f.Hash, party, s.key(strings.TrimPrefix(name, "!")))
	s.must(err)
	if bad {
		k.Proof[0] ^= 1
	}
	if name == "small" {
		// The neutral element signs everything: R is neutral and S is zero.
		k.Key.Key = append([]byte{1}, make([]byte, 31)...)
		k.Proof = append([]byte{1}, make([]byte, 63)...)
	}
	part := strings.Split(rest+":::", ":")
	if part[0] != "" {
		k.Rights = uint32(whole(part[0]))
	}
	k.Person = part[1]
	if part[2] != "" {
		k.ValidFrom = s.f.Start + tx.Instant(whole(part[2]))
	}
	if part[3] != "" {
		k.ValidUntil = s.f.Start + tx.Instant(whole(part[3]))
	}
	return k
}

// opening reads as-of=DAY money=FEN t=FEN y=FEN pages=a,b and CODE=TONNES/CLOSE.
func (s *script) opening(a map[string]string) *tx.BringForward {
	o := &tx.BringForward{AsOf: 20231229}
	for _, i := range s.f.Instruments {
		if v, given := a[i.Code]; given {
			tonnes, price, _ := strings.Cut(v, "/")
			o.Instruments = append(o.Instruments, tx.InstrumentPosition{Instrument: i.Code, Tonnes: tx.Tonnes(whole(tonnes)), Close: tx.Fen(whole(price))})
		}
	}
	if v, given := a["unknown"]; given {
		o.Instruments = append(o.Instruments, tx.InstrumentPosition{Instrument: v})
	}
	for name, into := range map[string]func(int64){
		"as-of": func(n int64) { o.AsOf = tx.Day(n) }, "money": func(n int64) { o.Money = tx.Fen(n) },
		"tonnes": func(n int64) { o.CumulativeTonnes = tx.Tonnes(n) }, "amount": func(n int64) { o.CumulativeAmount = tx.Fen(n) },
	} {
		if v, given := a[name]; given {
			into(whole(v))
		}
	}
	for name := range strings.SplitSeq(a["pages"], ",") {
		if name != "" {
			page, known := s.pages[name]
			if !known {
				page = []byte(name)
			}
			sum := sha256.Sum256(page)
			o.PageSha256 = append(o.PageSha256, sum[:])
		}
	}
	return o
}

// order reads name=PARTY/REFERENCE of= side=buy|sell limit= t= and, where it is
// not today's listed order of this chain under the party's own key, day= chain=
// key= kind=listed|block|bidding session= cosign=KEY,!KEY, where ! spoils the signature.
func (s *script) order(a map[string]string) tx.SignedOrder {
	party, reference, _ := strings.Cut(a["name"], "/")
	o := &tx.OrderBody{
		ChainId: s.f.ChainID, Party: party, Reference: reference, Instrument: a["of"], Side: tx.Buy,
		LimitPrice: tx.Fen(whole(a["limit"])), Quantity: tx.Tonnes(whole(a["t"])), Day: s.ledger.Head().Day, Kind: tx.Listed, Session: a["session"],
	}
	key := s.key(party)
	for name, value := range a {
		switch name {
		case "side":
			if value == "sell" {
				o.Side = tx.Sell
			}
		case "day":
			o.Day = tx.Day(whole(value))
		case "chain":
			o.ChainId = value
		case "key":
			key = s.key(value)
		case "kind":
			o.Kind = map[string]tx.TradeKind{"listed": tx.Listed, "block": tx.BlockTrade, "bidding": tx.Bidding}[value]
		}
	}
	signed, err := tx.NewOrder(s.f.Hash, o, key)
	s.must(err)
	for name := range strings.FieldsSeq(strings.ReplaceAll(a["cosign"], ",", " ")) {
		name, spoiled := strings.CutPrefix(name, "!")
		s.must(signed.Cosign(s.f.Hash, s.key(name)))
		if spoiled {
			signed.Cosignatures[len(signed.Cosignatures)-1].Signature[0] ^= 1
		}
	}
	return signed
}

// refound builds a refounding (forced recovery) that keeps the ledger's whole history, unless a field says otherwise. A
// validator in the list is NAME, or NAME+ for a voter.
func (s *script) refound(a map[string]string) *tx.Refound {
	v, err := s.ledger.View()
	s.must(err)
	defer func() { s.must(v.Close()) }()
	root, err := proof.Root(v.LogSize(), v.Nodes)
	s.must(err)
	key := sha256.Sum256([]byte("new key of the log"))
	o := &tx.Refound{
		Number: 1, Document: "doc", Off: "burnt", LogOrigin: "log.test/chain/2", LogKey: key[:],
		Kept: tx.Kept{Height: v.Head().Height, Hash: v.Head().Hash, LogSize: v.LogSize(), Root: root[:]},
	}
	for name, into := range map[string]*string{"doc": &o.Document, "off": &o.Off, "log": &o.LogOrigin} {
		if value, given := a[name]; given {
			*into = value
		}
	}
	if a["number"] != "" {
		o.Number = uint32(whole(a["number"]))
	}
	if a["height"] != "" {
		o.Kept.Height = uint64(whole(a["height"]))
	}
	if a["size"] != "" {
		o.Kept.LogSize = uint64(whole(a["size"]))
	}
	if a["hash"] != "" {
		o.Kept.Hash = key[:]
	}
	if a["root"] != "" {
		o.Kept.Root = key[:]
	}
	for name := range strings.SplitSeq(a["validators"], ",") {
		name, voter := strings.CutSuffix(name, "+")
		o.Validators = append(o.Validators, s.validator(name, voter))
	}
	return o
}
