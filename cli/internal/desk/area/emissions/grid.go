package emissions

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// The layout of the grid of a facility's year, which is the same for reading, filing, verifying and signing.

// gridPlace is a cell. Month 0 has the values of the year and, after facilityPrefix, those of the facility.
type gridPlace struct {
	facility string
	month    uint32
	// field is empty for the month as a whole. fact is empty for the value itself.
	field, fact string
}

// The desk adds two facts to those of an edition: a value's evidence, and the reason for its correction.
const gridFile, gridReason = "file", "reason"

// name returns the name of the cell's input.
func (p gridPlace) name() string {
	return fmt.Sprintf("cell~%s~%d~%s~%s", p.facility, p.month, p.field, p.fact)
}

func parseGridPlace(name string) (gridPlace, bool) {
	parts := strings.Split(name, "~")
	if len(parts) != 5 || parts[0] != "cell" {
		return gridPlace{}, false
	}
	month, err := strconv.ParseUint(parts[2], 10, 32)
	return gridPlace{parts[1], uint32(month), parts[3], parts[4]}, err == nil && month <= 12
}

func (p gridPlace) MarshalText() ([]byte, error) { return []byte(p.name()), nil }

func (p *gridPlace) UnmarshalText(name []byte) error {
	var ok bool
	*p, ok = parseGridPlace(string(name))
	if !ok {
		return fmt.Errorf("%q is not a cell", name)
	}
	return nil
}

func (p gridPlace) about(fact string) gridPlace { return gridPlace{p.facility, p.month, p.field, fact} }
func (p gridPlace) in(month uint32) gridPlace   { return gridPlace{p.facility, month, p.field, p.fact} }
func (p gridPlace) wholeMonth() gridPlace       { return gridPlace{facility: p.facility, month: p.month} }

// isMetering reports whether the cell holds a fact for which the template has no row. Such rows come last, so that a
// block pasted from the template fits the others.
func (p gridPlace) isMetering() bool {
	return !slices.Contains([]string{"", "sampled", "tested", "mark"}, p.fact)
}

func sortedPlaces[T any](cells map[gridPlace]T) []gridPlace {
	return slices.SortedFunc(maps.Keys(cells), func(a, b gridPlace) int {
		return cmp.Or(cmp.Compare(a.facility, b.facility), cmp.Compare(a.month, b.month), cmp.Compare(a.field, b.field),
			cmp.Compare(a.fact, b.fact))
	})
}

func correctedPlace(c tx.ValueCorrection) gridPlace {
	return gridPlace{c.Facility, c.Month, c.Field, ""}
}

// gridValues are the contents of cells.
type gridValues struct {
	values map[gridPlace]string
	files  map[gridPlace][]tx.FileDigest
}

func newGridValues() gridValues {
	return gridValues{map[gridPlace]string{}, map[gridPlace][]tx.FileDigest{}}
}

// addMonth enters readings. The month as a whole gets all their files.
func (g gridValues) addMonth(facility string, month uint32, readings []tx.Reading) {
	for _, r := range readings {
		at := gridPlace{facility, month, r.Field, ""}
		g.values[at], g.files[at] = r.Value, r.Files
		g.files[at.wholeMonth()] = withFiles(g.files[at.wholeMonth()], r.Files)
		for _, f := range r.Facts {
			g.values[at.about(f.Field)] = f.Value
		}
	}
}

// withFiles adds the files that a list lacks.
func withFiles(all, more []tx.FileDigest) []tx.FileDigest {
	for _, f := range more {
		if !slices.ContainsFunc(all, func(known tx.FileDigest) bool { return known.Equal(&f) }) {
			all = append(slices.Clip(all), f)
		}
	}
	return all
}

// facilityGrid holds the ledger's values for one facility's year.
type facilityGrid struct {
	*tx.Facility
	gridValues
	y      *companyYear
	months [12]*tx.Evidence
}

