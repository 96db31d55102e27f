package state_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"carbonledger/tx"
)

const simDeadEnd = "dead-end"

// simChore is a piece of open business, and the next lawful step in it. Without a step, it waits for something else.
type simChore struct {
	party, name string
	do          func()
}

type simChores []simChore

func (all *simChores) add(party, name string, do func()) {
	*all = append(*all, simChore{party, name + " of " + party, do})
}

func (w *simWorld) openBusiness() simChores {
	all := slices.Concat(w.accountChores(), w.emissionChores(), w.ccerChores(), w.complianceChores(), w.marketChores(), w.yearChores())
	for _, h := range slices.Concat(w.holdings, w.batches) {
		if h.Locked+h.Pending+h.Pledged+h.Frozen > 0 || h.Tonnes > 0 && w.party(h.Party).ClosedHeight != 0 {
			all.add(h.Party, "unavailable "+h.Instrument, nil)
		}
	}
	for _, m := range w.money {
		if m.Locked+m.Proceeds > 0 || m.Amount > 0 && w.party(m.Party).ClosedHeight != 0 {
			all.add(m.Party, "unavailable money", nil)
		}
	}
	return all
}

// finish is the closing driver. It fails if lawful operations do not finish all open business within a few days.
func (r *simRun) finish() {
	const days, stepsPerDay = 6, 12
	if !r.selects(simDeadEnd) {
		return
	}
	w := &simWorld{simRun: r, random: rand.New(rand.NewPCG(0, 0)), careful: true, serial: 10_000}
	r.generated = len(r.steps)
	w.closeDay()
	w.nextDay = simBusinessDay(max(w.head.Day, 2027_01_01), 1)
	for _, s := range w.sessions {
		w.nextDay = max(w.nextDay, s.Day)
	}
	w.setParameters(w.head.Day.Next(), "bidding.fund=0")
	w.removeCaps()
	refusals := map[string]tx.Receipt{}
	for range days {
		day := w.nextDay
		w.nextDay = simBusinessDay(day, 1)
		w.openDay(day, false)
		if w.head.OpenDay == 0 { // the day before opened late, so it closed only now, and this one waits for its reconciliation
			w.reconcileSome(0)
		}
		clear(refusals)
		for range stepsPerDay {
			for _, chore := range w.openBusiness() {
				if _, refused := refusals[chore.name]; !refused && chore.do != nil {
					height := w.head.Height
					if chore.do(); w.head.Height > height && w.receipt.Reason != tx.Accepted {
						refusals[chore.name] = w.receipt
					}
				}
			}
		}
		if w.closeDay(); len(w.openBusiness()) == 0 {
			w.outliveKeys()
			return
		}
	}
	var lines []string
	left := w.openBusiness()
	for _, chore := range left {
		line := "the " + chore.name + " stays open"
		if receipt, refused := refusals[chore.name]; refused {
			step := simFind(r.steps, func(s *simStep) bool { return strings.Contains(s.input, " "+receipt.Reference) })
			line += fmt.Sprintf(": %q gets %s (%s)", step.input, receipt.Reason, receipt.Subject)
		}
		lines = append(lines, line)
	}
	panic(&simFailure{simDeadEnd, left[0].name + refusals[left[0].name].Reason.String(), strings.Join(lines, "\n")})
}
