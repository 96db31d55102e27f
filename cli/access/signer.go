package access

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/asowner"
	"carbonledger/cli/output"
	"carbonledger/internal/signer"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

const (
	// SignerFlag names the program that holds external keys.
	SignerFlag        = "signer"
	signerTimeoutFlag = "signer-timeout"
	// SignerPrefix, followed by a key's name, stands for a key of that program wherever a key file is expected.
	// By itself it stands for the program's only key.
	SignerPrefix = "signer:"
)

// signers are the programs of one run of the CLI, by command line.
type signers struct {
	ctx      context.Context
	mu       sync.Mutex
	programs map[string]*signer.Program
}

type signersKey struct{}

// WithSigners returns a context whose commands share their signer, and a function that stops it.
func WithSigners(ctx context.Context) (context.Context, func()) {
	s := &signers{ctx: ctx, programs: map[string]*signer.Program{}}
	return context.WithValue(ctx, signersKey{}, s), func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, p := range s.programs {
			p.Close()
		}
	}
}

// SignerSettings returns the values of --signer and --signer-timeout.
func SignerSettings(cmd *cobra.Command) (command string, timeout time.Duration) {
	// A command without these flags has no signer.
	command, _ = cmd.Flags().GetString(SignerFlag)
	timeout, _ = cmd.Flags().GetDuration(signerTimeoutFlag)
	return command, timeout
}

// Signer returns the program of --signer, or nil if there is none. It starts when a key is needed.
func Signer(cmd *cobra.Command) (keyfile.Signer, error) {
	if command, _ := SignerSettings(cmd); command == "" {
		return nil, nil
	}
	return signerProgram(cmd)
}

// signerProgram adds env to the environment of a program that is not in use yet.
func signerProgram(cmd *cobra.Command, env ...string) (*signer.Program, error) {
	command, timeout := SignerSettings(cmd)
	if command == "" {
		return nil, exit.Usage(errors.New("give --signer PROGRAM: the program that holds the key"))
	}
	s, ok := cmd.Context().Value(signersKey{}).(*signers)
	if !ok {
		return nil, errors.New("--signer needs a context from access.WithSigners")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.programs[command] == nil {
		p, err := signer.New(signer.Config{Command: command, Env: env, Timeout: timeout, Context: s.ctx, Stderr: cmd.ErrOrStderr()})
		if err != nil {
			return nil, exit.Usage(err)
		}
		s.programs[command] = p
	}
	return s.programs[command], nil
}

// signerKeyName reads signer:NAME. A file of that name wins, as it did before there were signers.
func signerKeyName(path string) (name string, ok bool) {
	if name, ok = strings.CutPrefix(path, SignerPrefix); !ok {
		return "", false
	}
	_, err := os.Lstat(path)
	return name, name == "" || err != nil
}

func signerKey(cmd *cobra.Command, name string) (tx.PrivateKey, error) {
	p, err := signerProgram(cmd)
	if err != nil {
		return tx.PrivateKey{}, err
	}
	return p.Named(name)
}

// IsExternal reports whether path is signer:NAME or a link to an external key.
func IsExternal(path string) bool {
	_, named := signerKeyName(path)
	return named || keyfile.IsLink(path)
}

// PublicKey returns the public half of what OpenKey would open. It asks for no passphrase.
func PublicKey(cmd *cobra.Command, path string) (tx.PublicKey, error) {
	if name, ok := signerKeyName(path); ok {
		key, err := signerKey(cmd, name)
		return key.Public(), err
	}
	return keyfile.ReadPublic(path)
}

func newKeysListCommand(g *Flags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the keys of an external signer (anyone)",
		Example: `  carbonledger keys list --signer "carbonledger-pkcs11 --module /usr/lib/softhsm/libsofthsm2.so"`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := signerProgram(cmd, "CARBONLEDGER_SIGNER_EXPLAIN=1")
			if err != nil {
				return err
			}
			keys, err := p.Keys()
			if err != nil {
				return err
			}
			table, records := output.Table{Columns: []string{"name", "public"}}, make([]output.Record, len(keys))
			for i, k := range keys {
				table.Row(k.Name, k.Public.String())
				records[i].Add("name", k.Name)
				records[i].Add("public", k.Public.String())
			}
			if !g.JSON {
				return table.PrintRows(cmd.OutOrStdout())
			}
			r := output.Record{Title: "signer"}
			r.Add("keys", records)
			return r.Print(cmd.OutOrStdout(), true)
		},
	}
}

func newKeysLinkCommand(g *Flags) *cobra.Command {
	return &cobra.Command{
		Use:   "link NAME FILE",
		Short: "Write a key file that links to a key of an external signer (anyone)",
		Long: `Write the new key file FILE for the key NAME of --signer, and print its public key. The
file holds no secret and does not name the program: a command that signs with it needs
--signer too. Use it for a validator's origin.key, or to pin a key whose name may change.`,
		Example: `  sudo carbonledger keys link log /var/lib/carbonledger/data/origin.key --signer "$SIGNER"`,
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := signerKey(cmd, strings.TrimPrefix(args[0], SignerPrefix))
			if err != nil {
				return err
			}
			// A link that root writes into a validator's directory must be readable by the validator.
			path, err := filepath.Abs(args[1])
			if err == nil {
				err = asowner.Do(filepath.Dir(path), func() error { return keyfile.Write(path, key, "", keyfile.Options{}) })
			}
			if err != nil {
				return fmt.Errorf("write the link: %w", err)
			}
			return printKey(cmd, g, args[1], key.Public().String())
		},
	}
}
