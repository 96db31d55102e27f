package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// mostFigures are shown at once. A longer table has a search and pages.
const mostFigures = 60

// effects shows what a draft will do or has done, as far as the ledger lets the desk read it.
func (v *visit) effects(d *draft.Draft) []page.Block {
	p, known := d.Preview, v.newLookup(d)
	if p.GetVerdict() != preview.Accepted || d.State == draft.Answered && !p.Booked {
		return v.consequences(d)
	}
	t := v.table(text("办理前后", "Before and after"), text("项目|现在|办理后", "Figure|Now|After"))
	if p.Booked {
		t.Columns[1] = v.T("办理前", "Before")
	}
	for _, f := range v.ownFirst(p.Changes) {
		name, before, after := known.figure(&f)
		t.Row(name, before, after)
	}
	blocks := known.afterSettlement(p)
	if t.Whole = len(t.Rows) <= mostFigures; len(t.Rows) > 0 {
		blocks = append(blocks, t)
	}
	if p.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("另有%v项数值未显示。", "%v more figures are not shown.", p.Omitted)))
	}
	if p.Explanation != "" {
		blocks = append(blocks, page.Paragraph(v.explanation(p)))
	}
	return append(blocks, v.consequences(d)...)
}

// ownFirst groups figures by their party, and keeps the ledger's order within each.
func (v *visit) ownFirst(figures []preview.Figure) []preview.Figure {
	group := func(f preview.Figure) string {
		if f.Party == v.self.Id {
			return ""
		}
		return "/" + f.Party
	}
	return slices.SortedStableFunc(slices.Values(figures), func(a, b preview.Figure) int {
		return cmp.Compare(group(a), group(b))
	})
}

// figure words a figure and its two values. The name has the party as its note, unless that is the own one.
func (l *lookup) figure(f *preview.Figure) (name, before, after page.Cell) {
	v, subject := l.v, f.Subject
	switch {
	case f.Unit == "parameter":
		subject = l.reader().Parameter(subject)
	case typedReference(subject) == "":
		subject = ""
	case f.Kind == "account": // a key without a person is named by itself
		subject = v.T("未具名人员", "an unnamed person")
	}
	name.Text = strings.TrimSpace(strings.Replace(v.T(f.LabelChinese, f.Label), f.Subject, subject, 1))
	if f.Party != v.self.Id {
		name.Note = v.name(f.Party)
	}
	was, is := f.Values()
	return name, l.figureValue(f, was), l.figureValue(f, is)
}

func (l *lookup) figureValue(f *preview.Figure, value any) page.Cell {
	v := l.v
	switch x := value.(type) {
	case nil:
		if strings.HasPrefix(f.Name, "limit_") {
			return page.Decimal(v.T("不限", "No limit"))
		} else if f.Name == "persons" {
			return page.Decimal(v.T("账本规定的最低人数", "The ledger's minimum"))
		}
		return page.Decimal("")
	case tx.Tonnes, tx.Fen, int64, tx.Day, tx.Instant:
		return page.Decimal(v.Show(x))
	case tx.Right:
		return page.Cell{Text: l.reader().Rights(uint32(x))}
	case string:
		if f.Unit == "party" {
			x = v.name(x)
		} else if f.Unit == "parameter" {
			x = l.reader().ParameterValue(f.Subject, x)
		}
		return page.Cell{Text: x}
	}
	return page.Cell{Text: v.Label(value)}
}
