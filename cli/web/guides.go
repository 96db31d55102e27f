package web

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"
	"sync"

	"carbonledger/cli/internal/static"
	"carbonledger/docs"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
)

// markdown makes pages of the guides. They come with the program, and no visitor writes any.
var markdown = sync.OnceValue(func() goldmark.Markdown {
	return goldmark.New(goldmark.WithExtensions(extension.Table), goldmark.WithParserOptions(parser.WithAutoHeadingID()))
})

// guidePage is a guide as it stands in the repository.
type guidePage struct {
	Title string
	Text  template.HTML
	name  string
}

// Language returns the tag of the guide's own language, which need not be the site's.
func (g *guidePage) Language() string {
	if path.Dir(g.name) == "roles" || strings.HasSuffix(g.name, ".zh.md") {
		return "zh-CN"
	}
	return "en"
}

var links = regexp.MustCompile(`\[([^\]\n]+)\]\(([^)#:\s]+)(#[^)\s]*)?\)`)

// pictures become links to themselves, so that a phone can show them at full size.
var pictures = regexp.MustCompile(`(?m)^!\[[^\]\n]+\]\(([^)\s]+)\)$`)

// translationOf returns the name of a page's Chinese translation, or "" if it has none.
func translationOf(name string) string {
	base, isPage := strings.CutSuffix(name, ".md")
	if _, err := fs.Stat(docs.Files, base+".zh.md"); err != nil || !isPage {
		return ""
	}
	return base + ".zh.md"
}

// guide shows a page of the manual. The Chinese site shows a translation at the English page's address too.
func (s *Site) guide(_ context.Context, a *asked) (any, error) {
	name := cmp.Or(docs.Moved[a.get("guide")], a.get("guide"), "README.md")
	if a.code == "zh" {
		name = cmp.Or(translationOf(name), name)
	}
	english := strings.Replace(name, ".zh.md", ".md", 1)
	text, err := fs.ReadFile(docs.Files, name)
	if err != nil || path.Ext(name) != ".md" {
		return nil, errNoPage
	}
	text = links.ReplaceAllFunc(text, func(link []byte) []byte {
		parts := links.FindSubmatch(link)
		target := path.Join(path.Dir(name), string(parts[2]))
		if _, err := fs.Stat(docs.Files, target); err != nil {
			return parts[1] // only the repository has that file
		}
		if name != english && target == english { // on the Chinese site, it would lead back to the translation
			return fmt.Appendf(nil, "[%s](/en/guides/%s%s)", parts[1], english, parts[3])
		}
		return link
	})
	g := &guidePage{name: name}
	heading, _, _ := strings.Cut(string(text), "\n")
	g.Title = strings.TrimPrefix(heading, "# ")
	text = pictures.ReplaceAll(text, []byte("[$0]($1)"))
	tree := parseGuide(text)
	if name != english {
		original, err := fs.ReadFile(docs.Files, english)
		if err != nil {
			return nil, err
		}
		addEnglishAnchors(tree, parseGuide(original))
		a.Path = "/guides/" + english // the site's language switch then changes the guide's language too
	}
	var b bytes.Buffer
	if err := markdown().Renderer().Render(&b, text, tree); err != nil {
		return nil, err
	}
	g.Text = template.HTML(b.String())
	return g, nil
}

// servePictures puts the pictures of the guides where the guides' links expect them.
func servePictures(mux *http.ServeMux, prefix string) {
	names, err := fs.Glob(docs.Files, "*/*.*")
	if err != nil {
		panic(err) // the pattern is well formed
	}
	for _, name := range names {
		if path.Ext(name) == ".md" {
			continue
		}
		mux.HandleFunc("GET "+prefix+name, func(w http.ResponseWriter, r *http.Request) {
			// A picture carries its colours in itself. It may load and run nothing.
			w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'")
			static.ServeFile(w, r, docs.Files, name)
		})
	}
}
