// Package operator has the commands of who runs a validator: init, node, introduction,
// diverge and recover.
package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	"carbonledger/cli/local"
	"carbonledger/cli/output"
	"carbonledger/node"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func NewNodeCommand() *cobra.Command {
	var c node.Config
	var free, log uint64
	var level, format string
	var withStdin bool
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run a validator",
		Long: `Run a validator on a data directory that "carbonledger init node" made.

SIGTERM or Ctrl-C hands over leadership, finishes what is in progress and stops;
the exit code is then 0. A node that cannot go on, because its disk failed or
because its state differs from the majority's, says why and exits with 1.`,
		Example: `  carbonledger node --data /var/lib/carbonledger --api-listen 127.0.0.1:7071 --metrics-listen 127.0.0.1:7072`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := local.ValidatorsRun(); err != nil {
				return err
			}
			logger, err := newLogger(cmd.ErrOrStderr(), level, format)
			if err != nil {
				return err
			}
			if err := c.Check(); err != nil {
				return exit.Usage(err)
			}
			if c.Passphrase, err = access.NodePassphrase(cmd, c.Data); err != nil {
				return err
			}
			c.Logger, c.MinFreeDisk, c.MaxRaftLog, c.Version = logger, free<<20, log<<20, output.ProgramVersion()
			return runNode(cmd, c, withStdin)
		},
	}
	f := cmd.Flags()
	AddNodeFlags(f, &c)
	f.Uint64Var(&free, "min-free-disk", 1024, "MiB that must stay free; below it the node refuses writes and does not lead")
	f.Uint64Var(&log, "max-raft-log", 128, "MiB of Raft log above which the node takes a snapshot and cuts the log")
	f.String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key files")
	f.StringVar(&level, "log-level", "info", "debug, info, warn or error")
	f.StringVar(&format, "log-format", "text", "text or json")
	f.BoolVar(&c.CheckConservation, "check-conservation", false, "add up every account after every block (slow; for tests)")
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
	f.StringVar(&c.Introduce, "introduce", "", "`FILE` with an introduction to today's validators, for a node whose own list is too old (see \"carbonledger introduction\")")
	f.StringArrayVar(&c.P2PListen, "p2p-listen", nil, "multiaddr to listen on for peers (default: the address of init node)")
	f.StringVar(&c.APIListen, "api-listen", "127.0.0.1:7071", "host:port of the API; other machines are answered by TLS alone")
	f.StringVar(&c.TLSCert, "tls-cert", "", "PEM `FILE` with a certificate of an authority (default: the node's own, which clients know by the genesis document)")
	f.StringVar(&c.TLSKey, "tls-key", "", "PEM `FILE` with the certificate's key")
	f.StringVar(&c.MetricsListen, "metrics-listen", "", "host:port of the Prometheus page; empty for none")
	f.StringVar(&c.HTTPListen, "http-listen", "", "host:port of JSON and the transparency log, for browsers, scripts and auditors; empty for none")
	f.StringVar(&c.Archive, "archive", "", "`URL` of an archive of the log, or s3://HOST/BUCKET/PREFIX: entries that it has are dropped here (see \"carbonledger archive\"); empty: all are kept")
	f.StringVar(&c.ArchiveTokenFile, "archive-token-file", "", "`FILE` with a token for the archive's entries")
	f.StringVar(&c.Profile, "profile", "wan", "timing of the network: wan, or loopback for one machine")
	f.DurationVar(&c.Lease, "lease", 0, "lease instead of the profile's, for slow disks: the same on every validator")
	f.StringVar(&c.PrimarySite, "primary-site", "", "site that should hold the leader when it can")
}

func newLogger(to io.Writer, level, format string) (*slog.Logger, error) {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, exit.Usage(fmt.Errorf("--log-level %q: use debug, info, warn or error", level))
	}
	o := &slog.HandlerOptions{Level: l}
	switch format {
	case "text":
		return slog.New(slog.NewTextHandler(to, o)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(to, o)), nil
	}
	return nil, exit.Usage(fmt.Errorf("--log-format %q: use text or json", format))
}

// runNode runs until a signal, the end of the parent, or a failure.
func runNode(cmd *cobra.Command, c node.Config, withStdin bool) error {
	ctx, cancel := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, os.Interrupt)
	defer cancel()
	if withStdin {
		local.CancelWithStdin(cmd.InOrStdin(), cancel)
	}
	n, err := node.Start(c)
	if err != nil {
		return err
	}
	heap.CollectRarely()
	go heap.Bound(ctx)
	fmt.Fprintf(cmd.OutOrStdout(), "%s: peers %s, API %s, metrics %s, HTTP %s\n", n.Name(), n.P2PAddress(), n.APIAddress(), output.OrDash(n.MetricsAddress()), output.OrDash(n.HTTPAddress()))
	// Where a service manager waits for it, as "carbonledger config unit" asks for.
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil {
		c.Logger.Warn("the service manager was not told that the node has started", "error", err)
	}
	for {
		failure := untilEnd(ctx, c.Logger, n)
		if !errors.Is(failure, node.ErrSuperseded) {
			return failure
		}
		// It takes no part any more, and stays up to tell so to whoever asks or calls.
		if n, err = node.Start(c); err != nil {
			return errors.Join(failure, err)
		}
	}
}

// untilEnd waits until the node is to stop, or cannot go on, and stops it.
func untilEnd(ctx context.Context, log *slog.Logger, n *node.Node) error {
	var failure error
	select {
	case <-ctx.Done():
		log.Info("stops")
	case <-n.Failed():
		failure = n.Err()
	}
	stop, stopped := context.WithTimeout(context.WithoutCancel(ctx), local.StopTime)
	defer stopped()
	if err := errors.Join(failure, n.Stop(stop)); err != nil {
		return err
	}
	log.Info("has stopped")
	return nil
}
