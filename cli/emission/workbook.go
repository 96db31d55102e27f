package emission

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/output"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// Workbook is a firm's spreadsheet of a data year, for programs that get it in memory. It is read as by the commands.
type Workbook struct {
	sheet  *sheet
	ledger ledger
	// facility is the only one whose months are filed, if it is set.
	facility string
}

// WorkbookSource is the content of a spreadsheet, and what is to be read of it.
type WorkbookSource struct {
	Name    string
	Content []byte
	// Months are those whose values are read.
	Months []uint32
	// Digest finds a file by the name in the column "file". It is called only for the rows of Months.
	Digest func(name string) (tx.FileDigest, error)
	// Year and Firm are optional. They complete a table that has only months: it is of that data year, and has the
	// facilities and the plan that the firm has filed.
	Year tx.Year
	Firm string
	// The rest is optional too, and stands for the flags --sheet, --ignore-column, --facility and --origin.
	Sheet            string
	Ignore           []string
	Facility, Origin string
}

func (from *WorkbookSource) choice() table.Schema {
	return table.Schema{Sheet: from.Sheet, Ignore: from.Ignore, InForm: true}
}

// ReadCorrections reads a verifier's table as "emission verify --corrections" does, with the source's Sheet and Ignore.
// It also returns the table's notes.
func ReadCorrections(e *edition.Edition, from WorkbookSource) (all []tx.ValueCorrection, chinese, english []string, err error) {
	schema := from.choice()
	schema.Columns = correctionColumns
	t, err := table.Parse(from.Name, from.Content, schema)
	if err != nil {
		return nil, nil, nil, err
	}
	all, err = correctionsOf(t, e)
	chinese, english = inBothLanguages(t.Notes)
	return all, chinese, english, err
}

// ReadWorkbook reads a spreadsheet with the ledger's edition of its data year. Its later queries use ctx too.
func ReadWorkbook(ctx context.Context, c *api.Client, from WorkbookSource) (*Workbook, error) {
	l := ledger{emissions.NewEmissionsClient(c.Conn()), ctx, c}
	source := sheetSource{
		load:   func(year tx.Year) (*edition.Edition, error) { return l.edition(year, 0) },
		wanted: func(month uint32) bool { return slices.Contains(from.Months, month) },
		digest: from.Digest, givenYear: from.Year, givenFacility: from.Facility, choice: from.choice(),
	}
	if from.Firm != "" {
		source.declared = func(year tx.Year) (*tx.EmissionYear, error) { return l.firmYear(from.Firm, year) }
	}
	s, err := parseSheet(from.Name, from.Content, source)
	if err != nil {
		return nil, err
	}
	s.origin = from.Origin
	return &Workbook{sheet: s, ledger: l, facility: from.Facility}, nil
}

// Template says how a spreadsheet with a column for each month is written. The zero value is Chinese.
type Template struct{ English bool }

// WriteTemplate writes the spreadsheet of "emission template" in the format that name has. With example, it holds an
// invented plant in place of the facilities.
func WriteTemplate(w io.Writer, name string, e *edition.Edition, sector tx.Sector, facilities []string, example bool) error {
	return Template{}.Write(w, name, e, sector, facilities, example)
}

// Write is WriteTemplate in the template's language.
func (t Template) Write(w io.Writer, name string, e *edition.Edition, sector tx.Sector, facilities []string, example bool) error {
	b := &blank{example: example, language: language(t)}
	err := b.start(e, sector, facilities, nil)
	if err == nil {
		_, err = b.write(w, name)
	}
	return err
}

// WriteNextYear writes the spreadsheet of "emission next-year" for an edition's data year, from a firm's year before.
// The first sheet of an .xlsx file says what is missing.
func WriteNextYear(ctx context.Context, c *api.Client, w io.Writer, name string, e *edition.Edition, firm string) error {
	return Template{}.WriteNextYear(ctx, c, w, name, e, firm)
}

// WriteNextYear is the function of that name in the template's language.
func (t Template) WriteNextYear(ctx context.Context, c *api.Client, w io.Writer, name string, e *edition.Edition, firm string) error {
	d, err := ledger{emissions.NewEmissionsClient(c.Conn()), ctx, c}.dossier(firm, e.Content.Year-1)
	if err != nil {
		return err
	}
	b := &blank{sheet: d.nextYear(name, e), layout: layoutMonths, language: language(t)}
	if len(b.facilities) == 0 {
		return errNoFacility
	}
	_, err = b.write(w, name)
	return err
}

