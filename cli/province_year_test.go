package cli_test

import (
	"encoding/csv"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/genesis"
	"carbonledger/internal/driver"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

var companyCount = flag.Int("companies", 20, "number of companies in TestProvinceYear, at least 20")

// TestProvinceYear takes a province through the data year 2025. Its officials and the registry's use commands, tables
// and the inbox, each with their own key. Companies and the verification body use the API. For a full-size province:
//
//	go test ./cli -run TestProvinceYear -v -companies 300
func TestProvinceYear(t *testing.T) {
	longtest.Slow(t)
	const mostSignatures = 30
	p := newProvinceYear(t, *companyCount)
	for _, step := range []struct {
		day tx.Day
		run func()
	}{
		{2024_12_16, p.openAccounts},
		{2024_12_17, p.enrol},
		{2025_02_15, func() { p.fileMonths(1, 6) }},
		{2025_07_16, p.preAllocate},
		{2025_08_15, func() { p.fileMonths(7, 12) }},
		{2026_03_16, p.confirmResults},
		{2026_09_14, p.allocate},
		{2026_12_14, p.surrender},
		{2027_01_04, p.forceSurrenders},
		{2027_01_11, p.closeYear},
	} {
		p.setClock(step.day)
		step.run()
		p.compare(step.day.String())
	}

	total := sumFigures(p.expected())
	t.Logf("%d companies, in tonnes: %+v", len(p.companies), total)
	t.Logf("signatures: %v", p.signatures)
	for person, count := range p.signatures {
		if count > mostSignatures {
			t.Errorf("%s signed %d times, want at most %d", person, count, mostSignatures)
		}
	}
}

// provinceYear is the state of TestProvinceYear.
type provinceYear struct {
	world
	auditor                    *api.Client
	companies, enrolled, typed []*yearCompany
	// keys sign the transactions of the parties that use the API.
	keys    map[string][]tx.PrivateKey
	chainID string
	queued  [][]byte
	sent    int
	// signatures counts the signing commands of each official, including repeated ones that find nothing to sign.
	signatures map[string]int
}

func newProvinceYear(t *testing.T, companies int) *provinceYear {
	w := newWorld(t, "--instrument", "CEA25:2025:70.00", "--parameter", "obligation.deadline.2025=2026-12-31")
	auditor, err := api.NewClient(w.reader())
	w.must(err)
	t.Cleanup(func() { auditor.Close() })
	document, err := genesis.Read(w.Genesis)
	w.must(err)
	p := &provinceYear{world: w, auditor: auditor, chainID: document.ChainID, signatures: map[string]int{}}

	// A computed result needs three persons of the verification body.
	w.do("verifier", "key add --person Reviewer --yes", w.newKey("verifier", "verifier-3"), "--pending", t.TempDir(),
		"--cosign", w.keyFile("verifier-2"), "--cosign", w.keyFile("ministry"), "--cosign", w.keyFile("ministry-2"))
	p.keys = map[string][]tx.PrivateKey{
		"timekeeper": {w.key("timekeeper")},
		"ministry":   {w.key("ministry"), w.key("ministry-2")},
		"verifier":   {w.key("verifier"), w.key("verifier-2"), w.key("verifier-3")},
	}
	for i := 1; i <= companies; i++ {
		c := newYearCompany(i)
		p.keys[c.id] = []tx.PrivateKey{driver.Key(c.id)}
		p.companies = append(p.companies, c)
		if c.enrolled {
			p.enrolled = append(p.enrolled, c)
		} else {
			p.typed = append(p.typed, c)
		}
	}
	return p
}

func (p *provinceYear) openAccounts() {
	accounts := p.table("id,uscc,name,proven", p.companies, func(c *yearCompany) string {
		key, err := tx.ProveKey(p.Domain, c.id, p.keys[c.id][0])
		p.must(err)
		return fmt.Sprintf("%s,%s,Company %s,%s", c.id, c.uscc, c.id, clitest.ProvenWord(&key))
	})
	p.book(byRegistry, "account open --role entity --region region --sector power --table", accounts)
}

func (p *provinceYear) enrol() {
	content, err := editionfile.Build(editionfile.Bundled(), 2025)
	p.must(err)
	compiled, err := edition.Compile(content)
	p.must(err)
	head, pages, err := editionfile.Publish(content, "E-1")
	p.must(err)
	p.queue("ministry", head)
	for _, page := range pages {
		p.queue("ministry", page)
	}
	p.submit()

	p.book(byProvince, "emission enrol --year 2025 --document L-1 --table", p.names(p.enrolled))
	plan := emissionsample.Plan(2025, compiled.Parameters([]tx.Sector{tx.Power}))
	for _, c := range p.enrolled {
		p.queue(c.id, c.plant.Facility(2025), plan)
	}
	p.submit()
}

// fileMonths files each month on the 15th of the next one, because a late month would open a finding.
func (p *provinceYear) fileMonths(first, last uint32) {
	for month := first; month <= last; month++ {
		if month > first {
			p.setClock(edition.MonthEnd(2025, month).Next() + 14)
		}
		for _, c := range p.enrolled {
			p.queue(c.id, c.plant.Month(2025, month))
		}
		p.submit()
	}
}

const (
	issueTyped   = "issue --to region --instrument CEA25"
	releaseCEA25 = "transfer-by-law --kind release --instrument CEA25"
)

func (p *provinceYear) preAllocate() {
	p.recordResults("2024", p.amounts(p.companies, func(c *yearCompany) tx.Tonnes { return c.lastYear }))
	half := func(c *yearCompany) tx.Tonnes { return c.lastYear / 2 }
	p.book(byProvince, "emission draw-table --year 2025 --stage pre --document P-1 --table", p.names(p.enrolled))
	p.issueDrawnTables()
	p.book(byBoth, issueTyped+" --stage pre --document P-2 --table", p.amounts(p.typed, half))
	for _, c := range p.companies {
		c.expectAllocation(half(c))
	}
	p.compare("the pre-allocation")

	p.bookAndRepeat(byBoth, releaseCEA25+" --document R-1 --table", p.amounts(p.companies, half))
	for _, c := range p.companies {
		c.expectRelease()
	}
}

func (p *provinceYear) recordResults(year, table string) {
	p.Does("verifier", "verification", "record", "--year", year, "--report", anyHash, "--table", table)
}

// issueDrawnTables issues the tables that are not issued yet. Each has at most 100 companies and needs its own request.
func (p *provinceYear) issueDrawnTables() {
	rows, err := csv.NewReader(strings.NewReader(p.csv("registry", "emission table 2025"))).ReadAll()
	p.must(err)
	issued := slices.Index(rows[0], "issued")
	for _, row := range rows[1:] {
		if row[issued] == "" {
			p.book(byBoth, "emission issue-table --year 2025", row[0])
		}
	}
}

func (p *provinceYear) confirmResults() {
	for _, c := range p.enrolled {
		p.queue(c.id, c.plant.Report(2025))
	}
	p.submit()
	p.book(byProvince, "emission commission --year 2025 --body verifier --document C-1 --table", p.names(p.enrolled))
	for _, c := range p.enrolled {
		p.queue("verifier", &tx.SubmitVerification{Entity: c.id, Year: 2025, File: emissionsample.File("verified.txt")})
	}
	p.submit()
	p.book(byProvince, "emission confirm --year 2025 --document V-1 --table",
		p.download("emission status 2025 --next confirmation"))

	typed := p.amounts(p.typed, func(c *yearCompany) tx.Tonnes { return c.emitted })
	p.recordResults("2025", typed)
	p.book(byProvince, "obligation set --year 2025 --table", typed)
	for _, c := range p.companies {
		c.want.Due = c.emitted
		c.want.Short = c.emitted
	}
}

func (p *provinceYear) allocate() {
	p.book(byProvince, "emission draw-table --ready --year 2025 --stage final --document F-1")
	p.issueDrawnTables()
	allocations := p.amounts(p.typed, func(c *yearCompany) tx.Tonnes { return c.allocated })
	p.book(byBoth, issueTyped+" --stage final --document F-2 --table", allocations)
	for _, c := range p.companies {
		c.expectAllocation(c.allocated)
	}
	p.compare("the final allocation")

	// The province keeps the allowances of the defaulters with typed results, so a forced surrender takes those too.
	typed := slices.DeleteFunc(slices.Clone(p.typed), func(c *yearCompany) bool { return c.defaulter })
	rest := p.amounts(typed, func(c *yearCompany) tx.Tonnes { return c.want.AtProvince })
	p.bookAndRepeat(byBoth, releaseCEA25+" --document R-2 --table", p.download("emission status 2025 --next release"))
	p.bookAndRepeat(byBoth, releaseCEA25+" --document R-3 --table", rest)
	for _, c := range slices.Concat(p.enrolled, typed) {
		c.expectRelease()
	}
}

func (p *provinceYear) surrender() {
	applicants := slices.DeleteFunc(slices.Clone(p.companies), func(c *yearCompany) bool { return c.defaulter })
	for _, c := range applicants {
		p.queue(c.id, &tx.Surrender{Instrument: "CEA25", Tonnes: c.expectSurrender(), Year: 2025, Application: "S-1"})
	}
	p.submit()
	p.book(byProvince, "application decide --approve --table", p.download("query applications --state submitted"))
}

func (p *provinceYear) forceSurrenders() {
	// Other companies are short too, but have nothing left to take.
	defaulters := slices.DeleteFunc(slices.Clone(p.companies), func(c *yearCompany) bool { return !c.defaulter })
	p.bookAndRepeat(byBoth, "force-surrender --document M-1 --table", p.download("query obligations 2025"))
	stillShort := 0
	for _, c := range defaulters {
		// What the province held is surrendered or passes to the company. Neither counts as a release.
		c.want.Held += c.want.AtProvince
		c.want.AtProvince = 0
		c.want.Forced = c.expectSurrender()
		if c.want.Short > 0 {
			stillShort++
		}
	}
	if stillShort == 0 || stillShort == len(defaulters) {
		p.T.Errorf("the inputs leave %d of %d defaulters short, want some", stillShort, len(defaulters))
	}
}

func (p *provinceYear) closeYear() {
	p.book(byRegistry, "year close 2025")
	p.compare("the close")
	p.bookAndRepeat(byProvince, "deduction record --document D-1 --table", p.download("query obligations 2025"))
	for _, c := range p.companies {
		c.want.Deducted = c.want.Short
		c.want.Short = 0
	}
}

// The persons who sign a request. The first one sends it to the party of the last one.
var (
	byProvince = []string{"region/region", "region/region-2"}
	byRegistry = []string{"registry/registry", "registry/registry-2"}
	byBoth     = slices.Concat(byRegistry, byProvince)
)

// send runs a command as the first of the persons, and returns its output.
func (p *provinceYear) send(persons []string, command string, more ...string) string {
	p.T.Helper()
	addressee, _, _ := strings.Cut(persons[len(persons)-1], "/")
	p.signatures[persons[0]]++
	return clitest.MustRun(p.T, append(p.line(persons[0], command, more...), "--yes", "--send-to", addressee)...)
}

// book sends a command, which every other person then finds in the inbox and signs.
func (p *provinceYear) book(persons []string, command string, more ...string) {
	p.T.Helper()
	p.send(persons, command, more...)
	var request item
	for _, person := range persons[1:] {
		open := p.list(person, "inbox list")
		if len(open) != 1 {
			p.T.Fatalf("%s: %s has %d open requests, want 1", command, person, len(open))
		}
		request = p.do(person, sign, open[0].Request)
		p.signatures[person]++
	}
	if request.State != "booked" {
		p.T.Fatalf("%s: the request is not booked: %+v", command, request)
	}
}

// bookAndRepeat books a table, and checks that the same command then neither books nor sends anything.
func (p *provinceYear) bookAndRepeat(persons []string, command, table string) {
	p.T.Helper()
	p.book(persons, command, table)
	height := p.Height()
	p.send(persons, command, table)
	if open := p.list(persons[1], "inbox list"); len(open) > 0 || p.Height() != height {
		p.T.Fatalf("repeating %s: %d open requests and %d new blocks", command, len(open), p.Height()-height)
	}
}

// table writes a CSV file with a row for each company, and returns its path.
func (p *provinceYear) table(header string, companies []*yearCompany, row func(*yearCompany) string) string {
	lines := []string{header}
	for _, c := range companies {
		lines = append(lines, row(c))
	}
	return clitest.TextFile(p.T, strings.Join(lines, "\n")+"\n")
}

func (p *provinceYear) names(companies []*yearCompany) string {
	return p.table("entity", companies, func(c *yearCompany) string { return c.id })
}

func (p *provinceYear) amounts(companies []*yearCompany, tonnes func(*yearCompany) tx.Tonnes) string {
	return p.table("entity,tonnes", companies, func(c *yearCompany) string {
		return fmt.Sprintf("%s,%d", c.id, tonnes(c))
	})
}

func (p *provinceYear) csv(party, query string) string {
	return clitest.MustRun(p.T, p.As(party, strings.Fields(query+" --csv")...)...)
}

// download saves the province's answer to a query as a CSV file, and returns its path.
func (p *provinceYear) download(query string) string {
	return clitest.TextFile(p.T, p.csv("region", query))
}

// queue signs a transaction for the next call of submit.
func (p *provinceYear) queue(party string, messages ...any) {
	p.sent++
	body := &tx.Body{ChainId: p.chainID, Party: party, Reference: fmt.Sprint("api-", p.sent)}
	for _, m := range messages {
		body.Operations = append(body.Operations, driver.Operation(m))
	}
	raw, err := tx.NewTransaction(p.Domain, body, p.keys[party]...)
	p.must(err)
	p.queued = append(p.queued, raw)
}

func (p *provinceYear) submit() {
	p.T.Helper()
	for some := range slices.Chunk(p.queued, 50) {
		receipts, err := p.auditor.Submit(p.T.Context(), some)
		p.must(err)
		for _, r := range receipts {
			if rejection := r.Rejection(); rejection != nil {
				p.T.Fatalf("a transaction of %s is rejected: %v", r.Party, rejection)
			}
		}
	}
	p.queued = nil
}

func (p *provinceYear) setClock(day tx.Day) {
	p.queue("timekeeper", &tx.SetClock{Time: day.Start()})
	p.submit()
}
