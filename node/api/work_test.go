package api

import (
	"context"
	"slices"
	"testing"
	"time"

	"carbonledger/internal/readwork"
	"carbonledger/state"
	"carbonledger/tx"
)

// costly is a backend whose conservation check takes so much work.
type costly struct {
	*solo
	work readwork.Work
}

type costlyView struct {
	*state.View
	work  readwork.Work
	meter *readwork.Meter
}

func (b costly) View(context.Context, uint64) (View, error) {
	v, err := b.ledger.View()
	return &costlyView{View: v, work: b.work}, err
}

func (v *costlyView) CountWork(m *readwork.Meter) { v.meter = m; v.View.CountWork(m) }

func (v *costlyView) Conservation() (tx.Conservation, error) {
	v.meter.Add(v.work)
	c, _ := v.View.Conservation() // a query that drops the error must not give a partial sum
	return c, nil
}

func TestLongQueriesAreCompleteOrRefused(t *testing.T) {
	for work, want := range map[readwork.Work]string{2 * readwork.Long: "", readwork.PublicQuery: reasonQueryTooLarge} {
		b := costly{newSolo(t, 1), work}
		s := start(t, b, Config{})
		out, err := as(t, b.solo, "", s.Address()).CheckConservation(t.Context(), &CheckConservationRequest{})
		if infoOf(err).GetReason() != want || want == "" && len(out.GetConservation().Instruments) != 2 || !s.reading.longQueries.Idle() {
			t.Errorf("work %d: %v, %v", work, out, err)
		}
	}
}

func depositsDryRun(t *testing.T, b *solo, count int) *CheckRequest {
	body := &tx.Body{ChainId: chainID, Party: "bank", Reference: "dry", Operations: slices.Repeat([]tx.Operation{deposit("e00", 1)}, count)}
	raw, err := tx.NewDryRun(b.domain(), body, keysOf("bank")...)
	if err != nil {
		t.Fatal(err)
	}
	return &CheckRequest{Transaction: raw}
}

func TestReadAllowance(t *testing.T) {
	b, ctx := costly{newSolo(t, 1), 2 * readwork.Small}, t.Context()
	s, err := NewServer(Config{Listen: "127.0.0.1:0"}, b)
	if err != nil {
		t.Fatal(err)
	}
	s.reading.limit.Amount, s.reading.limit.Period = int64(readwork.Small), 24*time.Hour
	s.SetProblem("")
	go func() { _ = s.Serve() }()
	t.Cleanup(func() { _ = s.Shutdown(context.Background()) })
	anybody, bank := as(t, b.solo, "", s.Address()), as(t, b.solo, "bank", s.Address())
	small, large := depositsDryRun(t, b.solo, 1), depositsDryRun(t, b.solo, 2000)
	wantRefusal := func(what string, err error) {
		t.Helper()
		if infoOf(err).GetReason() != reasonOverloaded || RetryAfter(err) < time.Minute {
			t.Errorf("%s beyond the allowance: %v", what, err)
		}
	}

	// The bank uses its own allowance, and the address keeps its.
	if out, err := bank.Check(ctx, large); err != nil || out.Receipt.Work == 0 || out.Receipt.Stored == 0 {
		t.Fatalf("the sender's dry run: %v, %v", out, err)
	}
	if _, err := bank.Check(ctx, large); err != nil {
		t.Fatalf("a party does not fall back on its address: %v", err)
	}
	_, err = bank.Check(ctx, large)
	wantRefusal("a dry run", err)
	_, err = anybody.CheckConservation(ctx, &CheckConservationRequest{})
	wantRefusal("a query", err)
	wantRefusal("a replay", anybody.EachEvent(ctx, &EventsRequest{Once: true}, func(*Event) error { return nil }))

	// The caller pays, not the party in the bytes, and learns nothing of the work.
	out, err := as(t, b.solo, "e00", s.Address()).Check(ctx, large)
	if err != nil || out.Receipt.Reason != tx.Accepted || out.Receipt.Work != 0 || out.Receipt.Stored != 0 {
		t.Errorf("another party's dry run: %v, %v", out, err)
	}

	// A stream is charged.
	b.must(t, "bank", "many", slices.Repeat([]tx.Operation{deposit("e00", 1)}, 2000)...)
	auditor := as(t, b.solo, "auditor", s.Address())
	if err := auditor.EachBlock(ctx, 1, 0, false, func(*tx.BlockRecord) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if s.reading.used.Wait(holder{party: "auditor"}, s.reading.limit.Amount-int64(3*priceView), s.reading.limit) == 0 {
		t.Error("a replay was not charged")
	}

	// Small requests and submissions need neither an allowance nor a turn.
	s.reading.dryRuns.Give(holder{}, -1<<20)
	_, e1 := bank.Head(ctx)
	_, e2 := bank.GetParty(ctx, &GetPartyRequest{Id: "bank"})
	_, e3 := bank.Check(ctx, small)
	_, e4 := bank.submit(ctx, [][]byte{b.sign(t, "bank", "r", deposit("e00", 1))}, []*queued{{ctx: ctx}})
	if err := first(e1, e2, e3, e4); err != nil {
		t.Errorf("beyond the allowance: %v", err)
	}
	waiting, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	if _, err := as(t, b.solo, "registry", s.Address()).Check(waiting, large); !IsUnavailable(err) {
		t.Errorf("a large dry run without a turn: %v", err)
	}
}
