package ceremony

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/node/datadir"
	"carbonledger/tx"
)

func testKey(f *testing.F, seed byte) tx.PrivateKey {
	key, err := tx.NewPrivateKey(tx.Ed25519, bytes.Repeat([]byte{seed}, 32))
	if err != nil {
		f.Fatal(err)
	}
	return key
}

// FuzzBundle: a bundle is split without loss, and no change to its wrapped key gives another key.
func FuzzBundle(f *testing.F) {
	logKey := testKey(f, 1)
	nodeKey := testKey(f, 2)
	wrapped, err := Wrap(logKey, []tx.Validator{{NodeKey: nodeKey.Public().Key}})
	if err != nil {
		f.Fatal(err)
	}
	if _, err := (Bundle{WrappedKey: wrapped}).Unwrap(nodeKey); err != nil {
		f.Fatal(err)
	}
	f.Add(Bundle{WrappedKey: wrapped, Genesis: []byte("chain-id = 'test'\n")}.Bytes())
	f.Add(wrapped)
	path := filepath.Join(f.TempDir(), "network.bundle")
	f.Fuzz(func(t *testing.T, content []byte) {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		if b, err := ReadBundle(path); err == nil && !bytes.Equal(b.Bytes(), content) {
			t.Error("an accepted bundle is written differently")
		}
		// A sender can put the right checksum after any wrapped key.
		if key, err := (Bundle{WrappedKey: content}).Unwrap(nodeKey); err == nil && !bytes.Equal(key.Secret(), logKey.Secret()) {
			t.Error("another key is unwrapped")
		}
	})
}

// FuzzParseFounder: an institution has two persons, and its validators are voters with different names.
func FuzzParseFounder(f *testing.F) {
	key := func(seed byte) *tx.PublicKey { return new(testKey(f, seed).Public()) }
	validator := tx.Validator{
		Name: "wuhan-1", Site: "Wuhan", Address: "/dns4/wuhan-1.example/tcp/7001",
		NodeKey: key(1).Key, CosignKey: key(2).Key, TlsKeySha256: make([]byte, 32), IncarnationSha256: make([]byte, 32),
	}
	seed := fmt.Sprintf("# A comment\n%s\n%s documents registry %s\n%s registry:registry:Carbon Registry:%s,%s\n",
		datadir.FormatLine(validator), ServiceTag, key(3), PartyTag, key(4), key(5))
	if _, err := ParseFounder(seed); err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, text string) {
		founder, err := ParseFounder(text)
		if err != nil {
			return
		}
		if founder.Party.Role.Institution() && len(founder.Party.Keys) < 2 {
			t.Errorf("an institution has %d keys", len(founder.Party.Keys))
		}
		seen := map[string]bool{}
		for _, v := range founder.Validators {
			if _, err := datadir.ParseLine(datadir.FormatLine(v)); err != nil || !v.Voter || seen[v.Name] {
				t.Errorf("the validator %v is accepted: %v", v, err)
			}
			seen[v.Name] = true
		}
	})
}
