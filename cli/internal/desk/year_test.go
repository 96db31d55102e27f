package desk_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/emissionsample"

	"github.com/chromedp/chromedp"
)

// dataYear is a network at the start of the data year 2025, whose verifier has three people.
func dataYear(t *testing.T) *network {
	return wrap(t, clitest.CopyOf(t, "data year", func() *clitest.Solo {
		n := newNetwork(t, "obligation.deadline.2025=2026-12-31", "--instrument", "CEA25:2025:70.00")
		n.addKey("verifier", "verifier-3", "all")
		n.run("ministry emission edition publish --year 2025 --document E-1")
		return n.Solo
	}))
}

const endOfYear = "timekeeper clock set 2026-01-05T09:00:00+08:00"

func yearOnTheCommandLine(t *testing.T, dir string) *network {
	n, sheet, document := dataYear(t), filepath.Join(dir, "year.csv"), filepath.Join(dir, "report.txt")
	n.run(
		"region emission enrol entity-1 --year 2025 --document L-1",
		"entity-1 emission file facilities "+sheet,
		"entity-1 emission file plan "+sheet+" --file "+document,
		endOfYear,
		"entity-1 emission file month --month 1,2,3,4,5,6,7,8,9,10,11,12 "+sheet,
		"entity-1 emission finding answer 1 --year 2025 --text Sorry",
		"region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text Accepted",
		"entity-1 emission file report --declare "+sheet+" --file "+document,
		"region emission commission entity-1 --year 2025 --body verifier --document C-1",
		"verifier emission verify entity-1 --year 2025 --file "+document+" --cosign "+n.keyPath("verifier-3")+" --corrections "+
			clitest.TextFile(t, "facility,period,field,value,reason\nunit-1,8,fuels.bituminous.amount,110000,Stock count\n"),
		"region emission confirm entity-1 --year 2025 --tonnes 2,366,974 --document V-1",
		"entity-1 emission object --year 2025 --text Calibrated",
		"region emission decide entity-1 --year 2025 --dismiss --text Unproven --document O-1",
		"region emission draw-table --ready --year 2025 --stage final --document T-1",
		"registry emission issue-table 1 --year 2025"+n.cosign("region"),
		"registry transfer-by-law --kind release --from region --to entity-1 --instrument CEA25 --tonnes 2,389,564 --document R-1"+n.cosign("region"),
		"bank deposit --to entity-1 --yuan 1,250,000",
		"entity-1 surrender --instrument CEA25 --tonnes 2,366,974 --year 2025 --application S-1",
		"region application decide entity-1/S-1 --approve",
	)
	return n
}

// paste pastes a text into a cell of a grid.
func (b *tab) paste(cell, text string) *tab {
	b.t.Helper()
	b.act("paste into "+cell, `((cell, text) => {
		const clipboardData = new DataTransfer();
		clipboardData.setData('text/plain', text);
		cell.focus();
		return !cell.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
	})(document.getElementById(%s), %s)`, cell, text)
	return b
}

// typeExampleYear enters the example's months into an empty grid.
func (b *tab) typeExampleYear(dir string) *tab {
	row := func(cells string) string { return strings.Join(strings.Fields(cells), "\t") + "\r\n" }
	every := func(cell string) (cells string) {
		for month := 1; month <= 12; month++ {
			cells += " " + strings.ReplaceAll(cell, "MM", fmt.Sprint(month))
		}
		return row(cells)
	}
	b.paste(gridCell(2, coal), every("1")).shows("Nothing was pasted")
	b.paste(gridCell(1, coal), row("100,418 88831 95590 92694 91728 96556 103315 104280 94625 92694 96556 101384")+
		every("0.56")+every("2025/MM/15")+every("2025-MM-20")+every("CMA")+every("21.5"))
	b.paste(gridCell(1, "fuels.bituminous.carbon")+"laboratory", every(emissionsample.Laboratory))
	b.paste(gridCell(1, "generation"), row("262080 231840 249480 241920 239400 252000 269640 272160 246960 241920 252000 264600")+
		every("0")+every("600"))
	for field, word := range map[string]string{
		"carbon_method": "measured", "ncv_method": "measured", "amount_at": "fired", "carbon_at": "fired", "ncv_at": "fired",
	} {
		b.act("choose for all months",
			`(c => (c.value = %s, c.dispatchEvent(new Event('change', { bubbles: true }))))(document.getElementById(%s))`,
			word, gridCell(1, "fuels.bituminous."+field))
	}
	for month := 1; month <= 12; month++ {
		b.do(chromedp.SetUploadFiles(chromedp.CSS(fmt.Sprintf("[id=%q]", gridCell(month, "")+"file")),
			[]string{filepath.Join(dir, fmt.Sprintf("unit-1-2025-%02d.txt", month))}))
	}
	return b
}

