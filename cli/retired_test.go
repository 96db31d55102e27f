package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/legacy"
)

// TestFilesOfOlderRelease uses files that release f66bc66 wrote.
func TestFilesOfOlderRelease(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/f66bc66")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	clitest.MustRun(t, "init", "--all", "1", "--dir", "new")
	const old, current = " --policy policy.txt", " --genesis new/genesis.toml"
	for line, want := range map[string]string{
		"config check --genesis genesis.toml":                                        "a genesis document",
		"audit log --genesis genesis.toml" + old:                                     "log is a log",
		"audit log --policy new/policy.txt" + current:                                "log is a log",
		"node --data data" + current:                                                 "data is a data directory",
		"receipt verify decision.tlog-proof" + old:                                   "decision.tlog-proof is a receipt",
		"receipt certificate decision.tlog-proof --application x" + old:              "decision.tlog-proof is a receipt",
		"receipt verify surrender.html" + old:                                        "surrender.html is a certificate",
		"statement verify plant.statement" + old:                                     "plant.statement is a statement",
		"show withdraw.tx":                                                           "withdraw.tx is a signed transaction",
		"audit missing --policy new/policy.txt --token-file auditor.token" + current: "auditor.token is an access token",
	} {
		r := clitest.Run(strings.Fields(line)...)
		if said := r.Out + r.Err; r.Code == exit.Done || !strings.Contains(said, want+" in the format of the older release f66bc66") ||
			strings.Contains(said, "damaged") {
			t.Errorf("%s: exit code %d, want %q:\n%s", line, r.Code, want, said)
		}
	}
	if entries, err := os.ReadDir("data"); err != nil || len(entries) != 2 {
		t.Errorf("the old data directory was written to: %v, %v", entries, err)
	}
	clitest.MustRun(t, "prove", "verify", "held.proof", "--policy", "policy.txt")

	// Current files, whole or cut off, are not taken for old ones.
	clitest.MustRun(t, strings.Fields("deposit --to entity-1 --yuan 5 --party bank --key new/keys/bank.key --yes --out new.tx"+current)...)
	whole, err := os.ReadFile("new.tx")
	if err != nil {
		t.Fatal(err)
	}
	for n := range len(whole) + 1 {
		if err := legacy.Check(clitest.TextFile(t, string(whole[:n]))); err != nil {
			t.Fatalf("%d of %d bytes: %v", n, len(whole), err)
		}
	}
	for _, path := range []string{"new", filepath.Join("new", "nodes", "wuhan-1"), "new/policy.txt", "held.proof", "missing", os.DevNull} {
		if err := legacy.Check(path); err != nil {
			t.Error(err)
		}
	}
}

func TestRetiredFlags(t *testing.T) {
	config := func(text string) string { return clitest.TextFile(t, text) }
	for _, c := range []struct {
		want string
		args []string
	}{
		{"--http-listen", []string{"node", "--data", "x", "--log-listen", "nowhere"}},
		{"--http-listen", []string{"node", "--data", "x", "--config", config(`log-listen = "nowhere"`)}},
		{"elsewhere", []string{"node", "--data", "x", "--http-listen", "elsewhere", "--config", config(`log-listen = "nowhere"`)}},
		{"--in-flight", []string{"bench", "--workers", "0"}},
		{"carbonledger token", []string{"node", "--data", "x", "--log-tokens", "tokens"}},
		{"removed after release f66bc66", []string{"config", "check", config(`log-tokens = "tokens"`)}},
		{"offset apply", []string{"offset", "book", "--entity", "plant", "--year", "2023", "--cancellation", "C-1"}},
		{"bidding apply", []string{"bidding", "announce", "D-1", "--seller", "plant"}},
		{"bidding apply", []string{"bidding", "announce", "D-1", "--low-floor"}},
	} {
		clitest.MustFail(t, exit.BadUsage, c.want, c.args...)
	}
	if help := clitest.MustRun(t, "node", "--help"); strings.Contains(help, "--log-listen") {
		t.Error("the help shows a retired flag")
	}
}

// TestRetiredFlagsLeaveOtherSettings: a configuration that is shared between commands may name an instrument.
func TestRetiredFlagsLeaveOtherSettings(t *testing.T) {
	o := clitest.NewOffline(t)
	t.Setenv("CARBONLEDGER_TONNES", "5")
	body := o.Body("exchange", "bidding", "announce", "D-1", "--config", clitest.TextFile(t, `instrument = "CEA22"`))
	if body.Operations[0].GetAnnounceBidding().GetSession() != "D-1" {
		t.Errorf("signed %v", body)
	}
}

func TestOneFilePosition(t *testing.T) {
	o := clitest.NewOffline(t)
	file := clitest.TextFile(t, "party,instrument,tonnes,yuan\nentity-1,CEA22,900,12.50\n")
	body := o.Body("registry", "opening", "bring-forward", file, "--as-of", "2023-12-31", "--close", "CEA22=79.42",
		"--cumulative-tonnes", "441,000,000", "--cumulative-yuan", "24,900,000,000")
	got := body.Operations[0].GetBringForward()
	if i := got.Instruments[0]; got.AsOf != 20231231 || got.Money != 1250 || i.Tonnes != 900 || i.Close != 7942 ||
		got.CumulativeTonnes != 441_000_000 || got.CumulativeAmount != 2_490_000_000_000 || len(got.PageSha256) != 1 {
		t.Errorf("signed %v", got)
	}
	clitest.MustFail(t, exit.BadUsage, "--as-of", o.As("registry", "opening", "bring-forward", file, "--yes")...)
}
