package trading

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"sync"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// session is an application, a bidding session or an auction, at the ledger's time.
type session struct {
	tx.BiddingSession
	phase phase
	// result is known only for the entries of the schedule.
	result marketdata.SessionResult
}

// phase is a session's state as a bidder sees it. The ledger's own state is "open" for the whole day of a slot.
type phase struct {
	name term.Text
	tone page.Tone
}

var (
	phaseApplied     = phase{term.Text{ZH: "已申请", EN: "applied"}, page.Waiting}
	phaseComing      = phase{term.Of(tx.SessionScheduled), ""}
	phaseOpen        = phase{term.Of(tx.SessionOpen), page.Good}
	phaseCounting    = phase{term.Text{ZH: "等待结果", EN: "awaiting the result"}, page.Waiting}
	phaseConcluded   = phase{term.Of(tx.SessionEnded), ""}
	phaseNotHeld     = phase{term.Of(tx.SessionNotHeld), page.Bad}
	phaseCancelled   = phase{term.Of(tx.SessionCancelled), page.Bad}
	phaseWithdrawn   = phase{term.Of(tx.SessionWithdrawn), page.Bad}
	phaseUnconcluded = phase{term.Text{ZH: "逾期未成交", EN: "not concluded"}, page.Bad}
)

func (s *session) in(phases ...phase) bool { return slices.Contains(phases, s.phase) }

// outside reports whether the exchange's own system takes the bids.
func (s *session) outside() bool { return s.Day != 0 && s.Until == 0 }

func (s *session) openOutside() bool { return s.outside() && s.in(phaseOpen) }

// takesBids reports whether the ledger takes bids now, or will when the slot begins.
func (s *session) takesBids() bool { return !s.outside() && s.in(phaseComing, phaseOpen) }

// awaitsUnits reports whether the ledger has yet to lock the seller's allowances.
func (s *session) awaitsUnits() bool { return !s.Auction && s.State == tx.SessionScheduled }

func (s *session) cancellable() bool {
	if s.openOutside() { // until its first bid
		return s.Orders == 0 || s.Orders == 1 && s.SellReference != ""
	}
	return !s.Auction && s.in(phaseApplied, phaseComing, phaseNotHeld, phaseUnconcluded)
}

func byStart(a, b *session) int {
	return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.From, b.From))
}

func newSession(v *core.Visit, record tx.BiddingSession) *session {
	s := &session{BiddingSession: record}
	switch {
	case s.State == tx.SessionNotHeld:
		s.phase = phaseNotHeld
	case s.State == tx.SessionCancelled || s.EndCause == tx.EndedByCancellation:
		s.phase = phaseCancelled
	case s.State == tx.SessionWithdrawn || s.Concluded && (s.Day == 0 || s.EndCause != tx.EndCauseUnspecified):
		s.phase = phaseWithdrawn
	case s.Concluded:
		s.phase = phaseConcluded
	case s.Day == 0:
		s.phase = phaseApplied
	case s.outside() && s.Day != v.Head.OpenDay:
		s.phase = phaseUnconcluded
	case s.outside():
		s.phase = phaseOpen
	case v.Head.Time >= s.Day.At(s.Until):
		s.phase = phaseCounting
	case s.State == tx.SessionOpen && v.Head.Time >= s.Day.At(s.From):
		s.phase = phaseOpen
	default:
		s.phase = phaseComing
	}
	return s
}

// readSession returns the session with a name, or nil if there is none that the role may read.
func readSession(v *core.Visit, name string) *session {
	if v.Err != nil || !rule.ValidID(name) {
		return nil
	}
	out, err := v.Client.GetSession(v.Ctx, &api.GetSessionRequest{Session: name})
	v.FailUnlessMissing(err)
	if err != nil {
		return nil
	}
	return newSession(v, out.Session)
}

// readApplications lists the applications that wait for the exchange. A seller gets only its own.
func readApplications(v *core.Visit) (all []*session) {
	if v.Head.ProtocolVersion < 3 { // a validator may run a release without this list
		defer v.Tolerate()()
	}
	client := marketdata.NewBiddingApplicationsClient(v.Client.Conn())
	for _, s := range core.List(v, client.ListBiddingApplications, &marketdata.ListBiddingApplicationsRequest{},
		(*marketdata.ListBiddingApplicationsResponse).GetApplications) {
		all = append(all, newSession(v, s))
	}
	return all
}

