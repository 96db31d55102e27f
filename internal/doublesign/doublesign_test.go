package doublesign

import (
	"bytes"
	"errors"
	"testing"

	"carbonledger/tx"
)

func TestVerify(t *testing.T) {
	var domain tx.Domain
	key, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	signed := func(height uint64, hash byte, entry uint64) tx.Attestation {
		a := tx.Attestation{
			Validator: "n1", Height: height, Hash: bytes.Repeat([]byte{hash}, 32),
			Stored: tx.Stored{Entry: entry, Executed: entry},
		}
		if a.Signature, err = key.Sign(tx.AttestMessage(domain, &a)); err != nil {
			t.Fatal(err)
		}
		return a
	}
	forged := signed(12, 2, 20)
	forged.Stored.Term++
	// The validator had reached height 15 at entry 20. The recovery keeps height 10, and its block 11 is entry 21.
	own := []tx.Refound{{Kept: tx.Kept{Height: 10}, Validators: []tx.Validator{{NodeKey: key.Public().Key}}}}
	others := []tx.Refound{{Kept: tx.Kept{Height: 10}}}
	for name, c := range map[string]struct {
		first, second tx.Attestation
		recoveries    []tx.Refound
		valid, voided bool
	}{
		"two hashes":               {first: signed(12, 1, 17), second: signed(12, 2, 18), valid: true},
		"one hash":                 {first: signed(12, 1, 17), second: signed(12, 1, 18)},
		"two heights":              {first: signed(12, 1, 17), second: signed(13, 2, 18)},
		"a false signature":        {first: signed(12, 1, 17), second: forged},
		"across a recovery":        {first: signed(15, 1, 20), second: signed(15, 2, 25), recoveries: own, voided: true},
		"across it, reversed":      {first: signed(11, 2, 21), second: signed(11, 1, 20), recoveries: own, voided: true},
		"below the recovery":       {first: signed(10, 1, 15), second: signed(10, 2, 16), recoveries: own, valid: true},
		"both after it":            {first: signed(15, 1, 25), second: signed(15, 2, 27), recoveries: own, valid: true},
		"another one has survived": {first: signed(15, 1, 20), second: signed(15, 2, 25), recoveries: others, valid: true},
	} {
		p := Proof{NodeKey: key.Public().Key, First: c.first, Second: c.second}
		if err := p.Verify(domain, c.recoveries); (err == nil) != c.valid || errors.Is(err, ErrVoided) != c.voided {
			t.Errorf("%s: %v", name, err)
		}
	}
}
