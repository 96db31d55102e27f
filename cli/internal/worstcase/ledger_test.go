package worstcase

import (
	"runtime"
	"testing"
	"time"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// BenchmarkStateRoot measures a block that takes the root of a national register: 3,700 firms with money, four vintages
// and five obligations each, which make 44,400 records.
func BenchmarkStateRoot(b *testing.B) {
	const firms = 3700
	builder := &Builder{Dir: b.TempDir()}
	defer func() { check(builder.Close()) }()
	deposit := func(i int) any { return &tx.Deposit{Party: name("f", i), Amount: 1} }
	national := builder.stage(&Stage{
		Found: func(f *tx.Founding) { foundWith(f, "root.minutes", "0") },
		Build: func(w *World) {
			w.Firms("f", firms)
			w.Each("bank", firms, deposit)
			w.Each("registry+hubei", 4*firms, func(i int) any { return issue(name("f", i/4), name("CEA", 21+i%4), 1, "d") })
			w.setObligations(5*firms, func(i int) *tx.SetObligation {
				return &tx.SetObligation{Entity: name("f", i/5), Year: rule.FirstYear + tx.Year(i%5), Tonnes: 1}
			})
		},
	})
	totals := map[string]time.Duration{}
	for b.Loop() {
		national.onCopy(func(w *World) {
			for _, when := range []string{"reopened", "warm"} {
				w.Each("bank", firms/10, deposit)
				runtime.GC()
				began := time.Now()
				w.Do("registry", &tx.TakeStateRoot{})
				totals[when+"-ms"] += time.Since(began)
				totals[when+"-CPU-ms"] += w.last.CPU
			}
		})
	}
	for unit, total := range totals {
		b.ReportMetric(float64(total.Milliseconds())/float64(b.N), unit)
	}
}
