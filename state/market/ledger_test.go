package market_test

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// trader is what a party has when a test begins. Its units are in the trading holding.
type trader struct {
	money            tx.Fen
	units, allocated map[string]tx.Tonnes
	group            string
}

// setup describes a script-clock ledger on which all four engine parameters are "ledger".
type setup struct {
	// version is the protocol version; 0 for the newest.
	version    uint32
	day        tx.Day
	closes     map[string]tx.Fen
	traders    map[string]trader
	parameters map[string]string
	closed     []tx.Day
	// unchecked leaves out the conservation check after every block.
	unchecked bool
	// secondKeys gives each trader a second person, who signs only where a test asks for it.
	secondKeys bool
}

// ledger drives a real ledger with signed transactions.
type ledger struct {
	*state.Ledger
	driver.Signer
	t       testing.TB
	options state.Options
	// newest is a view that stays open until the next block.
	newest *state.View
	// mostPerPart replaces the constant if it is set.
	mostPerPart int64
}

// participant may trade only CCER.
const participant = "participant"

var institutions = map[string]tx.Role{
	"ministry": tx.Ministry, "registry": tx.Registry, "exchange": tx.Exchange, "bank": tx.SettlementBank,
	"timekeeper": tx.Timekeeper, "province": tx.RegionDepartment, "court": tx.Court,
	"ccer-registry": tx.CCERRegistry, "ccer-exchange": tx.CCERExchange, "other-ccer-exchange": tx.CCERExchange,
}

// persons are two for an institution, and one for a trader.
func persons(party string) []tx.PrivateKey {
	keys := []tx.PrivateKey{driver.Key("party " + party)}
	if _, ok := institutions[party]; ok {
		keys = append(keys, driver.Key("party "+party+"/2"))
	}
	return keys
}

// traderKeys are some of the keys of a trader that has two.
func traderKeys(party string, which keySet) (keys []tx.PrivateKey) {
	for i, suffix := range []string{"", "/2"} {
		if which&(1<<i) != 0 {
			keys = append(keys, driver.Key("party "+party+suffix))
		}
	}
	return keys
}

func newLedger(t testing.TB, s setup) *ledger {
	l := &ledger{t: t, options: state.Options{FS: vfs.NewMem(), CheckConservation: !s.unchecked}}
	l.Signer = driver.NewSigner(driver.Founding("market", cmp.Or(s.version, state.ProtocolVersion), s.day), persons, l.must)
	l.Founding.ClosedDays = s.closed
	found := func(o tx.OpenAccount) {
		keys := persons(o.Id)
		if s.secondKeys && len(keys) == 1 {
			keys = traderKeys(o.Id, 3)
		}
		driver.AddParty(&l.Founding, o, keys...)
	}
	for i, code := range slices.Sorted(maps.Keys(s.closes)) {
		instrument := tx.Instrument{Code: code, Vintage: s.day.Year() - tx.Year(i), ReferencePrice: s.closes[code]}
		l.Founding.Instruments = append(l.Founding.Instruments, instrument)
	}
	for _, id := range slices.Sorted(maps.Keys(institutions)) {
		found(tx.OpenAccount{Id: id, Role: institutions[id]})
	}
	traders := slices.Sorted(maps.Keys(s.traders))
	for i, id := range traders {
		found(tx.OpenAccount{Id: id, Role: tx.KeyEmittingEntity, Region: "province", USCC: tx.PracticeUSCC(i)})
	}
	found(tx.OpenAccount{Id: participant, Role: tx.CCERParticipant, USCC: tx.PracticeUSCC(len(traders))})
	parameters := map[string]string{"engine.day": "ledger", "engine.listed": "ledger", "engine.block": "ledger", "engine.bidding": "ledger"}
	maps.Copy(parameters, s.parameters)
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		l.Founding.Parameters = append(l.Founding.Parameters, tx.SetParameter{Name: name, Value: parameters[name], From: s.day})
	}
	l.open("ledger")
	t.Cleanup(l.close)
	l.bringForward(s, traders)
	for _, id := range traders {
		if group := s.traders[id].group; group != "" {
			l.accept("registry", &tx.SetGroup{Party: id, Group: group, Document: "group"})
		}
	}
	return l
}

