package cli_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
)

// season is a ledger on which the province receives the vintage 2023 for its companies.
type season struct{ *clitest.Solo }

var anyHash = strings.Repeat("ab", 32)

func newSeason(t *testing.T, parameters ...string) season {
	t.Parallel()
	flags := []string{"--parameter", "allocation.province.since=2023", "--parameter", "obligation.deadline.2023=2024-01-31"}
	for _, p := range parameters {
		flags = append(flags, "--parameter", p)
	}
	return season{clitest.NewSolo(t, flags...)}
}

func (s season) do(party, line string, more ...string) {
	s.T.Helper()
	s.Does(party, append(strings.Fields(line), more...)...)
}

// withProvince returns a command of the registry that the province signs too.
func (s season) withProvince(line string) []string {
	return slices.Concat(strings.Fields(line), cosigners(s.Solo, "region"))
}

// allocate gives a company its result and obligation, and issues its allocation to the province.
func (s season) allocate(company string, emitted, allocated int) {
	s.T.Helper()
	result := fmt.Sprintf(" --entity %s --year 2023 --tonnes %d", company, emitted)
	s.do("verifier", "verification record --report "+anyHash+result)
	s.do("region", "obligation set"+result)
	s.issue(company, "final", "A-1", allocated)
}

func (s season) issue(company, stage, document string, tonnes int) {
	s.T.Helper()
	s.Does("registry", s.withProvince(fmt.Sprintf(
		"issue --to region --beneficiary %s --instrument CEA23 --stage %s --document %s --tonnes %d --table %s",
		company, stage, document, tonnes, anyHash))...)
}

func (s season) table(party, content string, command []string, code int, want ...string) {
	s.T.Helper()
	runTable(s.T, s.Solo, party, clitest.TextFile(s.T, content), command, code, want...)
}

func (s season) holds(party string, want int) {
	s.T.Helper()
	var got int
	for line := range strings.Lines(clitest.MustRun(s.T, s.As("registry", "query", "holdings", party, "--json")...)) {
		var page struct{ Holdings []struct{ Tonnes int } }
		if err := json.Unmarshal([]byte(line), &page); err != nil {
			s.T.Fatal(err)
		}
		for _, h := range page.Holdings {
			got += h.Tonnes
		}
	}
	if got != want {
		s.T.Errorf("%s holds %d t, want %d", party, got, want)
	}
}

const releaseCEA23 = "transfer-by-law --kind release --instrument CEA23 --document "

func TestReleaseTableBooksOnce(t *testing.T) {
	longtest.Slow(t)
	s := newSeason(t)
	s.allocate("entity-1", 900, 900)
	s.allocate("entity-2", 400, 400)
	const first, both = "entity,tonnes\nentity-1,300\n", "账户,释放量\nentity-1,300\nentity-2,400\n"
	release := s.withProvince(releaseCEA23 + "R-1")
	s.table("registry", first, release, exit.Done, "1 of 1 released\n", "If this is wrong: It is final.")
	s.table("registry", both, append(release, "--from", "region"), exit.Done, "2 of 2 released, 1 of them before")
	s.table("registry", both, release, exit.Done, "2 of 2 released, 2 of them before", "needs another document: entity-1\n")
	s.table("registry", "entity,tonnes\nentity-1,301\n", release, exit.Failed, "was released before as 300 t")
	s.table("registry", "entity,year,tonnes\nentity-1,2022,300\n", release, exit.Failed, "CEA23 is the vintage 2023")

	other := s.withProvince(releaseCEA23 + "R-2 --stop-unusual")
	s.table("registry", both, other, exit.Failed, "row 3, column B (释放量): region holds 0 t of CEA23 for entity-2")
	s.issue("entity-2", "adjustment", "A-2", 50)
	s.table("registry", first+"entity-2,50\n", other, exit.BadUsage, "300 t repeats that of document R-1")
	instalment := clitest.Run(s.As("registry", append(other, strings.Fields(
		"--from region --to entity-1 --tonnes 300 --yes --out "+t.TempDir()+"/second.tx")...)...)...)
	if instalment.Code != exit.Done || !strings.Contains(instalment.Err, "repeats that of document R-1") {
		t.Errorf("a script's second instalment: exit code %d, want only a warning in %s", instalment.Code, instalment.Err)
	}
	s.holds("entity-1", 300)
	s.holds("entity-2", 400)

	// After a further issue, an equal release is ordinary.
	s.issue("entity-1", "adjustment", "A-2", 300)
	s.table("registry", first, s.withProvince(releaseCEA23+"R1 --stop-unusual"), exit.BadUsage, "repeats that of document R-1")
	s.table("registry", first, other, exit.Done, "1 of 1 released\n")
	s.holds("entity-1", 600)
}

