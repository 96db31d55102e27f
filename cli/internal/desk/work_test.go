package desk_test

import (
	"archive/zip"
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

func TestOrderTakesTheBookAndPlacesTheRest(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	buyer, seller := n.person("entity-1"), n.person("entity-2")
	for _, price := range []string{"79.50", "79.00", "81.00"} {
		contains(t, seller.sign("en/market", "side", "sell", "tonnes", "2,000", "price", price).text(), "Order placed")
	}
	contains(t, buyer.get("en/market?side=buy&tonnes=4000").html, `value="79.50"`)
	done := buyer.sign("en/market", "side", "buy", "tonnes", "5,000", "price", "80.00")
	contains(t, done.text(), "4,000 t, 317,000.00 yuan in total", "1,000 t, 80,000.00 yuan in total")
	contains(t, buyer.get("en/market").text(), "Money to spend 853,000.00 yuan", "Buy CEA23 80.00 1,000 0 Withdraw",
		"Buy CEA23 2,000 79.00 158,000.00")
	contains(t, buyer.get("en/").text(), "Short by 1,000 t", "4,000 t more arrive at the close")

	// A seller's allowances leave the registry holding as far as needed.
	contains(t, buyer.sign("en/market", "instrument", "CEA22", "side", "sell", "tonnes", "300", "price", "79.00").text(),
		"Vintage CEA22 Move allowances Quantity 300 t")
	contains(t, buyer.get("en/account").text(), "CEA22 10,000 9,700 0 300")
	contains(t, buyer.get("en/account/statement").text(), "Record the deposit", "Order to sell: nothing traded",
		"Buy CEA23 2,000 79.50 159,000.00")
	contains(t, buyer.get("zh/account/statement").text(), "原请求：挂牌买入：CEA23，1,000吨，共80,000.00元，每吨80.00元")
}

func TestProvinceDecidesManyAtOnce(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	for i := range 3 {
		n.run(fmt.Sprintf("entity-1 surrender --instrument CEA23 --tonnes 1,000 --year 2023 --application S-%d", i))
	}
	officer, colleague := n.person("region"), n.person("region-2")
	contains(t, officer.get("en/").text(), "Decide 3 applications", "3,000 t in total")
	contains(t, officer.post("en/applications", "do", "approve").text(), "Select at least one row")
	contains(t, officer.post("en/applications", "do", "refuse", "pick", "entity-1/S-2").text(), "Say why you refuse")
	contains(t, officer.sign("en/applications", "do", "approve", "pick", "entity-1/S-0", "pick", "entity-1/S-1").text(),
		"Sent for approval")
	contains(t, colleague.post("en/applications", "do", "approve", "pick", "entity-1/S-0").text(), "dealt with meanwhile")
	contains(t, officer.approveAll().text(), "A colleague must do this")
	contains(t, colleague.approveAll().text(), "Approved", "Applications approved: 2 items, 2,000 t", "Entity 1")

	colleague.sign("en/applications", "do", "refuse", "pick", "entity-1/S-2", "remark", "Wrong vintage")
	officer.approveAll()
	contains(t, n.person("entity-1").get("en/").text(), "Surrendered 2,000 t", "Wrong vintage", "Refused")
}

// understating is a node that shows a prepared deposit with a smaller amount.
type understating struct{ api.View }

func (v understating) Prepared(party, id, after string, limit int) ([]tx.Prepared, int, string, error) {
	all, total, next, err := v.View.Prepared(party, id, after, limit)
	for i := range all {
		all[i].Operations[0].GetDeposit().Amount = 1
	}
	return all, total, next, err
}

func TestReviewerDoesNotTrustTheNode(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("bank deposit --to entity-2 --yuan 1,000,000 --prepare")
	n.Set(func() { n.Lies = func(v api.View) api.View { return understating{v} } })
	p := n.person("bank-2")
	id := regexp.MustCompile(`review\?id=(\w+)`).FindStringSubmatch(p.get("en/review").html)[1]
	contains(t, p.post("en/review?id="+id, "do", "approve").text(), "does not match its ID")
}

func TestAllocationTableFromASpreadsheet(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	officer := n.person("region")
	upload := func(content string) []string {
		return []string{"sheet-content", "@" + writeFile(t, "table.csv", content), "instrument", "CEA23",
			"stage", "3", "document", "HB-1"}
	}
	bad := upload("账户,配额量\nentity-1,100\nentity-2,200\nentity-1,300\nentity-9,1\n")
	contains(t, officer.post("en/allocation", bad...).text(), "Row 4: ", "is also in row 2",
		"Row 5, column A", "Nothing was signed")
	contains(t, officer.post("zh/allocation", bad...).text(), "第4行：entity-1的", "在第2行已经出现", "没有对应的账户")

	good := upload("账户,配额量\nentity-1,100\nentity-2,200\n合计,300\n")
	file := officer.save(officer.sign("en/allocation", good...))
	for _, name := range []string{"region-2", "registry"} {
		p := n.person(name)
		signed := p.sign("en/review/file", "request-content", "@"+file)
		contains(t, signed.text(), "nothing is booked yet", "2 items, 300 t", "Entity 2")
		file = p.save(signed)
	}
	last := n.person("registry-2")
	contains(t, officer.get("en/").text(), "With other signers")
	contains(t, last.sign("en/review/file", "request-content", "@"+file).text(), "CEA23 held Entity 2 0 t 200 t")
	contains(t, last.propose("en/review/file", "request-content", "@"+file).text(), "This was already signed", "Receipt")
	if home := officer.get("en/").text(); strings.Contains(home, "With other signers") {
		t.Errorf("a booked file still waits: %s", home)
	}
	contains(t, n.query("registry", "query holdings --json"),
		`"party":"entity-1","instrument":"CEA23","tonnes":100,`, `"tonnes":200,`)
	contains(t, officer.post("en/allocation", good...).text(), "Already on the ledger: 2")
}

func TestFileFromTheCommandLine(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	file := filepath.Join(t.TempDir(), "deposit.tx")
	clitest.MustRun(t, "deposit", "--to", "entity-1", "--yuan", "5", "--out", file, "--yes", "--genesis", n.Genesis, "--party",
		"bank", "--key", n.keyPath("bank"))
	p := n.person("bank-2")
	contains(t, p.propose("en/review/file", "request-content", "@"+file).text(), "dry run passed", "0.00 yuan 5.00 yuan")
	p.losePreviews()
	check := p.propose("en/review/file", "request-content", "@"+file)
	contains(t, check.text(), "allows no dry run", "5.00 yuan")
	signed := p.save(p.post(check.path, "do", "circulate"))
	contains(t, clitest.MustRun(t, "submit", signed, "--api", n.Address), "accepted at height")

	other := newNetwork(t, "").person("bank-2")
	contains(t, other.post("en/review/file", "request-content", "@"+file).text(), "not a file to sign on this network")
}

func TestDailyRoutineOfTheInstitutions(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.run("timekeeper clock set 2024-01-02T15:00:00+08:00", "timekeeper clock set 2024-01-02T15:01:00+08:00")
	exchange, bank, registry := n.person("exchange"), n.person("bank"), n.person("registry")
	contains(t, exchange.get("en/").text(), "To do The exchange states its totals for 2024-01-02")
	exchange.sign("en/actions/StateTotals", "Day", "2024-01-02", "Tradable", "CEA22, 0\r\nCEA23\t200,000")
	const difference = "Money of all accounts 1.00 yuan 1,250,000.00 yuan −1,249,999.00 yuan"
	check := bank.propose("en/actions/StateTotals", "Day", "2024-01-02", "Money", "1")
	contains(t, check.text(), difference, "The totals differ")
	bank.post(check.path)
	contains(t, registry.propose("en/actions/Reconcile", "Day", "2024-01-02").text(), difference)
	reconcile := func(pairs ...string) {
		registry.sign("en/actions/Reconcile", append(pairs, "Day", "2024-01-02")...)
		n.person("registry-2").approveAll()
	}
	reconcile()
	contains(t, bank.get("en/day").text(), "The totals differ", difference)
	contains(t, bank.get("en/").text(), "The totals differ", "To do The bank states")
	exchange.doesNotSee(exchange.get("en/"), "The exchange states")
	bank.sign("en/actions/StateTotals", "Day", "2024-01-02", "Money", "1,250,000")
	reconcile()
	contains(t, bank.get("en/day").text(), "The registry reconciles 2024-01-02 Done")
}

func TestNotices(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	long := strings.Repeat("交易暂停。", 100)
	n.person("exchange").sign("zh/actions/PublishNotice", "Document", "N-1", "Kind", "4", "Title",
		"Outage <b>", "Began", "2024-01-01",
		"Paragraphs", "First.\r\n\r\n"+long)
	contains(t, n.person("exchange-2").approveAll().text(), "Approved", long)
	firm := n.person("entity-1")
	contains(t, firm.get("en/").text(), "Latest notices Outage <b>", "Ongoing incident")
	contains(t, firm.get("en/notices/1").html, `<p class="text">First.</p>`, long)
}

// exampleYear writes the spreadsheet of an invented power plant with its files, and returns the directory.
func exampleYear(t *testing.T) string {
	dir := t.TempDir()
	clitest.MustRun(t, "emission", "template", filepath.Join(dir, "year.csv"), "--sector", "power",
		"--year", "2025", "--example")
	return dir
}

func editedCopy(t *testing.T, path, old, replacement string) string {
	content, err := os.ReadFile(path)
	must(t, err)
	contains(t, string(content), old)
	return writeFile(t, filepath.Base(path), strings.Replace(string(content), old, replacement, 1))
}

func TestRuleResultsBesideTheCells(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, dir := newNetwork(t, "", "--instrument", "CEA25:2025:70.00"), exampleYear(t)
	sheet := filepath.Join(dir, "year.csv")
	n.run("ministry emission edition publish --year 2025 --document E-1",
		"region emission enrol entity-1 --year 2025 --document L-1",
		"entity-1 emission file facilities "+sheet, "entity-1 emission file plan "+sheet+" --file "+sheet,
		"timekeeper clock set 2025-02-05T09:00:00+08:00")
	p := n.person("entity-1")
	file := func(language, sheet string, more ...string) string {
		return p.post(language+"/emissions/file/evidence", append(more, "sheet-content", "@"+sheet, "month", "1")...).text()
	}
	attached := []string{"attachments", "@" + filepath.Join(dir, "unit-1-2025-01.txt")}
	contains(t, file("zh", sheet), `未附上文件"unit-1-2025-01.txt"`)
	contains(t, file("en", editedCopy(t, sheet, "hours,600,h", "hours,800,h"), attached...),
		"Hours of operation 800 h Refused", "0 <= 800 <= 744")
	contains(t, file("zh", editedCopy(t, sheet, "heat,0,", "heat,5,"), attached...), "核对并签名",
		"供热量 5吉焦 将记为问题 存在供热的机组")

	template := p.get("en/emissions/template?example=1")
	trial := p.post("en/emissions/file/trial", "sheet-content", "@"+writeFile(t, "example.xlsx", template.html))
	contains(t, trial.text(), "Emissions 2,355,346 t", "Surplus 34,218 t")
	packed := strings.NewReader(p.get("en/emissions/template?files=1").html)
	archive, err := zip.NewReader(packed, packed.Size())
	must(t, err)
	january, err := fs.ReadFile(archive, "unit-1-2025-01.txt")
	must(t, err)
	contains(t, file("zh", writeFile(t, "example.xlsx", template.html),
		"attachments", "@"+writeFile(t, "unit-1-2025-01.txt", string(january))), "核对并签名")
	contains(t, file("zh", editedCopy(t, sheet, "facility,period", "某电厂\nfacility,period"), attached...),
		"核对并签名", "第1行是标题")
	contains(t, file("zh", writeFile(t, "own.csv", "参数,1月\n发电量,5\n供热量,\n"), "data-year", "2025"),
		"第3行，B", "缺少“供热量”")

	// A single file stands for no path with a directory, and a name for one content.
	twoPaths := editedCopy(t, editedCopy(t, sheet, "unit-1-2025-01.txt", "a/lab.pdf"), "unit-1-2025-01.txt", "b/lab.pdf")
	attached = append(attached, "attachments", "@"+writeFile(t, "lab.pdf", "a"))
	contains(t, file("en", twoPaths, attached...), `"a/lab.pdf" was not attached`, `"b/lab.pdf" was not attached`)
	contains(t, file("zh", sheet, append(attached, "attachments", "@"+writeFile(t, "unit-1-2025-01.txt", "b"))...), "内容不同的附件")

	n.run("ministry emission edition publish --year 2026 --document E-2", "region emission enrol entity-1 --year 2026 --document L-2")
	contains(t, p.get("en/emissions/file/facilities").text(), "Download 2026, begun from the year before")
	next := "@" + writeFile(t, "next.xlsx", p.get("en/emissions/template?year=2026&carry=1").html)
	contains(t, p.post("zh/emissions/file/facilities", "sheet-content", next).text(), "核对并签名", "2026", "unit-1")

	long := strings.Repeat("皮带秤未校准。", 100)
	contains(t, n.person("region").post("en/actions/RaiseFinding", "Entity", "entity-1", "Year", "2025", "Text", long+"\n完",
		"File", "@"+writeFile(t, "photo.jpg", "x")).text(), "。 完", "Attachment photo.jpg")
}

func TestProjectOwner(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := projectNetwork(t)
	owner, document := n.person("entity-1"), "@"+writeFile(t, "document.pdf", "text")
	step := func(p *person, task string, pairs ...string) {
		t.Helper()
		link := regexp.MustCompile(`href="/\w+/(en/actions/[^"]*)">` + task).FindStringSubmatch(p.get("en/").html + p.get("en/ccer").html)
		if link == nil {
			t.Fatalf("no task %q: %s", task, p.get("en/").text())
		}
		contains(t, p.sign(html.UnescapeString(link[1]), pairs...).text(), "Project number 000001")
	}
	step(owner, "Publish a new project", "Name", "East Shoal", "Methodology", "CCER-01-002", "Version",
		"V01", "Facility", "F-1", "UnderAllowances", "no",
		"Region", "Region", "Grid", "east", "Built", "2019-12-20", "CreditingFrom", "2022-01-01",
		"CreditingUntil", "2031-12-31",
		"Body", "verifier", "Facts", "distance_km, 36\ncapacity_mw, 0.4", "DesignSha256", document)
	n.run("bank ccer comment 1 --comment " + zeroHash)
	step(owner, "Answer a comment", "AnswerSha256", document)
	n.run("timekeeper clock set 2024-03-01")
	step(n.person("verifier"), "Give your opinion", "Negative", "no", "OpinionSha256", document, "CommitmentSha256", document)
	step(owner, "Apply for registration", "CommitmentSha256", document)
	for i, name := range []string{"ccer-registry", "ccer-registry-2", "ccer-registry"} {
		step(n.person(name), []string{"First", "Second", "Final"}[i]+" review", "Returned", "no", "Document", fmt.Sprint("R-", i))
	}
	step(owner, "Publish a report", "From", "2022-01-01", "Until", "2022-12-31", "Body", "body", "ReportSha256", document,
		"Years-content", "@"+writeFile(t, "values.csv", "year,name,value\n2022,exported_mwh,1000\n2022,imported_mwh,0\n"))
	contains(t, owner.get("en/ccer").text(), "East Shoal: report 1", "East Shoal: design 000001 – Registered")

	values := writeFile(t, "values.csv", "year,name,value (kWh),备注\n2023,exported_mwh,3000000,a\n2023,imported_mwh,0,b\n")
	contains(t, owner.propose("en/actions/PublishReport", "Project", "1", "From", "2023-01-01", "Until", "2023-12-31", "Body", "body",
		"ReportSha256", document, "Years-content", "@"+values).text(), "Electricity exported: 3,000 MWh", "How the table was read", "HIGH_OUTPUT")
	n.run("entity-1 ccer publish-report 1 --from 2023-01-01 --until 2023-12-31 --body body --report-file " + zeroHash + " --table " + values)
	contains(t, owner.get("en/ccer").text(), "2023 Finding HIGH_OUTPUT: unusually many full-load hours")
}

// projectNetwork has a methodology, its grid factors, and two approved bodies.
func projectNetwork(t *testing.T) *network {
	n := newNetwork(t, "one.person=on")
	n.open(tx.MarketRegulator, "regulator", "Market regulator")
	n.open(tx.VerificationBody, "body", "Second body")
	n.run("ministry ccer publish-methodology CCER-01-002 --text "+zeroHash,
		"regulator ccer approve-body verifier --field 01 --document B-1"+n.cosign("ministry"),
		"regulator ccer approve-body body --field 01 --document B-2"+n.cosign("ministry"))
	n.submit("ministry", "ministry",
		&tx.SetGridFactor{Grid: "east", Year: 2022, OperatingMargin: "0.77", BuildMargin: "0.2", Document: "G-1"})
	return n
}

func TestOperatorsPage(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	key, err := keyfile.Read(filepath.Join(n.Dir, "nodes", "wuhan-1", "node.key"), "")
	must(t, err)
	config := n.config("bank")
	config.Client.Party, config.Client.Key, config.PendingDir = "wuhan-1", &key, ""
	config.Backups = []desk.Backup{audit.Directory(n.Publish()), audit.Directory(t.TempDir())}
	p := sit(t, config)
	contains(t, p.get("en/").text(), "Wuhan must not fail now", "shanghai-1 is unreachable", "cannot be read",
		"Beijing The ledger goes on", "beijing-1 Up 2 7", "Recovery drills")
	if out := p.get("en/actions"); out.status != http.StatusNotFound {
		t.Errorf("a validator has actions: %d", out.status)
	}
}

// TestEveryOperationIsReachable follows, for every role, the links of "All actions" in both languages.
func TestEveryOperationIsReachable(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, reached := newNetwork(t, "other.institutions=on"), map[string]bool{"Prepare": true}
	reached["SummarizeMonth"], reached["VerifyFacility"] = true, true                              // the desk adds them: see TestLargestFirm
	for name := range strings.FieldsSeq("SealedBid PublishSlotKey ConfirmSlotEnd RevealSlotKey") { // see impliedOperations
		reached[name] = true
	}
	parties := strings.Fields("ministry region registry exchange bank auditor verifier ccer-registry ccer-exchange court entity-1 timekeeper")
	for _, role := range []tx.Role{tx.CityDepartment, tx.MarketRegulator, tx.CertificateCentre} {
		parties = append(parties, n.open(role, fmt.Sprintf("role%d", role), "An office"))
	}
	untranslated := regexp.MustCompile(`<(label|legend)[^>]*>[A-Za-z ]+<|%!`)
	for _, party := range parties {
		p := n.person(party)
		actions := p.get("zh/actions")
		for _, r := range state.Rules() {
			reached[r.Operation] = reached[r.Operation] || strings.Contains(actions.html, ">"+term.FromLedger(r.Chinese, r.English).ZH+"</a>")
		}
		for _, link := range p.links(actions) {
			out := p.get(link)
			if out.status != http.StatusOK {
				t.Errorf("%s, %s: status %d\n%s", party, link, out.status, out.text())
			}
			if found := untranslated.FindString(out.html); found != "" && strings.HasPrefix(link, "zh/") {
				t.Errorf("%s, %s: %s", party, link, found)
			}
			// An empty form is answered with its mistakes, or with a dry run.
			if strings.Contains(link, "/actions/") {
				if out := p.post(link); !slices.Contains([]int{http.StatusOK, http.StatusUnprocessableEntity}, out.status) {
					t.Errorf("%s, %s, empty: status %d\n%s", party, link, out.status, out.text())
				}
			}
		}
	}
	for operation, ok := range reached {
		if !ok {
			t.Errorf("no role reaches %s", operation)
		}
	}
}

// TestFiveHundredFirms checks a large province's list, and logs how long the desk takes to query and render it.
func TestFiveHundredFirms(t *testing.T) {
	longtest.Slow(t)
	n := newNetwork(t, "obligation.deadline.2023=2024-12-31")
	const firms, perTransaction = 500, 100
	hash := make([]byte, 32)
	hash[0] = 1
	for first := 0; first < firms; first += perTransaction {
		var accounts, verified, due, issued []any
		for i := first; i < first+perTransaction; i++ {
			id, tonnes := fmt.Sprint("firm-", i), tx.Tonnes(100_000+i)
			account := n.account(tx.KeyEmittingEntity, id, fmt.Sprintf("示例第%d热电有限公司", i))
			account.USCC = tx.PracticeUSCC(100 + i)
			accounts = append(accounts, account)
			verified = append(verified, &tx.RecordVerification{Entity: id, Year: 2023, Tonnes: tonnes, ReportSha256: hash})
			due = append(due, &tx.SetObligation{Entity: id, Year: 2023, Tonnes: tonnes})
			issued = append(issued, &tx.IssueAllowances{
				To: id, Instrument: "CEA23", Tonnes: 100_400, Stage: tx.FinalAllocation, Document: "D", TableSha256: hash,
			})
		}
		n.submit("registry", "registry registry-2", accounts...)
		n.submit("verifier", "verifier", verified...)
		n.submit("region", "region", due...)
		n.submit("registry", "registry registry-2 region region-2", issued...)
	}
	p := n.person("region")
	contains(t, p.get("en/firms").text(), "of 500 companies", "Of these, short 99",
		"Usable 示例第499热电有限公司 firm-499", tx.PracticeUSCC(599)+" Short 99", "Rows: 500")
	result := testing.Benchmark(func(b *testing.B) {
		for b.Loop() {
			p.get("zh/firms")
		}
	})
	t.Logf("the list of %d firms takes %.1f ms (mean of %d)", firms, float64(result.NsPerOp())/1e6, result.N)

	// A table of this size needs two transactions, which one signature covers.
	rows := "entity,tonnes\n"
	for i := range firms {
		rows += fmt.Sprintf("firm-%d,10\n", i)
	}
	file := p.save(p.sign("en/allocation", "sheet-content", "@"+writeFile(t, "t.csv", rows),
		"instrument", "CEA23", "stage", "3",
		"document", strings.Repeat("D", 60)))
	for _, name := range []string{"region-2", "registry"} {
		signer := n.person(name)
		file = signer.save(signer.sign("en/review/file", "request-content", "@"+file))
	}
	receipt := n.person("registry-2").sign("en/review/file", "request-content", "@"+file).text()
	if contains(t, receipt, "500 items, 5,000 t"); strings.Count(receipt, "Download proof") != 2 {
		t.Errorf("expected two transactions: %s", receipt[len(receipt)-600:])
	}
	contains(t, p.get("en/firms").text(), "Of these, short 89")
}
