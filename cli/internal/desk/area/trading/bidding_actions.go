package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state"
	"carbonledger/tx"
)

// biddingAction is an operation on a session or an auction.
type biddingAction struct {
	operation string
	// button is empty if a session's page has none for it.
	button page.Text
	// applies is nil for an operation that creates the session.
	applies func(*biddingSale) bool
	// effect says what happens to bids and allowances, and who else signs.
	effect page.Text
}

// biddingWhen matches the auctions, or the other sessions, in some phases.
func biddingWhen(auction bool, phases ...biddingPhase) func(*biddingSale) bool {
	return func(s *biddingSale) bool { return s.Auction == auction && s.in(phases...) }
}

func biddingCancellable(s *biddingSale) bool {
	if s.outside() && s.in(biddingOpen) { // until its first bid
		return s.Orders == 0 || s.Orders == 1 && s.SellReference != ""
	}
	return !s.Auction && s.in(biddingApplied, biddingComing, biddingNotHeld, biddingUnconcluded)
}

var (
	biddingNewSlot = text("其他条件不变。原有出价已失效，资金已解锁，买方须重新出价。",
		"The other terms stay. Earlier bids have lapsed and their money is free, so bidders must bid again.")
	biddingSealed = text("出价后资金锁定，竞价结束前可撤回。其他交易主体看不到出价。",
		"A bid locks its money, and can be withdrawn until the slot ends. No other trader sees it.")
)

// biddingActions has the usual next step of a phase first.
var biddingActions = []*biddingAction{
	{operation: "ApplyBidding", effect: text(
		"竞价日由交易机构确定。申请时不锁定配额，公告中不披露卖方。",
		"The exchange sets the day. Applying locks no allowances, and the announcement does not name you.")},
	{operation: "AnnounceAuction", effect: text(
		"须由注册登记机构会签，登记后即向所有人公开。配额在买方付款时才发放。",
		"The registry signs too, and the auction is then public. Allowances are issued only when the winners pay.")},
	{operation: "Bid", effect: biddingSealed,
		applies: func(s *biddingSale) bool { return s.in(biddingComing, biddingOpen) && !s.outside() }},
	{"ScheduleBidding", text("排期", "Schedule"), biddingWhen(false, biddingApplied), text(
		"排期后场次即公开，但不披露卖方。账本将自动锁定配额、接受出价并确定结果。",
		"The session becomes public, without its seller. The ledger then locks the allowances, takes bids and picks the winners.")},
	{"AnnounceBidding", text("公告", "Announce"), biddingWhen(false, biddingApplied), text(
		"竞价于当前交易日立即开始，须在收市前确定结果。",
		"The session opens at once, on the open trading day. Conclude it before the close.")},
	{"ConcludeBidding", text("确定结果", "Conclude"), func(s *biddingSale) bool { return s.outside() && s.in(biddingOpen) }, text(
		"账本按价格优先、时间优先确定成交，并解锁未成交的资金和配额。此后不再接受出价。",
		"The ledger picks the winners by price and then time, and unlocks the rest. No further bid is accepted.")},
	{"RescheduleBidding", text("重新排期", "Set a new slot"), biddingWhen(false, biddingNotHeld), biddingNewSlot},
	{"RescheduleAuction", text("重新排期", "Set a new slot"), biddingWhen(true, biddingNotHeld), biddingNewSlot},
	{"AmendBidding", text("变更", "Amend"), biddingWhen(false, biddingApplied, biddingComing), text(
		"只能在竞价开始前变更，因此不影响任何出价。除申请有效期内的延期外，须由卖方会签；已锁定的配额随之调整。",
		"No bid is affected, because changes end when the slot begins. The seller signs too, except for a postponement "+
			"while its application is valid. Its locked allowances are adjusted.")},
	{"AmendAuction", text("变更", "Amend"), biddingWhen(true, biddingComing), text(
		"只能在竞价开始前变更，因此不影响任何出价。须由注册登记机构会签，签齐前原条件仍然有效。",
		"No bid is affected, because changes end when the slot begins. The present terms apply until the registry has signed too.")},
	{"CancelBidding", text("取消场次", "Cancel the session"), biddingCancellable, text(
		"只能在没有有效出价时取消。卖方的配额随即解锁，卖方可以重新申请。",
		"This is possible only while no bid stands. The seller's allowances are unlocked, and it can apply again.")},
	{"CancelAuction", text("取消拍卖", "Cancel the auction"), biddingWhen(true, biddingComing, biddingNotHeld), text(
		"只能在没有有效出价时取消，不发放任何配额。须由注册登记机构会签。",
		"This is possible only while no bid stands. Nothing is issued. The registry signs too.")},
	{"WithdrawBidding", text("撤回申请", "Withdraw"), biddingWhen(false, biddingApplied), text(
		"撤回后可以用新的编号重新申请。", "You can apply again under a new number.")},
}

// ownBiddingActions are the buttons of the desk's role, with today's engine.
func ownBiddingActions(v *core.Visit) []*biddingAction {
	rules, otherEngine := v.OwnRules(), "ScheduleBidding"
	if biddingByLedger(v) {
		otherEngine = "AnnounceBidding"
	}
	return slices.DeleteFunc(slices.Clone(biddingActions), func(a *biddingAction) bool {
		return a.button.EN == "" || a.operation == otherEngine ||
			!slices.ContainsFunc(rules, func(r state.Rule) bool { return r.Operation == a.operation })
	})
}

func biddingButtons(v *core.Visit, actions []*biddingAction, s *biddingSale) (buttons page.Buttons) {
	for _, a := range actions {
		if a.applies(s) {
			buttons = append(buttons, page.Link{Text: v.Show(a.button), Href: v.Action(a.operation, "Session", s.Session)})
		}
	}
	return buttons
}

// choices lists the sessions to which the action applies.
func (a *biddingAction) choices(v *core.Visit) (options []page.Option) {
	all := biddingSchedule(v)
	v.Attempt(func() { // a key that cannot read can still sign
		outside, _ := biddingOutside(v)
		all = slices.Concat(biddingApplications(v), all, outside)
	})
	for _, s := range all {
		if a.applies(s) {
			options = append(options, page.Option{Value: s.Session, Label: s.Session + " · " + biddingSummary(v, s)})
		}
	}
	return options
}

// biddingSubject returns the session that an operation names, if any.
func biddingSubject(message any) string {
	if m, ok := message.(interface{ GetSession() string }); ok {
		return m.GetSession()
	}
	return ""
}

// reportSession adds to a receipt the state of the session that an operation concerns.
func reportSession(o *core.Receipt, op *tx.Operation) {
	v, name := o.Visit, biddingSubject(form.Content(op))
	if m := op.GetWithdrawOrder(); m != nil {
		name = domain.FindOrder(o.Lookup, o.Party, m.Reference).Session
	}
	if name == "" || !v.Is(biddingRoles...) {
		return
	}
	o.Links = slices.Insert(o.Links, 0, page.Link{Text: v.T("查看场次%v", "Go to session %v", name), Href: biddingLink(v, name)})
	if record := domain.FindSession(o.Lookup, name); record.Session != "" {
		var next string
		if v.Attempt(func() { next = biddingNext(v, newBiddingSale(v, record), biddingRulesOn(v, record.Day)) }) {
			o.Steps = core.AppendNew(o.Steps, next)
		}
	}
}
