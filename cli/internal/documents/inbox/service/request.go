package service

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"path"
	"slices"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// header is the part of a request that never changes.
type header struct {
	// Bodies is the key of the object with the encoded bodies, and IDs are their transactions' IDs.
	Bodies string   `json:"bodies"`
	IDs    [][]byte `json:"ids"`
	// Expiry is the earliest of the transactions, in ledger time; 0 for none.
	Expiry      tx.Instant `json:"expiry,omitempty"`
	Note        string     `json:"note,omitempty"`
	Fingerprint string     `json:"fingerprint,omitempty"`
	Height      uint64     `json:"height,omitempty"`
	// Applications are the IDs of those whose accounts the request opens.
	Applications []string `json:"applications,omitempty"`
}

// signatures are those of one key, one for each transaction. Dry may be empty.
type signatures struct {
	inbox.Signer
	Booking [][]byte `json:"booking"`
	Dry     [][]byte `json:"dry,omitempty"`
}

// request is the sum of a request's events.
type request struct {
	inbox.Status
	header
	sender    string
	to        []string
	signers   []signatures
	accepted  int
	withdrawn bool
}

func (q *request) signer(key string) int {
	return slices.IndexFunc(q.signers, func(s signatures) bool { return s.Key == key })
}

func (q *request) involves(party string) bool {
	return party == q.sender || slices.Contains(q.to, party)
}

func (q *request) apply(e event) {
	q.withdrawn = q.withdrawn || e.Closes == inbox.Withdrawn
	for _, party := range e.To {
		if !q.involves(party) {
			q.to = append(q.to, party)
		}
	}
	for _, s := range e.Signatures {
		if i := q.signer(s.Key); i < 0 {
			q.signers = append(q.signers, s)
		} else if q.signers[i].Dry == nil {
			q.signers[i].Dry = s.Dry
		}
	}
}

// loadRequest returns nil both if there is no such request and if it does not involve the reader.
func (s *Service) loadRequest(ctx context.Context, id, reader string) (*request, error) {
	h, err := s.load(ctx, dirRequests, id)
	if h == nil {
		return nil, err
	}
	q := &request{Status: h.Status, header: *h.creation.Request, sender: h.creation.Party}
	for _, e := range h.events {
		q.apply(e)
	}
	if !q.involves(reader) {
		return nil, nil
	}
	if err := s.followApplications(ctx, q); err != nil {
		return nil, err
	}
	return q, s.followLedger(ctx, q)
}

// EachOpen calls f for each request in the stores that is neither closed nor expired, with the key of its bodies and
// its last transaction. Only the ledger knows whether that was booked.
func EachOpen(ctx context.Context, stores *store.Set, f func(id, bodies string, last tx.ID) error) error {
	s := &Service{Config: Config{Stores: stores, Logger: slog.Default(), Options: Options{Now: time.Now}}}
	requests, faults := stores.Entries(ctx, dirRequests, false)
	for dir := range requests {
		h, err := s.load(ctx, dirRequests, path.Base(dir))
		if h != nil && h.State == inbox.Open {
			q := h.creation.Request
			err = f(h.ID, q.Bodies, tx.ID(q.IDs[len(q.IDs)-1]))
		}
		faults = append(faults, err)
	}
	return errors.Join(faults...)
}

// followLedger lets the ledger's outcome replace the state, whoever submitted the transactions.
func (s *Service) followLedger(ctx context.Context, q *request) error {
	ctx, cancel := context.WithTimeout(ctx, documents.LedgerTimeout)
	defer cancel()
	for _, id := range q.IDs {
		out, err := s.Ledger.GetReceipt(ctx, &api.GetReceiptRequest{Id: id})
		if err != nil {
			return documents.ErrLedger
		}
		if !out.Accepted {
			if out.Found {
				q.State = inbox.Rejected
			}
			break
		}
		if q.accepted++; q.accepted == len(q.IDs) {
			q.State = inbox.Booked
		}
	}
	if q.Expiry == 0 {
		return nil
	}
	if q.Expires = min(q.Expires, q.Expiry); q.State == inbox.Open {
		if head, err := s.Ledger.Head(ctx); err != nil {
			return documents.ErrLedger
		} else if head.Time > q.Expiry {
			q.State = inbox.Expired
		}
	}
	return nil
}

func (s *Service) findRequest(ctx context.Context, id, reader string) (*request, error) {
	q, err := s.loadRequest(ctx, id, reader)
	if q == nil && err == nil {
		err = notFound("request with this ID for " + reader)
	}
	return q, err
}

// answer reads a request from the stores, so that it includes what others have added meanwhile.
func (s *Service) answer(ctx context.Context, id, reader string) (*inbox.Request, error) {
	q, err := s.findRequest(ctx, id, reader)
	if err != nil {
		return nil, err
	}
	var bodies [][]byte
	switch err := s.get(ctx, q.Bodies, &bodies); {
	case errors.Is(err, fs.ErrNotExist) && s.now() < after(q.Created, retention-day):
		return nil, documents.Errorf(http.StatusNotFound, "NOT_FOUND", "the inbox has lost the transactions of this request, "+
			"which is %s: ask the service's operator to restore them, or the sender to withdraw it and send a new one", q.State)
	case errors.Is(err, fs.ErrNotExist):
		return nil, notFound("transactions of this request any more")
	case err != nil:
		return nil, err
	}
	series, signers, err := q.assemble(bodies)
	if err != nil {
		return nil, err
	}
	for i := range signers {
		if signers[i].Party != reader {
			signers[i].Person = ""
		}
	}
	out := &inbox.Request{Status: q.Status, From: q.sender, Signers: signers, Accepted: q.accepted}
	out.To, out.Note, out.Height = q.to, q.Note, q.Height
	if reader == q.sender {
		out.Applications = q.Applications
	}
	out.Parts, err = series.Parts()
	return out, err
}

