package desk_test

import (
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/form"
)

func TestBiddingApplicationsAndAmendments(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "engine.day=ledger engine.bidding=ledger")
	const terms = " --instrument CEA23 --tonnes 400,000 --mode uniform"
	n.run("entity-1 bidding apply first"+terms, "entity-2 bidding apply second"+terms)
	exchange, seller := n.person("exchange"), n.person("entity-1")
	contains(t, n.query("exchange", "query bidding-applications"), "first", "second", "entity-2", "2024-04-01")
	contains(t, exchange.get("en/").text(), "Bidding applications that wait for you: 2")
	contains(t, exchange.get("en/bidding").html, "ScheduleBidding?Session=first", "ScheduleBidding?Session=second")
	for _, own := range []string{n.query("entity-1", "query bidding-applications"), seller.get("en/bidding").text()} {
		if contains(t, own, "first"); strings.Contains(own, "second") {
			t.Errorf("a seller sees another's application: %s", own)
		}
	}
	contains(t, seller.sign("en/actions/WithdrawBidding", "Session", "first").text(), "Booked")
	contains(t, n.query("entity-1", "query session first"), "withdrawal")

	n.run("exchange bidding schedule second --day 2024-02-01 --from 10:00 --until 10:30",
		"exchange bidding amend second --tonnes 140,000 --document T-1 --reason slip --cosign "+n.keyPath("entity-2"))
	moved := exchange.sign("en/actions/AmendBidding", "Session", "second", "Day", "2024-02-02", "Document", "T-2", "Reason", "slip")
	contains(t, moved.text(), "Session second New bidding day 2024-02-02 Document T-2")
	contains(t, n.person("exchange-2").sign("en/review/file", "request"+form.ContentSuffix, "@"+exchange.save(moved)).text(), "Booked")
	n.run("exchange bidding cancel second --document T-3 --reason slip")
	public := n.query("entity-1", "query sessions") + n.query("entity-1", "query session second") + n.query("entity-1", "query corrections")
	if contains(t, public, "2024-02-02", "140,000", "cancelled", "T-1"); strings.Contains(public, "entity-2") {
		t.Errorf("another trader learns of the seller: %s", public)
	}
}

func TestDepositIsReversedOnTheDesk(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.run("bank deposit --to entity-1 --yuan 700 --reference P-1", "bank deposit --to entity-1 --yuan 55")
	n.person("bank").sign("en/actions/CorrectPayment", "Withdrawal", "no",
		"Original", "P-1", "Party", "entity-1", "Recorded", "700", "Amount", "0", "Document", "V-1", "Reason", "wrong account")
	n.person("bank-2").approveAll()
	contains(t, n.query("bank", "query money entity-1"), " 55.00")
}

func TestAuctionBidHasNoFee(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "engine.day=ledger engine.bidding=ledger fee.allowance.buy=6/1000")
	n.run("ministry auction announce A --instrument CEA23 --tonnes 100,000 --reserve 70.00 --day 2024-02-01 --from 10:00 --until 10:30"+
		" --document M"+n.cosign("registry"), "bank deposit --to entity-1 --yuan 100,000",
		"timekeeper clock set 2024-02-01T10:05:00+08:00")
	contains(t, n.person("entity-1").propose("en/actions/Bid", "Session", "A", "Price", "70", "Tonnes", "1000").text(),
		"100,000.00 yuan 30,000.00 yuan")
}
