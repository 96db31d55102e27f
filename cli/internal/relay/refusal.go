package relay

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"carbonledger/node/api"
)

// refusal is an error in the format of the HTTP API.
type refusal struct {
	status                int
	code, reason, message string
}

var (
	badRequest   = refusal{status: http.StatusBadRequest, code: "invalid_argument", reason: "BAD_REQUEST"}
	badCursor    = refusal{status: http.StatusBadRequest, code: "invalid_argument", reason: "BAD_CURSOR"}
	futureCursor = refusal{status: http.StatusBadRequest, code: "out_of_range", reason: "BAD_CURSOR"}
	notFound     = refusal{status: http.StatusNotFound, code: "not_found", reason: "NOT_FOUND"}
	overloaded   = refusal{status: http.StatusTooManyRequests, code: "resource_exhausted", reason: "OVERLOADED"}
	unavailable  = refusal{status: http.StatusServiceUnavailable, code: "unavailable", reason: "NOT_CURRENT"}
)

func (r refusal) with(format string, a ...any) *refusal {
	r.message = fmt.Sprintf(format, a...)
	return &r
}

func (r *refusal) Error() string { return r.message }

// refusalOf explains an error without the validator's address, which may be internal.
func refusalOf(err error) *refusal {
	if own, ok := errors.AsType[*refusal](err); ok {
		return own
	}
	_, message, _ := strings.Cut(err.Error(), " desc = ")
	switch {
	case api.IsNotFound(err):
		return notFound.with("%s", message)
	case api.IsBadRequest(err):
		return badRequest.with("%s", message)
	}
	return unavailable.with("no validator is current, or none has reached min_height: retry, or use another site")
}

func (r *refusal) write(w http.ResponseWriter) {
	if r.status == overloaded.status || r.status == unavailable.status {
		w.Header().Set("Retry-After", "2")
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(r.status)
	_ = json.NewEncoder(w).Encode(map[string]any{ // fails only if the client is gone
		"code": r.code, "message": r.message, "reason": r.reason, "metadata": struct{}{}, "details": []any{},
	})
}
