package documents

import (
	"encoding/json"
	"mime"
	"net/http"
	"strings"
	"time"

	"carbonledger/internal/fileref"
)

// This file has what the handlers of files and of the inbox share.

// LedgerTimeout is how long a request waits for a validator. It covers an election.
const LedgerTimeout = 12 * time.Second

// ErrLedger is the answer after LedgerTimeout.
var ErrLedger = Errorf(http.StatusServiceUnavailable, "LEDGER_UNAVAILABLE",
	"the document service cannot reach the ledger, or is still reading it: try again later, or notify its operator")

// Invalid returns an error with the status 400.
func Invalid(format string, a ...any) error {
	return Errorf(http.StatusBadRequest, "BAD_REQUEST", format, a...)
}

// Denied returns an error with the status 403.
func Denied(format string, a ...any) error {
	return Errorf(http.StatusForbidden, "DENIED", format, a...)
}

// OverQuota does not use the status 429, which would send the client to the next instance.
func OverQuota(format string, a ...any) error {
	return Errorf(http.StatusForbidden, "QUOTA_EXCEEDED", format, a...)
}

// Bearer returns a request's token, or "".
func Bearer(r *http.Request) string {
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(token)
	}
	return ""
}

// SetAttachment sets the headers of a download, so that no browser displays or runs it. head is as for FileName.
func SetAttachment(h http.Header, ref *fileref.Ref, head []byte) {
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": FileName(ref, head)}))
	h.Set("ETag", `"`+ref.SHA256+`"`)
}

// WriteJSON sends an answer.
func WriteJSON(w http.ResponseWriter, value any) error {
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(value)
}
