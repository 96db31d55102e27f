package tx

import (
	"maps"
	"reflect"
	"strings"
	"sync"

	gogoproto "github.com/cosmos/gogoproto/proto"
)

// firstOperations maps each protocol version to the field number, in the message Operation, of the first operation that
// the version added.
var firstOperations = []int{1: 1, 2: 63, 3: 118, 4: 148, 5: 155, 6: 155}

// firstSectors maps each protocol version to the Sector value at which the sectors added by that version begin.
var firstSectors = []int32{1: 1, 2: 5, 3: 5, 4: 5, 5: 5, 6: 11}

// additions is the version table: what each protocol version added to the messages and enumerations of version 1.
// A field is listed as "Message.field_name" and an enumeration value as "Enum.VALUE_NAME". The entry of an operation or a
// sector follows from its number. A new message or enumeration needs no entry, because only a listed name can lead to it.
//
// The entries of a released version never change.
var additions = withSectors(withOperations(map[string]uint32{
	"Role.ROLE_CCER_PARTICIPANT": 2, "Role.ROLE_MARKET_REGULATOR": 2, "Role.ROLE_CERTIFICATE_CENTRE": 2,
	"CancellationKind.CANCELLATION_KIND_COMPENSATION": 2, "CancellationKind.CANCELLATION_KIND_ABROAD": 2,
	"Role.ROLE_CITY": 2,

	"SignedOrder.cosignatures": 3, "ConfirmVerification.reason": 3, "IssueAllowances.reason": 3,
	"PublishMethodology.limits": 3, "ReviewFile.accept": 3, "PublishNotice.files": 3, "RecordEnforcement.file": 3,
	"PublishReport.series": 3, "SetEnrolment.reason": 3, "AnswerFinding.origin": 3, "FileObjection.origin": 3,
	"SetFacility.origin": 3, "FilePlan.origin": 3, "FileEvidence.origin": 3, "FileReport.origin": 3,
	"RaiseFinding.file": 3, "RaiseFinding.more_text": 3, "AnswerFinding.more_text": 3, "CloseFinding.more_text": 3,
	"FileObjection.more_text": 3, "DecideObjection.more_text": 3,

	"OpenAccount.document": 4, "OpenAccount.files": 4, "OrderCompensation.batch": 4, "OrderCompensation.owner": 4,
	"CorrectCompensation.batch": 4, "PlaceOrder.lapses_at": 4, "OfferBlock.lapses_at": 4,
	"WithdrawAllOrders.instrument": 4, "WithdrawAllOrders.key": 4, "WithdrawAllOrders.bids": 4,
	"Offence.OFFENCE_OTHER": 4, "RecordEnforcement.other_offence": 4, "RecordEnforcement.kind": 4,
	"RecordEnforcement.name": 4,
}))

// withSectors adds to the version table an entry for each sector introduced after protocol version 1, and returns the
// table.
func withSectors(added map[string]uint32) map[string]uint32 {
	for value, name := range Sector_name {
		for version, first := range firstSectors {
			if version > 1 && value >= first {
				added["Sector."+name] = uint32(version)
			}
		}
	}
	return added
}

// withOperations adds to the version table an entry for each operation introduced after protocol version 1, keyed by
// its message name, and returns the table.
func withOperations(added map[string]uint32) map[string]uint32 {
	for _, w := range (*Operation)(nil).XXX_OneofWrappers() {
		member := reflect.TypeOf(w).Elem().Field(0)
		var field gogoproto.Properties
		field.Parse(member.Tag.Get("protobuf"))
		for version, first := range firstOperations {
			if version > 1 && field.Tag >= first {
				added[member.Name] = uint32(version)
			}
		}
	}
	return added
}

// Additions returns the protocol version that introduced each operation ("SetGroup"), field ("Message.field_name")
// and enumeration value ("Enum.VALUE_NAME") that version 1 lacks.
func Additions() map[string]uint32 { return maps.Clone(additions) }

// RequiredVersion returns the oldest protocol version whose programs can decode the operation, including the
// operations that it prepares and the order that it carries.
//
// The content of a page of opening balances is ignored: every version accepts a page as opaque bytes, and records a
// rejection if it cannot decode them.
func (m *Operation) RequiredVersion() uint32 { return versionGate().operation(m) }

