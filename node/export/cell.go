package export

import (
	"reflect"
	"slices"
	"strconv"

	"carbonledger/tx"
)

// ordinal numbers things: nobody adds it up, and it has no separators.
type ordinal int64

// cell is a value of a row. Texts and decimals are in text, all other kinds in number.
type cell struct {
	kind   cellKind
	text   string
	number int64
}

type cellKind int

const (
	emptyCell cellKind = iota
	textCell
	boolCell
	decimalCell
	countCell
	ordinalCell
	fenCell
	dayCell
	instantCell
)

// cellKinds has the types of columns. A pointer to one is an optional column. An int32 is a date: see dateOf.
var cellKinds = map[reflect.Type]cellKind{
	reflect.TypeFor[string]():     textCell,
	reflect.TypeFor[bool]():       boolCell,
	reflect.TypeFor[float64]():    decimalCell,
	reflect.TypeFor[int64]():      countCell,
	reflect.TypeFor[tx.Tonnes]():  countCell,
	reflect.TypeFor[ordinal]():    ordinalCell,
	reflect.TypeFor[tx.Fen]():     fenCell,
	reflect.TypeFor[int32]():      dayCell,
	reflect.TypeFor[tx.Instant](): instantCell,
}

// String is the cell as CSV shows it.
func (c cell) String() string {
	switch c.kind {
	case textCell:
		return Plain(c.text)
	case boolCell:
		return strconv.FormatBool(c.number != 0)
	case countCell, ordinalCell:
		return strconv.FormatInt(c.number, 10)
	case fenCell: // in yuan
		return tx.Fen(c.number).String()
	case dayCell:
		return tx.Day(c.number).String()
	case instantCell:
		return tx.Instant(c.number).String()
	default:
		return c.text
	}
}

// cellReader reads rows of one type.
type cellReader[R row] struct {
	// paths and kinds are those of the columns' fields.
	paths [][]int
	kinds []cellKind
	cells []cell
}

func newCellReader[R row]() *cellReader[R] {
	r := new(cellReader[R])
	r.addColumns(reflect.TypeFor[R](), nil)
	return r
}

func (r *cellReader[R]) addColumns(of reflect.Type, above []int) {
	for field := range of.Fields() {
		t, path := field.Type, slices.Concat(above, field.Index)
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		switch {
		case field.Type.Kind() == reflect.Struct: // embedded
			r.addColumns(t, path)
		case !field.IsExported():
		case cellKinds[t] == emptyCell:
			panic("export: no kind of cell for " + t.String())
		default:
			r.paths, r.kinds = append(r.paths, path), append(r.kinds, cellKinds[t])
		}
	}
}

// of returns a row's cells in the order of its columns. The next call overwrites them.
func (r *cellReader[R]) of(row *R) []cell {
	fields := reflect.ValueOf(row).Elem()
	r.cells = r.cells[:0]
	for i, path := range r.paths {
		r.cells = append(r.cells, cellOf(r.kinds[i], reflect.Indirect(fields.FieldByIndex(path))))
	}
	return r.cells
}

func cellOf(kind cellKind, v reflect.Value) cell {
	c := cell{kind: kind}
	switch {
	case !v.IsValid(): // a nil pointer
		c.kind = emptyCell
	case kind == textCell:
		c.text = v.String()
	case kind == decimalCell:
		c.text = strconv.FormatFloat(v.Float(), 'f', -1, 64)
	case kind == dayCell:
		c.number = int64(dayOf(int32(v.Int())))
	case kind != boolCell:
		c.number = v.Int()
	case v.Bool():
		c.number = 1
	}
	return c
}

// hour in milliseconds.
const hour = 3_600_000

// dateOf is a day as Parquet counts it, from 1970-01-01 on and without a time zone;
// nil for none.
func dateOf(d tx.Day) *int32 {
	if d == 0 {
		return nil
	}
	days := int32((d.Start() + 8*hour) / (24 * hour))
	return &days
}

// dayOf is the reverse of dateOf.
func dayOf(date int32) tx.Day {
	return (tx.Instant(date) * 24 * 3_600_000).Day()
}
