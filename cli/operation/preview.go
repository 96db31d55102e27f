package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/internal/recourse"
	"carbonledger/internal/correcting"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// previewFunc asks what transactions will do once these keys and all others have signed.
type previewFunc func(keys ...tx.PrivateKey) *previewed.Answer

// showPreview prints the preview before a signature. It fails only if the keys cannot be opened, so that nobody is asked
// for a passphrase twice.
func (s *Signing) showPreview(cmd *cobra.Command, f *tx.Founding, ask previewFunc) error {
	var keys []tx.PrivateKey
	if s.reachable(cmd, f) == nil {
		var err error
		if keys, err = s.Keys(cmd); err != nil {
			return err
		}
	}
	s.previewAgain = func() *previewed.Answer { return ask(keys...) }
	s.shown = ask(keys...)
	printLines(cmd, s.shown.Lines())
	return nil
}

// askPreview reads as --party, or else as the sender. The keys sign only for a dry run. since is the height at which
// the transactions were made. After a failure, the answer says why there is no preview.
func (s *Signing) askPreview(cmd *cobra.Command, f *tx.Founding, series inbox.Series, since uint64, keys ...tx.PrivateKey,
) *previewed.Answer {
	if slices.ContainsFunc(series[0].Body.Operations, func(o tx.Operation) bool { return o.GetRefound() != nil }) {
		return previewed.None("no ledger can try a forced recovery 强制恢复无法在账本上试运行")
	}
	in := &preview.PreviewRequest{SinceHeight: since, MinHeight: s.bookedAt}
	var out *previewed.Answer
	err := cmp.Or(series.CheckKnown(), s.reachable(cmd, f))
	if err == nil {
		in.Parts, err = series.PreviewParts(f.Hash, keys...)
	}
	if err == nil {
		out, err = s.sendPreview(cmd, f, series, in)
	}
	if api.IsDenied(err) && s.Flags.Party == "" {
		err = fmt.Errorf("%w: give --party with your own party", err)
	}
	if err != nil {
		return previewed.None(exit.Message(err))
	}
	return out
}

// clientOf reads with the signer's key as a party, or anonymously if that is empty.
func (s *Signing) clientOf(cmd *cobra.Command, f *tx.Founding, party string) (*api.Client, error) {
	if party == "" {
		return s.Flags.Client(cmd, access.Anonymous)
	}
	config, e1 := s.Flags.ClientConfig(cmd, access.Anonymous)
	key, e2 := s.Flags.OpenKey(cmd, s.Flags.Key)
	if err := errors.Join(e1, e2); err != nil {
		return nil, err
	}
	config.Party, config.Key, config.Domain = party, &key, f.Hash
	return api.NewClient(config)
}

