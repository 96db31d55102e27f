// Package pagetest checks certificates and reports in HTML. Unlike clitest, it does not link the whole program.
package pagetest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// ShownIn parses a page and returns what it shows, by cells: "label|value" lines
// and all other text. It fails where the page has what a certificate never has.
func ShownIn(t *testing.T, page string) string {
	t.Helper()
	root, err := html.Parse(strings.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	allowed := strings.Fields("html head body meta title style h1 h2 h3 p span br table tbody tr th td " +
		"div ul li strong bdi pre code a details summary svg rect path")
	for n := range root.Descendants() {
		switch n.Type {
		case html.ElementNode:
			if !slices.Contains(allowed, n.Data) {
				t.Fatalf("the page has an element %s", n.Data)
			}
			for _, a := range n.Attr {
				link := a.Key == "href" && !strings.HasPrefix(a.Val, "data:text/plain;charset=utf-8;base64,")
				if strings.HasPrefix(a.Key, "on") || a.Key == "src" || link {
					t.Fatalf("the page has an attribute %s=%q", a.Key, a.Val)
				}
			}
		case html.TextNode:
			if n.Parent.Data != "style" {
				b.WriteString(strings.TrimSpace(n.Data) + "|")
			}
		}
	}
	return regexp.MustCompile(`\|+`).ReplaceAllString(b.String(), "|")
}

// RequireShown looks for texts in what ShownIn returned.
func RequireShown(t *testing.T, shown string, texts ...string) {
	t.Helper()
	for _, s := range texts {
		if !strings.Contains(shown, s) {
			t.Errorf("the certificate does not show %q:\n%s", s, shown)
		}
	}
}

// RefuseShown is the contrary of RequireShown.
func RefuseShown(t *testing.T, shown string, texts ...string) {
	t.Helper()
	for _, s := range texts {
		if strings.Contains(shown, s) {
			t.Errorf("the certificate shows %q", s)
		}
	}
}
