package emission

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/output"
	"carbonledger/internal/emissionsample"
	"carbonledger/state/edition"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

// usualItems are the items of a sector's template unless --item names others.
var usualItems = map[tx.Sector][]string{
	tx.Power:  {"fuels.bituminous"},
	tx.Cement: {"fuels.bituminous"},
	tx.Steel:  {"fuels.coke", "materials.crude-steel/product", "processes.ironmaking", "processes.ironmaking.fuels.coke"},
}

// examplePlant is the invented plant of "trial" and "template --example".
func examplePlant(sector tx.Sector) emissionsample.Plant {
	id := map[tx.Sector]string{tx.Power: "unit-1", tx.Steel: "works-1", tx.Cement: "line-1", tx.Aluminium: "potline-1"}[sector]
	return emissionsample.Plant{ID: id, Sector: sector, Size: 600, Excess: 30}
}

// exampleSheet returns the invented plant's year.
func exampleSheet(e *edition.Edition, sector tx.Sector) *sheet {
	plant, year := examplePlant(sector), e.Content.Year
	f := &sheetFacility{SetFacility: *plant.Facility(year), stated: plant.Stated().Values}
	for i := range f.months {
		f.months[i] = plant.Month(year, uint32(i+1)).Readings
	}
	plan := emissionsample.Plan(year, e.Parameters([]tx.Sector{sector}))
	return &sheet{path: "the example", edition: e, year: year, facilities: []*sheetFacility{f}, plan: plan.Items}
}

// blank writes the rows of a template.
type blank struct {
	edition  *edition.Edition
	sector   tx.Sector
	items    []string
	optional bool
	// filled has the values of --example; it is empty otherwise.
	filled *sheet
	rows   [][]string
}

func (c commands) template() *cobra.Command {
	b := &blank{filled: &sheet{}}
	var year tx.Year
	var facilities []string
	var filled bool
	cmd := &cobra.Command{
		Use: "template FILE", Args: cobra.ExactArgs(1),
		Short: "Write an empty spreadsheet for a sector's data year",
		Long: `Write a spreadsheet (.xlsx or .csv) with one row for each value of a data year: the
facilities, the quality-control plan, the twelve months and the annual report. Fill in the
column "value", and for a measured value the column "file". Rows without a value are ignored.

A fuel, a material or a process is an item, such as fuels.diesel, substitutes.carbide-slag,
materials.limestone/carbonate, processes.sintering or processes.sintering.fuels.coke.`,
		Example: `  carbonledger emission template 2025.xlsx --sector power --year 2025 --facility unit-1,unit-2 --item fuels.bituminous,fuels.diesel
  carbonledger emission template example/2025.csv --sector cement --year 2025 --example`,
	}
	f, load := cmd.Flags(), c.editionFlag(cmd, fromBundle)
	addEnum(cmd, "sector", &b.sector, tx.Aluminium)
	f.Var(amount.YearFlag(&year), "year", "data year")
	f.StringSliceVar(&facilities, "facility", nil, "names of the facilities (default: one)")
	f.StringSliceVar(&b.items, "item", nil, "the fuels, materials and processes (default: the sector's usual ones)")
	f.BoolVar(&b.optional, "optional", false, "add the optional fields")
	f.BoolVar(&filled, "example", false, "fill it with an invented plant, and write that plant's files beside it")
	_, _ = cmd.MarkFlagRequired("sector"), cmd.MarkFlagRequired("year")
	cmd.RunE = func(_ *cobra.Command, args []string) (err error) {
		if filled && len(facilities)+len(b.items) > 0 {
			return exit.Usage(errors.New("--example has its own facility and items: leave out --facility and --item"))
		}
		if b.edition, err = load(year); err != nil {
			return err
		}
		if filled {
			b.filled = exampleSheet(b.edition, b.sector)
		}
		if len(b.items) == 0 {
			b.items = usualItems[b.sector]
		}
		if len(facilities) == 0 {
			facilities = []string{examplePlant(b.sector).ID}
		}
		if err := b.build(facilities); err != nil {
			return exit.Usage(err)
		}
		if err := b.write(args[0]); err != nil {
			return err
		}
		r := output.Record{Title: "template"}
		r.Add("file", args[0])
		r.Add("rows", len(b.rows)-1)
		return c.print(cmd, r)
	}
	return cmd
}

func (b *blank) add(cells map[string]string) {
	row := make([]string, len(sheetColumns))
	for i, column := range sheetColumns {
		row[i] = cells[column.Name]
	}
	b.rows = append(b.rows, row)
}

