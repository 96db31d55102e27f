package receipt

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/statement"
	"carbonledger/cli/output"
	"carbonledger/internal/correctiontext"
	"carbonledger/internal/movement"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// printStatement prints a verified statement up to the end of a day, or up to its last root if day is 0.
func printStatement(cmd *cobra.Command, g *access.Flags, s *proof.StatementFile, p *proof.StatementProven, day tx.Day,
	target statement.Target,
) error {
	from, to, err := statementEnds(s)
	if err != nil {
		return err
	}
	entries, err := entriesOf(s, p)
	if err != nil {
		return err
	}
	later := make([]bool, len(entries))
	for i := range entries {
		later[i] = proof.IsLater(s.Entries[i].Record) || slices.ContainsFunc(entries[i].Puts, laterRecord)
	}
	if day != 0 {
		entries, err = entriesUpTo(day, entries, p, from, to)
		if err != nil {
			return fmt.Errorf("--to %s: %w", day, err)
		}
	}
	r := statementHeading(p.Party, from, to, day)
	r.Add("entries_before", p.Before)
	r.Add("entries", len(entries))
	t := output.Table{Name: "entries", Columns: []string{"number", "index", "time", "by", "reference", "operations", "result", "holdings_after",
		"ccer_after", "yuan_after"}}
	var corrections []tx.CorrectionRecord
	var movements []tx.Movement
	account := movement.Account{Party: p.Party, Balances: movement.BalancesOf(p.Annex.GetOpening()), Partial: p.Annex == nil && p.Before > 0}
	for i, entry := range entries {
		one := entry.Record
		var operations []string
		for _, o := range entry.Operations {
			operations = append(operations, o.Operation.Name())
		}
		if !g.JSON {
			operations = counted(operations)
		}
		records, err := corrected.InStatement(entry.Puts)
		if err != nil {
			return fmt.Errorf("entry %d of the statement: %w", p.Before+uint64(i)+1, err)
		}
		corrections = append(corrections, records...)
		movements = append(movements, account.Enter(&entry)...)
		allowances, ccer, money := balancesAfter(entry.Puts)
		receipt := one.Receipt
		switch {
		case receipt != nil:
		case one.Work != nil:
			receipt, operations = &tx.Receipt{Time: one.Work.Time}, dueWork(one.Work)
		case later[i]:
			receipt = &tx.Receipt{Time: one.Head.GetStamp()}
		default:
			return fmt.Errorf("entry %d of the statement has neither a transaction nor due work", p.Before+uint64(i)+1)
		}
		if len(operations) == 0 && !g.JSON {
			operations = []string{"(another party's transaction)"}
		}
		if later[i] && !g.JSON {
			operations = append(operations, "(later release)")
		}
		t.Row(p.Before+uint64(i)+1, s.Entries[i].Index, receipt.Time, receipt.Party, receipt.Reference,
			output.List(operations), receipt.Reason.String(), output.List(allowances), output.List(ccer), money)
	}
	r.Add("ids_and_signatures", signaturesChecked(g, slices.Contains(later, true)))
	extracts := slices.DeleteFunc(slices.Clone(p.Extracts[:len(entries)]), func(e *tx.Extract) bool { return e == nil })
	if len(extracts) > 0 {
		r.Add("extracts", len(extracts))
	}
	r.Add("annex", annexNote(p))
	r.Add("log", p.To.Checkpoint.Origin)
	if len(t.Rows) > 0 { // a root that was asked for has no day
		r.Add("last_entry_at", t.Rows[len(t.Rows)-1][slices.Index(t.Columns, "time")])
	}
	noteLater(&r, slices.Contains(later, true))
	if g.JSON {
		items := make([]output.Record, len(t.Rows))
		for i := range t.Rows {
			items[i] = output.Record{Names: t.Columns, Values: t.Rows[i]}
			if later[i] {
				items[i].AddJSON("later_release", true)
			}
		}
		r.Add("list", items)
		if len(corrections) > 0 {
			r.Add("corrections", corrected.JSON(corrections))
		}
	}
	derived := statement.New(p.Annex.GetOpening(), movements)
	return target.Write(cmd.OutOrStdout(), cmd.ErrOrStderr(), r, derived, g.JSON, func(to io.Writer) error {
		fmt.Fprintln(to)
		if err := t.PrintRows(to); err != nil || len(corrections) == 0 {
			return err
		}
		_, err := fmt.Fprintf(to, "\ncorrections:\n%s\n", strings.Join(correctiontext.English.Lines(corrections...), "\n"))
		return err
	})
}

