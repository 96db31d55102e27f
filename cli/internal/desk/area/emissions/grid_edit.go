package emissions

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// The hidden fields of a grid's form.
const (
	gridEditsField = "grid-edits"
	// gridShownField has the values with which the page was sent. Only a cell that differs from it is an edit, so an old
	// page does not undo what a colleague has filed since.
	gridShownField = "grid-shown"
	// gridFilesField holds the uploads that the edits name.
	gridFilesField = "grid-files"
)

// gridEdits are the unsigned changes to all of a company's grids. They travel with the form.
type gridEdits struct {
	Values map[gridPlace]string
	Files  map[gridPlace][]tx.FileDigest
	// Items are the added fuels, materials and processes, by facility.
	Items map[string][]string
	// The rest is what the page shows. Month is 0 for all.
	Facility string
	Month    uint32
	Page     int
	Optional bool
}

// gridEditor is the state of an editable grid during one request.
type gridEditor struct {
	gridEdits
	v     *core.Visit
	y     *companyYear
	grids map[string]*facilityGrid
	// shown are the values of this page's inputs, and problems what is wrong with any cell.
	shown, problems map[gridPlace]string
}

// newGridEditor moves the submitted cells from the input into an editor. The year must have a facility.
func newGridEditor(v *core.Visit, y *companyYear) *gridEditor {
	e := &gridEditor{v: v, y: y, grids: map[string]*facilityGrid{}, shown: map[gridPlace]string{},
		problems: map[gridPlace]string{}}
	var before map[gridPlace]string
	for name, to := range map[string]any{gridEditsField: &e.gridEdits, gridShownField: &before} {
		if json.Unmarshal([]byte(cmp.Or(v.In.Values.Get(name), "{}")), to) != nil {
			v.In.Fail("", "无法读取此前的修改，请重新打开此页。", "The earlier changes cannot be read. Open this page again.")
		}
	}
	if e.Values == nil || e.Files == nil || e.Items == nil {
		e.gridEdits = gridEdits{Values: map[gridPlace]string{}, Files: map[gridPlace][]tx.FileDigest{},
			Items: map[string][]string{}}
	}
	for name := range v.In.Values {
		if at, ok := parseGridPlace(name); ok {
			if value := parse.Trim(v.In.Values.Get(name)); value != before[at] && at.fact != gridFile {
				e.Values[at] = value
			}
			v.In.Values.Del(name)
		}
	}
	for at := range e.Values {
		if y.facility(at.facility) == nil {
			v.In.Fail("", "该单位没有设施%v，其数据已略去。", "The company has no facility %v, so its values are left out.",
				parse.Quote(at.facility))
			delete(e.Values, at)
		}
	}
	v.In.Values.Del(gridShownField)
	e.takeFiles()
	e.navigate()
	return e
}

// takeFiles moves the cells' uploads to the one field that every view of the grid keeps.
func (e *gridEditor) takeFiles() {
	in := e.v.In
	for name, uploads := range in.Files {
		if at, ok := parseGridPlace(name); ok {
			if digests := in.Digests(name); in.Errors[name] == "" {
				e.Files[at.about("")], in.Files[gridFilesField] = digests, append(in.Files[gridFilesField], uploads...)
			}
			delete(in.Files, name)
		}
	}
	kept := in.FileNames()
	for at, files := range e.Files {
		if e.y.facility(at.facility) == nil ||
			slices.ContainsFunc(files, func(f tx.FileDigest) bool { return kept[fmt.Sprintf("%x", f.Sha256)] == "" }) {
			delete(e.Files, at)
		}
	}
}

// navigate follows the button that changes the view.
func (e *gridEditor) navigate() {
	values := e.v.In.Values
	verb, argument, _ := strings.Cut(values.Get("do"), ":")
	number, _ := strconv.Atoi(argument)
	switch verb {
	case "facility":
		e.Facility, e.Page = argument, 0
	case "month":
		e.Month = uint32(number)
	case "page":
		e.Page = number
	case "optional":
		e.Optional = !e.Optional
	}
	e.Facility = cmp.Or(e.y.facility(cmp.Or(e.Facility, values.Get("facility"))), &e.y.Facilities[0]).Id
	e.Month = min(e.Month, 12)
	if verb == "item" && values.Get("item") != "" {
		e.Items[e.Facility] = core.AppendNew(e.Items[e.Facility], values.Get("item"))
	}
	values.Del("item")
}

