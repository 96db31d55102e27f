package emissions

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// A verifier overwrites values in the company's grid and gives a reason for each, or sends a table of corrections.
// Both go through the reader of "emission verify --corrections".

const correctionsField, newReasonField = "Corrections", "reason"

// showVerification also handles a submitted grid, because reading and showing it need the same checks.
func showVerification(f *core.Form) {
	v, p := f.Visit, f.Page
	company, year := enteredCompanyYear(v)
	y := enrolledYear(v, company, year)
	if api.IsDenied(v.Err) { // not commissioned
		v.Err = nil
	}
	if y == nil || y.Report == nil {
		p.Add(reportsToVerify(v))
		f.Inputs = nil
		return
	}
	p.Caption = yearName(v, y.company, y.year)
	f.Omit(correctionsField)
	f.Generate()
	// The address carries the company and the year. Unlike omitted fields, they are still read.
	f.Inputs.Action = v.Action("SubmitVerification", "Entity", y.company, "Year", y.year)
	f.Inputs.Fields = slices.DeleteFunc(f.Inputs.Fields, func(x page.Field) bool {
		return x.Name == "Entity" || x.Name == "Year"
	})
	if y.Progress.MonthsDue == 0 {
		p.Lead = v.T("该年度没有应存证的月份，排放量为0吨。", "No month is due in this year, so its result is 0 t.")
		return
	}
	e := newGridEditor(v, y)
	if !v.In.Values.Has(gridEditsField) && v.Request.Method != http.MethodPost {
		e.enterCorrections(y.newest().GetCorrections())
	}
	loading := e.loading()
	if loading && !v.In.Failed() {
		e.loadCorrections()
	}
	corrections := e.readCorrections()
	verified := e.verifyShown(corrections)
	if e.pressed("") && !loading && !v.In.Failed() {
		e.proposeVerification(f, corrections)
		if v.Answered {
			return
		}
	}
	p.Lead = v.T("直接改写有误的数值，并填写理由；清空即删除该值。如有上次核查的更正，已预先填入。",
		"Overwrite a wrong value, and give the reason. An emptied cell removes the value. "+
			"The last verification's corrections are filled in.")
	if v.Config.Documents != nil {
		p.Add(domain.ArchiveButton(v, fileref.FirmYear(y.company, y.year)))
	}
	f.Inputs.Above = e.verifyBlocks(verified)
	f.Inputs.Fields = append(e.reasonInputs(), f.Inputs.Fields...)
	e.finish(p, f.Inputs)
}

// loadCorrections enters the uploaded table of corrections into the grid.
func (e *gridEditor) loadCorrections() {
	v := e.v
	corrections, notes := readCorrectionTable(v, e.y.year, false)
	for _, c := range corrections {
		if e.y.facility(c.Facility) == nil {
			v.In.Fail(domain.SheetField, "该单位没有设施%v，请核对设施编号。",
				"The company has no facility %v. Check its ID.", parse.Quote(c.Facility))
		}
	}
	if !v.In.Failed() {
		e.enterCorrections(corrections)
		v.Report = append(v.Report, notes(v)...)
		delete(v.In.Files, domain.SheetField)
	}
}

func reportsToVerify(v *core.Visit) *page.Table {
	t := v.Table(text("请选择单位", "Choose a company"),
		text("单位与年度|下一步|报告排放量（吨）", "Company and year|Next step|Reported (t)"))
	t.Empty = v.T("委托本机构核查的单位尚未提交年度排放报告。",
		"No company that you are commissioned for has filed its annual report.")
	for _, year := range domain.DataYears(v) {
		for _, p := range domain.EmissionProgress(v, year) {
			if company := p.Enrolment.Entity; p.Reported > 0 || p.Next == "verification" {
				t.Row(page.Link{Text: yearName(v, company, year), Href: v.Action("SubmitVerification", "Entity", company, "Year", year)},
					domain.StepOf(p.Next).Name.In(v.Language), p.Reported)
			}
		}
	}
	return t
}

func (e *gridEditor) enterCorrections(all []tx.ValueCorrection) {
	for _, c := range all {
		if at := correctedPlace(c); e.y.facility(c.Facility) != nil {
			e.Values[at], e.Values[at.about(gridReason)] = c.Value, c.Reason
		}
	}
}

// corrected returns the cells that the verifier has overwritten.
func (e *gridEditor) corrected() []gridPlace {
	return slices.DeleteFunc(sortedPlaces(e.Values), func(at gridPlace) bool { return at.fact != "" })
}

