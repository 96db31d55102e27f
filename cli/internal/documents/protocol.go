// Package documents is the client of the document service, with the messages that both sides use.
// docs/reference/documents-api.md specifies the routes. The packages below it make up the service.
package documents

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"carbonledger/internal/fileref"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

// TokenMethod is the only API method that a token for the service must open. To write, a token must name it.
const TokenMethod = "AuthorizeFiles"

// NotInCopy is the reason for what an audited copy lacks, and the service may have.
const NotInCopy = "NOT_IN_COPY"

// File is a file that the ledger names.
type File struct {
	fileref.Ref
	// Index and Time are those of the newest transaction with this Ref.
	Index uint64     `json:"index"`
	Time  tx.Instant `json:"time"`
	// Uploaded is set if the service has received the file.
	Uploaded bool `json:"uploaded"`
	// Superseded is set if a newer version of the record no longer names the file.
	Superseded bool `json:"superseded"`
}

// Due reports whether the sender still has to upload the file.
func (f *File) Due() bool { return !f.Uploaded && !f.Superseded }

// UploadStatus says whether a party's own records name a hash.
type UploadStatus struct {
	Named bool `json:"named"`
}

// Usage is a party's quota for the current year, in bytes, with a page of its uploads that no record names.
type Usage struct {
	Year  tx.Year       `json:"year"`
	Used  int64         `json:"used"`
	Quota int64         `json:"quota"`
	Files []UnnamedFile `json:"files"`
	Next  string        `json:"next"`
}

// UnnamedFile is an upload that no record names.
type UnnamedFile struct {
	SHA256   string     `json:"sha256"`
	Size     int64      `json:"size"`
	Received tx.Instant `json:"received"`
	// NamedBy is the open request or prepared transaction that prevents its removal, if any.
	NamedBy string `json:"named_by"`
}

// MaxDue is the number of files after which the list of those that are due ends.
const MaxDue = 100

// MaxRemovals is the number of uploads that one request can remove.
const MaxRemovals = 50

// Removal lists the hashes that a request has removed. The others were absent.
type Removal struct {
	Removed []string `json:"removed"`
}

// Listing is a page of a folder.
type Listing struct {
	Files []File `json:"files"`
	// Next is the cursor of the next page; empty at the end.
	Next string `json:"next"`
}

// Caller is an authenticated party.
type Caller struct {
	Party string
	Role  tx.Role
	// Writes is set if the key has a right besides viewing, and the token names TokenMethod. General tokens only read.
	Writes bool
}

// CheckWrite refuses a caller that may only read.
func (c Caller) CheckWrite() error {
	if c.Writes {
		return nil
	}
	return Denied("this key or token of %s may only view: use a key that may sign, and make a token with --methods %s", c.Party, TokenMethod)
}

// Error is a failure that the service reports. It is the body of every response with a status from 400 on.
type Error struct {
	Status int `json:"-"`
	// Reason is a stable name, such as HASH_MISMATCH.
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

func (e *Error) Error() string { return e.Message }

// Errorf returns an *Error.
func Errorf(status int, reason, format string, a ...any) error {
	return &Error{status, reason, fmt.Sprintf(format, a...)}
}

// StatusOf returns the HTTP status of an *Error, and 0 for any other error.
func StatusOf(err error) int {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Status
	}
	return 0
}

// Unavailable reports whether the service or one of its stores is at fault, so that the same request may succeed later.
func Unavailable(err error) bool {
	return StatusOf(err) >= http.StatusInternalServerError || StatusOf(err) == http.StatusTooManyRequests
}

// Lacks reports whether a download failed because the file was never uploaded, or is lost.
func Lacks(err error) bool {
	return StatusOf(err) == http.StatusNotFound || StatusOf(err) == http.StatusGone
}

// FileURL is the address of a file at a service, which is given as URL or NAME=URL.
func FileURL(base string, folder fileref.Folder, sha256 string) string {
	_, base = secure.Endpoint(base)
	return strings.TrimRight(base, "/") + "/v1/files/" + string(folder) + "/" + sha256
}

// Results of checking a file.
const (
	Intact      = "intact"
	Repaired    = "repaired"
	NotUploaded = "not uploaded"
	// Superseded files were never uploaded, and only earlier versions of records name them.
	Superseded = "superseded"
	// Missing and Damaged files were uploaded, and no store has a good copy.
	Missing = "missing"
	Damaged = "damaged"
	// Archived files have a good copy, and one in an archive class that was not read.
	Archived = "archived"
	// Unrepaired files have a good copy, but not in every store.
	Unrepaired = "unrepaired"
	// Unchecked files could not be read from any store, or are absent and were named before the record
	// of uploads began. The operator can accept that nothing is known about the latter, which are then WrittenOff.
	Unchecked  = "unchecked"
	WrittenOff = "written off"
)

// CheckEvent is one line of the answer to a check. Lines without a file or a summary show progress.
type CheckEvent struct {
	Checked int `json:"checked"`
	// File and Result describe one mention of a file that was not intact.
	File   *File  `json:"file,omitempty"`
	Result string `json:"result,omitempty"`
	// Summary ends the answer.
	Summary *CheckSummary `json:"summary,omitempty"`
}

// CheckSummary is the outcome of a check.
type CheckSummary struct {
	// Results counts files by their result.
	Results map[string]int `json:"results"`
	// Errors are faults of whole stores, or why the check ended early.
	Errors []string `json:"errors"`
	// RecordedSince is when the service's record of uploads began.
	RecordedSince string `json:"recorded_since,omitempty"`
}