func (l *ledger) open(dir string) {
	var err error
	l.Ledger, err = state.Open(dir, l.Founding, tx.NewVerifier(l.Founding.Hash), l.options)
	l.must(err)
}

// bringForward books the traders' units, money and allocations as an opening position.
func (l *ledger) bringForward(s setup, traders []string) {
	o := &tx.BringForward{AsOf: s.day}
	units := map[string]tx.Tonnes{}
	var pages [][]byte
	for some := range slices.Chunk(traders, 200) {
		var page tx.OpeningPage
		for _, id := range some {
			has := s.traders[id]
			if o.Money += has.money; has.money > 0 {
				page.Money = append(page.Money, tx.OpeningMoney{Party: id, Amount: has.money})
			}
			for _, i := range l.Founding.Instruments {
				if n := has.units[i.Code]; n > 0 {
					units[i.Code] += n
					page.Holdings = append(page.Holdings, tx.OpeningHolding{Party: id, Instrument: i.Code, Tonnes: n, Trading: n})
				}
				if n := has.allocated[i.Code]; n > 0 {
					page.Allocations = append(page.Allocations, tx.Allocation{Entity: id, Instrument: i.Code, Final: true, FinalTonnes: n})
				}
			}
		}
		raw, err := page.Marshal()
		l.must(err)
		sum := sha256.Sum256(raw)
		pages, o.PageSha256 = append(pages, raw), append(o.PageSha256, sum[:])
	}
	for _, i := range l.Founding.Instruments {
		o.Instruments = append(o.Instruments, tx.InstrumentPosition{Instrument: i.Code, Tonnes: units[i.Code]})
	}
	l.accept("registry", o)
	for _, page := range pages {
		l.accept("registry", &tx.BringForwardPage{Page: page})
	}
}

func (l *ledger) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// sign makes a party's transaction of operations' messages, with the cosignatures that they need.
func (l *ledger) sign(party string, messages ...any) []byte {
	by := party
	switch first := messages[0].(type) {
	case *tx.BringForward:
		by += "+ministry"
	case *tx.RecordCCERTrade:
		by += "+" + first.Seller + "+" + first.Buyer
	case *tx.AnnounceAuction:
		if party != "registry" {
			by += "+registry"
		}
	}
	return l.Sign(by, messages...)
}

func (l *ledger) block(transactions ...[]byte) []tx.Receipt {
	l.t.Helper()
	l.dropView()
	head := l.Head()
	applied, err := driver.Apply(l.Ledger, tx.Block{Proposer: "n1", Transactions: transactions})
	l.must(err)
	timed := applied.Work
	for _, r := range applied.Receipts {
		timed -= r.Work
	}
	if head.ProtocolVersion >= 3 && timed > cmp.Or(l.mostPerPart, mostPerPart) {
		l.t.Fatalf("block %d has %d units of time-driven work", head.Height+1, timed)
	}
	return applied.Receipts
}

func (l *ledger) send(party string, messages ...any) tx.Receipt {
	l.t.Helper()
	return l.block(l.sign(party, messages...))[0]
}

func (l *ledger) expect(want tx.Reason, party string, messages ...any) {
	l.t.Helper()
	if r := l.send(party, messages...); r.Reason != want {
		l.t.Fatalf("%T of %s: got %v, want %s", messages[0], party, r.Rejection(), want)
	}
}

func (l *ledger) accept(party string, messages ...any) {
	l.t.Helper()
	l.expect(tx.Accepted, party, messages...)
}

// view reads the newest height.
func (l *ledger) view(read func(*state.View)) {
	l.t.Helper()
	if l.newest == nil {
		var err error
		l.newest, err = l.View()
		l.must(err)
	}
	read(l.newest)
}

func (l *ledger) dropView() {
	if l.newest != nil {
		l.must(l.newest.Close())
		l.newest = nil
	}
}

func (l *ledger) close() {
	l.dropView()
	l.must(l.Close())
}

