package api

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/protoadapt"
	"google.golang.org/protobuf/types/known/durationpb"

	"carbonledger/tx"
)

// errorDomain is the domain of every ErrorInfo of this service.
const errorDomain = "carbonledger"

// Reasons of an ErrorInfo besides the names of tx.Reason. They are stable.
const (
	reasonBadRequest       = "BAD_REQUEST"
	reasonBadCursor        = "BAD_CURSOR"
	reasonNotFound         = "NOT_FOUND"
	reasonHeightNotReached = "HEIGHT_NOT_REACHED"
	reasonHeightNotKnown   = "HEIGHT_NOT_KNOWN"
	reasonOverloaded       = "OVERLOADED"
	reasonNotDone          = "NOT_DONE"
	reasonOutcomeUnknown   = "OUTCOME_UNKNOWN"
	reasonNotSigned        = "READ_NOT_SIGNED"
	reasonBadSignature     = "READ_BAD_SIGNATURE"
	reasonClock            = "READ_CLOCK"
	reasonNoRight          = "READ_NO_RIGHT"
	reasonBadToken         = "READ_BAD_TOKEN"
	reasonStopping         = "STOPPING"
	reasonFailed           = "NODE_FAILED"
	reasonArchived         = "ARCHIVED"
	reasonNotCurrent       = "NOT_CURRENT"
	reasonClientTooOld     = "CLIENT_TOO_OLD"
	reasonQueryTooLarge    = "QUERY_TOO_LARGE"
	reasonVersionNotActive = "VERSION_NOT_ACTIVE"
	reasonAuditedCopy      = "AUDITED_COPY"
)

// failure is a gRPC error in the making.
type failure struct {
	code     codes.Code
	reason   string
	text     string
	metadata map[string]string
	// retry is when asking again may help; 0: it will not.
	retry time.Duration
}

// Errors quote their input, and must stay short whatever it is: maxQuoted bounds one value and maxErrorText the
// whole message.
const maxQuoted, maxErrorText = 200, 1500

// shorten cuts the middle out of a long text. The start names the cause and the end the remedy.
func shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	head, tail := text[:limit/2], text[len(text)-limit/2:]
	return strings.ToValidUTF8(head, "") + "…" + strings.ToValidUTF8(tail, "")
}

// describe is fmt.Sprintf with shortened arguments: quoting megabytes would cost more than the request itself.
func describe(format string, a ...any) string {
	for i, v := range a {
		if text, ok := v.(string); ok {
			a[i] = shorten(text, maxQuoted)
		}
	}
	return fmt.Sprintf(format, a...)
}

func (f failure) err() error {
	for name, value := range f.metadata {
		f.metadata[name] = shorten(value, maxErrorText)
	}
	details := []protoadapt.MessageV1{protoadapt.MessageV1Of(&errdetails.ErrorInfo{Reason: f.reason, Domain: errorDomain, Metadata: f.metadata})}
	if f.retry > 0 {
		details = append(details, protoadapt.MessageV1Of(&errdetails.RetryInfo{RetryDelay: durationpb.New(f.retry)}))
	}
	s := status.New(f.code, strings.ToValidUTF8(shorten(f.text, maxErrorText), "?"))
	with, err := s.WithDetails(details...)
	if err != nil {
		return s.Err()
	}
	return with.Err()
}

func badRequest(format string, a ...any) error {
	return failure{code: codes.InvalidArgument, reason: reasonBadRequest, text: describe(format, a...)}.err()
}

func notFound(height uint64, format string, a ...any) error {
	return failure{
		code: codes.NotFound, reason: reasonNotFound, metadata: atHeight(height),
		text: describe(format, a...) + fmt.Sprintf(" (at height %d)", height),
	}.err()
}

func overloaded(what string) error {
	return failure{code: codes.ResourceExhausted, reason: reasonOverloaded, retry: againTime, text: what + ": retry, or use another node"}.err()
}

// crowded is overloaded where a budget has no room for one more.
func crowded(what string) error {
	return overloaded("too many " + what + " at once, in all or from your address")
}

func atHeight(h uint64) map[string]string {
	return map[string]string{"height": strconv.FormatUint(h, 10)}
}

// refused is a transaction that no block takes.
func refused(r *tx.Rejection, text string) error {
	m := map[string]string{
		"operation": strconv.FormatUint(uint64(r.Operation), 10), "reason_number": strconv.FormatUint(uint64(r.Reason), 10),
		"have": strconv.FormatInt(r.Have, 10), "want": strconv.FormatInt(r.Want, 10),
	}
	m["explanation"], m["explanation_chinese"] = explain(r)
	if r.Subject != "" && utf8.ValidString(r.Subject) {
		m["subject"] = r.Subject
	}
	return failure{code: codes.InvalidArgument, reason: r.Reason.String(), metadata: m, text: text}.err()
}

// metadataExecuted says how many transactions of a request have receipts, if a quota was used up after them.
const metadataExecuted = "executed"

