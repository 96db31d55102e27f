package server

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"carbonledger/cli/internal/documents/store"
	"carbonledger/state/disk"
	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

type metrics struct {
	registry     *prometheus.Registry
	requests     *prometheus.CounterVec
	unreplicated prometheus.Gauge
	// unreadable has the IDs of named files whose only copies a bucket refuses to read.
	unreadable sync.Map
	// year is that of the last reading of ledger time; 0 before the first.
	year atomic.Int32
}

// Metrics serves the service's metrics to Prometheus.
func (s *Server) Metrics() http.Handler {
	return promhttp.HandlerFor(s.metrics.registry, promhttp.HandlerOpts{})
}

func oneIf(b bool) int64 {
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
	m.registry.MustRegister(gauges{s})
	return m
}

var (
	ledgerUp = prometheus.NewDesc("carbonledger_documents_ledger_up",
		"1 if the document service's last scan of the log succeeded.", nil, nil)
	storedFiles = prometheus.NewDesc("carbonledger_documents_files", "Uploaded files.", nil, nil)
	storedBytes = prometheus.NewDesc("carbonledger_documents_bytes", "Bytes of one copy of all uploaded files.", nil, nil)
	lostFiles   = prometheus.NewDesc("carbonledger_documents_lost_files",
		"Uploaded files that a record names, and of which no store has a good copy. "+
			"Absent instead of 0 while files are unchecked or no store is available.", nil, nil)
	uncheckedFiles = prometheus.NewDesc("carbonledger_documents_unchecked_files",
		"Files that may be lost: they are absent and older than the record of uploads, or a bucket refuses to read their only copy.", nil, nil)
	writtenOffFiles = prometheus.NewDesc("carbonledger_documents_written_off_files",
		"Unchecked files that the operator has written off.", nil, nil)
	notUploaded = prometheus.NewDesc("carbonledger_documents_not_uploaded_files",
		"Files that a record names and nobody had uploaded at the last full check. Absent before the first.", nil, nil)
	lastCheck = prometheus.NewDesc("carbonledger_documents_last_check_timestamp_seconds",
		"When the last full check ended, in seconds since 1970; 0 before the first.", nil, nil)
	quotaUsed = prometheus.NewDesc("carbonledger_documents_quota_used_ratio",
		"The part of this year's quota that a party has used.", []string{"party"}, nil)
	storeUp   = prometheus.NewDesc("carbonledger_documents_store_up", "1 if a store is available.", []string{"store"}, nil)
	storeFree = prometheus.NewDesc("carbonledger_documents_store_free_bytes",
		"Free space of a store that is a directory.", []string{"store"}, nil)
)

// gauges reads the server's state at each scrape. It is an unchecked collector.
type gauges struct{ *Server }

func (gauges) Describe(chan<- *prometheus.Desc) {}

func (g gauges) Collect(to chan<- prometheus.Metric) {
	set := func(d *prometheus.Desc, value int64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), labels...)
	}
	begun := g.catalog.Since() != "" // before the totals, which are complete by then
	totals, check := g.catalog.Totals(), g.catalog.LastCheck()
	set(ledgerUp, oneIf(g.follower.Current.Load()))
	set(storedFiles, totals.Files)
	set(storedBytes, totals.Bytes)
	writtenOff := totals.Unknown * oneIf(g.writtenOff())
	for range g.metrics.unreadable.Range {
		totals.Unknown++
	}
	if begun {
		set(uncheckedFiles, totals.Unknown-writtenOff)
		set(writtenOffFiles, writtenOff)
	}
	if totals.Lost > 0 || begun && totals.Unknown == writtenOff && g.stores.Readable() == nil {
		set(lostFiles, totals.Lost)
	}
	if !check.Ended.IsZero() {
		set(notUploaded, int64(check.NotUploaded))
	}
	set(lastCheck, max(0, check.Ended.Unix()))
	if year := tx.Year(g.metrics.year.Load()); year != 0 {
		for _, party := range g.catalog.Parties() {
			ratio := float64(g.catalog.Used(party, year)) / float64(g.quota(party))
			to <- prometheus.MustNewConstMetric(quotaUsed, prometheus.GaugeValue, ratio, strings.ToValidUTF8(party, "?"))
		}
	}
	for _, r := range g.stores.Replicas {
		name := strings.ToValidUTF8(r.Name(), "?")
		set(storeUp, oneIf(r.Err() == nil), name)
		if _, local := r.Backend.(store.Directory); local && r.Err() == nil { // a hung volume would hang the scrape
			if free, err := disk.Free(r.Name()); err == nil {
				set(storeFree, int64(free), name)
			}
		}
	}
}
