package publish

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

func TestServesProofsOfDoubleSigning(t *testing.T) {
	p := publisherOf(t, nil)
	p.c.Evidence = filepath.Join(t.TempDir(), "evidence[1]")
	get := func() []byte {
		w := httptest.NewRecorder()
		p.Handler(nil).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/"+doublesign.Path, nil))
		if w.Code != http.StatusOK {
			t.Fatalf("status %d", w.Code)
		}
		return w.Body.Bytes()
	}
	if got := strings.TrimSpace(string(get())); got != "[]" {
		t.Errorf("without the directory: %s", got)
	}
	write := func(name string, content []byte) {
		err := errors.Join(os.MkdirAll(p.c.Evidence, 0o700), os.WriteFile(filepath.Join(p.c.Evidence, name), content, 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	add := func(height uint64) []byte {
		a := tx.Attestation{Validator: "n2", Height: height}
		proof := doublesign.Proof{NodeKey: make([]byte, 32), First: a, Second: a}
		text, _ := json.MarshalIndent(proof, "", "  ")
		write(proof.FileName(), text)
		return text
	}
	text := add(7)
	write("fork-1.why", text)
	write("double-signing-cut-1.json", text[:40])
	write("double-signing-long-1.json", append(text, strings.Repeat(" ", 1<<20)...))
	if all, err := doublesign.Parse(get()); err != nil || len(all) != 1 || all[0].Height() != 7 {
		t.Errorf("one proof among other files: %v, %v", all, err)
	}
	for height := range uint64(2 * doublesign.MaxProofs) {
		add(height + 1)
	}
	if all, err := doublesign.Parse(get()); err != nil || len(all) == 0 || bytes.Count(get(), []byte("node_key")) > doublesign.MaxProofs {
		t.Errorf("%d of many proofs: %v", len(all), err)
	}
}
