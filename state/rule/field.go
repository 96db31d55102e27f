package rule

// Field describes a field of an operation's message to people.
type Field struct {
	// Chinese and English are its label. Stored certificates contain the labels, so released ones never change.
	Chinese, English string
	// Optional lets a form leave the field empty. A row with a Command marks that with brackets instead.
	Optional bool
	// Account marks a field that holds an account's ID. A form then also accepts the account's name or credit code.
	Account bool
}

// Field returns what the row declares about a field of its own message, or of a message nested in it.
func (r *Rule) Field(message, name string) (Field, bool) {
	if message != r.Operation {
		name = message + "." + name
	}
	f, declared := r.Fields[name]
	return f, declared
}
