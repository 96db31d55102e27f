package desk_test

import (
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

const unknownResult = "This cannot be undone, and its result is not known"

// firstMessage is the markup from the first message below a page's heading to the next one.
func (s shown) firstMessage() string {
	_, body, _ := strings.Cut(s.html, "</h1>")
	return strings.Split(body+`class="message`, `class="message`)[1]
}

func TestTakingShowsItsWorstCase(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t, "fee.allowance.buy=1/1000", "fee.allowance.sell=1/1000")
	n.addKey("entity-1", "entity-1+li", "prepare,approve,trade,view")
	n.run("entity-2 order place CEA23 sell 100 --price 79.00", "entity-1 order place CEA23 buy 100 --price 78.00")
	seller := n.person("entity-2")
	contains(t, seller.previewOf(&tx.TakeBest{
		Day: 20240102, Instrument: "CEA23", Side: tx.Sell, Price: 75_00, Tonnes: 100}),
		"You receive at least, after fees 7,492.50", "You receive, after fees 7,792.20")
	n.submit("entity-1", "entity-1", &tx.SetPolicy{Operation: "TakeOrders", Persons: 2})
	o := newOffice(n)
	trader, colleague := o.seat("entity-1"), o.seat("entity-1+li")
	worst := []string{"You pay at most, with fees 800,800.00 yuan", "Fees 800.00 yuan", "unsettled trades 80,000 t",
		"Money available 441,392.20 yuan"}
	first := trader.propose("en/market", "instrument", "CEA23", "side", "buy", "tonnes", "10,000", "price", "80.00")
	trader.post(first.path)
	last := colleague.propose(colleague.onlyRequest(), "do", "approve")
	for _, s := range []shown{first, last} {
		contains(t, s.text(), append(worst, "as the book stands", "You pay, with fees 7,907.90 yuan",
			"Traded so far: order to buy CEA23 at 79.00 yuan or better")...)
	}
	colleague.doesNotSee(colleague.post(last.path), "at most, with fees", "what stays open")

	empty := trader.previewOf(&tx.TakeBest{
		Day: 20240102, Instrument: "CEA23", Side: tx.Buy, Price: 80_00, Tonnes: 10, Partial: true})
	contains(t, empty, willRefuse, "You pay at most, with fees 800.80")
	if strings.Contains(empty, "partial fill") {
		t.Errorf("the page advises what the order already does: %s", empty)
	}
	resting := seller.propose("en/market", "instrument", "CEA23", "side", "sell", "tonnes", "5", "price", "81.00")
	contains(t, resting.text(), "what stays open")
	seller.doesNotSee(resting, "at least, after fees", "as far as you may read")
}

func TestFinalActionIsNotSignedBlind(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(shortFirm(t))
	registry, merger := o.seat("registry"), &tx.MergeAccounts{From: "entity-1", To: "entity-2", Document: "M"}
	check := registry.propose("en/actions/MergeAccounts?From=entity-1&To=entity-2", "Document", "M")
	registry.doesNotSee(check, unknownResult)
	registry.post(check.path)
	province := o.seat("region")
	o.run("entity-1 surrender --instrument CEA22 --tonnes 5 --year 2023 --application S") // the result is now withheld
	check = province.propose(province.onlyRequest(), "do", "approve")
	contains(t, check.firstMessage(), "bad", unknownResult)
	contains(t, check.text(), "Entity 1 now holds 70,000 t of CEA23", "Entity 2 now holds 300,000 t of CEA23")

	for _, message := range []any{merger, &tx.ForceSurrender{Entity: "entity-1", Year: 2023, Document: "F"}} {
		text := registry.previewOf(message)
		if strings.Contains(text, "Sign and") || !strings.Contains(text, "would reject") {
			t.Errorf("%T can be signed without its tonnes: %s", message, text)
		}
	}
	colleague := o.seat("registry-2")
	colleague.doesNotSee(colleague.propose(colleague.onlyRequest(), "do", "approve"), "Sign and")
}

