package desk_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

const (
	biddingOnLedger = "engine.day=ledger engine.bidding=ledger fee.allowance.buy=6/1000 fee.allowance.sell=1/1000"
	biddingSlot     = " --day 2024-02-01 --from 10:00 --until 10:30"
	biddingPage     = "en/bidding/session/S"
)

// biddingMarket has entity-2's application S, and money for entity-1.
func biddingMarket(t *testing.T, parameters string) *network {
	n := newNetwork(t, parameters)
	n.run("registry issue --stage adjustment --document D --to entity-2 --instrument CEA23 --tonnes 300,000 --table "+
		zeroHash+n.cosign("region"), "bank deposit --to entity-1 --yuan 9,000,000",
		"entity-2 bidding apply S --instrument CEA23 --tonnes 120,000 --mode pay-as-bid")
	return n
}

func TestBiddingSessionFromApplicationToResult(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := biddingMarket(t, biddingOnLedger)
	exchange, seller, buyer := n.person("exchange"), n.person("entity-2"), n.person("entity-1")
	if got := buyer.get(biddingPage); got.status != http.StatusNotFound {
		t.Fatalf("a buyer reads an application: %s", got.text())
	}
	contains(t, exchange.get("en/actions/ScheduleBidding").text(), "S · 120,000 t of CEA23 · Entity 2")
	const schedule = "en/actions/ScheduleBidding?Session=S"
	contains(t, exchange.get(schedule).text(), "2024-01-16 at the earliest")
	contains(t, exchange.post(schedule, "Day", "2024-01-20", "From", "10:00", "Until", "10:30").text(), "The next one is 2024-01-22")
	contains(t, exchange.post(schedule, "Day", "2024-01-15", "From", "10:00", "Until", "10:30").text(), "BIDDING_TOO_SOON")
	contains(t, exchange.sign(schedule, "Day", "2024-01-16", "From", "10:00", "Until", "10:30").text(), "Go to session S")

	const amend = "en/actions/AmendBidding?Session=S&Tonnes=120000&Document=T-1&Reason=holiday"
	const shownTerms = "120000 2 20240116 600 630"
	contains(t, exchange.get("en/actions/AmendBidding?Session=S").html, `value="120000"`, `value="2024-01-16"`, `value="10:30"`, shownTerms)
	contains(t, exchange.post(amend).text(), "NOTHING_CHANGED")
	contains(t, exchange.post(amend, "Tonnes", "0").text(), "cannot be zero")
	contains(t, exchange.post(amend, "Day", "2024-01-20").text(), "The next one is 2024-01-22")
	n.run("exchange bidding amend S --day 2024-02-01 --document T-0 --reason holiday")
	contains(t, exchange.post(amend, "Day", "2024-01-16", "terms", shownTerms).text(), "amended after you opened this page")
	for _, p := range []*person{exchange, seller, buyer, n.person("ministry"), n.person("registry")} {
		contains(t, p.get(biddingPage).text(), "2024-01-16 10:00-10:30 → 2024-02-01 10:00-10:30", "T-0", "by the end of 2024-01-25")
	}

	n.run("timekeeper clock set 2024-01-25T23:00:00+08:00")
	const provide = "en/actions/MoveHolding?Instrument=CEA23&To=2&Tonnes=120000"
	contains(t, seller.get("en/").text(), "Provide the allowances for session S", "lacks 120,000 t", "Due today")
	contains(t, strings.Join(seller.links(seller.get(biddingPage)), " "), provide)
	seller.sign(provide)
	seller.doesNotSee(seller.get("en/"), "Provide the allowances")
	n.run("timekeeper clock set 2024-01-26T00:01:00+08:00")
	contains(t, buyer.get(biddingPage+"?tonnes=120000&price=80").text(), "Fee 57,600.00 yuan", "You are 657,600.00 yuan short")
	contains(t, buyer.post(biddingPage, "tonnes", "1000", "price", "80").text(), "You cannot bid here now. Buyers bid on 2024-02-01")

	n.run("timekeeper clock set 2024-02-01T10:05:00+08:00")
	contains(t, buyer.get("en/").text(), "Bid now: Session S")
	contains(t, buyer.post(biddingPage, "tonnes", "1000", "price", "8").text(), "PRICE_OUT_OF_LIMIT")
	buyer.sign(biddingPage, "tonnes", "1000", "price", "81.11")
	buyer.sign(biddingPage, "tonnes", "2000", "price", "80")
	contains(t, buyer.get(biddingPage).text(), "81.11 1,000 0 Sealed Withdraw")
	for _, p := range []*person{seller, exchange} {
		p.doesNotSee(p.get(biddingPage), "81.11", "Entity 1", "Your bid", "Amend")
	}
	n.run("timekeeper clock set 2024-02-01T10:31:00+08:00")
	result := buyer.get(biddingPage)
	contains(t, result.text(), "Unsold 117,000 t", "80.00 yuan to 81.11 yuan", "Total 3,000 241,110.00 1,446.66")
	buyer.doesNotSee(result, "Entity 2")
	contains(t, seller.get(biddingPage).text(), "Total 3,000 241,110.00 241.11")
	contains(t, buyer.get("en/bidding").text(), "S Concluded 2024-02-01 CEA23 120,000 3,000")
}

