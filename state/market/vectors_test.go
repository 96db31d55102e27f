package market_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

var vectorFile = flag.String("vectors", "", "run this file of vectors instead of those in testdata")

// TestVectors plays files of cases as signed transactions. Each file's "about" describes its format.
func TestVectors(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	files, err := filepath.Glob("testdata/*.json")
	if err != nil {
		t.Fatal(err)
	}
	if *vectorFile != "" {
		files = []string{*vectorFile}
	}
	cases, failed := 0, 0
	for _, path := range files {
		var file struct {
			About any
			Cases []json.RawMessage
		}
		raw, err := os.ReadFile(path)
		if err == nil {
			err = decodeStrictly(raw, &file)
		}
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
		for _, raw := range file.Cases {
			var c vectorCase
			err := decodeStrictly(raw, &c)
			cases++
			if !t.Run(c.Name, func(t *testing.T) {
				if err != nil {
					t.Fatal(err)
				}
				c.play(t, 2)
				if blockedInVersion2[c.Name] {
					c.unblock()
				}
				c.play(t, 3)
				for version := uint32(4); version <= state.ProtocolVersion && !c.expectsFailure(); version++ {
					c.play(t, version)
				}
			}) {
				failed++
			}
		}
	}
	if cases == 0 {
		t.Error("there are no cases")
	}
	t.Logf("vectors: %d cases, %d failed", cases, failed)
}

// expectsFailure reports whether a trade of the case fails to settle, which none does from version 4 on.
func (c *vectorCase) expectsFailure() bool {
	return slices.ContainsFunc(c.Steps, func(s vectorStep) bool {
		return slices.ContainsFunc(s.Then.Due, func(h happening) bool { return len(h.Exceptions) > 0 })
	})
}

// blockedInVersion2 are the cases that end with a refused taking, the withdrawal of a better order that the taker may
// not take, and the same taking again.
var blockedInVersion2 = map[string]bool{"listed: one's own order": true, "listed: one group, refused": true}

// unblock expects the first taking to succeed, as it does from version 3 on. The final balances are the same.
func (c *vectorCase) unblock() {
	last := len(c.Steps) - 1
	c.Steps[last-2].Then = c.Steps[last].Then
	c.Steps = c.Steps[:last]
}

func decodeStrictly(raw []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	return d.Decode(into)
}

type vectorCase struct {
	Name, Why string
	Start     struct {
		Close      map[string]tx.Fen
		Parties    map[string]map[string]json.RawMessage
		Parameters map[string]string
		Closed     []string
	}
	Steps []vectorStep
	After struct {
		Parties map[string]map[string][3]int64
		Board   map[string]map[string][][3]int64
	}
}

type vectorStep struct {
	At, By                                                                               string
	Place, Take, Withdraw, Offer, Accept, Apply, Schedule, Bid, Suspend, Freeze, Auction *arguments
	Remove                                                                               *arguments
	Then                                                                                 struct {
		Due        []happening
		Accepted   bool
		Order      int64
		Trades     []happening
		Refused    string
		Have, Want *int64
	}
}

// arguments are those of all operations.
type arguments struct {
	Of, Ref, Side, Day, To, Session, Mode, Floor, From, Until, Party string
	Tonnes                                                           tx.Tonnes
	Price, Reserve                                                   tx.Fen
	Order, Answers                                                   int64
	Partial, Suspended                                               bool
	Picks                                                            []struct {
		Order  int64
		Price  tx.Fen
		Tonnes tx.Tonnes
	}
}

// happening is a trade, a close or a change of a session.
type happening struct {
	Trade      int64             `json:"trade,omitempty"`
	Method     string            `json:"method,omitempty"`
	Of         string            `json:"of,omitempty"`
	Price      tx.Fen            `json:"price,omitempty"`
	Tonnes     tx.Tonnes         `json:"tonnes,omitempty"`
	Buy        string            `json:"buy,omitempty"`
	Sell       string            `json:"sell,omitempty"`
	Closed     string            `json:"closed,omitempty"`
	Close      map[string]tx.Fen `json:"close,omitempty"`
	Lapsed     []int64           `json:"lapsed,omitempty"`
	Exceptions []int64           `json:"exceptions,omitempty"`
	Session    string            `json:"session,omitempty"`
	State      string            `json:"state,omitempty"`
	Sold       tx.Tonnes         `json:"sold,omitempty"`
}

