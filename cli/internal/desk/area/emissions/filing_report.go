package emissions

import (
	"carbonledger/cli/emission"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
)

// annualValues returns the cells of all facilities' annual values, and what the last report has in them.
func (y *companyYear) annualValues() (rows []gridPlace, filed map[gridPlace]string) {
	filed = map[gridPlace]string{}
	for i := range y.Facilities {
		g := y.grid(&y.Facilities[i])
		for _, at := range g.statedRows("") {
			rows, filed[at] = append(rows, at), g.values[at]
		}
	}
	return rows, filed
}

// annualGrid asks for the values that a report states.
func annualGrid(v *core.Visit, y *companyYear) *page.Grid {
	rows, filed := y.annualValues()
	title := v.T("年度数据（不适用的可留空）", "Annual values, where they apply")
	return newGrid(v, y, title, rows, []uint32{0}, func(at gridPlace) page.GridCell {
		return page.GridCell{Input: gridInput(v, y, at, filed[at])}
	})
}

// reportWorkbook reads the annual values from the uploaded spreadsheet, or else from the grid. It returns nil after a mistake.
func reportWorkbook(v *core.Visit) *emission.Workbook {
	year, _ := chosenDataYear(v)
	y, s, typed := enrolledYear(v, filer(v), year), newTypedSheet("facility period field value"), false
	if y != nil {
		rows, filed := y.annualValues()
		for _, at := range rows {
			value := parse.Trim(v.In.Values.Get(at.name()))
			s.add(at, at.facility, "year", at.field, value)
			typed = typed || value != "" && value != filed[at]
		}
	}
	if y == nil || len(v.In.Files[domain.SheetField]) > 0 {
		if typed {
			v.In.Fail(domain.SheetField, "请填写年度数据或上传表格，二者只选其一。", "Type the annual values or upload them, not both.")
		}
		if w := workbook(v, nil, nil); w != nil && !domain.SheetFailed(v, w.CheckReport()) {
			return w
		}
		return nil
	}
	s.add(gridPlace{}, "", "year", "data_year", v.Show(year)) // a table needs a row
	w, err := emission.ReadWorkbook(v.Ctx, v.Client, typedSource(v, y, s))
	if err == nil {
		err = w.CheckReport()
	}
	problems := map[gridPlace]string{}
	if !typedProblems(v, s, err, problems) {
		return w
	}
	for at, problem := range problems {
		v.In.Fail(at.name(), "%v", "%v", problem)
	}
	return nil
}
