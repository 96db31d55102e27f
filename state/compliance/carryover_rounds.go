package compliance

import (
	"maps"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A round of carry-over is named by its new vintage, the value of carryover.year.

// hasRounds reports whether each round has its own limit. In earlier protocol versions, all rounds share one record.
func hasRounds(x *rule.Tx) bool { return x.Version >= 5 }

const (
	rangeCarriedOver    byte = 0x2f
	rangeCarriedInRound byte = 0xe2
)

// Both records hold what was applied for and not refused. Earlier versions and opening positions write the first.
var carryoverRecords = []rule.Record{
	{Range: rangeCarriedOver, Name: "carried over", Key: "party", Numbers: "tonnes"},
	{Range: rangeCarriedInRound, Name: "carried over in a round", Key: "year party", Numbers: "tonnes"},
}

// CarriedOver is what an entity applied for in the present round, and was not refused.
func CarriedOver(x *rule.Tx, entity string) *rule.Cell { return carriedIn(x, presentRound, entity) }

// presentRound stands for today's value of carryover.year.
const presentRound tx.Year = 0

// carriedIn is CarriedOver for any round. Its first call divides an earlier total; a query discards those writes.
func carriedIn(x *rule.Tx, round tx.Year, entity string) *rule.Cell {
	total := carriedInAllRounds(x, entity)
	if !hasRounds(x) {
		return total
	}
	if total.Number() > 0 {
		divideIntoRounds(x, entity, total)
	}
	if round == presentRound {
		round = roundOn(x, x.Today())
	}
	return roundCell(x, round, entity)
}

func carriedInAllRounds(x *rule.Tx, entity string) *rule.Cell {
	return x.At(rule.KeyOf1(x.Key(), rangeCarriedOver, entity))
}

func roundCell(x *rule.Tx, round tx.Year, entity string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), rangeCarriedInRound, round, entity))
}

func roundOn(x *rule.Tx, day tx.Day) tx.Year { return tx.Year(x.WholeOn(parameterCarryYear, day)) }

// maxDivided bounds the applications that divideIntoRounds reads.
const maxDivided = 1000

// divideIntoRounds moves a total to the rounds of the applications behind it. Corrections may have lowered the total, so
// the newest round comes first: its limit must not be used twice. What no application explains came with the opening
// position, in the round of the network's first day.
func divideIntoRounds(x *rule.Tx, holder string, total *rule.Cell) {
	applied := map[tx.Year]tx.Tonnes{}
	left := maxDivided
	for _, id := range append(merger.Origins(x, holder), holder) {
		keys := x.KeysWithPrefix(rule.KeyOf2(nil, rangeApplication, id, ""), left)
		left -= len(keys)
		if left == 0 {
			applied = map[tx.Year]tx.Tonnes{roundOn(x, x.Today()): tx.Tonnes(total.Number())}
			break
		}
		for _, key := range keys {
			_, a := rule.Read[tx.Application](x, []byte(key))
			stands := a.State == tx.ApplicationSubmitted || a.State == tx.ApplicationApproved
			if stands && a.Kind == tx.CarryOverApplication {
				applied[a.Year] = book.Capped(applied[a.Year], a.Tonnes)
			}
		}
	}
	move := func(round tx.Year, tonnes int64) {
		book.Add(x, total, -tonnes)
		book.Add(x, roundCell(x, round, holder), tonnes)
	}
	for _, round := range slices.Backward(slices.Sorted(maps.Keys(applied))) {
		move(round, min(total.Number(), int64(applied[round])))
	}
	move(roundOn(x, x.Chain.Start.Day()), total.Number())
}

// mergeCarried gives a successor what a merging firm has carried over in each round.
func mergeCarried(x *rule.Tx, from, to string) {
	rounds := []tx.Year{presentRound}
	if hasRounds(x) { // a round without an instrument has no applications
		for _, i := range x.Chain.Instruments {
			rounds = append(rounds, i.Vintage)
		}
	}
	for _, round := range rounds {
		if c := carriedIn(x, round, from); c.Number() > 0 {
			book.Add(x, carriedIn(x, round, to), c.Number())
			x.SetNumber(c, 0)
		}
	}
}
