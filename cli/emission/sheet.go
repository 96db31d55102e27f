package emission

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/state/edition"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

// A sheet has one row for each value. Its column "period" is a month, or says what else the row belongs to.
const (
	periodFacility = "facility"
	periodPlan     = "plan"
	periodYear     = "year"
)

// Fields that a sheet has besides those of the edition's forms.
const fieldDataYear, fieldSector = "data_year", "sector"

// factColumns say how a measured value was found. They are fields of the form "value".
var factColumns = []table.Column{
	{Name: "method", Aliases: []string{"获取方式"}}, {Name: "rank", Aliases: []string{"优先序"}}, {Name: "meter", Aliases: []string{"计量设备"}},
	{Name: "sampled", Aliases: []string{"采样日"}}, {Name: "tested", Aliases: []string{"检测日"}}, {Name: "mark", Aliases: []string{"资质标志"}},
	{Name: "laboratory", Aliases: []string{"检测机构"}}, {Name: "calibrated", Aliases: []string{"校准日"}},
	{Name: "calibrated_to", Aliases: []string{"校准有效期至"}}, {Name: "accuracy", Aliases: []string{"准确度"}},
	{Name: "accuracy_found", Aliases: []string{"实测准确度"}}, {Name: "corrected", Aliases: []string{"已修正"}},
}

var valueColumns = []table.Column{
	{Name: "facility", Aliases: []string{"设施"}}, {Name: "period", Aliases: []string{"期间", "month", "月份"}, Required: true},
	{Name: "field", Aliases: []string{"字段"}, Required: true}, {Name: "value", Aliases: []string{"数值"}}, {Name: "unit", Aliases: []string{"单位"}},
	{Name: "description", Aliases: []string{"说明"}},
}

var sheetColumns = slices.Concat(valueColumns, []table.Column{{Name: "file", Aliases: []string{"files", "文件"}}}, factColumns,
	[]table.Column{{Name: "source", Aliases: []string{"数据来源"}}, {Name: "missing_rule", Aliases: []string{"缺失处理"}}})

// sheet is a firm's data year as its spreadsheet has it.
type sheet struct {
	// origin is the merged firm for which the sheet is filed, if any.
	origin     string
	path       string
	edition    *edition.Edition
	year       tx.Year
	facilities []*sheetFacility
	plan       []tx.PlanItem
	// rows has the number of each value's row.
	rows map[place]int
	// digest finds a file by the name that a cell gives it. hashed remembers the results, because many rows name the
	// same file.
	digest func(name string) (tx.FileDigest, error)
	hashed map[string]tx.FileDigest
}

type place struct{ facility, period, field string }

type sheetFacility struct {
	tx.SetFacility
	months [12][]tx.Reading
	stated []tx.FiledValue
}

func (s *sheet) facility(id string) *sheetFacility {
	if i := slices.IndexFunc(s.facilities, func(f *sheetFacility) bool { return f.Facility == id }); i >= 0 {
		return s.facilities[i]
	}
	return nil
}

// parsePeriod returns a word such as plan, or a month's number as text. A month may have its year, as in 2025-03.
func parsePeriod(year tx.Year) func(string) (string, error) {
	return func(text string) (string, error) {
		key := parse.Key(text)
		if period := map[string]string{
			periodFacility: periodFacility, "设施": periodFacility, periodPlan: periodPlan, "方案": periodPlan, periodYear: periodYear, "年度": periodYear,
		}[key]; period != "" {
			return period, nil
		}
		number := strings.TrimSuffix(parse.Fold(text), "月")
		for _, separator := range []string{"-", "/", "年"} {
			number = strings.TrimPrefix(number, fmt.Sprint(int(year), separator))
		}
		if month, err := parse.Integer(number); err == nil && 1 <= month && month <= 12 {
			return strconv.FormatInt(month, 10), nil
		}
		return "", fmt.Errorf("%s is not a period: use a month from 1 to 12, facility, plan or year", parse.Quote(text))
	}
}

func fieldName(r table.Row) string { return strings.ToLower(parse.Fold(r.Text("field"))) }

func readTable(path string, columns []table.Column, notes io.Writer) (*table.Table, error) {
	t, err := table.Read(path, table.Schema{Columns: columns})
	if err != nil {
		return nil, exit.Usage(err)
	}
	for _, note := range t.Notes {
		fmt.Fprintln(notes, note)
	}
	return t, nil
}

