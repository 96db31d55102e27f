package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// mostForecast bounds the operations for which one page queries the present state.
const mostForecast = 100

// forecast works out what operations will change. A dry run tells only whether the ledger accepts them.
type forecast struct {
	*lookup
	parts    []draft.Part
	balances []balance
	added    map[balance]int64
	// replaced balances start from zero.
	replaced map[balance]bool
	// traded are the instruments whose holding is shown as it will be after settlement.
	traded []string
	// settings are the rows for what is not a balance.
	settings    [][]any
	fees, paid  tx.Fen
	assumptions []page.Text
}

// beforeAndAfter shows the figures that a draft changes, as far as the desk may read them. It also words those
// that would fall below zero.
func (v *visit) beforeAndAfter(d *draft.Draft) (blocks []page.Block, overdrawn []string) {
	f := &forecast{lookup: v.newLookup(d), parts: d.Parts, added: map[balance]int64{}, replaced: map[balance]bool{}}
	if len(f.operations) > mostForecast {
		return []page.Block{page.Paragraph(v.T("超过%v项时不显示办理前后的数值。",
			"Figures before and after are not shown for more than %v items.", mostForecast))}, nil
	}
	for i := range f.operations {
		message := form.Message(&f.operations[i]).Addr().Interface()
		f.movement(message)
		f.compliance(message)
		f.trading(message)
		f.correctedEntry(message)
		f.setting(message)
	}
	t := v.table(text("办理前后", "Before and after"), text("项目|现在|办理后", "Figure|Now|After"))
	t.Whole = true
	for _, b := range f.balances {
		var before int64
		if !v.attempt(func() { before = v.readBalance(b) }) {
			continue
		}
		name := b.name(v.Language)
		if (b.measure == unitsHeld || b.measure == creditsHeld) && b.party == f.party && slices.Contains(f.traded, b.instrument) {
			if net := f.unsettled(b.instrument); net != 0 {
				before, name = before+int64(net), v.T("%v（含待交收）", "%v, with unsettled trades", name)
			}
		}
		after := f.added[b]
		if !f.replaced[b] {
			after += before
		}
		if after < 0 && b.isAsset() && !slices.ContainsFunc(f.operations, takesAtMost) {
			overdrawn = append(overdrawn, v.T("%v不足，还差%v（%v）。", "%v: short by %v (%v).",
				name, b.cell(v.Language, -after).Text, f.Account(b.party)))
		}
		if after != before {
			t.Row(f.rowName(b.party, name), b.cell(v.Language, before), b.cell(v.Language, after))
		}
	}
	for _, row := range f.settings {
		t.Row(row...)
	}
	if f.fees != 0 {
		total := page.Fact{Label: v.T("含手续费共支付", "You pay, with fees"), Value: v.Show(f.paid)}
		if f.paid < 0 {
			total = page.Fact{Label: v.T("扣除手续费后收入", "You receive, after fees"), Value: v.Show(-f.paid)}
		}
		blocks = append(blocks, page.Heading(v.T("费用", "Costs")), page.Facts{{Label: v.T("手续费", "Fees"), Value: v.Show(f.fees)}, total})
	}
	if len(t.Rows) > 0 {
		blocks = append(blocks, t)
		for _, a := range f.assumptions {
			blocks = append(blocks, page.Paragraph(a.In(v.Language)))
		}
	}
	return blocks, overdrawn
}

// takesAtMost reports whether an operation can succeed with less than its forecast.
func takesAtMost(op tx.Operation) bool {
	return op.GetTakeBest().GetSide() == tx.Buy || op.GetOffset().GetOrRest()
}

func (f *forecast) rowName(party, name string) page.Cell {
	if party == f.v.self.Id {
		return page.Cell{Text: name}
	}
	return page.Cell{Text: name, Note: f.Account(party)}
}

func (f *forecast) assume(zh, en string) { f.assumptions = appendNew(f.assumptions, text(zh, en)) }

