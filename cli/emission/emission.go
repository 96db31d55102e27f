// Package emission holds the commands under "carbonledger emission": filing from a spreadsheet, review, verification,
// allocation tables, and tracing an allowance back to its evidence.
package emission

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/longtext"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/operation"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/sector"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// commands holds the global flags for the constructors of this package's commands.
type commands struct{ g *access.Flags }

// NewCommand returns the command "emission".
func NewCommand(g *access.Flags) *cobra.Command {
	c := commands{g}
	cmd := &cobra.Command{
		Use: "emission", Short: "Report and verify emissions, and compute allocations from them",
		Long: `For a company that its province has enrolled, the ledger computes emissions from monthly
evidence, and allowances from the verified emissions. "emission trial" shows the whole
computation on an invented company, without a network. "emission status" shows what each
company has to do next.

A company's reviewers are its city department, its province and the commissioned verification body.`,
	}
	cmd.AddCommand(
		c.template(), c.nextYear(), c.trial(), c.file(), c.removeFacility(), c.transferFacility(),
		c.object(), c.finding(), c.verify(), c.compute(),
		c.enrol(), c.commission(), c.correctWriter(), c.confirm(), c.decide(), c.drawTable(), c.issueTable(), c.evaluate(),
		c.enforcement(), c.edition(), c.impact(), c.fixBalance(), c.correctBalance(), c.ban(),
		c.status(), c.why(), c.evidence(), c.report(), c.findings(), c.table(), c.balance(), c.entities(), c.bodies(),
	)
	return cmd
}

func group(use, short string, all ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short}
	cmd.AddCommand(all...)
	return cmd
}

// example is a command's example, sent by a party with so many persons.
func example(line, party string, persons int) string {
	line = fmt.Sprintf("  carbonledger emission %s --party %s --key %[2]s.key", line, party)
	for person := 2; person <= persons; person++ {
		line += fmt.Sprintf(" --cosign %s-%d.key", party, person)
	}
	return line
}

// transactions lists the messages of each transaction to send, such as *tx.FileEvidence.
type transactions [][]any

func one(message any) transactions { return transactions{{message}} }

// batchSize keeps a transaction of small operations well below the size of a receipt file.
const batchSize = 200

func batched(messages []any) transactions { return slices.Collect(slices.Chunk(messages, batchSize)) }

// signs completes a command that shows, signs and sends what build returns.
func (c commands) signs(cmd *cobra.Command, required string, build func(args []string) (transactions, error)) *cobra.Command {
	s := &operation.Signing{Flags: c.g}
	s.AddFlags(cmd)
	for name := range strings.FieldsSeq(required) {
		_ = cmd.MarkFlagRequired(name)
	}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if err := s.Check(); err != nil {
			return err
		}
		all, err := build(args)
		if err != nil {
			return err
		}
		if len(all) == 0 {
			fmt.Fprintln(cmd.ErrOrStderr(), "There is nothing to send.")
			return nil
		}
		var parts, lists [][]tx.Operation
		for _, messages := range all {
			if p, ok := messages[0].(part); ok {
				parts = append(parts, p)
			} else {
				lists = append(lists, operations(messages))
			}
		}
		if len(parts) > 0 {
			if next, err := sendParts(cmd, s, parts); !next || len(lists) == 0 {
				return err
			}
		}
		return s.Run(cmd, lists)
	}
	return cmd
}

func operations(messages []any) (all []tx.Operation) {
	for _, m := range messages {
		value := reflect.ValueOf(m).Elem()
		op, fields := tx.NewOperation(value.Type().Name())
		fields.Set(value)
		longtext.Divide(fields)
		all = append(all, op)
	}
	return all
}

// offline reports whether a signing command must work without a network.
func offline(cmd *cobra.Command) bool {
	out := cmd.Flags().Lookup("out")
	return out != nil && out.Value.String() != ""
}

// ledger is a connection for one command's queries.
type ledger struct {
	emissions.EmissionsClient
	ctx    context.Context
	client *api.Client
}

func (c commands) ask(cmd *cobra.Command, who access.Identity, query func(ledger) error) error {
	return c.g.Ask(cmd, who, func(ctx context.Context, client *api.Client) error {
		return query(ledger{emissions.NewEmissionsClient(client.Conn()), ctx, client})
	})
}

