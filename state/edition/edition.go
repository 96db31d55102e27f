// Package edition computes emissions and allocations with the forms, formulas, rules and factors of a data year.
// It reads no ledger, so validators, "emission trial" and "emission why" all run the same code. Its results are part
// of the protocol.
package edition

import (
	"bytes"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"carbonledger/internal/sector"
	"carbonledger/state/formula"
	"carbonledger/state/internal/fraction"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/slots"
	"carbonledger/tx"
)

// Limits of an edition and of a filing. They bound the work of one operation.
const (
	maxForms    = 64
	maxFormSize = 100 // fields, steps or rules of one form
	maxText     = 400 // bytes
	maxItems    = 30  // of one list
	maxReadings = 400
)

// Edition is a compiled edition. It is immutable and safe for concurrent use.
type Edition struct {
	Content *tx.EditionContent
	forms   map[string]*form
	table   formula.Table
	limits  formula.Record
	year    *big.Rat
	trace   func(Line)
	extend  func(tx.Day) tx.Day
	rules   map[string]*tx.EditionRule
	meter   *meter.Meter
	// carried are the names that steps, and rules that stop, read from last_month.
	carried map[string]bool
}

type form struct {
	*tx.EditionForm
	fields map[string]*tx.EditionField
	// lists are the fields that hold items, in the order in which they are computed.
	lists  []*tx.EditionField
	steps  []formula.Step
	rules  []formula.Rule
	layout *slots.Layout
	// supplied are the fields that the ledger fills. required are those that need a value, with inputs first, because
	// a missing input is why a result is missing.
	supplied, required []slots.Key
}

// Line is a step that gave a value, for people to read.
type Line struct {
	// Path is that of the record or item; it is empty at the top of a month.
	Form, Path, Name string
	// Formula is the step as published, and Numbers the same with its values.
	Formula, Numbers, Value string
}

// Refusal says why a computation failed. The rejection quotes no filed value, because it goes into the log.
type Refusal struct {
	tx.Rejection
	// Detail is the broken rule with its numbers, for a computation on the firm's own machine.
	Detail string
	// incomplete is the record that lacks a required value, for Edition.Missing.
	incomplete *record
}

func refuse(reason tx.Reason, format string, args ...any) *Refusal {
	return &Refusal{Rejection: tx.Rejection{Reason: reason, Subject: fmt.Sprintf(format, args...)}}
}

// SectorName returns the name with which a sector's forms begin, such as power; "" for no sector.
func SectorName(s tx.Sector) string { return sector.Of(s).Name }

// facilityForm returns the ID of the form of a sector's facilities.
func facilityForm(s tx.Sector) string { return SectorName(s) + "." + sector.Of(s).Facility }

// Forms returns the forms of a sector's facilities, months and years.
func (e *Edition) Forms(s tx.Sector) (facility, month, year *tx.EditionForm) {
	return e.Form(facilityForm(s)), e.Form(SectorName(s) + ".month"), e.Form(SectorName(s) + ".year")
}

// Covers reports whether the edition has a sector's three forms and its three deadlines.
func (e *Edition) Covers(s tx.Sector) bool {
	if sector.Of(s).Original() {
		return true
	}
	facility, month, year := e.Forms(s)
	lacks := func(step string) bool { return !e.Deadline(step, []tx.Sector{s}).Valid() }
	return facility != nil && month != nil && year != nil && !slices.ContainsFunc(deadlineSteps, lacks)
}

var deadlineSteps = []string{"plan", "report", "verification"}

// lacksForms refuses a sector that the edition does not cover.
func (e *Edition) lacksForms(s tx.Sector) *Refusal {
	return refuse(tx.NoEdition, "with the forms of %s for %d", SectorName(s), e.Content.Year)
}

// Form returns a form by its id, or nil.
func (e *Edition) Form(id string) *tx.EditionForm {
	if f := e.forms[id]; f != nil {
		return f.EditionForm
	}
	return nil
}

// Offences returns the words for the offences that tx.Offence lacks. An edition need not list any.
func (e *Edition) Offences() []string {
	f := e.forms["enforcement"]
	if f == nil {
		return nil
	}
	words := f.fields["offence"].GetWords()
	e.charge(scanWork, len(words))
	return words
}

// Rule returns a rule by its id, or nil.
func (e *Edition) Rule(id string) *tx.EditionRule { return e.rules[id] }

// Traced returns the edition with a function that is called for each step that gives a value.
func (e *Edition) Traced(trace func(Line)) *Edition {
	traced := *e
	traced.trace = trace
	return &traced
}