// readSheet reads a sheet, and hashes the files of the months that are wanted.
func readSheet(path string, load func(tx.Year) (*edition.Edition, error), wanted func(month uint32) bool, notes io.Writer) (*sheet, error) {
	t, err := readTable(path, sheetColumns, notes)
	if err != nil {
		return nil, err
	}
	return parseSheet(t, load, wanted, func(name string) (tx.FileDigest, error) {
		file := filepath.FromSlash(name)
		if !filepath.IsAbs(file) {
			file = filepath.Join(filepath.Dir(path), file)
		}
		return digest(file)
	})
}

func parseSheet(t *table.Table, load func(tx.Year) (*edition.Edition, error), wanted func(month uint32) bool,
	digest func(name string) (tx.FileDigest, error),
) (_ *sheet, err error) {
	path := t.File
	s := &sheet{path: path, rows: map[place]int{}, digest: digest, hashed: map[string]tx.FileDigest{}}
	if i := slices.IndexFunc(t.Rows, func(r table.Row) bool { return parse.Key(r.Cell("field")) == parse.Key(fieldDataYear) }); i >= 0 {
		s.year = t.Rows[i].Year("value")
	}
	if s.year == 0 {
		return nil, exit.Usage(errors.Join(t.Err(), fmt.Errorf("%s has no row with the field %s and a year: start from \"emission template\"", path, fieldDataYear)))
	}
	if s.edition, err = load(s.year); err != nil {
		return nil, err
	}
	// The other rows depend on the facilities' sectors and on the plan, wherever those stand.
	var rest []func()
	for _, r := range t.Rows {
		at := place{r.Text("facility"), table.Value(r, "period", parsePeriod(s.year)), fieldName(r)}
		if at.period == "" || !r.Has("value") && at.period != periodPlan {
			continue
		}
		if first := s.rows[at]; first != 0 {
			r.Problem("field", "row %d has this value already", first)
			continue
		}
		s.rows[at] = r.Number
		switch {
		case at.field == fieldDataYear && at.facility == "":
		case at.period == periodPlan:
			s.readPlanItem(r, at)
		case at.period == periodFacility && at.field == fieldSector:
			sector := table.Value(r, "value", parse.Sector)
			s.facilities = append(s.facilities, &sheetFacility{SetFacility: tx.SetFacility{Year: s.year, Facility: at.facility, Sector: sector}})
		default:
			rest = append(rest, func() { s.readValue(r, at, wanted) })
		}
	}
	for _, read := range rest {
		read()
	}
	if err := t.Err(); err != nil {
		return nil, exit.Usage(err)
	}
	return s, nil
}

func (s *sheet) readPlanItem(r table.Row, at place) {
	if !r.Has("source") && !r.Has("method") && !r.Has("rank") {
		return
	}
	rank := r.Decimal("rank", 0, nil)
	if rank < 1 || rank > 9 {
		r.Problem("rank", "give the source's place in the order of priority, 1 to 9")
	}
	method := readCell(r, "method", &tx.EditionField{Type: tx.TextField, Words: []string{"measured", "default", "computed", "design"}})
	s.plan = append(s.plan, tx.PlanItem{
		Parameter: at.field, Source: r.Text("source"), Rank: uint32(rank), Method: method,
		Meter: r.Text("meter"), MissingRule: r.Text("missing_rule"),
	})
}

func (s *sheet) readValue(r table.Row, at place, wanted func(uint32) bool) {
	f := s.facility(at.facility)
	if f == nil {
		r.Problem("facility", "%s has no row with the period facility and the field sector", parse.Quote(at.facility))
		return
	}
	if f.Sector == tx.SectorUnspecified {
		return // the sector's own row has the problem
	}
	form, field := findField(s.edition, formOf(s.edition, f.Sector, at.period), at.field)
	if field == nil {
		r.Problem("field", "%s is not a field that a firm files there: see \"emission template --optional\"", parse.Quote(at.field))
		return
	}
	value := tx.FiledValue{Field: at.field, Value: readCell(r, "value", field)}
	switch month, _ := strconv.Atoi(at.period); {
	case at.period == periodFacility:
		f.Values = append(f.Values, value)
	case at.period == periodYear:
		f.stated = append(f.stated, value)
	case wanted(uint32(month)):
		reading := tx.Reading{Field: value.Field, Value: value.Value}
		s.readOrigin(r, &reading, form.Id+"."+strings.TrimSuffix(field.Id, "_"), field.Origin == tx.OriginMeasured)
		f.months[month-1] = append(f.months[month-1], reading)
	}
}

