package trading

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/taking"
	"carbonledger/tx"
)

// ticket turns a side, a quantity and a limit into operations that the ledger accepts, or says what can be done instead.
type ticket struct {
	v          *core.Visit
	parameters map[string]string
	listing    listing
	board      tx.Board
	want       taking.Terms
	turns      turnDays
	// lapses is when the part that is placed lapses; 0 for the close.
	lapses tx.Instant

	held tx.Holding
	// own has the references of the party's open orders, by number.
	own  map[int64]string
	book taking.Book
	// takeable is set once a dry run has found fewer tonnes than the book shows, as when some are the group's.
	takeable *tx.Tonnes
	// later is set if others must sign, so that the book can change first.
	later bool
	// suggested is the quantity that was offered in place of a refused one.
	suggested tx.Tonnes
}

func newTicket(v *core.Visit, parameters map[string]string, l listing) *ticket {
	side := map[string]tx.Side{"buy": tx.Buy, "sell": tx.Sell}[v.In.Values.Get("side")]
	return &ticket{v: v, parameters: parameters, listing: l, board: domain.Board(v, l.Instrument),
		turns: readTurns(v, parameters, l), want: taking.Terms{Day: v.Head.Day, Instrument: l.Instrument, Side: side}}
}

func orderForm(v *core.Visit, t *ticket) *page.Form {
	l := &t.listing
	price := form.Field[tx.Fen](v.Language, "price", core.FieldLabel[tx.PlaceOrder](v, "Price"))
	price.Hint = v.T("按此价或更优价成交。", "Trades at this price or better.")
	if l.ListedHighest != 0 {
		price.Hint += v.T("今日价格范围：%v至%v。", " Today's range is %v to %v.", l.ListedLowest, l.ListedHighest)
	}
	tonnes := form.Field[tx.Tonnes](v.Language, "tonnes", core.FieldLabel[tx.PlaceOrder](v, "Tonnes"))
	tonnes.Hint = v.T("单笔至多%v。", "At most %v in one order.", t.largest())
	if l.ccer {
		tonnes.Hint = v.T("买入或卖出后，自第%v个交易日起方可反向交易同一产品。",
			"After buying or selling a product, you can do the opposite %v trading days later.", t.parameters["ccer.turn.days"])
	}
	side := page.Field{Name: "side", Control: page.Radios, Label: v.T("买入或卖出%v", "Buy or sell %v", l.Instrument),
		Options: []page.Option{{Value: "buy", Label: v.T("买入", "Buy")}, {Value: "sell", Label: v.T("卖出", "Sell")}}}
	buttons := v.ContinueButton()
	buttons[0].Sides = []page.Option{{Value: "buy", Label: v.T("：买入", " to buy")},
		{Value: "sell", Label: v.T("：卖出", " to sell")}}
	return &page.Form{Action: v.Link("market", "instrument", l.Instrument), Buttons: buttons, Below: []page.Block{t.total()},
		Fields: append([]page.Field{side, tonnes, price}, lapseFields[tx.PlaceOrder](v)...)}
}

// submitOrder takes what the book has within the limit, and places the rest.
func submitOrder(v *core.Visit) {
	l, _ := chosenListing(v)
	parameters := domain.Parameters(v)
	if l.Instrument == "" || !v.Is(domain.Holders...) {
		v.NotFound()
		return
	}
	if !l.matched(parameters, tx.Listed) {
		v.In.Fail("", outsideMatching.ZH, outsideMatching.EN)
		return
	}
	t := newTicket(v, parameters, l)
	t.want.Tonnes, t.want.Price = form.Get[tx.Tonnes](v.In, "tonnes"), form.Get[tx.Fen](v.In, "price")
	t.lapses = readLapse(v)
	t.checkEntry()
	if t.failed() {
		return
	}
	t.held = saleable(v, l)
	t.readBook()
	operations := t.acceptedPlan()
	from := signing.NewOrigin(v)
	from.Entered.Variant, from.Stale = t.want.Price.String(), changedBook
	if t.later && t.reach().Tonnes > 0 {
		from.Note = takingNote
	}
	signing.ProposeFor(v, v.Self.Id, operations, from)
}

// acceptedPlan returns operations that pass the ledger's dry run, or fails the form.
func (t *ticket) acceptedPlan() []tx.Operation {
	const maxTrials = 8 // each can find one order of the party's group
	operations := t.plan()
	for i := 0; i < maxTrials && !t.failed() && t.learnFromTrial(operations); i++ {
		operations = t.plan()
	}
	return operations
}