func (s *Signing) sendPreview(cmd *cobra.Command, f *tx.Founding, series inbox.Series, in *preview.PreviewRequest,
) (*previewed.Answer, error) {
	c, err := s.clientOf(cmd, f, cmp.Or(s.Flags.Party, series.Sender()))
	if err != nil {
		return nil, err
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := s.Flags.Patience(cmd)
	defer cancel()
	if s.Yes && !s.dryRun { // a script goes on anyway
		ctx, cancel = context.WithTimeout(ctx, hintTimeout)
		defer cancel()
	}
	out, err := preview.Ask(ctx, c, in)
	if err != nil {
		return nil, err
	}
	answer := &previewed.Answer{PreviewResponse: *out}
	for i, part := range in.Parts {
		operations := slices.Concat(series[i].Body.Operations, s.approved)
		if previewed.MovesAssets(out) && recourse.FromBalances(operations, s.head(cmd, f).GetProtocolVersion()) {
			answer.FromBalances = true
		}
		if out.Verdict != preview.Accepted && !out.Booked {
			answer.Estimates = append(answer.Estimates, reportTotals(ctx, c, series.Sender(), operations)...)
		}
		if out.Verdict == preview.NotChecked && len(part.DryRun) > 0 && s.mayCorrect(series[i].Body) {
			records, _ := corrected.Preview(ctx, c, part.DryRun) // the answer says that there is no preview
			answer.Consequences = append(answer.Consequences, records...)
		}
	}
	return answer, nil
}

func (s *Signing) mayCorrect(b *tx.Body) bool {
	return slices.ContainsFunc(slices.Concat(b.Operations, s.approved), correcting.Possible)
}

// showBooked prints the figures of accepted transactions, unless the preview has just shown the same.
func (s *Signing) showBooked(cmd *cobra.Command, f *tx.Founding, series inbox.Series) {
	if len(series) == 0 {
		return
	}
	shown := s.shown != nil && s.shown.Verdict == preview.Accepted
	booked := s.askPreview(cmd, f, series, 0)
	// A freeze that took less than it asked for must not end with a bare "accepted".
	short := slices.ContainsFunc(booked.Changes, func(f preview.Figure) bool { return f.Kind == "freeze" && f.Name == "shortfall" })
	switch effects := booked.Effects(); {
	case !booked.Booked || len(effects) == 0 && booked.Explanation != "":
		notify(cmd, "carbonledger: note: the booked figures cannot be shown: %s", booked.Explanation)
	case shown && !short && slices.Equal(effects, s.shown.Effects()):
	case len(effects) > 0:
		printLines(cmd, append([]string{fmt.Sprintf("Booked at %s 已登记:", booked.AsSigned.Time)}, effects...))
	case shown && len(s.shown.Missing) == 0: // else it waits for approvals
		notify(cmd, "Unlike its preview, this changed no figure. 与预览不同，此业务未改变任何数值。")
	}
}

// suggestSigners says how to collect the signatures that a transaction lacks, if it is about to be sent without them.
func (s *Signing) suggestSigners(cmd *cobra.Command) {
	lacks := slices.ContainsFunc(s.shown.Missing, func(m preview.Signer) bool {
		return m.Party != s.Flags.Party || !s.prepare && s.approved == nil // only colleagues can approve
	})
	if lacks && s.shown.Verdict != preview.Rejected && s.out == "" && !s.requesting() {
		notify(cmd, "carbonledger: note: add further keys with --cosign KEY, or ask for signatures with --send-to PARTY "+
			"(your own for colleagues)")
	}
}

var errLedgerChanged = errors.New("the ledger changed while the question was open, or no longer answers: " +
	"run the command again to see the new preview")

// confirmPreviewed asks whether to sign. A person may take long to answer, so it then checks that the preview still holds.
func (s *Signing) confirmPreviewed(cmd *cobra.Command) error {
	err := Confirm(cmd, s.Yes)
	if err != nil || s.Yes || s.dryRun || s.shown == nil || s.shown.Height == 0 || s.shown.Holds(s.previewAgain()) {
		return err
	}
	return fmt.Errorf("nothing was signed: %w", errLedgerChanged)
}

// confirmOutdated asks at a terminal before complete requests undo newer records. A script goes on.
func confirmOutdated(cmd *cobra.Command, shown []*previewed.Answer, again func(i int) *previewed.Answer) error {
	if !slices.ContainsFunc(shown, (*previewed.Answer).IsOutdated) {
		return nil
	}
	answer, asked := prompt(cmd, "Submit nevertheless? 是否仍要提交？ [y/N] ")
	if !asked {
		return nil
	}
	if !agrees(answer) {
		return errors.New("nothing was sent")
	}
	for i := range shown {
		if !shown[i].Holds(again(i)) {
			return fmt.Errorf("nothing was sent: %w", errLedgerChanged)
		}
	}
	return nil
}

func printLines(cmd *cobra.Command, lines []string) {
	if len(lines) > 0 {
		notify(cmd, "%s", strings.Join(lines, "\n"))
	}
}

// seriesOf decodes transactions that this command has verified or signed.
func seriesOf(all ...signed) (series inbox.Series) {
	for _, t := range all {
		if d, err := tx.Decode(t.raw); err == nil {
			series = append(series, inbox.Transaction{Body: &d.Body, Signed: d.Transaction})
		}
	}
	return series
}

// printReceipt prints a receipt. It adds the recorded corrections to JSON, and where the validator may have no figures.
func (s *Signing) printReceipt(cmd *cobra.Command, t *signed, a *answer) error {
	var recorded previewed.Answer
	wanted := s.Flags.JSON || s.shown.Verdict == preview.NotChecked
	if wanted && a.Reason == tx.Accepted && !s.prepare && s.wait && s.mayCorrect(seriesOf(*t)[0].Body) {
		_ = s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) (err error) { // a failure is ignored
			recorded.Consequences, err = corrected.OfReceipt(ctx, c, &a.Receipt)
			return err
		})
	}
	a.order = s.readOrder(cmd, t.body, a)
	if !s.Flags.JSON {
		defer printLines(cmd, recorded.Effects())
		return a.print(cmd.OutOrStdout())
	}
	out := a.record()
	s.addBidCode(&out)
	if len(recorded.Consequences) > 0 {
		out.Add("corrections", corrected.JSON(recorded.Consequences))
	}
	return out.Print(cmd.OutOrStdout(), true)
}
