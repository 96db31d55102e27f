package state_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

var correctionSeeds = flag.Uint64("corrections", longtest.Size[uint64](100, 300), "number of histories of the TestCorrected tests")

// TestCorrectedEqualsRight plays two equal companies with the same habits through 2024 and 2025. One has the right
// figures from the start. The other has wrong ones, and is corrected at random stages. In the end both must have the
// same of each vintage and under each limit.
func TestCorrectedEqualsRight(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	reached := map[string]bool{}
	for seed := range *correctionSeeds {
		r := playTwoYears(t, seed, state.ProtocolVersion)
		if r.failure != nil {
			t.Fatalf("seed %d: %s\n%s", seed, r.failure, r.ruleScript(t))
		}
		for _, c := range r.corrections {
			reached["merged"] = reached["merged"] || c.Subject != c.Party
			for _, change := range c.Changes {
				reached[change.Name] = true
			}
		}
	}
	const consequences = "merged supplement returned ccer-returned deducted receivable carried-over carry-over-until"
	for name := range strings.FieldsSeq(consequences) {
		if !reached[name] {
			t.Errorf("no correction reached %q", name)
		}
	}
}

func TestCorrectedDiffersOnVersion3(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	for seed := range *correctionSeeds {
		if r := playTwoYears(t, seed, 3); r.failure != nil && r.failure.kind == betterOff {
			return
		}
	}
	t.Error("no corrected company was better off")
}

const betterOff = "the corrected company is better off:\n%v\n%v"

// habits are the choices that both twins make.
type habits struct {
	sector string
	// offsets is the share of the offset limit that they use, in per cent.
	offsets tx.Tonnes
	// most is what they surrender for 2024 themselves. A helper surrenders the rest, or else the province deducts it.
	most   tx.Tonnes
	helped bool
	// hoards is set if the twins buy expiring units after the end of 2025.
	hoards, carries bool
	// wasteful is set if the twins pay a supplement with valid units, which can only leave the corrected company worse
	// off.
	wasteful bool
}

// figures are the emissions and the allocation of a year.
type figures struct{ emitted, allocated tx.Tonnes }

type habitualTwin struct {
	twin
	habits
	helper string
	// due are the years for which it has begun to surrender.
	due []tx.Year
}

func playTwoYears(t *testing.T, seed uint64, version uint32) *simRun {
	return runSimulation(t, simOptions{version: version, only: "sums"}, func(r *simRun) {
		w := &simWorld{simRun: r, random: rand.New(rand.NewPCG(seed, 2)), careful: true}
		w.play(simStep{command: fmt.Sprintf("found version=%d start=20251009 carry", version)})
		w.setParameters(w.head.Day, "obligation.deadline.2024=2025-12-31", "obligation.deadline.2025=2026-12-31",
			"allocation.province.since=2030", "allocation.verified.2024=cement", "allocation.final.steel=2019-9999:9/1",
			"allocation.final.power=2019-9999:9/1")
		coin := func() bool { return w.random.IntN(2) == 0 }
		h := habits{
			sector: simPick(w, "power", "steel", "steel"), offsets: simPick[tx.Tonnes](w, 0, 100),
			most: simPick[tx.Tonnes](w, 70_000, 100_000, 1e6, 1e6), helped: coin(), hoards: coin(),
			carries: w.random.IntN(4) > 0, wasteful: w.random.IntN(6) == 0,
		}
		right, wrong := newHabitualTwin(w, h, 1), newHabitualTwin(w, h, 2)
		playStages(right, wrong)
		have, want := wrong.position(), right.position()
		switch {
		case have["valid"] > want["valid"] || have["2024 offset"] > want["2024 offset"]:
			w.failf(betterOff, have, want)
		case !wrong.paidOtherwise() && !maps.Equal(have, want):
			w.failf("with the habits %+v, the corrected company differs:\n%v\n%v", h, have, want)
		}
	})
}

