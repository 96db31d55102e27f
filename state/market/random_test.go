package market_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	randomDays = flag.Int("market.days", 40, "how many random days TestRandomDays plays")
	randomSeed = flag.Uint64("market.seed", 1, "the seed of its first ledger")
)

// daysPerLedger is how many days are played with one set of parameters.
const daysPerLedger = 10

// TestRandomDays compares the ledger with the model on random days: every answer with its numbers, every trade, and
// after each block every balance and the book. The ledger checks after each block that units and money are conserved.
func TestRandomDays(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	for seed, days := *randomSeed, 0; days < *randomDays && !t.Failed(); seed, days = seed+1, days+daysPerLedger {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			g := newGame(t, seed, seen)
			for range daysPerLedger {
				g.playDay()
			}
		})
	}
	t.Logf("%d days: %v", *randomDays, seen)
	for _, name := range []string{
		"*tx.PlaceOrder ACCEPTED", "*tx.PlaceOrder BETTER_PRICE_STANDS", "*tx.TakeOrders ACCEPTED", "*tx.TakeOrders BETTER_PRICE_STANDS",
		"*tx.TakeOrders HOLDING_LIMIT", "*tx.OfferBlock ACCEPTED", "*tx.AcceptBlock ACCEPTED", "*tx.Bid ACCEPTED", "*tx.Bid BID_OVER_SHARE",
		"*tx.WithdrawOrder ACCEPTED", "*tx.RemoveOrder ACCEPTED",
	} {
		if seen[name] == 0 && *randomDays >= 40 {
			t.Errorf("the random days never had %s", name)
		}
	}
}

// game is a ledger beside its model.
type game struct {
	*ledger
	m       *model
	r       *rand.Rand
	seen    map[string]int
	traders []string
	day     tx.Day
	book    feedBook
	fed     uint64
	names   int
}

func newGame(t *testing.T, seed uint64, seen map[string]int) *game {
	r := rand.New(rand.NewPCG(seed, 35))
	m := &model{
		passed: []int{0, 0, 1, 4}[r.IntN(4)], mayCross: seed%5 == 4, refuseGroups: r.IntN(2) == 0, over: -1,
		previous: tx.Fen(50 + r.IntN(12_000)), group: map[string]string{}, allocated: map[string]tx.Tonnes{},
		units: map[string]tx.Tonnes{}, money: map[string]tx.Fen{}, references: map[tx.OrderName]bool{},
	}
	s := setup{day: monday, closes: map[string]tx.Fen{cea: m.previous}, traders: map[string]trader{}, parameters: map[string]string{
		"bidding.notice": "0", "bidding.fund": "0", "listed.passed": fmt.Sprint(m.passed),
		"listed.crossing": map[bool]string{true: "stand", false: "refuse"}[m.mayCross],
		"group.listed":    map[bool]string{true: "refuse", false: "watch"}[m.refuseGroups],
	}}
	if seed%2 == 0 {
		m.over = tx.Tonnes(r.IntN(400_000))
		s.parameters["holding.over"] = m.over.String()
	}
	g := &game{m: m, r: r, seen: seen, traders: []string{"A", "B", "C", "D", "E", "F"}, day: monday, book: feedBook{}}
	for _, id := range g.traders {
		m.units[id] = oneOf[tx.Tonnes](g, 0, 500, 300_000, 2_000_000, 2_000_000)
		m.money[id] = cost(oneOf[tx.Tonnes](g, 1, 500, 300_000, 2_000_000, 2_000_000), m.previous)
		m.allocated[id], m.group[id] = oneOf(g, 0, m.units[id], m.units[id]), oneOf(g, "", "", "north")
		s.traders[id] = trader{
			money: m.money[id], units: map[string]tx.Tonnes{cea: m.units[id]}, allocated: map[string]tx.Tonnes{cea: m.allocated[id]},
			group: m.group[id],
		}
	}
	g.ledger = newLedger(t, s)
	return g
}

func oneOf[T any](g *game, all ...T) T { return all[g.r.IntN(len(all))] }

func (g *game) rarely() bool { return g.r.IntN(25) == 0 }

func (g *game) name() string {
	if g.names++; g.rarely() {
		return fmt.Sprint("n", 1+g.r.IntN(g.names))
	}
	return fmt.Sprint("n", g.names)
}

func (g *game) playDay() {
	g.moveTo(g.day.At(9*60 + 30))
	g.m.open, g.m.minute = true, 9*60+30
	g.schedule()
	for g.m.minute < 15*60 {
		g.playBlock()
		g.m.advance(min(15*60, g.m.minute+oneOf(g, 1, 30, 30, 60, 60)))
		g.accept("timekeeper", &tx.SetClock{Time: g.day.At(tx.Minute(g.m.minute))})
	}
	want := g.m.trades
	failed := g.m.settle()
	got := g.trades(g.day)
	if len(got) != len(want) {
		g.t.Fatalf("%s: %d trades, the model has %d", g.day, len(got), len(want))
	}
	for i, r := range got {
		if (modelTrade{r.Kind, r.Buy.Party, r.Sell.Party, r.Price, r.Tonnes}) != want[i] || (r.State == tx.TradeException) != slices.Contains(failed, r.Number) {
			g.t.Fatalf("%s: trade %v, the model has %v and the failures %v", g.day, &r, want[i], failed)
		}
	}
	g.seen["trades"] += len(got)
	g.seen["failed trades"] += len(failed)
	g.playBlock() // the model has no orders now, so this also shows that nothing stays locked
	for g.day = g.day.Next(); rule.Weekend(g.day); {
		g.day = g.day.Next()
	}
}

