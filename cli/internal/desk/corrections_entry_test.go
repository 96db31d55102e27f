package desk_test

import (
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// entryIn opens the entry of the first row of a list that has a text.
func (p *person) entryIn(path, part string) shown {
	p.t.Helper()
	list := p.get(path)
	for _, row := range regexp.MustCompile(`(?s)<tr>.*?</tr>`).FindAllString(list.html, -1) {
		if row := (shown{html: row}); strings.Contains(row.text(), part) && strings.Contains(row.html, "/entry?") {
			return p.followLink(row, "/entry?")
		}
	}
	p.t.Fatalf("no row has %q: %s", part, list.text())
	return list
}

// correctEntry sends an entry's form, with a document and a reason.
func (p *person) correctEntry(entry shown, pairs ...string) shown {
	p.t.Helper()
	seen := regexp.MustCompile(`name="seen"[^>]* value="([^"]*)"`).FindStringSubmatch(entry.html)
	if seen == nil {
		p.t.Fatalf("there is no form: %s", entry.text())
	}
	return p.post(entry.path, append(pairs, "seen", seen[1], "Document", "FIX-1", "Reason", hostileReason)...)
}

// signInTurn signs a draft, and has the others approve it or sign its file until it is booked.
func (p *person) signInTurn(check shown, others ...*person) {
	p.t.Helper()
	contains(p.t, check.text(), "Check and sign")
	last := p.post(check.path)
	for _, next := range others {
		if p.get(last.path+"/file").status == http.StatusOK {
			last, p = next.sign("en/review/file", "request"+form.ContentSuffix, "@"+p.save(last)), next
		} else if approved := next.approveAll(); approved.path != "" {
			last, p = approved, next
		}
	}
	if !strings.Contains(last.text(), "Receipt Approved") {
		contains(p.t, last.text(), "Receipt Booked")
	}
}

func TestCorrectPaymentsFromTheirRows(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := newNetwork(t, "")
	bank, second, firm := n.person("bank"), n.person("bank-2"), n.person("entity-1")
	bank.signInTurn(bank.propose("en/actions/Deposit", "Party", "entity-1", "Amount", "9,000"), second)
	n.run("bank withdraw --from entity-1 --yuan 8,000")
	const list = "en/corrections/payments"
	entry := bank.entryIn(bank.followLink(bank.get("en/firms/entity-1"), list).path, "9,000.00")
	contains(t, bank.correctEntry(entry, "Amount", "9000").text(), "booked already")
	contains(t, bank.correctEntry(entry, "Amount", "5,000").text(), willRefuse, "short by 3,000.00 yuan")
	check := bank.correctEntry(entry, "Amount", "5,000", "Partial", "yes")
	contains(t, check.text(), "9,000.00 yuan 5,000.00 yuan", "1,000.00 yuan 0.00 yuan", "0.00 yuan 3,000.00 yuan")
	bank.post(check.path)
	contains(t, second.get(entry.path).text(), "waits for signatures")
	lacks(t, second.entryIn(list, "Withdrawal").text(), "waits for signatures")
	second.approveAll()
	contains(t, bank.correctEntry(entry, "Amount", "4,000").text(), "has changed since")

	check = bank.correctEntry(bank.entryIn(list, "Withdrawal"), "Amount", "4,500")
	contains(t, check.text(), "0.00 yuan 3,500.00 yuan")
	bank.signInTurn(check, second)
	check = bank.correctEntry(bank.entryIn(list, "5,000.00 Outstanding"), "Amount", "5,000")
	contains(t, check.text(), "3,500.00 yuan 500.00 yuan")
	bank.signInTurn(check, second)
	contains(t, bank.followLink(bank.get("en/corrections"), "height=").text(), "first booked as 9,000.00 yuan 5,000.00 Corrected")
	contains(t, firm.followLink(firm.get("en/account/statement"), "corrections?subject").text(), "8,000.00 yuan → 4,500.00 yuan")

	// One of two equal payments belongs to another account, which is merged later.
	n.submit("bank", "bank bank-2", &tx.Deposit{Party: "entity-1", Amount: 700_00}, &tx.Deposit{Party: "entity-1", Amount: 700_00})
	bank.signInTurn(bank.correctEntry(bank.entryIn(list, "700.00"), "Amount", "750", "Party", "entity-2"), second)
	contains(t, bank.get(list).text(), "700.00 Booked", "700.00 yuan 0.00 Corrected", "750.00 Booked")
	contains(t, bank.correctEntry(bank.entryIn(list, " 0.00 Corrected"), "Amount", "750", "Party", "entity-2").text(), "reversed already")
	n.submit("registry", "registry registry-2 region region-2 entity-1", &tx.MergeAccounts{From: "entity-2", To: "entity-1", Document: "M"})
	check = bank.correctEntry(bank.entryIn(list+"?party=entity-1", "750.00"), "Amount", "740")
	contains(t, check.text(), "1,950.00 yuan 1,940.00 yuan")
	bank.signInTurn(check, second)
	contains(t, bank.get(list).text(), "740.00 Corrected")
	contains(t, bank.get("en/actions/CorrectPayment").text(), "Find the entry", "Deposit · 750.00 yuan")
	lacks(t, bank.get("zh/corrections").html, hostileReason, "desk-")

	n.run("timekeeper clock set 2024-06-03T09:00:00+08:00")
	lacks(t, bank.get(list).text(), "740.00")
	contains(t, bank.get(list+"?from=2024-01-01").text(), "740.00")
	for p, path := range map[*person]string{firm: entry.path, n.person("region"): list, bank: list + "/entry?height=99999&key=1-0"} {
		if got := p.get(path); got.status != http.StatusNotFound {
			t.Errorf("%s gets %d for %s", p.party, got.status, path)
		}
	}
}

func TestCorrectComplianceFromItsRows(t *testing.T) {
	longtest.Slow(t)
	n := surrendered(t)
	region, second, body, file := n.person("region"), n.person("region-2"), n.person("verifier"), "@"+writeFile(t, "report.txt", "x")
	entry := region.entryIn("en/firms/entity-1", "S-1")
	contains(t, entry.text(), "will be late")
	check := region.correctEntry(entry)
	contains(t, check.text(), "1,000 t 6,000 t", "5,000 t 0 t", "signatures of: your colleagues; Entity 1")
	contains(t, region.get(strings.Replace(check.path, "en/", "zh/", 1)).text(), "文号：FIX-1")
	region.signInTurn(check, second, n.person("entity-1"))
	contains(t, region.entryIn("en/corrections/surrenders", "Reversed").text(), "FIX-1", "can apply again")

	contains(t, body.entryIn("en/corrections/emissions", "5,000").text(), "the province must start the correction")
	entry = region.entryIn("en/corrections/allocations?party=entity-2", "6,000")
	contains(t, region.correctEntry(entry, "Tonnes", "-200", "TableSha256", file).text(), "not the difference. It cannot")
	check = region.correctEntry(entry, "Tonnes", "5,800", "TableSha256", file)
	contains(t, check.text(), "−200 t", "6,000 t 5,800 t")
	region.signInTurn(check, second, n.person("registry"), n.person("registry-2"))
	contains(t, region.get("en/corrections/allocations").text(), "5,800 Corrected", "6,000 Booked")

	n.run("registry year close 2022")
	contains(t, region.entryIn("en/firms/entity-2", "S-1").text(), "The year is closed")
	check = region.correctEntry(region.entryIn("en/firms/entity-2", "5,000 5,000"), "Tonnes", "5,700", "ReportSha256", file)
	contains(t, check.text(), "Supplementary obligation 0 t 700 t", "your colleagues; Verification body")
	region.signInTurn(check, second, body, n.person("verifier-2"))
	contains(t, region.followLink(region.get("en/corrections"), "emissions?party").text(), "5,700 Corrected")
	contains(t, body.get("en/corrections/emissions").text(), "5,700 Corrected")

	n.run("region emission enforcement record entity-1 --year 2022 --offence false-data --fine 500,000.00 --due 2024-03-01 --document F-1")
	n.submit("region", "region region-2",
		&tx.CutAllocation{Entity: "entity-1", Year: 2023, Percent: 50, Decision: "F-1", Document: "C", Reason: "forged"})
	region.signInTurn(region.correctEntry(region.entryIn("en/corrections/cuts", "50% Booked"), "Percent", "60"), second)
	check = region.correctEntry(region.entryIn("en/corrections/decisions", "F-1"), "Day", "2024-02-01")
	contains(t, check.text(), "60% 0%")
	region.signInTurn(check, second)
	contains(t, region.get("en/corrections/decisions").text(), "Revoked")
}

func TestCorrectHoldingsFromTheirRows(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	registry, second, bank := n.person("registry"), n.person("registry-2"), n.person("bank")
	n.submit("registry", "registry registry-2 ministry ministry-2",
		&tx.TransferByLaw{Kind: tx.Succession, From: "entity-1", To: "entity-2", Instrument: "CEA22", Tonnes: 900, Document: "T-1"},
		&tx.CreateInstrument{Instrument: "CEA30", Vintage: 2030, Price: 70_00, From: 20240301})
	entry := registry.entryIn("en/corrections/transfers?party=entity-2", "T-1")
	contains(t, registry.correctEntry(entry, "Tonnes", "901").text(), "only moves units back")
	check := registry.correctEntry(entry, "Tonnes", "600")
	contains(t, check.text(), "900 t 600 t", "9,100 t 9,400 t")
	registry.signInTurn(check, second)
	contains(t, registry.entryIn("en/corrections/transfers", "600 Corrected").text(), "900 t → 600 t, document FIX-1")
	contains(t, registry.get("en/actions/TransferByLaw").text(), "CEA22 · 600 t")
	entry = registry.entryIn("en/corrections/instruments", "CEA30")
	contains(t, entry.text(), "70.00 yuan")
	contains(t, registry.correctEntry(entry, "Price", "72").text(), "70.00 yuan 72.00 yuan")

	court, judge := n.person(n.open(tx.Court, "tribunal", "Tribunal")), n.person("tribunal-2")
	n.submit("tribunal", "tribunal tribunal-2", &tx.Freeze{Party: "entity-1", Instrument: "CEA23", Tonnes: 500, Document: "J-1"})
	court.signInTurn(court.correctEntry(court.entryIn("en/freezes", "J-1"), "Tonnes", "300"), judge)
	court.signInTurn(court.correctEntry(court.entryIn("en/corrections/freezes", "300 Partly lifted"), "Tonnes", "350"), judge)
	contains(t, court.get("en/actions/Unfreeze").text(), "· 300 t frozen now", "· 50 t frozen now")
	n.submit("entity-1", "entity-1", &tx.Pledge{Pledgee: "bank", Instrument: "CEA23", Tonnes: 40, Registration: "P-1", Condition: "loan"})
	contains(t, bank.correctEntry(bank.entryIn("en/corrections/pledges", "P-1")).text(), "40 t 0 t")

	n.run("timekeeper clock set 2024-01-02T15:00:00+08:00", "timekeeper clock set 2024-01-02T15:01:00+08:00")
	check = bank.propose("en/actions/StateTotals", "Day", "2024-01-02", "Money", "150")
	contains(t, check.text(), "do not match")
	lacks(t, check.text(), "dry run passed", " 0 t", " 0.00 yuan")
	bank.signInTurn(check)
	check = bank.correctEntry(bank.followLink(bank.get("en/day"), "/entry?"), "Money", "1,250,000")
	contains(t, check.text(), "dry run passed", "150.00 yuan")
	exchange := n.person("exchange")
	n.submit("exchange", "exchange",
		&tx.StateTotals{Day: 20240102, Tradable: []tx.InstrumentTotal{{Instrument: "CEA22"}, {Instrument: "CEA23"}, {Instrument: "CEA30"}}})
	entry, typed := exchange.entryIn("en/corrections/totals", "Differs"), []string{"held-CEA23", "200,000"}
	for _, m := range regexp.MustCompile(`name="([^"]+)"[^>]* value="([^"]*)"`).FindAllStringSubmatch(entry.html, -1) {
		typed = append(typed, m[1], m[2])
	}
	exchange.signInTurn(exchange.correctEntry(entry, typed...))
	contains(t, exchange.get("en/corrections/totals").text(), "Agrees")
}

func TestCorrectSupervisionFromItsRows(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t)
	region, ministry := n.person("region"), n.person("ministry")
	second := map[*person]*person{region: n.person("region-2"), ministry: n.person("ministry-2")}
	contains(t, region.entryIn("en/corrections/emissions", "2025").text(), "verified and confirmed again")
	n.submit("ministry", "ministry ministry-2", &tx.FixBalance{Year: 2025, Sector: tx.Cement, Point: "0.85", Given: true, Document: "B"},
		&tx.EvaluateBody{Body: "verifier", Kind: 1, Year: 2025, Grade: 1, Document: "E"},
		&tx.BanBody{Body: "verifier", Kind: 1, Term: tx.BanPermanent, Document: "X"})
	for _, c := range []struct {
		by                     *person
		kind, row, typed, want string
	}{
		{ministry, "balances", "0.85", "Point 0.8123 Given yes", "0.8123 Corrected"},
		{ministry, "evaluations", "2025", "Grade 2", "FIX-1"},
		{ministry, "bans", "Decision", "Term 3", "FIX-1"},
		{region, "writers", "The company itself", "Writer verifier", "Corrected"},
		{region, "enrolments", "Enrolled", "", "Ended Corrected"},
		{region, "enrolments", "Ended", "", "Enrolled Corrected"},
	} {
		list := "en/corrections/" + c.kind
		c.by.signInTurn(c.by.correctEntry(c.by.entryIn(list, c.row), strings.Fields(c.typed)...), second[c.by])
		contains(t, c.by.get(list).text(), c.want)
	}
}

