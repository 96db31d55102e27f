package receipt

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/statement"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// annexesSince is the first protocol version under which every supported release verifies a statement with annexes.
const annexesSince = 4

var errNoAnnex = errors.New("the statement gets no annex with opening balances, trades and signers")

// fetchAnnexes adds annexes to a statement whose file begins after so many entries.
func fetchAnnexes(ctx context.Context, c *api.Client, s *proof.StatementFile, after, height uint64) error {
	in := &movements.GetStatementAnnexRequest{Party: s.Party, After: after, Until: after + uint64(len(s.Entries)), MinHeight: height}
	var annexes [][]byte
	for in.After < in.Until || annexes == nil && after > 0 { // a period without entries still has balances
		out, err := movements.NewMovementsClient(c.Conn()).GetStatementAnnex(ctx, in)
		if err != nil {
			return fmt.Errorf("%w: %w", errNoAnnex, err)
		}
		if out.Until <= in.After && in.After < in.Until {
			return errors.New("the node sent an empty annex: ask another one")
		}
		annexes, in.After = append(annexes, out.Annex), out.Until
	}
	s.Annexes = annexes
	return nil
}

// showStatement writes the statement of any days as one validator answers, without a proof.
func showStatement(cmd *cobra.Command, g *access.Flags, party string, from, to When, target statement.Target) error {
	if err := target.Check(g.JSON); err != nil {
		return err
	}
	if from.Height != 0 || to.Height != 0 {
		return exit.Usage(errors.New("with --format, give --from and --to as days, such as 2025-06-30"))
	}
	return g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return err
		}
		today := head.Time.Day()
		if max(from.day, to.day) > today {
			return exit.Usage(fmt.Errorf("the ledger has not reached %s: give a day up to %s", max(from.day, to.day), today))
		}
		last := cmp.Or(to.day, today)
		s, height, err := statement.Read(ctx, c, movements.ListMovementsRequest{Party: party, From: from.day, To: last, MinHeight: head.Height})
		if err != nil {
			return err
		}
		r := output.Record{Title: "statement"}
		r.Add("verdict", "not checked: the answer of one server, without a proof")
		r.Add("party", party)
		r.Add("from", from.day)
		r.Add("to", last)
		r.Add("read_at", head.Time)
		r.Add("height", height)
		return target.Write(cmd.OutOrStdout(), cmd.ErrOrStderr(), r, s, g.JSON, nil)
	})
}
