package desk_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
)

// advised checks that the home page asks for exactly this purchase, or for none, and shows the parts.
func (p *person) advised(purchase string, parts ...string) {
	p.t.Helper()
	home := p.get("en/").text()
	if got := strings.Join(regexp.MustCompile(`Buy [\d,]+ t`).FindAllString(home, -1), ", "); got != purchase {
		p.t.Fatalf("the advice is %q, want %q:\n%s", got, purchase, home)
	}
	contains(p.t, home, parts...)
}

func (n *network) oblige(company, year, tonnes string) {
	what := " --entity " + company + " --year " + year + " --tonnes " + tonnes
	n.run("verifier verification record --report "+zeroHash+what, "region obligation set"+what)
}

func (n *network) allocate(company, stage, instrument, tonnes string) {
	n.run("registry issue --to " + company + " --stage " + stage + " --instrument " + instrument + " --tonnes=" + tonnes +
		" --document A" + tonnes + " --table " + zeroHash + n.cosign("region"))
}

// confirmedYear is a network on which entity-1's emissions are confirmed, and 2,389,564 t are still to be allocated.
func confirmedYear(t *testing.T, beforeFiling ...func(*network)) *network {
	n, dir := dataYear(t), exampleYear(t)
	sheet, document := filepath.Join(dir, "year.csv"), " --file "+filepath.Join(dir, "report.txt")
	n.run("region emission enrol entity-1 --year 2025 --document L-1",
		"entity-1 emission file facilities "+sheet, "entity-1 emission file plan "+sheet+document, endOfYear)
	for _, step := range beforeFiling {
		step(n)
	}
	n.run("entity-1 emission file month --month 1,2,3,4,5,6,7,8,9,10,11,12 "+sheet,
		"region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text Accepted",
		"entity-1 emission file report --declare "+sheet+document,
		"region emission commission entity-1 --year 2025 --body verifier --document C-1",
		"verifier emission verify entity-1 --year 2025"+document+" --cosign "+n.keyPath("verifier-3")+" --corrections "+
			writeFile(t, "c.csv", "facility,period,field,value,reason\nunit-1,8,fuels.bituminous.amount,110000,Stock count\n"),
		"region emission confirm entity-1 --year 2025 --tonnes 2,366,974 --document V-1")
	return n
}

func TestAdviceCountsTheComingAllocation(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t)
	clerk := n.person("entity-1")
	clerk.advised("", "Short by 0 t", "Waiting for others 2,389,564 t expected from the allocation", "You need 2,366,974 t")
	n.run("timekeeper clock set 2026-12-20T09:00:00+08:00")
	clerk.advised("", "To do 2,389,564 t expected", "contact the province now", "in 11 days")
	contains(t, clerk.get("en/surrender").text(), "Buy instead, if they cannot arrive in time")

	// The estimate is what the ledger then issues, also with a cut.
	n.run("region emission enforcement record entity-1 --year 2024 --offence false-data --fine 500,000 --due 2026-12-31 --document E",
		"region allocation cut --entity entity-1 --year 2025 --percent 50 --decision E --document X --reason Refused")
	clerk.advised("Buy 1,172,192 t", "1,194,782 t expected")
	n.run("region emission draw-table --ready --year 2025 --stage final --document T-1",
		"registry emission issue-table 1 --year 2025"+n.cosign("region"))
	clerk.advised("Buy 1,172,192 t", "1,194,782 t held by the province")
}

func TestAdviceCountsAComingClawBack(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t, func(n *network) {
		n.oblige("entity-1", "2024", "5000000")
		n.run("region emission draw-table entity-1 --year 2025 --stage pre --document P",
			"registry emission issue-table 1 --year 2025"+n.cosign("region"))
	})
	contains(t, n.person("entity-1").get("en/surrender?year=2025").text(), "Short by 0 t", "110,436 t allocated in excess")
}

func TestAdviceWithATypedAllocation(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "obligation.deadline.2023=2024-12-31")
	clerk := n.person("entity-1")
	n.allocate("entity-1", "pre", "CEA23", "7000")
	n.oblige("entity-1", "2023", "10000")
	clerk.advised("", "Short by Not known 3,000 t before the final allocation", "Surrender 7,000 t")
	n.run("entity-1 surrender --instrument CEA23 --tonnes 7,000 --year 2023 --application S-1")
	n.allocate("entity-1", "final", "CEA23", "6000")
	clerk.advised("Buy 3,000 t, Buy 1,000 t", "CEA23 that were allocated in excess")
	n.run("entity-1 application withdraw S-1")
	clerk.advised("Buy 4,000 t", "Hand back 1,000 t of CEA23", "Surrender 6,000 t", "1,000 t allocated in excess")

	// Purchases arrive in the trading holding, from which the ledger takes nothing back.
	n.run("entity-1 holding move --instrument CEA23 --tonnes 6,500 --to trading")
	check := clerk.propose(clerk.addressWith(clerk.get("en/"), "RepayReceivable"))
	contains(t, check.text(), "in the registry holding 500 t 0 t")
	contains(t, clerk.post(check.path).text(), "Receipt Booked")
}

