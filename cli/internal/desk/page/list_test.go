package page

import (
	"net/url"
	"strings"
	"testing"

	"carbonledger/tx"
)

func request(query string) ListRequest {
	values, _ := url.ParseQuery(query)
	return ListRequest{Language: English, Path: "/p", Query: values}
}

func firstCells(t *Table) string {
	var all []string
	for _, row := range t.Rows {
		all = append(all, row[0].Text)
	}
	return strings.Join(all, " ")
}

func TestSelect(t *testing.T) {
	for query, want := range map[string]string{
		"":                             "武汉10号 重庆 安庆（集团） 武汉9号 = 1,005.50 7.1",
		"l.sort=1":                     "安庆（集团） 重庆 武汉9号 武汉10号 = 1,005.50 7.1",
		"l.sort=2":                     "武汉9号 重庆 武汉10号 安庆（集团） = 1,005.50 7.1",
		"l.sort=-2":                    "武汉10号 重庆 武汉9号 安庆（集团） = 1,005.50 7.1",
		"l.sort=-99999999999999999999": "武汉10号 重庆 安庆（集团） 武汉9号 = 1,005.50 7.1",
		"l.q=武汉":                       "武汉10号 武汉9号 = 996.00 –",
		"l.q=９号\u3000武汉":               "武汉9号 = −4.00 –",
		"l.q=安庆(集团)":                   "安庆（集团） = 0.00 –",
		"l.q=ｍａ４ｋ":                     "重庆 = 9.50 –",
		"l.q=1000":                     "武汉10号 = 1,000.00 –",
		"l.q=武汉&l.by4en=Late":          "武汉9号 = −4.00 –",
		"l.q=武汉&l.by4zh=逾期&m.q=x":      "武汉10号 武汉9号 = 996.00 –",
		"l.q=.*":                       " = 0.00 –",
	} {
		l := NewTable("", "Name|Yuan|Mean|Status")
		l.Name = "l"
		l.Row("武汉10号", tx.Fen(100_000), Decimal("7"), Tag("Open", ""))
		l.Row(Cell{Text: "重庆", Keywords: "91MA4K"}, tx.Fen(950), Decimal("7"), Tag("Late", Bad))
		l.Row("安庆（集团）", nil, Decimal("7"), Tag("Open", ""))
		l.Row("武汉9号", tx.Fen(-400), Decimal("7.4"), Tag("Late", Bad))
		l.Total("Total", tx.Fen(100_550), Decimal("7.1"), "")
		l.Select(request(query))
		if got := firstCells(l) + " = " + l.Totals[1].Text + " " + l.Totals[2].Text; got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestPlaceNamesSortByPinyin(t *testing.T) {
	want := "安徽 蚌埠 长沙 重庆 大连 山东 上海 沈阳 四川 西藏 厦门 浙江"
	names := strings.Fields(want)
	for _, descending := range []bool{true, false} {
		sortCells(names, func(s string) Cell { return Cell{Text: s} }, descending)
		if got := strings.Join(names, " "); (got == want) == descending {
			t.Errorf("descending %v: %s", descending, got)
		}
	}
}

func TestPages(t *testing.T) {
	for number, want := range map[string][2]int{"": {1, 50}, "x": {1, 50}, "-1": {1, 50}, "2": {51, 100}, "9": {101, 101}, "all": {1, 101}} {
		l := &Table{Name: "l", Columns: []string{"Entry", "N"}}
		l.Row("entry", 1)
		for n := 2; n <= 101; n++ {
			l.Row(Ditto, n)
		}
		l.Paginate(request("year=2023&m.q=other&l.page="+number), false)
		got := [2]int{int(l.Rows[0][1].amount), int(l.Rows[len(l.Rows)-1][1].amount)}
		if got != want || [2]int{l.List.First, l.List.Last} != want || l.Rows[0][0].Text != "entry" {
			t.Errorf("page %q has the rows %v, want %v: %s", number, got, want, firstCells(l))
		}
		const others = "m.q=other&year=2023"
		if sort := l.List.Headings[1].Href; !strings.Contains(sort, "l.sort=-2&"+others) || l.List.Kept.Encode() != others {
			t.Errorf("the controls lose another list's state: %s, %v", sort, l.List.Kept)
		}
	}
}