// readSchedule lists the sessions that the ledger runs or ran, earliest first and without their sellers.
func readSchedule(v *core.Visit) []*session {
	if v.Head.ProtocolVersion < 2 {
		return nil
	}
	all := core.List(v, domain.MarketData(v).ListSessions, &marketdata.ListSessionsRequest{},
		func(out *marketdata.ListSessionsResponse) (sales []*session) {
			for _, record := range out.GetSessions() {
				s := newSession(v, record)
				s.result = out.Result(s.Session)
				sales = append(sales, s)
			}
			return sales
		})
	slices.SortStableFunc(all, byStart)
	return all
}

func ledgerRunsBidding(v *core.Visit) bool {
	return listing{}.matched(domain.Parameters(v), tx.Bidding)
}

// sessionNamedBy returns the session that an operation names, if any.
func sessionNamedBy(message any) string {
	if m, ok := message.(interface{ GetSession() string }); ok {
		return m.GetSession()
	}
	return ""
}

func sessionLink(v *core.Visit, name string) string {
	return v.Link("bidding/session/" + url.PathEscape(name))
}

func (s *session) title(v *core.Visit) string {
	if s.Auction {
		return v.T("拍卖%v", "Auction %v", s.Session)
	}
	return v.T("单向竞价%v", "Session %v", s.Session)
}

func (s *session) slotText(v *core.Visit) string {
	if s.Day == 0 {
		return v.T("待定", "Not set")
	} else if s.outside() {
		return v.Show(s.Day)
	}
	return v.T("%v %v–%v", "%v %v–%v", s.Day, s.From, s.Until)
}

func (s *session) floorText(v *core.Visit) string {
	if s.Floor > 0 {
		return v.Show(s.Floor)
	} else if s.LowFloor {
		return v.T("低于前收盘价", "Below the previous close")
	}
	return v.T("前收盘价", "The previous close")
}

func (s *session) priceText(v *core.Visit) string {
	if r := s.result; r.LowestPrice != r.HighestPrice {
		return v.T("%v至%v", "%v to %v", r.LowestPrice, r.HighestPrice)
	} else if r.LowestPrice > 0 {
		return v.Show(r.LowestPrice)
	}
	return page.None
}

// keepersText names a session's keepers, and those who are awaited or were absent.
func (s *session) keepersText(v *core.Visit) string {
	names := func(parties []string) string {
		for i, id := range parties {
			parties[i] = v.Name(id)
		}
		return core.JoinSet(v.T("、", ", "), parties...)
	}
	sealed := v.T("加密申报，保管方：%v。", "Sealed to keepers: %v.", names(s.Seal.Parties()))
	switch awaited := names(s.Seal.Awaited()); {
	case s.Seal == nil:
		return ""
	case s.in(phaseNotHeld) && s.NotHeld == tx.NotHeldKeeperAbsent:
		return sealed + v.T("缺席：%v。", " Absent: %v.", awaited)
	case awaited != "" && !s.Concluded:
		return sealed + v.T("等待%v，截至%v。", " Awaiting the key of %v until %v.", awaited, cmp.Or(s.Seal.KeysDue, s.Day.At(s.From)))
	}
	return sealed
}

// summary describes a session in one line.
func (s *session) summary(v *core.Visit) string {
	summary := v.T("%[2]v %[1]v", "%v of %v", s.Tonnes, s.Instrument)
	if s.Day != 0 {
		summary += " · " + s.slotText(v)
	}
	if s.Seller != "" && !s.Auction && s.Seller != v.Self.Id {
		summary += " · " + v.Name(s.Seller)
	}
	return summary
}

// No query lists the sessions that an outside exchange runs, so the desk collects their names from the public log.
const (
	// logEntriesRead is how far back the desk reads.
	logEntriesRead    = 20_000
	announcementsKept = 30
)

var sessionsIncomplete = text("未能读完最新的竞价公告，场次可能不全，请刷新。",
	"Not all announcements could be read, so sessions may be missing. Reload the page.")

// announcements are the latest announced sessions, up to an event of the log.
type announcements struct {
	mu    sync.Mutex
	after uint64
	names []string
}

