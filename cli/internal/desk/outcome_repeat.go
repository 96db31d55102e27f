package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/openorders"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// repetition says that a draft was found booked. Its lines say that orders may be open after a withdrawal of all orders
// that is not known to be new. It is nil if there is nothing to say.
func (o *achievement) repetition(d *draft.Draft, done []tx.Operation) *page.Message {
	v, last := o.v, d.Parts[len(d.Parts)-1]
	if last.Booking == api.BookingNew {
		return nil
	}
	found := last.Booking == api.BookingFound
	m := &page.Message{Tone: page.Waiting, Title: v.T("已登记", "Booked")}
	if found {
		m.Title = v.T("此业务早已登记（%v），本次请求未作任何变更。", "Booked earlier, at %v. This request changed nothing.",
			last.Receipt.GetTime())
	}
	switch open, known := o.ordersOpen(done); {
	case open && found:
		m.Tone, m.Lines = page.Bad, []string{v.T("仍有未成交申报，本次未撤销任何申报。如需撤销，请重新发起撤单。",
			"Orders are open, and this withdrew nothing now. To end them, sign a new withdrawal.")}
	case open:
		m.Lines = []string{v.T("仍有未成交申报。如需撤销，请重新发起撤单。", "Orders are open. To end them, sign a new withdrawal.")}
	case !known:
		m.Lines = []string{v.T("未能核对是否仍有未成交申报。", "The desk could not check whether orders are open.")}
	case !found:
		return nil
	}
	return m
}

// ordersOpen looks for orders that withdrawals of all orders would end if they were new. An exchange sees its market.
func (o *achievement) ordersOpen(done []tx.Operation) (open, known bool) {
	known = true
	open = slices.ContainsFunc(done, func(op tx.Operation) bool {
		trader := o.party
		if removal := op.GetRemoveAllOrders(); removal != nil {
			trader = removal.Party
		} else if op.GetWithdrawAllOrders() == nil {
			return false
		}
		found, err := openorders.Any(o.v.ctx, o.v.desk.client, trader, op.GetWithdrawAllOrders())
		known = known && err == nil && o.party == o.v.self.Id
		return known && found
	})
	return open, known
}
