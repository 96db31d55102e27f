package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// The commands with which a trader sends orders to the ledger's own matching. --reference names both the transaction
// and its order: see withReference.

// terms are the arguments INSTRUMENT SIDE TONNES, and the flag --day.
type terms struct {
	instrument string
	side       tx.Side
	tonnes     tx.Tonnes
	day        tx.Day
}

func (t *terms) addDayFlag(cmd *cobra.Command) {
	cmd.Flags().Var(amount.DayFlag(&t.day), "day", "trading day on which the order is valid (default: the ledger's day, from a node)")
}

// addOrderFlags adds the flags of an order with one price.
func (t *terms) addOrderFlags(cmd *cobra.Command, price *tx.Fen, usage string) {
	t.addDayFlag(cmd)
	cmd.Flags().Var(amount.YuanFlag(price), "price", usage)
}

// read parses the arguments and finds the day.
func (t *terms) read(g *access.Flags, cmd *cobra.Command, args []string) (err error) {
	t.instrument = args[0]
	if t.side, err = choice.Sides.Parse("side", args[1]); err != nil {
		return exit.Usage(fmt.Errorf("side %q: use %s", args[1], choice.Sides))
	}
	if t.tonnes, err = amount.ParseTonnes(args[2]); err != nil {
		return exit.Usage(err)
	}
	return t.findDay(g, cmd)
}

func (t *terms) findDay(g *access.Flags, cmd *cobra.Command) error {
	if t.day != 0 {
		return nil
	}
	return g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return fmt.Errorf("ask for the ledger's day (or give --day): %w", err)
		}
		t.day = head.Day
		return nil
	})
}

func newOrderPlaceCommand(g *access.Flags) *cobra.Command {
	var t terms
	var price tx.Fen
	cmd := &cobra.Command{
		Use: "place INSTRUMENT buy|sell TONNES", Args: cobra.ExactArgs(3),
		Short: "Put a listed order into the ledger's order book (trader)",
		Long: `Put a listed order into the ledger's order book. Its units or money are locked until it is
taken or withdrawn, or until it lapses. Orders never match by themselves: if the other side
already has this price or a better one, use "order take". --reference also names the order,
for "order withdraw". INSTRUMENT is a vintage or a CCER product: see "query books".
If an outside exchange matches orders, which is a network's default, use "order sign" instead.`,
		Example: "  carbonledger order place CEA23 sell 5,000 --price 70.10 --reference S-4" + asParty("plant"),
	}
	t.addOrderFlags(cmd, &price, "price in yuan a tonne")
	addLapseFlag(cmd)
	return verbSeeing(g, cmd, []string{"price"}, func(cmd *cobra.Command, args []string) ([]tx.Operation, error) {
		if err := t.read(g, cmd, args); err != nil {
			return nil, err
		}
		lapses, err := lapseTime(g, cmd, t.day)
		o := &tx.PlaceOrder{Day: t.day, Instrument: t.instrument, Side: t.side, Price: price, Tonnes: t.tonnes, LapsesAt: lapses}
		return []tx.Operation{{Operation: &tx.Operation_PlaceOrder{PlaceOrder: o}}}, err
	})
}

