package state_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// simPlant returns a copy of a list with a fault in each item.
func simPlant[T any](list []T, spoil func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		spoil(&list[i])
	}
	return list
}

// simSteps reads one step from each line.
func simSteps(text string) (steps []simStep) {
	for line := range strings.Lines(strings.TrimSpace(text)) {
		step := simStep{command: strings.TrimSpace(line)}
		if strings.Contains(line, ": ") {
			step = simStep{command: "block", input: step.command}
		}
		steps = append(steps, step)
	}
	return steps
}

const (
	simStandingOrder = `
		registry a with=hubei: issue to=e0 of=CEA24 t=100 doc=d
		e0 b: move of=CEA24 t=100 to=trading
		exchange c: open-day day=20260105
		exchange d: order name=e0/s of=CEA24 side=sell limit=9000 t=100`
	simTradeWithFee = `
		ministry p: parameter name=fee.allowance.buy value=100/10000 from=20260105` + simStandingOrder + `
		bank e: deposit to=e1 fen=1000000
		exchange f: order name=e1/b of=CEA24 side=buy limit=9000 t=100
		exchange g: trade kind=listed of=CEA24 price=9000 t=100 buy=e1/b sell=e0/s
		exchange h: close-day day=20260105`
	simAbsentKeeper = `
		ministry a: parameter name=engine.bidding value=ledger from=20260105 ; parameter name=bidding.fund value=0 from=20260105
		ministry b: parameter name=bidding.keepers value=ministry_bank from=20260105 ; parameter name=engine.day value=ledger from=20260105
		ministry c with=registry: announce-auction session=s of=CEA24 t=100000 reserve=1 day=20260105 from=600 until=630 doc=d
		bank d: deposit to=e1 fen=9000 ; publish-slot-key session=s
		timekeeper e: clock minute=600
		e1 f: sealed-bid reference=b session=s price=9000 t=1
		timekeeper g: clock minute=630
		timekeeper h: clock minute=635`
	simTightCap = `
		ministry a: parameter name=allocation.cap.2024 value=100 from=20260105
		registry b with=hubei: issue to=e0 of=CEA24 t=100 doc=b
		registry c with=hubei: issue to=e0 of=CEA24 t=1 doc=c`
	simFrozenCCER = `
		ccer-registry a: reduction batch=typed project=wind to=e0 t=100 doc=d
		court b: freeze party=e0 of=typed t=60 doc=d`
	simVerifiedYear = `
		edition 2025
		ministry a: account id=b1 role=verifier keys=x,y,z ; account id=wuhan role=city region=hubei keys=v,w
		hubei b: set-enrolment of=e0 year=2025 city=wuhan doc=d ; commission-body of=e0 year=2025 body=b1 doc=d
		e0 c: set-facility year=2025 set=started:2025-12-01 ; file-plan year=2025 ; file-evidence year=2025
		hubei d: close-finding of=e0 year=2025 finding=1 text=late
		e0 e: file-report year=2025 declared file=r
		b1 f by=x,y,z: submit-verification of=e0 year=2025 file=v`
	simConfirmation = `
		hubei g: confirm-verification of=e0 year=2025 t=200091 doc=d`
)

