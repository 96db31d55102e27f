package trading

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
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

func arrangeBulkOffer(v *core.Visit, f *core.Form) {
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
		f.Inputs.Above = append(f.Inputs.Above, offerFacts(v, &o, newMarketIndex(v).get(o.Instrument)))
		fixAtEnd(f, "Answers", o.Order, "Instrument", o.Instrument, "Side", int(o.Side.Opposite()), "To", "")
	}
	v.Attempt(func() {
		f.Page.Scripts = []string{"market.js"}
		if len(bulkListings(v, domain.Parameters(v))) == 0 {
			f.Page.Add(outsideNote(v, !tradesAllowances(v), tx.BlockTrade))
			f.Inputs = nil
		} else {
			f.Inputs.Below = []page.Block{bulkTotal(v)}
		}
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

func readOffer(f *core.Form) []any {
	v, o := f.Visit, f.Message().(*tx.OfferBlock)
	o.LapsesAt = cmp.Or(readLapse(v), o.LapsesAt)
	l := newMarketIndex(v).get(o.Instrument)
	return append(bulkMove(v, l, o.Side, o.Tonnes, namedOffer(v, "Answers").Answers), o)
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
func arrangeBulkAcceptance(v *core.Visit, f *core.Form) {
	index, o := newMarketIndex(v), namedOffer(v, "Order")
	f.Inputs.Back = backToOffers(v)
	if l := index.get(o.Instrument); l.Instrument != "" {
		side, total := o.Side.Opposite(), &page.OrderTotal{}
		addMeansToTrade(v, total, l, side)
		addOrderSum(v, total, side, l.feeRate(domain.Parameters(v), side), tx.Pick{Price: o.Price, Tonnes: o.Tonnes})
		f.Inputs.Above = append(f.Inputs.Above, offerFacts(v, &o, l), total)
		fixAtEnd(f, "Day", v.Head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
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
		f.Inputs.Above = append(f.Inputs.Above, &page.Message{Tone: page.Waiting, Title: v.Show(offerGone)})
		v.In.Values.Del("Order") // today it may be another offer's number
	}
	f.Omit("Order")
	f.Inputs.Fields = append(f.Inputs.Fields, orderChoice(v, "Order", v.T("对方报价", "Their offer"), options))
	fixAtEnd(f, "Day", v.Head.Day, "Instrument", "", "Price", "", "Tonnes", "")
}

func readAcceptance(f *core.Form) []any {
	v, o := f.Visit, namedOffer(f.Visit, "Order")
	if v.In.Values.Get("Price") == "" { // the offer was chosen from the list
		form.Get[int64](v.In, "Order")
		if o.Order == 0 {
			failOrderField(v, "Order", v.Show(offerGone))
			return nil
		}
		enterMarketFields(v, "Day", v.Head.Day, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
	}
	l := newMarketIndex(v).get(o.Instrument)
	return append(bulkMove(v, l, o.Side.Opposite(), o.Tonnes, o.Answers), f.Message())
}