func newOrderTakeCommand(g *access.Flags) *cobra.Command {
	var t terms
	var upTo, downTo tx.Fen
	var picked []string
	var partial bool
	cmd := &cobra.Command{
		Use: "take INSTRUMENT buy|sell TONNES", Args: cobra.ExactArgs(3),
		Short: "Trade with listed orders in the book, best price first (trader)",
		Long: `Trade with listed orders in the book. A buyer gives --up-to, a seller --down-to. The taking
gets the oldest orders at the best prices, each at its own price, and skips your own. It is
refused if the book has too little; with --partial it takes what is there.

The ledger chooses up to 100 orders. INSTRUMENT can be a CCER product.
--pick names the orders by hand; together with --day it needs no network.`,
		Example: "  carbonledger order take CEA23 buy 5,000 --up-to 70.10" + asParty("plant") +
			"\n  carbonledger order take CEA23 sell 300 --pick 17:69.90:300" + asParty("plant"),
	}
	t.addDayFlag(cmd)
	f := cmd.Flags()
	f.Var(amount.YuanFlag(&upTo), "up-to", "buy: highest price to pay, in yuan a tonne")
	f.Var(amount.YuanFlag(&downTo), "down-to", "sell: lowest price to accept, in yuan a tonne")
	f.StringArrayVar(&picked, "pick", nil, "an order to take, as NUMBER:PRICE:TONNES; repeat it, best price first")
	f.BoolVar(&partial, "partial", false, "accept fewer tonnes if the book does not have all of them")
	s := &Signing{Flags: g}
	return s.command(cmd, nil, func(cmd *cobra.Command, args []string) (_ []tx.Operation, err error) {
		limit, flag := upTo, "--up-to"
		if args[1] == "sell" {
			limit, flag = downTo, "--down-to"
		}
		if limit != upTo+downTo || (limit == 0) == (len(picked) == 0) {
			return nil, exit.Usage(fmt.Errorf("give either %s PRICE or --pick", flag))
		}
		if err := t.read(g, cmd, args); err != nil {
			return nil, err
		}
		if limit != 0 {
			o, err := s.planTaking(cmd, &t, limit, partial)
			return []tx.Operation{o}, err
		}
		o := &tx.TakeOrders{Day: t.day, Instrument: t.instrument, Side: t.side, Partial: partial}
		o.Picks, err = parsePicks(picked, t.tonnes)
		return []tx.Operation{{Operation: &tx.Operation_TakeOrders{TakeOrders: o}}}, err
	})
}

// planTaking returns the operation that takes the best orders within a limit. A book with too little is an obstacle.
func (s *Signing) planTaking(cmd *cobra.Command, t *terms, limit tx.Fen, partial bool) (tx.Operation, error) {
	if t.tonnes <= 0 {
		return tx.Operation{}, exit.Usage(errors.New("give at least one tonne"))
	}
	want := taking.Terms{Day: t.day, Instrument: t.instrument, Side: t.side, Price: limit, Tonnes: t.tonnes, Partial: partial}
	var plan taking.Plan
	err := s.Flags.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return err
		}
		if head.ProtocolVersion >= taking.BestSince {
			plan, err = taking.Best(ctx, c, want, nil)
		} else {
			plan, err = taking.Picks(ctx, c, want, ownOrders(s.Flags, cmd, t.instrument))
		}
		return err
	})
	s.sameTerms = func(earlier *tx.Operation, anyFewer bool) bool {
		same := plan.Repeats(want, earlier, anyFewer)
		if tonnes := taking.TermsOf(earlier).Tonnes; same && tonnes != t.tonnes {
			notify(cmd, "carbonledger: note: the earlier attempt was signed for %s, and not for %s, as when the book had no more",
				amount.Tonnes(tonnes), amount.Tonnes(t.tonnes))
		}
		return same
	}
	switch {
	case err != nil:
	case plan.Day != t.day:
		s.obstacle = fmt.Errorf(`trading on %s is not open: nothing was signed; "query books" shows the hours and any day `+
			`that keeps the market shut; weekends (Beijing time) never trade: `+
			`to rehearse at any time, run "practice start quickstart" in an empty directory`, t.day)
	case plan.Tonnes == 0:
		s.obstacle = fmt.Errorf(`the book has no order at %s or better: nothing was signed; `+
			`see "query board %s", or use "order place"`, limit, t.instrument)
	case plan.Tonnes < t.tonnes && !partial:
		s.obstacle = fmt.Errorf("one taking can get only %s at %s or better: nothing was signed; add --partial to take them",
			amount.Tonnes(plan.Tonnes), limit)
	case plan.Tonnes < t.tonnes:
		notify(cmd, "carbonledger: note: one taking can get only %s of the %s at %s or better now",
			amount.Tonnes(plan.Tonnes), amount.Tonnes(t.tonnes), limit)
	}
	return plan.Operation, err
}

// ownOrders returns the party's open orders. Without a key, or at a validator of an earlier release, it returns none,
// and the ledger refuses a pick of one.
func ownOrders(g *access.Flags, cmd *cobra.Command, instrument string) (own []tx.OrderRecord) {
	_ = g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		return paging.Each(func(cursor string) (api.Page, error) {
			out, err := marketdata.NewTradingClient(c.Conn()).ListOpenOrders(ctx,
				&marketdata.ListOpenOrdersRequest{Party: g.Party, Instrument: instrument, Cursor: cursor})
			own = append(own, out.GetOrders()...)
			return out.GetPage(), err
		})
	})
	return own
}