func (f *forecast) add(b balance, n int64) {
	f.balances = appendNew(f.balances, b)
	f.added[b] += n
}

func (f *forecast) replace(b balance, n tx.Tonnes) {
	f.added[b], f.replaced[b] = 0, true
	f.add(b, int64(n))
}

// reduce adds a row for the tonnes of one record.
func (f *forecast) reduce(party, name string, before, by tx.Tonnes) {
	f.settings = append(f.settings, []any{f.rowName(party, name), page.Decimal(f.v.Show(before)), page.Decimal(f.v.Show(before - by))})
}

// units changes allowances or CCER. Of CCER only the total is shown.
func (f *forecast) units(party string, m measure, instrument string, n tx.Tonnes) {
	if !f.isCCER(instrument) {
		f.add(balance{party: party, measure: m, instrument: instrument}, int64(n))
	} else if m == unitsHeld {
		f.add(balance{party: party, measure: creditsHeld, instrument: instrument}, int64(n))
	}
}

func (f *forecast) transfer(from, to, instrument string, n tx.Tonnes) {
	f.units(from, unitsHeld, instrument, -n)
	f.units(to, unitsHeld, instrument, n)
}

func (f *forecast) obligation(party string, m measure, year tx.Year, n tx.Tonnes) {
	f.add(balance{party: party, measure: m, year: year}, int64(n))
}

func (f *forecast) movement(message any) {
	if instrument, tonnes := fromRegistry(message); tonnes != 0 {
		f.units(f.party, unitsInRegistry, instrument, -tonnes)
	}
	switch o := message.(type) {
	case *tx.Deposit:
		f.add(balance{party: o.Party, measure: moneyHeld}, int64(o.Amount))
	case *tx.Withdraw:
		f.add(balance{party: o.Party, measure: moneyHeld}, -int64(o.Amount))
		f.assume(lockedMoneyAdvice.ZH, lockedMoneyAdvice.EN)
	case *tx.MoveHolding:
		n := o.Tonnes
		if o.To == tx.TradingAvailable {
			n = -n
		}
		f.units(f.party, unitsInRegistry, o.Instrument, n)
		f.units(f.party, unitsInTrading, o.Instrument, -n)
	case *tx.Transfer:
		f.transfer(f.party, o.To, o.Instrument, o.Tonnes)
	case *tx.TransferByLaw:
		f.transfer(o.From, o.To, o.Instrument, o.Tonnes)
		if o.Kind != tx.Judicial { // a judicial transfer debits frozen units
			f.units(o.From, unitsInRegistry, o.Instrument, -o.Tonnes)
		}
	case *tx.Pledge:
		f.units(f.party, unitsPledged, o.Instrument, o.Tonnes)
	case *tx.Freeze:
		f.units(o.Party, unitsFrozen, o.Instrument, o.Tonnes)
	case *tx.Unfreeze: // a court may read its freezes, but no holding
		if v, r := f.v, f.freeze(o.Freeze); r.Party != "" {
			f.reduce(r.Party, v.T("%[2]v项下%[1]v冻结量", "%v frozen under %v", r.Instrument, r.Document), r.Tonnes, o.Tonnes)
		}
	case *tx.ReleasePledge:
		if v, r := f.v, f.pledge(o.Registration); r.Pledgor != "" {
			f.reduce(r.Pledgor, v.T("%[2]v项下%[1]v质押量", "%v pledged under %v", r.Instrument, r.Registration), r.Tonnes, r.Tonnes)
		}
	case *tx.RepayReceivable:
		f.units(f.party, unitsHeld, o.Instrument, -o.Tonnes)
		f.units(f.party, unitsOwed, o.Instrument, -o.Tonnes)
	case *tx.MergeAccounts:
		f.v.attempt(func() {
			for _, h := range f.v.holdings(o.From) {
				f.transfer(o.From, o.To, h.Instrument, h.Tonnes)
			}
			for _, m := range f.v.money(o.From) {
				f.add(balance{party: o.From, measure: moneyHeld}, -int64(m.Amount))
				f.add(balance{party: o.To, measure: moneyHeld}, int64(m.Amount))
			}
		})
	case *tx.RegisterReduction:
		f.units(o.To, unitsHeld, o.Batch, o.Tonnes)
	case *tx.TradeCCER:
		f.transfer(o.Seller, o.Buyer, o.Batch, o.Tonnes)
	case *tx.RecordCCERTrade:
		f.transfer(o.Seller, o.Buyer, o.Batch, o.Tonnes)
	case *tx.CancelCCER:
		f.units(f.party, unitsHeld, o.Batch, -o.Tonnes)
	case *tx.RetireCCER:
		f.units(f.party, unitsHeld, o.Batch, -o.Tonnes)
	}
}