// LibreOffice keeps the apostrophe that precedes an all-digit credit code in a download.
func TestReleaseWorkbookOfAMergedCompany(t *testing.T) {
	s := newSeason(t)
	const code = "914200000000000030"
	s.do("registry", "account open mill --role entity --name Mill --region region --uscc "+code, "--proven", proven(t, s.Solo, "mill"))
	s.issue("mill", "final", "A-1", 500)
	file := workbook(t, [][]string{{"统一社会信用代码", "释放量"}, {"'" + code, "500"}})
	release := s.withProvince(releaseCEA23 + "R-1")
	runTable(t, s.Solo, "registry", file, release, exit.Done, "1 of 1 released\n")
	s.Does("registry", append(s.withProvince("account merge --from mill --to entity-1 --document M"),
		"--cosign", localnet.PartyKeyPath(s.Dir, "entity-1"))...)
	runTable(t, s.Solo, "registry", file, release, exit.Done, "1 of 1 released, 1 of them before")
	s.holds("entity-1", 500)
}

func TestReleaseIsNotRepeatedByTheNextProvince(t *testing.T) {
	s := newSeason(t)
	s.issue("entity-1", "pre", "A-1", 500)
	const rows = "entity,tonnes\nentity-1,500\n"
	s.table("registry", rows, s.withProvince(releaseCEA23+"R-1"), exit.Done, "1 of 1 released\n")
	w := world{Solo: s.Solo}
	s.do("ministry", "account open hunan --role region --name Hunan", "--proven", w.newKey("hunan", "hunan"),
		"--proven", w.newKey("hunan", "hunan-2"))
	hunan := cosigners(s.Solo, "hunan")
	s.Does("registry", append(s.withProvince("account change entity-1 --region hunan --document M"), hunan...)...)
	s.do("registry", "issue --to hunan --beneficiary entity-1 --instrument CEA23 --stage final --document A-2 --tonnes 1000 "+
		"--table "+anyHash, hunan...)
	s.table("registry", rows, append(strings.Fields(releaseCEA23+"R-1"), hunan...), exit.Done, "1 of 1 released, 1 of them before")
	s.holds("entity-1", 500)
}

func TestReleaseTableRefusesOtherTransfers(t *testing.T) {
	s := newSeason(t)
	for line, want := range map[string]string{
		"transfer-by-law --kind judicial":    "give --kind release",
		"transfer-by-law":                    "give --kind release",
		releaseCEA23 + "R-1 --to entity-1":   "--to is for a single operation",
		releaseCEA23 + "R-1 --freeze F-1":    "--freeze is for a single operation",
		releaseCEA23 + "R-1 --corrects 0123": "--corrects is for a single operation",
	} {
		s.table("registry", "entity,tonnes\nentity-1,300\n", strings.Fields(line), exit.BadUsage, want)
	}
}

func TestRefusedRowsAreNamedBeforeTheProvinceSigns(t *testing.T) {
	s := newSeason(t, "allocation.verified.2023=power")
	s.allocate("entity-1", 900, 900)
	s.allocate("entity-2", 400, 400)
	const held = "entity,tonnes\nentity-1,900\nentity-2,400\n"
	out := strings.Fields(releaseCEA23 + "R-1 --out " + t.TempDir() + "/signed.tx")
	s.table("registry", held, out, exit.Failed, "nothing was signed: 2 problems", "row 2: the ledger would refuse it",
		"row 3: the ledger would refuse it", "DUTY_FIRST", "force-surrender")

	force := s.withProvince("force-surrender --year 2023 --document F-1")
	s.table("registry", held, force, exit.Done, "2 of 2 forced\n")
	s.table("registry", held, force, exit.Done, "0 of 2 forced", "covered or deducted: entity-1, entity-2")
	s.holds("region", 0)
}

func TestForcedSurrendersAndDeductionsByTable(t *testing.T) {
	s := newSeason(t, "deduction.missing=on")
	s.allocate("entity-1", 900, 1000)
	s.allocate("entity-2", 400, 250)
	obligations := func() string { return clitest.MustRun(t, s.As("region", "query", "obligations", "2023", "--csv")...) }
	owing := obligations()
	force := s.withProvince("force-surrender --document F-1")
	s.table("registry", "账户,年度,欠缴量\nentity-1,2023,100\n", force, exit.Failed, "entity-1 owes 900 t for 2023, not 100 t")
	const listed = "entity,year,tonnes,action\n"
	s.table("registry", listed+"entity-1,2023,100,surrender\n", force, exit.Failed, "entity-1 owes 900 t for 2023, not 100 t")
	s.table("registry", listed+"entity-1,2023,1000,surrender\nentity-1,2022,5,hold\n", force, exit.Failed,
		"forcing entity-1 may take or release the allowances of its other row")
	s.table("registry", listed+"entity-1,2022,5,surrender\nentity-1,2023,1000,release\n", force, exit.Failed,
		"row 3, column D (action): forcing entity-1 may take")
	s.table("registry", "entity,year\nentity-1,2022\n", force, exit.Failed, "NO_OBLIGATION")
	s.table("registry", owing, force, exit.Done, "2 of 2 forced\n")
	s.table("registry", owing, force, exit.Done, "2 of 2 forced, 2 of them before", "no allowances to take: entity-2")
	s.holds("entity-1", 100)
	s.holds("region", 0)

	s.do("timekeeper", "clock set 2024-02-01T09:00:00+08:00")
	s.do("registry", "year close 2023")
	owing = obligations()
	deduct := strings.Fields("deduction record --document D-1")
	s.table("region", "entity,year,action\nentity-2,2023,hold\n", deduct, exit.BadUsage, `unknown column "action"`)
	s.table("region", owing, deduct, exit.Done, "1 of 2 recorded\n", "covered or deducted: entity-1")
	s.table("region", owing, deduct, exit.Done, "1 of 2 recorded, 1 of them before")
}

