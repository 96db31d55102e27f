// Package operator has the commands of who runs a validator: init, node, introduction,
// diverge and recover.
package operator

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	"carbonledger/cli/internal/service"
	"carbonledger/cli/internal/timerslack"
	"carbonledger/cli/local"
	"carbonledger/cli/output"
	"carbonledger/node"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func NewNodeCommand() *cobra.Command {
	var c node.Config
	var free, log uint64
	level, format := logLevel{slog.LevelInfo}, logFormat("text")
	var withStdin bool
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run a validator (operator)",
		Long: `Run a validator on a data directory that "carbonledger init node" made.

On SIGTERM or Ctrl-C the node transfers leadership, finishes requests in progress
and exits with 0. If its disk fails or its state differs from the majority's, it
logs the cause and exits with 1. If its disk stalls or is full, it exits with 75,
after which its systemd unit starts it again.

At start it waits for its signer, and up to 10 seconds for its addresses. Under systemd,
a missing address or volume also ends it with 75.

If the data directory links to external keys, give --signer. While the signer fails,
the node keeps replicating, is not ready, does not lead, and keeps restarting the signer.

SIGHUP is ignored. Renewed --tls-cert and --tls-key files are used for new
connections without a restart. If the log's reader stalls or exits, the node drops
log lines and keeps running.`,
		Example: `  carbonledger node --data /var/lib/carbonledger/data --api-listen 127.0.0.1:7071 --metrics-listen 127.0.0.1:7081`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if err := local.ValidatorsRun(); err != nil {
				return err
			}
			logger := access.AsService(cmd, level.Level, format == "json")
			if err := c.Check(); err != nil && service.Missing(err) != service.Address {
				return exit.Usage(err)
			}
			if err := checkVolumes(c.Data); err != nil {
				return markRestart(err)
			}
			if c.Passphrase, err = access.NodePassphrase(cmd, c.Data); err != nil {
				return markRestart(err)
			}
			c.Signer, c.SignerTimeout = access.SignerSettings(cmd)
			c.Logger, c.MinFreeDisk, c.MaxRaftLog, c.Version = logger, free<<20, log<<20, output.ProgramVersion()
			return runNode(cmd, c, withStdin)
		},
	}
	f := cmd.Flags()
	AddNodeFlags(f, &c)
	f.Uint64Var(&free, "min-free-disk", 1024, "MiB that must stay free; below it the node refuses writes and does not lead")
	f.Uint64Var(&log, "max-raft-log", 128, "MiB of Raft log above which the node takes a snapshot and truncates the log")
	f.String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key files")
	f.Var(&level, "log-level", "debug, info, warn or error")
	f.Var(&format, "log-format", "text or json")
	f.BoolVar(&c.CheckConservation, "check-conservation", false, "add up every account after every block (slow; for tests)")
	f.BoolVar(&c.DrillBug, "drill-bug", false, "make a deposit of 666.66 yuan poison its block; refused unless the network has a script clock")
	f.BoolVar(&withStdin, "stop-with-stdin", false, "stop when standard input ends: for a parent process")
	_ = f.MarkHidden("check-conservation")
	_ = f.MarkHidden("stop-with-stdin")
	_ = cmd.MarkFlagRequired("data")
	return cmd
}

