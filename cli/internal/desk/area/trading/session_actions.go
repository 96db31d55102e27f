package trading

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// sessionAction is the entry of an operation on a session or an auction. Its form first asks for the session, and then
// shows the limits that follow from the session's terms.
type sessionAction struct {
	core.Action
	// auction is set if the operation is only for auctions, and amends if its form starts with the present terms.
	auction, amends bool
	// applies reports whether a session allows the operation now. It is nil if the operation creates the session.
	applies func(*session) bool
	// button labels the operation on a session's page. It is empty if there is no button.
	button page.Text
	// effect says what happens to bids and allowances, and who else signs.
	effect page.Text
}

// entry completes the action with what all operations on sessions share.
func (a *sessionAction) entry() *core.Action {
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

func sessionIn(phases ...phase) func(*session) bool {
	return func(s *session) bool { return !s.Auction && s.in(phases...) }
}

func auctionIn(phases ...phase) func(*session) bool {
	return func(s *session) bool { return s.Auction && s.in(phases...) }
}

var (
	sessionLabel     = text("场次", "Session")
	newSessionNumber = core.Field{Label: text("场次编号", "Session number"), Is: form.NewName | form.Unique,
		Hint: text("编号将公开。可以沿用建议的编号。", "It will be public. You can keep this suggestion.")}
	sessionDay    = core.Field{Label: text("竞价日", "Bidding day")}
	amendedDay    = core.Field{Label: text("新竞价日", "New bidding day")}
	amendedTerm   = core.Field{Is: form.UnsetAtZero}
	reserveHint   = text("每吨的最低出价。", "The lowest price per tonne that may be bid.")
	newSlotEffect = text("其他条件不变。原有出价已失效，资金已解锁，买方须重新出价。",
		"The other terms stay. Earlier bids have lapsed and their money is free, so bidders must bid again.")
	bidEffect = text("出价后资金锁定，竞价结束前可撤回。其他交易主体看不到出价。",
		"A bid locks its money, and can be withdrawn until the slot ends. No other trader sees it.")
)

// sessionActions are in the order of their buttons: the usual next step of a phase comes first.
var sessionActions = []*sessionAction{
	{Op: new(tx.ApplyBidding), OfferedOn: "market",
		Verb: text("申请单向竞价", "apply for a bidding session"), Outcome: sessionOutcome,
		Says: text("", "apply to sell {Tonnes} of {Instrument} in the bidding session {Session}"),
		effect: text("竞价日由交易机构确定。申请时不锁定配额，公告中不披露卖方。",
			"The exchange sets the day. Applying locks no allowances, and the announcement does not name you.")},
	{Op: new(tx.AnnounceAuction), Verb: text("公告拍卖", "announce the auction"),
		Shortcut: tx.Ministry, Outcome: sessionOutcome, Fields: core.Fields{"Day": sessionDay, "Reserve": {Hint: reserveHint}},
		auction: true,
		effect: text("须由注册登记机构会签，登记后即向所有人公开。配额在买方付款时才发放。",
			"The registry signs too, and the auction is then public. Allowances are issued only when the winners pay.")},
	{Op: new(tx.Bid), OfferedOn: "market",
		Verb: text("提交竞买申报", "place the bid"), Concerns: domain.ConcernsSender, OwnResult: true, Outcome: restingOutcome,
		Says:  text("在场次{Session}以每吨{Price}竞买{Tonnes}", "bid {Price} a tonne for {Tonnes} in the session {Session}"),
		Ended: orderEnded, Fields: core.Fields{"Price": {Label: text("出价（每吨）", "Price per tonne")}},
		applies: (*session).takesBids, effect: bidEffect},
	{Op: new(tx.ScheduleBidding), Verb: text("排定单向竞价", "schedule the bidding session"),
		Shortcut: tx.Exchange, Fields: core.Fields{"Day": sessionDay},
		button: text("排期", "Schedule"), applies: sessionIn(phaseApplied),
		effect: text("排期后场次即公开，但不披露卖方。账本将自动锁定配额、接受出价并确定结果。",
			"The session becomes public, without its seller. "+
				"The ledger then locks the allowances, takes bids and picks the winners.")},
	{Op: new(tx.AnnounceBidding), Verb: text("公告单向竞价", "announce the bidding session"),
		button: text("公告", "Announce"), applies: sessionIn(phaseApplied),
		effect: text("竞价于当前交易日立即开始，须在收市前确定结果。",
			"The session opens at once, on the open trading day. Conclude it before the close.")},
	{Op: new(tx.ConcludeBidding), Verb: text("确定竞价结果", "conclude the bidding session"),
		Result: reportConclusion, Outcome: sessionOutcome,
		button: text("确定结果", "Conclude"), applies: (*session).openOutside,
		effect: text("账本按价格优先、时间优先确定成交，并解锁未成交的资金和配额。此后不再接受出价。",
			"The ledger picks the winners by price and then time, and unlocks the rest. No further bid is accepted.")},
	{Op: new(tx.RescheduleBidding), Verb: text("重新排定单向竞价", "reschedule the bidding session"),
		Fields: core.Fields{"Day": sessionDay, "Document": document},
		button: text("重新排期", "Set a new slot"), applies: sessionIn(phaseNotHeld), effect: newSlotEffect},
	{Op: new(tx.RescheduleAuction), Verb: text("重新排定拍卖", "reschedule the auction"),
		Fields:  core.Fields{"Day": sessionDay, "Document": document},
		auction: true, button: text("重新排期", "Set a new slot"), applies: auctionIn(phaseNotHeld), effect: newSlotEffect},
	{Op: new(tx.AmendBidding), Verb: text("变更单向竞价", "amend the bidding session"),
		Fields: core.Fields{"Day": amendedDay, "Tonnes": amendedTerm, "From": amendedTerm, "Until": amendedTerm, "Document": document,
			"LowFloor": {Is: form.Checkbox | form.UnsetAtZero}, "CloseFloor": {Is: form.Checkbox | form.UnsetAtZero}},
		amends: true, button: text("变更", "Amend"), applies: sessionIn(phaseApplied, phaseComing),
		effect: text("只能在竞价开始前变更，因此不影响任何出价。"+
			"除申请有效期内的延期外，须由卖方会签；已锁定的配额随之调整。",
			"No bid is affected, because changes end when the slot begins. The seller signs too, except for a postponement "+
				"while its application is valid. Its locked allowances are adjusted.")},
	{Op: new(tx.AmendAuction), Verb: text("变更拍卖", "amend the auction"),
		Fields: core.Fields{"Day": amendedDay, "Tonnes": amendedTerm, "From": amendedTerm, "Until": amendedTerm, "Document": document,
			"Reserve": {Is: form.UnsetAtZero, Hint: reserveHint}},
		auction: true, amends: true, button: text("变更", "Amend"), applies: auctionIn(phaseComing),
		effect: text("只能在竞价开始前变更，因此不影响任何出价。"+
			"须由注册登记机构会签，签齐前原条件仍然有效。",
			"No bid is affected, because changes end when the slot begins. "+
				"The present terms apply until the registry has signed too.")},
	{Op: new(tx.CancelBidding), Verb: text("取消单向竞价", "cancel the bidding session"),
		Fields: core.Fields{"Document": document},
		button: text("取消场次", "Cancel the session"), applies: (*session).cancellable,
		effect: text("只能在没有有效出价时取消。卖方的配额随即解锁，卖方可以重新申请。",
			"This is possible only while no bid stands. The seller's allowances are unlocked, and it can apply again.")},
	{Op: new(tx.CancelAuction), Verb: text("取消拍卖", "cancel the auction"),
		Fields:  core.Fields{"Document": document},
		auction: true, button: text("取消拍卖", "Cancel the auction"), applies: auctionIn(phaseComing, phaseNotHeld),
		effect: text("只能在没有有效出价时取消，不发放任何配额。须由注册登记机构会签。",
			"This is possible only while no bid stands. Nothing is issued. The registry signs too.")},
	{Op: new(tx.WithdrawBidding), OfferedOn: "market",
		Verb:   text("撤回单向竞价申请", "withdraw the bidding application"),
		button: text("撤回申请", "Withdraw"), applies: sessionIn(phaseApplied),
		effect: text("撤回后可以用新的编号重新申请。", "You can apply again under a new number.")},
}

// ownSessionActions returns the actions for which the desk's role has a button with today's bidding engine.
func ownSessionActions(v *core.Visit) []*sessionAction {
	rules, otherEngine := v.OwnRules(), "ScheduleBidding"
	if ledgerRunsBidding(v) {
		otherEngine = "AnnounceBidding"
	}
	return slices.DeleteFunc(slices.Clone(sessionActions), func(a *sessionAction) bool {
		return a.button.EN == "" || a.Name() == otherEngine ||
			!slices.ContainsFunc(rules, func(r rule.Rule) bool { return r.Operation == a.Name() })
	})
}

func sessionButtons(v *core.Visit, actions []*sessionAction, s *session) (buttons page.Buttons) {
	for _, a := range actions {
		if a.applies(s) {
			buttons = append(buttons, page.Link{Text: v.Show(a.button), Href: v.Action(a.Name(), "Session", s.Session)})
		}
	}
	return buttons
}

func (a *sessionAction) show(f *core.Form) {
	v, s := f.Visit, &session{Applied: f.Head.Day, Auction: a.auction}
	f.Page.Lead = v.Show(a.effect)
	f.Inputs.Back = page.Link{Text: v.T("返回", "Back"), Href: v.Link(biddingTab(a.auction))}
	if a.applies != nil {
		s = readSession(v, v.In.Values.Get("Session"))
		if s == nil {
			a.askForSession(f)
			return
		}
		// The session's page has a better form for bids, but only for keys that may read the account.
		if _, bids := a.Op.(*tx.Bid); bids && !v.In.Values.Has("Price") && !v.In.Failed() && len(v.Self.Keys) > 0 {
			v.Redirect(sessionLink(v, s.Session))
			return
		}
		f.Page.Caption, f.Inputs.Back.Href = s.title(v), sessionLink(v, s.Session)
		f.Page.Add(sessionFigures(v, s))
	}
	if a.auction {
		f.Page.Add(domain.Caps(v)...)
	}
	c := calendarOn(v, s.Day)
	if a.applies != nil && !a.applies(s) {
		f.Page.Add(&page.Message{Tone: page.Waiting, Lines: []string{nextStep(v, s, c)},
			Title: v.T("该场次目前不能办理此业务。", "The session does not allow this now.")})
	}
	f.Generate()
	if a.applies != nil {
		f.Fix("Session", s.Session)
	} else { // a seller cannot read other applications, so it cannot continue their numbers
		f.Field("Session").Value = fmt.Sprintf("%d-%04d", int(v.Head.Day), rand.IntN(10_000))
	}
	a.addHints(f, s, c)
	if a.amends {
		prefillAmendment(f, s)
	}
}

// askForSession makes the form a list of the sessions to which the action applies.
func (a *sessionAction) askForSession(f *core.Form) {
	v, all := f.Visit, readSchedule(f.Visit)
	if v.In.Values.Has("Session") {
		v.In.Fail("Session", "请从列表中选择场次。", "Choose a session from the list.")
	}
	v.Attempt(func() { // a key that cannot read can still sign
		outside, _ := outsideSessions(v)
		all = slices.Concat(readApplications(v), all, outside)
	})
	options := v.Choose()
	for _, s := range all {
		if a.applies(s) {
			options = append(options, page.Option{Value: s.Session, Label: s.Session + " · " + s.summary(v)})
		}
	}
	if len(options) == 1 {
		f.Page.Add(&page.Message{Title: v.T("目前没有可办理此业务的场次。", "No session allows this at present.")})
	}
	f.Inputs.Search = true
	f.Inputs.Fields = []page.Field{{Name: "Session", Label: v.Show(sessionLabel), Control: page.Select, Options: options}}
}

// addHints explains the limits that the ledger will apply to the inputs.
func (a *sessionAction) addHints(f *core.Form, s *session, c *calendar) {
	if _, bids := a.Op.(*tx.Bid); bids {
		f.Inputs.Fields = append(f.Inputs.Fields, boundFields(f.Visit, s)...)
	} else {
		f.Field("Tonnes").Hint = f.T("至少%v。", "At least %v.", listing{}.least(c.parameters, tx.Bidding))
	}
	hours := f.T("北京时间，须在%v之内。", "Beijing time, within %v.", c.parameters["hours.bidding"])
	f.Field("From").Hint, f.Field("Until").Hint = hours, hours
	f.Field("Reason").Hint = f.T("理由将公开。", "The reason is public.")
	if !s.Auction {
		f.Field("Reason").Hint = f.T("场次公告后，理由将公开，请勿写明卖方。",
			"For an announced session the reason is public. Do not name the seller.")
	}
	switch day := f.Field("Day"); {
	case day.Name == "": // a form without a day need not query the calendar
	case a.amends:
		day.Hint = f.T("如变更条件或缩短时段，不得早于%v。提前举行须满足首次公告的期限。",
			"With new terms or a shorter slot, %v or later. An earlier start needs the notice of a first announcement.",
			c.firstAmended())
	case s.in(phaseNotHeld):
		day.Hint = f.T("最迟为%v，且距现在至少15分钟。", "By %v, and at least 15 minutes from now.", c.lastNewSlot(s))
	default:
		day.Hint = f.T("如今日办结，最早为%v。", "If this is booked today, %v at the earliest.", c.firstSlot(s.Applied))
	}
}

// prefillAmendment enters the present terms, and omits the inputs that cannot change anything.
func prefillAmendment(f *core.Form, s *session) {
	for name, value := range map[string]any{
		"Tonnes": int64(s.Tonnes), "Reserve": s.Floor, "Mode": int(s.Mode), "Day": s.Day, "From": s.From, "Until": s.Until,
	} {
		f.Field(name).Value, f.Field(name).Optional = fmt.Sprint(value), false
	}
	if s.Day == 0 {
		f.Omit("Day", "From", "Until")
	}
	if s.LowFloor {
		f.Omit("LowFloor")
	} else {
		f.Omit("CloseFloor")
	}
	fixAtEnd(f, "terms", s.terms())
}

// terms identifies the values that an amendment's form was filled with.
func (s *session) terms() string {
	terms := fmt.Sprintf("%d %d %d %d %d", s.Tonnes, s.Mode, s.Day, s.From, s.Until)
	if s.Auction {
		terms += fmt.Sprintf(" %d", s.Floor)
	}
	return terms
}

func (a *sessionAction) read(f *core.Form) []any {
	v, message := f.Visit, f.Message()
	if name := sessionNamedBy(message); (a.applies == nil || a.Name() == "Bid") && !rule.ValidID(name) {
		v.In.Fail("Session", "编号只能使用字母、数字和连字符，至多24位。", "Use at most 24 letters, digits and hyphens.")
	} else if bid, ok := message.(*tx.Bid); ok {
		message = sealBid(v, *bid)
	} else if a.amends {
		if s := readSession(v, name); s != nil {
			keepChanges(v, message, s)
		}
	}
	f.Refused = func(no *tx.Rejection) {
		switch field := refusedFields[no.Reason]; {
		case !v.In.Values.Has(cmp.Or(field, "Day")):
		case field != "":
			signing.FailRefused(v, field, no)
		case no.Reason == tx.NotBusinessDay:
			v.In.Fail("Day", "该日不是交易日。下一个交易日为%v。", "This is no trading day. The next one is %v.",
				firstBusinessDay(v, core.TypedSoFar[tx.Day](v, "Day")))
		case no.Reason == tx.OutsideHours:
			v.In.Fail("From", "时段须尚未结束，且在同一节交易时间内。",
				"The slot must not be over, and must lie within one period.")
		}
	}
	return []any{message}
}

// refusedFields maps a refusal to the field at which it is shown. The field's hint says what is allowed.
var refusedFields = map[tx.Reason]string{
	tx.SessionExists: "Session", tx.BlockTooSmall: "Tonnes", tx.BiddingTooSoon: "Day", tx.NoticeTooShort: "Day",
}

// clearUnchanged clears a value of an amendment that equals the present one.
func clearUnchanged[T comparable](v *core.Visit, field string, entered *T, present T) {
	if *entered == *new(T) && strings.TrimSpace(v.In.Values.Get(field)) != "" && *entered != present {
		v.In.Fail(field, "此项不能为零。", "This cannot be zero.") // the ledger would read it as "unchanged"
	}
	domain.ClearIfSame(entered, present)
}

// keepChanges reduces a prefilled amendment to what differs from the session.
func keepChanges(v *core.Visit, message any, s *session) {
	if shown := v.In.Values.Get("terms"); shown != "" && shown != s.terms() {
		v.In.Fail("", "打开本页后，该场次已被变更。请对照下方的现行条件核对各项，再继续。",
			"The session was amended after you opened this page. Compare each field with the present terms below, and continue.")
	}
	shared := func(tonnes *tx.Tonnes, day *tx.Day, from, until *tx.Minute) {
		clearUnchanged(v, "Tonnes", tonnes, s.Tonnes)
		clearUnchanged(v, "Day", day, s.Day)
		clearUnchanged(v, "From", from, s.From)
		clearUnchanged(v, "Until", until, s.Until)
	}
	switch o := message.(type) {
	case *tx.AmendAuction:
		shared(&o.Tonnes, &o.Day, &o.From, &o.Until)
		clearUnchanged(v, "Reserve", &o.Reserve, s.Floor)
	case *tx.AmendBidding:
		shared(&o.Tonnes, &o.Day, &o.From, &o.Until)
		clearUnchanged(v, "Mode", &o.Mode, s.Mode)
	}
}
