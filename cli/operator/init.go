package operator

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/internal/doublesign"
	"carbonledger/internal/voterchain"
	"carbonledger/internal/warning"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

// NewInitCommand makes networks: init node on every operator's machine, init
// genesis by whoever collects the lines, init --all for both on one machine.
func NewInitCommand(g *access.Flags) *cobra.Command {
	var o allOptions
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a data directory, a genesis document or a practice network (anyone)",
		Long: `Create the files that a network starts with. In production, operators run "init node" and
"init service" on their machines, and each institution collects the printed lines and its persons'
keys in one file with "init party". One author combines these files with "init genesis".
Everybody checks and installs the result with "init join".

Each of these steps can be repeated: with the same arguments it writes nothing and prints the same
result. Arguments that contradict what exists are refused. A command that rotates a key does so
again once the validator has started.

With --all N this does all of it on one machine, configures a document service, and makes
keys without a passphrase for the institutions. Use it only for practice networks;
"practice start" also starts one.`,
		Example: `  carbonledger init --all 5 --dir net
  sudo carbonledger init node --dir /var/lib/carbonledger/data --name wuhan-1 --site Wuhan --p2p /ip4/10.1.2.3/tcp/7001
  carbonledger init genesis @lines.txt --chain-id cn-ets --party 'mee:ministry:Ministry:ed25519:…' \
    --log-origin ledger.example/log --log-key-file origin.key --bundle network.bundle`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.validators == 0 {
				var names []string
				for _, c := range cmd.Commands() {
					names = append(names, c.Name())
				}
				return exit.Usage(fmt.Errorf("init needs --all N or a command: %s", strings.Join(names, ", ")))
			}
			return initAll(cmd, g, &o)
		},
	}
	o.addFlags(cmd)
	cmd.AddCommand(newInitNodeCommand(g), newInitServiceCommand(g), newInitPartyCommand(g))
	cmd.AddCommand(newInitGenesisCommand(g), newInitJoinCommand(g), newInitAddressCommand(g))
	cmd.AddCommand(newRotationCommands(g)...)
	return cmd
}

func newInitNodeCommand(g *access.Flags) *cobra.Command {
	var dir, nodeKey, cosignKey string
	var o datadir.Options
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Create a validator's data directory on its own machine (operator)",
		Long: `Make a validator's data directory: a random incarnation, and the node key, the
cosigning key and the TLS key, encrypted with a passphrase. Prints one line for whoever
writes the genesis document or admits the validator. The line holds no secret.

With --signer, the node key and the cosigning key are Ed25519 keys of that program, and
the directory holds only their public keys. The TLS key is always a file.

Repeated with the same arguments, it checks the keys and prints the current line, also while the
validator runs. An empty directory always gets a new incarnation.

Never copy the directory to a second machine, and never run it from a backup: a
validator that forgot what it voted would vote twice. Make a new one instead.`,
		Example: "  sudo carbonledger init node --dir /var/lib/carbonledger/data --name wuhan-1 --site Wuhan --p2p /ip4/10.1.2.3/tcp/7001",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			// Before anything is written.
			for _, c := range []struct {
				flag string
				err  error
			}{{"--name", genesis.CheckName(o.Name)}, {"--site", genesis.CheckName(o.Site)}, {"--p2p", genesis.CheckAddress(o.P2PAddress)}} {
				if c.err != nil {
					return exit.Usage(fmt.Errorf("%s %w", c.flag, c.err))
				}
			}
			if err := ceremony.CheckDialable(o.P2PAddress); err != nil {
				fmt.Fprintln(cmd.ErrOrStderr(), "carbonledger: warning:", err) // a sole validator works with it
			}
			if o.NodeKey, err = externalKey(cmd, g, "node-key", nodeKey); err != nil {
				return err
			}
			if o.CosignKey, err = externalKey(cmd, g, "cosign-key", cosignKey); err != nil {
				return err
			}
			if v, err := datadir.ReadLine(dir); err == nil {
				return repeatInitNode(cmd, g, dir, v, &o)
			}
			if _, err := generatePassphrase(cmd); err != nil {
				return err
			}
			if o.Passphrase, err = access.ReadPassphrase(cmd, "the keys in "+dir, true); err != nil {
				return err
			}
			var v tx.Validator
			err = asOwner(dir, func(dir string) (err error) {
				v, err = datadir.Create(dir, o)
				return err
			})
			if err != nil {
				return err
			}
			return printLine(cmd, g, dir, &v)
		},
	}
	f := cmd.Flags()
	f.StringVar(&dir, "dir", "", "data directory to make; at first it must not exist, or be empty (lost+found is ignored)")
	f.StringVar(&o.Name, "name", "", "name of the validator, such as wuhan-1")
	f.StringVar(&o.Site, "site", "", "city of the validator, such as Wuhan: losing a site must not lose the majority")
	f.StringVar(&o.P2PAddress, "p2p", "", "multiaddr at which the other validators reach this one, such as /dns4/wuhan-1.example/tcp/7001")
	f.StringVar(&nodeKey, "node-key", "node", "`NAME` of the node key in --signer")
	f.StringVar(&cosignKey, "cosign-key", "cosign", "`NAME` of the cosigning key in --signer")
	access.AddPassphraseFlags(cmd, &o.Keys)
	addGeneratePassphraseFlag(cmd)
	for _, name := range []string{"dir", "name", "site", "p2p"} {
		_ = cmd.MarkFlagRequired(name)
	}
	return cmd
}

