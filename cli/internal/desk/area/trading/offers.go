package trading

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// acceptanceFields returns the names and values of the fields that accept an offer.
func acceptanceFields(v *core.Visit, o *tx.BulkOffer) []any {
	return []any{"Day", v.Head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes)}
}

// addOfferTasks lists the offers that are addressed to the party.
func addOfferTasks(v *core.Visit, a *core.Agenda) {
	if v.Head.ProtocolVersion < 2 || v.Head.OpenDay == 0 {
		return
	}
	for _, o := range domain.BlockOffers(v, "") {
		if o.Addressed {
			side := map[tx.Side]string{tx.Sell: v.T("卖出", "sell you"), tx.Buy: v.T("买入", "buy")}[o.Side]
			a.Todo = append(a.Todo, v.Task(v.T("%v发来的大宗协议报价", "Block offer from %v", v.Name(o.Party)),
				v.Action("AcceptBlock", acceptanceFields(v, &o)...),
				v.T("对方拟%v%v%v，每吨%v。最迟在收市时失效。",
					"It offers to %v %v of %v at %v a tonne. It lapses at the close at the latest.",
					side, o.Tonnes, o.Instrument, o.Price), v.Head.OpenDay))
		}
	}
}

// blockListings returns the instruments whose block offers the ledger matches.
func blockListings(v *core.Visit, parameters map[string]string) []listing {
	return slices.DeleteFunc(slices.Concat(allowanceListings(v), batchListings(v)), func(l listing) bool {
		return !l.matched(parameters, tx.BlockTrade) || l.ccer && l.PreviousClose == 0
	})
}

func blockState(v *core.Visit, parameters map[string]string, l listing) marketState {
	return marketStateOf(v, parameters, l, new(domain.Board(v, l.Instrument)), tx.BlockTrade)
}

// offerMaker names who made an offer, if the ledger discloses it.
func offerMaker(v *core.Visit, o *tx.BulkOffer) string {
	return cmp.Or(v.Name(o.Party), v.T("成交前不披露", "Not disclosed before the trade"))
}

func offerAudience(v *core.Visit, answers int64, to string) string {
	switch {
	case answers != 0:
		return v.T("对第%v号的还价", "Counter-offer to no. %v", answers)
	case to != "":
		return v.T("仅向%v", "Only to %v", v.Name(to))
	}
	return v.T("向全市场", "To the whole market")
}

func showOffers(v *core.Visit) *page.Page {
	p, parameters := marketPage(v, "market/offers", v.T("大宗协议交易", "Block trades")), domain.Parameters(v)
	main, listings := listing{ccer: !tradesAllowances(v)}, blockListings(v, parameters)
	if !main.matched(parameters, tx.BlockTrade) {
		note := outsideNote(v, main.ccer, tx.BlockTrade)
		p.Add(note)
		if len(listings) == 0 {
			return p
		}
		note.Lines = []string{v.T("CCER的大宗协议可在本页办理。", "Block offers of CCER are made on this page.")}
	}
	if v.Is(exchanges...) {
		p.Add(supervisedOrdersTable(v, text("未成交的报价", "Open offers"), "", tx.BlockTrade)...)
		return p
	}
	index, own := &listingIndex{all: listings}, domain.OpenOrders(v)
	p.Add(page.Paragraph(v.T("报价只能整笔接受，最迟在收市时失效。",
		"An offer is accepted whole or not at all, and lapses by the close.")),
		page.Buttons{{Text: v.T("发出报价", "Make an offer"), Href: v.Action("OfferBlock"), Primary: true}},
		live("offers", offersTable(v, parameters, index, own)),
		live("own", ownOffersTable(v, index, own)),
		todaysTrades(v))
	return p
}

func offerCell(v *core.Visit, index *listingIndex, side, instrument string, number int64, audience string) page.Cell {
	c := index.cell(side, instrument)
	c.Note = v.T("第%v号 · %v", "No. %v · %v", number, audience)
	return c
}