func TestCorrectionScreensOnEveryVersion(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, n := range []*network{wrap(t, clitest.NewSoloOn(t, 1)), wrap(t, clitest.NewSoloOn(t, 2)), newNetwork(t, "")} {
		for name := range strings.FieldsSeq("region registry ministry bank exchange verifier ccer-registry") {
			p := n.person(name)
			for _, path := range append(p.links(p.get("zh/corrections")), "zh/corrections") {
				if !strings.HasPrefix(path, "zh/corrections") {
					continue
				}
				if got := p.get(path); got.status != http.StatusOK {
					t.Errorf("%s, %s: %s", name, path, got.text())
				}
			}
		}
	}
}

func TestCorrectionAndStatementInABrowser(t *testing.T) {
	b, n := newBrowser(t), eventfulAccount(t)
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	bank, firm, dir := n.person("bank"), n.person("entity-1"), t.ArtifactDir()
	b.at(bank).click("中文", "更正", "出入金", "本年", "更正").fill("正确金额", "600", "文号", "银更〔2024〕7号", "理由", "金额录入有误")
	b.click("下一步").shows("700.00元 600.00元").inspect(string(axe), dir, "check")
	b.click("签名")
	n.person("bank-2").approveAll()
	b.bilingual = true
	for p, paths := range map[*person][]string{
		bank: {"corrections", "corrections/payments", bank.entryIn("en/corrections/payments", "600.00 Corrected").path[3:]},
		firm: {"account/statement?item=CEA23", "account/statement?print=1"},
	} {
		b.at(p)
		for _, path := range append(prefixed("zh/", paths), prefixed("en/", paths)...) {
			b.do(chromedp.Navigate(p.root + path))
			b.inspect(string(axe), dir, regexp.MustCompile(`\W`).ReplaceAllString(path, "_"))
		}
	}
}
