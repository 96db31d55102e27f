package emissions

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// A verifier's corrections are entered in the grid or uploaded. A form without the grid may also post them as lines.
// All go through the reader of "emission verify --corrections".

const correctionsField = "Corrections"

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

// explainCorrections reports why a verification cannot be computed, with the values that a rule compares.
func explainCorrections(v *core.Visit, o *tx.SubmitVerification) {
	if y := readCompanyYear(v, o.Entity, o.Year); y != nil {
		if _, _, no := emissionyear.Verify(y.edition, y.number, y.annuals(), o.Corrections); no != nil {
			v.In.Fail("", "%v", "%v", refusalText(v, y, no))
		}
	}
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
		file := v.In.File(domain.SheetField)
		source.Name, source.Content, source.Sheet = file.Name, file.Content, choice.Sheet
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
	if !slices.ContainsFunc(rows[0], func(cell string) bool { return parse.Key(cell) == "reason" || parse.Key(cell) == "理由" }) {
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
					"第%v行：逗号用于分列，数字中请勿使用千位分隔符；以数字开头且含逗号的理由请用英文双引号括起。",
					"Line %v: commas separate the columns, so write numbers without them. Quote a reason that starts with a number and has commas.", i+1)
			}
			if parse.Fold(row[period]) == "0" { // as the ledger writes it
				row[period] = "year"
				if path, ok := strings.CutPrefix(parse.Fold(row[field]), facilityPrefix); ok {
					row[period], row[field] = "facility", path
				}
			}
		}
		rows, added = slices.Insert(rows, 0, strings.Fields(v.T("设施 期间 参数 数值 理由", "facility period field value reason"))), 1
	}
	var b bytes.Buffer
	v.Fail(table.WriteCSV(&b, rows))
	return b.Bytes(), added
}
