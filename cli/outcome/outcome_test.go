package outcome

import (
	"bytes"
	"math"
	"strings"
	"testing"

	"carbonledger/tx"
)

// TestOutcome is what institutions read: each number with its unit, and by how
// much it was short.
func TestOutcome(t *testing.T) {
	for _, c := range []struct {
		receipt tx.Receipt
		want    string
	}{
		{tx.Receipt{Height: 12}, "accepted at height 12"},
		{tx.Receipt{Height: 12, Reason: tx.InsufficientHolding, Subject: "CEA22 of plant", Have: 500, Want: 1800},
			"rejected at height 12: the holding is too small (INSUFFICIENT_HOLDING); operation 1: CEA22 of plant: there were 500 t, asked for 1,800 t: short by 1,300 t"},
		{tx.Receipt{Height: 9, Reason: tx.InsufficientMoney, Operation: 2, Subject: "money of mill", Have: 100, Want: 125050},
			"rejected at height 9: the money is too little (INSUFFICIENT_MONEY); operation 3: money of mill: there were 1.00 yuan, asked for 1,250.50 yuan: short by 1,249.50 yuan"},
		{tx.Receipt{Height: 9, Reason: tx.SurrenderOverDue, Subject: "plant", Have: 10, Want: 12},
			"rejected at height 9: more than is still due (SURRENDER_OVER_DUE); operation 1: plant: at most 10 t, asked for 12 t: 2 t too much"},
		{tx.Receipt{Height: 9, Reason: tx.BlockTooSmall, Subject: "CEA22", Have: 100000, Want: 99999},
			"rejected at height 9: a block trade must be larger (BLOCK_TOO_SMALL); operation 1: CEA22: at least 100,000 t, asked for 99,999 t: 1 t too little"},
		{tx.Receipt{Height: 9, Reason: tx.PriceOutOfLimit, Subject: "CEA22", Have: 7942, Want: 9000},
			"rejected at height 9: the price is outside the day's limits (PRICE_OUT_OF_LIMIT); operation 1: CEA22: 90.00 yuan is too far from 79.42 yuan"},
		{tx.Receipt{Height: 9, Reason: tx.NotLedgerDay, Subject: "2024-01-03", Have: 20240102, Want: 20240103},
			"operation 1: 2024-01-03: the ledger has 2024-01-02, the transaction 2024-01-03"},
		{tx.Receipt{Height: 9, Reason: tx.Expired, Have: 1000, Want: 2000},
			"it expired after 1970-01-01T08:00:01.000+08:00, the ledger's time was 1970-01-01T08:00:02.000+08:00"},
		{tx.Receipt{Height: 9, Reason: tx.VintageNotUsable, Subject: "CEA23", Have: 2023, Want: 2022},
			"the vintage is 2023, the year 2022"},
		{tx.Receipt{Height: 9, Reason: tx.MissingSecondPerson, Have: 1, Want: 2},
			"1 of 2 persons signed: add --cosign FILE, or --prepare it for the others"},
		{tx.Receipt{Height: 9, Reason: tx.TooMany, Subject: "prepared operation 0: open.orders", Have: 3, Want: 4},
			"item 1 of the prepared transaction: open.orders: the limit is 3; withdraw an open order"},
		{tx.Receipt{Height: 9, Reason: tx.NoObligation, Subject: "plant"}, `plant; the province sets it with "obligation set"`},
		{tx.Receipt{Height: 9, Reason: tx.WrongEngine, Subject: "engine.listed"}, `"order sign"`},
		{tx.Receipt{Height: 9, Reason: tx.DayNotOpen}, `to rehearse at any time, run "practice start quickstart" in an empty directory`},
		{tx.Receipt{Height: 9, Reason: tx.OutsideHours}, `("query parameters"), and a session has its own slot`},
		{tx.Receipt{Height: 9, Reason: tx.BetterPriceStands}, `"order take" without --pick`},
		{tx.Receipt{Height: 9, Reason: tx.BadStatement}, "--tradable for every instrument"},
		{tx.Receipt{Height: 9, Reason: tx.InsufficientHolding, Subject: "CEA22"}, "delivered at the day's close"},
		{tx.Receipt{Height: 9, Reason: tx.AmountNotPositive, Subject: "fen", Want: -150}, "the amount is -1.50 yuan"},
		{tx.Receipt{Height: 9, Reason: tx.TooMany, Subject: "open.orders", Have: 3, Want: 4},
			"the limit is 3; withdraw an open order, or ask the ministry to raise the limit"},
		{tx.Receipt{Height: 9, Reason: tx.UnknownParty}, "rejected at height 9: the asking party has no account (UNKNOWN_PARTY)"},
		{tx.Receipt{Height: 9, Reason: 4000, Have: 1, Want: 2}, "a reason of a newer protocol version (REASON_4000)"},
	} {
		if got := Line(&c.receipt); !strings.HasSuffix(got, c.want) && !strings.Contains(got, c.want) {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestPrintReceipt(t *testing.T) {
	r := tx.Receipt{
		Id: []byte{0xab, 0xcd}, Height: 12, Position: 3, Reason: tx.ReferenceReused, Party: "plant", Reference: "S-17",
		Time: tx.Day(20240102).Start(), FirstId: []byte{0x12}, ScriptClock: true,
	}
	var b bytes.Buffer
	if err := Print(&b, &r, false); err != nil {
		t.Fatal(err)
	}
	const want = `rejected at height 12: the party used this reference for another transaction (REFERENCE_REUSED)
  该方已将此参考号用于另一笔交易
  transaction abcd
  reference   S-17 of plant
  ledger time 2024-01-02T00:00:00.000+08:00, position 3 in the block
  SCRIPT CLOCK
  the reference belongs to transaction 12
`
	if b.String() != want {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
	b.Reset()
	r = tx.Receipt{Id: []byte{1}, Height: 5, Reason: tx.InsufficientMoney, Subject: "money of mill", Have: 5, Want: 7, Party: "bank", Reference: "W", Time: 1}
	if err := Print(&b, &r, true); err != nil {
		t.Fatal(err)
	}
	const wantJSON = `{"id":"01","accepted":false,"height":5,"position":0,"time":"1970-01-01T08:00:00.001+08:00","clock":"wall","party":"bank","reference":"W",` +
		`"reason":"INSUFFICIENT_MONEY","reason_number":44,"text":"the money is too little","text_zh":"资金不足","operation":0,"subject":"money of mill","have":5,"want":7,"unit":"fen",` +
		`"explanation":"the money is too little (INSUFFICIENT_MONEY); operation 1: money of mill: ` +
		`there were 0.05 yuan, asked for 0.07 yuan: short by 0.02 yuan",` +
		`"explanation_zh":"资金不足（INSUFFICIENT_MONEY）；` +
		`第1项操作：“mill”的资金：可用0.05元，需要0.07元，还差0.02元"}` + "\n"
	if b.String() != wantJSON {
		t.Errorf("got\n%s\nwant\n%s", b.String(), wantJSON)
	}
}

// TestEveryReasonHasAnOutcome: no reason prints numbers that it cannot have.
func TestEveryReasonHasAnOutcome(t *testing.T) {
	for _, reason := range tx.Reasons() {
		for _, n := range [][2]int64{{0, 0}, {5, 7}, {20240102, 20240103}, {math.MaxInt64, math.MinInt64}} {
			if got := Line(&tx.Receipt{Reason: reason, Have: n[0], Want: n[1]}); reason != tx.Accepted && !strings.Contains(got, reason.String()) {
				t.Errorf("%s: %q", reason, got)
			}
		}
	}
}
