package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/output"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// orEmpty turns the refusal of a validator that is older than corrections into an empty list.
func orEmpty(ctx context.Context, c *api.Client, page api.Page, err error) (api.Page, error) {
	if !corrections.IsUnsupported(err) {
		return page, err
	}
	head, err := c.Head(ctx)
	return api.Page{Height: head.GetHeight(), Complete: true}, err
}

func optionalYear(text string) (tx.Year, error) {
	if text == "" {
		return 0, nil
	}
	year, err := amount.ParseYear(text)
	if err != nil {
		return 0, exit.Usage(err)
	}
	return year, nil
}

func (q *querying) corrections() *cobra.Command {
	cmd := &cobra.Command{
		Use: "corrections [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Public amendments and corrections, with their documents and reasons (anyone)",
		Long: `List the public amendments and corrections, newest first. PARTY selects what
that party sent, and what concerns it or a company that was merged into it.

With --confidential, list the records that you sent or whose party's data you may read,
including allocations, surrenders and payments. These are ordered by party, oldest first.`,
		Example: `  carbonledger query corrections --year 2025 --kind emissions
  carbonledger query corrections --confidential --genesis genesis.toml --party plant --key plant.key`,
	}
	f := cmd.Flags()
	kinds := f.StringSlice("kind", nil, "only these kinds, such as emissions, allocation or auction")
	subject := f.String("subject", "", "only this company, sector, session or project")
	yearText := f.String("year", "", "only corrections of this year, or booked in it")
	confidential := f.Bool("confidential", false, "also confidential records; needs --party, --key and --genesis")
	return q.listAs(cmd, func() access.Identity {
		if *confidential {
			return access.Named
		}
		return access.Anonymous
	}, "corrections", corrected.Columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			year, err := optionalYear(*yearText)
			if err != nil {
				return api.Page{}, err
			}
			for _, kind := range *kinds {
				if known := correctiontext.Kinds(); !slices.Contains(known, kind) {
					return api.Page{}, exit.Usage(fmt.Errorf("--kind %q: use one of %s", kind, strings.Join(known, ", ")))
				}
			}
			t.Text = append(output.Lines{}, t.Text...) // an empty list has no header either
			var out interface {
				GetCorrections() []tx.CorrectionRecord
				GetPage() api.Page
			}
			if party, kind := optional(args, 0), strings.Join(*kinds, ","); *confidential {
				out, err = corrected.Client(c).ListPartyCorrections(ctx, &corrections.ListPartyCorrectionsRequest{
					Party: party, Kind: kind, Subject: *subject, Year: year, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
				})
			} else {
				out, err = corrected.Client(c).ListCorrections(ctx, &corrections.ListCorrectionsRequest{
					Party: party, Kind: kind, Subject: *subject, Year: year, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
				})
			}
			for _, r := range out.GetCorrections() {
				t.Row(corrected.Values(&r)...)
				t.Text = append(append(t.Text, correctiontext.English.Lines(r)...), "")
			}
			return orEmpty(ctx, c, out.GetPage(), err)
		})
}

