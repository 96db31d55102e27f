package access

import (
	"crypto/rand"
	"errors"
	"fmt"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/internal/sm2der"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

func newKeysImportCommand(g *Flags) *cobra.Command {
	var o keyfile.Options
	cmd := &cobra.Command{
		Use:   "import PRIVATE FILE",
		Short: "Make a key file from an SM2 private key of OpenSSL (anyone)",
		Long: `Write the SM2 private key in PRIVATE (unencrypted PKCS #8 or SEC 1, as PEM or DER) to
the new key file FILE, and print its public key. PRIVATE is left as it is.`,
		Example: "  carbonledger keys import private.pem plant.key",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			secret, err := readConverted(args[0], sm2der.PrivateKey)
			if err != nil {
				return err
			}
			key, err := tx.NewPrivateKey(tx.SM2, secret)
			if err != nil {
				return exit.Usage(fmt.Errorf("%s: %w", args[0], err))
			}
			passphrase, err := ReadPassphrase(cmd, args[1], true)
			if err != nil {
				return err
			}
			if err := keyfile.Write(args[1], key, passphrase, o); err != nil {
				return err
			}
			return printKey(cmd, g, args[1], key.Public().String())
		},
	}
	AddPassphraseFlags(cmd, &o)
	return cmd
}

// sm2Option makes OpenSSL sign with the user ID that the ledger verifies with.
const sm2Option = "-pkeyopt distid:1234567812345678"

func newKeysConvertCommand(g *Flags) *cobra.Command {
	var proof bool
	cmd := &cobra.Command{
		Use:   "convert PUBLIC [SIGNATURE]",
		Short: "Convert an SM2 public key and signature of OpenSSL to the ledger's form (anyone)",
		Long: `Print an SM2 public key from OpenSSL or a hardware module in the ledger's form, sm2:KEY.
PUBLIC is a file with a SubjectPublicKeyInfo or a point, as PEM, hexadecimal or binary.

With a file that holds a DER signature, print sm2:KEY:SIGNATURE, where the signature is
r and s in 64 bytes. This is the form that "account open" and "key add" take. --proof
first verifies that the signature proves the key for --party on the network of --genesis.

The signer must use the standard user ID. OpenSSL 3 does so only with
` + sm2Option + ".",
		Example: "  carbonledger keys convert public.pem proof.der --proof --party plant --genesis genesis.toml",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if proof && (len(args) < 2 || g.Party == "") {
				return exit.Usage(errors.New("--proof needs a SIGNATURE file and --party"))
			}
			p := tx.ProvenKey{Key: tx.PublicKey{Scheme: tx.SM2}}
			if p.Key.Key, err = readConverted(args[0], sm2der.PublicKey); err != nil {
				return err
			}
			if err := p.Key.Validate(); err != nil {
				return exit.Usage(fmt.Errorf("%s: %w", args[0], err))
			}
			text, r := p.Key.String(), output.Record{Title: "key"}
			r.Add("public", text)
			if len(args) == 2 {
				if p.Proof, err = readConverted(args[1], sm2der.Signature); err != nil {
					return err
				}
				text = formatProvenKey(&p)
				r.Add("signature", p.Proof)
			}
			if proof {
				if err := g.verifyProof(p); err != nil {
					return err
				}
			}
			if g.JSON {
				return r.Print(cmd.OutOrStdout(), true)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.Flags().BoolVar(&proof, "proof", false, "verify the signature as the key's proof for --party")
	return cmd
}

func readConverted(path string, convert func([]byte) ([]byte, error)) ([]byte, error) {
	b, err := limited.ReadFile(path, limited.MaxSecretBytes)
	if err != nil {
		return nil, err
	}
	if b, err = convert(b); err != nil {
		return nil, exit.Usage(fmt.Errorf("%s: %w", path, err))
	}
	return b, nil
}

// verifyProof checks a proof with the validators' own code: inside a transaction, here signed by a throwaway key.
func (g *Flags) verifyProof(p tx.ProvenKey) error {
	f, err := g.Founding()
	if err != nil {
		return err
	}
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		return err
	}
	raw, err := tx.NewTransaction(f.Hash, &tx.Body{ChainId: f.ChainID, Party: g.Party, Reference: "proof", Operations: []tx.Operation{
		{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: p}}},
	}}, key)
	if err != nil {
		return err
	}
	_, err = tx.NewVerifier(f.Hash).Verify(raw)
	if r, ok := errors.AsType[*tx.Rejection](err); ok && r.Reason == tx.BadProof {
		return fmt.Errorf("the signature does not prove this key for %s on chain %s: check the signed message, and sign with %s",
			g.Party, f.ChainID, sm2Option)
	}
	return err
}
