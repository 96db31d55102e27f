package cli_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/cli/access"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

func TestKeys(t *testing.T) {
	for _, scheme := range []string{"ed25519", "sm2"} {
		t.Run(scheme, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "party.key")
			first, second := clitest.TextFile(t, "first of them\n"), clitest.TextFile(t, "第二个口令也有十二个字符\n")
			public := clitest.MustRun(t, "keys", "new", file, "--scheme", scheme, "--passphrase-file", first, "--work-factor", "2")
			if !strings.HasPrefix(public, scheme+":") || public != clitest.MustRun(t, "keys", "show", file) {
				t.Errorf("new printed %q, show %q", public, clitest.MustRun(t, "keys", "show", file))
			}
			if got := clitest.MustRun(t, "keys", "passphrase", file, "--passphrase-file", first, "--new-passphrase-file", second, "--work-factor", "2"); got != public {
				t.Errorf("passphrase printed %q", got)
			}
			if _, err := keyfile.Read(file, "first of them"); !errors.Is(err, keyfile.ErrPassphrase) {
				t.Errorf("the old passphrase: %v", err)
			}
			if key, err := keyfile.Read(file, "第二个口令也有十二个字符"); err != nil || key.Public().String()+"\n" != public {
				t.Errorf("the new passphrase: %v", err)
			}
			clitest.MustFail(t, exit.Failed, "does not open this key", "keys", "passphrase", file, "--passphrase-file", first, "--new-passphrase-file", second)
			clitest.MustFail(t, exit.Failed, "never overwritten", "keys", "new", file, "--passphrase-file", first, "--work-factor", "2")
			var said map[string]any
			if out := clitest.MustRun(t, "--json", "keys", "show", file); json.Unmarshal([]byte(out), &said) != nil || said["public"] != strings.TrimSpace(public) || said["protected"] != true {
				t.Errorf("show --json printed %s", out)
			}
		})
	}
}

func TestKeysProve(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", dir)
	document := filepath.Join(dir, "genesis.toml")
	file := filepath.Join(t.TempDir(), "plant.key")
	clitest.MustRun(t, "keys", "new", file, "--scheme", "sm2", "--passphrase-file", clitest.TextFile(t, "right and long"), "--work-factor", "2")
	t.Setenv("CARBONLEDGER_PASSPHRASE", "right and long")
	out := strings.TrimSpace(clitest.MustRun(t, "keys", "prove", file, "--genesis", document, "--party", "plant"))
	proven, err := access.ParseProvenKey(out)
	if err != nil || clitest.ProvenWord(&proven) != out {
		t.Fatalf("%v, %v", proven, err)
	}
	// The proof is one for this party and chain: tx accepts it in an operation.
	d, err := genesis.Read(document)
	if err != nil {
		t.Fatal(err)
	}
	registry, err := keyfile.Read(localnet.PartyKeyPath(dir, "registry"), "")
	if err != nil {
		t.Fatal(err)
	}
	for party, want := range map[string]bool{"plant": true, "other": false} {
		raw, err := tx.NewTransaction(d.Hash(), &tx.Body{
			ChainId: "test", Party: "registry", Reference: "open", Operations: []tx.Operation{{Operation: &tx.Operation_OpenAccount{OpenAccount: &tx.OpenAccount{
				Id: party, Role: tx.KeyEmittingEntity, Name: "Plant", Region: "region", Keys: []tx.ProvenKey{proven},
			}}}},
		}, registry)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tx.NewVerifier(d.Hash()).Verify(raw); (err == nil) != want {
			t.Errorf("the proof in an account of %s: %v", party, err)
		}
	}
	clitest.MustFail(t, exit.BadUsage, "--party", "keys", "prove", file, "--genesis", document)
	clitest.MustFail(t, exit.BadUsage, "--party", "keys", "prove", file, "--genesis", document, "--party", "a b")
	clitest.MustFail(t, exit.BadUsage, "--genesis", "keys", "prove", file, "--party", "plant")
	t.Setenv("CARBONLEDGER_PASSPHRASE", "wrong")
	clitest.MustFail(t, exit.Failed, "does not open this key", "keys", "prove", file, "--genesis", document, "--party", "plant")
}

