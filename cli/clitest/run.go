// Package clitest runs whole commands for the tests of all packages below cli, and has
// networks that they ask: one that does not run, and one with a real ledger.
package clitest

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/exit"
	"carbonledger/tx"
)

// Ran is what one command line did.
type Ran struct {
	Code     int
	Out, Err string
}

// Run runs a command line without a terminal.
func Run(args ...string) Ran {
	var out, errOut bytes.Buffer
	code := cli.Run(args, strings.NewReader(""), &out, &errOut)
	return Ran{code, out.String(), errOut.String()}
}

// MustRun is the output of a command line that succeeds.
func MustRun(t *testing.T, args ...string) string {
	t.Helper()
	r := Run(args...)
	if r.Code != exit.Done {
		t.Fatalf("carbonledger %s: exit code %d\n%s", strings.Join(args, " "), r.Code, r.Err)
	}
	return r.Out
}

// MustFail expects an exit code and a part of the message.
func MustFail(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	if r := Run(args...); r.Code != code || !strings.Contains(r.Err, want) {
		t.Errorf("carbonledger %s: exit code %d, want %d; message %q, want %q", strings.Join(args, " "), r.Code, code, r.Err, want)
	}
}

// TextFile is a new file with the content.
func TextFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// PublicKey is that of a new key.
func PublicKey(t *testing.T, scheme tx.KeyScheme) string {
	t.Helper()
	key, err := tx.GenerateKey(scheme, rand.Reader)
	must(t, err)
	return key.Public().String()
}

// InitNode makes the data directory of a validator, and returns its public line.
func InitNode(t *testing.T, name, site string) (dir, line string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), name)
	line = MustRun(t, "init", "node", "--dir", dir, "--name", name, "--site", site, "--p2p", "/dns4/"+name+"/tcp/7070",
		"--passphrase-file", TextFile(t, "right and long\n"), "--work-factor", "2")
	return dir, line
}

// ProvenWord is a key with its proof as "keys prove" prints it.
func ProvenWord(p *tx.ProvenKey) string { return p.Key.String() + ":" + hex.EncodeToString(p.Proof) }