// Decode compiles the joined pages of an edition, which must be in their canonical encoding.
func Decode(raw []byte) (*Edition, error) { return DecodeMetered(raw, nil) }

// DecodeMetered is Decode with its work counted. The edition goes on counting on m.
func DecodeMetered(raw []byte, m *meter.Meter) (*Edition, error) {
	m.Add(contentByteWork * meter.Work(len(raw)))
	content := new(tx.EditionContent)
	if content.Unmarshal(raw) != nil {
		return nil, errors.New("the pages are not an edition")
	}
	if again, err := content.Marshal(); err != nil || !bytes.Equal(again, raw) {
		return nil, errors.New("the pages are not in their canonical encoding")
	}
	return compileContent(content, m)
}

// Compile parses an edition's formulas, and checks that it has all that the ledger needs.
func Compile(content *tx.EditionContent) (*Edition, error) { return compileContent(content, nil) }

func compileContent(content *tx.EditionContent, m *meter.Meter) (*Edition, error) {
	if !printable(reflect.ValueOf(content).Elem()) {
		return nil, fmt.Errorf("a text has an invisible character or more than %d bytes", maxText)
	}
	if len(content.Forms) > maxForms {
		return nil, fmt.Errorf("more than %d forms", maxForms)
	}
	e := &Edition{
		Content: content, forms: map[string]*form{}, table: formula.Table{}, limits: formula.Record{}, year: whole(content.Year),
		rules: map[string]*tx.EditionRule{}, meter: m, carried: map[string]bool{},
	}
	for _, f := range content.Factors {
		n, ok := e.parseNumber(f.Value)
		if !ok || e.table[f.Field] != nil {
			return nil, fmt.Errorf("factor %s: not a number, or given twice", f.Field)
		}
		e.table[f.Field] = n
	}
	limits := formula.Names{}
	for _, l := range content.Limits {
		n, ok := e.parseNumber(l.Value)
		if !ok || e.limits[l.Field] != nil {
			return nil, fmt.Errorf("limit %s: not a number, or given twice", l.Field)
		}
		e.limits[l.Field], limits[l.Field] = n, nil
	}
	for i := range content.Forms {
		if err := e.declare(&content.Forms[i]); err != nil {
			return nil, fmt.Errorf("form %s: %w", content.Forms[i].Id, err)
		}
	}
	for i := range content.Forms {
		if err := e.compile(e.forms[content.Forms[i].Id], limits); err != nil {
			return nil, fmt.Errorf("form %s: %w", content.Forms[i].Id, err)
		}
	}
	if err := e.checkComplete(); err != nil {
		return nil, err
	}
	return e, nil
}

func printable(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		s := v.String()
		return len(s) <= maxText && utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !tx.Shows(r) })
	case reflect.Struct:
		for i := range v.NumField() {
			if !printable(v.Field(i)) {
				return false
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			if !printable(v.Index(i)) {
				return false
			}
		}
	}
	return true
}

// sharedNames are the names that every record has.
var sharedNames = []string{"year", "limit", "last_month", "last_year"}

// declare adds a form. The form of a list's items must come before it, so lists cannot form a cycle.
func (e *Edition) declare(source *tx.EditionForm) error {
	if e.forms[source.Id] != nil {
		return errors.New("given twice")
	}
	if max(len(source.Fields), len(source.Steps), len(source.Rules)) > maxFormSize {
		return fmt.Errorf("more than %d fields, steps or rules", maxFormSize)
	}
	f := &form{EditionForm: source, fields: map[string]*tx.EditionField{}}
	for i := range source.Fields {
		field := &source.Fields[i]
		switch {
		case !formula.IsName(field.Id) || f.fields[field.Id] != nil || slices.Contains(sharedNames, field.Id):
			return fmt.Errorf("field %s: not a name, reserved, or given twice", field.Id)
		case field.Type < 0 || field.Type > tx.ListField || field.Origin < 0 || field.Origin > tx.OriginMeasured || field.Decimals > 6:
			return fmt.Errorf("field %s: unknown type or origin, or more than 6 decimals", field.Id)
		case field.Type == tx.ListField && e.forms[field.Items] == nil:
			return fmt.Errorf("field %s: the form of its items must come first", field.Id)
		case field.Type == tx.ListField && field.Origin != tx.OriginLedger:
			f.lists = append(f.lists, field)
		}
		f.fields[field.Id] = field
	}
	for _, key := range source.Key {
		if field := f.fields[key]; field == nil || field.Type != tx.TextField {
			return fmt.Errorf("key %s: not a text field", key)
		}
	}
	for i := range source.Rules {
		if r := &source.Rules[i]; e.rules[r.Id] == nil {
			e.rules[r.Id] = r
		}
	}
	f.index()
	e.forms[source.Id] = f
	return nil
}

