package page

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

const (
	// ShortRows is the most rows that a table shows without search and sorting.
	ShortRows = 20
	// PageRows is the size of a page.
	PageRows = 50
	// ListButton names the controls of a list within a form. They post the form, so that ticks and texts are kept.
	// Their value is a query, which ApplyListButton reads.
	ListButton = "list.do"

	allPages = "all"
)

// ListRequest is what a reader asks of the lists of a page. A list's keys are its name followed by ".q", ".sort",
// ".page", ".pick" or ".by" and a column.
type ListRequest struct {
	Language Language
	Path     string
	Query    url.Values
}

// ApplyListButton changes a posted form's values as its list button asks, and reports whether one was pressed.
func ApplyListButton(values url.Values) bool {
	changes, _ := url.ParseQuery(values.Get(ListButton)) // a malformed pair changes nothing
	maps.Copy(values, changes)
	return values.Has(ListButton)
}

// Address returns the page's address with some values changed. Empty values are left out.
func (r ListRequest) Address(changes url.Values) string {
	query := url.Values{}
	maps.Copy(query, r.Query)
	maps.Copy(query, changes)
	maps.DeleteFunc(query, func(key string, _ []string) bool { return query.Get(key) == "" })
	return strings.TrimSuffix(r.Path+"?"+query.Encode(), "?")
}

// List is the state and the controls of a table that is searched, sorted and divided into pages.
type List struct {
	// InForm is set for the table of a Form. Any other has a search form of its own, which is sent to Action.
	InForm bool
	Action string
	// Kept are the values that a search must not lose.
	Kept    url.Values
	Search  string
	Filters []Field
	// Conditions are the search and the filters in words. They are empty if all rows match.
	Conditions []string
	// First and Last are the shown range of the Matching rows, counted from 1.
	First, Last, Matching, All int
	// Selected are the ticked rows that would otherwise be hidden.
	Selected [][]Cell
	// Headings sort by their columns.
	Headings, Pages       []ListControl
	Find, Clear, AllPages ListControl
	// PickAll ticks the matching rows of all pages, and PickNone clears every tick.
	PickAll, PickNone ListControl
}

// ListControl changes a list: a link with Href, a button with Value, or else plain text.
type ListControl struct {
	Text, Href, Value string
	Current           bool
	// Order is the attribute aria-sort of a heading.
	Order string
}

// Long reports whether the table needs the controls of a list.
func (t *Table) Long() bool { return !t.Whole && (t.Searchable || len(t.Rows) > ShortRows) }

// Paginate is Select, but keeps only the requested page, and adds the controls.
func (t *Table) Paginate(r ListRequest, inForm bool) {
	all := t.Rows
	l := &List{InForm: inForm, Action: r.Path + "#" + t.Anchor(), All: len(all), Filters: t.filters(r),
		Search: strings.TrimSpace(r.Query.Get(t.key("q")))}
	t.List = l
	t.Select(r)
	t.addSearch(r)
	t.addHeadings(r)
	if inForm {
		t.addPicking(r, all)
	}
	t.cutPage(r)
	shown := map[string]bool{}
	for _, row := range t.Rows {
		shown[row[0].Pick] = true
	}
	for _, row := range all {
		if row[0].Picked && !shown[row[0].Pick] {
			l.Selected = append(l.Selected, row)
		}
	}
}

// addPicking applies and offers the controls that tick many rows. The page then shows every ticked row, so that a form
// is never submitted with a row that the reader was not shown.
func (t *Table) addPicking(r ListRequest, all [][]Cell) {
	key := t.key("pick")
	switch r.Query.Get(key) {
	case "all":
		for _, row := range t.Rows {
			row[0].Picked = row[0].Pick != ""
		}
	case "none":
		for _, row := range all {
			row[0].Picked = false
		}
	}
	t.List.Kept.Set(key, "") // it applies once
	t.List.PickAll = t.control(r, r.Language.T("全选符合条件的%v行", "Select all %v that match", len(t.Rows)), key, "all")
	t.List.PickNone = t.control(r, r.Language.T("全部不选", "Clear the selection"), key, "none")
}

