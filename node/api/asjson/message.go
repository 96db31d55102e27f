// Package asjson turns the messages of the API into JSON and back, and reads them from addresses. It
// works by their descriptors, because gogoproto's messages have no reflection of their own.
package asjson

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"
)

// registry links all descriptors once: gogoproto's registry knows ours, the standard one the rest.
var registry = sync.OnceValue(func() *protoregistry.Files {
	files, err := gogoproto.MergedRegistry()
	if err != nil {
		panic(fmt.Sprintf("asjson: the program's own descriptors do not link: %v", err))
	}
	return files
})

var types = sync.OnceValue(func() *dynamicpb.Types { return dynamicpb.NewTypes(registry()) })

func find[D protoreflect.Descriptor](name string) D {
	d, err := registry().FindDescriptorByName(protoreflect.FullName(name))
	if err != nil {
		panic(fmt.Sprintf("asjson: the program has no descriptor of %s: %v", name, err))
	}
	return d.(D)
}

// Method is a method as JSON needs it: by the descriptors of its request and its answer.
type Method struct {
	In, Out protoreflect.MessageDescriptor
}

// MethodOf finds a method of a service of this program.
func MethodOf(service, method string) *Method {
	m := find[protoreflect.ServiceDescriptor](service).Methods().ByName(protoreflect.Name(method))
	return &Method{m.Input(), m.Output()}
}

// DescriptorOf returns the descriptor of a generated message, be it gogoproto's or a standard one.
func DescriptorOf(message any) (protoreflect.MessageDescriptor, error) {
	switch m := message.(type) {
	case proto.Message:
		return m.ProtoReflect().Descriptor(), nil
	case gogoproto.Message:
		if d, err := types().FindMessageByName(protoreflect.FullName(gogoproto.MessageName(m))); err == nil {
			return d.Descriptor(), nil
		}
	}
	return nil, fmt.Errorf("asjson: %T is not a registered protobuf message", message)
}

// FromJSON encodes a request that was sent as JSON. An unknown field is an error.
func (m *Method) FromJSON(text []byte) ([]byte, error) {
	in := dynamicpb.NewMessage(m.In)
	if err := (protojson.UnmarshalOptions{Resolver: types()}).Unmarshal(text, in); err != nil {
		return nil, fmt.Errorf("the request is not a valid %s: %.300s", m.In.Name(), strings.ReplaceAll(err.Error(), "\u00a0", " "))
	}
	return proto.Marshal(in)
}

// Answer is an encoded answer as JSON, and the height at which it was true; 0: it names none.
func (m *Method) Answer(data []byte) (b []byte, height uint64, err error) {
	b, out, err := text(m.Out, data)
	if err != nil {
		return nil, 0, err
	}
	if f := m.Out.Fields().ByName("height"); f != nil && f.Kind() == protoreflect.Uint64Kind {
		height = out.Get(f).Uint()
	} else if f := m.Out.Fields().ByName("page"); f != nil {
		page := out.Get(f).Message()
		height = page.Get(f.Message().Fields().ByName("height")).Uint()
	}
	return b, height, nil
}

// Message is an encoded message of this name as JSON.
func Message(name string, data []byte) ([]byte, error) {
	b, _, err := text(find[protoreflect.MessageDescriptor](name), data)
	return b, err
}

func text(d protoreflect.MessageDescriptor, data []byte) ([]byte, protoreflect.Message, error) {
	m := dynamicpb.NewMessage(d)
	if err := (proto.UnmarshalOptions{Resolver: types()}).Unmarshal(data, m); err != nil {
		return nil, nil, fmt.Errorf("asjson: read a %s: %w", d.Name(), err)
	}
	b, err := protojson.MarshalOptions{Resolver: types(), EmitDefaultValues: true}.Marshal(m)
	return b, m, err
}

// FromURL reads a request from a path and its query. An unknown name is an error: it would otherwise
// pass for a filter.
func (m *Method) FromURL(r *http.Request) ([]byte, error) {
	d, in := m.In, dynamicpb.NewMessage(m.In)
	set := func(name, text string) error {
		f := d.Fields().ByName(protoreflect.Name(name))
		if f == nil {
			var all []string
			for i := range d.Fields().Len() {
				all = append(all, string(d.Fields().Get(i).Name()))
			}
			return fmt.Errorf("%.100s: there is no such parameter; there are %s", name, strings.Join(all, ", "))
		}
		if f.IsList() || f.Message() != nil {
			return fmt.Errorf("%s cannot be given in a URL: send the request as JSON to the method's POST route", name)
		}
		v, ok := valueOf(f, text)
		if !ok {
			return fmt.Errorf("%s %.100q is not a valid %s", name, text, f.Kind())
		}
		in.Set(f, v)
		return nil
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, fmt.Errorf("the query is malformed: %w", err)
	}
	for _, part := range pathFields.FindAllStringSubmatch(r.Pattern, -1) {
		query.Add(part[1], r.PathValue(part[1]))
	}
	for name, values := range query {
		if len(values) > 1 {
			return nil, fmt.Errorf("%s is given %d times", name, len(values))
		}
		if err := set(name, values[0]); err != nil {
			return nil, err
		}
	}
	return proto.Marshal(in)
}

var pathFields, aDay = regexp.MustCompile(`\{(\w+)\}`), regexp.MustCompile(`^\d{4}-\d{2}-\d{2}$`)

// valueOf reads a value as people write it: days with hyphens, ids in hexadecimal, words in small letters.
func valueOf(f protoreflect.FieldDescriptor, text string) (v protoreflect.Value, ok bool) {
	switch f.Kind() {
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(text), true
	case protoreflect.BoolKind:
		b, err := strconv.ParseBool(text)
		return protoreflect.ValueOfBool(b), err == nil
	case protoreflect.BytesKind:
		b, err := hex.DecodeString(text)
		if err != nil {
			b, err = base64.StdEncoding.DecodeString(text)
		}
		return protoreflect.ValueOfBytes(b), err == nil
	case protoreflect.EnumKind:
		for i := range f.Enum().Values().Len() {
			e := f.Enum().Values().Get(i)
			if strings.HasSuffix("_"+string(e.Name()), "_"+strings.ToUpper(strings.ReplaceAll(text, "-", "_"))) {
				return protoreflect.ValueOfEnum(e.Number()), true
			}
		}
		return v, false
	case protoreflect.Int32Kind:
		if aDay.MatchString(text) {
			text = strings.ReplaceAll(text, "-", "")
		}
		n, err := strconv.ParseInt(text, 10, 32)
		return protoreflect.ValueOfInt32(int32(n)), err == nil
	case protoreflect.Int64Kind:
		n, err := strconv.ParseInt(text, 10, 64)
		return protoreflect.ValueOfInt64(n), err == nil
	case protoreflect.Uint32Kind:
		n, err := strconv.ParseUint(text, 10, 32)
		return protoreflect.ValueOfUint32(uint32(n)), err == nil
	case protoreflect.Uint64Kind:
		n, err := strconv.ParseUint(text, 10, 64)
		return protoreflect.ValueOfUint64(n), err == nil
	}
	return v, false
}
