package emission

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/output"
	"carbonledger/internal/sector"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// dossier is a firm's data year with its months.
type dossier struct {
	tx.EmissionYear
	months []tx.Evidence
}

func (l ledger) dossier(firm string, year tx.Year) (*dossier, error) {
	out, err := l.GetEmissionYear(l.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: firm})
	if err == nil {
		err = emissionyear.CheckSectors(&out.Firm)
	}
	if err != nil {
		return nil, err
	}
	months, _, err := l.evidence(emissions.ListEvidenceRequest{Year: year, Party: firm, MinHeight: out.Height})
	return &dossier{out.Firm, months}, err
}

// annuals returns the filed year of each facility that has a month.
func (d *dossier) annuals() []*edition.Annual {
	return emissionyear.Annuals(d.Facilities, d.months, d.Report.GetFiling().Facilities)
}

// binding returns the confirmed verification, or else the newest one, or nil; and the confirmed one before it.
func (d *dossier) binding() (v, before *tx.VerificationReport) {
	for i := range d.Verifications {
		if next := &d.Verifications[i]; next.Confirmed != 0 || v == nil {
			v, before = next, v
		}
	}
	return v, before
}

func (c commands) why() *cobra.Command {
	w := &why{}
	cmd := &cobra.Command{
		Use: "why COMPANY YEAR", Args: cobra.ExactArgs(2),
		Short: "Trace an allocation to monthly values (company, its reviewers, registry, ministry, auditor)",
		Long: `Trace a company's allowances to their table, the formulas with their numbers, the verification,
and one month's values with method, meter and file hash. The month is the one with the highest
emissions, unless you choose another. The command repeats the computation on this machine.
It ends with the year's corrections, each with its document and reason. With --documents
it also prints the command that fetches each file.

--changed shows what the verification body's corrections changed: against the result that was confirmed
before, or else against the company's own report.`,
		Example: example("why plant 2025 --month 3", "plant", 1),
	}
	reads(cmd, access.Named)
	cmd.Flags().StringVar(&w.facility, "facility", "", "the facility to follow (default: the largest)")
	cmd.Flags().Uint32Var(&w.month, "month", 0, "the month to follow (default: the largest)")
	changed := cmd.Flags().Bool("changed", false, "show what the corrections changed")
	cmd.RunE = func(_ *cobra.Command, args []string) (err error) {
		if w.year, err = parseYear(args[1]); err != nil {
			return err
		}
		return c.ask(cmd, access.Named, func(l ledger) (err error) {
			w.ledger, w.out.Title = l, "why"
			if w.dossier, err = l.dossier(args[0], w.year); err != nil {
				return err
			}
			if w.points, err = l.balancePoints(w.year); err != nil {
				return err
			}
			if w.allocated, err = l.allocated(w.year); err != nil {
				return err
			}
			if err = w.readCorrections(args[0]); err != nil {
				return err
			}
			w.out.Add("firm", fmt.Sprintf("%s, data year %d; next step: %s", args[0], w.year, w.Progress.Next))
			if _, why := remedy.Stale(w.Progress.Stale); why != "" {
				w.out.Add("stale", why)
			}
			if *changed {
				err = w.showChanges()
			} else {
				err = w.trace()
			}
			if err == nil {
				err = w.showCorrections(args[0])
			}
			if err != nil {
				return err
			}
			c.addFetch(cmd, w)
			return c.print(cmd, w.out)
		})
	}
	return cmd
}

type why struct {
	*dossier
	ledger   ledger
	year     tx.Year
	facility string
	month    uint32
	points   map[tx.Sector]string
	editions map[uint32]*edition.Edition
	out      output.Record
	// allocated leaves out the sectors that only report.
	allocated func([]tx.FacilityYear) []tx.FacilityYear
	// files are those of the records shown.
	files []tx.FileDigest

	// Both are oldest first.
	corrections, pointCorrections []tx.CorrectionRecord
}

func (w *why) edition(number uint32) (e *edition.Edition, err error) {
	if w.editions == nil {
		w.editions = map[uint32]*edition.Edition{}
	}
	if w.editions[number] == nil {
		w.editions[number], err = w.ledger.edition(w.year, number)
	}
	return w.editions[number], err
}

