package page

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	typed "carbonledger/cli/internal/parse"
	"carbonledger/tx"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"
)

// Ditto, as the first cell of a row, stands for that of the row above.
const Ditto = "〃"

// Select keeps the rows that match a request, in its order, and makes the totals theirs.
func (t *Table) Select(r ListRequest) {
	all := t.Rows
	for i := 1; i < len(all); i++ {
		if all[i][0].Text == Ditto { // the row above may not stay there
			all[i][0] = all[i-1][0]
		}
	}
	t.Rows = slices.Clone(all)
	for column := range t.Columns {
		if wanted := r.Query.Get(t.filterKey(r, all, column)); wanted != "" && hasCategories(all, column) {
			t.Rows = slices.DeleteFunc(t.Rows, func(row []Cell) bool {
				return !slices.ContainsFunc(row[column].categories(), func(o Option) bool { return o.Value == wanted })
			})
		}
	}
	if words := strings.Fields(strings.TrimLeft(r.Query.Get(t.key("q")), " '")); len(words) > 0 { // downloads quote long numbers
		for i := range words {
			words[i] = searchKey(words[i])
		}
		t.Rows = slices.DeleteFunc(t.Rows, func(row []Cell) bool { return !hasWords(row, words) })
	}
	if column, descending := t.order(r); column >= 0 {
		sortCells(t.Rows, func(row []Cell) Cell { return row[column] }, descending)
	}
	if len(t.Rows) < len(all) {
		t.retotal(all)
	}
}

func searchKey(s string) string { return plainNumber.Replace(typed.Key(s)) }

func hasWords(row []Cell, words []string) bool {
	texts := make([]string, 0, 3*len(row))
	for i := range row {
		c := &row[i]
		texts = append(texts, c.Text, c.Note, c.Keywords)
		for _, l := range c.Links {
			texts = append(texts, l.Text)
		}
	}
	text := searchKey(strings.Join(texts, "|"))
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}

// retotal adds up the remaining rows. A total that was not the sum of its column, such as a mean, is left out.
func (t *Table) retotal(all [][]Cell) {
	sum := func(rows [][]Cell, column int) (n int64) {
		for _, row := range rows {
			n += row[column].amount
		}
		return n
	}
	t.Totals = slices.Clone(t.Totals)
	for column, total := range t.Totals {
		format := func(n int64) string {
			if total.money {
				return bare(tx.Fen(n))
			}
			return bare(n)
		}
		if total.number && total.Text == format(sum(all, column)) {
			t.Totals[column].Text = format(sum(t.Rows, column))
		} else if total.number {
			t.Totals[column].Text = None
		}
	}
}

func (c *Cell) categories() []Option {
	if c.Categories == nil && c.Tag != nil && c.Text != "" {
		return []Option{{Value: c.Text, Label: c.Text}}
	}
	return c.Categories
}

func hasCategories(rows [][]Cell, column int) bool {
	return slices.ContainsFunc(rows, func(row []Cell) bool { return len(row[column].categories()) > 0 })
}

// filterKey names a column's filter. One that compares texts applies only in their language.
func (t *Table) filterKey(r ListRequest, rows [][]Cell, column int) string {
	key := t.key("by" + strconv.Itoa(column+1))
	if !slices.ContainsFunc(rows, func(row []Cell) bool { return row[column].Categories != nil }) {
		key += string(r.Language)
	}
	return key
}

// filters returns a field for each column that has a choice of categories.
func (t *Table) filters(r ListRequest) (all []Field) {
	for column, label := range t.Columns {
		if !hasCategories(t.Rows, column) {
			continue
		}
		f, seen := Field{Name: t.filterKey(r, t.Rows, column), Label: label}, map[string]bool{"": true}
		for _, row := range t.Rows {
			for _, o := range row[column].categories() {
				if !seen[o.Value] {
					seen[o.Value], f.Options = true, append(f.Options, o)
				}
			}
		}
		if f.Value = r.Query.Get(f.Name); !seen[f.Value] { // its last row has gone
			f.Options = append(f.Options, Option{Value: f.Value, Label: f.Value})
		}
		if len(f.Options) > 1 || f.Value != "" {
			sortCells(f.Options, func(o Option) Cell { return Cell{Text: o.Label} }, false)
			all = append(all, f)
		}
	}
	return all
}

// order returns the column to sort by, or -1 for the screen's own order.
func (t *Table) order(r ListRequest) (column int, descending bool) {
	n, _ := strconv.Atoi(r.Query.Get(t.key("sort")))
	if n < -len(t.Columns) || n > len(t.Columns) {
		return -1, false
	}
	return max(n, -n) - 1, n < 0
}

// sortCells sorts numbers by value and texts by pinyin. In either direction, texts follow numbers and empty cells are last.
func sortCells[T any](items []T, cell func(T) Cell, descending bool) {
	const number, text, empty = 0, 1, 2
	type keyed struct {
		item         T
		class, place int
		number       float64
		text         []byte
	}
	collator, buffer := collate.New(language.Chinese, collate.Loose), &collate.Buffer{}
	keys := make([]keyed, len(items))
	for i, item := range items {
		c, k := cell(item), keyed{item: item, class: empty, place: i}
		if n, err := strconv.ParseFloat(plainNumber.Replace(c.Text), 64); err == nil && c.number {
			k.class, k.number = number, n
		} else if c.Text != "" && c.Text != None {
			k.class, k.text = text, collator.KeyFromString(buffer, sortText(c.Text))
		}
		keys[i] = k
	}
	slices.SortFunc(keys, func(a, b keyed) int {
		order := cmp.Or(cmp.Compare(a.number, b.number), bytes.Compare(a.text, b.text))
		if descending {
			order = -order
		}
		return cmp.Or(a.class-b.class, order, a.place-b.place)
	})
	for i := range keys {
		items[i] = keys[i].item
	}
}

var (
	// placeReadings replaces characters that place names read unusually by homophones with a single reading.
	placeReadings = strings.NewReplacer("重庆", "崇庆", "长", "常", "厦门",
		"夏门", "西藏", "西葬", "沈", "审", "蚌埠", "泵埠", "六安", "陆安")
	numberInText = regexp.MustCompile(`\d+(,\d{3})*(\.\d+)?`)
)

// sortText prefixes each number with its count of digits, so that "No. 9" comes before "No. 10".
func sortText(s string) string {
	return numberInText.ReplaceAllStringFunc(placeReadings.Replace(typed.Fold(s)), func(n string) string {
		n = strings.TrimLeft(plainNumber.Replace(n), "0")
		whole, _, _ := strings.Cut(n, ".")
		return strconv.Itoa(100+len(whole)) + n
	})
}
