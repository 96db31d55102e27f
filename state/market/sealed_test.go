package market_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/envelope"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

// mostPerOpeningPart is mostPerPart on a ledger with keepers.
const mostPerOpeningPart = 28_000

// newSealedLedger has the seller A and some bidders, at 13:00. With no keepers, bids are open.
func newSealedLedger(t testing.TB, bidders int, keepers string, parameters map[string]string) *ledger {
	s := setup{
		day: monday, closes: map[string]tx.Fen{cea: 7000}, traders: map[string]trader{"A": {units: map[string]tx.Tonnes{cea: 1e8}}},
		parameters: map[string]string{"bidding.notice": "0", "bidding.fund": "0", "bidding.keepers": cmp.Or(keepers, "none")},
	}
	maps.Copy(s.parameters, parameters)
	for i := range bidders {
		s.traders[bidderName(i)] = trader{money: 1e13}
	}
	l := newLedger(t, s)
	l.mostPerPart = mostPerOpeningPart
	l.moveTo(monday.At(13 * 60))
	return l
}

func (l *ledger) sessionRecord(name string) (s tx.BiddingSession) {
	l.view(func(v *state.View) {
		var err error
		s, _, err = v.Session(name)
		l.must(err)
	})
	return s
}

// announce schedules a session of A, or without a mode an auction, and publishes its keepers' keys.
func (l *ledger) announce(name string, mode tx.BiddingMode, from, until tx.Minute) {
	if mode == tx.BiddingModeUnspecified {
		l.accept("ministry", &tx.AnnounceAuction{
			Session: name, Instrument: cea, Tonnes: 100_000, Reserve: 7000, Day: monday, From: from, Until: until, Document: "d",
		})
	} else {
		l.accept("A", &tx.ApplyBidding{Session: name, Instrument: cea, Tonnes: 100_000, Mode: mode})
		l.accept("exchange", &tx.ScheduleBidding{Session: name, Day: monday, From: from, Until: until})
	}
	seal := l.sessionRecord(name).Seal
	for _, id := range seal.Parties() {
		public, _ := envelope.SlotKeys([]byte(id), seal.Slot, id)
		l.accept(id, &tx.PublishSlotKey{Session: name, Slot: seal.Slot, PublicKey: public})
	}
}

func (l *ledger) reveal(name string, keepers ...string) {
	l.t.Helper()
	slot := l.sessionRecord(name).Seal.GetSlot()
	for _, id := range keepers {
		_, private := envelope.SlotKeys([]byte(id), slot, id)
		l.accept(id, &tx.RevealSlotKey{Session: name, Slot: slot, PrivateKey: private})
	}
}

func (l *ledger) seal(party string, bid tx.Bid, maxPrice tx.Fen, maxTonnes tx.Tonnes) *tx.SealedBid {
	seal := l.sessionRecord(bid.Session).Seal
	o := &tx.SealedBid{Reference: bid.Reference, Session: bid.Session, MaxPrice: maxPrice, MaxTonnes: maxTonnes, Seal: seal.Digest()}
	l.must(envelope.Seal(seal, party, o, tx.BidTerms{Price: bid.Price, Tonnes: bid.Tonnes}))
	return o
}

func (l *ledger) acceptAll(transactions [][]byte) {
	l.t.Helper()
	for _, r := range l.block(transactions...) {
		if r.Reason != tx.Accepted {
			l.t.Fatal(r.Party, r.Rejection())
		}
	}
}

// voidBid returns a bid that the ledger accepts, and that would change the award if it counted.
func (l *ledger) voidBid(random *rand.Rand, party string, bid tx.Bid, other *tx.SealedBid) *tx.SealedBid {
	bid.Price, bid.Tonnes = 7600, 2000
	o := l.seal(party, bid, 7700, 2000)
	switch random.IntN(7) {
	case 0:
		o.Envelope[random.IntN(len(o.Envelope))] ^= 1 << random.IntN(8)
		return o
	case 1:
		o.Commitment[0] ^= 1
		return o
	case 2:
		bid.Price = 7701
	case 3:
		bid.Tonnes = []tx.Tonnes{2001, 0, -1, 1 << 62}[random.IntN(4)]
	case 4:
		bid.Price = 6999
	default:
		return other
	}
	return l.seal(party, bid, 7700, 2000)
}

