package node

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"time"

	"carbonledger/internal/fdlimit"

	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// openMetrics registers the Prometheus collectors, and binds the metrics port if Config.MetricsListen is set.
func (n *Node) openMetrics() (err error) {
	n.metrics.registry.MustRegister(statusCollector{n}, ledgerCollector{n})
	n.metrics.registry.MustRegister(n.api.Collectors()...)
	if n.config.MetricsListen == "" {
		return nil
	}
	if n.metricsListener, err = listen("--metrics-listen", n.config.MetricsListen, n.certificate); err != nil {
		return err
	}
	n.metricsListener = fdlimit.Listener(n.metricsListener, fdlimit.MetricsConnections())
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(n.metrics.registry, promhttp.HandlerOpts{}))
	n.metricsServer = &http.Server{
		Handler: n.healthRoutes(mux), ErrorLog: n.connectionErrorLog(),
		ReadTimeout: 5 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 30 * time.Second,
	}
	return nil
}

// connectionErrorLog returns the logger for net/http's connection errors. It logs at debug level, because
// unauthenticated clients can cause any number of them.
func (n *Node) connectionErrorLog() *log.Logger {
	return slog.NewLogLogger(n.log.Handler(), slog.LevelDebug)
}

func (n *Node) serveMetrics() {
	if n.metricsServer == nil {
		return
	}
	if err := n.metricsServer.Serve(n.metricsListener); !errors.Is(err, http.ErrServerClosed) {
		n.log.Error("node: the metrics server stopped", "error", err)
	}
}

// healthRoutes returns a handler that serves /healthz and /readyz, and passes other requests to rest. The routes are
// unauthenticated, so a failure names no cause. The API's limits do not apply: a load balancer must not drop a
// validator because its clients are busy.
func (n *Node) healthRoutes(rest http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var ok bool
		switch r.URL.Path {
		case "/healthz":
			ok = n.Err() == nil && n.consensus.Err() == nil
		case "/readyz":
			ok = n.ready(r.Context())
		default:
			rest.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		if !ok {
			http.Error(w, `not ready: see "carbonledger status"`, http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
}

// ready reports whether the node is serving and up to date. Like a linearizable read, it confirms with a majority that
// this replica has executed every acknowledged transaction.
func (n *Node) ready(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*(&backend{n}).Lease())
	defer cancel()
	return n.serving.Load() && n.consensus.WaitCurrent(ctx) == nil
}
