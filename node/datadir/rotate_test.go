package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/tx/keyfile"
)

func TestRenewUnreadableKey(t *testing.T) {
	o := keyfile.Options{WorkFactor: 2}
	for _, file := range []string{nodeKeyFile, cosignKeyFile} {
		for fault, apply := range map[string]func(string) error{
			"lost":       os.Remove,
			"cut short":  func(path string) error { return os.Truncate(path, 50) },
			"end is cut": func(path string) error { return os.Truncate(path, 300) },
		} {
			dir := filepath.Join(t.TempDir(), "data")
			_, err := Create(dir, Options{Name: "a", Site: "A", P2PAddress: "/ip4/127.0.0.1/tcp/1", Passphrase: "p", Keys: o})
			if err = errors.Join(err, apply(filepath.Join(dir, file))); err != nil {
				t.Fatal(err)
			}
			if protected, err := Protected(dir); !protected || err != nil {
				t.Errorf("%s %s: protected %v, %v", file, fault, protected, err)
			}
			if _, err := renew(dir, file, nil, "p", o); err != nil {
				t.Fatalf("%s %s: %v", file, fault, err)
			}
			if d, err := Open(dir, "p"); err != nil || d.Close() != nil {
				t.Errorf("%s %s: %v", file, fault, err)
			}
		}
	}
}
