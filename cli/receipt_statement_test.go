package cli_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// statementOf is a statement of the bank with these records, to a root that an entry
// of the log names, under a checkpoint that counts: all the validator's word.
func statementOf(s *clitest.Solo, records []*tx.OutcomeRecord) (file string) {
	s.T.Helper()
	must := func(err error) {
		s.T.Helper()
		if err != nil {
			s.T.Fatal(err)
		}
	}
	out, head := proof.StatementFile{Party: "bank"}, proof.Hash{}
	for _, r := range records {
		raw, err := r.Marshal()
		must(err)
		out.Entries = append(out.Entries, proof.Statement{Index: r.Receipt.Index, Record: raw})
		head = proof.StatementHead(head, proof.StatementEntry{Index: r.Receipt.Index, Leaf: proof.LeafHash(raw)})
	}
	key, value := []byte("\x31bank"), append(binary.BigEndian.AppendUint64(nil, uint64(len(records))), head[:]...)
	tree, err := proof.BuildStateTree(func(yield func([]byte, proof.Hash) bool) { yield(key, sha256.Sum256(value)) })
	must(err)
	end := proof.StateReceipt{Key: key}
	end.Proof, err = tree.Prove(key, func([]byte) ([]byte, error) { return value, nil })
	must(err)
	copied, root := s.Publish(), tree.Root()
	s.Lie(copied, func(r *tx.OutcomeRecord) { r.StateRoot = &tx.StateRoot{Height: r.Height - 1, Root: root[:]} })
	receipt, err := os.ReadFile(clitest.LastReceipt(s.T, copied))
	must(err)
	end.Receipt, err = proof.ParseReceipt(receipt)
	must(err)
	out.To = string(end.Encode())
	b, err := out.Encode()
	must(err)
	file = filepath.Join(s.T.TempDir(), "bank.statement")
	must(os.WriteFile(file, b, 0o600))
	return file
}

// records of the log, but the founding's.
func records(s *clitest.Solo) (all []*tx.OutcomeRecord) {
	s.T.Helper()
	v, err := s.Ledger.View()
	if err != nil {
		s.T.Fatal(err)
	}
	defer v.Close()
	err = v.Entries(1, v.LogSize(), func(_ uint64, entry []byte) error {
		r, err := tx.DecodeRecord(bytes.Clone(entry))
		all = append(all, r)
		return err
	})
	if err != nil {
		s.T.Fatal(err)
	}
	return all
}

// TestStatementVerify: what the validators say of a statement's transactions is
// compared with them, and their signatures are checked; without the genesis document
// it says that nobody did.
func TestStatementVerify(t *testing.T) {
	s := clitest.NewSolo(t)
	for range 3 {
		s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5")
	}
	verify := func(file string, more ...string) []string {
		return append([]string{"statement", "verify", file, "--policy", filepath.Join(s.Dir, "policy.txt")}, more...)
	}
	shows := func(out, checked string) {
		t.Helper()
		if !strings.Contains(out, "nothing is missing") || !regexp.MustCompile(`(?m)^ids and signatures +`+checked+`$`).MatchString(out) {
			t.Errorf("%q is not shown:\n%s", checked, out)
		}
	}
	file := statementOf(s, records(s))
	shows(clitest.MustRun(t, verify(file)...), "not checked: give --genesis")
	shows(clitest.MustRun(t, verify(file, "--genesis", s.Genesis)...), "checked")
	for genesis, want := range map[string]string{"": "not checked: give --genesis", s.Genesis: "checked"} {
		var said map[string]any
		if err := json.Unmarshal([]byte(clitest.MustRun(t, verify(file, "--json", "--genesis", genesis)...)), &said); err != nil || said["ids_and_signatures"] != want {
			t.Errorf("%v %v", said, err)
		}
	}
	clitest.MustFail(t, exit.Failed, "entry 1 of the statement: the transaction's signatures", verify(file, "--genesis", clitest.NewSolo(t).Genesis)...)

	for what, c := range map[string]struct {
		change        func(*tx.OutcomeRecord)
		without, with string // the error; empty for none
	}{
		"another id":                     {func(r *tx.OutcomeRecord) { r.Receipt.Id[0] ^= 1 }, "", "the receipt names transaction"},
		"a signature that does not hold": {func(r *tx.OutcomeRecord) { r.Transaction[len(r.Transaction)-1] ^= 1 }, "", "the transaction's signatures"},
		"another reference":              {func(r *tx.OutcomeRecord) { r.Receipt.Reference = "r-2" }, "the record has the outcome of", "the record has the outcome of"},
		"no transaction":                 {func(r *tx.OutcomeRecord) { r.Transaction = []byte("none") }, "the transaction in the record", "the transaction in the record"},
	} {
		all := records(s)
		c.change(all[1])
		all[2].Receipt.Reference = "r-3" // wrong too, but not the first
		if c.without == "" {
			all[2].Receipt.Reference = records(s)[2].Receipt.Reference
			all[2].Receipt.Id[0] ^= 1
		}
		file := statementOf(s, all)
		if c.without == "" {
			shows(clitest.MustRun(t, verify(file)...), "not checked: give --genesis")
		} else {
			clitest.MustFail(t, exit.Failed, "entry 2 of the statement: "+c.without, verify(file)...)
		}
		r := clitest.Run(verify(file, "--genesis", s.Genesis)...)
		if r.Code != exit.Failed || r.Out != "" || strings.Count(r.Err, "\n") != 1 || !strings.Contains(r.Err, "entry 2 of the statement: "+c.with) {
			t.Errorf("%s: %+v, want %q", what, r, c.with)
		}
	}
}
