// Package expiry reports the end dates of a service's certificate and key in its log and its metrics.
package expiry

import (
	"context"
	"log/slog"
	"time"

	"carbonledger/internal/warning"
	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const checkEvery = time.Minute

// Watcher holds the metrics of one service.
type Watcher struct {
	log            *slog.Logger
	ends, warnings *prometheus.GaugeVec
}

// NewWatcher registers the metrics. carbonledger_warnings is named as a validator's, so that one alert covers both.
func NewWatcher(log *slog.Logger, r prometheus.Registerer) *Watcher {
	return &Watcher{
		log: log,
		ends: promauto.With(r).NewGaugeVec(prometheus.GaugeOpts{
			Name: "carbonledger_expiry_timestamp_seconds",
			Help: "When the service's certificate or key expires, in seconds since 1970; 0 for never, absent while unknown.",
		}, []string{"kind"}),
		warnings: promauto.With(r).NewGaugeVec(prometheus.GaugeOpts{
			Name: "carbonledger_warnings",
			Help: "At the backup, the document service and the site: warnings of an end date. The log has their texts.",
		}, []string{"kind", "severity"}),
	}
}

// Watch follows one end date until ctx ends. While the source fails, as it does with an expired key, the last known
// date counts.
func (w *Watcher) Watch(ctx context.Context, source Source) {
	var end warning.End
	var logged warning.Warning
	for {
		if next, err := source(ctx); err != nil {
			w.log.Debug("cannot read an end date", "error", err)
		} else {
			end = next
		}
		if end.Kind != "" {
			logged = w.report(ctx, end, logged)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(checkEvery):
		}
	}
}

// report sets the metrics, logs the warning if it differs from the previous one, and returns it.
func (w *Watcher) report(ctx context.Context, end warning.End, previous warning.Warning) (current warning.Warning) {
	w.ends.WithLabelValues(end.Kind).Set(float64(end.At / 1000))
	if found := warning.Expiry(tx.Instant(time.Now().UnixMilli()), end); found != nil {
		current = found[0]
	}
	if current == previous {
		return current
	}
	w.warnings.DeleteLabelValues(end.Kind, previous.Severity())
	if current.Kind == "" {
		w.log.Info("warning cleared", "kind", end.Kind, "was", previous.Text)
		return current
	}
	w.warnings.WithLabelValues(end.Kind, current.Severity()).Set(1)
	level := slog.LevelWarn
	if current.Critical {
		level = slog.LevelError
	}
	w.log.Log(ctx, level, current.String(), "kind", end.Kind)
	return current
}
