package desk

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// screen replaces the operation's generated form with one that first asks for the session, and then knows its terms.
func (a *biddingAction) screen() *screen {
	return &screen{path: "actions/" + a.operation, show: a.show, submit: a.submit}
}

func (a *biddingAction) amends() bool { return strings.HasPrefix(a.operation, "Amend") }

func (a *biddingAction) show(v *visit) *page.Page {
	generated := v.operationForm()
	if generated == nil {
		return nil
	}
	p := &page.Page{Title: v.ruleName(&generated.Rule), Lead: v.Show(a.effect)}
	s := &biddingSale{BiddingSession: tx.BiddingSession{Applied: v.head.Day, Auction: strings.HasSuffix(a.operation, "Auction")}}
	f := &page.Form{Buttons: v.continueButton(), Back: page.Link{Text: v.T("返回", "Back"), Href: v.link(biddingTab(s.Auction))}}
	if a.applies != nil {
		if s = v.biddingSession(v.in.Values.Get("Session")); s == nil {
			a.addChoice(v, p, f)
			return p
		}
		if a.operation == "Bid" && !v.in.Values.Has("Price") && !v.in.Failed() && len(v.self.Keys) > 0 { // the ticket reads the account
			v.redirect(v.biddingLink(s.Session))
			return nil
		}
		p.Caption, f.Back.Href = v.biddingName(s), v.biddingLink(s.Session)
		p.Add(v.biddingFigures(s))
	}
	c := v.biddingRulesOn(s.Day)
	if a.applies != nil && !a.applies(s) {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("该场次目前不能办理此业务。", "The session does not allow this now."),
			Lines: []string{v.biddingNext(s, c)}})
	}
	for _, field := range generated.Fields(v.Language) {
		if a.advise(v, &field, s, c); !a.amends() || biddingPrefill(&field, s) {
			f.Fields = append(f.Fields, field)
		}
	}
	if a.amends() {
		f.Fields = append(f.Fields, page.Field{Name: "terms", Control: page.Hidden, Value: s.terms()})
	}
	p.Add(f)
	return p
}

