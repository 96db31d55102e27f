package warning

import (
	"strings"
	"testing"
	"time"

	"carbonledger/tx"
)

// want checks the beginning of the severities and texts of a list. An empty prefix asks for an empty list.
func want(t *testing.T, got []Warning, prefix string) {
	t.Helper()
	var lines []string
	for _, w := range got {
		lines = append(lines, w.Severity()+": "+w.String())
	}
	if text := strings.Join(lines, "\n"); !strings.HasPrefix(text, prefix) || prefix == "" && text != "" {
		t.Errorf("got %q, want %q", text, prefix)
	}
}

func TestDay(t *testing.T) {
	const friday, monday = tx.Day(20250307), tx.Day(20250310)
	d := LastDay{Day: friday, Settlement: &tx.DaySettlement{}, Closes: friday.At(15 * 60), NextOpens: monday.At(9*60 + 30)}
	want(t, Day(friday.At(21*60)-1, d), "")
	want(t, Day(friday.At(21*60), d), "warning: the market will not open on 2025-03-10 at 09:30, because 2025-03-07 waits")
	want(t, Day(monday.At(7*60+30)-1, d), "warning:")
	want(t, Day(monday.At(7*60+30), d), "critical: the market will not open")
	want(t, Day(d.NextOpens, d), "critical: the market has been closed since")
	want(t, Day(tx.Day(99990101).Start(), d), "critical:")
	want(t, Day(d.NextOpens, LastDay{}), "")

	open := d
	open.Open, open.Settlement = true, nil
	want(t, Day(friday.At(14*60), open), "")
	want(t, Day(d.NextOpens, open), "critical: the market did not open on 2025-03-10 at 09:30, because 2025-03-07 waits for "+
		"the exchange to close it")
	open.Closes = open.NextOpens - 1 // trading around the clock
	want(t, Day(open.Closes-1, open), "")

	d.Settlement.Reconciled = true
	want(t, Day(d.NextOpens, d), "")
}

func TestDayOfEachMarket(t *testing.T) {
	const friday, monday, tuesday = tx.Day(20250307), tx.Day(20250310), tx.Day(20250311)
	ccer := tx.VenueStatus{Market: "ccer", UnreconciledDay: friday, WaitsFor: "the totals of the CCER exchange"}
	d := LastDay{
		Day: friday, Closes: friday.At(15 * 60), NextOpens: monday.At(9*60 + 30), Venues: []tx.VenueStatus{{Market: "allowance"}, ccer},
		Settlement: &tx.DaySettlement{Reconciled: true, Ccer: &tx.CCERSettlement{MustReconcile: true}},
	}
	want(t, Day(friday.At(16*60), d), "")
	want(t, Day(friday.At(21*60), d), "warning: the CCER market will not open on 2025-03-10 at 09:30, because 2025-03-07 waits for "+
		"the totals of the CCER exchange")

	// The other market has opened the next day.
	d.Day, d.Open, d.Settlement, d.Closes, d.NextOpens = monday, true, nil, monday.At(15*60), tuesday.At(9*60+30)
	want(t, Day(monday.At(10*60), d), "critical: the CCER market is shut, because 2025-03-07 waits")
	d.Venues[1].Market = "allowance"
	want(t, Day(monday.At(10*60), d), "critical: the allowance market is shut")
	d.Venues[1].UnreconciledDay = 0
	want(t, Day(monday.At(10*60), d), "")
}

func TestWaitsFor(t *testing.T) {
	right := &tx.StateTotals{}
	for whom, s := range map[string]*tx.DaySettlement{
		"the ledger to settle it":                                                 nil,
		"the totals of the exchange and the settlement bank":                      {},
		"the totals of the exchange":                                              {Bank: right},
		"the totals of the settlement bank":                                       {Exchange: right},
		"reconciliation by the registry":                                          {Exchange: right, Bank: right, Breaks: []string{"corrected since"}},
		"corrected totals of the settlement bank, which differ from the ledger's": {Exchange: right, Bank: right, Money: 1},
		"the totals of the settlement bank and corrected totals of the exchange, which differ from the ledger's": {
			Exchange: &tx.StateTotals{Tradable: []tx.InstrumentTotal{{Tonnes: 1}}}, Tradable: []tx.InstrumentTotal{{Tonnes: 2}},
		},
	} {
		if got, _ := WaitsFor(20250307, s); got != "2025-03-07 waits for "+whom {
			t.Errorf("got %q, want %q", got, whom)
		}
	}
}

func TestCalendar(t *testing.T) {
	missing := func(year tx.Year) bool { return year == 2026 }
	want(t, Calendar(20251130, missing), "")
	want(t, Calendar(20251201, missing), "warning: 2026 has no calendar")
	want(t, Calendar(20251225, missing), "critical: 2026 has no calendar")
	want(t, Calendar(20260901, missing), "critical: 2026 has no calendar")
	want(t, Calendar(20271231, missing), "")
}

func TestOldPrograms(t *testing.T) {
	head := &tx.Head{ProtocolVersion: 2, NextVersion: 3, NextVersionFrom: 20260305}
	want(t, OldPrograms(head, []Program{{"a", true, 3}, {"b", true, 2}}), "critical: the ledger will stop on 2026-03-05")
	want(t, OldPrograms(head, []Program{{"a", true, 3}, {"b", false, 2}}), "warning: b will stop on 2026-03-05")
	want(t, OldPrograms(head, []Program{{"a", true, 3}, {"b", true, 0}}), "")
	want(t, OldPrograms(&tx.Head{ProtocolVersion: 2}, []Program{{"a", true, 2}}), "")
}

func TestClocks(t *testing.T) {
	want(t, ClockJump(0), "")
	want(t, ClockJump(30*24*time.Hour), "critical: most voters' clocks jumped forward by 30 days")
	want(t, ClockOffset("a", -2*time.Second), "")
	want(t, ClockOffset("a", -2500*time.Millisecond), "warning: the clock of a is 2.5s behind network time")
	want(t, ClockOffset("a", time.Minute), "warning: the clock of a is 1m0s ahead of network time")
	want(t, LedgerTime(75*time.Second), "")
	want(t, LedgerTime(121*time.Second), "warning: ledger time is 2m1s behind")
	want(t, LedgerTime(-10*time.Second), "")
	want(t, LedgerTime(-11*time.Second), "critical: ledger time is 11s ahead")
}
