package cli_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func proven(t *testing.T, s *clitest.Solo, party string) string {
	return provenIn(t, s, party, tx.Ed25519)
}

func provenIn(t *testing.T, s *clitest.Solo, party string, scheme tx.KeyScheme) string {
	t.Helper()
	key, err := tx.GenerateKey(scheme, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p, err := tx.ProveKey(s.Domain, party, key)
	if err != nil {
		t.Fatal(err)
	}
	return clitest.ProvenWord(&p)
}

func workbook(t *testing.T, rows [][]string) string {
	t.Helper()
	var b bytes.Buffer
	if err := table.WriteXLSX(&b, rows); err != nil {
		t.Fatal(err)
	}
	return clitest.TextFile(t, b.String())
}

// runTable runs a command with --table, and expects an exit code and parts of its output.
func runTable(t *testing.T, s *clitest.Solo, party, file string, command []string, code int, want ...string) {
	t.Helper()
	r := clitest.Run(s.As(party, slices.Concat(command, []string{"--table", file, "--yes", "--pending", t.TempDir()})...)...)
	for _, part := range want {
		if r.Code != code || !strings.Contains(r.Out+r.Err, part) {
			t.Fatalf("%v: exit code %d, want %d and %q in\n%s%s", command, r.Code, code, part, r.Out, r.Err[max(0, len(r.Err)-2000):])
		}
	}
}

// A script of release 0.1214.0 books these tables.
func TestTablesWithCellsThatAreNotRead(t *testing.T) {
	s := clitest.NewSolo(t)
	region := []string{"--cosign", localnet.PartyKeyPath(s.Dir, "region"), "--cosign", localnet.PartyKeyPath(s.Dir, "region-2")}
	for file, flags := range map[string]string{
		"total-formula.xlsx": "--dry-run",
		"unit-column.csv":    "--dry-run --ignore-column 产量 --ignore-column 单位",
	} {
		command := slices.Concat(issueFinal, region, strings.Fields(flags))
		runTable(t, s, "registry", filepath.Join("internal", "table", "testdata", file), command, exit.Done, "117,000")
	}
}

// openFirms opens accounts from an entity list, and returns their allocation table.
func openFirms(t *testing.T, s *clitest.Solo, n int) [][]string {
	list := [][]string{{"重点排放单位名录"}, {"序号", "企业名称", "统一社会信用代码", "账户", "行业", "公钥"}}
	allocation := [][]string{{"2023年度配额分配表"}, {"单位：万吨"}, {"序号", "企业名称", "统一社会信用代码", "配额量", "备注"}}
	for i := range n {
		id, code := fmt.Sprint("firm-", i), tx.PracticeUSCC(100+i)
		list = append(list, []string{fmt.Sprint(i + 1), fmt.Sprintf("青岚（示例）\n第%d电厂", i), code, id, "发电", proven(t, s, id)})
		allocation = append(allocation, []string{fmt.Sprint(i + 1), fmt.Sprintf("青岚(示例)第%d电厂", i), code, "1.25"})
	}
	open, file := strings.Fields("account open --role entity --region region"), workbook(t, list)
	runTable(t, s, "registry", file, open, exit.Done, fmt.Sprintf("%d of %d opened\n", n, n))
	runTable(t, s, "registry", file, open, exit.Done, fmt.Sprintf("opened, %d of them before", n))
	return allocation
}

var issueFinal = strings.Fields("issue --stage final --instrument CEA23 --document HB-1")

func TestAllocationWorkbook(t *testing.T) {
	s := clitest.NewSolo(t)
	file := workbook(t, append(openFirms(t, s, 120), []string{"合计", "", "", "150"}))
	issue, before := slices.Concat(issueFinal, cosigners(s, "region")), s.Submits
	runTable(t, s, "registry", file, issue, exit.Done, "120 of 120 issued\n", "in all 120 operations, 1,500,000 t")
	runTable(t, s, "registry", file, issue, exit.Done, "120 of 120 issued, 120 of them before")
	if s.Submits != before+1 {
		t.Errorf("%d transactions, want one that each person signed once", s.Submits-before)
	}
	if out := clitest.MustRun(t, s.As("registry", "query", "holdings", tx.PracticeUSCC(219), "--json")...); !strings.Contains(out, `"tonnes":12500,`) {
		t.Errorf("holdings: %s", out)
	}
}

func TestTableProblemsAndRetry(t *testing.T) {
	longtest.Slow(t)
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		rows, issue := openFirms(t, s, 6), slices.Concat(issueFinal, cosigners(s, "region"))
		before := s.Submits
		runTable(t, s, "registry", workbook(t, append(slices.Clone(rows[:4]),
			rows[3], []string{"", "别家", rows[4][2], "1"}, []string{"", "", "9.142E+17", "1"}, []string{"", "", rows[5][2], "9000"},
			[]string{"", "", tx.PracticeUSCC(7), "1"}, []string{"", "", rows[6][2], "8000"},
		)), issue, exit.Failed, "nothing was signed: 6 problems", "row 5: CEA23 of firm-0 by document HB-1 is also in row 4",
			"row 6, column B (企业名称): the account firm-1 is named", "row 7, column C", "row 8: the ledger would refuse it",
			"has no account", "row 10: the ledger would refuse it")
		runTable(t, s, "registry", workbook(t, rows), issueFinal, exit.Failed, "MISSING_COSIGNATURE")
		if s.Submits != before {
			t.Fatal("a table with problems was sent")
		}

		s.Set(func() { s.Lost = api.ErrUnknownOutcome })
		runTable(t, s, "registry", workbook(t, rows[:5]), append(issue, "--timeout", "3s"), exit.Unknown, "carbonledger submit")
		s.Set(func() { s.Lost = nil })

		// The rest is signed by each institution on its own machine.
		dir := t.TempDir()
		first, second := filepath.Join(dir, "first"), filepath.Join(dir, "second")
		runTable(t, s, "registry", workbook(t, rows), append(issueFinal, "--out", first), exit.Done, "4 of 6 signed, 2 issued before")
		clitest.MustRun(t, "cosign", first, "--out", second, "--genesis", s.Genesis, "--yes",
			"--key", localnet.PartyKeyPath(s.Dir, "region"), "--cosign", localnet.PartyKeyPath(s.Dir, "region-2"))
		clitest.MustRun(t, "submit", second, "--api", s.Address)
		runTable(t, s, "registry", workbook(t, rows), issue, exit.Done, "6 of 6 issued, 6 of them before")
		rows[3][3] = "2"
		runTable(t, s, "registry", workbook(t, rows), issue, exit.Failed, "was issued before as 12500 t")
	})
}