func offersTable(v *core.Visit, parameters map[string]string, index *listingIndex, own []tx.OrderRecord) *page.Table {
	t := v.Table(text("其他单位的报价", "Block offers of others"),
		text("报价|价格（元）|数量（吨）|金额（元）|报价方|办理", "Offer|Price (yuan)|Tonnes|Amount (yuan)|From|Action"))
	t.Empty = v.T("暂无可接受的报价。可点击“发出报价”寻找对手方。",
		"There is no offer to accept. Make one to find a counterparty.")
	states := map[string]marketState{}
	for _, o := range domain.BlockOffers(v, "") {
		l, to := index.get(o.Instrument), ""
		if l.Instrument == "" {
			continue
		}
		if _, known := states[o.Instrument]; !known {
			states[o.Instrument] = blockState(v, parameters, l)
		}
		accept := page.Link{Text: v.T("接受并%v", "Accept and %v", v.Term(o.Side.Opposite())),
			Href: v.Action("AcceptBlock", acceptanceFields(v, &o)...)}
		if o.Answers != 0 && !slices.ContainsFunc(own, func(r tx.OrderRecord) bool { return r.Number == o.Answers }) {
			accept = page.Link{Text: v.T("本方原报价已结束", "Your first offer has ended")}
		}
		counter := v.Action("OfferBlock", "Day", v.Head.Day, "Answers", o.Order, "Instrument", o.Instrument,
			"Side", int(o.Side.Opposite()), "Price", o.Price, "Tonnes", int64(o.Tonnes))
		actions := page.Cell{Links: []page.Link{accept, {Text: v.T("还价", "Counter"), Href: counter}}}
		if state := states[o.Instrument]; !state.open {
			actions = page.Cell{Text: state.name, Note: state.note}
		}
		if o.Addressed {
			to = v.Self.Id
		}
		t.Row(offerCell(v, index, restingSide(v, o.Side), o.Instrument, o.Order, offerAudience(v, o.Answers, to)),
			o.Price, o.Tonnes, o.Price*tx.Fen(o.Tonnes), offerMaker(v, &o), actions)
	}
	return t
}

func ownOffersTable(v *core.Visit, index *listingIndex, own []tx.OrderRecord) *page.Table {
	t := v.Table(text("我的报价", "Your offers"),
		text("报价|价格（元）|数量（吨）|金额（元）|办理", "Offer|Price (yuan)|Tonnes|Amount (yuan)|Action"))
	t.Empty = v.T("没有未成交的报价。买卖请点击“发出报价”。", "You have no open offer. Make one to buy or sell.")
	for _, o := range own {
		if o.Kind == tx.BlockTrade && o.Direct {
			name := offerCell(v, index, v.Label(o.Side), o.Instrument, o.Number, offerAudience(v, o.Answers, o.To))
			t.Row(withRemarks(v, name, &o), o.LimitPrice, o.Quantity, o.LimitPrice*tx.Fen(o.Quantity), orderWithdrawal(v, &o))
		}
	}
	return t
}

func blockInstrumentOptions(v *core.Visit) (options []page.Option) {
	for _, l := range blockListings(v, domain.Parameters(v)) {
		options = append(options, page.Option{Value: l.Instrument, Label: l.name(v)})
	}
	return options
}

// namedOffer returns the open offer whose number is in a field, or the zero value. Numbers start again every day.
func namedOffer(v *core.Visit, field string) (offer tx.BulkOffer) {
	number, day := core.TypedSoFar[int64](v, field), core.TypedSoFar[tx.Day](v, "Day")
	if number != 0 && (day == 0 || day == v.Head.Day) {
		v.Attempt(func() {
			offer = core.Find(domain.BlockOffers(v, ""), func(o tx.BulkOffer) bool { return o.Order == number })
		})
	}
	return offer
}

var offerGone = text("该报价已成交、撤回或失效，请从现有报价中重新选择。",
	"This offer was accepted or withdrawn, or has lapsed. Choose an open one.")

