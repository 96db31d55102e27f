package operation

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/openingpages"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/output"
	"carbonledger/cli/position"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const openingFormat = `DIR holds the position as CSV or .xlsx tables (docs/institutions/migration.md); "audit --position DIR"
writes one. Rows are split into pages in order, so "opening bring-forward" and "opening page"
must get the same files.`

func newBringForwardCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bring-forward DIR",
		Short: "Start the ledger from an earlier system's position (registry, with the ministry)",
		Long: `Start the ledger from the position of an earlier system. This must be the ledger's first
accepted transaction. The registry submits it and the ministry cosigns (--cosign, or
"carbonledger cosign" on the file of --out). It contains the totals and the SHA-256 of
every page; "opening page" then books the pages. Run "opening check" first.

` + openingFormat,
		Example: "  carbonledger opening bring-forward position/ --cosign ministry.key" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	var totals singleTotals
	totals.addFlags(cmd)
	return verb(g, cmd, nil, func(args []string) (op tx.Operation, err error) {
		p, network, err := readPosition(cmd, g, args[0])
		if err == nil {
			err = totals.apply(p.Position, args[0])
		}
		if err != nil {
			return op, err
		}
		if problems, count := p.Check(network); count > 0 {
			return op, errInconsistent(args[0], problems)
		}
		pages, err := openingpages.Cut(&p.Rows, network.Version)
		return tx.Operation{Operation: &tx.Operation_BringForward{BringForward: p.Totals(pages)}}, err
	})
}

// singleTotals are the hidden flags that complete a one-file position of release f66bc66.
type singleTotals struct {
	asOf   tx.Day
	closes []string
	tonnes tx.Tonnes
	amount tx.Fen
}

func (s *singleTotals) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.Var(amount.DayFlag(&s.asOf), "as-of", "with a one-file position: its day")
	f.StringArrayVar(&s.closes, "close", nil, "with a one-file position: INSTRUMENT=YUAN, the last close")
	f.Var(amount.TonnesFlag(&s.tonnes), "cumulative-tonnes", "with a one-file position: volume since the market's start")
	f.Var(amount.YuanFlag(&s.amount), "cumulative-yuan", "with a one-file position: turnover since the market's start")
	for _, name := range []string{"as-of", "close", "cumulative-tonnes", "cumulative-yuan"} {
		_ = f.MarkHidden(name)
	}
}

