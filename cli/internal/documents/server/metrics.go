package server

import (
	"math"
	"net/http"

	"carbonledger/cli/internal/documents/store"
	"carbonledger/state/disk"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

type metrics struct {
	registry     *prometheus.Registry
	requests     *prometheus.CounterVec
	unreplicated prometheus.Gauge
}

// Metrics serves the service's metrics to Prometheus.
func (s *Server) Metrics() http.Handler {
	return promhttp.HandlerFor(s.metrics.registry, promhttp.HandlerOpts{})
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func newMetrics(s *Server) *metrics {
	m := &metrics{registry: prometheus.NewRegistry()}
	add := promauto.With(m.registry)
	m.requests = add.NewCounterVec(prometheus.CounterOpts{
		Name: "carbonledger_documents_requests_total", Help: "Requests to the document service, by route and HTTP status.",
	}, []string{"route", "code"})
	m.unreplicated = add.NewGauge(prometheus.GaugeOpts{
		Name: "carbonledger_documents_unreplicated_files", Help: "Files that are available in only one of two stores.",
	})
	add.NewCounterFunc(prometheus.CounterOpts{
		Name: "carbonledger_documents_repairs_total", Help: "Copies of files that were restored from the other store.",
	}, func() float64 { return float64(s.stores.Repairs.Load()) })

	gauge := func(name, help string, labels prometheus.Labels, value func() float64) {
		add.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: labels}, value)
	}
	gauge("carbonledger_documents_ledger_up", "1 if the document service's last scan of the log succeeded.", nil,
		func() float64 { return oneIf(s.follower.Current.Load()) })
	gauge("carbonledger_documents_files", "Uploaded files.", nil,
		func() float64 { return float64(s.catalog.Totals().Files) })
	gauge("carbonledger_documents_bytes", "Bytes of one copy of all uploaded files.", nil,
		func() float64 { return float64(s.catalog.Totals().Bytes) })
	gauge("carbonledger_documents_lost_files", "Uploaded files that a record names, and of which no store has a good copy.", nil,
		func() float64 { return float64(s.catalog.Totals().Lost) })
	gauge("carbonledger_documents_not_uploaded_files", "Files that a record names and nobody had uploaded at the last full check.", nil,
		func() float64 { return float64(s.catalog.LastCheck().NotUploaded) })
	gauge("carbonledger_documents_last_check_timestamp_seconds", "When the last full check ended, in seconds since 1970; 0 before the first.", nil,
		func() float64 { return float64(max(0, s.catalog.LastCheck().Ended.Unix())) })
	for _, r := range s.stores.Replicas {
		labels := prometheus.Labels{"store": r.Name()}
		gauge("carbonledger_documents_store_up", "1 if a store is available.", labels, func() float64 { return oneIf(r.Err() == nil) })
		if _, local := r.Backend.(store.Directory); local {
			gauge("carbonledger_documents_store_free_bytes", "Free space of a store that is a directory.", labels, func() float64 {
				if r.Err() == nil { // a hung volume would hang the scrape
					if free, err := disk.Free(r.Name()); err == nil {
						return float64(free)
					}
				}
				return math.NaN()
			})
		}
	}
	return m
}