// edition reads an edition from the ledger; number 0 is the year's newest.
func (l ledger) edition(year tx.Year, number uint32) (*edition.Edition, error) {
	out, err := l.GetEdition(l.ctx, &emissions.GetEditionRequest{Year: year, Edition: number})
	if err != nil {
		return nil, err
	}
	return edition.Decode(out.Content)
}

// Values of the flag --edition, apart from a directory.
const fromLedger, fromBundle = "ledger", "bundled"

// editionFlag adds --edition, and returns the function that loads the chosen edition.
func (c commands) editionFlag(cmd *cobra.Command, byDefault string) func(tx.Year) (*edition.Edition, error) {
	usage := "the forms and rules to use: ledger, bundled, or a `DIR` that \"edition export\" wrote"
	if byDefault == fromLedger {
		usage += "; bundled with --out"
	}
	source := cmd.Flags().String("edition", byDefault, usage)
	return func(year tx.Year) (e *edition.Edition, err error) {
		if *source == fromLedger && (!offline(cmd) || cmd.Flags().Changed("edition")) {
			err = c.ask(cmd, access.Anonymous, func(l ledger) error {
				e, err = l.edition(year, 0)
				return err
			})
			if err == nil && e.CheckRanges() != nil {
				fmt.Fprintf(cmd.ErrOrStderr(), "warning: the ledger's edition of %d has no ranges, so it accepts impossible values: "+
					"check the sheet with \"emission trial\", and ask the ministry for a new edition\n", year)
			}
			return e, err
		}
		if *source == fromLedger {
			*source = fromBundle
		}
		_, e, err = buildEdition(cmd, *source, year)
		return e, err
	}
}

// buildEdition builds an edition from the bundled files or from a directory.
func buildEdition(cmd *cobra.Command, from string, year tx.Year) (source *editionfile.Source, e *edition.Edition, err error) {
	files := editionfile.Bundled()
	if from != fromBundle {
		files = os.DirFS(from)
	}
	var content *tx.EditionContent
	if source, err = editionfile.Read(files); err == nil {
		content, err = source.Content(year)
	}
	for _, w := range source.Warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", w)
	}
	if err == nil {
		e, err = edition.Compile(content)
	}
	if err != nil {
		return nil, nil, exit.Usage(fmt.Errorf("edition %s: %w", from, err))
	}
	return source, e, nil
}

// word is how people write a value of an enumeration: BAN_TERM_FIVE_YEARS is five-years.
func word(value fmt.Stringer) string {
	name := strings.ToLower(strings.ReplaceAll(value.String(), "_", "-"))
	for _, prefix := range []string{"sector-", "stage-", "body-kind-", "body-grade-", "ban-term-", "offence-", "review-tier-", "severity-"} {
		name = strings.TrimPrefix(name, prefix)
	}
	return name
}

type enumeration interface {
	~int32
	fmt.Stringer
}

// enumFlag reads a value of an enumeration, from the first after "unspecified" up to last.
type enumFlag[E enumeration] struct {
	to   *E
	last E
}

func addEnum[E enumeration](cmd *cobra.Command, name string, to *E, last E) {
	f := enumFlag[E]{to, last}
	cmd.Flags().Var(f, name, f.words())
}

func sectorFlag(cmd *cobra.Command, to *tx.Sector) {
	addEnum(cmd, "sector", to, slices.Max(sector.IDs()))
}

func (f enumFlag[E]) Type() string { return "string" }

func (f enumFlag[E]) String() string {
	if *f.to == 0 {
		return ""
	}
	return word(*f.to)
}

func (f enumFlag[E]) words() string {
	var all []string
	for value := E(1); value < f.last; value++ {
		all = append(all, word(value))
	}
	return strings.Join(all, ", ") + " or " + word(f.last)
}

func (f enumFlag[E]) Set(text string) error {
	for value := E(1); value <= f.last; value++ {
		if parse.Key(word(value)) == parse.Key(text) {
			*f.to = value
			return nil
		}
	}
	return errors.New("use " + f.words())
}