// Each check catches a fault, and passes the same steps without it. The fault is one of protocol version 2, or else
// planted in the snapshot.
func TestWholeMarketCatchesFaults(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	for _, c := range []struct {
		check, want, steps string
		tamper             func(*simSnapshot)
	}{
		{check: "cover", want: "is restricted", steps: simStandingOrder + `
			registry e: restrict party=e0 restriction=trading doc=d`},
		{check: "cover", want: "99 t are locked", steps: simStandingOrder + `
			court e: freeze party=e0 of=CEA24 t=1 doc=d`},
		{check: "cover", want: "needs 909000 fen", steps: simTradeWithFee, tamper: func(s *simSnapshot) {
			s.money = simPlant(s.money, func(m *tx.Money) { m.Locked = min(m.Locked, 900_000) })
		}},
		{check: "cover", want: "freezes 60 t", steps: simFrozenCCER, tamper: func(s *simSnapshot) {
			s.batches = simPlant(s.batches, func(h *tx.Holding) { h.Frozen = 0 })
		}},
		{check: "streams", want: "the open orders", steps: simStandingOrder, tamper: func(s *simSnapshot) { s.orderEvents = nil }},
		{check: "streams", want: "of e1 lacks", steps: simTradeWithFee, tamper: func(s *simSnapshot) {
			s.orderEvents = simPlant(s.orderEvents, func(e *tx.OrderEvent) { e.Fee = 0 })
		}},
		{check: "sums", want: "its statements 0", steps: simTradeWithFee, tamper: func(s *simSnapshot) { s.fees = nil }},
		{check: "sums", want: "200591 t were confirmed", steps: simVerifiedYear + `
			verifier h: verification of=e1 year=2025 t=500
			hubei i: obligation of=e1 year=2025 t=500
			registry j with=hubei: merge from=e1 to=e0 doc=d` + simConfirmation},
		{check: "sums", want: "was allocated 101 t", steps: simStandingOrder, tamper: func(s *simSnapshot) {
			s.lots = simPlant(s.lots, func(l *tx.Lot) { l.Tonnes++ })
		}},
		{check: "once", want: "verified at 400182 t", steps: simVerifiedYear, tamper: func(s *simSnapshot) {
			s.progress = simPlant(s.progress, func(p *tx.EmissionProgress) { p.Verified *= 2 })
		}},
		{check: "stale", want: "confirmed despite an open finding", steps: simVerifiedYear + `
			ministry h: raise-finding of=e0 year=2025 text=doubt` + simConfirmation},
		{check: "stale", want: "wrote the report", steps: simVerifiedYear + `
			hubei h: correct-writer of=e0 year=2025 writer=b1 doc=d` + simConfirmation},
		{check: "reads", want: "wuhan reads", steps: simVerifiedYear + `
			registry h with=hubei,hunan: change party=e0 region=hunan doc=d`, tamper: func(s *simSnapshot) {
			if len(s.enrolments) > 0 { // the city keeps its right
				s.disclosures = append(s.disclosures, simDisclosure{"filings", "wuhan", 2025, []string{"e0"}})
			}
		}},
		{check: "work", want: "were charged", steps: simStandingOrder, tamper: func(s *simSnapshot) { s.work.charged /= 2 }},
		{check: "final", want: "0 fen, and its trades", steps: simTradeWithFee, tamper: func(s *simSnapshot) {
			s.money = simPlant(s.money, func(m *tx.Money) { m.Amount = 0 })
		}},
		{check: "final", want: "a shortfall of 0 t", steps: simStandingOrder + `
			bank e: deposit to=e1 fen=1000000
			exchange f: order name=e1/b of=CEA24 side=buy limit=9000 t=40
			exchange g: trade kind=listed of=CEA24 price=9000 t=40 buy=e1/b sell=e0/s
			court h: freeze party=e0 of=CEA24 t=100 doc=d`, tamper: func(s *simSnapshot) { s.shortfalls = nil }},
		{check: "authority", want: "the ccer totals", steps: simTradeWithFee, tamper: func(s *simSnapshot) {
			s.settlements = simPlant(s.settlements, func(d *tx.DaySettlement) { d.Ccer = &tx.CCERSettlement{Reconciled: true} })
		}},
		{check: "authority", want: "the ccer market has the alert threshold 1/100", steps: `
			exchange a: parameter name=alert.away value=1/100 from=20260105`, tamper: func(s *simSnapshot) {
			s.controls[simVenues[1]] = s.controls[simVenues[0]]
		}},
		{check: "orders", want: "nobody selected it", steps: simStandingOrder + `
			e0 e: withdraw-all-orders of=CEA24`, tamper: func(s *simSnapshot) {
			for _, e := range s.events {
				if o := e.GetWithdrawAllOrders(); o != nil {
					o.Instrument = "CEA25"
				}
			}
		}},
		{check: "sealed", want: "without all keys", steps: simAbsentKeeper, tamper: func(s *simSnapshot) {
			s.orderEvents = simPlant(s.orderEvents, func(e *tx.OrderEvent) { e.Kind = tx.EventOpened })
		}},
		{check: "sealed", want: "changed after its slot", steps: simAbsentKeeper, tamper: func(s *simSnapshot) {
			s.orderEvents = simPlant(s.orderEvents, func(e *tx.OrderEvent) { e.Kind = tx.EventWithdrawn })
		}},
		{check: "cap", want: "the counter is", steps: simStandingOrder, tamper: func(s *simSnapshot) {
			s.counters = simPlant(s.counters, func(c *simCounter) { c.Auctioned++ })
		}},
		{check: "cap", want: "above its cap", steps: simTightCap, tamper: func(s *simSnapshot) {
			for _, e := range s.events {
				if e.GetIssueAllowances() != nil { // the records and the counter agree on one tonne more
					s.allocations = simPlant(s.allocations, func(a *tx.Allocation) { a.Adjusted++ })
					s.counters[0].AllocatedNet++
					s.counters[0].Used++
				}
			}
		}},
		{check: "cap", want: "without a share", steps: simStandingOrder, tamper: func(s *simSnapshot) {
			s.parties = simPlant(s.parties, func(p *tx.Party) { p.Sector = tx.Paper })
		}},
		{check: "settled", want: "2024 closed with the pre-allocation of e0", steps: `
			registry a with=hubei: issue to=e0 of=CEA24 t=100 stage=pre doc=d
			ministry b: parameter name=obligation.deadline.2024 from=20260105 value=2026-01-05
			verifier v: verification of=e1 year=2024 t=500
			hubei o: obligation of=e1 year=2024 t=500
			timekeeper c: clock day=20260107
			registry d: close-year year=2024`},
		{check: simDeadEnd, want: "unavailable CEA24 of e0", steps: simStandingOrder, tamper: func(s *simSnapshot) {
			s.holdings = simPlant(s.holdings, func(h *tx.Holding) { h.Frozen = 1 }) // without a freeze to lift
		}},
	} {
		t.Run(c.check+" "+c.want, func(t *testing.T) {
			play := func(o simOptions) *simFailure {
				return runSimulation(t, o, func(r *simRun) {
					r.play(simStep{command: fmt.Sprintf("found version=%d start=20260105 carry", o.version)})
					r.replay(simSteps(c.steps))
					r.finish()
				}).failure
			}
			options := simOptions{version: state.ProtocolVersion, only: c.check}
			if failure := play(options); failure != nil {
				t.Errorf("without the fault: %s", failure)
			}
			if options.tamper = c.tamper; c.tamper == nil {
				options.version = 2
			}
			if failure := play(options); failure == nil || failure.check != c.check || !strings.Contains(failure.text, c.want) {
				t.Errorf("with the fault: %v", failure)
			}
		})
	}
}

