package paging

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"carbonledger/node/api"
)

func TestAll(t *testing.T) {
	for name, c := range map[string]struct {
		// next gives the cursor after each page. A page without an entry is the last.
		next map[string]string
		// atB is the error of page "b".
		atB  error
		want []string
		err  error
	}{
		"one page":              {want: []string{""}},
		"three pages":           {next: map[string]string{"": "b", "b": "c"}, want: []string{"", "b", "c"}},
		"skipping the rest":     {next: map[string]string{"": "b", "b": "c"}, atB: ErrSkipRest, want: []string{"", "b"}},
		"a page fails":          {next: map[string]string{"": "b"}, atB: io.EOF, err: io.EOF},
		"the same cursor again": {next: map[string]string{"": "b", "b": "b"}, err: ErrRepeatedCursor},
		"a cycle":               {next: map[string]string{"": "b", "b": "c", "c": "b"}, err: ErrRepeatedCursor},
		"no cursor":             {next: map[string]string{"": ""}, err: ErrRepeatedCursor},
	} {
		have, err := All(func(cursor string) (items []string, page api.Page, err error) {
			if cursor == "b" {
				err = c.atB
			}
			next, more := c.next[cursor]
			return []string{cursor}, api.Page{Cursor: next, Complete: !more}, err
		})
		if !slices.Equal(have, c.want) || !errors.Is(err, c.err) {
			t.Errorf("%s: %q, %v; want %q, %v", name, have, err, c.want, c.err)
		}
	}
}

func TestFromDoesNotStartOver(t *testing.T) {
	var asked []string
	err := From("b", func(cursor string) (api.Page, error) {
		asked = append(asked, cursor)
		return api.Page{}, nil
	})
	if !slices.Equal(asked, []string{"b"}) || !errors.Is(err, ErrRepeatedCursor) {
		t.Errorf("asked for %q: %v", asked, err)
	}
}

func TestList(t *testing.T) {
	method := func(_ context.Context, in *api.ListLotsRequest, _ ...any) (*api.ListLotsResponse, error) {
		if in.Instrument != "CEA25" {
			return nil, io.EOF
		}
		return &api.ListLotsResponse{Page: api.Page{Cursor: in.Cursor + "a", Complete: in.Cursor != ""}}, nil
	}
	cursors := func(out *api.ListLotsResponse) []string { return []string{out.GetPage().Cursor} }
	in := &api.ListLotsRequest{Instrument: "CEA25"}
	have, err := List(t.Context(), method, in, cursors)
	if !slices.Equal(have, []string{"a", "aa"}) || err != nil || in.Cursor != "" {
		t.Errorf("two pages: %q, %v; the caller's request has the cursor %q", have, err, in.Cursor)
	}
	have, err = List(t.Context(), method, &api.ListLotsRequest{}, cursors)
	if have != nil || !errors.Is(err, io.EOF) {
		t.Errorf("a failure: %q, %v", have, err)
	}
	unpaged := func(context.Context, *struct{}, ...any) (string, error) { return "a b", nil }
	have, err = List(t.Context(), unpaged, &struct{}{}, strings.Fields)
	if !slices.Equal(have, []string{"a", "b"}) || err != nil {
		t.Errorf("a request without a cursor: %q, %v", have, err)
	}
}
