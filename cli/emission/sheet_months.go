package emission

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// entry is a value of a month.
type entry struct {
	input
	cell
	value string
}

// entered reports whether somebody has filled in this month. Words and opening stocks may come from a template.
func (e entry) entered() bool {
	return e.field.Type == tx.NumberField && e.field.Id != openingStock && e.column != "every_month"
}

// monthEntries are the values of a facility's months, from January on.
type monthEntries [12][]entry

// monthInName stands for the month's two digits in the name of a file.
const monthInName, englishMonthInName = "{月}", "{month}"

func (s *sheetReader) newEntries() map[*sheetFacility]*monthEntries {
	all := map[*sheetFacility]*monthEntries{}
	for _, f := range s.facilities {
		all[f] = new(monthEntries)
	}
	return all
}

func (s *sheetReader) readList(rows []table.Row) {
	entries := s.newEntries()
	for _, r := range rows {
		period, f, c := table.Value(r, "period", parsePeriod(s.year)), s.facilityOf(r), cell{r, "value"}
		if period == "" || f == nil {
			continue
		}
		form := formOf(s.edition, f.Sector, period)
		in, ok := s.labels.find(form, r)
		switch month, _ := strconv.Atoi(period); {
		case !ok || !in.filed():
			if c.filled() {
				s.labels.reject(form, r)
			}
		case month == 0:
			s.readStated(f, period, in, c)
		case s.claim(place{f.Facility, period, in.path()}, c):
			entries[f][month-1] = append(entries[f][month-1], entry{in, c, readCell(c, in)})
		}
	}
	for _, f := range s.facilities {
		for i, month := range entries[f] {
			s.setMonth(f, i+1, month)
		}
	}
}

func (s *sheetReader) readGrid(rows []table.Row) {
	entries := s.newEntries()
	for _, r := range rows {
		f := s.facilityOf(r)
		if f == nil {
			continue
		}
		switch period, in, ok := s.findGridRow(f, r); {
		case period != "":
			s.readStated(f, period, in, onlyValue(r))
		case ok && (in.filed() || in.fact != ""):
			s.readSeries(f, in, r, entries[f])
		case !hasValues(r):
		case ok:
			r.Note("（%s）由账本计算，未读取", "(%s) is not read: the ledger computes it", r.Cell("field"))
		default:
			s.labels.reject(formOf(s.edition, f.Sector, ""), r)
		}
	}
	for _, f := range s.facilities {
		var before []entry
		for i, month := range entries[f] {
			month = usedItems(month)
			s.setMonth(f, i+1, slices.Concat(month, s.carriedStocks(f, i+1, before, month)))
			before = month
		}
	}
}

// findGridRow returns a row's input and its period, which is empty for the months. A label such as 产能 may be of the
// months and of the year. It is of the year in the column "value".
func (s *sheetReader) findGridRow(f *sheetFacility, r table.Row) (period string, in input, ok bool) {
	in, ok = s.labels.find(formOf(s.edition, f.Sector, ""), r)
	for _, period := range []string{periodFacility, periodYear} {
		other, found := s.labels.find(formOf(s.edition, f.Sector, period), r)
		switch {
		case !found || !other.filed():
		case !ok || !in.filed() || r.Has("value"):
			return period, other, true
		}
	}
	return "", in, ok
}

// factOf is the field of a place that holds a fact about a value, an item or a month.
func factOf(path, fact string) string { return path + ":" + fact }

// readSeries reads a row with a cell for each month. An empty one has the value for every month.
func (s *sheetReader) readSeries(f *sheetFacility, in input, r table.Row, entries *monthEntries) {
	if r.Has("value") {
		r.Reject("value", "此参数按月填报：请填在各月或“各月相同”列",
			"this parameter is monthly: put it under the months, or under every_month (各月相同)")
	}
	usual := entry{input: in, cell: cell{r, "every_month"}}
	if usual.cell.filled() && in.fact == "" {
		usual.value = readCell(usual.cell, in)
	}
	if in.additive() && !usual.cell.filled() {
		r.CheckMonthSum(yearTotals)
	}
	for i := range entries {
		period := strconv.Itoa(i + 1)
		e := entry{input: in, cell: cell{r, period}}
		if r.Cell(period) == "" && usual.cell.filled() {
			e = usual
		}
		at := place{f.Facility, period, in.path()}
		if in.fact != "" {
			at.field = factOf(at.field, in.fact)
		}
		if _, known := s.cells[at]; known && !hasValues(r) || !s.claim(at, e.cell) || in.fact != "" {
			continue
		}
		if e.column == period {
			e.value = readCell(e.cell, in)
		}
		entries[i] = append(entries[i], e)
	}
}

