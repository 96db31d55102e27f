package table

import "testing"

func TestWhatATotalCovers(t *testing.T) {
	for rows, want := range map[string]string{
		"a,1\n合计,0":                  "!add up to 1 t",
		"合计,0\na,1":                  "!add up to 1 t",
		"a,1\n小计,1\n合计,0":            "!add up to 1 t",
		"a,1\n小计,1\n小计,0\nb,2\n小计,2": "1 2",
		"合计,3\n小计,1\na,1\n小计,2\nb,2": "1 2",
		"a,1\n小计,1\nb,2\n小计,2\n湖北合计,3\nc,4\n小计,4\n湖南合计,4\n总计,7": "1 2 4",
	} {
		expect(t, rows, amounts(t, []byte("账户,配额量\n"+rows), Tonnes, ""), want)
	}
}