func (s *singleTotals) apply(p *position.Position, path string) error {
	switch single := isFile(path); {
	case !single && (s.asOf != 0 || s.closes != nil || s.tonnes != 0 || s.amount != 0):
		return fmt.Errorf("--as-of, --close and --cumulative-… are for a one-file position: %s has them in register.csv and instruments.csv", path)
	case !single:
		return nil
	case s.asOf == 0:
		return fmt.Errorf("%s is a one-file position: give its day with --as-of", path)
	}
	p.Signed.AsOf, p.Signed.CumulativeTonnes, p.Signed.CumulativeAmount = s.asOf, s.tonnes, s.amount
	for _, c := range s.closes {
		code, yuan, _ := strings.Cut(c, "=")
		price, err := amount.ParseYuan(yuan)
		if err != nil {
			return fmt.Errorf("--close %q: %w", c, err)
		}
		row := p.Instrument(code)
		if row.Close != 0 {
			return fmt.Errorf("--close %q: %s already has a close", c, code)
		}
		row.Close = price
	}
	return nil
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// readPosition reads a position, and what --genesis says about the network if it is given.
func readPosition(cmd *cobra.Command, g *access.Flags, path string) (p *position.Source, n position.Network, err error) {
	if p, err = position.Open(path); err != nil {
		return nil, n, err
	}
	printNotes(cmd, p.Notes)
	if g.Genesis == "" {
		return p, n, nil
	}
	f, err := g.Founding()
	if err != nil {
		return nil, n, err
	}
	p.ResolveCodes(f.Parties)
	// No instrument can be added before the opening is complete. Only a node knows a scripted clock.
	n = position.Network{Instruments: f.Instruments, Accounts: accounts.Founding(&f), Version: f.ProtocolVersion}
	if !f.ScriptClock {
		n.Today = max(f.Start, tx.Instant(time.Now().UnixMilli())).Day()
	}
	return p, n, nil
}

func printNotes(cmd *cobra.Command, notes []string) {
	for _, note := range notes {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", terminal.Visible(note))
	}
}

func errInconsistent(path string, problems []string) error {
	return fmt.Errorf("%s does not add up: %s; \"opening check\" lists all problems", path, problems[0])
}

func newOpeningCheckCommand(g *access.Flags) *cobra.Command {
	var askNode bool
	cmd := &cobra.Command{
		Use:   "check DIR",
		Short: "Check an opening position against the ledger's rules (anyone)",
		Long: `Read a position as "opening bring-forward" does, check its sums, and book every page on a
ledger in memory. Nothing is signed or sent.

With --genesis, the check uses the founding accounts. With --accounts it asks a node for the
network's instruments, accounts and day, and lists the parties that have no account yet: each
needs one before "opening page" books its rows.

` + openingFormat + `

Exit code 1 if there are problems, 2 if the tables cannot be read.`,
		Example: "  carbonledger opening check position/ --genesis genesis.toml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, network, err := readPosition(cmd, g, args[0])
			if err != nil {
				return exit.Usage(err)
			}
			pages, err := openingpages.Cut(&p.Rows, network.Version)
			if err != nil {
				return err
			}
			var missing []string
			if askNode {
				if network, err = currentNetwork(cmd, g); err != nil {
					return err
				}
				missing = withoutAccount(network.Accounts, p.Parties())
			} else {
				printNotes(cmd, offlineNotes(p.Position, network.Instruments))
				// --genesis may name the network that the position comes from, which has moved on since its founding.
				network.Instruments, network.Version = nil, 0
			}
			if isFile(args[0]) { // a one-file position gets its day from a flag of bring-forward
				p.Signed.AsOf = cmp.Or(network.Today, tx.Instant(time.Now().UnixMilli()).Day())
			}
			problems, count := p.Check(network)
			return printCheck(cmd, g, p, args[0], len(pages), append(problems, missing...), count+len(missing))
		},
	}
	cmd.Flags().BoolVar(&askNode, "accounts", false, "check against a node's accounts, and list the parties that have none")
	return cmd
}

// offlineNotes tell what a check without a node assumes.
func offlineNotes(p *position.Position, founded []tx.Instrument) []string {
	notes := []string{`instruments and accounts are assumed to exist: "opening bring-forward" and --accounts check them`}
	for _, i := range p.Signed.Instruments {
		if founded != nil && !slices.ContainsFunc(founded, func(f tx.Instrument) bool { return f.Code == i.Instrument }) {
			notes = append(notes, i.Instrument+" is not in --genesis, so that network cannot take this position over")
		}
	}
	return notes
}

func printCheck(cmd *cobra.Command, g *access.Flags, p *position.Source, path string, pages int, problems []string, count int) error {
	if isFile(path) {
		p.Signed.AsOf = 0
	}
	t := output.Table{Name: "problems", Columns: []string{"problem"}}
	for _, one := range problems {
		t.Row(terminal.Visible(one))
	}
	r := output.Record{Title: "position"}
	r.Add("as_of", p.Signed.AsOf)
	r.Add("pages", pages)
	r.Add("parties", len(p.Parties()))
	r.Add("problems", count)
	if g.JSON {
		r.Add("list", problems)
	} else if count > 0 {
		if err := t.PrintRows(cmd.OutOrStdout()); err != nil {
			return err
		}
	}
	if err := r.Print(cmd.OutOrStdout(), g.JSON); err != nil || count == 0 {
		return err
	}
	return fmt.Errorf("%s has %d problems", path, count)
}

func currentNetwork(cmd *cobra.Command, g *access.Flags) (n position.Network, err error) {
	err = g.Ask(cmd, access.Known, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return err
		}
		instruments, err := c.ListInstruments(ctx, &api.ListInstrumentsRequest{})
		if err != nil {
			return err
		}
		for i := range instruments.Instruments {
			n.Instruments = append(n.Instruments, tx.Instrument{Code: instruments.Instruments[i].Instrument})
		}
		n.Today, n.Version = head.Day, head.ProtocolVersion
		n.Accounts, err = accounts.List(ctx, c)
		return err
	})
	return n, err
}

