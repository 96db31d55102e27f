package desk_test

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// followLink opens the first link of a page whose address has a part.
func (p *person) followLink(s shown, part string) shown {
	p.t.Helper()
	for _, link := range p.links(s) {
		if strings.Contains(link, part) {
			return p.get(link)
		}
	}
	p.t.Fatalf("no link to %s on: %s", part, s.text())
	return s
}

func TestFromProvincesToAnExport(t *testing.T) {
	t.Parallel()
	ministry := newCountry(t, 2, 120).person(t, "ministry")
	start := ministry.get("en/firms")
	contains(t, start.text(), "安徽省生态环境厅 60 0 0 60 1,600 120,003,600 0 湖北省生态环境厅 60", "Total 120 0 0 120 3,160")
	province := ministry.followLink(start, "province=p-1")
	contains(t, province.text(), "Rows: 60 · showing 1 to 50", "co-119 安徽省生态环境厅 Cement "+tx.PracticeUSCC(219)+" Short 79")
	contains(t, ministry.followLink(province, "firms.page=2").text(), "showing 51 to 60", "Total 1,600 120,003,600")
	contains(t, ministry.get("zh/firms?view=companies&firms.by8=p-1&firms.by9=steel").text(),
		"120行中有20行符合：安徽省生态环境厅、钢铁")

	short := ministry.get("en/firms?view=companies&firms.by2=short&firms.sort=3&firms.page=2")
	contains(t, short.text(), "Rows: 79 of 120", "Total 3,160 158,006,320")
	rows, err := csv.NewReader(strings.NewReader(ministry.followLink(short, "download=firms").html)).ReadAll()
	must(t, err)
	contains(t, strings.Join(rows[0], ","), "Firm,Status,Short by,Due,Surrendered,Applied for,Usable,Province,Sector,Unified social")
	if len(rows) != 81 || !slices.Equal(rows[80][:4], []string{"Total", "", "3160", "158006320"}) {
		t.Fatalf("the file has %d rows, and ends with %q", len(rows), rows[len(rows)-1])
	}
	for i, row := range rows[1:80] {
		if row[2] != strconv.Itoa(i+1) || strings.TrimPrefix(row[9], "'") != tx.PracticeUSCC(141+i) { // the mark stops rounding
			t.Errorf("row %d is %q", i+1, row)
		}
	}
	if lines := strings.Count(ministry.get("en/firms?download=firms").html, "\n"); lines != 121 {
		t.Errorf("the plain download has %d lines, want the headings and every company", lines)
	}
}

func TestANewAccountIsFoundAtOnce(t *testing.T) {
	t.Parallel()
	c := newCountry(t, 1, 2)
	registry, bank, code := c.person(t, "registry"), c.person(t, "bank"), tx.PracticeUSCC(7000)
	contains(t, registry.get("en/accounts?accounts.q="+code).text(), "No row matches")
	contains(t, bank.get("en/money?money.q="+code).text(), "No row matches")
	c.submit("registry", c.withKeys(&tx.OpenAccount{Id: "new",
		Role: tx.KeyEmittingEntity, Name: "新开水泥", Region: "p-0", USCC: code}, 1))
	found := registry.get("en/accounts?accounts.q=" + strings.ToLower(code))
	contains(t, registry.followLink(found, "firms/new").text(), "新开水泥", code, "Account status Open")
	contains(t, bank.get("en/money?money.q=%27"+code).text(), "Rows: 1 of")
	contains(t, bank.get("en/money?money.q="+code).text(), "Rows: 1 of", "新开水泥", "Total 0.00")
}

func TestCompanyPageShowsWhatTheRoleMayRead(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	c := newCountry(t, 2, 2)
	for party, want := range map[string]string{
		"registry": "Short by|Balance|Locked for purchases|Registry holding|Trading holding",
		"ministry": "Short by|Balance|Locked for purchases|Registry holding|Trading holding",
		"p-0":      "Short by|Registry holding|Trading holding",
		"bank":     "Balance", "exchange": "Trading holding", "p-1": "", "co-1": "", "verifier": "",
	} {
		p := c.person(t, party)
		company := p.get("en/firms/co-0")
		contains(t, company.text(), tx.PracticeUSCC(100), "2023 Not yet surrendered 2,000,000")
		got := slices.DeleteFunc([]string{"Short by", "Balance", "Locked for purchases", "Registry holding", "Trading holding"},
			func(label string) bool { return !strings.Contains(company.text(), label) })
		if strings.Join(got, "|") != want {
			t.Errorf("%s sees %q, want %q", party, got, want)
		}
		for _, link := range append(p.links(company), "en/firms/p-0", "en/firms/verifier") {
			if !strings.Contains(link, "co-0") && !strings.Contains(link, "firms/") {
				continue
			}
			if next := p.get(link); next.status != http.StatusOK {
				t.Errorf("%s cannot open %s: %s", party, link, next.text())
			} else if strings.Contains(link, "actions/") && !filledIn.MatchString(next.html) {
				t.Errorf("%s: the company is not filled in", link)
			}
		}
	}
}

var filledIn = regexp.MustCompile(`value="co-0" selected|<input [^>]*value="co-0"`)

// apply lets the first companies apply to surrender.
func (c *country) apply(companies int) {
	for i := range companies {
		c.submit(fmt.Sprint("co-", i), &tx.Surrender{Application: "S", Instrument: "CEA23", Year: 2023, Tonnes: tx.Tonnes(1000 + i)})
	}
}