const (
	simOpenDay = `
		ministry a: parameter name=engine.day value=ledger from=20260105 ; parameter name=engine.listed value=ledger from=20260105
		ministry b: parameter name=engine.ccer value=ledger from=20260105
		registry c with=hubei: issue to=e0 of=CEA24 t=100 doc=d
		e0 d: move of=CEA24 t=100 to=trading
		bank e: deposit to=e1 fen=9000000
		ccer-registry f: reduction batch=listed project=sun to=e0 t=100 doc=d
		ccer-exchange g: set-ccer-price of=listed price=8000 doc=d
		timekeeper h: clock day=20260106 minute=600`
	simSale = `
		e0 i: place-order reference=s day=20260106 of=%s side=sell t=100 price=8500
		e1 j: take-best reference=b day=20260106 of=%[1]s side=buy t=100 price=8500
		court k: freeze party=e0 of=%[1]s t=1 doc=d
		timekeeper l: clock day=20260106 minute=900`
)

// The checks of version 4 find the faults of version 3. The same steps pass on the newest version.
func TestWholeMarketCatchesFaultsOfVersion3(t *testing.T) {
	longtest.Sequential(t)
	for _, c := range []struct{ check, want, steps string }{
		{"final", "100 t of CEA24 by e0 to e1 did not settle", fmt.Sprintf(simSale, "CEA24")},
		{"final", "100 t of listed by e0 to e1 did not settle", fmt.Sprintf(simSale, "listed")},
		{"authority", "the registry has set RESTRICTION_TRADING on e0", `
			registry i: restrict party=e0 restriction=trading doc=d
			exchange j: restrict party=e0 restriction=none doc=d`},
		{"authority", "the exchange has set RESTRICTION_TRADING on e0", `
			exchange i: restrict party=e0 restriction=trading doc=d
			registry j: restrict party=e0 restriction=none doc=d`},
		{"authority", "a succession freed e0 from the restriction of the exchange", `
			exchange i: restrict party=e0 restriction=trading doc=d
			registry j with=hubei: issue to=e0 of=CEA24 t=1 doc=j ; by-law kind=succession from=e0 to=e1 of=CEA24 t=1 doc=k`},
		{"authority", "ended an order in the other market", `
			e0 i: place-order reference=s day=20260106 of=listed side=sell t=100 price=8500
			exchange j: restrict party=e0 restriction=trading doc=d`},
		{"authority", "the ccer market has the extension 16:00", `
			exchange i: extend-hours day=20260106 until=960 doc=d`},
		{"authority", "the ccer market has the hours 09:00-16:00", `
			exchange i: parameter name=hours.listed value=09:00-16:00 from=20260107
			timekeeper j: clock day=20260107`},
		{"authority", "during a suspension", `
			ccer-exchange i: suspend of=listed suspended doc=d
			ccer-exchange j with=e0,e1: record-ccer-trade of=listed seller=e0 buyer=e1 t=1 price=8000 method=listed`},
		{"orders", "the orders b and s of e0 cross", `
			bank i: deposit to=e0 fen=9000
			e0 j: place-order reference=s day=20260106 of=CEA24 side=sell t=1 price=8500
			e0 k: place-order reference=b day=20260106 of=CEA24 side=buy t=1 price=8600`},
	} {
		t.Run(c.check+" "+c.want, func(t *testing.T) {
			play := func(version uint32) *simFailure {
				return runSimulation(t, simOptions{version: version, only: c.check}, func(r *simRun) {
					r.play(simStep{command: fmt.Sprintf("found version=%d start=20260105 carry hours", version)})
					r.replay(simSteps(simOpenDay + c.steps))
				}).failure
			}
			if failure := play(state.ProtocolVersion); failure != nil {
				t.Errorf("on the newest version: %s", failure)
			}
			if failure := play(3); failure == nil || failure.check != c.check || !strings.Contains(failure.text, c.want) {
				t.Errorf("on version 3: %v", failure)
			}
		})
	}
}