// grid returns a facility's values. It includes only the months that have been loaded.
func (y *companyYear) grid(f *tx.Facility) *facilityGrid {
	g := &facilityGrid{Facility: f, gridValues: newGridValues(), y: y}
	for i, m := range y.evidence {
		if m.Facility == f.Id && slices.Contains(everyMonth, m.Month) {
			g.months[m.Month-1] = &y.evidence[i]
			g.addMonth(f.Id, m.Month, m.Readings)
		}
	}
	for _, value := range f.Values {
		g.values[g.at(0, facilityPrefix+value.Field)] = value.Value
	}
	for _, stated := range y.Report.GetFiling().Facilities {
		if stated.Facility == f.Id {
			for _, value := range stated.Values {
				g.values[g.at(0, value.Field)] = value.Value
			}
		}
	}
	return g
}

func (g *facilityGrid) at(month uint32, field string) gridPlace {
	return gridPlace{g.Id, month, field, ""}
}

// inputAt finds the field of a cell's value or fact.
func (y *companyYear) inputAt(at gridPlace) emissionname.Input {
	if at.fact != "" {
		return emissionname.At(y.edition, y.edition.Form("value"), at.fact)
	}
	return y.input(at.facility, at.month, at.field)
}

// gridRows says which rows a grid has besides those with a value.
type gridRows int

const (
	filledRows gridRows = iota
	usualRows
	optionalRows
)

// monthlyRows returns January's cell of each row, in the template's order. The places of more get a row too.
func (g *facilityGrid) monthlyRows(which gridRows, items []string, more ...gridPlace) (rows []gridPlace) {
	used, e := map[gridPlace]bool{}, g.y.edition
	for _, at := range slices.AppendSeq(slices.Clip(more), maps.Keys(g.values)) {
		if at.facility == g.Id && at.month != 0 && at.field != "" {
			used[at.in(1)], used[g.at(1, at.field)] = true, true
		}
	}
	items = slices.Clone(items)
	if which != filledRows && g.months == [12]*tx.Evidence{} {
		items = append(items, emission.UsualItems(g.Sector)...)
	}
	for at := range used {
		if item := emissionname.ItemOf(at.field); item != "" {
			items = append(items, item)
		}
	}
	slices.Sort(items)
	_, form, _ := e.Forms(g.Sector)
	facts := emission.Facts(e)
	for _, item := range append(slices.Compact(items), "") {
		for _, in := range emission.Inputs(e, form, item) {
			at := g.at(1, in.Path)
			if !used[at] && which != optionalRows && (which == filledRows || !in.Usual) {
				continue
			}
			delete(used, at)
			rows = append(rows, at)
			for _, fact := range facts {
				planned := fact.Id == "method" || fact.Id == "rank" // every value has them, so only a single month shows them
				if used[at.about(fact.Id)] && !planned || which != filledRows && slices.Contains(in.Facts, fact.Id) {
					rows = append(rows, at.about(fact.Id))
				}
			}
		}
	}
	// What is left was filed under another edition.
	rows = append(rows, slices.DeleteFunc(sortedPlaces(used), func(at gridPlace) bool { return at.fact != "" })...)
	metering := slices.DeleteFunc(slices.Clone(rows), func(at gridPlace) bool { return !at.isMetering() })
	return append(slices.DeleteFunc(rows, gridPlace.isMetering), metering...)
}

// statedRows returns the cells of the annual values or, given facilityPrefix, of the facility's own data.
func (g *facilityGrid) statedRows(prefix string) (rows []gridPlace) {
	own, _, form := g.y.edition.Forms(g.Sector)
	if prefix != "" {
		form = own
	}
	for _, in := range emission.Inputs(g.y.edition, form, "") {
		rows = append(rows, g.at(0, prefix+in.Path))
	}
	for _, at := range sortedPlaces(g.values) {
		if at.month == 0 && strings.HasPrefix(at.field, facilityPrefix) == (prefix != "") && !slices.Contains(rows, at) {
			rows = append(rows, at)
		}
	}
	return rows
}

// gridPageRows bounds a page. A steel works can have 400 values a month.
const gridPageRows = 80

