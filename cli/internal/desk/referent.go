package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// mostForecast bounds the operations for which one page queries the present state.
const mostForecast = 100

// referent is a record that an operation names only by its number. It is a node's word, and is not signed.
type referent struct {
	// title is empty if the operation refers to no record, and facts if the record cannot be read.
	title string
	facts page.Facts
	// holder owns the allowances, where that is not the sender.
	holder, instrument string
	side               tx.Side
	// tonnes is set if the operation has no quantity of its own.
	tonnes tx.Tonnes
}

func (l *lookup) referent(op *tx.Operation) (r referent) {
	v, message := l.v, form.Message(op)
	found := func(zh, en string, ok bool) bool {
		r.title = v.T(zh, en)
		return ok
	}
	fact := func(zh, en string, value any) {
		if shown := v.Show(value); shown != "" && shown != page.None {
			r.facts = append(r.facts, page.Fact{Label: v.T(zh, en), Value: shown})
		}
	}
	vintage := func(instrument string) {
		r.instrument = instrument
		fact("品种", "Vintage", instrument)
	}
	switch o := message.Addr().Interface().(type) {
	case *tx.AcceptBlock:
		if side, other := l.acceptance(o); found("所接受的报价", "The offer", side != 0) {
			r.side = side
			fact("本方买卖方向", "Your side", v.Label(side))
			fact("对手方", "Counterparty", cmp.Or(l.Account(other), v.T("成交前不披露", "Not disclosed before the trade")))
		}
	case *tx.Unfreeze:
		if f := l.freeze(o.Freeze); found("所涉冻结", "The freeze", f.Party != "") {
			r.holder = f.Party
			fact("被冻结单位", "Holder", l.Account(f.Party))
			vintage(f.Instrument)
			fact("现冻结量", "Frozen now", f.Tonnes)
		}
	case *tx.RestrictAccount:
		if p := l.record(o.Party); found("账户现状", "The account now", p.Id != "") {
			fact("账户状态", "Account status", v.accountState(&p).Text)
		}
	case *tx.ReleasePledge:
		if p := l.pledge(o.Registration); found("所涉质押", "The pledge", p.Pledgor != "") {
			r.holder, r.tonnes = p.Pledgor, p.Tonnes
			fact("出质人", "Pledgor", l.Account(p.Pledgor))
			vintage(p.Instrument)
			fact("数量", "Quantity", p.Tonnes)
			fact("解除条件", "Condition of release", p.Condition)
		}
	case *tx.WithdrawOrder, *tx.RemoveOrder:
		order := l.order(cmp.Or(op.GetRemoveOrder().GetParty(), l.party), signed.Get[string](message, "Reference"))
		if found("所涉申报", "The order", order.Reference != "") {
			r.side, r.tonnes = order.Side, order.Quantity-order.Filled
			fact("买卖方向", "Side", v.Label(order.Side))
			vintage(order.Instrument)
			fact("价格", "Price", order.LimitPrice)
			fact("已成交", "Traded", order.Filled)
			fact("未成交", "Not traded", r.tonnes)
		}
	case *tx.WithdrawApplication:
		if a := l.application(l.party, o.Application); found("所涉申请", "The application", a != nil) {
			r.tonnes = a.Tonnes
			fact("申请事项", "Subject", v.subject(a))
			vintage(a.Instrument + a.Batch)
			fact("数量", "Quantity", a.Tonnes)
			fact("提交日", "Submitted", a.Submitted)
		}
	case *tx.Bid, *tx.ScheduleBidding, *tx.AmendBidding, *tx.CancelBidding, *tx.WithdrawBidding, *tx.ConcludeBidding,
		*tx.AnnounceBidding, *tx.RescheduleBidding, *tx.AmendAuction, *tx.RescheduleAuction, *tx.CancelAuction:
		if s := l.session(signed.Get[string](message, "Session")); found("所涉竞价场次", "The session", s.Session != "") {
			if !s.Auction {
				r.holder = s.Seller
			}
			fact("卖方", "Seller", l.Account(s.Seller))
			vintage(s.Instrument)
			fact("出售数量", "On offer", s.Tonnes)
			fact("成交方式", "Pricing", v.Label(s.Mode))
			if fact("竞价日", "Day", s.Day); s.Floor > 0 {
				fact("底价", "Floor price", s.Floor)
			}
		}
	case *tx.CloseYear:
		risks := remembered(l, o.Year, func() ([]tx.Risk, error) { return v.risks(api.ListRisksRequest{Year: o.Year}), nil })
		if s := summarize(risks); found("所涉履约年度", "The obligation year", s.firms > 0) {
			fact("清缴期限", "Deadline", deadline(l.parameters(), o.Year))
			fact("尚未足额清缴的单位数", "Companies that have not surrendered in full", s.firms-s.fulfilled)
			fact("尚未清缴", "Not yet surrendered", s.due-s.covered)
		}
	case *tx.ForceSurrender:
		if due := l.obligationOf(o.Entity, o.Year); found("所涉清缴义务", "The obligation", due.Year != 0) {
			fact("应清缴", "Due", due.Due)
			fact("尚未清缴", "Not yet surrendered", stillDue(&due))
		}
	}
	return r
}

// referents shows the records that operations refer to, as they stand now.
func (l *lookup) referents(operations []tx.Operation) (blocks []page.Block) {
	shown := 0
	for i := range operations {
		r := l.referent(&operations[i])
		if r.title == "" {
			continue
		} else if shown++; shown > mostForecast {
			return append(blocks, page.Paragraph(l.v.T("仅显示前%v项所涉记录。", "Only the first %v records are shown.", mostForecast)))
		}
		var content page.Block = r.facts
		if r.facts == nil {
			content = page.Paragraph(l.v.T("未能读取该记录：它不存在、已结束，或您目前无法查看。",
				"The record could not be read: it does not exist, has ended, or is not available to you now."))
		}
		blocks = append(blocks, page.Heading(r.title), content)
	}
	return blocks
}

// acceptance returns the side that the sender takes, and the other party if the ledger discloses it.
func (l *lookup) acceptance(o *tx.AcceptBlock) (side tx.Side, other string) {
	for _, t := range l.trades(o.Day) { // an accepted offer is no longer listed
		if t.Buy.Party == l.party && t.Buy.Reference == o.Reference {
			return tx.Buy, t.Sell.Party
		} else if t.Sell.Party == l.party && t.Sell.Reference == o.Reference {
			return tx.Sell, t.Buy.Party
		}
	}
	offers := remembered(l, o.Instrument, func() ([]tx.BulkOffer, error) { return l.v.bulkOffers(o.Instrument), nil })
	if offer := find(offers, func(b tx.BulkOffer) bool { return b.Order == o.Order }); offer.Order != 0 && o.Day == l.v.tradingDay() {
		return offer.Side.Opposite(), offer.Party
	}
	return 0, ""
}

func (v *visit) tradingDay() tx.Day { return cmp.Or(v.head.OpenDay, v.head.Day) }

// find returns the first match, or the zero value.
func find[T any](all []T, matches func(T) bool) (found T) {
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i]
	}
	return found
}
