package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/output"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

// installKey stores a key, which may be nil, in a data directory.
type installKey func(dir string, key *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error)

func newRotationCommands(g *access.Flags) []*cobra.Command {
	const repeated = "\n\nUntil the validator has started with a key that this command created, repeating it only prints\n" +
		"the line. --again creates another key."
	const which = "\n\nKEY is a key file or signer:NAME. Without it a new key file is created. The old key\nstays in old-keys/; delete that once the change is complete." +
		repeated
	line := func(cmd *cobra.Command, dir string, _ *tx.PrivateKey, v *tx.Validator) error {
		return printLine(cmd, g, dir, v)
	}
	rotation := func(cmd *cobra.Command, install installKey) *cobra.Command {
		return withKey(cmd, repeatable(cmd, install), line)
	}
	return []*cobra.Command{
		rotation(&cobra.Command{
			Use:   "tls",
			Short: "Give a validator a new TLS key, if the old one may be compromised (operator)",
			Long: `Give a validator's data directory a new TLS key, and print its new line. Stop the
node first. The ministry then sets the line ("carbonledger validator set"). Until then,
clients distrust this node and use others.

The TLS key lets its holder impersonate the node to clients, and nothing else. Clients
keep accepting the keys of their genesis document: to withdraw a disclosed one, give
them a validator's validators.json for --introduce.` + repeated,
			Example: "  sudo carbonledger init tls --dir /var/lib/carbonledger/data",
			Args:    cobra.NoArgs,
		}, func(dir string, _ *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error) {
			return datadir.RenewTLS(dir, passphrase, o)
		}),
		rotation(&cobra.Command{
			Use: "cosign-key [KEY]", Short: "Give a validator a new cosigning key (operator)", Args: cobra.MaximumNArgs(1),
			Long: `Give a stopped validator a new cosigning key, and print its new line. Start the
validator, then have the ministry set the line ("carbonledger validator set"). It signs
with the old key until then.` + which,
			Example: "  sudo carbonledger init cosign-key --dir /var/lib/carbonledger/data >wuhan-1.line",
		}, datadir.RenewCosignKey),
		rotation(&cobra.Command{
			Use: "node-key [KEY]", Short: "Give a validator a new node key (operator)", Args: cobra.MaximumNArgs(1),
			Long: `Give a stopped validator a new node key, and print its new line. Have the ministry set
the line ("carbonledger validator set"), then start the validator. The other voters must
have a majority without it.` + which,
			Example: "  sudo carbonledger init node-key --dir /var/lib/carbonledger/data >wuhan-1.line",
		}, datadir.RenewNodeKey),
		withKey(&cobra.Command{
			Use: "log-key KEY", Short: "Install a log key in a validator's data directory (operator)", Args: cobra.ExactArgs(1),
			Long: `Install a log key in log-keys/ of a data directory, and print its public key. KEY is a
file of "keys wrap", a key file or signer:NAME. The validator loads it at its next start, and
signs with it while the ledger names it: see "carbonledger validator set-log-key".`,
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

// repeatable keeps a rotation from replacing a key that it created and that the validator has not yet used.
func repeatable(cmd *cobra.Command, install installKey) installKey {
	again := cmd.Flags().Bool("again", false, "create a key even if the validator has not started since the last one")
	return func(dir string, key *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error) {
		marker := filepath.Join(datadir.UnusedKeysDir(dir), cmd.Name())
		if key == nil && !*again && ceremony.Exists(marker) {
			if v, err := datadir.Verify(dir, passphrase); err == nil {
				fmt.Fprintln(cmd.ErrOrStderr(), "carbonledger: note: kept the unused key of the last run; --again replaces it")
				return v, nil
			}
		}
		v, err := install(dir, key, passphrase, o)
		if err != nil {
			return v, err
		}
		if key != nil {
			return v, os.RemoveAll(marker)
		}
		return v, os.MkdirAll(marker, 0o700)
	}
}

func withKey(cmd *cobra.Command, install installKey, report func(*cobra.Command, string, *tx.PrivateKey, *tx.Validator) error) *cobra.Command {
	t := recoveryTarget{ownKey: cmd.Name() != "log-key"}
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
	if strings.Contains(cmd.Use, "KEY") {
		cmd.Flags().StringVar(&t.logKeyPassphrase, "key-passphrase-file", "",
			"file with the passphrase of KEY, if it differs from the directory's")
	}
	access.AddPassphraseFlags(cmd, &o)
	_ = cmd.MarkFlagRequired("dir")
	return cmd
}
