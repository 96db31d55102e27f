package export

import (
	"reflect"
	"strconv"

	"carbonledger/tx"
)

// ordinal numbers things: nobody adds it up, and it has no separators.
type ordinal int64

// cellsOf returns a row's values in the order of its columns. A nil pointer is an empty cell, and an *int32 is a date.
func cellsOf(r row) []any {
	return appendCells(nil, reflect.ValueOf(r))
}

func appendCells(cells []any, r reflect.Value) []any {
	for i := range r.NumField() {
		field := r.Field(i)
		switch {
		case field.Kind() == reflect.Struct: // embedded
			cells = appendCells(cells, field)
		case !field.CanInterface():
		case field.Kind() == reflect.Pointer && field.IsNil():
			cells = append(cells, nil)
		case field.Type() == reflect.TypeFor[*int32]():
			cells = append(cells, dayOf(int32(field.Elem().Int())))
		default:
			cells = append(cells, reflect.Indirect(field).Interface())
		}
	}
	return cells
}

// texts are cells as CSV shows them. A cell is nil, a string, a bool, a number, or an
// ordinal, tx.Tonnes, tx.Fen, tx.Day or tx.Instant: whoever writes it knows its form by
// its type.
func texts(cells []any) []string {
	all := make([]string, len(cells))
	for i, v := range cells {
		switch v := v.(type) {
		case nil:
		case string:
			all[i] = Plain(v)
		case bool:
			all[i] = strconv.FormatBool(v)
		case int64:
			all[i] = strconv.FormatInt(v, 10)
		case float64:
			all[i] = strconv.FormatFloat(v, 'f', -1, 64)
		case ordinal:
			all[i] = strconv.FormatInt(int64(v), 10)
		case tx.Tonnes:
			all[i] = v.String()
		case tx.Fen: // in yuan
			all[i] = v.String()
		case tx.Day:
			if v != 0 {
				all[i] = v.String()
			}
		case tx.Instant:
			all[i] = v.String()
		default:
			panic("export: a cell of an unknown type")
		}
	}
	return all
}

// dateOf is a day as Parquet counts it, from 1970-01-01 on and without a time zone;
// nil for none.
func dateOf(d tx.Day) *int32 {
	if d == 0 {
		return nil
	}
	const hour = 3_600_000
	days := int32((d.Start() + 8*hour) / (24 * hour))
	return &days
}

// dayOf is the reverse of dateOf.
func dayOf(date int32) tx.Day {
	return (tx.Instant(date) * 24 * 3_600_000).Day()
}
