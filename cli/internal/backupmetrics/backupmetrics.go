// Package backupmetrics reports the progress of a continuous backup to Prometheus.
package backupmetrics

import (
	"carbonledger/cli/internal/service"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Metrics has one series of each metric for each destination.
type Metrics struct {
	registry      *prometheus.Registry
	size, success *prometheus.GaugeVec
}

// New returns metrics for destinations that have not succeeded yet.
func New(destinations []string) *Metrics {
	m := &Metrics{
		registry: prometheus.NewRegistry(),
		size: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "carbonledger_backup_size", Help: "Log entries that a backup destination holds.",
		}, []string{"to"}),
		success: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "carbonledger_backup_success_timestamp_seconds",
			Help: "When a backup destination was last found up to date, in seconds since 1970; 0 before the first time.",
		}, []string{"to"}),
	}
	m.registry.MustRegister(m.size, m.success)
	for _, to := range destinations {
		m.success.WithLabelValues(to)
	}
	return m
}

// Succeeded records a round that left a destination up to date.
func (m *Metrics) Succeeded(to string, size uint64) {
	m.size.WithLabelValues(to).Set(float64(size))
	m.success.WithLabelValues(to).SetToCurrentTime()
}

// Registry takes further metrics for the same page.
func (m *Metrics) Registry() prometheus.Registerer { return m.registry }

// Serve answers GET /metrics in plain HTTP until stop is called.
func (m *Metrics) Serve(address string) (stop func() error, err error) {
	return service.ServeMetrics(address, promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{}))
}
