package receipt

import (
	"context"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/auditor"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/internal/textfile"
	"carbonledger/node/api"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

func NewProveCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "prove",
		Short: "Prove a holding or an obligation at a state root, and verify such proofs",
	}
	cmd.AddCommand(newProveHoldingCommand(g), newProveObligationCommand(g), newProveVerifyCommand(g))
	return cmd
}

func newProveHoldingCommand(g *access.Flags) *cobra.Command {
	return newProve(g, &cobra.Command{
		Use:   "holding PARTY INSTRUMENT",
		Short: "Fetch the proof of a holding (the party, registry, ministry, auditor)",
		Long: `Fetch the proof of what a party held: an ICS-23 proof against a state root, and the receipt
of the log entry that records the root. It can be verified offline. --at DAY uses the last
close of a business day up to the end of DAY. --at HEIGHT uses the last root up to that
height, including those from "take-state-root". INSTRUMENT is a vintage or a batch of
CCER. Of CCER the proof has the total, but does not say how much is pledged or frozen.

The market normally closes at 15:00, and later bookings of that day are not in the proof.
For the end of a day, use "statement verify --to DAY".

It needs the key of the party, the registry, the ministry or an auditor. Only the last
three get a proof that there was no holding, because it names the neighbouring records.
Their file can also hold another party's transaction: to pass a proof on, use the
party's own.`,
		Example: "  carbonledger prove holding plant CEA24 --at 2025-12-31 --party plant --key plant.key --out holding.proof",
		Args:    cobra.ExactArgs(2),
	}, func(args []string) (*api.GetStateProofRequest, error) {
		return &api.GetStateProofRequest{Party: args[0], Instrument: args[1]}, nil
	})
}

func newProveObligationCommand(g *access.Flags) *cobra.Command {
	return newProve(g, &cobra.Command{
		Use:   "obligation COMPANY YEAR",
		Short: "Fetch the proof of a year's obligation and surrender (company, registry, ministry, auditor)",
		Long: `Fetch the proof of what a company owed for a year and had surrendered: for a bank, a
customer or a court. It can be verified offline, like the file of "prove holding". It is as
of a state root: a surrender that is approved after the market's close appears only in the next root.`,
		Example: "  carbonledger prove obligation plant 2024 --at 2025-12-31 --party plant --key plant.key --out fulfilled.proof",
		Args:    cobra.ExactArgs(2),
	}, func(args []string) (*api.GetStateProofRequest, error) {
		year, err := amount.ParseYear(args[1])
		return &api.GetStateProofRequest{Party: args[0], Year: year}, err
	})
}

// newProve completes a command that fetches the proof of what its words ask for.
func newProve(g *access.Flags, cmd *cobra.Command, asked func(args []string) (*api.GetStateProofRequest, error)) *cobra.Command {
	var at, out string
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		w, err := ParseWhen("at", at)
		if err != nil {
			return err
		}
		request, err := asked(args)
		if err != nil {
			return exit.Usage(err)
		}
		if err := g.RequireLog(); err != nil {
			return err
		}
		return g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
			if err := w.Sure(ctx, g, c); err != nil {
				return err
			}
			request.AtHeight, request.AtTime = w.Height, w.Time
			got, err := c.GetStateProof(ctx, request)
			if err != nil {
				return err
			}
			if out != "" {
				root, err := momentOf(got.File)
				if err == nil {
					err = durable.Create(out, got.File, 0o600)
				}
				if err != nil {
					return err
				}
				cmd.PrintErrf("proof of %s%s\nnot included: %s\n", &root, w.newest(root.StateRoot), laterBookings)
				return nil
			}
			_, err = cmd.OutOrStdout().Write(got.File)
			return err
		})
	}
	cmd.Flags().StringVar(&at, "at", "", "height or day: as of the last state root up to that height, "+
		"or the last market close up to that day (default: the newest root)")
	cmd.Flags().StringVar(&out, "out", "", "file to write; it must not exist (default: print)")
	cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	return cmd
}

