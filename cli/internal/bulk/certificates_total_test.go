package bulk

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/cli/internal/table"
)

func TestTotalsOfCertificates(t *testing.T) {
	const file = "项目编号,月份,报文编号,已售,冻结,已注销,单位\n" +
		"000001,2024-01,G-91,9800,120200,,%s\n000001,2024-02,G-92,1250,98000,5,%[1]s\n合计,%s\n"
	for _, c := range [][3]string{ // the rows' unit, the total row, the result
		{"", ",,25050,319700", "add up to 11050 MWh"},
		{"", ",,11050,319700", "add up to 218200 MWh"},
		{"", ",,11050,218200,6", "add up to 5 MWh"},
		{"", ",,11050,218200,5", "<nil> [f: row 4 is a total]"},
		{"", ",,1105万千瓦时", "<nil>"},
		{"", ",,,,,,25050", "column H is not checked"},
		{"万千瓦时", ",,11050", "<nil>"},
		{"万千瓦时", ",,110500", "add up to 11050 万千瓦时"},
		{"万千瓦时", ",,11050,,,MWh", "add up to 11050 万千瓦时"},
	} {
		read, err := table.Parse("f", fmt.Appendf(nil, file, c[0], c[1]), table.Schema{Columns: Certificates.Columns})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(read.Err(), read.Notes); !strings.Contains(got, c[2]) {
			t.Errorf("%q: %s", c, got)
		}
	}
}
