package page

import (
	"net/url"
	"slices"
)

// Form is a form that is posted to Action, or to its own page if that is empty.
type Form struct {
	Title, Action string
	// Search sends the form with GET.
	Search bool
	// Table has rows to pick from, above the fields.
	Table *Table
	// Above and Below stand before and after the fields. They may hold inputs of their own.
	Above, Below []Block
	Fields       []Field
	Buttons      []Button
	// Back is a way out beside the buttons.
	Back Link
	// Failed moves the focus to the summary of the errors.
	Failed bool
	// Autosave is set by the desk's core, unless the form may have secrets.
	Autosave *Autosave
}

// Autosave lets autosave.js save a form as a draft.
type Autosave struct {
	// The script sends these with the form.
	Token, Title, Defaults, Holder string
	// Discard is the address that deletes the draft, if there is one. Restored says when a reopened draft was saved.
	Discard, Restored string
	// Failed is set if the page shows input that could not be saved.
	Failed bool
}

// TakesInput reports whether a form has more than buttons and boxes that confirm them.
func (f *Form) TakesInput() bool {
	typed := func(field *Field) bool { return field.Control != Hidden && field.Control != Checkbox }
	return !f.Search && (f.Table != nil || slices.ContainsFunc(f.AllFields(), typed))
}

// InputBlock is a block of a form that holds fields.
type InputBlock interface{ Inputs() []*Field }

// AllFields returns the form's fields and those of its blocks, in the order of the page.
func (f *Form) AllFields() (all []*Field) {
	collect := func(b Block) {
		if holder, ok := b.(InputBlock); ok {
			all = append(all, holder.Inputs()...)
		}
	}
	walk(f.Above, collect)
	for i := range f.Fields {
		all = append(all, f.Fields[i].withCells()...)
	}
	walk(f.Below, collect)
	return all
}

// withCells returns a field and the inputs of its rows.
func (f *Field) withCells() []*Field {
	all := []*Field{f}
	for _, row := range f.Rows {
		for i := range row {
			all = append(all, &row[i])
		}
	}
	return all
}

// RedisplayButton names the buttons that show a form again without submitting it. The value is a field's name.
const RedisplayButton = "redisplay"

// Redisplays reports whether a RedisplayButton precedes the form's own buttons.
func (f *Form) Redisplays() bool {
	return slices.ContainsFunc(f.Fields, func(field Field) bool { return field.Narrows || field.Control == Rows })
}

// Folded returns the fields under "More options".
func (f *Form) Folded() []Field {
	return slices.DeleteFunc(slices.Clone(f.Fields), func(field Field) bool { return !field.Folded })
}

// Unfolded reports whether a folded field has something that the reader must see.
func (f *Form) Unfolded() bool {
	return slices.ContainsFunc(f.Folded(), func(field Field) bool {
		return slices.ContainsFunc(field.withCells(), func(c *Field) bool { return c.Value != "" || c.Error != "" || c.Kept != nil })
	})
}

// Control is how a field is entered.
type Control string

// The controls. The zero value is one line of text.
const (
	Short    Control = "short"
	Lines    Control = "lines"
	Select   Control = "select"
	Radios   Control = "radios"
	Checkbox Control = "checkbox"
	File     Control = "file"
	Files    Control = "files"
	Folder   Control = "folder"
	Hidden   Control = "hidden"
	Rows     Control = "rows"
	// Secret is a passphrase. Its value is never sent back to the browser.
	Secret Control = "secret"
)

// Field is one input. Its name is unique on the page.
type Field struct {
	Name, Label, Hint, Unit string
	Control                 Control
	Optional                bool
	// Folded marks a field that few people need.
	Folded bool
	// Options are the choices of Select and Radios, or suggestions for a line of text.
	Options []Option
	// Value is what is entered. A checkbox is ticked unless it is empty.
	Value string
	Error string
	// Kept are the files that were chosen earlier, and that the desk still has.
	Kept []Option
	// Rows are the inputs of the control Rows.
	Rows [][]Field
	// A change of a field that Narrows reloads the options of the Dependent fields below it.
	Narrows, Dependent bool
}

// Option is a choice of a field.
type Option struct{ Value, Label string }

// Choose returns the options of a list in which nothing is chosen yet.
func (l Language) Choose(options ...Option) []Option {
	return append([]Option{{Label: l.T("请选择", "Choose")}}, options...)
}

// Button submits a form, with Value as the field "do".
type Button struct {
	Label, Value string
	Secondary    bool
	// Sides complete the label of an order's button. market.css shows the one whose radio button is chosen.
	Sides []Option
}

// Fill enters values and errors into the form, by field name.
func (f *Form) Fill(values url.Values, errors map[string]string) {
	f.Failed = len(errors) > 0
	for _, field := range f.AllFields() {
		if values.Has(field.Name) && field.Control != Hidden && field.Control != Secret {
			field.Value = values.Get(field.Name)
		}
		field.Error = errors[field.Name]
	}
	if f.Table != nil {
		for _, row := range f.Table.Rows {
			row[0].Picked = row[0].Pick != "" && slices.Contains(values["pick"], row[0].Pick)
		}
	}
}
