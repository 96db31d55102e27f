package inbox_test

import (
	"strings"
	"testing"

	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

func TestOnlyTheOpenerNamesTheProof(t *testing.T) {
	var domain tx.Domain
	key, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	proven, err := tx.ProveKey(domain, "plant", key)
	if err != nil {
		t.Fatal(err)
	}
	asked := tx.OpenAccount{Id: "plant", Name: "Plant", Role: tx.KeyEmittingEntity, Keys: []tx.ProvenKey{proven}}
	proved, renamed := asked, asked
	proved.Document, renamed.Name = "HB-7", "Other"
	if form := (inbox.Form{Account: &asked}); !form.OpenedBy(&proved) || form.OpenedBy(&renamed) || form.OpenedBy(nil) {
		t.Error("an opening must match its application in everything but the proof")
	}
	signed, err := inbox.Form{Account: &proved}.Sign(domain, "test", key)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := signed.Read(domain); err == nil || !strings.Contains(err.Error(), "names no document") {
		t.Errorf("an application with a document: %v", err)
	}
}