func (b *blank) build(facilities []string) error {
	header := map[string]string{}
	for _, column := range sheetColumns {
		header[column.Name] = column.Name
	}
	b.add(header)
	b.add(map[string]string{"period": periodYear, "field": fieldDataYear, "value": fmt.Sprint(int(b.edition.Content.Year)), "description": "数据年度 data year"})
	facilityForm, monthForm, yearForm := b.edition.Forms(b.sector)
	for _, id := range facilities {
		b.add(map[string]string{"facility": id, "period": periodFacility, "field": fieldSector, "value": word(b.sector), "description": "行业 sector"})
		b.addForm(place{id, periodFacility, ""}, facilityForm)
	}
	for _, p := range b.edition.Parameters([]tx.Sector{b.sector}) {
		cells := map[string]string{"period": periodPlan, "field": p.Id, "description": describe(&p)}
		if i := slices.IndexFunc(b.filled.plan, func(item tx.PlanItem) bool { return item.Parameter == p.Id }); i >= 0 {
			item := b.filled.plan[i]
			cells["source"], cells["rank"], cells["method"], cells["missing_rule"] = item.Source, fmt.Sprint(item.Rank), item.Method, item.MissingRule
		}
		if p.Planned || b.optional {
			b.add(cells)
		}
	}
	for month := 1; month <= 12; month++ {
		for _, id := range facilities {
			for _, item := range b.items {
				form, err := itemForm(b.edition, monthForm, item)
				if err != nil {
					return fmt.Errorf("--item %s: %w", item, err)
				}
				b.addForm(place{id, fmt.Sprint(month), item + "."}, form)
			}
			b.addForm(place{id, fmt.Sprint(month), ""}, monthForm)
		}
	}
	for _, id := range facilities {
		b.addForm(place{id, periodYear, ""}, yearForm)
	}
	return nil
}

// itemForm returns the form of an item such as processes.sintering.fuels.coke.
func itemForm(e *edition.Edition, form *tx.EditionForm, item string) (*tx.EditionForm, error) {
	for parts := strings.Split(item, "."); len(parts) > 0; parts = parts[2:] {
		i := slices.IndexFunc(form.Fields, func(f tx.EditionField) bool {
			return f.Id == parts[0] && f.Type == tx.ListField && f.Origin == tx.OriginStated
		})
		if i < 0 || len(parts) < 2 {
			return nil, errors.New("not an item of this sector: see --help")
		}
		inherited := form.Key
		form = e.Form(form.Fields[i].Items)
		keys, label := slices.DeleteFunc(slices.Clone(form.Key), func(k string) bool { return slices.Contains(inherited, k) }), strings.Split(parts[1], "/")
		if len(keys) != len(label) {
			return nil, fmt.Errorf("name it by its %s", strings.Join(keys, "/"))
		}
		for k, key := range keys {
			if _, field := findField(e, form, key); field != nil && len(field.Words) > 0 && !slices.Contains(field.Words, label[k]) {
				return nil, fmt.Errorf("the %s is one of %s", key, strings.Join(field.Words, ", "))
			}
		}
	}
	return form, nil
}

func describe(field *tx.EditionField) string {
	text := field.Chinese + " " + field.English
	if len(field.Words) > 0 && !strings.Contains(text, field.Words[0]) {
		text += ": " + strings.Join(field.Words, ", ")
	}
	return text
}

// addForm adds the fields of a form that a firm files. at.field is the path of their item.
func (b *blank) addForm(at place, form *tx.EditionForm) {
	for i := range form.Fields {
		field := &form.Fields[i]
		if field.Origin < tx.OriginStated || field.Type == tx.ListField || slices.Contains(form.Key, field.Id) {
			continue
		}
		path := at.field + strings.TrimSuffix(field.Id, "_")
		cells := map[string]string{"facility": at.facility, "period": at.period, "field": path, "unit": field.Unit, "description": describe(field)}
		b.fill(cells)
		hasDefault := slices.ContainsFunc(form.Steps, func(s tx.EditionStep) bool { return s.Name == field.Id && s.When == "" })
		if b.optional || field.Planned || field.Required && !hasDefault || cells["value"] != "" {
			b.add(cells)
		}
	}
}

// fill adds the example's value to a row, and how it was found.
func (b *blank) fill(cells map[string]string) {
	f := b.filled.facility(cells["facility"])
	if f == nil {
		return
	}
	cells["value"] = edition.ValueOf(map[string][]tx.FiledValue{periodFacility: f.Values, periodYear: f.stated}[cells["period"]], cells["field"])
	for i, readings := range f.months {
		for _, r := range readings {
			if fmt.Sprint(i+1) != cells["period"] || r.Field != cells["field"] {
				continue
			}
			cells["value"] = r.Value
			for _, fact := range r.Facts {
				cells[fact.Field] = fact.Value
			}
			for _, file := range r.Files {
				cells["file"] = file.Name
			}
		}
	}
}

// write never replaces a file: it may be a year's work.
func (b *blank) write(path string) error {
	var content bytes.Buffer
	if err := errors.Join(table.Write(&content, path, b.rows), os.MkdirAll(filepath.Dir(path), 0o700)); err != nil {
		return err
	}
	if err := durable.Create(path, content.Bytes(), 0o600); err != nil || len(b.filled.facilities) == 0 {
		return err
	}
	names, column := []string{"plan.txt", "report.txt"}, slices.IndexFunc(sheetColumns, func(c table.Column) bool { return c.Name == "file" })
	for _, row := range b.rows[1:] {
		if row[column] != "" && !slices.Contains(names, row[column]) {
			names = append(names, row[column])
		}
	}
	for _, name := range names {
		file, content := filepath.Join(filepath.Dir(path), name), emissionsample.Content(name)
		if there, err := os.ReadFile(file); err == nil && bytes.Equal(there, content) {
			continue
		}
		if err := durable.Create(file, content, 0o600); err != nil {
			return err
		}
	}
	return nil
}
