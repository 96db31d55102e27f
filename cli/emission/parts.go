package emission

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/cli/operation"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const partsHelp = `

If that is too much work for one transaction, the command first has the ledger compute it in
parts. After an interruption, repeat the command. With --out, run "emission compute" before
you submit the file.`

// part is a transaction that computes in advance of a command's own. Parts come first in transactions.
type part []tx.Operation

// parts returns the parts of a verification, or with nil those of the annual report.
func (c commands) parts(cmd *cobra.Command, firm string, year tx.Year, v *tx.SubmitVerification, evidence []tx.Evidence,
) (all transactions, err error) {
	if offline(cmd) {
		return nil, nil
	}
	err = c.ask(cmd, access.Named, func(l ledger) error {
		lists, err := yearparts.Before(l.ctx, l, firm, year, v, evidence)
		for _, list := range lists {
			all = append(all, []any{part(list)})
		}
		return err
	})
	return all, err
}

// reportParts returns the parts of the sender's annual report, or of that of a firm that was merged into it.
func (c commands) reportParts(cmd *cobra.Command, origin string, year tx.Year) (transactions, error) {
	all, err := c.parts(cmd, cmp.Or(origin, c.g.Party), year, nil, nil)
	for _, messages := range all {
		for _, o := range messages[0].(part) {
			o.GetSummarizeMonth().Origin = origin
		}
	}
	return all, err
}

// sendParts books the parts, and reports whether the command's own transactions can follow. Standard output is kept
// for the receipts of those.
func sendParts(cmd *cobra.Command, s *operation.Signing, parts [][]tx.Operation) (bool, error) {
	if dry, _ := cmd.Flags().GetBool("dry-run"); dry {
		fmt.Fprintf(cmd.ErrOrStderr(), "This needs %d transactions in advance. A dry run can try only the first.\n", len(parts))
		return false, s.Preliminary().Run(cmd, parts[:1])
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "The ledger first computes this in %d parts, which bind nobody.\n", len(parts))
	defer cmd.SetOut(cmd.OutOrStdout())
	cmd.SetOut(cmd.ErrOrStderr())
	err := s.Preliminary().Run(cmd, parts)
	return err == nil, err
}

// largeFiling is a quarter of a firm's default hourly quota, in bytes. A filing that exceeds the quota would never end
// if each attempt began with its first month.
const largeFiling = 256_000

// unfiled leaves out the filings, given in the order of their months, that would change nothing.
func (l ledger) unfiled(cmd *cobra.Command, firm string, year tx.Year, all transactions) (rest transactions, err error) {
	y, err := l.GetEmissionYear(l.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: firm})
	if err != nil {
		return nil, err
	}
	newest, err := l.GetEdition(l.ctx, &emissions.GetEditionRequest{Year: year, MinHeight: y.Height})
	if err != nil {
		return nil, err
	}
	var month uint32
	var filed []tx.Evidence
	previous := map[string]uint32{} // the revision of each facility's last month in this filing
	for _, messages := range all {
		o := messages[0].(*tx.FileEvidence)
		if o.Month != month {
			month = o.Month
			if filed, _, err = l.evidence(emissions.ListEvidenceRequest{Year: year, Party: firm, Month: month, MinHeight: y.Height}); err != nil {
				return nil, err
			}
		}
		if i := slices.IndexFunc(filed, func(e tx.Evidence) bool {
			return e.Facility == o.Facility && e.Edition == newest.Edition.Number && e.Revision > previous[o.Facility] &&
				slices.ContainsFunc(y.Firm.Facilities, func(f tx.Facility) bool { return f.Id == e.Facility && f.Version == e.FacilityVersion }) &&
				slices.EqualFunc(e.Readings, o.Readings, func(a, b tx.Reading) bool { return a.Equal(&b) })
		}); i >= 0 {
			previous[o.Facility] = filed[i].Revision
		} else {
			rest, previous[o.Facility] = append(rest, messages), math.MaxUint32
		}
	}
	if len(rest) < len(all) {
		pending.Continue(cmd, len(all)-len(rest))
		fmt.Fprintf(cmd.ErrOrStderr(), "%d of %d months are left out: the ledger has them already.\n", len(all)-len(rest), len(all))
	}
	return rest, nil
}

func (c commands) compute() *cobra.Command {
	var year tx.Year
	var origin string
	cmd := &cobra.Command{
		Use: "compute [COMPANY]", Args: cobra.MaximumNArgs(1),
		Short: "Compute a large report or verification in advance (company, verification body)",
		Long: `Split a computation that exceeds one transaction's work limit: the verification of COMPANY, or
without COMPANY your own annual report. One person signs. This is not binding and can be repeated.

"file report" and "verify" do this by themselves. Use this command before you submit a file
that they wrote with --out, and give it the same --corrections.`,
		Example: example("compute plant --year 2025 --corrections corrections.csv", "verifier", 1),
	}
	yearFlag(cmd, &year)
	originFlag(cmd, &origin)
	table.AddFlags(cmd.Flags())
	corrections := cmd.Flags().String("corrections", "", "`SHEET` of corrected values, as for \"verify\"")
	return c.signs(cmd, "year", func(args []string) (transactions, error) {
		switch {
		case offline(cmd):
			return nil, exit.Usage(errors.New("the parts follow from the ledger: leave out --out"))
		case len(args) == 0 && *corrections != "":
			return nil, exit.Usage(errors.New("--corrections are for a verification: name the company"))
		case len(args) == 0:
			return c.reportParts(cmd, origin, year)
		case origin != "":
			return nil, exit.Usage(errors.New("--origin is for an annual report: leave out COMPANY"))
		}
		o := &tx.SubmitVerification{Entity: args[0], Year: year}
		var d *dossier
		if err := c.ask(cmd, access.Named, func(l ledger) error {
			e, err := l.edition(year, 0)
			if err == nil && *corrections != "" {
				o.Corrections, err = readCorrections(cmd, *corrections, e)
			}
			if err == nil {
				d, err = l.dossier(o.Entity, year)
			}
			return err
		}); err != nil {
			return nil, err
		}
		return c.parts(cmd, o.Entity, year, o, d.months)
	})
}
