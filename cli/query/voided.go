package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/txfiles"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/voided"

	"github.com/spf13/cobra"
)

// voidedAnswers joins what the validators know.
type voidedAnswers struct {
	transactions []voided.VoidedTransaction
	// position finds a transaction by its recovery and ID.
	position map[string]int
	coverage []output.Record
}

func (q *querying) voided() *cobra.Command {
	cmd := &cobra.Command{
		Use: "voided [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Transactions that a forced recovery voided (the party, registry, ministry, auditor)",
		Long: `List the voided transactions that the validators of --api know. BOOKED is the outcome of
the same transaction in today's ledger, if it was submitted again.

The list is not complete: a transaction sent between UNKNOWN AFTER and the recovery may be
void although no source has it. Check those with "carbonledger receipt", or by submitting
your journal again. The exit code is 1 if a validator did not answer.

--save leaves out changes of the validators, and puts those whose outcome is unknown into
DIR/unknown, which "submit DIR" does not read.`,
		Example: `  carbonledger query voided --save voided --genesis genesis.toml --party bank --key bank.key
  carbonledger submit voided`,
	}
	save := cmd.Flags().String("save", "",
		"new directory `DIR` for those that were not rejected and not booked again, as files to submit")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		config, err := q.g.ClientConfig(cmd, access.Named)
		if err != nil {
			return err
		}
		found := voidedAnswers{position: map[string]int{}, coverage: []output.Record{}}
		var failed []error
		for _, address := range config.Addresses {
			one := config
			one.Addresses = []string{address}
			ctx, cancel := q.g.Patience(cmd)
			if err := found.ask(ctx, one, &voided.ListVoidedRequest{Party: optional(args, 0), MinHeight: q.minHeight}); err != nil {
				failed = append(failed, err)
			}
			cancel()
		}
		if len(failed) == len(config.Addresses) {
			return errors.Join(failed...)
		}
		if err := found.print(cmd, q.g.JSON, *save); err != nil || failed == nil {
			return err
		}
		return fmt.Errorf("%d of the validators did not answer, and may know more: %s", len(failed), exit.FirstLine(failed[0]))
	}
	return cmd
}

func (a *voidedAnswers) ask(ctx context.Context, config api.ClientConfig, in *voided.ListVoidedRequest) error {
	c, err := api.NewClient(config)
	if err != nil {
		return err
	}
	defer c.Close()
	var covered []voided.VoidedCoverage
	err = paging.Each(func(cursor string) (api.Page, error) {
		in.Cursor = cursor
		out, err := voided.NewVoidedClient(c.Conn()).ListVoided(ctx, in)
		if err != nil {
			return api.Page{}, err
		}
		if cursor == "" { // later pages may know more than was listed
			covered = out.Recoveries
		}
		for _, t := range out.Transactions {
			key := fmt.Sprint(t.Recovery, t.Id)
			if i, seen := a.position[key]; !seen {
				a.position[key], a.transactions = len(a.transactions), append(a.transactions, t)
			} else if a.transactions[i].Outcome == "unknown" {
				a.transactions[i] = t
			}
		}
		return out.Page, nil
	})
	if err != nil {
		return err
	}
	for _, r := range covered {
		var row output.Record
		row.Add("recovery", r.Recovery)
		row.Add("validator", config.Addresses[0])
		row.Add("sources", r.Sources)
		row.Add("unread", r.Unread)
		row.Add("unknown_after_height", r.UnknownAfterHeight)
		row.Add("unknown_after", r.UnknownAfter)
		a.coverage = append(a.coverage, row)
	}
	return nil
}

func (a *voidedAnswers) print(cmd *cobra.Command, asJSON bool, save string) error {
	if save != "" {
		if err := os.Mkdir(save, 0o700); err != nil {
			return fmt.Errorf("--save must be a new directory: %w", err)
		}
	}
	slices.SortStableFunc(a.transactions, func(x, y voided.VoidedTransaction) int {
		return cmp.Or(cmp.Compare(x.Recovery, y.Recovery), cmp.Compare(x.Height, y.Height))
	})
	rows := []output.Record{}
	for i, t := range a.transactions {
		var row output.Record
		row.Add("recovery", t.Recovery)
		row.Add("height", t.Height)
		row.Add("time", t.Time)
		row.Add("party", t.Party)
		row.Add("reference", t.Reference)
		row.Add("outcome", t.Outcome)
		row.Add("booked", t.Booked)
		row.Add("id", t.Id)
		rows = append(rows, row)
		if save == "" || t.Outcome == "rejected" || t.Booked != "" || t.Membership {
			continue
		}
		to := save
		if t.Outcome == "unknown" {
			to = filepath.Join(save, txfiles.Unknown)
		}
		if _, err := txfiles.Save(to, i+1, t.Party, t.Transaction); err != nil {
			return err
		}
	}
	out := output.Record{Title: "voided"}
	out.Add("listed", len(rows))
	out.Add("note", "transactions between a recovery's UNKNOWN AFTER and the recovery may be void without being listed")
	out.Add("recoveries", a.coverage)
	out.Add("transactions", rows)
	return out.Print(cmd.OutOrStdout(), asJSON)
}