// busyCompany is shortFirm with something of every kind on its way.
func busyCompany(t *testing.T) (*network, *person) {
	n := shortFirm(t)
	clerk := n.person("entity-1")
	n.run("entity-1 holding move --instrument CEA22 --tonnes 900 --to trading")
	for _, step := range [][3]string{
		{"entity-1 order place CEA23 buy 2,000 --price 79.00", "Buy 3,000 t", "2,000 t in open buy orders"},
		{"entity-2 order take CEA23 sell 500 --down-to 79.00", "Buy 3,000 t", "500 t bought today"},
		{"entity-1 order place CEA22 sell 900 --price 79.00", "Buy 3,000 t", "900 t locked in your sell orders"},
		{"entity-1 cancel --instrument CEA22 --tonnes 100 --purpose P --application C", "Buy 3,000 t", "100 t set aside"},
		{"court freeze F --holder entity-1 --instrument CEA22 --tonnes 50", "Buy 3,050 t", "50 t frozen"},
		{"entity-1 pledge create P --pledgee bank --instrument CEA22 --tonnes 20 --condition L" + n.cosign("bank"),
			"Buy 3,070 t", "20 t pledged"},
		{"ccer-registry ccer register WIND --project P --to entity-1 --tonnes 70 --document B", "Buy 3,000 t", "70 t that you can offset"},
		{"court freeze G --holder entity-1 --instrument WIND --tonnes 10", "Buy 3,010 t", "60 t that you can offset"},
	} {
		n.run(step[0])
		clerk.advised(step[1], step[2])
	}
	return n, clerk
}

func TestAdviceCountsWhatIsUnderWay(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, clerk := busyCompany(t)
	contains(t, clerk.get("en/").html, "market?instrument=CEA23") // all that is offered of CEA22 is its own
	n.addKey("entity-1", "entity-1+b", "all")
	n.run("entity-1 order place CEA23 buy 3,010 --price 79.00 --prepare",
		"entity-1 surrender --instrument CEA23 --tonnes 70,000 --year 2023 --application S --prepare")
	for _, p := range []*person{clerk, n.person("entity-1+b")} {
		p.advised("", "3,010 t in purchases under way", "70,000 t for 2023 are being signed", "Surrender 8,930 t")
	}
	n.run("timekeeper clock set 2024-01-03T08:00:00+08:00", "timekeeper clock set 2024-01-03T08:01:00+08:00")
	clerk.advised("Buy 4,510 t") // yesterday's orders no longer count
}

func TestAdviceForYearsThatCompete(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.oblige("entity-1", "2022", "8000")
	clerk := n.person("entity-1")
	clerk.advised("Buy 13,000 t", "Surrender 8,000 t for 2022", "Surrender 72,000 t for 2023")
	form := clerk.get("en/surrender?year=2023")
	contains(t, form.text()+form.html, "8,000 t needed for earlier years", `value="2,000"`)
}

func TestAdviceCountsACarryOver(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "allocation.province.since=2030", "--instrument", "CEA25:2025:70.00")
	n.allocate("entity-1", "final", "CEA23", "15000")
	n.run("timekeeper clock set 2026-03-02T09:00:00+08:00")
	n.oblige("entity-1", "2025", "50000")
	n.allocate("entity-1", "final", "CEA25", "38000")
	clerk := n.person("entity-1")
	clerk.advised("Buy 2,000 t", "10,000 t that you can carry over", "Due 2026-06-10")
	n.run("entity-1 carryover apply --instrument CEA23 --tonnes 4,000 --application J")
	clerk.advised("Buy 2,000 t", "4,000 t being carried over", "6,000 t that you can carry over")
	registry := n.person("registry")
	pick := regexp.MustCompile(`name="pick" value="([^"]+)"`).FindStringSubmatch(registry.get("en/applications").html)[1]
	contains(t, registry.propose("en/applications", "do", "approve", "pick", pick).text(), "15,000 t 11,000 t", "38,000 t 42,000 t")
}

func TestAdviceInABrowser(t *testing.T) {
	b := newBrowser(t)
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	_, clerk := busyCompany(t)
	b.at(clerk).click("中文").inspect(string(axe), t.ArtifactDir(), "advice")
	b.click("买入3,010吨").fill("数量", "200000", "限价", "79").click("下一步").shows("可以这样办理")
	b.inspect(string(axe), t.ArtifactDir(), "order")
}
