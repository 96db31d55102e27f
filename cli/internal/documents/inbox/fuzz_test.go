package inbox_test

import (
	"errors"
	"testing"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

// FuzzSignedInput: a signature request or an application for an account never shows a body that its key did not sign.
func FuzzSignedInput(f *testing.F) {
	var domain tx.Domain
	key, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	if err != nil {
		f.Fatal(err)
	}
	proven, proofErr := tx.ProveKey(domain, "plant", key)
	form := inbox.Form{Account: &tx.OpenAccount{
		Id: "plant", Name: "Plant", Role: tx.KeyEmittingEntity, Keys: []tx.ProvenKey{proven},
	}}
	body := &tx.Body{ChainId: "test", Party: "registry", Reference: "R-1", Operations: []tx.Operation{form.Opening()}}
	application, formErr := form.Sign(domain, "test", key)
	signed, signErr := tx.NewTransaction(domain, body, key)
	request, err := cosigning.Encode([]cosigning.Part{{Signed: signed}}, nil, 7)
	_, _, readErr := application.Read(domain)
	_, seriesErr := inbox.ReadSeries(domain, []cosigning.Part{{Signed: signed}})
	if err := errors.Join(proofErr, formErr, signErr, err, readErr, seriesErr); err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{application.Signed, signed, request} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if read, _, err := (inbox.SignedForm{Signed: content}).Read(domain); err == nil && !read.Equal(form) {
			t.Errorf("an application that nobody signed is accepted: %v", read)
		}
		parts, err := cosigning.Decode(content)
		if err != nil {
			return
		}
		series, _ := inbox.ReadSeries(domain, parts) // those of a later release come with an error
		for _, one := range series {
			one.Body.Salt = nil // signing has added it
			if inbox.HasKey(one.Signed.Signatures, key.Public()) && !one.Body.Equal(body) {
				t.Errorf("a transaction that nobody signed is accepted: %v", one.Body)
			}
		}
	})
}
