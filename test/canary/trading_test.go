//go:build unix

package canary

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/test/process"
	"carbonledger/tx"
)

var product = tx.ProductName(1, 2023)

func init() {
	samples["market"], foundSince["OrderEvents"] = unset, 3
	for _, method := range []string{"GetBook", "GetBoard", "GetCandles"} {
		samples[method+".instrument"] = values(instrument, scarce, product)
	}
}

// ofCCER returns a text of the CCER market, which the allowance exchange may not read.
func (n *network) ofCCER(what string, also ...string) string {
	return n.text(what, "GetTransaction", append(also, "ccer-exchange")...)
}

// shows fails unless a query's JSON has all these texts.
func (n *network) shows(reader, query string, want ...string) {
	n.t.Helper()
	ran := clitest.Run(append(strings.Fields("query --json "+query),
		"--api", n.Validators[0].API, "--genesis", n.Genesis, "--party", reader, "--key", n.KeyFile(reader))...)
	for _, text := range want {
		if !strings.Contains(ran.Out+ran.Err, text) {
			n.t.Errorf("%s: query %s lacks %s: %s%s", reader, query, text, ran.Out, ran.Err)
		}
	}
}

// bothMarkets settles a day of the CCER book with fees, and leaves orders of both markets open on the next.
func bothMarkets(n *network) {
	head, err := n.client.Head(n.t.Context())
	must(n.t, err)
	day := head.Day
	open := func() {
		n.reconcile(n.days[len(n.days)-1])
		for day = day.Next(); day.Weekday()%6 == 0; {
			day = day.Next()
		}
		n.setClock(day, 13)
	}
	set := func(name, value string) any { return &tx.SetParameter{Name: name, Value: value, From: day.Next()} }
	n.send("ministry", set("engine.day", "ledger"), set("engine.ccer", "ledger"), set("fee.ccer.buy", "3/100"), set("fee.ccer.sell", "1/100"))
	open()
	tradeCCER(n, day)
	open()
	leaveOrders(n, day)
	encumberCCER(n)
}

func tradeCCER(n *network, day tx.Day) {
	var asks []any
	for i := range 10 {
		asks = append(asks, &tx.PlaceOrder{
			Reference: fmt.Sprint("C-", i), Day: day, Instrument: product, Side: tx.Sell, Price: 80_00, Tonnes: 200_000,
		})
	}
	n.send(partner, asks...)
	take := func(reference string, tonnes tx.Tonnes) any {
		return &tx.TakeBest{Reference: reference, Day: day, Instrument: product, Side: tx.Buy, Price: 80_00, Tonnes: tonnes}
	}
	// The tape has each fill. Only the taker's order, its receipt and its fee statement have their sum.
	const taken = 1_834_567
	n.watch(taken, "sum of a taking", "GetTransaction", "ccer-exchange", region) // the province gets the alert about its share
	n.watch(taken*80_00*3/100, "fees of a month", "GetTransaction", "ccer-exchange")
	n.send(canary, take(n.ofCCER("best taking", partner), taken))
	n.send(peer, take("C-1", 11))
	n.shows(peer, "books --market ccer", `"total":1`, `"matched_on_ledger":true`, `"highest":"88.00","last_price":"80.00"`)
	n.shows(peer, "book "+product, `"order":10,"side":"sell","price":"80.00","tonnes":165422`)
	n.shows(peer, "board "+product, `"10:165422"`)
	n.shows(peer, "tape --instrument "+product, `"total":11`)
	n.shows(peer, "candles "+product, `"tonnes":1834578`)
	n.shows(peer, "candles --every day "+product, "use --every 1h")
	n.shows("ccer-exchange", "ccer "+partner, `"locked":2000000`)
	// Two firms dominate. The canary's earlier sale of allowances to the partner makes no round trip.
	n.shows("ccer-exchange", "alerts", `"total":2`, `"kind":"share","instrument":"CCER.*","parties":["canary"]`)
	n.shows("exchange", "alerts", `"total":0`)
	n.setClock(day, 16)
	n.days = append(n.days, day)
	n.shows(peer, "settlement "+day.String(), `"trades":0`, `"ccer_trades":11`)
	n.shows("ccer-exchange", "trades "+day.String(), `"total":11`)
	n.shows("ccer-exchange", "fees", `"total":3`)
}

