package tx

import (
	"bytes"
	"crypto/rand"
	"errors"
	"testing"
)

func TestExternalKey(t *testing.T) {
	for _, scheme := range []KeyScheme{Ed25519, SM2} {
		inner, err := GenerateKey(scheme, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		saltOf := func(reference string) []byte {
			key, err := NewExternalKey(inner.Public(), inner.Sign)
			if err != nil || !key.External() || key.Secret() != nil {
				t.Fatalf("error %v, external %v, secret %x", err, key.External(), key.Secret())
			}
			raw, err := salted(Domain{}, &Body{Party: "p", Reference: reference}, []PrivateKey{key})
			var b Body
			if err != nil || b.Unmarshal(raw) != nil {
				t.Fatal(err)
			}
			return b.Salt
		}
		if bytes.Equal(saltOf("a"), saltOf("b")) || bytes.Equal(saltOf("a"), salt(nil, Domain{}, "p", "a")) {
			t.Errorf("%v: the salt can be guessed", scheme)
		}
		if scheme == Ed25519 && !bytes.Equal(saltOf("a"), saltOf("a")) {
			t.Error("the same request is not the same transaction in another process")
		}
		for name, sign := range map[string]func([]byte) ([]byte, error){
			"fails":         func([]byte) ([]byte, error) { return nil, errors.New("no device") },
			"signs wrongly": func(m []byte) ([]byte, error) { return inner.Sign(m[1:]) },
			"signs nothing": func([]byte) ([]byte, error) { return nil, nil },
		} {
			key, _ := NewExternalKey(inner.Public(), sign)
			if raw, err := NewTransaction(Domain{}, &Body{}, key); raw != nil || !errors.Is(err, ErrSigner) {
				t.Errorf("%v: a signer that %s gives %x, %v", scheme, name, raw, err)
			}
		}
	}
}