var versionGate = sync.OnceValue(func() *versionTable { return newVersionTable(additions) })

// versionTable computes the protocol version that a decoded message requires: the highest version that introduced any
// operation, field or enumeration value in it.
type versionTable struct {
	added map[string]uint32
	// messages holds, for each message type, the fields that can require more than version 1.
	messages map[reflect.Type][]versionedField
	// operations holds the version of each operation, by the type of its oneof wrapper.
	operations map[reflect.Type]uint32
}

type versionedField struct {
	index int
	// since is the protocol version that added the field, or 0 if version 1 already has it.
	since uint32
	// item returns the protocol version that one value of the field requires. It is nil if no value can require a
	// version after 1.
	item func(reflect.Value) uint32
}

func newVersionTable(added map[string]uint32) *versionTable {
	t := &versionTable{added: added, messages: map[reflect.Type][]versionedField{}, operations: map[reflect.Type]uint32{}}
	for _, w := range (*Operation)(nil).XXX_OneofWrappers() {
		message := reflect.TypeOf(w).Elem().Field(0).Type.Elem()
		t.operations[reflect.TypeOf(w)] = max(1, added[message.Name()])
		t.plan(message)
	}
	t.plan(reflect.TypeFor[OrderBody]())
	return t
}

// plan records in t.messages which fields of a message type, and of the types nested in it, can require a protocol
// version after 1.
func (t *versionTable) plan(message reflect.Type) {
	if _, done := t.messages[message]; done {
		return
	}
	t.messages[message] = nil
	var fields []versionedField
	for i := range message.NumField() {
		f := message.Field(i)
		tag := f.Tag.Get("protobuf")
		field := versionedField{index: i, since: t.added[message.Name()+"."+tagOption(tag, "name")]}
		item := f.Type
		for item.Kind() == reflect.Slice || item.Kind() == reflect.Pointer {
			item = item.Elem()
		}
		if item.Kind() == reflect.Struct {
			t.plan(item)
			field.item = t.message
		} else if enum := tagOption(tag, "enum"); enum != "" {
			field.item = t.enumeration(enum)
		}
		if field.since > 0 || field.item != nil {
			fields = append(fields, field)
		}
	}
	t.messages[message] = fields
}

// tagOption returns the value of key in a protobuf struct tag, or "".
func tagOption(tag, key string) string {
	_, value, _ := strings.Cut(tag, ","+key+"=")
	value, _, _ = strings.Cut(value, ",")
	return value
}

// enumeration returns a function that gives the protocol version that added a value of the named enumeration. It
// returns nil if version 1 has all the values.
func (t *versionTable) enumeration(fullName string) func(reflect.Value) uint32 {
	name := fullName[strings.LastIndexByte(fullName, '.')+1:]
	since := map[int64]uint32{}
	for value, number := range gogoproto.EnumValueMap(fullName) {
		if version := t.added[name+"."+value]; version > 0 {
			since[int64(number)] = version
		}
	}
	if len(since) == 0 {
		return nil
	}
	return func(v reflect.Value) uint32 { return since[v.Int()] }
}

func (t *versionTable) operation(o *Operation) uint32 {
	if o.Operation == nil {
		return 1
	}
	wrapper := reflect.ValueOf(o.Operation)
	return max(t.operations[wrapper.Type()], t.message(wrapper.Elem().Field(0)))
}

func (t *versionTable) message(m reflect.Value) (version uint32) {
	if m = reflect.Indirect(m); !m.IsValid() {
		return 0
	}
	switch m := m.Addr().Interface().(type) {
	case *Operation:
		return t.operation(m)
	case *SignedOrder:
		order, _ := m.Read() // Decode has refused an order that cannot be read
		version = t.message(reflect.ValueOf(&order))
	}
	for _, f := range t.messages[m.Type()] {
		value := m.Field(f.index)
		if !value.IsZero() {
			version = max(version, f.since)
		}
		switch {
		case f.item == nil:
		case value.Kind() == reflect.Slice:
			for i := range value.Len() {
				version = max(version, f.item(value.Index(i)))
			}
		default:
			version = max(version, f.item(value))
		}
	}
	return version
}
