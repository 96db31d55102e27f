// Package drill practises recovery, measures it, and records it on the ledger.
package drill

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/operation"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func NewCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{Use: "drill", Short: "Practise recovery, measure it, and record it on the ledger"}
	cmd.AddCommand(newDrillRestoreCommand(g), newDrillSiteCommand(g), newDrillRefoundCommand(g), operation.NewDrillRecordCommand(g))
	return cmd
}

// drilling records what a drill came to.
type drilling struct {
	operation.Signing
	document string
	// unchecked names what rpo_records leaves out, if anything.
	unchecked string
	// found has further results. failure, or an RPO that was not compared, keeps the drill from being recorded.
	found      output.Record
	failure    error
	uncompared bool
}

func (d *drilling) addFlags(cmd *cobra.Command) {
	d.Signing.AddFlags(cmd)
	cmd.Flags().StringVar(&d.document, "document", "", "reference number of the drill's written report; it names the drill")
}

// signs says whether the drill is to be recorded by this command.
func (d *drilling) signs() bool {
	return d.Flags.Party != "" || d.Flags.Key != "" && d.Flags.Key != access.SignerPrefix
}

// ready finds out before the drill what would keep it from being recorded.
func (d *drilling) ready(cmd *cobra.Command) error {
	if err := d.Check(); err != nil {
		return err
	}
	if d.document == "" {
		return exit.Usage(fmt.Errorf("give --document: it names the drill on the ledger"))
	}
	_, err := d.Keys(cmd)
	return err
}

// tell prints what a drill came to, and records it, or says how to.
func (d *drilling) tell(cmd *cobra.Command, o *tx.RecordDrill) error {
	o.Document = d.document
	r := output.Record{Title: "drill"}
	r.Add("kind", choice.DrillKinds.Word(o.Kind))
	if o.Site != "" {
		r.Add("site", o.Site)
	}
	r.Add("rto_ms", o.RTOMillis)
	if d.uncompared {
		r.Add("rpo_records", "not compared")
	} else {
		r.Add("rpo_records", o.RPORecords)
	}
	if d.unchecked != "" {
		r.Add("unchecked", d.unchecked)
	}
	r.Add("checkpoint", o.Checkpoint)
	r.Names, r.Values = append(r.Names, d.found.Names...), append(r.Values, d.found.Values...)
	if d.uncompared || d.failure != nil {
		return errors.Join(r.Print(cmd.OutOrStdout(), d.Flags.JSON), d.failure)
	}
	r.Add("record", drillCommand(o))
	if err := r.Print(cmd.OutOrStdout(), d.Flags.JSON); err != nil || !d.signs() {
		return err
	}
	return d.Run(cmd, [][]tx.Operation{{{Operation: &tx.Operation_RecordDrill{RecordDrill: o}}}})
}

// drillCommand records the drill wherever the registry has its keys.
func drillCommand(o *tx.RecordDrill) string {
	number := func(n uint64) string { return strconv.FormatUint(n, 10) }
	words := []string{"carbonledger", "drill", "record", "--kind", choice.DrillKinds.Word(o.Kind)}
	if o.Site != "" {
		words = append(words, "--site", o.Site)
	}
	document := o.Document
	if document == "" {
		document = "DOCUMENT"
	}
	return terminal.ShellLine(append(words, "--began", o.Began.String(), "--ended", o.Ended.String(), "--rto-ms", number(o.RTOMillis),
		"--rpo-records", number(o.RPORecords), "--checkpoint", number(o.Checkpoint), "--document", document))
}

// lasted sets when a drill began and ended. The ledger takes none that ends in its future: on
// a script network its time, and else the last whole second here, because clocks differ.
func lasted(o *tx.RecordDrill, took time.Duration, script bool, ledger tx.Instant) {
	if o.Ended = ledger; !script {
		o.Ended = tx.Instant(time.Now().Add(-time.Second).Truncate(time.Second).UnixMilli())
	}
	o.Began = o.Ended - tx.Instant(max(took.Milliseconds(), 1))
}

// copyDrill is one that begins with a copy and works in a directory of its own.
type copyDrill struct {
	drilling
	from auditor.Source
	// live is the register's own log, dir where the scratch directory is made.
	live, dir string
}

func (d *copyDrill) addFlags(cmd *cobra.Command) {
	d.drilling.addFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&d.live, "log", "", "`URL` of the live log, at any validator")
	f.StringVar(&d.dir, "dir", "", "where to make the scratch directory (default: the system's temporary directory)")
	f.StringVar(&d.from.Policy, "policy", "", "file with the log's policy, for every log that is read (tlog-policy)")
	f.StringVar(&d.from.Token, "token-file", "", "file with a token for the entries of a SOURCE that is a URL")
}

// scratch makes the directory, which the caller removes.
func (d *copyDrill) scratch() (string, error) {
	dir, err := os.MkdirTemp(d.dir, "carbonledger-drill-")
	if err != nil {
		return "", fmt.Errorf("make a scratch directory (see --dir): %w", err)
	}
	return dir, nil
}