// TestComplianceYearInABrowser plays a year at nine desks, and compares the ledger with one that got it by command line.
func TestComplianceYearInABrowser(t *testing.T) {
	b, dir, n := newBrowser(t), exampleYear(t), dataYear(t)
	sheet, document := filepath.Join(dir, "year.csv"), filepath.Join(dir, "report.txt")
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	inspect := func(name string) {
		b.inspectBoth(string(axe), t.ArtifactDir(), name)
	}
	firm, officer, colleague := n.person("entity-1"), n.person("region"), n.person("region-2")
	registry := []*person{n.person("registry"), n.person("registry-2")}

	submit := func() { b.click("Continue").shows("The dry run passed").click("Sign and").shows("Receipt") }
	approvedBy := func(p *person) {
		b.click("Sign and send for approval").shows("Sent for approval")
		b.at(p).click("Approve a colleague's work", "Sign and").shows("Receipt Approved")
	}
	cosignedBy := func(seen string, people ...*person) {
		for _, p := range people {
			file := b.click("Sign and pass on").download("Download the file")
			b.at(p).click("Inbox", "Sign a file").upload("File", file).click("Continue").shows(seen)
		}
		b.shows("The dry run passed").click("Sign and").shows("Receipt Booked")
	}

	b.at(officer).click("Emissions", "Enrol companies", "2025").fill("Entity 1", "", "Document", "L-1").click("Continue")
	approvedBy(colleague)
	b.at(firm).click("Declare the facilities").upload("Spreadsheet", sheet)
	submit()
	b.at(firm).click("File the quality-control plan").upload("Spreadsheet", sheet).upload("The plan's document", document)
	submit()
	n.run(endOfYear)
	b.at(firm).click("File monthly evidence").typeExampleYear(dir).click("Calculate").shows("Months to file 12")
	inspect("filing")
	b.click("Aug").inspect(string(axe), t.ArtifactDir(), "en-month")
	b.click("Continue").shows("Opens a finding", "Filed later than 40 days",
		"103,315 104,280 94,625", "month 7 – 210,019", "month 8 – 211,980")
	b.inspect(string(axe), t.ArtifactDir(), "en-signing")
	b.click("Sign and").shows("12 items")
	b.at(firm).click("Answer the findings", "Answer").fill("Text", "Sorry")
	submit()
	b.at(officer).click("Review the findings").selectAll().fill("Conclusion", "Accepted").click("Close the selected",
		"Sign and").shows("10 items")
	b.at(firm).click("File the annual report").upload("The report's document", document).fill("We declare", "")
	submit()

	b.at(officer).click("Commission a verification body").fill("Body", "Verification body", "Document", "C-1").click("Continue")
	approvedBy(colleague)
	b.at(n.person("verifier")).click("Verify the report").upload("Verification report", document)
	b.paste(gridCell(8, coal), "110,000\n").fill("Reason for new", "Stock count").click("Calculate").shows("+11,628 t")
	inspect("verifying")
	b.click("Continue")
	cosignedBy("Stock count", n.person("verifier-2"), n.person("verifier-3"))
	b.at(officer).click("Confirm the verified emissions").fill("Document", "V-1").click("Continue")
	approvedBy(colleague)
	b.at(firm).click("Check the verified emissions").shows("110,000 was 104,280 Stock count Object")
	inspect("year")
	b.click("Object").fill("Text", "Calibrated")
	submit()
	b.at(officer).click("Decide the objection").fill("Dismiss", "", "Text", "Unproven", "Document", "O-1").click("Continue")
	approvedBy(colleague)

	b.at(officer).click("Allocate allowances").fill("Document", "T-1").click("Continue")
	approvedBy(colleague)
	b.at(officer).click("Issue: Allocation table 1", "Issue this table")
	cosignedBy("2,389,564", colleague, registry[0], registry[1])
	b.at(firm).shows("2,389,564 t held by the province")
	b.at(registry[0]).click("Release 2,389,564 t of CEA25").fill("Document", "R-1").click("Continue")
	cosignedBy("2,389,564 t", registry[1], officer, colleague)
	b.at(n.person("bank")).click("Deposit").fill("Account", "Entity 1", "Amount", "1,250,000").click("Continue")
	approvedBy(n.person("bank-2"))

	b.at(firm).click("Surrender 2,366,974 t for 2025")
	submit()
	b.at(officer).click("Decide 1 application").shows("cover all 2,366,974 t").selectAll()
	b.fill("Approve the selected", "").click("Continue")
	approvedBy(colleague)
	b.at(firm).click("See and print the compliance certificate").shows("Fulfilled",
		"2025: 2,366,974 t of 2,366,974 t", "Entity 1")
	proof := b.download("Download proof")
	contains(t, clitest.MustRun(t, "receipt", "verify", proof, "--policy", filepath.Join(n.Dir, "policy.txt")), "2,366,974")
	if pages := b.printedPages(); pages != 1 {
		t.Errorf("the certificate prints on %d pages", pages)
	}

	reference, heights := yearOnTheCommandLine(t, dir), regexp.MustCompile(`"height":\d+`)
	if got, want := n.emissionFigures(), reference.emissionFigures(); got != want || !strings.Contains(got, "Unproven") {
		t.Errorf("the emission year differs:\ndesks:        %s\ncommand line: %s", got, want)
	}
	for line, figure := range map[string]string{
		"query holdings": `"tonnes":22590`, "query money": "1250000.00", "query obligations 2025": `"state":"complete"`,
		"query year 2025": "2366974", "query allocation entity-1 CEA25": "2389564", "query conservation": "2389564",
	} {
		ask := func(n *network) string { return heights.ReplaceAllString(n.query("registry", line+" --json"), "") }
		got, want := ask(n), ask(reference)
		if contains(t, got, figure); got != want {
			t.Errorf("%s differs:\ndesks:        %s\ncommand line: %s", line, got, want)
		}
	}
}

