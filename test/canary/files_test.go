//go:build unix

package canary

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// TestFilesOfABatch: a firm that a batch touched gets files that verify offline and hold only its own operations, from
// validators that each compute the extract themselves.
func TestFilesOfABatch(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := start(t, state.ProtocolVersion, 3)
	openBooks(n)
	payments(n)
	allocations(n)
	allocation := n.sent[len(n.sent)-1]
	applications := func(firm, name string) *tx.DecideApplication {
		n.send(firm, &tx.Surrender{Instrument: instrument, Tonnes: 600, Year: year, Application: name})
		a := tx.Application{Kind: tx.SurrenderApplication, Applicant: firm, Application: name, Instrument: instrument, Tonnes: 600, Beneficiary: firm, Year: year}
		return a.Decision(true)
	}
	decision := n.send(region, applications(canary, n.text("surrender", "ListApplications")), applications(peer, "S-2"))
	closeHistory(n)
	n.Stop(n.Validators[2]) // a majority is enough

	dir, scanner := t.TempDir(), newScanner(t, n.figures)
	fetch := func(name string, args ...string) string {
		t.Helper()
		file := filepath.Join(dir, name)
		clitest.MustRun(t, append(args, "--out", file, "--api", n.Validators[0].API, "--allow-stale", "--timeout", "2m",
			"--genesis", n.Genesis, "--party", peer, "--key", n.KeyFile(peer))...)
		content, err := os.ReadFile(file)
		must(t, err)
		for _, f := range scanner.scan(content) {
			t.Errorf("%s holds the canary's %s", name, f.what)
		}
		return file
	}
	verify := func(kind, file string, wants ...string) {
		t.Helper()
		out := clitest.MustRun(t, kind, "verify", file, "--policy", n.Path("policy.txt"), "--genesis", n.Genesis) + clitest.MustRun(t, "show", file)
		for _, want := range wants {
			if !strings.Contains(out, want) {
				t.Errorf("%s verify does not print %q:\n%s", kind, want, out)
			}
		}
	}
	for title, id := range map[string][]byte{"Certificate of surrender": decision.Id, "Certificate of allocation": allocation.receipt.Id} {
		receipt := fetch(title, "receipt", "get", tx.ID(id).String())
		verify("receipt", receipt, "verified", "only what peer may read")
		if out := clitest.MustRun(t, "receipt", "certificate", receipt, "--policy", n.Path("policy.txt"), "--out", receipt+".html"); !strings.Contains(out, title) {
			t.Errorf("want a %s: %s", title, out)
		}
		verify("receipt", receipt+".html", "verified")
	}
	verify("prove", fetch("holding", "prove", "holding", peer, "CEA23"), "peer held 1,000 t of CEA23")
	statement := fetch("statement", "statement", peer)
	verify("statement", statement, "nothing is missing", "BringForwardPage", "IssueAllowances", "DecideApplication")

	for want, change := range map[string]func(s *proof.StatementFile, signed *tx.SignedExtract){
		"lacks cosignatures": func(_ *proof.StatementFile, e *tx.SignedExtract) { e.Signatures = e.Signatures[:1] },
		"repeated signature": func(_ *proof.StatementFile, e *tx.SignedExtract) { e.Signatures[1] = e.Signatures[0] },
		"invalid": func(_ *proof.StatementFile, signed *tx.SignedExtract) {
			e, err := tx.DecodeExtract(signed.Extract)
			must(t, err)
			e.Operations = nil
			signed.Extract, err = e.Marshal()
			must(t, err)
		},
		"holds the extract of log entry": func(s *proof.StatementFile, _ *tx.SignedExtract) { s.Entries[0].Index++ },
		"do not lead to the head":        func(s *proof.StatementFile, _ *tx.SignedExtract) { s.Entries[0].Puts = nil },
		"the file holds those":           func(s *proof.StatementFile, _ *tx.SignedExtract) { s.Entries = s.Entries[:1] },
	} {
		content, err := os.ReadFile(statement)
		must(t, err)
		s, err := proof.ParseStatement(content)
		must(t, err)
		var signed tx.SignedExtract
		must(t, signed.Unmarshal(s.Entries[0].Record))
		change(s, &signed)
		s.Entries[0].Record, err = signed.Marshal()
		must(t, err)
		content, err = s.Encode()
		must(t, err)
		clitest.MustFail(t, exit.Failed, want, "statement", "verify", clitest.TextFile(t, string(content)), "--policy", n.Path("policy.txt"))
	}

	n.Stop(n.Validators[1])
	ran := clitest.Run("receipt", "get", tx.ID(decision.Id).String(), "--api", n.Validators[0].API, "--allow-stale",
		"--timeout", "3s", "--genesis", n.Genesis, "--party", peer, "--key", n.KeyFile(peer))
	if ran.Code == exit.Done || ran.Out != "" {
		t.Errorf("one validator of three gave out an extract: %s", ran.Out)
	}
}
