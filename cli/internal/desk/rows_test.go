package desk_test

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const verifierKeys = "verifier verifier-2 verifier-3"

func plantID(i int) string { return fmt.Sprintf("plant-%03d", i) }

// verifiedPlants is a network on which the results of some companies wait for confirmation. Each has one month.
func verifiedPlants(t *testing.T, count int) *network {
	n := dataYear(t)
	n.run(endOfYear)
	var plan *tx.FilePlan
	n.person("region").probe(page.English, func(v *core.Visit) *page.Page {
		plan = emissionsample.Plan(2025, domain.Edition(v, 2025).Parameters([]tx.Sector{tx.Power}))
		return &page.Page{}
	})
	for i := range count {
		id, plant := plantID(i), emissionsample.Plant{ID: "unit-1", Sector: tx.Power, Size: int64(600 + i)}
		account := n.account(tx.KeyEmittingEntity, id, fmt.Sprintf("Plant %03d", i))
		account.Sector, account.USCC = tx.Power, tx.PracticeUSCC(1000+i)
		n.submit("registry", "registry registry-2", account)
		n.submit("region", "region region-2", &tx.SetEnrolment{Entity: id, Year: 2025, Document: "L-1"},
			&tx.CommissionBody{Entity: id, Year: 2025, Body: "verifier", Document: "C-1"})
		facility := plant.Facility(2025)
		facility.Values[slices.IndexFunc(facility.Values, func(v tx.FiledValue) bool { return v.Field == "started" })].Value = "2025-12-01"
		n.submit(id, id, facility, plan, plant.Month(2025, 12))
		n.closeFinding(i, 1)
		n.submit(id, id, plant.Report(2025))
		n.submit("verifier", verifierKeys, &tx.SubmitVerification{Entity: id, Year: 2025, File: emissionsample.File("v")})
		n.closeFinding(i, 2)
	}
	return n
}

// correctPlant submits another verification with other tonnes.
func (n *network) correctPlant(i int) {
	n.submit("verifier", verifierKeys, &tx.SubmitVerification{Entity: plantID(i), Year: 2025, File: emissionsample.File("v"),
		Corrections: []tx.ValueCorrection{
			{Facility: "unit-1", Month: 12, Field: "fuels.bituminous.amount", Value: "99000", Reason: "Stock count"}}})
	n.closeFinding(i, 3)
}

// closeFinding closes the finding that a plant's short year has opened, if any.
func (n *network) closeFinding(i int, number uint32) {
	if n.plantProgress(i).FindingsOpen > 0 {
		n.submit("region", "region", &tx.CloseFinding{Entity: plantID(i), Year: 2025, Finding: number, Text: "Accepted"})
	}
}

func (n *network) plantProgress(i int) tx.EmissionProgress {
	v, err := n.Ledger.View()
	must(n.T, err)
	defer v.Close()
	y, err := v.EmissionYear(2025, plantID(i))
	must(n.T, err)
	return y.Progress
}

// ticks returns the ticked rows of a page as pairs to post, followed by more.
func (s shown) ticks(more ...string) (pairs []string) {
	for _, m := range regexp.MustCompile(`name="pick" value="([^"]*)" checked`).FindAllStringSubmatch(s.html, -1) {
		pairs = append(pairs, "pick", m[1])
	}
	return append(pairs, more...)
}

// pressButton submits the form that has a button, with its hidden inputs and further pairs.
func (p *person) pressButton(s shown, label string, pairs ...string) shown {
	p.t.Helper()
	attribute := func(tag, name string) string {
		_, value, _ := strings.Cut(tag, " "+name+`="`)
		value, _, _ = strings.Cut(value, `"`)
		return html.UnescapeString(value)
	}
	for _, f := range regexp.MustCompile(`(?s)(<form[^>]*>).*?</form>`).FindAllStringSubmatch(s.html, -1) {
		button := regexp.MustCompile(`<button[^>]*>` + label).FindString(f[0])
		if button == "" {
			continue
		}
		for _, tag := range append(regexp.MustCompile(`<input type="hidden"[^>]*>`).FindAllString(f[0], -1), button) {
			if name := attribute(tag, "name"); name != "" {
				pairs = append(pairs, name, attribute(tag, "value"))
			}
		}
		if action := attribute(f[1], "action"); action != "" {
			s.path = strings.TrimPrefix(p.origin+action, p.root)
		}
		return p.post(s.path, pairs...)
	}
	p.t.Fatalf("no button %q on: %s", label, s.text())
	return s
}

