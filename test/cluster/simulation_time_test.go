package cluster

import (
	"time"

	"carbonledger/state"
	"carbonledger/tx"
)

// maxTimeError is how far a receipt's time may lie outside the real interval between submission and answer.
const maxTimeError = 15 * time.Second

func (s *simulation) checkTimes(receipts []tx.Receipt, submitted time.Time) {
	s.t.Helper()
	for i := range receipts {
		off := outside(receipts[i].Time, submitted, time.Now())
		if s.worst = max(s.worst, off.Abs()); off.Abs() > maxTimeError {
			s.t.Errorf("the time of %s is %v off", receipts[i].Reference, off)
		}
	}
}

func (n *Node) clockIsWrong() bool { return n.Clock.Load() != 0 || n.Frozen.Load() != nil }

// spoilClock steps or freezes a validator's clock, if a majority of the voters' clocks stays right.
func (s *simulation) spoilClock(step step) {
	voters, right := 0, 0
	for _, v := range s.listed() {
		if v.Voter {
			voters++
			if !s.Nodes[v.Name].clockIsWrong() {
				right++
			}
		}
	}
	v, ok := s.first(step.target.order, func(v tx.Validator) bool {
		return !v.Voter || right-1 > voters/2 || s.Nodes[v.Name].clockIsWrong()
	})
	if !ok {
		return
	}
	s.logf("%s: %s", step.action, v.Name)
	if n := s.Nodes[v.Name]; step.action == freezeClock {
		n.Frozen.Store(new(n.now()))
	} else {
		n.Frozen.Store(nil)
		n.Clock.Store(int64(step.length))
	}
}

func (s *simulation) repairClocks() {
	for _, n := range s.Nodes {
		n.Frozen.Store(nil)
		n.Clock.Store(0)
	}
}

// matchOnLedger lets ledger time run the trading days, which last from midnight to midnight.
func matchOnLedger(f *tx.Founding) {
	f.ProtocolVersion = state.ProtocolVersion
	for _, name := range []string{"engine.day", "engine.listed"} {
		f.Parameters = append(f.Parameters, tx.SetParameter{Name: name, Value: "ledger", From: marketDay})
	}
}

// accepted submits one operation, which must be accepted.
func (s *simulation) accepted(party string, message any) {
	s.t.Helper()
	receipt := s.book(s.Sign(party, s.reference(), marketOperations(message)...))
	if no := receipt.Rejection(); no != nil {
		s.t.Fatalf("%T: %v", message, no)
	}
}

func (s *simulation) query(f func(*state.View) error) {
	s.t.Helper()
	view, err := s.furthest().Ledger().View()
	s.must(err)
	defer view.Close()
	s.must(f(view))
}

// trade makes one trade, unless today is no business day. The market must open once the last day is reconciled.
func (s *simulation) trade() {
	s.t.Helper()
	today := tx.Instant(time.Now().UnixMilli()).Day()
	if weekday := time.Now().In(time.FixedZone("", 8*3600)).Weekday(); weekday == time.Saturday || weekday == time.Sunday {
		return
	}
	if today != s.tradingDay {
		s.reconcile(s.tradingDay)
		s.tradingDay = today
	}
	sell := s.reference()
	s.accepted("e0", &tx.PlaceOrder{Reference: sell, Day: today, Instrument: "CEA23", Side: tx.Sell, Price: 7942, Tonnes: 1})
	pick := tx.Pick{Price: 7942, Tonnes: 1}
	s.query(func(view *state.View) error {
		order, _, err := view.Order("e0", sell)
		pick.Order = order.Number
		return err
	})
	s.accepted("e1", &tx.TakeOrders{Reference: s.reference(), Day: today, Instrument: "CEA23", Side: tx.Buy, Picks: []tx.Pick{pick}})
	s.trades++
}

func (s *simulation) reconcile(day tx.Day) {
	s.t.Helper()
	var d tx.DaySettlement
	s.query(func(view *state.View) (err error) {
		d, _, err = view.Settlement(day)
		return err
	})
	s.accepted("exchange", &tx.StateTotals{Day: day, Trades: d.Trades, Tonnes: d.Tonnes, Amount: d.Amount, Tradable: d.Tradable})
	s.accepted("bank", &tx.StateTotals{Day: day, Money: d.Money})
	s.accepted("registry", &tx.Reconcile{Day: day})
}
