//go:build foreign

package foreign

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/test/process"
)

// TestPrograms runs the programs that docs/reference/client-examples.md shows, as they stand there: each submits a file,
// twice with one effect, and then follows the party's events up to it. The first address that they get is
// overloaded, and the second has a path prefix.
func TestPrograms(t *testing.T) {
	s := clitest.Traded(t)
	mux := http.NewServeMux()
	mux.Handle("/ledger/", http.StripPrefix("/ledger", s.Server.Handler()))
	mux.HandleFunc("/busy/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	h := httptest.NewServer(mux)
	defer h.Close()
	pay, err := os.ReadFile(s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
	if err != nil {
		t.Fatal(err)
	}
	token := clitest.MustRun(t, s.As("bank", "token")...)
	height := ""
	for _, p := range []struct {
		language string
		run      []string
	}{
		{"python", []string{"python3", "connect.py"}}, {"js", []string{"node", "connect.mjs"}},
	} {
		text, err := os.ReadFile(filepath.Join("..", "..", "docs", "reference", "client-examples.md"))
		if err != nil {
			t.Fatal(err)
		}
		code := regexp.MustCompile("(?s)```" + p.language + "\n(.*?)```").FindSubmatch(text)
		if code == nil {
			t.Fatalf("%s shows no program", p.language)
		}
		dir := t.TempDir()
		for name, content := range map[string][]byte{p.run[len(p.run)-1]: code[1], "token": []byte(token), "pay.tx": pay} {
			if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r := process.Runner{T: t, Program: p.run[0], Dir: dir}.Run(append(p.run[1:], h.URL+"/busy", h.URL+"/ledger/")...)
		lines := strings.Split(r.Text(), "\n")
		if height == "" {
			height = lines[0]
		}
		if r.Code != 0 || !regexp.MustCompile(`^accepted +at height \d+$`).MatchString(lines[0]) || strings.Join(strings.Fields(lines[0]), " ") != strings.Join(strings.Fields(height), " ") ||
			!strings.Contains(lines[len(lines)-1], "deposit") || len(lines) < 3 {
			t.Errorf("%s: exit code %d\n%s", p.language, r.Code, r.Output())
		}
	}
}
