package desk_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/netfile"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// ccerNetwork has all institutions of the voluntary market, and methodologies for wind and solar thermal power.
func ccerNetwork(t *testing.T) *network {
	n := newNetwork(t, "one.person=on")
	n.submit("ministry", "ministry", n.account(tx.MarketRegulator, "regulator", "市场监管总局"),
		n.account(tx.VerificationBody, "validator", "示例审定中心"), n.account(tx.VerificationBody, "body", "示例核查公司"),
		n.account(tx.CertificateCentre, "centre", "绿证核发中心"), n.account(tx.RegionDepartment, "js", "江苏省生态环境厅"))
	n.run("registry account change entity-1 --name 示例海上风电有限公司 --document N",
		"ministry ccer grid-factor east --year 2021 --om 0.7703 --bm 0.203 --document G",
		"ministry ccer grid-factor south --year 2021 --om 0.7 --bm 0.2 --document G")
	n.ccerPublish("01", "002", "001")
	return n
}

// ccerPublish publishes methodologies of a field, and approves both bodies for it.
func (n *network) ccerPublish(field string, numbers ...string) {
	for _, number := range numbers {
		n.run("ministry ccer publish-methodology CCER-" + field + "-" + number + " --text " + zeroHash)
	}
	approval := " --document A --field " + field + n.cosign("ministry")
	n.run("regulator ccer approve-body validator"+approval, "regulator ccer approve-body body"+approval)
}

const (
	ccerAfterDesign = "timekeeper clock set 2024-03-01"
	ccerAfterReport = "timekeeper clock set 2024-05-06"
	// ccerNetTonnes is (148,000 − 9,800 − 200) MWh × (0.7703 + 0.203) / 2, rounded down.
	ccerNetTonnes = "67,157"
)

// ccerByCommand takes a wind farm from its design to the issue of its first report. file stands for every document.
func ccerByCommand(t *testing.T, file string) *network {
	n := ccerNetwork(t)
	opinion, review := " --opinion "+file+" --commitment "+file, "ccer-registry ccer review 1 --document R --review "
	values := " --value 2023:imported_mwh=200 --value 2023:exported_mwh="
	n.run("entity-1 ccer publish-project 东沙海上风电 --methodology CCER-01-002 --version V01 --region js --grid east "+
		"--facility 苏发改114号 --built 2020-01-01 --from 2022-01-01 --until 2031-12-31 "+
		"--fact capacity_mw=400 --fact distance_km=36 --body validator --design "+file,
		"js ccer comment 1 --comment "+file, "entity-1 ccer answer 1 --comment 1 --answer "+file, ccerAfterDesign,
		"validator ccer attest 1"+opinion, "entity-1 ccer apply 1 --commitment "+file, review+"1", review+"2", review+"3",
		"entity-1 ccer publish-report 1 --from 2023-12-01 --until 2023-12-31 --body body --report-file "+file+values+"150000",
		"centre ccer report-certificates 1 --month 2023-12 --message G-1 --sold 9800 --frozen 140200", ccerAfterReport,
		"body ccer attest 1 --report 1"+opinion+values+"148000", "entity-1 ccer apply 1 --report 1 --commitment "+file,
		review+"1 --report 1", review+"2 --report 1", review+"3 --report 1 --tonnes "+ccerNetTonnes)
	return n
}

