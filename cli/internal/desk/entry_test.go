package desk_test

import (
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// twoSigners has entity-1 require two persons for orders, and returns their desks.
func twoSigners(n *network) (trader, manager *person) {
	n.addKey("entity-1", "entity-1+manager", "all")
	n.run("entity-1 policy set PlaceOrder --persons 2")
	return n.person("entity-1"), n.person("entity-1+manager")
}

func TestPartialPurchaseLeadsWithItsResult(t *testing.T) {
	t.Parallel()
	const total = "en/market/total?instrument=CEA23&side=buy&tonnes=5000&price=79"
	n := shortFirm(t)
	n.run("entity-2 order place CEA23 sell 100 --price 79.00")
	contains(t, n.person("entity-1").get(total).text(), "Waits at your limit 4,900 t", "395,000.00")

	trader, manager := twoSigners(n)
	ticket := trader.get(total)
	contains(t, ticket.text(), "Not placed, because a colleague must sign 4,900 t", "You pay 7,900.00",
		"Amount if all trades by then 395,000.00")
	ticket.mustNotSay(t, "Waits")
	contains(t, trader.get("en/market/total?instrument=CEA23&side=buy&tonnes=5000&price=78").text(), "Waits at your limit 5,000 t")

	trader.sign("en/market?instrument=CEA23", "side", "buy", "tonnes", "5,000", "price", "79.00")
	trader.get("en/account/statement").mustNotSay(t, "Bought")
	manager.approveAll()
	for _, now := range []string{"2024-01-02T14:00", "2024-01-03T13:00"} {
		n.run("timekeeper clock set " + now + ":00+08:00")
		for _, path := range []string{"en/", "en/account/statement"} {
			contains(t, trader.get(path).text(), "Bought 100 t of 5,000 t for 7,900.00 yuan; the rest was not placed",
				"Request: CEA23, 5,000 t")
		}
		contains(t, trader.get("en/review/finished").text(), "Bought 100 t of 5,000 t")
		contains(t, trader.get("zh/account/statement").text(), "已买入100吨（申报5,000吨）")
	}
}

func TestEntryOfAnOrderFollowsItsFate(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-1")
	statement := func() string { return p.get("en/account/statement").text() }
	n.run("entity-2 order place CEA23 sell 100 --price 78.00")
	p.sign("en/market?instrument=CEA23", "side", "buy", "tonnes", "500", "price", "79.00")
	contains(t, statement(), "Bought 100 t for 7,800.00 yuan; order to buy: nothing traded, and it is open")
	n.run("entity-2 order take CEA23 sell 150 --down-to 79.00", "entity-1 order place CEA23 buy 70 --price 77.00",
		"entity-2 bulk offer CEA23 sell 100,000 --price 79.00", "entity-2 order withdraw-all",
		"timekeeper clock set 2024-01-02T15:00:00+08:00", "timekeeper clock set 2024-01-02T15:01:00+08:00")
	contains(t, statement(), "150 t of 400 t traded, and the rest lapsed", "Order to buy: nothing traded, and it lapsed")
	contains(t, n.person("entity-2").get("en/account/statement").text(), "Order to sell: all 100 t traded",
		"Sold 150 t for 11,850.00 yuan", "Block offer to sell: nothing traded, and it was withdrawn")
}

func TestEntriesOfOtherPartialOperations(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.open(tx.Court, "tribunal", "Tribunal")
	issue := "registry issue --instrument CEA23 --table " + zeroHash + n.cosign("region") + " --to entity-1 "
	n.run("entity-2 order place CEA23 sell 1,000 --price 79.00", "entity-1 order take CEA23 buy 1,000 --up-to 79.00",
		"ccer-registry ccer register WIND --project P --to entity-1 --tonnes 700 --document B",
		issue+"--stage pre --document P-1 --tonnes 6,000", issue+"--stage final --document F-1 --tonnes 9,000",
		"bank deposit --to entity-2 --yuan 5,000 --reference P-1", "bank withdraw --from entity-2 --yuan 4,000")
	n.submit("tribunal", "tribunal tribunal-2", &tx.Freeze{Party: "entity-2", Instrument: "CEA23", Tonnes: 300_000, Document: "J-1"})
	n.submit("entity-1", "entity-1", &tx.Offset{Batch: "WIND", Tonnes: 2000, Year: 2023, Application: "O-1", OrRest: true})
	n.run("bank payment correct P-1 --of entity-2 --recorded 5,000 --yuan 500 --partial --document V-1 --reason slip --prepare")
	receipt := n.person("bank-2").approveAll()
	const frozen, corrected = "Froze 299,000 t of 300,000 t", "Corrected only in part: 3,500.00 yuan not yet recovered"
	const issued = "Issued 3,000 t (stated: 9,000 t)"
	for party, results := range map[string][]string{
		"entity-1": {"Applied to offset 700 t of 2,000 t", issued}, "entity-2": {frozen, corrected},
	} {
		p := n.person(party)
		contains(t, p.get("en/account/statement").text(), results...)
		p.get("en/account/statement").mustNotSay(t, "Issued 6,000 t") // that entry did what it says
	}
	contains(t, n.person("entity-2").get("en/").text(), frozen, corrected)
	contains(t, n.person("bank").get("en/review/finished").text(), corrected)
	contains(t, receipt.text(), "Booked: check the result Entity 2: corrected only in part: 3,500.00 yuan")
}

func TestEntriesOfAllocationsAndForcedSurrenders(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	issue := "registry issue --instrument CEA22 --table " + zeroHash + n.cosign("region") + " --to entity-2 --stage "
	n.run(issue+"pre --document P-1 --tonnes 6,000", "entity-2 transfer --to entity-1 --instrument CEA22 --tonnes 5,000",
		issue+"final --document F-1 --tonnes 2,000", issue+"adjustment --document A-1 --tonnes 4,000",
		issue+"adjustment --document A-2 --tonnes -1,500", "entity-1 transfer --to entity-2 --instrument CEA23 --tonnes 20,000",
		"timekeeper clock set 2024-02-05T09:00:00+08:00")
	n.submit("registry", "registry registry-2 region region-2", &tx.ForceSurrender{Entity: "entity-1", Year: 2023, Document: "FS-1"})
	contains(t, n.person("entity-2").get("en/account/statement").text(), "Took back 1,000 t of 4,000 t; the rest is owed",
		"Issued a net 1,000 t of 4,000 t; the rest repaid an earlier excess", "Took back 1,000 t of 1,500 t; the rest is owed")
	contains(t, n.person("entity-1").get("en/").text(), "Took 65,000 t from your account for 2023; still due now: 20,000 t")
}

func TestTwoIssuesInOneEntryOweNothing(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	issue := func(stage tx.Stage, tonnes tx.Tonnes) *tx.IssueAllowances {
		return &tx.IssueAllowances{To: "entity-2", Instrument: "CEA22", Stage: stage, Tonnes: tonnes, Document: stage.String(),
			TableSha256: make([]byte, 32)}
	}
	n.submit("registry", "registry registry-2 region region-2", issue(tx.PreAllocation, 64_000), issue(tx.FinalAllocation, 63_000))
	statement := n.person("entity-2").get("en/account/statement")
	contains(t, statement.text(), "Lowered the allocation by 1,000 t")
	statement.mustNotSay(t, "is owed", "earlier excess")
}

func TestProvinceLearnsWhatWasTakenBack(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-1 transfer --to entity-2 --instrument CEA22 --tonnes 8,000")
	o := newOffice(n)
	o.seat("registry").sign("en/actions/IssueAllowances", "To", "entity-1", "Instrument", "CEA22", "Stage", "3", "Tonnes", "-5,000",
		"Document", "A-1", "Reason", "slip", "TableSha256", "@"+writeFile(t, "table.csv", "table"))
	for _, signer := range []string{"registry-2", "region", "region-2"} {
		o.seat(signer).approveAll()
	}
	for _, party := range []string{"registry", "region"} {
		contains(t, o.seat(party).get("en/review/finished").text(), "Took back 2,000 t of 5,000 t; the rest is owed")
	}
}

func TestEntryOfAnOrderThatAFreezeCuts(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.open(tx.Court, "tribunal", "Tribunal")
	freeze := func(document string, tonnes tx.Tonnes) string {
		n.submit("tribunal", "tribunal tribunal-2", &tx.Freeze{Party: "entity-2", Instrument: "CEA23", Tonnes: tonnes, Document: document})
		return n.person("entity-2").get("en/account/statement").text()
	}
	n.run("entity-2 order place CEA23 sell 40,000 --price 79.00")
	contains(t, freeze("J-1", 290_000), "0 t of 40,000 t traded; a freeze removed 30,000 t, and the rest is open")
	contains(t, freeze("J-2", 10_000), "was ended: allowances frozen")
}

func TestEntryOfAnOrderAtAnOutsideExchange(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := wrap(t, clitest.Traded(t))
	contains(t, n.person("entity-1").get("en/account/statement?from=2024-01-01").text(), "Order to ", " traded")
}