func TestTwoDesksTradeLive(t *testing.T) {
	buyer := newBrowser(t)
	n, seller := shortFirm(t), buyer.newTab()
	for b, name := range map[*tab]string{buyer: "entity-1", seller: "entity-2"} {
		b.at(n.person(name)).click("Trade").shows("There are no orders")
	}
	// stay marks a page, and returns a check that it was never left or reloaded.
	stay := func(b *tab) func() {
		b.act("mark the page", `window.marked = true`)
		return func() { b.act("stay on the page", `window.marked === true`) }
	}
	order := func(b *tab, side string, tonnes int, price, outcome string) {
		b.fill(side, "", "Quantity", fmt.Sprint(tonnes), "Limit price", price).click("Continue",
			"Sign and").shows(outcome).click("Back to trading")
	}

	stayed := stay(buyer.fill("Quantity", "123"))
	order(seller, "Sell", 5000, "79.50", "Order placed")
	buyer.awaitText("For sale 79.50 5,000")
	stayed()
	buyer.act("keep what was typed", `document.getElementById('tonnes').value === '123'`)

	stayed = stay(seller)
	order(buyer, "Buy", 700, "79.00", "Order placed")
	seller.awaitText("Wanted 79.00 700")
	order(buyer, "Buy", 5000, "79.50", "traded for 397,500.00 yuan")
	seller.awaitText("Sell CEA23 5,000 79.50")
	seller.act("find the amount, which only a narrow window shows", `fills.textContent.includes("397,500.00")`)
	stayed()

	must(t, n.Server.Shutdown(t.Context()))
	seller.awaitText("The connection is lost")
}

// TestClerkFromShortToSurrendered follows only what each page offers first, and types nothing.
func TestClerkFromShortToSurrendered(t *testing.T) {
	b, n := newBrowser(t), shortFirm(t)
	n.run("entity-2 order place CEA23 sell 3,000 --price 79.45", "entity-2 order place CEA23 sell 9,000 --price 79.50")
	b.at(n.person("entity-1")).shows("Short by 5,000 t", "Due 2024-01-31, in 29 days")
	b.click("Buy 5,000 t", "Continue").shows("5,000 t, 397,350.00 yuan in total").click("Sign and").shows("Traded")
	b.click("Go to the home page").shows("Short by 0 t", "5,000 t bought today")
	n.run("timekeeper clock set 2024-01-02T15:00:00+08:00", "timekeeper clock set 2024-01-02T15:01:00+08:00")
	b.click("Home", "Surrender 85,000 t for 2023",
		"Continue").shows("CEA22 10,000 t", "2 items, 85,000 t")
	b.click("Sign and").shows("Application submitted")
	contains(t, n.query("entity-1", "query risks 2023 --json"), `"standing":"applied"`, `"submitted":85000`)
}
