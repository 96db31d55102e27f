//go:build foreign

package foreign

import (
	"path/filepath"
	"testing"
)

// TestVerifierTracksSigners checks the changes of keys that decide who may sign a refounding (docs/format.md, section 10).
func TestVerifierTracksSigners(t *testing.T) {
	const prelude = `
import sys
sys.path.insert(0, sys.argv[1])
from ages import Ages, PREPARE

def found(settings):
    return Ages(b'''log = {origin = "o", key = "ed25519:00"}
        parties = [{id = "m", role = "ministry", keys = ["ed25519:01", "ed25519:02"]}]
        [[accounts]]
        party = "m"
        ''' + settings.encode())

def grant(limit): return found('grants = [{key = "ed25519:02", %s}]' % limit)
def signs(a, now=0): return a.parties[b"m"].signed([(1, b"\1"), (1, b"\2")], now, PREPARE, False)

def rights(a, mask):
    a.apply(b"m", {"set_key_rights": {"key": {"scheme": 1, "key": b"\2"}, "rights": mask}}, 0)
    return a
`
	dir, err := filepath.Abs("verifier")
	if err != nil {
		t.Fatal(err)
	}
	for _, claim := range []string{
		`signs(found(""))`,
		`not signs(rights(found(""), 16))`,
		`not signs(grant('rights = "view"'))`,
		`signs(grant('rights = "approve,view"'))`,
		`signs(rights(grant('rights = "view"'), 2))`,
		`not signs(found('grants = [{key = "ed25519:01", person = "a"}, {key = "ed25519:02", person = "a"}]'))`,
		`[signs(grant('valid_from = "1970-01-01T08:00:01+08:00"'), now) for now in (999, 1000)] == [False, True]`,
		`[signs(grant('valid_until = "1970-01-01T00:00:01.001Z"'), now) for now in (1001, 1002)] == [True, False]`,
		`not signs(found('policies = [{operation = "Refound", persons = 3}]'))`,
	} {
		if out, err := runTool(t, "python3", "-B", "-c", prelude+"assert "+claim, dir); err != nil {
			t.Errorf("%s: %v\n%s", claim, err, out)
		}
	}
}
