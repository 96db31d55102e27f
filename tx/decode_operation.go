package tx

import (
	"crypto/sha256"
	"reflect"
	"slices"
	"strings"
	"sync"

	gogoproto "github.com/cosmos/gogoproto/proto"
)

// checkOperation reports whether o is well formed in the ways that gogoproto's decoder does not check: its texts,
// enumerations, keys and nested encodings. It finds these fields by reflection, so that no field of a new operation can
// be forgotten. Amounts and rights are left to the ledger's rules.
func checkOperation(o *Operation) bool {
	switch o := o.Operation.(type) {
	case *Operation_BringForwardPage:
		return len(o.BringForwardPage.Page) > 0
	case *Operation_Prepare:
		return checkPrepared(o.Prepare)
	case *Operation_Approve:
		return len(o.Approve.Prepared) == sha256.Size
	case *Operation_WithdrawPrepared:
		return len(o.WithdrawPrepared.Prepared) == sha256.Size
	}
	return checkOrderForm(o) && checkMessage(reflect.ValueOf(o.Operation).Elem().Field(0).Elem())
}

// Name returns the name of the operation's message type, such as "Deposit", as the table of rules lists it. It returns
// "Unknown" for an operation that only a later release knows.
func (m *Operation) Name() string {
	if m.Operation == nil {
		return "Unknown"
	}
	// The oneof's wrapper has one field, called after the message.
	return reflect.TypeOf(m.Operation).Elem().Field(0).Name
}

// NewOperation returns an empty operation of the named type, and its inner message as a settable struct value. It
// panics if no operation has that name.
func NewOperation(name string) (o Operation, message reflect.Value) {
	for _, w := range o.XXX_OneofWrappers() {
		if kind := reflect.TypeOf(w).Elem(); kind.Field(0).Name == name {
			wrapper, m := reflect.New(kind), reflect.New(kind.Field(0).Type.Elem())
			wrapper.Elem().Field(0).Set(m)
			o.Operation = wrapper.Interface().(isOperation_Operation)
			return o, m.Elem()
		}
	}
	panic("tx: there is no operation " + name)
}

// checkPrepared reports whether all operations inside p are known and well formed. None may itself be a Prepare.
func checkPrepared(p *Prepare) bool {
	for i := range p.Operations {
		o := &p.Operations[i]
		if o.Operation == nil || o.GetPrepare() != nil || !checkOperation(o) {
			return false
		}
	}
	return true
}

func checkMessage(m reflect.Value) bool {
	switch m := m.Addr().Interface().(type) {
	case *PublicKey:
		return knownKey(m)
	case *ProvenKey:
		return knownKey(&m.Key) && len(m.Proof) <= signatureBytes && validText(m.Person)
	case *SignedOrder:
		_, ok := m.Read()
		return ok
	case *SetParameter:
		return validText(m.Name) && len(m.Value) <= maxValueBytes && shows(m.Value)
	case *PublishNotice:
		// Paragraphs may be longer than other texts. The rule bounds them, so that its refusal can name the limit.
		_, known := NoticeKind_name[int32(m.Kind)]
		return known && validText(m.Document, m.Title, m.Replaces) && each(checkMessage)(reflect.ValueOf(m.Files)) &&
			!slices.ContainsFunc(m.Paragraphs, func(p string) bool { return !shows(p) })
	}
	for _, f := range checkedFields()[m.Type()] {
		if !f.check(m.Field(f.index)) {
			return false
		}
	}
	return true
}

// checkedField identifies, by its struct index, a message field that can hold an invalid value. check reports whether a
// value of the field is valid.
type checkedField struct {
	index int
	check func(reflect.Value) bool
}

// checkedFields returns the fields to validate in each message type that an operation can contain. The map is built on
// first use, by which time the protobuf enumerations have been registered.
var checkedFields func() map[reflect.Type][]checkedField

// init assigns checkedFields here to avoid an initialization cycle: the checks that it returns call it for nested
// messages.
func init() { checkedFields = sync.OnceValue(findCheckedFields) }

func findCheckedFields() map[reflect.Type][]checkedField {
	all := map[reflect.Type][]checkedField{}
	var read func(m reflect.Type)
	read = func(m reflect.Type) {
		if _, done := all[m]; done {
			return
		}
		all[m] = nil
		for i := range m.NumField() {
			f := m.Field(i)
			item := f.Type
			if item.Kind() == reflect.Slice {
				item = item.Elem()
			}
			var check func(reflect.Value) bool
			switch {
			case f.Name == "MoreText": // the rules bound it, so that their refusal can name the limit
				check = func(v reflect.Value) bool { return shows(v.String()) }
			case item.Kind() == reflect.Pointer:
				read(item.Elem())
				check = func(v reflect.Value) bool { return v.IsNil() || checkMessage(v.Elem()) }
			case item.Kind() == reflect.String:
				check = func(v reflect.Value) bool { return validText(v.String()) }
			case item.Kind() == reflect.Struct:
				read(item)
				check = checkMessage
			case strings.Contains(f.Tag.Get("protobuf"), ",enum="):
				check = checkEnumeration(f.Tag.Get("protobuf"))
			default:
				continue
			}
			if f.Type.Kind() == reflect.Slice {
				check = each(check)
			}
			all[m] = append(all[m], checkedField{i, check})
		}
	}
	for _, o := range (*Operation)(nil).XXX_OneofWrappers() {
		read(reflect.TypeOf(o).Elem().Field(0).Type.Elem())
	}
	return all
}

// checkEnumeration returns a check that accepts only the defined values of the enumeration named in a protobuf struct
// tag.
func checkEnumeration(tag string) func(reflect.Value) bool {
	_, name, _ := strings.Cut(tag, ",enum=")
	name, _, _ = strings.Cut(name, ",")
	known := map[int64]bool{}
	for _, value := range gogoproto.EnumValueMap(name) {
		known[int64(value)] = true
	}
	return func(v reflect.Value) bool { return known[v.Int()] }
}

func each(check func(reflect.Value) bool) func(reflect.Value) bool {
	return func(all reflect.Value) bool {
		for i := range all.Len() {
			if !check(all.Index(i)) {
				return false
			}
		}
		return true
	}
}

// Read decodes the order's body, without verifying signatures. ok is false unless the encoding is canonical, the texts
// and the reference are valid, the side and trade method are known, and the signatures are well formed.
func (s *SignedOrder) Read() (o OrderBody, ok bool) {
	if o.Unmarshal(s.Body) != nil || !encodesTo(&o, s.Body) || !wellFormed(s.Signature) {
		return o, false
	}
	if len(s.Cosignatures) > maxOrderCosignatures || slices.ContainsFunc(s.Cosignatures, func(c Signature) bool { return !wellFormed(c) }) {
		return o, false
	}
	sides := o.Side == Buy || o.Side == Sell
	kinds := o.Kind == Listed || o.Kind == BlockTrade || o.Kind == Bidding
	return o, sides && kinds && validText(o.ChainId, o.Party, o.Instrument, o.Session) && ValidReference(o.Reference)
}
