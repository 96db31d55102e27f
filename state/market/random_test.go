package market_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	randomDays    = flag.Int("market.days", defaultDays, "how many random days TestRandomDays plays")
	randomSeed    = flag.Uint64("market.seed", 1, "the seed of its first ledger")
	randomVersion = flag.Uint("market.protocol", 0, "the protocol version of all its ledgers; 0 mixes them")
)

const (
	// defaultDays reach all required outcomes.
	defaultDays = 80
	// daysPerLedger is how many days are played on one ledger. They begin on firstRandomDay, and span two months.
	daysPerLedger         = 10
	firstRandomDay tx.Day = 2025_03_24
)

// requiredAnswers must occur: in version 2, and in each market of the later ones.
var requiredAnswers = map[string]string{
	"v2": `PlaceOrder:ACCEPTED PlaceOrder:BETTER_PRICE_STANDS TakeOrders:ACCEPTED TakeOrders:SAME_PARTY OfferBlock:ACCEPTED
		AcceptBlock:ACCEPTED Bid:ACCEPTED WithdrawOrder:ACCEPTED RemoveOrder:ACCEPTED`,
	"allowance ccer": `PlaceOrder:ACCEPTED PlaceOrder:BETTER_PRICE_STANDS PlaceOrder:ORDER_TOO_SMALL PlaceOrder:PRICE_OUT_OF_LIMIT
		PlaceOrder:INSUFFICIENT_MONEY PlaceOrder:INSUFFICIENT_HOLDING PlaceOrder:TRADING_SUSPENDED
		TakeOrders:ACCEPTED TakeOrders:BETTER_PRICE_STANDS TakeBest:ACCEPTED TakeBest:BOOK_TOO_THIN TakeBest:INSUFFICIENT_MONEY
		OfferBlock:ACCEPTED OfferBlock:BLOCK_TOO_SMALL AcceptBlock:ACCEPTED WithdrawOrder:ACCEPTED RemoveOrder:ACCEPTED
		RemoveOrder:UNKNOWN_ORDER RemoveAllOrders:ACCEPTED Withdraw:ACCEPTED
		PlaceOrder:LAPSE_TIME_PASSED PlaceOrder:ACCOUNT_RESTRICTED PlaceOrder:DAY_NOT_OPEN ExtendHours:ACCEPTED Freeze:ACCEPTED`,
	"allowance": `TakeOrders:HOLDING_LIMIT Bid:ACCEPTED Bid:BID_OVER_SHARE PlaceOrder:WRONG_ROLE
		PlaceOrder:OWN_ORDER_CROSSED OfferBlock:OWN_ORDER_CROSSED`,
	"ccer": `PlaceOrder:NO_BASE_PRICE PlaceOrder:TURN_TOO_SOON PlaceOrder:OPPOSITE_ORDER_OPEN TakeOrders:EARLIER_ORDER_STANDS
		TakeBest:TURN_TOO_SOON RecordCCERTrade:ACCEPTED RecordCCERTrade:TURN_TOO_SOON RecordCCERTrade:OPPOSITE_ORDER_OPEN
		SetCCERPrice:PRICE_EXISTS RecordCCERTrade:OUTSIDE_HOURS RecordCCERTrade:TRADING_SUSPENDED
		RecordCCERTrade:ACCOUNT_RESTRICTED`,
}

