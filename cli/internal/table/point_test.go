package table

import (
	"fmt"
	"strings"
	"testing"
)

func TestPointThatMaySeparateThousands(t *testing.T) {
	schema := Schema{Columns: []Column{{Name: "账户"}, {Name: "配额量", Kind: Measure}}}
	for content, want := range map[string]bool{
		"账户;配额量\na;150.000\nb;7":   true,
		"账户;配额量\na;150.000\nb;0.5": false,
		"账户,配额量\na,150.000":        false,

		string(rawWorkbook(t, amountCell, inline("150.000"))): true,
	} {
		table, err := Parse("f", []byte(content), schema)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(fmt.Sprint(table.Notes), "decimal point") != want {
			t.Errorf("%.40q: %v", content, table.Notes)
		}
	}
}
