// Package feedhttp parses requests for a feed of server-sent events, for validators and the relay alike.
package feedhttp

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// ErrCursor marks a cursor that is not a number.
var ErrCursor = errors.New("use the number of the last event received")

// Position reads where a request wants to begin. A browser that reconnects sends Last-Event-ID. others are the further
// parameters that the feed has.
func Position(r *http.Request, others ...string) (after uint64, once bool, err error) {
	query, known := r.URL.Query(), slices.Concat(others, []string{"after"})
	for name := range query {
		if name != "once" && !slices.Contains(known, name) {
			return 0, false, fmt.Errorf("there is no parameter %.40q: use %s or once", name, strings.Join(known, ", "))
		}
	}
	if query.Has("once") {
		if once, err = strconv.ParseBool(cmp.Or(query.Get("once"), "true")); err != nil {
			return 0, false, fmt.Errorf("once %.40q: use true or false", query.Get("once"))
		}
	}
	text := cmp.Or(r.Header.Get("Last-Event-ID"), query.Get("after"), "0")
	if after, err = strconv.ParseUint(text, 10, 64); err != nil {
		return 0, false, fmt.Errorf("after %.40q: %w", text, ErrCursor)
	}
	return after, once, nil
}
