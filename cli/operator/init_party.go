package operator

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

// keyMaker provides the keys of a repeatable command.
type keyMaker struct {
	options keyfile.Options
	scheme  tx.KeyScheme
	// result is the file that the command writes, if any. Once it exists, a new key cannot be the one that it lists.
	result string
}

// open opens a key, or creates its file if there is none.
func (m *keyMaker) open(cmd *cobra.Command, path string) (key tx.PrivateKey, err error) {
	if access.IsExternal(path) || ceremony.Exists(path) {
		return access.OpenKey(cmd, path)
	}
	if ceremony.Exists(m.result) {
		return key, fmt.Errorf("%s exists, but the key %s does not: repeat the earlier arguments, or restore the key",
			m.result, path)
	}
	passphrase, err := access.ReadPassphrase(cmd, "the new key "+path, true)
	if err != nil {
		return key, err
	}
	if key, err = tx.GenerateKey(m.scheme, rand.Reader); err != nil {
		return key, err
	}
	return key, keyfile.Write(path, key, passphrase, m.options)
}

// personKeys returns the public keys of --person.
func (m *keyMaker) personKeys(cmd *cobra.Command, persons []string) (all []string, err error) {
	for _, person := range persons {
		var public tx.PublicKey
		if strings.HasPrefix(person, "ed25519:") || strings.HasPrefix(person, "sm2:") {
			if public, err = tx.ParsePublicKey(person); err != nil {
				return nil, exit.Usage(fmt.Errorf("--person: %w", err))
			}
		} else {
			key, err := m.open(cmd, person)
			if err != nil {
				return nil, err
			}
			public = key.Public()
		}
		if cmd.Flags().Changed("scheme") && public.Scheme != m.scheme {
			return nil, fmt.Errorf("%s is not a key of --scheme: name another file, or leave the flag out", person)
		}
		if slices.Contains(all, public.String()) {
			return nil, exit.Usage(fmt.Errorf("--person %s repeats a key: give each person their own", person))
		}
		all = append(all, public.String())
	}
	return all, nil
}

func newInitPartyCommand(g *access.Flags) *cobra.Command {
	var keys keyMaker
	var persons []string
	var scheme string
	cmd := &cobra.Command{
		Use:   "party ID:ROLE:NAME [@FILE…]",
		Short: "Write the one file that a founding institution sends out (anyone)",
		Long: `Write an institution's founder file, for "init genesis --founder". It has the public keys of its
persons, and the lines that "init node" and "init service" printed on its machines, read from each
@FILE. It holds no secret. Keep a copy, with which "init join" checks the genesis document.

--person is a key file, which is created if it does not exist; signer:NAME; or the public key of
a person who made it elsewhere. At a terminal, each person types a passphrase of their own.`,
		Example: `  carbonledger init party 'registry:registry:Carbon Registry' @wuhan-1.line @documents.line \
    --person registry.key --person registry-2.key --out registry.founder`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if keys.scheme, err = tx.ParseScheme(scheme); err != nil {
				return exit.Usage(fmt.Errorf("--scheme: %w", err))
			}
			if err := checkPartyArgument(args[0]); err != nil {
				return exit.Usage(fmt.Errorf("the party %q: %w", args[0], err))
			}
			var text string
			for _, argument := range args[1:] {
				lines, err := ceremony.Expand(argument)
				if err != nil {
					return err
				}
				if strings.TrimSpace(lines) == "" {
					return fmt.Errorf(`%q is empty: repeat "init node" or "init service" on its machine`, argument)
				}
				text += strings.TrimSpace(lines) + "\n"
			}
			public, err := keys.personKeys(cmd, persons)
			if err != nil {
				return err
			}
			text += fmt.Sprintf("%s %s:%s\n", ceremony.PartyTag, args[0], strings.Join(public, ","))
			founder, err := ceremony.ParseFounder(text)
			if err != nil {
				return err
			}
			if err := ceremony.WriteOnce(ceremony.File{Path: keys.result, Content: []byte(text)}); err != nil {
				return err
			}
			r := output.Record{Title: "founder"}
			r.Add("file", keys.result)
			r.Add("party", founder.Party.Id)
			r.Add("person_keys", public)
			r.Add("validators", len(founder.Validators))
			r.Add("services", len(founder.Party.Keys)-len(public))
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	f := cmd.Flags()
	f.StringArrayVar(&persons, "person", nil, "`KEY` of one person (repeatable); an institution needs two")
	f.StringVar(&scheme, "scheme", "ed25519", "scheme of new keys: ed25519 or sm2")
	f.StringVar(&keys.result, "out", "", "`FILE` to write")
	access.AddPassphraseFlags(cmd, &keys.options)
	_ = cmd.MarkFlagRequired("person")
	_ = cmd.MarkFlagRequired("out")
	return cmd
}

// checkPartyArgument finds a mistake in ID:ROLE:NAME before anybody types a passphrase.
func checkPartyArgument(party string) error {
	parts := strings.SplitN(party, ":", 3)
	if len(parts) != 3 || parts[2] == "" || strings.ContainsAny(party, "\r\n") {
		return errors.New("use ID:ROLE:NAME, such as mee:ministry:Ministry")
	}
	role, _, _ := strings.Cut(parts[1], "@")
	_, err := parse.Role(role)
	return errors.Join(genesis.CheckName(parts[0]), err)
}