// firmYear returns an empty year for a firm that is not enrolled.
func (l ledger) firmYear(firm string, year tx.Year) (*tx.EmissionYear, error) {
	out, err := l.GetEmissionYear(l.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: firm})
	if api.IsNotFound(err) {
		err = nil
	}
	y := new(out.GetFirm())
	return y, errors.Join(err, emissionyear.CheckSectors(y))
}

// Notes says what was not read, which units were applied and, after Trial, what that assumed.
func (w *Workbook) Notes() (chinese, english []string) {
	return inBothLanguages(slices.Concat(w.sheet.remarks, w.sheet.assumed))
}

func inBothLanguages(notes []bilingual.Text) (chinese, english []string) {
	for _, note := range notes {
		chinese, english = append(chinese, note.Chinese()), append(english, note.String())
	}
	return chinese, english
}

// CheckReport returns an error that names the cell if a yearly value is outside its range.
func (w *Workbook) CheckReport() error { return w.sheet.checkStated() }

// CheckFacilities returns an error that names the cell if the ledger would refuse a facility's values.
func (w *Workbook) CheckFacilities() error { return w.sheet.checkFacilities() }

// Edition returns the forms and rules of the workbook's data year.
func (w *Workbook) Edition() *edition.Edition { return w.sheet.edition }

// Facilities returns the declarations of the facilities.
func (w *Workbook) Facilities() (all []*tx.SetFacility) {
	for _, f := range w.sheet.facilities {
		f.Origin = w.sheet.origin
		all = append(all, &f.SetFacility)
	}
	return all
}

// Plan returns the quality-control plan, without its document.
func (w *Workbook) Plan() *tx.FilePlan {
	return &tx.FilePlan{Year: w.sheet.year, Items: w.sheet.plan, Origin: w.sheet.origin}
}

// Report returns the annual report, without its document and declaration.
func (w *Workbook) Report() *tx.FileReport {
	return &tx.FileReport{Year: w.sheet.year, Facilities: w.sheet.stated(), Origin: w.sheet.origin}
}

// Trial computes the year as "emission trial --edition ledger" does, and returns the same record.
func (w *Workbook) Trial() (output.Record, error) {
	t := &trial{sheet: w.sheet, points: map[tx.Sector]string{}}
	if err := t.readPoints(w.ledger); err != nil {
		return output.Record{}, err
	}
	r, err := t.run()
	w.sheet.assumed = t.notes
	return r, err
}

// CheckedMonth is one month of one facility, with what the edition's rules say about it.
type CheckedMonth struct {
	Filing    *tx.FileEvidence
	Emissions tx.Tonnes
	// Cells are in the order of the filing's readings.
	Cells []CheckedCell
	// Results are those that concern no single cell.
	Results []RuleResult
	// Refused means that a result has the severity "stop".
	Refused bool
	// Refusal is then the error that names the cell.
	Refusal error
	// Missing has the paths of all the values that a refused filing lacks.
	Missing []string
}

// CheckedCell is a value of the spreadsheet.
type CheckedCell struct {
	Row     int
	Path    string
	Field   *tx.EditionField
	Value   string
	Results []RuleResult
}

// RuleResult is a broken rule, or another reason for which the ledger would refuse a filing.
type RuleResult struct {
	Severity         tx.Severity
	English, Chinese string
	// Detail is the rule's formula with the firm's numbers.
	Detail string
}

// CheckMonths runs the rules on months as if a firm filed them, in order, on a day. It takes the facilities, the plan
// and earlier months from the ledger where that has them, and else from the workbook.
func (w *Workbook) CheckMonths(firm string, months []uint32, today tx.Day) (all []CheckedMonth, err error) {
	var filings []*tx.FileEvidence
	for _, month := range months {
		more, err := w.sheet.evidence(month, w.facility)
		if filings = append(filings, more...); err != nil {
			return nil, err
		}
	}
	return w.CheckFilings(firm, filings, today)
}

