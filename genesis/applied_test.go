package genesis

import (
	"bytes"
	"crypto/ed25519"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/tx"
)

func TestProofOfApplication(t *testing.T) {
	key := func(seed byte) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, 32)) }
	node, log, stranger := key(1), key(2), key(3)
	o := &tx.Refound{Number: 1, LogKey: log.Public().(ed25519.PublicKey), Validators: []tx.Validator{{NodeKey: node.Public().(ed25519.PublicKey)}}}
	r, twin := &Refounding{Refound: o, ID: tx.ID{1}}, &Refounding{Refound: o, ID: tx.ID{2}}
	for name, k := range map[string]ed25519.PrivateKey{"node key": node, "log key": log} {
		proof := r.SignApplied(nil, stranger, k)
		if !r.VerifyApplied(proof) || twin.VerifyApplied(proof) {
			t.Errorf("the proof by the %s must hold for its own refounding only", name)
		}
	}
	if r.SignApplied(stranger) != nil || r.VerifyApplied(ed25519.Sign(stranger, r.appliedMessage())) || r.VerifyApplied(nil) {
		t.Error("a key that the refounding does not name proves its application")
	}

	path := filepath.Join(t.TempDir(), "refounding.tx")
	if err := WriteApplied(path, r.SignApplied(node), 0o600); err != nil {
		t.Fatal(err)
	}
	written, err := os.ReadFile(AppliedFile(path))
	if err != nil {
		t.Fatal(err)
	}
	good := string(written)
	for text, want := range map[string]bool{
		good: true, strings.TrimSpace(good) + "\r\n": true, strings.ToUpper(good): true, "": false, good[:64]: false, "\x00\xff": false, good + good: false,
		"\ufeff" + good: true, "\xff\xfe" + strings.Join(strings.Split(good, ""), "\x00") + "\x00": true,
	} {
		read := &Refounding{Refound: o, ID: r.ID}
		if err := os.WriteFile(AppliedFile(path), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := read.readApplied(path); err != nil || (read.Applied != nil) != want {
			t.Errorf("%q: proof %x, error %v; want a proof: %v", text, read.Applied, err, want)
		}
	}
}
