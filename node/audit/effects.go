package audit

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"carbonledger/tx"
)

// compareEffects checks what a block's first record states about the state after the block before. All entries of
// that block were equal, so a difference lies in its effects, and not in the block that states them.
func (a *auditor) compareEffects(v *View, b *block) error {
	stated := b.records[0].PreviousHash
	if a.end.Height == 0 || bytes.Equal(stated, a.end.Hash) {
		return nil
	}
	first, err := v.SizeAt(a.end.Height - 1)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	did, err := describeBlock(v, first, b.first)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	what := fmt.Sprintf("the effects of this block differ: it executed %s; entry %d states the running hash %x after it, "+
		`re-execution gives %x: the validators run other rules or defaults than this program; "carbonledger diverge" `+
		"shows the records that differ between a validator and a node that runs this program", did, b.first, stated, a.end.Hash)
	return &Difference{Entry: first, Height: a.end.Height, Transaction: -1, What: what}
}

// describedSteps is how many different steps of a block a message lists.
const describedSteps = 10

// describeBlock lists the due work and the operations of the entries from first up to end.
func describeBlock(v *View, first, end uint64) (string, error) {
	var steps []string
	add := func(step string) {
		if len(steps) <= describedSteps && !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	err := v.Entries(first, end, func(_ uint64, entry []byte) error {
		r, err := tx.DecodeRecord(entry)
		if err != nil {
			return err
		}
		for _, s := range r.Work.GetSteps() {
			add(strings.TrimSpace(fmt.Sprint("the due work ", strings.TrimPrefix(s.Kind.String(), "WORK_KIND_"), " ", s.Day)))
		}
		if r.Receipt == nil {
			return nil
		}
		t, err := tx.Decode(r.Transaction)
		if err != nil {
			return err
		}
		bodies := []tx.Body{t.Body}
		for _, approved := range r.CarriedOut {
			var body tx.Body
			if err := body.Unmarshal(approved.Body); err != nil {
				return err
			}
			bodies = append(bodies, body)
		}
		outcome := ""
		if r.Receipt.Reason != tx.Accepted {
			outcome = " (rejected)"
		}
		for _, body := range bodies {
			for _, o := range body.Operations {
				add(o.Name() + " by " + body.Party + outcome)
			}
		}
		return nil
	})
	switch {
	case len(steps) == 0:
		return "no transaction and no due work", err
	case len(steps) > describedSteps:
		steps[describedSteps] = "and more"
	}
	return strings.Join(steps, ", "), err
}
