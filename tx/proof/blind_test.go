package proof_test

import (
	"bytes"
	"crypto/sha256"
	"testing"

	"carbonledger/tx/proof"
)

func TestBlindedProofs(t *testing.T) {
	value := func(key []byte) ([]byte, error) { return append([]byte("value of "), key...), nil }
	plain, err := proof.BuildStateTree(func(yield func([]byte, proof.Hash) bool) {
		for _, key := range []string{"a", "c", "e"} {
			v, _ := value([]byte(key))
			yield([]byte(key), sha256.Sum256(v))
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	tree, key := plain.Blind(proof.Hash{1}), []byte("c")
	file, err := tree.Prove(key, value)
	if err != nil {
		t.Fatal(err)
	}
	if got, _, err := proof.VerifyState(tree.Root(), file, key); err != nil || string(got) != "value of c" {
		t.Fatalf("the proof shows %q, %v", got, err)
	}
	// Also without its opening: the commitment must not pass for the value.
	for i := range file {
		changed := bytes.Clone(file)
		changed[i] ^= 1
		for _, bad := range [][]byte{changed, file[:i]} {
			if got, _, err := proof.VerifyState(tree.Root(), bad, key); err == nil {
				t.Errorf("changed or cut at byte %d, the proof shows %q", i, got)
			}
		}
	}
	unblinded, err := plain.Prove(key, value)
	if err != nil {
		t.Fatal(err)
	}
	opening := file[len(file)-len("value of c")-sha256.Size-2:]
	if _, _, err := proof.VerifyState(plain.Root(), append(unblinded, opening...), key); err == nil {
		t.Error("a plain proof with an opening verifies")
	}
	absent, err := tree.Prove([]byte("d"), value)
	if err != nil || bytes.Contains(absent, []byte("value")) {
		t.Fatalf("the proof of absence is %q, %v", absent, err)
	}
	if _, exists, err := proof.VerifyState(tree.Root(), absent, []byte("d")); err != nil || exists {
		t.Errorf("absence: %v, %v", exists, err)
	}
}
