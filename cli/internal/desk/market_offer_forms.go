package desk

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func (v *visit) bulkInstrumentOptions() (options []page.Option) {
	for _, l := range v.bulkListings(v.parameters()) {
		options = append(options, page.Option{Value: l.Instrument, Label: l.name(v)})
	}
	return options
}

// namedOffer returns the open offer whose number a field has, or the zero value. Numbers start again every day.
func (v *visit) namedOffer(field string) (offer tx.BulkOffer) {
	if number := typedSoFar[int64](v, field); number != 0 && cmp.Or(typedSoFar[tx.Day](v, "Day"), v.head.Day) == v.head.Day {
		v.attempt(func() { offer = find(v.bulkOffers(""), func(o tx.BulkOffer) bool { return o.Order == number }) })
	}
	return offer
}

var offerGone = text("该报价已成交、撤回或失效，请从现有报价中重新选择。", "This offer was accepted or withdrawn, or has lapsed. Choose an open one.")

func (v *visit) offerFacts(o *tx.BulkOffer, l marketListing) page.Facts {
	return page.Facts{
		{Label: v.T("对方报价", "Their offer"), Value: v.orderWords(o.Order, o.Side, l.name(v), o.Tonnes, o.Price)},
		{Label: v.T("报价方", "From"), Value: v.bulkParty(o)},
		{Label: v.T("本方买卖方向", "Your side"), Value: v.Label(o.Side.Opposite())},
	}
}

func (v *visit) backToOffers() page.Link {
	return page.Link{Text: v.T("返回报价列表", "Back to the offers"), Href: v.link("market/offers")}
}

func arrangeBulkOffer(v *visit, p *page.Page, f *page.Form) {
	f.Back, f.Fields = v.backToOffers(), append(withoutMarketFields(f.Fields, "Answers", "LapsesAt"), v.lapseFields()...)
	if v.in.Values.Get("Answers") != "" {
		o := v.namedOffer("Answers")
		if p.Title = v.T("还价", "Make a counter-offer"); o.Order == 0 {
			p.Blocks = []page.Block{&page.Message{Tone: page.Waiting, Title: v.Show(offerGone), Links: []page.Link{f.Back}}}
			return
		}
		if o.Answers != 0 {
			p.Lead = v.T("再次还价将撤回本方的第%v号报价。", "This withdraws your offer no. %v.", o.Answers)
		}
		f.Above = append(f.Above, v.offerFacts(&o, v.newMarketIndex().get(o.Instrument)))
		fixMarketFields(f, "Day", v.head.Day, "Answers", o.Order, "Instrument", o.Instrument, "Side", int(o.Side.Opposite()), "To", "")
	} else {
		fixMarketFields(f, "Day", v.head.Day)
	}
	v.attempt(func() {
		if len(v.bulkListings(v.parameters())) == 0 {
			p.Blocks = []page.Block{v.outsideNote(!v.tradesAllowances(), tx.BlockTrade)}
		}
		p.Scripts, f.Below = append(p.Scripts, "market.js"), append(f.Below, v.bulkTotal())
	})
}

// bulkTotal shows the limits of the chosen instrument, and prices what is typed.
func (v *visit) bulkTotal() *page.OrderTotal {
	total := &page.OrderTotal{Source: v.link("market/offers/total"), Prompt: v.Show(totalPrompt)}
	l := v.newMarketIndex().get(v.in.Values.Get("Instrument"))
	if l.Instrument == "" {
		return total
	}
	parameters, side := v.parameters(), typedSoFar[tx.Side](v, "Side")
	total.Lines = page.Facts{
		{Label: v.T("今日价格范围", "Today's range"), Value: v.T("%v至%v", "%v to %v", l.BlockLowest, l.BlockHighest)},
		{Label: v.T("最小数量", "Smallest offer"), Value: v.Show(l.least(parameters, tx.BlockTrade))},
	}
	v.addMeansToTrade(total, l, side)
	if state := v.bulkState(parameters, l); !state.open {
		total.Warn(state.refusal(v))
	}
	terms := tx.Pick{Price: typedSoFar[tx.Fen](v, "Price"), Tonnes: typedSoFar[tx.Tonnes](v, "Tonnes")}
	if side != tx.SideUnspecified && terms.Price > 0 && terms.Tonnes > 0 {
		total.Prompt = ""
		v.addOrderSum(total, side, l.feeRate(parameters, side), terms)
		total.Warn(l.sizeProblem(v, parameters, tx.BlockTrade, terms.Tonnes))
		total.Warn(l.priceProblem(v, tx.BlockTrade, terms.Price))
	}
	return total
}

