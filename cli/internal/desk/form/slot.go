package form

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/longtext"
	"carbonledger/state"
	"carbonledger/tx"
)

// slot is one field of a message, or of a message within it.
type slot struct {
	// name is the path of Go field names, joined by dashes.
	name string
	// message and field name the innermost field.
	message, field string
	Spec
	optional bool
	// prose marks a text that another field continues.
	prose bool
	// generated marks a name that the desk makes up if it is empty.
	generated bool
	value     reflect.Value
}

// slot describes the ith field of a message within an operation.
func (specs Specs) slot(r *state.Rule, m reflect.Value, i int) slot {
	s := slot{message: m.Type().Name(), field: m.Type().Field(i).Name, value: m.Field(i)}
	s.Spec = specs.Of(r, s.message, s.field)
	s.prose = s.field == "Text" && longtext.Continues(m)
	return s
}

var additions = sync.OnceValue(tx.Additions)

// omits reports whether the form leaves out a field. That includes one that the network's version lacks, if version 4
// or a later one has added it.
func (o *Operation) omits(s *slot, field reflect.StructField) bool {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	later := o.Version != 0 && additions()[s.message+"."+name] > max(o.Version, 3)
	return later || s.field == longtext.Field || slices.Contains(o.Omit, s.field)
}

// slots returns a new operation, and those of its fields that people fill in.
func (o *Operation) slots() (tx.Operation, []slot) {
	op, message := tx.NewOperation(o.Rule.Operation)
	var all []slot
	var walk func(m reflect.Value, prefix string, within page.Text)
	walk = func(m reflect.Value, prefix string, within page.Text) {
		for i := range m.NumField() {
			s := o.Specs.slot(&o.Rule, m, i)
			s.name = prefix + s.field
			s.generated = s.value.Addr().Interface() == any(draft.OwnName(&op))
			if s.generated {
				s.Hint = text("留空则自动生成。", "Leave it empty to have one generated.")
			}
			s.optional = optional(&o.Rule, &s) && !s.decides() && !s.Has(NonEmpty) || s.generated
			if _, isScalar := scalarOf(s.value.Type()); s.value.Kind() == reflect.Struct && !isScalar && !isFile(&s) {
				walk(s.value, s.name+"-", s.Label)
				continue
			}
			if within.EN != "" {
				s.Label = text(within.ZH+"："+s.Label.ZH, within.EN+": "+s.Label.EN)
			}
			if !o.omits(&s, m.Type().Field(i)) {
				all = append(all, s)
			}
		}
	}
	walk(message, "", page.Text{})
	return op, all
}

// isFile reports whether a field is filled from an upload.
func isFile(s *slot) bool {
	switch s.value.Interface().(type) {
	case tx.FileDigest, *tx.FileDigest, []tx.FileDigest, tx.SignedOrder, []tx.MonitoredYear:
		return true
	case []byte:
		return strings.HasSuffix(s.field, "Sha256") && !s.Has(TypedHash)
	}
	return false
}

func namesAccount(s *slot) bool {
	return s.value.Kind() == reflect.String && s.Has(Account)
}

// optionalPart is a part of a declared command that may be left out.
var optionalPart = regexp.MustCompile(`\[(?:--[\w-]+ )?\{(\w+)`)

func optional(r *state.Rule, s *slot) bool {
	if r.Command.Use == "" {
		return s.Has(MayBeEmpty) || s.value.Kind() == reflect.Slice && s.value.Type() != reflect.TypeFor[[]byte]()
	}
	return !strings.Contains(r.Command.Use, "{"+s.field) ||
		slices.ContainsFunc(optionalPart.FindAllStringSubmatch(r.Command.Use, -1),
			func(m []string) bool { return m[1] == s.field })
}

// decides reports whether leaving a field empty would choose one of its alternatives.
func (s *slot) decides() bool {
	t := s.value.Type()
	return t.Kind() == reflect.Bool && !s.Has(Checkbox) ||
		isEnum(t) && slices.Contains(enumValues(t), reflect.Zero(t).Interface())
}
