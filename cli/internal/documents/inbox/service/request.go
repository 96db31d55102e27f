package service

import (
	"context"
	"encoding/hex"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"path"
	"slices"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/store"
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
	sender string
	to     []string
	// signed are the events with signatures, which loadSigners reads into signers.
	signed  []store.Object
	signers []signatures
	// leading are the signatures of the first transaction alone, which need no loading.
	leading   []signatures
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
	if e.signed != nil {
		q.signed = append(q.signed, *e.signed)
	}
	q.signers = mergeSignatures(q.signers, e.Signatures)
	q.leading = mergeSignatures(q.leading, e.leading)
}

func mergeSignatures(all, added []signatures) []signatures {
	for _, s := range added {
		i := slices.IndexFunc(all, func(known signatures) bool { return known.Key == s.Key })
		if i < 0 {
			all = append(all, s)
		} else if all[i].Dry == nil {
			all[i].Dry = s.Dry
		}
	}
	return all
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
	err = s.followLedger(ctx, q)
	if !q.failed() {
		s.ended.Delete(id)
	}
	return q, err
}

// loadSigners adds the signatures to a request.
func (s *Service) loadSigners(ctx context.Context, q *request) error {
	if err := admission.Hold(ctx, textCopies*sizeOf(q.signed)); err != nil {
		return err
	}
	for _, o := range q.signed {
		var e event
		if err := s.get(ctx, o.Key, &e); errors.Is(err, fs.ErrNotExist) {
			return notFound("signatures of this request any more")
		} else if err != nil {
			return err
		}
		q.apply(e)
	}
	return nil
}

// EachOpen calls f for each request in the stores that is neither closed nor expired, with the key of its bodies and
// its last transaction. Only the ledger knows whether that was booked.
func EachOpen(ctx context.Context, stores *store.Set, now documents.Clocks, f func(id, bodies string, last tx.ID) error) error {
	clocks := func(context.Context) (documents.Clocks, error) { return now, nil }
	s := New(Config{Stores: stores, Logger: slog.Default(), Clocks: clocks})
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
	for _, id := range q.IDs {
		admission.Spend(ctx, admission.PriceQuery)
		query, cancel := context.WithTimeout(ctx, documents.LedgerTimeout)
		out, err := s.Ledger.GetReceipt(query, &api.GetReceiptRequest{Id: id})
		cancel()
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
		if now, err := s.Clocks(ctx); err != nil {
			return err
		} else if now.Ledger > q.Expiry {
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
// With brief, a large one has only the sampled transactions.
func (s *Service) answer(ctx context.Context, id, reader string, brief bool) (*inbox.Request, error) {
	q, err := s.findRequest(ctx, id, reader)
	if err != nil {
		return nil, err
	}
	// Reading a body is cheap beside encoding it, so only those that the answer has are charged in full, below.
	bodies, err := s.loadBodies(ctx, q, admission.PriceJSONByte/4)
	if err != nil {
		return nil, err
	}
	var places []int
	size := 0
	for i, body := range bodies {
		places = append(places, i)
		size += len(body)
	}
	brief = brief && inbox.TooLargeToList(size, len(bodies), len(q.leading))
	if brief {
		places = inbox.Sampled(len(bodies), q.accepted)
	}
	if brief && len(places) == 1 {
		q.signers = q.leading
	} else if err := s.loadSigners(ctx, q); err != nil {
		return nil, err
	}
	for _, i := range places {
		admission.Spend(ctx, time.Duration(len(bodies[i]))*admission.PriceJSONByte)
	}
	series, signers, err := q.assemble(bodies, places)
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
	if brief {
		for _, id := range q.IDs {
			out.IDs = append(out.IDs, hex.EncodeToString(id))
		}
	}
	out.Parts, err = series.Parts()
	return out, err
}

// assemble attaches signatures to the bodies for as long as all transactions stay within the ledger's size limit.
// It returns the transactions at the places.
func (q *request) assemble(bodies [][]byte, places []int) (inbox.Series, []inbox.Signer, error) {
	series := make(inbox.Series, len(places))
	signers := []inbox.Signer{}
	size := 0
	for _, body := range bodies {
		size = max(size, (&tx.Transaction{Body: body}).Size())
	}
	for i, place := range places {
		series[i].Signed.Body = bodies[place]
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
		for i, place := range places {
			t := &series[i]
			t.Signed.Signatures = append(t.Signed.Signatures, tx.Signature{Key: key, Signature: s.Booking[place]})
			if place < len(s.Dry) {
				t.Dry = append(t.Dry, tx.Signature{Key: key, Signature: s.Dry[place]})
			}
		}
	}
	return series, signers, nil
}

func (s *Service) getRequest(r *http.Request, caller documents.Caller) (*inbox.Request, error) {
	return s.answer(r.Context(), r.PathValue("id"), caller.Party, r.URL.Query().Get("brief") == "true")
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
	q.apply(e)
	q.State = state
	s.unlist(ctx, q)
	return s.answer(ctx, q.ID, party, false)
}
