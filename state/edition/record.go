package edition

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"carbonledger/state/formula"
	"carbonledger/state/internal/fraction"
	"carbonledger/state/internal/slots"
	"carbonledger/tx"
)

// record is a filled form with the items of its lists.
type record struct {
	form *form
	// path is empty for the top, and else ends with a point: "fuels.bituminous.".
	path   string
	values *slots.Record
	// given are the names that were filed or that follow from the path.
	given []string
	items map[string][]*record
}

func (e *Edition) newRecord(id, path string) *record {
	return e.begin(cmp.Or(e.forms[id], absent).allocate(), path)
}

// absent stands for a form that a later edition has dropped. It takes no value, and gives no result.
var absent = func() *form {
	f := &form{EditionForm: new(tx.EditionForm)}
	f.index()
	return f
}()

func (f *form) allocate() *record { return &record{form: f, values: f.layout.NewRecord()} }

// begin makes r a new record of its form, reusing its memory.
func (e *Edition) begin(r *record, path string) *record {
	e.charge(recordWork, 1)
	r.path, r.given, r.items = path, r.given[:0], nil
	r.values.Clear()
	r.values.Set("year", e.year)
	r.values.Set("limit", e.limits)
	return r
}

// number returns the value of a name if it is a number.
func (r *record) number(name string) (*big.Rat, bool) {
	n, ok := exported(r.values.Get(name)).(*big.Rat)
	return n, ok
}

// exported converts a record's value to the types that formula.Value lists.
func exported(v formula.Value) formula.Value {
	switch v := v.(type) {
	case fraction.Small:
		return v.Rat()
	case *slots.Record:
		return exportedRecord(v)
	case []*slots.Record:
		items := make([]formula.Record, len(v))
		for i, item := range v {
			items[i] = exportedRecord(item)
		}
		return items
	}
	return v
}

func exportedRecord(r *slots.Record) formula.Record {
	values := formula.Record{}
	r.Each(func(name string, v formula.Value) { values[name] = exported(v) })
	return values
}

// where names the record in a message.
func (r *record) where() string { return strings.TrimSuffix(r.path, ".") }

// each visits the items in the order of computation, and then the record.
func (r *record) each(visit func(*record) *Refusal) *Refusal {
	for _, list := range r.form.lists {
		for _, item := range r.items[list.Id] {
			if no := item.each(visit); no != nil {
				return no
			}
		}
	}
	return visit(r)
}

// find returns the record or item with a path, or nil.
func (r *record) find(path string) *record {
	if r == nil || r.path == path {
		return r
	}
	list, _, _ := strings.Cut(strings.TrimPrefix(path, r.path), ".")
	for _, item := range r.items[list] {
		if strings.HasPrefix(path, item.path) {
			return item.find(path)
		}
	}
	return nil
}

// locate returns the item that a path such as fuels.bituminous.amount leads to, and the name in it. It adds the
// items that are not there yet.
func (e *Edition) locate(r *record, path string) (*record, string, error) {
	for {
		e.charge(valueWork, 1)
		name, rest, nested := strings.Cut(path, ".")
		if !nested {
			if name == "in" {
				name = "in_" // "in" is a keyword of formulas
			}
			return r, name, nil
		}
		label, rest, ok := strings.Cut(rest, ".")
		list := r.form.fields[name]
		if !ok || !slices.Contains(r.form.lists, list) {
			return nil, "", errors.New("the form has no such field")
		}
		e.charge(scanWork, len(r.items[name]))
		itemPath := r.path + path[:len(path)-len(rest)]
		item := r.find(itemPath)
		if item == nil {
			var err error
			if item, err = e.addItem(r, list, label, itemPath); err != nil {
				return nil, "", err
			}
		}
		r, path = item, rest
	}
}

// addItem adds an item. Its key comes from the parent where that has the same key field, and else from the label.
func (e *Edition) addItem(r *record, list *tx.EditionField, label, path string) (*record, error) {
	if len(r.items[list.Id]) == maxItems {
		return nil, fmt.Errorf("a list has at most %d items", maxItems)
	}
	item, parts := e.newRecord(list.Items, path), strings.Split(label, "/")
	for _, key := range item.form.Key {
		switch {
		case slices.Contains(r.form.Key, key):
			item.values.Set(key, r.values.Get(key))
		case len(parts) == 0 || parts[0] == "":
			return nil, fmt.Errorf("the item's name lacks its %s", key)
		default:
			v, err := parseValue(item.form.fields[key], parts[0])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", key, err)
			}
			item.values.Set(key, v)
			parts = parts[1:]
		}
		item.given = append(item.given, key)
	}
	if len(parts) > 0 {
		return nil, errors.New("the item's name has too many parts")
	}
	if r.items == nil {
		r.items = map[string][]*record{}
	}
	r.items[list.Id] = append(r.items[list.Id], item)
	return item, nil
}

