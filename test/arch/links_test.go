package arch

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// wholeProgramTests are the packages whose test binaries may link package cli, and with it the whole program. Each such
// link adds several seconds to "go test ./...". test/foreign has a build tag, so that command skips it.
var wholeProgramTests = []string{"cli", "cli/internal/desk", "cli/web", "test/canary", "test/foreign"}

// TestFewTestsLinkTheWholeProgram refuses another test binary that imports cli, directly or through other packages.
func TestFewTestsLinkTheWholeProgram(t *testing.T) {
	product, tests := map[string][]string{}, map[string][]string{}
	for _, f := range sources(t) {
		graph := product
		if strings.HasSuffix(f.path, "_test.go") {
			graph = tests
			tests[f.pkg] = append(tests[f.pkg], f.pkg) // a test binary links the package that it tests
		}
		for _, p := range imports(f) {
			if ours, ok := strings.CutPrefix(p, module); ok {
				graph[f.pkg] = append(graph[f.pkg], ours)
			}
		}
	}
	for _, pkg := range slices.Sorted(maps.Keys(tests)) {
		chain := importChain(product, tests[pkg], "cli", map[string]bool{})
		allowed := slices.Contains(wholeProgramTests, pkg)
		if chain != nil && !allowed {
			t.Errorf("the tests of %s link the whole program through %s: move those that run commands into cli, "+
				"as cli/AREA_NAME_test.go", pkg, strings.Join(chain, " -> "))
		}
		if chain == nil && allowed {
			t.Errorf("the tests of %s no longer link the whole program: remove it from wholeProgramTests", pkg)
		}
	}
}

// importChain returns a chain of imports that leads from one of the packages to the target, or nil if there is none.
func importChain(graph map[string][]string, packages []string, target string, seen map[string]bool) []string {
	for _, pkg := range packages {
		if pkg == target {
			return []string{pkg}
		}
		if seen[pkg] {
			continue
		}
		seen[pkg] = true
		if rest := importChain(graph, graph[pkg], target, seen); rest != nil {
			return append([]string{pkg}, rest...)
		}
	}
	return nil
}