// schedule sometimes puts a seller's session and an auction on the day.
func (g *game) schedule() {
	for _, seller := range []string{oneOf(g, g.traders...), "ministry"} {
		if g.r.IntN(2) == 0 {
			continue
		}
		s := &modelSession{name: fmt.Sprint(g.day.String(), seller), seller: seller, tonnes: tx.Tonnes(100_000 + g.r.IntN(9))}
		s.from = oneOf(g, 9*60+30, 10*60, 13*60)
		s.until = s.from + oneOf(g, 60, 90)
		from, until := tx.Minute(s.from), tx.Minute(s.until)
		if seller == "ministry" {
			s.floor, s.ceiling = g.m.previous-1, rule.MaxPrice
			g.accept(seller, &tx.AnnounceAuction{
				Session: s.name, Instrument: cea, Tonnes: s.tonnes, Reserve: s.floor, Day: g.day, From: from, Until: until, Document: "d",
			})
		} else {
			apply := &tx.ApplyBidding{Session: s.name, Instrument: cea, Tonnes: s.tonnes, Mode: oneOf(g, tx.UniformPrice, tx.PayAsBid), LowFloor: g.r.IntN(2) == 0}
			s.floor, s.ceiling, s.payAsBid = g.m.previous, g.m.previous*11/10, apply.Mode == tx.PayAsBid
			if apply.LowFloor {
				s.floor -= s.ceiling - s.floor
			}
			s.ended = g.m.units[seller] < s.tonnes
			g.accept(seller, apply)
			g.accept("exchange", &tx.ScheduleBidding{Session: s.name, Day: g.day, From: from, Until: until})
		}
		g.m.sessions = append(g.m.sessions, s)
	}
}

// playBlock plays some random operations in one block, and compares.
func (g *game) playBlock() {
	var raws [][]byte
	var messages []any
	var want []answer
	most := 30
	if g.m.common(tx.Listed, 1).reason == tx.OutsideHours || !g.m.open {
		most = 2
	}
	for range 1 + g.r.IntN(most) {
		party, message, a := g.next()
		raws, messages, want = append(raws, g.sign(party, message)), append(messages, message), append(want, a)
	}
	for i, r := range g.block(raws...) {
		g.seen[fmt.Sprintf("%T %s", messages[i], r.Reason)]++
		if got := (answer{r.Reason, r.Have, r.Want}); got != want[i] {
			g.t.Fatalf("%s, minute %d: %T %v of %s: the ledger answers %v, the model %v", g.day, g.m.minute, messages[i], messages[i], r.Party, got, want[i])
		}
	}
	g.compareBalances()
	g.compareBook()
}

func (g *game) compareBalances() {
	for _, party := range append([]string{"ministry"}, g.traders...) {
		p := g.m.position(party)
		want := map[string][3]int64{"money": {int64(g.m.money[party]), int64(p.lockedMoney), int64(p.proceeds)}}
		if party != "ministry" {
			want[cea] = [3]int64{int64(g.m.units[party] - p.lockedUnits), int64(p.lockedUnits)}
		}
		maps.DeleteFunc(want, func(_ string, n [3]int64) bool { return n == [3]int64{} })
		if got := g.balances(party); !maps.Equal(got, want) {
			g.t.Fatalf("%s, minute %d: %s has %v, in the model %v", g.day, g.m.minute, party, got, want)
		}
	}
}

func (g *game) compareBook() {
	for _, e := range g.events(g.fed) {
		if g.fed++; e.Number != g.fed {
			g.t.Fatalf("event %d stands in the place of %d", e.Number, g.fed)
		}
		g.book.apply(&e)
	}
	g.checkBoard(g.book, cea)
	for side, word := range sideWords {
		var want [][3]int64
		for _, price := range g.m.prices(side, nil) {
			level := [3]int64{int64(price)}
			for _, o := range g.m.orders {
				if o.kind == tx.Listed && o.side == side && o.price == price && o.left > 0 {
					level[1], level[2] = level[1]+int64(o.left), level[2]+1
				}
			}
			want = append(want, level)
		}
		if got := g.book.levels(cea, word); !slices.Equal(got, want) {
			g.t.Fatalf("%s, minute %d: the %s side is %v, in the model %v", g.day, g.m.minute, word, got, want)
		}
	}
	if b := g.board(cea); !g.m.mayCross && len(b.Buy) > 0 && len(b.Sell) > 0 && b.Buy[0].Price >= b.Sell[0].Price {
		g.t.Fatalf("the book is crossed: %v", &b)
	}
}