func TestLongTableIsPreparedInParts(t *testing.T) {
	s, list := clitest.NewSolo(t), "uscc,name,proven\n"
	for i := range 400 {
		list += fmt.Sprintf("%s,Firm %d,%s\n", tx.PracticeUSCC(100+i), i, proven(t, s, tx.PracticeUSCC(100+i)))
	}
	file, open := clitest.TextFile(t, list), strings.Fields("account open --role entity --region region --table")
	out := clitest.MustRun(t, s.As("registry", append(open, file, "--prepare", "--yes", "--pending", t.TempDir())...)...)
	ids := regexp.MustCompile(`carbonledger approve (\w+)`).FindAllStringSubmatch(out, -1)
	if len(ids) != 2 || !strings.HasSuffix(out, "400 of 400 prepared\n") {
		t.Fatal(out)
	}
	for _, id := range ids {
		clitest.MustRun(t, "approve", id[1], "--yes", "--pending", t.TempDir(), "--api", s.Address, "--genesis", s.Genesis,
			"--party", "registry", "--key", localnet.PartyKeyPath(s.Dir, "registry-2"))
	}
	runTable(t, s, "registry", file, open[:len(open)-1], exit.Done, "400 of 400 opened, 400 of them before")
}

// These accounts fit one transaction by size, but their SM2 key proofs are too much work.
func TestTableIsSplitByWork(t *testing.T) {
	s, list := clitest.NewSolo(t), "uscc,name,proven\n"
	for i := range 40 {
		list += fmt.Sprintf("%s,F%d,", tx.PracticeUSCC(100+i), i)
		for range 8 {
			list += ";" + provenIn(t, s, tx.PracticeUSCC(100+i), tx.SM2)
		}
		list += "\n"
	}
	open := strings.Fields("account open --role entity --region region")
	runTable(t, s, "registry", clitest.TextFile(t, list), open, exit.Done, "40 of 40 opened")
	if booked := s.Ledger.Head().Transactions; booked != 2 {
		t.Errorf("%d transactions", booked)
	}
}

