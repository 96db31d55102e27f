package server

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// preparedPage is small because a decoded transaction can take megabytes.
const preparedPage = 8

// referencesTo returns the open request or prepared transaction that names each hash, if any, and then updates the
// catalog. That is the order in which a transaction advances, so none that is booked meanwhile is missed.
func (s *Server) referencesTo(ctx context.Context, now documents.Clocks, party string, sums []string) (map[string]string, error) {
	if err := admission.Hold(ctx, admission.MaxHold); err != nil { // the sizes are not known beforehand
		return nil, err
	}
	defer admission.Shrink(ctx, 0)
	by := map[string]string{}
	for _, sum := range sums {
		by[sum] = ""
	}
	add := func(sum, reference string) {
		if _, asked := by[sum]; asked {
			by[sum] = reference
		}
	}
	err := s.inbox.EachRequestedFile(ctx, party, func(sum, id string) { add(sum, "the open request "+id) })
	if err != nil {
		return nil, err
	}
	ctx = api.WithConfirmation(ctx, new(api.Confirmation))
	err = paging.Each(func(cursor string) (api.Page, error) {
		began := time.Now()
		out, err := s.ledger.ListPrepared(ctx, &api.ListPreparedRequest{Party: party, Cursor: cursor, Limit: preparedPage})
		if err != nil {
			return api.Page{}, documents.ErrLedger
		}
		for _, p := range out.Prepared {
			if p.State == tx.PreparedWaiting && now.Ledger <= p.Lapses {
				for _, f := range (attachment.Sources{}).Named(party, p.Operations) {
					add(f.SHA256, "the prepared transaction "+tx.ID(p.Id).String())
				}
			}
		}
		admission.SpendSince(ctx, began) // a validator searches all parties' records
		return out.Page, nil
	})
	if err != nil {
		return nil, err
	}
	return by, s.sync(ctx)
}

// deletion is a batch of one party's uploads, for a removal or for expiry.
type deletion struct {
	server        *Server
	party, reason string
	sums          []string
	began         documents.Clocks

	// references are used for as long as it took to find them, so the searches at most double the work.
	references map[string]string
	validUntil time.Time
}

func inUse(sum, cause string) error {
	return documents.Errorf(http.StatusConflict, "NAMED", "the file %s cannot be removed, because %s", sum, cause)
}

func (d *deletion) checkUnnamed(ctx context.Context, sum string) (err error) {
	if start := time.Now(); start.After(d.validUntil) {
		if d.references, err = d.server.referencesTo(ctx, d.began, d.party, d.sums); err != nil {
			return err
		}
		d.validUntil = time.Now().Add(time.Since(start))
	}
	named, err := d.server.catalog.IsNamed(d.party + "/" + sum)
	switch {
	case named:
		return inUse(sum, "a record names it, and the files of records are permanent")
	case d.references[sum] != "":
		return inUse(sum, d.references[sum]+" names it: withdraw that first")
	}
	return err
}

// delete removes an upload that nothing names now. If a store has it, approve must agree first.
func (d *deletion) delete(ctx context.Context, sum string, approve func(e store.Entry, resent tx.Instant) error) error {
	s, id := d.server, d.party+"/"+sum
	return s.locks.run(ctx, id, func() error {
		e, statErr := s.stores.Stat(ctx, keyOf(id))
		notes, notesErr := s.notes(ctx, id)
		if err := cmp.Or(statErr, notesErr); err != nil {
			return err
		}
		if err := s.sync(ctx); err != nil {
			return err
		}
		if err := d.checkUnnamed(ctx, sum); err != nil {
			return err
		}
		if e.Copies > 0 {
			if err := approve(e, notes[noteResent]); err != nil {
				return err
			}
			// Neither throttling nor a caller that hangs up may separate these steps from the check.
			defer admission.Spend(ctx, 4*admission.PriceWrite)
			ctx := admission.Unmetered(context.WithoutCancel(ctx))
			if err := s.delete(ctx, keyOf(id), d.reason); err != nil {
				return err
			}
			if err := s.writeNote(ctx, id, noteRemoved, d.began); err != nil {
				return err
			}
		}
		return s.catalog.Remove(id, s.quota(d.party))
	})
}
