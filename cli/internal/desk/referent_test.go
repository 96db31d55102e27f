package desk_test

import (
	"regexp"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestAcceptingABulkOfferShowsIt(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for to, counterparty := range map[string]string{"entity-1": "Entity 2", "": "成交前不披露"} {
		n := shortFirm(t)
		n.run("bank deposit --to entity-1 --yuan 7,000,000")
		n.person("entity-2").sign("zh/actions/OfferBlock",
			"Day", "2024-01-02", "Instrument", "CEA23", "Side", "2", "Price", "70", "Tonnes", "100,000", "To", to)
		buyer := n.person("entity-1")
		check := buyer.propose("zh/actions/AcceptBlock",
			"Day", "2024-01-02", "Order", "1", "Instrument", "CEA23", "Price", "70", "Tonnes", "100,000")
		const terms = "本方买卖方向 买入 对手方 "
		contains(t, check.text(), terms+counterparty, "（含待交收） 170,000吨 现为70,000吨", "8,250,000.00元 1,250,000.00元")
		contains(t, buyer.post(check.path).text(), terms+"Entity 2", "CEA23持有量（含待交收） 170,000吨 可用资金 1,250,000.00元")
		contains(t, buyer.get("zh/account/statement").text(), "接受大宗协议报价 买入，CEA23，100,000吨")
	}
}

func TestLiftingAFreezeShowsIt(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("court freeze F-1 --holder entity-1 --instrument CEA23 --tonnes 30,000")
	first, second := n.person("court"), n.person("court-2")
	check := first.propose("zh/actions/Unfreeze", "Freeze", "F-1", "Tonnes", "10,000")
	contains(t, check.text(), "解除冻结：Entity 1", "品种 CEA23", "30,000吨 20,000吨")
	first.post(check.path)
	contains(t, second.get("zh/review").text(), "Entity 1")
	contains(t, second.approveAll().text(), "Frozen now 20,000 t")
	contains(t, first.get("en/freezes").text(), "F-1 Entity 1 CEA23 20,000 10,000 Court 0 Lift")
	contains(t, n.person("entity-1").get("en/account").text(), "F-1 Entity 1 CEA23 20,000 10,000 Court")
}

func TestSigningPagesShowTheRecordsTheyReferTo(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t, "engine.bidding=ledger")
	n.run("entity-1 surrender --instrument CEA22 --tonnes 10 --year 2023 --application A",
		"entity-2 bidding apply S --instrument CEA23 --tonnes 100,000 --mode uniform",
		"exchange bidding schedule S --day 2024-02-01 --from 10:00 --until 10:30")
	n.submit("entity-1", "entity-1 entity-2",
		&tx.Pledge{Pledgee: "entity-2", Instrument: "CEA23", Tonnes: 700, Registration: "P", Condition: "loan"})
	n.submit("entity-1", "entity-1",
		&tx.PlaceOrder{Reference: "O", Day: 20240102, Instrument: "CEA23", Side: tx.Buy, Price: 79_00, Tonnes: 100})
	shows := func(party string, message any, parts ...string) {
		t.Helper()
		contains(t, n.person(party).previewOf(message), parts...)
	}
	shows("entity-2", &tx.ReleasePledge{Registration: "P"}, "Release the pledge: Entity 1", "CEA23", "700 t 0 t", "loan")
	shows("entity-1", &tx.WithdrawOrder{Reference: "O"}, "Side Buy", "1,242,100.00 yuan 1,250,000.00 yuan")
	shows("entity-1", &tx.WithdrawAllOrders{}, "buy CEA23 at 79.00 yuan or better 100 t 0 t")
	shows("exchange", &tx.RemoveOrder{Party: "entity-1", Reference: "O", Document: "R"}, ": Entity 1", "Side Buy",
		"100 t 0 t")
	shows("entity-1", &tx.WithdrawApplication{Application: "A"}, "Surrender for 2023", "Vintage CEA22 Quantity 10 t")
	shows("entity-1", &tx.Bid{Session: "S", Price: 80_00, Tonnes: 5}, "Vintage CEA23 On offer 100,000 t", "2024-02-01")
	n.submit("entity-1", "entity-1", &tx.WithdrawApplication{Application: "A"})
	n.run("timekeeper clock set 2024-02-01T08:00:00+08:00")
	shows("registry", &tx.ForceSurrender{Entity: "entity-1", Year: 2023, Document: "F"}, "Due 85,000 t",
		"Surrendered for 2023 Entity 1 0 t 79,300 t")
	contains(t, n.person("entity-2").get("en/account").html, "ReleasePledge?Registration=P")
}

