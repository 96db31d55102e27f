package cli_test

import (
	"path/filepath"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/tx"
)

// TestReceiptVerifyCarriedOut: what the record of an approval says was carried out is
// compared with what the transaction approves.
func TestReceiptVerifyCarriedOut(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("registry", "account", "restrict", "entity-1", "--restriction", "trading", "--document", "D", "--prepare")
	v, err := s.Ledger.View()
	if err != nil {
		t.Fatal(err)
	}
	var id []byte
	size := v.LogSize()
	if err := v.Entries(size-1, size, func(_ uint64, raw []byte) error {
		r, err := tx.DecodeRecord(raw)
		id = r.Receipt.Id
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	clitest.MustRun(t, "approve", tx.ID(id).String(), "--yes", "--pending", t.TempDir(),
		"--api", s.Address, "--genesis", s.Genesis, "--party", "registry", "--key", localnet.PartyKeyPath(s.Dir, "registry-2"))
	policy := filepath.Join(s.Dir, "policy.txt")
	verify := func(file string) []string { return []string{"receipt", "verify", file, "--policy", policy} }
	for _, c := range []struct {
		change        func(*tx.OutcomeRecord)
		without, with string // the error; empty for none
	}{
		// As it is.
		{func(r *tx.OutcomeRecord) {
			if len(r.CarriedOut) != 1 {
				t.Errorf("the approval carries out %d transactions", len(r.CarriedOut))
			}
		}, "", ""},
		// Another body than the one with the id that is approved.
		{func(r *tx.OutcomeRecord) {
			b, _ := r.CarriedOut[0].Read()
			b.Expiry = 1
			if r.CarriedOut[0].Body, err = b.Marshal(); err != nil {
				t.Fatal(err)
			}
		}, "", "carries out the transaction "},
		// An operation that the transaction does not have.
		{func(r *tx.OutcomeRecord) { r.CarriedOut[0].Operation = 1 }, "does not approve", "does not approve"},
	} {
		copied := s.Publish()
		s.Lie(copied, c.change)
		file := clitest.LastReceipt(t, copied)
		page := filepath.Join(t.TempDir(), "page.html")
		certify := []string{"receipt", "certificate", file, "--policy", policy, "--out", page, "--genesis", s.Genesis}
		if c.without == "" {
			clitest.MustRun(t, verify(file)...)
		} else {
			clitest.MustFail(t, exit.Failed, c.without, verify(file)...)
		}
		if c.with == "" {
			clitest.MustRun(t, append(verify(file), "--genesis", s.Genesis)...)
			clitest.MustRun(t, certify...)
			continue
		}
		clitest.MustFail(t, exit.Failed, c.with, append(verify(file), "--genesis", s.Genesis)...)
		clitest.MustFail(t, exit.Failed, c.with, certify...)
	}
}