func (v *visit) addMeansToTrade(total *page.OrderTotal, l marketListing, side tx.Side) {
	turns := v.turns(v.parameters(), l)
	if total.Warn(turns.problem(v, side)); side == tx.Sell {
		total.Lines = append(total.Lines, page.Fact{Label: v.T("可卖出", "Tonnes to sell"), Value: v.Show(turns.toSell(v.saleable(l)))})
	} else {
		total.Lines = append(total.Lines, page.Fact{Label: v.T("可用资金", "Money to spend"), Value: v.Show(spendable(v.ownMoney()))})
	}
}

func showBulkTotal(v *visit) *page.Page { return v.totalPage(v.bulkTotal()) }

func submitBulkOffer(v *visit) {
	f := v.operationForm()
	if f == nil {
		return
	}
	op := f.Read(v.in)
	o := op.GetOfferBlock()
	o.LapsesAt = cmp.Or(v.readLapse(), o.LapsesAt)
	l := v.newMarketIndex().get(o.Instrument)
	v.propose(append(v.bulkMove(l, o.Side, o.Tonnes, v.namedOffer("Answers").Answers), o)...)
}

// bulkMove brings what a sale needs to the trading holding. replaced is the number of an own offer that the sale withdraws.
func (v *visit) bulkMove(l marketListing, side tx.Side, tonnes tx.Tonnes, replaced int64) []any {
	if side != tx.Sell {
		return nil
	}
	defer v.tolerate()() // a key that cannot read can still sign
	held, freed := v.saleable(l), find(v.openOrders(), func(o tx.OrderRecord) bool { return o.Number == replaced }).Quantity
	if short := min(tonnes-freed-held.TradingAvailable, held.RegistryAvailable); short > 0 {
		return []any{&tx.MoveHolding{Instrument: l.Instrument, Tonnes: short, To: tx.TradingAvailable}}
	}
	return nil
}

// arrangeBulkAcceptance shows the offer that the address names, or else a list of the offers.
func arrangeBulkAcceptance(v *visit, _ *page.Page, f *page.Form) {
	index, o := v.newMarketIndex(), v.namedOffer("Order")
	f.Back = v.backToOffers()
	if l := index.get(o.Instrument); l.Instrument != "" {
		side, total := o.Side.Opposite(), &page.OrderTotal{}
		v.addMeansToTrade(total, l, side)
		v.addOrderSum(total, side, l.feeRate(v.parameters(), side), tx.Pick{Price: o.Price, Tonnes: o.Tonnes})
		f.Above = append(f.Above, v.offerFacts(&o, l), total)
		fixMarketFields(f, "Day", v.head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
		return
	}
	var options []page.Option
	if !v.attempt(func() {
		for _, o := range v.bulkOffers("") {
			if l := index.get(o.Instrument); l.Instrument != "" {
				options = append(options, page.Option{Value: fmt.Sprint(o.Order),
					Label: v.orderWords(o.Order, o.Side, l.name(v), o.Tonnes, o.Price)})
			}
		}
	}) {
		return
	}
	if v.in.Values.Get("Order") != "" && !v.in.Failed() {
		f.Above = append(f.Above, &page.Message{Tone: page.Waiting, Title: v.Show(offerGone)})
		v.in.Values.Del("Order") // today it may be another offer's number
	}
	f.Fields = append(withoutMarketFields(f.Fields, "Order"), v.orderChoice("Order", v.T("对方报价", "Their offer"), options))
	fixMarketFields(f, "Day", v.head.Day, "Instrument", "", "Price", "", "Tonnes", "")
}

func submitBulkAcceptance(v *visit) {
	f, offer := v.operationForm(), v.namedOffer("Order")
	if f == nil {
		return
	}
	if v.in.Values.Get("Price") == "" {
		if form.Get[int64](v.in, "Order"); offer.Order == 0 {
			v.failOrderField("Order", v.Show(offerGone))
			return
		}
		v.enterMarketFields("Day", v.head.Day, "Instrument", offer.Instrument, "Price", offer.Price, "Tonnes", int64(offer.Tonnes))
	}
	op := f.Read(v.in)
	move := v.bulkMove(v.newMarketIndex().get(offer.Instrument), offer.Side.Opposite(), offer.Tonnes, offer.Answers)
	v.propose(append(move, op.GetAcceptBlock())...)
}
