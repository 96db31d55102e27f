package service

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"sync"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

const (
	maxPostingBytes     = 2 * inbox.MaxSeriesBytes
	maxAddressees       = 40 // all provinces, and some institutions
	maxSigners          = 100
	maxFingerprintBytes = 64
	// overheadBytes are charged for each transaction's signatures and index entries.
	overheadBytes = 16 << 10
)

// readSeries verifies a posting's transactions, and drops their operations: see eachBody.
func (s *Service) readSeries(ctx context.Context, parts []cosigning.Part) (inbox.Series, error) {
	return inbox.ReadSeriesWith(parts, func(p cosigning.Part) (t inbox.Transaction, err error) {
		if max(len(p.Signed), len(p.DryRun)) > tx.MaxTransactionBytes {
			return t, fmt.Errorf("it has more than %d bytes", tx.MaxTransactionBytes)
		}
		defer admission.SpendSince(ctx, time.Now())
		t, err = inbox.ReadTransaction(tx.NewVerifier(s.Domain), p) // a verifier keeps what it has decoded
		if err != nil {
			return t, err
		}
		known := tx.KnownOperations(t.Body.Operations...)
		t.Body.Operations = nil
		if !known {
			t.Body.Operations = []tx.Operation{{}} // for CheckKnown
		}
		return t, nil
	})
}

func (s *Service) postRequest(r *http.Request, caller documents.Caller) (*inbox.Request, error) {
	var in inbox.Posting
	if err := s.readJSON(r, maxPostingBytes, &in); err != nil {
		return nil, err
	}
	lock, _ := s.senders.LoadOrStore(caller.Party, &sync.Mutex{})
	lock.(*sync.Mutex).Lock()
	defer lock.(*sync.Mutex).Unlock()
	series, err := s.readSeries(r.Context(), in.Parts)
	if err != nil {
		return nil, documents.Invalid("%v", err)
	}
	ctx, id := r.Context(), series.ID().String()
	e := event{Time: s.now(), Party: caller.Party}
	q, err := s.loadRequest(ctx, id, caller.Party)
	if q == nil && err == nil {
		if q, err = s.newRequest(ctx, caller, series, in.Envelope); err == nil {
			e.Request = &q.header
		}
	}
	switch {
	case err != nil:
	case q.State == inbox.Open:
		err = s.extend(ctx, caller, q, e, series, in.To)
	case q.State != inbox.Booked || e.Request != nil: // a late signer just learns the outcome
		err = closed(q.Status)
	}
	if err != nil {
		return nil, err
	}
	return s.answer(ctx, id, caller.Party, false)
}

func (s *Service) newRequest(ctx context.Context, caller documents.Caller, series inbox.Series, in inbox.Envelope) (q *request, err error) {
	sender := caller.Party
	if may, err := s.maySend(ctx, caller, series, in.To); err != nil {
		return nil, err
	} else if !may {
		return nil, documents.Denied("the transaction belongs to %s: ask that party to send it to %s", series.Sender(), sender)
	}
	q = &request{Status: inbox.Status{ID: series.ID().String(), State: inbox.Open}, sender: sender}
	q.Height = in.Height
	if q.Note, err = cleanText("note", in.Note); err != nil {
		return nil, err
	}
	if q.Fingerprint = in.Fingerprint; len(q.Fingerprint) > maxFingerprintBytes {
		return nil, documents.Invalid("a fingerprint has at most %d bytes", maxFingerprintBytes)
	}
	for _, t := range series {
		q.IDs = append(q.IDs, t.ID[:])
		if expiry := t.Body.Expiry; expiry != 0 && (q.Expiry == 0 || expiry < q.Expiry) {
			q.Expiry = expiry
		}
	}
	err = eachBody(ctx, bodiesOf(series), func(one inbox.Series) error {
		ids, err := s.applicationsFor(ctx, caller.Role, one)
		q.Applications = append(q.Applications, ids...)
		return err
	})
	if err != nil {
		return nil, err
	}
	return q, s.followLedger(ctx, q)
}

