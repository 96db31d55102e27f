// Package emissionname translates between the ledger's names for emission data, such as fuels.bituminous.amount, and
// the labels of spreadsheets and screens. A name without a translation stays as it is.
package emissionname

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// Word returns the Chinese for a value such as bituminous.
func Word(word string) string { return cmp.Or(words[word], word) }

// Words is Word for a list.
func Words(all []string) (names []string) {
	for _, word := range all {
		names = append(names, Word(word))
	}
	return names
}

// FindWord returns the allowed word that a text names in either language, or "". 实测值 is 实测, and 入炉煤 is 入炉.
func FindWord(allowed []string, text string) string {
	key := parse.Key(text)
	for _, word := range allowed {
		name := parse.Key(Word(word))
		if slices.Contains([]string{parse.Key(word), name, name + "值", name + "煤", strings.TrimSuffix(name, "值")}, key) {
			return word
		}
	}
	return ""
}

// Value returns the Chinese for a filed value. Free text stays as it is.
func Value(field *tx.EditionField, value string) string {
	if field.Type == tx.TruthField || len(field.Words) > 0 {
		return Word(value)
	}
	return value
}

// ID returns a field's name in a path.
func ID(field *tx.EditionField) string { return strings.TrimSuffix(field.Id, "_") }

// Field returns the label of a field. It is the field's ID if the form has no label that identifies it.
func Field(form *tx.EditionForm, field *tx.EditionField) string {
	if FindField(form, field.Chinese) != field {
		return ID(field)
	}
	return field.Chinese
}

// FindField returns the field that a text names by its ID or its label, or nil. It prefers those that a firm files.
func FindField(form *tx.EditionForm, text string) *tx.EditionField {
	key := parse.Key(text)
	for _, filed := range []bool{true, false} {
		for _, omitted := range []string{"", "燃料", "收到基"} {
			for i := range form.Fields {
				f := &form.Fields[i]
				if key != "" && f.Type != tx.ListField && filed == (f.Origin >= tx.OriginStated) &&
					(ID(f) == key || parse.Key(f.Chinese) == omitted+key) {
					return f
				}
			}
		}
	}
	for i := range form.Fields {
		if f := &form.Fields[i]; f.Type != tx.ListField && f.Origin >= tx.OriginStated && parse.Key(English(f)) == key {
			return f
		}
	}
	return nil
}

// Parameter returns the label of a parameter of the plan, such as 发电/燃料/燃料消耗量 for power.fuel.amount.
func Parameter(p *tx.EditionField) string {
	parts := strings.Split(p.Id, ".")
	switch {
	case len(parts) != 3 || p.Chinese == "":
		return p.Id
	case parts[1] == "month":
		return Word(parts[0]) + "/" + p.Chinese
	}
	return Word(parts[0]) + "/" + cmp.Or(lists[parts[1]], parts[1]) + "/" + p.Chinese
}

// ItemOf returns the item of a value's path, or "" for a value of the month itself.
func ItemOf(path string) string { return path[:max(0, strings.LastIndexByte(path, '.'))] }

// Item returns the label of an item, such as 炼铁/焦炭 for processes.ironmaking.fuels.coke.
func Item(item string) string { return strings.Join(Words(keysOf(item)), "/") }

func keysOf(item string) (keys []string) {
	for i, part := range strings.Split(item, ".") {
		if i%2 == 1 {
			keys = append(keys, strings.Split(part, "/")...)
		}
	}
	return keys
}

// Items lists the items that a form can have, as far as their keys have lists of words.
func Items(e *edition.Edition, form *tx.EditionForm) (all []string) {
	for _, list := range form.Fields {
		if list.Type != tx.ListField || list.Origin != tx.OriginStated {
			continue
		}
		inner, items, separator := e.Form(list.Items), []string{list.Id}, "."
		for _, key := range inner.Key {
			if !slices.Contains(form.Key, key) {
				items, separator = combine(items, separator, FindField(inner, key).GetWords()), "/"
			}
		}
		all = slices.Concat(all, items, combine(items, ".", Items(e, inner)))
	}
	return all
}

func combine(heads []string, separator string, tails []string) (all []string) {
	const most = 10_000 // an edition could nest its lists deeply
	for _, head := range heads {
		for _, tail := range tails[:min(len(tails), most-len(all))] {
			all = append(all, head+separator+tail)
		}
	}
	return all
}

// UnitOf returns the unit of a field of an item. Of "t or 10^4 Nm3" it chooses the fuel's own, if it knows the fuel.
func UnitOf(field *tx.EditionField, item string) string {
	mass, volume, either := strings.Cut(field.Unit, " or ")
	switch fuel := item[strings.LastIndexByte(item, '.')+1:]; {
	case !either || !strings.HasSuffix(volume, "Nm3") || words[fuel] == "":
		return field.Unit
	case slices.Contains(byVolume, fuel):
		return volume
	}
	return mass
}

// Unit returns the Chinese for a unit.
func Unit(unit string) string {
	terms := strings.Split(unit, "/")
	for i, term := range terms {
		if terms[i] = units[term]; terms[i] == "" {
			return unit
		}
	}
	return strings.Join(terms, "/")
}
