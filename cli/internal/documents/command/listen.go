package command

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/expiry"
	"carbonledger/cli/internal/service"
	"carbonledger/internal/fdlimit"
	"carbonledger/internal/forwarded"
	"carbonledger/node/secure"

	"github.com/spf13/cobra"
)

// shutdownGrace lets transfers finish. A client repeats one that is cut off.
const shutdownGrace = 10 * time.Second

// headerBytes bounds the memory of a request whose caller is not known yet. net/http allows 4 KiB more.
const headerBytes = 4 << 10

type listeners struct{ address, metrics, cert, key string }

func (l *listeners) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&l.address, "listen", "127.0.0.1:7095", "`HOST:PORT` of the service")
	f.StringVar(&l.metrics, "metrics", "", "`HOST:PORT` for Prometheus metrics, in plain HTTP")
	f.StringVar(&l.cert, "tls-cert", "", "PEM `FILE` with the service's certificate; a renewed one is used without a restart")
	f.StringVar(&l.key, "tls-key", "", "PEM `FILE` with its key")
	cmd.MarkFlagsRequiredTogether("tls-cert", "tls-key")
}

func (l *listeners) check() error {
	host, _, err := net.SplitHostPort(l.address)
	if err != nil {
		return fmt.Errorf("--listen: %w: give HOST:PORT", err)
	}
	if l.cert == "" && !secure.IsLoopback(host) {
		return fmt.Errorf("--listen %s would expose tokens and files: give --tls-cert and --tls-key, or listen on 127.0.0.1 behind a proxy",
			l.address)
	}
	return nil
}

// serve answers requests until the command's context ends.
func (l *listeners) serve(cmd *cobra.Command, log *slog.Logger, s *server.Server, proxies forwarded.Proxies) error {
	socket, err := net.Listen("tcp", l.address)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	defer socket.Close()
	scheme, listener := "http", fdlimit.FairListener(socket, fdlimit.Connections(), proxies)
	if l.cert != "" {
		certificate, err := secure.Reloading(l.cert, l.key, log)
		if err != nil {
			return err
		}
		go s.Expiry.Watch(cmd.Context(), expiry.Certificate("the document service", certificate))
		scheme, listener = "https", tls.NewListener(listener, &tls.Config{GetCertificate: certificate, MinVersion: tls.VersionTLS12})
	}
	if l.metrics != "" {
		stop, err := service.ServeMetrics(l.metrics, s.Metrics())
		if err != nil {
			return fmt.Errorf("--metrics: %w", err)
		}
		defer stop()
	}
	web := &http.Server{
		Handler: s, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 75 * time.Second, MaxHeaderBytes: headerBytes,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelWarn),
	}
	admission.LimitConnections(web, proxies)
	defer web.Close()
	failed := make(chan error, 1)
	go func() { failed <- web.Serve(listener) }()
	fmt.Fprintf(cmd.OutOrStdout(), "serving documents at %s://%s\n", scheme, socket.Addr())
	if err := service.Ready(); err != nil {
		log.Warn("cannot notify systemd", "error", err)
	}
	select {
	case err := <-failed:
		return err
	case <-cmd.Context().Done():
	}
	ctx, cancel := context.WithTimeout(context.Background(), shutdownGrace)
	defer cancel()
	_ = web.Shutdown(ctx) // Close ends what is left
	return nil
}
