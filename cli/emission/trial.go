package emission

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/output"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/state/formula"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func everyMonth(uint32) bool { return true }

func (c commands) trial() *cobra.Command {
	sector, year := tx.Power, tx.Year(2025)
	var points map[string]string
	cmd := &cobra.Command{
		Use: "trial [SHEET]", Args: cobra.MaximumNArgs(1),
		Short: "Compute a year's emissions and allowances on this machine, without signing (anyone)",
		Long: `Run the validators' own computation on a spreadsheet, or without one on an invented plant.
Nothing is signed, and no value leaves this machine. The months are taken as filed in time.
For a table without facilities, give --party and --key: they are then read from the ledger.

Every sector but power needs its balance point. Give it with --balance, or
read it with --edition ledger: the year's point once it is fixed, and until then that of the
year before. Without a point, the allocation is shown as equal to the emissions.

The exit code is 1 if the ledger would refuse a filing. All missing values are named together.`,
		Example: "  carbonledger emission trial\n  carbonledger emission trial --sector cement --balance cement=0.8500\n  carbonledger emission trial 2025.xlsx",
	}
	load := c.editionFlag(cmd, fromBundle)
	sectorFlag(cmd, &sector)
	cmd.Flags().Var(amount.YearFlag(&year), "year", "data year of the invented plant, or of a sheet that names none")
	table.AddFlags(cmd.Flags())
	reads(cmd, access.Known)
	cmd.Flags().StringToStringVar(&points, "balance", nil, "balance points, such as cement=0.8500")
	cmd.RunE = func(_ *cobra.Command, args []string) (err error) {
		t := &trial{points: map[tx.Sector]string{}}
		from := sheetSource{load: load, wanted: everyMonth, declared: c.declared(cmd, "")}
		if cmd.Flags().Changed("year") {
			from.givenYear = year
		}
		if len(args) == 0 {
			if err := checkExample(sector); err != nil {
				return exit.Usage(err)
			}
			e, err := load(year)
			if err != nil {
				return err
			}
			t.sheet = exampleSheet(e, sector)
		} else if cmd.Flags().Changed("sector") {
			return exit.Usage(errors.New("--sector chooses the invented plant: a sheet names its own"))
		} else if t.sheet, err = readSheet(cmd, args[0], from); err != nil {
			return err
		}
		for name, point := range points {
			s, unknown := parse.Sector(name)
			if n, err := formula.ParseFiled(point); unknown != nil || err != nil || n.Sign() <= 0 {
				return exit.Usage(fmt.Errorf("--balance %s=%s: give a sector and a number above 0, such as cement=0.8500", name, point))
			}
			t.points[s] = point
		}
		if cmd.Flag("edition").Value.String() == fromLedger {
			if err := c.ask(cmd, access.Known, t.readPoints); err != nil {
				return err
			}
		}
		r, err := t.run()
		if err != nil {
			return err
		}
		return c.print(cmd, r)
	}
	return cmd
}

func translated(word string) bilingual.Text { return bilingual.Pair(emissionname.Word(word), word) }

type trial struct {
	*sheet
	points map[tx.Sector]string
	notes  []bilingual.Text
	months []output.Record
	broken []output.Record
	// incomplete means that a month is missing.
	incomplete bool
	// unfilled has the missing values found so far.
	unfilled table.Problems
}

// stop returns the error that ends the trial at a refusal, if any. After a missing value the trial goes on to collect
// the others, and ignores refusals that may only follow from them.
func (t *trial) stop(no *edition.Refusal, facility, period string) error {
	if no == nil {
		return nil
	}
	for _, missing := range t.edition.Missing(no) {
		t.unfilled.Add(table.Problem{Message: bilingual.Of(t.refused(missing, facility, period))})
	}
	if t.unfilled.Count > 0 {
		return nil
	}
	return t.refused(no, facility, period)
}

