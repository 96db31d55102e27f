package ccer_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

var seeds = flag.Uint64("ccer.seeds", 4, "how many random histories to play")

// history sends random operations, and keeps its own books of those that are accepted.
type history struct {
	*ledger
	r       *rand.Rand
	batches []string
	issued  map[string]tx.Tonnes
	held    map[[2]string]tx.Tonnes // by party and batch
	// cancelled lists each batch's cancellations in order.
	cancelled map[string][]tx.Tonnes
	reports   map[tx.ProjectNumber]uint32
	owed      map[string]tx.Tonnes
	accepted  map[string]int
}

func pick[T any](h *history, all ...T) T { return all[h.r.IntN(len(all))] }

func (h *history) add(party, batch string, tonnes tx.Tonnes) {
	if h.issued[batch] == 0 {
		h.batches = append(h.batches, batch)
	}
	h.issued[batch] += tonnes
	h.held[[2]string{party, batch}] += tonnes
}

func (h *history) cancel(party, batch string, tonnes tx.Tonnes) {
	h.held[[2]string{party, batch}] -= tonnes
	h.cancelled[batch] = append(h.cancelled[batch], tonnes)
}

func (h *history) try(signers string, message any) bool {
	ok := h.send(signers, message).Reason == tx.Accepted
	if ok {
		h.accepted[fmt.Sprintf("%T", message)]++
	}
	return ok
}

func (h *history) step() {
	project := tx.ProjectNumber(1 + h.r.IntN(len(firms)))
	party, batch, name := firms[project-1], pick(h, h.batches...), fmt.Sprint("N", h.Sent)
	have := h.held[[2]string{party, batch}]
	tonnes := 1 + tx.Tonnes(h.r.Int64N(int64(have)/3+3))
	free := tonnes <= have && h.owed[party] == 0
	expect := func(want, got bool) bool {
		if got != want {
			h.t.Fatalf("transaction %d: accepted is %v for %d t of %d t of %s, with %d t owed", h.Sent, got, tonnes, have, batch, h.owed[party])
		}
		return got
	}
	switch choice := h.r.IntN(40); {
	case choice < 3 && h.owed[party] == 0 && !h.standing(party).BannedPermanently:
		h.reports[project]++
		h.issue(party, project, h.reports[project], tonnes*10)
		h.add(party, tx.ProductName(project, 2023), tonnes*10)
		h.try("exchange", &tx.SetCCERPrice{Batch: tx.ProductName(project, 2023), Price: 8000, Document: name})
	case choice < 9:
		h.wait(1 + h.r.IntN(4))
	case choice < 21:
		buyer := pick(h, slices.DeleteFunc(slices.Clone(firms), func(f string) bool { return f == party })...)
		trade := &tx.RecordCCERTrade{Batch: batch, Seller: party, Buyer: buyer, Tonnes: tonnes, Price: 8000, Method: pick(h, tx.Listed, tx.BlockTrade)}
		if h.try("exchange+"+party+"+"+buyer, trade) && expect(free, true) {
			h.held[[2]string{party, batch}] -= tonnes
			h.held[[2]string{buyer, batch}] += tonnes
		}
	case choice < 28:
		message := pick[any](h, &tx.CancelCCER{Batch: batch, Tonnes: tonnes, Kind: tx.LocalOffset, Cancellation: name},
			&tx.RetireCCER{Batch: batch, Tonnes: tonnes, Kind: tx.EventNeutrality, Cancellation: name, Beneficiary: "event"})
		if expect(free, h.try(party, message)) {
			h.cancel(party, batch, tonnes)
		}
	case choice < 32:
		if expect(free, h.try(party, &tx.Offset{Batch: batch, Tonnes: tonnes, Year: 2023, Application: name})) {
			approved := h.r.IntN(3) > 0
			if h.decide(party, name, approved); approved {
				h.cancel(party, batch, tonnes)
			}
		}
	case choice < 34:
		if h.try("registry+province", &tx.OrderCompensation{Project: project, Tonnes: tonnes, Deadline: h.Head().Day, Document: name}) {
			h.owed[party] += tonnes
		}
	case choice < 38:
		tonnes = max(1, min(tonnes, h.owed[party]))
		retire := &tx.RetireCCER{Batch: batch, Tonnes: tonnes, Kind: tx.Compensation, Cancellation: name}
		if expect(tonnes <= min(have, h.owed[party]), h.try(party, retire)) {
			h.cancel(party, batch, tonnes)
			h.owed[party] -= tonnes
		}
	default:
		if taken := min(have, h.owed[party]); h.try("registry", &tx.ForceCompensation{Owner: party, Batches: []string{batch}, Document: name}) && taken > 0 {
			h.cancel(party, batch, taken)
			h.owed[party] -= taken
		}
	}
}

func (h *history) standing(party string) tx.OwnerStanding {
	return read(h.ledger, func(v *state.View) (tx.OwnerStanding, error) {
		all, _, _, err := v.CCER().Sanctions("", 10)
		if i := slices.IndexFunc(all, func(s tx.OwnerStanding) bool { return s.Owner == party }); i >= 0 {
			return all[i], err
		}
		return tx.OwnerStanding{}, err
	})
}