// player plays one case.
type player struct {
	*ledger
	book feedBook
	seen uint64
	// orders are the accepted ones; lapsed has those that were already lapsed before their day closed.
	orders   []tx.OrderName
	lapsed   map[tx.OrderName]bool
	sessions map[string]tx.SessionState
}

func (c *vectorCase) play(t *testing.T, version uint32) {
	if len(c.Steps) == 0 {
		t.Fatal("the case has no steps")
	}
	t.Logf("protocol version %d", version)
	s := c.setup(t)
	s.version = version
	p := &player{
		ledger: newLedger(t, s), book: feedBook{}, lapsed: map[tx.OrderName]bool{}, sessions: map[string]tx.SessionState{},
	}
	for i := range c.Steps {
		p.step(fmt.Sprintf("step %d at %s", i+1, c.Steps[i].At), &c.Steps[i])
	}
	for party, want := range c.After.Parties {
		maps.DeleteFunc(want, func(_ string, n [3]int64) bool { return n == [3]int64{} })
		p.same("after, party "+party, p.balances(party), want)
	}
	board := map[string]map[string][][3]int64{}
	for instrument := range c.Start.Close {
		p.checkBoard(p.book, instrument)
		for _, side := range sideWords {
			if levels := p.book.levels(instrument, side); levels != nil {
				if board[instrument] == nil {
					board[instrument] = map[string][][3]int64{}
				}
				board[instrument][side] = levels
			}
		}
	}
	if c.After.Board != nil {
		p.same("after, board", board, c.After.Board)
	}
}

func (c *vectorCase) setup(t *testing.T) setup {
	s := setup{
		day: instant(t, c.Steps[0].At).Day(), closes: c.Start.Close, parameters: c.Start.Parameters, traders: map[string]trader{},
	}
	for _, closed := range c.Start.Closed {
		s.closed = append(s.closed, parsed(t, tx.ParseDay, closed))
	}
	for id, fields := range c.Start.Parties {
		if _, institution := institutions[id]; institution && len(fields) == 0 {
			continue
		}
		has := trader{units: map[string]tx.Tonnes{}}
		for name, raw := range fields {
			var units tx.Tonnes
			into := map[string]any{"money": &has.money, "group": &has.group, "allocated": &has.allocated}[name]
			if _, instrument := s.closes[name]; instrument {
				into = &units
			}
			if err := json.Unmarshal(raw, into); err != nil {
				t.Fatalf("start: %s of %s: %v", name, id, err)
			}
			has.units[name] = units
		}
		s.traders[id] = has
	}
	return s
}

