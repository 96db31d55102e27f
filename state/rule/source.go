package rule

// Source lets the queries of a module read the ledger at one height. Like a rule, it panics with a Failure if the
// store fails, so a query begins with defer Recover(&err).
//
// Scan and Page leave out the records of parties that the reader may not see: see Record.Parties. A public list
// reads from Public instead.
type Source struct {
	// Tx reads single records, parameters and the calendar, unfiltered. Nothing that is written to it is stored.
	*Tx
	// Scan yields the values of the records whose keys begin with prefix, in order, from the key from on. A value
	// is valid until the next one is yielded.
	Scan func(prefix, from []byte, yield func(value []byte) bool)
	// Page returns up to limit values that keep accepts, of the records whose keys begin with prefix, after a
	// cursor. A nil keep accepts all. The total and the next cursor are those of the lists of state.View.
	Page func(prefix []byte, after string, limit int, keep func(value []byte) bool) (values [][]byte, total int, next string)
	// Unfiltered is the same source without the reader's filter; nil if there is no filter.
	Unfiltered *Source
}

// Public returns the source of a list that everybody may read in full.
func (s Source) Public() Source {
	if s.Unfiltered != nil {
		return *s.Unfiltered
	}
	return s
}

// Read returns the cell at a key and its message, which is empty if there is no such record.
func Read[M any, P interface {
	*M
	Message
}](x *Tx, key []byte) (*Cell, *M) {
	c, m := x.At(key), new(M)
	if c.Exists() {
		Decode(c.Value, P(m))
	}
	return c, m
}
