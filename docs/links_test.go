package docs_test

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"carbonledger/docs"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

var repository = os.DirFS("..")

// readAll returns the content of every file with one of the extensions, by path.
func readAll(t *testing.T, tree fs.FS, extensions ...string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && (d.Name() == "node_modules" || d.Name()[0] == '.') {
			return fs.SkipDir
		}
		if slices.Contains(extensions, path.Ext(name)) {
			content, err := fs.ReadFile(tree, name)
			all[name] = string(content)
			return err
		}
		return nil
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("read %d files: %v", len(all), err)
	}
	return all
}

var notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)

// parse returns a page's link targets, and the anchors of its headings as GitHub forms them.
func parse(page string) (links []string, anchors map[string]bool) {
	source, anchors := []byte(page), map[string]bool{}
	document := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source))
	_ = ast.Walk(document, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Link:
			links = append(links, string(n.Destination))
		case *ast.Image:
			links = append(links, string(n.Destination))
		case *ast.Heading:
			title := strings.ToLower(string(n.Lines().Value(source)))
			first := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
			anchor := first
			for i := 1; anchors[anchor]; i++ {
				anchor = fmt.Sprintf("%s-%d", first, i)
			}
			anchors[anchor] = true
		}
		return ast.WalkContinue, nil
	})
	return links, anchors
}

// brokenLinks also returns the files that some other page links to.
func brokenLinks(t *testing.T, tree fs.FS) (broken []string, linked map[string]bool) {
	links, anchors, linked := map[string][]string{}, map[string]map[string]bool{}, map[string]bool{}
	for name, page := range readAll(t, tree, ".md") {
		links[name], anchors[name] = parse(page)
	}
	for name := range links {
		for _, link := range links[name] {
			if strings.Contains(link, ":") {
				continue // another site
			}
			file, anchor, _ := strings.Cut(link, "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
				linked[target] = true
			}
			if _, err := fs.Stat(tree, target); err != nil || anchor != "" && !anchors[target][anchor] {
				broken = append(broken, name+": "+link)
			}
		}
	}
	slices.Sort(broken)
	return broken, linked
}

func TestLinks(t *testing.T) {
	broken, linked := brokenLinks(t, repository)
	for _, link := range broken {
		t.Errorf("broken link in %s", link)
	}
	for name := range readAll(t, docs.Files, ".md") {
		if !linked["docs/"+name] {
			t.Errorf("no page links to docs/%s: add it to docs/README.md or docs/adr/README.md", name)
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	broken, _ := brokenLinks(t, fstest.MapFS{
		"a.md":   {Data: []byte("# A\n[ok](d/b.md#2-run-it-1) [ok](#a) [ok](https://example.org) `[code](no.md)`\n![x](no.png) [x](d/b.md#no)")},
		"d/b.md": {Data: []byte("## 2. Run `it`\n## 2. Run it\n\n| a |\n|---|\n| [x](a.md) |\n")},
	})
	if want := []string{"a.md: d/b.md#no", "a.md: no.png", "d/b.md: a.md"}; !slices.Equal(broken, want) {
		t.Errorf("got %q, want %q", broken, want)
	}
}

// TestPagesNamedInCode checks the pages that help texts, errors and comments refer to.
func TestPagesNamedInCode(t *testing.T) {
	named := regexp.MustCompile(`\bdocs/[\w/.-]+\.md\b`)
	for name, source := range readAll(t, repository, ".go", ".proto") {
		if strings.HasPrefix(name, "docs/") {
			continue
		}
		for _, page := range named.FindAllString(source, -1) {
			if _, err := fs.Stat(repository, page); err != nil {
				t.Errorf("%s names %s, which does not exist", name, page)
			}
		}
	}
}

func TestMoved(t *testing.T) {
	for old, now := range docs.Moved {
		if _, err := fs.Stat(docs.Files, old); err == nil {
			t.Errorf("%s still exists, but redirects to %s", old, now)
		}
		if _, err := fs.Stat(docs.Files, now); err != nil {
			t.Errorf("%s redirects to %s, which does not exist", old, now)
		}
	}
}
