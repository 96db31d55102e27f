package core

import (
	"context"
	"fmt"

	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Fail records an error, which may be nil. The first one ends the visit with an error page.
func (v *Visit) Fail(err error) {
	if err != nil && !api.IsNotFound(err) { // a missing record leaves a list empty, not unreadable
		v.Failures++
	}
	if v.Err == nil {
		v.Err = err
	}
}

// FailUnlessMissing records any error other than "not found".
func (v *Visit) FailUnlessMissing(err error) {
	if !api.IsNotFound(err) {
		v.Fail(err)
	}
}

// Tolerate makes the rest of a function's queries optional. Use it as "defer v.Tolerate()()", which restores v.Err.
func (v *Visit) Tolerate() func() {
	before := v.Err
	return func() { v.Err = before }
}

// Attempt runs queries that a page can do without, and reports whether they succeeded.
func (v *Visit) Attempt(read func()) bool {
	if v.Err != nil {
		return false
	}
	defer v.Tolerate()()
	read()
	return v.Err == nil
}

// List calls a method of a gRPC client for every page of its answer, and joins the pages' items. A list that the ledger
// does not have is empty. A failure sets v.Err.
func List[In, Out, Option, T any](
	v *Visit, method func(context.Context, *In, ...Option) (Out, error), in *In, items func(Out) []T,
) []T {
	if v.Err != nil {
		return nil
	}
	all, err := paging.List(v.Ctx, method, in, items)
	v.FailUnlessMissing(err)
	return all
}

// Lookup reads the records that one page refers to. It makes each query once, and a failed one does not fail the page.
type Lookup struct {
	Visit *Visit
	// Party is the sender of the operations.
	Party string
	// Operations are those that are being signed, if any.
	Operations []tx.Operation
	known      map[string]any
	// ManyOrders reads the own orders as one list, instead of one by one.
	ManyOrders bool
}

// Remembered runs a query once for each result type and key. A failed query yields the zero value.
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

// Fetch calls a method of a gRPC client once for each request. A failed call yields nil.
func Fetch[In, Out, Option any](l *Lookup, method func(context.Context, *In, ...Option) (*Out, error), in *In) *Out {
	return Remembered(l, *in, func() (*Out, error) { return method(l.Visit.Ctx, in) })
}

// Reader returns a reader that formats operations with the names from this lookup.
func (l *Lookup) Reader() *signed.Reader {
	c := l.Visit.Catalog
	return &signed.Reader{Language: l.Visit.Language, Ledger: c.Names(l), Specs: c.Specs(), Verb: c.Verb, Party: l.Party}
}

// Account returns an account's name.
func (l *Lookup) Account(id string) string { return l.Visit.Name(id) }

// Record returns as much of an account as the desk may read.
func (l *Lookup) Record(id string) tx.Party {
	if id == l.Visit.Self.Id {
		return l.Visit.Self
	}
	return Fetch(l, l.Visit.Client.GetParty, &api.GetPartyRequest{Id: id}).GetParty()
}