func (q *querying) supplements() *cobra.Command {
	cmd := &cobra.Command{
		Use: "supplements [COMPANY]", Args: cobra.MaximumNArgs(1),
		Short: "Supplementary obligations from corrections, and their deadlines (anyone)",
		Long: `List the parts of obligations that come from a correction and have their own deadline.
They are included in the tonnes due for the year in SURRENDER_FOR: surrender for that year.`,
		Example: "  carbonledger query supplements plant",
	}
	yearText := cmd.Flags().String("year", "", "only those that are surrendered for this year")
	columns := []string{"entity", "corrected_year", "surrender_for", "tonnes", "open", "deadline", "covered"}
	return q.list(cmd, access.Anonymous, "supplements", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			year, err := optionalYear(*yearText)
			if err != nil {
				return api.Page{}, err
			}
			out, err := corrected.Client(c).ListObligationDetails(ctx, &corrections.ListObligationDetailsRequest{
				Entity: optional(args, 0), Year: year, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			for _, d := range out.GetDetails() {
				for _, s := range d.Supplements {
					t.Row(d.Entity, int(s.Year), int(d.Year), s.Tonnes, s.Open, s.Deadline, s.Covered)
				}
			}
			page := out.GetPage()
			page.Counted = nil // the node counts obligations
			return orEmpty(ctx, c, page, err)
		})
}

func (q *querying) credits() *cobra.Command {
	cmd := &cobra.Command{
		Use: "credits [COMPANY]", Args: cobra.MaximumNArgs(1),
		Short:   "Credits towards the next obligation (company, its province, registry, ministry, auditor)",
		Example: "  carbonledger query credits --genesis genesis.toml --party plant --key plant.key",
	}
	return q.list(cmd, access.Named, "credits", []string{"entity", "tonnes"}, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := corrected.Client(c).ListObligationCredits(ctx, &corrections.ListObligationCreditsRequest{
				Entity: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			for _, credit := range out.GetCredits() {
				t.Row(credit.Entity, credit.Tonnes)
			}
			return orEmpty(ctx, c, out.GetPage(), err)
		})
}

func (q *querying) cuts() *cobra.Command {
	cmd := &cobra.Command{
		Use: "cuts [COMPANY]", Args: cobra.MaximumNArgs(1),
		Short:   "Cuts of allocations for false data (anyone)",
		Long:    "List the cuts in force. To see the tonnes withheld, name a COMPANY whose holdings you may read.",
		Example: "  carbonledger query cuts --year 2026",
	}
	yearText := cmd.Flags().String("year", "", "only cuts of this year's allocation")
	columns := []string{"entity", "year", "percent", "withheld", "decision", "document"}
	return q.list(cmd, access.Known, "cuts", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			year, err := optionalYear(*yearText)
			if err != nil {
				return api.Page{}, err
			}
			out, err := corrected.Client(c).ListAllocationCuts(ctx, &corrections.ListAllocationCutsRequest{
				Entity: optional(args, 0), Year: year, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			for _, cut := range out.GetCuts() {
				t.Row(cut.Entity, int(cut.Year), cut.Percent, cut.Withheld, cut.Decision, cut.Document)
			}
			t.Hide(len(out.GetCuts()), out.GetPage().Hidden, nil)
			return orEmpty(ctx, c, out.GetPage(), err)
		})
}

// obligationNotes says how corrections and cuts have changed a page of a year's obligations.
func obligationNotes(ctx context.Context, c *api.Client, year tx.Year, entity string, page []tx.Obligation) (notes []string, _ error) {
	details, err := corrected.Details(ctx, c, entity, year)
	if err != nil {
		return nil, err
	}
	listed := func(id string) bool {
		return slices.ContainsFunc(page, func(o tx.Obligation) bool { return o.Entity == id })
	}
	for _, d := range details {
		if listed(d.Entity) {
			for _, line := range correctiontext.English.Detail(d) {
				notes = append(notes, d.Entity+": "+line)
			}
		}
	}
	cuts, err := corrected.Cuts(ctx, c, entity, year)
	for _, cut := range cuts {
		if listed(cut.Entity) || listed(entity) {
			notes = append(notes, correctiontext.English.Cut(cut))
		}
	}
	return notes, err
}

// addCuts adds the cuts of an allocation, whose own figures do not include them.
func addCuts(ctx context.Context, c *api.Client, r *output.Record, a *tx.Allocation) error {
	cuts, err := corrected.Cuts(ctx, c, a.Entity, 0)
	if len(cuts) == 0 {
		return err
	}
	out, err := c.ListInstruments(ctx, &api.ListInstrumentsRequest{})
	var lines output.Lines
	for _, i := range out.GetInstruments() {
		for _, cut := range cuts {
			if i.Instrument == a.Instrument && i.Vintage == cut.Year {
				lines = append(lines, correctiontext.English.Cut(cut))
			}
		}
	}
	if lines != nil {
		r.Add("cut", lines)
	}
	return err
}
