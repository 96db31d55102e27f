package signed

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// layout arranges records as blocks, and sets their technical values aside.
type layout struct {
	*Reader
	technical page.Facts
}

// Blocks shows every field of some operations: what people check, and apart from it the hashes, keys and generated
// references. Operations that do the same share a table. A Prepare must be replaced by its content.
func (r *Reader) Blocks(operations []tx.Operation) (blocks []page.Block, technical page.Facts) {
	l := &layout{Reader: r}
	var sections []section
	for _, s := range r.sections(operations) {
		s.facts, s.blocks = l.group(s.verb, s.records)
		// These two have only a hash, and their content follows them.
		if s.operation != "Approve" && s.operation != "WithdrawPrepared" {
			sections = append(sections, s)
		}
	}
	if len(sections) == 0 {
		return nil, l.technical
	}
	// A fact with a note is an amount or a party, which belongs to its section.
	shared := slices.DeleteFunc(slices.Clone(sections[0].facts), func(f page.Fact) bool {
		return slices.ContainsFunc(sections[1:], func(s section) bool { return f.Note != "" || !slices.Contains(s.facts, f) })
	})
	blocks = append(blocks, shared)
	for _, s := range sections {
		if len(sections) > 1 {
			blocks = append(blocks, page.Heading(s.verb),
				slices.DeleteFunc(s.facts, func(f page.Fact) bool { return slices.Contains(shared, f) }))
		}
		blocks = append(blocks, s.blocks...)
	}
	return blocks, l.technical
}

// section has the operations that do the same.
type section struct {
	operation, verb string
	records         []record
	facts           page.Facts
	blocks          []page.Block
}

// sections keeps opposite decisions in their order, because the last one may be the one that holds.
func (r *Reader) sections(operations []tx.Operation) (all []section) {
	latest := map[string]int{}
	for i := range operations {
		op := &operations[i]
		name, verb := op.Name(), term.Capitalize(r.Verb(r.Language, op))
		if at, ok := latest[name]; !ok || all[at].verb != verb {
			latest[name], all = len(all), append(all, section{operation: name, verb: verb})
		}
		s := &all[latest[name]]
		s.records = append(s.records, r.record(scope{rule: rule.For(op), company: r.Party}, form.Message(op)))
	}
	return all
}

// group states once what all records have in common, and the rest in a table.
func (l *layout) group(title string, records []record) (page.Facts, []page.Block) {
	var common record
	rows := make([]record, len(records))
	for i, f := range records[0] {
		// An amount stays in each row, so that it is not taken for the total.
		differs := func(r record) bool { return f.number || f.items != nil || !reflect.DeepEqual(r[i], f) }
		if !slices.ContainsFunc(records[1:], differs) {
			common = append(common, f)
			continue
		}
		for k := range rows {
			rows[k] = append(rows[k], records[k][i])
		}
	}
	blocks := l.rest("", common, l.FoldLists)
	tables := l.table(l.T("%v（%v项）", "%v (%v items)", title, len(rows)), rows)
	if l.FoldLists && len(tables) > 1 {
		tables = l.compactFilings(tables)
	}
	return facts(common), append(blocks, tables...)
}

func facts(r record) (all page.Facts) {
	for _, f := range r {
		if f.value != "" {
			all = append(all, page.Fact{Label: f.label, Value: f.value, Note: f.note})
		}
		for _, pair := range f.pairs {
			all = append(all, page.Fact{Label: pair.label, Value: cmp.Or(pair.value, page.None)})
		}
	}
	return all
}

// rest sets a record's technical values aside, and returns the tables of its lists.
func (l *layout) rest(name string, r record, fold bool) (blocks []page.Block) {
	for _, f := range r {
		title := join(" · ", name, cmp.Or(f.technicalLabel, f.label))
		if f.technical != "" {
			l.technical = append(l.technical, page.Fact{Label: title, Value: f.technical})
		}
		if tables := l.table(title, f.items); fold && tables != nil {
			blocks = append(blocks, &page.Fold{Label: title, Blocks: tables})
		} else {
			blocks = append(blocks, tables...)
		}
	}
	return blocks
}

// mostOpenLists is the number of rows up to which the lists within them are open.
const mostOpenLists = 3

func (l *layout) table(title string, rows []record) (blocks []page.Block) {
	if len(rows) == 0 {
		return nil
	}
	t := &page.Table{Title: title, Whole: true, Rows: make([][]page.Cell, len(rows))}
	for i, f := range rows[0] {
		if slices.ContainsFunc(rows, func(r record) bool { return r[i].value != "" || r[i].pairs != nil }) {
			t.Columns = append(t.Columns, f.label)
			for k := range rows {
				t.Rows[k] = append(t.Rows[k], l.cell(rows[k][i]))
			}
		}
	}
	if t.Columns != nil {
		blocks = append(blocks, t)
	}
	for k, row := range rows {
		name := l.T("第%v项", "Item %v", k+1)
		if t.Columns != nil && t.Rows[k][0].Text != "" {
			name += l.T("（%v）", " (%v)", l.within(t.Columns[0], t.Rows[k][0].Text))
		}
		blocks = append(blocks, l.rest(name, row, l.FoldLists || len(rows) > mostOpenLists)...)
	}
	return blocks
}

func (l *layout) cell(f field) page.Cell {
	if f.number {
		return page.Decimal(f.value)
	}
	c := page.Cell{Text: strings.ReplaceAll(f.value, "\n", l.T("、", ", ")), Note: f.note}
	for _, pair := range f.pairs {
		c.Links = append(c.Links, page.Link{Text: l.T("%v：%v", "%v: %v", pair.label, pair.value)})
	}
	if c.Links == nil {
		c.Text = cmp.Or(c.Text, page.None)
	}
	return c
}

// FileLabels returns the labels of the fields that hold only a file's SHA-256, by its hexadecimal digits.
func (r *Reader) FileLabels(operations []tx.Operation) map[string]string {
	all := map[string]string{}
	for _, op := range operations {
		m := form.Message(&op)
		for i := range m.NumField() {
			if raw, ok := m.Field(i).Interface().([]byte); ok && len(raw) == sha256.Size {
				label := r.Show(r.Specs.Of(rule.For(&op), op.Name(), m.Type().Field(i).Name).Label)
				if sum := hex.EncodeToString(raw); !strings.Contains(all[sum], label) {
					all[sum] = join(r.T("、", "; "), all[sum], label)
				}
			}
		}
	}
	return all
}
