package draft

import (
	"context"
	"errors"
	"time"

	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Why Sign did nothing.
var (
	ErrUnknown = errors.New("there is no such draft")
	ErrExpired = errors.New("the dry run is too old")
	ErrRefused = errors.New("the dry run was rejected")
	ErrTwin    = errors.New("an identical draft is signed already")
	// ErrDone means that an earlier call has finished the draft.
	ErrDone = errors.New("the draft is signed already")
)

// SignerError is a failure of the key or of its signing program. Nothing was sent.
type SignerError struct{ Err error }

func (e *SignerError) Error() string { return "sign: " + e.Err.Error() }
func (e *SignerError) Unwrap() error { return e.Err }

// Choice holds the signer's answers on the page that showed the draft.
type Choice struct {
	// Repeats reports whether the draft repeats something without the signer's consent. No other draft is signed
	// between this call and the signature.
	Repeats func(*Draft) bool
	// Inbox and To say where a draft for the inbox goes.
	Inbox inbox.Client
	To    []string
	// Circulate chooses that route for an Unchecked draft.
	Circulate bool
	// Confirmed is the height of the preview that the page showed. Only a revised draft needs it.
	Confirmed uint64
	// InTime means that the signer confirmed before the draft expired, and an upload has delayed the signature.
	InTime bool
}

// Sign signs a draft and takes it along its route, or sends an unconfirmed or undelivered one again. Once begun, it does
// not depend on the caller staying. A failure to sign or send is not returned but kept in Draft.Failure. A draft whose
// preview is outdated is not signed, but revised.
func (s *Store) Sign(id string, choice Choice) error {
	s.signing.Lock()
	defer s.signing.Unlock()
	d, ok := s.Get(id)
	switch {
	case !ok:
		return ErrUnknown
	case d.State == Unconfirmed:
		d.Failure = s.send(&d, true)
		s.put(&d)
		return nil
	case d.Undelivered():
		d.Failure = s.forward(&d, choice)
		s.put(&d)
		return nil
	case d.State != Unsigned:
		return ErrDone
	case d.Refusal != nil:
		return ErrRefused
	case d.Expired() && !choice.InTime:
		return ErrExpired
	}
	if err := s.stillCurrent(&d, choice.Confirmed); err != nil {
		if d.Failure = nil; !errors.Is(err, ErrChanged) {
			d.Failure = err
		}
		s.put(&d)
		return nil
	}
	if choice.Repeats(&d) {
		return ErrTwin
	}
	signed := d.clone()
	if signed.Failure = s.signAndSend(&signed, choice); signed.State == Unsigned {
		d.Failure = signed.Failure
		signed = d
	}
	s.put(&signed)
	return nil
}

// Expired reports whether an unsigned draft needs a new dry run.
func (d *Draft) Expired() bool { return d.State == Unsigned && time.Since(d.Created) > Lifetime }

// signAndSend leaves the draft's state Unsigned only if nothing can have reached the ledger.
func (s *Store) signAndSend(d *Draft, choice Choice) error {
	for i := range d.Parts {
		p := &d.Parts[i]
		if p.signedBy(s.Key.Public()) {
			continue
		}
		have := p.signed.Signatures[:len(p.signed.Signatures):len(p.signed.Signatures)]
		raw, err := tx.SignBody(s.Domain, p.signed.Body, have, s.Key)
		if err != nil {
			return &SignerError{err}
		}
		p.signed = tx.Transaction{}
		if err := p.signed.Unmarshal(raw); err != nil {
			return err
		}
	}
	d.Signed, d.Parties[s.Key.Public().String()] = time.Now(), s.Party
	return s.forward(d, choice)
}

// forward takes a signed draft along its route.
func (s *Store) forward(d *Draft, choice Choice) error {
	if d.Inbox {
		d.State = Circulating
		if err := s.deliver(d, choice); err != nil || d.State == Answered {
			return err
		}
	}
	if d.Route == Circulate || d.Route == Unchecked && choice.Circulate {
		d.State = Circulating
		return nil
	}
	before := d.State
	if err := s.keep(d.Parts); err != nil {
		return errors.Join(err, s.discard(d.Parts))
	}
	d.State, d.Failure = Unconfirmed, nil
	s.put(d)
	err := s.send(d, false)
	if err != nil && d.Parts[0].Receipt == nil && !errors.Is(err, api.ErrUnknownOutcome) {
		d.State = before
		return errors.Join(err, s.discard(d.Parts))
	}
	return err
}

// send submits the parts that have no receipt, up to the first rejection. again says that an earlier attempt may have
// arrived.
func (s *Store) send(d *Draft, again bool) error {
	for i := range d.Parts {
		p := &d.Parts[i]
		if p.Receipt != nil {
			continue
		}
		raw, err := p.signed.Marshal()
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.Background(), s.Timeout)
		answers, err := s.Ledger.SubmitDetailed(ctx, [][]byte{raw})
		cancel()
		if err != nil {
			return err
		}
		answer := &answers[0]
		answer.Retried = answer.Retried || again
		p.Receipt, p.Booking = &answer.Receipt, answer.Booking(0)
		if d.Preview.GetBooked() {
			p.Booking = api.BookingFound
		}
		if p.Receipt.Reason != tx.Accepted {
			break
		}
	}
	d.State = Answered
	_ = s.discard(d.Parts) // a file that stays is offered again after a restart, and gets the same receipt

	if s.Inspect(context.Background(), d) != nil { // the receipts matter more than their figures
		d.Preview = new(preview.PreviewResponse)
	}
	return nil
}
