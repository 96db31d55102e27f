package desk_test

import (
	"fmt"
	"os"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

func TestTicketShowsTheLargestAcceptedOrder(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, c := range []struct {
		name                            string
		version                         uint32
		parameter, command, side, price string
		most                            int64
	}{
		{"fees", 4, "fee.allowance.buy=1/100", "", "buy", "70.00", 9900},
		{"better prices", 4, "holding.over=any", "", "buy", "77.00", 9781},
		{"locked money", 3, "holding.over=any", "entity-1 order place CEA24 buy 1,000 --price 63.00", "buy", "70.00", 9100},
		{"holding limit", 4, "holding.over=2500", "", "buy", "70.00", 2500},
		{"five prices", 2, "holding.over=any", "", "buy", "71.00", 5000},
		{"locked tonnes", 4, "holding.over=any", "entity-1 order place CEA24 sell 500 --price 75.00", "sell", "72.00", 19500},
		{"restricted", 4, "holding.over=any", "registry account restrict entity-1 --restriction trading --document R", "buy", "70.00", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			n, trader := eightPrices(t, c.version, c.parameter)
			if c.command != "" {
				n.run(c.command)
			}
			contains(t, trader.get("en/market?side="+c.side+"&price="+c.price).text(),
				"Most you can "+c.side+" at this limit "+tx.Grouped(c.most)+" t")
			refused := trader.post("en/market", "side", c.side, "price", c.price, "tonnes", fmt.Sprint(c.most+1))
			contains(t, refused.text(), "There is a problem")
			if c.most > 0 {
				trader.sign("en/market", "side", c.side, "price", c.price, "tonnes", fmt.Sprint(c.most))
			}
		})
	}
}

// misplacedPanels lists what is wrong with the layout of the trading screen.
const misplacedPanels = `(() => {
	const box = selector => document.querySelector(selector).getBoundingClientRect();
	const wrong = ['.practice', '.book', '.prices .wide', '.panel-ticket button', '.panel-orders', '.panel-fills', '.panel-tape',
		'#own tbody tr:nth-child(3)', '#fills tbody tr:nth-child(3)']
		.filter(s => !box(s).height || box(s).bottom > innerHeight || box(s).right > innerWidth)
		.map(s => s + ' ends at ' + box(s).bottom);
	if (box('#order-total').bottom > box('.panel-ticket button').top) wrong.push('the button is not under the total');
	if (box('.book').bottom > box('.panel-tape').top) wrong.push('the book is covered');
	return wrong.concat([...document.querySelectorAll('.panels > *')].filter(p => p.scrollWidth > p.clientWidth)
		.map(p => p.className + ' is too wide by ' + (p.scrollWidth - p.clientWidth)));
})()`

func TestTradingFitsOneScreen(t *testing.T) {
	b, n := newBrowser(t), bothMarkets(t)
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	for _, instrument := range []string{"CEA23", "WIND"} {
		var sales, purchases []any
		for i := range 30 {
			reference := fmt.Sprint(instrument, i)
			sales = append(sales, &tx.PlaceOrder{Reference: reference, Day: 20240103, Instrument: instrument, Side: tx.Sell,
				Price: tx.Fen(7900 + 10*i), Tonnes: 300})
			purchases = append(purchases, &tx.PlaceOrder{Reference: reference, Day: 20240103, Instrument: instrument, Side: tx.Buy,
				Price: tx.Fen(7890 - 10*i), Tonnes: 1200})
		}
		n.submit("entity-2", "entity-2", sales...)
		n.submit("entity-1", "entity-1", purchases...)
		n.run("entity-1 order take " + instrument + " buy 4,500 --up-to 82.00")
	}
	buyer := n.person("entity-1")
	b.at(buyer)
	b.bilingual = true
	for _, instrument := range []string{"WIND", "CEA23"} {
		for _, c := range [][2]string{{"zh", "下一步：买入"}, {"en", "Continue to buy"}} {
			b.do(chromedp.EmulateViewport(1366, 660),
				chromedp.Navigate(buyer.root+c[0]+"/market?side=buy&tonnes=2500&price=80.70&instrument="+instrument))
			wrong, err := evaluate[[]string](b.shows(c[1], "201,660.00"), misplacedPanels)
			if err != nil || len(wrong) > 0 {
				t.Errorf("%s in %s: %q, %v", instrument, c[0], wrong, err)
			}
			b.inspect(string(axe), t.ArtifactDir(), c[0]+"-"+instrument)
		}
	}

	b.do(chromedp.EmulateViewport(1366, 660))
	b.fill("Sell", "", "Quantity", "77").shows("Continue to sell")
	b.act("scroll the orders", `(p => (p.focus(), p.scrollTop = 200, true))(document.querySelector('.panel-orders'))`)
	n.run("entity-2 order take CEA23 sell 7 --down-to 78.90")
	b.awaitText("Buy CEA23 78.90 1,193 7")
	b.act("keep the input, focus and position", `tonnes.value === '77' && document.activeElement.scrollTop === 200`)
}
