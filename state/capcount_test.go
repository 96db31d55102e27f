package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// activateVersion5 returns the first day of that version, which has then begun.
func (s largeScript) activateVersion5() tx.Day {
	day := s.ledger.Head().Day.Next()
	s.accept("ministry version5: version n=5 from=%d known=n1:5", day)
	s.accept("timekeeper version5: clock day=%d", day)
	return day
}

func (s largeScript) vintageCap(year tx.Year) (c *tx.VintageCap) {
	s.view(func(v *state.View) { c = simMust(v.VintageCap(year)) })
	return c
}

// countLedger has more allocations than one block counts, and keeps its own sums of them.
type countLedger struct {
	largeScript
	// firms are in the order of their records.
	firms     []string
	allocated map[tx.Year]tx.Tonnes
	serial    int
}

var countYears = []tx.Year{2021, 2022, 2023}

// adjust returns a transaction that adds to each vintage of some firms.
func (s *countLedger) adjust(firms []string, tonnes tx.Tonnes) string {
	s.serial++
	var all []string
	for _, firm := range firms {
		for _, year := range countYears {
			all = append(all, fmt.Sprintf("issue to=%s of=%s t=%d doc=d%d", firm, simVintage(year), tonnes, s.serial))
			s.allocated[year] += tonnes
		}
	}
	return fmt.Sprintf("registry a%d with=hubei: %s", s.serial, strings.Join(all, " ; "))
}

// reached returns the position of the firm whose allocation was counted last.
func (s *countLedger) reached() (position int) {
	cursor := simRanges(rule.Records(), "count of what vintages have used")
	s.view(func(v *state.View) {
		if key := v.Source().At(cursor).Value; len(key) > 0 && key[0] == rule.RangeOf[tx.Allocation]() {
			firm, _ := rule.CutKey(string(key[1:]))
			position = slices.Index(s.firms, firm)
		}
	})
	return position
}

// The count takes several blocks. Meanwhile records change, and new ones appear, before, at and after its position.
func TestCountOfVintagesFollowsChanges(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	const (
		firms   = 2400
		auction = "announce-auction session=%s of=CEA22 t=%d reserve=8000 day=20240110 from=600 until=630 doc=%[1]s"
		cut     = "cut-allocation of=%s year=2023 percent=%d decision=F%[1]s doc=c%[2]d reason=r"
		decide  = "record-enforcement of=%s year=2022 offence=false-data fine=1 due=20300101 doc=F%[1]s"
		setCap  = "parameter name=allocation.cap.2022 value=%d from=%d"
	)
	s := &countLedger{largeScript: newLargeScript(t, 4, firms), allocated: map[tx.Year]tx.Tonnes{}}
	for i := range firms {
		s.firms = append(s.firms, fmt.Sprint("f", i))
	}
	slices.Sort(s.firms)
	// The last firms have no allocation yet, and neither have e0 and e1, whose records come first.
	for some := range slices.Chunk(s.firms[:firms-20], 150) {
		s.accept("%s", s.adjust(some, 1000))
	}
	s.accept("ministry engine: parameter name=engine.day value=ledger from=20240110 ; " +
		"parameter name=engine.bidding value=ledger from=20240110")
	s.accept("ministry s with=registry: "+auction, "s0", 200_000)
	// The firms with a cut get no further allocation, so a cut of 50 % withholds 500 t.
	cutFirms := s.firms[20:40]
	s.accept("hubei c: %s ; %s", fmt.Sprintf(decide, cutFirms[0]), fmt.Sprintf(cut, cutFirms[0], 50))
	s.allocated[2023] -= 500
	auctioned := tx.Tonnes(200_000)
	day := s.activateVersion5()

	blocks, position, step := 0, 0, 0
	for s.vintageCap(2022) == nil {
		if blocks++; blocks == len(cutFirms) {
			t.Fatal("the count does not end")
		}
		// The count advances before a block's transactions, by about as much as in the block before.
		next := min(max(position+step, 100), firms-100)
		changed := slices.Concat([]string{"e0", s.firms[blocks], s.firms[firms-blocks]}, s.firms[next-30:next+30])
		older, newer := cutFirms[blocks-1], cutFirms[blocks]
		receipts := s.send(
			s.adjust(changed, 7),
			fmt.Sprintf("hubei c%d: %s ; %s ; %s", blocks,
				fmt.Sprintf(cut, older, 80), fmt.Sprintf(decide, newer), fmt.Sprintf(cut, newer, 50)),
			fmt.Sprintf("ministry s%d with=registry: %s ; amend-auction session=s%d t=150000 doc=m%[1]d reason=r",
				blocks, fmt.Sprintf(auction, fmt.Sprint("s", blocks), 200_000), blocks-1),
			fmt.Sprintf("ministry p%d: "+setCap, blocks, 1, day.Next()),
		)
		s.allocated[2023] -= 300 + 500
		auctioned += 200_000 - 50_000
		want := []tx.Reason{tx.Accepted, tx.Accepted, tx.Accepted, tx.OpenBusiness}
		if s.vintageCap(2022) != nil {
			want[3] = tx.Accepted
		}
		for i := range receipts {
			if receipts[i].Reason != want[i] {
				t.Fatalf("block %d of the count, transaction %d: %v, want %s", blocks, i, &receipts[i], want[i])
			}
		}
		now := s.reached()
		step = now - position
		position = now
	}
	if blocks < 3 {
		t.Errorf("the count took only %d blocks", blocks)
	}
	for _, year := range countYears {
		want := tx.VintageCap{Vintage: year, AllocatedNet: s.allocated[year]}
		if year == 2022 {
			want.Auctioned = auctioned
		}
		want.Used = want.AllocatedNet + want.Auctioned
		if have := s.vintageCap(year); *have != want {
			t.Errorf("the counter is %v, want %v", have, &want)
		}
	}

	s.accept("ministry cap: "+setCap, s.allocated[2022]+auctioned+10, day)
	r := s.send("registry over with=hubei: issue to=e1 of=CEA22 t=11 doc=over")[0]
	if r.Reason != tx.OverVintageCap || r.Have != 10 {
		t.Errorf("11 t where 10 t are left: %v", &r)
	}
	s.accept("registry within with=hubei: issue to=e1 of=CEA22 t=10 doc=within")
}
