package service

import (
	"net"
	"net/http"
	"time"

	"carbonledger/internal/fdlimit"
)

// ServeMetrics answers GET /metrics in plain HTTP until stop is called.
func ServeMetrics(address string, metrics http.Handler) (stop func() error, err error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metrics)
	server := &http.Server{Handler: mux, ReadTimeout: 5 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 30 * time.Second}
	go func() { _ = server.Serve(fdlimit.Listener(l, fdlimit.MetricsConnections())) }() // a failure shows as a failed scrape
	return server.Close, nil
}
