// Package msglimit checks an encoded request against limits on its shape before any message is built from it.
// A few megabytes of tiny list items would otherwise decode into hundreds of megabytes. Both checks make one
// pass over the input and do not allocate.
package msglimit

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Limits apply alike to the binary and the JSON encoding of a message.
type Limits struct {
	// Items is the maximum number of field values in the whole message. Each element of a list is one item,
	// and so is each nested message.
	Items int
	// Depth is the maximum nesting of messages. The request itself has depth 1.
	Depth int
	// Escapes is the maximum number of escape sequences in JSON strings, each of which is slow to parse.
	Escapes int
}

func (l Limits) tooManyItems() error {
	return fmt.Errorf("the request has too many fields and list items: at most %d in one request", l.Items)
}

func (l Limits) tooDeep() error {
	return fmt.Errorf("the request is nested too deeply: at most %d levels", l.Depth)
}

// CheckProto checks the binary encoding of a message of type d.
func (l Limits) CheckProto(d protoreflect.MessageDescriptor, data []byte) error {
	items := 0
	return l.walk(d, data, 1, &items)
}

func (l Limits) walk(d protoreflect.MessageDescriptor, data []byte, depth int, items *int) error {
	if depth > l.Depth {
		return l.tooDeep()
	}
	fields := d.Fields()
	for len(data) > 0 {
		number, kind, tagSize := protowire.ConsumeTag(data)
		if tagSize < 0 {
			return malformed(protowire.ParseError(tagSize))
		}
		if kind == protowire.StartGroupType {
			return malformed(fmt.Errorf("field %d is a group, which proto3 does not have", number))
		}
		size := protowire.ConsumeFieldValue(number, kind, data[tagSize:])
		if size < 0 {
			return malformed(protowire.ParseError(size))
		}
		count := 1
		if f := fields.ByNumber(number); f != nil && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(data[tagSize:])
			if f.Message() != nil {
				if err := l.walk(f.Message(), value, depth+1, items); err != nil {
					return err
				}
			} else if f.IsList() {
				count = max(1, elements(f.Kind(), value))
			}
		}
		if *items += count; *items > l.Items {
			return l.tooManyItems()
		}
		data = data[tagSize+size:]
	}
	return nil
}

// elements counts the list elements in one length-delimited value. Numbers are packed, many to a value.
func elements(kind protoreflect.Kind, value []byte) (n int) {
	switch kind {
	case protoreflect.StringKind, protoreflect.BytesKind:
		return 1
	case protoreflect.Fixed32Kind, protoreflect.Sfixed32Kind, protoreflect.FloatKind:
		return len(value) / 4
	case protoreflect.Fixed64Kind, protoreflect.Sfixed64Kind, protoreflect.DoubleKind:
		return len(value) / 8
	}
	for _, b := range value {
		if b < 0x80 { // the last byte of a varint
			n++
		}
	}
	return n
}

func malformed(err error) error {
	return fmt.Errorf("the request is not a valid protobuf message: %w", err)
}

// CheckJSON checks the JSON encoding of a message. It does not validate the syntax: that is left to the parser,
// which stops at the first error and so builds no more than was counted here.
func (l Limits) CheckJSON(text []byte) error {
	// An object or a list has one value more than it has commas. A list is not an item itself, so its first
	// element takes its place.
	items, objects, lists, escapes := 0, 0, 0, 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
					escapes++
				}
			}
			if escapes > l.Escapes {
				return fmt.Errorf("the request has too many escape sequences: at most %d; send text as UTF-8", l.Escapes)
			}
		case ',':
			items++
		case '{':
			objects++
			if !empty(text[i+1:]) {
				items++
			}
		case '}':
			objects--
		case '[':
			lists++
		case ']':
			lists--
		}
		if items > l.Items {
			return l.tooManyItems()
		}
		if objects > l.Depth || lists > l.Depth {
			return l.tooDeep()
		}
	}
	return nil
}

// empty reports whether the object that has just been opened closes without a member.
func empty(rest []byte) bool {
	for _, b := range rest {
		if b > ' ' {
			return b == '}'
		}
	}
	return false
}
