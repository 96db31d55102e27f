package cli_test

import (
	"encoding/csv"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

// TestAuditToExcel: one command writes the workbook and says what is in it; the tables
// have the words of the other commands.
func TestAuditToExcel(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	audit := []string{"audit", s.Publish(), "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	dir := filepath.Join(t.TempDir(), "year")
	out := clitest.MustRun(t, append(audit, "--export", dir, "--sample", "2", "--seed", "2024")...)
	for _, want := range []string{"seed           2024", "sample_transactions  2     26", filepath.Join(dir, "carbonledger.xlsx")} {
		if !strings.Contains(out, want) {
			t.Errorf("the command does not say %q:\n%s", want, out)
		}
	}
	b, err := os.ReadFile(filepath.Join(dir, "transactions.csv"))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(string(b), "\ufeff"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var said []string
	for _, r := range rows {
		said = append(said, r[4])
	}
	for _, want := range []string{"record a listed trade: ", "record a deposit of ", "open the trading day "} {
		if !strings.Contains(strings.Join(said, "\n"), want) {
			t.Errorf("no transaction is told as %q:\n%s", want, strings.Join(said, "\n"))
		}
	}
	var found struct {
		Tables []struct {
			Table        string
			Rows         int
			Sampled_from *int
		}
	}
	err = json.Unmarshal([]byte(clitest.MustRun(t, append(audit, "--json", "--export", dir+"2", "--export-format", "xlsx")...)), &found)
	if err != nil || len(found.Tables) != 33 || found.Tables[0].Table != "trades" || found.Tables[0].Rows == 0 || found.Tables[0].Sampled_from != nil {
		t.Errorf("%+v, %v", found, err)
	}

	// What is wrong with the flags is said before the audit.
	clitest.MustFail(t, exit.BadUsage, "give it a directory", append(audit, "--sample", "2", "--seed", "x")...)
	clitest.MustFail(t, exit.BadUsage, "needs a --seed", append(audit, "--export", dir+"3", "--sample", "2")...)
	clitest.MustFail(t, exit.BadUsage, "needs a --seed", append(audit, "--export", dir+"3", "--seed", "2")...)
	clitest.MustFail(t, exit.BadUsage, "give a number of rows", append(audit, "--export", dir+"3", "--sample", "-1", "--seed", "2")...)
	clitest.MustFail(t, exit.BadUsage, "not with --follow", append(audit, "--export", dir+"3", "--dir", dir+"4", "--follow", "1s")...)
	clitest.MustFail(t, exit.BadUsage, "is not empty", append(audit, "--export", dir)...)
}