// check compares the ledger with the history's own books.
func (h *history) check(t *testing.T) {
	v, err := h.View()
	h.must(err)
	defer v.Close()
	holdings, _, _, err := v.ReductionHoldings("", "", 1000)
	h.must(err)
	held := map[string]tx.Tonnes{}
	for _, one := range holdings {
		equal(t, one.Party+" holds of "+one.Batch, one.Tonnes, h.held[[2]string{one.Party, one.Batch}])
		held[one.Batch] += one.Tonnes
	}
	products, _, _, err := v.CCER().Products(0, "", 1000)
	h.must(err)
	equal(t, "batches", len(products), len(h.batches))
	for _, p := range products {
		equal(t, "issued of "+p.Batch, p.Issued, h.issued[p.Batch])
		equal(t, "held and cancelled of "+p.Batch, held[p.Batch]+p.Cancelled, p.Issued)
		ranges, _, _, err := v.CCER().SerialRanges(0, p.Batch, "", "", 1000)
		h.must(err)
		next, sizes := int64(1), []tx.Tonnes{}
		for _, r := range ranges {
			equal(t, "first number of "+r.Serials(), r.First, next)
			next, sizes = r.Last+1, append(sizes, r.Tonnes())
			for _, serial := range []int64{r.First, r.Last} {
				found, err := v.CCER().Serial(p.Batch, serial)
				h.must(err)
				equal(t, "range of a number", found.Equal(&r), true)
			}
			if n := len(r.Issues); p.Project != 0 && (n == 0 || r.Issues[0].First > r.First || r.Issues[n-1].Last < r.Last) {
				t.Errorf("the issues of %s are %v", r.Serials(), r.Issues)
			}
		}
		equal(t, "numbers of "+p.Batch, next-1, int64(p.Cancelled))
		equal(t, "ranges of "+p.Batch, fmt.Sprint(sizes), fmt.Sprint(h.cancelled[p.Batch]))
		equal(t, "an unassigned number", h.serial(p.Batch, next), nil)
	}
	for _, party := range firms {
		equal(t, party+" owes", h.standing(party).Owed, h.owed[party])
	}
}

func TestRandomHistories(t *testing.T) {
	longtest.Sequential(t)
	accepted := map[string]int{}
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := &history{
				ledger: newLedger(t, 2+uint32(seed)%(state.ProtocolVersion-1)), r: rand.New(rand.NewPCG(seed, 38)), issued: map[string]tx.Tonnes{}, held: map[[2]string]tx.Tonnes{},
				cancelled: map[string][]tx.Tonnes{}, reports: map[tx.ProjectNumber]uint32{}, owed: map[string]tx.Tonnes{}, accepted: accepted,
			}
			h.allowProjects()
			for i, firm := range firms {
				h.oblige(firm, 1_000_000_000)
				h.newProject(firm, tx.ProjectNumber(i+1))
				h.accept("registry", &tx.RegisterReduction{Batch: "typed-" + firm, Project: "P", To: firm, Tonnes: 500, Document: "R"})
				h.add(firm, "typed-"+firm, 500)
			}
			for i := range 300 {
				if h.step(); i%100 == 99 {
					h.check(t)
				}
			}
		})
	}
	equal(t, fmt.Sprint("kinds of operations accepted, ", slices.Sorted(maps.Keys(accepted))), len(accepted), 7)
}

func TestVersion1BatchContinuesItsNumbers(t *testing.T) {
	l := newLedger(t, 1)
	cancel := func(number string, tonnes tx.Tonnes) {
		l.accept("a", &tx.CancelCCER{Batch: "B", Tonnes: tonnes, Kind: tx.EventNeutrality, Cancellation: number})
	}
	l.accept("registry", &tx.RegisterReduction{Batch: "B", Project: "P", To: "a", Tonnes: 100, Document: "R"})
	cancel("C1", 10)
	cancel("C2", 20)
	equal(t, "under version 1", l.serial("B", 5).Serials(), "B:1-30")
	known, err := tx.NewKnownVersion(l.Founding.Hash, "n1", 2, driver.Key("node/n1"))
	l.must(err)
	l.accept("ministry+ministry/2", &tx.SetProtocolVersion{Version: 2, From: start.Next(), Known: []tx.KnownVersion{known}})
	l.wait(1)
	cancel("C3", 5)
	equal(t, "the undivided range", l.serial("B", 30).Serials(), "B:1-30")
	equal(t, "its cancellation", l.serial("B", 30).Cancellation, "")
	equal(t, "the next range", l.serial("B", 31).Serials(), "B:31-35")
}

// TestTurnsAndDeadlines follows a design through everybody's turn.
func TestTurnsAndDeadlines(t *testing.T) {
	l := newLedger(t, 2)
	l.allowProjects()
	expect := func(turn tx.FileTurn, due tx.Day, late bool) {
		t.Helper()
		files := read(l, func(v *state.View) ([]tx.ProjectFile, error) {
			all, _, _, err := v.CCER().Files(0, "a", turn, late, "", 10)
			return all, err
		})
		if len(files) != 1 || files[0].Turn != turn || files[0].Due != due || files[0].Late != late {
			t.Fatalf("on %s: got %v, want %s until %s, late %v", l.Head().Day, files, turn, due, late)
		}
	}
	l.accept("a", design(1))
	l.accept("b", &tx.CommentFile{Project: 1, CommentSha256: hash})
	expect(tx.PublicsTurn, 2024_01_29, false)
	l.wait(28)
	expect(tx.OwnersTurn, 0, false)
	l.accept("a", &tx.AnswerComment{Project: 1, Comment: 1, AnswerSha256: hash})
	expect(tx.BodysTurn, 2024_04_11, false)
	l.wait(73)
	expect(tx.BodysTurn, 2024_04_11, true)
	l.accept("validator", &tx.AttestFile{Project: 1, OpinionSha256: hash, CommitmentSha256: hash})
	l.accept("a", &tx.ApplyFile{Project: 1, CommitmentSha256: hash})
	expect(tx.RegistrysTurn, 2024_05_03, false)
	l.wait(22)
	expect(tx.RegistrysTurn, 2024_05_03, true)
	l.accept("a", &tx.WithdrawFile{Project: 1})
	expect(tx.NobodysTurn, 0, false)
}
