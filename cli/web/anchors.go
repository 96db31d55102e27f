package web

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	mdtext "github.com/yuin/goldmark/text"
)

// anchors names a page's headings as GitHub does, so that one link works there and here. Goldmark's default drops Chinese.
type anchors map[string]bool

var notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)

// Generate implements parser.IDs.
func (taken anchors) Generate(title []byte, _ ast.NodeKind) []byte {
	first := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(string(title)), ""), " ", "-")
	anchor := first
	for i := 1; taken[anchor]; i++ {
		anchor = fmt.Sprintf("%s-%d", first, i)
	}
	taken[anchor] = true
	return []byte(anchor)
}

// Put implements parser.IDs.
func (taken anchors) Put(anchor []byte) { taken[string(anchor)] = true }

func parseGuide(source []byte) ast.Node {
	return markdown().Parser().Parse(mdtext.NewReader(source), parser.WithContext(parser.NewContext(parser.WithIDs(anchors{}))))
}

func headingsOf(page ast.Node) (headings []ast.Node) {
	for n := page.FirstChild(); n != nil; n = n.NextSibling() {
		if n.Kind() == ast.KindHeading {
			headings = append(headings, n)
		}
	}
	return headings
}

func anchorOf(heading ast.Node) string {
	id, _ := heading.AttributeString("id")
	return fmt.Sprintf("%s", id)
}

// addEnglishAnchors lets a link to an English section reach its translation. Both pages have the same sections in order.
func addEnglishAnchors(translation, english ast.Node) {
	headings, originals := headingsOf(translation), headingsOf(english)
	for i := range min(len(headings), len(originals)) {
		if anchor := anchorOf(originals[i]); anchor != anchorOf(headings[i]) {
			target := ast.NewString([]byte(`<span id="` + anchor + `"></span>`))
			target.SetCode(true) // rendered without escaping
			headings[i].InsertBefore(headings[i], headings[i].FirstChild(), target)
		}
	}
}
