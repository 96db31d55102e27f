package state_test

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// showTooManySessions: at most 200 sessions and auctions wait. So many lines would make no readable story.
func showTooManySessions(t *testing.T, all asked) {
	s := newScript(t)
	s.asked, s.f.ProtocolVersion = all, 2 // only there can the ministry fill the schedule
	s.open()
	defer s.close()
	block := func(lines ...string) string { return s.block(&datadriven.TestData{Input: strings.Join(lines, "\n")}) }
	clock := func(day tx.Day) string { return fmt.Sprintf("timekeeper c%d: clock ms=%d", day, day.Start()-s.f.Start) }
	auction := func(name string, day tx.Day) string {
		return fmt.Sprintf("announce-auction of=CEA22 t=100000 reserve=6000 day=%d from=600 until=630 doc=d session=%s", day, name)
	}
	sale := func(name string, day tx.Day) string {
		return fmt.Sprintf("e0 %[1]s: apply-bidding session=%[1]s of=CEA22 t=100000 mode=uniform\n"+
			"exchange %[1]s: schedule-bidding session=%[1]s day=%d from=600 until=630", name, day)
	}
	const full = "TOO_MANY (sessions) have 200 want 201"
	waiting := []string{auction("a", 20240201)}
	for i := range 198 {
		waiting = append(waiting, auction(fmt.Sprint("a", i), 20240301))
	}
	got := block(
		"ministry p: parameter name=engine.day value=ledger from=20240102 ; parameter name=engine.bidding value=ledger from=20240102",
		"ministry a with=registry: "+strings.Join(waiting, " ; "), sale("s", 20240201),
		"ministry b with=registry: "+auction("b", 20240201), sale("t", 20240201),
		"ministry v: version n=3 from=20240103 known=n1:3,n2:3,n3:3", clock(20240103))
	if strings.Count(got, "ACCEPTED") != 7 || strings.Count(got, full) != 2 {
		t.Errorf("the 201st session:\n%s", got)
	}
	// A session that was not held needs a free place too. The clock passes the slots while no day can open.
	const slot = " day=20240212 from=600 until=630 doc=d"
	got = block(clock(20240202), sale("u", 20240301), sale("v", 20240301),
		"exchange k: reschedule-bidding session=s"+slot, "ministry l: reschedule-auction session=a"+slot)
	if strings.Count(got, "ACCEPTED") != 5 || strings.Count(got, full) != 2 {
		t.Errorf("a new slot for the 201st session:\n%s", got)
	}
}
