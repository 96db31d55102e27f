package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/txfiles"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/node/recovery"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// parseBefore reads --before, which is a height or a time.
func (p *planning) parseBefore(cmd *cobra.Command) (err error) {
	if !cmd.Flags().Changed("before") { // an empty shell variable must not plan to keep everything
		return nil
	}
	if height, err := strconv.ParseUint(p.before, 10, 64); err == nil {
		if p.BeforeHeight = height; height < 2 {
			return exit.Usage(fmt.Errorf("--before %d keeps no block: give a height from 2 on, or found a new network", height))
		}
		return nil
	}
	if p.BeforeTime, err = amount.ParseInstant(p.before); err != nil || p.BeforeTime <= 0 {
		return exit.Usage(fmt.Errorf("--before %q: give a height or a time, such as 52110 or 2026-11-02T09:30:00+08:00", p.before))
	}
	return nil
}

// checkReceiptsKept refuses to drop an entry that --receipt asks to keep.
func (p *planning) checkReceiptsKept(plan *recovery.Plan) error {
	for i, c := range plan.Compared {
		r, size := p.Shown[i].Receipt, plan.Refound.Kept.LogSize
		if plan.Dropped != nil && r != nil && c.EndedBy == 0 && r.Index >= size {
			return fmt.Errorf("the entry of %s would be dropped: it has number %d, and the plan keeps %d entries: "+
				"give a later --before, or leave out the receipt", c.Name, r.Index, size)
		}
	}
	return nil
}

// warnOfCut names what may make the operator want another plan.
func (p *planning) warnOfCut(cmd *cobra.Command, plan *recovery.Plan) {
	if plan.Dropped == nil {
		return
	}
	kept := plan.Chosen.Head.Time
	if !p.Founding.ScriptClock && kept > tx.Instant(time.Now().Add(time.Minute).UnixMilli()) {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: the kept ledger time %s is still ahead of this machine's clock: "+
			"check the clock, or give an earlier --before\n", kept)
	}
	unknown := 0
	for i := range plan.Dropped.Transactions {
		if !plan.Dropped.Transactions[i].Accepted {
			unknown++
		}
	}
	if unknown > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: %s has not stored the outcome of %d dropped transaction(s), "+
			"so some may have been rejected: ask their parties before they are submitted again\n", plan.Chosen.Path, unknown)
	}
}

func addDroppedTotals(r *output.Record, p *recovery.Plan) {
	r.Add("first_dropped_height", p.Refound.Kept.Height+1)
	r.Add("dropped_until", p.Dropped.Until)
	r.Add("blocks_dropped", p.Dropped.Blocks)
	r.Add("transactions_dropped", len(p.Dropped.Transactions))
	r.Add("rejections_dropped", p.Dropped.Rejected)
}

func droppedRows(all []recovery.DroppedTransaction) []output.Record {
	rows := []output.Record{}
	for i := range all {
		t, row := &all[i], output.Record{}
		outcome := "unknown"
		if t.Accepted {
			outcome = "accepted"
		}
		var operations []string
		for _, o := range t.Done {
			operations = append(operations, sentence.Figures.Briefly(o.Operation, t.Body.Party))
		}
		row.Add("height", t.Height)
		row.Add("time", t.Time)
		row.Add("party", t.Body.Party)
		row.Add("reference", t.Body.Reference)
		row.Add("outcome", outcome)
		row.Add("id", t.ID.String())
		row.Add("operations", strings.Join(operations, "; "))
		rows = append(rows, row)
	}
	return rows
}

// saveDropped writes the transactions that may be submitted again.
func saveDropped(dir string, all []recovery.DroppedTransaction) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return fmt.Errorf("--save must be a new directory: %w", err)
	}
	for i := range all {
		t, to := &all[i], dir
		if t.Membership {
			continue
		}
		if !t.Accepted {
			to = filepath.Join(dir, txfiles.Unknown)
		}
		if _, err := txfiles.Save(to, i+1, t.Body.Party, t.Raw); err != nil {
			return errors.Join(err, os.RemoveAll(dir))
		}
	}
	return nil
}