// The generated histories find those faults too.
func TestWholeMarketFailsOnVersion3(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	for _, check := range []string{"final", "authority"} {
		failure := runSimulation(t, simOptions{version: 3, only: check}, func(r *simRun) { r.generate(1) }).failure
		if failure == nil || failure.check != check {
			t.Errorf("%s: %v", check, failure)
		}
	}
}

// A generated history that fails on version 2 shrinks to a short file, which TestRules would play to the same hash.
func TestWholeMarketPrintsRuleScript(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	failed := runSimulation(t, simOptions{version: 2, only: "cover"}, func(r *simRun) { r.generate(2) })
	if failed.failure == nil {
		t.Fatal("the history found no fault of version 2")
	}
	shrunk := failed.shrink(t, 60)
	text := shrunk.ruleScript(t)
	if len(shrunk.steps) > 15 || shrunk.failure.kind != failed.failure.kind {
		t.Errorf("%d steps shrank to %d:\n%s", len(failed.steps), len(shrunk.steps), text)
	}
	s := newScript(t)
	defer s.close()
	runRules(t, simScriptFile(t, text), false, func(_ *testing.T, d *datadriven.TestData) string { return s.run(d) })
	if !bytes.Equal(s.ledger.Head().Hash, shrunk.head.Hash) {
		t.Errorf("the script plays another history:\n%s", text)
	}
}
