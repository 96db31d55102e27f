package main

import (
	"encoding/json"
	"io"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"carbonledger/tx"
)

// nullable is the number of gogoproto's option by which a message is always written.
const nullable = 65001

// writeSchema tells each message's fields by number: name, type, repeated, always written.
func writeSchema(from io.Reader, to io.Writer) error {
	files, err := read(from)
	if err != nil {
		return err
	}
	messages, enums := object{}, object{}
	files.RangeFilesByPackage("carbonledger.tx.v1", func(f protoreflect.FileDescriptor) bool {
		for i := range f.Messages().Len() {
			m := f.Messages().Get(i)
			fields := object{}
			for k := range m.Fields().Len() {
				one := m.Fields().Get(k)
				kind := one.Kind().String()
				if one.Message() != nil {
					kind = string(one.Message().Name())
				} else if one.Enum() != nil {
					kind = string(one.Enum().Name())
				}
				fields[strconv.Itoa(int(one.Number()))] = []any{string(one.Name()), kind, one.IsList(), alwaysWritten(one)}
			}
			messages[string(m.Name())] = fields
		}
		for i := range f.Enums().Len() {
			e := f.Enums().Get(i)
			values := object{}
			for k := range e.Values().Len() {
				values[strconv.Itoa(int(e.Values().Get(k).Number()))] = string(e.Values().Get(k).Name())
			}
			enums[string(e.Name())] = values
		}
		return true
	})
	return json.NewEncoder(to).Encode(object{"messages": messages, "enums": enums, "reasons": tx.Reasons()})
}

// alwaysWritten reads an option that this program has no generated code for.
func alwaysWritten(f protoreflect.FieldDescriptor) bool {
	if f.Message() == nil {
		return false
	}
	for rest := f.Options().ProtoReflect().GetUnknown(); len(rest) > 0; {
		number, kind, n := protowire.ConsumeTag(rest)
		value, size := uint64(1), protowire.ConsumeFieldValue(number, kind, rest[n:])
		if number == nullable {
			value, _ = protowire.ConsumeVarint(rest[n:])
			return value == 0
		}
		rest = rest[n+size:]
	}
	return false
}
