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
	// These are about the parts of a registry backup besides the log.
	partSuccess, configured *prometheus.GaugeVec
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
			Help: "When the log in a backup destination was last found up to date, in seconds since 1970; 0 before the first time.",
		}, []string{"to"}),
		partSuccess: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "carbonledger_backup_part_success_timestamp_seconds",
			Help: "When another part of a registry backup was last found up to date, in seconds since 1970; 0 before the first time.",
		}, []string{"to", "part"}),
		configured: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "carbonledger_backup_part_configured", Help: "1 if the backup is configured to copy a part of the registry.",
		}, []string{"part"}),
	}
	m.registry.MustRegister(m.size, m.success, m.partSuccess, m.configured)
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

// SetConfigured records whether any destination gets a part.
func (m *Metrics) SetConfigured(part string, configured bool) {
	if gauge := m.configured.WithLabelValues(part); configured {
		gauge.Set(1)
	}
}

// Part adds a part of a destination, and returns the function that records that it is up to date.
func (m *Metrics) Part(to, part string) (succeeded func()) {
	return m.partSuccess.WithLabelValues(to, part).SetToCurrentTime
}

// Registry takes further metrics for the same page.
func (m *Metrics) Registry() prometheus.Registerer { return m.registry }

// Serve answers GET /metrics in plain HTTP until stop is called.
func (m *Metrics) Serve(address string) (stop func() error, err error) {
	return service.ServeMetrics(address, promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{}))
}