func (t *trial) readPoints(l ledger) error {
	for _, year := range []tx.Year{t.year, t.year - 1} {
		fixed, err := l.balancePoints(year)
		if err != nil {
			return err
		}
		for _, f := range t.facilities {
			if t.points[f.Sector] != "" || fixed[f.Sector] == "" {
				continue
			}
			if t.points[f.Sector] = fixed[f.Sector]; year != t.year {
				t.notes = append(t.notes, bilingual.New("%s行业尚无%d年度平衡值，暂用%s（%d年度）",
					"%s has no balance point for %d yet: this uses %s, that of %d", translated(word(f.Sector)), t.year, fixed[f.Sector], year))
			}
		}
	}
	return nil
}

func (t *trial) flag(flags []tx.RuleFlag, facility, period string) {
	for _, f := range flags {
		r := output.Record{}
		r.Add("facility", facility)
		r.Add("period", period)
		r.Add("rule", f.Rule)
		r.Add("result", word(f.Severity))
		r.Add("at", f.Path)
		r.Add("needs", f.Detail)
		r.Add("text", t.edition.Rule(f.Rule).GetEnglish())
		t.broken = append(t.broken, r)
	}
}

func (t *trial) run() (r output.Record, err error) {
	var results []tx.FacilityYear
	var sectors []tx.Sector
	var emitted tx.Tonnes
	for _, f := range t.facilities {
		result, err := t.runFacility(f)
		if err != nil {
			return r, err
		}
		if sectors = append(sectors, f.Sector); result != nil {
			results, emitted = append(results, *result), emitted+result.Tonnes
		}
	}
	if err := t.unfilled.Err(); err != nil {
		return r, err
	}
	if len(results) == 0 {
		return r, exit.Usage(bilingual.Errorf("%s没有任何月度数据，请先填写", "%s has no month with a value: fill one in", t.path))
	}
	if len(t.plan) > 0 {
		flags, no := t.edition.Plan(&tx.QualityPlan{Version: 1, Items: t.plan, Filed: t.edition.Deadline("plan", sectors)}, sectors)
		if no != nil {
			return r, t.refused(no, "", periodPlan)
		}
		t.flag(flags, "", periodPlan)
	}
	if !t.incomplete && len(results) == len(t.facilities) {
		t.edition.MarkSmallFirm(results, emitted)
	}
	for _, result := range results {
		if name := edition.ValueOf(result.Values, "special_case"); name != "" {
			t.notes = append(t.notes, bilingual.New("%s属于特殊情形（%s），配额等于排放量",
				"%s is a special case (%s), so its allowances equal its emissions", result.Facility, translated(name)))
		}
	}
	for _, s := range sectors {
		if !sector.Of(s).Original() {
			t.notes = append(t.notes, bilingual.New("如生态环境部尚未设定%s行业的分配参数，该行业只报告排放，没有配额和清缴义务",
				"%s only reports, without allowances or an obligation, unless the ministry has set its allocation", translated(word(s))))
		}
	}
	var steps output.Lines
	var allowances, surplus any = output.Missing("-"), output.Missing("-")
	if slices.ContainsFunc(sectors, func(s tx.Sector) bool { return !t.edition.Allocates(s) }) {
		t.notes = append(t.notes, bilingual.New("核算规则中尚无%d年度的配额分配参数",
			"the edition has no allocation figures for %d yet", t.year))
	} else {
		allocated, no := t.allocate(results, &steps)
		if no != nil {
			return r, t.refused(no, "", periodYear)
		}
		allowances, surplus = allocated, allocated-emitted
	}
	r.Title = "trial"
	r.Add("source", t.path)
	r.Add("year", t.year)
	r.Add("emissions", emitted)
	r.Add("allowances", allowances)
	r.Add("surplus", surplus)
	r.Add("note", output.Lines(bilingual.English(t.notes)))
	r.Add("allocation", steps)
	r.Add("months", t.months)
	r.Add("broken_rules", t.broken)
	return r, nil
}

