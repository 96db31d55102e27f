package trading

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func (a *biddingAction) show(f *core.Form) {
	v, s := f.Visit, &biddingSale{BiddingSession: tx.BiddingSession{Applied: f.Head.Day, Auction: a.auction}}
	f.Page.Lead = v.Show(a.effect)
	f.Inputs.Back = page.Link{Text: v.T("返回", "Back"), Href: v.Link(biddingTab(a.auction))}
	if a.applies != nil {
		s = biddingSession(v, v.In.Values.Get("Session"))
		if s == nil {
			a.askForSession(f)
			return
		}
		// The session's page has a better form for bids, but only for keys that may read the account.
		if _, bids := a.Op.(*tx.Bid); bids && !v.In.Values.Has("Price") && !v.In.Failed() && len(v.Self.Keys) > 0 {
			v.Redirect(biddingLink(v, s.Session))
			return
		}
		f.Page.Caption, f.Inputs.Back.Href = biddingName(v, s), biddingLink(v, s.Session)
		f.Page.Add(biddingFigures(v, s))
	}
	c := biddingRulesOn(v, s.Day)
	if a.applies != nil && !a.applies(s) {
		f.Page.Add(&page.Message{Tone: page.Waiting, Lines: []string{biddingNext(v, s, c)},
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
func (a *biddingAction) askForSession(f *core.Form) {
	v, all := f.Visit, biddingSchedule(f.Visit)
	if v.In.Values.Has("Session") {
		v.In.Fail("Session", "请从列表中选择场次。", "Choose a session from the list.")
	}
	v.Attempt(func() { // a key that cannot read can still sign
		outside, _ := biddingOutside(v)
		all = slices.Concat(biddingApplications(v), all, outside)
	})
	options := []page.Option{{Label: v.T("请选择", "Choose")}}
	for _, s := range all {
		if a.applies(s) {
			options = append(options, page.Option{Value: s.Session, Label: s.Session + " · " + biddingSummary(v, s)})
		}
	}
	if len(options) == 1 {
		f.Page.Add(&page.Message{Title: v.T("目前没有可办理此业务的场次。", "No session allows this at present.")})
	}
	f.Inputs.Search = true
	f.Inputs.Fields = []page.Field{{Name: "Session", Label: v.Show(sessionLabel), Control: page.Select, Options: options}}
}

// addHints explains the limits that the ledger will apply to the inputs.
func (a *biddingAction) addHints(f *core.Form, s *biddingSale, c *biddingRules) {
	if _, bids := a.Op.(*tx.Bid); !bids {
		f.Field("Tonnes").Hint = f.T("至少%v。", "At least %v.", marketListing{}.least(c.parameters, tx.Bidding))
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
	case s.in(biddingNotHeld):
		day.Hint = f.T("最迟为%v，且距现在至少15分钟。", "By %v, and at least 15 minutes from now.", c.lastNewSlot(s))
	default:
		day.Hint = f.T("如今日办结，最早为%v。", "If this is booked today, %v at the earliest.", c.firstSlot(s.Applied))
	}
}

// prefillAmendment enters the present terms, and omits the inputs that cannot change anything.
func prefillAmendment(f *core.Form, s *biddingSale) {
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
func (s *biddingSale) terms() string {
	terms := fmt.Sprintf("%d %d %d %d %d", s.Tonnes, s.Mode, s.Day, s.From, s.Until)
	if s.Auction {
		terms += fmt.Sprintf(" %d", s.Floor)
	}
	return terms
}

func (a *biddingAction) read(f *core.Form) []any {
	v, message := f.Visit, f.Message()
	if name := biddingSubject(message); a.applies == nil && !rule.ValidID(name) {
		v.In.Fail("Session", "编号只能使用字母、数字和连字符，至多24位。", "Use at most 24 letters, digits and hyphens.")
	} else if a.amends {
		if s := biddingSession(v, name); s != nil {
			biddingKeepChanges(v, message, s)
		}
	}
	f.Refused = func(no *tx.Rejection) {
		switch field := biddingRefusals[no.Reason]; {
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

// biddingRefusals are shown at a field, whose hint says what is allowed.
var biddingRefusals = map[tx.Reason]string{
	tx.SessionExists: "Session", tx.BlockTooSmall: "Tonnes", tx.BiddingTooSoon: "Day", tx.NoticeTooShort: "Day",
}

// biddingChange clears a value of an amendment that equals the present one.
func biddingChange[T comparable](v *core.Visit, field string, entered *T, present T) {
	if *entered == *new(T) && strings.TrimSpace(v.In.Values.Get(field)) != "" && *entered != present {
		v.In.Fail(field, "此项不能为零。", "This cannot be zero.") // the ledger would read it as "unchanged"
	}
	domain.ClearIfSame(entered, present)
}

// biddingKeepChanges reduces a prefilled amendment to what differs from the session.
func biddingKeepChanges(v *core.Visit, message any, s *biddingSale) {
	if shown := v.In.Values.Get("terms"); shown != "" && shown != s.terms() {
		v.In.Fail("", "打开本页后，该场次已被变更。请对照下方的现行条件核对各项，再继续。",
			"The session was amended after you opened this page. Compare each field with the present terms below, and continue.")
	}
	shared := func(tonnes *tx.Tonnes, day *tx.Day, from, until *tx.Minute) {
		biddingChange(v, "Tonnes", tonnes, s.Tonnes)
		biddingChange(v, "Day", day, s.Day)
		biddingChange(v, "From", from, s.From)
		biddingChange(v, "Until", until, s.Until)
	}
	switch o := message.(type) {
	case *tx.AmendAuction:
		shared(&o.Tonnes, &o.Day, &o.From, &o.Until)
		biddingChange(v, "Reserve", &o.Reserve, s.Floor)
	case *tx.AmendBidding:
		shared(&o.Tonnes, &o.Day, &o.From, &o.Until)
		biddingChange(v, "Mode", &o.Mode, s.Mode)
	}
}