func (a *biddingAction) addChoice(v *visit, p *page.Page, f *page.Form) {
	if v.in.Values.Has("Session") {
		v.in.Fail("Session", "请从列表中选择场次。", "Choose a session from the list.")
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
func (a *biddingAction) advise(v *visit, f *page.Field, s *biddingSale, c *biddingRules) {
	switch f.Name {
	case "Session":
		if s.Session != "" {
			*f = page.Field{Name: f.Name, Control: page.Hidden, Value: s.Session}
			return
		}
		// A seller cannot read other applications, so it cannot count on from them.
		*f = page.Field{Name: f.Name, Label: v.T("场次编号", "Session number"),
			Value: fmt.Sprintf("%d-%04d", int(v.head.Day), rand.IntN(10_000)),
			Hint:  v.T("编号将公开。可以沿用建议的编号。", "It will be public. You can keep this suggestion.")}
	case "Tonnes":
		if a.operation != "Bid" {
			f.Hint = v.T("至少%v。", "At least %v.", parameterNumber[tx.Tonnes](c.parameters["order.bidding.least"]))
		}
	case "Reserve":
		f.Hint = v.T("每吨的最低出价。", "The lowest price per tonne that may be bid.")
	case "Day":
		if f.Hint = a.dayHint(v, s, c); !a.amends() {
			f.Label = v.T("竞价日", "Trading day")
		}
	case "From", "Until":
		f.Hint = v.T("北京时间，须在%v之内。", "Beijing time, within %v.", c.parameters["hours.bidding"])
	case "Reason":
		if f.Hint = v.T("理由将公开。", "The reason is public."); !s.Auction {
			f.Hint = v.T("场次公告后，理由将公开，请勿写明卖方。", "For an announced session the reason is public. Do not name the seller.")
		}
	}
}

func (a *biddingAction) dayHint(v *visit, s *biddingSale, c *biddingRules) string {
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

func (a *biddingAction) submit(v *visit) {
	generated := v.operationForm()
	if generated == nil {
		return
	}
	op := generated.Read(v.in)
	message := form.Message(&op).Addr().Interface()
	if name := biddingSubject(message); a.applies == nil && !rule.ValidID(name) {
		v.in.Fail("Session", "编号只能使用字母、数字和连字符，至多24位。", "Use at most 24 letters, digits and hyphens.")
	} else if a.amends() {
		if s := v.biddingSession(name); s != nil {
			v.biddingKeepChanges(message, s)
		}
	}
	if v.in.Failed() {
		return
	}
	switch o := message.(type) {
	case *tx.ScheduleBidding:
		v.biddingCheckSlot(o.Day, o.From, o.Until)
	case *tx.RescheduleBidding:
		v.biddingCheckSlot(o.Day, o.From, o.Until)
	case *tx.RescheduleAuction:
		v.biddingCheckSlot(o.Day, o.From, o.Until)
	}
	v.biddingCheckAnnouncement(op.GetAnnounceAuction())
	v.proposeFor(v.self.Id, []tx.Operation{op}, v.newOrigin())
}

// biddingCheckAnnouncement finds the common mistakes that the ledger would report only to the last of four signers.
func (v *visit) biddingCheckAnnouncement(o *tx.AnnounceAuction) {
	if o == nil {
		return
	}
	if v.biddingSession(o.Session) != nil {
		v.in.Fail("Session", "该编号已被使用。如非重复公告，请另选编号。", "This number is taken. For another auction, choose a new one.")
	}
	if least := parameterNumber[tx.Tonnes](v.parameters()["order.bidding.least"]); o.Tonnes < least {
		v.in.Fail("Tonnes", "请至少填写%v。", "Enter at least %v.", least)
	}
	if first := v.biddingRulesOn(o.Day).firstSlot(v.head.Day); o.Day < first {
		v.in.Fail("Day", "公告期不足，请填写%v或之后的交易日。", "The notice is too short. Enter %v or a later trading day.", first)
	}
	v.biddingCheckSlot(o.Day, o.From, o.Until)
}

func (v *visit) biddingCheckSlot(day tx.Day, from, until tx.Minute) {
	if next := v.firstBusinessDay(max(day, v.head.Day)); next != day {
		v.in.Fail("Day", "该日已过或不是交易日。下一个交易日为%v。", "This day is past, or no trading day. The next one is %v.", next)
	}
	if until <= from {
		v.in.Fail("Until", "结束时间须晚于开始时间。", "The end must be after the start.")
	}
	if day == v.head.Day { // its hours may be extended
		return
	}
	hours := v.biddingRulesOn(day).parameters["hours.bidding"]
	periods, _ := rule.ParseHours(hours) // the ledger has checked the value
	for _, p := range periods {
		if p.From <= int(from) && int(until) <= p.To {
			return
		}
	}
	v.in.Fail("From", "整个时段须在同一节交易时间内：%v。", "The whole slot must lie within one of these periods: %v.", hours)
}

// biddingChange clears a value of an amendment that equals the present one, and otherwise replaces that.
func biddingChange[T comparable](v *visit, field string, entered, present *T) {
	var unchanged T
	switch {
	case *entered == *present:
		*entered = unchanged
	case *entered != unchanged:
		*present = *entered
	case strings.TrimSpace(v.in.Values.Get(field)) != "": // the ledger would read it as "unchanged"
		v.in.Fail(field, "此项不能为零。", "This cannot be zero.")
	}
}

// biddingKeepChanges reduces a prefilled amendment to what differs from the session.
func (v *visit) biddingKeepChanges(message any, s *biddingSale) {
	if shown := v.in.Values.Get("terms"); shown != "" && shown != s.terms() {
		v.in.Fail("", "打开本页后，该场次已被变更。请对照下方的现行条件核对各项，再继续。",
			"The session was amended after you opened this page. Compare each field with the present terms below, and continue.")
	}
	next := s.BiddingSession
	shared := func(tonnes *tx.Tonnes, day *tx.Day, from, until *tx.Minute) {
		biddingChange(v, "Tonnes", tonnes, &next.Tonnes)
		biddingChange(v, "Day", day, &next.Day)
		biddingChange(v, "From", from, &next.From)
		biddingChange(v, "Until", until, &next.Until)
	}
	switch o := message.(type) {
	case *tx.AmendAuction:
		shared(&o.Tonnes, &o.Day, &o.From, &o.Until)
		biddingChange(v, "Reserve", &o.Reserve, &next.Floor)
	case *tx.AmendBidding:
		shared(&o.Tonnes, &o.Day, &o.From, &o.Until)
		biddingChange(v, "Mode", &o.Mode, &next.Mode)
		next.LowFloor = o.LowFloor || s.LowFloor && !o.CloseFloor
	}
	switch {
	case v.in.Failed():
	case next.Equal(&s.BiddingSession):
		v.in.Fail("", "所填内容与现行条件相同，请修改要变更的项目。", "These are the present terms. Change at least one of them.")
	case s.in(biddingComing):
		v.biddingCheckSlot(next.Day, next.From, next.Until)
	}
}
