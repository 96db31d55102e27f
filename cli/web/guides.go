package web

import (
	"bytes"
	"cmp"
	"context"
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

func (s *Site) guide(_ context.Context, a *asked) (any, error) {
	name := cmp.Or(docs.Moved[a.get("guide")], a.get("guide"), "README.md")
	text, err := fs.ReadFile(docs.Files, name)
	if err != nil || path.Ext(name) != ".md" {
		return nil, errNoPage
	}
	// What lies outside of the guides is in the repository alone.
	text = links.ReplaceAllFunc(text, func(link []byte) []byte {
		parts := links.FindSubmatch(link)
		if _, err := fs.Stat(docs.Files, path.Join(path.Dir(name), string(parts[2]))); err != nil {
			return parts[1]
		}
		return link
	})
	g := &guidePage{name: name}
	heading, _, _ := strings.Cut(string(text), "\n")
	g.Title = strings.TrimPrefix(heading, "# ")
	var b bytes.Buffer
	if err := markdown().Convert(pictures.ReplaceAll(text, []byte("[$0]($1)")), &b); err != nil {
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
