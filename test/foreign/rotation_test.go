//go:build foreign

package foreign

import (
	"crypto/ed25519"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// TestVerifierAcrossLogKeys: the Python verifier gets from the founding policy to a log whose key was rotated.
func TestVerifierAcrossLogKeys(t *testing.T) {
	l := startLive(t, process.Options{Sites: []string{"Wuhan"}, InitFlags: scriptClock(), Env: []string{passphrase}})
	v, first, last, copied := l.Validators[0], l.Path("first"), l.Path("last"), l.Path("copy")
	l.saveReceipt(l.publish(1), first)
	l.Stop(v)
	l.run("keys", "new", l.Path("log.key"))
	writeToolFile(t, l.Path("passphrase"), []byte(process.Passphrase))
	public := l.run("init", "log-key", l.Path("log.key"), "--key-passphrase-file", l.Path("passphrase"), "--dir", v.Dir)
	l.Start(v)
	l.Does("ministry", "validator", "set-log-key", strings.TrimSpace(public), "--document", "K-1")
	l.saveReceipt(l.publish(1), last)
	l.Audit(l.Validators, "--save", copied).Must()
	writeToolFile(t, l.Path("newest.txt"), []byte(l.run("query", "policy", "--api", v.API, "--genesis", l.Genesis)))
	verify := func(policy, receipt string) (string, error) {
		return python(t, "verify.py", "--policy", l.Path(policy), "--genesis", l.Genesis, "--log", copied, "--receipt", receipt)
	}
	for _, policy := range []string{"policy.txt", "newest.txt"} {
		for _, receipt := range []string{first, last} {
			if out, err := verify(policy, receipt); err != nil || !strings.Contains(out, "OK receipt") {
				t.Errorf("%s under %s: %v %s", receipt, policy, err, out)
			}
		}
	}

	// The retired key signs the same log without the chain. Only the entries show that it was replaced.
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	note, err := os.ReadFile(filepath.Join(copied, "checkpoint"))
	must(err)
	lines := strings.SplitAfter(string(note), "\n")
	c, err := proof.ParseCheckpoint(strings.Join(lines[:3], ""))
	must(err)
	retired, err := keyfile.Read(filepath.Join(v.Dir, "origin.key"), "")
	must(err)
	signature, err := c.SignOrigin(ed25519.NewKeyFromSeed(retired.Secret()))
	must(err)
	cosignature := []byte(lines[5])
	writeToolFile(t, filepath.Join(copied, "checkpoint"), c.Note(signature, cosignature))
	if out, err := verify("policy.txt", first); err == nil || !strings.Contains(out, "a log key that the log has replaced") {
		t.Errorf("under the retired key: %v %s", err, out)
	}
}
