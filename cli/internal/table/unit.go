package table

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
)

// This file decides which unit an amount is in. A unit that is typed into the cell always holds. All other statements
// must agree, except that a header takes precedence over a title that is meant for other columns.

// concerns reports whether a mention could be about amounts in a unit.
func (m *mention) concerns(u parse.Unit) bool {
	return !m.known || m.unit.Bare() && !u.Ratio() || m.unit.Like(u)
}

func (m *mention) conflict(c *boundColumn) error {
	source := parse.Quote(strings.Join(strings.Fields(m.source), " "))
	if c.headerHasUnit() {
		return bilingual.Errorf("%s提到的单位与表头的%s不同，请更正其中之一",
			"%s mentions a unit other than the header's, %s: correct one of them", source, c.unit)
	}
	return bilingual.Errorf("%s提到的单位可能适用于此处，请删除它，或在表头中注明单位，如%s",
		"%s mentions a unit that may apply here: delete it, or state the unit in the header, as in %s",
		source, c.Chinese()+"("+UnitIn(m.written)+")")
}

// settle returns the unit of amounts that are wanted in one unit and may have another stated, and the first mention
// that contradicts it. A title supplies the unit if none is stated.
func settle(mentions []mention, wanted, stated string) (unit string, title, against *mention) {
	u, _ := parse.UnitOf(wanted)
	if i := slices.IndexFunc(mentions, func(m mention) bool { return m.applies && m.concerns(u) }); i >= 0 && stated == "" {
		title, stated = &mentions[i], mentions[i].written
	}
	effective, _ := parse.UnitOf(cmp.Or(stated, wanted))
	for i := range mentions {
		if m := &mentions[i]; m.concerns(u) && !m.unit.Same(effective) {
			return "", nil, m
		}
	}
	return stated, title, nil
}

// applyMentions settles the units of the columns of tonnes, yuan and readings.
func (t *Table) applyMentions() {
	for _, c := range t.bound {
		wanted := c.wanted()
		if wanted == "" {
			continue
		}
		if m := cmp.Or(t.unusedStatement(c), t.contradiction(c, t.mentions)); m != nil {
			t.fail(m.row, c.label(), m.conflict(c))
			continue
		}
		switch unit, title, against := settle(t.mentions, wanted, ""); {
		case c.headerHasUnit():
		case against != nil:
			t.fail(against.row, c.label(), against.conflict(c))
		case title != nil:
			t.stateUnit(c, title.row, unit)
			c.fromTitle = true
			t.noteUnit(c, title.row)
		}
	}
}

// unusedStatement returns a statement that could be meant for a column if no column at all is in a stated unit.
func (t *Table) unusedStatement(c *boundColumn) (unused *mention) {
	wanted, _ := parse.UnitOf(c.wanted())
	for i := range t.mentions {
		m := &t.mentions[i]
		if !m.labelled || !m.known {
			continue
		}
		for _, other := range t.bound {
			u, _ := parse.UnitOf(cmp.Or(other.unit, other.wanted()))
			if m.unit.Same(u) || other.unit == "" && (m.concerns(u) || other.Kind == Number || other.Kind == Measure) {
				return nil
			}
		}
		if c.unit == "" || m.unit.Like(wanted) && !m.unit.Same(wanted) {
			unused = m
		}
	}
	return unused
}

// contradiction returns a binding statement that could be about a column, and whose unit no column has.
func (t *Table) contradiction(c *boundColumn, mentions []mention) *mention {
	wanted, _ := parse.UnitOf(c.wanted())
	for i, m := range mentions {
		has := func(other *boundColumn) bool {
			u, _ := parse.UnitOf(cmp.Or(other.unit, other.wanted()))
			return m.unit.Same(u) || other.Kind == Measure && other.unit == "" && !m.concerns(wanted)
		}
		if m.binding && c.headerHasUnit() && (c.tally != nil || m.unit.Like(wanted)) && !slices.ContainsFunc(t.bound, has) {
			return &mentions[i]
		}
	}
	return nil
}

func (c *boundColumn) headerHasUnit() bool { return c.unit != "" && !c.fromTitle }

func (t *Table) noteUnit(c *boundColumn, row int) {
	t.note("%s列以%s为单位（见第%d行）", "column %s is read in %s, as row %d states", c.label(), c.unit, row)
}

// mentions returns what the row's cells that are not read, such as a remark 万吨, may say about the unit of a column.
func (r Row) mentions(about *boundColumn) (all []mention) {
	for i, text := range r.Unread() {
		if !r.table.named[i] || !about.headerHasUnit() {
			all = append(all, unitsInRemark(text)...)
		}
	}
	for _, c := range r.table.bound {
		if c.Explains {
			all = append(all, slices.DeleteFunc(unitsInRemark(r.Cell(c.Name)), func(m mention) bool { return !m.labelled })...)
		}
	}
	return all
}

func unitsInRemark(text string) []mention {
	if len(text) > MaxCellBytes || !mayStateUnit(text) || startsWithDigit(text) {
		return nil
	}
	if u, known := parse.UnitOf(text); known {
		return []mention{{source: text, written: parse.Simplify(text), unit: u, known: true, labelled: true, binding: true}}
	}
	return slices.DeleteFunc(mentionsIn(text), func(m mention) bool { return !m.known || m.inPassing })
}

