package cli_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// paperDraft exports a draft, and adds the manual's example to it.
func paperDraft(t *testing.T) string {
	draft := filepath.Join(t.TempDir(), "draft")
	clitest.MustRun(t, "emission", "edition", "export", draft)
	manual, err := os.ReadFile("../docs/reference/editions.md")
	must(t, err)
	blocks := regexp.MustCompile("(?s)```json\n(.*?)```").FindAllSubmatch(manual, -1)
	for i, name := range []string{"additions.json", "steps.json"} {
		var file, added map[string]any
		text, err := os.ReadFile(filepath.Join(draft, name))
		must(t, err)
		must(t, json.Unmarshal(text, &file))
		must(t, json.Unmarshal(blocks[i][1], &added))
		for key, value := range added {
			if list, ok := value.([]any); ok {
				file[key] = append(file[key].([]any), list...)
			} else {
				maps.Copy(file[key].(map[string]any), value.(map[string]any))
			}
		}
		text, err = json.Marshal(file)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(draft, name), text, 0o600))
	}
	return draft
}

// paperSheet is a year in which a mill burns 10,000 t of coal a month, and so emits 228,000 t.
func paperSheet(t *testing.T) (sheet, evidence string) {
	dir := t.TempDir()
	text := "facility,period,field,value,method,rank,source,missing_rule,file\n,year,data_year,2025,,,,,\n" +
		"mill,facility,sector,造纸,,,,,\nmill,facility,started,2015-06-01,,,,,\n"
	for _, parameter := range []string{"paper.fuel.amount", "paper.month.output"} {
		text += ",plan," + parameter + ",,measured,1,scale,the highest month,\n"
	}
	for _, field := range []string{"fuels.bituminous.amount", "output"} {
		for month := 1; month <= 12; month++ {
			text += fmt.Sprintf("mill,%d,%s,10000,measured,1,,,scale.txt\n", month, field)
		}
	}
	sheet = filepath.Join(dir, "mill.csv")
	evidence = filepath.Join(dir, "scale.txt")
	must(t, os.WriteFile(sheet, []byte(text), 0o600))
	must(t, os.WriteFile(evidence, []byte("readings"), 0o600))
	return sheet, evidence
}

func TestSectorWithoutForms(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	sheet, _ := paperSheet(t)
	template := []string{"emission", "template", filepath.Join(t.TempDir(), "x.xlsx"), "--sector", "paper", "--year", "2025"}
	clitest.MustFail(t, exit.BadUsage, "no forms of paper for 2025", template...)
	clitest.MustFail(t, exit.BadUsage, "no forms of paper for 2025", "emission", "trial", sheet)
	clitest.MustFail(t, exit.BadUsage, "no invented plant of paper", "emission", "trial", "--sector", "paper")

	draft := paperDraft(t)
	clitest.MustFail(t, exit.BadUsage, "no invented plant of paper", append(template, "--edition", draft, "--example")...)
	clitest.MustRun(t, append(template, "--edition", draft, "--item", "fuels.diesel")...)
	additions := filepath.Join(draft, "additions.json")
	must(t, os.Rename(edited(t, additions, `"id":"paper.fuel","key":["fuel"]`, `"id":"paper.fuel"`), additions))
	clitest.MustFail(t, exit.BadUsage, `give it a "key"`, "emission", "trial", sheet, "--edition", draft)
	must(t, os.Rename(edited(t, additions, `"paper.facility"`, `"paper.mill"`), additions))
	clitest.MustFail(t, exit.BadUsage, "paper.facility is missing", "emission", "trial", sheet, "--edition", draft)
}

