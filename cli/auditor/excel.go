package auditor

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/position"
	"carbonledger/cli/sentence"
	"carbonledger/cli/terminal"
	"carbonledger/internal/userdir"
	"carbonledger/node/audit"
	"carbonledger/node/export"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// exporting writes an audited ledger as tables.
type exporting struct {
	// dir gets the files, formats are theirs.
	dir     string
	formats []string
	// sample is how many trades and transactions are picked by seed.
	sample int
	seed   string
	// position gets what another register opens with.
	position string
	// compared produces the rows of --files; nil for none.
	compared func(take func(export.ComparedFile) error) error
	// wrote is set once the tables are there.
	wrote *export.Result
}

var exportFormats = []string{"xlsx", "csv", "parquet"}

func (e *exporting) flags(f *pflag.FlagSet) {
	f.StringVar(&e.dir, "export", "", "write all tables, for Excel or other tools, into this new directory")
	f.StringSliceVar(&e.formats, "export-format", exportFormats[:2], "formats of --export: xlsx, csv, parquet")
	f.IntVar(&e.sample, "sample", 0, "with --export: number of trades, and of transactions, to sample with --seed")
	f.StringVar(&e.position, "position", "", "write the opening position for another ledger into this new directory, as CSV: \"opening\" reads it")
	f.StringVar(&e.seed, "seed", "", "any text; the same seed gives the same sample")
}

// check says before the audit what would stop the export after it.
func (e *exporting) check(follow bool) error {
	for _, f := range e.formats {
		if !slices.Contains(exportFormats, f) {
			return exit.Usage(fmt.Errorf("--export-format %q: use %s", f, strings.Join(exportFormats, ", ")))
		}
	}
	for _, d := range []struct{ flag, dir string }{{"export", e.dir}, {"position", e.position}} {
		there, _ := userdir.Read(d.dir) // what cannot be read is no directory yet, or fails later
		switch {
		case d.dir != "" && len(there) > 0:
			return exit.Usage(fmt.Errorf("--%s %s is not empty, it has %s: name a new directory", d.flag, d.dir, there[0].Name()))
		case d.dir != "" && follow:
			return exit.Usage(fmt.Errorf("--%s writes once: not with --follow", d.flag))
		}
	}
	switch {
	case e.dir == "" && (e.sample != 0 || e.seed != ""):
		return exit.Usage(errors.New("--sample and --seed are for the tables of --export: give it a directory"))
	case e.sample < 0:
		return exit.Usage(fmt.Errorf("--sample %d: give a number of rows", e.sample))
	case (e.sample == 0) != (e.seed == ""):
		return exit.Usage(errors.New("--sample needs a --seed, and --seed a --sample: any text, which you note with the sample"))
	}
	return nil
}

// finished is what the audit calls with the audited ledger; nil where nothing is asked for.
func (e *exporting) finished(cmd *cobra.Command) func(*audit.View) error {
	if e.dir == "" && e.position == "" {
		return nil
	}
	return func(v *audit.View) error {
		if e.position != "" {
			var p position.Position
			var err error
			if p.Signed, p.Rows, err = v.Position(); err == nil {
				err = p.Write(e.position)
			}
			if err != nil || e.dir == "" {
				return err
			}
		}
		bar := terminal.NewProgress(cmd, "export")
		defer bar.End()
		wrote, err := export.Write(cmd.Context(), v, e.dir, export.Options{
			CSV: slices.Contains(e.formats, "csv"), Parquet: slices.Contains(e.formats, "parquet"), Excel: slices.Contains(e.formats, "xlsx"),
			Sample: e.sample, Seed: e.seed, Compared: e.compared,
			Words: sentence.Figures.Briefly,
			Overall: func(table string, done, of uint64) {
				bar.Describe("export " + table)
				bar.Set(done, of)
			},
		})
		if err == nil {
			e.wrote = &wrote
		}
		return err
	}
}

// add says what was written: the files with their hashes, the tables with their rows.
func (e *exporting) add(r *output.Record) {
	if e.wrote == nil {
		return
	}
	var files, tables []output.Record
	for _, f := range e.wrote.Files {
		one := output.Record{}
		one.Add("file", filepath.Join(e.dir, f.Name))
		one.Add("sha256", f.SHA256)
		files = append(files, one)
	}
	for _, t := range e.wrote.Tables {
		one := output.Record{}
		one.Add("table", t.Name)
		one.Add("rows", t.Rows)
		one.Add("sampled_from", output.Missing("-"))
		if t.Population > 0 {
			one.Values[2] = t.Population
		}
		tables = append(tables, one)
	}
	if e.seed != "" {
		r.Add("seed", e.seed)
	}
	r.Add("tables", tables)
	r.Add("files", files)
}