// next makes an operation, mostly a plausible one, and plays it in the model.
func (g *game) next() (party string, message any, a answer) {
	m, side := g.m, oneOf(g, tx.Buy, tx.Sell)
	party = oneOf(g, g.traders...)
	var s *modelSession
	if len(m.sessions) > 0 {
		s = oneOf(g, m.sessions...)
	}
	switch n := g.r.IntN(100); {
	case m.suspended && n < 40, n == 0:
		for _, s := range m.sessions {
			s.calledOff = s.calledOff || m.suspended && s.from < m.minute
		}
		m.suspended = !m.suspended
		return "exchange", &tx.SuspendTrading{Suspended: m.suspended, Document: "d"}, accepted
	case n < 12 && len(m.orders) > 0:
		o := oneOf(g, m.orders...)
		if a = m.withdraw(o.party, o.reference); n < 4 {
			return "exchange", &tx.RemoveOrder{Party: o.party, Reference: o.reference, Document: "d"}, a
		}
		return o.party, &tx.WithdrawOrder{Reference: o.reference}, a
	case n < 45 && s != nil && (!s.ended && m.minute >= s.from || g.rarely()):
		o := &tx.Bid{Reference: g.name(), Session: s.name, Price: g.price(10) + 3, Tonnes: oneOf(g, g.listedTonnes(), 12_500, 25_000, 45_000)}
		return party, o, m.bid(party, o)
	case n < 65 && m.minute >= 13*60 && n%2 == 0:
		return g.bulk(party, side)
	case n < 72, len(m.prices(side.Opposite(), nil)) == 0:
		o := &tx.PlaceOrder{Reference: g.name(), Day: g.day, Instrument: cea, Side: side, Price: g.price(10), Tonnes: g.listedTonnes()}
		return party, o, m.place(party, o)
	}
	o := &tx.TakeOrders{Reference: g.name(), Day: g.day, Instrument: cea, Side: side, Picks: g.picks(side), Partial: g.r.IntN(2) == 0}
	return party, o, m.take(party, o)
}

// price is near the previous close, or at the edge of a band of so many percent.
func (g *game) price(percent tx.Fen) tx.Fen {
	p := g.m.previous
	if g.r.IntN(8) == 0 {
		p += oneOf(g, -percent, percent) * p / 100
	}
	return max(1, p+tx.Fen(g.r.IntN(13)-6))
}

func (g *game) listedTonnes() tx.Tonnes {
	if g.rarely() {
		return oneOf[tx.Tonnes](g, -1, 0, 99_999, 100_000)
	}
	return tx.Tonnes(1 + g.r.IntN(oneOf(g, 3, 400, 30_000)))
}

// picks follow the book from its best price, with omissions and mistakes.
func (g *game) picks(side tx.Side) (picks []tx.Pick) {
	depth := oneOf(g, 1, 2, 3, 8)
	for _, price := range g.m.prices(side.Opposite(), nil) {
		for i, o := range g.m.orders {
			if o.kind != tx.Listed || o.side == side || o.price != price || len(picks) == depth || g.r.IntN(8) == 0 || o.left == 0 && g.r.IntN(3) > 0 {
				continue
			}
			p := tx.Pick{Order: int64(i + 1), Price: price, Tonnes: max(1, o.left)}
			switch g.r.IntN(30) {
			case 0:
				p.Order = g.r.Int64N(int64(len(g.m.orders) + 2))
			case 1:
				p.Price++
			case 2, 3, 4, 5, 6, 7:
				p.Tonnes = g.listedTonnes()
			}
			picks = append(picks, p)
		}
	}
	return picks
}

func (g *game) bulk(party string, side tx.Side) (string, any, answer) {
	m := g.m
	var offers []int64
	for i, o := range m.orders {
		if o.kind == tx.BlockTrade && o.left > 0 || g.r.IntN(200) == 0 {
			offers = append(offers, int64(i+1))
		}
	}
	o := &tx.OfferBlock{
		Reference: g.name(), Day: g.day, Instrument: cea, Side: side, Price: g.price(30),
		Tonnes: oneOf[tx.Tonnes](g, 99_999, 100_000, 100_000, 100_000, 150_000, 290_000),
	}
	if len(offers) == 0 || g.r.IntN(4) == 0 {
		o.To = oneOf(g, "", "", oneOf(g, g.traders...))
		return party, o, m.offer(party, o)
	}
	o.Answers = oneOf(g, offers...)
	standing := m.numbered(o.Answers)
	if standing.to != "" && !g.rarely() {
		party = standing.to
	}
	if g.r.IntN(2) == 0 {
		if !g.rarely() {
			o.Side = standing.side.Opposite()
		}
		return party, o, m.offer(party, o)
	}
	accept := &tx.AcceptBlock{Reference: o.Reference, Day: g.day, Order: o.Answers, Instrument: cea, Price: standing.price, Tonnes: standing.tonnes}
	if g.rarely() {
		accept.Price, accept.Tonnes = oneOf(g, accept.Price, o.Price), o.Tonnes
	}
	return party, accept, m.accept(party, accept)
}