// repeatInitNode prints the descriptor of an existing directory, if these options would have created it.
func repeatInitNode(cmd *cobra.Command, g *access.Flags, dir string, v tx.Validator, o *datadir.Options) error {
	sameKey := func(external *tx.PrivateKey, file string, public []byte) bool {
		return keyfile.IsLink(file) == (external != nil) && (external == nil || bytes.Equal(external.Public().Key, public))
	}
	var other string
	switch {
	case v.Name != o.Name:
		other = "the name " + v.Name
	case v.Site != o.Site:
		other = "the site " + v.Site
	case v.Address != o.P2PAddress:
		other = "the address " + v.Address + `, which "init address" changes`
	case !sameKey(o.NodeKey, datadir.NodeKeyFile(dir), v.NodeKey):
		other = "another node key"
	case !sameKey(o.CosignKey, datadir.CosignKeyFile(dir), v.CosignKey):
		other = "another cosigning key"
	}
	if other != "" {
		return fmt.Errorf("%s is not empty: it holds a validator with %s; a node's identity is never overwritten, "+
			"so repeat its arguments or choose another directory", dir, other)
	}
	passphrase, err := access.NodePassphrase(cmd, dir)
	if err != nil {
		return err
	}
	if passphrase == "" {
		return fmt.Errorf("%s is not empty: it holds keys without a passphrase; choose another directory", dir)
	}
	if _, err := datadir.Verify(dir, passphrase); err != nil {
		return err
	}
	return printLine(cmd, g, dir, &v)
}

const generatePassphraseFlag = "generate-passphrase"

func addGeneratePassphraseFlag(cmd *cobra.Command) {
	cmd.Flags().Bool(generatePassphraseFlag, false,
		"for new keys, write a random passphrase to --passphrase-file if that file does not exist")
}

// generatePassphrase carries out --generate-passphrase, and returns the file if it created one.
func generatePassphrase(cmd *cobra.Command) (string, error) {
	path := cmd.Flag(access.PassphraseFlag).Value.String()
	if wanted, _ := cmd.Flags().GetBool(generatePassphraseFlag); !wanted || ceremony.Exists(path) {
		return "", nil
	}
	if path == "" {
		return "", exit.Usage(errors.New("--generate-passphrase needs --passphrase-file, the file to write"))
	}
	return path, durable.Create(path, []byte(rand.Text()+"\n"), 0o600)
}

// externalKey returns the key of --signer that a flag names, or nil if there is no signer.
func externalKey(cmd *cobra.Command, g *access.Flags, flag, name string) (*tx.PrivateKey, error) {
	if g.Signer == "" && !cmd.Flags().Changed(flag) {
		return nil, nil
	}
	key, err := access.OpenKey(cmd, access.SignerPrefix+strings.TrimPrefix(name, access.SignerPrefix))
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	return &key, nil
}

// printLine shows a validator's public line.
func printLine(cmd *cobra.Command, g *access.Flags, dir string, v *tx.Validator) error {
	if !g.JSON {
		_, err := fmt.Fprintln(cmd.OutOrStdout(), datadir.FormatLine(*v))
		return err
	}
	r := output.Record{Title: "validator"}
	r.Add("dir", dir)
	r.Add("line", datadir.FormatLine(*v))
	addValidator(&r, v)
	return r.Print(cmd.OutOrStdout(), true)
}

func addValidator(r *output.Record, v *tx.Validator) {
	public := func(key []byte) string { return tx.PublicKey{Scheme: tx.Ed25519, Key: key}.String() }
	r.Add("name", v.Name)
	r.Add("site", v.Site)
	r.Add("address", v.Address)
	r.Add("node_key", public(v.NodeKey))
	r.Add("cosign_key", public(v.CosignKey))
	r.Add("incarnation_sha256", v.IncarnationSha256)
	r.Add("tls_key_sha256", v.TlsKeySha256)
}

// printFounding says what a new document is, so that everybody can compare.
func printFounding(cmd *cobra.Command, asJSON bool, path string, d *genesis.Document) error {
	r := FoundingRecord(path, d)
	return r.Print(cmd.OutOrStdout(), asJSON)
}

// FoundingRecord shows what a genesis document says.
func FoundingRecord(path string, d *genesis.Document) output.Record {
	f := d.Founding()
	r := output.Record{Title: "genesis"}
	r.Add("genesis", path)
	r.Add("genesis_hash", d.Hash().String())
	r.Add("chain_id", f.ChainID)
	r.Add("clock", d.Clock)
	r.Add("free_transfers", f.FreeTransfers)
	r.Add("log", f.LogOrigin)
	if f.LogOrigin == "" {
		r.Add("warning", warning.NoLog().String())
	}
	r.Add("validators", len(f.Validators))
	r.Add("dishonest_voters_to_undo_a_receipt", doublesign.VotersToFork(len(voterchain.VotersOf(f.Validators))))
	r.Add("parties", len(f.Parties))
	r.Add("instruments", len(f.Instruments))
	return r
}