// index sets the form's layout and its lists of fields.
func (f *form) index() {
	names := append(make([]string, 0, len(sharedNames)+len(f.Fields)+len(f.Steps)), sharedNames...)
	var results []slots.Key
	for i := range f.Fields {
		field := &f.Fields[i]
		names = append(names, field.Id)
		if field.Origin == tx.OriginLedger {
			f.supplied = append(f.supplied, slots.KeyOf(field.Id))
		}
		if field.Required && field.Origin >= tx.OriginStated {
			f.required = append(f.required, slots.KeyOf(field.Id))
		} else if field.Required {
			results = append(results, slots.KeyOf(field.Id))
		}
	}
	for i := range f.Steps {
		names = append(names, f.Steps[i].Name)
	}
	f.layout, f.required = slots.NewLayout(names), append(f.required, results...)
}

// names declares a form's fields and steps, and with items those of its lists.
func (e *Edition) names(f *form, items bool) formula.Names {
	e.charge(nameWork, len(f.Steps)+len(f.Fields))
	names := formula.Names{"year": nil}
	for _, s := range f.Steps {
		names[s.Name] = nil
	}
	for _, field := range f.Fields {
		if names[field.Id] = nil; items && field.Type == tx.ListField {
			names[field.Id] = e.names(e.forms[field.Items], false)
		}
	}
	return names
}

func (e *Edition) compile(f *form, limits formula.Names) error {
	names, own := e.names(f, true), e.names(f, false)
	names["limit"], names["last_month"], names["last_year"] = limits, own, own
	for _, s := range f.Steps {
		e.evaluator().Compiling(s.When, s.Is)
		step, err := names.Step(s.Name, s.When, s.Is)
		if err == nil && slices.Contains(sharedNames, s.Name) {
			err = errors.New("the name is reserved")
		}
		if err != nil {
			return fmt.Errorf("step %s: %w", s.Name, err)
		}
		e.noteCarried(f, s.When, s.Is)
		f.steps = append(f.steps, step)
	}
	for i := range f.Rules {
		r := &f.Rules[i]
		e.evaluator().Compiling(r.When, r.Holds)
		rule, err := names.Rule(r.When, r.Holds)
		if err == nil && (r.Id == "" || e.Rule(r.Id) != r || r.Severity < 0 || r.Severity > tx.SeverityStop) {
			err = errors.New("the id is empty or given twice, or the severity is unknown")
		}
		if err != nil {
			return fmt.Errorf("rule %s: %w", r.Id, err)
		}
		if r.Severity == tx.SeverityStop {
			e.noteCarried(f, r.When, r.Holds)
		}
		f.rules = append(f.rules, rule)
	}
	return nil
}

// periods are the factors that the ledger reads as numbers of days.
var periods = []string{
	"evidence.days", "objection.days", "decision.days", "review.days.city", "review.days.province", "review.days.ministry",
}

func (e *Edition) checkComplete() error {
	needed := []string{"value", "plan", "report", "allocation", "allocation.pre", "allocation.unit", "allocation.power", "allocation.line"}
	for _, row := range sector.All() {
		s := row.ID
		if !row.Original() {
			continue
		}
		needed = append(needed, row.Forms()...)
		for _, step := range deadlineSteps {
			if !e.Deadline(step, []tx.Sector{s}).Valid() {
				return fmt.Errorf("the deadline of the %s of %s is missing", step, SectorName(s))
			}
		}
	}
	for _, id := range needed {
		if e.forms[id] == nil {
			return fmt.Errorf("form %s is missing", id)
		}
	}
	for _, id := range periods {
		if n := e.table[id]; n == nil || !n.IsInt() || n.Sign() <= 0 || n.Cmp(whole(366)) > 0 {
			return fmt.Errorf("factor %s must be 1 to 366 days", id)
		}
	}
	slope, limit := e.table["intensity.slope"], e.table["intensity.cap"]
	if slope == nil || limit == nil || limit.Sign() <= 0 || limit.Cmp(slope) >= 0 {
		return errors.New("factor intensity.cap must be above 0 and below intensity.slope")
	}
	return nil
}

func whole[N ~int | ~int32 | ~int64 | ~uint32](n N) *big.Rat { return new(big.Rat).SetInt64(int64(n)) }

// integer is whole for a value of a record.
func integer[N ~int | ~int32 | ~uint32](n N) formula.Value { return fraction.Int(int64(n)) }
