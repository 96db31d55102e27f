package recovery

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/tx"
)

// TestForgedDisk: what a forged disk says was accepted is taken only if its signatures hold,
// and a link on it leads nowhere.
func TestForgedDisk(t *testing.T) {
	domain := tx.Domain{1}
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := tx.NewTransaction(domain, &tx.Body{ChainId: "c", Party: "bank", Reference: "r", Operations: []tx.Operation{
		{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "entity-1", Amount: 1}}},
	}}, key)
	if err != nil {
		t.Fatal(err)
	}
	var found Salvage
	take := func(raw []byte) {
		t.Helper()
		if err := found.take(&tx.OutcomeRecord{Height: 5, Transaction: raw, Receipt: &tx.Receipt{}}, tx.NewVerifier(domain), 4); err != nil {
			t.Fatal(err)
		}
	}
	take(raw)
	forged := []byte(strings.Replace(string(raw), "entity-1", "entity-2", 1))
	take(forged)
	if len(found.Transactions) != 1 || found.Unsigned != 1 || found.Transactions[0].Executed {
		t.Errorf("%d taken, %d not signed, executed %v", len(found.Transactions), found.Unsigned, found.Transactions[0].Executed)
	}

	from := t.TempDir()
	if err := os.Symlink("/etc/hostname", filepath.Join(from, "000001.log")); err != nil {
		t.Fatal(err)
	}
	if err := copyTree(from, filepath.Join(t.TempDir(), "to")); err == nil || !strings.Contains(err.Error(), "is not a file") {
		t.Errorf("a link on the disk is followed: %v", err)
	}
}
