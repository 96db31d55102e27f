package state_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

// twin is one of two equal companies. It can merge into its heir.
type twin struct {
	*simWorld
	k        simFirmYear
	heir     string
	computed bool
	bought   tx.Tonnes // of CCER
}

// TestCorrectedNetTonnes plays two equal companies through the same random events. One has the right result from
// the start. The other has up to three wrong ones first, and is corrected at random stages. In the end both must hold
// and owe the same, net. That also holds in version 3, and if version 4 is activated between two corrections.
func TestCorrectedNetTonnes(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	reached := map[string]int{}
	for seed := range *correctionSeeds {
		r := runSimulation(t, simOptions{version: 3, only: "sums"}, func(r *simRun) {
			playTwins(&simWorld{simRun: r, random: rand.New(rand.NewPCG(seed, 1)), careful: true}, seed%3 == 0)
		})
		if r.failure != nil {
			t.Fatalf("seed %d: %s\n%s", seed, r.failure, r.ruleScript(t))
		}
		for _, c := range r.corrections {
			if c.Subject != c.Party {
				reached["a merged firm"]++
			}
			for _, change := range c.Changes {
				reached[change.Name]++
			}
		}
	}
	for _, name := range []string{"supplement", "returned", "credit", "arrears", "receivable", "withheld", "allocation-due", "a merged firm"} {
		if reached[name] == 0 {
			t.Errorf("no correction changed %q", name)
		}
	}
}

func playTwins(w *simWorld, computed bool) {
	w.play(simStep{command: "found version=3 start=20260105 carry"})
	w.setParameters(w.head.Day, "obligation.deadline.2025=2026-02-01", "allocation.province.since=2030",
		"obligation.vintages="+simPick(w, "2019-9999:2019-own", "2025:2024-2025")) // with the second, units expire at the close
	w.send("ministry", "account id=wuhan role=city region=hubei keys=w,w/2 ; account id=b3 role=verifier keys=b3,b3/2,b3/3")
	if computed {
		w.play(simStep{command: "edition 2025"})
	}
	right, wrong := &twin{w, simFirmYear{"e0", 2025}, "e3", computed, 0}, &twin{w, simFirmYear{"e1", 2025}, "e4", computed, 0}
	result := func() [2]int { return [2]int{80_000 + w.random.IntN(40_000), 240_000 + w.random.IntN(20_000)} }
	activate := func() {
		if w.head.ProtocolVersion < state.ProtocolVersion && w.random.IntN(3) == 0 {
			w.activate(w.head.Day, state.ProtocolVersion)
			w.moveClock(simBusinessDay(w.head.Day, 1), 0, false)
		}
	}
	truth := result()
	right.setUp()
	right.setResult(truth)
	wrong.setUp()
	for range 1 + w.random.IntN(3) {
		activate()
		wrong.setResult(result())
		for range w.random.IntN(9) {
			event, percent := w.random.IntN(10), simPick[tx.Tonnes](w, 60, 100, 100)
			right.live(event, percent)
			wrong.live(event, percent)
		}
	}
	activate()
	wrong.setResult(truth)
	w.view(func(v *state.View) {
		if have, want := wrong.net(), right.net(); have != want {
			w.failf("the corrected company has %d t net, and the other %d t", have, want)
		}
		if breaks := simMust(v.Conservation()).Breaks; breaks != nil {
			w.failf("the supply does not add up: %v", breaks)
		}
	})
}

func (c *twin) must(sender, format string, args ...any) {
	if !c.send(sender, format, args...) {
		c.failf("%s gets %v", c.steps[len(c.steps)-1].input, c.receipt.Rejection())
	}
}

func (c *twin) setUp() {
	c.must("registry", "account id=%s role=entity region=hubei uscc=#3%s keys=%[1]s", c.heir, c.heir[1:])
	c.must("registry with=hubei", "issue to=%s of=CEA24 t=150000 stage=final doc=$", c.k.firm)
	if c.computed {
		c.emissionStep(c.k, "")
		c.must(c.k.firm, "set-facility year=2025 set=started:2025-12-01 ; file-plan year=2025 ; file-evidence year=2025")
		c.emissionStep(c.k, "findings")
		c.emissionStep(c.k, "report")
	}
}

