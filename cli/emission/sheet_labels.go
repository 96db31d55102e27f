package emission

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// input is what a row is about.
type input struct {
	item  string
	form  *tx.EditionForm
	field *tx.EditionField
	// unit is the one that the row's label states, if any.
	unit string
	// fact is set if the row says how the field's values were found; without a field, all values of the item or month.
	fact string
}

func (in input) path() string {
	if in.field == nil {
		return in.item
	}
	return pathOf(in.item, emissionname.ID(in.field))
}

// parameter is the input's name in the plan.
func (in input) parameter() string { return in.form.Id + "." + emissionname.ID(in.field) }

// filed reports whether the input is a value that a firm files.
func (in input) filed() bool { return in.fact == "" && in.field.GetOrigin() >= tx.OriginStated }

// additive reports whether the input's months add up to its year.
func (in input) additive() bool {
	if !in.filed() || in.field.Id == openingStock || in.field.Id == closingStock || strings.Contains(in.field.Id, "capacity") {
		return false
	}
	unit, _ := parse.UnitOf(parse.Alternatives(in.field.Unit)[0])
	return slices.ContainsFunc([]string{"t", "Nm3", "MWh", "GJ", "h"}, func(name string) bool {
		amount, _ := parse.UnitOf(name)
		return unit.Like(amount)
	})
}

// clinker takes the place of an item beside a kiln line's own amounts, whose labels equal those of its fuels.
const clinker, englishClinker, clinkerForm = "熟料", "clinker", "cement.month"

// ifApplicable follows the label of an input that not every firm files.
const ifApplicable, englishIfApplicable = "（适用时）", " (if applicable)"

var withoutIfApplicable = strings.NewReplacer(parse.Key(ifApplicable), "", parse.Key(englishIfApplicable), "")

// labels finds the inputs that rows name, by their labels or their paths.
type labels struct {
	edition *edition.Edition
	// items has the items of each form by the keys of their labels.
	items map[*tx.EditionForm]map[string]string
	// reference is where a reader finds the labels.
	reference string
}

func newLabels(e *edition.Edition) *labels {
	return &labels{e, map[*tx.EditionForm]map[string]string{}, `"emission template --optional"`}
}

func (l *labels) findItem(top *tx.EditionForm, key string) (item string, form *tx.EditionForm) {
	if key == "" || (key == clinker || key == englishClinker) && top.Id == clinkerForm {
		return "", top
	}
	if l.items[top] == nil {
		l.items[top] = map[string]string{}
		for _, item := range emissionname.Items(l.edition, top) {
			l.items[top][parse.Key(emissionname.Item(item))] = item
			l.items[top][parse.Key(emissionname.EnglishItem(item))] = item
		}
	}
	if item = l.items[top][key]; item == "" {
		item = key
	}
	form, _ = itemForm(l.edition, top, item) // nil if there is none
	return item, form
}

var unitInLabel = regexp.MustCompile(`^(.+?)(?:\((?:单位:)?([^()]+)\)|/([^\p{Han}].*|[万吨].*))$`)

// find reads a row's item and label, such as 烟煤 and 燃料消耗量, 烟煤消耗量（万吨） or 发电量：计量设备.
func (l *labels) find(top *tx.EditionForm, r table.Row) (input, bool) {
	item, label := parse.Key(r.Cell("item")), withoutIfApplicable.Replace(parse.Key(r.Cell("field")))
	if form, field := findField(l.edition, top, label); field != nil && item == "" {
		return input{item: emissionname.ItemOf(label), form: form, field: field}, true
	}
	in, ok := l.findPlain(top, item, label)
	if parts := unitInLabel.FindStringSubmatch(label); !ok && parts != nil {
		in, ok = l.findPlain(top, item, parts[1])
		in.unit = parts[2] + parts[3]
		ok = ok && in.field.GetType() == tx.NumberField
	}
	return in, ok
}

func (l *labels) findPlain(top *tx.EditionForm, item, label string) (input, bool) {
	if item != "" {
		return l.findIn(top, item, label)
	}
	const longestItem = 100 // bytes
	for i := range label[:min(len(label), longestItem)] {
		if in, ok := l.findIn(top, label[:i], strings.TrimLeft(label[i:], "/-:.的")); ok {
			return in, true
		}
	}
	return input{}, false
}

func (l *labels) findIn(top *tx.EditionForm, item, label string) (in input, ok bool) {
	if in.item, in.form = l.findItem(top, item); in.form == nil {
		return in, false
	}
	name, fact, both := strings.Cut(label, ":")
	if in.field = emissionname.FindField(in.form, label); in.field != nil {
		return in, true
	}
	if !both {
		fact = label
	} else if in.field = emissionname.FindField(in.form, name); !in.filed() {
		return in, false
	}
	for _, c := range originColumns {
		if c.Name == fact || strings.ReplaceAll(c.Name, "_", "") == fact || slices.Contains(c.Aliases, fact) {
			in.fact = c.Name
		}
	}
	return in, in.fact != ""
}

// reject explains why a row names no input of a form.
func (l *labels) reject(top *tx.EditionForm, r table.Row) {
	if _, form := l.findItem(top, parse.Key(r.Cell("item"))); form == nil {
		r.Reject("item", "%s不是本行业的燃料、物料或工序，请从模板的下拉列表中选择",
			"%s is not a fuel, material or process of this sector: choose one from the template's list", parse.Quote(r.Cell("item")))
		return
	}
	r.Reject("field", "%[1]s不是此处应填报的参数，请对照模板；燃料等的参数还须写明品种",
		`%s is not a field that a company files there, or lacks its item (品种): see %s`, parse.Quote(r.Cell("field")), l.reference)
}