// requiredOutcomes are those of the newest version, and if the versions are mixed, those of the earlier ones.
func requiredOutcomes(mixed bool) []string {
	all := []string{
		"placed across an untakeable order", "taken behind SAME_PARTY", "taken behind SAME_GROUP", "taken below the minimum size",
		"best orders taken in part", "best orders taken by time", "turned on the fifth day",
		"all of a trader withdrawn", "all of a trader removed", "all of a market removed", "other market spared",
		"fee paid to exchange", "fee paid to ccer-exchange", "fee paid to other-ccer-exchange", "fee paid in 2025-03", "fee paid in 2025-04",
		"fee paid in a session", "auction free of fees",
		"lapsed before the close", "order of another instrument spared", "order of another key spared", "bid spared",
		"bid withdrawn on request", "order cut by a freeze", "order spared by the exchange", "order spared by the ccer-exchange",
		"restriction lifted beside another", "both markets late",
	}
	for _, outcome := range []string{
		"freeze of sold %s units", "%s alert", "%s totals differ", "%s totals reconciled after a later day",
		"%s trade while the other market is shut", "%s trade outside the other market's hours",
		"%s trade of a party that the other exchange bars",
	} {
		all = append(all, fmt.Sprintf(outcome, "allowance"), fmt.Sprintf(outcome, "ccer"))
	}
	if mixed {
		all = append(all, "allowance trade with a fee failed", "ccer trade with a fee failed")
		for _, invariant := range invariants {
			all = append(all, "version 3: "+invariant)
		}
	}
	for kind := tx.EventPlaced; kind <= tx.EventOfferEnded; kind++ {
		if mixed || kind != tx.EventFailed {
			all = append(all, kind.String())
		}
	}
	for places, answers := range requiredAnswers {
		for place := range strings.FieldsSeq(places) {
			for name := range strings.FieldsSeq(answers) {
				if mixed || place != "v2" {
					all = append(all, place+" "+name)
				}
			}
		}
	}
	return all
}

// TestRandomDays compares the ledger with the model on random days: every answer with its numbers and fills, every trade
// and fee statement, and after each block every balance, the books, and what each party's order events add up to.
// The ledger checks after each block that units and money are conserved. Of every seven ledgers, one has version 2,
// and two have version 3, which must break each invariant of version 4.
func TestRandomDays(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	t.Parallel()
	mixed, newest := *randomVersion == 0, *randomVersion == uint(state.ProtocolVersion)
	if *randomVersion == 1 || *randomVersion > uint(state.ProtocolVersion) {
		t.Fatalf("-market.protocol must be 0, or a version from 2 to %d", state.ProtocolVersion)
	}
	seen := map[string]int{}
	for seed, days := *randomSeed, 0; days < *randomDays && !t.Failed(); seed, days = seed+1, days+daysPerLedger {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			g := newGame(t, seed, seen)
			for range daysPerLedger {
				g.playDay()
			}
		})
	}
	played := !t.Failed()
	t.Logf("%d days: %v", *randomDays, seen)
	if seen[breach] > 0 {
		t.Errorf("the random days had a %s", breach)
	}
	enough := *randomDays >= 1000 && (mixed || newest) || *randomDays >= defaultDays && *randomSeed == 1 && mixed
	for _, name := range requiredOutcomes(mixed) {
		if seen[name] == 0 && enough && played {
			t.Errorf("the random days never had %s", name)
		}
	}
}

// game is a ledger beside its model.
type game struct {
	*ledger
	m                *model
	r                *rand.Rand
	traders, batches []string
	// leaning is the side on which a party mostly trades a batch.
	leaning   map[[2]string]tx.Side
	followers map[string]*follower
	book      feedBook
	decided   decisions
	fed       uint64
	names     int
}

var randomFirms = []string{"A", "B", "C", "D", "E", "F"}

