package node

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"time"

	"carbonledger/internal/signer"
	"carbonledger/node/datadir"
	"carbonledger/tx/keyfile"

	"github.com/prometheus/client_golang/prometheus"
)

// defaultSignerTimeout is the default limit on one signature by the external signer. It is short because the execution
// of blocks waits for a signature.
const defaultSignerTimeout = 2 * time.Second

// checkSigner returns an error if the external signer's command is invalid, or if a key file needs a signer and none is
// configured. It does not start the signer.
func (c *Config) checkSigner() error {
	if c.Signer != "" {
		p, err := signer.New(signer.Config{Command: c.Signer, Timeout: c.SignerTimeout})
		if err == nil {
			p.Close()
		}
		return err
	}
	for _, file := range []string{datadir.NodeKeyFile(c.Data), datadir.CosignKeyFile(c.Data), datadir.OriginKeyFile(c.Data)} {
		if keyfile.IsLink(file) {
			return fmt.Errorf("node: %s: %w", file, keyfile.ErrLink)
		}
	}
	return nil
}

// openKeys locks the data directory and opens its keys. The external signer is started only if a key file links to a
// key that the signer holds.
func (n *Node) openKeys(ctx context.Context) (err error) {
	if n.config.Signer == "" {
		n.dir, err = datadir.Open(n.config.Data, n.config.Passphrase)
		return err
	}
	seconds := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "carbonledger_signer_seconds", Help: "Time that --signer took for one signature; absent without a signer.",
		Buckets: prometheus.ExponentialBuckets(0.00025, 2, 14),
	})
	failures := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "carbonledger_signer_failures_total", Help: "Times that --signer failed and was stopped; absent without a signer.",
	})
	up := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "carbonledger_signer_up", Help: "1 while --signer works; absent without a signer.",
	}, func() float64 { return one(n.signerUp()) })
	n.signer, err = signer.New(signer.Config{
		Command: n.config.Signer, Timeout: cmp.Or(n.config.SignerTimeout, defaultSignerTimeout),
		Env: []string{"CARBONLEDGER_SIGNER_STATE=" + filepath.Join(n.config.Data, ".signer")},
		Service: &signer.Service{
			Logger: n.log, Failed: failures.Inc, Signed: func(took time.Duration) { seconds.Observe(took.Seconds()) },
		},
	})
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, n.signer.Close)()
	n.metrics.registry.MustRegister(seconds, failures, up)
	if n.dir, err = datadir.OpenWith(n.config.Data, n.config.Passphrase, n.signer); err != nil {
		return err
	}
	if !n.nodeKey().External() {
		n.log.Warn("--signer is set, but the node key is a file: create the data directory with \"init node --signer\"")
	}
	return nil
}

func (n *Node) signerUp() bool { return n.signer == nil || n.signer.Up() }
