package consensus

import (
	"reflect"
	"slices"
	"testing"
)

// TestPartsAreWired walks from Node through every pointer to a part. A pointer that wiring.go forgot would be nil, and
// could go unnoticed until a rare fault uses it. A cycle would break the layers of DESIGN.md.
func TestPartsAreWired(t *testing.T) {
	n := member(t, 1, 0)
	// These hold data, and are nil until there is some.
	data := []string{"stores.prepared", "messageFilter.conflict", "currentReads.next"}
	pkg := reflect.TypeFor[Node]().PkgPath()
	instances := map[string]uintptr{}
	var walk func(part reflect.Value, path []string)
	walk = func(part reflect.Value, path []string) {
		name := part.Type().Elem().Name()
		if slices.Contains(path, name) {
			t.Fatalf("%s depends on itself: %v", name, path)
		}
		if first, seen := instances[name]; seen {
			if first != part.Pointer() {
				t.Errorf("%v has a second %s", path, name)
			}
			return
		}
		instances[name] = part.Pointer()
		for field, value := range part.Elem().Fields() {
			isPart := field.Type.Kind() == reflect.Pointer && field.Type.Elem().PkgPath() == pkg
			switch {
			case !isPart || slices.Contains(data, name+"."+field.Name):
			case value.IsNil():
				t.Errorf("%s.%s is not set", name, field.Name)
			default:
				walk(value, append(path, name))
			}
		}
	}
	walk(reflect.ValueOf(n), nil)
	if instances["admission"] == 0 {
		t.Errorf("the walk does not reach the inner parts: %v", instances)
	}
}
