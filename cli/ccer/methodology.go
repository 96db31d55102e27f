package ccer

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strconv"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/operation"
	"carbonledger/internal/methodfile"
	"carbonledger/internal/textfile"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/state/methodology"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

const fileUsage = "JSON file of methodologies (default: the 18 that come with the program)"

func readFile(path string) (*methodfile.File, error) {
	if path == "" {
		return methodfile.Bundled(), nil
	}
	text, err := textfile.ReadFile(path, methodfile.MaxBytes)
	if err != nil {
		return nil, err
	}
	f, err := methodfile.Parse([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// compile checks a methodology as the ledger does. Its error is no rejection, because nothing was submitted.
func compile(terms *tx.PublishMethodology) (*methodology.Methodology, error) {
	m, n := methodology.Compile(terms)
	if n != nil {
		return nil, fmt.Errorf("methodology %s: %s: correct it in the file", terms.Code, n.Error())
	}
	return m, nil
}

// readTerms returns a methodology of a file, if it compiles.
func readTerms(path, code string) (*tx.PublishMethodology, error) {
	file, err := readFile(path)
	if err != nil {
		return nil, err
	}
	terms, err := file.Find(code)
	if err == nil {
		_, err = compile(terms)
	}
	return terms, err
}

func publishMethodology(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "publish-methodology CODE", Args: cobra.ExactArgs(1), Short: "Publish a methodology (ministry)",
		Long: `Publish a version of a methodology. Projects can use it once it is in force, without a new
release. The bundled methodologies are transcribed from public copies: compare their formulas with
the official text before you sign. docs/reference/methodologies.md has the format of --file.`,
		Example: "  carbonledger ccer publish-methodology CCER-01-002 --text CCER-01-002.pdf --cosign ministry-2.key \\\n" +
			"    --genesis genesis.toml --party ministry --key ministry.key",
	}
	var given tx.PublishMethodology
	f := cmd.Flags()
	path := f.String("file", "", fileUsage)
	f.Var(operation.HashFlag(&given.TextSha256), "text", "the official text, or its SHA-256")
	f.StringVar(&given.Replaces, "replaces", "", "earlier version that ends when this one comes into force")
	f.Var(amount.DayFlag(&given.Until), "until", "last day in force (default: none)")
	withLimits := f.Bool("with-limits", false, "include the ranges and checks without asking a node whether the network has them")
	return signed(g, cmd, []string{"text"}, func(args []string) (none tx.Operation, _ error) {
		o, err := readTerms(*path, args[0])
		if err != nil {
			return none, err
		}
		o.TextSha256, o.Replaces, o.Until = given.TextSha256, given.Replaces, given.Until
		if !*withLimits {
			dropUnknownLimits(cmd, g, o)
		}
		return tx.Operation{Operation: &tx.Operation_PublishMethodology{PublishMethodology: o}}, nil
	})
}

// source are the flags that say where a methodology and the grid factors come from.
type source struct {
	g             *access.Flags
	path, version string
	ledger        bool
}

func (s *source) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&s.path, "file", "", fileUsage)
	cmd.Flags().BoolVar(&s.ledger, "from-ledger", false, "use the methodology and grid factors that are published on the ledger")
	cmd.Flags().StringVar(&s.version, "version", "", "with --from-ledger: version of the methodology (default: the newest)")
	cmd.MarkFlagsMutuallyExclusive("file", "from-ledger")
}

// load returns a methodology and grid factors, oldest first. The factors of a file have no year.
func (s *source) load(cmd *cobra.Command, code string) (terms *tx.PublishMethodology, factors []tx.SetGridFactor, err error) {
	if !s.ledger {
		file, err := readFile(s.path)
		if err == nil {
			terms, err = file.Find(code)
		}
		if err != nil {
			return nil, nil, exit.Usage(err)
		}
		return terms, file.GridFactors, nil
	}
	err = s.g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) (err error) {
		data := ccerdata.NewCCERDataClient(c.Conn())
		if terms, err = ccerview.Methodology(ctx, data, code, s.version); err != nil {
			return err
		}
		factors, err = paging.List(ctx, data.ListGridFactors, &ccerdata.ListGridFactorsRequest{},
			(*ccerdata.ListGridFactorsResponse).GetFactors)
		return err
	})
	return terms, factors, err
}

func template(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "template CODE --year YEAR --out FILE", Args: cobra.ExactArgs(1), Short: "Write an empty table for a report's values (anyone)",
		Long: `Write a table with one row for each value of a year. Copy the rows for further years, and those of
fuels[1] as fuels[2] for a further fuel. Leave optional values empty, and facts that the project states.`,
		Example: "  carbonledger ccer template CCER-01-002 --year 2023 --out values.xlsx",
	}
	from := source{g: g}
	from.addFlags(cmd)
	var year tx.Year
	cmd.Flags().Var(amount.YearFlag(&year), "year", "calendar year")
	out := cmd.Flags().String("out", "", "new file: .xlsx, or else CSV")
	_, _ = cmd.MarkFlagRequired("year"), cmd.MarkFlagRequired("out")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		terms, _, err := from.load(cmd, args[0])
		if err != nil {
			return err
		}
		rows, digits := [][]string{{"year", "name", "value", "unit", "meaning"}}, strconv.Itoa(int(year))
		for i := range terms.Inputs {
			if in := &terms.Inputs[i]; in.Source != tx.ConstantInput && in.Source != tx.GridInput {
				meaning := ccerview.Sources[in.Source].EN + ": " + cmp.Or(in.Meaning, "for a condition")
				if ccerview.Range(terms, in).Deduction {
					meaning += " (state 0 for none)"
				}
				rows = append(rows, []string{digits, ccerview.InputName(in, 1), "", ccerview.Range(terms, in).Unit, meaning})
			}
		}
		if len(terms.Steps) == 0 {
			rows = append(rows, []string{digits, ccervalues.Tonnes, "", "t", "the reduction, which the body attests"})
		}
		var b bytes.Buffer
		if err := table.Write(&b, *out, rows); err != nil {
			return err
		}
		return durable.Create(*out, b.Bytes(), 0o644)
	}
	return cmd
}
