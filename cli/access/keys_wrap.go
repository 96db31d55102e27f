package access

import (
	"fmt"
	"os"

	"carbonledger/cli/internal/ceremony"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

func newKeysWrapCommand(g *Flags) *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "wrap KEY LINE…",
		Short: "Encrypt a log key to validators, for the way to their machines (anyone)",
		Long: `Encrypt the log key in the file KEY to the node keys of validators' lines. @FILE reads lines from
a file. Only those validators can decrypt it, with "init log-key", so first confirm each line with
its operator. A node key in an HSM cannot decrypt.

With --genesis the result also has that document, and is a bundle for "init join". A founding
party's key is then refused.`,
		Example: "  carbonledger keys wrap origin.key @beijing-2.line --genesis genesis.toml --out beijing-2.bundle",
		Args:    cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			validators, err := ceremony.ReadLines(args[1:])
			if err != nil {
				return err
			}
			key, err := OpenKey(cmd, args[0])
			if err != nil {
				return err
			}
			var b ceremony.Bundle
			if g.Genesis != "" {
				if err := refusePartyKey(g, args[0], key.Public()); err != nil {
					return err
				}
				if b.Genesis, err = os.ReadFile(g.Genesis); err != nil {
					return err
				}
			}
			if b.WrappedKey, err = ceremony.Wrap(key, validators); err != nil {
				return err
			}
			if err := durable.Create(out, b.Bytes(), 0o644); err != nil {
				return err
			}
			return printKey(cmd, g, args[0], key.Public().String())
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "`FILE` to write; it must not exist")
	cmd.Flags().String(PassphraseFlag, "", "file with the passphrase of the key file")
	_ = cmd.MarkFlagRequired("out")
	return cmd
}

// refusePartyKey keeps a mistaken file name from disclosing a person's key to validators.
func refusePartyKey(g *Flags, path string, public tx.PublicKey) error {
	f, err := g.Founding()
	if err != nil {
		return err
	}
	for _, p := range f.Parties {
		for _, k := range p.Keys {
			if k.Key.Equal(&public) {
				return fmt.Errorf("%s is a key of the party %s: name the file of the log key", path, p.Id)
			}
		}
	}
	return nil
}
