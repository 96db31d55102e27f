// Package connectwire implements the server's side of unary calls in the Connect protocol
// (https://connectrpc.com/docs/protocol): request headers, the body, and the error format.
package connectwire

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"mime"
	"net/http"
	"strconv"
	"time"
)

// The content types of the two codecs.
const (
	JSON  = "application/json"
	Proto = "application/proto"
)

// Code is a gRPC status code.
type Code uint32

const (
	unknown         Code = 2
	invalidArgument Code = 3
	unimplemented   Code = 12
)

// codes holds the name and the HTTP status of each Code.
var codes = [...]struct {
	name   string
	status int
}{
	1: {"canceled", 499}, 2: {"unknown", 500}, 3: {"invalid_argument", 400}, 4: {"deadline_exceeded", 504},
	5: {"not_found", 404}, 6: {"already_exists", 409}, 7: {"permission_denied", 403}, 8: {"resource_exhausted", 429},
	9: {"failed_precondition", 400}, 10: {"aborted", 409}, 11: {"out_of_range", 400}, 12: {"unimplemented", 501},
	13: {"internal", 500}, 14: {"unavailable", 503}, 15: {"data_loss", 500}, 16: {"unauthenticated", 401},
}

// Detail is an encoded protobuf message that describes an error.
type Detail struct {
	Type  string
	Value []byte
}

// Error is a failed call.
type Error struct {
	Code    Code
	Message string
	Details []Detail
	// Reason and Metadata extend the protocol's format. They repeat the ErrorInfo detail as plain JSON for
	// clients without a protobuf library; Connect clients ignore them.
	Reason   string
	Metadata map[string]string
	// Status replaces the HTTP status that belongs to Code, unless it is 0.
	Status int
	// RetryAfter is sent as a header if it is positive.
	RetryAfter time.Duration
}

// Write sends the error as the response.
func (e *Error) Write(w http.ResponseWriter) {
	code := codes[unknown]
	if e.Code > 0 && int(e.Code) < len(codes) {
		code = codes[e.Code]
	}
	if e.Status != 0 {
		code.status = e.Status
	}
	body := struct {
		Code     string              `json:"code"`
		Message  string              `json:"message"`
		Reason   string              `json:"reason,omitempty"`
		Metadata map[string]string   `json:"metadata,omitzero"`
		Details  []map[string]string `json:"details"`
	}{code.name, e.Message, e.Reason, e.Metadata, []map[string]string{}}
	if e.Reason != "" && e.Metadata == nil {
		body.Metadata = map[string]string{}
	}
	for _, d := range e.Details {
		value := base64.RawStdEncoding.EncodeToString(d.Value)
		body.Details = append(body.Details, map[string]string{"type": d.Type, "value": value})
	}
	if e.RetryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(e.RetryAfter.Seconds()))))
	}
	w.Header().Set("Content-Type", JSON)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(code.status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client is gone
}

// Call is what the headers of a request ask for.
type Call struct {
	// Codec is JSON or Proto.
	Codec string
	// Timeout is 0 if the client set none.
	Timeout time.Duration
}

// Negotiate checks the method and the headers of a unary call. If it refuses the call, it has added the headers
// that tell the client what is supported.
func Negotiate(response http.Header, r *http.Request) (Call, *Error) {
	refuse := func(code Code, status int, format string, a ...any) (Call, *Error) {
		return Call{}, &Error{Code: code, Status: status, Message: fmt.Sprintf(format, a...)}
	}
	if r.Method != http.MethodPost {
		response.Set("Allow", http.MethodPost)
		return refuse(unimplemented, http.StatusMethodNotAllowed, "call this method with POST, not %.20s", r.Method)
	}
	codec, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if codec != JSON && codec != Proto {
		response.Set("Accept-Post", JSON+", "+Proto)
		return refuse(invalidArgument, http.StatusUnsupportedMediaType,
			"Content-Type %.60q is not supported: send %s or %s", r.Header.Get("Content-Type"), JSON, Proto)
	}
	if version := r.Header.Get("Connect-Protocol-Version"); version != "" && version != "1" {
		return refuse(invalidArgument, 0, "Connect-Protocol-Version %.20q is not supported: send 1", version)
	}
	if encoding := r.Header.Get("Content-Encoding"); encoding != "" && encoding != "identity" {
		response.Set("Accept-Encoding", "identity")
		return refuse(unimplemented, 0,
			"Content-Encoding %.20q is not supported, only identity: send the request uncompressed", encoding)
	}
	call := Call{Codec: codec}
	if text := r.Header.Get("Connect-Timeout-Ms"); text != "" {
		ms, err := strconv.ParseUint(text, 10, 64)
		if err != nil || len(text) > 10 {
			return refuse(invalidArgument, 0, "Connect-Timeout-Ms %.20q is not a number of at most 10 digits", text)
		}
		call.Timeout = max(time.Nanosecond, time.Duration(ms)*time.Millisecond)
	}
	return call, nil
}

// ReadBody reads a body of at most limit bytes. One that announces more is refused unread. When ctx ends, the read
// is interrupted.
func ReadBody(ctx context.Context, w http.ResponseWriter, r *http.Request, limit int) ([]byte, error) {
	tooLarge := fmt.Errorf("the request has more than %d bytes: split it", limit)
	if r.ContentLength > int64(limit) {
		return nil, tooLarge
	}
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(interrupted)
		_ = http.NewResponseController(w).SetReadDeadline(time.Now()) // fails only for a writer without deadlines
	})
	defer func() {
		if !stop() {
			<-interrupted // w must not be used after the handler has returned
		}
	}()
	body := bytes.NewBuffer(make([]byte, 0, max(0, r.ContentLength)+bytes.MinRead))
	if _, err := body.ReadFrom(io.LimitReader(r.Body, int64(limit)+1)); err != nil {
		return nil, fmt.Errorf("the request ended early: %w", err)
	}
	if body.Len() > limit {
		return nil, tooLarge
	}
	return body.Bytes(), nil
}
