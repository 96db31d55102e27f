package emission

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

var errNoFacility = bilingual.Errorf("上一年度没有继续运行的设施，请使用空白模板",
	`the year before has no facility that goes on: start from "emission template"`)

func (c commands) nextYear() *cobra.Command {
	var year tx.Year
	var origin string
	b := &blank{layout: layoutMonths}
	cmd := &cobra.Command{
		Use: "next-year FILE", Args: cobra.ExactArgs(1),
		Short: "Start a data year's spreadsheet from the previous year's filings (company)",
		Long: `Write the spreadsheet (.xlsx or .csv) for --year from what you filed for the year before: the facilities
that are not closed, the plan, the fuels and meters, and December's closing stocks as January's opening
stocks. The verification body's corrections are included. Its facilities and plan can be filed as they are.

The command says what is missing, such as the stocks of a December that is not filed yet.`,
		Example: example("next-year 2027.xlsx --year 2027", "plant", 1),
	}
	reads(cmd, access.Named)
	load := c.editionFlag(cmd, fromLedger)
	cmd.Flags().Var(amount.YearFlag(&year), "year", "data year of the new spreadsheet")
	cmd.Flags().BoolVar(&b.optional, "optional", false, "add the optional fields")
	originFlag(cmd, &origin)
	_ = cmd.MarkFlagRequired("year")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		e, err := load(year)
		if api.IsNotFound(err) {
			return fmt.Errorf("%w; until the ministry publishes it, use --edition bundled", err)
		} else if err != nil {
			return err
		}
		if err := c.ask(cmd, access.Named, func(l ledger) error {
			d, err := l.dossier(cmp.Or(origin, c.g.Party), year-1)
			if err == nil {
				b.sheet = d.nextYear(args[0], e)
			}
			return err
		}); err != nil {
			return err
		}
		if printNotes(cmd, b.remarks); len(b.facilities) == 0 {
			return exit.Usage(errNoFacility)
		}
		return c.saveTemplate(cmd, b, args[0])
	}
	return cmd
}

// nextYear returns the start of the year after the dossier's. Its remarks say what the firm must still look at.
func (d *dossier) nextYear(name string, e *edition.Edition) *sheet {
	s := &sheet{path: name, edition: e, year: e.Content.Year, plan: slices.Clone(d.Plan.GetItems())}
	for i := range d.Facilities {
		d.carryFacility(s, &d.Facilities[i])
	}
	parameters := e.Parameters(s.sectors())
	s.plan = slices.DeleteFunc(s.plan, func(item tx.PlanItem) bool {
		return !slices.ContainsFunc(parameters, func(p tx.EditionField) bool { return p.Id == item.Parameter })
	})
	for _, p := range parameters {
		if p.Planned && s.planned(p.Id).Parameter == "" {
			s.remark(bilingual.New("方案缺少“%s”，请填写", "the plan lacks %s: fill it in", emissionname.Parameter(&p)))
		}
	}
	return s
}

func (s *sheet) remark(text bilingual.Text) { s.remarks = append(s.remarks, text) }

// corrected applies the verifier's corrections of one record. Month 0 is the year, or with a prefix the facility.
func (d *dossier) corrected(values []tx.FiledValue, facility string, month uint32, prefix string) []tx.FiledValue {
	v, _ := d.binding()
	values = slices.Clone(values)
	for _, c := range v.GetCorrections() {
		if field, ok := strings.CutPrefix(c.Field, prefix); ok && c.Facility == facility && c.Month == month {
			values = slices.DeleteFunc(values, func(v tx.FiledValue) bool { return v.Field == field })
			if c.Value != "" {
				values = append(values, tx.FiledValue{Field: field, Value: c.Value})
			}
		}
	}
	return values
}

func (d *dossier) carryFacility(s *sheet, old *tx.Facility) {
	f := &sheetFacility{SetFacility: tx.SetFacility{Year: s.year, Facility: old.Id, Sector: old.Sector}}
	values := d.corrected(old.Values, old.Id, 0, "facility.")
	if closed := edition.ValueOf(values, "closed"); closed != "" && closed < fmt.Sprintf("%d-01-01", s.year) {
		s.remark(bilingual.New("%s已于%s关停，未列入", "%s is left out: it closed on %s", old.Id, closed))
		return
	}
	if err := emissionyear.CheckForms(s.edition, f.Sector); err != nil {
		s.remark(bilingual.New("%s未列入：%s", "%s is left out: %s", old.Id, bilingual.Of(err)))
		return
	}
	s.facilities = append(s.facilities, f)
	for _, in := range inputsOf(formOf(s.edition, f.Sector, periodFacility), "") {
		value := edition.ValueOf(values, in.path())
		if value != "" {
			f.Values = append(f.Values, tx.FiledValue{Field: in.path(), Value: value})
		}
		s.remarkCorrection(f, periodFacility, in.path(), edition.ValueOf(old.Values, in.path()), value)
	}
	if _, no := s.edition.Facility(f.Sector, f.Values); no != nil {
		s.remark(bilingual.Of(s.refused(no, f.Facility, periodFacility)))
	}
	for _, stated := range d.Report.GetFiling().Facilities {
		if stated.Facility == old.Id { // capacities last; shares and special cases are of one year
			f.stated = slices.DeleteFunc(d.corrected(stated.Values, old.Id, 0, ""), func(v tx.FiledValue) bool {
				form, field := findField(s.edition, formOf(s.edition, f.Sector, periodYear), v.Field)
				return field == nil || !essential(input{form: form, field: field})
			})
		}
	}
	d.carryMonths(s, f)
}

