package desk_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"mime/multipart"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/workbook"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// tableReader is a command and the form that stands for it. FILE is the table in both.
type tableReader struct {
	n                       *network
	p                       *person
	command, screen, fields string
}

func (r tableReader) with(flags, fields string) tableReader {
	r.command, r.fields = r.command+" "+flags, r.fields+" "+fields
	return r
}

// postFolder is post with a folder, whose files a browser names by their paths.
func (p *person) postFolder(screen, folder string, pairs ...string) shown {
	r := p.request(screen, pairs...)
	var files bytes.Buffer
	w := multipart.NewWriter(&files)
	_, boundary, _ := strings.Cut(r.Header.Get("Content-Type"), "boundary=")
	must(p.t, w.SetBoundary(boundary))
	parent := os.DirFS(filepath.Dir(folder))
	must(p.t, fs.WalkDir(parent, filepath.Base(folder), func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(parent, name)
		must(p.t, err)
		part, err := w.CreateFormFile("folder", name)
		must(p.t, err)
		_, err = part.Write(content)
		return err
	}))
	files.WriteString("\r\n")
	r.ContentLength, r.Body = r.ContentLength+int64(files.Len()), io.NopCloser(io.MultiReader(&files, r.Body))
	return p.do(r)
}

// agree gives a table to both. They must make the same operations or, if a refusal is given, both refuse with it.
func (r tableReader) agree(t *testing.T, file string, refusal ...string) (operations []tx.Operation) {
	t.Helper()
	words := func(s string) []string { return strings.Fields(strings.ReplaceAll(s, "FILE", file)) }
	out := filepath.Join(t.TempDir(), "out")
	ran := clitest.Run(r.n.As(r.p.party, words(r.command+" --yes --out "+out)...)...)
	answer := r.p.postFolder("en/"+r.screen, filepath.Dir(file), words(r.fields)...)
	written, err := filepath.Glob(out + "*")
	must(t, err)
	_, id, proposed := strings.Cut(answer.path, "/check/")
	if want := len(refusal) == 0; proposed != want || len(written) > 0 != want {
		t.Fatalf("%s, expecting %q:\ncommand: %s\ndesk: %s", r.command, refusal, ran.Err, answer.text())
	}
	contains(t, ran.Err, refusal...)
	if contains(t, answer.text(), refusal...); !proposed && strings.Contains(answer.text(), " --") {
		t.Errorf("the desk names a flag: %s", answer.text())
	}
	slices.SortStableFunc(written, func(a, b string) int { return len(a) - len(b) })
	for _, name := range written {
		raw, err := os.ReadFile(name)
		must(t, err)
		decoded, err := tx.DecodeUnsigned(raw)
		must(t, err)
		operations = append(operations, decoded.Body.Operations...)
	}
	got := r.p.proposedOperations(id)
	if !slices.EqualFunc(got, operations, func(a, b tx.Operation) bool { return a.Equal(&b) }) {
		t.Fatalf("%s:\ncommand: %v\ndesk:    %v", r.command, operations, got)
	}
	return operations
}

func putFile(t *testing.T, dir, name, content string) string {
	file := filepath.Join(dir, name)
	must(t, os.MkdirAll(filepath.Dir(file), 0o700))
	must(t, os.WriteFile(file, []byte(content), 0o600))
	return file
}