// AddNodeFlags are the flags that "config check" tries too.
func AddNodeFlags(f *pflag.FlagSet, c *node.Config) {
	f.StringVar(&c.Data, "data", "", "data directory `DIR` of this validator")
	f.StringVar(&c.Genesis, "genesis", "", "`FILE` with the genesis document (default: genesis.toml in the data directory)")
	f.StringVar(&c.Introduce, "introduce", "", "`FILE` with an introduction (signed validator-set update), for a node whose own list is out of date (see \"carbonledger introduction\")")
	f.StringArrayVar(&c.P2PListen, "p2p-listen", nil, "multiaddr to listen on for peers (default: the address of init node)")
	f.StringVar(&c.APIListen, "api-listen", "127.0.0.1:7071", "host:port of the API; connections from other machines must use TLS")
	f.StringVar(&c.TLSCert, "tls-cert", "",
		"PEM `FILE` with a CA-issued certificate, for clients that do not know the node's own key from the genesis document")
	f.StringVar(&c.TLSKey, "tls-key", "", "PEM `FILE` with the certificate's key")
	f.StringVar(&c.MetricsListen, "metrics-listen", "", "host:port of the Prometheus page; empty for none")
	f.StringVar(&c.HTTPListen, "http-listen", "", "host:port of JSON and the transparency log, for browsers, scripts and auditors; empty for none")
	f.BoolVar(&c.ExtractsForOldClients, "extracts-for-old-clients", false,
		"under protocol version 1, send extracts to clients of release 0.677.0; set it once no client runs 0.646.0, which cannot read them")
	f.StringSliceVar(&c.TrustedProxies, "trusted-proxy", nil, "IP `ADDRESS` or CIDR range of a reverse proxy whose X-Forwarded-For header names the client; limits then apply to each client")
	f.StringVar(&c.Archive, "archive", "", "`URL` of an archive of the log, or s3://HOST/BUCKET/PREFIX: the node deletes entries that the archive holds (see \"carbonledger archive\"); empty: keep all")
	f.StringVar(&c.ArchiveTokenFile, "archive-token-file", "", "`FILE` with a token for the archive's entries")
	f.StringVar(&c.Backup, "backup", "",
		"`DIR` or s3://HOST/BUCKET/PREFIX of the registry backup, "+
			"from which the node answers for lost validators and voided transactions; empty for none")
	f.StringVar(&c.Profile, "profile", "wan", "timing of the network: wan, or loopback for one machine")
	f.DurationVar(&c.Lease, "lease", 0, "leader lease, overriding the profile, for slow disks; must be the same on every validator")
	f.StringVar(&c.PrimarySite, "primary-site", "", "site that should hold the leader when it can")
}

// logLevel and logFormat are flags that refuse a wrong value when it is set, so that "config check" finds it too.
type (
	logLevel  struct{ slog.Level }
	logFormat string
)

func (l *logLevel) String() string { return strings.ToLower(l.Level.String()) }
func (l *logLevel) Type() string   { return "string" }

func (l *logLevel) Set(text string) error {
	if l.UnmarshalText([]byte(text)) != nil {
		return errors.New("use debug, info, warn or error")
	}
	return nil
}

func (f *logFormat) String() string { return string(*f) }
func (f *logFormat) Type() string   { return "string" }

func (f *logFormat) Set(text string) error {
	if text != "text" && text != "json" {
		return errors.New("use text or json")
	}
	*f = logFormat(text)
	return nil
}

// runNode runs until a signal, the end of the parent, or a failure.
func runNode(cmd *cobra.Command, c node.Config, withStdin bool) error {
	timerslack.Widen() // it waits for every thread, so it comes before any sync
	ctx, cancel := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, os.Interrupt)
	defer cancel()
	if withStdin {
		local.CancelWithStdin(cmd.InOrStdin(), cancel)
	}
	n, err := startNode(ctx, c)
	if n == nil {
		return err
	}
	heap.CollectRarely()
	go heap.Bound(ctx)
	fmt.Fprintf(cmd.OutOrStdout(), "%s: peers %s, API %s, metrics %s, HTTP %s\n", n.Name(), n.P2PAddress(), n.APIAddress(), output.OrDash(n.MetricsAddress()), output.OrDash(n.HTTPAddress()))
	if err := service.Ready(); err != nil {
		c.Logger.Warn("cannot notify systemd that the node has started", "error", err)
	}
	for {
		failure := untilEnd(ctx, c.Logger, n)
		if !errors.Is(failure, node.ErrSuperseded) {
			return failure
		}
		// It takes no part any more, and stays up to tell so to whoever asks or calls.
		if n, err = startNode(ctx, c); n == nil {
			return errors.Join(failure, err)
		}
	}
}

// untilEnd waits until the node is to stop, or cannot go on, and stops it.
func untilEnd(ctx context.Context, log *slog.Logger, n *node.Node) error {
	var failure error
	select {
	case <-ctx.Done():
		log.Info("stopping")
	case <-n.Failed():
		failure = markRestart(n.Err())
	}
	stop, stopped := context.WithTimeout(context.WithoutCancel(ctx), local.StopTime)
	defer stopped()
	if err := errors.Join(failure, n.Stop(stop)); err != nil {
		return err
	}
	log.Info("stopped")
	return nil
}