// maySend reports whether a caller may create a request. Besides the transactions' party, a province may ask that party
// for an allocation that only the province has signed.
func (s *Service) maySend(ctx context.Context, caller documents.Caller, series inbox.Series, to []string) (bool, error) {
	if caller.Party == series.Sender() {
		return true, nil
	}
	other := func(op tx.Operation) bool { return op.GetIssueAllowances() == nil && op.GetIssueTable() == nil }
	may := caller.Role == tx.RegionDepartment && slices.Contains(to, series.Sender())
	err := eachBody(ctx, bodiesOf(series), func(one inbox.Series) error {
		may = may && !slices.ContainsFunc(one[0].Body.Operations, other)
		return nil
	})
	if !may || err != nil {
		return false, err
	}
	if existing, err := s.load(ctx, dirRequests, series.ID().String()); existing != nil || err != nil {
		return false, err
	}
	own, signatures := map[string]inbox.Signer{}, series[0].Signed.Signatures
	err = s.addSigningKeys(ctx, caller.Party, own)
	foreign := func(s tx.Signature) bool { return own[s.Key.String()].Party == "" }
	return len(signatures) > 0 && !slices.ContainsFunc(signatures, foreign), err
}

// extend completes an event with the addressees and signatures that the request lacks, and stores it.
func (s *Service) extend(ctx context.Context, caller documents.Caller, q *request, e event, series inbox.Series, to []string) (err error) {
	if err := s.loadSigners(ctx, q); err != nil {
		return err
	}
	if e.To, err = s.newAddressees(ctx, caller.Party, q, to); err != nil {
		return err
	}
	if e.Signatures, err = s.newSignatures(ctx, q, slices.Concat([]string{caller.Party, q.sender}, q.to, e.To), series); err != nil {
		return err
	}
	if e.Request != nil || e.To != nil {
		if err := s.checkOpen(ctx, caller, e); err != nil {
			return err
		}
	} else if e.Signatures == nil {
		return nil
	}
	bodies := bodiesOf(series)
	q.apply(e)
	if _, fit, err := q.assemble(bodies, nil); err != nil {
		return err
	} else if len(q.signers) > min(len(fit), maxSigners) {
		return documents.Invalid("a transaction has at most %d signers, and %d bytes with their signatures: divide its operations",
			maxSigners, tx.MaxTransactionBytes)
	}
	readers := e.To
	if e.Request != nil {
		if e.Request.Bodies, err = s.storeBodies(ctx, q, bodies); err != nil {
			return err
		}
		readers = append([]string{q.sender}, readers...)
	}
	for _, party := range readers {
		if err := s.enter(ctx, q.ID, index(indexAll, party), index(indexCurrent, party, q.sender)); err != nil {
			return err
		}
	}
	_, err = s.put(ctx, dirRequests, q.ID, e)
	return err
}

func (s *Service) newAddressees(ctx context.Context, caller string, q *request, to []string) (added []string, err error) {
	for _, party := range to {
		if q.involves(party) || slices.Contains(added, party) {
			continue
		}
		if caller != q.sender {
			return nil, documents.Denied("only %s can add addressees to its request", q.sender)
		}
		if added = append(added, party); len(q.to)+len(added) > maxAddressees {
			return nil, documents.Invalid("a request has at most %d addressees: divide it", maxAddressees)
		}
		switch account, err := s.account(ctx, party); {
		case err != nil:
			return nil, err
		case account == nil:
			return nil, documents.Invalid("the addressee %.40q has no account: check its ID", party)
		case account.Successor != "":
			return nil, documents.Invalid("the addressee %s was merged: address its successor %s", party, account.Successor)
		case account.ClosedHeight != 0:
			return nil, documents.Invalid("the account of the addressee %s is closed", party)
		}
	}
	return added, nil
}

