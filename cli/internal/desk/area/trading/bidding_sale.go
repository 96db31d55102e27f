package trading

import (
	"cmp"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// biddingSale is an application, a session or an auction, at the ledger's time.
type biddingSale struct {
	tx.BiddingSession
	phase biddingPhase
	// result is known only for the entries of the schedule.
	result marketdata.SessionResult
}

// biddingPhase is a state as a bidder sees it. The ledger's own state is "open" for the whole day of a slot.
type biddingPhase struct {
	name term.Text
	tone page.Tone
}

var (
	biddingApplied     = biddingPhase{term.Text{ZH: "已申请", EN: "applied"}, page.Waiting}
	biddingComing      = biddingPhase{term.Of(tx.SessionScheduled), ""}
	biddingOpen        = biddingPhase{term.Of(tx.SessionOpen), page.Good}
	biddingCounting    = biddingPhase{term.Text{ZH: "等待结果", EN: "awaiting the result"}, page.Waiting}
	biddingConcluded   = biddingPhase{term.Of(tx.SessionEnded), ""}
	biddingNotHeld     = biddingPhase{term.Of(tx.SessionNotHeld), page.Bad}
	biddingCancelled   = biddingPhase{term.Of(tx.SessionCancelled), page.Bad}
	biddingWithdrawn   = biddingPhase{term.Of(tx.SessionWithdrawn), page.Bad}
	biddingUnconcluded = biddingPhase{term.Text{ZH: "逾期未成交", EN: "not concluded"}, page.Bad}
)

func (s *biddingSale) in(phases ...biddingPhase) bool { return slices.Contains(phases, s.phase) }

// outside reports whether the exchange's own system takes the bids.
func (s *biddingSale) outside() bool { return s.Day != 0 && s.Until == 0 }

func (s *biddingSale) openOutside() bool { return s.outside() && s.in(biddingOpen) }

// takesBids reports whether the ledger takes bids now, or will when the slot begins.
func (s *biddingSale) takesBids() bool { return !s.outside() && s.in(biddingComing, biddingOpen) }

// awaitsUnits reports whether the ledger has yet to lock the seller's allowances.
func (s *biddingSale) awaitsUnits() bool { return !s.Auction && s.State == tx.SessionScheduled }

func (s *biddingSale) cancellable() bool {
	if s.openOutside() { // until its first bid
		return s.Orders == 0 || s.Orders == 1 && s.SellReference != ""
	}
	return !s.Auction && s.in(biddingApplied, biddingComing, biddingNotHeld, biddingUnconcluded)
}

func biddingByStart(a, b *biddingSale) int {
	return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.From, b.From))
}

func newBiddingSale(v *core.Visit, record tx.BiddingSession) *biddingSale {
	s := &biddingSale{BiddingSession: record}
	switch {
	case s.State == tx.SessionNotHeld:
		s.phase = biddingNotHeld
	case s.State == tx.SessionCancelled || s.EndCause == tx.EndedByCancellation:
		s.phase = biddingCancelled
	case s.State == tx.SessionWithdrawn || s.Concluded && (s.Day == 0 || s.EndCause != tx.EndCauseUnspecified):
		s.phase = biddingWithdrawn
	case s.Concluded:
		s.phase = biddingConcluded
	case s.Day == 0:
		s.phase = biddingApplied
	case s.outside() && s.Day != v.Head.OpenDay:
		s.phase = biddingUnconcluded
	case s.outside():
		s.phase = biddingOpen
	case v.Head.Time >= s.Day.At(s.Until):
		s.phase = biddingCounting
	case s.State == tx.SessionOpen && v.Head.Time >= s.Day.At(s.From):
		s.phase = biddingOpen
	default:
		s.phase = biddingComing
	}
	return s
}

// biddingSession returns nil unless the role may read a session of this name.
func biddingSession(v *core.Visit, name string) *biddingSale {
	if v.Err != nil || !rule.ValidID(name) {
		return nil
	}
	out, err := v.Client.GetSession(v.Ctx, &api.GetSessionRequest{Session: name})
	v.FailUnlessMissing(err)
	if err != nil {
		return nil
	}
	return newBiddingSale(v, out.Session)
}

// biddingApplications lists those that wait for the exchange. A seller gets its own.
func biddingApplications(v *core.Visit) (all []*biddingSale) {
	if v.Head.ProtocolVersion < 3 { // a validator may run a release without this list
		defer v.Tolerate()()
	}
	client := marketdata.NewBiddingApplicationsClient(v.Client.Conn())
	for _, s := range core.List(v, client.ListBiddingApplications, &marketdata.ListBiddingApplicationsRequest{},
		(*marketdata.ListBiddingApplicationsResponse).GetApplications) {
		all = append(all, newBiddingSale(v, s))
	}
	return all
}

// biddingSchedule lists what the ledger runs or ran, earliest first. It has no sellers.
func biddingSchedule(v *core.Visit) []*biddingSale {
	if v.Head.ProtocolVersion < 2 {
		return nil
	}
	all := core.List(v, domain.MarketData(v).ListSessions, &marketdata.ListSessionsRequest{},
		func(out *marketdata.ListSessionsResponse) (sales []*biddingSale) {
			for _, record := range out.GetSessions() {
				s := newBiddingSale(v, record)
				s.result = out.Result(s.Session)
				sales = append(sales, s)
			}
			return sales
		})
	slices.SortStableFunc(all, biddingByStart)
	return all
}

func biddingByLedger(v *core.Visit) bool {
	parameters := domain.Parameters(v)
	return parameters["engine.day"] == "ledger" && parameters["engine.bidding"] == "ledger"
}

func biddingLink(v *core.Visit, session string) string {
	return v.Link("bidding/session/" + url.PathEscape(session))
}

func biddingName(v *core.Visit, s *biddingSale) string {
	if s.Auction {
		return v.T("拍卖%v", "Auction %v", s.Session)
	}
	return v.T("单向竞价%v", "Session %v", s.Session)
}

func biddingSlot(v *core.Visit, s *biddingSale) string {
	if s.Day == 0 {
		return v.T("待定", "Not set")
	} else if s.outside() {
		return v.Show(s.Day)
	}
	return v.T("%v %v–%v", "%v %v–%v", s.Day, s.From, s.Until)
}

func biddingFloor(v *core.Visit, s *biddingSale) string {
	if s.Floor > 0 {
		return v.Show(s.Floor)
	} else if s.LowFloor {
		return v.T("低于前收盘价", "Below the previous close")
	}
	return v.T("前收盘价", "The previous close")
}

func biddingPrice(v *core.Visit, s *biddingSale) string {
	if r := s.result; r.LowestPrice != r.HighestPrice {
		return v.T("%v至%v", "%v to %v", r.LowestPrice, r.HighestPrice)
	} else if r.LowestPrice > 0 {
		return v.Show(r.LowestPrice)
	}
	return page.None
}

// biddingSummary describes a sale in one line.
func biddingSummary(v *core.Visit, s *biddingSale) string {
	summary := v.T("%[2]v %[1]v", "%v of %v", s.Tonnes, s.Instrument)
	if s.Day != 0 {
		summary += " · " + biddingSlot(v, s)
	}
	if s.Seller != "" && !s.Auction && s.Seller != v.Self.Id {
		summary += " · " + v.Name(s.Seller)
	}
	return summary
}
