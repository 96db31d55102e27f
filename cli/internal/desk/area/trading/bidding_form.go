package trading

import (
	"cmp"
	"fmt"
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

// screen replaces the operation's generated form with one that first asks for the session, and then knows its terms.
func (a *biddingAction) screen() *core.Screen {
	return &core.Screen{Path: "actions/" + a.operation, Show: a.show, Submit: a.submit}
}

func (a *biddingAction) amends() bool { return strings.HasPrefix(a.operation, "Amend") }

func (a *biddingAction) show(v *core.Visit) *page.Page {
	generated := signing.OperationForm(v)
	if generated == nil {
		return nil
	}
	p := &page.Page{Title: v.RuleName(&generated.Rule), Lead: v.Show(a.effect)}
	s := &biddingSale{BiddingSession: tx.BiddingSession{Applied: v.Head.Day, Auction: strings.HasSuffix(a.operation, "Auction")}}
	f := &page.Form{Buttons: v.ContinueButton(), Back: page.Link{Text: v.T("返回", "Back"), Href: v.Link(biddingTab(s.Auction))}}
	if a.applies != nil {
		s = biddingSession(v, v.In.Values.Get("Session"))
		if s == nil {
			a.addChoice(v, p, f)
			return p
		}
		if a.operation == "Bid" && !v.In.Values.Has("Price") && !v.In.Failed() && len(v.Self.Keys) > 0 { // the ticket reads the account
			v.Redirect(biddingLink(v, s.Session))
			return nil
		}
		p.Caption, f.Back.Href = biddingName(v, s), biddingLink(v, s.Session)
		p.Add(biddingFigures(v, s))
	}
	c := biddingRulesOn(v, s.Day)
	if a.applies != nil && !a.applies(s) {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("该场次目前不能办理此业务。", "The session does not allow this now."),
			Lines: []string{biddingNext(v, s, c)}})
	}
	for _, field := range generated.Fields(v.Language) {
		a.advise(v, &field, s, c)
		if !a.amends() || biddingPrefill(&field, s) {
			f.Fields = append(f.Fields, field)
		}
	}
	if a.amends() {
		f.Fields = append(f.Fields, page.Field{Name: "terms", Control: page.Hidden, Value: s.terms()})
	}
	p.Add(f)
	return p
}

func (a *biddingAction) addChoice(v *core.Visit, p *page.Page, f *page.Form) {
	if v.In.Values.Has("Session") {
		v.In.Fail("Session", "请从列表中选择场次。", "Choose a session from the list.")
	}
	field := page.Field{Name: "Session", Label: v.T("场次", "Session"), Control: page.Select,
		Options: slices.Insert(a.choices(v), 0, page.Option{Label: v.T("请选择", "Choose")})}
	if len(field.Options) == 1 {
		p.Add(&page.Message{Title: v.T("目前没有可办理此业务的场次。", "No session allows this at present.")})
	}
	f.Search, f.Fields = true, []page.Field{field}
	p.Add(f)
}

// advise gives a field the limits that the ledger will apply.
func (a *biddingAction) advise(v *core.Visit, f *page.Field, s *biddingSale, c *biddingRules) {
	switch f.Name {
	case "Session":
		if s.Session != "" {
			*f = page.Field{Name: f.Name, Control: page.Hidden, Value: s.Session}
			return
		}
		// A seller cannot read other applications, so it cannot count on from them.
		*f = page.Field{Name: f.Name, Label: v.T("场次编号", "Session number"),
			Value: fmt.Sprintf("%d-%04d", int(v.Head.Day), rand.IntN(10_000)),
			Hint:  v.T("编号将公开。可以沿用建议的编号。", "It will be public. You can keep this suggestion.")}
	case "Tonnes":
		if a.operation != "Bid" {
			f.Hint = v.T("至少%v。", "At least %v.", domain.ParameterNumber[tx.Tonnes](c.parameters["order.bidding.least"]))
		}
	case "Reserve":
		f.Hint = v.T("每吨的最低出价。", "The lowest price per tonne that may be bid.")
	case "Day":
		f.Hint = a.dayHint(v, s, c)
		if !a.amends() {
			f.Label = v.T("竞价日", "Trading day")
		}
	case "From", "Until":
		f.Hint = v.T("北京时间，须在%v之内。", "Beijing time, within %v.", c.parameters["hours.bidding"])
	case "Reason":
		f.Hint = v.T("理由将公开。", "The reason is public.")
		if !s.Auction {
			f.Hint = v.T("场次公告后，理由将公开，请勿写明卖方。", "For an announced session the reason is public. Do not name the seller.")
		}
	}
}

func (a *biddingAction) dayHint(v *core.Visit, s *biddingSale, c *biddingRules) string {
	switch {
	case a.amends():
		return v.T("如变更条件或缩短时段，不得早于%v。提前举行须满足首次公告的期限。",
			"With new terms or a shorter slot, %v or later. An earlier start needs the notice of a first announcement.", c.firstAmended())
	case s.in(biddingNotHeld):
		return v.T("最迟为%v，且距现在至少15分钟。", "By %v, and at least 15 minutes from now.", c.lastNewSlot(s))
	}
	return v.T("如今日办结，最早为%v。", "If this is booked today, %v at the earliest.", c.firstSlot(s.Applied))
}

// biddingPrefill enters the present term into a field of an amendment, and reports whether the field can change anything.
func biddingPrefill(f *page.Field, s *biddingSale) bool {
	present := map[string]any{
		"Tonnes": int64(s.Tonnes), "Reserve": s.Floor, "Mode": int(s.Mode), "Day": s.Day, "From": s.From, "Until": s.Until,
	}
	if value, ok := present[f.Name]; ok {
		f.Value, f.Optional = fmt.Sprint(value), false
	}
	switch f.Name {
	case "Day", "From", "Until":
		return s.Day != 0
	case "LowFloor":
		return !s.LowFloor
	case "CloseFloor":
		return s.LowFloor
	}
	return true
}

// terms identifies the values that an amendment's form was filled with.
func (s *biddingSale) terms() string {
	terms := fmt.Sprintf("%d %d %d %d %d", s.Tonnes, s.Mode, s.Day, s.From, s.Until)
	if s.Auction {
		terms += fmt.Sprintf(" %d", s.Floor)
	}
	return terms
}

func (a *biddingAction) submit(v *core.Visit) {
	generated := signing.OperationForm(v)
	if generated == nil {
		return
	}
	op := generated.Read(v.In)
	message := form.Content(&op)
	if name := biddingSubject(message); a.applies == nil && !rule.ValidID(name) {
		v.In.Fail("Session", "编号只能使用字母、数字和连字符，至多24位。", "Use at most 24 letters, digits and hyphens.")
	} else if a.amends() {
		if s := biddingSession(v, name); s != nil {
			biddingKeepChanges(v, message, s)
		}
	}
	signing.ProposeWith(v, func(no *tx.Rejection) {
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
	}, message)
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