func newHabitualTwin(w *simWorld, h habits, number int) *habitualTwin {
	name := func(role string) string { return fmt.Sprint(role, number) }
	c := &habitualTwin{twin: twin{simWorld: w, k: simFirmYear{firm: name("firm")}, heir: name("heir")}, habits: h}
	c.helper = name("helper")
	for i, id := range []string{c.k.firm, c.heir, c.helper} {
		c.must("registry", "account id=%s role=entity region=hubei sector=%s uscc=#%d keys=%[1]s", id, h.sector, 30+3*number+i)
	}
	c.must("registry with=hubei", "issue to=%s of=CEA23 t=30000 stage=final doc=$", c.k.firm)
	c.must("registry with=hubei", "issue to=%s of=CEA23 t=500000 stage=final doc=$", c.helper)
	if h.offsets > 0 {
		c.must("ccer-registry", "reduction batch=%s project=wind to=%[1]s t=20000 doc=$", c.k.firm)
	}
	return c
}

// playStages leads both twins through the calendar. After any stage, the wrong one's figures can change.
func playStages(right, wrong *habitualTwin) {
	w, truth := right.simWorld, map[tx.Year]figures{}
	defaults := right.most < 1e6 && !right.helped
	draw := func(year tx.Year) figures {
		f := figures{tx.Tonnes(80_000 + w.random.IntN(40_000)), tx.Tonnes(95_000 + w.random.IntN(70_000))}
		if year == 2025 {
			f.allocated += 200_000
		} else if defaults { // its unpaid supplement would be deducted from a later vintage
			f.emitted = max(f.emitted, truth[year].emitted)
		}
		return f
	}
	both := func(do func(*habitualTwin)) func() {
		return func() {
			do(right)
			do(wrong)
		}
	}
	on := func(day tx.Day) func() { return func() { w.moveClock(day, 0, false) } }
	merges := right.offsets == 0 && !defaults // neither a holder of CCER nor a debtor can merge
	var stages []func()
	for _, year := range []tx.Year{2024, 2025} {
		stages = append(stages, func() {
			truth[year] = draw(year)
			right.setFigures(year, truth[year])
			wrong.setFigures(year, draw(year))
		}, both(func(c *habitualTwin) { c.due = append(c.due, year) }), on(tx.Day(year+2)*1_00_00+1_05), func() {
			right.must("registry", "close-year year=%d", year)
		})
		if year == 2024 {
			stages = append(stages, both((*habitualTwin).afterClose), on(20260202), on(20260701))
		}
	}
	corrected := map[tx.Year]int{2024: w.random.IntN(len(stages)), 2025: 7 + w.random.IntN(4)}
	merger := w.random.IntN(len(stages))
	for i, stage := range stages {
		stage()
		both((*habitualTwin).act)()
		if merges && i == merger {
			both(func(c *habitualTwin) {
				c.send("registry with=hubei,"+c.heir, "merge from=%s to=%s doc=$", c.k.firm, c.heir)
			})()
		}
		for _, year := range slices.Sorted(maps.Keys(truth)) {
			if i == corrected[year] {
				wrong.setFigures(year, truth[year])
			} else if i < corrected[year] && !defaults && w.random.IntN(4) == 0 {
				wrong.setFigures(year, draw(year))
			}
			wrong.act()
		}
	}
}

// setFigures enters or corrects a year. The two figures are corrected in either order.
func (c *habitualTwin) setFigures(year tx.Year, f figures) {
	k, y := simFirmYear{c.k.firm, year}, c.books.year(c.k.firm, year)
	const issue = "issue to=%s of=%s t=%d stage=%s doc=$"
	if y.allocated == 0 {
		c.typeResult(k, f.emitted)
		c.must("registry with=hubei", issue, k.firm, simVintage(year), f.allocated, "final")
		return
	}
	for _, step := range c.random.Perm(2) {
		if more := f.allocated - y.allocated - y.adjusted; step == 0 && more != 0 {
			c.must("registry with=hubei", issue, k.firm, simVintage(year), more, "adjustment")
		} else if step == 1 && f.emitted != y.due {
			c.must("hubei with=verifier", "correct-emissions %s t=%d table=sha:r doc=$ reason=slip", k, f.emitted)
		}
	}
}

func (c *habitualTwin) afterClose() {
	c.send("hubei", "deduction of=%s year=2024 doc=$", c.successor(c.k.firm))
	if c.hoards {
		c.must("registry with=hubei", "issue to=%s of=CEA24 t=80000 stage=final doc=$", c.helper)
		c.must(c.helper, "transfer to=%s of=CEA24 t=80000", c.successor(c.k.firm))
	}
}

