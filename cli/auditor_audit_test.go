package cli_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

func TestAudit(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	s := clitest.Traded(t)
	copied := s.Publish()
	audit := []string{"audit", copied, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	tables := filepath.Join(t.TempDir(), "tables")
	out := clitest.MustRun(t, append(audit, "--export", tables, "--export-format", "csv,parquet")...)
	for _, want := range []string{"verdict        passed", "blocks         26", "cosigned by    carbonledger.test/", "breaks  -"} {
		if !strings.Contains(out, want) {
			t.Errorf("the report lacks %q:\n%s", want, out)
		}
	}
	if files, err := os.ReadDir(tables); err != nil || len(files) != 2*33 {
		t.Errorf("the tables: %v %v", files, err)
	}
	var said map[string]any
	if err := json.Unmarshal([]byte(clitest.MustRun(t, append(audit, "--json")...)), &said); err != nil || said["verdict"] != "passed" || said["height"] != 26.0 {
		t.Errorf("%v, %v", said, err)
	}
	clitest.MustFail(t, exit.BadUsage, "give --genesis", "audit", copied, "--policy", filepath.Join(s.Dir, "policy.txt"))
	clitest.MustFail(t, exit.Failed, "there is no such directory", "audit", copied+"2", "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"))
	clitest.MustFail(t, exit.BadUsage, "is neither a directory", "audit", s.Genesis, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"))
	clitest.MustFail(t, exit.BadUsage, "http://bob:xxxxx@127.0.0.1:1 names a user", "audit", "http://bob:secret@127.0.0.1:1", "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"))
	clitest.MustFail(t, exit.BadUsage, "give --dir", append(audit, "--follow", "1s")...)
	clitest.MustFail(t, exit.BadUsage, "use xlsx, csv, parquet", append(audit, "--export", tables, "--export-format", "xls")...)
	clitest.MustFail(t, exit.Failed, "the policy's line", append(audit, "--policy", s.Genesis)...)

	// One flipped byte of one entry.
	bundle, err := filepath.Glob(filepath.Join(copied, "tile", "entries", "*", "*"))
	if err != nil || len(bundle) != 1 {
		t.Fatalf("%v %v", bundle, err)
	}
	raw, err := os.ReadFile(bundle[0])
	if err != nil {
		t.Fatal(err)
	}
	raw[len(raw)/2] ^= 1
	if err := os.WriteFile(bundle[0], raw, 0o600); err != nil {
		t.Fatal(err)
	}
	r := clitest.Run(append(audit, "--json")...)
	if json.Unmarshal([]byte(r.Out), &said) != nil || r.Code != exit.Failed ||
		!strings.Contains(r.Err, "audit: stopped at entry ") || said["verdict"] != "failed" {
		t.Errorf("%+v", r)
	}
}

// TestAuditOfAnotherNetwork: with the documents of another chain an audit says so.
func TestAuditOfAnotherNetwork(t *testing.T) {
	s := clitest.Traded(t)
	dir := filepath.Join(t.TempDir(), "other")
	clitest.MustRun(t, "init", "--all", "1", "--dir", dir, "--clock", "script", "--chain-id", "script-other")
	clitest.MustFail(t, exit.Failed, "is of another network", "audit", s.Publish(), "--genesis", filepath.Join(dir, "genesis.toml"), "--policy", filepath.Join(dir, "policy.txt"))
}
