package signing

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// formContent identifies what was entered in a form, whatever operations the desk has derived from it.
type formContent struct {
	// Sum is a hash of the day, the form and its content. It is empty for a draft that came from no form.
	Sum string
	// Variant replaces that of Action.Combine, if the screen knows more than its operations state.
	Variant string
}

func contentOf(v *core.Visit, path string) (e formContent) {
	entered := url.Values{}
	for name, values := range v.In.Values {
		for _, value := range values {
			value = strings.TrimSpace(value)
			if value == "" {
				continue
			}
			if number, err := parse.Yuan(value); err == nil && value[0] != '0' { // 1,000 and 1000.0, but not 007 and 7
				value = number.String()
			}
			entered.Add(name, value)
		}
		slices.Sort(entered[name])
	}
	for name, files := range v.In.Files {
		for _, f := range files {
			entered.Add(name, string(f.Sha256))
		}
		slices.Sort(entered[name])
	}
	e.Sum = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, v.Head.Day, path, entered.Encode())))
	return e
}

// intent is what operations ask for, without what a desk adds by itself: moves between holdings, the choice of orders
// from the book, and names. It lets a desk compare actions whose forms it has not seen. Each item has its variants: the
// limit prices or names that tell two such items apart, or "" if that is not known.
type intent map[string][]string

func intentOf(v *core.Visit, operations []tx.Operation, entered formContent) intent {
	if !tx.KnownOperations(operations...) { // what cannot be read equals nothing
		return intent{}
	}
	operations = v.Catalog.Principal(operations)
	if key, variant := combined(v, operations); key != "" {
		return intent{key: {cmp.Or(entered.Variant, variant)}}
	}
	all := intent{}
	for _, op := range operations {
		variant := ""
		if name := uniqueName(v, &op); name != nil {
			if name == draft.OwnName(&op) && !draft.MadeUp(*name) {
				variant = *name
			}
			message := reflect.New(form.Message(&op).Type())
			message.Elem().Set(form.Message(&op))
			op = form.Wrap(message.Interface())
			*uniqueName(v, &op) = ""
		}
		raw, _ := op.Marshal() // it was encoded before
		all[string(raw)] = append(all[string(raw)], variant)
	}
	return all
}

// uniqueName is draft.OwnName, or a number that a form requires. The ledger refuses to reuse it, so a repetition has a new one.
func uniqueName(v *core.Visit, op *tx.Operation) *string {
	for name, field := range v.Catalog.Of(op).Fields {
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
func combined(v *core.Visit, operations []tx.Operation) (key, variant string) {
	if len(operations) == 0 || v.Catalog.Of(&operations[0]).Combine == nil {
		return "", ""
	}
	return v.Catalog.Of(&operations[0]).Combine(operations)
}
