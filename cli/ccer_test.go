package cli_test

import (
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/internal/methodfile"
	"carbonledger/node/api"
	"carbonledger/node/export"
	"carbonledger/state/methodology"
	"carbonledger/tx/proof"
)

func shows(t *testing.T, out string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("%q is not in:\n%s", want, out)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestCCERMarket(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.VoluntaryMarket(t)
	ask := func(t *testing.T, words ...string) string {
		t.Helper()
		return clitest.MustRun(t, append(append([]string{"ccer"}, words...), "--api", s.Address)...)
	}
	t.Run("published figures", func(t *testing.T) {
		c, err := api.NewClient(api.ClientConfig{Addresses: []string{s.Address}})
		must(t, err)
		defer c.Close()
		rows, err := ccerdemo.Rows(t.Context(), c)
		must(t, err)
		for _, row := range rows {
			if !row.Equal {
				t.Errorf("%s: published %s, the ledger has %s", row.Name, row.Published, row.Ledger)
			}
		}
		if len(rows) != 23 {
			t.Errorf("%d figures", len(rows))
		}
	})
	t.Run("queries", func(t *testing.T) {
		for words, wanted := range map[string]string{
			"why ccer.000002.2022:1,201":                    "CCER.000002.2022:1201-3200|tonnes 428,500|exported_mwh|om * om_weight + bm * bm_weight",
			"show 2 --report 1":                             "tonnes 857,000|mwh sold as certificates 1200",
			"show 000010":                                   "project 000010|distance_km 36",
			"methodologies --on 2025-08-31":                 "CCER-07-001|6 of 6",
			"methodology CCER-01-001":                       "fuels[1].amount|total(fuels,",
			"projects --registered --limit 20 --all":        "000029 registered|29 of 29",
			"files --turn body --late --of owner-30":        "000030 0 published body 2025-02-13 true",
			"comments --project 2":                          "(public)",
			"products --project 2":                          "CCER.000002.2022 project 428,500 3,200 82.00 73.80 90.20",
			"issues --from 2025-08-01":                      "CCER.000010.2024 1 900000 900,000",
			"serials --beneficiary buyer-04":                "CCER.000002.2022:1201-3200|1 of 1",
			"bulletins --from 2025/3/20 --until 2025-03-20": "2,130 218,408.40|102.54",
			"totals --until 2025-03-06":                     "projects credited 9|issued 9,480,000",
			"green-certificates --project 2":                "2022-01 1200",
			"bodies":                                        "ccer-body-2 14",
			"grid-factors":                                  "east 0.7703 0.2030",
			"touched 2":                                     "CCER.000002.2022:1-1200",
		} {
			shows(t, ask(t, strings.Fields(words)...), strings.Split(wanted, "|")...)
		}
		if out := ask(t, "touched", "2"); strings.Contains(out, "holders") {
			t.Errorf("an anonymous reader sees holders:\n%s", out)
		}
		shows(t, clitest.MustRun(t, s.As("ccer-registry", "ccer", "touched", "2")...), "buyer-17 CCER.000002.2022 85,000")
		clitest.MustFail(t, exit.Failed, "has not been assigned", "ccer", "why", "CCER.000002.2022:3201", "--api", s.Address)
		clitest.MustFail(t, exit.BadUsage, "BATCH:NUMBER", "ccer", "why", "1201", "--api", s.Address)
	})
	t.Run("certificate", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "retirement.proof")
		ask(t, "certificate", "--cancellation", "R-2025-1", "--out", file)
		policy := clitest.TextFile(t, clitest.MustRun(t, "query", "policy", "--api", s.Address, "--genesis", s.Genesis))
		shows(t, clitest.MustRun(t, "prove", "verify", file, "--policy", policy), "verified", "CCER.000002.2022:1-1200", "Example City Marathon")
		text, err := os.ReadFile(file)
		must(t, err)
		parsed, err := proof.ParseStateReceipt(text)
		must(t, err)
		encode := base64.StdEncoding.EncodeToString
		forged := strings.Replace(string(text), encode(parsed.Proof), encode(bytes.Replace(parsed.Proof, []byte("R-2025-1"), []byte("R-2025-7"), 1)), 1)
		clitest.MustFail(t, exit.Failed, "commitment", "prove", "verify", clitest.TextFile(t, forged), "--policy", policy)
	})
	t.Run("audited copy", func(t *testing.T) {
		c := serveAudited(t, s, s.Publish())
		c.compareWithLive(s, []string{"ccer"}, map[string]string{
			"PROJECT": "2", "SERIAL": "CCER.000002.2022:1201", "CODE": "CCER-01-001", "ccer comments": "--project 2",
		})
		shows(t, openDesk(t, c.with()...).crawl()["ccer"], "Audited copy")
		// A certificate is passed on, so it must not get the whole log entry in place of an extract.
		certificate := c.with("ccer", "certificate", "--cancellation", "R-2025-1", "--out", filepath.Join(t.TempDir(), "proof"))
		clitest.MustFail(t, exit.Failed, "an audited copy cannot make: ask a validator", certificate...)
	})
	t.Run("export", func(t *testing.T) {
		v, err := s.Ledger.View()
		must(t, err)
		defer v.Close()
		dir := t.TempDir()
		_, err = export.Write(t.Context(), v, dir, export.Options{CSV: true, Parquet: true})
		must(t, err)
		for name, want := range map[string]string{
			"projects": "DEMO-000002,province,2024-09-02,2024-12-04,,false,857000", "files": "000002,1,registered,owner-02",
			"issues": "2025-03-06,CCER.000002.2023,1,428500,428500,1,true", "retirements": "1,1200,1200,R-2025-1,buyer-04,event",
			"bulletins": "2025-03-21,CCER.000009.2022,500,42749.00",
		} {
			text, err := os.ReadFile(filepath.Join(dir, "ccer_"+name+".csv"))
			must(t, err)
			shows(t, string(text), want)
		}
	})
}