func (l *ledger) due() bool {
	at, ok, err := l.NextWork()
	l.must(err)
	return ok && at <= l.Head().Time
}

// drain applies empty blocks until no work is due, as a leader does. It returns how many.
func (l *ledger) drain() (blocks int) {
	l.t.Helper()
	for ; l.due(); blocks++ {
		if l.block(); blocks > 1000 {
			l.t.Fatal("work stays due")
		}
	}
	return blocks
}

// moveTo sets the clock and does what follows: due work, the reconciliation of a day that closed, the next opening.
func (l *ledger) moveTo(at tx.Instant) {
	l.t.Helper()
	if at != l.Head().Time {
		l.accept("timekeeper", &tx.SetClock{Time: at})
	}
	if l.drain(); l.Head().OpenDay == 0 {
		l.reconcile()
		l.drain()
	}
}

// reconcile states the ledger's own totals of the last day and reconciles it, if that is still to do.
func (l *ledger) reconcile() {
	l.t.Helper()
	var d tx.DaySettlement
	l.view(func(v *state.View) {
		days, _, _, err := v.Bulletins(0, l.Head().Day, 0, 1<<30)
		if l.must(err); len(days) > 0 {
			d, _, err = v.Settlement(days[len(days)-1].Day)
			l.must(err)
		}
	})
	if d.Day == 0 || d.Reconciled {
		return
	}
	raws := [][]byte{
		l.sign("exchange", &tx.StateTotals{Day: d.Day, Trades: d.Trades, Tonnes: d.Tonnes, Amount: d.Amount, Tradable: d.Tradable}),
		l.sign("bank", &tx.StateTotals{Day: d.Day, Money: d.Money}),
		l.sign("registry", &tx.Reconcile{Day: d.Day}),
	}
	if c := d.Ccer; c.GetMustReconcile() {
		raws = append(raws,
			l.sign("ccer-exchange", &tx.StateTotals{Day: d.Day, Trades: c.Trades, Tonnes: c.Tonnes, Amount: c.Amount}),
			l.sign("ccer-registry", &tx.Reconcile{Day: d.Day}))
	}
	for _, r := range l.block(raws...) {
		if r.Reason != tx.Accepted {
			l.t.Fatalf("reconcile %s: %v", d.Day, r.Rejection())
		}
	}
}

// balances are a party's money (balance, locked, proceeds) and its units (trading, locked, frozen) by instrument.
// Those that are all zero are left out, and so are CCER other than the given batches.
func (l *ledger) balances(party string, batches ...string) map[string][3]int64 {
	all := map[string][3]int64{}
	l.view(func(v *state.View) {
		money, _, _, err := v.Money(party, "", 1)
		l.must(err)
		for _, m := range money {
			all["money"] = [3]int64{int64(m.Amount), int64(m.Locked), int64(m.Proceeds)}
		}
		holdings, _, _, err := v.Holdings(party, "", "", 100)
		l.must(err)
		for _, h := range holdings {
			all[h.Instrument] = [3]int64{int64(h.TradingAvailable), int64(h.Locked), int64(h.Frozen)}
		}
		for _, batch := range batches {
			_, h := book.HoldingOf(v.Source().Tx, party, batch)
			all[batch] = [3]int64{int64(h.Of[book.RegistryAvailable]), int64(h.Of[book.Locked]), int64(h.Of[book.Frozen])}
		}
	})
	maps.DeleteFunc(all, func(_ string, n [3]int64) bool { return n == [3]int64{} })
	return all
}

func (l *ledger) board(instrument string) (b tx.Board) {
	l.view(func(v *state.View) {
		var err error
		b, _, err = v.Board(instrument)
		l.must(err)
	})
	return b
}

func (l *ledger) events(after uint64) (all []tx.MarketEvent) {
	l.view(func(v *state.View) {
		var err error
		all, _, err = v.MarketEvents(after, 1<<30)
		l.must(err)
	})
	return all
}

func (l *ledger) trades(day tx.Day) (all []tx.TradeRecord) {
	l.view(func(v *state.View) {
		var err error
		all, _, _, err = v.Trades(day, "", 1<<30)
		l.must(err)
	})
	return all
}

