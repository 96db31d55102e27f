package schematest

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/tx"

	gogoproto "github.com/cosmos/gogoproto/proto"
)

// variant selects the values with which a message is filled.
type variant string

const (
	ordinary variant = "ordinary values" // each field has another value, so that swapped fields are noticed
	highest  variant = "highest values"
	lowest   variant = "lowest values"
	empty    variant = "empty values"
)

var variants = []variant{ordinary, highest, lowest, empty}

// field is a field of a generated struct, with its properties in the schema.
type field struct {
	gogoproto.Properties
	value reflect.Value
}

func newField(f reflect.StructField, value reflect.Value) field {
	out := field{value: value}
	out.Parse(f.Tag.Get("protobuf"))
	return out
}

// fields returns the fields of a message. Of a oneof, it returns the member that is set.
func fields(m reflect.Value) (all []field) {
	for i := range m.NumField() {
		if value := m.Field(i); value.Kind() != reflect.Interface {
			all = append(all, newField(m.Type().Field(i), value))
		} else if !value.IsNil() {
			all = append(all, fields(value.Elem().Elem())...)
		}
	}
	return all
}

// oneofMembers returns the wrapper structs of a message's oneof.
func oneofMembers(kind reflect.Type) (all []reflect.Type) {
	if m, ok := reflect.New(kind).Interface().(interface{ XXX_OneofWrappers() []any }); ok {
		for _, wrapper := range m.XXX_OneofWrappers() {
			all = append(all, reflect.TypeOf(wrapper).Elem())
		}
	}
	return all
}

// instances returns a filled message, or one for each member of its oneof.
func instances(t *testing.T, kind reflect.Type, v variant) (all []reflect.Value) {
	for member := range max(1, len(oneofMembers(kind))) {
		m := reflect.New(kind).Elem()
		(&filler{t: t}).message(m, v, member)
		all = append(all, m)
	}
	return all
}

// filler sets every field of a message.
type filler struct {
	t     *testing.T
	count int            // of the values so far
	open  []reflect.Type // the messages that are being filled, from the outermost
}

func (f *filler) message(m reflect.Value, v variant, member int) {
	if key, ok := m.Addr().Interface().(*tx.PublicKey); ok { // the verifiers check a key wherever it occurs
		*key = f.key(v).Public()
		return
	}
	if slices.Contains(f.open, m.Type()) && len(oneofMembers(m.Type())) == 0 {
		v = empty // ends the recursion of a message that contains itself
	}
	f.open = append(f.open, m.Type())
	defer func() { f.open = f.open[:len(f.open)-1] }()
	for i := range m.NumField() {
		if value := m.Field(i); value.Kind() == reflect.Interface {
			wrapper := reflect.New(oneofMembers(m.Type())[member])
			wrapper.Elem().Field(0).Set(reflect.New(wrapper.Elem().Field(0).Type().Elem()))
			f.message(wrapper.Elem().Field(0).Elem(), v, 0)
			value.Set(wrapper)
		} else {
			f.field(newField(m.Type().Field(i), value), v)
		}
	}
}

// field gives a repeated field one item of each variant, or every value of its enumeration.
func (f *filler) field(to field, v variant) {
	switch {
	case !to.Repeated:
		f.item(to.value, to.Enum, v)
	case v == empty:
	case to.Enum != "":
		for _, n := range enumValues(to.Enum) {
			to.value.Set(reflect.Append(to.value, reflect.ValueOf(n).Convert(to.value.Type().Elem())))
		}
	default:
		to.value.Set(reflect.MakeSlice(to.value.Type(), len(variants), len(variants)))
		for i, v := range variants {
			f.item(to.value.Index(i), "", v)
		}
	}
}

func (f *filler) item(to reflect.Value, enum string, v variant) {
	f.count++
	switch {
	case to.Kind() == reflect.Struct:
		f.message(to, v, 0)
	case v == empty:
	case to.Kind() == reflect.Pointer:
		to.Set(reflect.New(to.Type().Elem()))
		f.item(to.Elem(), enum, v)
	case enum != "":
		all := enumValues(enum)
		to.SetInt(int64(pick(v, all[min(1, len(all)-1)], all[len(all)-1], all[0])))
	case to.CanInt():
		most := int64(math.MaxInt64) >> (64 - to.Type().Bits())
		to.SetInt(pick(v, int64(1000+f.count), most, -most-1))
	case to.CanUint():
		to.SetUint(pick(v, uint64(1000+f.count), math.MaxUint64>>(64-to.Type().Bits()), 1))
	case to.Kind() == reflect.Bool:
		to.SetBool(true)
	case to.Kind() == reflect.String:
		to.SetString(pick(v, fmt.Sprintf("碳 <b>%d</b>", f.count), strings.Repeat("𠮷", 64), "x"))
	case to.Kind() == reflect.Slice && to.Type().Elem().Kind() == reflect.Uint8:
		to.SetBytes(pick(v, bytes.Repeat([]byte{byte(f.count)}, 32), bytes.Repeat([]byte{0xff}, 64), []byte{0}))
	default:
		f.t.Fatalf("docs/format.md allows no field of type %s: extend it, both verifiers and this package", to.Type())
	}
}

func pick[T any](v variant, ordinaryValue, highestValue, lowestValue T) T {
	return map[variant]T{ordinary: ordinaryValue, highest: highestValue, lowest: lowestValue}[v]
}

func enumValues(name string) []int32 {
	return slices.Sorted(maps.Values(gogoproto.EnumValueMap(name)))
}

// key returns a new key: of the scheme SM2 in one variant, and Ed25519 in the others.
func (f *filler) key(v variant) tx.PrivateKey {
	f.count++
	scheme := tx.Ed25519
	if v == highest {
		scheme = tx.SM2
	}
	key, err := tx.NewPrivateKey(scheme, fmt.Appendf(nil, "%032d", f.count))
	if err != nil {
		f.t.Fatal(err)
	}
	return key
}

// values returns a message in the form of Result.Value.
func values(m reflect.Value) map[string]any {
	out := map[string]any{}
	for _, wrapper := range oneofMembers(m.Type()) {
		out[newField(wrapper.Field(0), reflect.Value{}).OrigName] = nil
	}
	for _, f := range fields(m) {
		out[f.OrigName] = value(f.value)
	}
	return out
}

func value(v reflect.Value) any {
	switch {
	case v.Kind() == reflect.Pointer && v.IsNil():
		return nil
	case v.Kind() == reflect.Pointer:
		return value(v.Elem())
	case v.Kind() == reflect.Struct:
		return values(v)
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.Kind() == reflect.Bool:
		return map[bool]string{false: "0", true: "1"}[v.Bool()]
	case v.Kind() == reflect.String:
		return v.String()
	case v.Type().Elem().Kind() == reflect.Uint8:
		return hex.EncodeToString(v.Bytes())
	}
	list := []any{}
	for i := range v.Len() {
		list = append(list, value(v.Index(i)))
	}
	return list
}

// walk calls visit for every value in a message, at any depth, and for each item of a repeated field.
func walk(m reflect.Value, path string, visit func(path string, f field)) {
	for _, f := range fields(m) {
		items := []reflect.Value{f.value}
		if f.Repeated {
			items = nil
			for i := range f.value.Len() {
				items = append(items, f.value.Index(i))
			}
		}
		for _, item := range items {
			path, item := path+"."+f.OrigName, reflect.Indirect(item)
			if item.IsValid() {
				visit(path, field{f.Properties, item})
			}
			if item.Kind() == reflect.Struct {
				walk(item, path, visit)
			}
		}
	}
}