func TestCCERCompute(t *testing.T) {
	t.Parallel()
	template := filepath.Join(t.TempDir(), "values.csv")
	clitest.MustRun(t, "ccer", "template", "CCER-01-001", "--year", "2024", "--out", template)
	text, err := os.ReadFile(template)
	must(t, err)
	filled := string(text)
	for name, value := range map[string]string{
		"exported_mwh": `"120,000"`, "imported_mwh": "９０００", "metered_alone": "是", "fuels[1].fuel": "天然气", "fuels[1].amount": "85",
		"fuels[1].ncv": "389.31", "fuels[1].carbon": "0.0153", "fuels[1].oxidation": "0.99",
	} {
		filled = strings.Replace(filled, ","+name+",", ","+name+","+value, 1)
	}
	solar := []string{"ccer", "compute", "CCER-01-001", "--grid", "northwest", "--table", clitest.TextFile(t, filled)}
	shows(t, clitest.MustRun(t, solar...), "tonnes 68,153", "project 1837.86048765")
	for _, c := range []struct {
		code        int
		want, flags string
	}{
		{exit.BadUsage, "given twice", "--value 2024:exported_mwh=1"},
		{exit.BadUsage, "YEAR:NAME=VALUE", "--value exported_mwh=1"},
		{exit.BadUsage, "give --grid", "--grid west"},
		{exit.Failed, "BAD_VALUE", "--value 2024:om_weight=1"},
		{exit.Failed, "(imported_mwh)", "--value 2023:exported_mwh=1"},
		{exit.Failed, "NOT_METERED_ALONE", "--value 2023:metered_alone=no"},
	} {
		clitest.MustFail(t, c.code, c.want, append(solar, strings.Fields(c.flags)...)...)
	}
}

func TestCCERComputeChecksLikeTheLedger(t *testing.T) {
	t.Parallel()
	const wind = "ccer compute CCER-01-002 --grid east --value 2023:imported_mwh=200 "
	const forest = "ccer compute CCER-14-001 --value 2021:biomass=10000 --value 2023:biomass=2000 "
	table := " --table " + clitest.TextFile(t, "year,name,value,meter\n2023,exported_mwh,150000,M-1\n")
	for _, c := range []struct {
		line string
		code int
		want string
	}{
		{wind + "--value 2023:exported_mwh=150000", exit.Done, "tonnes 72,900"},
		{wind + "--value 2023:exported_mwh=150000 --fact distance_km=3", exit.Failed, "NOT_FAR_ENOUGH_OFFSHORE"},
		{wind + "--value 2023:exported_mwh=150000000", exit.Failed, "outside 0 to"},
		{wind + "--value 2023:exported_mwh=150000 --fact capacity_mw=20000kW", exit.Done, "finding HIGH_OUTPUT"},
		{wind + "--value 2023:exported_mwh=150000 --fact capacity_mw=200 --from 2023-12-01", exit.Failed, "<= 200 * 744"},
		{wind + table, exit.BadUsage, "--ignore-column"},
		{wind + table + " --ignore-column meter", exit.Done, "tonnes 72,900"},
		{wind + "--table internal/ccervalues/testdata/ccer-long-notes.xlsx --sheet Absent", exit.BadUsage, "Absent"},
		{forest, exit.Failed, "PERIOD_GAP"},
		{forest + "--value 2022:biomass=-9000 --value 2022:fire=500", exit.Done, "V01 tonnes 2,500"},
		{forest + "--value 2022:biomass=1 --value 2022:fire=-50", exit.Failed, "fire is -50"},
	} {
		r := clitest.Run(strings.Fields(c.line)...)
		if shows(t, r.Out+r.Err, c.want); r.Code != c.code {
			t.Errorf("%s: exit code %d, want %d", c.line, r.Code, c.code)
		}
	}
	if help := clitest.MustRun(t, "ccer", "--help"); strings.Contains(help, "::") {
		t.Errorf("a heading has two colons:\n%s", help)
	}
}

func TestMethodologyFiles(t *testing.T) {
	t.Parallel()
	bundled := methodfile.Bundled().Methodologies
	for i := range bundled {
		if _, n := methodology.Compile(&bundled[i]); n != nil {
			t.Errorf("%s: %v", bundled[i].Code, n)
		}
	}
	const file = `{"methodologies": [{"code": "M", "version": "V01", "notice": {"in_force": "2024-01-01"},
		"conditions": [{"field": "size", "at_least": "3", "reason": "SMALL"}],
		"parameters": [{"name": "saved"}], "steps": [{"name": "reduction", "is": "saved * 2"}]}]}`
	run := func(text string) []string {
		return []string{"ccer", "compute", "M", "--file", clitest.TextFile(t, text), "--value", "2024:saved=10.7"}
	}
	shows(t, clitest.MustRun(t, run("\ufeff"+file)...), "tonnes 21")
	clitest.MustFail(t, exit.BadUsage, `unknown field "atleast"`, run(strings.Replace(file, "at_least", "atleast", 1))...)
	clitest.MustFail(t, exit.BadUsage, "line 3", run(strings.Replace(file, `"saved"}]`, `"saved"]`, 1))...)
	clitest.MustFail(t, exit.Failed, "BAD_FORMULA", run(strings.Replace(file, "saved * 2", "savd * 2", 1))...)
}
