//go:build unix

package keyfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestOwnGroup(t *testing.T) {
	t.Cleanup(func() { AllowOwnGroup(false) })
	path := filepath.Join(t.TempDir(), "key")
	if err := WriteSecret(path, "public", []byte{1}, "", Options{Unprotected: true}); err != nil {
		t.Fatal(err)
	}
	accepted := func(allow bool, mode fs.FileMode) bool {
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		AllowOwnGroup(allow)
		_, _, err := ReadSecret(path, "")
		return err == nil
	}
	for mode, want := range map[fs.FileMode]bool{0o660: true, 0o440: true, 0o664: false, 0o602: false} {
		if accepted(false, mode) || accepted(true, mode) != want {
			t.Errorf("mode %04o: want it refused by default, and accepted = %t with the setting", mode, want)
		}
	}
	if err := os.Chown(path, -1, 54321); err != nil {
		t.Skipf("cannot try another group: %v", err)
	}
	if accepted(true, 0o640) {
		t.Error("a key that another group can read was accepted")
	}
}