func (w *why) point(s tx.Sector) string { return w.points[s] }

func yearTonnes(in *edition.Annual) (sum tx.Tonnes) {
	for _, e := range in.Months {
		sum += emissionOf(e)
	}
	return sum
}

func (w *why) trace() error {
	annuals := slices.DeleteFunc(w.annuals(), func(in *edition.Annual) bool { return w.facility != "" && in.Facility.Id != w.facility })
	v, _ := w.binding()
	if len(annuals) == 0 && w.facility != "" && !hasFacility(v.GetResults(), w.facility) {
		return fmt.Errorf("the facility %s has no filed month", w.facility)
	}
	var in *edition.Annual
	if len(annuals) > 0 {
		in = slices.MaxFunc(annuals, func(a, b *edition.Annual) int { return cmp.Compare(yearTonnes(a), yearTonnes(b)) })
		w.facility = in.Facility.Id
	}
	if err := w.showAllocation(); err != nil {
		return err
	}
	if w.showVerification(v); v != nil {
		w.showLaterFacilities(v)
	}
	if in == nil {
		return nil
	}
	if !hasFacility(v.GetResults(), w.facility) {
		v = nil
	} else {
		e, err := w.edition(v.Edition)
		if err != nil {
			return err
		}
		result, no := e.Verify(in, v.Corrections, 0)
		marked := []tx.FacilityYear{result} // as protocol version 3 stores it
		e.MarkSmallFirm(marked, v.Tonnes)
		if no != nil || !slices.ContainsFunc(v.Results, func(r tx.FacilityYear) bool { return r.Equal(&result) || r.Equal(&marked[0]) }) {
			w.out.Add("warning", "the evidence below does not give the verified result: it was corrected after the verification")
		}
	}
	if err := w.showMonth(in, v); err != nil {
		return err
	}
	return w.showFindings()
}

func (w *why) showAllocation() error {
	var rows output.Lines
	for _, t := range w.Tables {
		row := t.Rows[0]
		rows = append(rows, fmt.Sprintf("%s: %s, table %d, document %s, issued %s, edition %d",
			word(t.Stage), amount.Tonnes(row.Tonnes), t.Number, t.Document, t.Issued, t.Edition))
		if t.Stage == tx.PreAllocation {
			rows[len(rows)-1] += fmt.Sprintf("; a share of %s in %d", amount.Tonnes(row.Verified), w.year-1)
		}
		if row.Cut != 0 {
			rows[len(rows)-1] += "; less a cut of " + amount.Tonnes(row.Cut)
		}
	}
	w.out.Add("allowances", rows)
	if len(w.Tables) == 0 || w.Tables[len(w.Tables)-1].Stage == tx.PreAllocation {
		return nil
	}
	t := w.Tables[len(w.Tables)-1]
	i := slices.IndexFunc(w.Verifications, func(v tx.VerificationReport) bool { return v.Number == t.Rows[0].Verification })
	if i < 0 {
		return nil
	}
	e, err := w.edition(t.Edition)
	if err != nil {
		return err
	}
	outdated := fmt.Sprintf("table %d used a balance point that was corrected since: the province draws an adjustment", t.Number)
	candidates, known := w.earlierPoints(&t)
	for age, points := range candidates {
		var steps output.Lines
		approved, no := e.Traced(func(l edition.Line) {
			if l.Path == w.facility || l.Name == "approved" || l.Form == "allocation.power" && l.Name != "gap" {
				steps = append(steps, stepLines(l)...)
			}
		}).Allocate(w.allocated(w.Verifications[i].Results), func(s tx.Sector) string { return points[edition.SectorName(s)] })
		if no == nil && approved == t.Rows[0].Approved {
			if w.out.Add("formula", steps); age > 0 {
				w.out.Add("outdated", outdated)
			}
			return nil
		}
	}
	if !known {
		w.out.Add("outdated", outdated)
		return nil
	}
	joinedLater := func(r tx.FacilityYear) bool { return !sector.Of(r.Sector).Original() }
	if slices.ContainsFunc(w.Verifications[i].Results, joinedLater) && w.Progress.Next != "done" {
		w.out.Add("outdated", fmt.Sprintf("a sector has joined or left the market since table %d", t.Number))
		return nil
	}
	return fmt.Errorf("table %d has %s, but its inputs do not give that here: audit the ledger",
		t.Number, amount.Tonnes(t.Rows[0].Approved))
}

