package warning

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestEveryKindIsListedAndClassified(t *testing.T) {
	source, err := os.ReadFile("warning.go")
	if err != nil {
		t.Fatal(err)
	}
	declared := regexp.MustCompile(`\bKind\w+ += "(\w+)"`).FindAllStringSubmatch(string(source), -1)
	if len(declared) != len(Kinds()) {
		t.Errorf("warning.go declares %d kinds, and Kinds lists %d", len(declared), len(Kinds()))
	}
	for _, match := range declared {
		if kind := match[1]; !slices.Contains(Kinds(), kind) || Concerns(kind) == ConcernsUnknown {
			t.Errorf("add the kind %s to Kinds and Concerns", kind)
		}
	}
}