func TestRepeatedAdjustmentIsGross(t *testing.T) {
	s := newSeason(t)
	s.allocate("entity-1", 900_000, 900_000)
	s.allocate("entity-2", 900_000, 900_000)
	// With a cut, fewer tonnes arrive than the adjustment states.
	s.do("region", "emission enforcement record entity-2 --year 2022 --offence false-data --due 2024-02-28 --fine 5.00 --document E")
	s.do("region", "allocation cut --entity entity-2 --year 2023 --percent 50 --decision E --document C --reason refused")
	adjust := func(document string, more ...string) []string {
		const line = "issue --stage adjustment --to region --instrument CEA23 --stop-unusual --document "
		return append(s.withProvince(line+document), more...)
	}
	const rows = "entity,tonnes\nentity-1,-20000\nentity-2,30000\n"
	s.table("registry", rows, adjust("HB〔2025〕31号"), exit.Done, "2 of 2 issued\n")
	s.table("registry", rows, adjust("HB-32"), exit.BadUsage,
		"entity-1: -20,000 t repeats that of document HB〔2025〕31号", "entity-2: 30,000 t repeats that of document HB〔2025〕31号")
	s.table("registry", rows+"\n", adjust("HB[2025]31号"), exit.BadUsage, "repeats that of document HB〔2025〕31号")
	s.table("registry", rows, adjust("HB-32", "--beneficiary", "entity-1", "--tonnes=-20000"), exit.BadUsage, "--confirm-unusual -20,000")
	s.holds("region", 880_000+465_000)

	s.table("registry", rows, adjust("HB-32", "--beneficiary", "entity-1", "--tonnes=-20000", "--confirm-unusual", "-20,000"),
		exit.Done, "accepted at height")
	s.table("registry", "entity,tonnes\nentity-2,30000\n", adjust("HB-33"), exit.Done, "repeats", "1 of 1 issued\n")
	s.table("registry", "entity,tonnes,document\nentity-1,7,D-1\nentity-1,7,D-2\n",
		s.withProvince("issue --stage adjustment --to region --instrument CEA23 --stop-unusual"), exit.BadUsage, "document D-1")
}

func TestResultOfZeroIsGross(t *testing.T) {
	s := newSeason(t)
	s.allocate("entity-1", 900_000, 900_000)
	correct := func(more ...string) []string {
		line := "obligation correct --entity entity-1 --year 2023 --tonnes 0 --document V-2 --reason typo --yes --report " + anyHash
		return s.As("region", slices.Concat(strings.Fields(line), cosigners(s.Solo, "verifier"), more)...)
	}
	clitest.MustFail(t, exit.BadUsage, "Emissions of entity-1 in 2023: 0 t", correct("--stop-unusual")...)
	clitest.MustRun(t, correct("--out", t.TempDir()+"/script.tx")...)
	clitest.MustRun(t, correct("--stop-unusual", "--confirm-unusual", "0", "--pending", t.TempDir())...)
}

func TestRefusalsOfTheSeasonNameTheirRemedy(t *testing.T) {
	s := newSeason(t)
	s.allocate("entity-1", 900, 900)
	refused := func(party, line string, want ...string) {
		t.Helper()
		r := clitest.Run(s.As(party, append(strings.Fields(line), "--yes", "--pending", t.TempDir())...)...)
		for _, part := range want {
			if r.Code != exit.Rejected || !strings.Contains(r.Out, part) {
				t.Errorf("%s: exit code %d, want %q in %s", line, r.Code, part, r.Out)
			}
		}
	}
	const surrender = "surrender --instrument CEA23 --tonnes 900 --year 2023 --application S-1"
	refused("entity-1", surrender, "holding move", "transfer-by-law --kind release")
	s.Does("registry", s.withProvince(releaseCEA23+"R-1 --from region --to entity-1 --tonnes 900")...)
	s.do("entity-1", surrender)
	s.do("timekeeper", "clock set 2024-02-01T09:00:00+08:00")
	refused("registry", "year close 2023", "applications wait", "query applications --state submitted")
}
