package proof

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"carbonledger/tx"
)

// FuzzAnnex: an annex verifies only if validators signed it, and even then only if it covers the statement's entries.
func FuzzAnnex(f *testing.F) {
	c := newClosed(f, 3)
	genuine := c.annex("plant", 0, 3)
	content := must(decodeSigned(genuine)).Extract
	f.Add(genuine, false)
	f.Add(content, true)
	f.Add(must(decodeSigned(c.annex("plant", 1, 2))).Extract, true)
	statement := c.statement(f)
	f.Fuzz(func(t *testing.T, annex []byte, sign bool) {
		if sign {
			message := ExtractMessage(closedOrigin, annex)
			signature := tx.ExtractSignature{Validator: "n1", Signature: ed25519.Sign(c.cosign, message)}
			annex = must((&tx.SignedExtract{Extract: annex, Signatures: []tx.ExtractSignature{signature}}).Marshal())
		}
		s := *statement
		s.Annexes = [][]byte{annex}
		proven, err := s.Verify(c.policy)
		switch {
		case err != nil && bytes.Equal(annex, genuine):
			t.Fatalf("the genuine annex is refused: %v", err)
		case err != nil:
		case !sign && !bytes.Equal(must(decodeSignedOfAnySize(annex)).Extract, content):
			t.Fatal("an annex that nobody signed is accepted")
		case len(proven.Annex.Entries) != len(proven.Records):
			t.Fatalf("an annex of %d entries is accepted for %d records", len(proven.Annex.Entries), len(proven.Records))
		}
	})
}
