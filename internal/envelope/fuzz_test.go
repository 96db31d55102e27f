package envelope

import (
	"bytes"
	"testing"
)

// FuzzOpen: the standard library's HPKE finds the same content, and no other envelope has the terms of the commitment.
func FuzzOpen(f *testing.F) {
	seal := newSeal(0, "registry", "auditor")
	genuine := sealed(f, seal, terms)
	f.Add(genuine.Envelope, false)
	f.Add(make([]byte, Size(seal)), false)
	f.Add(terms.Bytes(), true)
	f.Fuzz(func(t *testing.T, content []byte, encrypt bool) {
		bid := *genuine
		bid.Envelope = content
		if encrypt { // a bidder can seal any content
			for _, k := range seal.Keepers {
				var err error
				if bid.Envelope, err = wrap(k.PublicKey, bid.Context("plant"), bid.Envelope); err != nil {
					t.Fatal(err)
				}
			}
		}
		if encrypt && len(content) != termsBytes {
			opener, err := NewOpener(seal)
			if err != nil {
				t.Fatal(err)
			}
			if _, ok := opener.Open("plant", &bid); ok {
				t.Fatalf("terms of %d bytes are accepted", len(content))
			}
			return
		}
		if opened := open(t, seal, "plant", &bid); opened != bytes.Equal(bid.Envelope, genuine.Envelope) {
			t.Fatalf("the envelope %x opens: %t", bid.Envelope, opened)
		}
	})
}
