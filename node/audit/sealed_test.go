package audit_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/envelope"
	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2"
)

const sealedDay tx.Day = 20240102

// sealedAuction announces the auction A for 13:00 to 13:10, kept by the registry and the exchange.
func sealedAuction(t *testing.T) *ccerLedger {
	l := newCCERLedger(t, 4, map[string]string{
		"engine.day": "ledger", "engine.bidding": "ledger", "bidding.notice": "0", "bidding.fund": "0",
		"bidding.keepers": "registry exchange",
	})
	l.does("bank", &tx.Deposit{Party: "e0", Amount: 1e9})
	l.does("ministry", &tx.AnnounceAuction{
		Session: "A", Instrument: "CEA22", Tonnes: 100_000, Reserve: 6000, Day: sealedDay, From: 780, Until: 790, Document: "d",
	}, "ministry", "ministry/2", "registry", "registry/2")
	l.publishKeys()
	l.does("clock", &tx.SetClock{Time: sealedDay.At(780)})
	return l
}

func (l *ccerLedger) auction() tx.BiddingSession {
	v, err := l.ledger.View()
	must(l.t, err)
	s, _, err := v.Session("A")
	must(l.t, err, v.Close())
	return s
}

func (l *ccerLedger) publishKeys() {
	seal := l.auction().Seal
	for _, keeper := range seal.Parties() {
		public, _ := envelope.SlotKeys(nil, seal.Slot, keeper)
		l.does(keeper, &tx.PublishSlotKey{Session: "A", Slot: seal.Slot, PublicKey: public})
	}
}

// reveal ends the slot. Two empty blocks follow the keys: one for the award, and one that states its effects.
func (l *ccerLedger) reveal(keepers ...string) {
	s := l.auction()
	l.does("clock", &tx.SetClock{Time: s.Day.At(s.Until)})
	for _, keeper := range keepers {
		_, private := envelope.SlotKeys(nil, s.Seal.Slot, keeper)
		l.does(keeper, &tx.RevealSlotKey{Session: "A", Slot: s.Seal.Slot, PrivateKey: private})
	}
	extend(l.t, l.ledger, nil)
	extend(l.t, l.ledger, nil)
}

func (l *ccerLedger) sealBid(reference string, price tx.Fen) {
	seal := l.auction().Seal
	bid := &tx.SealedBid{Reference: reference, Session: "A", MaxPrice: 9000, MaxTonnes: 2000, Seal: seal.Digest()}
	must(l.t, envelope.Seal(seal, "e0", bid, tx.BidTerms{Price: price, Tonnes: 1000}))
	l.does("e0", bid)
}

func (l *ccerLedger) auditIn(dir string) (*audit.Report, error) {
	l.read(l.t, l.ledger)
	l.note = l.checkpoint("n1", "n2")
	return audit.Run(l.t.Context(), []audit.Log{&l.history}, audit.Options{Founding: l.f, Policy: policy(l.t), Dir: dir})
}

func (l *ccerLedger) wantSealed(dir string, want ...string) {
	l.t.Helper()
	r, err := l.auditIn(dir)
	must(l.t, err)
	var got []string
	for _, s := range r.Sealed {
		got = append(got, fmt.Sprintf("%d opened, %d void, %d t, absent %v", s.Opened, s.Void, s.Session.Sold, s.Session.Seal.Awaited()))
	}
	if !slices.Equal(got, want) {
		l.t.Errorf("from entry %d: got %q, want %q", r.Resumed, got, want)
	}
}

func TestSealedSessionsOfOneRun(t *testing.T) {
	const notHeld, held = "0 opened, 0 void, 0 t, absent [exchange]", "2 opened, 1 void, 2500 t, absent []"
	l := sealedAuction(t)
	l.sealBid("lapses", 7000)
	l.reveal("registry")
	l.wantSealed(l.dir)
	l.does("clock", &tx.SetClock{Time: sealedDay.At(795)})
	l.does("ministry", &tx.RescheduleAuction{Session: "A", Day: sealedDay, From: 840, Until: 850, Document: "again"},
		"ministry", "ministry/2", "registry", "registry/2")
	l.publishKeys()
	l.does("clock", &tx.SetClock{Time: sealedDay.At(840)})
	l.sealBid("first", 7000)
	l.sealBid("second", 7100)
	l.sealBid("above-bound", 9001)
	l.sealBid("withdrawn", 7200)
	l.does("e0", &tx.WithdrawOrder{Reference: "withdrawn"})
	l.does("e0", &tx.Bid{Reference: "open", Session: "A", Price: 7000, Tonnes: 500})
	l.wantSealed(l.dir, notHeld)
	l.reveal("registry", "exchange")
	l.wantSealed(l.dir, held)
	l.wantSealed(l.dir)
	l.wantSealed(t.TempDir(), notHeld, held)
}

