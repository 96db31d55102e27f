package ccer

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/methodfile"
	"carbonledger/tx"
)

// The fields that are made from a methodology's inputs.

const (
	factPrefix = "fact-"
	tableField = "Years" + form.ContentSuffix
	// mostItems bounds the items of a list that a form reads.
	mostItems = 100
)

var (
	brackets   = strings.NewReplacer("[", "-", "].", "-")
	itemNumber = regexp.MustCompile(`\[\d+\]`)
)

func valueName(year tx.Year, input string) string {
	return fmt.Sprintf("y%d-%s", year, brackets.Replace(input))
}

// formValues returns facts and years by the names of their fields.
func formValues(facts []tx.MonitoredValue, years []tx.MonitoredYear) map[string]string {
	all := map[string]string{}
	for _, v := range facts {
		all[factPrefix+v.Name] = v.Value
	}
	for _, y := range years {
		for _, v := range ccervalues.Named(&y) {
			all[valueName(y.Year, v.Name)] = v.Value
		}
	}
	return all
}

func (c *projectView) inputUnit(in *tx.MethodologyInput) string {
	return ccervalues.InputUnit(c.Language, ccerview.Range(methodfile.WithLimits(c.terms), in).Unit)
}

func (c *projectView) inputLabel(in *tx.MethodologyInput) string {
	if label := ccervalues.InputLabel(c.Language, in.Name); label != in.Name {
		return label
	}
	return cmp.Or(in.Meaning, in.Name)
}

// unitOf returns the unit of a size or an input, such as fuels[2].amount.
func (c *projectView) unitOf(name string) string {
	name = itemNumber.ReplaceAllString(name, "[1]")
	return c.inputUnit(new(core.Find(slices.Concat(c.terms.Inputs, c.terms.Limits.GetSizes()),
		func(in tx.MethodologyInput) bool { return ccerview.InputName(&in, 1) == name })))
}

func (c *projectView) inputField(in *tx.MethodologyInput, name, value string, optional bool) page.Field {
	field := page.Field{Name: name, Label: c.inputLabel(in), Unit: c.inputUnit(in),
		Control: page.Short, Value: value, Optional: optional}
	choices := ccervalues.Choices(methodfile.WithLimits(c.terms), in.Name)
	if in.Type == tx.TruthType {
		choices = []string{"yes", "no"}
	}
	if choices != nil {
		field.Control, field.Options = page.Select, c.Choose()
		for _, choice := range core.AppendNew(choices, cmp.Or(value, choices[0])) {
			field.Options = append(field.Options, page.Option{Value: choice, Label: ccervalues.FactWord(c.Language, choice)})
		}
	}
	switch r := ccerview.Range(c.terms, in); {
	case r.Deduction:
		field.Hint = c.T("扣减项，如无请填0。", "A deduction: enter 0 for none.")
	case r.Unit == "1" && r.Max != "":
		field.Hint = c.T("%v至%v之间的小数。", "A decimal from %v to %v.", r.Min, r.Max)
	}
	return field
}

// typed returns what a field holds: what was sent, or else its present value.
func (f *projectForm) typed(name string, present map[string]string) string {
	if f.In.Values.Has(name) {
		return parse.Trim(f.In.Values.Get(name))
	}
	return present[name]
}

// readInput returns a field's value as the ledger takes it, or "" if it is empty or wrong.
func (f *projectForm) readInput(r *ccervalues.Reader, in *tx.MethodologyInput, name, typed string, required bool) string {
	if parse.Blank(typed) {
		if required {
			f.In.Fail(name, "此项必填。", "This field is required.")
		}
		return ""
	}
	value, err := r.Value(ccerview.InputName(in, 1), typed)
	if err != nil {
		f.failWith(name, err)
		return ""
	}
	if limits := ccerview.Range(f.terms, in); !r.InRange(ccerview.InputName(in, 1), value) {
		f.In.Fail(name, "应在%v至%v之间，请核对数值和单位。", "It must be from %v to %v. Check the value and its unit.",
			emissionname.Grouped(limits.Min), strings.TrimSpace(emissionname.Grouped(limits.Max)+f.T("", " ")+f.inputUnit(in)))
		return ""
	}
	return value
}

func (f *projectForm) failWith(name string, err error) {
	t := bilingual.Of(err)
	f.In.Fail(name, "%v。", "%v.", text(signed.InChinese(t.Chinese()), term.Capitalize(t.String())))
}

