package trading

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func acceptanceLink(v *core.Visit, o *tx.BulkOffer) string {
	return v.Action("AcceptBlock",
		"Day", v.Head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
}

// addBulkOffers lists the offers that are addressed to the party.
func addBulkOffers(v *core.Visit, a *core.Agenda) {
	if v.Head.ProtocolVersion < 2 || v.Head.OpenDay == 0 {
		return
	}
	for _, o := range domain.BulkOffers(v, "") {
		if o.Addressed {
			side := map[tx.Side]string{tx.Sell: v.T("卖出", "sell you"), tx.Buy: v.T("买入", "buy")}[o.Side]
			a.Todo = append(a.Todo, v.Task(v.T("%v发来的大宗协议报价", "Block offer from %v", v.Name(o.Party)), acceptanceLink(v, &o),
				v.T("对方拟%v%v%v，每吨%v。最迟在收市时失效。",
					"It offers to %v %v of %v at %v a tonne. It lapses at the close at the latest.",
					side, o.Tonnes, o.Instrument, o.Price), v.Head.OpenDay))
		}
	}
}

// bulkListings returns the instruments whose bulk offers the ledger matches.
func bulkListings(v *core.Visit, parameters map[string]string) []marketListing {
	return slices.DeleteFunc(slices.Concat(allowanceListings(v), batchListings(v)), func(l marketListing) bool {
		return !l.matched(parameters, tx.BlockTrade) || l.ccer && l.PreviousClose == 0
	})
}

func bulkState(v *core.Visit, parameters map[string]string, l marketListing) marketState {
	return readMarketState(v, parameters, l, new(domain.Board(v, l.Instrument)), tx.BlockTrade)
}

// bulkParty names who made an offer, if the ledger discloses it.
func bulkParty(v *core.Visit, o *tx.BulkOffer) string {
	return cmp.Or(v.Name(o.Party), v.T("成交前不披露", "Not disclosed before the trade"))
}

func bulkAudience(v *core.Visit, answers int64, to string) string {
	switch {
	case answers != 0:
		return v.T("对第%v号的还价", "Counter-offer to no. %v", answers)
	case to != "":
		return v.T("仅向%v", "Only to %v", v.Name(to))
	}
	return v.T("向全市场", "To the whole market")
}

func showBulkOffers(v *core.Visit) *page.Page {
	p, parameters := marketPage(v, "market/offers", v.T("大宗协议交易", "Block trades")), domain.Parameters(v)
	main, listings := marketListing{ccer: !tradesAllowances(v)}, bulkListings(v, parameters)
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
	index, own := &marketIndex{all: listings}, domain.OpenOrders(v)
	p.Add(page.Paragraph(v.T("报价只能整笔接受，最迟在收市时失效。",
		"An offer is accepted whole or not at all, and lapses by the close.")),
		page.Buttons{{Text: v.T("发出报价", "Make an offer"), Href: v.Action("OfferBlock"), Primary: true}},
		&page.Live{ID: "offers", Blocks: []page.Block{offersTable(v, parameters, index, own)}},
		&page.Live{ID: "own", Blocks: []page.Block{ownOffersTable(v, index, own)}},
		&page.Live{ID: "fills", Blocks: []page.Block{tradesTable(v, text("我的今日成交", "Your trades today"), domain.OwnTrades(v, v.Head.Day))}})
	return p
}

func offerCell(v *core.Visit, index *marketIndex, side, instrument string, number int64, audience string) page.Cell {
	c := index.cell(side, instrument)
	c.Note = v.T("第%v号 · %v", "No. %v · %v", number, audience)
	return c
}

func offersTable(v *core.Visit, parameters map[string]string, index *marketIndex, own []tx.OrderRecord) *page.Table {
	t := v.Table(text("其他单位的报价", "Block offers of others"),
		text("报价|价格（元）|数量（吨）|金额（元）|报价方|办理", "Offer|Price (yuan)|Tonnes|Amount (yuan)|From|Action"))
	states := map[string]marketState{}
	for _, o := range domain.BulkOffers(v, "") {
		l, to := index.get(o.Instrument), ""
		if l.Instrument == "" {
			continue
		}
		if _, known := states[o.Instrument]; !known {
			states[o.Instrument] = bulkState(v, parameters, l)
		}
		accept := page.Link{Text: v.T("接受并%v", "Accept and %v", v.Term(o.Side.Opposite())), Href: acceptanceLink(v, &o)}
		if o.Answers != 0 && !slices.ContainsFunc(own, func(r tx.OrderRecord) bool { return r.Number == o.Answers }) {
			accept = page.Link{Text: v.T("本方原报价已结束", "Your first offer has ended")}
		}
		actions := page.Cell{Links: []page.Link{accept, {Text: v.T("还价", "Counter"), Href: v.Action("OfferBlock", "Day", v.Head.Day,
			"Answers", o.Order, "Instrument", o.Instrument, "Side", int(o.Side.Opposite()), "Price", o.Price, "Tonnes", int64(o.Tonnes))}}}
		if state := states[o.Instrument]; !state.open {
			actions = page.Cell{Text: state.name, Note: state.note}
		}
		if o.Addressed {
			to = v.Self.Id
		}
		t.Row(offerCell(v, index, restingSide(v, o.Side), o.Instrument, o.Order, bulkAudience(v, o.Answers, to)), o.Price, o.Tonnes,
			o.Price*tx.Fen(o.Tonnes), bulkParty(v, &o), actions)
	}
	return t
}

func ownOffersTable(v *core.Visit, index *marketIndex, own []tx.OrderRecord) *page.Table {
	t := v.Table(text("我的报价", "Your offers"), text("报价|价格（元）|数量（吨）|金额（元）|办理", "Offer|Price (yuan)|Tonnes|Amount (yuan)|Action"))
	for _, o := range own {
		if o.Kind == tx.BlockTrade && o.Direct {
			name := offerCell(v, index, v.Label(o.Side), o.Instrument, o.Number, bulkAudience(v, o.Answers, o.To))
			t.Row(withLapse(v, name, &o), o.LimitPrice, o.Quantity, o.LimitPrice*tx.Fen(o.Quantity), orderWithdrawal(v, &o))
		}
	}
	return t
}
