package desk_test

import (
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestFirstSignerIsWarnedOfWhatCannotPass(t *testing.T) {
	t.Parallel()
	const warning = willRefuse
	n := shortFirm(t)
	bank, registry := n.person("bank"), n.person("registry")
	n.submit("bank", "bank bank-2", &tx.SetPolicy{Operation: "Withdraw", Persons: 2})
	withdraw := func(yuan string) shown {
		return bank.propose("en/actions/Withdraw", "Party", "entity-1", "Amount", yuan)
	}
	contains(t, withdraw("200万").text(), warning, "short by 750,000.00 yuan")
	bank.doesNotSee(withdraw("125万"), warning)

	merger := func() shown {
		return registry.propose("en/actions/MergeAccounts", "From", "entity-1", "To", "entity-2", "Document", "M")
	}
	contains(t, merger().text(), "Money Entity 2 0.00 yuan 1,250,000.00 yuan")
	registry.doesNotSee(merger(), warning)
	n.run("entity-1 surrender --instrument CEA22 --tonnes 5 --year 2023 --application S")
	contains(t, merger().text(), "The ledger would reject this", "5 t of CEA22 in applications")
	n.run("ccer-registry ccer register WIND --project P --to entity-1 --tonnes 70 --document B")
	contains(t, merger().text(), "70 t of WIND")

	contains(t, bank.propose("en/people/policy", "topic", "Deposit", "persons", "3").text(), warning, "2 of 3 persons")
	contains(t, registry.propose("en/actions/TransferByLaw", "Kind", "1", "From", "entity-2", "To", "entity-1", "Instrument", "CEA23",
		"Tonnes", "150,000", "Document", "D").text(), warning, "short by 50,000 t")
	n.allocate("entity-2", "pre", "CEA23", "100")
	contains(t, n.person("region").propose("en/allocation", "sheet-content", "@"+writeFile(t, "t.csv", "entity,tonnes\nentity-2,100\n"),
		"instrument", "CEA23", "stage", "1", "document", "B").text(), "The ledger would reject this",
		"ISSUED_BEFORE · CEA23 of entity-2")
}

func TestVerificationBodyWithTooFewPeople(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := filedMonths(t)
	n.run("entity-1 emission file report --declare " + sheet + " --file " + sheet)
	p := n.person("verifier")
	verify := func() shown {
		return p.propose("en/actions/SubmitVerification", "Entity", "entity-1", "Year", "2025", "File", "@"+sheet)
	}
	p.doesNotSee(verify(), "Invite")
	n.submit("verifier", "verifier verifier-2", &tx.RevokeKey{Key: n.key("verifier-3").Public()})
	contains(t, verify().text(), "must add 2 more signers", "Your account has 2 in all")
}

func TestWithdrawalOfLockedMoney(t *testing.T) {
	t.Parallel()
	n := shortFirm(t, "one.person=on")
	n.run("entity-1 order place CEA23 buy 2,000 --price 79.00")
	bank := n.person("bank")
	check := bank.propose("en/actions/Withdraw", "Party", "entity-1", "Amount", "1,200,000")
	contains(t, check.text(), "pay out only after")
	refused := bank.post(check.path)
	contains(t, refused.text(), "INSUFFICIENT_MONEY", "Do not pay")
	bank.doesNotSee(refused, "Pay money in")
}

func TestMergedAccountIsNamedAsSuch(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.person("bank").sign(depositForm, depositOf500...)
	n.submit("registry", "registry registry-2 region region-2 entity-2", &tx.MergeAccounts{From: "entity-1", To: "entity-2", Document: "M"})
	clerk := n.person("entity-1")
	for _, s := range []shown{n.person("bank-2").approveAll(), clerk.get("en/"), clerk.get("en/account")} {
		contains(t, s.text(), "Entity 1 has been merged into Entity 2")
	}
}

func TestHeldOrder(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	o.submit("entity-1", "entity-1", &tx.SetPolicy{Operation: "TakeOrders", Persons: 2})
	trader, colleague := o.seat("entity-1"), o.seat("entity-1+li")
	trader.sign("en/market", purchase...)
	request := trader.onlyRequest()
	o.run("exchange trading suspend --document T-1")
	check := colleague.propose(request, "do", "approve")
	contains(t, check.text(), "Sign and keep for later")
	o.run("exchange trading resume --document T-2")
	contains(t, colleague.post(check.path).text(), notSigned, "The dry run passed")
	o.run("exchange trading suspend --document T-3")
	colleague.sign(request, "do", "approve")
	o.run("exchange trading resume --document T-4")
	contains(t, colleague.get(request).text(), "ready to submit")

	o.run("timekeeper clock set 2024-01-02T15:30:00+08:00")
	contains(t, colleague.get(request).text(), "Expired", "trading day has closed")
	trader.advised("Buy 5,000 t")
	trader.post(request, "do", "dismiss")
	trader.doesNotSee(trader.get("en/"), "Expired")
}

func TestPreparedOrderThatIsAffordableBelowItsLimit(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	o.submit("entity-1", "entity-1", &tx.SetPolicy{Operation: "TakeOrders", Persons: 2})
	o.run("bank withdraw --from entity-1 --yuan 1,171,000")
	trader := o.person("entity-1")
	check := trader.propose("en/market", purchase...)
	trader.doesNotSee(check, willRefuse)
	contains(t, trader.post(check.path).text(), "approve it by 2024-01-02", "Expires 2024-01-02")
	o.run("timekeeper clock set 2024-01-02T15:30:00+08:00")
	contains(t, trader.get("en/").text(), "trading day has closed")
	o.run("timekeeper clock set 2024-01-03T08:00:00+08:00")
	contains(t, trader.get("en/review").text(), "has closed. 2024-01-02")
}
