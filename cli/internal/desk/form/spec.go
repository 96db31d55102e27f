package form

import (
	"cmp"
	"reflect"

	"carbonledger/cli/certificate"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/longtext"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Trait is a set of properties of a field that do not follow from its type.
type Trait uint32

// The traits of fields.
const (
	MayBeEmpty     Trait = 1 << iota // is optional; if the rule declares a command, its brackets decide instead
	NonEmpty                         // is a list that needs at least one item
	RequiredColumn                   // must be filled in, like the first column, in every row that is not empty
	Account                          // holds an account's ID, and is chosen from the accounts
	NotAccount                       // cancels the Account of a common field
	NamesAccount                     // is free text, but is shown with the account's name if it holds an ID
	NewName                          // names a new record, so there is nothing to choose from
	Unique                           // cannot be used twice, so it is ignored in the search for a repeated action
	Subject                          // identifies what a task on the home page is about
	Checkbox                         // is a boolean that only adds something; any other is a decision without a default
	Long                             // may exceed one line
	TypedHash                        // is entered as hexadecimal digits, not by choosing the file
	Rare                             // is folded under "More options"
	Narrowing                        // may change the choices of the fields below it
	FixedList                        // has choices that depend on no other field
	WholeList                        // has public choices, and the page fails unless all of them can be read
	SameLabel                        // is a common field whose label replaces the one in a rule's row
	UnsetAtZero                      // is not shown to signers if it is zero, which means "not given" or "unchanged"
	Technical                        // is shown only among the technical details
	Reference                        // is technical if the desk has generated its value
)

// Spec describes a field for both the form and the signing page. core.Field documents its parts.
type Spec struct {
	Label, Hint, Unit, Empty, Yes, No, Other page.Text
	Is                                       Trait
}

// Has reports whether the field has one of the traits.
func (s Spec) Has(traits Trait) bool { return s.Is&traits != 0 }

// Answer returns the label for the value of a boolean field.
func (s Spec) Answer(value bool) page.Text {
	if value {
		return cmp.Or(s.Yes, text("是", "Yes"))
	}
	return cmp.Or(s.No, text("否", "No"))
}

// Specs returns what holds for all fields of a name, and what an operation's entry says about one of them. It may be nil.
type Specs func(operation, message, field string) (common, own Spec)

// Of describes a field of a message within an operation. The operation's entry takes precedence over the rule's row,
// the row over the common field, and that over the label in certificates.
func (specs Specs) Of(r *rule.Rule, message, field string) Spec {
	var s, own Spec
	if specs != nil {
		s, own = specs(r.Operation, message, field)
	}
	if row, declared := r.Field(message, field); declared {
		if !s.Has(SameLabel) {
			s.Label = term.FromLedger(row.Chinese, row.English)
		}
		s.Is &^= MayBeEmpty | Account
		if row.Optional {
			s.Is |= MayBeEmpty
		}
		if row.Account {
			s.Is |= Account
		}
	} else if s.Label.EN == "" {
		s.Label = term.FromLedger(certificate.FieldLabel(message, field))
	}
	if own.Has(NotAccount) {
		s.Is &^= Account
	}
	return Spec{
		Label: cmp.Or(own.Label, s.Label), Hint: cmp.Or(own.Hint, s.Hint), Unit: cmp.Or(own.Unit, s.Unit),
		Empty: cmp.Or(own.Empty, s.Empty), Yes: cmp.Or(own.Yes, s.Yes), No: cmp.Or(own.No, s.No),
		Other: cmp.Or(own.Other, s.Other), Is: own.Is | s.Is,
	}
}

// Accounts returns the IDs of the accounts that operations name, each once.
func (specs Specs) Accounts(operations []tx.Operation) (ids []string) {
	seen := map[string]bool{"": true}
	var walk func(r *rule.Rule, v reflect.Value)
	walk = func(r *rule.Rule, v reflect.Value) {
		switch {
		case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
			for i := range v.Len() {
				walk(r, v.Index(i))
			}
		case v.Kind() == reflect.Struct:
			for i := range v.NumField() {
				s := specs.slot(r, v, i)
				if id := s.value.String(); namesAccount(&s) && !seen[id] {
					seen[id], ids = true, append(ids, id)
				}
				walk(r, s.value)
			}
		}
	}
	for i := range operations {
		walk(rule.For(&operations[i]), Message(&operations[i]))
	}
	return ids
}

// Message returns the struct that an operation holds. That of an unknown operation has no fields.
func Message(op *tx.Operation) reflect.Value {
	if op.Operation == nil {
		return reflect.ValueOf(&struct{}{}).Elem()
	}
	return reflect.ValueOf(op.Operation).Elem().Field(0).Elem()
}

// Content returns the message of an operation, such as a *tx.Surrender.
func Content(op *tx.Operation) any { return Message(op).Addr().Interface() }

// Wrap returns the operation that holds a message, such as a *tx.Surrender.
func Wrap(message any) tx.Operation {
	value := reflect.ValueOf(message).Elem()
	op, fields := tx.NewOperation(value.Type().Name())
	fields.Set(value)
	longtext.Divide(fields)
	return op
}

// WrapAll is Wrap for several messages.
func WrapAll[M any](messages []M) (operations []tx.Operation) {
	for _, m := range messages {
		operations = append(operations, Wrap(m))
	}
	return operations
}