// update reads new events for a part of the page's timeout. After an error, the next call resumes where this one stopped.
func (a *announcements) update(v *core.Visit) ([]string, error) {
	ctx, cancel := context.WithTimeout(v.Ctx, v.Config.Timeout/time.Duration(signing.Briefly))
	defer cancel()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.after = max(a.after, v.Head.Transactions-min(v.Head.Transactions, logEntriesRead))
	err := v.Client.EachEvent(ctx, &api.EventsRequest{After: a.after, Once: true}, func(e *api.Event) error {
		for _, op := range e.Operations {
			if o := op.GetAnnounceBidding(); o != nil {
				a.names = core.AppendNew(a.names, o.Session)
			}
		}
		a.after = e.Number
		return nil
	})
	a.names = a.names[max(0, len(a.names)-announcementsKept):]
	return slices.Clone(a.names), err
}

// outsideSessions lists the latest sessions of an outside exchange, if one runs bidding today.
func outsideSessions(v *core.Visit) (all []*session, complete bool) {
	if ledgerRunsBidding(v) || v.Err != nil {
		return nil, true
	}
	names, err := core.Kept[announcements](v).update(v)
	for _, name := range names {
		if s := readSession(v, name); s != nil {
			all = append(all, s)
		}
	}
	return all, err == nil
}

// calendar computes periods and limits from the ledger's working days and the parameters of one day.
type calendar struct {
	v          *core.Visit
	parameters map[string]string
	years      map[tx.Year]*api.GetCalendarResponse
}

const (
	// newSlotDays is how many working days after a missed slot the ledger accepts a new one.
	newSlotDays     = 10
	longestWaitDays = 250
)

// calendarOn returns a calendar with today's parameters, and the changes to them that are planned up to a day.
func calendarOn(v *core.Visit, day tx.Day) *calendar {
	return &calendar{v, domain.ParametersOn(v, max(day, v.Head.Day)), map[tx.Year]*api.GetCalendarResponse{}}
}

func (c *calendar) days(parameter string) int {
	return min(domain.ParameterNumber[int](c.parameters[parameter]), longestWaitDays)
}

func (c *calendar) working(day tx.Day) bool {
	if _, known := c.years[day.Year()]; !known {
		out, err := c.v.Client.GetCalendar(c.v.Ctx, &api.GetCalendarRequest{Year: day.Year()})
		c.v.FailUnlessMissing(err)
		c.years[day.Year()] = out
	}
	year := c.years[day.Year()].GetCalendar()
	return !rule.Weekend(day) && !slices.Contains(year.Closed, day) || slices.Contains(year.Working, day)
}

func firstBusinessDay(v *core.Visit, from tx.Day) tx.Day {
	var closed []tx.Day
	for day, year := from, tx.Year(0); ; day = day.Next() {
		if day.Year() != year {
			out, err := v.Client.GetCalendar(v.Ctx, &api.GetCalendarRequest{Year: day.Year()})
			v.FailUnlessMissing(err)
			year, closed = day.Year(), out.GetCalendar().Closed
		}
		if !rule.Weekend(day) && !slices.Contains(closed, day) {
			return day
		}
	}
}

// after returns the nth working day after a day.
func (c *calendar) after(day tx.Day, n int) tx.Day {
	for n > 0 {
		day = day.Next()
		if c.working(day) {
			n--
		}
	}
	return day
}

// firstAnnouncement returns the first day on which an outside exchange can announce a session.
func (c *calendar) firstAnnouncement(applied tx.Day) tx.Day {
	return firstBusinessDay(c.v, c.after(applied, c.days("bidding.notice")))
}

// firstSlot returns the first day for which a session can be scheduled today.
func (c *calendar) firstSlot(applied tx.Day) tx.Day {
	return firstBusinessDay(c.v, max(c.after(applied, c.days("bidding.notice")), c.after(c.v.Head.Day, c.days("bidding.fund"))))
}

// firstAmended returns the first day for which terms can be changed today.
func (c *calendar) firstAmended() tx.Day {
	return firstBusinessDay(c.v, c.after(c.v.Head.Day, min(c.days("bidding.notice"), c.days("bidding.amend"))))
}

// lastFunding returns the day at whose end the ledger locks the allowances of a session.
func (c *calendar) lastFunding(day tx.Day) tx.Day {
	for n := max(1, c.days("bidding.fund")); n > 0; day = (day.Start() - 1).Day() {
		if c.working(day) {
			n--
		}
	}
	return day
}

func (c *calendar) lastNewSlot(s *session) tx.Day { return c.after(s.Day, newSlotDays) }
