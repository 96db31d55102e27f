package worstcase

import "testing"

// BenchmarkCases is for setting prices: go test ./cli/internal/worstcase -run '^$' -bench Cases/Deposit -benchtime 1x
func BenchmarkCases(b *testing.B) {
	builder := &Builder{Dir: b.TempDir()}
	defer func() { check(builder.Close()) }()
	for _, c := range Cases() {
		b.Run(c.Name, func(b *testing.B) {
			trial, err := builder.Build(c)
			if err != nil {
				b.Fatal(err)
			}
			defer func() { check(trial.Close()) }()
			var cost Cost
			for b.Loop() {
				if cost, err = trial.Measure(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(cost.CPU), "ns/op")
			b.ReportMetric(float64(cost.Work), "units")
			b.ReportMetric(cost.MicrosPerUnit(), "µs/unit")
			if cost.Timed.Work > 0 {
				b.ReportMetric(float64(cost.Timed.Work), "timed-units")
				b.ReportMetric(cost.Timed.MicrosPerUnit(), "timed-µs/unit")
			}
		})
	}
}
