package state_test

import (
	"slices"

	"carbonledger/tx"
)

// correctCompliance mistypes and corrects results, reverses surrenders, and sets and lifts cuts.
func (w *simWorld) correctCompliance() {
	switch n := w.random.IntN(10); {
	case n < 5:
		k := simPick(w, simFirmYear{simPick(w, simFirms...), 2024}, simFirmYear{simTypedFirm, simPick(w, simYears...)})
		if w.chance(30) {
			w.send("registry", "close-year year=%d", k.year)
		}
		tonnes := simPick[tx.Tonnes](w, 0, 300, 10_000, 90_000, 110_000, 1_000_000)
		w.send(w.province(w.successor(k.firm))+" with=verifier", "correct-emissions %s t=%d table=sha:r doc=$ reason=slip", k, tonnes)
	case n < 7:
		approved := func(a *tx.Application) bool { return a.State == tx.ApplicationApproved }
		if a := simPick(w, simFilter(w.applications, approved)...); a.Applicant != "" {
			signers := "registry"
			if a.Beneficiary != "" {
				signers = w.province(w.successor(a.Beneficiary))
			}
			signers += " with=" + w.successor(a.Applicant)
			w.send(signers, "reverse-surrender applicant=%s app=%s doc=$ reason=slip", a.Applicant, a.Application)
		}
	case n < 9:
		firm := w.firm()
		w.send(w.province(firm), "record-enforcement of=%s year=2023 offence=false-data fine=1 due=20300101 doc=$ ; "+
			"cut-allocation of=%[1]s year=%d percent=%d decision=$ doc=$ reason=refused", firm, simPick(w, simYears...), 50+w.random.IntN(51))
	default:
		if c := simPick(w, w.cuts...); c.Percent > 0 {
			w.send(w.province(c.Entity), "close-enforcement of=%s decision=%s day=%d revoked doc=$", c.Entity, c.Decision, w.head.Day)
		}
	}
}

// correctClosedYear finishes the first year's obligations and closes it, which chance seldom does. It then corrects
// one result upwards and one downwards.
func (w *simWorld) correctClosedYear() {
	for range 3 {
		for _, chore := range w.complianceChores() {
			chore.do()
		}
	}
	w.send("registry", "close-year year=2024")
	for _, tonnes := range []tx.Tonnes{1_200_000, 200} {
		k := simFirmYear{w.firm(), 2024}
		w.send(w.province(k.firm)+" with=verifier", "correct-emissions %s t=%d table=sha:r doc=$ reason=slip", k, tonnes)
	}
}

// earnCredit withdraws a result that is partly offset, for which version 3 gives a credit.
func (w *simWorld) earnCredit() {
	k := simFirmYear{w.newTrader("credited", 1), 2026}
	w.typeResult(k, 10_000)
	w.send("ccer-registry", "reduction batch=credited project=wind to=%s t=500 doc=$", k.firm)
	w.send(k.firm, "offset batch=credited t=500 year=%d app=offset", k.year)
	w.send("hubei", "decide applicant=%s app=offset approved", k.firm)
	w.send("hubei with=verifier", "correct-emissions %s t=0 table=sha:r doc=$ reason=slip", k)
}

// enterCorrection books the operations of this file.
func (r *simRun) enterCorrection(e simEvent) {
	r.enterCreditedDeduction()
	switch b := &r.books; e.Name() {
	case "CorrectEmissions":
		o := e.GetCorrectEmissions()
		if y := b.year(o.Entity, o.Year); y.due > 0 || !r.onlyReports(simFirmYear{o.Entity, o.Year}) {
			y.due = o.Tonnes
		}
	case "CutAllocation":
		o := e.GetCutAllocation()
		b.year(o.Entity, o.Year).cut = *o
	case "CloseEnforcement":
		for _, y := range b.years {
			if y.cut.Decision == e.GetCloseEnforcement().Decision && r.party(r.successor(y.cut.Entity)).ClosedHeight == 0 {
				y.cut.Percent = 0
			}
		}
	}
}

// enterCreditedDeduction books a deduction for which version 3 gave a credit, when the next correction takes it off
// its obligation without undoing it.
func (r *simRun) enterCreditedDeduction() {
	for _, c := range r.corrections {
		if c.Height != r.head.Height || c.Kind != "emissions" || c.BookedYear != c.Year {
			continue
		}
		y := r.books.year(c.Subject, c.Year)
		for _, o := range r.previous.obligations {
			y.creditedDeduction += o.Deducted
		}
		for _, o := range r.obligations {
			y.creditedDeduction -= o.Deducted
		}
		for _, undone := range simFilter(c.Changes, func(v *tx.ValueChange) bool { return v.Name == "deducted" }) {
			y.creditedDeduction -= tx.Tonnes(whole(undone.Before) - whole(undone.After))
		}
	}
}

// noteCorrections counts the consequences that the newest block recorded.
func (r *simRun) noteCorrections(note func(name string, reached bool)) {
	for _, c := range simFilter(r.corrections, func(c *tx.CorrectionRecord) bool { return c.Height == r.head.Height }) {
		has := func(name string) bool {
			return slices.ContainsFunc(c.Changes, func(v tx.ValueChange) bool { return v.Name == name })
		}
		note("returned surplus", has("returned"))
		note("credit", has("credit"))
		note("supplement for a closed year", has("deadline") && c.BookedYear != 0)
		note("withheld units", has("withheld"))
	}
}

// checkSupplements: supplements are parts of their obligations, and a closed year owes more only by a correction
// of version 4.
func (r *simRun) checkSupplements() {
	obligation := func(all []tx.Obligation, entity string, year tx.Year) *tx.Obligation {
		return simFind(all, func(o *tx.Obligation) bool { return o.Entity == entity && o.Year == year && o.Due > 0 })
	}
	for _, d := range r.details {
		o, tonnes, open := obligation(r.obligations, d.Entity, d.Year), tx.Tonnes(0), tx.Tonnes(0)
		for _, s := range d.Supplements {
			tonnes, open = tonnes+s.Tonnes, open+s.Open
		}
		if tonnes > o.Due || open > simMissing(o) {
			r.failf("the supplements %v exceed their obligation %v", &d, o)
		}
	}
	for _, o := range r.obligations {
		if simMissing(&o) < o.Submitted {
			r.failf("more than the obligation %v is covered", &o)
		}
		corrected := slices.ContainsFunc(r.corrections, func(c tx.CorrectionRecord) bool {
			return c.Height == r.head.Height && c.Party == o.Entity && c.Year == o.Year && c.BookedYear == o.Year
		})
		if r.books.closedYears[o.Year] && !corrected && o.Due > obligation(r.previous.obligations, o.Entity, o.Year).Due {
			r.failf("the obligation %v grew after the close", &o)
		}
	}
}
