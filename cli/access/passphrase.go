package access

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"unicode/utf8"

	"carbonledger/cli/exit"
	"carbonledger/internal/textfile"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// Where a passphrase may come from instead of the terminal: files that flags
// name, and environment variables for services.
const (
	PassphraseFlag        = "passphrase-file"
	passphraseVariable    = "CARBONLEDGER_PASSPHRASE"
	newPassphraseFlag     = "new-passphrase-file"
	newPassphraseVariable = "CARBONLEDGER_NEW_PASSPHRASE"
)

// ReadPassphrase takes a passphrase from --passphrase-file, from the
// environment, or from the terminal, twice where confirm asks for it: for a new one.
func ReadPassphrase(cmd *cobra.Command, what string, confirm bool) (string, error) {
	return readPassphraseFrom(cmd, PassphraseFlag, passphraseVariable, "the passphrase of "+what, confirm)
}

func readPassphraseFrom(cmd *cobra.Command, flag, variable, what string, confirm bool) (string, error) {
	if f := cmd.Flags().Lookup(flag); f != nil && f.Value.String() != "" {
		s, _, err := passphraseIn(f.Value.String())
		if err != nil {
			return "", fmt.Errorf("read %s: %w", what, err)
		}
		return goodEnough(s, what, confirm)
	}
	if s, ok := os.LookupEnv(variable); ok {
		return goodEnough(s, what, confirm)
	}
	in, ok := cmd.InOrStdin().(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) {
		return "", exit.Usage(fmt.Errorf("%s is needed and there is no terminal: give --%s, or set %s", what, flag, variable))
	}
	first, err := ask(cmd.Context(), cmd.ErrOrStderr(), in, strings.ToUpper(what[:1])+what[1:]+": ")
	if err != nil {
		return "", err
	}
	if confirm {
		second, err := ask(cmd.Context(), cmd.ErrOrStderr(), in, "The same again: ")
		if err != nil {
			return "", err
		}
		if first != second {
			return "", errors.New("the two passphrases differ: nothing was written")
		}
	}
	return goodEnough(first, what, confirm)
}

// passphraseIn reads a file. A group may read it, such as that of a service; not every
// user of the machine. It returns the passphrase as one would type it, and the file's own bytes.
func passphraseIn(path string) (typed, raw string, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", "", err
	}
	if mode := info.Mode(); mode.IsRegular() && mode.Perm()&0o007 != 0 && runtime.GOOS != "windows" {
		return "", "", fmt.Errorf("%s can be read or changed by every user of this machine (mode %04o): run chmod 600 %s, and if others use the machine, change the passphrase", path, mode.Perm(), path)
	}
	b, err := limited.ReadFile(path, limited.MaxSecretBytes)
	return strings.TrimRight(string(textfile.DecodeIfText(b)), " \t\r\n"), strings.TrimRight(string(b), "\r\n"), err
}

// existingPassphrase returns the passphrase of a key file. Earlier releases encrypted with a passphrase file's own
// bytes, byte order mark included, so these are used if the text does not open the key.
func existingPassphrase(cmd *cobra.Command, what, keyFile string) (string, error) {
	f := cmd.Flags().Lookup(PassphraseFlag)
	if f == nil || f.Value.String() == "" {
		return ReadPassphrase(cmd, what, false)
	}
	what = "the passphrase of " + what
	typed, raw, err := passphraseIn(f.Value.String())
	if err != nil {
		return "", fmt.Errorf("read %s: %w", what, err)
	}
	if typed != raw {
		if _, _, err := keyfile.ReadSecret(keyFile, typed); errors.Is(err, keyfile.ErrPassphrase) {
			typed = raw
		}
	}
	return goodEnough(typed, what, false)
}

