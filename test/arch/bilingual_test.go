package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// anyVerb is an argument that fits every verb.
type anyVerb struct{}

func (anyVerb) Error() string          { return "" }
func (anyVerb) Format(fmt.State, rune) {}

// The readers of tables create no error in English alone, and both texts of a message fit its arguments, which go vet
// cannot check.
func TestProblemsHaveBothLanguages(t *testing.T) {
	readers := []string{"cli/internal/table", "cli/internal/parse", "cli/internal/bulk", "cli/internal/series"}
	takesBoth := regexp.MustCompile(`^bilingual\.(New|Errorf)$|^(r|row|.*\.[Rr]ow)\.(Reject|Note)$|^t\.(note|problem)$|^c\.(row|sum)$`)
	chinese, word, checked := regexp.MustCompile(`\p{Han}`), regexp.MustCompile(`[a-z]{2}`), 0
	for _, f := range sources(t) {
		if f.test || !strings.HasPrefix(f.pkg, "cli/") && !strings.HasPrefix(f.pkg, "internal/") {
			continue
		}
		ast.Inspect(f.tree, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			name, where := types.ExprString(call.Fun), f.set.Position(call.Pos())
			if slices.Contains(readers, f.pkg) && (name == "fmt.Errorf" || name == "errors.New") {
				t.Errorf("%s: use bilingual.Errorf", where)
			}
			at := map[string]int{"Reject": 1, "problem": 2, "row": 2}[name[strings.LastIndex(name, ".")+1:]]
			if !takesBoth.MatchString(name) || len(call.Args) < at+2 || call.Ellipsis.IsValid() {
				return true
			}
			for i, arg := range call.Args[at : at+2] {
				format, err := strconv.Unquote(types.ExprString(arg))
				if err != nil {
					continue
				}
				text := fmt.Errorf(format, slices.Repeat([]any{anyVerb{}}, len(call.Args)-at-2)...).Error()
				if checked++; strings.Contains(text, "%!") || i == 0 && word.MatchString(text) && !chinese.MatchString(text) {
					t.Errorf("%s: %q does not fit its arguments, or is not Chinese", where, format)
				}
			}
			return true
		})
	}
	if checked < 200 {
		t.Errorf("found only %d texts", checked)
	}
}

// A struct of only a Chinese and an English string is bilingual.Text. The other two are part of the public Go API.
func TestOneTypeForBothLanguages(t *testing.T) {
	allowed := []string{"internal/bilingual.Text", "cli/ccerview.Words", "cli/certificate.bilingual"}
	pair := regexp.MustCompile(`(?i)^struct\{(zh|cn|chinese|en|english)(,| string;) (zh|cn|chinese|en|english) string\}$`)
	for _, f := range sources(t) {
		if f.test || layer(f.pkg) == "state" {
			continue
		}
		ast.Inspect(f.tree, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.TypeSpec:
				return !slices.Contains(allowed, f.pkg+"."+n.Name.Name)
			case *ast.StructType:
				if pair.MatchString(types.ExprString(n)) {
					t.Errorf("%s: use bilingual.Text", f.set.Position(n.Pos()))
				}
			}
			return true
		})
	}
}
