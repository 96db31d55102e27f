package operation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newOrderRegisterCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "register FILE",
		Short: "Register a trader's signed order, and lock its units or money (exchange)",
		Long: `Register a trader's signed order, a file that "carbonledger order sign" made. The
ledger locks the units to sell, or the money to buy, until the order is filled or
withdrawn, or the day closes.`,
		Example: "  carbonledger order register buy.order" + asParty("exchange"),
		Args:    cobra.ExactArgs(1),
	}
	return verb(g, cmd, nil, func(args []string) (tx.Operation, error) {
		order, _, err := ReadOrder(args[0], tx.SideUnspecified)
		return tx.Operation{Operation: &tx.Operation_RegisterOrder{RegisterOrder: &tx.RegisterOrder{Order: order}}}, err
	})
}

func newTradeRecordCommand(g *access.Flags) *cobra.Command {
	o := &tx.RecordTrade{}
	var kind, buy, sell string
	cmd := &cobra.Command{
		Use:   "record",
		Short: "Record a matched trade of two registered orders (exchange)",
		Long: `Record a matched trade of two registered orders. It is final and binding; units
and money change hands at the close of the day, in the order of the trades.`,
		Example: "  carbonledger trade record --kind listed --instrument CEA22 --price 79.45 --tonnes 3,000 --buy plant/B-17 --sell mill/S-4" + asParty("exchange"),
	}
	f := cmd.Flags()
	f.StringVar(&kind, "kind", "listed", "listed or block; bidding is concluded by the ledger")
	f.StringVar(&o.Instrument, "instrument", "", "vintage, such as CEA22")
	f.Var(amount.YuanFlag(&o.Price), "price", "price in yuan a tonne")
	f.Var(amount.TonnesFlag(&o.Tonnes), "tonnes", "whole tonnes that change hands")
	f.StringVar(&buy, "buy", "", "the buyer's order, as PARTY/REFERENCE")
	f.StringVar(&sell, "sell", "", "the seller's order, as PARTY/REFERENCE")
	return verb(g, cmd, []string{"instrument", "price", "tonnes", "buy", "sell"}, func([]string) (op tx.Operation, err error) {
		if o.Kind, err = choice.TradeKinds.Parse("kind", kind); err != nil {
			return op, err
		}
		if o.Buy.Party, o.Buy.Reference, err = pairOf("--buy", buy); err != nil {
			return op, err
		}
		o.Sell.Party, o.Sell.Reference, err = pairOf("--sell", sell)
		return tx.Operation{Operation: &tx.Operation_RecordTrade{RecordTrade: o}}, err
	})
}

func newTradingCommand(g *access.Flags, suspend bool) *cobra.Command {
	o := &tx.SuspendTrading{Suspended: suspend}
	cmd := &cobra.Command{
		Use:   "suspend",
		Short: "Suspend trading in one instrument or in all (exchanges)",
		Long: `While trading in an instrument is suspended, it has no new orders or trades. Orders can still be
withdrawn. Each exchange suspends and resumes only its own market. Two persons sign.`,
		Example: "  carbonledger trading suspend --instrument CEA22 --document T-2024-3 --cosign exchange-2.key" + asParty("exchange"),
	}
	if !suspend {
		cmd.Use, cmd.Short = "resume", "Resume trading in one instrument or in all (exchanges)"
		cmd.Example = strings.Replace(cmd.Example, "suspend", "resume", 1)
	}
	f := cmd.Flags()
	f.StringVar(&o.Instrument, "instrument", "", "vintage or CCER product (default: all)")
	f.StringVar(&o.Document, "document", "", "number of the announcement")
	return verb(g, cmd, []string{"document"}, func([]string) (tx.Operation, error) {
		return tx.Operation{Operation: &tx.Operation_SuspendTrading{SuspendTrading: o}}, nil
	})
}