func (s *sheet) remarkCorrection(f *sheetFacility, period, path, filed, verified string) {
	if filed != verified {
		s.remark(bilingual.New("%s的“%s”取核查更正后的%s，原申报为%s",
			"%s: %s is %s as the verification body corrected it, not %s as filed",
			f.Facility, s.labelOf(f.Facility, period, path), cmp.Or(verified, "-"), cmp.Or(filed, "-")))
	}
}

// verifiedReadings returns a month with its corrections, unless the firm has filed it again since.
func (d *dossier) verifiedReadings(e *tx.Evidence) (all []tx.Reading) {
	if v, _ := d.binding(); e.Revision > v.GetRevision() {
		return e.Readings
	}
	var values []tx.FiledValue
	for _, r := range e.Readings {
		values = append(values, tx.FiledValue{Field: r.Field, Value: r.Value})
	}
	for _, v := range d.corrected(values, e.Facility, e.Month, "") {
		all = append(all, tx.Reading{Field: v.Field, Value: v.Value, Facts: readingOf(e.Readings, v.Field).GetFacts()})
	}
	return all
}

func (d *dossier) carryMonths(s *sheet, f *sheetFacility) {
	var months [12][]tx.Reading
	var december *tx.Evidence
	for i := range d.months {
		if e := &d.months[i]; e.Facility == f.Facility && e.Month >= 1 && e.Month <= 12 {
			if months[e.Month-1] = d.verifiedReadings(e); e.Month == 12 {
				december = e
			}
		}
	}
	if s.learn(f, &months); len(f.usual) == 0 {
		f.items = usualItems[f.Sector]
	}
	var missing []string
	for _, in := range s.monthInputs(f) {
		path := pathOf(in.item, closingStock)
		if in.field.Id != openingStock || !essential(in) && readingOf(f.usual, path) == nil {
			continue
		}
		closing := readingOf(months[11], path)
		if closing == nil {
			missing = append(missing, s.labelOf(f.Facility, "", in.path()))
			continue
		}
		f.months[0] = append(f.months[0], tx.Reading{Field: in.path(), Value: closing.Value})
		s.remarkCorrection(f, "", in.path(), readingOf(december.Readings, path).GetValue(), closing.Value)
	}
	if len(missing) > 0 {
		s.remark(bilingual.New("%s：账本中还没有%d年12月的期末库存。申报1月前，请填写：%s",
			"%s: the ledger lacks closing stocks of December %d. Before you file January, fill in: %s",
			f.Facility, s.year-1, strings.Join(missing, "、")))
	}
}

// lastingFacts describe a meter or a laboratory. The method and the rank follow the plan.
var lastingFacts = []string{"meter", "mark", "laboratory", "calibrated", "calibrated_to", "accuracy", "accuracy_found"}

// learn gives a facility the items of some months, and the latest of their words, capacities and meters.
func (s *sheet) learn(f *sheetFacility, months *[12][]tx.Reading) {
	top := formOf(s.edition, f.Sector, "")
	for _, r := range slices.Concat(months[:]...) {
		in := input{item: emissionname.ItemOf(r.Field)}
		if in.form, in.field = findField(s.edition, top, r.Field); in.field == nil {
			continue
		}
		if in.item != "" && !slices.Contains(f.items, in.item) {
			f.items = append(f.items, in.item)
		}
		if readingOf(f.usual, r.Field) == nil {
			f.usual = append(f.usual, tx.Reading{Field: r.Field})
		}
		usual := readingOf(f.usual, r.Field)
		if in.field.Origin == tx.OriginStated && (len(in.field.Words) > 0 || essential(in)) {
			usual.Value = r.Value
		}
		usual.Facts = slices.DeleteFunc(slices.Clone(r.Facts), func(fact tx.FiledValue) bool {
			return !slices.Contains(lastingFacts, fact.Field) || fact.Field == "meter" && fact.Value == s.planned(in.parameter()).Meter
		})
	}
	slices.Sort(f.items)
}