func (w *why) showVerification(v *tx.VerificationReport) {
	if w.Report != nil {
		w.out.Add("reported", fmt.Sprintf("%s on %s", amount.Tonnes(w.Report.Tonnes), w.Report.Filed))
		w.files = append(w.files, w.Report.Filing.File)
	}
	if v == nil {
		return
	}
	w.files = append(w.files, v.File)
	state := "not confirmed yet"
	if v.Confirmed != 0 {
		state = fmt.Sprintf("confirmed %s by document %s", v.Confirmed, v.Document)
	}
	lines := output.Lines{fmt.Sprintf("%s by %s, corrections: %d; %s", amount.Tonnes(v.Tonnes), v.Body, len(v.Corrections), state), fileLine(v.File)}
	for _, other := range w.Verifications {
		if o := other.Objection; o != nil {
			decision := map[bool]string{true: "upheld: ", false: "dismissed: "}[o.Upheld] + o.Decision
			if o.Decided == 0 {
				decision = "to be decided by " + o.Due.String()
			}
			lines = append(lines, fmt.Sprintf("objection to %s: %s; %s", amount.Tonnes(other.Tonnes), o.Text, decision))
			w.files = append(w.files, o.Files...)
		}
	}
	w.out.Add("verified", lines)
}

func (w *why) showMonth(in *edition.Annual, v *tx.VerificationReport) error {
	var months []string
	var chosen *tx.Evidence
	for _, e := range in.Months {
		if e == nil {
			continue
		}
		months = append(months, fmt.Sprintf("%d: %d", e.Month, int64(emissionOf(e))))
		if e.Month == w.month || w.month == 0 && (chosen == nil || emissionOf(e) > emissionOf(chosen)) {
			chosen = e
		}
	}
	if chosen == nil {
		return fmt.Errorf("month %d of %s is not filed", w.month, w.facility)
	}
	w.month = chosen.Month
	lines := output.Lines{fmt.Sprintf("%s: %s", w.facility, amount.Tonnes(yearTonnes(in)))}
	for some := range slices.Chunk(months, 6) {
		lines = append(lines, strings.Join(some, "  "))
	}
	w.out.Add("months", lines)
	e, err := w.edition(cmp.Or(v.GetEdition(), chosen.Edition))
	if err != nil {
		return err
	}
	steps := output.Lines{fmt.Sprintf("%d of %s: filed %s, version %d at height %d", chosen.Month, w.facility, chosen.Filed, chosen.Version, chosen.Height)}
	// The month's own steps do not depend on the other months, and the year's are not shown, so they may fail.
	alone := &edition.Annual{Facility: in.Facility}
	alone.Months[chosen.Month-1] = chosen
	_, _ = e.Traced(func(l edition.Line) {
		if strings.HasSuffix(l.Name, "emission") && !strings.HasSuffix(l.Form, ".year") {
			steps = append(steps, stepLines(l)...)
		}
	}).Verify(alone, nil, 0)
	w.out.Add("month", steps)
	w.showValues(chosen, v)
	return nil
}

func (w *why) showValues(month *tx.Evidence, v *tx.VerificationReport) {
	var values, files output.Lines
	for _, r := range month.Readings {
		i := slices.IndexFunc(v.GetCorrections(), func(c tx.ValueCorrection) bool {
			return c.Facility == month.Facility && c.Month == month.Month && c.Field == r.Field
		})
		if len(r.Facts) == 0 && i < 0 {
			continue
		}
		line := fmt.Sprintf("%s = %s: %s", r.Field, r.Value, origin(r.Facts))
		w.files = append(w.files, r.Files...)
		for _, f := range r.Files {
			if !slices.Contains(files, fileLine(f)) {
				files = append(files, fileLine(f))
			}
			line += fmt.Sprintf(" [%d]", slices.Index(files, fileLine(f))+1)
		}
		if values = append(values, line); i >= 0 {
			values = append(values, fmt.Sprintf("  filed as %s, corrected by the verifier: %s", cmp.Or(w.filed(&v.Corrections[i]), "nothing"), v.Corrections[i].Reason))
		}
	}
	for i := range files {
		files[i] = fmt.Sprintf("[%d] %s", i+1, files[i])
	}
	w.out.Add("values", values)
	w.out.Add("files", files)
}