func newDayStateCommand(g *access.Flags) *cobra.Command {
	o := &tx.StateTotals{}
	var tradable []string
	cmd := &cobra.Command{
		Use:   "state DAY",
		Short: "Report your totals of the last closed day (exchange, CCER exchange, bank)",
		Long: `Report your own totals of the last closed day, which the registry reconciles with the
ledger's. The exchange reports trades, tonnes, amount and the trading holdings of every
instrument. A bank reports the money in all sub-ledgers. The CCER exchange reports the trades,
tonnes and amount of its book, without outside trades.
DAY can be an earlier day that keeps a market shut.`,
		Example: "  carbonledger day state 2024-01-02 --trades 1 --tonnes 3,000 --yuan 238,350.00 --tradable CEA22=17,000 --tradable CEA23=0" + asParty("exchange") +
			"\n  carbonledger day state 2024-01-02 --trades 2 --tonnes 500 --yuan 40,250.00" + asParty("ccer-exchange") +
			"\n  carbonledger day state 2024-01-02 --money 1,250,000.00" + asParty("bank"),
		Args: cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.Int64Var(&o.Trades, "trades", 0, "either exchange: number of trades")
	f.Var(amount.TonnesFlag(&o.Tonnes), "tonnes", "either exchange: whole tonnes traded")
	f.Var(amount.YuanFlag(&o.Amount), "yuan", "either exchange: the trades' amount")
	f.StringArrayVar(&tradable, "tradable", nil, "exchange: units in trading holdings after settlement, as INSTRUMENT=TONNES; one for every instrument")
	f.Var(amount.YuanFlag(&o.Money), "money", "bank: money of all sub-ledgers after settlement, in yuan")
	return verb(g, cmd, nil, func(args []string) (op tx.Operation, err error) {
		if o.Day, err = parse.Day(args[0]); err != nil {
			return op, err
		}
		if o.Tradable, err = instrumentTotals(g, tradable); err != nil {
			return op, err
		}
		return tx.Operation{Operation: &tx.Operation_StateTotals{StateTotals: o}}, nil
	})
}

// instrumentTotals reads INSTRUMENT=TONNES, and puts them in the ledger's order: that of genesis,
// then those that came later, as they are typed.
func instrumentTotals(g *access.Flags, all []string) ([]tx.InstrumentTotal, error) {
	if len(all) == 0 {
		return nil, nil
	}
	f, err := g.Founding()
	if err != nil {
		return nil, err
	}
	place := func(code string) int {
		if i := slices.IndexFunc(f.Instruments, func(i tx.Instrument) bool { return i.Code == code }); i >= 0 {
			return i
		}
		return len(f.Instruments)
	}
	var totals []tx.InstrumentTotal
	for _, s := range all {
		code, number, ok := strings.Cut(s, "=")
		tonnes, err := amount.ParseTonnes(number)
		if !ok || err != nil {
			return nil, fmt.Errorf("--tradable %q: use INSTRUMENT=TONNES, such as CEA23=1,000", s)
		}
		totals = append(totals, tx.InstrumentTotal{Instrument: code, Tonnes: tonnes})
	}
	slices.SortStableFunc(totals, func(a, b tx.InstrumentTotal) int { return place(a.Instrument) - place(b.Instrument) })
	return totals, nil
}

func newDayReconcileCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reconcile DAY",
		Short: "Compare the stated totals with the ledger's (registry, CCER registry)",
		Long: `Compare the statements of exchange and bank of the last closed day with the
ledger's totals. The ledger accepts the comparison even if they differ, and the command
then warns. The breaks are recorded ("query settlement" shows them); with none the next
day may open. Each registry reconciles its own market, and
neither waits for the other. A CCER book without trades needs only the bank's total.`,
		Example: "  carbonledger day reconcile 2024-01-02 --cosign registry-2.key" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	return verb(g, cmd, nil, func(args []string) (tx.Operation, error) {
		day, err := parse.Day(args[0])
		return tx.Operation{Operation: &tx.Operation_Reconcile{Reconcile: &tx.Reconcile{Day: day}}}, err
	})
}

// warnOfBreaks reports the differences that accepted reconciliations found. Their receipt does not show them.
func warnOfBreaks(cmd *cobra.Command, c *api.Client, r *tx.Receipt, operations []tx.Operation) {
	ctx, cancel := context.WithTimeout(cmd.Context(), hintTimeout)
	defer cancel()
	for _, o := range operations {
		if o.GetReconcile() == nil {
			continue
		}
		day := o.GetReconcile().Day
		if breaks, err := breaksOf(ctx, c, r, day); err != nil {
			notify(cmd, `carbonledger: warning: could not read whether %s is reconciled: see "query settlement": %v`, day, err)
		} else if len(breaks) > 0 {
			// The differences are recorded in the state, so their text cannot gain a unit.
			notify(cmd, "carbonledger: warning: %s is NOT reconciled: %s (money is in fen)", day, strings.Join(breaks, "; "))
		}
	}
}

// breaksOf returns a day's differences in the market of the registry that a receipt is for.
func breaksOf(ctx context.Context, c *api.Client, r *tx.Receipt, day tx.Day) ([]string, error) {
	out, err := c.GetSettlement(ctx, &api.GetSettlementRequest{Day: day, MinHeight: r.Height})
	if err != nil {
		return nil, err
	}
	sender, err := c.GetParty(ctx, &api.GetPartyRequest{Id: r.Party})
	if sender.GetParty().Role == tx.CCERRegistry {
		return out.Settlement.CcerBreaks, err
	}
	return out.Settlement.Breaks, err
}
