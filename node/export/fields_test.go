package export

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"
)

// fill sets every field, and returns the number of scalar values.
func fill(v reflect.Value) (values int) {
	switch v.Interface().(type) {
	case []byte:
		v.SetBytes([]byte{0xff})
		return 1
	case tx.PublicKey:
		v.Set(reflect.ValueOf(driver.Key("a").Public()))
		return 1
	case tx.Operation:
		v.Set(reflect.ValueOf(driver.Operation(&tx.CloseYear{Year: 2024})))
		return 2
	}
	switch {
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			values += fill(field)
		}
		return values
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return fill(v.Elem())
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		return fill(v.Index(0))
	case v.Kind() == reflect.String:
		v.SetString("text")
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	default:
		v.SetBool(true)
	}
	return 1
}

func countValues(v any) (n int) {
	switch v := v.(type) {
	case map[string]any:
		for _, item := range v {
			n += countValues(item)
		}
	case []any:
		for _, item := range v {
			n += countValues(item)
		}
	default:
		return 1
	}
	return n
}

func TestEveryFieldOfEveryOperationIsShown(t *testing.T) {
	for _, rule := range state.Rules() {
		o, message := tx.NewOperation(rule.Operation)
		want := fill(message)
		row, err := operationRow(&tx.Receipt{}, tx.Done{Operation: &o}, "")
		if err != nil {
			t.Fatal(err)
		}
		var fields any
		err = json.Unmarshal([]byte(row.Fields), &fields)
		if err != nil || countValues(fields) != want {
			t.Errorf("%s has %d values, but shows %s: %v", rule.Operation, want, row.Fields, err)
		}
	}
}

func TestOpeningPageIsDecoded(t *testing.T) {
	page, err := (&tx.OpeningPage{Money: []tx.OpeningMoney{{Party: "e0", Amount: 150}}}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	text, err := fieldsJSON(reflect.ValueOf(tx.BringForwardPage{Page: page}))
	if err != nil || !strings.Contains(text, `"money":[{"amount_yuan":"1.50","party":"e0"}]`) {
		t.Errorf("%s, %v", text, err)
	}
}
