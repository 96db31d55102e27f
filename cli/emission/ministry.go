package emission

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/output"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/sector"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

func (c commands) edition() *cobra.Command {
	return group("edition", "Export, publish and list editions of forms, factors and rules", c.exportEdition(), c.publishEdition(), c.editions())
}

func (c commands) exportEdition() *cobra.Command {
	return &cobra.Command{
		Use: "export DIR", Args: cobra.ExactArgs(1), Short: "Write the bundled files, as the start of a draft edition (anyone)",
		Example: "  carbonledger emission edition export draft",
		RunE: func(cmd *cobra.Command, args []string) error {
			entries, err := fs.ReadDir(editionfile.Bundled(), ".")
			if err = errors.Join(err, os.MkdirAll(args[0], 0o755)); err != nil {
				return err
			}
			var written output.Lines
			for _, entry := range entries {
				path := filepath.Join(args[0], entry.Name())
				content, err := fs.ReadFile(editionfile.Bundled(), entry.Name())
				if err = errors.Join(err, durable.Create(path, content, 0o644)); err != nil {
					return err
				}
				written = append(written, path)
			}
			r := output.Record{Title: "edition"}
			r.Add("files", written)
			return c.print(cmd, r)
		},
	}
}

func (c commands) publishEdition() *cobra.Command {
	var year tx.Year
	var document string
	cmd := &cobra.Command{
		Use: "publish [DIR]", Args: cobra.MaximumNArgs(1), Short: "Publish a draft, or the bundled files, as a year's edition (ministry)",
		Long: `Publish an edition for a data year: one transaction that announces it, and one for each page.
The command first runs every validation rule on its two example records. The edition takes
effect with its last page. Allocation tables that are not issued yet must then be drawn up again.`,
		Example: example("edition publish draft --year 2025 --document MEE-2026-1", "ministry", 2),
	}
	yearFlag(cmd, &year)
	documentFlag(cmd, &document)
	return c.signs(cmd, "year document", func(args []string) (transactions, error) {
		if prepare, _ := cmd.Flags().GetBool("prepare"); prepare {
			return nil, exit.Usage(errors.New("an edition's pages cannot be prepared: sign with --cosign, or with --out and \"cosign\""))
		}
		source, e, err := buildEdition(cmd, append(args, fromBundle)[0], year)
		if err != nil {
			return nil, err
		}
		rules, err := editionfile.RunExamples(source, e.TryRule, e.TrySteps)
		if err != nil {
			return nil, exit.Usage(err)
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "All %d rules pass and fail on their examples.\n", rules)
		if err := c.reviewDraft(cmd, e); err != nil {
			return nil, err
		}
		set, pages, err := editionfile.Publish(e.Content, document)
		all := one(set)
		for _, page := range pages {
			all = append(all, []any{page})
		}
		return all, err
	})
}

// reviewDraft warns of what a draft lacks. It fails if the ledger would refuse the last page for lack of a range.
func (c commands) reviewDraft(cmd *cobra.Command, e *edition.Edition) error {
	warnings := editionfile.Omissions(e.Content)
	if err := e.CheckRanges(); err != nil {
		err = fmt.Errorf("%w in forms.json, as protocol version 3 requires: see the files that \"edition export\" writes", err)
		if !offline(cmd) && c.requiresRanges(cmd) {
			return exit.Usage(err)
		}
		warnings = append(warnings, err.Error())
	}
	for _, s := range sector.IDs() {
		if !e.Allocates(s) {
			warnings = append(warnings, fmt.Sprintf("%s has no allocation figures for %d: companies can file, and tables need a later edition",
				word(s), e.Content.Year))
		}
	}
	if !offline(cmd) {
		_ = c.ask(cmd, access.Anonymous, func(l ledger) error { // a year's first edition replaces none
			current, err := l.edition(e.Content.Year, 0)
			if err == nil {
				warnings = append(warnings, bilingual.English(emissionyear.DroppedForms(current, e))...)
			}
			return err
		})
	}
	for _, w := range warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", w)
	}
	return nil
}

