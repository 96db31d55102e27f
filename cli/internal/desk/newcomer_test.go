package desk_test

import (
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/tx"
)

func TestPurchasesShowBeforeSettlement(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-2 order place CEA23 sell 1,000 --price 80.00", "entity-1 order take CEA23 buy 700 --up-to 80.00")
	buyer := n.person("entity-1")
	contains(t, buyer.tasks(), "Allowances 80,000 t 700 t more bought")
	contains(t, buyer.get("en/account").text(), "Bought, and arriving at the close", "Allowances: 700 t")
	lacks(t, n.person("entity-2").tasks(), "more bought")
	n.run("timekeeper clock set 2024-01-03T08:00:00+08:00")
	lacks(t, buyer.tasks(), "more bought")
	lacks(t, buyer.get("en/account").text(), "arriving")
}

func TestSignersLearnHowManyRemain(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.addKey("entity-1", "entity-1+li", "view,trade,prepare,approve")
	n.addKey("entity-1", "entity-1+wu", "view,trade,prepare,approve")
	n.submit("entity-1", "entity-1 entity-1+li entity-1+wu", &tx.SetPolicy{Operation: "MoveHolding", Persons: 3})
	o := newOffice(n)
	first, second := o.seat("entity-1"), o.seat("entity-1+li")
	check := first.propose("en/actions/MoveHolding", move...)
	contains(t, check.text(), "After you, 2 more colleagues must sign.", "Sign and send for approval")
	first.post(check.path)
	contains(t, first.tasks(), "Next: 2 more people of Entity 1")
	check = second.propose(second.onlyRequest(), "do", "approve")
	contains(t, check.text(), "After you, 1 more colleague must sign.", "Sign and send on", "2 more people of Entity 1 (you can sign)")
	second.post(check.path)
	contains(t, first.tasks(), "Next: 1 more person of Entity 1")
}

func TestDecisionsOnSeveralCompaniesFoldTheirFigures(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("verifier verification record --entity entity-2 --year 2023 --tonnes 20 --report "+zeroHash,
		"region obligation set --entity entity-2 --year 2023 --tonnes 20")
	var decisions []tx.Operation
	for _, key := range []string{"entity-1/A", "entity-2/A", "entity-2/B"} {
		company, name, _ := strings.Cut(key, "/")
		n.run(company + " surrender --instrument CEA23 --tonnes 10 --year 2023 --application " + name)
		decisions = append(decisions, form.Wrap(&tx.DecideApplication{Applicant: company, Application: name, Approved: true,
			Kind: tx.SurrenderApplication, Beneficiary: company, Instrument: "CEA23", Tonnes: 10, Year: 2023}))
	}
	officer := n.person("region")
	contains(t, officer.previewPage("region", "en", decisions...), "Before and after</summary>")
	lacks(t, officer.previewPage("region", "en", decisions[0]), "Before and after</summary>")
	contains(t, officer.get("en/applications").text(), "84,990 t short of 85,000 t", "cover all 20 t")
}

func TestStatementOrdersItsColumnsForTheScreen(t *testing.T) {
	t.Parallel()
	p := shortFirm(t).person("entity-2")
	for _, query := range []string{"", "&statement.sort=1"} {
		contains(t, p.get("en/account/statement?from=2020-01-01"+query).text(),
			"Result Tonnes in or out Holdings after it (t) Money in or out (yuan) Balance (yuan) Evidence", "Booked CEA23 +300,000")
	}
	contains(t, p.get("en/account/statement?download=statement").html, "Result,Holdings after it (t),Evidence,Money")
}

func TestWayOutNamesWhoCanTakeIt(t *testing.T) {
	t.Parallel()
	check := shortFirm(t).person("entity-1").previewOf(&tx.Surrender{Application: "A", Instrument: "CEA23", Tonnes: 10, Year: 2023})
	if strings.Count(check, "Only the ") != 1 {
		t.Fatalf("the reversal, and not the withdrawal, needs another role: %s", check)
	}
}

func TestWithdrawalNamesItsOrder(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-2 order place CEA23 sell 1,000 --price 80.00", "entity-1 order take CEA23 buy 700 --up-to 80.00")
	p := n.person("entity-2")
	check := p.propose(p.addressWith(p.get("en/market"), "WithdrawOrder?"))
	contains(t, check.text(), "will withdraw the order (sell 300 t of CEA23)")
}
