package cli_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/internal/signer/signertest"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

func publicOf(name string) string { return signertest.Key(name).Public().String() }

// signersOf signs a deposit offline with these flags, and returns the keys of its verified signatures.
func signersOf(t *testing.T, o *clitest.Offline, flags ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "out.tx")
	clitest.MustRun(t, append([]string{"deposit", "--to", "entity-1", "--yuan", "1", "--party", "bank", "--genesis", o.Genesis,
		"--yes", "--out", file}, flags...)...)
	raw, _ := os.ReadFile(file)
	if _, err := tx.NewVerifier(o.Domain).Verify(raw); err != nil {
		t.Fatal(err)
	}
	decoded, _ := tx.Decode(raw)
	var keys []string
	for _, s := range decoded.Transaction.Signatures {
		keys = append(keys, s.Key.String())
	}
	return strings.Join(keys, " ")
}

func TestSignerStandsInForKey(t *testing.T) {
	longtest.Slow(t)
	o, one, two := clitest.NewOffline(t), signertest.New(t, "a"), signertest.New(t, "a", "sm2")
	file, link := filepath.Join(o.Dir, "keys", "bank.key"), filepath.Join(t.TempDir(), "link.key")
	inFile := strings.TrimSpace(clitest.MustRun(t, "keys", "show", file))
	clitest.MustRun(t, "keys", "link", "sm2", link, "--signer", two.Command)
	withKey := clitest.TextFile(t, "key = "+strconv.Quote(file))
	withSigner := clitest.TextFile(t, "key = 'signer:sm2'\nsigner = "+strconv.Quote(two.Command))
	for _, c := range []struct {
		want  string
		flags []string
	}{
		{publicOf("a"), []string{"--signer", one.Command}},
		{publicOf("sm2") + " " + publicOf("a"), []string{"--signer", two.Command, "--key", "signer:sm2", "--cosign", "signer:a"}},
		{inFile + " " + publicOf("a"), []string{"--signer", one.Command, "--key", file, "--cosign", "signer:a"}},
		{publicOf("sm2"), []string{"--signer", two.Command, "--key", link}},
		{publicOf("a"), []string{"--config", withKey, "--signer", one.Command}},
		{publicOf("sm2"), []string{"--config", withSigner}},
		{inFile, []string{"--config", withSigner, "--key", file}},
	} {
		if got := signersOf(t, o, c.flags...); got != c.want {
			t.Errorf("%v: signed by %s, want %s", c.flags, got, c.want)
		}
	}
	for want, args := range map[string][]string{
		publicOf("sm2"):     {"keys", "list"},
		publicOf("a"):       {"keys", "show", "signer:a", "--json"},
		publicOf("a") + ":": {"keys", "prove", "signer:a", "--party", "bank", "--genesis", o.Genesis},
	} {
		if got := clitest.MustRun(t, append(args, "--signer", two.Command)...); !strings.Contains(got, want) {
			t.Errorf("%v prints %q without %s", args, got, want)
		}
	}
	clitest.MustFail(t, exit.BadUsage, "give --signer", "keys", "show", "signer:a")
	clitest.MustFail(t, exit.Failed, "give --signer", "token", "--party", "bank", "--genesis", o.Genesis, "--key", link)
	clitest.MustFail(t, exit.Failed, "holds no secret", "keys", "passphrase", link)
}