func leaveOrders(n *network, day tx.Day) {
	n.send("bank", &tx.Withdraw{Party: "ccer-exchange", Amount: 1000}) // a part of its fees
	place := func(reference, instrument string) any {
		return &tx.PlaceOrder{Reference: reference, Day: day, Instrument: instrument, Side: tx.Buy, Price: 79_00, Tonnes: 10}
	}
	allowance, ccer := n.text("open order", "ListOpenOrders"), n.ofCCER("open CCER order")
	n.send(canary, place(allowance, instrument), place(n.ofCCER("removed CCER order"), product))
	n.send(peer, place("C-2", product))
	n.send("ccer-exchange", &tx.RemoveAllOrders{Party: canary, Document: n.ofCCER("removal of all")},
		&tx.RemoveAllOrders{Party: peer, Document: "R"})
	n.send(canary, place(ccer, product), &tx.OfferBlock{
		Reference: n.ofCCER("CCER offer", partner), Day: day, Instrument: product, Side: tx.Buy, Price: 80_00, To: partner,
		Tonnes: n.tonnes("addressed CCER offer", "GetTransaction", "ccer-exchange", partner),
	})
	n.shows("ccer-exchange", "open-orders", `"total":2`, ccer)
	n.shows("ccer-exchange", "own-offers "+product, `"total":1`, canary)
	n.shows("ccer-exchange", "orders "+canary, `"total":4`)
	n.shows("ccer-exchange", "order canary "+ccer, `"state":"open"`)
	n.shows("exchange", "order canary "+ccer, "no order")
	n.shows("exchange", "open-orders", `"total":1`, allowance)
}

func encumberCCER(n *network) {
	const frozen, pledged = 123_456_791, 87_654_323
	n.watch(frozen, "CCER freeze", "ListFreezes", "court", "ccer-registry")
	n.watch(pledged, "CCER pledge", "ListPledges", "bank", "ccer-registry")
	n.send("court", &tx.Freeze{Party: canary, Instrument: product, Tonnes: frozen, Document: "CF-1"},
		&tx.Freeze{Party: peer, Instrument: product, Tonnes: 5, Document: "CF-2"})
	n.send(canary, &tx.Pledge{Pledgee: "bank", Instrument: product, Tonnes: pledged, Registration: "CP-1"})
	n.send(canary, &tx.Pledge{Pledgee: "bank", Instrument: "B-0", Tonnes: 1, Registration: "CP-2"})
	n.send("court", &tx.Freeze{Party: canary, Instrument: "B-0", Tonnes: 2, Document: "CF-3"})
	n.refusedWith("court", tx.InsufficientHolding, "CCER in a refused freeze", "ListReductionHoldings",
		&tx.Freeze{Party: canary, Instrument: "B-0", Tonnes: 1 << 40, Document: "CF-4"})
	n.shows("ccer-registry", "freezes", `"total":3`)
	n.shows("ccer-registry", "pledges "+canary, `"total":2`)
	n.shows(canary, "ccer", fmt.Sprintf(`"locked":0,"pledged":%d,"frozen":%d`, pledged, frozen))
}

// A sender gets its receipt's orders from every validator, and its stream goes on when a validator stops.
func TestOrdersAtEveryValidator(t *testing.T) {
	longtest.Slow(t)
	n := start(t, 3, 3)
	n.send("bank", &tx.Deposit{Party: canary, Amount: 1e6})
	n.send("ministry", &tx.SetParameter{Name: "engine.day", Value: "ledger", From: firstDay},
		&tx.SetParameter{Name: "engine.listed", Value: "ledger", From: firstDay})
	n.setClock(firstDay, 13)
	n.AwaitSame(n.Validators...)
	leader := n.Leader(n.Validators...)
	validators := append(n.Others(leader), leader)
	ctx, cancel := context.WithTimeout(t.Context(), 3*process.Patience)
	defer cancel()
	follower, events, ended := n.Client(canary, validators...), make(chan *tx.OrderEvent, 10), make(chan error, 1)
	go func() {
		in := &marketdata.OrderEventsRequest{Party: canary}
		ended <- marketdata.FollowOrders(ctx, follower, in, func(e *tx.OrderEvent) error { events <- e; return nil })
	}()
	for i, v := range validators {
		c, want := n.Client(canary, v), []tx.ReceiptOrder{{Party: canary, Reference: v.Name, Number: int64(i + 1), Remaining: 5}}
		n.client = c
		r := n.send(canary, &tx.PlaceOrder{Reference: v.Name, Day: firstDay, Instrument: instrument, Side: tx.Buy, Price: 80_00, Tonnes: 5})
		repeated, err := c.Submit(ctx, [][]byte{n.sent[len(n.sent)-1].raw})
		asked, askErr := c.GetReceipt(ctx, &api.GetReceiptRequest{Id: r.Id})
		open, openErr := marketdata.NewTradingClient(c.Conn()).ListOpenOrders(ctx, &marketdata.ListOpenOrdersRequest{})
		var streamed *tx.Receipt
		must(t, err, askErr, openErr,
			c.EachEvent(ctx, &api.EventsRequest{Party: canary, Once: true}, func(e *api.Event) error { streamed = e.Receipt; return nil }))
		for source, r := range map[string]*tx.Receipt{"Submit": &r, "repeat": &repeated[0], "GetReceipt": asked.Receipt, "Events": streamed} {
			if !reflect.DeepEqual(r.Orders, want) {
				t.Errorf("%s at %s has the orders %v", source, v.Name, r.Orders)
			}
		}
		select {
		case err := <-ended:
			t.Fatalf("the stream ended: %v", err)
		case e := <-events:
			if e.Reference != v.Name || e.Number != open.Event {
				t.Errorf("the event of the order %s is %v, and the open orders are as of event %d", v.Name, e, open.Event)
			}
		}
		if i == 0 {
			n.Kill(v)
		}
	}
}
