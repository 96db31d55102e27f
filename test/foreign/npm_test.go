//go:build foreign

package foreign

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// nodeModules is the node_modules of a directory's package-lock.json, installed once
// for each such file in the user's cache directory.
func nodeModules(t *testing.T, of string) string {
	t.Helper()
	for _, program := range []string{"node", "npm"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("%v: this test runs npm packages: install Node.js 26 or later, with npm", err)
		}
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	lock, err := os.ReadFile(filepath.Join(of, "package-lock.json"))
	if err != nil {
		t.Fatal(err)
	}
	cache = filepath.Join(cache, "carbonledger-foreign")
	installed := filepath.Join(cache, fmt.Sprintf("%s-%x", of, sha256.Sum256(lock)))
	if _, err := os.Stat(installed); err != nil {
		installModules(t, of, cache, installed)
	}
	return filepath.Join(installed, "node_modules")
}

// installModules fetches the modules into a directory of its own, which becomes
// installed only when it is complete. No script of a package runs.
func installModules(t *testing.T, of, cache, installed string) {
	t.Helper()
	if err := os.MkdirAll(cache, 0o755); err != nil {
		t.Fatal(err)
	}
	dir, err := os.MkdirTemp(cache, "installing-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	for _, name := range []string{"package.json", "package-lock.json"} {
		b, err := os.ReadFile(filepath.Join(of, name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), ics23Patience)
	defer cancel()
	c := exec.CommandContext(ctx, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
	c.Dir = dir
	ics23Run(t, c)
	if err := os.Rename(dir, installed); err != nil {
		if _, missing := os.Stat(installed); missing != nil {
			t.Fatal(err) // not for another run that was faster
		}
	}
}
