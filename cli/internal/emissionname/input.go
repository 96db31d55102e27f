package emissionname

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// Follow follows a path such as fuels.coke.bought through fields of at least an origin. It returns the last one with its
// form, or nil.
func Follow(e *edition.Edition, form *tx.EditionForm, path string, least tx.FieldOrigin) (*tx.EditionForm, *tx.EditionField) {
	name, rest, nested := strings.Cut(path, ".")
	i := slices.IndexFunc(form.GetFields(), func(f tx.EditionField) bool { return ID(&f) == name })
	if i < 0 || form.Fields[i].Origin < least || nested != (form.Fields[i].Type == tx.ListField) {
		return nil, nil
	}
	if !nested {
		return form, &form.Fields[i]
	}
	_, rest, _ = strings.Cut(rest, ".")
	return Follow(e, e.Form(form.Fields[i].Items), rest, least)
}

// Input is a value's path with its field, which is nil if the edition has none.
type Input struct {
	Path  string
	Field *tx.EditionField
}

// At finds a filed or computed value of a form.
func At(e *edition.Edition, form *tx.EditionForm, path string) Input {
	_, field := Follow(e, form, path, tx.OriginComputed)
	return Input{path, field}
}

// Label names the input with its item, in a form that tables accept.
func (in Input) Label() bilingual.Text {
	if in.Field == nil {
		return bilingual.Plain(in.Path)
	}
	item := ItemOf(in.Path)
	return bilingual.Pair(Item(item)+cmp.Or(in.Field.Chinese, ID(in.Field)),
		strings.TrimPrefix(EnglishItem(item)+": "+English(in.Field), ": "))
}

// Show writes a value of the input with its unit, in a form that tables accept.
func (in Input) Show(value string) bilingual.Text {
	if in.Field == nil {
		return bilingual.Plain(value)
	} else if in.Field.Type == tx.TextField && in.Field.Origin < tx.OriginStated { // a word, although the field lists none
		return bilingual.Pair(Word(value), value)
	} else if in.Field.Type != tx.NumberField {
		return bilingual.Pair(Value(in.Field, value), value)
	}
	switch unit, number := UnitOf(in.Field, ItemOf(in.Path)), Grouped(value); {
	case unit == "" || unit == "1" || unit == "number":
		return bilingual.Plain(number)
	case strings.HasPrefix(unit, "10^"):
		return bilingual.Pair(number+strings.Replace(Unit(unit), "10^", "×10^", 1), number+"\u00a0×"+unit)
	default:
		return bilingual.Pair(number+Unit(unit), number+"\u00a0"+unit)
	}
}

// Grouped separates the thousands of a decimal number.
func Grouped(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	if n, err := strconv.ParseInt(whole, 10, 64); err == nil && n != 0 {
		return tx.Grouped(n) + number[len(whole):]
	}
	return number
}
