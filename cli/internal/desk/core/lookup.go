package core

import (
	"fmt"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Lookup reads the records that one page refers to. It makes each query once, and a failed one does not fail the page.
type Lookup struct {
	Visit *Visit
	Party string
	// Operations are those that are being signed, if any.
	Operations []tx.Operation
	known      map[string]any
	// ManyOrders reads the own orders as one list, instead of one by one.
	ManyOrders bool
}

func (l *Lookup) Reader() *signed.Reader {
	c := l.Visit.Catalog
	return &signed.Reader{Language: l.Visit.Language, Ledger: c.Names(l), Specs: c.Specs(), Verb: c.Verb, Party: l.Party}
}

// Remembered returns the result of a query, which its type and a key identify. That of a failed one is the zero value.
func Remembered[T any](l *Lookup, key any, read func() (T, error)) (found T) {
	name := fmt.Sprintf("%T %v", found, key)
	if earlier, ok := l.known[name]; ok {
		return earlier.(T)
	}
	l.Visit.Attempt(func() {
		if result, err := read(); err == nil {
			found = result
		}
	})
	if l.known == nil {
		l.known = map[string]any{}
	}
	l.known[name] = found
	return found
}

func (l *Lookup) Account(id string) string { return l.Visit.Name(id) }

// Record has as much of an account as the desk may read.
func (l *Lookup) Record(id string) tx.Party {
	if id == l.Visit.Self.Id {
		return l.Visit.Self
	}
	return Remembered(l, id, func() (*api.GetPartyResponse, error) {
		return l.Visit.Client.GetParty(l.Visit.Ctx, &api.GetPartyRequest{Id: id})
	}).GetParty()
}

// Referent is a record that an operation names only by its number. It is a node's word, and is not signed.
type Referent struct {
	*Lookup
	// Title is empty if the operation refers to no record, and facts if the record cannot be read.
	Title string
	Facts page.Facts
	// Holder owns the allowances, where that is not the sender.
	Holder, Instrument string
	Side               tx.Side
	// Tonnes is set if the operation has no quantity of its own.
	Tonnes tx.Tonnes
}

// Fact adds a value of the record, unless it is empty.
func (r *Referent) Fact(zh, en string, value any) {
	if shown := r.Visit.Show(value); shown != "" && shown != page.None {
		r.Facts = append(r.Facts, page.Fact{Label: r.Visit.T(zh, en), Value: shown})
	}
}

// Vintage adds the record's instrument.
func (r *Referent) Vintage(instrument string) {
	r.Instrument = instrument
	r.Fact("品种", "Vintage", instrument)
}

// Referent reads the record that an operation refers to, if there is one.
func (l *Lookup) Referent(op *tx.Operation) *Referent {
	r := &Referent{Lookup: l}
	if describe := l.Visit.Catalog.Of(op).Referent; describe != nil {
		describe(r, op)
	}
	return r
}