func newProveVerifyCommand(g *access.Flags) *cobra.Command {
	var policy string
	var online bool
	cmd := &cobra.Command{
		Use:     "verify FILE",
		Short:   "Verify the proof of a holding, an obligation or a CCER retirement offline (anyone)",
		Example: "  carbonledger prove verify holding.proof --policy policy.txt",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := policyOf(cmd, g, policy)
			if err != nil {
				return err
			}
			b, err := textfile.ReadFile(args[0], proof.MaxStateReceiptBytes)
			if err != nil {
				return err
			}
			b = textfile.Tidy(b)
			s, err := proof.ParseStateReceipt(b)
			if err != nil {
				return Unreadable("state proof", args[0], err)
			}
			proven, err := s.Verify(p)
			if err == nil {
				err = stands(cmd, g, p, proven.Index, proven.Checkpoint)
			}
			if err != nil {
				return inFile(args[0], err)
			}
			if online {
				if err := retirementNotReversed(cmd, g, proven); err != nil {
					return err
				}
			}
			root, err := momentOf(b)
			if err != nil {
				return err
			}
			return printStateProven(cmd, g.JSON, proven, root)
		},
	}
	cmd.Flags().BoolVar(&online, "online", false, onlineUsage)
	cmd.Flags().StringVar(&policy, "policy", "", policyUsage)
	return cmd
}

func printStateProven(cmd *cobra.Command, asJSON bool, p *proof.StateProven, root moment) error {
	said, err := held(p.Root, p.Key, p.Value)
	if err != nil {
		return err
	}
	r := output.Record{Title: "state proof"}
	r.Add("verdict", "verified")
	noteLater(&r, p.Later || laterRecord(proof.Put{Key: p.Key, Value: p.Value}))
	if asJSON {
		r.Add("said", output.Lines{said})
	} else {
		fmt.Fprint(cmd.OutOrStdout(), said+"\n\n")
	}
	r.Add("closed_day", root.closedDay())
	r.Add("ledger_time", root.timeCell())
	r.Add("not_included", laterBookings)
	r.Add("height", p.Root.Height)
	r.Add("log", p.Checkpoint.Origin)
	r.Add("cosigned_by", output.List(auditor.Cosigners(p.Cosignatures)))
	party, instrument, holding := proof.HoldingKey(p.Key)
	o, obligation, err := proof.DecodeObligation(p.Key, p.Value)
	serials, _ := proof.DecodeSerialRange(p.Key, p.Value) // held has checked it
	ccer, _ := proof.DecodeCCERHolding(p.Key, p.Value)
	switch {
	case err != nil:
		return err
	case serials != nil:
		ccerview.AddSerialRange(&r, serials)
	case ccer != nil:
		r.Add("party", ccer.Party)
		r.Add("instrument", ccer.Batch)
		r.Add("tonnes", ccer.Tonnes)
	case obligation:
		r.Add("party", o.Entity)
		r.Add("year", o.Year)
		r.Add("due", o.Due)
		r.Add("surrendered", o.Surrendered)
		r.Add("offset", o.Offset)
		r.Add("completed", o.Completed)
	case holding && !p.Exists:
		r.Add("party", party)
		r.Add("instrument", instrument)
		r.Add("tonnes", "no holding")
	case holding:
		h, err := proof.DecodeHolding(p.Key, p.Value)
		if err != nil {
			return err
		}
		r.Add("party", party)
		r.Add("instrument", instrument)
		r.Add("tonnes", h.Tonnes)
		r.Add("registry", h.RegistryAvailable)
		r.Add("trading", h.TradingAvailable)
		r.Add("locked", h.Locked)
		r.Add("pending", h.Pending)
		r.Add("pledged", h.Pledged)
		r.Add("frozen", h.Frozen)
	default:
		r.Add("key", fmt.Sprintf("%x", p.Key))
		r.Add("value", fmt.Sprintf("%x", p.Value))
	}
	return r.Print(cmd.OutOrStdout(), asJSON)
}