func TestUnbookedRecordShowsNoDecision(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := filedMonths(t)
	n.run("entity-1 emission file report --declare "+sheet+" --file "+sheet,
		"verifier emission verify entity-1 --year 2025 --file "+sheet+
			" --cosign "+n.keyPath("verifier-2")+" --cosign "+n.keyPath("verifier-3"))
	o := newOffice(n)
	officer, colleague := o.seat("region"), o.seat("region-2")
	decide := func(check shown, before, after string) {
		t.Helper()
		for _, s := range []shown{check, officer.post(check.path)} {
			contains(t, s.text(), before)
			officer.doesNotSee(s, after)
		}
		contains(t, colleague.approveAll().text(), "Receipt", after)
	}
	about := "?Entity=entity-1&Year=2025"
	decide(officer.propose("en/actions/ConfirmVerification"+about, "Tonnes", "2,355,346", "Document", "V1"),
		"Confirmed Not yet", "by document V1")
	o.seat("entity-1").sign("en/actions/FileObjection"+about, "Text", "Scales")
	decide(officer.propose("en/actions/DecideObjection"+about, "Text", "No proof", "Upheld", "no", "Document", "V2"),
		"Once this is booked", ", by document V2")
}

func TestConditionOfAPreviewComesFirst(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.submit("bank", "bank bank-2", &tx.SetPolicy{Operation: "Withdraw", Persons: 2})
	o := newOffice(n)
	bank, colleague := o.seat("bank"), o.seat("bank-2")
	first := bank.propose("en/actions/Withdraw", "Party", "entity-1", "Amount", "100")
	bank.post(first.path)
	for _, s := range []shown{first, colleague.propose(colleague.onlyRequest(), "do", "approve")} {
		contains(t, s.firstMessage(), "waiting", "whether orders lock the money")
		bank.doesNotSee(s, "the ledger accepts it", "dry run passed")
	}
}

func TestMovedBalanceIsNoWarning(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.person("bank").sign(depositForm, depositOf500...)
	n.run("bank deposit --to entity-1 --yuan 1")
	colleague := n.person("bank-2")
	check := colleague.propose(colleague.onlyRequest(), "do", "approve")
	contains(t, check.text(), "Balances have moved", "was 1,250,000.00 yuan, is now 1,250,001.00 yuan",
		"as far as you may read")
	contains(t, check.html, `class="message good"`)
	if strings.Contains(check.text(), hasChanged) {
		t.Errorf("a moved balance is a warning: %s", check.text())
	}
}

func TestFiguresAreGroupedAndOrdersComeLast(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-1 order place CEA23 buy 100 --price 78.00")
	text := n.person("entity-1").previewOf(&tx.WithdrawAllOrders{})
	if _, rest, found := strings.Cut(text, "Still open: order"); !found || strings.Contains(rest, "Money") {
		t.Errorf("the order is not the last figure: %s", text)
	}
	n, _ = filedMonths(t)
	clerk := n.person("entity-1")
	text = clerk.editGrid(clerk.get(gridForm), gridCell(11, coal), "102000").text()
	if !regexp.MustCompile(`11月排放量（吨） \d+,\d{3}\S* \d+,\d{3}`).MatchString(text) {
		t.Errorf("the month's emissions have no thousands separators: %s", text)
	}
}

func TestRepeatedWithdrawalIsNoSuccess(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	const order, failure = "entity-1 order place CEA23 buy 7 --price 78.00", "withdrew nothing now"
	n.run(order)
	file := n.Signs("entity-1", "order", "withdraw-all")
	p := n.person("entity-1")
	open := func() shown { return p.propose("en/review/file", "request-content", "@"+file) }
	check := open()
	clitest.MustRun(t, "submit", file, "--api", n.Address)
	receipt := p.post(check.path)
	contains(t, receipt.text(), "Booked earlier", "This request changed nothing")
	p.doesNotSee(receipt, failure)

	n.run(order)
	for _, s := range []shown{p.get(check.path), open()} {
		contains(t, s.text(), failure, "Orders are open")
		p.doesNotSee(s, "has carried this out")
	}
}
