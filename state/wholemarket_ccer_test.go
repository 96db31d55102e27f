package state_test

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/tx"
)

const (
	simSink     = "CCER-14-001" // afforestation
	simAttested = "CCER-07-001"
)

func (w *simWorld) setUpCCER() {
	w.setParameters(w.head.Day, "ccer.comment.days=1", "ccer.turn.days=1")
	w.send("ministry", "account id=regulator role=market-regulator keys=regulator,regulator/2")
	w.send("ccer-registry with=ministry", "add-key key=ccer-registry/3")
	w.send("ministry", "publish-methodology like=%s ; publish-methodology like=%s field=14", simSink, simAttested)
	w.send("regulator with=ministry", "%dx approve-body body=b{n} field=14 doc=$", len(simBodies))
	w.send("ccer-registry", "reduction batch=typed project=wind to=%s t=1000000 doc=$", simSupplier)
}

func (w *simWorld) useCCER() {
	live := simFilter(w.projects, func(p *tx.Project) bool { return p.Ended == 0 })
	p := simPick(w, simFilter(live, func(p *tx.Project) bool { return p.Registered != 0 })...)
	credited := simPick(w, simFilter(w.projects, func(p *tx.Project) bool { return p.Issued > 0 })...)
	held := simPick(w, simFilter(w.batches, func(h *tx.Holding) bool { return h.Tonnes > 1 && h.Instrument != "typed" })...)
	switch n := w.random.IntN(20); {
	case len(live) < 2 || n == 0:
		design := simPick(w, simAttested, simSink+" crediting-until=20491231 "+
			"facts=years_without_forest:5,plot_m2:900,wetland:no,cleared_percent:5,kind:timber,title:yes")
		w.send(w.firm(), "publish-project crediting-from=20240101 facility=%s%d body=%s methodology=%s",
			simPick(w, "Site_", "site-0", "Site__第", "Ｓite_"), w.random.IntN(len(w.projects)+1), simPick(w, simBodies...), design)
	case n < 3 && credited.Issued > 0:
		if w.ccerBookOpen() { // the owner gets a sell order, which must then end
			w.send("ccer-registry", "by-law kind=succession from=%s to=%s of=%s t=100 doc=$", simSupplier, credited.Owner, simListedBatch)
			w.send(credited.Owner, "withdraw-all-orders ; offer-block reference=$ day=%d of=%s side=sell t=100 price=%d",
				w.head.Day, simListedBatch, w.basePrice(simListedBatch))
		}
		w.send("ccer-registry with=ministry", "order-compensation project=%d t=300 deadline=%d doc=$", credited.Number, w.head.Day)
	case n < 4 && credited.Issued > 0 && w.chance(50):
		w.send("ccer-registry with=ministry", "revoke-project project=%d doc=$", credited.Number)
	case n < 6 && held.Tonnes > 0:
		buyer := w.firm(held.Party)
		w.send(w.ccerSigners(held.Party, buyer), "record-ccer-trade of=%s seller=%s buyer=%s t=%d price=8000 method=listed",
			held.Instrument, held.Party, buyer, held.Tonnes/2)
	case n >= 15:
		w.changeProject()
	case p.Registered != 0:
		w.publishReport(&p)
	}
}

// publishReport reports a month from January 2024 on: usually the first that has no report.
func (w *simWorld) publishReport(p *tx.Project) {
	endOfMonth := func(day tx.Day) tx.Day {
		for day.Next()%100 != 1 {
			day = day.Next()
		}
		return day
	}
	from := tx.Day(2024_01_01)
	for slices.ContainsFunc(p.Periods, func(period tx.ProjectPeriod) bool { return period.From == from }) != w.chance(4) {
		from = endOfMonth(from).Next()
	}
	values := "tonnes:5000"
	if p.Design.Methodology == simSink {
		values = simPick(w, "biomass:1000", "biomass:400", "biomass:100,fire:700")
		if w.head.ProtocolVersion >= 3 && len(p.Periods) < 2 && w.chance(60) { // a loss, and then a gain that exceeds it
			values = []string{"biomass:100,fire:700", "biomass:1000"}[len(p.Periods)]
		}
	}
	body := simPick(w, simFilter(simBodies, func(body *string) bool { return *body != p.Design.Body })...)
	w.send(p.Owner, "publish-report project=%d from=%d until=%d body=%s years=%d/%s",
		p.Number, from, endOfMonth(from), body, from.Year(), values)
}