// filed returns the firm's own value where a correction applies, or "".
func (w *why) filed(c *tx.ValueCorrection) string {
	for _, in := range w.annuals() {
		field, ofFacility := strings.CutPrefix(c.Field, "facility.")
		switch {
		case in.Facility.Id != c.Facility:
		case c.Month == 0 && ofFacility:
			return edition.ValueOf(in.Facility.Values, field)
		case c.Month == 0:
			return edition.ValueOf(in.Stated, field)
		case c.Month <= 12:
			readings := in.Months[c.Month-1].GetReadings()
			if i := slices.IndexFunc(readings, func(r tx.Reading) bool { return r.Field == field }); i >= 0 {
				return readings[i].Value
			}
		}
	}
	return ""
}

func (w *why) showFindings() error {
	all, _, err := w.ledger.findings(w.year, w.Progress.Enrolment.Entity, false)
	lines := output.Lines{fmt.Sprintf("%d in the year, %d not closed", len(all), w.Progress.FindingsOpen)}
	for _, f := range all {
		if f.Month == w.month && cmp.Or(f.Facility, w.facility) == w.facility {
			lines = append(lines, fmt.Sprintf("%d (%s, %s): %s", f.Number, f.Rule+f.Reviewer, findingState(&f), f.Text))
			if f.ReviewerFile != nil {
				w.files = append(w.files, *f.ReviewerFile)
			}
			w.files = append(w.files, f.Files...)
		}
	}
	w.out.Add("findings", lines)
	return err
}

func (w *why) showChanges() error {
	v, before := w.binding()
	if v == nil {
		return fmt.Errorf("%s has no verification for %d yet", w.Progress.Enrolment.Entity, w.year)
	}
	w.files = append(w.files, v.File)
	against, tonnes, results := "the firm's report", w.Report.GetTonnes(), w.Report.GetResults()
	if before != nil {
		against, tonnes, results = fmt.Sprintf("verification %d by %s", before.Number, before.Body), before.Tonnes, before.Results
	}
	moved := func(from, to tx.Tonnes) string {
		return fmt.Sprintf("%s -> %s (%+d t)", amount.Tonnes(from), amount.Tonnes(to), int64(to-from))
	}
	w.out.Add("compared", fmt.Sprintf("verification %d by %s against %s", v.Number, v.Body, against))
	w.out.Add("emissions", moved(tonnes, v.Tonnes))
	e, err := w.edition(0)
	if err != nil {
		return err
	}
	from, noFrom := e.Allocate(w.allocated(results), w.point)
	if to, noTo := e.Allocate(w.allocated(v.Results), w.point); noFrom == nil && noTo == nil {
		w.out.Add("allowances", moved(from, to))
	}
	var values, corrections output.Lines
	for _, r := range v.Results {
		i := slices.IndexFunc(results, func(old tx.FacilityYear) bool { return old.Facility == r.Facility })
		for _, value := range r.Values {
			if i >= 0 && edition.ValueOf(results[i].Values, value.Field) != value.Value {
				values = append(values, fmt.Sprintf("%s.%s: %s -> %s", r.Facility, value.Field, edition.ValueOf(results[i].Values, value.Field), value.Value))
			}
		}
	}
	describe := func(c *tx.ValueCorrection) string {
		return fmt.Sprintf("%s month %v, %s: %s -> %s (%s)", c.Facility, orNone(c.Month), c.Field, cmp.Or(w.filed(c), "nothing"), cmp.Or(c.Value, "nothing"), c.Reason)
	}
	for _, c := range v.Corrections {
		corrections = append(corrections, describe(&c))
	}
	var dropped output.Lines
	for _, c := range before.GetCorrections() {
		if !slices.Contains(v.Corrections, c) {
			dropped = append(dropped, describe(&c))
		}
	}
	w.addIfAny("facilities", changedFacilities(results, v.Results))
	w.out.Add("yearly_values", values)
	w.out.Add("corrections", corrections)
	w.out.Add("dropped_corrections", dropped)
	return nil
}
