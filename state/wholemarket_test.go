package state_test

// The whole-market simulation mixes all modules and all changes of circumstance in one seeded history. A history is a
// rule script, so the simulation shares this package with the script's parser. Its files are wholemarket_*_test.go:
//
//	history                                          the calendar, the setup and the mix of actions
//	trading, compliance, emission, ccer, changes     the actions and the open business of each area
//	exchange, fees, streams                          the CCER book; the checks of fees and of order events
//	final, authority, venues, orders, transfer       the actions and checks of version 4
//	sealed                                           keepers and sealed bids
//	cap, sectors                                     the actions and checks of version 5
//	run, snapshot, books, invariants                 playing a step, and the checks after each block
//	lapse                                            dated keys of the governing parties, and their end
//	finish, shrink                                   the closing driver; reducing a failed history
//	coverage, planted                                evidence that the histories go deep, and that each check can fail

import (
	"flag"
	"fmt"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
)

const simDefaultSeeds = 13

// simSoundVersion is the first protocol version under which the invariants hold, except those of simFinalVersion.
const simSoundVersion = 3

var (
	simSeeds     = flag.Uint64("seeds", longtest.Size[uint64](4, simDefaultSeeds), "number of histories of TestWholeMarket")
	simFirstSeed = flag.Uint64("first-seed", 1, "seed of its first history")
	simProtocol  = flag.Uint("protocol", uint(state.ProtocolVersion), "its protocol version; earlier versions have known faults")
	simOnly      = flag.String("only", "",
		"its only check: cover, streams, sums, once, stale, reads, work, preview, settled, final, authority, orders, "+
			"sealed, cap or dead-end")
	simReplays = flag.Int("shrink", 400, "most replays for shrinking its first failed history; 0 prints no script")
)

func TestWholeMarket(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	options, replays := simOptions{version: uint32(*simProtocol), only: *simOnly}, *simReplays
	known := options.selects(simDeadEnd)
	for _, invariant := range simInvariants {
		known = known || options.selects(invariant.name)
	}
	if !known || options.version < 2 || options.version > state.ProtocolVersion {
		t.Fatalf("-only must name a check, and -protocol a version from 2 to %d", state.ProtocolVersion)
	}
	reached, passed := map[string]int{}, 0
	for seed := *simFirstSeed; seed < *simFirstSeed+*simSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := runSimulation(t, options, func(r *simRun) {
				r.generate(seed)
				r.finish()
				r.compareWithTwin(t)
				r.view(r.compareWithViews)
				r.view(r.checkMovements)
			})
			for name, n := range r.reached {
				reached[name] += n
			}
			if r.failure == nil {
				passed++
				return
			}
			t.Errorf("seed %d, step %d: %s", seed, len(r.steps), r.failure)
			if replays > 0 {
				fmt.Print(r.shrink(t, replays).ruleScript(t)) // t.Log would indent it
				replays = 0
			}
		})
	}
	t.Log(simCoverageReport(reached))
	// A few seeds of the user's choice may miss a rare state.
	enough := passed >= 50 || *simFirstSeed == 1 && passed >= simDefaultSeeds
	if !t.Failed() && options.version == state.ProtocolVersion && options.only == "" && enough {
		checkSimCoverage(t, reached)
	}
}
