package access

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

func NewKeysCommand(g *Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "keys",
		Short: "Create and inspect keys",
		Long: `Create and inspect keys. A key file holds one private key, encrypted with a passphrase,
and its public key in plain text. Keys in a hardware security module are used through
--signer: write signer:NAME wherever a command takes a key file.

A key is assigned to a party by the genesis document, "account open" or "key add".
The last two need the proof that "keys prove" prints.`,
	}
	cmd.AddCommand(newKeysNewCommand(g), newKeysShowCommand(g), newKeysProveCommand(g), newKeysPassphraseCommand(g))
	cmd.AddCommand(newKeysImportCommand(g), newKeysConvertCommand(g), newKeysListCommand(g), newKeysLinkCommand(g))
	cmd.AddCommand(newKeysWrapCommand(g))
	return cmd
}

func newKeysNewCommand(g *Flags) *cobra.Command {
	var scheme string
	var o keyfile.Options
	cmd := &cobra.Command{
		Use:     "new FILE",
		Short:   "Create a key and print its public key (anyone)",
		Example: "  carbonledger keys new registry.key --scheme sm2",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := tx.ParseScheme(scheme)
			if err != nil {
				return exit.Usage(fmt.Errorf("--scheme: %w", err))
			}
			key, err := tx.GenerateKey(s, rand.Reader)
			if err != nil {
				return err
			}
			passphrase, err := ReadPassphrase(cmd, args[0], true)
			if err != nil {
				return err
			}
			if err := keyfile.Write(args[0], key, passphrase, o); err != nil {
				return err
			}
			return printKey(cmd, g, args[0], key.Public().String())
		},
	}
	cmd.Flags().StringVar(&scheme, "scheme", "ed25519", "ed25519, or sm2 (GB/T 32918, with SM3)")
	AddPassphraseFlags(cmd, &o)
	return cmd
}

func printKey(cmd *cobra.Command, g *Flags, file, public string) error {
	if !g.JSON {
		_, err := fmt.Fprintln(cmd.OutOrStdout(), public)
		return err
	}
	protected := false
	if _, external := signerKeyName(file); !external {
		var err error
		if protected, err = keyfile.Protected(file); err != nil {
			return err
		}
	}
	r := output.Record{Title: "key"}
	r.Add("file", file)
	r.Add("public", public)
	r.Add("protected", protected)
	return r.Print(cmd.OutOrStdout(), true)
}

func newKeysShowCommand(g *Flags) *cobra.Command {
	var origin string
	cmd := &cobra.Command{
		Use:   "show FILE",
		Short: "Print the public key of a key file, without its passphrase (anyone)",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			public, err := PublicKey(cmd, args[0])
			if err != nil {
				return err
			}
			if origin == "" {
				return printKey(cmd, g, args[0], public.String())
			}
			if public.Scheme != tx.Ed25519 {
				return exit.Usage(fmt.Errorf("--log-origin: a log's key is Ed25519, and %s is not: make another key", args[0]))
			}
			return printKey(cmd, g, args[0], proof.OriginVKey(origin, public.Key))
		},
	}
	cmd.Flags().StringVar(&origin, "log-origin", "", "print it in the form that a witness needs for the log with this `NAME`")
	return cmd
}

func newKeysProveCommand(g *Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "prove FILE",
		Short: "Print a key's proof of possession for a party (anyone)",
		Long: `Print a public key with the proof that its holder wants it to act for --party. The output
is one word, for "account open" and "key add". It is valid only for this party on this
network (--genesis).`,
		Example: "  carbonledger keys prove plant.key --genesis genesis.toml --party 91420000MA49",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if g.Party == "" {
				return exit.Usage(errors.New("give --party ID: a proof is for one party"))
			}
			if err := genesis.CheckName(g.Party); err != nil {
				return exit.Usage(fmt.Errorf("--party %w", err))
			}
			f, err := g.Founding()
			if err != nil {
				return err
			}
			key, err := OpenKey(cmd, args[0])
			if err != nil {
				return err
			}
			proven, err := tx.ProveKey(f.Hash, g.Party, key)
			if err != nil {
				return err
			}
			if !g.JSON {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), formatProvenKey(&proven))
				return err
			}
			r := output.Record{Title: "proof"}
			r.Add("party", g.Party)
			r.Add("chain_id", f.ChainID)
			r.Add("genesis_hash", f.Hash.String())
			r.Add("public", proven.Key.String())
			r.Add("proof", proven.Proof)
			r.Add("proven", formatProvenKey(&proven))
			return r.Print(cmd.OutOrStdout(), true)
		},
	}
	cmd.Flags().String(PassphraseFlag, "", "file with the passphrase of the key file")
	return cmd
}

// formatProvenKey is a key and its proof as one word: SCHEME:KEY:PROOF, both in
// hexadecimal.
func formatProvenKey(p *tx.ProvenKey) string {
	return p.Key.String() + ":" + hex.EncodeToString(p.Proof)
}

// ParseProvenKey reads what formatProvenKey shows. It does not check the proof:
// the ledger does.
func ParseProvenKey(s string) (tx.ProvenKey, error) {
	bad := fmt.Errorf("%q is not a key with its proof: use what \"carbonledger keys prove\" printed", s)
	cut := strings.LastIndexByte(s, ':')
	if strings.Count(s, ":") != 2 {
		return tx.ProvenKey{}, bad
	}
	public, err := tx.ParsePublicKey(s[:cut])
	if err != nil {
		return tx.ProvenKey{}, err
	}
	proof, err := hex.DecodeString(s[cut+1:])
	if err != nil || len(proof) != 64 {
		return tx.ProvenKey{}, bad
	}
	return tx.ProvenKey{Key: public, Proof: proof}, nil
}

func newKeysPassphraseCommand(g *Flags) *cobra.Command {
	var o keyfile.Options
	cmd := &cobra.Command{
		Use:   "passphrase FILE",
		Short: "Change the passphrase of a key file (anyone)",
		Long: `Change the passphrase of a key file, or give one to a key that has none. Copies
made before, in backups too, keep the old one: if it may be known to others, add
another key and revoke this one.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			passphrase, err := keyPassphrase(cmd, args[0])
			if err != nil {
				return err
			}
			public, secret, err := keyfile.ReadSecret(args[0], passphrase)
			if err != nil {
				return err
			}
			next, err := readPassphraseFrom(cmd, newPassphraseFlag, newPassphraseVariable, "the new passphrase of "+args[0], true)
			if err != nil {
				return err
			}
			if err := keyfile.ReplaceSecret(args[0], public, secret, next, o); err != nil {
				return err
			}
			return printKey(cmd, g, args[0], public)
		},
	}
	AddPassphraseFlags(cmd, &o)
	cmd.Flags().String(newPassphraseFlag, "", "file with the new passphrase (else "+newPassphraseVariable+", else it is asked for)")
	return cmd
}
