package state_test

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// showTooManySessions: at most 200 sessions and auctions wait. So many lines would make no readable story.
func showTooManySessions(t *testing.T, all asked) {
	s := newScript(t)
	s.asked, s.f.ProtocolVersion = all, state.ProtocolVersion
	s.open()
	defer s.close()
	const auction = "announce-auction of=CEA22 t=100000 reserve=6000 day=20240201 from=600 until=630 doc=d session=a"
	var waiting []string
	for i := range 200 {
		waiting = append(waiting, fmt.Sprint(auction, i))
	}
	got := s.block(&datadriven.TestData{Input: strings.Join([]string{
		"ministry p: parameter name=engine.day value=ledger from=20240102 ; parameter name=engine.bidding value=ledger from=20240102",
		"ministry a with=registry: " + strings.Join(waiting, " ; "),
		"ministry b with=registry: " + auction + "200",
		"e0 c: apply-bidding session=s of=CEA22 t=100000 mode=uniform",
		"exchange d: schedule-bidding session=s day=20240201 from=600 until=630",
	}, "\n")})
	if strings.Count(got, "ACCEPTED") != 3 || strings.Count(got, "TOO_MANY (sessions) have 200 want 201") != 2 {
		t.Errorf("the 201st session:\n%s", got)
	}
	// A session that was not held needs a free place too. The clock passes the slots while no day can open.
	for i := range waiting {
		waiting[i] = strings.Replace(waiting[i], "20240201", "20240301", 1) + "b"
	}
	const slot = " day=20240212 from=600 until=630 doc=d"
	got = s.block(&datadriven.TestData{Input: strings.Join([]string{
		"registry e with=hubei: issue to=e0 of=CEA22 t=100000 doc=a",
		"e0 f: move of=CEA22 t=100000 to=trading",
		"timekeeper g: clock ms=" + fmt.Sprint(int64(tx.Day(20240202).Start()-s.f.Start)),
		"exchange h: schedule-bidding session=s day=20240209 from=600 until=630",
		"timekeeper i: clock ms=" + fmt.Sprint(int64(tx.Day(20240210).Start()-s.f.Start)),
		"ministry j with=registry: " + strings.Join(waiting, " ; "),
		"exchange k: reschedule-bidding session=s" + slot,
		"ministry l: reschedule-auction session=a0" + slot,
	}, "\n")})
	if strings.Count(got, "TOO_MANY (sessions) have 200 want 201") != 2 {
		t.Errorf("a new slot for the 201st session:\n%s", got)
	}
}
