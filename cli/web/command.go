package web

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/expiry"
	"carbonledger/cli/internal/service"
	"carbonledger/internal/fdlimit"
	"carbonledger/internal/forwarded"
	"carbonledger/node/api"
	"carbonledger/node/remote"
	"carbonledger/node/secure"
	"carbonledger/tx/proof"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"
)

// NewCommand makes the command that serves the public site.
func NewCommand(g *access.Flags) *cobra.Command {
	var listen, metrics, cert, key, publicURL, commentAddress string
	var logs, proxies, publicAPI, publicDocuments []string
	cmd := &cobra.Command{
		Use:   "web",
		Short: "Serve the public site: market, compliance, data and receipt verification (anyone)",
		Long: `Serve the ledger's public site, in Chinese and English: prices and volumes, compliance
by year, companies, CCER, every list as CSV and JSON, receipt verification in the
visitor's browser, and the transparency log.

The site queries the nodes of --api as an unauthenticated client. It has no key and
stores nothing. It keeps one waiting request at the nodes, however many visitors it has,
and renders a page once for each ledger state. With --genesis it also shows the log and
verifies receipts. With --documents it links public files, such as project designs, and
passes them on from the document service. With --public-api it offers the network file
that a desk loads at its first start.

For trading programs it relays /v1/market/feed from one stream of a validator, and serves
the order books at /v1/market/books and /v1/market/book/INSTRUMENT.

Connections from other machines must use TLS: give a certificate, or run the site behind
a reverse proxy. Renewed certificate files are used without a restart. SIGHUP is ignored.`,
		Example: "  carbonledger web --api wuhan-1=10.0.1.1:7071,shanghai-1=10.0.2.1:7071 --genesis genesis.toml \\\n    --log https://ledger.example:7091 --listen 0.0.0.0:443 --tls-cert site.pem --tls-key site.key",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			heap.CollectNormally()
			trusted, err := forwarded.Parse(proxies)
			if err != nil {
				return exit.Usage(fmt.Errorf("--trusted-proxy: %w", err))
			}
			s := &Site{proxies: trusted, publicURL: publicURL, CommentAddress: commentAddress}
			if g.Genesis != "" {
				f, err := g.Founding()
				if err != nil {
					return err
				}
				s.Founding = &f
			}
			if err := s.describeNetwork(cmd, g, publicAPI, publicDocuments); err != nil {
				return err
			}
			log := access.AsService(cmd, slog.LevelInfo, false)
			s.logger = log
			if s.Logs, err = openLogs(g, logs, log); err != nil {
				return err
			}
			if len(g.Documents) > 0 {
				if s.Documents, err = documents.Dial(g, "--documents", g.Documents, false); err != nil {
					return err
				}
			}
			config, err := g.ClientConfig(cmd, access.Anonymous)
			if err != nil {
				return err
			}
			config.Linearizable = false // visitors share cached answers, which no confirmation would keep current
			if s.Client, err = api.NewClient(config); err != nil {
				return err
			}
			ctx, cancel := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, os.Interrupt)
			defer cancel()
			return errors.Join(s.run(ctx, cmd, log, listen, metrics, cert, key), s.Client.Close())
		},
	}
	f := cmd.Flags()
	f.StringVar(&listen, "listen", "127.0.0.1:8080", "host:port of the site")
	f.StringVar(&metrics, "site-metrics-listen", "", "`HOST:PORT` of a Prometheus page with the certificate's end date, in plain HTTP")
	f.StringSliceVar(&logs, "log", nil, "`URL` or NAME=URL of the transparency log (a node's --http-listen); of several, the first that answers is used")
	f.StringSliceVar(&proxies, "trusted-proxy", nil,
		"IP `ADDRESS` or CIDR range of a reverse proxy whose X-Forwarded-For header names the client, for the market feed's limits")
	f.StringSliceVar(&publicAPI, "public-api", nil,
		"`HOST:PORT` or NAME=HOST:PORT at which desks reach the validators; publishes them and --genesis in the network file")
	f.StringSliceVar(&publicDocuments, "public-documents", nil, "`URL` at which desks reach the document service, for the network file")
	f.StringVar(&publicURL, "public-url", "", "`URL` of this site, for the network file; desks print it on certificates as a QR code")
	f.StringVar(&commentAddress, "comment-address", "", "postal or email `ADDRESS` at which the CCER registry receives public comments")
	f.StringVar(&cert, "tls-cert", "", "PEM `FILE` with the site's certificate")
	f.StringVar(&key, "tls-key", "", "PEM `FILE` with its key")
	cmd.MarkFlagsRequiredTogether("tls-cert", "tls-key")
	return cmd
}

// logTimeout bounds one request to a log: a visitor is waiting.
const logTimeout = 5 * time.Second

// openLogs prepares the logs of --log. It logs when one becomes unreadable, and when it recovers.
func openLogs(g *access.Flags, args []string, log *slog.Logger) ([]*remote.Log, error) {
	client, urls, err := g.LogClient(args, false)
	if err != nil {
		return nil, err
	}
	client.Timeout = logTimeout
	var logs []*remote.Log
	for i, url := range urls {
		if url == "" {
			return nil, exit.Usage(fmt.Errorf("--log %q: give a URL that begins with http:// or https://", args[i]))
		}
		var failing atomic.Bool
		logs = append(logs, &remote.Log{URL: url, Client: client, OnResult: func(path string, err error) {
			// Visitors choose the other paths, which need not exist.
			if path != proof.CheckpointPath || failing.Swap(err != nil) == (err != nil) {
				return
			}
			if err != nil {
				log.Warn("cannot read the transparency log", "url", url, "error", err)
			} else {
				log.Info("the transparency log is readable again", "url", url)
			}
		}})
	}
	return logs, nil
}

func (s *Site) run(ctx context.Context, cmd *cobra.Command, log *slog.Logger, listen, metrics, cert, key string) error {
	registry := prometheus.NewRegistry()
	if metrics != "" {
		stop, err := service.ServeMetrics(metrics, promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
		if err != nil {
			return fmt.Errorf("--site-metrics-listen: %w", err)
		}
		defer stop()
	}
	server := NewServer(s.Handler())
	server.ErrorLog = slog.NewLogLogger(log.Handler(), slog.LevelWarn)
	if cert != "" {
		certificate, err := secure.Reloading(cert, key, log)
		if err != nil {
			return err
		}
		go expiry.NewWatcher(log, registry).Watch(ctx, expiry.Certificate("the public site", certificate))
		server.TLSConfig = &tls.Config{GetCertificate: certificate, MinVersion: tls.VersionTLS12}
	}
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	if at := l.Addr().(*net.TCPAddr); cert == "" && !at.IP.IsLoopback() {
		return errors.Join(exit.Usage(fmt.Errorf("--listen %s: other machines see this site over TLS alone: give --tls-cert and --tls-key, or listen on 127.0.0.1 behind a web server", listen)), l.Close())
	}
	l = fdlimit.Listener(l, fdlimit.SiteConnections())
	go s.Follow(ctx)
	go func() {
		<-ctx.Done()
		_ = server.Close()
	}()
	scheme := "http"
	if cert != "" {
		scheme = "https"
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s://%s/\n", scheme, l.Addr())
	if cert != "" {
		err = server.ServeTLS(l, "", "")
	} else {
		err = server.Serve(l)
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// NewServer has the limits of a server that strangers reach.
func NewServer(h http.Handler) *http.Server {
	return &http.Server{
		Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute,
		IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 16 << 10, HTTP2: &http.HTTP2Config{WriteByteTimeout: time.Minute},
	}
}