// usedItems leaves out the items of which a month has no amount, such as the diesel of a month without a start-up.
func usedItems(month []entry) []entry {
	used := map[string]bool{"": true}
	for _, e := range month {
		if e.entered() || e.value != "0" && (e.field.Origin == tx.OriginMeasured || e.field.Id == openingStock) {
			for item := e.item; item != ""; item = emissionname.ItemOf(item) {
				used[item] = true
			}
		}
	}
	return slices.DeleteFunc(month, func(e entry) bool { return !used[e.item] })
}

// carriedStocks returns the closing stocks of the month before, for the opening stocks that a month leaves empty.
// It rejects such a cell if the table lacks that closing stock.
func (s *sheetReader) carriedStocks(f *sheetFacility, number int, before, month []entry) (all []entry) {
	for _, e := range month {
		if e.field.Id != closingStock {
			continue
		}
		_, e.field = findField(s.edition, e.form, openingStock)
		c, hasRow := s.cells[place{f.Facility, strconv.Itoa(number), e.path()}]
		closes := func(other entry) bool { return other.item == e.item && other.field.Id == closingStock }
		switch i := slices.IndexFunc(before, closes); {
		case !hasRow || c.Cell(c.column) != "":
		case i >= 0:
			all = append(all, entry{e.input, c, before[i].value})
		case number > 1 && s.wanted(uint32(number)) && slices.ContainsFunc(month, entry.entered):
			c.Reject(c.column, "期初库存为空，表中也没有%d月的期末库存：请填写，无库存填0",
				"the opening stock is empty, and the table has no closing stock of month %d: fill it in, with 0 for none", number-1)
		}
	}
	return all
}

func (s *sheetReader) setMonth(f *sheetFacility, number int, month []entry) {
	if !s.wanted(uint32(number)) || !slices.ContainsFunc(month, entry.entered) {
		return
	}
	for _, e := range month {
		if !s.untested(e, month) {
			f.months[number-1] = append(f.months[number-1], s.reading(f, number, e))
		}
	}
}

// untested reports whether an entry is the 0 that stands for no analysis of a fuel that was not burnt. Editions without
// ranges need such a value.
func (s *sheetReader) untested(e entry, month []entry) bool {
	if e.value != "0" || e.field.Id != "carbon" && e.field.Id != "ncv" {
		return false
	}
	_, _, ranged := s.edition.Range(e.form.Id, e.field.Id)
	return ranged && slices.ContainsFunc(month, func(other entry) bool {
		return other.item == e.item && other.field.Id == "amount" && other.value == "0"
	})
}

// factCell returns the cell that says something about an entry's origin: the most specific one that is filled.
func (s *sheetReader) factCell(f *sheetFacility, month int, e entry, fact string) cell {
	of := func(path string) cell { return s.cells[place{f.Facility, strconv.Itoa(month), factOf(path, fact)}] }
	cells := []cell{of(e.path()), {e.Row, fact}}
	if e.field.Origin == tx.OriginMeasured {
		cells = append(cells, of(e.item), of(""))
	}
	return cells[max(0, slices.IndexFunc(cells, cell.filled))]
}

// reading adds how a value was found. A measured value without a method, a rank or a meter has those of the plan.
func (s *sheetReader) reading(f *sheetFacility, month int, e entry) tx.Reading {
	reading, defaults := tx.Reading{Field: e.path(), Value: e.value}, map[string]string{}
	if e.field.Origin == tx.OriginMeasured {
		p := s.planned(e.parameter())
		defaults["method"], defaults["rank"], defaults["meter"] = cmp.Or(p.Method, "measured"), fmt.Sprint(max(1, p.Rank)), p.Meter
	}
	for _, column := range factColumns {
		value := defaults[column.Name]
		if c := s.factCell(f, month, e, column.Name); c.filled() {
			if _, fact := findField(s.edition, s.edition.Form("value"), column.Name); fact != nil {
				value = readCell(c, input{field: fact})
			} else {
				c.Reject(c.column, "本年度的核算规则没有此项", "the edition has no such fact")
			}
		}
		if value != "" {
			reading.Facts = append(reading.Facts, tx.FiledValue{Field: column.Name, Value: value})
		}
	}
	if c := s.factCell(f, month, e, "file"); c.filled() {
		reading.Files = s.files(c, month)
	}
	return reading
}

func (s *sheetReader) files(c cell, month int) (all []tx.FileDigest) {
	digits := fmt.Sprintf("%02d", month)
	names := strings.NewReplacer(`\`, "/", monthInName, digits, englishMonthInName, digits).Replace(c.Cell(c.column))
	for name := range strings.FieldsFuncSeq(names, func(r rune) bool { return r == ';' || r == '；' || r == '\n' }) {
		path := parse.Trim(name)
		if _, done := s.hashed[path]; !done {
			var err error
			if s.hashed[path], err = s.digest(path); err != nil {
				c.Fail(c.column, err)
			}
		}
		all = append(all, s.hashed[path])
	}
	return all
}