func offerFacts(v *core.Visit, o *tx.BulkOffer, l listing) page.Facts {
	return page.Facts{
		{Label: v.T("对方报价", "Their offer"), Value: describeOrder(v, o.Order, o.Side, l.name(v), o.Tonnes, o.Price)},
		{Label: v.T("报价方", "From"), Value: offerMaker(v, o)},
		{Label: v.T("本方买卖方向", "Your side"), Value: v.Label(o.Side.Opposite())},
	}
}

func backToOffers(v *core.Visit) page.Link {
	return page.Link{Text: v.T("返回报价列表", "Back to the offers"), Href: v.Link("market/offers")}
}

func arrangeOffer(v *core.Visit, f *core.Form) {
	f.Omit("Answers", "LapsesAt")
	f.Inputs.Back, f.Inputs.Fields = backToOffers(v), append(f.Inputs.Fields, lapseFields[tx.OfferBlock](v)...)
	fixAtEnd(f, "Day", v.Head.Day)
	if v.In.Values.Get("Answers") != "" {
		o := namedOffer(v, "Answers")
		f.Page.Title = v.T("还价", "Make a counter-offer")
		if o.Order == 0 {
			f.Page.Add(&page.Message{Tone: page.Waiting, Title: v.Show(offerGone), Links: []page.Link{backToOffers(v)}})
			f.Inputs = nil
			return
		}
		if o.Answers != 0 {
			f.Page.Lead = v.T("再次还价将撤回本方的第%v号报价。", "This withdraws your offer no. %v.", o.Answers)
		}
		f.Inputs.Above = append(f.Inputs.Above, offerFacts(v, &o, newIndex(v).get(o.Instrument)))
		fixAtEnd(f, "Answers", o.Order, "Instrument", o.Instrument, "Side", int(o.Side.Opposite()), "To", "")
	}
	v.Attempt(func() {
		f.Page.Scripts = []string{"market.js"}
		if len(blockListings(v, domain.Parameters(v))) == 0 {
			f.Page.Add(outsideNote(v, !tradesAllowances(v), tx.BlockTrade))
			f.Inputs = nil
		} else {
			f.Inputs.Below = []page.Block{offerTotal(v)}
		}
	})
}

// offerTotal shows the limits of the chosen instrument, and the total of the entered offer.
func offerTotal(v *core.Visit) *page.OrderTotal {
	total := &page.OrderTotal{Source: v.Link("market/offers/total"), Prompt: v.Show(totalPrompt)}
	l := newIndex(v).get(v.In.Values.Get("Instrument"))
	if l.Instrument == "" {
		return total
	}
	parameters, side := domain.Parameters(v), core.TypedSoFar[tx.Side](v, "Side")
	addLine(total, v.T("今日价格范围", "Today's range"), v.T("%v至%v", "%v to %v", l.BlockLowest, l.BlockHighest))
	addLine(total, v.T("最小数量", "Smallest offer"), v.Show(l.least(parameters, tx.BlockTrade)))
	addMeansToTrade(v, total, l, side)
	if state := blockState(v, parameters, l); !state.open {
		total.Warn(state.refusal(v))
	}
	terms := tx.Pick{Price: core.TypedSoFar[tx.Fen](v, "Price"), Tonnes: core.TypedSoFar[tx.Tonnes](v, "Tonnes")}
	if side != tx.SideUnspecified && terms.Price > 0 && terms.Tonnes > 0 {
		total.Prompt = ""
		addOrderSum(v, total, side, l.feeRate(parameters, side), terms)
		total.Warn(l.sizeProblem(v, parameters, tx.BlockTrade, terms.Tonnes))
		total.Warn(l.priceProblem(v, tx.BlockTrade, terms.Price))
	}
	return total
}