// parsePicks reads NUMBER:PRICE:TONNES. The tonnes must add up to what the trader asked for.
func parsePicks(texts []string, tonnes tx.Tonnes) (picks []tx.Pick, err error) {
	var sum tx.Tonnes
	for _, text := range texts {
		number, rest, _ := strings.Cut(text, ":")
		price, quantity, _ := strings.Cut(rest, ":")
		var p tx.Pick
		var errs [3]error
		p.Order, errs[0] = strconv.ParseInt(number, 10, 64)
		p.Price, errs[1] = amount.ParseYuan(price)
		p.Tonnes, errs[2] = amount.ParseTonnes(quantity)
		if errors.Join(errs[:]...) != nil {
			return nil, exit.Usage(fmt.Errorf("--pick %q: use NUMBER:PRICE:TONNES, such as 17:69.90:300", text))
		}
		picks, sum = append(picks, p), sum+p.Tonnes
	}
	if sum != tonnes {
		return nil, exit.Usage(fmt.Errorf("the picks add up to %s, not to %s", amount.Tonnes(sum), amount.Tonnes(tonnes)))
	}
	return picks, nil
}

func newBulkOfferCommand(g *access.Flags) *cobra.Command {
	var t terms
	o := &tx.OfferBlock{}
	cmd := &cobra.Command{
		Use: "offer INSTRUMENT buy|sell TONNES", Args: cobra.ExactArgs(3),
		Short: "Make a block offer or a counter-offer (trader)",
		Long: `Offer a block trade. Its units or money are locked until it is accepted or withdrawn, or
until it lapses. The offer is public unless it has --to or --answers. Answering a counter-offer
withdraws your own earlier offer. --reference also names the order, for "order withdraw".`,
		Example: "  carbonledger bulk offer CEA23 sell 200,000 --price 69.00 --reference S-5" + asParty("plant") +
			"\n  carbonledger bulk offer CEA23 buy 150,000 --price 68.00 --answers 12" + asParty("mill"),
	}
	t.addOrderFlags(cmd, &o.Price, "price in yuan a tonne")
	addLapseFlag(cmd)
	f := cmd.Flags()
	f.StringVar(&o.To, "to", "", "id of the only party that may accept or answer it")
	f.Int64Var(&o.Answers, "answers", 0, "order number of the offer to which this is a counter-offer")
	return verbSeeing(g, cmd, []string{"price"}, func(cmd *cobra.Command, args []string) ([]tx.Operation, error) {
		if o.To != "" && o.Answers != 0 {
			return nil, exit.Usage(errors.New("give --to or --answers, not both: a counter-offer goes to the party that it answers"))
		}
		if err := t.read(g, cmd, args); err != nil {
			return nil, err
		}
		lapses, err := lapseTime(g, cmd, t.day)
		o.Day, o.Instrument, o.Side, o.Tonnes, o.LapsesAt = t.day, t.instrument, t.side, t.tonnes, lapses
		return []tx.Operation{{Operation: &tx.Operation_OfferBlock{OfferBlock: o}}}, err
	})
}

func newBulkAcceptCommand(g *access.Flags) *cobra.Command {
	var t terms
	o := &tx.AcceptBlock{}
	cmd := &cobra.Command{
		Use: "accept NUMBER", Args: cobra.ExactArgs(1),
		Short: "Accept a block offer in full (trader)",
		Long: `Accept the block offer with this order number, as "query offers" or "query own-offers" shows it.
The command looks up its terms and shows them before you sign. Terms that you give are signed
instead, and the ledger refuses if the offer has others. With all of them and --day it needs
no network.`,
		Example: "  carbonledger bulk accept 12" + asParty("mill"),
	}
	t.addOrderFlags(cmd, &o.Price, "the offer's price in yuan a tonne")
	f := cmd.Flags()
	f.StringVar(&o.Instrument, "instrument", "", "the offer's vintage, such as CEA23")
	f.Var(amount.TonnesFlag(&o.Tonnes), "tonnes", "the offer's tonnes")
	s := &Signing{Flags: g}
	return s.command(cmd, nil, func(cmd *cobra.Command, args []string) (_ []tx.Operation, err error) {
		if o.Order, err = strconv.ParseInt(args[0], 10, 64); err != nil {
			return nil, exit.Usage(fmt.Errorf("%q is not an order number: see \"query offers\"", args[0]))
		}
		if err := t.findDay(g, cmd); err != nil {
			return nil, err
		}
		if o.Day = t.day; o.Instrument == "" || o.Price == 0 || o.Tonnes == 0 {
			err = s.completeTerms(cmd, o)
		}
		return []tx.Operation{{Operation: &tx.Operation_AcceptBlock{AcceptBlock: o}}}, err
	})
}