func TestBiddingAtAnOutsideExchange(t *testing.T) {
	t.Parallel()
	n := biddingMarket(t, "engine.day=ledger")
	exchange, buyer := n.person("exchange"), n.person("entity-1")
	contains(t, exchange.get("en/").text(), "cannot be announced yet: 1")
	n.run("entity-2 holding move --instrument CEA23 --tonnes 120,000 --to trading", "timekeeper clock set 2024-01-16T10:05:00+08:00")
	contains(t, exchange.get("en/").text(), "applications that wait for you: 1")
	contains(t, exchange.get("en/bidding").html, "AnnounceBidding?Session=S")
	contains(t, exchange.sign("en/actions/AnnounceBidding?Session=S").text(), "The seller's order is missing")
	contains(t, n.person("entity-2").get(biddingPage).html, "price=79.42&amp;session=S&amp;side=2&amp;tonnes=120000")
	contains(t, buyer.get("en/bidding").text(), "S Open for bids 2024-01-16")
	orders := map[string]string{"entity-2": "sell --tonnes 120,000 --limit 79.42", "entity-1": "buy --tonnes 500 --limit 80"}
	for party, order := range orders {
		file := n.Signs(party, strings.Fields(
			"order sign --kind bidding --session S --instrument CEA23 --day 2024-01-16 --reference O --side "+order)...)
		n.run("exchange order register " + file)
	}
	contains(t, exchange.get("en/").text(), "Conclude: Session S")
	exchange.doesNotSee(exchange.get(biddingPage), "Cancel the session")
	contains(t, exchange.sign("en/actions/ConcludeBidding?Session=S").text(), "500 t were sold")
	for _, p := range []*person{exchange, buyer} {
		contains(t, p.get("en/bidding?session=S").text(), "Entity 1 500 80.00 40,000.00")
	}
}

