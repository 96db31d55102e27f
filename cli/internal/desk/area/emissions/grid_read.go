package emissions

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// Typed cells are converted to a spreadsheet, so that they pass through the same reader and checks as an upload.

// typedSheet is a table that remembers the cell of each row.
type typedSheet struct {
	// header has the names of the columns, separated by spaces.
	header string
	rows   [][]string
	places []gridPlace
}

func (s *typedSheet) add(at gridPlace, cells ...string) {
	s.rows, s.places = append(s.rows, cells), append(s.places, at)
}

// addCorrection adds a cell to a table with the columns of "emission verify --corrections".
func (s *typedSheet) addCorrection(at gridPlace, value, reason string) {
	period := fmt.Sprint(at.month)
	field, ofFacility := strings.CutPrefix(at.field, facilityPrefix)
	if ofFacility {
		period = "facility"
	} else if at.month == 0 {
		period = "year"
	}
	s.add(at, at.facility, period, field, cmp.Or(value, "remove"), reason)
}

func typedSource(v *core.Visit, y *companyYear, s *typedSheet) emission.WorkbookSource {
	return emission.WorkbookSource{Name: v.T("所填数据", "The grid"), Year: y.year, Firm: y.company,
		Content: encodeCSV(v, append([][]string{strings.Fields(s.header)}, s.rows...)), Origin: mergedOrigin(v, y.company)}
}

func encodeCSV(v *core.Visit, rows [][]string) []byte {
	var b bytes.Buffer
	v.Fail(table.WriteCSV(&b, rows))
	return b.Bytes()
}

// placeProblems puts a reader's problems on their cells, and reports whether there was an error.
func placeProblems(v *core.Visit, s *typedSheet, err error, to map[gridPlace]string) bool {
	problems, located := errors.AsType[*table.Problems](err)
	switch {
	case located:
		for _, p := range problems.List {
			if p.Row < 2 || p.Row-2 >= len(s.places) { // row 1 is the header
				v.In.Fail("", "%v", "%v", v.Label(p.Message))
				continue
			}
			at := s.places[p.Row-2]
			_, header, _ := strings.Cut(strings.TrimSuffix(p.Column, ")"), "(")
			if month, err := strconv.Atoi(header); err == nil {
				at.month = uint32(month)
			} else if header == gridReason {
				at.fact = gridReason
			}
			to[at] = cmp.Or(to[at], v.Label(p.Message))
		}
	case core.IsLedgerFailure(err):
		v.Fail(err)
	case err != nil:
		v.In.Fail("", "%v", "%v", strings.Join(form.Problems(v.Language, err), " "))
	}
	return err != nil
}

// readMonths reads a facility's edited months, without files. It returns nil after a problem.
func (e *gridEditor) readMonths(g *facilityGrid, months []uint32) *emission.Workbook {
	v, s := e.v, &typedSheet{header: "facility item field 1 2 3 4 5 6 7 8 9 10 11 12"}
	add := func(at gridPlace, item, field string) {
		cells := []string{g.Id, item, field}
		for _, month := range everyMonth {
			value := ""
			if slices.Contains(months, month) || at.fact == "" && slices.Contains(months, month+1) { // for its closing stock
				value = e.value(at.in(month))
			}
			cells = append(cells, value)
		}
		if at.fact == "" || strings.Join(cells[3:], "") != "" {
			s.add(at, cells...)
		}
	}
	facts := emission.Facts(e.y.edition)
	for _, at := range g.monthlyRows(usualRows, nil, sortedPlaces(e.Values)...) {
		if at.fact == "" {
			item := emissionname.ItemOf(at.field)
			add(at, "", at.field)
			for _, fact := range facts {
				add(at.about(fact.Id), item, strings.TrimPrefix(at.field, item+".")+":"+fact.Id)
			}
		}
	}
	from := typedSource(v, e.y, s)
	from.Facility, from.Months = g.Id, months
	w, err := emission.ReadWorkbook(v.Ctx, v.Client, from)
	placeProblems(v, s, err, e.problems)
	return w
}