func TestKeysRefuses(t *testing.T) {
	file := filepath.Join(t.TempDir(), "k")
	clitest.MustFail(t, exit.BadUsage, "needs a command", "keys")
	clitest.MustFail(t, exit.BadUsage, "needs the argument FILE", "keys", "new")
	clitest.MustFail(t, exit.BadUsage, "--scheme", "keys", "new", file, "--scheme", "rsa")
	clitest.MustFail(t, exit.BadUsage, "there is no terminal", "keys", "new", file)
	clitest.MustFail(t, exit.Failed, "use 1 to 22", "keys", "new", file, "--passphrase-file", clitest.TextFile(t, "a long passphrase"), "--work-factor", "40")
	clitest.MustFail(t, exit.Failed, "no such file", "keys", "show", file)
	if _, err := os.Stat(file); !os.IsNotExist(err) {
		t.Errorf("a refusal wrote the file: %v", err)
	}
	if err := os.WriteFile(file, []byte("hello\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.MustFail(t, exit.Failed, "no carbonledger key file", "keys", "show", file)
	clitest.MustRun(t, "keys", "new", file+"2", "--passphrase-file", clitest.TextFile(t, "a long passphrase"), "--work-factor", "2")
	if err := os.Chmod(file+"2", 0o644); err != nil {
		t.Fatal(err)
	}
	clitest.MustFail(t, exit.Failed, "chmod 600 "+file+"2", "keys", "show", file+"2")
}

// TestPassphrases: new ones are not soon guessed, and their files are not for everybody.
func TestPassphrases(t *testing.T) {
	dir := t.TempDir()
	good := clitest.TextFile(t, "a long passphrase\n")
	n := 0
	fresh := func(passphrase string) []string {
		n++
		return []string{"keys", "new", filepath.Join(dir, strconv.Itoa(n)), "--work-factor", "2", "--passphrase-file", passphrase}
	}
	clitest.MustFail(t, exit.BadUsage, "has 11 characters: give at least 12", fresh(clitest.TextFile(t, "12345678901\n"))...)
	clitest.MustFail(t, exit.BadUsage, "has 11 characters: give at least 12", fresh(clitest.TextFile(t, "一二三四五六七八九十一\n"))...)
	clitest.MustRun(t, fresh(clitest.TextFile(t, "123456789012\n"))...)
	clitest.MustRun(t, fresh(good)...)
	key := filepath.Join(dir, strconv.Itoa(n))
	clitest.MustFail(t, exit.BadUsage, "the new passphrase of "+key+" has 5 characters", "keys", "passphrase", key, "--passphrase-file", good, "--new-passphrase-file", clitest.TextFile(t, "short"))
	t.Setenv("CARBONLEDGER_PASSPHRASE", "1")
	clitest.MustFail(t, exit.BadUsage, "has 1 characters", "keys", "new", filepath.Join(dir, "k"))
	for mode, fine := range map[os.FileMode]bool{0o600: true, 0o400: true, 0o640: true, 0o604: false, 0o644: false, 0o602: false} {
		if err := os.Chmod(good, mode); err != nil {
			t.Fatal(err)
		}
		if fine {
			clitest.MustRun(t, fresh(good)...)
		} else {
			clitest.MustFail(t, exit.Failed, "run chmod 600 "+good, fresh(good)...)
		}
	}
}

// TestPassphraseOfATLSKey: a directory's passphrase is changed file by file.
func TestPassphraseOfATLSKey(t *testing.T) {
	dir, first, second := filepath.Join(t.TempDir(), "node"), clitest.TextFile(t, "first of them\n"), clitest.TextFile(t, "second of them\n")
	line := clitest.MustRun(t, "init", "node", "--dir", dir, "--name", "wuhan-1", "--site", "Wuhan", "--p2p", "/ip4/10.1.2.3/tcp/7070", "--passphrase-file", first, "--work-factor", "2")
	for _, file := range []string{"node.key", "cosign.key", "tls.key"} {
		public := strings.TrimSpace(clitest.MustRun(t, "keys", "passphrase", filepath.Join(dir, file), "--passphrase-file", first, "--new-passphrase-file", second, "--work-factor", "2"))
		if _, name, _ := strings.Cut(public, ":"); !strings.Contains(line, name) {
			t.Errorf("%s: %s is not in %s", file, public, line)
		}
	}
	d, err := datadir.Open(dir, "second of them")
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
}
