package arch

import (
	"slices"
	"strings"
	"testing"
)

const desk = "cli/internal/desk"

// deskImports is the row of mayImport for the desk's core and everything above it.
var deskImports = command("cli/ccerview", "cli/certificate", "cli/emission", "cli/query", "cli/status", "node/api/...",
	"cli/access", "cli/position", "state", "state/ccer", "state/edition", "state/methodology", "state/party", "state/rule")

// deskLayer numbers the desk's layers from the core upwards. It is 0 for the desk's libraries and any other package.
func deskLayer(pkg string) int {
	layers := []string{"/core", "/signing", "/domain", "/area/...", ""}
	return 1 + slices.IndexFunc(layers, func(l string) bool { return matches(desk+l, pkg) })
}

// TestDeskLayers also keeps the areas from importing each other, because they share a layer.
func TestDeskLayers(t *testing.T) {
	for _, f := range sources(t) {
		for _, p := range imports(f) {
			to := deskLayer(strings.TrimPrefix(p, module))
			if !f.test && matches(desk+"/...", f.pkg) && to > 0 && to >= deskLayer(f.pkg) {
				t.Errorf("%s imports %s: link to it by route, register a hook, or move what both need to domain", f.path, p)
			}
		}
	}
}