func (w *simWorld) ccerSigners(seller, buyer string) string {
	return "ccer-exchange beside=" + strings.Join(append(w.keysOf(seller), w.keysOf(buyer)...), ",")
}

func (w *simWorld) buyCCER(firm string, tonnes tx.Tonnes) bool {
	return w.send(w.ccerSigners(simSupplier, firm), "trade-ccer of=typed seller=%s buyer=%s t=%d price=8000", simSupplier, firm, tonnes)
}

// giveUpCCER ends some of a company's projects and cancels its credits.
func (w *simWorld) giveUpCCER(firm string) {
	for _, p := range w.projects {
		if p.Owner == firm && p.Ended == 0 && w.chance(60) {
			w.send(firm, "end-project project=%d", p.Number)
		}
	}
	for _, h := range w.batches {
		if h.Party == firm && h.RegistryAvailable > 0 {
			w.send(firm, "cancel-ccer of=%s t=%d kind=voluntary cancellation=$", h.Instrument, h.RegistryAvailable)
		}
	}
}

func (w *simWorld) ccerChores() (all simChores) {
	for _, s := range simFilter(w.standings, func(s *tx.OwnerStanding) bool { return s.Owed > 0 }) {
		all.add(s.Owner, "order to compensate", func() {
			if w.buyCCER(s.Owner, s.Owed); w.chance(20) {
				batches := "typed"
				if w.holding(s.Owner, simListedBatch).Tonnes > 0 { // some may be sold, pledged or frozen
					batches = simListedBatch + ",typed"
				}
				w.send("ccer-registry", "force-compensation owner=%s batches=%s doc=$", s.Owner, batches)
			} else {
				w.send(s.Owner, "retire-ccer of=typed t=%d kind=compensation cancellation=$", s.Owed)
			}
		})
	}
	for _, f := range w.files {
		if f.Closed == 0 && w.project(f.Project).Ended == 0 && (w.careful || f.Published < w.head.Day) {
			all.add(f.Owner, "CCER file "+f.Name(), func() {
				name := fmt.Sprintf("project=%d report=%d", f.Project, f.Report)
				if !w.fileStep(&f, name) && !w.chance(60) {
					w.send(f.Owner, "withdraw-file %s", name)
				}
			})
		}
	}
	return all
}

func (w *simWorld) fileStep(f *tx.ProjectFile, name string) bool {
	switch f.State {
	case tx.FilePublished:
		return w.send(f.Body, "attest-file %s", name)
	case tx.FileAttested, tx.FileReturned:
		return w.send(f.Owner, "apply-file %s", name)
	}
	reviewer := "ccer-registry by=" + w.keysOf("ccer-registry")[len(f.Reviews)]
	review := fmt.Sprintf("review-file %s review=%d doc=$", name, len(f.Reviews)+1)
	switch {
	case w.chance(4):
		return w.send(reviewer, "%s returned", review)
	case f.State != tx.FileReviewedTwice:
		return w.send(reviewer, "%s", review)
	}
	first := w.project(f.Project).Issued == 0
	registered := w.send(reviewer, "%s t=%d", review, f.Tonnes)
	if w.receipt.Reason == tx.FindingNotAccepted {
		review += " accept=" + w.receipt.Subject
		registered = w.send(reviewer, "%s t=%d", review, f.Tonnes)
	}
	registered = registered || w.receipt.Reason == tx.TonnesDiffer && w.send(reviewer, "%s t=%d", review, w.receipt.Have)
	if first && w.project(f.Project).Issued > 0 {
		w.send("ccer-exchange", "set-ccer-price of=%s price=8000 doc=$", tx.ProductName(f.Project, f.From.Year()))
	}
	return registered
}