// Anchor is the ID of a list's heading.
func (t *Table) Anchor() string { return "list-" + t.Name }

func (t *Table) key(name string) string { return t.Name + "." + name }

// control sets pairs of keys and values. It returns to the first page unless they name another.
func (t *Table) control(r ListRequest, text string, pairs ...string) ListControl {
	changes := url.Values{t.key("page"): {""}}
	if r.Query.Get(t.key("page")) == allPages {
		changes.Set(t.key("page"), allPages)
	}
	for pair := range slices.Chunk(pairs, 2) {
		changes.Set(pair[0], pair[1])
	}
	if t.List.InForm {
		return ListControl{Text: text, Value: changes.Encode()}
	}
	return ListControl{Text: text, Href: r.Address(changes) + "#" + t.Anchor()}
}

func (t *Table) addSearch(r ListRequest) {
	l, cleared := t.List, []string{t.key("q"), ""}
	l.Kept = maps.Clone(r.Query)
	l.Kept.Del(t.key("q"))
	if l.InForm { // the form has its own address
		maps.DeleteFunc(l.Kept, func(key string, _ []string) bool { return !strings.HasPrefix(key, t.key("")) })
	} else {
		l.Kept.Del(t.key("page"))
	}
	if l.Search != "" {
		l.Conditions = append(l.Conditions, "“"+l.Search+"”")
	}
	for _, f := range l.Filters {
		l.Kept.Del(f.Name)
		cleared = append(cleared, f.Name, "")
		for _, o := range f.Options {
			if o.Value == f.Value {
				l.Conditions = append(l.Conditions, o.Label)
			}
		}
	}
	l.Find = t.control(r, r.Language.T("搜索", "Search"))
	l.Clear = t.control(r, r.Language.T("清除条件", "Clear the search"), cleared...)
}

// addHeadings makes the first click sort texts upwards and numbers downwards, and the next one the other way.
func (t *Table) addHeadings(r ListRequest) {
	sorted, descending := t.order(r)
	for column, name := range t.Headings() {
		next, order := column+1, ""
		switch {
		case column == sorted && descending:
			order = "descending"
		case column == sorted:
			next, order = -next, "ascending"
		case t.Numeric(column):
			next = -next
		}
		heading := ListControl{Text: name}
		if column == sorted || t.varies(column) {
			heading = t.control(r, name, t.key("sort"), strconv.Itoa(next))
		}
		heading.Order = order
		t.List.Headings = append(t.List.Headings, heading)
	}
}

func (t *Table) varies(column int) bool {
	return slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[column].Text != t.Rows[0][column].Text })
}

// cutPage keeps the requested page, or the nearest that exists.
func (t *Table) cutPage(r ListRequest) {
	l, key := t.List, t.key("page")
	l.First, l.Last, l.Matching = 1, len(t.Rows), len(t.Rows)
	pages := (l.Matching + PageRows - 1) / PageRows
	if pages <= 1 {
		return
	}
	if r.Query.Get(key) == allPages {
		l.AllPages = t.control(r, r.Language.T("分页显示", "Show in pages"), key, "")
		return
	}
	l.AllPages = t.control(r, r.Language.T("显示全部（便于打印）", "Show all rows, for example to print"), key, allPages)
	current, _ := strconv.Atoi(r.Query.Get(key))
	current = min(max(current, 1), pages)
	l.First, l.Last = (current-1)*PageRows+1, min(current*PageRows, l.Matching)
	t.Rows = t.Rows[l.First-1 : l.Last]
	add := func(text string, n int) {
		c := t.control(r, cmp.Or(text, strconv.Itoa(n)), key, strconv.Itoa(n))
		c.Current = n == current
		l.Pages = append(l.Pages, c)
	}
	if current > 1 {
		add(r.Language.T("上一页", "Previous"), current-1)
	}
	for n := 1; n <= pages; n++ {
		if distance := max(n-current, current-n); n == 1 || n == pages || distance <= 1 {
			add("", n)
		} else if distance == 2 {
			l.Pages = append(l.Pages, ListControl{Text: "…"})
		}
	}
	if current < pages {
		add(r.Language.T("下一页", "Next"), current+1)
	}
}
