package cluster

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

const marketDay tx.Day = 2025_03_03

// marketTime is a moment of marketDay, counted from 14:58, when it opens. It closes two minutes later.
func marketTime(after time.Duration) time.Time {
	return time.UnixMilli(int64(marketDay.At(14*60 + 58))).Add(after)
}

func marketOperations(messages ...any) (all []tx.Operation) {
	for _, m := range messages {
		o, message := tx.NewOperation(reflect.TypeOf(m).Elem().Name())
		message.Set(reflect.ValueOf(m).Elem())
		all = append(all, o)
	}
	return all
}

// bringForward gives units to e0, and money to e1 and e2.
func (c *Cluster) bringForward() {
	page, err := (&tx.OpeningPage{
		Holdings: []tx.OpeningHolding{{Party: "e0", Instrument: "CEA23", Tonnes: 10_000, Trading: 10_000}},
		Money:    []tx.OpeningMoney{{Party: "e1", Amount: 1e9}, {Party: "e2", Amount: 1e9}},
	}).Marshal()
	c.must(err)
	sum := sha256.Sum256(page)
	c.accepts(c.Leader(),
		c.SignWith("registry", "opening", []string{"ministry"}, marketOperations(&tx.BringForward{
			AsOf: marketDay, Money: 2e9, Instruments: []tx.InstrumentPosition{{Instrument: "CEA23", Tonnes: 10_000}}, PageSha256: [][]byte{sum[:]},
		})...),
		c.Sign("registry", "page", marketOperations(&tx.BringForwardPage{Page: page})...))
}

// newClockDay is a wall-clock cluster shortly before the opening, with an auction in its first minute.
func newClockDay(t *testing.T) *Cluster {
	time.Sleep(time.Until(marketTime(-7 * time.Second)))
	c := New(t, Options{Voters: 3, Entities: 3, NoConservation: true, Found: func(f *tx.Founding) {
		f.ProtocolVersion, f.Parameters = state.ProtocolVersion, nil
		for _, p := range [][2]string{
			{"engine.day", "ledger"}, {"engine.listed", "ledger"}, {"engine.bidding", "ledger"}, {"bidding.notice", "0"},
			{"bidding.fund", "0"}, {"hours.listed", "14:58-15:00"}, {"hours.block", "14:58-15:00"}, {"hours.bidding", "14:58-15:00"},
		} {
			f.Parameters = append(f.Parameters, tx.SetParameter{Name: p[0], Value: p[1], From: marketDay})
		}
	}})
	c.bringForward()
	c.accepts(c.Leader(),
		c.SignWith("ministry", "auction", []string{"registry"}, marketOperations(&tx.AnnounceAuction{
			Session: "a", Instrument: "CEA23", Tonnes: 100_000, Reserve: 6000, Day: marketDay, From: 14*60 + 58, Until: 14*60 + 59, Document: "d",
		})...))
	return c
}

// playClockDay trades enough for three settlement parts, lets fault strike, and returns what the day came to.
func playClockDay(t *testing.T, fault func(c *Cluster)) (result string) {
	synctest.Test(t, func(t *testing.T) {
		c := newClockDay(t)
		time.Sleep(time.Until(marketTime(time.Second)))
		if head := c.Nodes[c.Leader()].Ledger().Head(); head.OpenDay != marketDay {
			t.Fatalf("an idle leader has not opened the day a second after its time: %v", &head)
		}
		raws := [][]byte{
			c.Sign("e1", "bid", marketOperations(&tx.Bid{Reference: "bid", Session: "a", Price: 7000, Tonnes: 20_000})...),
			c.Sign("e2", "bid", marketOperations(&tx.Bid{Reference: "bid", Session: "a", Price: 6500, Tonnes: 25_000})...),
			c.Sign("e0", "sell", marketOperations(&tx.PlaceOrder{
				Reference: "sell", Day: marketDay, Instrument: "CEA23", Side: tx.Sell, Price: 7950, Tonnes: 10_000,
			})...),
		}
		for i := range 7 {
			var takings []any
			for k := range 300 {
				takings = append(takings, &tx.TakeOrders{
					Reference: fmt.Sprint(i, "-", k), Day: marketDay, Instrument: "CEA23", Side: tx.Buy, Picks: []tx.Pick{{Order: 3, Price: 7950, Tonnes: 1}},
				})
			}
			raws = append(raws, c.Sign("e1", fmt.Sprint("take-", i), marketOperations(takings...)...))
		}
		c.accepts(c.Leader(), raws...)
		fault(c)
		time.Sleep(time.Until(marketTime(2*time.Minute + 10*time.Second)))
		for _, name := range c.Names {
			if !c.Nodes[name].Up {
				c.Start(name)
			}
		}
		height, _ := c.Level(1)
		time.Sleep(10 * time.Second)
		if later, _ := c.Level(1); later > height+1 {
			t.Errorf("%d blocks while the day waits for its reconciliation", later-height)
		}
		result = c.marketResult()
	})
	return result
}

// marketResult is the feed without its times, the settlement and all balances.
func (c *Cluster) marketResult() string {
	v, err := c.Nodes[c.Names[0]].Ledger().View()
	c.must(err)
	defer v.Close()
	events, _, err := v.MarketEvents(0, 10_000)
	c.must(err)
	feed := sha256.New()
	for _, e := range events {
		e.Time = 0
		fmt.Fprintln(feed, &e)
	}
	settlement, _, err := v.Settlement(marketDay)
	c.must(err)
	holdings, _, _, err := v.Holdings("", "", "", 10)
	c.must(err)
	money, _, _, err := v.Money("", "", 10)
	c.must(err)
	sums, err := v.Conservation()
	if c.must(err); len(sums.Breaks) > 0 || settlement.Trades != 2102 || settlement.Exceptions != 0 {
		c.t.Errorf("the settlement is %v, with the breaks %q", &settlement, sums.Breaks)
	}
	return fmt.Sprintf("%d events %x\n%v\n%v\n%v", len(events), feed.Sum(nil), &settlement, holdings, money)
}

func TestLosingTheLeaderChangesNoMarketResult(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	crashAt := func(after time.Duration) func(*Cluster) {
		return func(c *Cluster) {
			time.Sleep(time.Until(marketTime(after)))
			c.Crash(c.Leader())
		}
	}
	want := playClockDay(t, func(*Cluster) {})
	for name, fault := range map[string]func(*Cluster){
		"as the auction ends": crashAt(time.Minute - 10*time.Millisecond),
		"at 14:59:59":         crashAt(2*time.Minute - time.Second),
		"during settlement": func(c *Cluster) {
			time.Sleep(time.Until(marketTime(2*time.Minute - time.Second)))
			leader := c.Nodes[c.Leader()]
			leader.Storing.Store(int64(20 * time.Millisecond)) // leaves time between the parts
			for leader.Ledger().Head().OpenDay != 0 {
				time.Sleep(time.Millisecond)
			}
			if _, unfinished, err := leader.Ledger().NextWork(); err != nil || !unfinished {
				c.t.Errorf("the settlement was over before the crash: %v", err)
			}
			c.Crash(leader.Name)
			leader.Storing.Store(0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := playClockDay(t, fault); got != want {
				t.Errorf("got\n%s\nwithout the fault\n%s", got, want)
			}
		})
	}
}
