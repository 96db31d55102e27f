//go:build unix

package web_test

import (
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"carbonledger/node/api/asjson"
)

// BenchmarkFlooded measures the CPU time of every route without a key, and of the site's pages without their cache,
// after each flood. The time is that of validator, site and client together.
func BenchmarkFlooded(b *testing.B) {
	paths := strings.Fields(`/v1/market/feed?once /v1/events?once /v1/market/offers?instrument=CEA23
		/v1/ccer/files?late=true /v1/ccer/files?turn=public /v1/ccer/projects?registered=true
		/ /trading /ccer /ccer/projects /disclosure /companies/e0 /data/voluntary.csv`)
	fields := strings.NewReplacer("{year}", "2024", "{day}", "20240102", "{instrument}", "CEA22", "{project}", "1", "{report}", "0",
		"{party}", "e0", "{entity}", "e0", "{id}", "e0", "{session}", "s1", "{number}", "1")
	for _, route := range asjson.Routes {
		paths = append(paths, fields.Replace(route.Path))
	}
	for _, f := range floods {
		b.Run(f.name, func(b *testing.B) {
			n := newFlooded(b, f)
			c := n.client("")
			n.page(c, "/data") // parses the templates
			cpu := func() time.Duration {
				var u syscall.Rusage
				n.must(syscall.Getrusage(syscall.RUSAGE_SELF, &u))
				return time.Duration(u.Utime.Nano() + u.Stime.Nano())
			}
			for _, path := range paths {
				b.Run(strings.ReplaceAll(path, "/", "_"), func(b *testing.B) {
					runtime.GC()
					began := cpu()
					for b.Loop() {
						if strings.HasPrefix(path, "/v1/") {
							n.get(path)
						} else {
							n.page(c, path)
						}
					}
					b.ReportMetric((cpu()-began).Seconds()*1000/float64(b.N), "cpu-ms/op")
				})
			}
		})
	}
}
