package trading

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

func bulkInstrumentOptions(v *core.Visit) (options []page.Option) {
	for _, l := range bulkListings(v, domain.Parameters(v)) {
		options = append(options, page.Option{Value: l.Instrument, Label: l.name(v)})
	}
	return options
}

// namedOffer returns the open offer whose number a field has, or the zero value. Numbers start again every day.
func namedOffer(v *core.Visit, field string) (offer tx.BulkOffer) {
	if number := core.TypedSoFar[int64](v, field); number != 0 && cmp.Or(core.TypedSoFar[tx.Day](v, "Day"), v.Head.Day) == v.Head.Day {
		v.Attempt(func() {
			offer = core.Find(domain.BulkOffers(v, ""), func(o tx.BulkOffer) bool { return o.Order == number })
		})
	}
	return offer
}

var offerGone = text("该报价已成交、撤回或失效，请从现有报价中重新选择。", "This offer was accepted or withdrawn, or has lapsed. Choose an open one.")

func offerFacts(v *core.Visit, o *tx.BulkOffer, l marketListing) page.Facts {
	return page.Facts{
		{Label: v.T("对方报价", "Their offer"), Value: orderWords(v, o.Order, o.Side, l.name(v), o.Tonnes, o.Price)},
		{Label: v.T("报价方", "From"), Value: bulkParty(v, o)},
		{Label: v.T("本方买卖方向", "Your side"), Value: v.Label(o.Side.Opposite())},
	}
}

func backToOffers(v *core.Visit) page.Link {
	return page.Link{Text: v.T("返回报价列表", "Back to the offers"), Href: v.Link("market/offers")}
}

func arrangeBulkOffer(v *core.Visit, p *page.Page, f *page.Form) {
	f.Back, f.Fields = backToOffers(v), append(withoutMarketFields(f.Fields, "Answers", "LapsesAt"), lapseFields(v)...)
	if v.In.Values.Get("Answers") != "" {
		o := namedOffer(v, "Answers")
		p.Title = v.T("还价", "Make a counter-offer")
		if o.Order == 0 {
			p.Blocks = []page.Block{&page.Message{Tone: page.Waiting, Title: v.Show(offerGone), Links: []page.Link{f.Back}}}
			return
		}
		if o.Answers != 0 {
			p.Lead = v.T("再次还价将撤回本方的第%v号报价。", "This withdraws your offer no. %v.", o.Answers)
		}
		f.Above = append(f.Above, offerFacts(v, &o, newMarketIndex(v).get(o.Instrument)))
		fixMarketFields(f, "Day", v.Head.Day, "Answers", o.Order, "Instrument", o.Instrument, "Side", int(o.Side.Opposite()), "To", "")
	} else {
		fixMarketFields(f, "Day", v.Head.Day)
	}
	v.Attempt(func() {
		if len(bulkListings(v, domain.Parameters(v))) == 0 {
			p.Blocks = []page.Block{outsideNote(v, !tradesAllowances(v), tx.BlockTrade)}
		}
		p.Scripts, f.Below = append(p.Scripts, "market.js"), append(f.Below, bulkTotal(v))
	})
}