// completeTerms fills in what the trader left out from the offer. Only an offer that is not public needs the key.
func (s *Signing) completeTerms(cmd *cobra.Command, o *tx.AcceptBlock) error {
	typed := *o
	s.sameTerms = func(earlier *tx.Operation, _ bool) bool {
		e := earlier.GetAcceptBlock()
		return e != nil && e.Order == typed.Order && e.Instrument == cmp.Or(typed.Instrument, e.Instrument) &&
			e.Price == cmp.Or(typed.Price, e.Price) && e.Tonnes == cmp.Or(typed.Tonnes, e.Tonnes)
	}
	for _, identity := range []access.Identity{access.Anonymous, access.Named} {
		offer, err := findOffer(s.Flags, cmd, identity, o.Order)
		if err != nil {
			return err
		}
		if offer != nil {
			o.Instrument, o.Price, o.Tonnes = cmp.Or(o.Instrument, offer.Instrument), cmp.Or(o.Price, offer.Price), cmp.Or(o.Tonnes, offer.Tonnes)
			fmt.Fprintf(cmd.ErrOrStderr(), "Order %d is an offer to %s, so you %s.\n", o.Order, choice.Sides.Word(offer.Side), choice.Sides.Word(offer.Side.Opposite()))
			return nil
		}
	}
	s.obstacle = fmt.Errorf(`order %d is not an open block offer that %s may accept: nothing was signed; see "query offers"`,
		o.Order, s.Flags.Party)
	return nil
}

func findOffer(g *access.Flags, cmd *cobra.Command, identity access.Identity, number int64) (offer *tx.BulkOffer, err error) {
	list := marketdata.MarketDataClient.ListOffers
	if identity == access.Named {
		list = marketdata.MarketDataClient.ListOwnOffers
	}
	err = g.Ask(cmd, identity, func(ctx context.Context, c *api.Client) error {
		return paging.Each(func(cursor string) (api.Page, error) {
			out, err := list(marketdata.NewMarketDataClient(c.Conn()), ctx, &marketdata.ListOffersRequest{Cursor: cursor})
			if i := slices.IndexFunc(out.GetOffers(), func(o tx.BulkOffer) bool { return o.Order == number }); i >= 0 {
				offer = &out.Offers[i]
				return out.Page, paging.ErrSkipRest
			}
			return out.GetPage(), err
		})
	})
	return offer, err
}

// readOrder returns the order of a withdrawal, so that the trader sees how much of it traded. It also returns a new order
// if the receipt is an old one, or comes from an earlier release that leaves it out. A failure is only a note.
func (s *Signing) readOrder(cmd *cobra.Command, b *tx.Body, r *answer) (order *tx.OrderRecord) {
	reference := b.Operations[0].OrderReference()
	withdrawal := b.Operations[0].GetWithdrawOrder()
	if withdrawal != nil {
		reference = &withdrawal.Reference
	}
	exists := r.Reason == tx.Accepted || withdrawal != nil && r.Reason == tx.OrderNotOpen
	current := len(r.Orders) > 0 && (r.booking == api.BookingNew || r.Orders[0].Remaining == 0)
	if reference == nil || !exists || current || !s.wait {
		return nil
	}
	err := s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		ctx, cancel := context.WithTimeout(ctx, hintTimeout)
		defer cancel()
		out, err := c.GetOrder(ctx, &api.GetOrderRequest{Party: r.Party, Reference: *reference, MinHeight: r.Height})
		if err == nil {
			order = &out.Order
		}
		return err
	})
	if err != nil {
		notify(cmd, "carbonledger: note: the order could not be read back: %s", exit.Message(err))
	}
	return order
}
