//go:build unix

package binary

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/api/movements/movementstest"
)

// wantMovements audits the demo, and compares its movements with its balances on every day.
func (k *kept) wantMovements(t *testing.T, kinds ...string) {
	t.Helper()
	logs, err := os.ReadFile(filepath.Join(k.dir, "logs.txt"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	k.at(t, "auditor", "audit", strings.Fields(string(logs))[0], "--dir", dir).Want(0, "passed")
	found, err := movementstest.CheckAudited(dir, filepath.Join(k.dir, "genesis.toml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range kinds {
		if found[kind] == 0 {
			t.Errorf("the demo has no movement of the kind %s: %v", kind, found)
		}
	}
}
