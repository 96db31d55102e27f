package trading

import (
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// biddingAction is the entry of an operation on a session or an auction. Its form first asks for the session, and then
// shows the limits that follow from the session's terms.
type biddingAction struct {
	core.Action
	// auction is set if the operation is only for auctions, and amends if its form starts with the present terms.
	auction, amends bool
	// applies reports whether a session allows the operation now. It is nil if the operation creates the session.
	applies func(*biddingSale) bool
	// button labels the operation on a session's page. It is empty if there is no button.
	button page.Text
	// effect says what happens to bids and allowances, and who else signs.
	effect page.Text
}

// entry completes the action with what all operations on sessions share.
func (a *biddingAction) entry() *core.Action {
	e := a.Action
	e.Heading, e.Show, e.Read = domain.UnderBidding, a.show, a.read
	if a.applies == nil {
		e.Fields, e.Ended = core.Fields{"Session": newSessionNumber}, sessionEnded
	} else {
		e.Fields, e.Referent = core.Fields{"Session": {Label: sessionLabel}}, referToSession
	}
	maps.Copy(e.Fields, a.Fields)
	if e.Result == nil {
		e.Result = reportSession
	}
	return &e
}

func sessionIn(phases ...biddingPhase) func(*biddingSale) bool {
	return func(s *biddingSale) bool { return !s.Auction && s.in(phases...) }
}

func auctionIn(phases ...biddingPhase) func(*biddingSale) bool {
	return func(s *biddingSale) bool { return s.Auction && s.in(phases...) }
}

var (
	sessionLabel     = text("场次", "Session")
	newSessionNumber = core.Field{Label: text("场次编号", "Session number"), Is: form.NewName | form.Unique,
		Hint: text("编号将公开。可以沿用建议的编号。", "It will be public. You can keep this suggestion.")}
	sessionDay     = core.Field{Label: text("竞价日", "Trading day")}
	amendedTerm    = core.Field{Is: form.UnsetAtZero}
	reserveHint    = text("每吨的最低出价。", "The lowest price per tonne that may be bid.")
	biddingNewSlot = text("其他条件不变。原有出价已失效，资金已解锁，买方须重新出价。",
		"The other terms stay. Earlier bids have lapsed and their money is free, so bidders must bid again.")
	biddingSealed = text("出价后资金锁定，竞价结束前可撤回。其他交易主体看不到出价。",
		"A bid locks its money, and can be withdrawn until the slot ends. No other trader sees it.")
)

// biddingActions are in the order of their buttons: the usual next step of a phase comes first.
var biddingActions = []*biddingAction{
	{Action: core.Action{Op: new(tx.ApplyBidding), Verb: text("申请单向竞价", "apply for a bidding session")},
		effect: text("竞价日由交易机构确定。申请时不锁定配额，公告中不披露卖方。",
			"The exchange sets the day. Applying locks no allowances, and the announcement does not name you.")},
	{Action: core.Action{Op: new(tx.AnnounceAuction), Verb: text("公告拍卖", "announce the auction"),
		Shortcut: tx.Ministry, Fields: core.Fields{"Day": sessionDay, "Reserve": {Hint: reserveHint}}},
		auction: true,
		effect: text("须由注册登记机构会签，登记后即向所有人公开。配额在买方付款时才发放。",
			"The registry signs too, and the auction is then public. Allowances are issued only when the winners pay.")},
	{Action: core.Action{Op: new(tx.Bid), Verb: text("提交竞买申报", "place the bid"), Concerns: domain.ConcernsSender,
		Ended: orderEnded, Fields: core.Fields{"Price": {Label: text("出价（每吨）", "Price per tonne")}}},
		applies: (*biddingSale).takesBids, effect: biddingSealed},
	{Action: core.Action{Op: new(tx.ScheduleBidding), Verb: text("排定单向竞价", "schedule the bidding session"),
		Shortcut: tx.Exchange, Fields: core.Fields{"Day": sessionDay}},
		button: text("排期", "Schedule"), applies: sessionIn(biddingApplied),
		effect: text("排期后场次即公开，但不披露卖方。账本将自动锁定配额、接受出价并确定结果。",
			"The session becomes public, without its seller. The ledger then locks the allowances, takes bids and picks the winners.")},
	{Action: core.Action{Op: new(tx.AnnounceBidding), Verb: text("公告单向竞价", "announce the bidding session")},
		button: text("公告", "Announce"), applies: sessionIn(biddingApplied),
		effect: text("竞价于当前交易日立即开始，须在收市前确定结果。",
			"The session opens at once, on the open trading day. Conclude it before the close.")},
	{Action: core.Action{Op: new(tx.ConcludeBidding), Verb: text("确定竞价结果", "conclude the bidding session"),
		Result: reportConclusion},
		button: text("确定结果", "Conclude"), applies: (*biddingSale).openOutside,
		effect: text("账本按价格优先、时间优先确定成交，并解锁未成交的资金和配额。此后不再接受出价。",
			"The ledger picks the winners by price and then time, and unlocks the rest. No further bid is accepted.")},
	{Action: core.Action{Op: new(tx.RescheduleBidding), Verb: text("重新排定单向竞价", "reschedule the bidding session"),
		Fields: core.Fields{"Day": sessionDay, "Document": document}},
		button: text("重新排期", "Set a new slot"), applies: sessionIn(biddingNotHeld), effect: biddingNewSlot},
	{Action: core.Action{Op: new(tx.RescheduleAuction), Verb: text("重新排定拍卖", "reschedule the auction"),
		Fields: core.Fields{"Day": sessionDay, "Document": document}},
		auction: true, button: text("重新排期", "Set a new slot"), applies: auctionIn(biddingNotHeld), effect: biddingNewSlot},
	{Action: core.Action{Op: new(tx.AmendBidding), Verb: text("变更单向竞价", "amend the bidding session"),
		Fields: core.Fields{"Tonnes": amendedTerm, "From": amendedTerm, "Until": amendedTerm, "Document": document,
			"LowFloor": {Is: form.Checkbox | form.UnsetAtZero}, "CloseFloor": {Is: form.Checkbox | form.UnsetAtZero}}},
		amends: true, button: text("变更", "Amend"), applies: sessionIn(biddingApplied, biddingComing),
		effect: text("只能在竞价开始前变更，因此不影响任何出价。除申请有效期内的延期外，须由卖方会签；已锁定的配额随之调整。",
			"No bid is affected, because changes end when the slot begins. The seller signs too, except for a postponement "+
				"while its application is valid. Its locked allowances are adjusted.")},
	{Action: core.Action{Op: new(tx.AmendAuction), Verb: text("变更拍卖", "amend the auction"),
		Fields: core.Fields{"Tonnes": amendedTerm, "From": amendedTerm, "Until": amendedTerm, "Document": document,
			"Reserve": {Is: form.UnsetAtZero, Hint: reserveHint}}},
		auction: true, amends: true, button: text("变更", "Amend"), applies: auctionIn(biddingComing),
		effect: text("只能在竞价开始前变更，因此不影响任何出价。须由注册登记机构会签，签齐前原条件仍然有效。",
			"No bid is affected, because changes end when the slot begins. The present terms apply until the registry has signed too.")},
	{Action: core.Action{Op: new(tx.CancelBidding), Verb: text("取消单向竞价", "cancel the bidding session"),
		Fields: core.Fields{"Document": document}},
		button: text("取消场次", "Cancel the session"), applies: (*biddingSale).cancellable,
		effect: text("只能在没有有效出价时取消。卖方的配额随即解锁，卖方可以重新申请。",
			"This is possible only while no bid stands. The seller's allowances are unlocked, and it can apply again.")},
	{Action: core.Action{Op: new(tx.CancelAuction), Verb: text("取消拍卖", "cancel the auction"),
		Fields: core.Fields{"Document": document}},
		auction: true, button: text("取消拍卖", "Cancel the auction"), applies: auctionIn(biddingComing, biddingNotHeld),
		effect: text("只能在没有有效出价时取消，不发放任何配额。须由注册登记机构会签。",
			"This is possible only while no bid stands. Nothing is issued. The registry signs too.")},
	{Action: core.Action{Op: new(tx.WithdrawBidding), Verb: text("撤回单向竞价申请", "withdraw the bidding application")},
		button: text("撤回申请", "Withdraw"), applies: sessionIn(biddingApplied),
		effect: text("撤回后可以用新的编号重新申请。", "You can apply again under a new number.")},
}

// ownBiddingActions are the buttons of the desk's role, with today's engine.
func ownBiddingActions(v *core.Visit) []*biddingAction {
	otherEngine := "ScheduleBidding"
	if biddingByLedger(v) {
		otherEngine = "AnnounceBidding"
	}
	return slices.DeleteFunc(slices.Clone(biddingActions), func(a *biddingAction) bool {
		return a.button.EN == "" || a.Name() == otherEngine || !v.MayAsk(a.Name())
	})
}

func biddingButtons(v *core.Visit, actions []*biddingAction, s *biddingSale) (buttons page.Buttons) {
	for _, a := range actions {
		if a.applies(s) {
			buttons = append(buttons, page.Link{Text: v.Show(a.button), Href: v.Action(a.Name(), "Session", s.Session)})
		}
	}
	return buttons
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