// unitHints has a part of each unit that a remark could put in the place of a usual one.
var unitHints = strings.Fields("吨 噸 克 斤 元 瓦 焦 方 万 萬 亿 億 度 % kg kt wh kj mj tj m3 m³ ton unit")

// mayStateUnit spares most remarks of a large table the search for units.
func mayStateUnit(text string) bool {
	const sentenceBytes = 48
	text = strings.ToLower(text)
	if len(text) > sentenceBytes && !strings.ContainsAny(text, "位计計") && !strings.Contains(text, "unit") {
		return false
	}
	return text == "kw" || text == "mw" || text == "gj" ||
		slices.ContainsFunc(unitHints, func(hint string) bool { return strings.Contains(text, hint) })
}

// withUnit returns a cell's text with the unit of its column.
func (r Row) withUnit(c *boundColumn, one cell) (string, error) {
	if !c.Kind.amount() || c.Kind == Measure {
		return one.text, nil
	}
	if c.Kind.unit() != "" && len(r.table.ignored) > 0 && !one.hasUnit() {
		if against := r.objection(c); against != nil {
			return "", against.conflict(c)
		}
	}
	if err := one.checkFormat(c.unit, ""); err != nil {
		return "", err
	}
	return parse.WithUnit(one.text, c.unit)
}

// objection returns a statement in the row that contradicts a column's unit.
func (r Row) objection(c *boundColumn) (against *mention) {
	if !c.headerHasUnit() {
		_, _, against = settle(r.mentions(c), c.wanted(), c.unit)
	}
	for _, i := range r.table.remarks {
		against = cmp.Or(against, r.table.contradiction(c, unitsInRemark(r.cell(i).text)))
	}
	return against
}

// measure reads a cell in a unit, which may have alternatives. Those that the statements rule out are dropped.
func (r Row) measure(c *boundColumn, one cell, unit string, decimals int, stated []string) (*big.Rat, error) {
	stated = append(slices.Clip(stated), c.unit, r.unitFor(c))
	mentions := r.mentionsFor(c, one)
	title := slices.IndexFunc(mentions, func(m mention) bool { return m.applies })
	var fitting, settled []string
	var failure error
	for _, wanted := range parse.Alternatives(unit) {
		agreed, err := parse.AgreedUnit(wanted, stated...)
		if err != nil {
			failure = cmp.Or(failure, err)
			continue
		}
		agreed, _, against := settle(mentions, wanted, agreed)
		if against != nil {
			return nil, against.conflict(c)
		}
		err = one.checkFormat(agreed, wanted)
		if u, _ := parse.UnitOf(wanted); title >= 0 && agreed == "" && c.Kind == Measure && !u.Ratio() {
			err = mentions[title].conflict(c) // the title's unit is of another dimension
		}
		if failure = cmp.Or(failure, err); err == nil {
			fitting, settled = append(fitting, wanted), append(settled, cmp.Or(agreed, wanted))
		}
	}
	if fitting == nil {
		return nil, failure
	}
	return parse.Quantity(one.text, strings.Join(fitting, " or "), decimals, strings.Join(settled, " or "))
}

// unitFor returns what the row's Unit column states for another column.
func (r Row) unitFor(c *boundColumn) string {
	for _, other := range r.table.bound {
		if other.Kind == Unit && c.Kind == Measure {
			return r.Cell(other.Name)
		}
	}
	return ""
}

// mentionsFor returns the mentions that could be about a cell.
func (r Row) mentionsFor(c *boundColumn, one cell) []mention {
	if one.hasUnit() {
		return nil
	}
	all := r.mentions(c)
	for _, m := range r.table.mentions {
		if m.labelled || m.binding || c.unit == "" {
			all = append(all, m)
		}
	}
	return all
}

// hasUnit reports whether a unit, and not only a multiplier, was typed into the cell.
func (c cell) hasUnit() bool {
	_, suffix := parse.CutUnit(c.text)
	if suffix == "" || c.flags&formatUnit != 0 {
		return false
	}
	u, _ := parse.UnitOf(suffix)
	return !u.Bare()
}

// checkFormat requires a unit that the number format shows to be the stated one, and a division by the format to be
// undone by the unit: 82000 that is shown as 8.2 must be in 万吨.
func (c cell) checkFormat(stated, wanted string) error {
	if c.scale == 0 && c.flags&formatUnit == 0 {
		return nil
	}
	unit, _ := parse.UnitOf(cmp.Or(stated, wanted))
	if _, suffix := parse.CutUnit(c.text); suffix != "" {
		own, known := parse.UnitOf(suffix)
		if known && stated != "" && !own.Bare() && !own.Same(unit) && (!unit.Bare() || own.Multiplier() != unit.Multiplier()) {
			return bilingual.Errorf("数字格式显示为%s，但表中注明的单位是%s，请更正其中之一",
				"the number format shows %s, but the stated unit is %s: correct one of them", parse.Quote(c.text), stated)
		}
		if unit = own; own.Multiplier() == 0 {
			return nil // kilograms that are shown as tonnes
		}
	}
	if c.scale != 0 && int(c.scale) != unit.Multiplier() {
		return bilingual.Errorf("数字格式将数值除以1%s后显示为%s，但没有相应的单位，请将格式设为“常规”",
			"the number format divides by 1%s to show %s, and no unit says so: format the cell as General",
			strings.Repeat("0", int(c.scale)), parse.Quote(c.text))
	}
	return nil
}
