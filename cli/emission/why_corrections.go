package emission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/output"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// readCorrections reads the corrections of a firm's year, and those of its sectors' balance points.
func (w *why) readCorrections(firm string) (err error) {
	ctx, c := w.ledger.ctx, w.ledger.client
	w.corrections, err = corrected.OfParty(ctx, c, corrections.ListPartyCorrectionsRequest{Party: firm, Year: w.year})
	if api.IsDenied(err) { // a verifier or a city
		w.corrections, err = corrected.Public(ctx, c, corrections.ListCorrectionsRequest{Party: firm, Year: w.year})
	}
	if err != nil {
		return err
	}
	points, err := corrected.Public(ctx, c, corrections.ListCorrectionsRequest{Kind: "balance-point", Year: w.year})
	sectors := slices.Clone(w.Progress.Enrolment.Sectors)
	for _, v := range w.Verifications {
		for _, r := range v.Results {
			sectors = append(sectors, r.Sector)
		}
	}
	w.pointCorrections = slices.DeleteFunc(points, func(r tx.CorrectionRecord) bool {
		return r.Year != w.year || !slices.ContainsFunc(sectors, func(s tx.Sector) bool { return edition.SectorName(s) == r.Subject })
	})
	return err
}

// showCorrections adds the year's cut, supplements and corrections, if it has any.
func (w *why) showCorrections(firm string) error {
	words := correctiontext.English
	var cutLines, supplements output.Lines
	cuts, e1 := corrected.Cuts(w.ledger.ctx, w.ledger.client, firm, w.year)
	for _, c := range cuts {
		cutLines = append(cutLines, words.Cut(c))
	}
	details, e2 := corrected.Details(w.ledger.ctx, w.ledger.client, firm, 0)
	for _, d := range details {
		for _, s := range d.Supplements {
			if s.Year == w.year || d.Year == w.year {
				supplements = append(supplements, words.Supplement(d.Year, s))
			}
		}
	}
	all := slices.Concat(w.corrections, w.pointCorrections)
	slices.SortStableFunc(all, func(a, b tx.CorrectionRecord) int { return cmp.Compare(a.Height, b.Height) })
	w.addIfAny("cut", cutLines)
	w.addIfAny("supplement", supplements)
	w.addIfAny("corrected", words.Lines(all...))
	return cmp.Or(e1, e2)
}

func (w *why) addIfAny(name string, lines output.Lines) {
	if len(lines) > 0 {
		w.out.Add(name, lines)
	}
}

// earlierPoints returns the balance points that a table may have been drawn with: today's, then those before each
// correction since. known is false if one of those is confidential.
func (w *why) earlierPoints(t *tx.AllocationTable) (all []map[string]string, known bool) {
	points := map[string]string{}
	for sector, point := range w.points {
		points[edition.SectorName(sector)] = point
	}
	all, known = append(all, points), true
	for _, r := range slices.Backward(w.pointCorrections) {
		if r.Day < t.Drawn {
			break
		}
		i := slices.IndexFunc(r.Changes, func(c tx.ValueChange) bool { return c.Name == "point" && c.Before != "confidential" })
		if i < 0 {
			known = false
			continue
		}
		points = maps.Clone(points)
		points[r.Subject] = r.Changes[i].Before
		all = append(all, points)
	}
	return all, known
}

// changedFacilities names the facilities that only one of two results has.
func changedFacilities(before, after []tx.FacilityYear) (lines output.Lines) {
	only := func(these, others []tx.FacilityYear, what string) {
		for _, r := range these {
			if !hasFacility(others, r.Facility) {
				lines = append(lines, fmt.Sprintf("%s: %s", r.Facility, what))
			}
		}
	}
	only(after, before, "added")
	only(before, after, "removed")
	return lines
}

func hasFacility(results []tx.FacilityYear, id string) bool {
	return slices.ContainsFunc(results, func(r tx.FacilityYear) bool { return r.Facility == id })
}

// showLaterFacilities names the facilities that were added or removed after a verification.
func (w *why) showLaterFacilities(v *tx.VerificationReport) {
	var now []tx.FacilityYear
	for _, in := range w.annuals() {
		now = append(now, tx.FacilityYear{Facility: in.Facility.Id})
	}
	w.addIfAny("since_verified", changedFacilities(v.Results, now))
}
