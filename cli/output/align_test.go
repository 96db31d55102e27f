package output

import (
	"io"
	"strings"
	"testing"

	"carbonledger/tx"
)

func TestChineseTextIsAligned(t *testing.T) {
	table := Table{Columns: []string{"name", "role"}, Rows: [][]any{{"青岚（示例）", "entity"}, {"Bank", "bank"}}}
	var b strings.Builder
	want := "NAME          ROLE\n青岚（示例）  entity\nBank          bank\n"
	if err := table.PrintRows(&b); err != nil || b.String() != want {
		t.Errorf("got\n%s%v", &b, err)
	}
}

func TestCSVOpensInExcel(t *testing.T) {
	table := Table{Columns: []string{"name", "uscc", "tonnes"}, Rows: [][]any{{"=青岚", "914200001234567890", tx.Tonnes(-5)}}}
	var b strings.Builder
	want := "\ufeffname,uscc,tonnes\n'=青岚,'914200001234567890,-5\n"
	if err := table.Print(&b, io.Discard, Format{CSV: true, Excel: true}); err != nil || b.String() != want {
		t.Errorf("got %q, %v", &b, err)
	}
}
