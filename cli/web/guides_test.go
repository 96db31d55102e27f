package web_test

import (
	"io/fs"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/docs"
	"carbonledger/internal/longtest"
)

func TestTranslatedGuides(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	root := site(t, clitest.NewSolo(t))
	const desk = "/guides/institutions/desk"
	const chinese, english = `<article lang="zh-CN">`, `<article lang="en">`
	translated := []string{
		chinese, `id="文件"><span id="files"></span>文件<`,
		`/en` + desk + `.md">English</a>`, `/en` + desk + `.md" lang="en">English</a>`,
	}
	for path, wants := range map[string][]string{
		desk + ".md":            translated,
		desk + ".zh.md":         translated,
		"/en" + desk + ".md":    {english, `id="files">Files<`, `href="desk.zh.md"`},
		"/en" + desk + ".zh.md": {chinese},
		"/guides/format.md":     {english},
		"/search?q=" + url.QueryEscape("首次启动"): {"desk-start.zh.md#" + strings.ToLower(url.PathEscape("首次启动"))},
	} {
		_, page := visit(t, root+path)
		for _, want := range wants {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %s", path, want)
			}
		}
	}

	t.Run("links reach their sections", func(t *testing.T) {
		top, _ := fs.Glob(docs.Files, "*.md") // the patterns are well formed
		below, _ := fs.Glob(docs.Files, "*/*.md")
		pages := map[string]string{}
		for _, name := range append(top, below...) {
			_, pages[root+"/guides/"+name] = visit(t, root+"/guides/"+name)
		}
		links, checked := regexp.MustCompile(`<a href="([^":#]*\.md|)#([^"]+)"`), 0
		for address, page := range pages {
			for _, link := range links.FindAllStringSubmatch(page, -1) {
				checked++
				anchor, err := url.PathUnescape(link[2])
				if n := strings.Count(pages[resolve(t, address, link[1])], ` id="`+anchor+`"`); err != nil || n != 1 {
					t.Errorf("%s links to %s#%s, which exists %d times: %v", address, link[1], anchor, n, err)
				}
			}
		}
		if checked < 100 {
			t.Errorf("only %d links were found", checked)
		}
	})
}
