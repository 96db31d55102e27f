// Package paging reads a node's lists page by page.
package paging

import (
	"context"
	"errors"
	"reflect"

	"carbonledger/node/api"
)

// ErrSkipRest is returned by a page's reader to end Each early, without an error.
var ErrSkipRest = errors.New("skip the remaining pages")

// ErrRepeatedCursor means that a node's pages would never end.
var ErrRepeatedCursor = errors.New("the node sent the same page twice: ask another node")

// Each calls read with the cursor of every page of a list, until a page is complete or read returns an error.
func Each(read func(cursor string) (api.Page, error)) error { return From("", read) }

// From is Each for the pages from a cursor on.
func From(cursor string, read func(cursor string) (api.Page, error)) error {
	seen := map[string]bool{"": true, cursor: true}
	for {
		page, err := read(cursor)
		switch {
		case errors.Is(err, ErrSkipRest):
			return nil
		case err != nil || page.Complete:
			return err
		case seen[page.Cursor]:
			return ErrRepeatedCursor
		}
		cursor, seen[page.Cursor] = page.Cursor, true
	}
}

// All returns the items of every page of a list. It returns none with an error.
func All[T any](read func(cursor string) ([]T, api.Page, error)) ([]T, error) {
	var all []T
	err := Each(func(cursor string) (api.Page, error) {
		items, page, err := read(cursor)
		all = append(all, items...)
		return page, err
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// List is All for a method of a gRPC client. It sends copies of the request, with each page's cursor in the field
// Cursor. A request without that field has one page. items must accept a nil response, as generated getters do.
func List[In, Out, Option, T any](
	ctx context.Context, method func(context.Context, *In, ...Option) (Out, error), in *In, items func(Out) []T,
) ([]T, error) {
	return All(func(cursor string) ([]T, api.Page, error) {
		request := *in
		field := reflect.ValueOf(&request).Elem().FieldByName("Cursor")
		if !field.IsValid() {
			out, err := method(ctx, &request)
			return items(out), api.Page{Complete: true}, err
		}
		field.SetString(cursor)
		out, err := method(ctx, &request)
		return items(out), any(out).(interface{ GetPage() api.Page }).GetPage(), err
	})
}
