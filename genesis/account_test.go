package genesis

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestBadAccounts(t *testing.T) {
	base, err := os.ReadFile("testdata/genesis.toml")
	if err != nil {
		t.Fatal(err)
	}
	d, err := Parse(base)
	if err != nil {
		t.Fatal(err)
	}
	party, key := d.Parties[0].ID, d.Parties[0].Keys[0]
	for want, settings := range map[string]string{
		"not among the parties": "[[accounts]]\nparty = 'nobody'",
		"is named twice":        "[[accounts]]\nparty = '" + party + "'",
		"control characters":    `contact = "a\u001b[2J"`,
		"use trading or use":    "restriction = 'all'",
		"is not a key of":       "grants = [{ key = 'x' }]",
		"use rights from":       "grants = [{ key = '" + key + "', rights = 'fly' }]",
		"use a time":            "grants = [{ key = '" + key + "', valid_until = 'soon' }]",
	} {
		_, err := Parse(fmt.Appendf(nil, "%s\n[[accounts]]\nparty = '%s'\n%s\n", base, party, settings))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", settings, err, want)
		}
	}
}
