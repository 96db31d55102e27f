package domain

import (
	"cmp"
	"encoding/base32"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/vault"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

func MarketData(v *core.Visit) marketdata.MarketDataClient {
	return marketdata.NewMarketDataClient(v.Client.Conn())
}

func Trading(v *core.Visit) marketdata.TradingClient {
	return marketdata.NewTradingClient(v.Client.Conn())
}

// TradingDay returns the open trading day, or else today.
func TradingDay(v *core.Visit) tx.Day { return cmp.Or(v.Head.OpenDay, v.Head.Day) }

// Board returns an instrument's quotes and price levels.
func Board(v *core.Visit, instrument string) tx.Board {
	if v.Err != nil {
		return tx.Board{}
	}
	out, err := MarketData(v).GetBoard(v.Ctx, &marketdata.GetBoardRequest{Instrument: instrument})
	v.Fail(err)
	return out.GetBoard()
}

// OthersTonnesAt returns the tonnes at a price level, without those of the party's own orders.
func OthersTonnesAt(instrument string, side tx.Side, level tx.PriceLevel, own []tx.OrderRecord) tx.Tonnes {
	for _, o := range own {
		if o.State == tx.OrderOpen && o.Kind == tx.Listed &&
			o.Instrument == instrument && o.Side == side && o.LimitPrice == level.Price {
			level.Tonnes -= o.Quantity - o.Filled
		}
	}
	return level.Tonnes
}

// BlockOffers lists the block offers that the desk's party may accept: those addressed to it, then the public ones.
func BlockOffers(v *core.Visit, instrument string) (offers []tx.BulkOffer) {
	in := &marketdata.ListOffersRequest{Instrument: instrument}
	own := core.List(v, MarketData(v).ListOwnOffers, in, (*marketdata.ListOffersResponse).GetOffers)
	public := core.List(v, MarketData(v).ListOffers, in, (*marketdata.ListOffersResponse).GetOffers)
	seen := map[int64]bool{}
	for _, o := range slices.Concat(own, public) {
		if !seen[o.Order] && o.Party != v.Self.Id {
			offers = append(offers, o)
		}
		seen[o.Order] = true
	}
	return offers
}

func OwnOrders(v *core.Visit) []tx.OrderRecord {
	return core.List(v, v.Client.ListOrders, &api.ListOrdersRequest{Party: v.Self.Id}, (*api.ListOrdersResponse).GetOrders)
}

// OpenOrders lists the open orders, offers and bids of the desk's party.
func OpenOrders(v *core.Visit) (open []tx.OrderRecord) {
	read := func() {
		open = core.List(v, Trading(v).ListOpenOrders,
			&marketdata.ListOpenOrdersRequest{Party: v.Self.Id}, (*marketdata.ListOpenOrdersResponse).GetOrders)
	}
	if v.Head.ProtocolVersion >= 3 {
		read()
	} else if !v.Attempt(read) { // the validator may run a release without this list
		open = slices.DeleteFunc(OwnOrders(v), func(o tx.OrderRecord) bool { return o.State != tx.OrderOpen })
	}
	return open
}

func OwnTrades(v *core.Visit, day tx.Day) []tx.TradeRecord {
	return core.List(v, v.Client.ListTrades, &api.ListTradesRequest{Day: day}, (*api.ListTradesResponse).GetTrades)
}

// ListedOrderOf reassembles a listed order from the operations that take from the book and place the remainder.
func ListedOrderOf(operations []tx.Operation) (o taking.Terms, ok bool) {
	for i := range operations {
		part := taking.TermsOf(&operations[i])
		if part.Kind != taking.Placed && !part.Takes() || i > 0 && (part.Instrument != o.Instrument || part.Side != o.Side) {
			return o, false
		}
		part.Tonnes += o.Tonnes
		o = part
	}
	return o, len(operations) > 0
}

// The true terms of sealed bids have a vault of their own, with a folder for each commitment.
const termsVault = "\nbids"

var termsFolder = base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString

// KeepBidTerms stores the verified terms of a bid for the desk's person.
func KeepBidTerms(v *core.Visit, bid *tx.SealedBid, terms *tx.BidTerms) {
	v.Fail(core.WithVault(v, termsVault, func(store *vault.Vault) error {
		return store.Write(termsFolder(bid.Commitment), bid.Reference, strings.NewReader(terms.Code()))
	}))
}

// BidTerms returns the stored terms of a bid. They are zero if they are missing or damaged.
func BidTerms(v *core.Visit, reference string, commitment []byte) (terms tx.BidTerms, known bool) {
	var code strings.Builder
	err := core.WithVault(v, termsVault, func(store *vault.Vault) error {
		return store.Read(termsFolder(commitment), reference, &code)
	})
	if err == nil {
		terms, err = tx.ParseBidTerms(code.String())
	}
	return terms, err == nil
}