// takingNote explains what an order takes if a colleague signs it later.
func takingNote(v *core.Visit, d *draft.Draft) []page.Block {
	if d.Route == draft.Send {
		return nil
	}
	then := v.T("届时仍可成交的部分在限价内成交。", "The order takes what is then available within your limit.")
	if v.Head.ProtocolVersion < taking.BestSince {
		then = v.T("届时如有更优报价，须重新申报。", "If a better price appears by then, you must order again.")
	}
	return []page.Block{page.Paragraph(v.JoinSentences(
		v.T("同事须在今日交易时间内签名。", "Your colleague must sign during today's trading hours."), then))}
}

// changedBook explains a rejection after a successful dry run. It returns nil unless a change of the book is the cause.
func changedBook(v *core.Visit, no *tx.Rejection) *page.Message {
	var cause string
	switch no.Reason {
	case tx.OrderOverfilled, tx.OrderNotOpen, tx.BookTooThin:
		cause = v.T("在您签名之前，对手方的申报已全部或部分成交，或已撤单。",
			"Before you signed, some of the quoted tonnes were taken or withdrawn.")
	case tx.BetterPriceStands, tx.EarlierOrderStands:
		cause = v.T("在您签名之前，盘口出现了须优先成交的申报。",
			"Before you signed, an order appeared that must be taken first.")
	default:
		return nil
	}
	title := v.T("盘口已变化，本次申报未成交", "The book has changed, and nothing was traded")
	return &page.Message{Tone: page.Bad, Title: title,
		Lines: []string{cause, v.T("所填数量和限价已保留，请核对新的总额后再签名。",
			"Your quantity and limit are kept. Check the new total, and sign again."),
			v.T("错误代码：%v", "Code: %v", no.Reason.String())}}
}

func (t *ticket) failed() bool { return t.v.Err != nil || t.v.In.Failed() }

func (t *ticket) largest() tx.Tonnes { return t.listing.largest(t.parameters) }

// checkEntry checks what the ledger does not see, because the order is divided into several operations.
func (t *ticket) checkEntry() {
	v := t.v
	if t.want.Side == tx.SideUnspecified {
		v.In.Fail("side", "请选择买入或卖出。", "Choose whether to buy or sell.")
	}
	// The ledger never sees the limit of an order that only picks from the book, so it cannot refuse a mistyped one.
	failField(v, "price", t.listing.priceProblem(v, tx.Listed, t.want.Price))
	if t.want.Tonnes > t.largest() {
		t.suggest(t.largest(), t.blockOfferLinks()...)
	}
	failField(v, "tonnes", t.listing.sizeProblem(v, t.parameters, tx.Listed, t.want.Tonnes))
}

func (t *ticket) readBook() {
	v := t.v
	orders, err := taking.Read(v.Ctx, v.Client, v.Head.ProtocolVersion, t.want)
	v.Fail(err)
	t.own, t.book = map[int64]string{}, taking.Book{Version: v.Head.ProtocolVersion, Orders: orders,
		Barred: map[int64]bool{}, Passed: domain.ParameterNumber[int](t.parameters["listed.passed"])}
	for _, o := range domain.OpenOrders(v) {
		if o.Day == t.want.Day {
			t.own[o.Number], t.book.Barred[o.Number] = o.Reference, true
		}
	}
}

func (t *ticket) reach() taking.Reach { return t.book.Reach(*cmp.Or(t.takeable, &t.want.Tonnes)) }

// plan returns the operations, or fails the form. It prefers picks, which show the signer the exact total.
func (t *ticket) plan() (operations []tx.Operation) {
	r, o := t.reach(), t.want
	t.checkRest(r)
	total, place := o.Tonnes, o.Tonnes-r.Tonnes
	takesAtBest := t.book.Version >= taking.BestSince
	if t.later && r.Tonnes > 0 { // any new order within the limit would make the ledger refuse to place the rest
		place = 0
		if !takesAtBest {
			total = r.Tonnes
		}
	}
	add := func(message any) { operations = append(operations, form.Wrap(message)) }
	if short := min(total-t.held.TradingAvailable, t.held.RegistryAvailable); o.Side == tx.Sell && short > 0 {
		add(&tx.MoveHolding{Instrument: o.Instrument, Tonnes: short, To: tx.TradingAvailable})
	}
	switch {
	case r.Tonnes == 0:
	case takesAtBest && (t.later || !taking.Pickable(r.Picks) || t.parameters["group.listed"] == "refuse"):
		add(&tx.TakeBest{Day: o.Day, Instrument: o.Instrument, Side: o.Side, Price: t.want.Price,
			Tonnes: total - place, Partial: t.later})
	default:
		add(&tx.TakeOrders{Day: o.Day, Instrument: o.Instrument, Side: o.Side, Picks: r.Picks, Partial: t.later})
	}
	if place > 0 {
		add(&tx.PlaceOrder{Day: o.Day, Instrument: o.Instrument, Side: o.Side, Price: o.Price, Tonnes: place, LapsesAt: t.lapses})
	}
	return operations
}

