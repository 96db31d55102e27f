package operator

import (
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

// installKey stores a key, which may be nil, in a data directory.
type installKey func(dir string, key *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error)

func newRotationCommands(g *access.Flags) []*cobra.Command {
	const which = "\n\nKEY is a key file or signer:NAME. Without it a new key file is created. The old key\nstays in old-keys/; delete that once the change is complete."
	line := func(cmd *cobra.Command, dir string, _ *tx.PrivateKey, v *tx.Validator) error {
		return printLine(cmd, g, dir, v)
	}
	return []*cobra.Command{
		withKey(&cobra.Command{
			Use: "cosign-key [KEY]", Short: "Give a validator a new cosigning key (operator)", Args: cobra.MaximumNArgs(1),
			Long: `Give a stopped validator a new cosigning key, and print its new line. Start the
validator, then have the ministry set the line ("carbonledger validator set"). It signs
with the old key until then.` + which,
			Example: "  sudo carbonledger init cosign-key --dir /var/lib/carbonledger/data >wuhan-1.line",
		}, datadir.RenewCosignKey, line),
		withKey(&cobra.Command{
			Use: "node-key [KEY]", Short: "Give a validator a new node key (operator)", Args: cobra.MaximumNArgs(1),
			Long: `Give a stopped validator a new node key, and print its new line. Have the ministry set
the line ("carbonledger validator set"), then start the validator. The other voters must
have a majority without it.` + which,
			Example: "  sudo carbonledger init node-key --dir /var/lib/carbonledger/data >wuhan-1.line",
		}, datadir.RenewNodeKey, line),
		withKey(&cobra.Command{
			Use: "log-key KEY", Short: "Install a log key in a validator's data directory (operator)", Args: cobra.ExactArgs(1),
			Long: `Install a log key in log-keys/ of a data directory, and print its public key. KEY is a
key file or signer:NAME. The validator loads it at its next start, and signs with it while
the ledger names it: see "carbonledger validator set-log-key".`,
			Example: "  sudo carbonledger init log-key log-2.key --dir /var/lib/carbonledger/data",
		}, func(dir string, key *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error) {
			return tx.Validator{}, datadir.AddLogKey(dir, *key, passphrase, o)
		}, func(cmd *cobra.Command, dir string, key *tx.PrivateKey, _ *tx.Validator) error {
			if !g.JSON {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), key.Public())
				return err
			}
			r := output.Record{Title: "log key"}
			r.Add("dir", dir)
			r.Add("public_key", key.Public().String())
			return r.Print(cmd.OutOrStdout(), true)
		}),
	}
}

func withKey(cmd *cobra.Command, install installKey, report func(*cobra.Command, string, *tx.PrivateKey, *tx.Validator) error) *cobra.Command {
	var t recoveryTarget
	var o keyfile.Options
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			if t.logKey = args[0]; t.logKey == "" {
				return exit.Usage(errors.New("KEY is empty: give a key file or signer:NAME"))
			}
		}
		passphrase, key, err := t.secrets(cmd)
		if err != nil {
			return err
		}
		var v tx.Validator
		err = asOwner(t.data, func(dir string) (err error) {
			v, err = install(dir, key, passphrase, o)
			return err
		})
		if err != nil {
			return err
		}
		return report(cmd, t.data, key, &v)
	}
	cmd.Flags().StringVar(&t.data, "dir", "", "data directory of the validator")
	cmd.Flags().StringVar(&t.logKeyPassphrase, "key-passphrase-file", "", "file with the passphrase of KEY, if it differs from the directory's")
	access.AddPassphraseFlags(cmd, &o)
	_ = cmd.MarkFlagRequired("dir")
	return cmd
}