// requiresRanges reports whether the ledger is known to run protocol version 3 or later.
func (c commands) requiresRanges(cmd *cobra.Command) bool {
	var status *api.StatusResponse
	return c.ask(cmd, access.Anonymous, func(l ledger) (err error) {
		status, err = l.client.Status(l.ctx, &api.StatusRequest{})
		return err
	}) == nil && status.Head.ProtocolVersion >= 3
}

func (c commands) editions() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list YEAR", Args: cobra.ExactArgs(1), Example: "  carbonledger emission edition list 2025",
		Short: "The editions of a data year (anyone)",
	}
	return c.listsYear(cmd, access.Anonymous, func(l ledger, year tx.Year, _ []string, t *output.Table) error {
		all, page, err := readAll(func(cursor string, height uint64) ([]tx.Edition, api.Page, error) {
			out, err := l.ListEditions(l.ctx, &emissions.ListEditionsRequest{Year: year, Cursor: cursor, MinHeight: height})
			return out.GetEditions(), out.GetPage(), err
		})
		t.Name, t.Page, t.Columns = "editions", page, []string{"edition", "document", "pages", "received", "from_height", "sha256"}
		for _, e := range all {
			t.Row(e.Number, e.Document, len(e.PageSha256), e.PagesReceived, orNone(e.Height), hex.EncodeToString(e.Sha256))
		}
		return err
	})
}

func (c commands) impact() *cobra.Command {
	var year tx.Year
	cmd := &cobra.Command{
		Use: "impact EDITION", Args: cobra.ExactArgs(1),
		Short: "Allocations that a draft edition changes (company, its reviewers, registry, ministry, auditor)",
		Long: `Compute each company's allocation from its confirmed result twice: with the edition in effect, and
with the draft in the directory EDITION. The companies whose amounts differ are listed. Where a
balance point is not fixed yet, it is estimated from the results that you may read.

Confirmed emissions change only with a new verification, so a changed emission factor shows nothing here.`,
		Example: example("impact draft --year 2025", "ministry", 1),
	}
	yearFlag(cmd, &year)
	_ = cmd.MarkFlagRequired("year")
	return c.lists(cmd, access.Named, func(l ledger, args []string, t *output.Table) error {
		_, draft, err := buildEdition(cmd, args[0], year)
		if err != nil {
			return err
		}
		current, err := l.edition(year, 0)
		if err != nil {
			return err
		}
		fixed, err := l.balancePoints(year)
		if err != nil {
			return err
		}
		allocated, err := l.allocated(year)
		if err != nil {
			return err
		}
		firms, page, err := readAll(func(cursor string, height uint64) ([]tx.VerificationReport, api.Page, error) {
			out, err := l.ListEmissionResults(l.ctx, &emissions.ListEmissionResultsRequest{Year: year, Cursor: cursor, MinHeight: height})
			return out.GetResults(), out.GetPage(), err
		})
		if err != nil {
			return err
		}
		t.Name, t.Page, t.Columns = "changes", page, []string{"entity", "verified", "now", "draft", "change", "refused"}
		before, after := allocator(current, fixed, firms), allocator(draft, fixed, firms)
		for _, v := range firms {
			now, refusedNow := before(allocated(v.Results))
			then, refused := after(allocated(v.Results))
			if refused != nil {
				t.Row(v.Entity, v.Tonnes, now, output.Missing("-"), output.Missing("-"), explain(refused))
			} else if then != now || refusedNow != nil {
				t.Row(v.Entity, v.Tonnes, now, then, then-now, "")
			}
		}
		return nil
	})
}

// allocator returns an edition's allocation of a firm's results, with estimates of the points that are not fixed.
func allocator(e *edition.Edition, fixed map[tx.Sector]string, firms []tx.VerificationReport) func([]tx.FacilityYear) (tx.Tonnes, *edition.Refusal) {
	points, lines := map[tx.Sector]string{}, map[tx.Sector][]tx.FacilityYear{}
	for _, v := range firms {
		for _, r := range v.Results {
			lines[r.Sector] = append(lines[r.Sector], r)
		}
	}
	for sector, results := range lines {
		_, points[sector], _ = e.Balance(results)
	}
	maps.Copy(points, fixed)
	return func(results []tx.FacilityYear) (tx.Tonnes, *edition.Refusal) {
		return e.Allocate(results, func(s tx.Sector) string { return points[s] })
	}
}

