//go:build foreign

package foreign

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// python runs a script of verifier, which was written from docs/format.md alone.
func python(t *testing.T, script string, args ...string) (string, error) {
	t.Helper()
	program, err := exec.LookPath("python3")
	if errors.Is(err, exec.ErrNotFound) {
		t.Fatal("this test runs a verifier in Python: install python3 (3.11 or newer, standard library only)")
	} else if err != nil {
		t.Fatal(err)
	}
	if script, err = filepath.Abs(filepath.Join("verifier", script)); err != nil {
		t.Fatal(err)
	}
	// -B: no compiled files among the sources.
	return runTool(t, program, append([]string{"-B", script}, args...)...)
}

// TestVectorsInPython: the verifier takes and refuses what we do, in every part of
// every file of testdata/vectors.
func TestVectorsInPython(t *testing.T) {
	out, err := python(t, "vectors.py")
	m := regexp.MustCompile(`^OK (\d+) taken, (\d+) refused`).FindStringSubmatch(out)
	if err != nil || m == nil {
		t.Fatalf("%v %s", err, out)
	}
	for i, atLeast := range []int{529, 357} {
		if n, err := strconv.Atoi(m[i+1]); err != nil || n < atLeast {
			t.Errorf("only %s were checked: %s", m[i+1], out)
		}
	}
}

// TestVerifierInPython: what docs/format.md says is enough for a program that
// shares nothing with ours to accept the saved log and a receipt of a live
// network, and to refuse each of them with one byte changed.
func TestVerifierInPython(t *testing.T) {
	l := startLive(t, process.Options{Sites: process.ThreeSites()})
	l.addKey("registry", tx.SM2)
	l.approveRestriction()
	last := l.publish(260) // more than a tile
	dir := t.TempDir()
	copied, receipt := filepath.Join(dir, "copy"), filepath.Join(dir, "r.tlog-proof")
	l.saveReceipt(last, receipt)
	size := l.Audit(l.Validators[1:2], "--save", copied).Must().Field("size")
	l.Stop(l.Validators...)
	verify := func(args ...string) (string, error) {
		return python(t, "verify.py", append(args, "--policy", l.Path("policy.txt"), "--genesis", l.Founding.Hash.String())...)
	}
	out, err := verify("--log", copied, "--receipt", receipt)
	want := regexp.MustCompile(fmt.Sprintf(`^OK log of size %s, height \d+\nOK receipt: index %d, size \d+\n264 transactions, 526 Ed25519, 1 SM2`, size, last.Index))
	if err != nil || !want.MatchString(out) {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, c := range []struct{ files, before, want string }{
		{"copy/tile/entries/000", "", "the entries do not lead|does not follow|bundle"}, {"copy/tile/entries/001.p/*", "", "the entries do not lead|does not follow|bundle"},
		{"copy/tile/0/000", "", "tile 0 of level 0"}, {"copy/tile/0/001.p/*", "", "tile 1 of level 0"}, {"copy/tile/1/000.p/1", "", "tile 0 of level 1"},
		{"copy/checkpoint", "=\n\n", "signature|base64"}, {"r.tlog-proof", "\nindex ", "record|root|base64"}, {"r.tlog-proof", "=\n\n", "root|base64"},
	} {
		found, err := filepath.Glob(filepath.Join(dir, c.files))
		if err != nil || len(found) != 1 {
			t.Fatalf("%s: %v, %v", c.files, found, err)
		}
		whole, err := os.ReadFile(found[0])
		if err != nil {
			t.Fatal(err)
		}
		at := len(whole) / 2
		if c.before != "" {
			at = bytes.Index(whole, []byte(c.before)) - 3
		}
		flipped := bytes.Clone(whole)
		flipped[at] ^= 1
		writeToolFile(t, found[0], flipped)
		argument := []string{"--log", copied}
		if found[0] == receipt {
			argument = []string{"--receipt", receipt}
		}
		if out, err := verify(argument...); err == nil || !regexp.MustCompile(`^FAILED: .*(`+c.want+`).*\n$`).MatchString(out) {
			t.Errorf("%s with byte %d flipped: %v %s", c.files, at, err, out)
		}
		writeToolFile(t, found[0], whole)
	}
}

// approveRestriction lets one person of the registry prepare, and another approve.
func (l live) approveRestriction() {
	l.T.Helper()
	out := l.Does("registry", "account", "restrict", "entity-2", "--restriction", "trading", "--document", "D-1", "--prepare").Stdout
	id := regexp.MustCompile(`transaction +([0-9a-f]{64})`).FindStringSubmatch(out)
	if id == nil {
		l.T.Fatalf("no transaction is prepared: %s", out)
	}
	l.run("approve", id[1], "--yes", "--api", process.Addresses(l.Active()...), "--genesis", l.Genesis, "--party", "registry", "--key", l.KeyFile("registry-2"))
}

// addKey gives an institution one more key.
func (l live) addKey(party string, scheme tx.KeyScheme) tx.PrivateKey {
	l.T.Helper()
	key, err := tx.GenerateKey(scheme, rand.Reader)
	if err != nil {
		l.T.Fatal(err)
	}
	proven, err := tx.ProveKey(l.Founding.Hash, party, key)
	if err != nil {
		l.T.Fatal(err)
	}
	l.Commit(l.Sign(party, tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proven}}}))
	return key
}
