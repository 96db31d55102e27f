package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// bulkOffers lists the offers that the party may accept: the public ones, and those addressed to it.
func (v *visit) bulkOffers(instrument string) (offers []tx.BulkOffer) {
	seen := map[int64]bool{}
	for _, own := range []bool{true, false} {
		for _, o := range list(v, func(cursor string) ([]tx.BulkOffer, api.Page, error) {
			query := v.marketData().ListOffers
			if own {
				query = v.marketData().ListOwnOffers
			}
			out, err := query(v.ctx, &marketdata.ListOffersRequest{Instrument: instrument, Cursor: cursor})
			return out.GetOffers(), out.GetPage(), err
		}) {
			if !seen[o.Order] && o.Party != v.self.Id {
				offers = append(offers, o)
			}
			seen[o.Order] = true
		}
	}
	return offers
}

func (v *visit) acceptance(o *tx.BulkOffer) string {
	return v.action("AcceptBlock",
		"Day", v.head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
}

// addBulkOffers lists the offers that are addressed to the party.
func (v *visit) addBulkOffers(a *agenda) {
	if v.head.ProtocolVersion < 2 || v.head.OpenDay == 0 {
		return
	}
	for _, o := range v.bulkOffers("") {
		if o.Addressed {
			side := map[tx.Side]string{tx.Sell: v.T("卖出", "sell you"), tx.Buy: v.T("买入", "buy")}[o.Side]
			a.todo = append(a.todo, v.task(v.T("%v发来的大宗协议报价", "Block offer from %v", v.name(o.Party)), v.acceptance(&o),
				v.T("对方拟%v%v%v，每吨%v。最迟在收市时失效。",
					"It offers to %v %v of %v at %v a tonne. It lapses at the close at the latest.",
					side, o.Tonnes, o.Instrument, o.Price), v.head.OpenDay))
		}
	}
}

// bulkListings returns the instruments whose bulk offers the ledger matches.
func (v *visit) bulkListings(parameters map[string]string) []marketListing {
	return slices.DeleteFunc(slices.Concat(v.allowanceListings(), v.batchListings()), func(l marketListing) bool {
		return !l.matched(parameters, tx.BlockTrade) || l.ccer && l.PreviousClose == 0
	})
}

func (v *visit) bulkState(parameters map[string]string, l marketListing) marketState {
	return v.marketState(parameters, l, new(v.board(l.Instrument)), tx.BlockTrade)
}

// bulkParty names who made an offer, if the ledger discloses it.
func (v *visit) bulkParty(o *tx.BulkOffer) string {
	return cmp.Or(v.name(o.Party), v.T("成交前不披露", "Not disclosed before the trade"))
}

func (v *visit) bulkAudience(answers int64, to string) string {
	switch {
	case answers != 0:
		return v.T("对第%v号的还价", "Counter-offer to no. %v", answers)
	case to != "":
		return v.T("仅向%v", "Only to %v", v.name(to))
	}
	return v.T("向全市场", "To the whole market")
}

func showBulkOffers(v *visit) *page.Page {
	p, parameters := v.marketPage("market/offers", v.T("大宗协议交易", "Block trades")), v.parameters()
	main, listings := marketListing{ccer: !v.tradesAllowances()}, v.bulkListings(parameters)
	if !main.matched(parameters, tx.BlockTrade) {
		note := v.outsideNote(main.ccer, tx.BlockTrade)
		if p.Add(note); len(listings) == 0 {
			return p
		}
		note.Lines = []string{v.T("CCER的大宗协议可在本页办理。", "Block offers of CCER are made on this page.")}
	}
	if v.is(exchanges...) {
		p.Add(v.supervisedOrdersTable(text("未成交的报价", "Open offers"), "", tx.BlockTrade)...)
		return p
	}
	index, own := &marketIndex{all: listings}, v.openOrders()
	p.Add(page.Paragraph(v.T("报价只能整笔接受，最迟在收市时失效。",
		"An offer is accepted whole or not at all, and lapses by the close.")),
		page.Buttons{{Text: v.T("发出报价", "Make an offer"), Href: v.action("OfferBlock"), Primary: true}},
		&page.Live{ID: "offers", Blocks: []page.Block{v.offersTable(parameters, index, own)}},
		&page.Live{ID: "own", Blocks: []page.Block{v.ownOffersTable(index, own)}},
		&page.Live{ID: "fills", Blocks: []page.Block{v.tradesTable(text("我的今日成交", "Your trades today"), v.ownTrades(v.head.Day))}})
	return p
}

func (v *visit) offerCell(index *marketIndex, side, instrument string, number int64, audience string) page.Cell {
	c := index.cell(side, instrument)
	c.Note = v.T("第%v号 · %v", "No. %v · %v", number, audience)
	return c
}

func (v *visit) offersTable(parameters map[string]string, index *marketIndex, own []tx.OrderRecord) *page.Table {
	t := v.table(text("其他单位的报价", "Block offers of others"),
		text("报价|价格（元）|数量（吨）|金额（元）|报价方|办理", "Offer|Price (yuan)|Tonnes|Amount (yuan)|From|Action"))
	states := map[string]marketState{}
	for _, o := range v.bulkOffers("") {
		l, to := index.get(o.Instrument), ""
		if l.Instrument == "" {
			continue
		}
		if _, known := states[o.Instrument]; !known {
			states[o.Instrument] = v.bulkState(parameters, l)
		}
		accept := page.Link{Text: v.T("接受并%v", "Accept and %v", v.Term(o.Side.Opposite())), Href: v.acceptance(&o)}
		if o.Answers != 0 && !slices.ContainsFunc(own, func(r tx.OrderRecord) bool { return r.Number == o.Answers }) {
			accept = page.Link{Text: v.T("本方原报价已结束", "Your first offer has ended")}
		}
		actions := page.Cell{Links: []page.Link{accept, {Text: v.T("还价", "Counter"), Href: v.action("OfferBlock", "Day", v.head.Day,
			"Answers", o.Order, "Instrument", o.Instrument, "Side", int(o.Side.Opposite()), "Price", o.Price, "Tonnes", int64(o.Tonnes))}}}
		if state := states[o.Instrument]; !state.open {
			actions = page.Cell{Text: state.name, Note: state.note}
		}
		if o.Addressed {
			to = v.self.Id
		}
		t.Row(v.offerCell(index, v.restingSide(o.Side), o.Instrument, o.Order, v.bulkAudience(o.Answers, to)), o.Price, o.Tonnes,
			o.Price*tx.Fen(o.Tonnes), v.bulkParty(&o), actions)
	}
	return t
}

func (v *visit) ownOffersTable(index *marketIndex, own []tx.OrderRecord) *page.Table {
	t := v.table(text("我的报价", "Your offers"), text("报价|价格（元）|数量（吨）|金额（元）|办理", "Offer|Price (yuan)|Tonnes|Amount (yuan)|Action"))
	for _, o := range own {
		if o.Kind == tx.BlockTrade && o.Direct {
			name := v.offerCell(index, v.Label(o.Side), o.Instrument, o.Number, v.bulkAudience(o.Answers, o.To))
			t.Row(v.withLapse(name, &o), o.LimitPrice, o.Quantity, o.LimitPrice*tx.Fen(o.Quantity), v.orderWithdrawal(&o))
		}
	}
	return t
}