func (c commands) fixBalance() *cobra.Command {
	o := &tx.FixBalance{}
	cmd := &cobra.Command{
		Use: "fix-balance", Args: cobra.NoArgs, Short: "Fix a sector's balance point (ministry)",
		Long: `Fix the balance point of a sector other than power. Without --point, the command asks the ledger
for it; every enrolled company of the sector must have a confirmed result. That point is right
only if the whole sector is enrolled. Otherwise give the document's point with --point and --given.
Only "emission correct-balance" can change it afterwards.`,
		Example: example("fix-balance --year 2025 --sector cement --document MEE-2026-9", "ministry", 2),
	}
	complete := c.pointFlags(cmd, o)
	return c.signs(cmd, "year document sector", func([]string) (transactions, error) { return one(o), complete() })
}

func (c commands) correctBalance() *cobra.Command {
	var p tx.FixBalance
	var reason string
	cmd := &cobra.Command{
		Use: "correct-balance", Args: cobra.NoArgs, Short: "Replace a wrong balance point (ministry)",
		Long: `Replace a fixed balance point, also in a closed year. Without --point, the ledger computes it again
from the present results. Companies whose allocation changes then wait for an adjustment: each
province runs "emission draw-table --ready --stage adjustment".`,
		Example: example("correct-balance --year 2025 --sector aluminium --given --point 1.56 --document MEE-2026-11 "+
			"--reason 'A misplaced decimal point'", "ministry", 2),
	}
	complete := c.pointFlags(cmd, &p)
	reasonFlag(cmd, &reason)
	return c.signs(cmd, "year document sector reason", func([]string) (transactions, error) {
		err := complete()
		return one(&tx.CorrectBalance{Year: p.Year, Sector: p.Sector, Point: p.Point, Given: p.Given, Document: p.Document, Reason: reason}), err
	})
}

// pointFlags adds the flags of a balance point. The returned function asks the ledger for a point that they lack.
func (c commands) pointFlags(cmd *cobra.Command, o *tx.FixBalance) func() error {
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	sectorFlag(cmd, &o.Sector)
	cmd.Flags().StringVar(&o.Point, "point", "", "the point, with at most four decimals")
	cmd.Flags().BoolVar(&o.Given, "given", false, "the document gives the point, and the ledger does not compute it")
	return func() error {
		if o.Point != "" {
			return nil
		}
		if o.Given {
			return exit.Usage(errors.New("--given needs --point"))
		}
		return c.ask(cmd, access.Named, func(l ledger) error {
			out, err := l.ComputeBalancePoint(l.ctx, &emissions.ComputeBalancePointRequest{Year: o.Year, Sector: o.Sector})
			if o.Point = out.GetPoint().GetPoint(); err == nil && o.Point == "" {
				err = fmt.Errorf("the ledger cannot compute the point yet: %s", out.Missing)
			}
			return err
		})
	}
}

func (c commands) ban() *cobra.Command {
	o := &tx.BanBody{}
	cmd := &cobra.Command{
		Use: "ban BODY", Args: cobra.ExactArgs(1), Short: "Ban a verification body, consultant or laboratory, or lift a ban (ministry)",
		Long:    "Ban a service body from all three kinds of work, from today on. Confirmed results remain valid.\n" + bodyHelp,
		Example: example("ban verifier --kind verifier --term five-years --document MEE-2026-12", "ministry", 2),
	}
	documentFlag(cmd, &o.Document)
	addEnum(cmd, "kind", &o.Kind, tx.TestingBody)
	addEnum(cmd, "term", &o.Term, tx.BanLifted)
	cmd.Flags().StringVar(&o.Name, "name", "", "name of a body without an account")
	return c.signs(cmd, "document kind term", func(args []string) (transactions, error) {
		o.Body = args[0]
		return one(o), nil
	})
}