func newGame(t *testing.T, seed uint64, seen map[string]int) *game {
	r := rand.New(rand.NewPCG(seed, 35))
	m := &model{
		passed: []int{0, 0, 1, 4}[r.IntN(4)], mayCross: seed%5 == 4, refuseGroups: r.IntN(2) == 0, over: -1, turnDays: 5, vat: 6,
		allowances: &modelMarket{
			name: "allowance", exchange: "exchange", payee: "exchange", registry: "registry", leastBlock: 100_000,
			hoursName: "hours.listed", hours: usualHours, awayName: "alert.away", away: 50,
		},
		ccer: &modelMarket{
			name: "ccer", exchange: "ccer-exchange", payee: "ccer-exchange", registry: "ccer-registry",
			hoursName: "hours.ccer", hours: usualHours, awayName: "alert.ccer.away", away: 50,
		},
		day: firstRandomDay, products: map[string]*modelProduct{}, group: map[string]string{}, allocated: map[string]tx.Tonnes{},
		money: map[string]tx.Fen{}, references: map[tx.OrderName]*modelOrder{}, seen: seen,
		restrictions: map[restricted]tx.Restriction{},
	}
	m.version = cmp.Or(uint32(*randomVersion), map[uint64]uint32{0: 2, 2: 3, 5: 3}[seed%7], state.ProtocolVersion)
	g := &game{m: m, r: r, traders: randomFirms, book: feedBook{}, leaning: map[[2]string]tx.Side{}, followers: map[string]*follower{}}
	g.decided = newDecisions()
	p := g.addProduct(cea, m.allowances)
	p.base = tx.Fen(50 + r.IntN(12_000))
	s := setup{version: m.version, day: m.day, closes: map[string]tx.Fen{cea: p.base}, traders: map[string]trader{}}
	s.secondKeys = true
	s.parameters = map[string]string{
		"bidding.notice": "0", "bidding.fund": "0", "listed.passed": fmt.Sprint(m.passed),
		"listed.crossing": map[bool]string{true: "stand", false: "refuse"}[m.mayCross],
		"group.listed":    map[bool]string{true: "refuse", false: "watch"}[m.refuseGroups],
	}
	if seed%2 == 0 {
		m.over = tx.Tonnes(r.IntN(400_000))
		s.parameters["holding.over"] = m.over.String()
	}
	if seed%3 == 0 {
		m.turnDays = oneOf(g, 1, 2)
		s.parameters["ccer.turn.days"] = fmt.Sprint(m.turnDays)
	}
	for _, id := range g.traders {
		m.money[id] = cost(oneOf[tx.Tonnes](g, 1, 500, 300_000, 2_000_000, 2_000_000), p.base)
		m.allocated[id], m.group[id] = oneOf(g, 0, p.units[id], p.units[id]), oneOf(g, "", "north")
		s.traders[id] = trader{
			money: m.money[id], units: map[string]tx.Tonnes{cea: p.units[id]}, allocated: map[string]tx.Tonnes{cea: m.allocated[id]},
			group: m.group[id],
		}
	}
	if g.ledger = newLedger(t, s); m.version >= 3 {
		g.setUpVersion3()
	}
	return g
}

func (g *game) addProduct(name string, market *modelMarket) *modelProduct {
	p := &modelProduct{name: name, market: market, units: map[string]tx.Tonnes{}, frozen: map[string]tx.Tonnes{}}
	for _, id := range randomFirms {
		p.units[id] = oneOf[tx.Tonnes](g, 0, 500, 300_000, 2_000_000, 2_000_000)
	}
	g.m.products[name] = p
	return p
}

// setUpVersion3 adds two batches, which trade from the second day on, and a follower for each stream.
func (g *game) setUpVersion3() {
	m := g.m
	g.traders, g.batches = append([]string{participant}, randomFirms...), []string{"wind", "forest"}
	m.money[participant] = 1e9
	g.accept("bank", &tx.Deposit{Party: participant, Amount: m.money[participant]})
	g.accept("ministry", &tx.SetParameter{Name: "engine.ccer", Value: "ledger", From: m.day})
	for _, batch := range g.batches {
		p := g.addProduct(batch, m.ccer)
		p.units[participant], p.announced = 100_000, tx.Fen(50+g.r.IntN(12_000))
		g.issueCCER(batch, p.units)
		g.accept("ccer-exchange", &tx.SetCCERPrice{Batch: batch, Price: p.announced, Document: "d"})
	}
	for _, party := range append([]string{"ministry"}, g.traders...) {
		f := newFollower(party)
		f.money, g.followers[party] = m.money[party], f
		for name, p := range m.products {
			f.units[name] = p.units[party]
		}
	}
}

