package emission

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/internal/workbook"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// sheetSource says how to read a sheet.
type sheetSource struct {
	// choice has the sheet to select and the columns to ignore.
	choice table.Schema
	load   func(tx.Year) (*edition.Edition, error)
	// wanted selects the months that are read, and digest finds their files.
	wanted func(month uint32) bool
	digest func(name string) (tx.FileDigest, error)
	// The rest is optional, and completes a table that has only months: its year, its facility, and the firm's
	// facilities and plan.
	givenYear     tx.Year
	givenFacility string
	declared      func(tx.Year) (*tx.EmissionYear, error)
}

type sheetReader struct {
	*sheet
	sheetSource
	labels *labels
	tables []*table.Table
	// named means that a row of values names its facility, so a row without one is not of givenFacility.
	named bool
	// unknown are the facilities that were reported as missing.
	unknown map[string]bool
	// hashed remembers digests, because many cells name the same file.
	hashed map[string]tx.FileDigest
}

func printNotes(cmd *cobra.Command, notes []bilingual.Text) {
	for _, note := range notes {
		fmt.Fprintln(cmd.ErrOrStderr(), note)
	}
}

// readTable reads a table with a command's --sheet and --ignore-column.
func readTable(cmd *cobra.Command, path string, schema table.Schema) (*table.Table, error) {
	t, err := table.Read(path, schema.WithFlags(cmd.Flags()))
	if err != nil {
		return nil, exit.Usage(err)
	}
	printNotes(cmd, t.Notes)
	return t, nil
}

// readSheet reads a command's sheet. The paths of its files start at its directory.
func readSheet(cmd *cobra.Command, path string, from sheetSource) (*sheet, error) {
	content, err := table.ReadFile(path)
	if err != nil {
		return nil, exit.Usage(err)
	}
	from.choice = from.choice.WithFlags(cmd.Flags())
	from.digest = func(name string) (tx.FileDigest, error) {
		file := filepath.FromSlash(name)
		if !filepath.IsAbs(file) {
			file = filepath.Join(filepath.Dir(path), file)
		}
		return attachment.Of(cmd).Digest(file)
	}
	s, err := parseSheet(path, content, from)
	if err == nil {
		printNotes(cmd, s.remarks)
	}
	return s, err
}

func parseSheet(name string, content []byte, from sheetSource) (*sheet, error) {
	s := &sheetReader{
		sheet: &sheet{path: name, cells: map[place]cell{}}, sheetSource: from, hashed: map[string]tx.FileDigest{},
		unknown: map[string]bool{},
	}
	if err := s.openTables(content); err != nil {
		return nil, exit.Usage(err)
	}
	// Each kind of row depends on the kinds before it, wherever those stand.
	var years, sectors, plan, values []table.Row
	for _, t := range s.tables {
		for _, r := range t.Rows {
			switch {
			case names(r, &dataYearField):
				years = append(years, r)
			case names(r, &sectorField):
				sectors = append(sectors, r)
			case isPlanRow(t, r):
				plan = append(plan, r)
			default:
				values, s.named = append(values, r), s.named || r.Has("facility")
			}
		}
	}
	if err := s.readYear(years); err != nil {
		return nil, err
	}
	if err := s.readFacilities(sectors, len(plan) == 0); err != nil {
		return nil, err
	}
	for _, r := range plan {
		s.readPlanItem(r)
	}
	if s.tables[0].Has("period") {
		s.readList(values)
	} else {
		s.readGrid(values)
	}
	for _, t := range s.tables {
		s.remarks = append(s.remarks, t.Notes...)
	}
	return s.sheet, s.problems()
}

func (s *sheetReader) problems() error {
	var all table.Problems
	for _, t := range s.tables {
		for _, p := range t.Problems.List {
			if !slices.Contains(all.List, p) { // a cell may serve twelve months
				all.Add(p)
			}
		}
		all.Count += t.Problems.Count - len(t.Problems.List)
	}
	if err := all.Err(); err != nil {
		return exit.Usage(err)
	}
	return nil
}