func TestListsAgreeWithTheirCommands(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, dir := newNetwork(t, ""), t.TempDir()
	record := "verifier verification record --year 2023 --report " + zeroHash
	n.run(record+" --entity entity-1 --tonnes 82000", record+" --entity entity-2 --tonnes 35000")
	putFile(t, dir, "a/report.pdf", "first")
	report := putFile(t, dir, "b/report.pdf", "second")
	csv := func(content string) string { return putFile(t, dir, "table.csv", content) }
	issue := tableReader{n, n.person("registry"), "issue --table FILE", "allocation", "sheet-content @FILE"}
	due := tableReader{n, n.person("region"), "obligation set --table FILE", "allocation/obligations", issue.fields}
	verified := tableReader{n, n.person("verifier"), "verification record --table FILE", "emissions/verifications", issue.fields}
	var sheets bytes.Buffer
	rows := func(id string) [][]workbook.Cell {
		return [][]workbook.Cell{{{Value: "账户"}, {Value: "数量"}}, {{Value: id}, {Value: "35000"}}}
	}
	must(t, workbook.Write(&sheets, []workbook.Sheet{{Name: "初稿", Rows: rows("entity-1")}, {Name: "定稿", Rows: rows("entity-2")}}))
	contacts := "账户,数量,联系人,电话\nentity-1,82000,李伟,1\n"
	for _, r := range []tableReader{
		issue.with("--instrument CEA23 --stage adjustment --document D", "instrument CEA23 stage 3 document D"),
		due.with("--year 2023", "year 2023"),
		verified.with("--year 2023 --report "+report, "year 2023年度 report @"+report),
	} {
		r.agree(t, csv("某表\n单位：万吨\n序号;账户;数量\n1;entity-1;8。2\n2;entity-2;３．５\n合计;;11.7\n"))
		r.agree(t, csv("账户,数量\n"), "no rows below its header")
		r.agree(t, csv("账户,数量\nentity-1,12.000\nentity-2,1\nentity-2,2\n"), "2, column B", "thousands or decimals", "also in row 3")
		r.agree(t, csv(contacts), `unknown column "联系人"`)
		r.with("--ignore-column 联系人 --ignore-column 电话", "ignore-column 联系人、电话").agree(t, csv(contacts))
		r.agree(t, csv(sheets.String()), "both have this table")
		r.with("--sheet 定稿", "worksheet 定稿").agree(t, csv(sheets.String()))
	}
	issue.with("--to region --reason R", "to region reason R").agree(t, csv("账户,数量,品种,阶段,文号\nentity-1,5,CEA23,调整,D\n"))
	due.agree(t, csv("账户,数量,年度\nentity-1,82000,2023\n"))
	due.agree(t, csv("账户,数量,年度\nentity-1,5,2023\nentity-2,6,2023\n"),
		"2: the ledger would refuse it", "3: the ledger would refuse it",
		"are 35,000 t")
	due.agree(t, csv("账户,数量\nentity-1,5\n"), "has no column year")
	due.with("--year 2023", "year 2023").agree(t, csv("账户,数量,年度\nentity-1,5,2022\n"), `"2022" differs from`)
	verified.agree(t, csv("账户,数量,年度,报告\nentity-1,82001,2023,a/report.pdf\nentity-2,35001,2023,b\\report.pdf\n"))
	verified.agree(t, csv("账户,数量,年度,报告\nentity-1,5,2023,c/report.pdf\n"), "2, column D", "report.pdf")
	contains(t, due.p.post("zh/"+due.screen, "sheet-content", "@"+csv(contacts)).text(),
		"有误：", `无法识别列"联系人"；可用的列：账户、`, "请在此填写：联系人、电话")
}

// monthlyFolders is a network that waits for a company's months, and a spreadsheet that names 01/lab.pdf to 12/lab.pdf.
func monthlyFolders(t *testing.T) (n *network, sheet string) {
	example, err := os.ReadFile(filepath.Join(exampleYear(t), "year.csv"))
	must(t, err)
	dir := t.TempDir()
	for month := 1; month <= 12; month++ {
		putFile(t, dir, fmt.Sprintf("%02d/lab.pdf", month), fmt.Sprint("month ", month))
	}
	putFile(t, dir, "unrelated and empty", "")
	sheet = putFile(t, dir, "year.csv", regexp.MustCompile(`unit-1-2025-(\d\d)\.txt`).ReplaceAllString(string(example), "$1/lab.pdf"))
	n = dataYear(t)
	n.run("region emission enrol entity-1 --year 2025 --document L-1", "entity-1 emission file facilities "+sheet,
		"entity-1 emission file plan "+sheet+" --file "+sheet, endOfYear)
	return n, sheet
}