// checkRest checks that the rest of an order is not placed across orders that it could not take.
func (t *ticket) checkRest(r taking.Reach) {
	v, rest := t.v, t.want.Tonnes-r.Tonnes
	var links []page.Link
	switch {
	case rest == 0:
		return
	case len(r.Blockers) > 0 && (r.Cut || t.parameters["listed.crossing"] == "refuse"):
		blocker := r.Blockers[0]
		if reference, own := t.own[blocker.Order]; own {
			v.In.Fail("price", "本单位在%v有反向申报，不能与之成交，也不能越过。请先撤单，或修改限价。",
				"Your own order at %v is in the way: you can neither take it nor pass it. Withdraw it, or change the limit.",
				blocker.Price)
			links = append(links, withdrawalLink(v, reference))
		} else {
			v.In.Fail("price",
				"价格为%v的申报来自本集团，不能与之成交，也不能越过。请等待其成交或撤单，或修改限价。",
				"An order of your group at %v is in the way. Wait until it is taken or withdrawn, or change the limit.", blocker.Price)
		}
	case r.Cut:
		v.In.Fail("tonnes",
			"一次摘牌涉及的价位和申报笔数有限，本次至多成交%v。请先办理这部分，再申报其余%v。",
			"One order can reach only so many prices and orders of the book, which now have %v. "+
				"Take these first, and then the other %v.", r.Tonnes, rest)
	default:
		return
	}
	t.suggest(r.Tonnes, links...)
}

func withdrawalLink(v *core.Visit, reference string) page.Link {
	return page.Link{Text: v.T("撤销该申报", "Withdraw that order"), Href: v.Action("WithdrawOrder", "Reference", reference)}
}

// suggestAffordable answers a purchase for which the money is not enough.
func (t *ticket) suggestAffordable() {
	r, money := t.reach(), spendable(t.v)
	t.v.In.Fail("tonnes", "资金不足：含手续费共需%v，可用%v。请通过结算银行入金，或减少数量。",
		"There is not enough money: this needs %v with fees, and you have %v. "+
			"Pay money in at the settlement bank, or lower the quantity.", t.cost(r, t.want.Tonnes), money)
	t.suggest(t.affordable(t.want.Tonnes, money))
}

// affordable returns how many of some tonnes the money buys, with fees.
func (t *ticket) affordable(tonnes tx.Tonnes, money tx.Fen) tx.Tonnes {
	r := t.book.Reach(*cmp.Or(t.takeable, &tonnes))
	most := tx.Tonnes(sort.Search(int(tonnes), func(n int) bool { return t.cost(r, tx.Tonnes(n+1)) > money }))
	if most-r.Tonnes < t.listing.least(t.parameters, tx.Listed) {
		most = min(most, r.Tonnes)
	}
	return most
}

// cost returns the money that buying a number of tonnes locks, with fees.
func (t *ticket) cost(r taking.Reach, tonnes tx.Tonnes) tx.Fen {
	sum, fits := sumOrder(t.listing.feeRate(t.parameters, tx.Buy), t.parts(r, tonnes)...)
	if !fits {
		return math.MaxInt64
	}
	return sum.amount + sum.fee
}

// parts divides a number of tonnes into what is taken from the book, and the rest at the limit.
func (t *ticket) parts(r taking.Reach, tonnes tx.Tonnes) []tx.Pick {
	parts := slices.Concat(r.Picks, []tx.Pick{{Price: t.want.Price, Tonnes: tonnes}})
	for i := range parts {
		parts[i].Tonnes = min(parts[i].Tonnes, tonnes)
		tonnes -= parts[i].Tonnes
	}
	return parts
}