// pressed reports whether the form was sent with one of these buttons. The value of "Continue" is empty.
func (e *gridEditor) pressed(buttons ...string) bool {
	return e.v.Request.Method == http.MethodPost && slices.Contains(buttons, e.v.In.Values.Get("do"))
}

// loading reports whether the form has a spreadsheet to load into the grid.
func (e *gridEditor) loading() bool {
	return e.pressed("load") || e.pressed("", "calculate") && len(e.v.In.Files[domain.SheetField]) > 0
}

// save stores the edits in the input, so that a draft can link back to them. It drops the uploads that no edit uses.
func (e *gridEditor) save() {
	in, named := e.v.In, map[string]bool{}
	in.Values.Set(gridEditsField, e.encode(e.gridEdits))
	for _, files := range e.Files {
		for _, f := range files {
			named[string(f.Sha256)] = true
		}
	}
	in.Files[gridFilesField] = slices.DeleteFunc(in.Files[gridFilesField],
		func(u form.Upload) bool { return !named[string(u.Sha256)] })
}

func (e *gridEditor) encode(value any) string {
	encoded, err := json.Marshal(value)
	e.v.Fail(err)
	return string(encoded)
}

func (e *gridEditor) grid(facility string) *facilityGrid {
	if e.grids[facility] == nil {
		e.grids[facility] = loadGrid(e.v, e.y, e.y.facility(facility))
	}
	return e.grids[facility]
}

// value returns a cell's edited value, or else its filed one.
func (e *gridEditor) value(at gridPlace) string {
	if value, edited := e.Values[at]; edited {
		return value
	}
	return e.grid(at.facility).values[at]
}

func (e *gridEditor) months() []uint32 {
	if e.Month != 0 {
		return []uint32{e.Month}
	}
	return everyMonth
}

// gridInput returns the input for a cell.
func gridInput(v *core.Visit, y *companyYear, at gridPlace, value string) *page.Field {
	f, in := &page.Field{Name: at.name(), Label: gridLabel(v, y, at), Value: value}, y.inputAt(at)
	words := in.Field.GetWords()
	if in.Field.GetType() == tx.TruthField {
		words = []string{"yes", "no"}
	}
	if len(words) > 0 {
		f.Control = page.Select
		for _, word := range core.AppendNew(append([]string{""}, words...), value) {
			f.Options = append(f.Options, page.Option{Value: word, Label: filedValue(v, in, word)})
		}
	}
	return f
}

func (e *gridEditor) input(at gridPlace, value string) *page.Field {
	if value != "" {
		e.shown[at] = value
	}
	return gridInput(e.v, e.y, at, value)
}

// cell returns an input that shows whether it was changed, and from what.
func (e *gridEditor) cell(at gridPlace) page.GridCell {
	g := e.grid(at.facility)
	c := page.GridCell{Input: e.input(at, e.value(at))}
	if c.Input.Value != g.values[at] {
		c.Tone = page.Waiting
		if at.month == 0 || g.months[at.month-1] != nil {
			c.Was = gridText(e.v, e.y, at, g.values[at])
		}
	}
	return c
}

