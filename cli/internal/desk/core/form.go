package core

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Form is an operation's form during one request. Action.Show and Action.Read adapt it.
type Form struct {
	*Visit
	// Generated derives inputs from the operation's message, and reads them.
	Generated *form.Operation
	// Page is what Action.Show builds. Inputs is added to its end, unless it was set to nil.
	Page   *page.Page
	Inputs *page.Form

	// Action.Read may set these three.

	// Sender is the party that asks for the operation, by default the desk's own.
	Sender string
	// Details are shown on the signing page, in the language that the reader then has.
	Details func(*Visit) []page.Block
	// Refused sees the dry run's refusal, and may fail a field to show it in the form.
	Refused func(*tx.Rejection)
}

// NewForm returns the form of an operation, without fields yet.
func NewForm(v *Visit, r *rule.Rule) *Form {
	f := &Form{Visit: v, Sender: v.Self.Id, Page: &page.Page{Title: v.RuleName(r)},
		Inputs: &page.Form{Buttons: v.ContinueButton()}}
	f.Generated = &form.Operation{Rule: *r, Specs: v.Catalog.Specs(), Values: v.In.Values,
		Choices: FormChoices(v, r.Operation), Version: v.Head.ProtocolVersion}
	for name, field := range v.Catalog.Action(r.Operation).Fields {
		if field.For != nil && !v.Is(field.For...) {
			f.Omit(strings.TrimPrefix(name, r.Operation+"."))
		}
	}
	return f
}

// Generate derives the inputs from the operation's message and entry.
func (f *Form) Generate() { f.Inputs.Fields = f.Generated.Fields(f.Language) }

// Message reads the generated inputs, and returns a message such as a *tx.Surrender. Mistakes fail their fields.
func (f *Form) Message() any { return form.Content(new(f.Generated.Read(f.In))) }

// Omit removes inputs. They are then neither generated nor read.
func (f *Form) Omit(names ...string) {
	f.Generated.Omit = append(f.Generated.Omit, names...)
	f.Inputs.Fields = slices.DeleteFunc(f.Inputs.Fields, func(x page.Field) bool { return slices.Contains(names, x.Name) })
}

// Field returns an input. Changes to one that the form lacks have no effect.
func (f *Form) Field(name string) *page.Field {
	if i := slices.IndexFunc(f.Inputs.Fields, func(x page.Field) bool { return x.Name == name }); i >= 0 {
		return &f.Inputs.Fields[i]
	}
	return &page.Field{}
}

// Fix replaces an input with a hidden value.
func (f *Form) Fix(name string, value any) {
	*f.Field(name) = page.Field{Name: name, Control: page.Hidden, Value: fmt.Sprint(value)}
}

// FieldLabel returns the label of a field of the operation M, for an input or a column that is written by hand.
func FieldLabel[M any](v *Visit, field string) string {
	name := reflect.TypeFor[M]().Name()
	return v.Show(v.Catalog.Specs().Of(rule.Named[name], name, field).Label)
}

// accountFits reports whether a field of an operation offers an account.
func accountFits(v *Visit, operation, message, field string, p *tx.Party) bool {
	common, own := v.Catalog.field(operation, message, field)
	if own.Accounts != nil {
		return own.Accounts(v, p)
	}
	return common.Accounts == nil || common.Accounts(v, p)
}

// listOf returns the choices of a field, if it has a list.
func listOf(v *Visit, operation, message, field string) (options []page.Option, listed, unreadable bool) {
	common, own := v.Catalog.field(operation, message, field)
	if (common.Is|own.Is)&form.WholeList == 0 {
		defer v.Tolerate()()
	}
	if own.Choices == nil {
		own = common
	}
	if own.Choices == nil {
		return nil, false, false
	}
	before := v.Failures
	options = own.Choices(v)
	return options, true, len(options) == 0 && v.Failures > before
}

// FormChoices returns what the form of an operation offers. Each list is read once, when a field needs it.
func FormChoices(v *Visit, operation string) form.Choices {
	c := form.Choices{
		Fits: func(message, field string, p *tx.Party) bool { return accountFits(v, operation, message, field, p) },
		List: func(message, field string) ([]page.Option, bool, bool) { return listOf(v, operation, message, field) },
	}
	var elsewhere []tx.Party // listed last, because a company that has moved may have business left here
	all, successors := v.Parties(), map[string]string{}
	for i := range all {
		successors[all[i].Id] = all[i].Successor
	}
	for _, p := range all {
		heir := p.Successor
		for n := 0; successors[heir] != "" && n < len(all); n++ {
			heir = successors[heir]
		}
		switch {
		case heir == v.Self.Id:
			c.Merged = append(c.Merged, p)
		case p.ClosedHeight != 0:
		case v.Is(tx.RegionDepartment, tx.CityDepartment) && p.Region != cmp.Or(v.Self.Region, v.Self.Id):
			elsewhere = append(elsewhere, p)
		default:
			c.Parties = append(c.Parties, p)
		}
	}
	c.Parties = append(c.Parties, elsewhere...)
	return c
}

func (v *Visit) ContinueButton() []page.Button {
	return []page.Button{{Label: v.T("下一步", "Continue")}}
}

// TypedSoFar reads a field of an unfinished form, and records no mistake.
func TypedSoFar[T any](v *Visit, name string) T {
	return form.Optional[T](&form.Input{Language: v.Language, Values: v.In.Values, Errors: map[string]string{}}, name)
}
