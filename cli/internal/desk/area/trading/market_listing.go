package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// marketListing is a vintage of allowances or a batch of CCER, with today's price limits.
type marketListing struct {
	tx.Listing
	ccer    bool
	project string
}

func (l marketListing) name(v *core.Visit) string {
	if l.project == "" {
		return l.Instrument
	}
	return v.T("%v（%v）", "%v (%v)", l.project, l.Instrument)
}

// parameter chooses between the names that a parameter has in the two markets.
func (l marketListing) parameter(allowance, ccer string) string {
	if l.ccer {
		return ccer
	}
	return allowance
}

func (l marketListing) venue() domain.Venue {
	if l.ccer {
		return domain.CCERVenue
	}
	return domain.AllowanceVenue
}

// tradeMethods are the names of the trade methods in parameters.
var tradeMethods = map[tx.TradeKind]string{tx.Listed: "listed", tx.BlockTrade: "block", tx.Bidding: "bidding"}

// matched reports whether the ledger itself matches orders.
func (l marketListing) matched(parameters map[string]string, kind tx.TradeKind) bool {
	return parameters["engine.day"] == "ledger" && parameters["engine."+l.parameter(tradeMethods[kind], "ccer")] == "ledger"
}

func (l marketListing) least(parameters map[string]string, kind tx.TradeKind) tx.Tonnes {
	return domain.ParameterNumber[tx.Tonnes](parameters[l.parameter("order.", "ccer.")+tradeMethods[kind]+".least"])
}

func (l marketListing) feeRate(parameters map[string]string, side tx.Side) rule.Share {
	return domain.ParameterShare(parameters[l.parameter("fee.allowance.", "fee.ccer.")+ticketSides[side]])
}

func tradesAllowances(v *core.Visit) bool { return !v.Is(tx.CCERParticipant, tx.CCERExchange) }

func tradesCCER(v *core.Visit) bool { return v.Head.ProtocolVersion >= 3 && !v.Is(tx.Exchange) }

func allowanceListings(v *core.Visit) (all []marketListing) {
	if !tradesAllowances(v) {
		return nil
	}
	for _, l := range domain.Instruments(v) {
		if l.From <= v.Head.Day {
			all = append(all, marketListing{Listing: l})
		}
	}
	return all
}

// batchListings includes the batches that have no price today.
func batchListings(v *core.Visit) (all []marketListing) {
	if !tradesCCER(v) {
		return nil
	}
	for _, p := range domain.CCERBatches(v, 0) {
		all = append(all, marketListing{ccer: true, project: p.ProjectName, Listing: tx.Listing{Instrument: p.Batch,
			PreviousClose: p.BasePrice, ListedLowest: p.ListedLow, ListedHighest: p.ListedHigh,
			BlockLowest: p.BlockLow, BlockHighest: p.BlockHigh}})
	}
	return all
}

// marketIndex finds what the role trades. It reads each market only when that is first needed.
type marketIndex struct {
	v      *core.Visit
	all    []marketListing
	unread []func(*core.Visit) []marketListing
}

func newMarketIndex(v *core.Visit) *marketIndex {
	return &marketIndex{v: v, unread: []func(*core.Visit) []marketListing{allowanceListings, batchListings}}
}

// find returns the zero value if nothing matches.
func (x *marketIndex) find(matches func(marketListing) bool) marketListing {
	for len(x.unread) > 0 && !slices.ContainsFunc(x.all, matches) {
		x.all, x.unread = append(x.all, x.unread[0](x.v)...), x.unread[1:]
	}
	return core.Find(x.all, matches)
}

func (x *marketIndex) get(instrument string) marketListing {
	return x.find(func(l marketListing) bool { return l.Instrument == instrument })
}

// cell names an instrument after a word such as its side. The project of a batch is on the screen, but not in a download.
func (x *marketIndex) cell(word, instrument string) page.Cell {
	c := page.Cell{Text: word + " " + instrument, Keywords: x.get(instrument).project}
	if c.Keywords != "" {
		c.Links = []page.Link{{Text: c.Keywords}}
	}
	return c
}

// chosenListing returns the instrument that the address names. The default is the newest vintage, or a batch that has a
// price, preferably an own one. It has no name if its market is empty.
func chosenListing(v *core.Visit) (chosen marketListing, all []marketListing) {
	index := newMarketIndex(v)
	switch named := v.In.Values.Get("instrument"); {
	case named != "":
		chosen = index.get(named)
		if chosen.Instrument == "" {
			v.NotFound()
		}
	case !tradesAllowances(v) || tradesCCER(v) && v.In.Values.Get("market") == "ccer":
		chosen = index.find(func(l marketListing) bool { return l.ccer && l.PreviousClose > 0 })
		chosen.ccer = true
		if chosen.Instrument != "" && v.Is(domain.Holders...) {
			for _, held := range domain.Credits(v) {
				if l := index.get(held.Batch); l.PreviousClose > 0 {
					chosen = l
				}
			}
		}
	default:
		index.all = allowanceListings(v)
		if len(index.all) > 0 {
			chosen = index.all[len(index.all)-1]
		}
	}
	return chosen, index.all
}

// listingChooser has a tab for each vintage, and a list of the batches, of which there can be hundreds.
func listingChooser(v *core.Visit, chosen marketListing, all []marketListing) (blocks []page.Block) {
	tabs := &page.Tabs{Label: v.T("品种", "Vintage")}
	batches := page.Field{Name: "instrument", Label: v.T("项目与批次", "Project and batch"), Control: page.Select, Value: chosen.Instrument}
	for _, l := range all {
		if current := l.Instrument == chosen.Instrument; !l.ccer {
			tabs.Links = append(tabs.Links, page.Link{Text: l.Instrument, Href: v.Link("market", "instrument", l.Instrument),
				Current: current})
		} else if current || l.PreviousClose > 0 {
			batches.Options = append(batches.Options, page.Option{Value: l.Instrument, Label: l.name(v)})
		}
	}
	if tradesCCER(v) {
		tabs.Links = append(tabs.Links, page.Link{Text: "CCER", Href: v.Link("market", "market", "ccer"), Current: chosen.ccer})
	}
	if tradesAllowances(v) {
		blocks = append(blocks, tabs)
	}
	if len(batches.Options) > 0 {
		blocks = append(blocks, &page.Form{Search: true, Action: v.Link("market"), Fields: []page.Field{batches},
			Buttons: []page.Button{{Label: v.T("查看", "Show"), Secondary: true}}})
	}
	return blocks
}

// saleable returns the own holding. Free CCER count as in the trading holding, because they are sold without a move.
func saleable(v *core.Visit, l marketListing) tx.Holding {
	if !l.ccer {
		return domain.Holding(domain.Holdings(v, v.Self.Id), l.Instrument)
	}
	held := domain.Holding(core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: v.Self.Id},
		func(out *api.ListReductionHoldingsResponse) (all []tx.Holding) {
			for _, h := range out.GetHoldings() {
				split := domain.Holding(out.Encumbered, h.Batch)
				if split.Party == "" {
					split = tx.Holding{Instrument: h.Batch, RegistryAvailable: h.Tonnes}
				}
				all = append(all, split)
			}
			return all
		}), l.Instrument)
	held.TradingAvailable, held.RegistryAvailable = held.RegistryAvailable, 0
	return held
}