// openTables reads the one table of a list, or else all tables of a grid.
func (s *sheetReader) openTables(content []byte) error {
	f, err := table.Open(s.path, content)
	if err != nil {
		return err
	}
	schema, tabs := s.choice, []string{s.choice.Sheet}
	if schema.Columns = listColumns; len(f.Find(schema)) == 0 {
		if found := gridTabs(f, s.choice.Sheet); len(found) > 0 {
			tabs, schema.Columns, schema.Ignore = found, gridColumns, slices.Concat(schema.Ignore, yearTotals, runningTotals)
		}
	}
	for _, schema.Sheet = range tabs {
		t, err := f.Table(schema)
		if err != nil {
			return err
		}
		s.tables = append(s.tables, t)
	}
	s.remarks = f.Unread(tabHelp, englishTabs[tabHelp], workbook.ListSheet)
	return nil
}

// gridTabs returns the tabs that have parameters and values. A chosen one takes the place of all but the template's
// tabs without months.
func gridTabs(f *table.File, chosen string) (tabs []string) {
	for _, tab := range f.Find(table.Schema{Columns: gridColumns}) {
		wanted := chosen == "" || isTab(tab, tabFacilities, tabPlan, tabYear)
		if wanted && hasDataColumn(f, tab) {
			tabs = append(tabs, tab)
		}
	}
	if chosen != "" && !slices.Contains(tabs, chosen) {
		tabs = append(tabs, chosen)
	}
	return tabs
}

func hasDataColumn(f *table.File, tab string) bool {
	for i, c := range gridColumns {
		if c.Kind != table.Measure && c.Name != "source" {
			continue
		}
		columns := slices.Clone(gridColumns)
		if columns[i].Required = true; len(f.Find(table.Schema{Columns: columns, Sheet: tab})) > 0 {
			return true
		}
	}
	return false
}

func names(r table.Row, field *tx.EditionField) bool {
	key := parse.Key(r.Cell("field"))
	return key == field.Id || key == field.Chinese || key == parse.Key(emissionname.English(field))
}

func isPlanRow(t *table.Table, r table.Row) bool {
	return periodWords[parse.Key(r.Cell("period"))] == periodPlan || isTab(r.Cell("part"), tabPlan) || !t.Has("period") &&
		!slices.ContainsFunc(gridColumns, func(c table.Column) bool { return c.Kind == table.Measure && t.Has(c.Name) })
}

func hasValues(r table.Row) bool {
	return slices.ContainsFunc(gridColumns, func(c table.Column) bool { return c.Kind == table.Measure && r.Has(c.Name) })
}

// onlyValue returns the cell of a value that has no months. A table without a column for it has it under any month.
func onlyValue(r table.Row) cell {
	found := cell{r, "value"}
	for _, c := range gridColumns {
		switch {
		case c.Kind != table.Measure || !r.Has(c.Name):
		case !found.filled():
			found.column = c.Name
		case r.Cell(c.Name) != r.Cell(found.column):
			r.Reject(c.Name, "此参数全年只有一个值，请只填写一次", "this parameter has one value for the year: give it once")
		}
	}
	return found
}

// claim records where a value stands, and reports whether there is one to read.
func (s *sheetReader) claim(at place, c cell) bool {
	first := s.cells[at]
	if !first.filled() {
		s.cells[at] = c
		return c.filled()
	}
	if c.filled() {
		c.Reject(c.column, "此项重复，请只保留一处。%v", "given twice. %v", first.Locate(first.column,
			bilingual.Errorf("第%d行已填写此项", "row %d has this value already", first.Number)))
	}
	return false
}

func (s *sheetReader) readYear(rows []table.Row) (err error) {
	s.year = s.givenYear
	for _, r := range rows {
		if c := onlyValue(r); c.filled() {
			year := r.Year(c.column)
			if s.year = cmp.Or(s.year, year); year != 0 && year != s.year {
				r.Reject(c.column, "数据年度%d与另行给出的%d不一致", "the data year is %d here, but %d was given too", year, s.year)
			}
		}
	}
	if s.year == 0 {
		return cmp.Or(s.problems(), exit.Usage(bilingual.Errorf(
			"%[1]s缺少数据年度：请增加“数据年度”一行，或另行指定年度",
			"%s has no row with the field data_year (数据年度) and a year: add one, or %s", s.path, s.choice.Give("year"))))
	}
	for _, t := range s.tables {
		t.RequireYear(s.year)
		t.NoteOtherYear(s.year)
	}
	s.edition, err = s.load(s.year)
	if s.labels = newLabels(s.edition); s.choice.InForm {
		s.labels.reference = "the template"
	}
	return err
}