func addMeansToTrade(v *core.Visit, total *page.OrderTotal, l listing, side tx.Side) {
	turns := readTurns(v, domain.Parameters(v), l)
	total.Warn(turns.problem(v, side))
	if side == tx.Sell {
		addLine(total, v.T("可卖出", "Tonnes to sell"), v.Show(turns.toSell(saleable(v, l))))
	} else {
		addLine(total, v.T("可用资金", "Money to spend"), v.Show(spendable(v)))
	}
}

func showOfferTotal(v *core.Visit) *page.Page { return totalPage(v, offerTotal(v)) }

func readOffer(f *core.Form) []any {
	v, o := f.Visit, f.Message().(*tx.OfferBlock)
	o.LapsesAt = cmp.Or(readLapse(v), o.LapsesAt)
	l := newIndex(v).get(o.Instrument)
	return append(moveForSale(v, l, o.Side, o.Tonnes, namedOffer(v, "Answers").Answers), o)
}

// moveForSale returns the move to the trading holding that a sale needs, if any. replaced is the number of the
// party's offer that the sale withdraws.
func moveForSale(v *core.Visit, l listing, side tx.Side, tonnes tx.Tonnes, replaced int64) []any {
	if side != tx.Sell {
		return nil
	}
	defer v.Tolerate()() // a key that cannot read can still sign
	held := saleable(v, l)
	freed := core.Find(domain.OpenOrders(v), func(o tx.OrderRecord) bool { return o.Number == replaced }).Quantity
	if short := min(tonnes-freed-held.TradingAvailable, held.RegistryAvailable); short > 0 {
		return []any{&tx.MoveHolding{Instrument: l.Instrument, Tonnes: short, To: tx.TradingAvailable}}
	}
	return nil
}

// arrangeAcceptance shows the offer that the address names, or else a list of the offers.
func arrangeAcceptance(v *core.Visit, f *core.Form) {
	index, o := newIndex(v), namedOffer(v, "Order")
	f.Inputs.Back = backToOffers(v)
	if l := index.get(o.Instrument); l.Instrument != "" {
		side, total := o.Side.Opposite(), &page.OrderTotal{}
		addMeansToTrade(v, total, l, side)
		addOrderSum(v, total, side, l.feeRate(domain.Parameters(v), side), tx.Pick{Price: o.Price, Tonnes: o.Tonnes})
		f.Inputs.Above = append(f.Inputs.Above, offerFacts(v, &o, l), total)
		fixAtEnd(f, acceptanceFields(v, &o)...)
		return
	}
	var options []page.Option
	if !v.Attempt(func() {
		for _, o := range domain.BlockOffers(v, "") {
			if l := index.get(o.Instrument); l.Instrument != "" {
				options = append(options, page.Option{Value: fmt.Sprint(o.Order),
					Label: describeOrder(v, o.Order, o.Side, l.name(v), o.Tonnes, o.Price)})
			}
		}
	}) {
		return
	}
	if v.In.Values.Get("Order") != "" && !v.In.Failed() {
		f.Inputs.Above = append(f.Inputs.Above, &page.Message{Tone: page.Waiting, Title: v.Show(offerGone)})
		v.In.Values.Del("Order") // today it may be another offer's number
	}
	f.Omit("Order")
	f.Inputs.Fields = append(f.Inputs.Fields, orderChoice(v, "Order", core.FieldLabel[tx.AcceptBlock](v, "Order"), options))
	fixAtEnd(f, "Day", v.Head.Day, "Instrument", "", "Price", "", "Tonnes", "")
}

func readAcceptance(f *core.Form) []any {
	v, o := f.Visit, namedOffer(f.Visit, "Order")
	if v.In.Values.Get("Price") == "" { // the offer was chosen from the list
		form.Get[int64](v.In, "Order")
		if o.Order == 0 {
			failField(v, "Order", v.Show(offerGone))
			return nil
		}
		enterValues(v, "Day", v.Head.Day, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
	}
	l := newIndex(v).get(o.Instrument)
	return append(moveForSale(v, l, o.Side.Opposite(), o.Tonnes, o.Answers), f.Message())
}
