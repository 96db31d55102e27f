package export

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"carbonledger/tx"
)

// fieldsJSON shows all fields of a message under their names in the schema. Amounts have their unit in the name, and
// yuan are strings, because readers of JSON round long numbers. Empty texts, lists and dates are left out.
func fieldsJSON(message reflect.Value) (string, error) {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(jsonObject(message))
	return strings.TrimSuffix(text.String(), "\n"), err
}

func jsonObject(message reflect.Value) map[string]any {
	object := map[string]any{}
	for field, value := range message.Fields() {
		_, name, _ := strings.Cut(field.Tag.Get("protobuf"), ",name=")
		name, _, _ = strings.Cut(name, ",")
		if field.Type == reflect.TypeFor[tx.Fen]() {
			name += "_yuan"
		} else if field.Type == reflect.TypeFor[tx.Tonnes]() && !strings.Contains(name, "tonnes") {
			name += "_tonnes"
		}
		v := jsonValue(value)
		if v != nil {
			object[name] = v
		}
	}
	// Show the messages that are stored as bytes. Bytes that are no valid message stay hexadecimal.
	switch m := message.Interface().(type) {
	case tx.SignedOrder:
		body, ok := m.Read()
		if ok {
			object["body"] = jsonObject(reflect.ValueOf(body))
		}
	case tx.BringForwardPage:
		page, ok := tx.DecodeOpeningPage(m.Page)
		if ok {
			object["page"] = jsonObject(reflect.ValueOf(*page))
		}
	}
	return object
}

// jsonValue returns nil for a value that is left out.
func jsonValue(v reflect.Value) any {
	switch v.Interface().(type) {
	case string, tx.Day, tx.Instant:
		if v.IsZero() {
			return nil
		}
	}
	if v.Kind() == reflect.Slice && v.Len() == 0 || v.Kind() == reflect.Pointer && v.IsNil() {
		return nil
	}
	v = reflect.Indirect(v)
	switch value := v.Interface().(type) {
	case tx.Tonnes, tx.Year:
		return v.Int()
	case []byte:
		return hex.EncodeToString(value)
	case tx.Operation:
		return map[string]any{"operation": value.Name(), "fields": jsonObject(messageOf(&value))}
	case fmt.Stringer: // money, dates, keys and enumerations
		return value.String()
	}
	switch v.Kind() {
	case reflect.Struct:
		return jsonObject(v)
	case reflect.Slice:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = jsonValue(v.Index(i))
		}
		return items
	}
	return v.Interface()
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