// file sets a value that a firm files, and returns its item and field.
func (e *Edition) file(r *record, path, text string) (*record, *tx.EditionField, *Refusal) {
	item, name, err := e.locate(r, path)
	if err != nil {
		return nil, nil, refuse(tx.BadValue, "%s: %v", path, err)
	}
	field := item.form.fields[name]
	var v formula.Value
	switch {
	case field == nil || field.Type == tx.ListField:
		err = errors.New("the form has no such field")
	case field.Origin < tx.OriginStated:
		err = errors.New("the ledger computes this field")
	case item.values.Get(name) != nil:
		err = errors.New("given twice")
	default:
		e.evaluator().Parsing(text)
		e.charge(scanWork, len(field.Words))
		v, err = parseValue(field, text)
	}
	if err != nil {
		return nil, nil, refuse(tx.BadValue, "%s: %v", path, err)
	}
	item.values.Set(name, v)
	if len(item.given) == cap(item.given) {
		item.given = slices.Grow(item.given, 8)
	}
	item.given = append(item.given, name)
	return item, field, nil
}

func (e *Edition) fileAll(r *record, values []tx.FiledValue) *Refusal {
	for _, v := range values {
		if _, _, no := e.file(r, v.Field, v.Value); no != nil {
			return no
		}
	}
	return nil
}

// parseValue reads a filed text. An error does not repeat it.
func parseValue(field *tx.EditionField, text string) (formula.Value, error) {
	switch field.Type {
	case tx.NumberField:
		digits, decimals, _ := strings.Cut(text, ".")
		if n := fraction.Parse(text); n.Valid() && len(digits) <= 12 && len(decimals) <= int(field.Decimals) { // within every limit
			return n, nil
		}
		n, err := formula.ParseFiled(text)
		if err == nil && len(strings.TrimRight(decimals, "0")) > int(field.Decimals) {
			err = fmt.Errorf("more than %d decimals", field.Decimals)
		}
		return n, err
	case tx.TruthField:
		if text != "yes" && text != "no" {
			return nil, errors.New("use yes or no")
		}
		return text == "yes", nil
	case tx.DayField:
		if day, err := tx.ParseDay(text); err != nil || day < 1000_01_01 {
			return nil, errors.New("use a day such as 2026-03-12")
		}
	default:
		if text == "" {
			return nil, errors.New("the text is empty")
		}
		if len(field.Words) > 0 && !slices.Contains(field.Words, text) {
			return nil, errors.New("use one of " + strings.Join(field.Words, ", "))
		}
	}
	return text, nil
}

// restore sets a value that the ledger stored. It leaves out what this edition's forms cannot hold.
func (e *Edition) restore(r *record, path, text string) {
	item, name, err := e.locate(r, path)
	if err != nil || slices.Contains(sharedNames, name) {
		return
	}
	field := item.form.fields[name]
	if field != nil && (field.Type == tx.TextField || field.Type == tx.DayField) {
		item.values.Set(name, text)
	} else if n := fraction.Parse(text); n.Valid() {
		e.evaluator().Parsing(text)
		item.values.Set(name, n)
	} else if n, ok := e.parseNumber(text); ok {
		item.values.Set(name, n)
	} else if text == "yes" || text == "no" {
		item.values.Set(name, text == "yes")
	} else {
		item.values.Set(name, text)
	}
}

func (e *Edition) restoreAll(id string, lists ...[]tx.FiledValue) *record {
	r := e.newRecord(id, "")
	for _, values := range lists {
		for _, v := range values {
			e.restore(r, v.Field, v.Value)
		}
	}
	return r
}

// flatten returns the values that were computed or supplied, and with given also those that were filed.
func (e *Edition) flatten(r *record, given bool) (all []tx.FiledValue) {
	r.each(func(item *record) *Refusal {
		count := item.values.Len()
		e.charge(flattenWork, count)
		item.values.Each(func(name string, v formula.Value) {
			if name == "year" || !given && slices.Contains(item.given, name) {
				return
			}
			if text := e.evaluator().Format(v); text != "" {
				if all == nil {
					all = make([]tx.FiledValue, 0, count)
				}
				all = append(all, tx.FiledValue{Field: item.path + name, Value: text})
			}
		})
		return nil
	})
	return all
}

// ValueOf returns the value of a field, or "".
func ValueOf(values []tx.FiledValue, field string) string {
	for _, v := range values {
		if v.Field == field {
			return v.Value
		}
	}
	return ""
}

var mostTonnes = whole(1_000_000_000_000)

// tonnes reads a result that must be a whole number of tonnes.
func (r *record) tonnes(name string) (tx.Tonnes, *Refusal) {
	n, ok := r.number(name)
	switch {
	case r.values.Get(name) == nil:
		return 0, refuse(tx.ValueMissing, "%s%s of %s", r.path, name, r.form.Id)
	case !ok || !n.IsInt() || n.Sign() < 0 || n.Cmp(mostTonnes) > 0:
		return 0, refuse(tx.BadValue, "%s%s of %s: not 0 to 10^12 whole tonnes", r.path, name, r.form.Id)
	}
	return tx.Tonnes(n.Num().Int64()), nil
}