func (f *forecast) compliance(message any) {
	switch o := message.(type) {
	case *tx.SetObligation:
		f.replace(balance{party: o.Entity, measure: tonnesDue, year: o.Year}, o.Tonnes)
	case *tx.IssueAllowances:
		company := cmp.Or(o.Beneficiary, o.To)
		if o.Stage == tx.Adjustment {
			f.units(company, tonnesAdjusted, o.Instrument, o.Tonnes)
		} else {
			f.replace(balance{party: company, measure: tonnesAllocated, instrument: o.Instrument}, o.Tonnes)
		}
	case *tx.Surrender:
		f.obligation(f.party, tonnesNotApplied, o.Year, -o.Tonnes)
	case *tx.SurrenderOnBehalf:
		f.obligation(o.Beneficiary, tonnesNotApplied, o.Year, -o.Tonnes)
	case *tx.Offset:
		f.units(f.party, unitsHeld, o.Batch, -o.Tonnes)
		if f.obligation(f.party, tonnesNotApplied, o.Year, -o.Tonnes); o.OrRest {
			f.assume("按全部数量均可抵销计算。", "This assumes that the whole quantity can be offset.")
		}
	case *tx.ForceSurrender:
		f.forced(o)
	case *tx.DecideApplication:
		f.decision(o)
	case *tx.WithdrawApplication:
		if a := f.application(f.party, o.Application); a != nil {
			f.decision(a.Decision(false))
		}
	}
}

func (f *forecast) forced(o *tx.ForceSurrender) {
	v, due, parameters := f.v, f.obligationOf(o.Entity, o.Year), f.parameters()
	var usable tx.Tonnes
	if !v.attempt(func() {
		holdings := v.holdings(o.Entity)
		for _, l := range v.instruments() {
			if h := holding(holdings, l.Instrument); pays(parameters, l.Vintage, o.Year) {
				out, err := v.desk.client.GetAllocation(v.ctx, &api.GetAllocationRequest{Entity: o.Entity, Instrument: l.Instrument})
				v.failUnlessMissing(err)
				usable += available(&h) + out.GetAllocation().AtRegion
			}
		}
	}) {
		return
	}
	taken := min(usable, stillDue(&due))
	f.obligation(o.Entity, tonnesCovered, o.Year, taken)
	if f.obligation(o.Entity, tonnesNotApplied, o.Year, -taken); taken < stillDue(&due) {
		f.assume("未计入卖出申报锁定的配额，这部分也可能被清缴。",
			"This leaves out allowances in sell orders, which may be taken too.")
	}
}

func (f *forecast) decision(o *tx.DecideApplication) {
	counts := tonnesNotApplied
	if o.Approved {
		counts = tonnesCovered
	}
	if o.Kind != tx.CancellationApplication && o.Kind != tx.CarryOverApplication {
		f.obligation(cmp.Or(o.Beneficiary, o.Applicant), counts, o.Year, o.Tonnes)
	}
	switch {
	case o.Approved && o.Batch == "":
		f.units(o.Applicant, unitsHeld, o.Instrument, -o.Tonnes)
		if o.Kind == tx.CarryOverApplication {
			to := find(f.instruments(), func(l tx.Listing) bool { return l.Vintage == o.Year })
			f.units(o.Applicant, unitsHeld, to.Instrument, o.Tonnes)
		}
	case o.Approved: // the credits left the holding with the application
	case o.Batch != "":
		f.units(o.Applicant, unitsHeld, o.Batch, o.Tonnes)
	default:
		f.units(o.Applicant, unitsInRegistry, o.Instrument, o.Tonnes)
	}
}

