package signed

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/placeholder"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// clause fills one template with operations of one kind.
type clause struct {
	*Reader
	operations []tx.Operation
	// varying has the fields that differ between the operations, apart from those that are added up.
	varying map[string]bool
	// inexact is set if the values cannot be merged.
	inexact bool
}

// Clause fills a template with operations of one kind. It returns "" if a value is missing, or unless exactly one field
// tells several operations apart: two lists would not show which values belong together.
func (r *Reader) Clause(template string, operations []tx.Operation) string {
	c := &clause{Reader: r, operations: operations, varying: map[string]bool{}}
	filled, complete := placeholder.Fill(template, func(part string) (string, bool) {
		value := c.field(strings.Trim(part, `"`))
		return value, value != "" || strings.Contains(part, "?")
	})
	if !complete || c.inexact || len(operations) > 1 && len(c.varying) != 1 {
		return ""
	}
	return filled
}

// field returns the value that all operations share, or else their sum or list.
func (c *clause) field(part string) string {
	name, choice, chooses := strings.Cut(part, "?")
	name, negated := strings.CutPrefix(name, "-")
	yes, no, _ := strings.Cut(choice, "|")
	var values []string
	var p *place
	var sum int64
	for _, op := range c.operations {
		m, row := form.Message(&op), rule.For(&op)
		p = &place{c.enter(scope{rule: row, company: c.Party}, m), m, name, c.Specs.Of(row, op.Name(), name)}
		v := m.FieldByName(name)
		if !v.IsValid() || v.IsZero() {
			values = append(values, no)
			continue
		}
		if negated {
			v = reflect.ValueOf(-v.Int()).Convert(v.Type())
		}
		values = append(values, cmp.Or(yes, c.value(p, v)))
		if !chooses && (name == "Tonnes" || name == "Amount") {
			sum += v.Int()
			c.inexact = c.inexact || v.Int() < 0 || sum < 0
		}
	}
	distinct, last := len(slices.Compact(slices.Sorted(slices.Values(values)))), len(values)-1
	if sum > 0 && last > 0 {
		return c.T("共%v", "a total of %v", reflect.ValueOf(sum).Convert(p.message.FieldByName(name).Type()).Interface())
	} else if distinct == 1 {
		return values[0]
	}
	const mostNames, mostValues = 2, 12
	c.varying[name] = true
	c.inexact = c.inexact || chooses || name == "Price" || distinct < len(values) || slices.Contains(values, "")
	if p.Has(form.Account|form.NamesAccount) && distinct > mostNames {
		return c.T("%v家单位", "%v companies", distinct)
	}
	c.inexact = c.inexact || distinct > mostValues
	return c.T("%v、%v", "%v and %v", strings.Join(values[:last], c.T("、", ", ")), values[last])
}

var plainText = regexp.MustCompile(`^[\w./+-]*$`)

// value formats a field for running text. Typed text is quoted, so that it cannot pass for a part of the sentence.
func (c *clause) value(p *place, v reflect.Value) string {
	const mostLetters = 60
	shown := strings.ReplaceAll(c.fields(p, "", v)[0].value, "\n", c.T("、", ", "))
	switch x := v.Interface().(type) {
	case interface{ EnumDescriptor() ([]byte, []int) }:
		return c.Term(x)
	case uint32:
		if p.key() == "FileEvidence.Month" && x <= 12 {
			return c.T(shown, time.Month(x).String())
		}
	case string:
		if shown != "" && !p.Has(form.Account|form.NamesAccount) && !plainText.MatchString(x) {
			shown = "“" + strings.ReplaceAll(shown, "”", "’") + "”"
			c.inexact = c.inexact || len([]rune(shown)) > mostLetters
		}
	}
	return shown
}