func TestEmissionTablesAgreeWithTheirCommands(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := monthlyFolders(t)
	p, dir := n.person("entity-1"), filepath.Dir(sheet)
	filing := func(command, step string) tableReader {
		return tableReader{n, p, "emission file " + command + " FILE", "emissions/file/" + step, "sheet-content @FILE"}
	}
	months := filing("month", "evidence")
	for i, op := range months.with("--month 1,2,3,4,5,6,7,8,9,10,11,12", "month all").agree(t, sheet) {
		if want := sha256.Sum256(fmt.Append(nil, "month ", i+1)); !bytes.Equal(op.GetFileEvidence().Readings[0].Files[0].Sha256, want[:]) {
			t.Errorf("month %d has another month's file", i+1)
		}
	}
	february := []string{"sheet-content", "@" + sheet, "month", "2"}
	for _, refused := range []shown{
		p.post("zh/"+months.screen, append(february, "attachments", "@"+filepath.Join(dir, "01", "lab.pdf"))...),
		p.postFolder("zh/"+months.screen, filepath.Join(dir, "01"), february...),
	} {
		contains(t, refused.text(), "行，G", `未附上文件"02/lab.pdf"`)
	}
	months.with("--month 2 --facility unit-2", "month 2 facility unit-2").agree(t, sheet, "no values for month 2 unit-2")

	putFile(t, dir, "unit-1-2025-03.txt", "March")
	english := putFile(t, dir, "english.xlsx", p.get("en/emissions/template?year=2025&example=1").html)
	content, err := os.ReadFile(sheet)
	must(t, err)
	own := putFile(t, dir, "own.csv", strings.NewReplacer("description", "联系人", "data_year,2025", "data_year,").Replace(string(content)))
	for _, r := range []tableReader{
		filing("facilities", "facilities"), filing("plan", "plan").with("--file FILE", "document @FILE"), months.with("--month 3", "month 3"),
		filing("report", "report").with("--file FILE --declare", "document @FILE declared yes"),
	} {
		r.with("--origin entity-1", "origin entity-1").agree(t, english)
		r.agree(t, own, `unknown column "联系人"`)
		r = r.with("--ignore-column 联系人", "ignore-column 联系人")
		r.agree(t, own, "no row with the field data_year")
		r.with("--year 2025", "data-year 2025").agree(t, own)
	}

	verify := tableReader{n, n.person("verifier"), "emission verify entity-1 --year 2025 --file " + sheet + " --corrections FILE",
		"actions/SubmitVerification", "Entity entity-1 Year 2025 File @" + sheet}
	for line, refusal := range map[string][]string{
		"unit-1,8月,烟煤燃料消耗量,11。5万吨,盘点":        nil,
		"unit-1,year,biomass_share,5%,Count": nil, "unit-1,设施,装机容量,66万千瓦,铭牌": nil,
		"unit-1,8.0,heat,remove,None": nil, "unit-1,13,heat,1,Count": {"not a period"}, "unit-1,8,heat,1MWh,Count": {"not a unit that applies"},
	} {
		file := writeFile(t, "corrections.csv", "设施,期间,参数,数值,理由\n"+line)
		verify.with("", "sheet-content @FILE").agree(t, file, refusal...)
		verify.with("", "Corrections "+line).agree(t, file, refusal...)
	}
}

func TestMonitoredValuesAgreeWithTheirCommand(t *testing.T) {
	t.Parallel()
	n := projectNetwork(t)
	r := tableReader{n, n.person("entity-1"),
		"ccer publish-report 1 --from 2022-01-01 --until 2022-12-31 --body body --report-file FILE --table FILE", "actions/PublishReport",
		"Project 1 From 2022-01-01 Until 2022-12-31 Body body ReportSha256 @FILE Years-content @FILE"}
	file := writeFile(t, "values.csv",
		"年度,参数,数值,单位,联系人\n2022,exported_mwh,100。5,万千瓦时,李伟\n2022,imported_mwh,0,,\n")
	r.agree(t, file, `unknown column "联系人"`)
	r.with("--ignore-column 联系人", "ignore-column 联系人").agree(t, file)
}
