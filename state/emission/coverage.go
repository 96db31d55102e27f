package emission

import (
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/state/internal/correction"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A later sector has forms only if an edition adds them, and only reports until the ministry sets its allocation.
// Nothing here reads a record for the original sectors, so earlier protocol versions are not affected.

func init() {
	correction.Chargeable = func(x *rule.Tx, public *tx.Verification) tx.Tonnes {
		return loadFirm(x, public.Year, public.Entity).chargeableOf(public)
	}
}

func laterSector(s tx.Sector) bool { return !sector.OfCompany(s).Original() }

func hasLaterSector(v *tx.VerificationReport) bool {
	return slices.ContainsFunc(v.Results, func(r tx.FacilityYear) bool { return laterSector(r.Sector) })
}

// chargeable returns the tonnes of a result that the firm must cover.
func (f *firm) chargeable(v *tx.VerificationReport) tx.Tonnes {
	_, reported := f.x.Coverage().Results(rule.ParameterFinal, v.GetResults(), f.Year)
	return v.GetTonnes() - reported
}

// chargeableOf is chargeable for the public result. One that was typed while the enrolment had ended counts wholly.
func (f *firm) chargeableOf(public *tx.Verification) tx.Tonnes {
	if v := f.verification(f.Confirmed); v.GetTonnes() == public.Tonnes {
		return f.chargeable(v)
	}
	return public.Tonnes
}

// onlyReports reports whether none of a result's facilities takes part in the market.
func (f *firm) onlyReports(v *tx.VerificationReport) bool {
	if len(v.Results) == 0 {
		return f.x.Coverage().OnlyReports(f.account.Sectors, f.Year)
	}
	kept, _ := f.x.Coverage().Results(rule.ParameterFinal, v.Results, f.Year)
	return len(kept) == 0
}

// coverageChanged reports whether a sector has joined or left the market since a result set the firm's obligation.
func (f *firm) coverageChanged(v *tx.VerificationReport) bool {
	return hasLaterSector(v) && correction.Books.Due(f.x, f.Entity, f.Year) != f.chargeable(v)
}

// checkCovered refuses an allocation that does not match the firm's obligation.
func (f *firm) checkCovered(v *tx.VerificationReport) *tx.Rejection {
	switch {
	case f.onlyReports(v) && !allocationOf(f.x, f.Year, f.Entity).Final:
		return rule.About(tx.SectorOnlyReports, "it only reports for "+rule.YearName(f.Year))
	case f.coverageChanged(v):
		return rule.About(tx.ResultMissing, "obligation for the sectors that now take part: the province sets it first")
	}
	return nil
}

// checkEnrollable refuses a firm none of whose sectors has forms in the year's edition.
func checkEnrollable(x *rule.Tx, year tx.Year, sectors []tx.Sector) *tx.Rejection {
	if slices.ContainsFunc(sectors, func(s tx.Sector) bool { return !laterSector(s) }) {
		return nil
	}
	if e, _, n := newestEdition(x, year); n == nil && slices.ContainsFunc(sectors, e.Covers) {
		return nil
	}
	return lacksForms(sectors[0], year)
}

// checkForms refuses while the firm has a facility whose forms the newest edition has dropped.
func (f *firm) checkForms() *tx.Rejection {
	for _, s := range f.enrolment.Sectors {
		ofSector := func(m tx.FacilityMonths) bool { return f.facility(m.Facility).Sector == s }
		if laterSector(s) && !f.edition.Covers(s) && slices.ContainsFunc(f.Facilities, ofSector) {
			return lacksForms(s, f.Year)
		}
	}
	return nil
}

func lacksForms(s tx.Sector, year tx.Year) *tx.Rejection {
	return rule.About(tx.NoEdition, "with the forms of "+edition.SectorName(s)+" for "+rule.YearName(year))
}

// undercharged reports whether a firm's obligation lacks tonnes of its public result.
func (f *firm) undercharged(result *tx.Verification) bool {
	want := result.Tonnes
	if slices.ContainsFunc(f.enrolment.Sectors, laterSector) {
		want = f.chargeableOf(result)
	}
	return correction.Books.Due(f.x, f.Entity, f.Year) < want
}
