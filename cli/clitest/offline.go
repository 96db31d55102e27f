package clitest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/cli/sentence"
	"carbonledger/genesis"
	"carbonledger/tx"
)

// Offline are the documents and keys of a network that does not run.
type Offline struct {
	t            *testing.T
	Dir, Genesis string
	Domain       tx.Domain
}

// NewOffline founds a network with the parties of init --all.
func NewOffline(t *testing.T) *Offline {
	t.Helper()
	o := &Offline{t: t, Dir: filepath.Join(t.TempDir(), "net")}
	MustRun(t, "init", "--all", "1", "--dir", o.Dir, "--clock", "script")
	o.Genesis = filepath.Join(o.Dir, "genesis.toml")
	d, err := genesis.Read(o.Genesis)
	must(t, err)
	o.Domain = d.Hash()
	return o
}

// As are the flags with which a party signs.
func (o *Offline) As(party string, args ...string) []string {
	return append(withSecond(o.Dir, party, args), "--genesis", o.Genesis, "--party", party, "--key", localnet.PartyKeyPath(o.Dir, party))
}

// withSecond lets the second person of an institution sign too, unless somebody prepares.
func withSecond(dir, party string, args []string) []string {
	second := localnet.PartyKeyPath(dir, party+"-2")
	if _, err := os.Stat(second); err != nil || !slices.Contains(args, "--yes") || slices.Contains(args, "--prepare") || slices.Contains(args, second) {
		return args
	}
	return append(args, "--cosign", second)
}

// Body signs offline, and verifies and decodes what the file holds.
func (o *Offline) Body(party string, args ...string) *tx.Body {
	o.t.Helper()
	file := filepath.Join(o.t.TempDir(), "out.tx")
	r := Run(o.As(party, append(args, "--yes", "--out", file)...)...)
	if r.Code != exit.Done {
		o.t.Fatalf("%v: exit code %d\n%s", args, r.Code, r.Err)
	}
	raw, err := os.ReadFile(file)
	must(o.t, err)
	v, err := tx.NewVerifier(o.Domain).Verify(raw)
	if err != nil {
		o.t.Fatalf("%v: %v", args, err)
	}
	if !strings.Contains(r.Out, v.ID().String()) {
		o.t.Errorf("%v prints %q, the id is %s", args, r.Out, v.ID())
	}
	// What is shown before signing is what show reads from the file.
	shown := MustRun(o.t, "show", file, "--genesis", o.Genesis)
	for _, line := range sentence.Words.Describe(&v.Body().Operations[0], party) {
		if !strings.Contains(r.Err, line) || !strings.Contains(shown, line) {
			o.t.Errorf("%v: %q is not in\n%s\nor not in\n%s", args, line, r.Err, shown)
		}
	}
	return v.Body()
}
