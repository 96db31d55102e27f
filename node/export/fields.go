package export

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"carbonledger/tx"
)

// fieldsJSON shows all fields of a message under their names in the schema. Amounts have their unit in the name, and
// yuan are strings, because readers of JSON round long numbers. Empty texts, lists and dates are left out.
func fieldsJSON(message reflect.Value) (string, error) {
	w := jsonWriter{b: make([]byte, 0, 512)}
	w.object(message)
	return string(w.b), w.err
}

// jsonField is a member of a message's object.
type jsonField struct {
	name  string
	index int
}

// jsonFields caches the members of each type of message, in order of name.
var jsonFields sync.Map

func jsonFieldsOf(message reflect.Type) []jsonField {
	if known, ok := jsonFields.Load(message); ok {
		return known.([]jsonField)
	}
	var all []jsonField
	for field := range message.Fields() {
		_, name, _ := strings.Cut(field.Tag.Get("protobuf"), ",name=")
		name, _, _ = strings.Cut(name, ",")
		if field.Type == reflect.TypeFor[tx.Fen]() {
			name += "_yuan"
		} else if field.Type == reflect.TypeFor[tx.Tonnes]() && !strings.Contains(name, "tonnes") {
			name += "_tonnes"
		}
		all = append(all, jsonField{name, field.Index[0]})
	}
	slices.SortFunc(all, func(a, b jsonField) int { return strings.Compare(a.name, b.name) })
	jsonFields.Store(message, all)
	return all
}

// jsonWriter encodes messages without building maps of them.
type jsonWriter struct {
	b   []byte
	err error
}

func (w *jsonWriter) object(message reflect.Value) {
	w.b = append(w.b, '{')
	empty := len(w.b)
	for _, field := range jsonFieldsOf(message.Type()) {
		v := decodedField(message, field)
		if leftOut(v) {
			continue
		}
		if len(w.b) > empty {
			w.b = append(w.b, ',')
		}
		w.text(field.name)
		w.b = append(w.b, ':')
		w.value(v)
	}
	w.b = append(w.b, '}')
}

// decodedField returns a field, or the message that is stored in it as bytes. Bytes that are no valid message stay bytes.
func decodedField(message reflect.Value, field jsonField) reflect.Value {
	v := message.Field(field.index)
	switch {
	case field.name == "body" && message.Type() == reflect.TypeFor[tx.SignedOrder]():
		order := message.Interface().(tx.SignedOrder)
		if body, ok := order.Read(); ok {
			return reflect.ValueOf(body)
		}
	case field.name == "page" && message.Type() == reflect.TypeFor[tx.BringForwardPage]():
		if page, ok := tx.DecodeOpeningPage(v.Bytes()); ok {
			return reflect.ValueOf(page)
		}
	}
	return v
}

func leftOut(v reflect.Value) bool {
	switch v.Type() {
	case reflect.TypeFor[string](), reflect.TypeFor[tx.Day](), reflect.TypeFor[tx.Instant]():
		return v.IsZero()
	}
	return v.Kind() == reflect.Slice && v.Len() == 0 || v.Kind() == reflect.Pointer && v.IsNil()
}

func (w *jsonWriter) value(v reflect.Value) {
	if leftOut(v) { // an item of a list
		w.b = append(w.b, "null"...)
		return
	}
	v = reflect.Indirect(v)
	switch t := v.Type(); {
	case t == reflect.TypeFor[string]():
		w.text(v.String())
	case t == reflect.TypeFor[tx.Tonnes](), t == reflect.TypeFor[tx.Year]():
		w.b = strconv.AppendInt(w.b, v.Int(), 10)
	case t == reflect.TypeFor[[]byte]():
		w.b = append(hex.AppendEncode(append(w.b, '"'), v.Bytes()), '"')
	case t == reflect.TypeFor[tx.Operation]():
		o := v.Interface().(tx.Operation)
		w.b = append(w.b, `{"fields":`...)
		w.object(messageOf(&o))
		w.b = append(w.b, `,"operation":"`+o.Name()+`"}`...)
	case t.Implements(reflect.TypeFor[fmt.Stringer]()): // money, dates, keys and enumerations
		w.text(v.Interface().(fmt.Stringer).String())
	case v.Kind() == reflect.Struct:
		w.object(v)
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			w.b = append(w.b, "[,"[min(i, 1)])
			w.value(v.Index(i))
		}
		w.b = append(w.b, ']')
	default:
		w.encode(v.Interface())
	}
}

func (w *jsonWriter) text(s string) {
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }) {
		w.encode(s)
		return
	}
	w.b = append(append(append(w.b, '"'), s...), '"')
}

func (w *jsonWriter) encode(value any) {
	b := bytes.NewBuffer(w.b)
	encoder := json.NewEncoder(b)
	encoder.SetEscapeHTML(false)
	w.err = cmp.Or(w.err, encoder.Encode(value))
	w.b = bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

// messageOf returns the struct of an operation's message, such as a tx.Deposit.
func messageOf(o *tx.Operation) reflect.Value {
	return reflect.ValueOf(o.Operation).Elem().Field(0).Elem()
}

// firstField returns the first of the named fields that has the type T and is set. If none is set, it returns zero,
// and if the message has no such field, nil. A dot in a name leads into a nested message.
func firstField[T comparable](message reflect.Value, names ...string) (found *T) {
	for _, name := range names {
		field := message
		for part := range strings.SplitSeq(name, ".") {
			if field.Kind() != reflect.Struct {
				field = reflect.Value{}
				break
			}
			field = field.FieldByName(part)
		}
		if field.IsValid() && field.Type() == reflect.TypeFor[T]() {
			found = new(field.Interface().(T))
			if !field.IsZero() {
				break
			}
		}
	}
	return found
}

// firstText is firstField for a text, which is empty if there is none.
func firstText(message reflect.Value, names ...string) string {
	text := firstField[string](message, names...)
	if text != nil {
		return *text
	}
	return ""
}
