package receipt

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/statement"
	"carbonledger/internal/textfile"
	"carbonledger/internal/voterchain"
	"carbonledger/node/api"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// extractPagesSince is the first protocol version under which every supported release verifies page proofs.
const extractPagesSince = 3

func NewStatementCommand(g *access.Flags) *cobra.Command {
	var from, to, out, format string
	var separate, annex bool
	cmd := &cobra.Command{
		Use:   "statement PARTY",
		Short: "Fetch a provably complete account statement (the party, registry, ministry, auditor)",
		Long: `Fetch every recorded transaction that touched a party's account, whoever sent it, between the
closes of two business days or between two heights. The file has state proofs of both ends,
so "statement verify" detects any omission. With --out, the command prints the period covered.

The market normally closes at 15:00. Later bookings of that day, and a day that is not closed
yet, are left out, and the command warns if --to DAY leaves out movements. To prove the end of
a day, fetch the statement up to a later close, and run "statement verify --to DAY".

Of a transaction that also concerns other parties, the party gets an extract: its own
operations, signed by a majority of the validators. They also sign an annex with the opening
balances, the settled trades and the party's own signers.

With --format the command writes balances and movements for people, and no proof. The period
is then exactly the days given, closed or not.`,
		Example: `  carbonledger statement plant --from 2025-01-01 --to 2025-12-31 --party plant --key plant.key --out plant.statement
  carbonledger statement plant --from 2025-03-01 --format xlsx --party plant --key plant.key --out march.xlsx`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			begin, err := ParseWhen("from", from)
			if err != nil {
				return err
			}
			end, err := ParseWhen("to", to)
			if err != nil {
				return err
			}
			if begin.after(end) {
				return exit.Usage(fmt.Errorf("--from %s is after --to %s", begin, end))
			}
			if format != "" && (cmd.Flags().Changed("annex") || cmd.Flags().Changed("separate-signatures")) {
				return exit.Usage(errors.New("--format writes no proof: leave out --annex and --separate-signatures"))
			}
			if format != "" {
				return showStatement(cmd, g, args[0], begin, end, statement.Target{Format: format, Out: out})
			}
			if err := g.RequireLog(); err != nil {
				return err
			}
			return g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
				head, err := c.Head(ctx)
				if err != nil {
					return err
				}
				if !cmd.Flags().Changed("separate-signatures") {
					separate = head.ProtocolVersion < extractPagesSince
				}
				demanded := cmd.Flags().Changed("annex")
				if !demanded {
					annex = head.ProtocolVersion >= annexesSince && !separate
				}
				if !separate {
					ctx = api.WithExtractPages(ctx)
				}
				s, err := fetchVerifiableStatement(ctx, g, c, args[0], begin, end, annex)
				if errors.Is(err, errNoAnnex) && !demanded {
					fmt.Fprintf(cmd.ErrOrStderr(), "warning: %s\n", exit.Message(err))
					s, err = fetchVerifiableStatement(ctx, g, c, args[0], begin, end, false)
				}
				if err != nil {
					return err
				}
				b, err := s.Encode()
				if err != nil {
					return err
				}
				first, last, err := statementEnds(s)
				if err != nil {
					return err
				}
				if out == "" {
					_, err = cmd.OutOrStdout().Write(b)
				} else {
					err = durable.Create(out, b, 0o600)
				}
				if err != nil {
					return err
				}
				if out != "" {
					cmd.PrintErrf("statement of %s from %s to %s%s: entries %d\n",
						s.Party, first, &last, end.newest(last.StateRoot), len(s.Entries))
				}
				if end.day != 0 {
					warnOfLaterMovements(ctx, c, cmd.ErrOrStderr(), s.Party, last, end.day)
				}
				return nil
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&from, "from", "", "height or day: start at the last state root or close before it (genesis by default, and for days up to that of genesis)")
	f.StringVar(&to, "to", "", "height or day: end at the last state root up to that height, "+
		"or the last market close up to that day (default: the newest root)")
	f.StringVar(&out, "out", "", "file to write; it must not exist (default: print)")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	f.BoolVar(&separate, "separate-signatures", false,
		"have each extract signed separately: slower, but release 0.677.0 can verify the file "+
			"(default: true while that release can follow the network)")
	f.BoolVar(&annex, "annex", false,
		"add opening balances, trades and signers; release 0.1214.0 cannot verify the file "+
			"(default: false while that release can follow the network)")
	f.StringVar(&format, "format", "", "write balances and movements without a proof, as "+statement.Formats)
	cmd.AddCommand(newStatementVerifyCommand(g))
	return cmd
}

// fetchVerifiableStatement starts again if the validators changed while they signed extracts. Verifiers expect the
// signatures of those that signed the statement's end.
func fetchVerifiableStatement(ctx context.Context, g *access.Flags, c *api.Client, party string, from, to When, annex bool,
) (*proof.StatementFile, error) {
	for {
		s, err := fetchStatement(ctx, g, c, party, from, to, annex)
		if err != nil || !annex && !slices.ContainsFunc(s.Entries, func(e proof.Statement) bool { return proof.IsExtract(e.Record) }) {
			return s, err
		}
		root, err := momentOf([]byte(s.To))
		if err != nil {
			return nil, err
		}
		again, err := c.GetStateProof(ctx, &api.GetStateProofRequest{Party: party, AtHeight: root.Height})
		if err != nil {
			return nil, err
		}
		_, before := voterchain.Cut([]byte(s.To))
		if _, after := voterchain.Cut(again.File); after == before {
			return s, nil
		}
	}
}