// monthlyGrid returns the chosen view's grid, and the switches above it.
func (e *gridEditor) monthlyGrid(which gridRows, cell func(gridPlace) page.GridCell) ([]page.Block, *page.Grid) {
	v, g := e.v, e.grid(e.Facility)
	if e.Optional {
		which = optionalRows
	} else if len(e.Items[g.Id]) > 0 {
		which = usualRows
	}
	rows := g.monthlyRows(which, e.Items[g.Id], append(sortedPlaces(e.Values), sortedPlaces(e.problems)...)...)
	rows, pages := gridPage(v, rows, e.Page, func(i int) page.Switch { return page.Switch{Do: fmt.Sprint("page:", i)} })
	months := &page.Switches{Label: v.T("月份", "Month"),
		Items: []page.Switch{{Text: v.T("全年", "Whole year"), Current: e.Month == 0, Do: "month:0"}}}
	for _, m := range everyMonth {
		months.Items = append(months.Items,
			page.Switch{Text: gridMonth(v, m), Current: m == e.Month, Do: fmt.Sprint("month:", m)})
	}
	facilities := facilitySwitches(v, e.y, g.Id, func(id string) page.Switch { return page.Switch{Do: "facility:" + id} })
	return slices.Concat(facilities, []page.Block{months}, pages),
		newGrid(v, e.y, gridTitle(v, g.Facility), rows, e.months(), cell)
}

// moreRows offers further fuels, and the parameters that few companies have.
func (e *gridEditor) moreRows() page.Block {
	v := e.v
	items := page.Field{Name: "item", Label: v.T("燃料、物料或工序", "Fuel, material or process"), Control: page.Select,
		Options: v.Choose()}
	_, top, _ := e.y.edition.Forms(e.y.facility(e.Facility).Sector)
	for _, item := range emissionname.Items(e.y.edition, top) {
		items.Options = append(items.Options, page.Option{Value: item, Label: gridItem(v, item)})
	}
	optional := page.Button{Label: v.T("显示全部选填参数", "Show all optional parameters"), Value: "optional"}
	if e.Optional {
		optional.Label = v.T("隐藏未填写的选填参数", "Hide the empty optional parameters")
	}
	fold := &page.Fold{Label: v.T("增加燃料或参数", "More fuels and parameters")}
	if len(items.Options) > 1 {
		fold.Blocks = append(fold.Blocks,
			&page.FieldGroup{List: []page.Field{items}, Button: page.Button{Label: v.T("增加", "Add its rows"), Value: "item"}})
	}
	fold.Blocks = append(fold.Blocks, &page.FieldGroup{Button: optional})
	return fold
}

// finish adds the editor's state, buttons and problems to a complete form. A change of view reports no problems.
func (e *gridEditor) finish(p *page.Page, f *page.Form) {
	v := e.v
	e.save()
	f.Fields = append(f.Fields, page.Field{Name: gridEditsField, Control: page.Hidden, Value: v.In.Values.Get(gridEditsField)},
		page.Field{Name: gridShownField, Control: page.Hidden, Value: e.encode(e.shown)})
	f.Below = append(f.Below, &page.KeptFiles{Name: gridFilesField, Label: v.T("佐证文件", "Evidence")})
	f.Buttons = append(v.ContinueButton(), page.Button{Label: v.T("计算排放量", "Calculate"), Value: "calculate", Secondary: true})
	f.Back = page.Link{Text: v.T("稍后再填", "Finish later"),
		Href: yearLink(v, e.y.company, e.y.year, "facility", e.Facility)}
	if e.pressed("", "calculate", "load") {
		onPage := map[string]bool{}
		for _, field := range f.AllFields() {
			onPage[field.Name] = true
		}
		for at, problem := range e.problems {
			if !onPage[at.name()] {
				problem = v.T("%v：%v", "%v: %v", gridLabel(v, e.y, at), problem)
			}
			v.In.Fail(at.name(), "%v", "%v", problem)
		}
	}
	p.Scripts = append(p.Scripts, "grid.js")
}

// foldedUpload hides the inputs for a spreadsheet, unless that has a problem.
func foldedUpload(v *core.Visit, label string, fields []page.Field, more ...page.Block) page.Block {
	inputs := &page.FieldGroup{List: append(fields, form.TableOptions(v.Language)...),
		Button: page.Button{Label: v.T("载入", "Load into the grid"), Value: "load"}}
	inUse := func(f page.Field) bool { return v.In.Errors[f.Name] != "" || len(v.In.Files[f.Name]) > 0 }
	if slices.ContainsFunc(inputs.List, inUse) {
		return inputs
	}
	return &page.Fold{Label: label, Blocks: append([]page.Block{inputs}, more...)}
}
