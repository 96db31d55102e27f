// Package keeper is the service that publishes a keeper's key before each bidding slot, and reveals it afterwards.
package keeper

import (
	"crypto/rand"
	"errors"
	"log/slog"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/service"
	"carbonledger/node/api"
	"carbonledger/tx/proof"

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
			k.run(cmd.Context())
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
	secret, err := readSecret(secretFile)
	if err != nil {
		return err
	}
	network, err := g.Founding()
	if err != nil {
		return err
	}
	policy, err := auditor.PolicyOf(g, policyFile)
	if err != nil {
		return err
	}
	if !isMajority(policy.Rules()) {
		return errors.New(`the policy's quorum must be a majority of one group, the validators: use that of "query policy"`)
	}
	k.secret, k.network = secret, network
	k.policy.Store(policy)
	return nil
}

// isMajority reports whether a quorum is most members of one group. A single witness appears as a group of itself.
func isMajority(rules []proof.Rule) bool {
	return len(rules) == 1 && 2*rules[0].Need > len(rules[0].Members) && rules[0].Name != rules[0].Members[0]
}
