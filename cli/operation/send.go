package operation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/internal/resend"
	"carbonledger/cli/outcome"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// handOver is how long --wait=false waits.
const handOver = time.Second

// ask is --dry-run, for the transaction with an index in its series.
func (s *Signing) ask(ctx context.Context, cmd *cobra.Command, c *api.Client, t *signed, index int) error {
	out, err := c.Check(ctx, &api.CheckRequest{Transaction: t.raw})
	if err != nil {
		return err
	}
	r := &out.Receipt
	if r.Reason == tx.WorkLimit {
		if status, err := c.Status(ctx, &api.StatusRequest{}); err == nil && status.Head.ProtocolVersion < state.WorkLimitsSince {
			return fmt.Errorf("the dry run found no fault before it was cut off at %d units of work: protocol version %d does not "+
				"limit the transaction itself, so send it without --dry-run", state.MaxTransactionWork, status.Head.ProtocolVersion)
		}
	}
	// Check does not try what is only prepared or approved, and knows nothing of the series.
	if no := s.shown.Rejection; no != nil && r.Reason == tx.Accepted && int(s.shown.RejectedPart) == index {
		r.Reason, r.Operation, r.Subject, r.Have, r.Want = no.Reason, no.Operation, no.Subject, no.Have, no.Want
		r.Orders = nil
	}
	booked := &answer{}
	if r.Index > 0 && r.Height <= out.Height {
		booked = judge(s.Flags, cmd, seriesOf(*t), &api.Answer{Receipt: *r}, out.Height)
	}
	if s.Flags.JSON {
		rec := outcome.Record(r)
		if booked.Answer != nil {
			rec = booked.record()
		}
		rec.Add("dry_run", true)
		rec.Add("checked_at_height", out.Height)
		if records := t.preview.Corrections(); len(records) > 0 {
			rec.Add("corrections", corrected.JSON(records))
		}
		rec.Add("preview", t.preview.Record())
		err = rec.Print(cmd.OutOrStdout(), true)
	} else if booked.Answer != nil {
		err = booked.print(cmd.OutOrStdout())
	} else if no := r.Rejection(); no != nil {
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "would be rejected after height %d: %s\n", out.Height, outcome.Rejection(no))
	} else {
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "would be accepted after height %d; nothing was booked\n", out.Height)
	}
	if !s.Flags.JSON && r.Work > 0 && booked.Answer == nil && err == nil {
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "  work %s\n", outcome.Usage(r))
	}
	if marketClosed(r) {
		explainClosedMarket(cmd, c)
	}
	if r.Reason == tx.Accepted && s.shown.Verdict == preview.NotChecked && withdrawsMoney(t.raw) { // a preview has this note
		fmt.Fprintln(cmd.ErrOrStderr(), "A dry run does not check whether orders lock the money. Pay out only after the receipt.")
	}
	if r.Reason != tx.Accepted && s.shown.Rejection != nil { // further signatures would not help
		r = s.shown.Rejection
	}
	return errors.Join(err, booked.failure, outcome.Error(r), s.boundsHint(r))
}

func withdrawsMoney(raw []byte) bool {
	d, err := tx.Decode(raw)
	return err == nil && slices.ContainsFunc(d.Body.Operations, func(o tx.Operation) bool { return o.GetWithdraw() != nil })
}

// Answered notes that the receipt of a file was printed, so that the same request typed again is a new one.
func Answered(cmd *cobra.Command, file string, id tx.ID) {
	if err := pending.Answered(file, FileSuffix, id); err != nil {
		notify(cmd, "carbonledger: %v", err)
	}
}

// submit sends a transaction, and prints its receipt.
func (s *Signing) submit(ctx context.Context, cmd *cobra.Command, f *tx.Founding, c *api.Client, t *signed) error {
	s.answered = false
	a, err := s.deliver(ctx, cmd, f, c, t)
	if err != nil {
		return err
	}
	if a.Reason == tx.ReferenceReused && s.doubt != nil {
		s.answered = true // these bytes can never be booked
		return s.doubt
	}
	s.bookedAt = a.Height
	err = s.printReceipt(cmd, t, a)
	if err != nil && a.Reason == tx.Accepted && a.failure == nil {
		return unreported(err)
	}
	s.answered = true
	t.reported = true
	if s.wait && a.Reason == tx.Accepted {
		warnOfBreaks(cmd, c, &a.Receipt, slices.Concat(t.body.Operations, s.approved))
	}
	if o := t.body.Operations[0].GetTakeBest(); o != nil && len(a.Orders) > 0 && a.Orders[0].Filled < o.Tonnes {
		notify(cmd, "carbonledger: note: %s of the %s traded, and the rest has lapsed",
			amount.Tonnes(a.Orders[0].Filled), amount.Tonnes(o.Tonnes))
	}
	if s.prepare && !s.Flags.JSON && a.Reason == tx.Accepted {
		fmt.Fprintf(cmd.OutOrStdout(), "  %s\n", a.waiting())
	}
	if marketClosed(&a.Receipt) {
		explainClosedMarket(cmd, c)
	}
	return errors.Join(err, a.failure, outcome.Error(&a.Receipt), s.boundsHint(&a.Receipt))
}

// deliver returns the answer to a transaction, or to the earlier attempt that the ledger has in its place.
func (s *Signing) deliver(ctx context.Context, cmd *cobra.Command, f *tx.Founding, c *api.Client, t *signed) (*answer, error) {
	if t.recorded != nil {
		return judgeRecorded(s.Flags, cmd, *t), nil
	}
	if err := s.keep(cmd, f, t); err != nil {
		return nil, err
	}
	before := uint64(0)
	if !t.again {
		before = heightNow(ctx, c)
	}
	if !s.wait {
		short, cancel := context.WithTimeout(ctx, handOver)
		defer cancel()
		ctx = short
	}
	var answers []api.Answer
	var err error
	if s.resend && s.wait {
		answers, err = resend.Submit(cmd.Context(), c, [][]byte{t.raw}, s.Flags.Timeout)
	} else {
		answers, err = c.SubmitDetailed(ctx, [][]byte{t.raw})
	}
	if err != nil {
		return nil, err
	}
	received := &answers[0]
	if received.Reason == tx.ReferenceReused {
		s.resumeRecorded(cmd, f, t, received.FirstId)
		if t.recorded != nil {
			return s.deliver(ctx, cmd, f, c, t)
		}
	}
	received.Retried = received.Retried || t.again
	return judge(s.Flags, cmd, seriesOf(*t), received, before), nil
}

// submitLine is the command that sends files to the same nodes.
func submitLine(g *access.Flags, files []string, flags ...string) []string {
	return slices.Concat([]string{"carbonledger", "submit"}, g.ConnectionFlags(), flags, files)
}

// unknown is the error of a submission whose outcome nobody told.
func unknown(g *access.Flags, err error, files []string, flags ...string) error {
	if !errors.Is(err, api.ErrUnknownOutcome) {
		err = fmt.Errorf("%w (%w)", api.ErrUnknownOutcome, err)
	}
	line := terminal.ShellLine(submitLine(g, files, flags...))
	return exit.With(exit.Unknown, fmt.Errorf("%w; that is always safe:\n  %s", err, line))
}