// learnFromTrial asks the ledger about a plan, and reports whether to plan again. Other refusals fail the form.
func (t *ticket) learnFromTrial(operations []tx.Operation) bool {
	v := t.v
	answer, no, err := v.Drafts.Trial(v.Ctx, operations...)
	needsSigners := len(answer.Missing) > 0 || no != nil && cosigning.LacksSigners(no)
	v.Fail(err)
	switch {
	case needsSigners && !t.later:
		t.later = true
		return true
	case no == nil, cosigning.LacksSigners(no):
	case no.Reason == tx.BookTooThin:
		t.takeable = new(min(t.want.Tonnes, max(0, tx.Tonnes(no.Have))))
		return true
	case no.Reason == tx.SameGroup, no.Reason == tx.OrderNotOpen:
		var order int64
		_, err := fmt.Sscanf(no.Subject, "order %d", &order)
		t.book.Barred[order] = true
		return err == nil
	case no.Reason == tx.HoldingLimit:
		left := tx.Tonnes(no.Have)
		if no.Operation > 0 {
			left += t.reach().Tonnes
		}
		v.In.Fail("tonnes", "受持仓限额限制，最多还可买入%v。", "Your holding limit leaves room for %v.", left)
		t.suggest(left)
	case no.Reason == tx.InsufficientMoney:
		t.suggestAffordable()
	case no.Reason == tx.InsufficientHolding:
		failField(v, "tonnes", saleLimit(v, t.held))
	case no.Reason == tx.LapseTimePassed:
		signing.FailRefused(v, "lapses", no)
	case no.Reason == tx.OwnOrderCrossed:
		signing.FailRefused(v, "price", no)
		t.suggest(0, withdrawalLink(v, no.Subject))
	case no.Reason == tx.OrderTooSmall:
		signing.FailRefused(v, "tonnes", no)
		t.suggest(t.reach().Tonnes)
	default:
		signing.FailRefused(v, "", no)
	}
	return false
}

// suggest links to the same order for fewer tonnes, and to other ways forward.
func (t *ticket) suggest(tonnes tx.Tonnes, links ...page.Link) {
	v := t.v
	t.suggested = tonnes
	if tonnes > 0 && t.want.Side != tx.SideUnspecified {
		links = append(links, page.Link{Text: v.T("改为%v%v", "%v %v instead", v.Label(t.want.Side), tonnes),
			Href: v.Link("market", "instrument", t.want.Instrument, "side", v.In.Values.Get("side"), "tonnes", int64(tonnes),
				"price", v.In.Values.Get("price"), "lapses", v.In.Values.Get("lapses"))})
	}
	if len(links) > 0 {
		v.Report = append(v.Report, &page.Message{Title: v.T("可以这样办理", "What you can do"), Links: links})
	}
}

// blockOfferLinks leads to a block offer for the whole quantity, if the ledger takes one.
func (t *ticket) blockOfferLinks() []page.Link {
	v, o := t.v, t.want
	if !t.listing.matched(t.parameters, tx.BlockTrade) || o.Tonnes < t.listing.least(t.parameters, tx.BlockTrade) {
		return nil
	}
	return []page.Link{{Text: v.T("发出%v的大宗协议报价（%v）",
		"Make a block offer for %v (%v)", o.Tonnes, t.parameters["hours.block"]),
		Href: v.Action("OfferBlock", "Day", o.Day, "Instrument", o.Instrument, "Side", int(o.Side), "Tonnes", int64(o.Tonnes),
			"Price", cmp.Or(o.Price, t.board.LastPrice, t.board.PreviousClose), "lapses", v.In.Values.Get("lapses"))}}
}

// prefill completes an order from a link. It caps the quantity, and proposes the tightest limit that trades it.
func (t *ticket) prefill() {
	v := t.v
	t.want.Tonnes = form.Optional[tx.Tonnes](v.In, "tonnes")
	if t.want.Tonnes > t.largest() {
		v.Report = append(v.Report, &page.Message{Tone: page.Waiting, Links: t.blockOfferLinks(),
			Title: v.T("%v超过了挂牌协议交易的单笔上限", "%v is too much for one listed order", t.want.Tonnes),
			Lines: []string{v.T("可通过大宗协议一次成交，或分笔申报。下方已填入第一笔%v。",
				"Use a block trade, or several orders. The form below has the first %v.", t.largest())}})
		t.want.Tonnes = t.largest()
		v.In.Values.Set("tonnes", tx.Grouped(int64(t.want.Tonnes)))
	}
	if t.want.Side != tx.SideUnspecified && t.want.Tonnes > 0 && !v.In.Values.Has("price") {
		t.want.Price = math.MaxInt64
		if t.want.Side == tx.Sell {
			t.want.Price = 1
		}
		t.readBook()
		if r := t.reach(); r.Tonnes > 0 && (r.Tonnes == t.want.Tonnes || r.Cut) {
			v.In.Values.Set("price", r.Picks[len(r.Picks)-1].Price.String())
		}
	}
}