// setResult confirms the result of a plant's coal and output, and brings the allocation up to date.
func (c *twin) setResult(input [2]int) {
	coal, output, y, stage := input[0], input[1], c.books.year(c.k.firm, c.k.year), "final"
	if y.allocated > 0 {
		stage = "adjustment"
	}
	switch {
	case c.computed:
		c.must("hubei", "commission-body %s body=b3 doc=$", c.k)
		c.must("b3", "submit-verification %s file=v corrections=u1:12:fuels.bituminous.amount:%d:r,u1:12:generation:%d:r",
			c.k, coal, output)
		c.emissionStep(c.k, "findings") // random values can be implausible
		c.must("hubei", "confirm-verification %s t=%d doc=$", c.k, c.status(c.k).Verified)
		c.drawTable(c.k, stage)
		return
	case stage == "final":
		c.typeResult(c.k, tx.Tonnes(2*coal))
	default:
		c.send("hubei with=verifier", "correct-emissions %s t=%d table=sha:r doc=$ reason=slip", c.k, 2*coal)
	}
	c.send("registry with=hubei", "issue to=%s of=CEA25 t=%d stage=%s doc=$", c.k.firm, tx.Tonnes(output-60_000)-y.allocated-y.adjusted, stage)
}

// live applies an event if the ledger accepts it. Only the cut changes the company's net position.
func (c *twin) live(event int, percent tx.Tonnes) {
	holder := c.successor(c.k.firm)
	o := simFind(c.obligations, func(o *tx.Obligation) bool { return o.Entity == holder && simMissing(o) > 0 })
	apply := func(format string, args ...any) {
		if c.send(holder, format+" app=$", args...) {
			c.must("hubei", "decide applicant=%s app=%s approved", holder, c.receipt.Reference)
		}
	}
	switch event {
	case 0, 1, 2:
		code := simInstruments[min(event, 1)]
		apply("surrender of=%s t=%d year=%d", code, min(simMissing(o)*percent/100, c.holding(holder, code).Tonnes), o.Year)
	case 3:
		if n := min(simMissing(o), o.Due/20-o.Offset); n > 0 { // no more, because a holder of CCER cannot merge
			c.must("ccer-registry", "reduction batch=$ project=wind to=%s t=%d doc=$", holder, n)
			apply("offset batch=%s t=%d year=%d", c.receipt.Reference, n, o.Year)
			c.bought += n
		}
	case 4:
		c.send("registry with=hubei", "force of=%s year=%d doc=$", holder, o.Year)
	case 5, 6:
		c.moveClock(simBusinessDay(c.head.Day, 30), 0, false)
		c.send("registry", "close-year year=2025")
	case 7:
		c.send("hubei", "deduction of=%s year=2025 doc=$", holder)
	case 8:
		c.send("registry with=hubei,"+c.heir, "merge from=%s to=%s doc=$", c.k.firm, c.heir)
	default:
		c.send("hubei", "record-enforcement of=%s year=2024 offence=false-data fine=1 due=20300101 doc=$ ; "+
			"cut-allocation %s percent=%d decision=$ doc=$ reason=refused", holder, c.k, percent)
	}
}

// net is what the company holds of allowances, CCER and credit, less what it owes or bought. No deduction is set off yet.
func (c *twin) net() (sum tx.Tonnes) {
	add := func(party string, tonnes tx.Tonnes) {
		if slices.Contains([]string{c.k.firm, c.heir}, party) {
			sum += tonnes
		}
	}
	for _, h := range c.holdings {
		add(h.Party, h.Tonnes-h.Receivable)
	}
	for _, h := range c.batches {
		add(h.Party, h.Tonnes)
	}
	for _, credit := range c.obligationCredits {
		add(credit.Entity, credit.Tonnes)
	}
	for _, o := range c.obligations {
		add(o.Entity, -simMissing(&o)-o.Deducted)
	}
	return sum - c.bought
}
