package market_test

import (
	"crypto/sha256"
	"slices"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

// A ledger's position includes the ministry's auction proceeds, and another ledger can open with it.
func TestAuctionProceedsPassToAnotherLedger(t *testing.T) {
	t.Parallel()
	const day tx.Day = 2025_03_03
	s := setup{
		day: day, closes: map[string]tx.Fen{"CEA24": 7000}, traders: map[string]trader{"mill": {money: 1e9}},
		parameters: map[string]string{"bidding.notice": "0", "bidding.fund": "0"},
	}
	first := newLedger(t, s)
	first.accept("ministry", &tx.AnnounceAuction{
		Session: "a", Instrument: "CEA24", Tonnes: 100_000, Reserve: 6000, Day: day, From: 600, Until: 630, Document: "d",
	})
	first.moveTo(day.At(600))
	first.accept("mill", &tx.Bid{Reference: "b", Session: "a", Price: 6500, Tonnes: 1000})
	first.moveTo(day.At(15 * 60))
	signed, rows := positionOf(first)
	want := []tx.OpeningMoney{{Party: "mill", Amount: 1e9 - 6_500_000}, {Party: "ministry", Amount: 6_500_000}}
	if !slices.Equal(rows.Money, want) {
		t.Fatalf("the position has the money %v", rows.Money)
	}
	page, err := rows.Marshal()
	first.must(err)
	sum := sha256.Sum256(page)
	signed.PageSha256 = [][]byte{sum[:]}

	second := &ledger{t: t, Signer: first.Signer, options: first.options}
	second.open("second")
	defer second.close()
	second.accept("registry", &signed)
	second.accept("registry", &tx.BringForwardPage{Page: page})
	if _, again := positionOf(second); !slices.Equal(again.Money, want) {
		t.Errorf("the second ledger has the money %v", again.Money)
	}
	second.accept("bank", &tx.Withdraw{Party: "ministry", Amount: 6_500_000})
}

func positionOf(l *ledger) (signed tx.BringForward, rows tx.OpeningPage) {
	l.view(func(v *state.View) {
		var err error
		signed, rows, err = v.Position()
		l.must(err)
	})
	return signed, rows
}