// factRequired reports whether a fact is mandatory: it is a size of a new design, or the design already states it.
func (f *projectForm) factRequired(in *tx.MethodologyInput) bool {
	return f.project.Number == 0 && slices.Contains(f.terms.Limits.GetSizes(), *in) ||
		slices.ContainsFunc(f.project.Design.Facts, func(v tx.MonitoredValue) bool { return v.Name == in.Name })
}

// addFacts adds the design's facts to the form, with their present values.
func (f *projectForm) addFacts(hint string) {
	g := &page.ValueGroup{Legend: core.FieldLabel[tx.PublishProject](f.Visit, "Facts"), Hint: hint}
	present := formValues(f.project.Design.Facts, nil)
	for _, in := range ccervalues.DesignInputs(f.terms) {
		name := factPrefix + in.Name
		g.Fields = append(g.Fields, f.inputField(&in, name, present[name], !f.factRequired(&in)))
	}
	if len(g.Fields) > 0 {
		f.Inputs.Below = append(f.Inputs.Below, g)
	}
}

// readFacts returns all facts, and those that differ from the design's.
func (f *projectForm) readFacts() (all, changed []tx.MonitoredValue) {
	r, present := ccervalues.NewReader(f.terms), formValues(f.project.Design.Facts, nil)
	for _, in := range ccervalues.DesignInputs(f.terms) {
		name := factPrefix + in.Name
		fact := tx.MonitoredValue{Name: in.Name, Value: f.typed(name, present)}
		if fact.Value == "" || fact.Value != present[name] {
			fact.Value = f.readInput(r, &in, name, fact.Value, f.factRequired(&in))
		}
		if fact.Value == "" {
			continue
		}
		all = append(all, fact)
		if fact.Value != present[name] {
			changed = append(changed, fact)
		}
	}
	return all, changed
}

// inputGroup holds the single values of a year, or one item of a list.
type inputGroup struct {
	year   tx.Year
	list   string
	item   int
	inputs []tx.MethodologyInput
	// spare marks an item without values.
	spare bool
}

func (g *inputGroup) name(in *tx.MethodologyInput) string {
	return valueName(g.year, ccerview.InputName(in, g.item))
}

// groups returns the groups of the file's period. Each list ends with a spare item.
func (f *projectForm) groups(present map[string]string) (all []inputGroup) {
	byList := map[string][]tx.MethodologyInput{}
	for _, in := range ccervalues.YearInputs(f.terms, f.project.Design.Facts) {
		byList[in.List] = append(byList[in.List], in)
	}
	for year := f.file.From.Year(); year <= f.file.Until.Year(); year++ {
		for _, list := range slices.Sorted(maps.Keys(byList)) {
			g, end := inputGroup{year: year, list: list, inputs: byList[list]}, len(all)+1
			if list == "" {
				all = append(all, g)
				continue
			}
			for g.item = 1; g.item <= mostItems; g.item++ {
				g.spare = !slices.ContainsFunc(g.inputs,
					func(in tx.MethodologyInput) bool { return f.typed(g.name(&in), present) != "" })
				wasFiled := slices.ContainsFunc(g.inputs, func(in tx.MethodologyInput) bool { return present[g.name(&in)] != "" })
				all = append(all, g)
				if !g.spare || wasFiled {
					end = len(all) + 1
				}
			}
			all = all[:min(end, len(all))]
		}
	}
	return all
}

// filedValues returns the file's present values by the names of their fields.
func (f *projectForm) filedValues() map[string]string {
	values := formValues(nil, ccervalues.Filed(f.terms, f.project.Design.Facts, f.years))
	for _, y := range f.years {
		if y.ZeroBecause != "" || y.Impossible != "" { // the result hides the tonnes that were stated
			delete(values, valueName(y.Year, ccervalues.Tonnes))
		}
	}
	return values
}

