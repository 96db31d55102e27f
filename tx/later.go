package tx

import (
	"errors"
	"fmt"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// This file has the lenient decoders, for programs that only read the log. They accept what the strict decoders accept,
// and also messages with parts that a later release added. They drop those parts, so their results must never be
// executed, signed or re-encoded.

// ErrLaterRelease reports data that this release cannot read in full. It does not mean that the data is forged.
var ErrLaterRelease = errors.New("it appears to have been written by a later release: install a later release")

// HasUnknownParts reports whether raw, an encoded message of m's type, has a field, an enumeration value, an operation
// or a rejection reason that this release does not know. It also looks into the messages that bytes fields hold.
func HasUnknownParts(m gogoproto.Message, raw []byte) bool { return scan(m, raw).unknown }

// KnownOperations reports whether this release knows all the operations, including their enumeration values and the
// operations nested in a Prepare. An unknown operation decodes as an empty Operation.
func KnownOperations(operations ...Operation) bool {
	all := &Prepare{Operations: operations}
	raw, err := all.Marshal()
	return err == nil && !HasUnknownParts(all, raw)
}

// ReadTransaction is like DecodeUnsigned, but also accepts a transaction with parts that a later release added, and
// drops those parts. The result must not be executed, signed or re-encoded.
func ReadTransaction(raw []byte) (*Decoded, error) {
	d, err := DecodeUnsigned(raw)
	if err == nil {
		return d, nil
	}
	d = new(Decoded)
	if !readLater(&d.Transaction, raw) || d.Body.Unmarshal(d.Transaction.Body) != nil || len(d.Body.Operations) == 0 {
		return nil, err
	}
	return d, nil
}

// ReadRecord is like DecodeRecord, but also accepts a record with parts that a later release added, and drops those
// parts. A record of a kind that this release does not know has neither Receipt nor Work.
func ReadRecord(raw []byte) (*OutcomeRecord, error) {
	r, err := DecodeRecord(raw)
	if err == nil {
		return r, nil
	}
	r = new(OutcomeRecord)
	if !readLater(r, raw) || !r.matchesBlock() {
		return nil, err
	}
	return r, nil
}

// matchesBlock reports whether the record's receipt and state root, if present, fit the record's height and have hashes
// of the right length. No later release can relax this requirement.
func (r *OutcomeRecord) matchesBlock() bool {
	return (r.Receipt == nil || r.Receipt.Height == r.Height && len(r.Receipt.Id) == len(ID{})) &&
		(r.StateRoot == nil || r.StateRoot.Height+1 == r.Height && len(r.StateRoot.Root) == 32)
}

// ReadExtract is like DecodeExtract, but also accepts an extract with parts that a later release added, and drops those
// parts.
func ReadExtract(raw []byte) (*Extract, error) {
	e, err := DecodeExtract(raw)
	if err == nil {
		return e, nil
	}
	e = new(Extract)
	if !readLater(e, raw) || len(e.Leaf) != 32 || !e.Record().matchesBlock() || e.Receipt != nil && e.Receipt.Index != e.Index {
		return nil, err
	}
	return e, nil
}

// ID returns the transaction's ID in the given network. It hashes the body's original bytes, not a re-encoding.
func (d *Decoded) ID(domain Domain) ID { return bodyID(domain, d.Transaction.Body) }

// VerifySignatures verifies the signatures of a transaction from ReadTransaction on its original bytes. It skips
// signatures of unknown schemes, and cannot see those in unknown parts. Its error is a *Rejection.
func (v *Verifier) VerifySignatures(d *Decoded) error {
	for _, c := range v.claims(nil, 0, d, message(transactionTag, v.domain, d.Transaction.Body)) {
		_, known := KeyScheme_name[int32(c.key.Scheme)]
		if known && !verifyOne(c.key, c.message, c.signature) {
			return &Rejection{Reason: c.reason, Operation: uint32(c.operation), Subject: c.key.String()}
		}
	}
	return nil
}

// readLater decodes raw into m and returns true if raw has parts that only a later release knows, and its known parts
// are unambiguous and safe to display. Otherwise it returns false.
func readLater(m gogoproto.Message, raw []byte) bool {
	s := scan(m, raw)
	return s.unknown && !s.malformed && gogoproto.Unmarshal(raw, m) == nil
}

// scanner walks an encoded protobuf message and compares it with this release's schema. It sets unknown if it finds a
// field or value that the schema lacks.
type scanner struct {
	unknown bool
	// malformed is set for bytes that no release writes: fields that are cut short, repeated or out of order, hidden
	// characters, or nesting beyond maxScanDepth.
	malformed bool
}

const maxScanDepth = 32

const schemaPrefix = "carbonledger.tx.v1."

// embedded maps each bytes field that holds an encoded message to that message's type.
var embedded = map[protoreflect.FullName]protoreflect.FullName{
	schemaPrefix + "SignedExtract.extract":     schemaPrefix + "Extract",
	schemaPrefix + "OutcomeRecord.transaction": schemaPrefix + "Transaction",
	schemaPrefix + "Transaction.body":          schemaPrefix + "Body",
	schemaPrefix + "CarriedOut.body":           schemaPrefix + "Body",
	schemaPrefix + "SignedOrder.body":          schemaPrefix + "OrderBody",
}

func scan(m gogoproto.Message, raw []byte) (s scanner) {
	s.message(protoreflect.FullName(gogoproto.MessageName(m)), raw, 0)
	return s
}

// descriptor looks a type up by name, because gogoproto does not link a field to a type of a file that registers later.
func descriptor(name protoreflect.FullName) protoreflect.Descriptor {
	d, err := gogoproto.GogoResolver.FindDescriptorByName(name)
	if err != nil {
		panic(fmt.Sprintf("tx: %s is not in the schema: %v", name, err))
	}
	return d
}

func (s *scanner) message(name protoreflect.FullName, raw []byte, depth int) {
	if len(raw) == 0 && name == schemaPrefix+"Operation" {
		s.unknown = true
	}
	fields := descriptor(name).(protoreflect.MessageDescriptor).Fields()
	last, members := protowire.Number(0), 0
	for len(raw) > 0 {
		number, wire, size := protowire.ConsumeField(raw)
		if size < 0 || wire == protowire.StartGroupType || depth > maxScanDepth {
			s.malformed = true
			return
		}
		_, _, tag := protowire.ConsumeTag(raw)
		value, f := raw[tag:size], fields.ByNumber(number)
		raw = raw[size:]
		if f == nil {
			s.unknown = true
			continue
		}
		if f.ContainingOneof() != nil {
			members++
		}
		if number < last || number == last && !f.IsList() || members > 1 {
			s.malformed = true
		}
		last = number
		if wire == protowire.BytesType {
			value, _ = protowire.ConsumeBytes(value)
		}
		s.field(f, value, depth)
	}
}

func (s *scanner) field(f protoreflect.FieldDescriptor, value []byte, depth int) {
	switch f.Kind() {
	case protoreflect.MessageKind:
		s.message(f.Message().FullName(), value, depth+1)
	case protoreflect.BytesKind:
		if inner, ok := embedded[f.FullName()]; ok {
			s.message(inner, value, depth+1)
		}
	case protoreflect.StringKind:
		s.malformed = s.malformed || !shows(string(value))
	case protoreflect.EnumKind: // one value, or a packed list
		values := descriptor(f.Enum().FullName()).(protoreflect.EnumDescriptor).Values()
		for n, size := protowire.ConsumeVarint(value); size > 0; n, size = protowire.ConsumeVarint(value) {
			s.unknown = s.unknown || values.ByNumber(protoreflect.EnumNumber(n)) == nil
			value = value[size:]
		}
	case protoreflect.Uint32Kind:
		if f.FullName() == schemaPrefix+"Receipt.reason" {
			n, _ := protowire.ConsumeVarint(value)
			_, known := reasons[Reason(n)]
			s.unknown = s.unknown || !known
		}
	}
}