func TestComplianceTables(t *testing.T) {
	s := clitest.NewSolo(t)
	twice := func(party, command, content, done string) {
		t.Helper()
		file := clitest.TextFile(t, content)
		if err := os.WriteFile(filepath.Join(filepath.Dir(file), "report.pdf"), []byte("report"), 0o600); err != nil {
			t.Fatal(err)
		}
		runTable(t, s, party, file, strings.Fields(command), exit.Done, "2 of 2 "+done+"\n")
		runTable(t, s, party, file, strings.Fields(command), exit.Done, "2 of 2 "+done+", 2 of them before")
	}
	twice("verifier", "verification record --year 2023年", "账户,排放量,核查报告\nentity-1,900,report.pdf\nentity-2,800,"+strings.Repeat("ab", 32), "recorded")
	runTable(t, s, "region", clitest.TextFile(t, "entity,year,due\nentity-1,2023,901\n"), []string{"obligation", "set"},
		exit.Failed, "row 2: the ledger would refuse it", "DIFFERS_FROM_VERIFIED")
	twice("region", "obligation set", "entity;year;due\nentity-1;2023;900\nentity-2;2023;800\n", "set")
	twice("registry", strings.Join(slices.Concat(issueFinal, cosigners(s, "region")), " "), "entity,tonnes\nentity-1,900\nentity-2,800\n", "issued")
	for _, entity := range []string{"entity-1", "entity-2"} {
		s.Does(entity, "surrender", "--instrument", "CEA23", "--tonnes", "800", "--year", "2023", "--application", "S-1")
	}
	twice("region", "application decide", "账户,申请编号,审核结果,理由\nentity-1,S-1,同意,\nentity-2,S-1,驳回,材料不全\n", "decided")
	runTable(t, s, "region", clitest.TextFile(t, "applicant,application\nentity-2,S-1\nentity-1,S-2\n"),
		[]string{"application", "decide", "--approve"}, exit.Failed, "entity-2/S-1 is already refused", "no application entity-1/S-2")
}

func TestHolidays(t *testing.T) {
	o := clitest.NewOffline(t)
	want := tx.SetCalendar{Year: 2025, Closed: []tx.Day{20250101, 20250131, 20250203}, Working: []tx.Day{20250126}}
	for _, flags := range [][]string{
		{"--closed", "2025/1/1、2025/1/31 2025.2.1，20250203", "--working", "2025年1月26日"},
		{"--table", clitest.TextFile(t, "2025-01-01\r\n2025-01-31至2025-02-03\r\n"), "--working", "2025-01-26"},
		{"--table", clitest.TextFile(t, "2025-01-01\n2025-01-31,2025-02-03\n"), "--working", "2025-01-26"},
		{"--table", clitest.TextFile(t, "日期,备注\n2025-01-01,不补班\n2025-01-31至2025-02-03,放假调休\n"),
			"--working", "2025-01-26"},
		{"--table", clitest.TextFile(t, "2025年放假安排\n节日,日期,类型\n元旦,2025/1/1,休\n春节,2025/1/26,班\n春节,2025/1/31~2025/2/3,休\n")},
		{"--table", clitest.TextFile(t, "start,end,isOffDay\n2025-01-01,,true\n2025-01-26,,false\n2025-01-31,2025-02-03,true\n")},
	} {
		if got := o.Body("ministry", append([]string{"calendar", "set", "2025"}, flags...)...).Operations[0].GetSetCalendar(); !got.Equal(&want) {
			t.Errorf("%v: signed %v", flags, got)
		}
	}
	clitest.MustFail(t, exit.BadUsage, "row 2, column A (date): 2024-12-31 is not in 2025",
		o.As("ministry", "calendar", "set", "2025", "--table", clitest.TextFile(t, "date\n2024-12-31\n"))...)
	for content, want := range map[string]string{
		"2025-01-01,2025-01-01\n2025-01-28,2025-02-04\n": "line 2: 2025-01-28 and 2025-02-04 may be the first and last day",
		"2025/1/28 2025/2/4; 2025/10/1 2025/10/8":        "may be the first and last day",
		"日期,备注\n2025-01-01,不补班\n2025-01-26,补班\n":         `row 3: "补班" mentions a working day`,
		"节日,日期\n春节调休,2025-01-26\n":                       "mentions a working day",
	} {
		clitest.MustFail(t, exit.BadUsage, want, o.As("ministry", "calendar", "set", "2025", "--table", clitest.TextFile(t, content))...)
	}
}

