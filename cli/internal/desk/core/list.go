package core

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
)

var lowerWord = regexp.MustCompile(`[a-z]+`)

// Table returns a table with a text for when it is empty, and columns that are separated by "|". If it grows long, it
// is shown as a list with search, filters, sorting, pages and a download.
func (v *Visit) Table(title, columns page.Text) *page.Table {
	t := page.NewTable(title.In(v.Language), columns.In(v.Language))
	t.Name = strings.Join(lowerWord.FindAllString(strings.ToLower(title.EN), 3), "-")
	t.Empty = v.T("暂无记录。", "None.")
	return t
}

// Category returns a cell with the names of enumeration values or terms, by which a list can be filtered.
func (v *Visit) Category(values ...any) (c page.Cell) {
	for i, value := range values {
		name := term.Of(value)
		label := v.Label(name)
		if i > 0 {
			c.Text += v.T("、", ", ")
		}
		c.Text, c.Categories = c.Text+label, append(c.Categories, page.Option{Value: name.EN, Label: label})
	}
	return c
}

// StateTag returns a Category cell that is shown as a coloured tag.
func (v *Visit) StateTag(value any, tone page.Tone) page.Cell {
	c := v.Category(value)
	c.Tag = &tone
	return c
}

const (
	// DownloadKey names the table of a page that is wanted as a file.
	DownloadKey = "download"
	// totalsKey adds the row of totals to that file.
	totalsKey = "totals"
)

// Downloadable offers a table as a file with this name, even if it is short.
func (v *Visit) Downloadable(name string, t *page.Table) *page.Table {
	t.Name, t.Downloadable = name, true
	return t
}

// showsWhole reports whether a page must show every row: one that is signed, approved, or printed as a document.
func showsWhole(v *Visit, p *page.Page) bool {
	section, _, _ := strings.Cut(strings.TrimPrefix(v.Request.URL.Path, v.Link("")), "/")
	whole := section == "check" || section == "review" && v.In.Values.Has("id")
	p.Walk(func(b page.Block) {
		_, printed := b.(page.PrintButton)
		whole = whole || printed
	})
	return whole
}

// pageTables gives a page's tables unique names, and returns them with the reader's search, sorting and paging. It
// skips those in Visit.Report: no address can reproduce them, so they are shown in full.
func pageTables(v *Visit, p *page.Page) (tables []*page.Table, r page.ListRequest) {
	r = page.ListRequest{Language: v.Language, Path: v.Request.URL.EscapedPath(), Query: v.Request.URL.Query()}
	reported, uses, whole := map[*page.Table]bool{}, map[string]int{}, showsWhole(v, p)
	(&page.Page{Blocks: v.Report}).Walk(func(b page.Block) {
		if t, ok := b.(*page.Table); ok {
			reported[t] = true
		}
	})
	p.Walk(func(b page.Block) {
		t, ok := b.(*page.Table)
		if !ok || reported[t] {
			return
		}
		tables = append(tables, t)
		if whole || t.Whole {
			t.Whole = true
			return
		}
		t.Name = cmp.Or(t.Name, "table")
		uses[t.Name]++
		if uses[t.Name] > 1 {
			t.Name += fmt.Sprint("-", uses[t.Name])
		}
		for key, values := range v.In.Values {
			if strings.HasPrefix(key, t.Name+".") && key != page.ListButton {
				r.Query[key], t.Searchable = values, true // also if the list has become short meanwhile
			}
		}
		DescribeAccounts(v, t)
	})
	return tables, r
}

// arrangeLists shows the requested part of each long table. The forms must be filled in already.
func arrangeLists(v *Visit, p *page.Page) {
	inForm, offered := map[*page.Table]bool{}, map[string]bool{}
	p.Walk(func(b page.Block) {
		if f, ok := b.(*page.Form); ok && f.Table != nil {
			inForm[f.Table] = true
			for _, row := range f.Table.Rows {
				offered[row[0].Pick] = true
			}
		}
	})
	gone := slices.ContainsFunc(v.In.Values["pick"], func(s string) bool { return !offered[s] })
	if gone && v.In.Values.Has(page.ListButton) {
		p.Prepend(&page.Message{Tone: page.Waiting,
			Title: v.T("所选内容中有的已被处理，不再列出。",
				"Some selected rows have been dealt with meanwhile, and are no longer listed.")})
	}
	tables, r := pageTables(v, p)
	for _, t := range tables {
		if t.Downloadable || t.Long() {
			file := url.Values{DownloadKey: {t.Name}}
			if t.Totals != nil {
				file.Set(totalsKey, "1")
			}
			t.Download = r.Address(file)
		}
		if t.Long() && len(t.Rows) > 0 {
			all := t.Rows
			t.Paginate(r, inForm[t])
			reorder(t.List.Headings, t.ScreenOrder)
			if inForm[t] {
				recordPicks(v, t, all)
			}
		}
		reorder(t.Columns, t.ScreenOrder)
		for _, row := range t.Rows {
			reorder(row, t.ScreenOrder)
		}
	}
}

func reorder[T any](items []T, order []int) {
	before := slices.Clone(items[:len(order)])
	for to, from := range order {
		items[to] = before[from]
	}
}

// recordPicks replaces "Select all" in the input by its rows, so that a draft never selects a row that came later.
func recordPicks(v *Visit, t *page.Table, all [][]page.Cell) {
	v.In.Values.Del(t.Name + ".pick")
	v.In.Values.Del("pick")
	for _, row := range all {
		if row[0].Picked {
			v.In.Values.Add("pick", row[0].Pick)
		}
	}
}

// releasedHeadings are the first English headings of downloads that programs may read, where the screen's now differs.
var releasedHeadings = map[string]string{"firms": "Firm", "emissions": "Firm", "allocation": "Firm"}

// writeTable answers with all matching rows of a table as a file.
func writeTable(v *Visit, p *page.Page) {
	tables, r := pageTables(v, p)
	if t := Find(tables, func(t *page.Table) bool { return t.Name == v.In.Values.Get(DownloadKey) }); t != nil {
		if !t.Whole {
			t.Select(r)
		}
		if heading, ok := releasedHeadings[t.Name]; ok && v.Language == page.English {
			t.Columns[0] = heading
		}
		if v.In.Values.Has(totalsKey) {
			t.Rows = slices.Concat(t.Rows, t.Footer())
		}
		var content bytes.Buffer
		err := t.WriteCSV(&content)
		v.SendFile(t.Name+".csv", content.Bytes(), err)
	}
	if !v.Answered {
		v.NotFound()
		writeFailure(v)
	}
}
