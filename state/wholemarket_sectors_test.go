package state_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/sector"
	"carbonledger/tx"
)

// simSectorPrefix and a sector's name give the account of a company with typed results. Such companies do not trade.
const simSectorPrefix = "of-"

func (s *simSnapshot) sectorFirms() (ids []string) {
	for i := range s.parties {
		if id := s.parties[i].Id; strings.HasPrefix(id, simSectorPrefix) {
			ids = append(ids, id)
		}
	}
	return ids
}

// useSectors lets the company of a random sector report, and tries to allocate to it. The ministry sets the shares
// of a new sector late, or never.
func (w *simWorld) useSectors() {
	s := simPick(w, sector.All()...)
	k := simFirmYear{simSectorPrefix + s.Name, simPick(w, simDataYears...)}
	if s.ID > tx.Aluminium && w.head.ProtocolVersion < simCapVersion {
		return
	}
	if w.party(k.firm).Id == "" {
		w.send("registry", "account id=%s role=entity region=hubei uscc=#%d sector=%s keys=%[1]s",
			k.firm, 50+s.ID, strings.TrimPrefix(s.ID.String(), "SECTOR_"))
	}
	if s.ID > tx.Aluminium && w.chance(45) {
		stage := simPick(w, "pre", "final", "final", "final")
		shares := simPick(w, "2025-2026", "2025-2026", "2026") + ":100/100"
		w.setParameters(w.head.Day, fmt.Sprintf("allocation.%s.%s=%s", stage, s.Name, shares))
	}
	switch y := w.books.year(k.firm, k.year); {
	case y.due > 0 || w.chance(25):
		w.send("hubei with=verifier", "correct-emissions %s t=%d table=sha:r doc=$ reason=slip", k, 40_000+w.serial)
	case w.onlyReports(k):
		w.send("verifier", "verification %s t=40000", k)
	case w.chance(70):
		w.typeResult(k, 40_000)
	}
	w.allocate(k.firm, k.year, simPick(w, "pre", "final", "final", "adjustment"), 20_000)
	if heir := simPick(w, w.sectorFirms()...); heir != k.firm && w.chance(15) {
		w.mergeSectorFirm(k.firm, heir)
	}
}

func (w *simWorld) mergeSectorFirm(firm, heir string) {
	if w.head.ProtocolVersion < simSoundVersion {
		return
	}
	for _, chore := range w.complianceChores() {
		if chore.party == firm {
			chore.do()
		}
	}
	w.send("registry with=hubei beside="+heir, "merge from=%s to=%s doc=$", firm, heir)
}

// hasShare reports whether one of some companies has a sector that a stage can allocate to.
func (r *simRun) hasShare(stage string, year tx.Year, firms ...string) bool {
	for _, firm := range firms {
		p := r.party(firm)
		for _, s := range append([]tx.Sector{p.Sector}, p.MoreSectors...) {
			// The histories' ranges end with their last year.
			shares := r.setting("allocation." + stage + "." + sector.OfCompany(s).Name)
			if s <= tx.Aluminium || shares != "" && tx.Year(whole(shares[:4])) <= year {
				return true
			}
		}
	}
	return false
}

func (r *simRun) onlyReports(k simFirmYear) bool { return !r.hasShare("final", k.year, k.firm) }

// mayAllocate reports whether an issue's company has a share. A pre-allocation also rests on the company's origins.
func (r *simRun) mayAllocate(o *tx.IssueAllowances) (byOwnSector, byAny bool) {
	firm := cmp.Or(o.Beneficiary, o.To)
	year := simYearOf(o.Instrument)
	if o.Stage != tx.PreAllocation {
		own := r.hasShare("final", year, firm)
		return own, own
	}
	return r.hasShare("pre", year, firm), r.hasShare("pre", year, append(r.origins(firm), firm)...)
}

// checkReportingSectors: a sector gets allowances only with its parameter, and is refused as reporting only without it.
func (r *simRun) checkReportingSectors() {
	for _, e := range r.events {
		if o := e.GetIssueAllowances(); o != nil && o.Tonnes > 0 {
			if _, may := r.mayAllocate(o); !may {
				r.failf("%s got %d t of %s without a share", cmp.Or(o.Beneficiary, o.To), o.Tonnes, o.Instrument)
			}
		}
	}
	if o := r.refused.GetIssueAllowances(); o != nil && r.receipt.Reason == tx.SectorOnlyReports {
		if may, _ := r.mayAllocate(o); may {
			r.failf("%s has a share, but gets %v", cmp.Or(o.Beneficiary, o.To), r.receipt.Rejection())
		}
	}
}

// noteSectors is noteCoverage for sectors.
func (r *simRun) noteSectors(note func(string, bool)) {
	isNew := func(firm string) bool { return r.party(firm).Sector > tx.Aluminium }
	note("IssueAllowances "+tx.SectorOnlyReports.String(), false) // eventsOf counts refusals
	for _, e := range r.events {
		if o := e.GetIssueAllowances(); o != nil && o.Tonnes > 0 {
			for _, s := range sector.All() {
				note("allocation in "+s.Name, r.party(cmp.Or(o.Beneficiary, o.To)).Sector == s.ID)
			}
		}
		if o := e.GetCorrectEmissions(); o != nil {
			note("correction of a company that only reports", r.onlyReports(simFirmYear{o.Entity, o.Year}))
		}
		if o := e.GetSetObligation(); o != nil {
			note("obligation in a new sector", isNew(o.Entity))
		}
		if o := e.GetMergeAccounts(); o != nil {
			note("merger in a new sector", slices.ContainsFunc([]string{o.From, o.To}, isNew))
		}
	}
}