// TestSealedAwardsEqualOpenOnes plays the same true bids on a ledger with keepers and on one without. Only the first
// also gets void bids.
func TestSealedAwardsEqualOpenOnes(t *testing.T) {
	longtest.Sequential(t)
	const sessionsADay, bidders = 100, 8
	for seed := range longtest.Size(3, 20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if seed > 0 {
				longtest.Slow(t)
			}
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 88))
			parameters := map[string]string{"fee.allowance.buy": fmt.Sprint(7*(1-seed%2), "/10000"), "holding.over": "50000000"}
			keepers := []string{"registry exchange ministry", "ministry bank", "court registry bank"}[seed%3]
			sealed, open := newSealedLedger(t, 2*bidders, keepers, parameters), newSealedLedger(t, 2*bidders, "", parameters)
			for n := range tx.Minute(sessionsADay / 2) {
				playSlot(random, sealed, open, bidders, 13*60+1+2*n)
			}
			for _, l := range []*ledger{sealed, open} {
				l.moveTo(monday.At(15 * 60))
				l.view(func(v *state.View) { l.must(v.CheckState(nil)) })
			}
			trades := open.trades(monday)
			if len(trades) < sessionsADay || !reflect.DeepEqual(sealed.trades(monday), trades) {
				t.Errorf("the %d trades differ", len(trades))
			}
			if got, want := sealed.settlement(monday), open.settlement(monday); got.Amount != want.Amount || !got.Reconciled {
				t.Errorf("the day settles as %v, want %v", &got, &want)
			}
		})
	}
}

// playSlot plays two sessions with the same slot. Each bidder has a twin, who places the void bids.
func playSlot(random *rand.Rand, sealed, open *ledger, bidders int, from tx.Minute) {
	names := []string{fmt.Sprint("s", int(from)), fmt.Sprint("t", int(from))}
	for _, name := range names {
		mode := tx.BiddingMode(random.IntN(3))
		sealed.announce(name, mode, from, from+1)
		open.announce(name, mode, from, from+1)
	}
	sealed.moveTo(monday.At(from))
	open.moveTo(monday.At(from))
	var sealedBids, openBids [][]byte
	var valid, void []tx.OrderName
	for i := range random.IntN(4*bidders + 1) {
		party, twin := bidderName(i%bidders), bidderName(bidders+i%bidders)
		bid := tx.Bid{Session: names[i/bidders%2], Price: tx.Fen(7000 + 100*random.IntN(8)), Tonnes: tx.Tonnes(5000 + random.IntN(7501))}
		bid.Reference = fmt.Sprint(bid.Session, "-", i)
		o := sealed.seal(party, bid, bid.Price+tx.Fen(random.Int64N(int64(7701-bid.Price))), min(12_500, bid.Tonnes+tx.Tonnes(i%3*900)))
		if random.IntN(3) == 0 { // a copy comes before its original
			sealedBids = append(sealedBids, sealed.sign(twin, sealed.voidBid(random, twin, bid, o)))
			void = append(void, tx.OrderName{Party: twin, Reference: bid.Reference})
		}
		var rest []any
		if random.IntN(10) == 0 {
			rest = append(rest, &tx.WithdrawOrder{Reference: bid.Reference})
		}
		sealedBids = append(sealedBids, sealed.sign(party, append([]any{[]any{o, o, o, &bid}[random.IntN(4)]}, rest...)...))
		openBids = append(openBids, open.sign(party, append([]any{&bid}, rest...)...))
		valid = append(valid, tx.OrderName{Party: party, Reference: bid.Reference})
	}
	sealed.acceptAll(sealedBids)
	open.acceptAll(openBids)
	sealed.moveTo(monday.At(from + 1))
	open.moveTo(monday.At(from + 1))
	for _, name := range names {
		sealed.reveal(name, sealed.sessionRecord(name).Seal.Parties()...)
	}
	sealed.drain()
	for _, name := range void {
		if r := sealed.order(name.Party, name.Reference); r.EndCause != tx.EndedAsVoid || r.Filled != 0 {
			sealed.t.Fatalf("not void: %v", &r)
		}
	}
	for _, name := range valid {
		got, want := sealed.order(name.Party, name.Reference), open.order(name.Party, name.Reference)
		if got.State != want.State || got.Filled != want.Filled || got.EndCause != want.EndCause {
			sealed.t.Fatalf("sealed: %v\nopen: %v", &got, &want)
		}
	}
	for i := range 2 * bidders {
		if got, want := sealed.balances(bidderName(i)), open.balances(bidderName(i)); !maps.Equal(got, want) {
			sealed.t.Fatalf("%s has %v, and with open bids %v", bidderName(i), got, want)
		}
	}
}

