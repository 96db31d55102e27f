package arch

import (
	"go/ast"
	"go/types"
	"regexp"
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

func TestDeskSizes(t *testing.T) {
	const mostMethods, mostLines = 80, 6000
	methods, lines := map[string]int{}, map[string]int{}
	for _, f := range sources(t) {
		if f.test || !matches(desk+"/...", f.pkg) {
			continue
		}
		lines[f.pkg] += f.lines
		for _, d := range f.tree.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv != nil {
				methods[f.pkg+"."+strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*")]++
			}
		}
	}
	for name, n := range methods {
		if n > mostMethods {
			t.Errorf("%s has %d methods, at most %d: write a function, or a type with its own state", name, n, mostMethods)
		}
	}
	for pkg, n := range lines {
		if n > mostLines {
			t.Errorf("%s has %d lines, at most %d: divide it", pkg, n, mostLines)
		}
	}
}

// TestDeskCoreNamesNoOperation allows only the three with which signatures are collected.
func TestDeskCoreNamesNoOperation(t *testing.T) {
	var operations []string
	for _, f := range sources(t) {
		for _, d := range f.tree.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && f.pkg == "tx" && fn.Name.Name == "isOperation_Operation" {
				name := strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*Operation_")
				if !slices.Contains([]string{"Prepare", "Approve", "WithdrawPrepared"}, name) {
					operations = append(operations, name)
				}
			}
		}
	}
	if len(operations) < 100 {
		t.Fatalf("found only %d operations", len(operations))
	}
	named := regexp.MustCompile(`(^tx\.|^tx\.Operation_|\.Get|^")(` + strings.Join(operations, "|") + `)"?$`)
	for _, f := range sources(t) {
		if f.test || f.pkg != desk+"/core" && f.pkg != desk+"/signing" {
			continue
		}
		ast.Inspect(f.tree, func(n ast.Node) bool {
			switch n.(type) {
			case *ast.SelectorExpr, *ast.BasicLit:
				if s := types.ExprString(n.(ast.Expr)); named.MatchString(s) {
					t.Errorf("%s has %s: put what is special to an operation into its entry", f.set.Position(n.Pos()), s)
				}
			}
			return true
		})
	}
}