// readOrigin reads how a value was found. A measured value without a method or a rank has those of the plan.
func (s *sheet) readOrigin(r table.Row, reading *tx.Reading, parameter string, measured bool) {
	defaults := map[string]string{}
	if measured {
		planned := tx.PlanItem{Method: "measured", Rank: 1}
		if i := slices.IndexFunc(s.plan, func(p tx.PlanItem) bool { return p.Parameter == parameter }); i >= 0 {
			planned = s.plan[i]
		}
		defaults["method"], defaults["rank"], defaults["meter"] = planned.Method, fmt.Sprint(planned.Rank), planned.Meter
	}
	for _, column := range factColumns {
		value := defaults[column.Name]
		if r.Has(column.Name) {
			if _, fact := findField(s.edition, s.edition.Form("value"), column.Name); fact != nil {
				value = readCell(r, column.Name, fact)
			} else {
				r.Problem(column.Name, "the edition has no such fact")
			}
		}
		if value != "" {
			reading.Facts = append(reading.Facts, tx.FiledValue{Field: column.Name, Value: value})
		}
	}
	if !r.Has("file") {
		return
	}
	for name := range strings.FieldsFuncSeq(r.Cell("file"), func(c rune) bool { return c == ';' || c == '；' || c == '\n' }) {
		path := strings.ReplaceAll(parse.Trim(name), `\`, "/")
		if _, done := s.hashed[path]; !done {
			var err error
			if s.hashed[path], err = s.digest(path); err != nil {
				r.Problem("file", "%v", err)
			}
		}
		reading.Files = append(reading.Files, s.hashed[path])
	}
}

func formOf(e *edition.Edition, sector tx.Sector, period string) *tx.EditionForm {
	facility, month, year := e.Forms(sector)
	return cmp.Or(map[string]*tx.EditionForm{periodFacility: facility, periodYear: year}[period], month)
}

// findField follows a path such as fuels.coke.bought to a field that a firm files, and returns it with its form.
func findField(e *edition.Edition, form *tx.EditionForm, path string) (*tx.EditionForm, *tx.EditionField) {
	name, rest, nested := strings.Cut(path, ".")
	i := slices.IndexFunc(form.Fields, func(f tx.EditionField) bool { return strings.TrimSuffix(f.Id, "_") == name })
	if i < 0 || form.Fields[i].Origin < tx.OriginStated || nested != (form.Fields[i].Type == tx.ListField) {
		return nil, nil
	}
	if !nested {
		return form, &form.Fields[i]
	}
	_, rest, _ = strings.Cut(rest, ".")
	return findField(e, e.Form(form.Fields[i].Items), rest)
}

var unitsOf = map[string]parse.Units{"t": {"t": 0, "吨": 0, "kg": -3}, "%": {"%": 0}}

// readCell returns a cell as the ledger writes values of its field.
func readCell(r table.Row, column string, field *tx.EditionField) string {
	if column == "value" && r.Has("unit") && parse.Key(r.Cell("unit")) != parse.Key(field.Unit) {
		r.Problem("unit", "the field is filed in %s: convert the value, and keep the unit", cmp.Or(field.Unit, "no unit"))
	}
	switch field.Type {
	case tx.NumberField:
		scale := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(field.Decimals)), nil)
		return formula.Format(new(big.Rat).SetFrac(big.NewInt(r.Decimal(column, int(field.Decimals), unitsOf[field.Unit])), scale))
	case tx.TruthField:
		return formula.Format(r.Bool(column))
	case tx.DayField:
		return r.Day(column).String()
	}
	text := r.Text(column)
	if i := slices.IndexFunc(field.Words, func(w string) bool { return parse.Key(w) == parse.Key(text) }); i >= 0 {
		return field.Words[i]
	} else if len(field.Words) > 0 {
		r.Problem(column, "%s is not allowed: use %s", parse.Quote(text), strings.Join(field.Words, ", "))
	}
	return text
}

// refused says where in the sheet a local computation failed.
func (s *sheet) refused(no *edition.Refusal, facility, period string) error {
	where := s.path
	if field, _, _ := strings.Cut(no.Subject, ":"); s.rows[place{facility, period, field}] != 0 {
		where += fmt.Sprint(" row ", s.rows[place{facility, period, field}])
	}
	if facility != "" {
		where += fmt.Sprintf(", %s, period %s", facility, period)
	}
	return fmt.Errorf("%s: the ledger would refuse this: %s", where, explain(no))
}

// explain adds a broken rule's numbers, which the ledger's own refusal leaves out.
func explain(no *edition.Refusal) string {
	if no.Detail == "" {
		return no.Error()
	}
	return no.Error() + "; with your values: " + no.Detail
}