// bulkTotal shows the limits of the chosen instrument, and prices what is typed.
func bulkTotal(v *core.Visit) *page.OrderTotal {
	total := &page.OrderTotal{Source: v.Link("market/offers/total"), Prompt: v.Show(totalPrompt)}
	l := newMarketIndex(v).get(v.In.Values.Get("Instrument"))
	if l.Instrument == "" {
		return total
	}
	parameters, side := domain.Parameters(v), core.TypedSoFar[tx.Side](v, "Side")
	total.Lines = page.Facts{
		{Label: v.T("今日价格范围", "Today's range"), Value: v.T("%v至%v", "%v to %v", l.BlockLowest, l.BlockHighest)},
		{Label: v.T("最小数量", "Smallest offer"), Value: v.Show(l.least(parameters, tx.BlockTrade))},
	}
	addMeansToTrade(v, total, l, side)
	if state := bulkState(v, parameters, l); !state.open {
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

func addMeansToTrade(v *core.Visit, total *page.OrderTotal, l marketListing, side tx.Side) {
	turns := turns(v, domain.Parameters(v), l)
	total.Warn(turns.problem(v, side))
	if side == tx.Sell {
		total.Lines = append(total.Lines, page.Fact{Label: v.T("可卖出", "Tonnes to sell"), Value: v.Show(turns.toSell(saleable(v, l)))})
	} else {
		total.Lines = append(total.Lines, page.Fact{Label: v.T("可用资金", "Money to spend"), Value: v.Show(domain.Spendable(domain.OwnMoney(v)))})
	}
}

func showBulkTotal(v *core.Visit) *page.Page { return totalPage(v, bulkTotal(v)) }

func submitBulkOffer(v *core.Visit) {
	f := signing.OperationForm(v)
	if f == nil {
		return
	}
	op := f.Read(v.In)
	o := op.GetOfferBlock()
	o.LapsesAt = cmp.Or(readLapse(v), o.LapsesAt)
	l := newMarketIndex(v).get(o.Instrument)
	signing.Propose(v, append(bulkMove(v, l, o.Side, o.Tonnes, namedOffer(v, "Answers").Answers), o)...)
}

// bulkMove brings what a sale needs to the trading holding. replaced is the number of an own offer that the sale withdraws.
func bulkMove(v *core.Visit, l marketListing, side tx.Side, tonnes tx.Tonnes, replaced int64) []any {
	if side != tx.Sell {
		return nil
	}
	defer v.Tolerate()() // a key that cannot read can still sign
	held, freed := saleable(v, l), core.Find(domain.OpenOrders(v), func(o tx.OrderRecord) bool { return o.Number == replaced }).Quantity
	if short := min(tonnes-freed-held.TradingAvailable, held.RegistryAvailable); short > 0 {
		return []any{&tx.MoveHolding{Instrument: l.Instrument, Tonnes: short, To: tx.TradingAvailable}}
	}
	return nil
}

// arrangeBulkAcceptance shows the offer that the address names, or else a list of the offers.
func arrangeBulkAcceptance(v *core.Visit, _ *page.Page, f *page.Form) {
	index, o := newMarketIndex(v), namedOffer(v, "Order")
	f.Back = backToOffers(v)
	if l := index.get(o.Instrument); l.Instrument != "" {
		side, total := o.Side.Opposite(), &page.OrderTotal{}
		addMeansToTrade(v, total, l, side)
		addOrderSum(v, total, side, l.feeRate(domain.Parameters(v), side), tx.Pick{Price: o.Price, Tonnes: o.Tonnes})
		f.Above = append(f.Above, offerFacts(v, &o, l), total)
		fixMarketFields(f, "Day", v.Head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
		return
	}
	var options []page.Option
	if !v.Attempt(func() {
		for _, o := range domain.BulkOffers(v, "") {
			if l := index.get(o.Instrument); l.Instrument != "" {
				options = append(options, page.Option{Value: fmt.Sprint(o.Order),
					Label: orderWords(v, o.Order, o.Side, l.name(v), o.Tonnes, o.Price)})
			}
		}
	}) {
		return
	}
	if v.In.Values.Get("Order") != "" && !v.In.Failed() {
		f.Above = append(f.Above, &page.Message{Tone: page.Waiting, Title: v.Show(offerGone)})
		v.In.Values.Del("Order") // today it may be another offer's number
	}
	f.Fields = append(withoutMarketFields(f.Fields, "Order"), orderChoice(v, "Order", v.T("对方报价", "Their offer"), options))
	fixMarketFields(f, "Day", v.Head.Day, "Instrument", "", "Price", "", "Tonnes", "")
}

func submitBulkAcceptance(v *core.Visit) {
	f, offer := signing.OperationForm(v), namedOffer(v, "Order")
	if f == nil {
		return
	}
	if v.In.Values.Get("Price") == "" {
		form.Get[int64](v.In, "Order")
		if offer.Order == 0 {
			failOrderField(v, "Order", v.Show(offerGone))
			return
		}
		enterMarketFields(v, "Day", v.Head.Day, "Instrument", offer.Instrument, "Price", offer.Price, "Tonnes", int64(offer.Tonnes))
	}
	op := f.Read(v.In)
	move := bulkMove(v, newMarketIndex(v).get(offer.Instrument), offer.Side.Opposite(), offer.Tonnes, offer.Answers)
	signing.Propose(v, append(move, op.GetAcceptBlock())...)
}