// gridPage returns the rows of a page, counted from 0, and the switches between pages if there are several.
func gridPage(v *core.Visit, rows []gridPlace, number int, to func(number int) page.Switch) ([]gridPlace, []page.Block) {
	pages := slices.Collect(slices.Chunk(rows, gridPageRows))
	if len(pages) <= 1 {
		return rows, nil
	}
	number = max(0, min(number, len(pages)-1))
	switches := &page.Switches{Label: v.T("参数分页", "Pages of parameters")}
	for i, rows := range pages {
		s := to(i)
		s.Text, s.Current = v.T("第%v页：%v起", "Page %v: from %v", i+1, gridGroup(v, rows[0])), i == number
		switches.Items = append(switches.Items, s)
	}
	return pages[number], []page.Block{switches}
}

func gridGroup(v *core.Visit, at gridPlace) string {
	switch item := emissionname.ItemOf(at.field); {
	case at.isMetering():
		return v.T("计量与检测", "Meters and laboratories")
	case at.month == 0 && item != "":
		return v.T("%v：设施信息", "%v: the facility", at.facility)
	case at.month == 0:
		return v.T("%v：年度数据", "%v: annual values", at.facility)
	case item != "":
		return gridItem(v, item)
	}
	return v.T("生产数据", "Production")
}

func gridItem(v *core.Visit, item string) string {
	return v.T(emissionname.Item(item), term.Capitalize(emissionname.EnglishItem(item)))
}

func gridMonth(v *core.Visit, month uint32) string {
	return v.T(fmt.Sprint(month, "月"), strings.Fields("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec")[month-1])
}

// gridLabel names a cell in full.
func gridLabel(v *core.Visit, y *companyYear, at gridPlace) string {
	parts := []string{monthName(v, at.facility, at.month)}
	if at.field != "" {
		parts = append(parts, v.Label(y.inputAt(at.about("")).Label()))
	}
	switch at.fact {
	case "":
	case gridFile:
		parts = append(parts, v.T("佐证文件", "Evidence"))
	case gridReason:
		parts = append(parts, core.FieldLabel[tx.SubmitVerification](v, "Reason"))
	default:
		parts = append(parts, v.Label(y.inputAt(at).Label()))
	}
	return strings.Join(parts, v.T("，", ", "))
}

// gridRow returns a row without cells.
func gridRow(v *core.Visit, y *companyYear, at gridPlace) page.GridRow {
	in := y.inputAt(at)
	if in.Field == nil {
		return page.GridRow{Label: in.Path}
	}
	row := page.GridRow{Label: v.Label(emissionname.Input{Field: in.Field}.Label()), Minor: at.fact != ""}
	if _, meaning, ok := strings.Cut(in.Field.English, ": "); ok && len(in.Field.Words) > 0 {
		row.Label = v.T(row.Label, term.Capitalize(meaning))
	}
	switch unit := emissionname.UnitOf(in.Field, emissionname.ItemOf(in.Path)); {
	case in.Field.Type != tx.NumberField || unit == "number":
	case unit == "1":
		row.Unit = v.T("比值", "ratio")
	default:
		row.Unit = v.T(emissionname.Unit(unit), unit)
	}
	return row
}

// gridText formats a value without its unit, which the row shows.
func gridText(v *core.Visit, y *companyYear, at gridPlace, value string) string {
	switch in := y.inputAt(at); {
	case value == "" || in.Field == nil:
		return cmp.Or(value, page.None)
	case in.Field.Type == tx.NumberField:
		return emissionname.Grouped(value)
	default:
		return filedValue(v, in, value)
	}
}

// newGrid lays out rows with a column for each month. Month 0 is the column of values without a month.
func newGrid(v *core.Visit, y *companyYear, title string, rows []gridPlace, months []uint32,
	cell func(gridPlace) page.GridCell,
) *page.Grid {
	grid := &page.Grid{Title: title, Corner: v.T("参数", "Parameter"), Columns: make([]page.Switch, len(months))}
	if len(months) == len(everyMonth) {
		grid.Total = v.T("本年累计", "Year total")
	}
	for i, month := range months {
		grid.Columns[i].Text = v.T("数值", "Value")
		if month != 0 {
			grid.Columns[i].Text = gridMonth(v, month)
		}
	}
	for i, at := range rows {
		if i == 0 || gridGroup(v, at) != gridGroup(v, rows[i-1]) {
			grid.Groups = append(grid.Groups, page.GridGroup{Title: gridGroup(v, at)})
		}
		row, group := gridRow(v, y, at), &grid.Groups[len(grid.Groups)-1]
		if at.isMetering() {
			row.Label = v.T("%v：%v", "%v: %v", v.Label(y.inputAt(at.about("")).Label()), row.Label)
		}
		row.Cells = gridCells(months, func(month uint32) page.GridCell { return cell(at.in(month)) })
		row.Total = rowTotal(y.inputAt(at), row.Cells)
		group.Rows = append(group.Rows, row)
	}
	return grid
}