func TestSignerOfAnUnnamedConfigurationIsNotRun(t *testing.T) {
	fake := signertest.New(t, "a")
	t.Chdir(t.TempDir())
	if err := os.WriteFile("carbonledger.toml", []byte("signer = "+strconv.Quote(fake.Command)), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.MustFail(t, exit.BadUsage, "name it with --config", "keys", "list")
	if len(fake.Starts()) != 0 {
		t.Error("the program was run")
	}
	clitest.MustRun(t, "keys", "list", "--config", "carbonledger.toml")
}

func TestNothingIsSentWhenTheSignerFails(t *testing.T) {
	longtest.Slow(t)
	s, fake, pending := clitest.NewSolo(t), signertest.New(t, "a"), t.TempDir()
	as := []string{"--api", s.Address, "--genesis", s.Genesis, "--party", "bank", "--signer", fake.Command}
	before := clitest.MustRun(t, s.As("auditor", "query", "parties", "--json")...)
	for fault, want := range map[string]string{
		signertest.Hang: "did not answer within 1s", signertest.Exit: "exited unexpectedly", signertest.Wrong: "is not valid for its key a",
	} {
		fake.Set(t, fault)
		flags := as
		if fault == signertest.Hang {
			flags = append(flags, "--signer-timeout", "1s")
		}
		clitest.MustFail(t, exit.Failed, want, append(flags, "deposit", "--to", "entity-1", "--yuan", "1", "--yes", "--pending", pending)...)
		if fault != signertest.Hang {
			clitest.MustFail(t, exit.Failed, want, append(flags, "query", "money")...)
			clitest.MustFail(t, exit.Failed, want, append(flags, "token")...)
		}
	}
	if files, _ := os.ReadDir(pending); len(files) > 0 {
		t.Errorf("transactions were kept for sending: %v", files)
	}
	if after := clitest.MustRun(t, s.As("auditor", "query", "parties", "--json")...); after != before {
		t.Errorf("the height changed:\n%s\n%s", before, after)
	}
}

func TestDataDirectoryWithExternalKeys(t *testing.T) {
	longtest.Slow(t)
	fake, dir := signertest.New(t, "node", "cosign", "sm2"), filepath.Join(t.TempDir(), "data")
	t.Setenv("CARBONLEDGER_PASSPHRASE", "a long enough passphrase")
	create := []string{"init", "node", "--dir", dir, "--name", "n", "--site", "s", "--p2p", "/ip4/127.0.0.1/tcp/1", "--work-factor", "1"}
	clitest.MustFail(t, exit.BadUsage, "give --signer", append(create, "--node-key", "node")...)
	create = append(create, "--signer", fake.Command)
	clitest.MustFail(t, exit.Failed, "must be Ed25519", append(create, "--node-key", "sm2")...)
	clitest.MustFail(t, exit.Failed, "use two keys", append(create, "--node-key", "cosign")...)
	clitest.MustFail(t, exit.Failed, `--cosign-key: the signer failed`, append(create, "--cosign-key", "none")...)
	clitest.MustRun(t, create...)
	for file, name := range map[string]string{datadir.NodeKeyFile(dir): "node", datadir.CosignKeyFile(dir): "cosign"} {
		if content, _ := os.ReadFile(file); string(content) != "carbonledger key v1\npublic: "+publicOf(name)+"\nprotected: signer\n" {
			t.Errorf("%s holds %q", file, content)
		}
	}

	config := "data = " + strconv.Quote(dir) + "\ngenesis = " + strconv.Quote(clitest.NewOffline(t).Genesis)
	clitest.MustFail(t, exit.Failed, "give --signer", "config", "check", clitest.TextFile(t, config))
	clitest.MustFail(t, exit.Failed, "is not closed", "config", "check", clitest.TextFile(t, config+"\nsigner = 'a \"b'"))
	clitest.MustRun(t, "config", "check", clitest.TextFile(t, config+"\nsigner = "+strconv.Quote(fake.Command)))

	// The TLS key is the only one with a passphrase. It can be renewed, also after it was lost.
	renew := []string{"init", "tls", "--dir", dir, "--work-factor", "1"}
	clitest.MustRun(t, renew...)
	t.Setenv("CARBONLEDGER_PASSPHRASE", "another long passphrase")
	clitest.MustFail(t, exit.Failed, "does not open this key", renew...)
	if err := os.Remove(filepath.Join(dir, "tls.key")); err != nil {
		t.Fatal(err)
	}
	clitest.MustRun(t, renew...)
	if protected, err := datadir.Protected(dir); !protected || err != nil {
		t.Errorf("the new TLS key: protected %v, error %v", protected, err)
	}
}