// CheckFilings is CheckMonths for some of the workbook's Filings, whose files and facts the caller may have changed.
func (w *Workbook) CheckFilings(firm string, filings []*tx.FileEvidence, today tx.Day) (all []CheckedMonth, err error) {
	s := w.sheet
	var filed []tx.Evidence
	for _, year := range []tx.Year{s.year - 1, s.year} {
		more, _, err := w.ledger.evidence(emissions.ListEvidenceRequest{Year: year, Party: firm, Facility: w.facility})
		if filed = append(filed, more...); err != nil && !api.IsNotFound(err) {
			return nil, err
		}
	}
	onLedger, err := w.ledger.firmYear(firm, s.year)
	if err != nil {
		return nil, err
	}
	for _, filing := range filings {
		checked, evidence := s.checkMonth(filing, onLedger, filed, today)
		all, filed = append(all, checked), append(filed, evidence)
	}
	return all, nil
}

// Filings returns the months that were read, without checking them.
func (w *Workbook) Filings() (all []*tx.FileEvidence) {
	for i := range uint32(12) {
		filings, _ := w.sheet.evidence(i+1, w.facility) // an empty month has none
		all = append(all, filings...)
	}
	return all
}

// FilledMonths returns the months for which the workbook has a value, of those that were read.
func (w *Workbook) FilledMonths() (months []uint32) {
	for i := range uint32(12) {
		if _, err := w.sheet.evidence(i+1, w.facility); err == nil {
			months = append(months, i+1)
		}
	}
	return months
}

func (s *sheet) checkMonth(filing *tx.FileEvidence, onLedger *tx.EmissionYear, filed []tx.Evidence, today tx.Day) (CheckedMonth, tx.Evidence) {
	declared := s.facility(filing.Facility)
	m := CheckedMonth{Filing: filing}
	for _, r := range filing.Readings {
		_, field := findField(s.edition, formOf(s.edition, declared.Sector, ""), r.Field)
		row := s.cells[place{filing.Facility, fmt.Sprint(filing.Month), r.Field}].Number
		m.Cells = append(m.Cells, CheckedCell{Row: row, Path: r.Field, Field: field, Value: r.Value})
	}
	plan := s.plan
	if onLedger.Plan != nil {
		plan = onLedger.Plan.Items
	}
	var no *edition.Refusal
	facility := &tx.Facility{Id: filing.Facility, Sector: declared.Sector, Values: declared.Values}
	if i := slices.IndexFunc(onLedger.Facilities, func(f tx.Facility) bool { return f.Id == filing.Facility }); i >= 0 {
		facility = &onLedger.Facilities[i]
	} else {
		facility.Computed, no = s.edition.Facility(declared.Sector, declared.Values)
	}
	var evidence tx.Evidence
	if no == nil {
		_, evidence, no = emissionyear.Month(s.edition, facility, plan, filed, filing, today)
	}
	if m.Emissions = emissionOf(&evidence); no != nil {
		m.addRefusal(s, no)
	}
	for _, flag := range evidence.Flags {
		m.addRule(s.edition.Rule(flag.Rule), flag.Path, flag.Detail)
	}
	return m, evidence
}

func (m *CheckedMonth) addRefusal(s *sheet, no *edition.Refusal) {
	m.Refused, m.Refusal = true, s.refused(no, m.Filing.Facility, fmt.Sprint(m.Filing.Month))
	for _, missing := range s.edition.Missing(no) {
		m.Missing = append(m.Missing, strings.Fields(missing.Subject)[0])
	}
	rule, where := s.subjectOf(no, m.Filing.Facility)
	if rule != nil {
		m.addRule(rule, where, no.Detail)
		return
	}
	result := RuleResult{Severity: tx.SeverityStop, English: no.Reason.Text(),
		Chinese: no.Reason.TextChinese(), Detail: no.Subject}
	m.attach(result, func(path string) bool { return path == where })
}

// addRule puts a broken rule beside the value that it is about, or beside those that its formula names.
func (m *CheckedMonth) addRule(rule *tx.EditionRule, at, detail string) {
	paths := RulePaths(rule, at)
	m.attach(RuleResult{rule.GetSeverity(), rule.GetEnglish(), rule.GetChinese(), detail}, func(path string) bool { return paths[path] })
}

func (m *CheckedMonth) attach(result RuleResult, concerns func(path string) bool) {
	found := false
	for i := range m.Cells {
		if c := &m.Cells[i]; concerns(c.Path) {
			c.Results, found = append(c.Results, result), true
		}
	}
	if !found {
		m.Results = append(m.Results, result)
	}
}
