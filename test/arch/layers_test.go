package arch

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// layer returns the top-level folder of a package.
func layer(pkg string) string {
	top, _, _ := strings.Cut(pkg, "/")
	return top
}

func isInternal(pkg string) bool { return slices.Contains(strings.Split(pkg, "/"), "internal") }

// TestSharedLibraries checks the top-level internal folder. Its packages import no layer above tx, also in their tests,
// and more than one layer uses each of them.
func TestSharedLibraries(t *testing.T) {
	users := map[string][]string{}
	for _, f := range sources(t) {
		for _, p := range imports(f) {
			ours, ok := strings.CutPrefix(p, module)
			if !ok {
				continue
			}
			if layer(f.pkg) == "internal" && layer(ours) != "internal" && layer(ours) != "tx" {
				t.Errorf("%s imports %s: move the package to the internal folder of the layer that uses it", f.path, ours)
			}
			if layer(ours) == "internal" && !strings.HasPrefix(f.pkg+"/", ours+"/") && !slices.Contains(users[ours], layer(f.pkg)) {
				users[ours] = append(users[ours], layer(f.pkg))
			}
		}
	}
	for pkg, layers := range users {
		if len(layers) == 1 && layers[0] != "internal" && !helpsTests(pkg) {
			t.Errorf("only %s uses %s: move it to %[1]s/%[2]s", layers[0], pkg)
		}
	}
}

// TestPublicPackages keeps the Go API from growing by accident.
func TestPublicPackages(t *testing.T) {
	const list = "testdata/public.txt"
	text, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	known := strings.Split(string(text), "\n")
	for _, f := range sources(t) {
		private := isInternal(f.pkg) || layer(f.pkg) == "test" || f.tree.Name.Name == "main" || strings.HasSuffix(f.path, "_test.go")
		if !private && !slices.Contains(known, f.pkg) {
			t.Errorf("%s is a new public package, whose names could never change: move it to %s/internal, "+
				"or add it to test/arch/%s if other programs need it", f.pkg, layer(f.pkg), list)
			known = append(known, f.pkg)
		}
	}
}