// submitFailure tells what became of transactions without a receipt.
func submitFailure(err error) error {
	var no *tx.Rejection
	switch {
	case errors.As(err, &no):
		return refused(no, err.Error())
	case errors.Is(err, ErrOverloaded):
		retry := 200 * time.Millisecond
		var later interface{ RetryAfter() time.Duration } // a party has used up its quota
		if errors.As(err, &later) {
			retry = later.RetryAfter()
		}
		return failure{code: codes.ResourceExhausted, reason: reasonOverloaded, retry: retry, text: err.Error()}.err()
	case errors.Is(err, ErrWithoutEffect):
		return failure{code: codes.Unavailable, reason: reasonNotDone, retry: 200 * time.Millisecond, text: err.Error()}.err()
	}
	var partly interface {
		error
		RetryAfter() time.Duration
		Executed() int
	}
	if errors.As(err, &partly) {
		return failure{
			code: codes.Unavailable, reason: reasonOutcomeUnknown, retry: partly.RetryAfter(), text: partly.Error(),
			metadata: map[string]string{metadataExecuted: strconv.Itoa(partly.Executed())},
		}.err()
	}
	// Whatever else went wrong, the transactions may be on their way.
	return failure{code: codes.Unavailable, reason: reasonOutcomeUnknown, retry: 100 * time.Millisecond, text: err.Error()}.err()
}

// viewFailure tells why a state could not be shown; have is the height that
// the node has.
func viewFailure(ctx context.Context, err error, have, want uint64) error {
	switch {
	case ctx.Err() != nil && errors.Is(ctx.Err(), context.Canceled):
		return status.FromContextError(ctx.Err()).Err()
	case infoOf(err).GetReason() == reasonAuditedCopy:
		return err
	case errors.Is(err, context.DeadlineExceeded):
		// The node has waited already: it may be asked again at once.
		m := atHeight(have)
		m["have"], m["want"] = strconv.FormatUint(have, 10), strconv.FormatUint(want, 10)
		return failure{
			code: codes.Unavailable, reason: reasonHeightNotReached, metadata: m, retry: 100 * time.Millisecond,
			text: fmt.Sprintf("this node is at height %d, not yet at %d: retry, or use another node", have, want),
		}.err()
	}
	return failure{code: codes.Unavailable, reason: reasonFailed, text: fmt.Sprintf("this node cannot read its state: %v", err)}.err()
}

// tooFar refuses to wait for a height that will not come in time.
func tooFar(have, want uint64) error {
	m := atHeight(have)
	m["have"], m["want"] = strconv.FormatUint(have, 10), strconv.FormatUint(want, 10)
	return failure{
		code: codes.OutOfRange, reason: reasonHeightNotKnown, metadata: m,
		text: fmt.Sprintf("min_height %d is far above %d, the newest height that this node knows of: use a height from this network's receipts or responses, or ask another node", want, have),
	}.err()
}

// broken is a failure to read the node's own store.
func broken(err error) error {
	if _, ok := status.FromError(err); ok {
		return err
	}
	if gone := archived(err); gone != nil {
		return gone
	}
	var busy interface {
		error
		Busy()
	}
	if errors.As(err, &busy) {
		return failure{code: codes.ResourceExhausted, reason: reasonOverloaded, retry: time.Second, text: busy.Error() + ", or ask another node"}.err()
	}
	return failure{code: codes.Internal, reason: reasonFailed, text: fmt.Sprintf("this node failed to read its state: %v", err)}.err()
}

// archived is the answer where an entry of the log was dropped on this node; nil
// where the error is another one.
func archived(err error) error {
	var gone interface {
		error
		Archived() (index uint64, url string)
	}
	if !errors.As(err, &gone) {
		return nil
	}
	index, url := gone.Archived()
	return failure{
		code: codes.FailedPrecondition, reason: reasonArchived, metadata: map[string]string{"index": strconv.FormatUint(index, 10), "url": url},
		text: gone.Error() + ": ask another node, or the archive: \"receipt get\" and \"audit\" take its URL",
	}.err()
}

// infoOf is our ErrorInfo of an error, nil where it has none.
func infoOf(err error) *errdetails.ErrorInfo {
	s, ok := status.FromError(err)
	if !ok {
		return nil
	}
	for _, d := range s.Details() {
		if info, ok := d.(*errdetails.ErrorInfo); ok && info.Domain == errorDomain {
			return info
		}
	}
	return nil
}

// IsNotFound reports whether a node said that there is no such thing.
func IsNotFound(err error) bool {
	info := infoOf(err)
	return info != nil && info.Reason == reasonNotFound
}

// NotSigned reports whether a node refused a request for its signature or its time: the
// same one unsigned may have an answer.
func NotSigned(err error) bool { return status.Code(err) == codes.Unauthenticated }

// RetryAfter is when a node said that asking it again may help, 0 where it did not.
func RetryAfter(err error) time.Duration {
	for _, d := range status.Convert(err).Details() {
		if r, ok := d.(*errdetails.RetryInfo); ok {
			return max(0, r.RetryDelay.AsDuration())
		}
	}
	return 0
}

// IsBadRequest says whether a node refused a question for its form, which no other node would take either.
func IsBadRequest(err error) bool { return status.Code(err) == codes.InvalidArgument }

// IsDenied reports whether a node refused a query because the reader may not see its answer.
func IsDenied(err error) bool { return status.Code(err) == codes.PermissionDenied }

// IsUnavailable reports whether a request failed because no node answered it in time, so that trying again may help.
func IsUnavailable(err error) bool {
	code := status.Code(err)
	return code == codes.Unavailable || code == codes.DeadlineExceeded || code == codes.ResourceExhausted ||
		errors.Is(err, context.DeadlineExceeded)
}

// notAdmitted is the error of a submission that a node refused before consensus. The node's message already contains
// the rejection's.
type notAdmitted struct {
	rejection *tx.Rejection
	answer    error
}

func (e *notAdmitted) Error() string   { return fmt.Sprintf("%v: %v", ErrWithoutEffect, e.answer) }
func (e *notAdmitted) Unwrap() []error { return []error{ErrWithoutEffect, e.rejection, e.answer} }
