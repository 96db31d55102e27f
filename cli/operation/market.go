package operation

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/cli/status"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
	"carbonledger/tx/quorum"

	"github.com/spf13/cobra"
)

func newDayCommand(g *access.Flags, open bool) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "open DAY",
		Short:   "Open trading on the ledger's day (exchange)",
		Example: "  carbonledger day open 2024-01-02 --genesis genesis.toml --party exchange --key exchange.key",
		Args:    cobra.ExactArgs(1),
	}
	if !open {
		cmd.Use, cmd.Short = "close DAY", "Close the trading day; the ledger computes its bulletin (exchange)"
		cmd.Example = strings.Replace(cmd.Example, "day open", "day close", 1) + " --cosign exchange-2.key"
	}
	return verb(g, cmd, nil, func(args []string) (tx.Operation, error) {
		day, err := parse.Day(args[0])
		if open {
			return tx.Operation{Operation: &tx.Operation_OpenDay{OpenDay: &tx.OpenDay{Day: day}}}, err
		}
		return tx.Operation{Operation: &tx.Operation_CloseDay{CloseDay: &tx.CloseDay{Day: day}}}, err
	})
}

func newOrderSignCommand(g *access.Flags) *cobra.Command {
	s := &Signing{Flags: g}
	o := &tx.OrderBody{}
	var side, kind string
	cmd := &cobra.Command{
		Use:   "sign",
		Short: "Sign an order into a file for the exchange, offline (trader)",
		Long: `Sign an order into a file, which the exchange registers. It can be filled on --day,
at the limit or better, up to its tonnes. --kind is the trade
method; an order of kind bidding names the --session that it is for.`,
		Example: "  carbonledger order sign --side buy --instrument CEA22 --tonnes 5,000 --limit 79.50 --day 2024-01-02 --reference B-17 --out buy.order --genesis genesis.toml --party plant --key plant.key",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if o.Side, err = choice.Sides.Parse("side", side); err != nil {
				return exit.Usage(err)
			}
			if o.Kind, err = choice.TradeKinds.Parse("kind", kind); err != nil {
				return exit.Usage(err)
			}
			return s.order(cmd, o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&side, "side", "", "buy or sell")
	f.StringVar(&kind, "kind", "listed", choice.TradeKinds.String())
	f.StringVar(&o.Session, "session", "", "bidding: the session that it is for")
	f.StringVar(&o.Instrument, "instrument", "", "vintage, such as CEA22")
	f.Var(amount.TonnesFlag(&o.Quantity), "tonnes", "maximum tonnes of all trades against the order")
	f.Var(amount.YuanFlag(&o.LimitPrice), "limit", "highest price to buy, lowest to sell, in yuan a tonne")
	f.Var(amount.DayFlag(&o.Day), "day", "trading day on which the order is valid")
	f.StringVar(&o.Reference, "reference", "", "the party's own name for this order, never used before for another")
	s.addOrderFlags(cmd)
	for _, name := range []string{"side", "instrument", "tonnes", "limit", "day", "reference"} {
		_ = cmd.MarkFlagRequired(name)
	}
	return cmd
}

// order shows and signs an order into --out.
func (s *Signing) order(cmd *cobra.Command, o *tx.OrderBody) error {
	if err := s.Check(); err != nil {
		return err
	}
	f, err := s.Flags.Founding()
	if err != nil {
		return err
	}
	o.ChainId, o.Party = f.ChainID, s.Flags.Party
	keys, err := s.confirmOrder(cmd, &f, o)
	if err != nil {
		return err
	}
	order, err := tx.NewOrder(f.Hash, o, keys[0])
	if err != nil {
		return err
	}
	return s.writeOrder(cmd, &f, o, order, keys[1:])
}

// confirmOrder shows an order, and returns the keys that sign it if the user agrees.
func (s *Signing) confirmOrder(cmd *cobra.Command, f *tx.Founding, o *tx.OrderBody) ([]tx.PrivateKey, error) {
	fmt.Fprintf(cmd.ErrOrStderr(), "On chain %s (genesis %s):\n  %s\n", f.ChainID, f.Hash, sentence.Words.Order(o))
	registration, _ := tx.NewOperation("RegisterOrder")
	s.showWaysOut(cmd, f, []tx.Operation{registration})
	var equivalent []tx.Operation
	if o.Kind == tx.BlockTrade {
		offer := &tx.OfferBlock{Instrument: o.Instrument, Price: o.LimitPrice, Tonnes: o.Quantity}
		equivalent = []tx.Operation{{Operation: &tx.Operation_OfferBlock{OfferBlock: offer}}}
	}
	if err := s.confirm(cmd, f, o.Party, equivalent); err != nil {
		return nil, err
	}
	return s.Keys(cmd)
}

// writeOrder adds the signatures of further persons, and writes the order to --out.
func (s *Signing) writeOrder(cmd *cobra.Command, f *tx.Founding, o *tx.OrderBody, order tx.SignedOrder, cosigners []tx.PrivateKey) error {
	for _, key := range cosigners {
		if err := order.Cosign(f.Hash, key); errors.Is(err, tx.ErrSigner) {
			return err
		} else if err != nil {
			return exit.Usage(err)
		}
	}
	raw, err := order.Marshal()
	if err != nil {
		return fmt.Errorf("encode the order: %w", err)
	}
	if err := durable.Create(s.out, raw, 0o644); err != nil {
		return err
	}
	r := output.Record{Title: "order"}
	r.Add("file", s.out)
	r.Add("party", o.Party)
	r.Add("reference", o.Reference)
	return r.Print(cmd.OutOrStdout(), s.Flags.JSON)
}

// maxOrderBytes bounds an order's file.
const maxOrderBytes = 4096

// ReadOrder reads an order of the side, or of any where none is given.
func ReadOrder(path string, side tx.Side) (o tx.SignedOrder, body tx.OrderBody, err error) {
	raw, err := limited.ReadFile(path, maxOrderBytes)
	if err != nil && !errors.Is(err, limited.ErrTooLong) {
		return o, body, err
	}
	if err != nil || o.Unmarshal(raw) != nil || body.Unmarshal(o.Body) != nil || len(o.Body) == 0 {
		return o, body, fmt.Errorf("%s holds no signed order: make one with \"carbonledger order sign\"", path)
	}
	if side != tx.SideUnspecified && body.Side != side {
		return o, body, fmt.Errorf("%s holds an order to %s, not to %s", path, choice.Sides.Word(body.Side), choice.Sides.Word(side))
	}
	return o, body, nil
}

func newValidatorSetCommand(g *access.Flags) *cobra.Command {
	var voter bool
	cmd := &cobra.Command{
		Use:   "set LINE",
		Short: "Admit or change a validator (ministry)",
		Long: `Admit a validator, or change one of the same name. LINE is the public line that
"carbonledger init node" printed on its operator's machine, or @FILE with it.`,
		Example: "  carbonledger validator set @wuhan-3.line --voter --genesis genesis.toml --party ministry --key ministry.key --cosign ministry-2.key",
		Args:    cobra.MinimumNArgs(1),
	}
	cmd.Flags().BoolVar(&voter, "voter", false, "give it a vote; without it the validator only follows")
	return verbSeeing(g, cmd, nil, func(cmd *cobra.Command, args []string) ([]tx.Operation, error) {
		v, err := status.ValidatorOfLine(strings.Join(args, " ")) // the shell may have taken the line apart
		if err != nil {
			return nil, exit.Usage(err)
		}
		v.Voter = voter
		status.WarnCritical(g, cmd, func(all []quorum.Member) []quorum.Member { return status.WithValidator(all, v) })
		return []tx.Operation{{Operation: &tx.Operation_SetValidator{SetValidator: &tx.SetValidator{Validator: v}}}}, nil
	})
}

func newValidatorRemoveCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "remove NAME",
		Short:   "Remove a validator (ministry)",
		Example: "  carbonledger validator remove wuhan-2 --genesis genesis.toml --party ministry --key ministry.key --cosign ministry-2.key",
		Args:    cobra.ExactArgs(1),
	}
	return verbSeeing(g, cmd, nil, func(cmd *cobra.Command, args []string) ([]tx.Operation, error) {
		status.WarnCritical(g, cmd, func(all []quorum.Member) []quorum.Member {
			return slices.DeleteFunc(slices.Clone(all), func(m quorum.Member) bool { return m.Name == args[0] })
		})
		return []tx.Operation{{Operation: &tx.Operation_RemoveValidator{RemoveValidator: &tx.RemoveValidator{Name: args[0]}}}}, nil
	})
}
