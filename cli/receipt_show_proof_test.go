package cli_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
)

// TestShowProofs: show tells people what a proof says, that it did not check it, and
// which command does; that one begins with the same words.
func TestShowProofs(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1,250,000.00")
	const did = "record a deposit of 1,250,000.00 yuan into the account of entity-1"
	receipt := clitest.LastReceipt(t, s.Publish())
	for file, want := range map[string][]string{
		receipt:                    {"a receipt", "not checked: carbonledger receipt verify " + receipt, did, "accepted, registration number 1"},
		statementOf(s, records(s)): {"a statement", "not checked: carbonledger statement verify ", "bank"},
	} {
		out := clitest.MustRun(t, "show", file)
		for _, w := range want {
			if !strings.Contains(out, w) {
				t.Errorf("%s lacks %q:\n%s", file, w, out)
			}
		}
	}
	out := clitest.MustRun(t, "receipt", "verify", receipt, "--policy", filepath.Join(s.Dir, "policy.txt"))
	if first, _, _ := strings.Cut(out, "verdict"); !strings.HasPrefix(first, "On ") || !strings.Contains(first, "bank asked to\n  "+did+"\naccepted") {
		t.Errorf("it does not begin with what was done:\n%s", out)
	}
}

// TestProvenInWords: what a proof proves stands above its hashes, in the words of the
// other commands; show reads the same file, and says that nothing was checked.
func TestProvenInWords(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	policy, dir := filepath.Join(s.Dir, "policy.txt"), t.TempDir()
	holding, none, statement := filepath.Join(dir, "holding"), filepath.Join(dir, "none"), filepath.Join(dir, "statement")
	clitest.MustRun(t, s.As("auditor", "prove", "holding", "entity-1", "CEA22", "--out", holding)...)
	clitest.MustRun(t, s.As("auditor", "prove", "holding", "entity-2", "CEA23", "--out", none)...)
	clitest.MustRun(t, s.As("auditor", "statement", "entity-1", "--out", statement)...)

	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1,250,000.00")
	done := clitest.LastReceipt(t, s.Publish())
	clitest.MustFail(t, exit.Rejected, "INSUFFICIENT_MONEY", s.As("bank", "withdraw", "--from", "entity-2", "--yuan", "99,000,000", "--cosign", localnet.PartyKeyPath(s.Dir, "registry"), "--yes", "--pending", t.TempDir())...)
	refused := clitest.LastReceipt(t, s.Publish())

	for _, c := range []struct {
		file, verify string
		says         []string
	}{
		{done, "receipt verify", []string{"On 2024-01-02 bank asked to", "  record a deposit of 1,250,000.00 yuan into the account of entity-1", "accepted, registration number "}},
		{refused, "receipt verify", []string{"On 2024-01-02 bank asked to", "  record a withdrawal of 99,000,000.00 yuan from the account of entity-2", "rejected, nothing was done: the money is too little, registration number "}},
		{holding, "prove verify", []string{"At the close of 2024-01-02 entity-1 held 8,500 t of CEA22"}},
		{none, "prove verify", []string{"At the close of 2024-01-02 entity-2 held no CEA23"}},
		{statement, "statement verify", nil},
	} {
		shown := clitest.MustRun(t, "show", c.file)
		if want := c.verify + " " + c.file + " --policy FILE"; !strings.Contains(shown, want) {
			t.Errorf("show does not name %q:\n%s", want, shown)
		}
		checked := clitest.MustRun(t, append(strings.Fields(c.verify), c.file, "--policy", policy)...)
		if text := strings.Join(c.says, "\n"); c.says != nil && !strings.HasPrefix(checked, text) {
			t.Errorf("%s does not begin with\n%s\nbut with\n%s", c.verify, text, checked)
		}
		var said struct{ Says []string }
		if err := json.Unmarshal([]byte(clitest.MustRun(t, "show", c.file, "--json")), &said); err != nil || c.says != nil && !strings.HasPrefix(strings.Join(said.Says, "\n"), strings.Join(c.says, "\n")) {
			t.Errorf("show --json: %q, %v", said.Says, err)
		}
	}
	if out := clitest.MustRun(t, "show", statement); !strings.Contains(out, "transactions touched entity-1 from the founding to the close of 2024-01-02") {
		t.Errorf("of a statement it shows\n%s", out)
	}

	// What was changed by hand reads as damaged, not as another kind of file.
	b, err := os.ReadFile(holding)
	if err != nil {
		t.Fatal(err)
	}
	damaged := clitest.TextFile(t, string(bytes.Replace(b, []byte("\nkey "), []byte("\nkey A"), 1)))
	clitest.MustFail(t, exit.Failed, "begins as a proof of what was held, and is damaged", "show", damaged)
}