// TestAmbiguousKeyIsNamed has a keeper reveal the scalar 2^254 + 8 under protocol version 4.
func TestAmbiguousKeyIsNamed(t *testing.T) {
	l := sealedAuction(t)
	want := func(dir string, keys ...audit.AmbiguousKey) {
		t.Helper()
		r, err := l.auditIn(dir)
		must(t, err)
		if !slices.Equal(r.AmbiguousKeys, keys) {
			t.Errorf("from entry %d: got %v, want %v", r.Resumed, r.AmbiguousKeys, keys)
		}
	}
	private := append([]byte{8}, make([]byte, 31)...)
	cheat := func(keeper string, from tx.Minute, others ...string) {
		l.does("ministry", &tx.RescheduleAuction{Session: "A", Day: sealedDay, From: from, Until: from + 10, Document: keeper},
			"ministry", "ministry/2", "registry", "registry/2")
		l.publishKeys()
		slot := l.auction().Seal.Slot
		l.does(keeper, &tx.PublishSlotKey{Session: "A", Slot: slot, PublicKey: envelope.UncheckedPublicKey(private)})
		l.reveal(others...)
		l.does(keeper, &tx.RevealSlotKey{Session: "A", Slot: slot, PrivateKey: private})
		l.does("clock", &tx.SetClock{Time: sealedDay.At(from + 15)})
	}
	l.reveal("registry")
	l.does("clock", &tx.SetClock{Time: sealedDay.At(795)})
	want(l.dir)

	cheat("registry", 810) // the exchange is absent
	cheat("exchange", 840, "registry")
	registry := audit.AmbiguousKey{Keeper: "registry", Session: "A"}
	exchange := audit.AmbiguousKey{Keeper: "exchange", Session: "A"}
	want(l.dir, registry, exchange)
	want(l.dir, exchange) // a resumed audit still names the keeper of the slot that was held
}

// TestForgedAwardFails lets the validators drop an envelope, so that they declare a valid bid void and sign the result.
func TestForgedAwardFails(t *testing.T) {
	l := sealedAuction(t)
	l.sealBid("best", 8000)
	l.sealBid("other", 7000)
	must(t, l.ledger.Flush(), l.ledger.Close())
	db, err := pebble.Open("ledger", &pebble.Options{FS: l.fs, FormatMajorVersion: pebble.FormatNewest})
	must(t, err)
	must(t, db.Delete([]byte("\xdde0\x00best"), pebble.Sync), db.Flush(), db.Close())
	l.ledger, err = state.Open("ledger", l.f, tx.NewVerifier(l.f.Hash), state.Options{FS: l.fs})
	must(t, err)
	l.reveal("registry", "exchange")
	if sold := l.auction().Sold; sold != 1000 {
		t.Fatalf("the forgers sold %d t, want only the other bid's 1000", sold)
	}
	r, err := l.auditIn(l.dir)
	var d *audit.Difference
	if !errors.As(err, &d) || !strings.Contains(d.What, "the effects of this block differ") || len(r.Sealed) > 0 {
		t.Errorf("the audit ends with %v, and reports %+v", err, r.Sealed)
	}
}

// TestDelayedCloseReachesTheStatement has a day that stays open after its hours, until the keys arrive.
func TestDelayedCloseReachesTheStatement(t *testing.T) {
	l := sealedAuction(t)
	l.does("clock", &tx.SetClock{Time: sealedDay.At(790)})
	l.does("clock", &tx.SetClock{Time: sealedDay.At(795)})
	l.does("ministry", &tx.RescheduleAuction{Session: "A", Day: sealedDay, From: 890, Until: 900, Document: "again"},
		"ministry", "ministry/2", "registry", "registry/2")
	l.publishKeys()
	l.does("clock", &tx.SetClock{Time: sealedDay.At(890)})
	l.sealBid("wins", 7000)
	l.reveal("registry", "exchange")
	l.read(t, l.ledger)
	v, err := l.ledger.View()
	must(t, err)
	defer v.Close()
	var settled []tx.SettledTrade
	for _, entry := range l.entries[1:] {
		record, err := tx.DecodeRecord(entry)
		must(t, err)
		trades, err := v.SettledTrades("e0", record, nil)
		must(t, err)
		settled = append(settled, trades...)
	}
	if len(settled) != 1 || settled[0].Trade.Amount != 1000*7000 || len(settled[0].Signers) == 0 {
		t.Errorf("the statement has %+v, want one signed trade at the true terms", settled)
	}
}