// readFacilities reads the rows that give each facility its sector. Without any, it takes the declared facilities.
func (s *sheetReader) readFacilities(rows []table.Row, lacksPlan bool) error {
	for _, r := range rows {
		c := onlyValue(r)
		sector := table.Value(r, c.column, parse.Sector)
		id := cmp.Or(r.Text("facility"), s.givenFacility, examplePlant(sector).ID)
		if s.claim(place{id, periodFacility, fieldSector}, c) {
			s.facilities = append(s.facilities,
				&sheetFacility{SetFacility: tx.SetFacility{Year: s.year, Facility: id, Sector: sector}})
		}
	}
	if len(s.facilities) == 0 && s.declared != nil {
		firm, err := s.declared(s.year)
		if err != nil {
			return err
		}
		for _, f := range firm.Facilities {
			s.facilities = append(s.facilities,
				&sheetFacility{SetFacility: tx.SetFacility{Year: s.year, Facility: f.Id, Sector: f.Sector, Values: f.Values}})
		}
		if lacksPlan {
			s.plan = firm.Plan.GetItems()
		}
	}
	for _, f := range s.facilities {
		if err := emissionyear.CheckForms(s.edition, f.Sector); err != nil && f.Sector != tx.SectorUnspecified {
			return exit.Usage(err)
		}
	}
	return nil
}

// facilityOf returns a row's facility, or nil after a problem.
func (s *sheetReader) facilityOf(r table.Row) *sheetFacility {
	id := r.Text("facility")
	if id == "" && !s.named {
		id = s.givenFacility
	}
	if id == "" && len(s.facilities) == 1 {
		id = s.facilities[0].Facility
	}
	switch f := s.facility(id); {
	case f != nil && f.Sector != tx.SectorUnspecified:
		return f
	case f != nil || !hasValues(r): // the sector's own row has the problem, or nothing is lost
	case id == "" && len(s.facilities) > 0:
		r.Reject("facility", "请在“设施”列填写本行所属的设施", "name the row's facility in the column facility (设施)")
	case !s.unknown[id]:
		s.unknown[id] = true
		r.Reject("facility", "设施%s未申报：请增加其“行业”一行和设施信息，参见模板",
			"the facility %s has no row with the field sector (行业): add it and the facility's data, as in the template",
			parse.Quote(id))
	}
	return nil
}

func (s *sheetReader) readPlanItem(r table.Row) {
	if !r.Has("source") && !r.Has("method") && !r.Has("rank") {
		return
	}
	item := tx.PlanItem{
		Parameter: s.parameterOf(r), Source: r.Text("source"), Meter: r.Text("meter"), MissingRule: r.Text("missing_rule"),
		Method: readCell(cell{r, "method"}, input{field: &planMethod}),
	}
	rank, _ := strconv.Atoi(readCell(cell{r, "rank"}, input{field: &tx.EditionField{Type: tx.NumberField}}))
	if rank < 1 || rank > 9 {
		r.Reject("rank", "请填写数据来源的优先序，1至9", "give the source's place in the order of priority, 1 to 9")
	}
	if item.Rank = uint32(rank); item.Parameter != "" && s.claim(place{"", periodPlan, item.Parameter}, cell{r, "field"}) {
		s.plan = append(s.plan, item)
	}
}

// parameterOf returns the parameter of a row of the plan. Its name alone is enough if the firm has no other of that name.
func (s *sheetReader) parameterOf(r table.Row) string {
	key := parse.Key(r.Cell("field"))
	for _, p := range s.edition.Parameters(sector.IDs()) {
		if key == p.Id || key == parse.Key(emissionname.Parameter(&p)) || key == parse.Key(emissionname.EnglishParameter(&p)) {
			return p.Id
		}
	}
	named := slices.DeleteFunc(s.edition.Parameters(s.sectors()), func(p tx.EditionField) bool { return parse.Key(p.Chinese) != key })
	if len(named) == 1 {
		return named[0].Id
	}
	r.Reject("field", "%s不是方案中的参数，请按模板填写", "%s is not a parameter of the plan: name it as the template does",
		parse.Quote(r.Cell("field")))
	return ""
}

// readStated reads a value of a facility or of its year.
func (s *sheetReader) readStated(f *sheetFacility, period string, in input, c cell) {
	if !s.claim(place{f.Facility, period, in.path()}, c) {
		return
	}
	to := &f.stated
	if period == periodFacility {
		to = &f.Values
	}
	*to = slices.DeleteFunc(*to, func(declared tx.FiledValue) bool { return declared.Field == in.path() })
	*to = append(*to, tx.FiledValue{Field: in.path(), Value: readCell(c, in)})
}
