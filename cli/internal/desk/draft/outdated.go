package draft

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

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
	if err != nil || now.Booked {
		return err
	}
	if now.Verdict == shown.Verdict && !slices.ContainsFunc(now.Outdated, preview.IsBasis) &&
		maps.Equal(effect(now), effect(shown)) {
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

// effect returns what a preview changes: by how much for a balance, and with both values for other figures. It leaves
// out times, and is nil if orders are involved: the book may change at any moment, and their limits protect the signer.
func effect(p *preview.PreviewResponse) map[preview.Figure]bool {
	all := map[preview.Figure]bool{}
	for _, f := range p.Changes {
		if f.Kind == "order" {
			return nil
		}
		if !preview.IsBasis(f) {
			before, _ := strconv.ParseInt(f.Before, 10, 64) // no value counts as 0
			after, _ := strconv.ParseInt(f.After, 10, 64)
			f.Before, f.After = "", strconv.FormatInt(after-before, 10)
		}
		if f.Unit != "instant" {
			all[f] = true
		}
	}
	return all
}