// withTwoBids has a sealed bid of b0 and an open one of b1 in the session "s", whose slot has just ended.
func withTwoBids(t *testing.T, until tx.Minute, parameters map[string]string) *ledger {
	l := newSealedLedger(t, 2, "registry exchange", parameters)
	l.announce("s", tx.UniformPrice, 13*60+1, until)
	l.moveTo(monday.At(13*60 + 1))
	bid := tx.Bid{Reference: "b", Session: "s", Price: 7100, Tonnes: 10}
	l.accept("b0", l.seal("b0", bid, 7700, 20))
	l.accept("b1", &bid)
	l.moveTo(monday.At(until))
	return l
}

func (l *ledger) expectSold(tonnes tx.Tonnes) {
	l.t.Helper()
	l.drain()
	if s := l.sessionRecord("s"); s.State != tx.SessionEnded || s.Sold != tonnes {
		l.t.Fatalf("want %v sold, got %v", tonnes, &s)
	}
}

// The last keeper can read the bids before it reveals its key. Nobody may act on that.
func TestBidsAreFinalWhileKeepersAreAwaited(t *testing.T) {
	l := withTwoBids(t, 14*60, nil)
	l.reveal("s", "registry")
	for _, party := range []string{"b0", "b1"} {
		l.expect(tx.SessionConcluded, party, &tx.Bid{Reference: "late", Session: "s", Price: 7200, Tonnes: 1})
		l.expect(tx.BidFinal, party, &tx.WithdrawOrder{Reference: "b"})
		l.expect(tx.BidFinal, "exchange", &tx.RemoveOrder{Party: party, Reference: "b", Document: "d"})
		l.accept(party, &tx.PlaceOrder{Reference: "o", Day: monday, Instrument: cea, Side: tx.Buy, Price: 7000, Tonnes: 1})
		l.accept("exchange", &tx.RemoveAllOrders{Party: party, Document: "d"})
		if l.order(party, "o").State != tx.OrderWithdrawn {
			t.Fatal("the wait holds up other work")
		}
		l.accept("exchange", &tx.RestrictAccount{Party: party, Restriction: tx.NoTrading, Document: "d"})
	}
	l.accept("b0", &tx.WithdrawAllOrders{})
	l.accept("b1", &tx.WithdrawAllOrders{Instrument: cea, Bids: true})
	l.accept("exchange", &tx.RemoveAllOrders{AllTraders: true, Document: "d"})
	l.expect(tx.NotAmendable, "exchange", &tx.CancelBidding{Session: "s", Document: "d", Reason: "too cheap"})
	for _, suspended := range []bool{true, false, true} {
		l.accept("exchange", &tx.SuspendTrading{Suspended: suspended, Document: "d"})
	}
	l.reveal("s", "exchange")
	l.expectSold(20)
}

