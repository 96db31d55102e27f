package trading

import (
	"math"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// listing is a vintage of allowances or a batch of CCER, with today's price limits.
type listing struct {
	tx.Listing
	ccer    bool
	project string
}

func (l listing) name(v *core.Visit) string {
	if l.project == "" {
		return l.Instrument
	}
	return v.T("%v（%v）", "%v (%v)", l.project, l.Instrument)
}

// parameter chooses between the names that a parameter has in the two markets.
func (l listing) parameter(allowance, ccer string) string {
	if l.ccer {
		return ccer
	}
	return allowance
}

func (l listing) venue() domain.Venue {
	if l.ccer {
		return domain.CCERVenue
	}
	return domain.AllowanceVenue
}

// sideNames are the names of the sides in addresses and parameters.
var sideNames = map[tx.Side]string{tx.Buy: "buy", tx.Sell: "sell"}

// tradeMethods are the names of the trade methods in parameters.
var tradeMethods = map[tx.TradeKind]string{tx.Listed: "listed", tx.BlockTrade: "block", tx.Bidding: "bidding"}

// matched reports whether the ledger itself matches orders.
func (l listing) matched(parameters map[string]string, kind tx.TradeKind) bool {
	return parameters["engine.day"] == "ledger" && parameters["engine."+l.parameter(tradeMethods[kind], "ccer")] == "ledger"
}

func (l listing) least(parameters map[string]string, kind tx.TradeKind) tx.Tonnes {
	return domain.ParameterNumber[tx.Tonnes](parameters[l.parameter("order.", "ccer.")+tradeMethods[kind]+".least"])
}

func (l listing) feeRate(parameters map[string]string, side tx.Side) rule.Share {
	return domain.ParameterShare(parameters[l.parameter("fee.allowance.", "fee.ccer.")+sideNames[side]])
}

// priceProblem explains why a price is outside today's limits, or returns "".
func (l listing) priceProblem(v *core.Visit, kind tx.TradeKind, price tx.Fen) string {
	low, high := l.ListedLowest, l.ListedHighest
	if kind == tx.BlockTrade {
		low, high = l.BlockLowest, l.BlockHighest
	}
	if price < max(1, low) || high != 0 && price > high {
		return v.T("今日限价须在%v至%v之间。", "Today the limit must be from %v to %v.", low, high)
	}
	return ""
}

func (l listing) largest(parameters map[string]string) tx.Tonnes {
	if l.ccer {
		return math.MaxInt64
	}
	return domain.ParameterNumber[tx.Tonnes](parameters["order.listed.below"]) - 1
}

// sizeProblem explains why a trade method does not accept a quantity, or returns "".
func (l listing) sizeProblem(v *core.Visit, parameters map[string]string, kind tx.TradeKind, tonnes tx.Tonnes) string {
	switch {
	case tonnes <= 0:
		return v.T("数量至少为1吨。", "Enter at least 1 tonne.")
	case kind == tx.Listed && tonnes > l.largest(parameters):
		return v.T("挂牌协议交易单笔至多%v。", "A listed order may have at most %v.", l.largest(parameters))
	case kind == tx.BlockTrade && tonnes < l.least(parameters, kind):
		return v.T("大宗协议交易单笔至少%v。数量较少的，请使用挂牌协议交易。",
			"A block offer needs at least %v. Use listed trading for less.", l.least(parameters, kind))
	}
	return ""
}

func tradesAllowances(v *core.Visit) bool { return !v.Is(tx.CCERParticipant, tx.CCERExchange) }

func tradesCCER(v *core.Visit) bool { return v.Head.ProtocolVersion >= 3 && !v.Is(tx.Exchange) }

func allowanceListings(v *core.Visit) (all []listing) {
	if !tradesAllowances(v) {
		return nil
	}
	for _, l := range domain.Instruments(v) {
		if l.From <= v.Head.Day {
			all = append(all, listing{Listing: l})
		}
	}
	return all
}

// batchListings returns the batches of CCER that the role trades, including those without a price today.
func batchListings(v *core.Visit) (all []listing) {
	if !tradesCCER(v) {
		return nil
	}
	for _, p := range domain.CCERBatches(v, 0) {
		all = append(all, listing{ccer: true, project: p.ProjectName, Instrument: p.Batch,
			PreviousClose: p.BasePrice, ListedLowest: p.ListedLow, ListedHighest: p.ListedHigh,
			BlockLowest: p.BlockLow, BlockHighest: p.BlockHigh})
	}
	return all
}

// listingIndex finds what the role trades. It reads each market only when that is first needed.
type listingIndex struct {
	v      *core.Visit
	all    []listing
	unread []func(*core.Visit) []listing
}

func newIndex(v *core.Visit) *listingIndex {
	return &listingIndex{v: v, unread: []func(*core.Visit) []listing{allowanceListings, batchListings}}
}

// find returns the first listing that matches, or the zero value.
func (x *listingIndex) find(matches func(listing) bool) listing {
	for len(x.unread) > 0 && !slices.ContainsFunc(x.all, matches) {
		x.all, x.unread = append(x.all, x.unread[0](x.v)...), x.unread[1:]
	}
	return core.Find(x.all, matches)
}

func (x *listingIndex) get(instrument string) listing {
	return x.find(func(l listing) bool { return l.Instrument == instrument })
}

// cell names an instrument after a word such as its side. A batch's project is shown, but left out of downloads.
func (x *listingIndex) cell(word, instrument string) page.Cell {
	c := page.Cell{Text: word + " " + instrument, Keywords: x.get(instrument).project}
	if c.Keywords != "" {
		c.Links = []page.Link{{Text: c.Keywords}}
	}
	return c
}

// chosenListing returns the instrument that the address names. The default is the newest vintage, or a batch that has a
// price, preferably a held one. It has no name if its market is empty.
func chosenListing(v *core.Visit) (chosen listing, all []listing) {
	index := newIndex(v)
	switch named := v.In.Values.Get("instrument"); {
	case named != "":
		chosen = index.get(named)
		if chosen.Instrument == "" {
			v.NotFound()
		}
	case !tradesAllowances(v) || tradesCCER(v) && v.In.Values.Get("market") == "ccer":
		chosen = index.find(func(l listing) bool { return l.ccer && l.PreviousClose > 0 })
		chosen.ccer = true
		if chosen.Instrument != "" && v.Is(domain.Holders...) {
			for _, held := range domain.OwnCCER(v) {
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

// listingChooser returns a tab for each vintage, and a list of the batches, of which there can be hundreds.
func listingChooser(v *core.Visit, chosen listing, all []listing) (blocks []page.Block) {
	tabs := &page.Tabs{Label: v.T("品种", "Vintage")}
	batches := page.Field{Name: "instrument", Label: v.T("项目与批次", "Project and batch"),
		Control: page.Select, Value: chosen.Instrument}
	for _, l := range all {
		if current := l.Instrument == chosen.Instrument; !l.ccer {
			tabs.Links = append(tabs.Links, page.Link{Text: l.Instrument, Href: v.Link("market", "instrument", l.Instrument),
				Current: current})
		} else if current || l.PreviousClose > 0 {
			batches.Options = append(batches.Options, page.Option{Value: l.Instrument, Label: l.name(v)})
		}
	}
	if chosen.ccer { // the list of batches takes the room of the vintages
		tabs.Links = []page.Link{{Text: v.T("配额", "Allowances"), Href: v.Link("market")}}
	}
	if tradesCCER(v) {
		tabs.Links = append(tabs.Links, page.Link{Text: "CCER", Href: v.Link("market", "market", "ccer"), Current: chosen.ccer})
	}
	if tradesAllowances(v) {
		blocks = append(blocks, tabs)
	}
	if len(batches.Options) > 0 {
		blocks = append(blocks, &page.Form{Search: true, Action: v.Link("market"), Fields: []page.Field{batches},
			Buttons: showButton(v)})
	}
	return blocks
}

func spendable(v *core.Visit) tx.Fen { return domain.Spendable(domain.OwnMoney(v)) }

// saleable returns the party's holding. Free CCER count as in the trading holding, because they sell without a move.
func saleable(v *core.Visit, l listing) tx.Holding {
	if !l.ccer {
		return domain.HoldingOf(domain.Holdings(v, v.Self.Id), l.Instrument)
	}
	held := domain.HoldingOf(core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: v.Self.Id},
		func(out *api.ListReductionHoldingsResponse) (all []tx.Holding) {
			for _, h := range out.GetHoldings() {
				split := domain.HoldingOf(out.Encumbered, h.Batch)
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

// turnDays maps each side of a CCER batch that a recent opposite trade bars to the first day on which it is free.
type turnDays map[tx.Side]tx.Day

// readTurns finds the barred sides from the party's recent trades. The ledger refuses any that these do not reveal.
func readTurns(v *core.Visit, parameters map[string]string, l listing) turnDays {
	if !l.ccer || !v.Is(domain.Holders...) {
		return nil
	}
	defer v.Tolerate()()
	const mostDaysRead = 20
	c, period := calendarOn(v, v.Head.Day), domain.ParameterNumber[int](parameters["ccer.turn.days"])
	trading := func(day tx.Day) bool { return !rule.Weekend(day) && c.working(day) }
	turns := turnDays{}
	for day, read := v.Head.Day, 0; read < min(period, mostDaysRead) && v.Err == nil; day = (day.Start() - 1).Day() {
		if !trading(day) {
			continue
		}
		read++
		for _, trade := range domain.OwnTrades(v, day) {
			barred := tx.Buy
			if trade.Buy.Party == v.Self.Id {
				barred = tx.Sell
			}
			if trade.Instrument != l.Instrument || turns[barred] != 0 {
				continue
			}
			from := day
			for left := period; left > 0; {
				from = from.Next()
				if trading(from) {
					left--
				}
			}
			turns[barred] = from
		}
	}
	return turns
}

// problem explains why a side is barred today, or returns "".
func (t turnDays) problem(v *core.Visit, side tx.Side) string {
	switch {
	case t[side] == 0:
		return ""
	case side == tx.Sell:
		return v.T("近日买入过该产品，自%v起方可卖出。", "You bought this product recently, and can sell it from %v.", t[side])
	}
	return v.T("近日卖出过该产品，自%v起方可买入。", "You sold this product recently, and can buy it from %v.", t[side])
}

// toSell returns the part of a holding that can be sold today.
func (t turnDays) toSell(held tx.Holding) tx.Tonnes {
	if t[tx.Sell] != 0 {
		return 0
	}
	return domain.Available(&held)
}

// unsaleable names the parts of a holding that are not free. It is empty if there are none.
func unsaleable(v *core.Visit, held tx.Holding) string {
	var parts []string
	add := func(tonnes tx.Tonnes, zh, en string) {
		if tonnes > 0 {
			parts = append(parts, v.T(zh, en, tonnes))
		}
	}
	add(held.Frozen, "冻结%v", "%v frozen")
	add(held.Pledged, "质押%v", "%v pledged")
	add(held.Locked, "交易锁定%v", "%v in orders or unsettled sales")
	add(held.Pending, "待审核%v", "%v in applications")
	if parts == nil {
		return ""
	}
	return v.T("不含%v。", "Excludes %v.", strings.Join(parts, v.T("、", ", ")))
}

func saleLimit(v *core.Visit, held tx.Holding) string {
	return strings.TrimSpace(v.T("最多可卖出%v。%v", "You have %v to sell. %v", domain.Available(&held), unsaleable(v, held)))
}

// isCCER reports whether an instrument is not among the vintages of allowances.
func isCCER(l *core.Lookup, instrument string) bool {
	vintages := core.Remembered(l, "", func() ([]tx.Listing, error) { return domain.Instruments(l.Visit), nil })
	return !slices.ContainsFunc(vintages, func(i tx.Listing) bool { return i.Instrument == instrument })
}