// act repays, surrenders and carries over what the habits call for and the ledger accepts.
func (c *habitualTwin) act() {
	holder := c.successor(c.k.firm)
	free := func(code string) tx.Tonnes { return c.holding(holder, code).RegistryAvailable }
	apply := func(sender, decider string, tonnes tx.Tonnes, format string, args ...any) {
		if tonnes > 0 && c.send(sender, "%s t=%d app=$", fmt.Sprintf(format, args...), tonnes) {
			c.must(decider, "decide applicant=%s app=%s approved", sender, c.receipt.Reference)
		}
	}
	for _, code := range []string{"CEA24", "CEA25"} {
		if n := min(free(code), c.holding(holder, code).Receivable); n > 0 {
			c.must(holder, "repay of=%s t=%d", code, n)
		}
	}
	for _, year := range c.due {
		o := func() *tx.Obligation {
			return simFind(c.obligations, func(o *tx.Obligation) bool { return o.Entity == holder && o.Year == year })
		}
		apply(holder, "hubei", o().Due/20*c.offsets/100-o().Offset, "offset batch=%s year=%d", c.k.firm, year)
		codes, most := []string{"CEA23", "CEA24"}, c.most
		if year == 2025 {
			codes, most = []string{"CEA25"}, 1e6
		} else if c.wasteful {
			codes = slices.Insert(codes, 0, "CEA25")
		}
		for _, code := range codes {
			apply(holder, "hubei", min(simMissing(o()), most-o().Surrendered, free(code)), "surrender of=%s year=%d", code, year)
		}
		if c.helped {
			apply(c.helper, "hubei", simMissing(o()), "behalf for=%s of=CEA23 year=%d", holder, year)
		}
	}
	if s := c.carryOver(); c.carries && s.Missed == 0 && c.head.Day >= 20260131 {
		apply(holder, "registry", min(min(s.Maximum, s.Held)-s.Applied, free("CEA24")), "carry-over of=CEA24")
	}
}

// paidOtherwise reports whether a supplement for 2024 was paid with valid units or by the helper after the year's end.
// The units that the company kept in their place do not count for its carry-over.
func (c *habitualTwin) paidOtherwise() bool {
	return slices.ContainsFunc(c.applications, func(a tx.Application) bool {
		return a.Year == 2024 && a.Submitted.Year() > 2025 && (a.Instrument == "CEA25" || a.Applicant == c.helper)
	})
}

// holding also knows CEA23, which the simulation's snapshot leaves out.
func (c *habitualTwin) holding(party, code string) (h tx.Holding) {
	c.view(func(v *state.View) {
		h = *simFind(simList(v.Holdings(party, code, "", 1)), func(*tx.Holding) bool { return true })
	})
	return h
}

func (c *habitualTwin) carryOver() (s tx.CarryOverStanding) {
	c.view(func(v *state.View) { s = simMust(v.CarryOver(c.successor(c.k.firm))) })
	return s
}

// position lists what is compared. "valid" sums up what has not expired.
func (c *habitualTwin) position() map[string]tx.Tonnes {
	holder, s := c.successor(c.k.firm), c.carryOver()
	p := map[string]tx.Tonnes{
		"carry-over limit": min(s.Maximum, s.Held), "year-end holding": s.Held, "carried over": s.Applied,
		"missed year": tx.Tonnes(s.Missed),
	}
	for _, code := range []string{"CEA23", "CEA24", "CEA25"} {
		h := c.holding(holder, code)
		p[code], p[code+" owed"], p[code+" of the helper"] = h.Tonnes, h.Receivable, c.holding(c.helper, code).Tonnes
	}
	for _, h := range c.batches {
		if h.Party == holder {
			p["CCER"] += h.Tonnes
		}
	}
	for _, o := range c.obligations {
		if c.successor(o.Entity) != holder || o.Due == 0 {
			continue
		}
		for name, tonnes := range map[string]tx.Tonnes{
			"due": o.Due, "surrendered": o.Surrendered, "offset": o.Offset, "deducted": o.Deducted, "missing": simMissing(&o),
		} {
			p[fmt.Sprint(o.Year, " ", name)] += tonnes
		}
		if o.Completed != 0 && o.Completed.Year() <= o.Year+1 {
			p[fmt.Sprint(o.Year, " on time")] = 1
		}
	}
	credit := simFind(c.obligationCredits, func(o *tx.ObligationCredit) bool { return o.Entity == holder })
	p["valid"] = p["CEA25"] - p["CEA25 owed"] - p["2025 missing"] + credit.Tonnes
	return p
}
