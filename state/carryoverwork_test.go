package state_test

import (
	"fmt"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
)

// Version 5 reads a company's earlier applications once, to divide what it has carried over into rounds. It reads up to
// 999 of them, and only lists more.
func TestEarlierCarryOversAreDividedWithinTheLimit(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	s := newLargeScript(t, 4, 4)
	s.accept("registry n with=ministry: create-instrument instrument=CEA24 vintage=2024 price=9000 from=20240103")
	s.accept("registry i with=hubei: issue to=f0 of=CEA22 t=5000 doc=d ; 3x issue to=f{n} of=CEA22 t=5000 doc=d")
	s.accept("ministry p: parameter name=carryover.year value=2024 from=20240102 ; " +
		"parameter name=carryover.from value=2025-01-02 from=20240102")
	s.accept("timekeeper c: clock day=20250102")
	for i, count := range []int{999, 1000, 999, 999} {
		firm := fmt.Sprint("f", i)
		for done := 0; done < count-1; done += 100 {
			// Withdrawn applications cost as much to read, and are not limited in number.
			some := min(100, count-1-done)
			s.accept("%s a%d: %dx cancel of=CEA22 t=1 purpose=climate app=%[2]d-{n}", firm, done, some)
			s.accept("%s w%d: %dx withdraw-application app=%[2]d-{n}", firm, done, some)
		}
		s.accept("%s c: carry-over of=CEA22 t=1 app=c", firm)
		s.accept("registry d%s: decide applicant=%[1]s app=c approved", firm)
	}
	s.activateVersion5()
	s.send()
	for _, line := range []string{
		"f0 again: carry-over of=CEA22 t=1 app=again",
		"f1 again: carry-over of=CEA22 t=1 app=again",
		"registry m with=hubei,f3: merge from=f2 to=f3 doc=m",
	} {
		work := s.accept("%s", line)
		t.Logf("%s: %d units", line, work)
		if work > state.MaxTransactionWork/2 {
			t.Errorf("%s needs %d units", line, work)
		}
	}
}
