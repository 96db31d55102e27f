package recovery

import (
	"fmt"

	"carbonledger/node/internal/voidlist"
	"carbonledger/state"
	"carbonledger/tx"
)

// Dropped is what a plan that goes back to an earlier block gives up.
type Dropped struct {
	Blocks uint64
	// Until is the ledger time of the last dropped block.
	Until tx.Instant
	// Transactions were accepted or may have been, in their order. Rejected ones are only counted.
	Transactions []DroppedTransaction
	Rejected     int
}

// DroppedTransaction is a transaction in a dropped block.
type DroppedTransaction struct {
	ID   tx.ID
	Raw  []byte
	Body tx.Body
	// Done are its operations, and those that its approvals carried out.
	Done   []tx.Done
	Height uint64
	Time   tx.Instant
	// Accepted is false if the outcome is unknown, because the block is only in the Raft log.
	Accepted bool
	// Membership is set if it changes the validators, which the refounding replaces. It should not be submitted again.
	Membership bool
}

func rebuildStep(height uint64) string {
	return fmt.Sprintf("rebuild the ledger up to height %d", height)
}

// goBack lists what the chosen directory drops, and makes it describe the rest.
func (p *Plan) goBack(by *Planning, o *opened) error {
	height, err := p.listDropped(by, o)
	if err != nil {
		return err
	}
	by.Progress(rebuildStep(height))
	if o.survivor, err = o.survivor.rewind(height, by.Archives); err != nil {
		return err
	}
	latest, executed := o.validators, o.LogSize
	if err := o.describe(&by.Founding); err != nil {
		return err
	}
	for _, v := range latest { // those admitted in dropped blocks are replaced as well
		if !o.lists(v) {
			o.validators = append(o.validators, v)
		}
	}
	p.Certain = min(p.Certain, o.LogSize)
	p.Taken -= min(p.Taken, executed-o.LogSize)
	return nil
}

// listDropped sets p.Dropped, and returns the last height to keep.
func (p *Plan) listDropped(by *Planning, o *opened) (height uint64, err error) {
	v, err := o.survivor.Ledger().View()
	if err != nil {
		return 0, err
	}
	defer v.Close()
	if height, err = o.boundary.kept(o.Path, v); err != nil {
		return 0, err
	}
	size, err := v.SizeAt(height)
	if err != nil {
		return 0, err
	}
	d, verifier := &Dropped{Blocks: o.Head.Height - height, Until: o.Head.Time}, o.survivor.config.Verifier
	p.Dropped = d
	err = eachRecord(v, by.Archives, size, v.LogSize(), func(r *tx.OutcomeRecord) error { return d.addExecuted(r, verifier) })
	if err != nil {
		return 0, err
	}
	return height, d.addTail(v, o.boundary.tail, verifier)
}

func (d *Dropped) addExecuted(r *tx.OutcomeRecord, verifier *tx.Verifier) error {
	if r.Receipt == nil {
		return nil
	}
	if r.Receipt.Reason != tx.Accepted {
		d.Rejected++
		return nil
	}
	verified, err := verifier.Verify(r.Transaction)
	if err == nil {
		err = d.add(r, verified, DroppedTransaction{Time: r.Receipt.Time, Accepted: true})
	}
	if err != nil {
		return fmt.Errorf("recovery: entry %d of the log: %w", r.Receipt.Index, err)
	}
	return nil
}

// addTail leaves out what would have had no effect: transactions with a bad signature, and repeated ones.
func (d *Dropped) addTail(v *state.View, tail []tailBlock, verifier *tx.Verifier) error {
	seen := map[tx.ID]bool{}
	for _, block := range tail {
		for _, r := range block.records {
			if err := d.addExecuted(r, verifier); err != nil {
				return err
			}
			if r.Receipt != nil {
				seen[tx.ID(r.Receipt.Id)] = true
			}
		}
		for _, raw := range block.transactions {
			verified, err := verifier.Verify(raw)
			if err != nil || seen[verified.ID()] {
				continue
			}
			seen[verified.ID()] = true
			_, repeated, err := v.Receipt(verified.ID())
			if err == nil && !repeated {
				err = d.add(&tx.OutcomeRecord{Height: block.height, Transaction: raw}, verified, DroppedTransaction{Time: block.time})
			}
			if err != nil {
				return fmt.Errorf("recovery: block %d of the Raft log: %w", block.height, err)
			}
		}
	}
	return nil
}

// add completes t from its record.
func (d *Dropped) add(r *tx.OutcomeRecord, verified tx.Verified, t DroppedTransaction) (err error) {
	t.ID, t.Raw, t.Body, t.Height = verified.ID(), r.Transaction, *verified.Body(), r.Height
	if t.Done, err = r.Done(&t.Body); err != nil {
		return err
	}
	t.Membership = voidlist.Membership(t.Done)
	d.Transactions = append(d.Transactions, t)
	return nil
}
