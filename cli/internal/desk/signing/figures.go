package signing

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// mostFigures are shown at once. A longer table has a search and pages.
const mostFigures = 60

// Effects shows what a draft will do or has done, as far as the ledger lets the desk read it.
func Effects(v *core.Visit, d *draft.Draft) []page.Block {
	p, known := d.Preview, NewLookup(v, d)
	if d.State == draft.Answered && (!p.GetBooked() || p.Verdict != preview.Accepted) {
		return blocksOf(v, d, v.Catalog.Consequences...)
	} else if p.GetVerdict() != preview.Accepted {
		return append(blocksOf(v, d, v.Catalog.Estimates...), blocksOf(v, d, v.Catalog.Consequences...)...)
	}
	t := v.Table(text("办理前后", "Before and after"), text("项目|现在|办理后|增减", "Figure|Now|After|Change"))
	if p.Booked {
		t.Columns[1] = v.T("办理前", "Before")
	}
	if !slices.ContainsFunc(p.Changes, func(f preview.Figure) bool { return Difference(v, f) != "" }) {
		t.Columns = t.Columns[:3]
	}
	words := slices.ContainsFunc(p.Changes, func(f preview.Figure) bool { return f.Unit != "t" && f.Unit != "fen" })
	for _, f := range ownFirst(v, p.Changes) {
		name, before, after := figure(known, &f)
		row := []any{name, page.Decimal(before), page.Decimal(after), page.Decimal(Difference(v, f))}
		if words { // a column has one alignment
			row[1], row[2] = before, after
		}
		t.Row(row[:len(t.Columns)]...)
	}
	blocks := blocksOf(v, d, v.Catalog.Estimates...)
	t.Whole = len(t.Rows) <= mostFigures
	if len(t.Rows) > 0 {
		blocks = append(blocks, t)
	}
	if p.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("另有%v项数值未显示。", "%v more figures are not shown.", p.Omitted)))
	}
	others := slices.ContainsFunc(v.Catalog.Accounts(known.Operations), func(id string) bool { return id != v.Self.Id })
	if others && len(t.Rows) > 0 {
		blocks = append(blocks, page.Paragraph(v.T("其他单位的数值仅在您的查阅权限内显示。",
			"Other accounts' figures are shown only as far as you may read them.")))
	}
	if p.Booked && p.Explanation != "" { // before that, it is in the verdict
		blocks = append(blocks, page.Paragraph(explanation(v, p)))
	}
	return append(blocks, blocksOf(v, d, v.Catalog.Consequences...)...)
}

// Difference is by how much a figure changes. It is empty unless both values are tonnes or money.
func Difference(v *core.Visit, f preview.Figure) string {
	before, after := f.Values()
	if before == nil || after == nil {
		return ""
	}
	switch after := after.(type) {
	case tx.Tonnes:
		was, _ := before.(tx.Tonnes)
		return WithSign(v, after-was)
	case tx.Fen:
		was, _ := before.(tx.Fen)
		return WithSign(v, after-was)
	}
	return ""
}

func WithSign[N tx.Tonnes | tx.Fen](v *core.Visit, change N) string {
	if change > 0 {
		return "+" + v.Show(change)
	}
	return v.Show(change)
}

// ownFirst groups figures by their party, and keeps the ledger's order within each. Orders and sessions come last.
func ownFirst(v *core.Visit, figures []preview.Figure) []preview.Figure {
	group := func(f preview.Figure) string {
		if f.Kind == "order" || f.Kind == "session" {
			return "~"
		} else if f.Party == v.Self.Id {
			return ""
		}
		return "/" + f.Party
	}
	return slices.SortedStableFunc(slices.Values(figures), func(a, b preview.Figure) int {
		return cmp.Compare(group(a), group(b))
	})
}

// figure formats a figure and its two values. The name has the party as its note, unless that is the own one.
func figure(l *core.Lookup, f *preview.Figure) (name page.Cell, before, after string) {
	v, subject := l.Visit, f.Subject
	switch {
	case f.Unit == "parameter":
		subject = l.Reader().Parameter(subject)
	case core.TypedReference(subject) == "":
		subject = ""
	case f.Kind == "account" && strings.Contains(subject, ":"): // a key without a person is named by itself
		subject = v.T("未具名人员", "an unnamed person")
	}
	name.Text = strings.TrimSpace(strings.Replace(v.T(f.LabelChinese, f.Label), f.Subject, subject, 1))
	if f.Party != v.Self.Id {
		name.Note = v.Name(f.Party)
	}
	was, is := f.Values()
	return name, figureValue(l, f, was), figureValue(l, f, is)
}

func figureValue(l *core.Lookup, f *preview.Figure, value any) string {
	v := l.Visit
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
		return l.Reader().Rights(uint32(x))
	case string:
		if f.Unit == "party" {
			return v.Name(x)
		} else if f.Unit == "parameter" {
			return l.Reader().ParameterValue(f.Subject, x)
		} else if f.Name == "emission" {
			return emissionname.Grouped(x)
		}
		return x
	}
	return v.Label(value)
}