// readCorrections reads the overwritten cells. It discards edits that restore the filed value.
func (e *gridEditor) readCorrections() []tx.ValueCorrection {
	v, s := e.v, &typedSheet{header: "facility period field value reason"}
	reason := parse.Trim(v.In.Values.Get(newReasonField))
	for _, at := range e.corrected() {
		why := at.about(gridReason)
		if e.Values[why] == "" {
			e.Values[why] = reason
			v.In.Values.Del(newReasonField)
		}
		s.addCorrection(at, e.Values[at], cmp.Or(e.Values[why], "missing")) // the tonnes need no reason yet
	}
	if len(s.places) == 0 {
		return nil
	}
	all, _, _, err := emission.ReadCorrections(e.y.edition, typedSource(v, e.y, s))
	placeProblems(v, s, err, e.problems)
	return slices.DeleteFunc(all, func(c tx.ValueCorrection) bool {
		at := correctedPlace(c)
		// Other facilities are read only for signing.
		if c.Facility != e.Facility && !e.pressed("") || c.Value != e.grid(c.Facility).values[at] {
			return false
		}
		maps.DeleteFunc(e.Values, func(other gridPlace, _ string) bool { return other.about("") == at })
		return true
	})
}

// verifyShown computes the facility that the page shows. It returns nil after a problem.
func (e *gridEditor) verifyShown(corrections []tx.ValueCorrection) *emissionyear.Verified {
	if len(e.problems) > 0 {
		return nil
	}
	g := e.grid(e.Facility)
	verified, no := g.verify(e.y.edition, e.y.number, corrections)
	if no != nil {
		e.v.In.Fail("", "%v", "%v", refusalText(e.v, e.y, no))
	}
	return verified
}

func (e *gridEditor) proposeVerification(f *core.Form, corrections []tx.ValueCorrection) {
	o := f.Message().(*tx.SubmitVerification)
	for _, c := range corrections {
		if why := correctedPlace(c).about(gridReason); e.Values[why] == "" {
			e.problems[why] = f.T("请填写更正理由。", "Give the reason for this correction.")
		}
	}
	if len(e.problems) == 0 {
		o.Corrections = corrections
		e.save()
		signing.ProposeForm(f, o)
	}
}

func (e *gridEditor) verifyBlocks(verified *emissionyear.Verified) (blocks []page.Block) {
	v, y, g := e.v, e.y, e.grid(e.Facility)
	marks := findingMarks(v, g, listFindings(v, y.year, y.company, false))
	switches, grid := e.monthlyGrid(filledRows, func(at gridPlace) page.GridCell {
		if at.fact != "" || g.months[at.month-1] == nil && e.Values[at] == "" {
			return page.GridCell{Text: gridText(v, y, at, g.values[at])}
		}
		c := e.cell(at)
		c.Tone, c.Links = cmp.Or(c.Tone, marks[at].Tone), marks[at].Links
		if e.Month != 0 {
			c.Links = append(c.Links, yearFiles(v, y, g.files[at]...).Links...)
		}
		return c
	})
	var tonnes monthTonnes
	if verified != nil {
		reported := facilityTonnes(y.Report.Results, g.Id)
		tonnes = tonnesOfMonths(verified.Corrected.Months)
		blocks = append([]page.Block{page.Figures{
			{Label: v.T("%v报告排放量", "Reported for %v", g.Id), Value: v.Show(reported)},
			{Label: v.T("核查排放量", "Verified"), Value: v.Show(verified.Result.Tonnes)},
			{Label: v.T("较报告增减", "Change"), Value: signing.WithSign(v, verified.Result.Tonnes-reported)},
		}}, brokenRules(v, y, []emissionyear.Verified{*verified})...)
	}
	grid.Groups = append(grid.Groups, reviewFooter(v, g, e.months(), tonnes, marks))
	var stated page.Block = newGrid(v, y, v.T("不分月的数据", "Values without a month"),
		append(g.statedRows(""), g.statedRows(facilityPrefix)...), []uint32{0}, e.cell)
	if !slices.ContainsFunc(e.corrected(), func(at gridPlace) bool { return at.wholeMonth() == g.at(0, "") }) {
		stated = &page.Fold{Label: v.T("更正年度数据或设施信息", "Correct annual values or the facility's data"),
			Blocks: []page.Block{stated}}
	}
	upload := foldedUpload(v, v.T("从更正表载入", "Load a table of corrections"),
		[]page.Field{domain.SheetInput(v, v.T("包含“设施”“期间”“参数”“数值”“理由”五列。",
			"With the columns facility, period, field, value and reason."))})
	return slices.Concat(blocks, switches, []page.Block{grid, stated, e.moreRows(), upload})
}

// reasonInputs lists the corrections of all facilities, each with its reason.
func (e *gridEditor) reasonInputs() (fields []page.Field) {
	v := e.v
	for _, at := range e.corrected() {
		f := e.input(at.about(gridReason), e.Values[at.about(gridReason)])
		f.Hint = v.T("更正为：%v", "Corrected to: %v", cmp.Or(e.Values[at], v.T("删除", "remove")))
		if in := e.y.inputAt(at); plainComparison(e.Values[at]) != "" || len(in.Field.GetWords()) > 0 { // typed without a unit
			f.Hint = v.T("更正为：%v", "Corrected to: %v", correctedValue(v, in, e.Values[at]))
		}
		fields = append(fields, *f)
	}
	return append(fields, page.Field{Name: newReasonField, Label: v.T("统一更正理由", "Reason for new corrections"),
		Hint: v.T("用于尚无理由的各项更正。点击“计算排放量”后可逐项修改。",
			`For each correction that has none yet. After "Calculate" you can edit them singly.`)})
}

