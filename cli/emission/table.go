package emission

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (c commands) drawTable() *cobra.Command {
	var o tx.DrawTable
	cmd := &cobra.Command{
		Use: "draw-table [COMPANY…]", Args: cobra.ArbitraryArgs, Short: "Have the ledger compute an allocation table (province)",
		Long: `Draw up allocation tables of up to 100 companies each, fewer if they are large. The ledger computes the amounts;
"emission table" shows them, and "emission issue-table" issues them. --ready takes every company
of the province whose next step is the final allocation, or an adjustment.`,
		Example: example("draw-table --ready --year 2025 --stage final --document HB-2026-30", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	addEnum(cmd, "stage", &o.Stage, tx.Adjustment)
	share := cmd.Flags().String("share", "", "a lower share of pre-allocation, in whole per cent")
	ready := cmd.Flags().Bool("ready", false, "all companies that wait for this stage")
	held := cmd.Flags().StringSlice("to-province", nil, "companies whose rows the province's account receives")
	firms := firmList(cmd, bulk.TableEntries, bulk.Share)
	return c.signs(cmd, "year document stage", func(args []string) (all transactions, err error) {
		if *ready {
			if args, err = c.readyFirms(cmd, &o, args); err != nil {
				return nil, err
			}
		}
		rows, err := firms(args, *share)
		if err != nil {
			return nil, err
		}
		var entries []tx.TableEntry
		for _, row := range rows {
			percent, err := strconv.ParseUint(strings.TrimSuffix(row[1], "%"), 10, 32)
			if row[1] != "" && (err != nil || percent == 0) {
				return nil, exit.Usage(fmt.Errorf("share of %s: give whole per cent above 0; for none, leave the company out", row[0]))
			}
			entries = append(entries, tx.TableEntry{Entity: row[0], Share: uint32(percent), ToProvince: slices.Contains(*held, row[0])})
		}
		for _, firm := range *held {
			if !slices.ContainsFunc(entries, func(e tx.TableEntry) bool { return e.Entity == firm }) {
				return nil, exit.Usage(fmt.Errorf("--to-province %s: the table has no such company", firm))
			}
		}
		o.Entries = entries
		divide := func(l ledger) error {
			tables, err := yearparts.Tables(l.ctx, l.EmissionsClient, &o)
			for _, t := range tables {
				all = append(all, []any{t})
			}
			return err
		}
		if offline(cmd) || len(entries) == 1 {
			err = divide(ledger{})
		} else {
			err = c.ask(cmd, access.Named, divide)
		}
		return all, err
	})
}

func (c commands) readyFirms(cmd *cobra.Command, o *tx.DrawTable, args []string) (firms []string, err error) {
	next := map[tx.Stage]string{tx.FinalAllocation: "allocation", tx.Adjustment: "adjustment"}[o.Stage]
	if next == "" || len(args) > 0 {
		return nil, exit.Usage(errors.New("--ready is for the stages final and adjustment, in place of naming companies"))
	}
	err = c.ask(cmd, access.Named, func(l ledger) error {
		all, _, err := l.progress(o.Year, "")
		for _, p := range all {
			if p.Next == next {
				firms = append(firms, p.Enrolment.Entity)
			}
		}
		return err
	})
	if err == nil && len(firms) == 0 {
		err = fmt.Errorf("no company waits for its %s of %d: see \"emission status\"", next, o.Year)
	}
	return firms, err
}

func (l ledger) tables(year tx.Year, number uint32) ([]tx.AllocationTable, api.Page, error) {
	return readAll(func(cursor string, height uint64) ([]tx.AllocationTable, api.Page, error) {
		out, err := l.ListAllocationTables(l.ctx, &emissions.ListAllocationTablesRequest{Year: year, Table: number, Cursor: cursor, MinHeight: height})
		return out.GetTables(), out.GetPage(), err
	})
}

// rowsOf fills in the rows of one table, and returns it.
func (l ledger) rowsOf(year tx.Year, number string, t *output.Table) (*tx.AllocationTable, error) {
	n, err := parseNumber("table", number)
	if err != nil {
		return nil, err
	}
	all, page, err := l.tables(year, n)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%d has no table %d that you may read", year, n)
	}
	t.Name, t.Page, t.Columns = "rows", page, []string{"entity", "verified", "approved", "tonnes", "lowered_share", "to_province", "cut"}
	for _, r := range all[0].Rows {
		t.Row(r.Entry.Entity, r.Verified, r.Approved, r.Tonnes, orNone(r.Entry.Share), r.Entry.ToProvince, r.Cut)
	}
	return &all[0], nil
}

func totals(rows []tx.AllocationRow) (tonnes, cut tx.Tonnes) {
	for _, r := range rows {
		tonnes, cut = tonnes+r.Tonnes, cut+r.Cut
	}
	return tonnes, cut
}

func (c commands) table() *cobra.Command {
	cmd := &cobra.Command{
		Use: "table YEAR [NUMBER]", Args: cobra.RangeArgs(1, 2),
		Short:   "Allocation tables, or the rows of one (province, registry, ministry, auditor)",
		Long:    "List a year's allocation tables, or the rows of one.\nThe column cut is the part of tonnes that is withheld for false data.",
		Example: example("table 2025 1", "hubei", 1),
	}
	return c.listsYear(cmd, access.Named, func(l ledger, year tx.Year, args []string, t *output.Table) error {
		if len(args) == 1 {
			_, err := l.rowsOf(year, args[0], t)
			return err
		}
		all, page, err := l.tables(year, 0)
		t.Name, t.Page = "tables", page
		t.Columns = []string{"table", "region", "stage", "document", "rows", "tonnes", "drawn", "issued", "sha256", "cut"}
		for _, table := range all {
			sum, cut := totals(table.Rows)
			t.Row(table.Number, table.Region, word(table.Stage), table.Document, len(table.Rows), sum, table.Drawn, orNone(table.Issued),
				hex.EncodeToString(table.Sha256), cut)
		}
		return err
	})
}

func (c commands) issueTable() *cobra.Command {
	o := &tx.IssueTable{}
	cmd := &cobra.Command{
		Use: "issue-table NUMBER", Args: cobra.ExactArgs(1), Short: "Issue all rows of an allocation table (registry, with the province)",
		Long: `Issue an allocation table. Two persons each of the registry and of the province sign its hash.
The command reads the table and shows its rows; with --sha256 it reads nothing. The ledger
refuses if a result, a balance point or the edition has changed since the table was drawn up.`,
		Example: example("issue-table 1 --year 2025", "registry", 2) + " --cosign hubei.key --cosign hubei-2.key",
	}
	yearFlag(cmd, &o.Year)
	cmd.Flags().BytesHexVar(&o.TableSha256, "sha256", nil, "the table's hash, as \"emission table\" shows it")
	return c.signs(cmd, "year", func(args []string) (_ transactions, err error) {
		if o.Table, err = parseNumber("table", args[0]); err != nil || o.TableSha256 != nil {
			return one(o), err
		}
		return one(o), c.ask(cmd, access.Named, func(l ledger) error {
			var rows output.Table
			t, err := l.rowsOf(o.Year, args[0], &rows)
			if err != nil {
				return err
			}
			o.TableSha256 = t.Sha256
			return printTable(cmd.ErrOrStderr(), t, &rows)
		})
	})
}
