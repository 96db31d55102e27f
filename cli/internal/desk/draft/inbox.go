package draft

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/previewed"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// ErrNotReady means that Submit sent nothing, because the dry run failed.
var ErrNotReady = errors.New("the ledger would not accept the request")

// Of returns the content of a request in the inbox.
func Of(r *inbox.Request) Draft {
	d := Draft{Inbox: true}
	d.adopt(r)
	return d
}

func (d *Draft) adopt(r *inbox.Request) {
	d.Parts, d.Parties, d.Awaited = make([]Part, len(r.Series)), r.Parties(), r.Awaited()
	d.Height = r.Height
	for i, t := range r.Series {
		d.Parts[i] = Part{Body: *t.Body, ID: t.ID, signed: t.Signed, dry: t.Dry}
	}
}

func (d *Draft) series() inbox.Series {
	series := make(inbox.Series, len(d.Parts))
	for i, p := range d.Parts {
		series[i] = inbox.Transaction{ID: p.ID, Body: &p.Body, Signed: p.signed, Dry: p.dry}
	}
	return series
}

// RequestID identifies the draft's transactions at every desk, and in the inbox.
func (d *Draft) RequestID() tx.ID {
	if d.Route == Prepare {
		return d.Parts[0].ID
	}
	return d.series().ID()
}

// Undelivered reports whether the draft is signed, but the inbox has not acknowledged it.
func (d *Draft) Undelivered() bool { return d.State == Circulating && d.Inbox && !d.Delivered }

// Held reports whether the ledger refuses the draft for now, for another reason than missing signatures.
func (d *Draft) Held() bool { return d.Obstacle != nil && !cosigning.LacksSigners(d.Obstacle) }

// Post stores the draft's signatures in the inbox, and adds addressees.
func (d *Draft) Post(ctx context.Context, c inbox.Client, to ...string) (*inbox.Request, error) {
	return c.Post(ctx, d.series(), inbox.Envelope{To: to, Height: d.Height})
}

// deliver posts a draft, and sets its route by all signatures that the inbox then has. The last signer posts too, so
// that a request that was returned meanwhile is not booked, and any desk can submit it if this one fails.
func (s *Store) deliver(d *Draft, choice Choice) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.Timeout)
	defer cancel()
	r, err := d.Post(ctx, choice.Inbox, choice.To...)
	if err != nil {
		return err
	}
	d.Delivered = true
	if d.Route == Circulate && len(r.Signers) == 1 {
		return nil
	}
	chosen, held := d.Route == Unchecked, d.Held() // a person who signs for later has not asked to book it now
	d.adopt(r)
	err = s.assess(api.WithConfirmation(context.Background(), new(api.Confirmation)), d)
	if d.Refusal != nil || d.Route == Unchecked && !chosen || (held && d.Route == Send || r.State != inbox.Open) && d.State != Answered {
		d.Route, d.Obstacle, d.Refusal = Circulate, d.Refusal, nil
	}
	return err
}

// Submit books what Of returned, without a signature of this key. With unchecked it also does so if the signatures
// allow no dry run. shown is the height of the preview that the person saw. The inbox keeps the transactions, so no
// pending file is needed.
func (s *Store) Submit(ctx context.Context, d *Draft, unchecked bool, shown uint64) error {
	if err := d.series().CheckKnown(); err != nil {
		return err
	}
	s.signing.Lock()
	defer s.signing.Unlock()
	d.Height = cmp.Or(shown, d.Height)
	d.ID, d.Created, d.Signed, d.Delivered, d.Awaited = newID(), time.Now(), time.Now(), true, nil
	version, err := s.Version(ctx)
	if err != nil {
		return err
	}
	switch err := s.assess(ctx, d); {
	case err != nil:
		return err
	case d.State == Answered:
	case d.Refusal != nil || d.Route == Circulate || d.Route == Unchecked && !unchecked:
		return ErrNotReady
	case slices.ContainsFunc(d.Preview.GetOutdated(), preview.IsBasis),
		len(d.Preview.GetOutdated()) > 0 && previewed.MovesAssets(d.Preview) && s.Final(d, version):
		return ErrChanged
	default:
		d.State = Unconfirmed
		d.Failure = s.send(d, false)
	}
	s.put(d)
	return nil
}
