package web

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"carbonledger/docs"

	"github.com/yuin/goldmark/ast"
	"golang.org/x/text/width"
)

// The search looks for substrings, because Chinese has no spaces between words. The manual and the notices are small
// enough to be scanned for every query.

const (
	maxSearchTerms = 8
	maxHitsOfGroup = 20
	excerptRunes   = 160
)

// document is something that the search can find: a notice, or a section of the manual.
type document struct {
	Path, Title string
	// Source says where the document comes from: its page, or its publisher and day.
	Source string
	text   string
	// foldedTitle and foldedText are what queries are compared with.
	foldedTitle, foldedText string
}

func newDocument(path, title, source, text string) document {
	return document{path, title, source, text, fold(title), fold(text)}
}

// fold ignores case and the width of characters. It maps one character to one.
func fold(s string) string {
	return strings.Map(func(r rune) rune {
		return unicode.ToLower(cmp.Or(width.LookupRune(r).Folded(), r))
	}, s)
}

// manualSections splits every page of the manual at its headings.
var manualSections = sync.OnceValues(func() (all []document, err error) {
	err = fs.WalkDir(docs.Files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".md") {
			return err
		}
		source, err := fs.ReadFile(docs.Files, name)
		all = append(all, sectionsOf(name, source)...)
		return err
	})
	return all, err
})

func sectionsOf(name string, source []byte) (sections []document) {
	var page, title, anchor string
	var body []string
	end := func() {
		if len(body) > 0 {
			sections = append(sections, newDocument("/guides/"+name+anchor, title, page, strings.Join(body, " ")))
		}
	}
	for n := parseGuide(source).FirstChild(); n != nil; n = n.NextSibling() {
		if n.Kind() != ast.KindHeading {
			body = append(body, plainText(n, source))
			continue
		}
		end()
		title, anchor, body = plainText(n, source), "#"+anchorOf(n), nil
		page = cmp.Or(page, title)
	}
	end()
	return sections
}

// plainText returns the words of a Markdown node without its markup.
func plainText(node ast.Node, source []byte) string {
	var b strings.Builder
	_ = ast.Walk(node, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // this function never fails
		text, isText := n.(*ast.Text)
		switch {
		case !entering && (n.Type() == ast.TypeBlock || isText && text.SoftLineBreak()):
			b.WriteByte(' ')
		case entering && isText:
			b.Write(text.Segment.Value(source))
		case entering && n.Kind() == ast.KindFencedCodeBlock:
			b.Write(n.Lines().Value(source))
		}
		return ast.WalkContinue, nil
	})
	return strings.Join(strings.Fields(b.String()), " ")
}

// hit is a document that contains every term of a query.
type hit struct {
	document
	Excerpt string
	score   int
}

// hitGroup holds the best hits of one kind of document.
type hitGroup struct {
	Name  string
	Hits  []hit
	Total int
}

// find ranks a term in the title above any number of them in the text. Equal hits keep their order.
func find(name string, documents []document, terms []string) hitGroup {
	const inTitle, mostInText = 10, 5
	var hits []hit
next:
	for _, d := range documents {
		h := hit{document: d}
		for _, term := range terms {
			score := min(strings.Count(d.foldedText, term), mostInText)
			if strings.Contains(d.foldedTitle, term) {
				score += inTitle
			}
			if score == 0 {
				continue next
			}
			h.score += score
		}
		hits = append(hits, h)
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return b.score - a.score })
	g := hitGroup{Name: name, Hits: hits[:min(len(hits), maxHitsOfGroup)], Total: len(hits)}
	for i := range g.Hits {
		g.Hits[i].Excerpt = g.Hits[i].excerpt(terms[0])
	}
	return g
}

// excerpt returns the text around the first occurrence of a term, or its beginning.
func (d *document) excerpt(term string) string {
	runes := []rune(d.text)
	at := utf8.RuneCountInString(d.foldedText[:max(0, strings.Index(d.foldedText, term))])
	from := max(0, at-excerptRunes/4)
	to := min(len(runes), from+excerptRunes)
	text := string(runes[from:to])
	if from > 0 {
		text = "…" + text
	}
	if to < len(runes) {
		text += "…"
	}
	return text
}

type searchPage struct {
	Asked   string
	TooMany bool
	Groups  []hitGroup
}

// search looks through notices, rules and guides.
func (s *Site) search(ctx context.Context, a *asked) (any, error) {
	terms := strings.Fields(fold(a.get("q")))
	p := &searchPage{Asked: a.get("q"), TooMany: len(terms) > maxSearchTerms}
	if len(terms) == 0 || p.TooMany {
		return p, nil
	}
	published, err := s.everyNotice(ctx)
	if err != nil {
		return nil, err
	}
	var notices, rules, guides []document
	for _, n := range published {
		source := fmt.Sprintf("%s · %s", a.noticeView(n).By, n.Published.Day())
		if n.ReplacedBy != 0 {
			source += a.T(" · 已被取代", " · replaced")
		}
		text := n.Content.Document + " " + strings.Join(n.Content.Paragraphs, " ")
		notices = append(notices, newDocument(fmt.Sprintf("/notices/%d", n.Number), n.Content.Title, source, text))
	}
	sections, err := manualSections()
	for _, d := range sections {
		if strings.HasPrefix(d.Path, "/guides/rules.md") {
			rules = append(rules, d)
		} else {
			guides = append(guides, d)
		}
	}
	p.Groups = slices.DeleteFunc([]hitGroup{
		find(a.T("公告", "Notices"), notices, terms), find(a.T("规则", "Rules"), rules, terms), find(a.T("使用手册", "Guides"), guides, terms),
	}, func(g hitGroup) bool { return g.Total == 0 })
	return p, err
}