// attach gives each measured value its evidence, and reports whether the month differs from the filed one. A value's own
// upload comes first. The month's goes to new and changed values or, if there are none, is added to all.
func (e *gridEditor) attach(g *facilityGrid, filing *tx.FileEvidence) (changed bool) {
	month, filed := g.at(filing.Month, ""), g.months[filing.Month-1].GetReadings()
	measured := func(r tx.Reading) bool {
		return e.y.input(g.Id, filing.Month, r.Field).Field.GetOrigin() == tx.OriginMeasured
	}
	differs := func(r tx.Reading) bool { return measured(r) && r.Value != g.values[g.at(filing.Month, r.Field)] }
	onlyFile := !slices.ContainsFunc(filing.Readings, differs) &&
		len(withFiles(g.files[month], e.Files[month])) > len(g.files[month])
	facts := emission.Facts(e.y.edition)
	for i := range filing.Readings {
		r := &filing.Readings[i]
		at, before := g.at(filing.Month, r.Field), core.Find(filed, func(f tx.Reading) bool { return f.Field == r.Field })
		if before.Field != "" && !slices.ContainsFunc(facts, func(f *tx.EditionField) bool {
			return e.value(at.about(f.Id)) != g.values[at.about(f.Id)]
		}) {
			r.Facts = before.Facts // not the defaults of a plan that was revised since
		}
		r.Files = before.Files
		switch {
		case !measured(*r):
		case len(e.Files[at]) > 0:
			r.Files = e.Files[at]
		case onlyFile:
			r.Files = withFiles(r.Files, e.Files[month])
		case differs(*r) && len(e.Files[month]) > 0:
			r.Files = e.Files[month]
		}
		changed = changed || !r.Equal(&before)
	}
	return changed || len(filed) != len(filing.Readings)
}

// checkMonths returns the changed months of a facility, and records their problems.
func (e *gridEditor) checkMonths(g *facilityGrid, edited []uint32) []emission.CheckedMonth {
	v, w := e.v, e.readMonths(g, edited)
	if w == nil {
		return nil
	}
	filled := w.FilledMonths()
	for _, month := range edited {
		if at := g.at(month, ""); !slices.Contains(filled, month) && (g.months[month-1] != nil || e.Files[at] != nil) {
			e.problems[at] = v.T("本月没有数值。请填写，停产月份填0。",
				"The month has no value. Fill it in, with 0 for a standstill.")
		}
	}
	filings := slices.DeleteFunc(w.Filings(), func(f *tx.FileEvidence) bool { return !e.attach(g, f) })
	checked, err := w.CheckFilings(e.y.company, filings, v.Head.Day)
	v.Fail(err)
	if !slices.ContainsFunc(checked, func(m emission.CheckedMonth) bool { return m.Refused }) {
		return checked
	}
	// Nothing can be signed. With assumed files, a month that only lacks evidence still shows its tonnes.
	assumed, _ := assumedFile("evidence")
	for _, f := range filings {
		for i, r := range f.Readings {
			if len(r.Files) == 0 && len(r.Facts) > 0 {
				f.Readings[i].Files = []tx.FileDigest{assumed}
			}
		}
	}
	again, err := w.CheckFilings(e.y.company, filings, v.Head.Day)
	v.Fail(err)
	for i, m := range again {
		if m.Refused {
			e.placeRefusal(m)
		} else if checked[i].Refused {
			e.problems[g.at(m.Filing.Month, "").about(gridFile)] = v.T("请选择本月的佐证文件。", "Choose the month's evidence.")
		}
	}
	return again
}

// placeRefusal puts the reason for which the ledger would refuse a month on its cells, or else on the month.
func (e *gridEditor) placeRefusal(m emission.CheckedMonth) {
	at := gridPlace{facility: m.Filing.Facility, month: m.Filing.Month}
	for _, c := range m.Cells {
		at.field = c.Path
		if len(c.Results) > 0 {
			e.problems[at] = strings.TrimSpace(ruleResults(e.v, c.Results).Note)
		}
	}
	for _, r := range m.Results {
		at.field, _, _ = strings.Cut(strings.Replace(r.Detail, ":", " ", 1), " ")
		if e.y.inputAt(at).Field.GetOrigin() < tx.OriginStated {
			at.field = ""
		}
		e.problems[at] = strings.TrimSpace(ruleResults(e.v, m.Results).Note)
	}
	for _, path := range m.Missing {
		e.problems[gridPlace{at.facility, at.month, path, ""}] = e.v.Term(tx.ValueMissing)
	}
}
