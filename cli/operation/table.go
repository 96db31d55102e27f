package operation

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// tableKinds are the commands that take their operations from a table.
var tableKinds = map[string]*bulk.Kind{
	"account open": bulk.Accounts, "issue": bulk.Issues, "verification record": bulk.Verifications,
	"obligation set": bulk.Obligations, "application decide": bulk.Decisions, "ccer report-certificates": bulk.Certificates,
	"transfer-by-law": bulk.Releases, "force-surrender": bulk.ForcedSurrenders, "deduction record": bulk.Deductions,
}

// tableAnnotation holds a command's key in tableKinds.
const tableAnnotation = "table"

// addTables gives --table to the commands that take one.
func addTables(wanted func(line string) bool, all []*cobra.Command) []*cobra.Command {
	find := func(name string) *cobra.Command {
		cmd := &cobra.Command{}
		for commands, words := all, strings.Fields(name); len(words) > 0; commands, words = cmd.Commands(), words[1:] {
			cmd = commands[slices.IndexFunc(commands, func(c *cobra.Command) bool { return c.Name() == words[0] })]
		}
		return cmd
	}
	for name, kind := range tableKinds {
		if wanted(name) {
			addTable(find(name), name, kind)
		}
	}
	if wanted("calendar") {
		addHolidays(find("calendar set"))
	}
	return all
}

func addTableFlags(cmd *cobra.Command, usage string) {
	f := cmd.Flags()
	if f.Lookup("table") == nil {
		f.String("table", "", usage)
	}
	table.AddFlags(f)
}

func addTable(cmd *cobra.Command, name string, kind *bulk.Kind) {
	var columns []string
	for _, c := range kind.Columns {
		columns = append(columns, c.Name)
	}
	addTableFlags(cmd, "CSV or .xlsx `FILE` with one row for each operation")
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[tableAnnotation] = name
	cmd.Long = strings.TrimSpace(fmt.Sprintf(`%s

With --table, each row of a spreadsheet is one operation. All rows are checked and summed,
then signed together. Rows that are already booked are left out, so the command can be run
again. The columns are described in docs/institutions/spreadsheets.md:
%s.`, cmd.Long, strings.Join(columns, ", ")))
	single := cmd.Args
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if tableKind(cmd) == nil {
			return single(cmd, args)
		}
		if len(args) > 0 {
			return exit.Usage(fmt.Errorf("--table takes the place of the argument %s: give one of the two",
				parse.Quote(args[0])))
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) { delete(f.Annotations, cobra.BashCompOneRequiredFlag) })
		return nil
	}
}

// tableKind returns nil unless the command line asks for the rows of a table. A single issue names its table too.
func tableKind(cmd *cobra.Command) *bulk.Kind {
	kind, f := tableKinds[cmd.Annotations[tableAnnotation]], cmd.Flags()
	if !f.Changed("table") || kind == bulk.Issues && f.Changed("tonnes") {
		return nil
	}
	return kind
}

// addHolidays lets "calendar set" fill --closed and --working from a file.
func addHolidays(cmd *cobra.Command) {
	addTableFlags(cmd, "holiday `FILE`: a list of days off, or a CSV or .xlsx table with the columns date and type (off or work)")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !cmd.Flags().Changed("table") {
			return run(cmd, args)
		}
		year, err := parse.Year(args[0])
		if err != nil {
			return exit.Usage(err)
		}
		path := cmd.Flag("table").Value.String()
		content, err := table.ReadFile(path)
		if err != nil {
			return exit.Usage(err)
		}
		c, notes, err := bulk.Holidays(path, content, table.Schema{}.WithFlags(cmd.Flags()), year)
		printNotes(cmd, bilingual.English(notes))
		if err != nil {
			return exit.Usage(err)
		}
		for flag, days := range map[string][]tx.Day{"closed": c.Closed, "working": c.Working} {
			if len(days) > 0 {
				err = errors.Join(err, cmd.Flags().Set(flag, amount.Days(days)))
			}
		}
		if err != nil {
			return exit.Usage(err)
		}
		return run(cmd, args)
	}
}

