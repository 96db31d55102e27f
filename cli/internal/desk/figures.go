package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// mostFigures are shown at once. A longer table has a search and pages.
const mostFigures = 60

// effects shows what a draft will do or has done, as far as the ledger lets the desk read it.
func (v *visit) effects(d *draft.Draft) []page.Block {
	p, known := d.Preview, v.newLookup(d)
	if d.State == draft.Answered && (!p.GetBooked() || p.Verdict != preview.Accepted) {
		return v.blocksOf(d, v.catalog.Consequences...)
	} else if p.GetVerdict() != preview.Accepted {
		return append(v.blocksOf(d, v.catalog.Estimates...), v.blocksOf(d, v.catalog.Consequences...)...)
	}
	t := v.table(text("办理前后", "Before and after"), text("项目|现在|办理后|增减", "Figure|Now|After|Change"))
	if p.Booked {
		t.Columns[1] = v.T("办理前", "Before")
	}
	if !slices.ContainsFunc(p.Changes, func(f preview.Figure) bool { return v.difference(f) != "" }) {
		t.Columns = t.Columns[:3]
	}
	words := slices.ContainsFunc(p.Changes, func(f preview.Figure) bool { return f.Unit != "t" && f.Unit != "fen" })
	for _, f := range v.ownFirst(p.Changes) {
		name, before, after := known.figure(&f)
		row := []any{name, page.Decimal(before), page.Decimal(after), page.Decimal(v.difference(f))}
		if words { // a column has one alignment
			row[1], row[2] = before, after
		}
		t.Row(row[:len(t.Columns)]...)
	}
	blocks := v.blocksOf(d, v.catalog.Estimates...)
	if t.Whole = len(t.Rows) <= mostFigures; len(t.Rows) > 0 {
		blocks = append(blocks, t)
	}
	if p.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("另有%v项数值未显示。", "%v more figures are not shown.", p.Omitted)))
	}
	others := slices.ContainsFunc(v.catalog.Accounts(known.operations), func(id string) bool { return id != v.self.Id })
	if others && len(t.Rows) > 0 {
		blocks = append(blocks, page.Paragraph(v.T("其他单位的数值仅在您的查阅权限内显示。",
			"Other accounts' figures are shown only as far as you may read them.")))
	}
	if p.Booked && p.Explanation != "" { // before that, it is in the verdict
		blocks = append(blocks, page.Paragraph(v.explanation(p)))
	}
	return append(blocks, v.blocksOf(d, v.catalog.Consequences...)...)
}

// difference is by how much a figure changes. It is empty unless both values are tonnes or money.
func (v *visit) difference(f preview.Figure) string {
	before, after := f.Values()
	if before == nil || after == nil {
		return ""
	}
	switch after := after.(type) {
	case tx.Tonnes:
		was, _ := before.(tx.Tonnes)
		return withSign(v, after-was)
	case tx.Fen:
		was, _ := before.(tx.Fen)
		return withSign(v, after-was)
	}
	return ""
}

func withSign[N tx.Tonnes | tx.Fen](v *visit, change N) string {
	if change > 0 {
		return "+" + v.Show(change)
	}
	return v.Show(change)
}

// ownFirst groups figures by their party, and keeps the ledger's order within each. Orders and sessions come last.
func (v *visit) ownFirst(figures []preview.Figure) []preview.Figure {
	group := func(f preview.Figure) string {
		if f.Kind == "order" || f.Kind == "session" {
			return "~"
		} else if f.Party == v.self.Id {
			return ""
		}
		return "/" + f.Party
	}
	return slices.SortedStableFunc(slices.Values(figures), func(a, b preview.Figure) int {
		return cmp.Compare(group(a), group(b))
	})
}

// figure formats a figure and its two values. The name has the party as its note, unless that is the own one.
func (l *lookup) figure(f *preview.Figure) (name page.Cell, before, after string) {
	v, subject := l.v, f.Subject
	switch {
	case f.Unit == "parameter":
		subject = l.reader().Parameter(subject)
	case typedReference(subject) == "":
		subject = ""
	case f.Kind == "account" && strings.Contains(subject, ":"): // a key without a person is named by itself
		subject = v.T("未具名人员", "an unnamed person")
	}
	name.Text = strings.TrimSpace(strings.Replace(v.T(f.LabelChinese, f.Label), f.Subject, subject, 1))
	if f.Party != v.self.Id {
		name.Note = v.name(f.Party)
	}
	was, is := f.Values()
	return name, l.figureValue(f, was), l.figureValue(f, is)
}

func (l *lookup) figureValue(f *preview.Figure, value any) string {
	v := l.v
	switch x := value.(type) {
	case nil:
		if strings.HasPrefix(f.Name, "limit_") {
			return v.T("不限", "No limit")
		} else if f.Name == "persons" {
			return v.T("账本规定的最低人数", "The ledger's minimum")
		}
		return page.None
	case tx.Tonnes, tx.Fen, int64, tx.Day, tx.Instant:
		return v.Show(x)
	case tx.Right:
		return l.reader().Rights(uint32(x))
	case string:
		if f.Unit == "party" {
			return v.name(x)
		} else if f.Unit == "parameter" {
			return l.reader().ParameterValue(f.Subject, x)
		} else if f.Name == "emission" {
			return emissionname.Grouped(x)
		}
		return x
	}
	return v.Label(value)
}
