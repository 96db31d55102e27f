// Package keeper is the service that publishes a keeper's key before each bidding slot, and reveals it afterwards.
package keeper

import (
	"cmp"
	"crypto/rand"
	"errors"
	"log/slog"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/service"
	"carbonledger/node/api"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"
)

// New returns the keeper command.
func New(g *access.Flags) *cobra.Command {
	k := &keeper{instance: rand.Text()}
	var secret, policy, listen string
	cmd := &cobra.Command{
		Use: "keeper", Args: cobra.NoArgs,
		Short:   "Publish and reveal the keys for sealed bids, until stopped (keeper)",
		Long:    "Publish each bidding slot's key, and reveal it afterwards. --key needs the rights trade and view.",
		Example: "  carbonledger keeper --secret-file keeper.secret --genesis genesis.toml --party registry --key keeper.key",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := k.load(g, secret, policy); err != nil {
				return exit.Usage(err)
			}
			config, err := g.ClientConfig(cmd, access.Named)
			if err != nil {
				return err
			}
			k.party, k.key, k.log = g.Party, *config.Key, access.AsService(cmd, slog.LevelInfo, g.JSON)
			for _, address := range g.API {
				config.Addresses, config.NoMerging = []string{address}, true // a merged request has another deadline
				client, err := api.NewClient(config)
				if err != nil {
					return err
				}
				defer client.Close()
				k.nodes = append(k.nodes, &node{Client: client, address: address})
				lastSuccess.WithLabelValues(address).Set(0)
			}
			if listen != "" {
				stop, err := service.ServeMetrics(listen, promhttp.Handler())
				if err != nil {
					return err
				}
				defer func() { _ = stop() }()
			}
			for i := 0; cmd.Context().Err() == nil; i++ {
				if n := k.nodes[i%len(k.nodes)]; time.Now().After(n.due) {
					k.turn(cmd.Context(), n)
				}
				time.Sleep(time.Second / 2)
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&secret, "secret-file", "", "`FILE` from \"keeper new-secret\"")
	f.StringVar(&policy, "policy", "", "`FILE` with the log's policy; by default that of --genesis")
	f.StringVar(&listen, "keeper-metrics-listen", "", "`HOST:PORT` for Prometheus metrics, in plain HTTP")
	f.BoolVar(&k.replace, "replace-keys", false, "replace the published keys of another secret, which was lost or stolen")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	cmd.AddCommand(&cobra.Command{
		Use: "new-secret FILE", Short: "Create the secret from which a keeper derives its keys (keeper)", Args: cobra.ExactArgs(1),
		Example: "  carbonledger keeper new-secret keeper.secret",
		RunE:    func(_ *cobra.Command, args []string) error { return createSecret(args[0]) },
	})
	return cmd
}

func (k *keeper) load(g *access.Flags, secretFile, policyFile string) error {
	if secretFile == "" || g.Party == "" || g.Key == "" || len(g.API) == 0 || g.OnCopy() {
		return errors.New("give --secret-file, --party, --key, --genesis and the validators' --api")
	}
	secret, secretErr := readSecret(secretFile)
	network, genesisErr := g.Founding()
	policy, err := auditor.PolicyOf(g, policyFile)
	if err := cmp.Or(secretErr, genesisErr, err); err != nil {
		return err
	}
	if r := policy.Rules(); len(r) != 1 || 2*r[0].Need <= len(r[0].Members) || r[0].Name == r[0].Members[0] {
		return errors.New(`the policy's quorum must be a majority of one group, the validators: use that of "query policy"`)
	}
	k.secret, k.network = secret, network
	k.policy.Store(policy)
	return nil
}