func TestBiddingAgainAfterAnInterruptedAuction(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, biddingOnLedger)
	n.run("ministry auction announce S --instrument CEA23 --tonnes 100,000 --reserve 70 --document M"+biddingSlot+n.cosign("registry"),
		"bank deposit --to entity-1 --yuan 9,000,000", "timekeeper clock set 2024-02-01T10:05:00+08:00")
	ministry, buyer, bid := n.person("ministry"), n.person("entity-1"), []string{"tonnes", "20,000", "price", "75"}
	for says, terms := range map[string]string{
		"SESSION_EXISTS":                 "Session=S&Tonnes=100000&Day=2024-03-01&Until=11:30",
		"At least 100,000 t, asked":      "Session=T&Tonnes=10&Day=2024-03-01&Until=11:30",
		"2024-02-15 at the earliest":     "Session=T&Tonnes=100000&Day=2024-02-14&Until=11:30",
		"and must lie within one period": "Session=T&Tonnes=100000&Day=2024-03-01&Until=13:30",
	} {
		form := ministry.post("en/actions/AnnounceAuction?Instrument=CEA23&Reserve=70&Document=M&From=11:00&" + terms)
		contains(t, form.text(), "There is a problem", says)
	}
	buyer.sign(buyer.get("en/actions/Bid?Session=S").path, bid...)
	contains(t, buyer.get(biddingPage+"?tonnes=20000&price=75").text(), "You may still bid for 5,000 t. Enter less")
	contains(t, buyer.post(biddingPage, bid...).text(), "The ledger would reject this", "5,000 t")
	for _, suspend := range []bool{true, false} {
		n.submit("exchange", "exchange exchange-2", &tx.SuspendTrading{Instrument: "CEA23", Suspended: suspend, Document: "X"})
	}
	n.run("timekeeper clock set 2024-02-01T10:10:00+08:00")
	contains(t, buyer.get(biddingPage).text(), "not held (trading suspended)", "for 2024-02-15 at the latest", "20,000 0 Lapsed")
	contains(t, ministry.get("en/").text(), "Set a new slot, or cancel: Auction S")
	ministry.sign("en/actions/RescheduleAuction?Session=S", "Day", "2024-02-01", "From", "10:30", "Until", "11:00", "Document", "M-2")
	contains(t, ministry.get(biddingPage).text(), "Waits for signatures, and has no effect yet")
	ministry.doesNotSee(ministry.get("en/"), "Set a new slot, or cancel")
	n.person("ministry-2").approveAll()
	n.run("timekeeper clock set 2024-02-01T10:35:00+08:00")
	buyer.doesNotSee(buyer.propose(biddingPage, bid...), "a second time")
}

func TestBiddingApplicationEnteredAgain(t *testing.T) {
	t.Parallel()
	n := biddingMarket(t, biddingOnLedger)
	seller := n.person("entity-2")
	const apply = "en/actions/ApplyBidding?Instrument=CEA23&Tonnes=120000&Mode=2&LowFloor=no"
	contains(t, seller.post(apply, "Session", "第二场").text(), "at most 24 letters")
	contains(t, seller.propose(apply, "Session", "T").text(), "a second time")
	n.person("exchange").sign("en/actions/CancelBidding?Session=S", "Document", "T-3", "Reason", "incomplete")
	n.person("exchange-2").approveAll()
	contains(t, seller.get(biddingPage).text(), "Cancelled", "incomplete")
	contains(t, seller.sign(apply, "Session", "T").text(), "Go to session T")
	seller.sign("en/actions/WithdrawBidding?Session=T")
	seller.doesNotSee(seller.propose(apply, "Session", "U"), "a second time")

	const announce = "en/actions/AnnounceAuction?Instrument=CEA23&Tonnes=100000&Reserve=70&Document=M&Day=2024-03-01&From=10:00&Until=10:30"
	ministry := n.person("ministry")
	ministry.sign(announce, "Session", "A")
	contains(t, ministry.propose(announce, "Session", "B").html, `name="again"`)
}

func TestBiddingOnVersion2(t *testing.T) {
	n := onVersion2(t, "engine.day=ledger engine.bidding=ledger")
	n.run("ministry auction announce S --instrument CEA23 --tonnes 100,000 --reserve 70 --document M"+biddingSlot+n.cosign("registry"),
		"bank deposit --to entity-1 --yuan 900,000")
	ministry, buyer := n.person("ministry"), n.person("entity-1")
	coming := ministry.get(biddingPage)
	contains(t, coming.text(), "Buyers bid on 2024-02-01")
	ministry.doesNotSee(coming, "Amend", "Cancel")
	n.run("timekeeper clock set 2024-02-01T10:05:00+08:00")
	buyer.sign(biddingPage, "tonnes", "1,000", "price", "75")
	withdraw := regexp.MustCompile(`en/actions/WithdrawOrder[^"]+`).FindString(buyer.get(biddingPage).html)
	contains(t, buyer.sign(withdraw).text(), "Go to session S")
	n.run("timekeeper clock set 2024-02-01T10:31:00+08:00")
	contains(t, buyer.get(biddingPage).text(), "nothing was sold", "1,000 0 Withdrawn")
}
