package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/terminal"
	"carbonledger/internal/correcting"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// previewConsequences prints the corrections that transactions would record, before anybody signs them. It never fails
// the command. A command that only writes a file contacts no node unless one is named.
func (s *Signing) previewConsequences(cmd *cobra.Command, f *tx.Founding, bodies ...*tx.Body) [][]tx.CorrectionRecord {
	previews, operations := make([][]tx.CorrectionRecord, len(bodies)), slices.Clone(s.approved)
	for _, b := range bodies {
		operations = append(operations, b.Operations...)
	}
	if !slices.ContainsFunc(operations, correcting.Possible) {
		return previews
	}
	err := errors.New("give --api and --party to ask a node")
	if !s.offline(cmd) {
		err = s.readCorrections(cmd, f, bodies[0].Party, func(ctx context.Context, c *api.Client, key tx.PrivateKey) error {
			for i, b := range bodies {
				raw, err := tx.NewDryRun(f.Hash, new(*b), key)
				if err == nil {
					previews[i], err = corrected.Preview(ctx, c, raw)
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	}
	records, to := slices.Concat(previews...), cmd.ErrOrStderr()
	printCorrections(to, "Consequences, as the ledger stands now:", correctiontext.English, records)
	printCorrections(to, "按账本现状计算的后果：", correctiontext.Chinese, records)
	if err != nil && (len(records) > 0 || slices.ContainsFunc(operations, correcting.Stated)) {
		fmt.Fprintln(to, terminal.Visible("carbonledger: note: consequences could not be computed: "+err.Error()))
	}
	return previews
}

// readCorrections calls read with the signer's key and a client that reads with it, if the ledger can have corrections.
func (s *Signing) readCorrections(cmd *cobra.Command, f *tx.Founding, sender string,
	read func(context.Context, *api.Client, tx.PrivateKey) error,
) error {
	if head := s.head(cmd, f); head == nil {
		return errors.New("no node of this network answered: check --api")
	} else if head.ProtocolVersion < corrected.Since {
		return nil
	}
	config, e1 := s.Flags.ClientConfig(cmd, access.Anonymous)
	key, e2 := s.Flags.OpenKey(cmd, s.Flags.Key)
	if err := errors.Join(e1, e2); err != nil {
		return err
	}
	config.Party, config.Key, config.Domain = cmp.Or(s.Flags.Party, sender), &key, f.Hash
	c, err := api.NewClient(config)
	if err != nil {
		return err
	}
	ctx, cancel := s.Flags.Patience(cmd)
	defer cancel()
	if err = read(ctx, c, key); api.IsDenied(err) && s.Flags.Party == "" {
		err = fmt.Errorf("%w: give --party with your own party", err)
	}
	return errors.Join(err, c.Close())
}

// recorded returns the corrections that an accepted transaction wrote. ok is false if they were not read.
func (s *Signing) recorded(cmd *cobra.Command, t *signed, r *tx.Receipt) (records []tx.CorrectionRecord, ok bool) {
	d, err := tx.Decode(t.raw)
	if err != nil || r.Reason != tx.Accepted || s.prepare || !s.wait ||
		!slices.ContainsFunc(slices.Concat(d.Body.Operations, s.approved), correcting.Possible) {
		return nil, false
	}
	f, err := s.Flags.Founding()
	if err == nil {
		err = s.readCorrections(cmd, &f, r.Party, func(ctx context.Context, c *api.Client, _ tx.PrivateKey) (err error) {
			records, err = corrected.OfReceipt(ctx, c, r)
			return err
		})
	}
	return records, err == nil
}

// printReceipt prints a receipt with the corrections that were recorded, unless the preview has just shown the same.
func (s *Signing) printReceipt(cmd *cobra.Command, t *signed, a *answer) error {
	r := &a.Receipt
	if s.Flags.JSON {
		out := a.record()
		if records, _ := s.recorded(cmd, t, r); len(records) > 0 {
			out.Add("corrections", corrected.JSON(records))
		}
		return out.Print(cmd.OutOrStdout(), true)
	}
	err := a.print(cmd.OutOrStdout())
	switch records, ok := s.recorded(cmd, t, r); {
	case !ok || sameConsequences(records, t.preview):
	case len(records) == 0:
		fmt.Fprintln(cmd.ErrOrStderr(), "This transaction recorded no correction.")
	default:
		printCorrections(cmd.ErrOrStderr(), "Recorded consequences:", correctiontext.English, records)
	}
	return err
}

func sameConsequences(a, b []tx.CorrectionRecord) bool {
	texts := func(records []tx.CorrectionRecord) (all []string) {
		for _, r := range records {
			all = append(all, fmt.Sprint(correctiontext.English.Title(&r), correctiontext.English.Changes(&r)))
		}
		slices.Sort(all)
		return all
	}
	return slices.Equal(texts(a), texts(b))
}

func printCorrections(to io.Writer, heading string, l correctiontext.Language, records []tx.CorrectionRecord) {
	if len(records) > 0 {
		fmt.Fprintln(to, heading)
	}
	for _, line := range l.Lines(records...) {
		fmt.Fprintln(to, terminal.Visible("  "+line))
	}
}
