package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/service"
	"carbonledger/node/api"
)

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.open.RLock()
	defer s.open.RUnlock()
	if s.closed {
		panic(http.ErrAbortHandler)
	}
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("Cache-Control", "no-store")
	s.mux.ServeHTTP(w, r)
}

// handle adds a route with admission control, deadlines, error responses and metrics.
func (s *Server) handle(pattern string, kind admission.Kind, handler func(http.ResponseWriter, *http.Request) error) {
	s.metrics.requests.WithLabelValues(pattern, strconv.Itoa(http.StatusTooManyRequests)) // so that a rate shows the first one
	s.mux.HandleFunc(pattern, func(raw http.ResponseWriter, r *http.Request) {
		w := &response{ResponseWriter: raw, control: http.NewResponseController(raw)}
		tooManyHeaders := len(r.Header) > maxHeaders
		if tooManyHeaders { // its refusal waits like any request, so free their memory
			r.Header = http.Header{"X-Forwarded-For": r.Header.Values("X-Forwarded-For")}
		}
		r = r.WithContext(api.WithConfirmation(r.Context(), new(api.Confirmation)))
		if r.ContentLength != 0 {
			_ = w.control.SetReadDeadline(time.Now().Add(stallTimeout)) // also for a body that only net/http reads
		}
		err := s.admission.Run(r.Context(), s.payer(r), kind, func(ctx context.Context) error {
			if tooManyHeaders {
				return documents.Invalid("the request has more than %d headers: send fewer", maxHeaders)
			}
			// This copies the request, so that its body can be replaced: net/http inspects that of the original.
			r := r.WithContext(ctx)
			if r.ContentLength != 0 {
				r.Body = &requestBody{r.Body, ctx, w.control, time.Now().Add(stallTimeout)}
			}
			return handler(w, r)
		})
		if err != nil && w.status == 0 {
			s.refuse(w, r, err)
		}
		s.metrics.requests.WithLabelValues(pattern, strconv.Itoa(cmp.Or(w.status, http.StatusOK))).Inc()
	})
}

func (s *Server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	refusal := forCaller(err)
	if documents.StatusOf(err) == 0 && r.Context().Err() == nil {
		s.log.Error("request failed", "route", r.Pattern, "error", err)
	}
	if refusal.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	if r.ContentLength != 0 {
		w.Header().Set("Connection", "close") // answer without waiting for the body
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(refusal.Status)
	_ = documents.WriteJSON(w, refusal) // the caller may have gone
}

// forCaller hides the paths and addresses in an error.
func forCaller(err error) *documents.Error {
	const remedy = "try again later, or notify its operator"
	fault, isFault := errors.AsType[*store.Fault](err)
	switch {
	case documents.StatusOf(err) != 0:
	case store.Refused(err) != "":
		err = documents.Errorf(http.StatusServiceUnavailable, "OBJECT_REFUSED",
			"%s in a bucket of the document service prevents this: notify its operator", store.Refused(err))
	case isFault && service.DiskFull(fault.Cause):
		err = documents.Errorf(http.StatusInsufficientStorage, "STORE_FULL", "the %s of the document service is full: %s", fault.Role, remedy)
	case isFault:
		err = documents.Errorf(http.StatusServiceUnavailable, "STORE_UNAVAILABLE",
			"the %s of the document service is unavailable: %s", fault.Role, remedy)
	default:
		err = documents.Errorf(http.StatusInternalServerError, "INTERNAL", "the document service failed: %s", remedy)
	}
	refusal, _ := errors.AsType[*documents.Error](err)
	return refusal
}

const (
	maxHeaders = 100
	// stallTimeout ends a transfer that makes no progress.
	stallTimeout = 30 * time.Second
	// timePerByte ends an upload that is slower than 4 kB/s.
	timePerByte = time.Second / 4000
)

// response records the status, and gives each write its own deadline.
type response struct {
	http.ResponseWriter
	control *http.ResponseController
	status  int
}

func (w *response) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *response) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

func (w *response) Write(b []byte) (int, error) {
	w.status = cmp.Or(w.status, http.StatusOK)
	_ = w.control.SetWriteDeadline(time.Now().Add(stallTimeout)) // on a closed connection, Write fails too
	return w.ResponseWriter.Write(b)
}

// requestBody ends slow uploads, and reports every failure as the caller's.
type requestBody struct {
	io.ReadCloser
	ctx      context.Context
	control  *http.ResponseController
	deadline time.Time
}

func (b *requestBody) Read(p []byte) (int, error) {
	_ = b.control.SetReadDeadline(b.deadline)
	n, err := b.ReadCloser.Read(p)
	left := min(stallTimeout, time.Until(b.deadline)+time.Duration(n)*timePerByte)
	admission.Spend(b.ctx, admission.PriceEntry+3*time.Duration(n)*admission.PriceByte) // for the spool and two stores
	b.deadline = time.Now().Add(left)
	if errors.Is(err, io.EOF) {
		_ = b.control.SetReadDeadline(time.Time{}) // it would cancel the request while the stores are written
	} else if err != nil {
		err = documents.Errorf(http.StatusRequestTimeout, "INTERRUPTED",
			"the upload was interrupted or too slow, and nothing was stored: send it again")
	}
	return n, err
}