func TestRowsProvinceConfirms200Companies(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const companies, mostPages = 200, 10
	o := newOffice(verifiedPlants(t, companies))
	o.correctPlant(7)
	clerk, approver := o.seat("region"), o.seat("region-2")
	pages := map[*person]int{}
	count := func(p *person, s shown) shown {
		pages[p]++
		return s
	}
	showsEveryCompany := func(s shown) {
		t.Helper()
		text := s.text()
		for i := range companies {
			tonnes := page.English.Show(int64(o.plantProgress(i).Verified))
			if !regexp.MustCompile(fmt.Sprintf(`Plant %03d [^P]*%s`, i, tonnes)).MatchString(text) {
				t.Fatalf("%s lacks the %s t of %s: %s", s.path, tonnes, plantID(i), text)
			}
		}
		if tables := strings.Count(s.html, "<table"); tables > 6 {
			t.Errorf("%s has %d tables", s.path, tables)
		}
	}

	s := count(clerk, clerk.get("en/"))
	if tasks := strings.Count(s.text(), "Confirm the verified emissions for"); tasks != 1 {
		t.Errorf("the home page has %d tasks to confirm", tasks)
	}
	s = count(clerk, clerk.followLink(s, "select/confirmation"))
	list := s.path
	s = count(clerk, clerk.pressButton(s, "Select all 200"))
	s = count(clerk, clerk.pressButton(s, "Continue", s.ticks("Document", "V-1")...))
	showsEveryCompany(s)
	contains(t, s.text(), "Results to look at", "Results changed in verification: 1")
	sent := count(clerk, clerk.pressButton(s, "Sign and"))
	approver.doesNotSee(approver.get(list), "Plant 0")
	if next := o.plantProgress(0).Next; next != "confirmation" {
		t.Fatalf("after one signature, the next step is %s", next)
	}

	s = count(approver, approver.get("en/"))
	s = count(approver, approver.followLink(s, "review?id="))
	showsEveryCompany(s)
	for _, receipt := range []shown{count(approver, approver.pressButton(s, "Sign and")), count(clerk, clerk.get(sent.path))} {
		contains(t, receipt.text(), "Booked")
		showsEveryCompany(receipt)
	}
	t.Logf("pages: %d for the clerk, %d for the approver", pages[clerk], pages[approver])
	if max(pages[clerk], pages[approver]) > mostPages {
		t.Error("too many pages")
	}
	obligations := o.query("registry", "query obligations 2025 --json")
	for i := range companies {
		p := o.plantProgress(i)
		due := regexp.MustCompile(fmt.Sprintf(`"%s"[^}]*"due":%d\b`, plantID(i), p.Verified))
		if p.Next != "allocation" || !due.MatchString(obligations) {
			t.Fatalf("%s is at the step %s, with the obligations %s", plantID(i), p.Next, obligations)
		}
	}
}

func TestRowsConfirmOnlyTheFigureSeen(t *testing.T) {
	t.Parallel()
	n := verifiedPlants(t, 22)
	clerk := n.person("region")
	s := clerk.pressButton(clerk.get("en/emissions/select/confirmation?year=2025"), "Select all", "companies.q", "plant-01")
	if len(s.ticks()) != 2*10 || len(clerk.pressButton(s, "Clear the selection", s.ticks()...).ticks()) != 0 {
		t.Fatalf("the search has selected %v, or they cannot be cleared", s.ticks())
	}
	n.correctPlant(10)
	s = clerk.pressButton(s, "Continue", s.ticks("Document", "V-1")...)
	contains(t, s.text(), "no longer selected: Plant 010.")
	if len(s.ticks()) != 2*9 {
		t.Fatalf("still selected: %v", s.ticks())
	}
	clerk.doesNotSee(clerk.pressButton(s, "Continue", s.ticks("Document", "V-1")...), "Plant 010")
}

func TestRowsNameEveryRefusal(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	clerk := n.person("region")
	both := []string{"pick", "entity-1", "pick", "entity-2", "Document", "L-1", "Body", "verifier"}
	record := "verifier verification record --year 2023 --tonnes 5 --report " + zeroHash + " --entity "
	n.run(record+"entity-1", record+"entity-2")
	s := clerk.post("en/emissions/select/enrolment?year=2023", both...)
	contains(t, s.text(), "would refuse", "Entity 1, Entity 2")
	if len(s.ticks()) != 2*2 {
		t.Errorf("still selected: %v", s.ticks())
	}
	for _, step := range []string{"enrolment", "commission"} {
		list := "en/emissions/select/" + step + "?year=2024"
		clerk.sign(list, both...)
		clerk.doesNotSee(clerk.get(list), "Entity 1")
		contains(t, clerk.get(list).text(), "open request: 2")
		n.person("region-2").approveAll()
		clerk.doesNotSee(clerk.get(list), "Entity 1", "open request")
	}
	contains(t, n.query("region", "emission entities 2024"), "entity-1", "entity-2", "verifier")
}

func TestRowsOverviewStatesOnlyWhatExists(t *testing.T) {
	t.Parallel()
	n := dataYear(t)
	n.run("timekeeper clock set 2025-04-07T09:00:00+08:00", "region emission enrol entity-1 --year 2025 --document L-1",
		"region emission enrol entity-1 --year 2021 --document L-0")
	overview := n.person("region").get("en/emissions?year=2025").html
	for _, part := range []string{`"Reported (t)">` + page.None, `"Verified (t)">` + page.None, "year=2026", "year=2021"} {
		if !strings.Contains(overview, part) {
			t.Errorf("the overview lacks %s", part)
		}
	}
}

