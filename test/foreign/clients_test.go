//go:build foreign

package foreign

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
)

// TestClients: a client of the Connect protocol and one that was generated from openapi.json, both by
// others, get the same answers from every unary method.
func TestClients(t *testing.T) {
	modules := nodeModules(t, "clients")
	dir := t.TempDir()
	if err := os.Symlink(modules, filepath.Join(dir, "node_modules")); err != nil {
		t.Fatal(err)
	}
	program := func(in string, name string, args ...string) string {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		c := exec.CommandContext(ctx, name, args...)
		var out, said bytes.Buffer
		c.Dir, c.Stdin, c.Stdout, c.Stderr, c.WaitDelay = dir, strings.NewReader(in), &out, &said, 5*time.Second
		if err := c.Run(); err != nil {
			t.Fatalf("%s: %v\n%s%s", c, err, out.String(), said.String())
		}
		return out.String()
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(modules, ".bin")
	program("", "go", "run", "-C", filepath.Join(root, "tools"), "./protogen", "-plugin", filepath.Join(bin, "protoc-gen-es"),
		"-options", "target=ts", "-out", filepath.Join(dir, "es"), "-third-party", "../proto")
	program("", filepath.Join(bin, "openapi-ts"), "-i", filepath.Join(root, "node/api/openapi.json"), "-o", filepath.Join(dir, "sdk"))
	test, err := os.ReadFile("clients/conformance.ts")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "conformance.ts"), test, 0o644); err != nil {
		t.Fatal(err)
	}
	program("", filepath.Join(bin, "esbuild"), "conformance.ts", "--bundle", "--platform=node", "--format=esm", "--outfile=conformance.mjs", "--log-level=warning")

	s := clitest.Traded(t)
	h := httptest.NewServer(s.Server.Handler())
	defer h.Close()
	receipt, err := os.ReadFile(s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
	if err != nil {
		t.Fatal(err)
	}
	question, err := json.Marshal(map[string]any{"url": h.URL, "token": strings.TrimSpace(clitest.MustRun(t, s.As("auditor", "token")...)), "requests": map[string]any{
		"Submit":   map[string]any{"transactions": []string{base64.StdEncoding.EncodeToString(receipt)}},
		"Check":    map[string]any{"transaction": base64.StdEncoding.EncodeToString(receipt)},
		"GetParty": map[string]any{"id": "entity-1"}, "GetCarryOver": map[string]any{"entity": "entity-1"},
		"ListObligations": map[string]any{"year": 2023}, "ListRegionObligations": map[string]any{"year": 2023}, "GetYearObligation": map[string]any{"year": 2023},
		"GetBulletin": map[string]any{"day": 20240102}, "GetSettlement": map[string]any{"day": 20240102}, "ListTrades": map[string]any{"day": 20240102},
		"GetYearTotals": map[string]any{"year": 2024}, "ListVolumes": map[string]any{"year": 2024}, "GetCalendar": map[string]any{"year": 2024},
		"GetOrder": map[string]any{"party": "entity-1", "reference": "O-1"}, "GetAllocation": map[string]any{"entity": "entity-1", "instrument": "CEA22"},
		"ListVerifications": map[string]any{"year": 2023}, "ListRisks": map[string]any{"year": 2023}, "GetPenalty": map[string]any{"year": 2023, "entity": "entity-1"},
		"ListStatement": map[string]any{"party": "entity-1"}, "GetSession": map[string]any{"session": "none"}, "GetStateProof": map[string]any{"party": "entity-1"},
		"ListReads": map[string]any{"from": 20240101, "to": 20240101},
	}})
	if err != nil {
		t.Fatal(err)
	}
	var said struct {
		Asked, Paths   int
		Refused, Wrong []string
	}
	if err := json.Unmarshal([]byte(program(string(question), "node", "conformance.mjs")), &said); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d methods, %d of them also at a path; refused alike: %s", said.Asked, said.Paths, strings.Join(said.Refused, "; "))
	if len(said.Wrong) > 0 || said.Asked < 40 || said.Paths < 40 || len(said.Refused) > 8 {
		t.Errorf("%d answers differ:\n%s", len(said.Wrong), strings.Join(said.Wrong, "\n"))
	}
}
