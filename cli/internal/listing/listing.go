// Package listing holds the output flags that all list commands share, and prints a list as they specify.
package listing

import (
	"errors"
	"io"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/textfile"

	"github.com/spf13/cobra"
)

// Flags are the values of --csv and --bom.
type Flags struct{ csv, bom bool }

// AddFlags adds --csv and --bom to a command.
func AddFlags(cmd *cobra.Command) *Flags {
	f := &Flags{}
	cmd.Flags().BoolVar(&f.csv, "csv", false, "print CSV; height, total and cursor go to standard error")
	cmd.Flags().BoolVar(&f.bom, "bom", false, "begin the CSV with a UTF-8 byte order mark, which Excel needs for Chinese text")
	return f
}

// Check refuses flags that contradict each other or --json.
func (f *Flags) Check(asJSON bool) error {
	switch {
	case f.csv && asJSON:
		return exit.Usage(errors.New("give --json or --csv"))
	case f.bom && !f.csv:
		return exit.Usage(errors.New("--bom applies only to CSV: add --csv"))
	}
	return nil
}

// Print writes the list to the command's standard output.
func (f *Flags) Print(cmd *cobra.Command, t *output.Table, asJSON bool) error {
	out := cmd.OutOrStdout()
	if f.bom {
		if _, err := io.WriteString(unescaped(out), textfile.BOM); err != nil {
			return err
		}
	}
	return t.Print(out, cmd.ErrOrStderr(), output.Format{JSON: asJSON, CSV: f.csv})
}

// unescaped bypasses the writer that escapes invisible characters, of which the byte order mark is one.
// Text from a node or a file must never be written to it.
func unescaped(out io.Writer) io.Writer {
	if escaping, ok := out.(*terminal.Writer); ok {
		return escaping.To
	}
	return out
}