func (t *trial) allocate(results []tx.FacilityYear, steps *output.Lines) (sum tx.Tonnes, no *edition.Refusal) {
	var rest []tx.FacilityYear
	point := func(s tx.Sector) string { return t.points[s] }
	for _, result := range results {
		if _, no := t.edition.Allocate([]tx.FacilityYear{result}, point); no == nil || no.Reason != tx.ResultMissing {
			rest = append(rest, result)
			continue
		}
		sum += result.Tonnes
		note := bilingual.New("%s行业尚无平衡值，配额暂按排放量显示",
			"no balance point of %s is known, so its allocation is shown as its emissions: give --balance", translated(word(result.Sector)))
		if !slices.Contains(t.notes, note) {
			t.notes = append(t.notes, note)
		}
	}
	tonnes, no := t.edition.Traced(func(l edition.Line) { *steps = append(*steps, stepLines(l)...) }).Allocate(rest, point)
	return sum + tonnes, no
}

// runFacility returns nil for a facility without months.
func (t *trial) runFacility(f *sheetFacility) (*tx.FacilityYear, error) {
	computed, no := t.edition.Facility(f.Sector, f.Values)
	if err := t.stop(no, f.Facility, periodFacility); err != nil {
		return nil, err
	}
	in := &edition.Annual{Facility: &tx.Facility{Id: f.Facility, Sector: f.Sector, Values: f.Values, Computed: computed}, Stated: f.stated}
	var missing []string
	for i, readings := range f.months {
		month, due := uint32(i+1), t.edition.MonthsDue(in.Facility)&(1<<i) != 0
		if len(readings) == 0 {
			if due {
				missing = append(missing, fmt.Sprint(month))
			}
			continue
		}
		if !due {
			return nil, bilingual.Errorf("%s：账本会拒绝%d月的数据，该月在%s投运之前或关停之后",
				"%s: the ledger would refuse month %d of %s: it is before the start or after the closure", t.path, month, f.Facility)
		}
		computed, flags, no := t.edition.Month(&edition.Filing{
			Facility: in.Facility, Month: month, Readings: readings, Plan: t.plan, Filed: edition.MonthEnd(t.year, month).Next(),
			Received: t.edition.EvidenceDue(month),
			Other: func(year tx.Year, month uint32) *tx.Evidence {
				if year != t.year {
					return nil
				}
				return in.Months[month-1]
			},
		})
		if err := t.stop(no, f.Facility, fmt.Sprint(month)); err != nil {
			return nil, err
		}
		in.Months[i] = &tx.Evidence{Month: month, Readings: readings, Computed: computed}
		t.flag(flags, f.Facility, fmt.Sprint(month))
		row := output.Record{}
		row.Add("facility", f.Facility)
		row.Add("month", month)
		row.Add("emissions", emissionOf(in.Months[i]))
		t.months = append(t.months, row)
	}
	if in.Months == [12]*tx.Evidence{} {
		return nil, nil
	}
	if len(missing) > 0 {
		t.incomplete = true
		t.notes = append(t.notes, bilingual.New("%s缺少%s月的数据，全年结果不完整",
			"%s has no values for the months %s, so its year is incomplete", f.Facility, strings.Join(missing, ", ")))
	}
	result, flags, no := t.edition.Year(in)
	if no != nil {
		return nil, t.stop(no, f.Facility, periodYear)
	}
	t.flag(flags, f.Facility, periodYear)
	return &result, nil
}

// emissionOf returns a month's emissions, in whole tonnes.
func emissionOf(e *tx.Evidence) tx.Tonnes {
	n, ok := formula.ParseNumber(edition.ValueOf(e.GetComputed(), "emission"))
	if !ok {
		return 0
	}
	return tx.Tonnes(n.Num().Int64() / max(1, n.Denom().Int64()))
}

// stepLines writes a step as "name = formula = numbers = value", in two lines if it is long. A step that only sets a
// constant has none.
func stepLines(l edition.Line) []string {
	if strings.Trim(l.Formula, "'") == l.Value {
		return nil
	}
	first, rest := strings.TrimPrefix(l.Path+"."+l.Name, ".")+" = "+l.Formula, "= "+l.Value
	if numbers := strings.Trim(l.Numbers, "()"); numbers != l.Value && l.Numbers != l.Formula {
		rest = "= " + l.Numbers + " " + rest
	}
	if len(first)+len(rest) > 100 {
		return []string{first, "  " + rest}
	}
	return []string{first + " " + rest}
}