func TestPaperMillFromEvidenceToSurrender(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	y := year{Solo: clitest.NewSolo(t, "--instrument", "CEA25:2025:70.00", "--parameter", "one.person=on")}
	sheet, file := paperSheet(t)
	y.Does("registry", "account", "change", "entity-1", "--sector", "造纸", "--document", "S-1", "--cosign", y.key("region"))
	enrol := y.As("region", "emission", "enrol", "entity-1", "--year", "2025", "--document", "L-0", "--yes")
	clitest.MustFail(t, exit.Rejected, "the ministry first publishes an edition with them", enrol...)

	y.does("ministry", "edition publish --year 2025 --document E-1", paperDraft(t))
	y.does("region", "enrol entity-1 --year 2025 --document L-1")
	contains(t, y.asks("entity-1", "trial --edition ledger", sheet), "228,000", "paper only reports")
	y.does("entity-1", "file facilities", sheet)
	y.does("entity-1", "file plan", sheet, "--file", file)
	y.Does("timekeeper", "clock", "set", "2026-01-05T09:00:00+08:00")
	y.does("entity-1", "file month --month 1,2,3,4,5,6,7,8,9,10,11,12", sheet)
	y.does("region", "finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text late")
	y.does("entity-1", "file report --declare", sheet, "--file", file)
	y.does("region", "commission entity-1 --year 2025 --body verifier --document C-1")
	y.does("verifier", "verify entity-1 --year 2025 --file", file)
	y.does("region", "confirm entity-1 --year 2025 --tonnes 228,000 --document V-1")
	contains(t, y.asks("region", "status 2025 --csv"), "entity-1,done")
	contains(t, clitest.MustRun(t, y.As("registry", "query", "obligations", "2025", "--json")...), `"total":0`)

	warning := func(party, line string) string {
		return clitest.Run(y.As(party, append(strings.Fields(line), "--yes", "--stop-unusual")...)...).Err
	}
	contains(t, warning("ministry", "emission edition publish --year 2025 --document E-2 --dry-run"), "drops the forms of paper")
	contains(t, warning("region", "emission enforcement record entity-1 --year 2025 --offence late-surrender --fine 500,000.00 "+
		"--due 2026-03-01 --document F-0"), "had nothing to surrender")

	// The mill has an intensity, but needs no balance point.
	y.Does("ministry", "parameter", "set", "allocation.verified.2025", "paper", "--from", "2026-01-05")
	contains(t, y.asks("region", "status 2025 --csv"), "entity-1,obligation")
	contains(t, warning("registry", "year close 2025"), "The obligations of entity-1 for 2025 must be set first")
	y.Does("region", "obligation", "set", "--entity", "entity-1", "--year", "2025", "--tonnes", "228,000")
	y.does("region", "draw-table --ready --year 2025 --stage final --document T-1")
	y.does("registry", "issue-table 1 --year 2025 --cosign", y.key("region"))
	contains(t, y.asks("entity-1", "why entity-1 2025"), "final: 228,000 t")
	y.Does("registry", "force-surrender", "--entity", "entity-1", "--year", "2025", "--document", "F-1", "--cosign", y.key("region"))
	contains(t, clitest.MustRun(t, y.As("registry", "query", "obligations", "2025", "--json")...), `"surrendered":228000`)
}

func TestAccountWithoutSectorIsToldSo(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t)
	open := func(id string, n int, more ...string) clitest.Ran {
		args := []string{"account", "open", id, "--role", "entity", "--name", id, "--region", "region", "--uscc", tx.PracticeUSCC(n),
			"--proven", proven(t, s, id), "--yes", "--stop-unusual"}
		r := clitest.Run(s.As("registry", append(args, more...)...)...)
		if r.Code != 0 {
			t.Fatal(r.Err)
		}
		return r
	}
	contains(t, open("plant", 8).Err, "the sector of plant will be power")
	if r := open("mill", 9, "--sector", "造纸"); strings.Contains(r.Err, "power") {
		t.Errorf("a paper mill is told about power: %s", r.Err)
	}

	s.Does("verifier", "verification", "record", "--entity", "mill", "--year", "2023", "--tonnes", "300,000", "--report", s.Genesis)
	set := clitest.Run(s.As("region", "obligation", "set", "--entity", "mill", "--year", "2023", "--tonnes", "300,000", "--yes", "--stop-unusual")...)
	if set.Code == 0 || !strings.Contains(set.Err, "mill only reports for 2023") {
		t.Errorf("the obligation of a company that only reports was not stopped: %d, %s", set.Code, set.Err)
	}
}
