//go:build unix

package export_test

import (
	"fmt"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"syscall"
	"testing"
	"time"

	"carbonledger/internal/driver"
	"carbonledger/node/export"
	"carbonledger/state"
	"carbonledger/tx"
)

const (
	// demoTransactions are those of the demo in the README, and demoDays the trading days of a year.
	demoTransactions, demoDays = 17_724, 242
	benchFirms                 = 200
)

// BenchmarkExport exports a synthetic ledger of the demo's length, and one of ten times as many days:
//
//	go test ./node/export -run '^$' -bench Export -benchtime 1x
func BenchmarkExport(b *testing.B) {
	for _, scale := range []int{1, 10} {
		b.Run(fmt.Sprintf("%dx", scale), func(b *testing.B) {
			v := tradedFor(b, scale*demoDays)
			b.Run("csv+parquet", func(b *testing.B) { measureExport(b, v, export.Options{CSV: true, Parquet: true}) })
			b.Run("xlsx", func(b *testing.B) { measureExport(b, v, export.Options{Excel: true}) })
		})
	}
}

func measureExport(b *testing.B, v *state.View, o export.Options) {
	runtime.GC()
	before, peak := processorTime(b), uint64(0)
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	done, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			metrics.Read(heap)
			peak = max(peak, heap[0].Value.Uint64())
			select {
			case <-done:
				return
			case <-time.After(10 * time.Millisecond):
			}
		}
	}()
	var rows uint64
	for b.Loop() {
		wrote, err := export.Write(b.Context(), v, b.TempDir(), o)
		must(b, err)
		rows = 0
		for _, table := range wrote.Tables {
			rows += table.Rows
		}
	}
	close(done)
	<-stopped
	b.ReportMetric((processorTime(b)-before).Seconds()/float64(b.N), "cpu-s/op")
	b.ReportMetric(float64(peak>>20), "peak-heap-MiB")
	b.ReportMetric(float64(v.Head().Transactions), "transactions")
	b.ReportMetric(float64(rows), "rows")
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func benchFirm(i int) string { return fmt.Sprint("firm-", i%benchFirms) }

func benchFounding() tx.Founding {
	f := driver.Founding("bench", state.ProtocolVersion, firstDay)
	f.Instruments = []tx.Instrument{{Code: "CEA22", Vintage: 2022, ReferencePrice: 8000}}
	for _, name := range []string{"engine.day", "engine.listed"} {
		f.Parameters = append(f.Parameters, tx.SetParameter{Name: name, Value: "ledger", From: secondDay})
	}
	for _, a := range []tx.OpenAccount{
		{Id: "ministry", Role: tx.Ministry}, {Id: "registry", Role: tx.Registry}, {Id: "bank", Role: tx.SettlementBank},
		{Id: "exchange", Role: tx.Exchange}, {Id: "hubei", Role: tx.RegionDepartment}, {Id: "clock", Role: tx.Timekeeper},
	} {
		driver.AddParty(&f, a, key(a.Id), key(a.Id+"/2"))
	}
	for i := range benchFirms {
		driver.AddParty(&f, tx.OpenAccount{Id: benchFirm(i), Role: tx.KeyEmittingEntity, Region: "hubei"}, key(benchFirm(i)))
	}
	return f
}

// tradedFor is a ledger on disk in which each trading day has the demo's average of transactions. A third of them are
// deposits, and the others make trades.
func tradedFor(b *testing.B, days int) *state.View {
	f := benchFounding()
	l, err := state.Open(filepath.Join(b.TempDir(), "ledger"), f, tx.NewVerifier(f.Hash), state.Options{})
	must(b, err)
	b.Cleanup(func() { must(b, l.Close()) })
	s := driver.NewSigner(f, func(id string) []tx.PrivateKey { return []tx.PrivateKey{key(id), key(id + "/2")} },
		func(err error) { must(b, err) })
	apply := func(raws ...[]byte) {
		applied, err := driver.Apply(l, tx.Block{Proposer: "n1", Transactions: raws})
		must(b, err)
		for _, r := range applied.Receipts {
			if r.Reason != tx.Accepted {
				b.Fatalf("%s on %s: %s", r.Party, l.Head().Day, r.Rejection())
			}
		}
	}
	for i := range benchFirms {
		firm := benchFirm(i)
		s.Keyring[firm] = []tx.PrivateKey{key(firm)}
		apply(s.Sign("registry+hubei", &tx.IssueAllowances{
			To: firm, Instrument: "CEA22", Tonnes: 1000, Document: "A", Stage: tx.FinalAllocation, TableSha256: make([]byte, 32),
		}), s.Sign(firm, &tx.MoveHolding{Instrument: "CEA22", Tonnes: 1000, To: tx.TradingAvailable}))
	}
	day, trade := firstDay, 0
	for range days {
		for day = day.Next(); day.Weekday() == time.Saturday || day.Weekday() == time.Sunday; {
			day = day.Next()
		}
		apply(s.Sign("clock", &tx.SetClock{Time: day.At(600)}))
		var raws [][]byte
		for range (demoTransactions/demoDays - 4) / 3 { // the clock and the reconciliation take the rest
			trade++
			seller, buyer, reference := benchFirm(trade), benchFirm(trade+1), fmt.Sprint(trade)
			raws = append(raws, s.Sign("bank", &tx.Deposit{Party: buyer, Amount: 8000}),
				s.Sign(seller, &tx.PlaceOrder{Reference: "s" + reference, Day: day, Instrument: "CEA22", Side: tx.Sell, Price: 8000, Tonnes: 1}),
				s.Sign(buyer, &tx.TakeBest{Reference: "b" + reference, Day: day, Instrument: "CEA22", Side: tx.Buy, Price: 8000, Tonnes: 1}))
		}
		apply(raws...)
		apply(s.Sign("clock", &tx.SetClock{Time: day.At(1000)}))
		apply(reconciliationOf(b, l, &s, day)...)
	}
	v, err := l.View()
	must(b, err)
	b.Cleanup(func() { must(b, v.Close()) })
	return v
}

func reconciliationOf(b *testing.B, l *state.Ledger, s *driver.Signer, day tx.Day) [][]byte {
	v, err := l.View()
	must(b, err)
	d, _, err := v.Settlement(day)
	must(b, err, v.Close())
	return [][]byte{
		s.Sign("exchange", &tx.StateTotals{Day: day, Trades: d.Trades, Tonnes: d.Tonnes, Amount: d.Amount, Tradable: d.Tradable}),
		s.Sign("bank", &tx.StateTotals{Day: day, Money: d.Money}),
		s.Sign("registry", &tx.Reconcile{Day: day}),
	}
}