func TestRemovalDuringTheSlotStillEndsItsBids(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	l := crowdedSealedSession(t, 2*crowd)
	l.acceptAll([][]byte{
		l.sign("exchange", &tx.RemoveAllOrders{AllTraders: true, Document: "d"}),
		l.sign("timekeeper", &tx.SetClock{Time: monday.At(14 * 60)}),
		l.sign("timekeeper", &tx.SetClock{Time: monday.At(14*60) + envelope.Wait}), // the keepers are not to blame for this time
	})
	l.expect(tx.WrongSlotStage, "bank", &tx.ConfirmSlotEnd{Session: "s", Slot: l.sessionRecord("s").Seal.Slot})
	l.drain()
	l.reveal("s", "registry", "exchange", "bank")
	l.expectSold(0)
}

func TestKeepersThatCannotRevealGetNoConfirmation(t *testing.T) {
	l := withTwoBids(t, 14*60, map[string]string{"persons.RevealSlotKey": "2"})
	l.Keyring["registry"] = persons("registry")[:1]
	l.expect(tx.MissingSecondPerson, "registry", &tx.ConfirmSlotEnd{Session: "s", Slot: l.sessionRecord("s").Seal.Slot})
}

func TestTheCloseWaitsForKeepers(t *testing.T) {
	for _, engine := range []string{"exchange", "ledger"} {
		for _, present := range []string{"registry exchange", "registry"} {
			t.Run("CCER by the "+engine+", with "+present, func(t *testing.T) {
				l := withTwoBids(t, 15*60, map[string]string{"engine.ccer": engine})
				l.expect(tx.OutsideHours, "b0", &tx.PlaceOrder{Reference: "o", Day: monday, Instrument: cea, Side: tx.Buy, Price: 7000, Tonnes: 1})
				l.expect(tx.DayAlreadyClosed, "exchange", &tx.ExtendHours{Day: monday, Until: 16 * 60, Document: "d"})
				l.moveTo(monday.At(15*60) + envelope.Wait - 1)
				l.reveal("s", strings.Fields(present)...)
				if present == "registry" {
					l.moveTo(monday.At(15*60) + envelope.Wait)
					if s := l.sessionRecord("s"); s.NotHeld != tx.NotHeldKeeperAbsent || !slices.Equal(s.Seal.Awaited(), []string{"exchange"}) {
						t.Errorf("the session does not name its absent keeper: %v", &s)
					}
				} else {
					l.expectSold(20)
				}
				for _, party := range []string{"A", "b0", "b1"} {
					if b := l.balances(party); b["money"][1] != 0 || b[cea][1] != 0 {
						t.Errorf("%s still has locks: %v", party, b)
					}
				}
				if l.Head().OpenDay != 0 || l.settlement(monday).Day != monday {
					t.Error("the day has not closed")
				}
			})
		}
	}
}

// crowdedSealedSession has three keepers, and all the bids that its bidders may place. About half of them win.
func crowdedSealedSession(t testing.TB, bidders int) *ledger {
	l := newSealedLedger(t, bidders, "registry exchange bank", nil)
	l.announce("s", tx.UniformPrice, 13*60+1, 14*60)
	l.moveTo(monday.At(13*60 + 1))
	for i := range bidders {
		var bids []any
		for n := range bidsEach {
			bid := tx.Bid{Reference: fmt.Sprint(n), Session: "s", Price: tx.Fen(7000 + (37*i+n)%500), Tonnes: tx.Tonnes(10_000 / bidders)}
			bids = append(bids, l.seal(bidderName(i), bid, 7700, 1000))
		}
		l.accept(bidderName(i), bids...)
	}
	return l
}

func TestOpeningResumesAfterEveryPart(t *testing.T) {
	longtest.Sequential(t)
	l := crowdedSealedSession(t, 25)
	l.moveTo(monday.At(14 * 60))
	l.reveal("s", "registry", "exchange", "bank")
	for l.due() {
		l.accept("b24", &tx.WithdrawAllOrders{})
		l.must(l.Flush())
		l.close()
		l.open("ledger")
	}
	l.expectSold(100_000)
	for i := range 25 * bidsEach {
		if r := l.order(bidderName(i/bidsEach), fmt.Sprint(i%bidsEach)); r.Sealed || r.Quantity != 400 || r.State == tx.OrderWithdrawn {
			t.Fatalf("not opened: %v", &r)
		}
	}
}
