//go:build unix

package compat

import (
	"cmp"
	"slices"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// The tests in later_*_test.go check the other direction: that this build reads what a later release wrote. This file
// imitates such a release. It adds parts to encoded messages, at every place that the schema offers.

// No field and no enumeration value has these numbers.
const (
	laterField = 1999
	laterValue = 9999
)

// field is one encoded field of a message.
type field struct {
	number protowire.Number
	raw    []byte
}

func bytesField(number protowire.Number, value []byte) field {
	return field{number, protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), value)}
}

func (f field) content() []byte {
	_, _, tag := protowire.ConsumeTag(f.raw)
	value, _ := protowire.ConsumeBytes(f.raw[tag:])
	return value
}

func splitFields(raw []byte) (all []field) {
	for len(raw) > 0 {
		number, _, size := protowire.ConsumeField(raw)
		all, raw = append(all, field{number, raw[:size]}), raw[size:]
	}
	return all
}

// joinFields encodes fields in the order of their numbers.
func joinFields(fields ...field) (raw []byte) {
	for _, f := range slices.SortedStableFunc(slices.Values(fields), func(a, b field) int { return cmp.Compare(a.number, b.number) }) {
		raw = append(raw, f.raw...)
	}
	return raw
}

func schemaOf(name protoreflect.FullName) protoreflect.Descriptor {
	d, err := gogoproto.GogoResolver.FindDescriptorByName(name)
	if err != nil {
		panic(err)
	}
	return d
}

func fieldsOf(message protoreflect.FullName) protoreflect.FieldDescriptors {
	return schemaOf(message).(protoreflect.MessageDescriptor).Fields()
}

// The kinds of addition.
const (
	newField     = "field"
	newValue     = "value"
	newOperation = "operation"
)

// variant is an encoded message with one addition.
type variant struct {
	kind, path string
	raw        []byte
}

// ownVariants returns the additions to a message itself, without those to the messages in it.
func ownVariants(message protoreflect.FullName, raw []byte) []variant {
	unknown := bytesField(laterField, []byte("later"))
	if message.Name() == "Operation" {
		return []variant{{newOperation, "", unknown.raw}}
	}
	all := []variant{{newField, "", joinFields(append(splitFields(raw), unknown)...)}}
	for i := range fieldsOf(message).Len() {
		f := fieldsOf(message).Get(i)
		if f.Enum() == nil && f.FullName() != "carbonledger.tx.v1.Receipt.reason" {
			continue
		}
		value := field{f.Number(), protowire.AppendVarint(protowire.AppendTag(nil, f.Number(), protowire.VarintType), laterValue)}
		if f.IsList() {
			value = bytesField(f.Number(), protowire.AppendVarint([]byte{1}, laterValue))
		}
		others := slices.DeleteFunc(splitFields(raw), func(other field) bool { return other.number == f.Number() })
		all = append(all, variant{newValue, "." + string(f.Name()), joinFields(append(others, value)...)})
	}
	return all
}

// variants returns every addition to a message and to the messages in it, one at a time.
func variants(message protoreflect.FullName, raw []byte) []variant {
	all, fields := ownVariants(message, raw), splitFields(raw)
	for i, f := range fields {
		d := fieldsOf(message).ByNumber(f.number)
		if d.Message() == nil {
			continue
		}
		for _, v := range variants(d.Message().FullName(), f.content()) {
			changed := slices.Clone(fields)
			changed[i] = bytesField(f.number, v.raw)
			v.path, v.raw = "."+string(d.Name())+v.path, joinFields(changed...)
			if !slices.ContainsFunc(all, func(seen variant) bool { return seen.kind == v.kind && seen.path == v.path }) {
				all = append(all, v) // one item of a list stands for all
			}
		}
	}
	return all
}

// everywhere makes all additions of one kind at once, in the messages that accept admits.
func everywhere(kind string, accept func(protoreflect.FullName) bool, message protoreflect.FullName, raw []byte) []byte {
	fields := splitFields(raw)
	for i, f := range fields {
		if d := fieldsOf(message).ByNumber(f.number); d != nil && d.Message() != nil {
			fields[i] = bytesField(f.number, everywhere(kind, accept, d.Message().FullName(), f.content()))
		}
	}
	raw = joinFields(fields...)
	for i := range ownVariants(message, raw) {
		if v := ownVariants(message, raw)[i]; v.kind == kind && accept(message) {
			raw = v.raw
		}
	}
	return raw
}