func (l *ledger) settlement(day tx.Day) (d tx.DaySettlement) {
	l.view(func(v *state.View) {
		var err error
		d, _, err = v.Settlement(day)
		l.must(err)
	})
	return d
}

func (l *ledger) order(party, reference string) (r tx.OrderRecord) {
	l.view(func(v *state.View) {
		var err error
		r, _, err = v.Order(party, reference)
		l.must(err)
	})
	return r
}

// records reads the records of a type whose keys continue with prefix, beginning at prefix+from.
func records[M any, P interface {
	*M
	rule.Message
}](l *ledger, prefix string, from []byte) (all []M) {
	l.view(func(v *state.View) {
		key := rule.KeyOf1(nil, rule.RangeOf[M](), prefix)
		v.Source().Scan(key, slices.Concat(key, from), func(value []byte) bool {
			var m M
			rule.Decode(slices.Clone(value), P(&m))
			all = append(all, m)
			return true
		})
	})
	return all
}

// issueCCER registers a typed batch, and hands it out to its holders.
func (l *ledger) issueCCER(batch string, holders map[string]tx.Tonnes) {
	l.t.Helper()
	issue := &tx.RegisterReduction{Batch: batch, Project: "wind", To: participant, Document: batch}
	operations := []any{issue}
	for _, id := range slices.Sorted(maps.Keys(holders)) {
		if issue.Tonnes += holders[id]; id != participant && holders[id] > 0 {
			operations = append(operations, &tx.TransferByLaw{
				Kind: tx.Succession, From: participant, To: id, Instrument: batch, Tonnes: holders[id], Document: batch + id,
			})
		}
	}
	l.accept("ccer-registry", operations...)
}

// feedBook is the order book that a client builds from the feed: instrument, side, price, then tonnes and orders.
type feedBook map[string]map[string]map[tx.Fen][2]int64

var sideWords = map[tx.Side]string{tx.Buy: "buy", tx.Sell: "sell"}

func (b feedBook) apply(e *tx.MarketEvent) {
	if e.Kind == tx.FeedPhase && e.Phase == tx.PhaseClosed {
		clear(b)
	}
	if e.Kind != tx.FeedOrder {
		return
	}
	if b[e.Instrument] == nil {
		b[e.Instrument] = map[string]map[tx.Fen][2]int64{"buy": {}, "sell": {}}
	}
	side := b[e.Instrument][sideWords[e.Side]]
	if side[e.Price] = [2]int64{int64(e.LevelTonnes), e.LevelOrders}; e.LevelOrders == 0 {
		delete(side, e.Price)
	}
}

// levels are one side's price, tonnes and orders, best first.
func (b feedBook) levels(instrument, side string) (all [][3]int64) {
	for _, price := range slices.Sorted(maps.Keys(b[instrument][side])) {
		totals := b[instrument][side][price]
		all = append(all, [3]int64{int64(price), totals[0], totals[1]})
	}
	if side == "buy" {
		slices.Reverse(all)
	}
	return all
}

// checkBoard compares the board query with the top of a book.
func (l *ledger) checkBoard(fed feedBook, instrument string) {
	l.t.Helper()
	b := l.board(instrument)
	for side, levels := range map[string][]tx.PriceLevel{"buy": b.Buy, "sell": b.Sell} {
		var got [][3]int64
		for _, level := range levels {
			got = append(got, [3]int64{int64(level.Price), int64(level.Tonnes), level.Orders})
			var listed tx.Tonnes
			for _, o := range level.Oldest {
				listed += o.Tonnes
			}
			if int64(len(level.Oldest)) != min(level.Orders, tx.MaxPicks) || level.Orders <= tx.MaxPicks && listed != level.Tonnes {
				l.t.Fatalf("the orders of a level do not add up: %v", &level)
			}
		}
		want := fed.levels(instrument, side)
		if want = want[:min(len(want), 5)]; !slices.Equal(got, want) {
			l.t.Fatalf("%s, %s side: the board has %v, the feed gives %v", instrument, side, got, want)
		}
	}
}
