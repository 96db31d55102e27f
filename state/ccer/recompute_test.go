package ccer_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/methodfile/widest"
	"carbonledger/state"
	"carbonledger/tx"
)

// newSink registers project 1 of firm a, whose reports earn their growth times the area, less their fire. Each padding
// step makes the computation more expensive.
func newSink(t *testing.T, area, padding int) *ledger {
	l := newLedger(t, 3)
	m := &tx.PublishMethodology{
		Code: "sink", Version: "V01", Name: "Sink", Field: "14", From: start, TextSha256: hash, Document: "M",
		Inputs: []tx.MethodologyInput{
			{Name: "area", Source: tx.FactInput, Type: tx.NumberType},
			{Name: "growth", Source: tx.MonitoredInput, Type: tx.NumberType},
			{Name: "fire", Source: tx.MonitoredInput, Type: tx.NumberType},
		},
		Steps: []tx.MethodologyStep{{Name: "reduction", Formula: "growth * area - fire"}},
	}
	for i := range padding {
		m.Steps = append(m.Steps, tx.MethodologyStep{Name: fmt.Sprint("s", i), Formula: "area" + strings.Repeat("+1", 95)})
	}
	l.accept("ministry", widest.Limit(m, 3))
	l.accept("regulator+ministry", &tx.ApproveBody{Body: "validator", Field: "14", Document: "A"},
		&tx.ApproveBody{Body: "verifier", Field: "14", Document: "A"})
	d := design(1)
	d.Methodology, d.Facts, d.CreditingFrom = m.Code, newArea(area).Facts, 2023_01_01
	l.accept("a", d)
	l.wait(30)
	l.register("a", 0, 0, 1)
	return l
}

func newArea(area int) *tx.CorrectProject {
	return &tx.CorrectProject{Project: 1, Facts: []tx.MonitoredValue{{Name: "area", Value: fmt.Sprint(area)}}, Document: "C", Reason: "survey"}
}

func sinkReport(i, growth, fire int) *tx.PublishReport {
	r := report(1, tx.Day(2023_01_01+i), 0)
	r.Years[0].Values = []tx.MonitoredValue{{Name: "growth", Value: fmt.Sprint(growth)}, {Name: "fire", Value: fmt.Sprint(fire)}}
	return r
}

func (l *ledger) project(number tx.ProjectNumber) *tx.Project {
	return read(l, func(v *state.View) (*tx.Project, error) {
		p, _, err := v.CCER().Project(number)
		return p, err
	})
}

func (l *ledger) credits(party string) (sum tx.Tonnes) {
	return read(l, func(v *state.View) (tx.Tonnes, error) {
		all, _, _, err := v.ReductionHoldings(party, "", 100)
		for _, h := range all {
			sum += h.Tonnes
		}
		return sum, err
	})
}

// Whatever was corrected, ordered and paid before, the owner holds, net, what the right design would have given it.
func TestCorrectionsEqualTheRightDesign(t *testing.T) {
	longtest.Sequential(t)
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		area := 5
		l := newSink(t, area, 0)
		var growth, fire [4]int
		for i := range growth {
			growth[i], fire[i] = 10+random.IntN(90), random.IntN(400)
		}
		right := func(reports int) (earned, loss tx.Tonnes) {
			for i := range reports {
				net := tx.Tonnes(growth[i]*area-fire[i]) - loss
				earned, loss = earned+max(0, net), max(0, -net)
			}
			return earned, loss
		}
		for i := range growth {
			l.accept("a", sinkReport(i, growth[i], fire[i]))
			l.wait(30)
			earned, _ := right(i + 1)
			l.register("a", uint32(i+1), earned-l.credits("a"), 1)
		}
		var ordered tx.Tonnes
		for step := range 20 {
			name, p := fmt.Sprint("D", step), l.project(1)
			switch n := random.IntN(6); {
			case n == 0 && p.Issued > p.Ordered:
				tonnes := (p.Issued - p.Ordered + 1) / 2
				l.accept("registry+province", &tx.OrderCompensation{Project: 1, Tonnes: tonnes, Deadline: l.Head().Day, Document: name})
				ordered += tonnes
			case n == 1 && ordered > 0:
				l.accept("registry+province", &tx.CorrectCompensation{Project: 1, Tonnes: (ordered + 1) / 2, Document: name, Reason: "slip"})
				ordered /= 2
			case n < 4 && p.Owed > 0:
				l.accept("a", &tx.RetireCCER{Batch: tx.ProductName(1, 2023), Tonnes: (p.Owed + 1) / 2, Kind: tx.Compensation, Cancellation: name})
			default:
				area = (area + 1 + random.IntN(9)) % 10
				l.accept("registry+a+validator", newArea(area))
			}
			earned, loss := right(len(growth))
			if p = l.project(1); l.credits("a")-p.Owed != max(0, earned-ordered) || p.Loss != loss || p.Correcting != nil {
				t.Fatalf("seed %d, step %d: the owner holds %d t, for %d t earned, %d t ordered and a loss of %d t: %v",
					seed, step, l.credits("a"), earned, ordered, loss, p)
			}
		}
	}
}

func TestLargeCorrectionContinues(t *testing.T) {
	longtest.Sequential(t)
	const reports = 8
	l := newSink(t, 1, 60)
	for i := range reports + 1 {
		l.accept("a", sinkReport(i, 10, 0))
	}
	l.wait(30)
	for i := range uint32(reports) {
		l.register("a", i+1, 10, 1)
	}
	review := func(n uint32, tonnes tx.Tonnes) any {
		return &tx.ReviewFile{Project: 1, Report: reports + 1, Review: n, Tonnes: tonnes, Document: "R"}
	}
	l.accept("verifier", &tx.AttestFile{Project: 1, Report: reports + 1, OpinionSha256: hash, CommitmentSha256: hash})
	l.accept("a", &tx.ApplyFile{Project: 1, Report: reports + 1, CommitmentSha256: hash})
	l.accept("registry+a+validator", review(1, 0), review(2, 0), newArea(3))
	if r := l.send("registry", review(3, 30)); r.Reason != tx.OpenBusiness {
		t.Fatalf("an issue during the correction: %v", r.Reason)
	}
	for i := 0; i < 2*reports && l.project(1).Correcting != nil; i++ {
		l.accept("registry", &tx.CorrectProject{Project: 1, Document: "C", Reason: "continued"})
	}
	l.accept("registry", review(3, 30))
	if have := l.credits("a"); have != (reports+1)*30 {
		t.Fatalf("the owner has %d t", have)
	}
}

func TestOnlyTheProjectsOwnDebtMoves(t *testing.T) {
	l := newLedger(t, 3)
	l.allowProjects()
	for _, p := range []tx.ProjectNumber{1, 2} {
		l.newProject("a", p)
		l.issue("a", p, 1, 100)
	}
	l.accept("registry+province", &tx.OrderCompensation{Project: 1, Tonnes: 30, Deadline: l.Head().Day, Document: "S"},
		&tx.OrderCompensation{Project: 2, Tonnes: 50, Deadline: l.Head().Day, Document: "S"})
	l.accept("a", &tx.RetireCCER{Batch: tx.ProductName(2, 2023), Tonnes: 20, Kind: tx.Compensation, Cancellation: "c"})
	l.accept("registry+a+b", &tx.TransferProject{Project: 2, From: "a", To: "b", Owed: 50, Document: "T", Reason: "sold"})
	if kept, moved := l.project(1).Owed, l.project(2).Owed; kept != 10 || moved != 50 {
		t.Fatalf("the seller owes %d t and the buyer %d t, want 10 t and 50 t", kept, moved)
	}
}