// changeTariff sets new fees and minimum sizes for the coming day.
func (g *game) changeTariff() {
	m := g.m
	var settings []any
	set := func(name, format string, value any) {
		settings = append(settings, &tx.SetParameter{Name: name, Value: fmt.Sprintf(format, value), From: m.day})
	}
	for _, market := range []*modelMarket{m.allowances, m.ccer} {
		market.rates, market.leastListed = map[tx.Side]tx.Fen{}, oneOf[tx.Tonnes](g, 1, 2, 3, 100)
		for _, side := range []tx.Side{tx.Buy, tx.Sell} {
			market.rates[side] = oneOf[tx.Fen](g, 0, 1, 7, 60, 500)
			set("fee."+market.name+"."+sideWords[side], "%d/10000", market.rates[side])
		}
	}
	m.vat, m.ccer.leastBlock = oneOf[tx.Fen](g, 0, 6, 6, 13, 100), oneOf[tx.Tonnes](g, 1, 300)
	set("fee.vat", "%d/100", m.vat)
	set("order.listed.least", "%d", m.allowances.leastListed)
	set("ccer.listed.least", "%d", m.ccer.leastListed)
	set("ccer.block.least", "%d", m.ccer.leastBlock)
	if g.r.IntN(3) == 0 {
		m.ccer.payee = "other-ccer-exchange"
		set("fee.ccer.account", "%s", m.ccer.payee)
	}
	g.accept("ministry", settings...)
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
	m := g.m
	if m.version >= 3 && (g.r.IntN(3) == 0 || m.last != nil && m.ccer.rates == nil) {
		g.changeTariff()
	}
	if m.version >= 3 {
		g.changeVenues()
	}
	for _, batch := range g.batches {
		for _, party := range g.traders {
			if k := [2]string{party, batch}; m.day == firstRandomDay || g.r.IntN(4) == 0 {
				g.leaning[k] = oneOf(g, tx.Buy, tx.Sell)
			}
		}
	}
	g.openDay()
	g.schedule()
	for m.minute < m.closes() {
		g.playBlock()
		for _, market := range m.markets() {
			if market.overdue != nil && g.r.IntN(12) == 0 {
				g.reconcileDay(market)
			}
		}
		minute := min(m.closes(), m.minute+oneOf(g, 1, 30, 30, 60, 60))
		if minute == m.closes() {
			g.freezeSale()
		}
		m.advance(minute)
		g.accept("timekeeper", &tx.SetClock{Time: m.at(minute)})
		g.drain()
	}
	g.checkDay()
	trades := m.trades
	g.compareSettlement(trades, m.settle())
	g.compareStatements()
	if m.version >= 4 {
		g.compareAlerts()
	}
	g.liftFreezes()
	g.playBlock() // the model has no orders now, so this also shows that nothing stays locked
	m.nextDay()
}

// freezeSale sometimes freezes sold units just before the close. Under version 3 trades then fail, and the seller first
// withdraws its orders, because the model does not know which purchases end.
func (g *game) freezeSale() {
	m := g.m
	if m.version < 3 || len(m.trades) == 0 || slices.ContainsFunc(m.sessions, func(s *modelSession) bool { return !s.ended }) {
		return
	}
	t := oneOf(g, m.trades...)
	if i := slices.IndexFunc(m.trades, func(t modelTrade) bool { return t.of.isCCER() }); i >= 0 && g.r.IntN(4) == 0 {
		t = m.trades[i]
	}
	if t.seller == "ministry" || g.r.IntN(4) == 0 {
		return
	}
	if m.version == 3 {
		m.withdrawAll(t.seller, nil)
		g.accept(t.seller, &tx.WithdrawAllOrders{})
	}
	reached := 1 + tx.Tonnes(g.r.Int64N(int64(m.position(t.seller, t.of).lockedUnits)))
	o := &tx.Freeze{Party: t.seller, Instrument: t.of.name, Tonnes: m.free(t.seller, t.of) + reached, Document: m.day.String()}
	g.expect(m.freeze(o).reason, "court", o)
}