func fetchStatement(ctx context.Context, g *access.Flags, c *api.Client, party string, from, to When, annex bool,
) (*proof.StatementFile, error) {
	given := from
	if from.day != 0 {
		f, err := g.Founding()
		if err != nil {
			return nil, err
		}
		if from.day <= f.Start.Day() {
			from = When{} // nothing was before
		}
	}
	for _, w := range []When{from, to} {
		if err := w.Sure(ctx, g, c); err != nil {
			return nil, err
		}
	}
	s := &proof.StatementFile{Party: party}
	end, err := c.GetStateProof(ctx, &api.GetStateProofRequest{Party: party, AtHeight: to.Height, AtTime: to.Time})
	if err != nil {
		return nil, err
	}
	s.To = string(end.File)
	after := uint64(0)
	if from != (When{}) {
		if from.day != 0 {
			from.Time = from.day.Start() - 1
		} else if from.Height--; from.Height == 0 {
			return nil, exit.Usage(errors.New("--from 1: leave it out for a statement from the beginning"))
		}
		begin, err := c.GetStateProof(ctx, &api.GetStateProofRequest{Party: party, AtHeight: from.Height, AtTime: from.Time})
		if err != nil {
			return nil, fmt.Errorf("the beginning: %w", err)
		}
		if begin.Height > end.Height { // a day and a height
			return nil, exit.Usage(fmt.Errorf("--from %s is after --to %s: it begins at height %d, and ends at height %d", given, to, begin.Height, end.Height))
		}
		s.From = string(begin.File)
		size, err := c.ListStatement(ctx, &api.ListStatementRequest{Party: party, AtHeight: begin.Height, Limit: 1})
		if err != nil {
			return nil, err
		}
		after = size.Size_
	}
	for {
		got, err := c.ListStatement(ctx, &api.ListStatementRequest{Party: party, AtHeight: end.Height, After: after})
		if err != nil {
			return nil, err
		}
		for _, e := range got.Entries {
			s.Entries = append(s.Entries, proof.Statement{Index: e.Index, Record: e.Record, Puts: e.Puts})
		}
		after += uint64(len(got.Entries))
		if after >= got.Size_ {
			if annex {
				err = fetchAnnexes(ctx, c, s, after-uint64(len(s.Entries)), end.Height)
			}
			return s, err
		}
		if len(got.Entries) == 0 {
			return nil, fmt.Errorf("the node gave %d of %d entries and no more: ask another one", after, got.Size_)
		}
	}
}

func newStatementVerifyCommand(g *access.Flags) *cobra.Command {
	var policy, to string
	var target statement.Target
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify offline that a statement is complete, and print it (anyone)",
		Long: `Verify offline that both ends of a statement are proven under checkpoints that satisfy the
policy, and that its entries lead from one to the other. If so, no entry is missing, added
or altered. The balances and movements are computed from the proven bytes. A file without an
annex shows the sum of each settlement instead of its trades, and marks opening balances that
it does not prove. --format and --out write the statement as CSV, a workbook or a page to print.

The closing balances are those of the last state root, normally a market close at 15:00.
With --to, they are those at the end of DAY (24:00 UTC+8), and later entries are verified but
not shown. The file must end at the close of a later day, or have an entry after DAY. If it does
not start at the founding, it also needs its annex, and must prove that it starts before DAY ends,
as any entry up to DAY does.

With --genesis, also from the configuration, the command verifies each transaction's id and
signatures, and that the log is the one in the genesis document. Without it, you rely on the
cosigners for these, and the output says so.

An entry that a later release wrote is proven like any other, and is marked. The exit code is 5
if only a later release can read one at all. It is 1 if verification fails, and the first
invalid entry is printed.`,
		Example: `  carbonledger statement verify plant.statement --policy policy.txt --genesis genesis.toml
  carbonledger statement verify plant.statement --policy policy.txt --to 2025-12-31 --format html --out 2025.html`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := target.Check(g.JSON); err != nil {
				return err
			}
			day, err := dayToVerify(g, cmd.Flags().Changed("to"), to)
			if err != nil {
				return err
			}
			p, err := policyOf(cmd, g, policy)
			if err != nil {
				return err
			}
			b, err := textfile.ReadFile(args[0], proof.MaxStatementFileBytes)
			if err != nil {
				return err
			}
			s, err := proof.ParseStatement(b)
			if err != nil {
				return Unreadable("statement", args[0], err)
			}
			proven, err := s.Verify(p)
			if err == nil {
				err = stands(cmd, g, p, proven.To.Index, proven.To.Checkpoint)
			}
			if err != nil {
				return inFile(args[0], err)
			}
			check, err := outcomes(g, proven.To.Checkpoint.Origin)
			if err != nil {
				return err
			}
			for i, r := range proven.Records {
				if err := check(r, proven.Extracts[i]); err != nil {
					return fmt.Errorf("entry %d of the statement: %w", proven.Before+uint64(i)+1, err)
				}
			}
			return printStatement(cmd, g, s, proven, day, target)
		},
	}
	cmd.Flags().StringVar(&target.Format, "format", "text", "write the statement as "+statement.Formats)
	cmd.Flags().StringVar(&target.Out, "out", "", "file to write; it must not exist (default: print)")
	cmd.Flags().StringVar(&to, "to", "", "show the statement up to the end of this `DAY` (default: up to its last state root)")
	cmd.Flags().StringVar(&policy, "policy", "", policyUsage)
	return cmd
}