func TestRowsEveryTableFlagHasAScreen(t *testing.T) {
	t.Parallel()
	// The party and the operation of each command.
	screens := map[string]string{
		"account open": "registry OpenAccount", "application decide": "region DecideApplication",
		"calendar set": "ministry SetCalendar", "ccer report-certificates": "centre ReportCertificates",
		"emission commission": "region CommissionBody", "emission confirm": "region ConfirmVerification",
		"emission draw-table": "region DrawTable", "emission enrol": "region SetEnrolment", "issue": "registry IssueAllowances",
		"obligation set": "region SetObligation", "verification record": "verifier RecordVerification",
		"transfer-by-law": "registry TransferByLaw", "force-surrender": "registry ForceSurrender",
		"deduction record": "region RecordDeduction",
	}
	n := newNetwork(t, "")
	n.open(tx.CertificateCentre, "centre", "Centre")
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
		// A project's monitored values are loaded in its own forms: see TestMonitoredValuesAgreeWithTheirCommand.
		if flag := cmd.Flags().Lookup("table"); flag == nil || strings.Contains(flag.Usage, `"ccer template"`) {
			return
		}
		party, operation, _ := strings.Cut(screens[strings.TrimPrefix(cmd.CommandPath(), "carbonledger ")], " ")
		if desk.FullCatalog().Action(operation).Sheet == nil {
			t.Errorf("%s has --table: give its operation's entry a Sheet, and list it here", cmd.CommandPath())
			return
		}
		p := n.person(party)
		link := regexp.MustCompile(`/(en/[^"]*)"[^>]*>(?:Use|[\w ]+ from) a spreadsheet`).
			FindStringSubmatch(p.get("en/actions/" + operation).html)
		if link == nil {
			t.Fatalf("the form of %s does not link to its table", operation)
		}
		s := p.get(link[1])
		template := writeFile(t, "template.csv", p.followLink(s, "template=").html)
		contains(t, p.post(s.path, "sheet-content", "@"+template, "year", "2024", "document", "D", "stage", "2").text(), "has no rows")
	}
	walk(cli.Commands())
}

func TestRowsTablesAgreeWithTheirCommands(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := verifiedPlants(t, 2)
	reader := func(party, command, operation string) tableReader {
		return tableReader{n, n.person(party), command + " --table FILE", "tables/" + operation, "sheet-content @FILE"}
	}
	province := func(command, operation string) tableReader {
		return reader("region", "emission "+command, operation).with("--year 2025 --document D", "year 2025 document D")
	}
	csv := func(format string, values ...any) string {
		return writeFile(t, "table.csv", fmt.Sprintf(format, values...))
	}
	province("enrol", "SetEnrolment").agree(t, csv("账户,省份,已移出\nentity-1,region,\nentity-2,region,是\n"))
	province("commission --body verifier", "CommissionBody").with("", "body verifier").agree(t, csv("账户\nplant-000\nplant-001\n"))

	const results = "账户,核查排放量\nplant-000,%d\nplant-001,%d\n"
	confirm, right := province("confirm", "ConfirmVerification"), csv(results, n.plantProgress(0).Verified, n.plantProgress(1).Verified)
	upload := func(file string) string {
		return confirm.p.post("en/"+confirm.screen, "sheet-content", "@"+file, "year", "2025", "document", "D").text()
	}
	confirm.agree(t, right)
	contains(t, upload(csv(results, 1, 2)), "Row 2: the ledger would refuse", "Row 3: the ledger would refuse")
	n.run("region emission confirm --year 2025 --document D --table " + right)
	contains(t, upload(right), "Already on the ledger: 2")

	province("draw-table --stage final", "DrawTable").with("", "stage 2").agree(t, csv("账户\nplant-000\nplant-001\n"))
	reader("ministry", "calendar set 2027", "SetCalendar").with("", "year 2027").
		agree(t, csv("日期,类型\n2027-10-01..2027-10-07,休\n2027-10-09,班\n"))
	key := clitest.ProvenWord(&n.account(tx.KeyEmittingEntity, "mill", "Mill").Keys[0])
	reader("registry", "account open", "OpenAccount").
		agree(t, csv("id,name,uscc,role,region,proven\nmill,Mill,%s,entity,region,%s/all/Li\n", tx.PracticeUSCC(77), key))
}

func TestRowsDecisionsAgreeWithTheirCommand(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-1 surrender --instrument CEA23 --tonnes 100 --year 2023 --application S-1")
	r := tableReader{n, n.person("region"), "application decide --table FILE", "tables/DecideApplication", "sheet-content @FILE"}
	r.with("--remark Late", "remark Late").agree(t, writeFile(t, "table.csv", "账户,申请编号,审核结果\nentity-1,S-1,驳回\n"))
}
