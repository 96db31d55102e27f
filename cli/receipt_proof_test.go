package cli_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/tx"
)

// TestReceiptVerifyForPrograms: a receipt that holds may be a rejection; a program is
// told as much as people are.
func TestReceiptVerifyForPrograms(t *testing.T) {
	s := clitest.NewSolo(t)
	policy := filepath.Join(s.Dir, "policy.txt")
	verify := func() (said struct {
		Verdict string
		Receipt struct {
			Accepted                     bool
			ID, Party, Reference, Reason string
			Height                       uint64
			Number                       uint64 `json:"registration_number"`
			Text                         string
		}
	}) {
		t.Helper()
		out := clitest.MustRun(t, "receipt", "verify", clitest.LastReceipt(t, s.Publish()), "--policy", policy, "--json")
		if err := json.Unmarshal([]byte(out), &said); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return said
	}
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5", "--reference", "D-1")
	if got := verify(); got.Verdict != "verified" || !got.Receipt.Accepted || got.Receipt.Reference != "D-1" || got.Receipt.Party != "bank" || got.Receipt.Height != 1 || len(got.Receipt.ID) != 64 {
		t.Errorf("accepted: %+v", got)
	}
	clitest.MustFail(t, exit.Rejected, "INSUFFICIENT_MONEY", s.As("bank", "withdraw", "--from", "entity-1", "--yuan", "6", "--reference", "W-1", "--cosign", localnet.PartyKeyPath(s.Dir, "registry"), "--yes", "--pending", t.TempDir())...)
	if got := verify(); got.Verdict != "verified" || got.Receipt.Accepted || got.Receipt.Reason != "INSUFFICIENT_MONEY" || got.Receipt.Reference != "W-1" || got.Receipt.Height != 2 || got.Receipt.Number != 2 || got.Receipt.Text == "" {
		t.Errorf("rejected: %+v", got)
	}
}

// TestReceiptVerify: what a quorum says of a transaction is compared with the
// transaction; what cannot be compared without the genesis document is said.
func TestReceiptVerify(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5")
	policy := filepath.Join(s.Dir, "policy.txt")
	config := clitest.TextFile(t, fmt.Sprintf("genesis = %q\npolicy = %q\n", s.Genesis, policy))
	shows := func(out, checked string) {
		t.Helper()
		if !strings.Contains(out, "verified") || !regexp.MustCompile(`(?m)^id and signatures +`+checked+`$`).MatchString(out) {
			t.Errorf("%q is not shown:\n%s", checked, out)
		}
	}
	file := clitest.LastReceipt(t, s.Publish())
	shows(clitest.MustRun(t, "receipt", "verify", file, "--policy", policy), "not checked: give --genesis")
	shows(clitest.MustRun(t, "receipt", "verify", file, "--policy", policy, "--genesis", s.Genesis), "checked")
	shows(clitest.MustRun(t, "receipt", "verify", file, "--config", config), "checked")
	for genesis, want := range map[string]string{"": "not checked: give --genesis", s.Genesis: "checked"} {
		var said map[string]any
		if err := json.Unmarshal([]byte(clitest.MustRun(t, "receipt", "verify", file, "--policy", policy, "--json", "--genesis", genesis)), &said); err != nil || said["id_and_signatures"] != want {
			t.Errorf("%v %v", said, err)
		}
	}
	// Another network of the same name.
	clitest.MustFail(t, exit.Failed, "signatures", "receipt", "verify", file, "--policy", policy, "--genesis", clitest.NewSolo(t).Genesis)

	for what, c := range map[string]struct {
		change        func(*tx.OutcomeRecord)
		without, with string // the error; empty for none
	}{
		"another id": {func(r *tx.OutcomeRecord) { r.Receipt.Id[0] ^= 1 }, "", "the receipt names transaction"},
		"a signature that does not hold": {func(r *tx.OutcomeRecord) {
			r.Transaction[len(r.Transaction)-1] ^= 1
		}, "", "signatures"},
		"another party":     {func(r *tx.OutcomeRecord) { r.Receipt.Party = "registry" }, "the record has the outcome of", "the record has the outcome of"},
		"another reference": {func(r *tx.OutcomeRecord) { r.Receipt.Reference = "r-2" }, "the record has the outcome of", "the record has the outcome of"},
		"no transaction":    {func(r *tx.OutcomeRecord) { r.Transaction = []byte("none") }, "the transaction in the record", "the transaction in the record"},
	} {
		copied := s.Publish()
		s.Lie(copied, c.change)
		file := clitest.LastReceipt(t, copied)
		verify := []string{"receipt", "verify", file, "--policy", policy}
		if c.without == "" {
			shows(clitest.MustRun(t, verify...), "not checked: give --genesis")
		} else {
			clitest.MustFail(t, exit.Failed, c.without, verify...)
		}
		clitest.MustFail(t, exit.Failed, c.with, append(verify, "--genesis", s.Genesis)...)
		page := filepath.Join(t.TempDir(), "page.html")
		if r := clitest.Run("receipt", "certificate", file, "--policy", policy, "--genesis", s.Genesis, "--out", page); r.Code != exit.Failed || !strings.Contains(r.Err, "no certificate") {
			t.Errorf("%s: a certificate is made of it: %+v", what, r)
		}
	}
}
