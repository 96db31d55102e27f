package desk_test

import (
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// tasks returns the text of the home page, up to the entries that others made.
func (p *person) tasks() string {
	text, _, _ := strings.Cut(p.get("en/").text(), "Latest entries by others")
	return text
}

func wantNew(t *testing.T, s shown, want int) {
	t.Helper()
	if got := strings.Count(s.html, ">New</span>"); got != want {
		t.Fatalf("%d new entries, want %d: %s", got, want, s.text())
	}
}

func TestHomeTellsWhatOthersDid(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.open(tx.Court, "tribunal", "Tribunal")
	n.addKey("entity-1", "entity-1+clerk", "view")
	config := n.config("entity-1")
	p := sit(t, config)
	contains(t, p.get("en/?entries=all").text(), "Allowances 80,000 t", "Money to spend 1,250,000.00", "previous close")
	wantNew(t, p.get("en/"), 0)

	n.submit("ccer-registry", "ccer-registry ccer-registry-2",
		&tx.RegisterReduction{Batch: "WIND", Project: "P", To: "entity-1", Tonnes: 700, Document: "R-1"})
	n.submit("tribunal", "tribunal tribunal-2", &tx.Freeze{Party: "entity-1", Instrument: "CEA23", Tonnes: 500, Document: "J-1"},
		&tx.Freeze{Party: "entity-1", Instrument: "WIND", Tonnes: 50, Document: "J-2"})
	for range 210 {
		n.submit("entity-1", "entity-1", &tx.MoveHolding{Instrument: "CEA23", Tonnes: 1, To: tx.TradingAvailable})
	}
	n.submit("registry", "registry registry-2", &tx.RestrictAccount{Party: "entity-1", Restriction: tx.NoTrading, Document: "X-1"})
	background, err := http.NewRequest(http.MethodGet, p.root+"en/", nil)
	must(t, err)
	background.Header.Set("Desk-Background", "1")
	wantNew(t, p.do(background), 3)
	home := p.get("en/")
	wantNew(t, home, 3)
	contains(t, home.text(), "500 t frozen", "CCER 700 t 50 t frozen", "By: Tribunal", "Tribunal has frozen 500 t of CEA23 (J-1)",
		"Account status: No trading")

	p.stop()
	wantNew(t, sit(t, config).get("en/"), 0)
	colleague := n.config("entity-1+clerk")
	colleague.PendingDir = config.PendingDir
	contains(t, sit(t, colleague).get("en/").html, ">New</span>")
}

func TestHomeKeepsEntriesNewUntilAllAreShown(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-2")
	p.get("en/?entries=all")
	n.run("bank deposit --to entity-2 --yuan 777", "entity-2 order place CEA23 sell 1,000 --price 80.00")
	for _, tonnes := range strings.Fields("1 2 3 4 5 6") {
		n.run("entity-1 order take CEA23 buy " + tonnes + " --up-to 80.00")
	}
	for range 2 {
		contains(t, p.get("en/").text(), "777.00", "Show 3 more new entries", "last price 80.00", "1,000 t locked for sales")
	}
	wantNew(t, p.followLink(p.get("en/"), "entries=all"), 7)
	wantNew(t, p.get("en/"), 0)
}

func TestHomeAndStatementNameTheSigners(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.addKey("entity-1", "entity-1+li", "view,trade,prepare,approve")
	n.addKey("entity-1", "entity-1+wu", "view,trade,prepare,approve")
	n.submit("entity-1", "entity-1 entity-1+li", &tx.SetPolicy{Operation: "MoveHolding", Persons: 2})
	li, wu := n.person("entity-1+li"), n.person("entity-1+wu")
	li.get("en/?entries=all")
	wu.get("en/?entries=all")
	li.sign("en/actions/MoveHolding", move...)
	wantNew(t, li.get("en/"), 0)
	wu.approveAll()
	wantNew(t, li.get("en/"), 1)
	wantNew(t, wu.get("en/"), 0)
	contains(t, li.get("en/account/statement?from=2020-01-01").text(), "signed by entity-1+li, entity-1+wu", "CEA23 +70,000")
	contains(t, li.get("en/account/statement?download=statement").html, "Balance (yuan),Tonnes in or out")
}

func TestHomeOfEveryRoleHasFigures(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, version := range []uint32{1, 2, 3, 4} {
		n := wrap(t, clitest.NewSoloOn(t, version))
		names := strings.Fields("entity-1 region registry ministry auditor exchange bank verifier timekeeper ccer-registry")
		names = append(names, n.open(tx.Court, "tribunal", "Tribunal"))
		if version == 4 {
			names = append(names, "ccer-exchange", n.open(tx.CityDepartment, "town", "Town"),
				n.open(tx.MarketRegulator, "samr", "SAMR"), n.open(tx.CertificateCentre, "green", "Green"))
		}
		for _, name := range names {
			home := n.person(name).get("en/")
			contains(t, home.html, `class="figures"`)
			lacks(t, home.text(), "cannot be read")
		}
	}
}

func TestSummariesOpenOnTheYearThatIsDue(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("verifier verification record --entity entity-1 --year 2024 --tonnes 70 --report "+zeroHash,
		"region obligation set --entity entity-1 --year 2024 --tonnes 70")
	var supervisors []*person
	for name := range strings.FieldsSeq("registry auditor ministry region") {
		supervisors = append(supervisors, n.person(name))
	}
	allSee := func(year string) {
		t.Helper()
		for _, p := range supervisors {
			contains(t, p.get("en/").text(), "Fulfilled for "+year)
			contains(t, p.get("en/firms").text(), "Fulfilled for "+year)
			contains(t, p.get("en/firms/entity-1").text(), "Compliance for "+year)
		}
	}
	allSee("2023")
	contains(t, supervisors[0].get("en/firms?year=2024").text(), "Fulfilled for 2024")
	n.run("timekeeper clock set 2025-03-03T09:00:00+08:00")
	allSee("2024")
}

func TestHomeMenuCountsRequests(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	want := func(s shown, count string) {
		t.Helper()
		if got := regexp.MustCompile(`Inbox ([\d?]*)`).FindStringSubmatch(s.text())[1]; got != count {
			t.Fatalf("the menu counts %q, want %q: %s", got, count, s.text())
		}
	}
	first, second := o.seat("bank"), o.seat("bank-2")
	want(first.sign(depositForm, depositOf500...), "")
	want(second.get("en/money"), "1")
	want(second.approveAll(), "")

	var calls atomic.Int32
	o.disturb(func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		outage(w, r)
	})
	want(second.get("en/"), "?")
	before := calls.Load()
	want(second.get("en/money"), "?")
	if calls.Load() != before {
		t.Error("every page asks the inbox")
	}
}

func TestHomeOfANewCompanyGuides(t *testing.T) {
	t.Parallel()
	account := newNetwork(t, "").person("entity-1").get("en/account").text()
	contains(t, account, "How to pay money in", "account ID, entity-1")
	lacks(t, account, "None.")
}
