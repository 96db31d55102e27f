package emission

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/output"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/sector"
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
func examplePlant(s tx.Sector) emissionsample.Plant {
	id := sector.Of(s).Facility + "-1"
	if s == tx.Steel {
		id = "works-1"
	}
	return emissionsample.Plant{ID: id, Sector: s, Size: 600, Excess: 30}
}

// checkExample refuses a sector whose forms are not bundled, because no invented plant can know them.
func checkExample(s tx.Sector) error {
	if row := sector.Of(s); !row.Original() {
		return bilingual.Errorf("%s行业没有示例，请填写空白模板", "there is no invented plant of %s: fill in an empty template",
			bilingual.Pair(row.Chinese, row.English()))
	}
	return nil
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

// The values of --layout.
const layoutMonths, layoutList = "months", "list"

// blank is a sheet that is to be written.
type blank struct {
	*sheet
	language
	// layout is empty for that of the file's format.
	layout            string
	optional, example bool
}

// start gives a template its facilities and items, or the invented plant.
func (b *blank) start(e *edition.Edition, sector tx.Sector, facilities, items []string) error {
	if err := emissionyear.CheckForms(e, sector); err != nil {
		return err
	}
	if b.example {
		if err := checkExample(sector); err != nil {
			return err
		}
		b.sheet = exampleSheet(e, sector)
		b.learn(b.facilities[0], &b.facilities[0].months)
		return nil
	}
	top, labels := formOf(e, sector, ""), newLabels(e)
	var paths []string
	for _, name := range items {
		item, _ := labels.findItem(top, parse.Key(name))
		if _, err := itemForm(e, top, item); errors.Is(err, errNoItem) {
			return fmt.Errorf("--item %s: %w; the choices are: %s", name, err, itemChoices(e, top, name))
		} else if err != nil {
			return fmt.Errorf("--item %s: %w", name, err)
		}
		paths = append(paths, item)
	}
	if len(paths) == 0 {
		paths = usualItems[sector]
	}
	if len(facilities) == 0 {
		facilities = []string{examplePlant(sector).ID}
	}
	b.sheet = &sheet{edition: e, year: e.Content.Year}
	for _, id := range facilities {
		b.facilities = append(b.facilities, &sheetFacility{SetFacility: tx.SetFacility{Facility: id, Sector: sector}, items: paths})
	}
	return nil
}

func (c commands) template() *cobra.Command {
	b := &blank{}
	var year tx.Year
	var sector tx.Sector
	var facilities, items []string
	cmd := &cobra.Command{
		Use: "template FILE", Args: cobra.ExactArgs(1),
		Short: "Write an empty spreadsheet for a sector's data year (anyone)",
		Long: `Write a spreadsheet for a data year: the facilities, the quality-control plan, the twelve months
and the annual report. An .xlsx file is in Chinese, with a row for each parameter and a column for
each month. A .csv file is a list for programs, with a row for each value. --layout chooses otherwise.
From the second year on, "emission next-year" writes a prefilled sheet.

A fuel, a material or a process is an item, such as fuels.diesel, substitutes.carbide-slag,
materials.limestone/carbonate, processes.sintering or processes.sintering.fuels.coke. In Chinese,
these are 柴油, 电石渣, 石灰石/碳酸盐, 烧结 and 烧结/焦炭.`,
		Example: `  carbonledger emission template 2025.xlsx --sector power --year 2025 --facility unit-1,unit-2 --item 烟煤,柴油
  carbonledger emission template example/2025.csv --sector cement --year 2025 --example`,
	}
	f, load := cmd.Flags(), c.editionFlag(cmd, fromBundle)
	sectorFlag(cmd, &sector)
	f.Var(amount.YearFlag(&year), "year", "data year")
	f.StringSliceVar(&facilities, "facility", nil, "names of the facilities (default: one)")
	f.StringSliceVar(&items, "item", nil, "the fuels, materials and processes (default: the sector's usual ones)")
	f.StringVar(&b.layout, "layout", "", "months or list (default: months for .xlsx, and list otherwise)")
	f.BoolVar(&b.optional, "optional", false, "add the optional fields")
	f.BoolVar(&b.example, "example", false, "fill it with an invented plant, and write that plant's files beside it")
	_, _ = cmd.MarkFlagRequired("sector"), cmd.MarkFlagRequired("year")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if b.example && len(facilities)+len(items) > 0 {
			return exit.Usage(errors.New("--example has its own facility and items: leave out --facility and --item"))
		}
		if !slices.Contains([]string{"", layoutMonths, layoutList}, b.layout) {
			return exit.Usage(errors.New("--layout: use months or list"))
		}
		e, err := load(year)
		if err != nil {
			return err
		}
		if err := b.start(e, sector, facilities, items); err != nil {
			return exit.Usage(err)
		}
		return c.saveTemplate(cmd, b, args[0])
	}
	return cmd
}

var errNoItem = errors.New("not an item of this sector")

// itemChoices lists the items whose names contain a text, or else all that are not part of another.
func itemChoices(e *edition.Edition, top *tx.EditionForm, text string) string {
	var similar, outer []string
	for _, item := range emissionname.Items(e, top) {
		name := emissionname.Item(item)
		if strings.Contains(name, text) || strings.Contains(item, text) {
			similar = append(similar, name)
		}
		if strings.Count(item, ".") == 1 {
			outer = append(outer, name)
		}
	}
	return cmp.Or(strings.Join(similar, ", "), strings.Join(outer, ", "), "none")
}

// itemForm returns the form of an item such as processes.sintering.fuels.coke.
func itemForm(e *edition.Edition, form *tx.EditionForm, item string) (*tx.EditionForm, error) {
	for parts := strings.Split(item, "."); len(parts) > 0; parts = parts[2:] {
		i := slices.IndexFunc(form.Fields, func(f tx.EditionField) bool {
			return f.Id == parts[0] && f.Type == tx.ListField && f.Origin == tx.OriginStated
		})
		if i < 0 || len(parts) < 2 {
			return nil, errNoItem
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

func isWorkbook(name string) bool { return strings.EqualFold(filepath.Ext(name), ".xlsx") }

// write writes the format that name has, and returns the number of rows.
func (b *blank) write(w io.Writer, name string) (int, error) {
	if b.layout == layoutMonths || b.layout == "" && isWorkbook(name) {
		return b.writeGrid(w, name)
	}
	return b.writeList(w, name)
}

// saveTemplate never replaces a file: it may be a year's work.
func (c commands) saveTemplate(cmd *cobra.Command, b *blank, path string) error {
	var content bytes.Buffer
	rows, err := b.write(&content, path)
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700)); err == nil {
		err = durable.Create(path, content.Bytes(), 0o600)
	}
	if err == nil && b.example {
		err = b.saveExampleFiles(filepath.Dir(path))
	}
	if err != nil {
		return err
	}
	r := output.Record{Title: "template"}
	r.Add("file", path)
	r.Add("rows", rows)
	return c.print(cmd, r)
}

func fileNames(readings []tx.Reading) (names []string) {
	for _, r := range readings {
		for _, file := range r.Files {
			if !slices.Contains(names, file.Name) {
				names = append(names, file.Name)
			}
		}
	}
	return names
}

func (b *blank) saveExampleFiles(dir string) error {
	for _, name := range b.exampleFiles() {
		file, content := filepath.Join(dir, name), emissionsample.Content(name)
		if there, err := os.ReadFile(file); err == nil && bytes.Equal(there, content) {
			continue
		}
		if err := durable.Create(file, content, 0o600); err != nil {
			return err
		}
	}
	return nil
}