// withoutAccount lists the parties that have no account. All of them are listed, because each must be opened.
func withoutAccount(existing []tx.Party, parties []string) (missing []string) {
	directory := parse.NewDirectory(existing)
	for _, id := range parties {
		if found, err := directory.Find(id); err != nil {
			missing = append(missing, "account: "+id+" has none")
		} else if found.Id != id {
			missing = append(missing, fmt.Sprintf("account: write %s for %s; only the codes in --genesis are resolved", found.Id, id))
		}
	}
	return missing
}

func newOpeningPageCommand(g *access.Flags) *cobra.Command {
	s := &Signing{Flags: g}
	var only int
	cmd := &cobra.Command{
		Use:   "page DIR",
		Short: "Book the pages of the opening position (registry)",
		Long: `Book the pages of the opening position that are still missing, in order, one transaction
each. After a failure, run the same command again. --page books one page only, and --out
signs all of them without asking a node.

` + openingFormat,
		Example: "  carbonledger opening page position/" + AsRegistry,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, network, err := readPosition(cmd, g, args[0])
			if err != nil {
				return exit.Usage(err)
			}
			// No check is needed: the ledger takes only the pages whose hashes were signed.
			pages, err := openingpages.Cut(&p.Rows, network.Version)
			if err != nil {
				return err
			}
			if only < 0 || only > len(pages) {
				return exit.Usage(fmt.Errorf("--page %d: the position has %d pages", only, len(pages)))
			}
			first, end := 0, len(pages)
			if only > 0 {
				first, end = only-1, only
			} else if s.out == "" {
				if first, err = bookedPages(cmd, g, p.Position, len(pages)); err != nil {
					return err
				}
				pending.Continue(cmd, first)
			}
			return s.bookPages(cmd, pages, first, end)
		},
	}
	s.AddFlags(cmd)
	cmd.Flags().IntVar(&only, "page", 0, "number of one page, from 1 (default: all that are missing)")
	return cmd
}

// bookedPages asks a node how many of a position's pages are booked.
func bookedPages(cmd *cobra.Command, g *access.Flags, p *position.Position, pages int) (booked int, err error) {
	err = g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return err
		}
		if missing := int(head.OpeningPagesMissing); missing > 0 {
			booked = max(0, pages-missing)
			return nil
		}
		// No page is missing both before an opening and after it.
		out, err := c.CheckConservation(ctx, &api.CheckConservationRequest{})
		if err == nil && hasTotals(&out.Conservation, p) {
			booked = pages
		}
		return err
	})
	return booked, err
}

// hasTotals reports whether a ledger has brought forward the units and money of a position that has some.
func hasTotals(c *tx.Conservation, p *position.Position) bool {
	signed, nonEmpty := map[string]tx.Tonnes{}, p.Signed.Money != 0
	for _, i := range p.Signed.Instruments {
		signed[i.Instrument], nonEmpty = i.Tonnes, nonEmpty || i.Tonnes != 0
	}
	for i := range c.Instruments {
		if signed[c.Instruments[i].Instrument] != c.Instruments[i].BroughtForward {
			return false
		}
	}
	return nonEmpty && c.Money.BroughtForward == p.Signed.Money
}

// bookPages signs and sends the pages from first up to end, counted from 0.
func (s *Signing) bookPages(cmd *cobra.Command, pages [][]byte, first, end int) error {
	if first == end {
		fmt.Fprintf(cmd.ErrOrStderr(), "All %d pages are booked.\n", len(pages))
		return nil
	}
	if first > 0 && end == len(pages) {
		fmt.Fprintf(cmd.ErrOrStderr(), "Starting at page %d of %d.\n", first+1, len(pages))
	}
	var lists [][]tx.Operation
	for _, page := range pages[first:end] {
		lists = append(lists, []tx.Operation{{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}}})
	}
	if !cmd.Flags().Changed("page") {
		s.skipped = first
	}
	err := s.Run(cmd, lists)
	if exit.CodeOf(err) == exit.Rejected {
		return fmt.Errorf("page %d of %d (a receipt counts pages from 0): %w; remove the cause and run this command again, "+
			"or start over with \"opening abandon\"", first+s.accepted+1, len(pages), err)
	}
	return err
}