// entriesOf decodes the entries of a verified statement.
func entriesOf(s *proof.StatementFile, p *proof.StatementProven) ([]movement.Entry, error) {
	entries := make([]movement.Entry, len(p.Records))
	for i, record := range p.Records {
		operations, err := operationsOf(record, p.Extracts[i])
		if err != nil {
			return nil, fmt.Errorf("entry %d of the statement: %w", p.Before+uint64(i)+1, err)
		}
		puts, err := proof.DecodePuts(s.Entries[i].Puts)
		if err != nil {
			return nil, err
		}
		entries[i] = movement.Entry{Index: s.Entries[i].Index, Record: record, Operations: operations, Puts: puts}
		if p.Annex != nil {
			entries[i].Annex = &p.Annex.Entries[i]
		}
	}
	return entries, nil
}

// statementHeading says what was proven, and for which period.
func statementHeading(party string, from *moment, to moment, day tx.Day) output.Record {
	verdict := "verified: nothing is missing"
	if day != 0 {
		verdict += fmt.Sprintf(" up to the end of %s (24:00 UTC+8), and the closing balances are as of then", day)
	}
	r := output.Record{Title: "statement"}
	r.Add("verdict", verdict)
	r.Add("party", party)
	if from != nil {
		r.Add("from_close_of", from.closedDay())
		r.Add("from_time", from.timeCell())
	}
	addRoot := r.Add
	if day != 0 {
		r.Add("to_end_of", day)
		r.Add("proven_by", to.String())
		addRoot = r.AddJSON // a reader could take the root for the end of the period
	}
	addRoot("to_close_of", to.closedDay())
	addRoot("to_time", to.timeCell())
	addRoot("to_height", to.Height)
	if day == 0 {
		r.Add("not_included", laterBookings)
	}
	return r
}

// annexNote says what the statement's movements lack.
func annexNote(p *proof.StatementProven) string {
	switch {
	case p.Annex != nil:
		return "verified: opening balances, trades and signers"
	case p.Before > 0:
		return "none: opening balances, balances that did not change, single trades and signers are not proven, and not shown"
	}
	return "none: single trades and signers are not proven, and not shown"
}

// balancesAfter lists the balances that an entry of a statement wrote. yuan is nil if it wrote no money.
func balancesAfter(puts []proof.Put) (allowances, ccer []string, yuan any) {
	written := movement.BalancesIn(puts)
	for _, asset := range written.Assets() {
		held := fmt.Sprint(asset.Instrument, " ", written[asset])
		switch {
		case asset == movement.Money:
			yuan = tx.Fen(written[asset]).String()
		case asset.CCER:
			ccer = append(ccer, held)
		default:
			allowances = append(allowances, held)
		}
	}
	return allowances, ccer, yuan
}

// counted puts neighbours that are the same into one word: a transaction may have
// 2,000 operations.
func counted(names []string) (all []string) {
	for len(names) > 0 {
		n := slices.IndexFunc(names, func(s string) bool { return s != names[0] })
		if n < 0 {
			n = len(names)
		}
		word := names[0]
		if n > 1 {
			word = fmt.Sprintf("%s×%d", word, n)
		}
		all, names = append(all, word), names[n:]
	}
	return all
}
