package desk_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// auctionBids ask for more than is offered: the third is filled in part, and the last loses.
var auctionBids = [][3]string{
	{"entity-1", "50,000", "78.00"}, {"entity-2", "45,000", "76.50"}, {"entity-3", "40,000", "75.20"}, {"entity-3", "10,000", "72.00"},
}

func auctionNetwork(t *testing.T) *network {
	n := newNetwork(t, biddingOnLedger+" auction.share=50/100")
	third := n.account(tx.KeyEmittingEntity, "entity-3", "示例东湖热电有限公司")
	third.USCC, third.Sector = newCode, tx.Power
	n.submit("registry", "registry registry-2", third)
	for _, party := range []string{"entity-1", "entity-2", "entity-3"} {
		n.run("bank deposit --yuan 5,000,000 --to " + party)
	}
	return n
}

func (n *network) auctionClock(time string) {
	n.run("timekeeper clock set 2024-02-02T" + time + ":00+08:00")
}

// auctionFigures settles the day, and returns what the auction has changed.
func (n *network) auctionFigures() (all string) {
	n.auctionClock("15:00")
	n.auctionClock("15:01")
	for _, query := range []string{"holdings", "money", "sessions", "session A-1"} {
		all += n.query("registry", "query "+query+" --json")
	}
	return regexp.MustCompile(`"height":\d+`).ReplaceAllString(all, "")
}

func auctionByCommand(t *testing.T) string {
	n := auctionNetwork(t)
	n.run("ministry auction announce A-1 --instrument CEA23 --tonnes 100,000 --reserve 70 --document M-1"+biddingSlot+n.cosign("registry"),
		"ministry auction amend A-1 --tonnes 120,000 --reserve 72 --day 2024-02-02 --document M-2 --reason 需求增加"+n.cosign("registry"))
	n.auctionClock("10:05")
	for _, bid := range auctionBids {
		n.run(fmt.Sprintf("%s bidding bid A-1 --tonnes %s --price %s", bid[0], bid[1], bid[2]))
	}
	n.auctionClock("10:31")
	return n.auctionFigures()
}

func TestAmendedAuctionInABrowser(t *testing.T) {
	b, o, pictures := newBrowser(t), newOffice(auctionNetwork(t)), t.ArtifactDir()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	b.bilingual = true
	inspect := func(name string) {
		b.click("中文").inspect(string(axe), pictures, name+"-zh")
		b.click("English").inspect(string(axe), pictures, name+"-en")
	}
	ministry, others := o.seat("ministry"), []*person{o.seat("ministry-2"), o.seat("registry"), o.seat("registry-2")}
	allSign := func(seen ...string) {
		b.click("Continue").shows(seen...).click("Sign and")
		for _, p := range others {
			b.at(p).do(chromedp.Navigate(p.root + p.onlyRequest()))
			b.shows(seen...).click("Sign and")
		}
		b.shows("Go to session A-1")
	}

	b.at(ministry).click("Auctions", "Announce an auction").fill("Session number", "A-1", "Vintage", "CEA23", "Quantity", "100,000",
		"Reserve", "70", "Bidding day", "2024-02-01", "From", "10:00", "Until", "10:30", "Document", "M-1")
	allSign("100,000 t", "70.00")
	b.at(ministry).click("Auctions", "Bidding")
	inspect("sessions")
	b.click("Auctions")
	inspect("auctions")
	b.click("A-1", "Amend").shows("No bid is affected")
	inspect("amend")
	b.fill("New quantity", "120,000", "New reserve", "72", "New bidding day", "2024-02-02", "Document", "M-2", "Reason", "需求增加")
	allSign("100,000 t 120,000 t", "70.00 yuan 72.00 yuan")

	o.auctionClock("10:05")
	for _, bid := range auctionBids {
		b.at(o.seat(bid[0])).click("Bid now: Auction A-1").fill("Quantity", bid[1], "Price", bid[2]).click("Continue", "Sign and")
	}
	b.click("Go to session").shows("100,000 t → 120,000 t", "You may still bid for 10,000 t", "75.20 40,000 0 Sealed")
	if strings.Contains(b.text(), auctionBids[0][2]) {
		t.Errorf("a bidder sees another's bid: %s", b.text())
	}
	b.do(chromedp.SendKeys(chromedp.CSS("#tonnes"), "1,000"), chromedp.SendKeys(chromedp.CSS("#price"), "73.5"))
	b.awaitText("Fee 0.00 yuan You pay at most 73,500.00 yuan")
	inspect("open")
	o.auctionClock("10:31")
	b.awaitText("Partly won")
	b.shows("25,000 75.20 1,880,000.00 0.00", "72.00 10,000 0 Not won")
	if strings.Contains(b.text(), "Continue") {
		t.Error("the ticket outlasts the auction")
	}
	inspect("result")

	if got, want := o.auctionFigures(), auctionByCommand(t); got != want {
		t.Errorf("by desks:\n%s\nby commands:\n%s", got, want)
	}
	contains(t, o.query("registry", "query money entity-3"), "3,120,000.00")
	contains(t, ministry.get("en/bidding/session/A-1").text(),
		"Entity 1 50,000 75.20 3,760,000.00 0.00 Settled", "Total 120,000 9,024,000.00")
}