func TestYearInHeader(t *testing.T) {
	s := clitest.NewSolo(t)
	file := clitest.TextFile(t, "账户,应清缴量（2023年度）\nentity-1,8\n")
	runTable(t, s, "region", file, []string{"obligation", "set", "--year", "2022"}, exit.Failed, "the column is for 2023, not 2022")
}

func TestDeskRequestIsNamed(t *testing.T) {
	s := clitest.NewSolo(t)
	file := clitest.TextFile(t, "\ufeff{\r\n  \"format\": \"carbonledger-signature-request/1\",\r\n  \"transactions\": []\r\n}")
	for _, args := range [][]string{
		{"show", file}, s.As("registry", "cosign", file, "--out", file+".tx"), {"submit", file, "--api", s.Address},
	} {
		if got := clitest.Run(args...); got.Code == 0 || !strings.Contains(got.Err, "a signature request from a desk") {
			t.Errorf("%v: %+v", args, got)
		}
	}
}

func TestTypedValues(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("ministry", "account", "open", "hb", "--role", "region", "--name", "湖北省生态环境厅",
		"--proven", proven(t, s, "hb"), "--proven", proven(t, s, "hb"))
	const code = "91420000MA4KXRK357"
	open := func(uscc string) []string {
		return []string{
			"account", "open", "plant", "--role", "entity", "--name", "青岚\u200b热电", "--region", "湖北", "--sector", "发电、水泥",
			"--uscc", uscc, "--proven", proven(t, s, "plant"),
		}
	}
	clitest.MustFail(t, exit.BadUsage, "a spreadsheet rounded it", s.As("registry", open("9.142E+17")...)...)
	s.Does("registry", open(strings.ToLower(code))...)
	s.Does("bank", "deposit", "--to", code, "--yuan", "¥１,２５０.５")
	for query, want := range map[string]string{
		"party " + code: "power,cement", "parties --region 湖北省": "青岚热电", "money " + strings.ToLower(code): "1,250.50",
	} {
		if out := clitest.MustRun(t, s.As("registry", strings.Fields("query "+query)...)...); !strings.Contains(out, want) {
			t.Errorf("query %s: %s", query, out)
		}
	}
	if help := clitest.MustRun(t, "account", "open", "--help"); !strings.Contains(help, code) {
		t.Errorf("the example has no valid code: %s", help)
	}
}

func TestTransactionSavedAsText(t *testing.T) {
	s := clitest.NewSolo(t)
	raw, err := os.ReadFile(s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "5"))
	if err != nil {
		t.Fatal(err)
	}
	for want, content := range map[string]string{
		"line endings were converted": strings.ReplaceAll(string(raw), "\n", "\r\n"), "saved as text": "\xff\xfe" + string(raw),
	} {
		clitest.MustFail(t, exit.BadUsage, want, "submit", clitest.TextFile(t, content), "--api", s.Address)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "A.TX"), raw, 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.MustRun(t, "submit", dir, "--api", s.Address)
}