// assemble attaches signatures to the bodies for as long as all transactions stay within the ledger's size limit.
func (q *request) assemble(bodies [][]byte) (inbox.Series, []inbox.Signer, error) {
	series, signers, size := make(inbox.Series, len(bodies)), []inbox.Signer{}, 0
	for i, body := range bodies {
		series[i].Signed.Body = body
		size = max(size, series[i].Signed.Size())
	}
	for _, s := range q.signers {
		key, err := tx.ParsePublicKey(s.Key)
		if err != nil {
			return nil, nil, err
		}
		if size += (&tx.Transaction{Signatures: []tx.Signature{{Key: key, Signature: s.Booking[0]}}}).Size(); size > tx.MaxTransactionBytes {
			break
		}
		signers = append(signers, s.Signer)
		for i, signature := range s.Booking {
			series[i].Signed.Signatures = append(series[i].Signed.Signatures, tx.Signature{Key: key, Signature: signature})
		}
		for i, signature := range s.Dry {
			series[i].Dry = append(series[i].Dry, tx.Signature{Key: key, Signature: signature})
		}
	}
	return series, signers, nil
}

func (s *Service) getRequest(r *http.Request, caller documents.Caller) (*inbox.Request, error) {
	return s.answer(r.Context(), r.PathValue("id"), caller.Party)
}

// File returns the mention of a hash by an open request that involves the reader.
func (s *Service) File(ctx context.Context, id, reader, sum string) (*fileref.Ref, error) {
	r, err := s.answer(ctx, id, reader)
	if err != nil {
		return nil, err
	}
	if r.State != inbox.Open {
		return nil, documents.Errorf(http.StatusConflict, "CLOSED",
			"the request is %s: fetch the files of booked records by company and year, or by project", r.State)
	}
	series := make(inbox.Series, len(r.Parts))
	for i, part := range r.Parts { // the signatures were verified when they arrived
		decoded, err := tx.DecodeUnsigned(part.Signed)
		if err != nil {
			return nil, err
		}
		series[i].Body = &decoded.Body
	}
	for _, f := range series.Files() {
		if f.SHA256 == sum {
			return &f.Ref, nil
		}
	}
	return nil, documents.Errorf(http.StatusNotFound, "NOT_NAMED", "the request does not name this file: check the hash")
}

// current returns the requests in a directory of indexCurrent that need the reader's attention, and removes the others.
// A failed request stays with its sender until it is withdrawn, so that the sender learns of it.
func (s *Service) current(ctx context.Context, dir, reader string) (all []*request, err error) {
	entries, err := s.Stores.List(ctx, dir)
	if err != nil {
		return nil, err
	}
	for _, o := range entries {
		switch q, err := s.loadRequest(ctx, idOf(o), reader); {
		case err != nil:
			return nil, err
		case q == nil:
		case q.State == inbox.Open, q.sender == reader && q.State != inbox.Booked && !q.withdrawn:
			all = append(all, q)
		default:
			s.leave(ctx, q.ID, index(indexCurrent, reader, q.sender))
		}
	}
	return all, nil
}

func (s *Service) listRequests(r *http.Request, caller documents.Caller) (inbox.Listing, error) {
	if r.URL.Query().Get("all") == "true" {
		return s.listing(r.Context(), index(indexAll, caller.Party))
	}
	out := inbox.Listing{IDs: []string{}}
	all, err := s.current(r.Context(), index(indexCurrent, caller.Party), caller.Party)
	for _, q := range all {
		out.IDs = append(out.IDs, q.ID)
	}
	return out, err
}

func (s *Service) listing(ctx context.Context, dir string) (inbox.Listing, error) {
	out := inbox.Listing{IDs: []string{}}
	entries, err := s.Stores.List(ctx, dir)
	for _, o := range entries {
		out.IDs = append(out.IDs, idOf(o))
	}
	return out, err
}

func (s *Service) returnRequest(r *http.Request, caller documents.Caller) (*inbox.Request, error) {
	return s.closeRequest(r, caller.Party, inbox.Returned)
}

func (s *Service) withdrawRequest(r *http.Request, caller documents.Caller) (*inbox.Request, error) {
	return s.closeRequest(r, caller.Party, inbox.Withdrawn)
}

func (s *Service) closeRequest(r *http.Request, party string, state inbox.State) (*inbox.Request, error) {
	e, err := s.readClosing(r, party, state)
	if err != nil {
		return nil, err
	}
	ctx := r.Context()
	q, err := s.findRequest(ctx, r.PathValue("id"), party)
	switch {
	case err != nil:
	case state == inbox.Returned, q.State == inbox.Booked:
		err = s.closeWith(ctx, dirRequests, q.Status, e)
	case party != q.sender:
		err = documents.Denied("only %s can withdraw its request: return it instead", q.sender)
	case !q.withdrawn:
		_, err = s.put(ctx, dirRequests, q.ID, e)
	}
	if err != nil {
		return nil, err
	}
	return s.answer(ctx, q.ID, party)
}
