package trading

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

func biddingTicket(v *core.Visit, s *biddingSale, c *biddingRules) *page.Form {
	f := &page.Form{Title: v.T("出价", "Your bid"), Action: biddingLink(v, s.Session), Buttons: v.ContinueButton(),
		Below: []page.Block{biddingTotal(v, s, c)}, Fields: []page.Field{
			form.Field[tx.Tonnes](v.Language, "tonnes", core.FieldLabel[tx.Bid](v, "Tonnes")),
			form.Field[tx.Fen](v.Language, "price", core.FieldLabel[tx.Bid](v, "Price")),
		}}
	f.Fields[1].Hint = v.Show(biddingSealed)
	if s.Day > v.Head.Day {
		f.Title, f.Search = v.T("试算所需资金", "Work out the money you need"), true
		f.Buttons = []page.Button{{Label: v.T("试算", "Calculate"), Secondary: true}}
	}
	return f
}

// biddingTotal prices what is typed.
func biddingTotal(v *core.Visit, s *biddingSale, c *biddingRules) *page.OrderTotal {
	total := &page.OrderTotal{Source: biddingLink(v, s.Session) + "/total"}
	bid := tx.Pick{Price: core.TypedSoFar[tx.Fen](v, "price"), Tonnes: core.TypedSoFar[tx.Tonnes](v, "tonnes")}
	if bid.Price <= 0 || bid.Tonnes <= 0 {
		total.Prompt = v.T("填写数量和出价后，这里显示须锁定的资金。", "Enter a quantity and a price to see the money that the bid locks.")
		return total
	}
	rate := marketListing{}.feeRate(c.parameters, tx.Buy)
	if s.Auction {
		rate.Numerator = 0
	}
	locked := addOrderSum(v, total, tx.Buy, rate, bid)
	total.Sum.Label = v.T("最多支付", "You pay at most")
	if v.In.Failed() { // the fields have their errors
		return total
	}
	if money := domain.Spendable(domain.OwnMoney(v)); locked > money {
		total.Warn(v.T("可用资金还差%v。", "You are %v short.", locked-money))
	}
	total.Warn(biddingSizeProblem(v, s, c, bid.Tonnes))
	total.Warn(biddingPriceProblem(v, s, bid.Price))
	return total
}

func biddingPriceProblem(v *core.Visit, s *biddingSale, price tx.Fen) string {
	if price < s.Floor {
		return v.T("每吨出价不得低于%v。", "Bid at least %v a tonne.", s.Floor)
	} else if s.Ceiling > 0 && price > s.Ceiling {
		return v.T("每吨出价不得高于%v。", "Bid at most %v a tonne.", s.Ceiling)
	}
	return ""
}

func biddingSizeProblem(v *core.Visit, s *biddingSale, c *biddingRules, tonnes tx.Tonnes) string {
	switch {
	case s.Auction:
		if left := c.mayBid(s, biddingOwnBids(v, s)); tonnes > left {
			return v.T("本单位尚可申报%v。请减少数量，或先撤回已有出价。", "You may still bid for %v. Enter less, or first withdraw a bid.", left)
		}
	case tonnes > s.Tonnes:
		return v.T("本场仅出售%v，请减少数量。", "Only %v are on offer. Enter less.", s.Tonnes)
	}
	return ""
}

func showBiddingTotal(v *core.Visit) *page.Page {
	s := biddingSession(v, v.Request.PathValue("session"))
	if s == nil {
		return v.NotFound()
	}
	return totalPage(v, biddingTotal(v, s, biddingRulesOn(v, s.Day)))
}

func submitBiddingTicket(v *core.Visit) {
	s := biddingSession(v, v.Request.PathValue("session"))
	if s == nil || !biddingBuys(v, s) {
		v.NotFound()
		return
	}
	bid := &tx.Bid{Session: s.Session, Tonnes: form.Get[tx.Tonnes](v.In, "tonnes"), Price: form.Get[tx.Fen](v.In, "price")}
	signing.ProposeWith(v, func(no *tx.Rejection) {
		if no.Reason == tx.OutsideHours {
			v.In.Fail("", "现在不能在此出价。%v", "You cannot bid here now. %v", biddingNext(v, s, biddingRulesOn(v, s.Day)))
		}
	}, bid)
}
