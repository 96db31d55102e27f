package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

// TestFilesWithoutEnd: of a file that is named by mistake no more is read than what was
// looked for can have.
func TestFilesWithoutEnd(t *testing.T) {
	longtest.Slow(t)
	const endless = "/dev/zero"
	o := clitest.NewOffline(t)
	key, register := filepath.Join(t.TempDir(), "new.key"), t.TempDir()
	if err := os.Symlink(endless, filepath.Join(register, "holdings.csv")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		want string
		args []string
	}{
		{"has more than", []string{"version", "--config", endless}},
		{"has more than", []string{"receipt", "get", "1", "--log", o.Dir, "--token-file", endless}},
		{"has more than", []string{"query", "parties", "--ca", endless}},
		{"has more than", []string{"keys", "new", key, "--passphrase-file", endless}},
		{"has more than", []string{"audit", o.Dir, "--policy", "policy.txt", "--genesis", endless}},
		{"has more than", []string{"init", "genesis", "@" + endless, "--chain-id", "endless", "--out", key}},
		{"has more than", []string{"demo", "--scenario", endless}},
		{"has more than", o.As("ministry", "validator", "set", "@"+endless, "--out", key, "--yes")},
		{"has more than", o.As("registry", "opening", "page", register, "--out", key, "--yes")},
		{"holds no signed order", o.As("exchange", "order", "register", endless, "--out", key, "--yes")},
	} {
		if r := clitest.Run(c.args...); r.Code != exit.Failed && r.Code != exit.BadUsage || !strings.Contains(r.Err, c.want) {
			t.Errorf("%v: %+v, want %q", c.args, r, c.want)
		}
	}
}