// additiveFields are quantities whose months add up. The unit does not show that: a stock and a mean weight are in tonnes too.
var additiveFields = strings.Fields(`amount dry_amount bought sold used in out to_power mill_coal generation supplied heat
	boiler_heat hours electricity bought_power waste_heat_power clinker carbide_slag alternative_fuel output crude_steel scrap
	pig_iron_bought pig_iron_sold metal anodes blocks`)

// rowTotal adds the values that a row shows. It is empty if they are not additive, or if one is not a number.
func rowTotal(in emissionname.Input, cells []page.GridCell) (total string) {
	if !slices.Contains(additiveFields, in.Field.GetId()) {
		return ""
	}
	sum := new(big.Rat)
	for _, c := range cells {
		if c.Input != nil {
			c.Text = c.Input.Value
		}
		if c.Text == "" || c.Text == page.None {
			continue
		}
		n, err := parse.Quantity(c.Text, emissionname.UnitOf(in.Field, emissionname.ItemOf(in.Path)), -1)
		if err != nil {
			return ""
		}
		total = sum.Add(sum, n).FloatString(int(in.Field.Decimals))
	}
	if sum.IsInt() {
		total, _, _ = strings.Cut(total, ".")
	}
	return emissionname.Grouped(total)
}

func gridCells(months []uint32, cell func(month uint32) page.GridCell) (all []page.GridCell) {
	for _, month := range months {
		all = append(all, cell(month))
	}
	return all
}

func gridTitle(v *core.Visit, f *tx.Facility) string {
	return v.T("%v（%v）月度数据", "%v (%v) by month", f.Id, v.Term(f.Sector))
}

// monthTonnes are whole tonnes by month. A month without a result has no entry.
type monthTonnes map[uint32]tx.Tonnes

func tonnesOfMonths(months [12]*tx.Evidence) monthTonnes {
	all := monthTonnes{}
	for _, m := range months {
		if n := emissionyear.Emission(m); n != nil {
			all[m.Month] = tx.Tonnes(new(big.Int).Quo(n.Num(), n.Denom()).Int64())
		}
	}
	return all
}

// tonnesRows shows the filed tonnes by month. If other is not empty, it also shows those tonnes and the difference.
func tonnesRows(v *core.Visit, months []uint32, filed, other monthTonnes, otherLabel string) (rows []page.GridRow) {
	add := func(label, plus string, tonnes monthTonnes) {
		show := func(t tx.Tonnes) string {
			if t > 0 {
				return plus + v.Show(int64(t))
			}
			return v.Show(int64(t))
		}
		row, sum, partial := page.GridRow{Label: label, Unit: v.T("吨", "t"), Result: true}, tx.Tonnes(0), false
		row.Cells = gridCells(months, func(month uint32) (c page.GridCell) {
			if t, ok := tonnes[month]; ok {
				c.Text, sum = show(t), sum+t
			} else if filed[month] != 0 && plus == "" {
				partial = true // the row lacks a filed month, so its sum is not the year's
			}
			return c
		})
		if len(tonnes) > 0 && !partial {
			row.Total = show(sum)
		}
		rows = append(rows, row)
	}
	if len(filed) > 0 || len(other) == 0 {
		add(v.T("已存证排放量", "Emissions as filed"), "", filed)
	}
	change := monthTonnes{}
	for month, after := range other {
		if before, ok := filed[month]; ok && after != before {
			change[month] = after - before
		}
	}
	if len(other) > 0 {
		add(otherLabel, "", other)
	}
	if len(change) > 0 {
		add(v.T("增减", "Change"), "+", change)
	}
	return rows
}
