package tomlfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestManyUnknown(t *testing.T) {
	var document struct {
		Name    string
		Labels  map[string]string `toml:"labels"`
		Parties []struct {
			ID string `toml:"id,omitempty"`
		} `toml:"parties"`
	}
	for content, want := range map[string]string{
		"name = 'a'\nlabels = {x = '1', y = '2', z = '3'}\n" + strings.Repeat("[[parties]]\nid = 'a'\n", 3): "0 []",
		"name = 'a'\nx = 1\ny = 2\n":                          "0 []",
		"name = 'a'\nx = 1\ny = 2\nz = 3\n":                   "2 [x]",
		strings.Repeat("[[parties]]\nid = 'a'\nx = 1\n", 3):   "3 [parties x]",
		"parties = [{id = 'a', x = 1}, {x = 1}, {x = 1}]\n":   "1 [parties x]",
		"name = 'a'\n\n[other]\nname = 1\nid = 2\nlabels = 3": "3 [other]",
	} {
		if got := fmt.Sprint(ManyUnknown([]byte(content), &document, 2)); got != want {
			t.Errorf("%q: got %s, want %s", content, got, want)
		}
	}
}