func TestASelectionSurvivesPagesAndSearches(t *testing.T) {
	t.Parallel()
	c := newCountry(t, 1, 60)
	c.apply(60)
	p := c.person(t, "p-0")
	for _, button := range []string{"to-decide.page=2", "to-decide.q=nobody"} {
		next := p.post("en/applications", "pick", "co-0/S", "pick", "gone/S", "remark", "kept", "do", "approve", "list.do", button)
		contains(t, next.html, `value="co-0/S" checked`, "kept", "when you continue: 1", "no longer listed")
	}
	all := []string{"do", "approve"}
	for i := range 60 {
		all = append(all, "pick", fmt.Sprintf("co-%d/S", i))
	}
	check := p.get(p.propose("en/applications", all...).path + "?what-is-signed.q=nobody")
	for i := range 60 {
		contains(t, check.html, fmt.Sprintf("第%d能源", i))
	}
	if strings.Contains(check.html, "list-search") {
		t.Error("a signing page has a list that can hide rows")
	}
}

func TestStatementBalances(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-2 order place CEA23 sell 1,000 --price 80.00")
	p := n.person("entity-1")
	p.sign("en/market", "instrument", "CEA23", "side", "buy", "tonnes", "1,000", "price", "80.00")
	n.run("timekeeper clock set 2024-01-02T16:00:00+08:00", "timekeeper clock set 2024-01-03T08:00:00+08:00",
		"bank deposit --to entity-1 --yuan 0.50")
	for period, want := range map[string][]string{
		"":                {"(yuan) 0.00 1,250,000.50 80,000.00 1,170,000.50", "CEA23 (t) 0 71,000 0 71,000", "−80,000.00 1,170,000.00"},
		"from=2024-01-03": {"(yuan) 1,170,000.00 0.50 0.00 1,170,000.50", "CEA22 (t) 10,000 0 0 10,000"},
		"to=2024-01-02":   {"(yuan) 0.00 1,250,000.00 80,000.00 1,170,000.00", "Settlement Purchase, CEA23, 1,000 t, at 80.00"},
		"from=2030-01-01": {"(yuan) 1,170,000.50 0.00 0.00 1,170,000.50"},
		"to=2020-01-01":   {"(yuan) 0.00 0.00 0.00 0.00"},

		"from=2024-01-03&to=2024-01-02": {"must not end before it begins"},
		"download=statement":            {"Time,Entry,Result,Holdings after it (t),Evidence,Money", ",-80000.00,1170000.00"},
	} {
		contains(t, p.get("en/account/statement?"+period).text(), want...)
	}
}

func TestListsOnTheFirstProtocolVersion(t *testing.T) {
	t.Parallel()
	n := wrap(t, clitest.NewSoloOn(t, 1))
	n.run("bank deposit --to entity-1 --yuan 70")
	contains(t, n.person("entity-1").get("en/account/statement").text(), "(yuan) 0.00 70.00 0.00 70.00")
	registry := n.person("registry")
	contains(t, registry.followLink(registry.get("en/accounts"), "firms/entity-1").text(), "Balance 70.00 yuan")
}

func TestListsInABrowser(t *testing.T) {
	b, c := newBrowser(t), newCountry(t, 2, 104)
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	c.apply(104)
	inspect := func(name string) {
		b.inspect(string(axe), t.ArtifactDir(), name) // it ends at 390 px
		b.act("see every cell of "+name, `[...document.querySelectorAll('.scroll, td')].every(e => e.scrollWidth <= e.clientWidth + 1)`)
	}
	for party, paths := range map[string][]string{
		"registry": {"zh/firms", "zh/firms?view=companies&firms.page=3&firms.sort=-3", "en/accounts?accounts.q=co-10", "zh/firms/co-99"},
		"bank":     {"zh/money?money.q=co-10"},
		"co-1":     {"zh/account/statement"},
	} {
		p := c.person(t, party)
		b.at(p)
		for i, path := range paths {
			b.do(chromedp.Navigate(p.root + path))
			inspect(fmt.Sprint(party, "-", i))
		}
	}
	b.at(c.person(t, "p-0")).click("Companies").fill("Name, ID", "ＣＯ－１０", "Sector", "Steel").click("Search").shows("Rows: 2 of 52")
	b.click("Applications").fill("湖北示例第0能源", "").click("Next").shows("showing 51 to 52", "when you continue: 1").selectAll()
	inspect("selection")
	b.click("Previous").shows("when you continue: 2")
	if pages := b.click("Show all").printedPages(); pages < 2 {
		t.Errorf("52 rows are printed on %d page", pages)
	}
}

func TestALiveListKeepsWhatIsTyped(t *testing.T) {
	b, n := newBrowser(t), shortFirm(t)
	for i := range 21 {
		n.run(fmt.Sprintf("entity-2 order place CEA23 sell 1,000 --price 80.%02d", i))
	}
	p := n.person("entity-2")
	b.at(p).do(chromedp.Navigate(p.root + "en/market?instrument=CEA23"))
	b.shows("Rows: 21").fill("Find in this list", "80.77")
	n.run("entity-2 order place CEA23 sell 1,000 --price 80.77")
	b.awaitText("Rows: 22")
	b.click("Search").shows("Rows: 1 of 22")
	n.run("entity-2 order place CEA23 sell 2,000 --price 80.77")
	b.awaitText("Rows: 2 of 23")
}
