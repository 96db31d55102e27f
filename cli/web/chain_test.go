package web_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
)

// TestPageExplainsValidatorChanges checks what a visitor reads. TestVerifier checks the verdict on every vector.
func TestPageExplainsValidatorChanges(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx, url := browsertest.Start(t), site(t, clitest.NewSolo(t))
	var vectors struct {
		Policies map[string]string
		Accepted []struct{ Name, File string }
	}
	raw, err := os.ReadFile("../../testdata/vectors/validators.json")
	if err == nil {
		err = json.Unmarshal(raw, &vectors)
	}
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, v := range vectors.Accepted {
		files[v.Name] = v.File
	}
	for _, c := range []struct {
		file, policy string
		ok           bool
		text         string
	}{
		{"one extract of a page", "genesis", true, "validator chain links"},
		{"a statement with both forms of extract", "genesis", true, "lacks nothing"},
		{"one extract of a page", "all founders", false, "simple majority"},
		{"one extract of a page", "history twice", false, "get the policy again"},
	} {
		ok, text := browsertest.Verify(ctx, t, url, clitest.TextFile(t, files[c.file]), vectors.Policies[c.policy])
		if ok != c.ok || !strings.Contains(text, c.text) {
			t.Errorf("%s under %q: %t, %s", c.file, c.policy, ok, text)
		}
	}
}
