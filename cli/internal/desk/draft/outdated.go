package draft

import (
	"context"
	"errors"
	"slices"

	"carbonledger/cli/internal/previewed"
	"carbonledger/node/api/preview"
)

// ErrChanged means that nothing was signed or sent, because the page that the person saw is no longer true.
var ErrChanged = errors.New("the draft's verdict or figures have changed")

// stillCurrent returns ErrChanged if a draft's verdict, its basis or its effect has changed since its preview.
// The draft then has a new preview, whose height the signer must confirm.
func (s *Store) stillCurrent(d *Draft, confirmed uint64) error {
	if d.IsRecovery() {
		return nil
	}
	if d.Revised && confirmed != d.Preview.Height {
		return ErrChanged
	}
	ctx, shown := context.Background(), d.Preview
	now, err := s.preview(ctx, d, shown.Height)
	if err != nil {
		return err
	}
	if now.Booked { // somebody has submitted it while the page was open
		d.Preview = now
		return nil
	}
	if previewed.SameEffect(shown, now) && !slices.ContainsFunc(now.Outdated, preview.IsBasis) {
		return nil
	}
	revised := d.clone()
	if err := s.assess(ctx, &revised); err != nil {
		return err
	}
	if len(revised.Preview.Outdated) == 0 { // the request has no height of its own
		revised.Preview.Outdated = now.Outdated
	}
	revised.Revised = true
	*d = revised
	return ErrChanged
}