func TestIssuingATableNamesItsCompanies(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t)
	officer := n.person("region")
	officer.sign("en/actions/DrawTable", "Year", "2025", "Stage", "2", "Entries", "entity-1", "Document", "T-1")
	n.person("region-2").approveAll()
	heading := regexp.MustCompile(`(?s)<p class="caption">.*</h1>`).FindString(officer.propose("en/allocation/2025/1").html)
	contains(t, heading, ": Entity 1")
}

func TestHoldingCountsUnsettledTrades(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-2 order place CEA23 sell 3,500 --price 79.00")
	order := func(side, tonnes string) []string {
		return []string{"instrument", "CEA23", "side", side, "tonnes", tonnes, "price", "79.00"}
	}
	buyer := n.person("entity-1")
	buyer.sign("zh/market", order("buy", "3,500")...)
	contains(t, buyer.propose("zh/market", order("buy", "500")...).text(), "CEA23持有量（含待交收） 74,000吨 现为73,500吨")
	contains(t, n.person("entity-2").propose("zh/market", order("sell", "500")...).text(), "（含待交收） 296,000吨 现为296,500吨")
}

func TestStatementUsesNamesAndSums(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.run("entity-2 order place CEA23 sell 3,500 --price 79.00", "entity-1 holding move --instrument CEA23 --tonnes 5 --to trading")
	n.addKey("entity-1", "李伟", "view")
	clerk := n.person("entity-1")
	clerk.sign("zh/market", "instrument", "CEA23", "side", "buy", "tonnes", "3,500", "price", "79.00")
	clerk.sign("zh/surrender", "year", "2023", "vintage-CEA22", "10,000")
	n.person("bank").sign("zh/actions/Deposit", "Party", "entity-1", "Amount", "77")
	n.person("bank-2").approveAll()
	officer := n.person("region")
	officer.sign("zh/applications", "do", "approve",
		"pick", regexp.MustCompile(`name="pick" value="([^"]+)"`).FindStringSubmatch(officer.get("zh/applications").html)[1])
	n.person("region-2").approveAll()
	file, id := clerk.get("zh/account/statement?download=statement").html, regexp.MustCompile(`,[0-9a-f]{64},`)
	if !id.MatchString(file) {
		t.Errorf("the download has no transaction ID:\n%s", file)
	}
	for _, text := range []string{mainText(clerk.get("zh/account/statement").html), id.ReplaceAllString(file, "")} {
		contains(t, text, "批准清缴申请", "2023年度，CEA22，10,000吨",
			"CEA23，3,500吨，共276,500.00元，每吨79.00元", "办理单位：", "交易持仓", "李伟")
		if raw := regexp.MustCompile(`entity-\d|desk-|[0-9a-f]{64}|可用量|不可撤回`).FindString(text); raw != "" {
			t.Errorf("the statement has %q:\n%s", raw, text)
		}
	}
}

func TestHomeDropsARefusalOnceTheYearIsCovered(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, apply := shortFirm(t), "entity-2 surrender --instrument CEA23 --tonnes 10 --year 2023 --application "
	clerk := n.person("entity-2")
	n.run("verifier verification record --entity entity-2 --year 2023 --tonnes 10 --report "+zeroHash,
		"region obligation set --entity entity-2 --year 2023 --tonnes 10",
		apply+"A", "region application decide entity-2/A --refuse --remark Incomplete")
	contains(t, clerk.tasks(), "Incomplete")
	n.run(apply+"B", "region application decide entity-2/B --approve")
	lacks(t, clerk.tasks(), "Incomplete")
}

func TestStatementAfterAnUnnamedKeyIsRevoked(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.addKey("entity-1", "entity-1+li", "all")
	n.submit("entity-1", "entity-1 entity-1+li", &tx.RevokeKey{Key: n.key("entity-1").Public()})
	contains(t, n.person("entity-1+li").get("en/account/statement").text(), "Revoke")
}

func TestClosingShowsWhatIsClosed(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	contains(t, shortFirm(t).person("registry").propose("en/actions/CloseYear", "Year", "2023").text(),
		"Deadline 2024-01-31", "Companies that have not surrendered in full 1", "85,000 t")
	n, _ := filedMonths(t)
	contains(t, n.person("region").propose("en/actions/CloseFinding", "Entity", "entity-1", "Year", "2025", "Finding", "1", "Text", "OK").text(),
		"No. 1", "Filed later than 40 days")
}
