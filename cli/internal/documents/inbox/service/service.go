// Package service is the server side of the inbox. Its state is immutable objects in the document service's stores, so
// several instances need no coordination: see storage.go. It never signs or submits a transaction.
package service

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/msglimit"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Config is what the inbox needs from the document service.
type Config struct {
	Stores *store.Set
	// Ledger reads every account. Callers get only public facts from it, and the persons of their own party.
	Ledger       *api.Client
	Domain       tx.Domain
	Authenticate func(*http.Request) (documents.Caller, error)
	// Address names the network that a request comes from.
	Address func(*http.Request) string
	Clocks  func(context.Context) (documents.Clocks, error)
	Logger  *slog.Logger
	Options
}

// Options have defaults: the system clock, and the documented limits.
type Options struct {
	Now    func() time.Time
	Limits Limits
}

// Limits are quotas. Concurrent calls can exceed one by one item for each further instance.
type Limits struct {
	// Open requests of a sender: in all, and to one addressee from an institution or from another party.
	Open, FromInstitution, FromCompany int
	// KeptBytes bounds a sender's requests, including closed ones.
	KeptBytes int
	// Applications in 24 hours from one address and from all, and the open ones for each role that opens accounts.
	PerAddress, PerDay, Waiting int
}

var defaultLimits = Limits{
	Open: 200, FromInstitution: 100, FromCompany: 10, KeptBytes: 256 << 20,
	PerAddress: 10, PerDay: 2000, Waiting: 5000,
}

const (
	maxTextBytes    = inbox.MaxTextBytes
	maxMessageBytes = 8 << 10
)

// Service handles the inbox's routes.
type Service struct {
	Config
	// senders has a mutex for each party. Like applying, it keeps concurrent calls within the quotas.
	senders  sync.Map
	applying sync.Mutex
	// These keep lists cheap, and Maintain clears them. ended has the IDs of closed requests, with the party that
	// still lists each, if any. outlines has the large events without their signatures, by key.
	ended, outlines sync.Map
}

// New returns the service.
func New(c Config) *Service {
	c.Limits = cmp.Or(c.Limits, defaultLimits)
	if c.Now == nil {
		c.Now = time.Now
	}
	return &Service{Config: c}
}

// Handler is an HTTP handler whose caller reports the error.
type Handler = func(http.ResponseWriter, *http.Request) error

// Routes returns the handlers by their patterns.
func (s *Service) Routes() map[string]Handler {
	const requests, applications = inbox.RequestsPath, inbox.ApplicationsPath
	return map[string]Handler{
		"POST " + requests:                      route(s.writer, s.postRequest),
		"GET " + requests:                       route(s.Authenticate, s.listRequests),
		"GET " + requests + "/{id}":             route(s.Authenticate, s.getRequest),
		"POST " + requests + "/{id}/return":     route(s.writer, s.returnRequest),
		"POST " + requests + "/{id}/withdraw":   route(s.writer, s.withdrawRequest),
		"POST " + inbox.ApplicantPath:           route(s.applicant, s.apply),
		"GET " + inbox.ApplicantPath:            route(s.applicant, s.ownApplication),
		"GET " + applications:                   route(s.Authenticate, s.listApplications),
		"GET " + applications + "/{id}":         route(s.Authenticate, s.getApplication),
		"POST " + applications + "/{id}/return": route(s.writer, s.returnApplication),
	}
}

func route[Who, Answer any](identify func(*http.Request) (Who, error), serve func(*http.Request, Who) (Answer, error)) Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		who, err := identify(r)
		if err != nil {
			return err
		}
		answer, err := serve(r, who)
		if err != nil {
			return err
		}
		text, err := json.Marshal(answer)
		if err != nil {
			return err
		}
		admission.Shrink(r.Context(), len(text))
		w.Header().Set("Content-Type", "application/json")
		_, err = w.Write(append(text, '\n'))
		return err
	}
}

func (s *Service) writer(r *http.Request) (documents.Caller, error) {
	caller, err := s.Authenticate(r)
	return caller, cmp.Or(err, caller.CheckWrite())
}

func (s *Service) now() tx.Instant { return tx.Instant(s.Now().UnixMilli()) }

// messageLimits fit the largest posting, with room for fields of later releases.
var messageLimits = msglimit.Limits{Items: 8 * cosigning.MaxParts, Depth: 8, Escapes: maxPostingBytes}

// readJSON reads the body of a POST.
func (s *Service) readJSON(r *http.Request, limit int64, into any) error {
	// A repeat writes nothing, and must not acknowledge what too few stores took.
	if err := s.Stores.Writable(); err != nil {
		return err
	}
	size := limit
	if r.ContentLength >= 0 {
		size = min(size, r.ContentLength)
	}
	if err := admission.Hold(r.Context(), size); err != nil {
		return err
	}
	body := bytes.NewBuffer(make([]byte, 0, size+2*bytes.MinRead)) // so that it never grows
	if _, err := body.ReadFrom(io.LimitReader(r.Body, limit+1)); err != nil {
		return err
	}
	text := body.Bytes()
	if int64(len(text)) > limit {
		return documents.Errorf(http.StatusRequestEntityTooLarge, "TOO_LARGE", "the message exceeds %d KiB: send less at once", limit>>10)
	}
	if err := messageLimits.CheckJSON(text); err != nil {
		return documents.Invalid("%v: send at most %d transactions", err, cosigning.MaxParts)
	}
	if err := admission.Hold(r.Context(), memoryFor(int64(len(text)))); err != nil {
		return err
	}
	admission.Spend(r.Context(), time.Duration(len(text))*admission.PriceJSONByte)
	if err := json.Unmarshal(text, into); err != nil {
		return documents.Invalid("the message is not valid JSON: %v", err)
	}
	return nil
}

// readClosing returns the event for a return or a withdrawal.
func (s *Service) readClosing(r *http.Request, by string, state inbox.State) (e event, err error) {
	var in inbox.Closing
	if err := s.readJSON(r, maxMessageBytes, &in); err != nil {
		return e, err
	}
	e = event{Time: s.now(), Party: by, Closes: state}
	if e.Reason, err = cleanText("reason", in.Reason); err == nil && e.Reason == "" && state == inbox.Returned {
		err = documents.Invalid("a return needs a reason: say what must change")
	}
	return e, err
}

func cleanText(name, text string) (string, error) {
	if len(text) > maxTextBytes {
		return "", documents.Invalid("the %s has %d bytes: shorten it to %d (%d Chinese characters)",
			name, len(text), maxTextBytes, maxTextBytes/3)
	}
	text, err := parse.Paragraph(text)
	if err != nil {
		return "", documents.Invalid("the %s %v", name, err)
	}
	return text, nil
}

// account returns nil if there is none.
func (s *Service) account(ctx context.Context, id string) (*tx.Party, error) {
	admission.Spend(ctx, admission.PriceQuery)
	ctx, cancel := context.WithTimeout(ctx, documents.LedgerTimeout)
	defer cancel()
	switch out, err := s.Ledger.GetParty(ctx, &api.GetPartyRequest{Id: id}); {
	case err == nil:
		return &out.Party, nil
	case api.IsNotFound(err), api.IsBadRequest(err):
		return nil, nil
	}
	return nil, documents.ErrLedger
}

func notFound(what string) error {
	return documents.Errorf(http.StatusNotFound, "NOT_FOUND", "the inbox has no %s; it keeps each for %d days", what, retention/day)
}

func closed(s inbox.Status) error {
	return documents.Errorf(http.StatusConflict, "CLOSED",
		"%s is already %s, and cannot be changed: its sender can make a new one", s.ID, s.State)
}
