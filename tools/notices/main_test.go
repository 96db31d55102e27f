package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNotices(t *testing.T) {
	root := t.TempDir()
	included := map[string]bool{
		"go/LICENSE": true, "go/src/fmt/print.go": false, "bundle.txt": true, "LICENSE": false,
		"m/License.md": true, "m/NOTICE": true, "m/license.go": false, "m/copied/LICENSE-BSD": true, "m/copied/used/a.go": false,
		"m/unused/LICENSE": false,
	}
	for name := range included {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("<"+name+">"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var list bytes.Buffer
	for _, p := range []listedPackage{
		{Dir: filepath.Join(root, "go/src/fmt"), Root: filepath.Join(root, "go"), Standard: true},
		{Dir: filepath.Join(root, "m/copied/used"), Module: &module{Path: "example.org/m", Version: "v1.0.0", Dir: filepath.Join(root, "m")}},
		{Dir: root, Module: &module{Dir: root, Main: true}},
	} {
		if err := json.NewEncoder(&list).Encode(p); err != nil {
			t.Fatal(err)
		}
	}
	text, err := notices(bytes.NewReader(list.Bytes()), []string{"A bundle=" + filepath.Join(root, "bundle.txt")})
	if err != nil || strings.Contains(text, root) || !strings.Contains(text, "\nexample.org/m@v1.0.0\n") {
		t.Fatalf("%v\n%s", err, text)
	}
	for name, want := range included {
		if strings.Contains(text, "<"+name+">") != want {
			t.Errorf("%s: want included = %v", name, want)
		}
	}
	if err := os.Remove(filepath.Join(root, "m/License.md")); err != nil {
		t.Fatal(err)
	}
	if _, err := notices(&list, nil); err == nil || !strings.Contains(err.Error(), "example.org/m@v1.0.0: it has no licence") {
		t.Errorf("a module without a licence: %v", err)
	}
}
