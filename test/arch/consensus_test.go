package arch

import (
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// structType is what the product's code in package consensus declares about a type.
type structType struct {
	// fields maps each field's name to its type, as written.
	fields  map[string]string
	methods []*ast.FuncDecl
}

func consensusTypes(t *testing.T) map[string]*structType {
	all := map[string]*structType{}
	named := func(name string) *structType {
		if all[name] == nil {
			all[name] = &structType{fields: map[string]string{}}
		}
		return all[name]
	}
	for _, f := range sources(t) {
		if f.pkg != "consensus" || f.test {
			continue
		}
		for n := range ast.Preorder(f.tree) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil {
					s := named(strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*"))
					s.methods = append(s.methods, n)
				}
			case *ast.TypeSpec:
				if s, ok := n.Type.(*ast.StructType); ok {
					named(n.Name.Name).addFields(s)
				}
			}
		}
	}
	if all["Node"] == nil {
		t.Fatal("package consensus has no type Node: the test looks in the wrong place")
	}
	return all
}

func (s *structType) addFields(declared *ast.StructType) {
	for _, field := range declared.Fields.List {
		written := types.ExprString(field.Type)
		if len(field.Names) == 0 {
			s.fields[written] = written
		}
		for _, name := range field.Names {
			s.fields[name.Name] = written
		}
	}
}

// TestConsensusTypesAreSmall keeps each type small enough to be reviewed by itself.
func TestConsensusTypesAreSmall(t *testing.T) {
	const nodeMethods, nodeFields, otherMethods = 80, 30, 50
	for name, s := range consensusTypes(t) {
		most := otherMethods
		if name == "Node" {
			most = nodeMethods
			if len(s.fields) > nodeFields {
				t.Errorf("Node has %d fields, at most %d: give the state to a part", len(s.fields), nodeFields)
			}
		}
		if len(s.methods) > most {
			t.Errorf("%s has %d methods, at most %d: make a mechanism a type of its own", name, len(s.methods), most)
		}
	}
}

// TestConsensusPartsStandAlone refuses a type that holds Node, and a method that locks another part's mutex
// through a field. It does not follow local variables.
func TestConsensusPartsStandAlone(t *testing.T) {
	all := consensusTypes(t)
	holdsNode := regexp.MustCompile(`\bNode\b`)
	for name, s := range all {
		for field, written := range s.fields {
			if holdsNode.MatchString(written) {
				t.Errorf("%s.%s refers to Node: give the type only the parts that it uses", name, field)
			}
		}
		for _, m := range s.methods {
			for n := range ast.Preorder(m) {
				call, ok := n.(*ast.SelectorExpr)
				if !ok || call.Sel.Name != "Lock" && call.Sel.Name != "RLock" {
					continue
				}
				// The path of a foreign lock is receiver.part.lock, where part is a pointer.
				path := strings.Split(types.ExprString(call.X), ".")
				if len(path) > 2 && strings.HasPrefix(s.fields[path[1]], "*") {
					t.Errorf("%s.%s takes %s: add a method to the lock's owner", name, m.Name, types.ExprString(call.X))
				}
			}
		}
	}
}

// TestConsensusDesignNamesExistingCode checks the files, tests, types and members that consensus/DESIGN.md names.
func TestConsensusDesignNamesExistingCode(t *testing.T) {
	page, err := os.ReadFile("../../consensus/DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{}
	for _, f := range sources(t) {
		if !matches("consensus/...", f.pkg) && f.pkg != "test/cluster" {
			continue
		}
		known[f.path] = true
		known[filepath.Base(f.path)] = true
		for _, d := range f.tree.Decls {
			for _, name := range exported(d) {
				known[name] = true
			}
		}
	}
	all := consensusTypes(t)
	for _, quoted := range regexp.MustCompile("`([\\w./]+)`").FindAllStringSubmatch(string(page), -1) {
		name := quoted[1]
		owner, member, _ := strings.Cut(name, ".")
		member, _, _ = strings.Cut(member, ".")
		exists := true
		if strings.HasSuffix(name, ".go") || strings.HasPrefix(name, "Test") {
			exists = known[name]
		} else if s := all[owner]; s != nil && member != "" {
			isMember := func(m *ast.FuncDecl) bool { return m.Name.Name == member }
			exists = s.fields[member] != "" || slices.ContainsFunc(s.methods, isMember)
		} else if owner != strings.ToLower(owner) { // a lower-case word may be a package, a stream or a parameter
			exists = s != nil || known[owner]
		}
		if !exists {
			t.Errorf("consensus/DESIGN.md names %s, which does not exist", name)
		}
	}
}
