package operator

import (
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newInitServiceCommand(g *access.Flags) *cobra.Command {
	keys := keyMaker{scheme: tx.Ed25519}
	cmd := &cobra.Command{
		Use:   "service backup|documents",
		Short: "Create the key of the backup or the document service before the founding (operator)",
		Long: `Create the key file --key on the service's own machine, and print a line for "init party" of
--party. The line holds no secret, and is kept in KEY.line. The key gets only the right to view.
Run as root, it gives the secrets that it creates to the user of the packaged service.

For a network that already runs, or a key in an HSM, use "key add" instead.`,
		Example: "  sudo carbonledger init service backup --config /etc/carbonledger/backup.toml --generate-passphrase",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			service, known := ceremony.Services[args[0]]
			if !known {
				return exit.Usage(fmt.Errorf("%q is not a service: use backup or documents", args[0]))
			}
			if genesis.CheckName(g.Party) != nil || g.Key == "" || access.IsExternal(g.Key) {
				return exit.Usage(errors.New("give the service's --config, or --party ID and a file as --key"))
			}
			keys.result = g.Genesis
			key, err := serviceKey(cmd, service, &keys, g.Key)
			if err != nil {
				return err
			}
			if key.Scheme() != tx.Ed25519 {
				return fmt.Errorf("%s is not an Ed25519 key: name a new file as --key", g.Key)
			}
			line := fmt.Sprintf("%s %s %s %s", ceremony.ServiceTag, args[0], g.Party, key.Public())
			if err := ceremony.WriteOnce(ceremony.File{Path: g.Key + ".line", Content: []byte(line + "\n")}); err != nil {
				return err
			}
			if !g.JSON {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), line)
				return err
			}
			r := output.Record{Title: "service"}
			r.Add("file", g.Key)
			r.Add("line", line)
			return r.Print(cmd.OutOrStdout(), true)
		},
	}
	access.AddPassphraseFlags(cmd, &keys.options)
	addGeneratePassphraseFlag(cmd)
	return cmd
}

// serviceKey opens a service's key, or creates it for the service's user.
func serviceKey(cmd *cobra.Command, s ceremony.Service, keys *keyMaker, path string) (key tx.PrivateKey, err error) {
	if ceremony.Exists(path) || ceremony.Exists(keys.result) {
		return keys.open(cmd, path)
	}
	created, err := generatePassphrase(cmd)
	if err == nil && created != "" {
		err = s.Own(created)
	}
	if err != nil {
		return key, err
	}
	if key, err = keys.open(cmd, path); err != nil {
		return key, err
	}
	return key, s.Own(path)
}