// singleFlags describe one operation, unless a kind of table accepts them.
var singleFlags = []string{
	"entity", "beneficiary", "to", "tonnes", "name", "uscc", "proven", "message", "sold", "frozen", "cancelled",
	"corrects", "freeze",
}

// readInput reads the table and the flags that apply to all of its rows.
func readInput(cmd *cobra.Command, kind *bulk.Kind) (in bulk.Input, err error) {
	path, f := cmd.Flag("table").Value.String(), cmd.Flags()
	in = bulk.Input{Flags: map[string]string{}, ParseKeys: parseGrants}
	if kind == bulk.Releases {
		if chosen, _ := choice.TransferKinds.Find(f.Lookup("kind").Value.String()); chosen != tx.Release {
			return in, errors.New("only releases take a table: give --kind release")
		}
	}
	for _, name := range singleFlags {
		if f.Changed(name) && !slices.Contains(kind.Flags, name) {
			return in, fmt.Errorf("--%s is for a single operation: with --table, put it into a column", name)
		}
	}
	for _, name := range kind.Flags {
		if f.Changed(name) {
			in.Flags[name] = f.Lookup(name).Value.String()
		}
	}
	for _, word := range []string{"approve", "refuse"} {
		if in.Flags[word] == "true" && in.Flags["decision"] != "" {
			return in, errors.New("give --approve or --refuse, not both")
		} else if in.Flags[word] == "true" {
			in.Flags["decision"] = word
		}
	}
	in.HashFile = func(s string) ([]byte, error) {
		if sum, err := parse.SHA256(s); err == nil {
			return sum, nil
		}
		if s != in.Flags["report"] && !filepath.IsAbs(s) { // a cell names a file beside the table
			s = filepath.Join(filepath.Dir(path), strings.ReplaceAll(s, `\`, "/"))
		}
		return attachment.Of(cmd).Sum(s)
	}
	content, err := table.ReadFile(path)
	if err != nil {
		return in, err
	}
	err = in.Read(kind, path, content, table.Schema{}.WithFlags(f))
	return in, err
}

// runTable checks all rows of a table, and then signs those that are not booked yet.
func (s *Signing) runTable(cmd *cobra.Command, kind *bulk.Kind) error {
	if err := s.Check(); err != nil {
		return err
	}
	in, err := readInput(cmd, kind)
	if err != nil {
		return exit.Usage(err)
	}
	groups, before, err := s.checkTable(cmd, kind, in)
	if printNotes(cmd, bilingual.English(in.Table.Notes)); err != nil {
		return err
	}
	if err := in.Table.Err(); err != nil {
		return fmt.Errorf("nothing was signed: %w", err)
	}
	items := slices.Concat(groups...)
	var lists [][]tx.Operation
	for _, group := range groups {
		lists = append(lists, bulk.Operations(group))
	}
	pending.Continue(cmd, before)
	s.report = func() error {
		now := len(items)
		if s.accepted > 0 {
			now = len(slices.Concat(groups[:s.accepted]...))
		}
		err := s.printTableResult(cmd, kind, len(in.Table.Rows), before, now)
		if s.dryRun || s.out != "" {
			return err
		}
		return unreported(err)
	}
	if len(lists) == 0 {
		return s.report()
	}
	s.summary = fmt.Sprintf("%s: %d of %d rows to sign, %d already %s", in.Table.File, len(items), len(in.Table.Rows), before, kind.Done)
	s.summary = strings.Join(append([]string{s.summary}, sentence.ControlTotal(bulk.Operations(items))...), "; ")
	return s.Run(cmd, lists)
}

func (s *Signing) printTableResult(cmd *cobra.Command, kind *bulk.Kind, rows, before, now int) error {
	state := kind.Done
	switch {
	case s.dryRun:
		state = "checked"
	case s.out != "" || s.requesting():
		state = "signed"
	case s.prepare:
		state = "prepared"
	}
	if s.Flags.JSON {
		r := output.Record{Title: "table"}
		r.Add("rows", rows)
		r.Add("booked_before", before)
		r.Add("state", state)
		r.Add("count", now)
		return r.Print(cmd.OutOrStdout(), true)
	}
	text := fmt.Sprintf("%d of %d %s", now, rows, state)
	if before > 0 && state == kind.Done {
		text = fmt.Sprintf("%d of %d %s, %d of them before", before+now, rows, state, before)
	} else if before > 0 {
		text += fmt.Sprintf(", %d %s before", before, kind.Done)
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), text)
	return err
}

// checkTable compares the rows with the ledger and tries them in dry runs. It records problems in the table, and
// returns the rows of each transaction.
func (s *Signing) checkTable(cmd *cobra.Command, kind *bulk.Kind, in bulk.Input) (groups [][]bulk.Item, before int, err error) {
	f, err := s.Flags.Founding()
	if err != nil {
		return nil, 0, err
	}
	keys, err := s.Keys(cmd)
	if err != nil {
		return nil, 0, err
	}
	err = s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		if err := access.SameChain(ctx, c, &f); err != nil {
			return err
		}
		var items []bulk.Item
		if items, before, err = kind.Plan(ctx, c, in); err != nil {
			return err
		}
		groups = bulk.Transactions(items, bulk.MostRows)
		for i := 0; i < len(groups); i++ {
			more, err := s.tryRows(cmd, c, &f, keys, kind, in.Table, &groups[i])
			if errors.Is(err, errTooMuchWork) {
				groups = slices.Replace(groups, i, i+1, bulk.Transactions(groups[i], (len(groups[i])+1)/2)...)
				i--
			} else if err != nil || !more {
				return err
			}
		}
		return nil
	})
	return groups, before, err
}

var errTooMuchWork = errors.New("the rows need more than one transaction")

// tryRows runs rows as one dry run, and again after it removed each row that is refused. It reports whether trying more
// rows is of use.
func (s *Signing) tryRows(cmd *cobra.Command, c *api.Client, f *tx.Founding, keys []tx.PrivateKey, kind *bulk.Kind,
	t *table.Table, rows *[]bulk.Item,
) (more bool, err error) {
	othersSignLater := s.out != "" || s.prepare || s.requesting()
	previews := kind.Final && (othersSignLater || s.dryRun)
	rest, no, err := bulk.Sift(t, *rows, func(operations []tx.Operation) (*tx.Rejection, error) {
		bodies, err := (&Signing{Flags: s.Flags}).bodies(f, [][]tx.Operation{operations}, 0)
		if err != nil {
			return nil, err
		}
		raw, err := tx.NewDryRun(f.Hash, bodies[0], keys...)
		if err != nil {
			return nil, err
		}
		ctx, cancel := s.Flags.Patience(cmd)
		defer cancel()
		out, err := c.Check(ctx, &api.CheckRequest{Transaction: raw})
		if err != nil {
			return nil, err
		}
		no := out.Receipt.Rejection()
		if !previews || no == nil || !cosigning.LacksSigners(no) {
			return no, nil
		}
		// A dry run stops at the missing signatures, but a preview assumes them.
		foreseen, err := preview.Ask(ctx, c, &preview.PreviewRequest{Parts: []preview.Part{{DryRun: raw}}})
		switch foreseen.GetVerdict() {
		case preview.Accepted:
			return nil, nil
		case preview.Rejected:
			return foreseen.Rejection.Rejection(), nil
		}
		return no, err
	})
	switch {
	case no == nil:
		return t.Problems.Count < table.MaxProblems, err
	case no.Reason == tx.WorkLimit:
		*rows = rest
		return false, errTooMuchWork
	case (no.Reason == tx.MissingSecondPerson || no.Reason == tx.MissingCosignature) && othersSignLater:
		// The preview tries the rows with the missing signatures.
	default:
		bulk.Refuse(rest, no)
	}
	return false, nil
}
