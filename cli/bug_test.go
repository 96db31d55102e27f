package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/bug"
)

func TestCommandSavesTheReportOfAPanic(t *testing.T) {
	var said strings.Builder
	reportPanic(fmt.Errorf("audit: %w", &bug.Report{Height: 7, Transaction: &bug.Transaction{ID: "ab"}}), &said)
	_, rest, _ := strings.Cut(said.String(), "keep ")
	path, _, _ := strings.Cut(rest, ", and see "+bug.Runbook)
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(said.String(), err)
	}
	defer os.Remove(path)
	var r bug.Report
	if err := json.Unmarshal(b, &r); err != nil || r.Height != 7 || r.Transaction.ID != "ab" || r.Program == "" {
		t.Errorf("%v\n%s", err, b)
	}
	if _, err := os.Stat(filepath.Join("..", bug.Runbook)); err != nil {
		t.Error(err)
	}
}