// addYears adds the values of the file's period to the form, with a table as the alternative and a button to calculate.
func (f *projectForm) addYears(hint string) {
	present, heading := f.filedValues(), core.FieldLabel[tx.PublishReport](f.Visit, "Years")
	f.Inputs.Below = append(f.Inputs.Below, page.Heading(heading), page.Paragraph(hint))
	for _, g := range f.groups(present) {
		block := &page.ValueGroup{Legend: f.T("%v年", "%v", g.year)}
		if g.list != "" {
			block.Legend += f.T("：%v%v", ": %v %v", ccervalues.InputLabel(f.Language, g.list), g.item)
		}
		if g.spare {
			block.Hint = f.T("如无请留空。填写后点击“试算”，可再添加一项。",
				`Leave it empty if there is none. "Calculate" adds room for another.`)
		}
		for _, in := range g.inputs {
			field := f.inputField(&in, g.name(&in), present[g.name(&in)], ccervalues.Dispensable(f.terms, &in))
			field.Folded = field.Optional && in.Type != tx.TextType && !ccerview.Range(f.terms, &in).Deduction
			block.Fields = append(block.Fields, field)
		}
		f.Inputs.Below = append(f.Inputs.Below, block)
	}
	upload := page.Field{Name: tableField, Control: page.File, Optional: true, Label: f.T("监测数据表", "Table of values")}
	template := f.Link("ccer/"+f.project.Number.String()+"/template", "From", f.file.From, "Until", f.file.Until)
	f.Inputs.Below = append(f.Inputs.Below, &page.ValueGroup{
		Legend: f.T("或从表格导入", "Or load a table"), Fields: append([]page.Field{upload}, form.TableOptions(f.Language)...),
		Hint: f.T("表格中的数值将替换上面填写的全部数值。", "Its values replace all those above."),
		Link: page.Link{Text: f.T("下载表格模板", "Download the template"), Href: template},
	})
	f.Inputs.Buttons = append(f.Inputs.Buttons, page.Button{Label: f.T("试算", "Calculate"), Value: "calculate", Secondary: true})
}

// readYears returns the values of the table or the fields, or nil if they are the file's present ones.
func (f *projectForm) readYears() []tx.MonitoredYear {
	present := f.filedValues()
	if len(f.In.Files[tableField]) > 0 {
		return f.loadTable(present)
	}
	groups := f.groups(present)
	if f.file.Report != 0 && !slices.ContainsFunc(groups, func(g inputGroup) bool {
		return slices.ContainsFunc(g.inputs,
			func(in tx.MethodologyInput) bool { return f.typed(g.name(&in), present) != present[g.name(&in)] })
	}) {
		return nil
	}
	r := ccervalues.NewReader(f.terms)
	for _, g := range groups {
		for _, in := range g.inputs {
			typed := f.typed(g.name(&in), present)
			if f.readInput(r, &in, g.name(&in), typed, !g.spare && !ccervalues.Dispensable(f.terms, &in)) == "" {
				typed = ""
			}
			if err := r.Add(g.year, ccerview.InputName(&in, g.item), typed); err != nil {
				f.failWith(g.name(&in), err)
			}
		}
	}
	return r.Years()
}

// loadTable moves a table's values into the fields. It drops the file, so that later changes to the fields count.
func (f *projectForm) loadTable(present map[string]string) []tx.MonitoredYear {
	years := f.In.MonitoredYears(tableField, f.terms)
	first, last := f.file.From.Year(), f.file.Until.Year()
	if len(years) != int(last-first)+1 || years[0].Year != first || years[len(years)-1].Year != last {
		f.In.Fail(tableField, "表格的年度与核算期（%v至%v）不符，请更正其一。",
			"The table's years are not those of the period %v to %v. Correct one of them.", f.file.From, f.file.Until)
	}
	if f.In.Errors[tableField] != "" {
		return nil
	}
	for _, g := range f.groups(present) {
		for _, in := range g.inputs {
			f.In.Values.Set(g.name(&in), "")
		}
	}
	for name, value := range formValues(nil, years) {
		f.In.Values.Set(name, value)
	}
	delete(f.In.Files, tableField)
	return years
}

// serveTemplate sends an empty table for a period's values.
func serveTemplate(v *core.Visit) *page.Page {
	c := requestedProject(v)
	if v.Err != nil {
		return nil
	}
	d := &c.project.Design
	rows := [][]string{strings.Fields(v.T("年度 参数 含义 数值 单位", "year name meaning value unit"))}
	last := min(cmp.Or(core.TypedSoFar[tx.Day](v, "Until"), v.Head.Day), d.CreditingUntil)
	for year := max(core.TypedSoFar[tx.Day](v, "From"), d.CreditingFrom).Year(); year <= last.Year(); year++ {
		for _, in := range ccervalues.YearInputs(c.terms, d.Facts) {
			label := c.inputLabel(&in)
			if ccervalues.Dispensable(c.terms, &in) {
				label += v.T("（选填）", " (optional)")
			}
			rows = append(rows, []string{fmt.Sprint(year), ccerview.InputName(&in, 1), label, "", ccerview.Range(c.terms, &in).Unit})
		}
	}
	var content bytes.Buffer
	err := table.WriteXLSX(&content, rows)
	return v.SendFile("values-"+c.project.Number.String()+".xlsx", content.Bytes(), err)
}
