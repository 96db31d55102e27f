package desk

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// entry identifies what was entered in a form, whatever operations the desk has derived from it.
type entry struct {
	// sum is a hash of the day, the form and its content. It is empty for a draft that came from no form.
	sum string
	// variant replaces that of Action.Combine, if the screen knows more than its operations state.
	variant string
}

func (v *visit) entry(path string) (e entry) {
	entered := url.Values{}
	for name, values := range v.in.Values {
		for _, value := range values {
			if value = strings.TrimSpace(value); value == "" {
				continue
			}
			if number, err := parse.Yuan(value); err == nil && value[0] != '0' { // 1,000 and 1000.0, but not 007 and 7
				value = number.String()
			}
			entered.Add(name, value)
		}
		slices.Sort(entered[name])
	}
	for name, files := range v.in.Files {
		for _, f := range files {
			entered.Add(name, string(f.Sha256))
		}
		slices.Sort(entered[name])
	}
	e.sum = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, v.head.Day, path, entered.Encode())))
	return e
}

// intent is what operations ask for, without what a desk adds by itself: moves between holdings, the choice of orders
// from the book, and names. It lets a desk compare actions whose forms it has not seen. Each item has its variants: the
// limit prices or names that tell two such items apart, or "" if that is not known.
type intent map[string][]string

func (v *visit) intentOf(operations []tx.Operation, entered entry) intent {
	if !tx.KnownOperations(operations...) { // what cannot be read equals nothing
		return intent{}
	}
	operations = v.catalog.Principal(operations)
	if key, variant := v.combined(operations); key != "" {
		return intent{key: {cmp.Or(entered.variant, variant)}}
	}
	all := intent{}
	for _, op := range operations {
		variant := ""
		if name := v.uniqueName(&op); name != nil {
			if name == draft.OwnName(&op) && !draft.MadeUp(*name) {
				variant = *name
			}
			message := reflect.New(form.Message(&op).Type())
			message.Elem().Set(form.Message(&op))
			op = form.Wrap(message.Interface())
			*v.uniqueName(&op) = ""
		}
		raw, _ := op.Marshal() // it was encoded before
		all[string(raw)] = append(all[string(raw)], variant)
	}
	return all
}

// uniqueName is draft.OwnName, or a number that a form requires. The ledger refuses to reuse it, so a repetition has a new one.
func (v *visit) uniqueName(op *tx.Operation) *string {
	for name, field := range v.catalog.Of(op).Fields {
		if field.Is&form.Unique != 0 {
			return form.Message(op).FieldByName(name).Addr().Interface().(*string)
		}
	}
	return draft.OwnName(op)
}

// shared counts the items that another intent has too.
func (a intent) shared(b intent) (n int) {
	for item, variants := range a {
		if slices.ContainsFunc(b[item], func(v string) bool {
			return v == "" || slices.Contains(variants, "") || slices.Contains(variants, v)
		}) {
			n++
		}
	}
	return n
}

func (a intent) equal(b intent) bool { return len(a) == len(b) && a.shared(b) == len(a) }

// combined identifies operations that are the parts of one action. The key is empty for any others.
func (v *visit) combined(operations []tx.Operation) (key, variant string) {
	if len(operations) == 0 || v.catalog.Of(&operations[0]).Combine == nil {
		return "", ""
	}
	return v.catalog.Of(&operations[0]).Combine(operations)
}
