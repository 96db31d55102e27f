package emission

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/cli/operation"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

var errTableDiffers = errors.New(`the ledger's allocation table does not have this SHA-256: ask the sender to repeat "emission issue-table"`)

// Preview shows cosigners what "emission issue-table" and "emission verify" show the sender.
func Preview(g *access.Flags) operation.Preview {
	return func(cmd *cobra.Command, op *tx.Operation, online func() error) error {
		var what string
		var show func(ledger) error
		to := cmd.ErrOrStderr()
		switch o := op.Operation.(type) {
		case *tx.Operation_IssueTable:
			what, show = "the table's rows", func(l ledger) error { return l.previewTable(to, o.IssueTable) }
		case *tx.Operation_SubmitVerification:
			what, show = "the verified tonnes", func(l ledger) error { return l.previewVerification(to, o.SubmitVerification) }
		default:
			return nil
		}
		err := online()
		if err == nil {
			err = commands{g}.ask(cmd, access.Named, show)
		}
		if err == nil || errors.Is(err, errTableDiffers) {
			return err
		}
		fmt.Fprintf(to, "carbonledger: warning: %s cannot be shown: %s\n", what, terminal.Visible(exit.Message(err)))
		return nil
	}
}

func (l ledger) previewTable(to io.Writer, o *tx.IssueTable) error {
	var rows output.Table
	t, err := l.rowsOf(o.Year, fmt.Sprint(o.Table), &rows)
	if err != nil {
		return err
	}
	if !bytes.Equal(yearparts.HashTable(*t), o.TableSha256) {
		return errTableDiffers
	}
	return printTable(to, t, &rows)
}

func printTable(to io.Writer, t *tx.AllocationTable, rows *output.Table) error {
	sum, cut := totals(t.Rows)
	fmt.Fprintf(to, "Table %d of %s, stage %s, document %s: %s in all.\n", t.Number, t.Region, word(t.Stage), t.Document, amount.Tonnes(sum))
	if cut != 0 {
		fmt.Fprintf(to, "Cuts for false data take %s of that, which leaves %s.\n", amount.Tonnes(cut), amount.Tonnes(sum-cut))
	}
	return rows.PrintRows(to)
}

func (l ledger) previewVerification(to io.Writer, o *tx.SubmitVerification) error {
	e, err := l.edition(o.Year, 0)
	if err != nil {
		return err
	}
	d, err := l.dossier(o.Entity, o.Year)
	if err != nil {
		return err
	}
	return d.preview(to, e, o)
}
