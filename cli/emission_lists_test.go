package cli_test

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestEnrolReadsTheYearlyList(t *testing.T) {
	t.Parallel()
	y := year{Solo: clitest.NewSolo(t, "--parameter", "one.person=on")}
	y.does("region", "enrol entity-1 entity-2 --year 2024 --document L-1")
	y.does("region", "enrol entity-2 --end --year 2024 --document L-2 --reason closed")
	list := clitest.TextFile(t, y.asks("bank", "entities 2024 --csv"))
	y.does("region", "enrol --year 2025 --document L-3 --table", list)
	contains(t, y.asks("bank", "entities 2025 --json"), `"total":1,`, "entity-1")
	clitest.MustFail(t, exit.BadUsage, "--end ends every company",
		y.As("region", "emission", "enrol", "--end", "--year", "2025", "--document", "L-4", "--yes", "--table", list)...)
	contains(t, y.asks("bank", "entities 2019 --json"), `"total":0,`)
}

// testedBy writes the example of power with a laboratory for each carbon value.
func testedBy(t *testing.T, laboratory string) string {
	path := exampleSheet(t, t.TempDir(), "power", "year.csv")
	text, err := os.ReadFile(path)
	must(t, err)
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	must(t, err)
	for _, row := range rows {
		if slices.Contains(row, "fuels.bituminous.carbon") {
			row[slices.Index(rows[0], "laboratory")] = laboratory
		}
	}
	var changed strings.Builder
	must(t, csv.NewWriter(&changed).WriteAll(rows))
	must(t, os.WriteFile(path, []byte(changed.String()), 0o600))
	return path
}

func TestCompaniesThatNamedABody(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	y := year{Solo: clitest.NewSolo(t, "--parameter", "one.person=on")}
	laboratory, other, consultant := tx.PracticeUSCC(77), tx.PracticeUSCC(78), tx.PracticeUSCC(79)
	sheet := testedBy(t, laboratory)
	file := filepath.Join(filepath.Dir(sheet), "plan.txt")
	y.does("ministry", "edition publish --year 2025 --document E-1")
	y.does("region", "enrol entity-1 entity-2 --year 2025 --document L-1")
	contains(t, y.asks("region", "bodies --year 2025 --json"), `"total":0,`)
	y.Does("timekeeper", "clock", "set", "2026-01-25T09:00:00+08:00")
	for firm, months := range map[string]string{"entity-1": "1,2,3,4,5,6,7,8,9,10,11,12", "entity-2": "1"} {
		y.does(firm, "file facilities", sheet)
		y.does(firm, "file plan", sheet, "--file", file)
		y.does(firm, "file month --month", months, sheet)
	}
	for line := range strings.Lines(y.asks("region", "findings 2025 entity-1 --csv")) {
		if cells := strings.Split(line, ","); cells[0] == "entity-1" {
			y.does("region", "finding close --year 2025 --text late entity-1", cells[1])
		}
	}
	y.does("entity-1", "file report --declare", sheet, "--file", file, "--writer", consultant)
	y.does("ministry", "ban --name Lab --kind laboratory --term five-years --document X-1", laboratory)
	const list = "bodies --year 2025 --csv"
	for _, authority := range []string{"region", "ministry"} {
		contains(t, y.asks(authority, list), laboratory+",Lab,laboratory,true,2,", consultant+",,consultant,false,1,entity-1")
	}
	contains(t, y.asks("entity-2", list), ",true,1,entity-2")
	clitest.MustFail(t, exit.BadUsage, "confidential", "emission", "bodies", "--year", "2025", "--api", y.Address)

	y.does("entity-2", "file month --month 1", testedBy(t, other))
	y.does("ministry", "ban --name Lab --kind laboratory --term lifted --document X-2", laboratory)
	contains(t, y.asks("region", list), laboratory+",Lab,laboratory,false,1,entity-1", other+",,laboratory,false,1,entity-2")
}

func TestTrialNamesAllMissingValues(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	sheet := exampleSheet(t, t.TempDir(), "power", "year.csv")
	diesel := "unit-1,1,fuels.diesel.amount_at,fired\nunit-1,1,fuels.diesel.carbon_method,default\n" +
		"unit-1,1,fuels.diesel.ncv_method,default\n"
	text, err := os.ReadFile(sheet)
	must(t, err)
	row := func(start string) string {
		_, rest, _ := strings.Cut(string(text), "unit-1,"+start+",")
		rest, _, _ = strings.Cut(rest, "\n")
		return "unit-1," + start + "," + rest + "\n"
	}
	coal := row("1,fuels.bituminous.amount")
	diesel += strings.Replace(coal, "bituminous.amount,"+strings.Split(coal, ",")[3], "diesel.amount,10", 1)
	clitest.MustRun(t, "emission", "trial", edited(t, sheet, coal, coal+diesel))

	missing := []string{"facility,capacity", "1,hours", "1,generation", "3,fuels.bituminous.carbon", "12,fuels.bituminous.ncv_at"}
	for _, start := range missing {
		sheet = edited(t, sheet, row(start), "")
	}
	clitest.MustFail(t, exit.Failed, "5 problems:\n", "emission", "trial", sheet)
	for _, start := range missing {
		_, field, _ := strings.Cut(start, ",")
		clitest.MustFail(t, exit.Failed, field+" of power.", "emission", "trial", sheet)
	}
}
