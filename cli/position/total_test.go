package position

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/cli/internal/table"
)

func TestTotalsOfCountsAndPrices(t *testing.T) {
	cases := map[string][2]string{
		"volumes":      {"instrument,year,trades\nCEA,2023,5\n合计,,6", "add up to 5:"},
		"market_years": {"year,orders,trading_days,buyers\n2023,5,5,5\n合计,6,6,6", "2 problems"},
		"instruments":  {"instrument,close\nCEA,70\n合计,71", "column B is not checked"},
	}
	for _, l := range new(Position).tables() {
		c, ok := cases[l.name]
		if !ok {
			continue
		}
		read, err := table.Parse("f", []byte(c[0]), l.schema())
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(read.Err(), read.Notes); !strings.Contains(got, c[1]) {
			t.Errorf("%s: %s", l.name, got)
		}
	}
}
