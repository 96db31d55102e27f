package operation

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/resend"
	"carbonledger/cli/outcome"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/durable"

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

// pendingName is that of the file which holds a signed transaction until its receipt is
// here.
func pendingName(id tx.ID) string { return id.String()[:16] + FileSuffix }

func (s *Signing) pendingFile(id tx.ID) string { return filepath.Join(s.pending, pendingName(id)) }

// answeredMode is that of a signed file whose receipt was printed: it can be sent again as
// often as anybody likes, but the same request typed again is a new one.
const answeredMode = 0o444

// Answered notes that the receipt of a file is here, where the file waits for it.
func Answered(cmd *cobra.Command, file string, id tx.ID) {
	if filepath.Base(file) != pendingName(id) {
		return
	}
	if err := os.Chmod(file, answeredMode); err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: remove %s before you ask for the same again: %v\n", file, err)
	}
}

// resume takes, in place of a new body, that of the same request which was signed before
// and has no receipt: it may be on the ledger, and nobody wants it there twice. Another
// expiry or time of lapse makes no other request, because one such as 2h from now always differs.
func (s *Signing) resume(cmd *cobra.Command, d tx.Domain, bodies []*tx.Body, again []bool) error {
	entries, err := os.ReadDir(s.pending)
	if err != nil {
		return fmt.Errorf("look for pending transactions (see --pending): %w", err)
	}
	var waiting []*tx.Body
	for _, e := range entries {
		if len(e.Name()) != len(pendingName(tx.ID{})) || !strings.HasSuffix(e.Name(), FileSuffix) {
			continue
		}
		if info, err := e.Info(); err != nil || !info.Mode().IsRegular() || info.Mode() == answeredMode {
			continue // err: another command had its receipt just now
		}
		raw, err := ReadTransaction(filepath.Join(s.pending, e.Name()))
		if errors.Is(err, os.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		// Anything else that has such a name is not ours.
		if id, err := tx.TransactionID(d, raw); err == nil && pendingName(id) == e.Name() {
			t, _ := tx.Decode(raw)
			waiting = append(waiting, &t.Body)
		}
	}
	for i, b := range bodies {
		at := slices.IndexFunc(waiting, func(w *tx.Body) bool {
			w, _ = s.unsealed(cmd, w)
			same := *w
			if s.reference == "" {
				same = *withReference(w, b.Reference)
			}
			same.Expiry, same.Salt = b.Expiry, b.Salt
			return same.Equal(b) || lapsesAfterDuration(cmd) && equalButForLapse(&same, b)
		})
		if at >= 0 {
			again[i], bodies[i] = true, waiting[at]
			_, s.bidTerms = s.unsealed(cmd, waiting[at])
			waiting = slices.Delete(waiting, at, at+1)
			fmt.Fprintf(cmd.ErrOrStderr(), "This was signed before, and no receipt came: it is sent again, and booked once. For another one like it give a new --reference.\n")
		}
	}
	return nil
}

// submit sends a transaction once its bytes are on disk: whatever happens then,
// the same file can be sent again.
func (s *Signing) submit(ctx context.Context, cmd *cobra.Command, c *api.Client, t *signed) error {
	t.file = s.pendingFile(t.id)
	if err := durable.Replace(t.file, t.raw, 0o644); err != nil {
		return fmt.Errorf("keep the signed transaction until its receipt arrives (see --pending): %w", err)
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
	if err != nil && t.again || errors.Is(err, api.ErrUnknownOutcome) {
		return unknown(s.Flags, err, []string{t.file}, "--again")
	}
	// The outcome is known: the file has done its duty.
	if gone := os.Remove(t.file); gone != nil && !errors.Is(gone, os.ErrNotExist) {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: the signed file is not needed any more: %v\n", gone)
	}
	if err != nil {
		return err
	}
	answers[0].Retried = answers[0].Retried || t.again
	a := judge(s.Flags, cmd, seriesOf(*t), &answers[0], before)
	s.bookedAt = a.Height
	err = s.printReceipt(cmd, t, a)
	if reference := orderOf(t.raw); reference != "" && s.wait && !s.Flags.JSON && a.Reason == tx.Accepted {
		showOrder(ctx, cmd, c, &a.Receipt, reference)
	}
	if d, failed := tx.Decode(t.raw); failed == nil && s.wait && a.Reason == tx.Accepted {
		warnOfBreaks(cmd, c, &a.Receipt, slices.Concat(d.Body.Operations, s.approved))
	}
	if s.prepare && !s.Flags.JSON && a.Reason == tx.Accepted {
		_, said := fmt.Fprintf(cmd.OutOrStdout(), "  %s\n", a.waiting())
		err = errors.Join(err, said)
	}
	if marketClosed(&a.Receipt) {
		explainClosedMarket(cmd, c)
	}
	return errors.Join(err, a.failure, outcome.Error(&a.Receipt), s.boundsHint(&a.Receipt))
}

// unknown is the error of a submission whose outcome nobody told.
func unknown(g *access.Flags, err error, files []string, flags ...string) error {
	command := append([]string{"carbonledger", "submit"}, g.ConnectionFlags()...)
	command = append(append(command, flags...), files...)
	if !errors.Is(err, api.ErrUnknownOutcome) {
		err = fmt.Errorf("%w (%w)", api.ErrUnknownOutcome, err)
	}
	return exit.With(exit.Unknown, fmt.Errorf("%w; that is always safe:\n  %s", err, terminal.ShellLine(command)))
}
