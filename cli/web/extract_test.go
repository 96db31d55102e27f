package web_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/localnet"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// TestBrowserVerifiesExtracts drops a firm's own files on the page: they hold extracts and blinded state proofs.
func TestBrowserVerifiesExtracts(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx := browsertest.Start(t)
	s := clitest.Traded(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var keys []tx.PrivateKey
	for _, name := range []string{"bank", "bank-2"} {
		key, err := keyfile.Read(localnet.PartyKeyPath(s.Dir, name), "")
		must(err)
		keys = append(keys, key)
	}
	body := tx.Body{ChainId: s.Ledger.Head().Chain.ChainId, Party: "bank", Reference: "batch"}
	for _, d := range []tx.Deposit{{Party: "entity-1", Amount: 777_00}, {Party: "entity-2", Amount: 888_00}} {
		body.Operations = append(body.Operations, tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &d}})
	}
	raw, err := tx.NewTransaction(s.Domain, &body, keys...)
	must(err)
	receipts, err := s.Submit(t.Context(), [][]byte{raw})
	must(err)
	s.Does("auditor", "take-state-root")
	s.Does("bank", "deposit", "--to", "entity-2", "--yuan", "1")

	fetch := func(args ...string) string { return clitest.MustRun(t, s.As("entity-1", args...)...) }
	receipt := fetch("receipt", "get", tx.ID(receipts[0].Id).String())
	policy, page := clitest.TextFile(t, fetch("query", "policy")), filepath.Join(t.TempDir(), "certificate.html")
	clitest.MustRun(t, "receipt", "certificate", clitest.TextFile(t, receipt), "--policy", policy, "--out", page)
	certificate, err := os.ReadFile(page)
	must(err)
	holding := fetch("prove", "holding", "entity-1", "CEA22")

	changed := func(change func(*tx.SignedExtract)) string {
		r, err := proof.ParseReceipt([]byte(receipt))
		must(err)
		var signed tx.SignedExtract
		must(signed.Unmarshal(r.Record))
		change(&signed)
		r.Record, err = signed.Marshal()
		must(err)
		return string(r.Encode())
	}
	otherValue, err := proof.ParseStateReceipt([]byte(holding))
	must(err)
	otherValue.Proof[len(otherValue.Proof)-60]++

	url := site(t, s)
	for _, c := range []struct{ file, class, text string }{
		{receipt, "good", "Extract for"},
		{string(certificate), "unchecked", "77700"},
		{holding, "good", "pledged 200"},
		{fetch("statement", "entity-1"), "good", "entity-1"},
		{changed(func(e *tx.SignedExtract) { e.Signatures = nil }), "bad", "too few"},
		{changed(func(e *tx.SignedExtract) { e.Extract[len(e.Extract)-1]++ }), "bad", "invalid"},
		{string(otherValue.Encode()), "bad", "commitment"},
	} {
		ok, text := browsertest.Verify(ctx, t, url, clitest.TextFile(t, c.file), "")
		if ok != (c.class == "good") || !strings.Contains(text, c.text) || strings.Contains(text, "88800") {
			t.Errorf("%.40q: the page says %t and %q, want %s and %q", c.file, ok, text, c.class, c.text)
		}
	}
}
