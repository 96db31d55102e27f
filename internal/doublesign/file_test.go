package doublesign

import (
	"strings"
	"testing"

	"carbonledger/tx"
)

// FuzzParse checks that no text gives too many proofs, or one that names a validator without its signatures.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{
		"", "null", "[null]", "[" + strings.Repeat("{},", MaxProofs) + "{}]",
		`{"first":{"validator":"n1","hash":"AQ=="},"second":{"validator":"n1","hash":"Ag=="}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		all, _ := Parse(text)
		if len(all) > MaxProofs {
			t.Fatalf("%d proofs", len(all))
		}
		for _, p := range all {
			if p.Attribute(tx.Domain{}, []tx.Validator{{Name: "n1"}}, nil) == nil {
				t.Fatalf("%+v holds", p)
			}
		}
	})
}