func parsed[T any](t testing.TB, parse func(string) (T, error), text string) T {
	t.Helper()
	v, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func instant(t testing.TB, text string) tx.Instant {
	t.Helper()
	at, err := time.Parse("2006-01-02 15:04:05Z07:00", text+"+08:00")
	if err != nil {
		t.Fatal(err)
	}
	return tx.Instant(at.UnixMilli())
}

// same compares two values as JSON, in which an empty list equals none.
func (p *player) same(what string, got, want any) {
	p.t.Helper()
	text := func(v any) string {
		if r := reflect.ValueOf(v); (r.Kind() == reflect.Slice || r.Kind() == reflect.Map) && r.Len() == 0 {
			return "none"
		}
		b, err := json.Marshal(v)
		p.must(err)
		return string(b)
	}
	if text(got) != text(want) {
		p.t.Fatalf("%s:\n     got %s\nexpected %s", what, text(got), text(want))
	}
}

func (p *player) step(name string, s *vectorStep) {
	p.moveTo(instant(p.t, s.At))
	p.same(name+", due", p.happened(), s.Then.Due)
	message, reference := p.message(s)
	if message == nil {
		if s.By != "" || s.Then.Accepted || s.Then.Refused != "" || s.Then.Order != 0 || s.Then.Trades != nil {
			p.t.Fatalf("%s: an answer is expected, but there is no operation", name)
		}
		return
	}
	if !slices.ContainsFunc(p.Founding.Parties, func(a tx.OpenAccount) bool { return a.Id == s.By }) {
		p.t.Fatalf("%s: there is no party %q", name, s.By)
	}
	r := p.send(s.By, message)
	want := s.Then.Refused
	if s.Then.Accepted {
		want += tx.Accepted.String()
	}
	if want == tx.NotAddressed.String() && p.Head().ProtocolVersion >= 3 { // the offer is hidden from third parties
		want = tx.UnknownOrder.String()
	}
	p.same(name+", answer", r.Reason.String(), want)
	if r.Reason == tx.BiddingTooSoon { // the files have the required days first
		r.Have, r.Want = r.Want, r.Have
	}
	if s.Then.Have != nil {
		p.same(name+", have", r.Have, *s.Then.Have)
	}
	if s.Then.Want != nil {
		p.same(name+", want", r.Want, *s.Then.Want)
	}
	var number int64
	if r.Reason == tx.Accepted && reference != "" {
		p.orders = append(p.orders, tx.OrderName{Party: s.By, Reference: reference})
		number = p.order(s.By, reference).Number
	}
	p.same(name+", order", number, s.Then.Order)
	p.same(name+", trades", p.happened(), s.Then.Trades)
}

// message is the step's operation, nil for none, and the reference of the order that it makes.
func (p *player) message(s *vectorStep) (message any, reference string) {
	t := p.t
	word := func(words map[string]int32, w string) int32 {
		n, ok := words[w]
		if !ok {
			t.Fatalf("%s: unknown word %q", s.At, w)
		}
		return n
	}
	side := func(a *arguments) tx.Side {
		return tx.Side(word(map[string]int32{"buy": int32(tx.Buy), "sell": int32(tx.Sell)}, a.Side))
	}
	day := func(a *arguments) tx.Day {
		if a.Day == "" {
			return p.Head().Day
		}
		return parsed(t, tx.ParseDay, a.Day)
	}
	minute := func(text string) tx.Minute { return parsed(t, tx.ParseMinute, text) }
	document := fmt.Sprint("document-", p.Sent)
	use := func(m any, ref string) {
		if message != nil {
			t.Fatalf("%s: two operations in one step", s.At)
		}
		message, reference = m, ref
	}
	if a := s.Place; a != nil {
		use(&tx.PlaceOrder{Reference: a.Ref, Day: day(a), Instrument: a.Of, Side: side(a), Price: a.Price, Tonnes: a.Tonnes}, a.Ref)
	}
	if a := s.Take; a != nil {
		o := &tx.TakeOrders{Reference: a.Ref, Day: day(a), Instrument: a.Of, Side: side(a), Partial: a.Partial}
		for _, pick := range a.Picks {
			o.Picks = append(o.Picks, tx.Pick(pick))
		}
		use(o, a.Ref)
	}
	if a := s.Withdraw; a != nil {
		use(&tx.WithdrawOrder{Reference: a.Ref}, "")
	}
	if a := s.Remove; a != nil {
		use(&tx.RemoveOrder{Party: a.Party, Reference: a.Ref, Document: document}, "")
	}
	if a := s.Offer; a != nil {
		use(&tx.OfferBlock{
			Reference: a.Ref, Day: day(a), Instrument: a.Of, Side: side(a), Price: a.Price, Tonnes: a.Tonnes, To: a.To, Answers: a.Answers,
		}, a.Ref)
	}
	if a := s.Accept; a != nil {
		use(&tx.AcceptBlock{Reference: a.Ref, Day: day(a), Order: a.Order, Instrument: a.Of, Price: a.Price, Tonnes: a.Tonnes}, a.Ref)
	}
	if a := s.Apply; a != nil {
		mode := word(map[string]int32{"uniform": int32(tx.UniformPrice), "pay-as-bid": int32(tx.PayAsBid)}, a.Mode)
		low := word(map[string]int32{"close": 0, "low": 1}, a.Floor) == 1
		use(&tx.ApplyBidding{Session: a.Session, Instrument: a.Of, Tonnes: a.Tonnes, Mode: tx.BiddingMode(mode), LowFloor: low}, "")
	}
	if a := s.Schedule; a != nil {
		use(&tx.ScheduleBidding{Session: a.Session, Day: day(a), From: minute(a.From), Until: minute(a.Until)}, "")
	}
	if a := s.Bid; a != nil {
		use(&tx.Bid{Reference: a.Ref, Session: a.Session, Price: a.Price, Tonnes: a.Tonnes}, a.Ref)
	}
	if a := s.Suspend; a != nil {
		use(&tx.SuspendTrading{Instrument: a.Of, Suspended: a.Suspended, Document: document}, "")
	}
	if a := s.Freeze; a != nil {
		use(&tx.Freeze{Party: a.Party, Instrument: a.Of, Tonnes: a.Tonnes, Document: document}, "")
	}
	if a := s.Auction; a != nil {
		use(&tx.AnnounceAuction{
			Session: a.Session, Instrument: a.Of, Tonnes: a.Tonnes, Reserve: a.Reserve, Day: day(a), From: minute(a.From),
			Until: minute(a.Until), Document: document,
		}, "")
	}
	return message, reference
}

var methodWords = map[tx.TradeKind]string{tx.Listed: "listed", tx.BlockTrade: "block", tx.Bidding: "bidding"}

// happened reads what the feed has gained, and completes it from the records that it points to.
func (p *player) happened() (all []happening) {
	events := p.events(p.seen)
	for i := range events {
		e := &events[i]
		p.seen++
		p.same("number of an event", e.Number, p.seen)
		p.book.apply(e)
		switch {
		case e.Kind == tx.FeedTrade:
			r := p.trades(e.Day)[e.Trade-1]
			all = append(all, happening{
				Trade: e.Trade, Method: methodWords[e.Method], Of: e.Instrument, Price: e.Price, Tonnes: e.Tonnes,
				Buy: r.Buy.Party, Sell: r.Sell.Party,
			})
		case e.Phase == tx.PhaseSettled:
			all = append(all, p.closing(e.Day))
		case e.Kind == tx.FeedSession:
			all = append(all, p.sessionChange(e.Session)...)
		}
	}
	return all
}

func (p *player) sessionChange(s *tx.BiddingSession) []happening {
	before := p.sessions[s.Session]
	p.sessions[s.Session] = s.State
	switch {
	case s.State == tx.SessionFunded, s.State == tx.SessionOpen && before == tx.SessionScheduled && !s.Auction:
		return []happening{{Session: s.Session, State: "funded"}}
	case s.State == tx.SessionWithdrawn:
		return []happening{{Session: s.Session, State: "withdrawn"}}
	// The vectors are those of version 2, which concludes a suspended session. The balances must be the same.
	case s.State == tx.SessionEnded || s.State == tx.SessionNotHeld:
		for _, name := range p.orders {
			if r := p.order(name.Party, name.Reference); r.Session == s.Session && before == tx.SessionOpen {
				p.lapsed[name] = true
			}
		}
		return []happening{{Session: s.Session, State: "concluded", Sold: s.Sold}}
	}
	return nil
}

func (p *player) closing(day tx.Day) happening {
	h := happening{Closed: day.String(), Close: map[string]tx.Fen{}}
	p.view(func(v *state.View) {
		b, _, err := v.Bulletin(day)
		p.must(err)
		for _, q := range b.Instruments {
			h.Close[q.Instrument] = q.Close
		}
	})
	for _, name := range p.orders {
		if r := p.order(name.Party, name.Reference); r.Day == day && r.State == tx.OrderLapsed && !p.lapsed[name] {
			h.Lapsed = append(h.Lapsed, r.Number)
		}
	}
	slices.Sort(h.Lapsed)
	for _, r := range p.trades(day) {
		if r.State == tx.TradeException {
			h.Exceptions = append(h.Exceptions, r.Number)
		}
	}
	return h
}