func TestCCERProjectInABrowser(t *testing.T) {
	b, pictures := newBrowser(t), t.ArtifactDir()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	n, file := ccerNetwork(t), writeFile(t, "document.pdf", "text")
	config := n.config("entity-1")
	config.Network = &netfile.Network{Site: "https://site.example"}
	owner, registry := sit(t, config), n.person("ccer-registry")
	b.bilingual = true
	look := func(name string) *tab {
		t.Helper()
		address, err := evaluate[string](b, `location.href`)
		must(t, err)
		for _, l := range []string{"zh", "en"} {
			b.do(chromedp.Navigate(strings.Replace(address, "/en/", "/"+l+"/", 1)))
			b.inspect(string(axe), pictures, l+"-"+name)
		}
		b.do(chromedp.EmulateViewport(1280, 900))
		return b
	}
	sign := func(seen ...string) *tab {
		t.Helper()
		return b.click("Continue").shows(seen...).click("Sign and").shows("Booked")
	}
	opine := func(body string) *tab {
		return b.at(n.person(body)).click("Give your opinion").fill("Give a positive",
			"").upload("Validation or", file).upload("Letter of", file)
	}
	register := func(seen ...string) {
		t.Helper()
		b.at(owner).click("Apply for registration").upload("Letter of", file)
		sign(seen...).at(registry)
		for _, level := range []string{"First review", "Second review", "Final review"} {
			b.click(level).fill("Pass the review", "", "Number of the review", "R")
			sign(seen...)
		}
	}

	b.at(owner).click("CCER", "Publish a new project", "Grid-connected offshore wind")
	look("design").fill("Name of the project", "东沙海上风电", "Number of the construction",
		"苏发改114号", "Province", "江苏", "Regional grid", "East",
		"Construction began", "2020-01-01", "Credited from", "2022-01-01", "Credited until", "2031-12-31", "Validating body", "示例审定",
		"No", "", "Installed capacity", "400", "Distance from", "36").upload("Design document", file)
	sign("400 MW").at(n.person("js")).click("CCER", "东沙海上风电").shows("Now, until").click("Comment").upload("Comment", file)
	sign().at(owner).click("Answer a comment").shows("江苏省生态环境厅").upload("Answer", file)
	sign().click("See the project").shows("Answered 2024-01-02")
	n.run(ccerAfterDesign)
	opine("validator")
	sign()
	register()

	b.at(owner).click("CCER", "Publish a report").fill("First day", "2023-12-01", "Last day", "2023-12-31").click("Continue")
	look("report").fill("Electricity exported", "15000万千瓦时", "Electricity imported", "200").upload("Monitoring report", file)
	b.click("Calculate").shows("72,900 t", "has yet to report 1 month")
	sign("72,900 t").at(n.person("centre")).click("CCER", "Report the missing months").fill("Message number", "G-1", "Sold", "9,800",
		"Frozen", "140,200")
	sign().click("See the project")
	n.run(ccerAfterReport)
	look("project")
	opine("body").fill("Electricity exported", "148,000")
	sign(ccerNetTonnes+" t", "With the published values 68,131 t", "−974 t")
	register(ccerNetTonnes+" t", "9,800 MWh sold")

	b.at(owner).click("CCER", "东沙海上风电", "Retire")
	look("retirement").fill("Quantity", "1,200", page.English.Label(tx.EventNeutrality), "", "Beneficiary", "城市马拉松")
	b.click("Continue").unfold().shows("within 10 days").click("Sign and").shows("Booked").click("Retirement certificate")
	look("certificate").shows("CCER.000001.2023:1-1200", "城市马拉松", "https://site.example/en/ccer/serial?q=CCER.000001.2023%3A1-1200")
	if pages := b.printedPages(); pages != 1 {
		t.Errorf("the certificate has %d pages", pages)
	}
	number := regexp.MustCompile(`ZX-20240506-\w+`).FindString(b.text())
	b.click("CCER")
	look("overview").shows(number, "Retirement certificate")

	twin := ccerByCommand(t, file)
	twin.run("entity-1 ccer retire " + number + " --batch CCER.000001.2023 --tonnes 1200 --for event --beneficiary 城市马拉松")
	for _, query := range []string{"ccer show 1", "ccer show 1 --report 1", "ccer comments --project 1", "ccer products",
		"ccer green-certificates", "ccer why CCER.000001.2023:1200", "query ccer entity-1"} {
		if got, want := n.query("entity-1", query), twin.query("entity-1", query); strings.ReplaceAll(got, n.Dir, twin.Dir) != want {
			t.Errorf("%s by desks:\n%s\nby commands:\n%s", query, got, want)
		}
	}
}