// readVerification reads a form without the grid, which may post its corrections as lines or as a file.
func readVerification(f *core.Form) []any {
	v := f.Visit
	if v.In.Values.Has(gridEditsField) {
		return nil // showVerification reads the grid
	}
	f.Omit(correctionsField)
	o := f.Message().(*tx.SubmitVerification)
	typed, uploaded := parse.Trim(v.In.Values.Get(correctionsField)) != "", len(v.In.Files[domain.SheetField]) > 0
	if typed && uploaded {
		v.In.Fail(correctionsField, "请填写更正或上传更正表，二者只选其一。", "Type the corrections or upload them, not both.")
	}
	if (typed || uploaded) && !v.In.Failed() {
		o.Corrections, f.Details = readCorrectionTable(v, o.Year, typed)
	}
	return []any{o}
}

// readCorrectionTable returns the typed or uploaded corrections, and notes on how they were read.
func readCorrectionTable(v *core.Visit, year tx.Year, typed bool) ([]tx.ValueCorrection, details) {
	e, choice := domain.Edition(v, year), v.In.TableChoice()
	if api.IsNotFound(v.Err) {
		v.Err = nil
		v.In.Fail("Year", "该年度没有核算规则，请核对年度。", "No rules are published for this year. Check it.")
	}
	source, added := emission.WorkbookSource{Name: v.T("更正", "Corrections"), Ignore: choice.Ignore}, 0
	if typed {
		source.Content, added = typedCorrections(v)
	} else {
		source = uploadedSource(v)
	}
	if v.Err != nil || v.In.Failed() {
		return nil, sheetNotes(nil, nil)
	}
	corrections, chinese, english, err := emission.ReadCorrections(e, source)
	if err != nil && typed {
		if problems, ok := errors.AsType[*table.Problems](err); ok {
			for i := range problems.List {
				problems.List[i].Row -= added
			}
		}
		v.In.Fail(correctionsField, "%v", "%v", strings.Join(v.In.TableProblems(err), v.T("；", "; ")))
	} else {
		domain.SheetFailed(v, err)
	}
	return corrections, sheetNotes(chinese, english)
}

// thousandsAsReason matches the cell after a value such as 110,000 in a line with commas.
var thousandsAsReason = regexp.MustCompile(`^\d{3}(?:\.\d+)? ?(?:t|吨)?$`)

// endOfNumber matches a cell that may continue the value before it, so that it cannot begin a reason with commas.
var endOfNumber = regexp.MustCompile(`^\d+(?:$|[^\d年月号#])`)

// typedCorrections returns the typed lines as a table, and how many rows it added above them.
func typedCorrections(v *core.Visit) (content []byte, added int) {
	const period, field, reason = 1, 2, 4
	rows, lines := v.In.Rows(correctionsField), strings.Split(v.In.Values.Get(correctionsField), "\n")
	isReason := func(cell string) bool { return parse.Key(cell) == "reason" || parse.Key(cell) == "理由" }
	if slices.ContainsFunc(rows[0], isReason) { // the lines have their own header
		return encodeCSV(v, rows), 0
	}
	for i, row := range rows {
		if len(row) <= reason {
			continue
		}
		first, split := parse.Fold(row[reason]), len(row) > reason+1 && !strings.Contains(lines[i], "\t")
		if split {
			comma := ", "
			if strings.Contains(lines[i], "，") {
				comma = "，"
			}
			rows[i] = append(row[:reason], strings.TrimRight(strings.Join(row[reason:], comma), comma))
		}
		if thousandsAsReason.MatchString(first) || split && endOfNumber.MatchString(first) {
			v.In.Fail(correctionsField,
				"第%v行：逗号用于分列，数字中请勿使用千位分隔符；"+
					"以数字开头且含逗号的理由请用英文双引号括起。",
				"Line %v: commas separate the columns, so write numbers without them. "+
					"Quote a reason that starts with a number and has commas.", i+1)
		}
		if parse.Fold(row[period]) == "0" { // as the ledger writes it
			row[period] = "year"
			if path, ok := strings.CutPrefix(parse.Fold(row[field]), facilityPrefix); ok {
				row[period], row[field] = "facility", path
			}
		}
	}
	header := strings.Fields(v.T("设施 期间 参数 数值 理由", "facility period field value reason"))
	return encodeCSV(v, slices.Insert(rows, 0, header)), 1
}
