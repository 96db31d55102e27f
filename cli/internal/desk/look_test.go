package desk_test

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/web"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// spaced returns a page's text with single spaces.
func (s shown) spaced() string { return strings.Join(strings.Fields(s.text()), " ") }

func (s shown) mustNotSay(t *testing.T, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(s.spaced(), part) {
			t.Errorf("%s says %q", s.path, part)
		}
	}
}

// inApril is a network on 7 April 2025, whose company has filed its facility and plan.
func inApril(t *testing.T) (n *network, sheet string) {
	n, sheet = dataYear(t), filepath.Join(exampleYear(t), "year.csv")
	n.run("region emission enrol entity-1 --year 2025 --document L-1", "entity-1 emission file facilities "+sheet,
		"entity-1 emission file plan "+sheet+" --file "+sheet, "timekeeper clock set 2025-04-07T09:00:00+08:00")
	return n, sheet
}

func TestOnlyEndedMonthsAreDue(t *testing.T) {
	t.Parallel()
	n, sheet := inApril(t)
	p, primary := n.person("entity-1"), regexp.MustCompile(`<a class="button" [^>]*>([^<]*)`)
	wantPrimary := func(s shown, want string) {
		t.Helper()
		if all := primary.FindAllStringSubmatch(s.html, -1); len(all) != 1 || all[0][1] != want {
			t.Errorf("the primary actions are %q, want %q", all, want)
		}
	}
	contains(t, p.get("zh/").spaced(), "已存证0个月，应存证3个月")
	year := p.get("en/emissions")
	contains(t, year.spaced(), "Months filed 0 / 3", "Reported – ", "Verified – ")
	contains(t, year.html, `aria-current="step"><strong>Monthly evidence`)
	wantPrimary(year, "Fill in the months")

	n.run("entity-1 emission file month --month 1,2,3 " + sheet)
	p.get("en/").mustNotSay(t, "File monthly evidence")
	year = p.get("en/emissions")
	contains(t, year.spaced(), "Months filed 3 / 3", "The next opens when it is over")
	wantPrimary(year, "Answer the findings") // January was late
}

func TestYearColumnAddsOnlyQuantities(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := inApril(t)
	n.run("entity-1 emission file month --month 1,2,3 " + sheet)
	p := n.person("entity-1")
	totals := func(s shown) (all string) {
		for _, m := range regexp.MustCompile(`<td class="total">([^<]+)`).FindAllStringSubmatch(s.html, -1) {
			all += m[1] + " "
		}
		return all
	}
	// Electricity, heat, hours and tonnes follow the coal. Carbon content and calorific value have no sum.
	const rest = "743,400 0 1,800 579,021 "
	grid := p.get(gridForm)
	for _, s := range []shown{p.get(gridYear), grid} {
		if got := totals(s); got != "284,839 "+rest {
			t.Errorf("%s has the totals %s", s.path, got)
		}
	}
	for typed, want := range map[string]string{"10万吨": "284,421 " + rest, "much": rest} {
		if got := totals(p.editGrid(grid, gridCell(1, coal), typed, "do", "month:0")); !strings.HasPrefix(got, want) {
			t.Errorf("with %s, the totals are %s", typed, got)
		}
	}
}

func TestCompanySeesNextYearsEnrolment(t *testing.T) {
	t.Parallel()
	n := dataYear(t)
	n.run("timekeeper clock set 2025-12-08T09:00:00+08:00", "region emission enrol entity-1 --year 2026 --document L-1")
	p := n.person("entity-1")
	year := p.get("en/emissions")
	contains(t, year.spaced(), "Emissions of 2026", "once the ministry has published")
	year.mustNotSay(t, "not enrolled", "0 / 0")
	contains(t, p.get("en/emissions?year=2025").html, "year=2026")
}

func TestAllActionsFoldsWhatScreensDo(t *testing.T) {
	t.Parallel()
	open, folded, _ := strings.Cut(shortFirm(t).person("entity-1").get("zh/actions").html, `<details class="fold">`)
	contains(t, open, "质押登记")
	shown{html: open}.mustNotSay(t, "撤单", "撤回制单", "月度存证")
	contains(t, shown{html: folded}.spaced(), "撤单 撤回一笔未成交的买卖申报", "撤回制单 撤回已交同事复核的业务")
}

func TestCreditCodeAppearsOnce(t *testing.T) {
	t.Parallel()
	n, code := newNetwork(t, "other.institutions=on"), tx.PracticeUSCC(77)
	account := n.account(tx.OtherInstitution, code, "A fund")
	account.USCC = code
	n.submit("registry", "registry registry-2", account)
	if count := strings.Count(n.person("registry").get("en/accounts").text(), code); count != 1 {
		t.Errorf("the credit code appears %d times", count)
	}
}

func TestCertificateKeepsItsNumberAndDate(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("verifier verification record --entity entity-2 --year 2023 --tonnes 100 --report "+zeroHash,
		"region obligation set --entity entity-2 --year 2023 --tonnes 100",
		"entity-2 surrender --instrument CEA23 --tonnes 100 --year 2023 --application S-1")
	p := n.person("entity-2")
	p.get("en/surrender/certificate?year=2023").mustNotSay(t, "Date of issue")
	n.run("timekeeper clock set 2024-01-03T09:00:00+08:00", "region application decide entity-2/S-1 --approve",
		"timekeeper clock set 2024-01-05T09:00:00+08:00")
	contains(t, p.get("en/surrender/certificate?year=2023").spaced(),
		"Issuer carbonledger desk, from the ledger", "Number 2023-entity-2", "Date of issue 2024-01-03")
}

func TestEmptyListsGuide(t *testing.T) {
	t.Parallel()
	n := dataYear(t)
	for party, paths := range map[string]string{
		"entity-1": "ccer ccer?part=projects ccer?part=batches ccer?part=methodologies ccer?part=bodies ccer?part=sanctions",
		"region":   "firms applications allocation corrections ccer notices",
	} {
		p := n.person(party)
		for path := range strings.FieldsSeq(paths) {
			p.get("zh/"+path).mustNotSay(t, "暂无记录")
		}
	}
}

func TestSiteSaysWhereToComment(t *testing.T) {
	t.Parallel()
	n, _ := everyRole(t)
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{n.Address}})
	must(t, err)
	defer client.Close()
	for address, want := range map[string]string{"": "does not have its address", "<a@b.example>": "Its address: <a@b.example>"} {
		site, answer := &web.Site{Client: client, CommentAddress: address}, httptest.NewRecorder()
		site.Handler().ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/en/ccer/projects/1", nil))
		project := shown{html: answer.Body.String()}
		contains(t, project.spaced(), want, "Installed capacity 400 MW")
		project.mustNotSay(t, "ccer comment", "capacity_mw")
	}
}
