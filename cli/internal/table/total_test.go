package table

import (
	"fmt"
	"testing"
)

func TestWhatATotalCovers(t *testing.T) {
	for rows, want := range map[string]string{
		"a,1\n合计,0":                       "!add up to 1 t",
		"a,100\n小计,100\nb,50\n合计,50":      "!add up to 150 t",
		"a,100\n合计,100\nb,50\n总计,50":      "!add up to 150 t",
		"a,1\n小计,1\nb,2\n小计,5":            "!add up to 2 t",
		"小计,1\na,1\n小计,5\nb,2":            "!add up to 2 t",
		"a,1\n合计,1\nb,2\n小计,2\nc,4\n合计,6": "1 2 4",
		"合计,0\na,1":                       "!add up to 1 t",
		"a,1\n小计,1\n合计,0":                 "!add up to 1 t",
		"a,1\n小计,1\n小计,0\nb,2\n小计,2":      "1 2",
		"合计,3\n小计,1\na,1\n小计,2\nb,2":      "1 2",
		"a,1\n小计,1\nb,2\n小计,2\n湖北合计,3\nc,4\n小计,4\n湖南合计,4\n总计,7": "1 2 4",
	} {
		expect(t, rows, amounts(t, []byte("账户,配额量\n"+rows), Tonnes, ""), want)
	}
}

func TestUnitsThatDifferFromTheHeader(t *testing.T) {
	for rest, want := range map[string]string{
		"\n合计（万吨）,8000": "!add up to 8000 t", "\n合计（万吨）,0.8": "8000", "\n合计（万元）,8000": "8000",
		"\n注：以上数量均为万吨": "!other than the header's", ",万吨": "!other than the header's",
		"\n注：产量均为万吨": "8000", "\n注：金额均为万元": "8000", "\n注：以上均为1000吨": "8000", ",吨": "8000",
	} {
		expect(t, rest, amounts(t, []byte("账户,配额量（吨）,备注\na,8000"+rest), Tonnes, ""), want)
	}
}

func TestIgnoredColumnDoesNotContradictAHeader(t *testing.T) {
	for content, want := range map[string]string{
		"账户,配额量（吨）,产量单位\na,8,万吨":   "8",
		"账户,配额量（吨）,UOM\na,8,万吨":    "8",
		"账户,配额量（吨）,说明\na,8,单位：万吨":  "8",
		"账户,配额量（吨）,Note\na,8,万吨":   "8",
		"账户,配额量（吨）,备注\na,8,万吨":     "!mentions a unit", // nobody has named this column
		"账户,配额量,UOM\na,8,万吨":       "!mentions a unit",
		"单位：吨\n账户,配额量,UOM\na,8,万吨": "!mentions a unit",
	} {
		for _, kind := range []Kind{Tonnes, Measure} {
			expect(t, content, amounts(t, []byte(content), kind, "t", "产量单位", "UOM", "说明", "note"), want)
		}
	}
}

func notesOf(t *testing.T, content []byte) string {
	t.Helper()
	table, err := Parse("f", content, Schema{Ignore: []string{"year"}, Columns: []Column{
		{Name: "name", Aliases: []string{"账户"}}, {Name: "value", Aliases: []string{"配额量"}, Kind: Tonnes},
	}})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(table.Notes)
}

func TestUncheckedTotalsAreNoted(t *testing.T) {
	for _, file := range []string{"name,value\na,1\n合计（500吨）,", "合计：500吨\nname,value\na,1"} {
		expect(t, file, notesOf(t, []byte(file)), "!column A is not checked")
	}
}
