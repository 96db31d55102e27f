package edition_test

import (
	"bytes"
	"testing"

	"carbonledger/internal/editionfile"
	"carbonledger/state/edition"
)

// FuzzDecode: no edition panics a validator, and one that compiles has one encoding.
func FuzzDecode(f *testing.F) {
	content, err := editionfile.Build(editionfile.Bundled(), 2025)
	if err != nil {
		f.Fatal(err)
	}
	raw, err := content.Marshal()
	if err != nil {
		f.Fatal(err)
	}
	// The input is a patch, because the fuzzer would spend its time on minimizing a whole edition.
	f.Add(uint32(0), []byte{})
	for at := 0; at < len(raw); at += len(raw) / 16 {
		f.Add(uint32(at), []byte("0"))
	}
	f.Fuzz(func(t *testing.T, at uint32, patch []byte) {
		changed := bytes.Clone(raw)
		copy(changed[at%uint32(len(raw)):], patch)
		e, err := edition.Decode(changed)
		if err != nil {
			if bytes.Equal(changed, raw) {
				t.Fatalf("the bundled edition is refused: %v", err)
			}
			return
		}
		if again, err := e.Content.Marshal(); err != nil || !bytes.Equal(again, changed) {
			t.Fatalf("an accepted edition encodes differently: %v", err)
		}
	})
}
