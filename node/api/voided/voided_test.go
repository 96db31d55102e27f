package voided

import (
	"crypto/rand"
	"testing"

	"carbonledger/tx"
)

func TestMembership(t *testing.T) {
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	removal := tx.Operation{Operation: &tx.Operation_RemoveValidator{RemoveValidator: &tx.RemoveValidator{Name: "wuhan-1"}}}
	for name, c := range map[string]struct {
		operation tx.Operation
		want      bool
	}{
		"deposit":  {tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{}}}, false},
		"removal":  {removal, true},
		"prepared": {tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: []tx.Operation{removal}}}}, true},
	} {
		body, _ := (&tx.Body{
			ChainId: "test", Party: "registry", Reference: name, Salt: make([]byte, tx.SaltBytes), Operations: []tx.Operation{c.operation},
		}).Marshal()
		raw, err := tx.SignBody(tx.Domain{}, body, nil, key)
		if _, malformed := tx.Decode(raw); err != nil || malformed != nil {
			t.Fatal(name, err, malformed)
		}
		if got := membership(&tx.OutcomeRecord{Transaction: raw}); got != c.want {
			t.Errorf("%s: membership is %v", name, got)
		}
	}
}