// schedule sometimes puts a seller's session and an auction on the day.
func (g *game) schedule() {
	p := g.m.products[cea]
	for _, seller := range []string{oneOf(g, randomFirms...), "ministry"} {
		if g.r.IntN(2) == 0 || g.m.allowances.overdue != nil || g.m.barred(seller, g.m.allowances) {
			continue
		}
		s := &modelSession{name: fmt.Sprint(g.m.day.String(), seller), seller: seller, tonnes: tx.Tonnes(100_000 + g.r.IntN(9))}
		s.from = oneOf(g, 9*60+30, 10*60, 13*60)
		s.until = s.from + oneOf(g, 60, 90)
		from, until := tx.Minute(s.from), tx.Minute(s.until)
		if seller == "ministry" {
			s.floor, s.ceiling = p.base-1, rule.MaxPrice
			g.accept(seller, &tx.AnnounceAuction{
				Session: s.name, Instrument: cea, Tonnes: s.tonnes, Reserve: s.floor, Day: g.m.day, From: from, Until: until, Document: "d",
			})
		} else {
			apply := &tx.ApplyBidding{Session: s.name, Instrument: cea, Tonnes: s.tonnes, Mode: oneOf(g, tx.UniformPrice, tx.PayAsBid), LowFloor: g.r.IntN(2) == 0}
			s.floor, s.ceiling, s.payAsBid = p.base, p.base*11/10, apply.Mode == tx.PayAsBid
			if apply.LowFloor {
				s.floor -= s.ceiling - s.floor
			}
			s.ended = p.units[seller] < s.tonnes
			g.accept(seller, apply)
			g.accept("exchange", &tx.ScheduleBidding{Session: s.name, Day: g.m.day, From: from, Until: until})
		}
		g.m.sessions = append(g.m.sessions, s)
	}
}

// playBlock plays some random operations in one block, and compares.
func (g *game) playBlock() {
	type move struct {
		place, party string
		message      any
		want         answer
		orders       []tx.ReceiptOrder
	}
	var raws [][]byte
	var moves []move
	m, most := g.m, 30+15*len(g.batches)
	if !m.inHours(m.allowances, tx.Listed) && !m.inHours(m.ccer, tx.Listed) {
		most = 2
	}
	for range 1 + g.r.IntN(most) {
		p, place := m.products[cea], "v2"
		if m.version >= 3 {
			p = m.products[oneOf(g, cea, cea, cea, cea, g.batches[0], g.batches[0], g.batches[0], g.batches[1])]
			place = p.market.name
		}
		orders, trades := len(m.orders), len(m.trades)
		m.signers = oneOf[keySet](g, 1, 1, 2, 2, 3)
		party, message, a := g.next(p)
		if slices.Contains(g.traders, party) {
			raws = append(raws, g.SignWith(party, []tx.Operation{driver.Operation(message)}, traderKeys(party, m.signers)))
		} else {
			raws = append(raws, g.sign(party, message))
		}
		moves = append(moves, move{place, party, message, a, m.receiptOrders(orders, trades)})
	}
	for i, r := range g.block(raws...) {
		move := moves[i]
		m.seen[fmt.Sprintf("%s %s:%s", move.place, reflect.TypeOf(move.message).Elem().Name(), r.Reason)]++
		if r.Reason == tx.Accepted {
			g.decided.enter(move.party, move.message)
		}
		if r.Reason == tx.OwnOrderCrossed {
			r.Have = 0
		}
		sameOrders := slices.EqualFunc(r.Orders, move.orders, func(a, b tx.ReceiptOrder) bool { return a.Equal(&b) })
		if got := (answer{r.Reason, r.Have, r.Want}); got != move.want || !sameOrders {
			g.failf("%T %[1]v of %s: the ledger answers %s %v %v, the model %s %v %v",
				move.message, r.Party, got.reason, got, r.Orders, move.want.reason, move.want, move.orders)
		}
	}
	g.checkAuthorities()
	g.compareBalances()
	g.compareBooks()
	g.compareStreams()
}
