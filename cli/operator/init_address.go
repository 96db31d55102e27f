package operator

import (
	"cmp"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/genesis"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
)

func newInitAddressCommand(g *access.Flags) *cobra.Command {
	var dir, address string
	cmd := &cobra.Command{
		Use:   "address",
		Short: "Give a validator a new address (operator)",
		Long: `Give a stopped validator a new address, and print its new line. Its keys and its vote stay, and
tls.pem is issued again for the new host. Start the validator, then have the ministry set the
line ("carbonledger validator set"). Until then, "status --check" fails. Move one at a time.`,
		Example: "  sudo carbonledger init address --dir /var/lib/carbonledger/data --p2p /dns4/wuhan-1.example/tcp/7001",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cmp.Or(genesis.CheckAddress(address), ceremony.CheckDialable(address)); err != nil {
				return exit.Usage(fmt.Errorf("--p2p %w", err))
			}
			passphrase, err := access.NodePassphrase(cmd, dir)
			if err != nil {
				return err
			}
			return asOwner(dir, func(path string) error {
				v, err := datadir.SetAddress(path, address, passphrase)
				if err != nil {
					return err
				}
				return printLine(cmd, g, dir, &v)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&dir, "dir", "", "data directory of the validator")
	f.StringVar(&address, "p2p", "", "new multiaddr at which the other validators reach this one")
	f.String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key files")
	_ = cmd.MarkFlagRequired("dir")
	_ = cmd.MarkFlagRequired("p2p")
	return cmd
}
