// Command notices prints the licence notices of everything that a Go program links, and fails if a module has none.
//
//	go list -deps -json PACKAGE | notices [TITLE=FILE...]
//
// Give "go list" the environment of the build. The arguments add what it does not know, such as bundled JavaScript.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const preface = `This program contains the following third-party software, under the terms printed with each.
The Go modules are unmodified. "go mod download MODULE@VERSION" fetches the source code of each, including those under
the Mozilla Public License.
`

var (
	licenceName = regexp.MustCompile(`(?i)^(\w+[_-]|un)?(licen[cs]e|copying)([._-].*)?$`)
	noticeName  = regexp.MustCompile(`(?i)^(notice|patents|copyright)([._-].*)?$`)
)

// listedPackage and module are the parts of the output of "go list" that are used.
type listedPackage struct {
	Dir, Root string
	Standard  bool
	Module    *module
}

type module struct {
	Path, Version, Dir string
	Main               bool
	Replace            *module
}

// component is a module or the standard library. dirs are those of its linked packages, and their parents up to root:
// code that was copied into a module keeps its licence beside it.
type component struct {
	root string
	dirs map[string]bool
}

func main() {
	text, err := notices(os.Stdin, os.Args[1:])
	if err == nil {
		_, err = os.Stdout.WriteString(text)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "notices:", err)
		os.Exit(1)
	}
}

func notices(list io.Reader, extras []string) (string, error) {
	all, err := components(list)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	b.WriteString(preface)
	section := func(title, text string) {
		fmt.Fprintf(&b, "\n%s\n%s\n%[1]s\n%[3]s", strings.Repeat("=", 80), title, text)
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		text, err := all[name].text()
		if err != nil {
			return "", fmt.Errorf("%s: %w", name, err)
		}
		section(name, text)
	}
	for _, extra := range extras {
		title, file, _ := strings.Cut(extra, "=")
		text, err := os.ReadFile(file)
		if err != nil {
			return "", fmt.Errorf("%s: %w", title, err)
		}
		section(title, string(text))
	}
	return b.String(), nil
}

func components(list io.Reader) (map[string]component, error) {
	all := map[string]component{}
	for d := json.NewDecoder(list); d.More(); {
		var p listedPackage
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("read the list of packages: %w", err)
		}
		name, root := "The Go standard library and runtime", p.Root
		switch m := p.Module; {
		case p.Standard:
		case m == nil || m.Main || m.Path == "carbonledger":
			continue
		case m.Replace != nil:
			return nil, fmt.Errorf("%s is replaced, so the notice would name the wrong source: remove the replacement", m.Path)
		default:
			name, root = m.Path+"@"+m.Version, m.Dir
		}
		if _, ok := all[name]; !ok {
			all[name] = component{root, map[string]bool{root: true}}
		}
		for dir := p.Dir; !all[name].dirs[dir]; dir = filepath.Dir(dir) {
			all[name].dirs[dir] = true
		}
	}
	if len(all) == 0 {
		return nil, errors.New(`no packages: pipe "go list -deps -json" into this command`)
	}
	return all, nil
}

// text joins the component's licence and notice files. It holds no path of this machine.
func (c component) text() (string, error) {
	var b strings.Builder
	licensed := false
	for _, dir := range slices.Sorted(maps.Keys(c.dirs)) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return "", err
		}
		for _, e := range entries {
			path, licence := filepath.Join(dir, e.Name()), licenceName.MatchString(e.Name())
			if e.IsDir() || filepath.Ext(path) == ".go" || !licence && !noticeName.MatchString(e.Name()) {
				continue
			}
			text, err := os.ReadFile(path)
			if err != nil {
				return "", err
			}
			licensed = licensed || licence && dir == c.root
			fmt.Fprintf(&b, "\n--- %s ---\n\n%s\n", filepath.ToSlash(path[len(c.root)+1:]), text)
		}
	}
	if !licensed {
		return "", errors.New("it has no licence file, so it cannot be distributed: replace the dependency")
	}
	return b.String(), nil
}