func (f *forecast) trading(message any) {
	switch o := message.(type) {
	case *tx.PlaceOrder:
		f.trade(o.Instrument, o.Side, o.Tonnes, o.Price)
	case *tx.TakeBest:
		f.trade(o.Instrument, o.Side, o.Tonnes, o.Price)
		f.assume("这是最不利的情形：实际按盘口价格成交。", "That is the worst case: it trades at the prices of the book.")
	case *tx.OfferBlock:
		f.trade(o.Instrument, o.Side, o.Tonnes, o.Price)
	case *tx.TakeOrders:
		for _, p := range o.Picks {
			f.trade(o.Instrument, o.Side, p.Tonnes, p.Price)
		}
	case *tx.AcceptBlock:
		if side, _ := f.acceptance(o); side != 0 {
			f.trade(o.Instrument, side, o.Tonnes, o.Price)
		}
	case *tx.Bid:
		if s := f.session(o.Session); s.Auction { // it has no fees
			f.exchange(s.Instrument, tx.Buy, o.Tonnes, o.Price, "")
		} else if s.Session != "" {
			f.trade(s.Instrument, tx.Buy, o.Tonnes, o.Price)
		}
	case *tx.WithdrawAllOrders:
		for _, order := range remembered(f.lookup, "", func() ([]tx.OrderRecord, error) { return f.v.openOrders(), nil }) {
			if order.Party == f.party {
				f.withdrawal(order)
			}
		}
	case *tx.WithdrawOrder:
		f.withdrawal(f.order(f.party, o.Reference))
	case *tx.RemoveOrder:
		f.withdrawal(f.order(o.Party, o.Reference))
	}
}

func (f *forecast) trade(instrument string, side tx.Side, tonnes tx.Tonnes, price tx.Fen) {
	market, payer := "allowance", "buy"
	if f.isCCER(instrument) {
		market = "ccer"
	}
	if side == tx.Sell {
		payer = "sell"
	}
	f.exchange(instrument, side, tonnes, price, f.parameters()["fee."+market+"."+payer])
}

func (f *forecast) exchange(instrument string, side tx.Side, tonnes tx.Tonnes, price tx.Fen, feeRate string) {
	cost, ok := tx.Amount(tonnes, price)
	if !ok {
		return
	}
	fee := tx.Fen(parameterShare(feeRate).Of(int64(cost)))
	if side == tx.Sell {
		tonnes, cost = -tonnes, -cost
		f.units(f.party, unitsInTrading, instrument, tonnes)
	}
	f.fees, f.paid, f.traded = f.fees+fee, f.paid+cost+fee, appendNew(f.traded, instrument)
	f.units(f.party, unitsHeld, instrument, tonnes)
	f.add(balance{party: f.party, measure: moneySpendable}, -int64(cost+fee))
	f.assume("按所列价格全部成交并完成交收计算。", "This assumes that all of it trades at these prices, and is settled.")
}

func (f *forecast) withdrawal(o tx.OrderRecord) {
	if v := f.v; o.Reference != "" {
		name := v.T("%v%v（每吨%v）的未成交量", "Open of the order to %v %v at %v", v.Term(o.Side), o.Instrument, o.LimitPrice)
		open := o.Quantity - o.Filled
		f.reduce(o.Party, name, open, open)
		if locked, _ := tx.Amount(open, o.LimitPrice); o.Side == tx.Buy { // the ledger has computed it
			f.add(balance{party: o.Party, measure: moneySpendable}, int64(locked+o.FeeLocked))
		} else {
			f.units(o.Party, unitsInTrading, o.Instrument, open)
		}
	}
}