// ask reads a line without showing it. Ctrl-C ends it, and leaves the terminal
// as it was.
func ask(ctx context.Context, to io.Writer, in *os.File, prompt string) (string, error) {
	before, err := term.GetState(int(in.Fd()))
	if err != nil {
		return "", fmt.Errorf("read the passphrase: %w", err)
	}
	type answer struct {
		line []byte
		err  error
	}
	answers := make(chan answer, 1)
	fmt.Fprint(to, prompt)
	go func() {
		line, err := term.ReadPassword(int(in.Fd()))
		answers <- answer{line, err}
	}()
	select {
	case a := <-answers:
		fmt.Fprintln(to)
		if a.err != nil {
			return "", fmt.Errorf("read the passphrase: %w", a.err)
		}
		return string(a.line), nil
	case <-ctx.Done():
		// The reader stays behind; the process ends soon.
		fmt.Fprintln(to)
		return "", errors.Join(errors.New("interrupted: nothing was done"), term.Restore(int(in.Fd()), before))
	}
}

// leastPassphrase is how many characters a new passphrase has at least.
const leastPassphrase = 12

// goodEnough refuses what is empty, and new passphrases that are soon guessed. Old ones
// open their keys as before.
func goodEnough(s, what string, isNew bool) (string, error) {
	switch n := utf8.RuneCountInString(s); {
	case n == 0:
		return "", exit.Usage(fmt.Errorf("%s is empty", what))
	case isNew && n < leastPassphrase:
		return "", exit.Usage(fmt.Errorf("%s has %d characters: give at least %d, such as several unrelated words", what, n, leastPassphrase))
	}
	return s, nil
}

// NodePassphrase asks only if the node's keys need one.
func NodePassphrase(cmd *cobra.Command, dir string) (string, error) {
	if _, err := datadir.ReadLine(dir); err != nil {
		return "", err
	}
	protected, err := datadir.Protected(dir)
	if errors.Is(err, os.ErrNotExist) && datadir.SecretFile(dir) != datadir.NodeKeyFile(dir) {
		return ReadPassphrase(cmd, "the keys in "+dir, true) // the TLS key is lost, and all others are external
	}
	if err != nil || !protected {
		return "", err
	}
	return existingPassphrase(cmd, "the keys in "+dir, datadir.SecretFile(dir))
}

// OpenKey opens each key once, so that a command that reads and then signs asks for one passphrase.
func (g *Flags) OpenKey(cmd *cobra.Command, path string) (key tx.PrivateKey, err error) {
	if key, open := g.keys[path]; open {
		return key, nil
	}
	if key, err = OpenKey(cmd, path); err != nil {
		return key, err
	}
	if g.keys == nil {
		g.keys = map[string]tx.PrivateKey{}
	}
	g.keys[path] = key
	return key, nil
}

// OpenKey reads a key file and asks for its passphrase if it has one. If path is signer:NAME, or a file that links to
// an external key, the key signs through the program of --signer, which runs until the command ends.
func OpenKey(cmd *cobra.Command, path string) (key tx.PrivateKey, err error) {
	if name, ok := signerKeyName(path); ok {
		return signerKey(cmd, name)
	}
	passphrase, err := keyPassphrase(cmd, path)
	if err != nil {
		return key, err
	}
	signer, err := Signer(cmd)
	if err != nil {
		return key, err
	}
	return keyfile.Open(path, passphrase, signer)
}

// keyPassphrase is empty where the key needs none.
func keyPassphrase(cmd *cobra.Command, path string) (string, error) {
	protected, err := keyfile.Protected(path)
	if err != nil || !protected {
		return "", err
	}
	return existingPassphrase(cmd, path, path)
}

// AddPassphraseFlags are those of a command that writes a protected key.
func AddPassphraseFlags(cmd *cobra.Command, o *keyfile.Options) {
	cmd.Flags().String(PassphraseFlag, "", "file with the passphrase (else "+passphraseVariable+", else it is asked for)")
	cmd.Flags().IntVar(&o.WorkFactor, "work-factor", 0, "log2 of the work that each guess of the passphrase costs (default 18, about a second)")
}
