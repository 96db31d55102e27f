package bulk

import (
	"strings"
	"testing"

	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

func TestRefusedRowNamesTheRemedy(t *testing.T) {
	for reason, want := range map[tx.Reason]string{tx.NotThroughProvince: "--to PROVINCE", tx.BadProof: `"keys prove"`} {
		read, err := table.Parse("f", []byte("entity\nplant\n"), table.Schema{Columns: []table.Column{{Name: "entity"}}})
		if err != nil {
			t.Fatal(err)
		}
		Refuse([]Item{{Row: read.Rows[0]}}, &tx.Rejection{Reason: reason})
		if err := read.Err(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", reason, err)
		}
	}
}