// newSignatures returns the signatures that the request lacks. Their keys must be able to sign for one of the parties.
func (s *Service) newSignatures(ctx context.Context, q *request, parties []string, series inbox.Series) (added []signatures, err error) {
	known := map[string]inbox.Signer{}
	for _, signature := range series[0].Signed.Signatures {
		key := signature.Key.String()
		if i := q.signer(key); i >= 0 && (q.signers[i].Dry != nil || !inbox.HasKey(series[0].Dry, signature.Key)) {
			continue
		}
		for ; known[key].Party == ""; parties = parties[1:] {
			if len(parties) == 0 {
				return nil, documents.Invalid("the key %s cannot sign for the sender or an addressee: address its party, or sign without it", key)
			}
			if err := s.addSigningKeys(ctx, parties[0], known); err != nil {
				return nil, err
			}
		}
		own := signatures{Signer: known[key]}
		for _, t := range series {
			own.Booking = appendBy(own.Booking, t.Signed.Signatures, signature.Key)
			own.Dry = appendBy(own.Dry, t.Dry, signature.Key)
		}
		added = append(added, own)
	}
	return added, nil
}

func (s *Service) addSigningKeys(ctx context.Context, party string, to map[string]inbox.Signer) error {
	account, err := s.account(ctx, party)
	if account == nil {
		return err
	}
	for _, k := range account.Keys {
		if k.RevokedHeight == 0 && tx.Right(k.Rights) != tx.RightView {
			to[k.Key.String()] = inbox.Signer{Key: k.Key.String(), Party: party, Person: k.Person, Time: s.now()}
		}
	}
	return nil
}

func appendBy(to [][]byte, from []tx.Signature, key tx.PublicKey) [][]byte {
	for _, s := range from {
		if s.Key.Equal(&key) {
			to = append(to, s.Signature)
		}
	}
	return to
}

// checkOpen compares a new request, or new addressees, with the sender's open requests.
func (s *Service) checkOpen(ctx context.Context, sender documents.Caller, e event) error {
	open, err := s.openFrom(ctx, sender.Party)
	if err != nil {
		return err
	}
	waiting := map[string]int{}
	for _, q := range open {
		if e.Request != nil && q.Fingerprint != "" && q.Fingerprint == e.Request.Fingerprint {
			return documents.Errorf(http.StatusConflict, "DUPLICATE",
				"the open request %s asks for the same: use that one, or give a new reference if you need both", q.ID)
		}
		for _, party := range q.to {
			waiting[party]++
		}
	}
	if e.Request != nil && len(open) >= s.Limits.Open {
		return documents.OverQuota("%s has reached the limit of %d open requests: complete or withdraw some", sender.Party, s.Limits.Open)
	}
	limit := s.Limits.FromCompany
	if sender.Role.Institution() {
		limit = s.Limits.FromInstitution
	}
	for _, party := range e.To {
		if waiting[party] >= limit {
			return documents.OverQuota("%s has reached the limit of %d open requests to %s: wait for answers, or withdraw some",
				sender.Party, limit, party)
		}
	}
	return nil
}

// storeBodies charges a new request to its sender, and returns the key of its bodies.
func (s *Service) storeBodies(ctx context.Context, q *request, bodies [][]byte) (string, error) {
	dir, size, used := index(indexUsage, q.sender), 0, 0
	for _, body := range bodies {
		size += len(body) + overheadBytes
	}
	entries, err := s.Stores.List(ctx, dir)
	if err != nil {
		return "", err
	}
	for _, o := range entries {
		if n, err := strconv.Atoi(path.Base(path.Dir(path.Dir(o.Key)))); err == nil && ItemOf(o.Key) != q.ID {
			used += n
		}
	}
	if used+size > s.Limits.KeptBytes {
		return "", documents.OverQuota("%s has reached the limit of %d MiB of requests in %d days: pass this one on as a file",
			q.sender, s.Limits.KeptBytes>>20, retention/day)
	}
	if err := s.enter(ctx, q.ID, dir+"/"+strconv.Itoa(size)); err != nil {
		return "", err
	}
	return s.put(ctx, dirBodies, q.ID, bodies)
}
