package desk_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestYesterdaysOrderDoesNotRefillTheTicket(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-1")
	const ticket, offer, pledge = "en/market?instrument=CEA23", "en/actions/OfferBlock", "en/actions/Pledge"
	check := p.propose(ticket, "draft-title", "Typed order", "side", "buy", "tonnes", "777", "price", "79")
	p.post(offer, "draft-title", "Typed offer", "Tonnes", "777")
	p.post(pledge, "draft-title", "Typed pledge", "Tonnes", "777")
	change := p.linkTo(check, "Change")
	for _, path := range []string{change, ticket, offer, pledge} {
		contains(t, p.get(path).html, `value="777"`)
	}

	n.run("timekeeper clock set 2024-01-03T13:00:00+08:00")
	for _, path := range []string{change, ticket, offer} { // a tab that stayed open has the address of Change
		lacks(t, p.get(path).html, `value="777"`)
	}
	contains(t, p.get(pledge).html, `value="777"`)
	home := p.get("en/").text()
	contains(t, home, "Typed pledge")
	lacks(t, home, "Typed order", "Typed offer")
}

// fitsLaptop inspects the present page in both languages. At 1366 × 768, an element must end above a height.
func (b *tab) fitsLaptop(name, selector string, height float64) {
	b.t.Helper()
	axe, err := os.ReadFile(axeFile)
	must(b.t, err)
	b.bilingual = true
	for _, l := range [][2]string{{"-en", "中文"}, {"-zh", "English"}} {
		b.do(chromedp.EmulateViewport(1366, 768))
		bottom, err := evaluate[float64](b, `document.querySelector(%s).getBoundingClientRect().bottom + scrollY`, selector)
		must(b.t, err)
		if bottom > height {
			b.t.Errorf("%s: %s ends at %v px", name+l[0], selector, bottom)
		}
		b.keepPicture(b.t.ArtifactDir(), name+l[0]+"-1366")
		b.inspect(string(axe), b.t.ArtifactDir(), name+l[0])
		b.click(l[1])
	}
}

func TestPurchaseFitsALaptop(t *testing.T) {
	b, n := newBrowser(t), shortFirm(t, "fee.allowance.buy=1/1000")
	buy := func(tonnes string) {
		b.click("Trade", "CEA23").fill("Buy", "", "Quantity", tonnes, "Limit price", "79.50").click("Continue")
	}
	n.run("entity-2 order place CEA23 sell 500 --price 79.00", "entity-2 order place CEA23 sell 2,000 --price 79.50")
	b.at(n.person("entity-1"))
	buy("1,000")
	b.shows("This cannot be undone").fitsLaptop("purchase", "footer", 768)
	if text := b.text(); strings.Count(text, "1,000") > 2 || strings.Contains(text, "On behalf of") {
		t.Errorf("the page repeats itself: %s", text)
	}
	b.click("Sign and").shows("Traded").fitsLaptop("receipt", "footer", 1400)

	buy("1,600")
	b.shows("offer to buy 100 t").fitsLaptop("with-a-rest", "footer", 768)

	trader, manager := twoSigners(n)
	b.at(trader)
	buy("5,000")
	b.fitsLaptop("first-signer", "footer", 768)
	b.click("Sign and").at(manager).click("Approve a colleague").fitsLaptop("second-signer", "footer", 768)
}

func TestListsShowEightRowsOnALaptop(t *testing.T) {
	b, c := newBrowser(t), newCountry(t, 2, 60)
	c.apply(60)
	for party, paths := range map[string][]string{
		"registry": {"firms?view=companies", "accounts"},
		"p-0":      {"firms", "applications"},
		"bank":     {"money"},
	} {
		p := c.person(t, party)
		b.at(p)
		for i, path := range paths {
			b.do(chromedp.Navigate(p.root + "en/" + path))
			b.fitsLaptop(fmt.Sprint(party, "-", i), ".list tbody tr:nth-child(8)", 768)
		}
	}
}
