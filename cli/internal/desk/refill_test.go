package desk_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// keptFiles returns the names and values that a browser sends for the kept files of a page.
func (s shown) keptFiles() (pairs []string) {
	for _, m := range regexp.MustCompile(`name="kept-file" value="([^"]*)"`).FindAllStringSubmatch(s.html, -1) {
		pairs = append(pairs, "kept-file", m[1])
	}
	return pairs
}

// resumed follows the link of a page that leads to its cached form in a language.
func (p *person) resumed(s shown, language string) shown {
	p.t.Helper()
	for _, link := range p.links(s) {
		if strings.HasPrefix(link, language) && strings.Contains(link, "resume=") {
			return p.get(link)
		}
	}
	p.t.Fatalf("no link leads back to the form: %s", s.text())
	return shown{}
}

func TestChosenFilesAreKept(t *testing.T) {
	t.Parallel()
	const path = "en/actions/PublishNotice"
	n := newNetwork(t, "one.person=on")
	url := n.documents().URL
	p, file := n.personAt(url, "exchange"), func(name, content string) string { return "@" + writeFile(t, name, content) }
	notice := []string{"Document", "N", "Kind", fmt.Sprint(int(tx.IncidentNotice)), "Title", "T", "Paragraphs", "P", "Began", "2024-01-02"}

	failed := p.post(path+"?Title=Old", "Title", "Outage",
		"Files", file("a.txt", "a"), "Files", file("b.txt", "old"), "Files", file("c.txt", "c"),
		"Files", "@"+n.keyPath("exchange"))
	contains(t, failed.text(), "is a private key", "Keep the chosen file: a.txt")
	translated := p.resumed(failed, "zh")
	contains(t, translated.html, `value="Outage"`, "沿用已选文件：c.txt")
	contains(t, p.get(strings.Replace(translated.path, "=Old", "=Linked", 1)).html, `value="Linked"`)
	kept := translated.keptFiles()
	if len(kept) != 2*3 {
		t.Fatalf("kept %v, want the three files without the key", kept)
	}
	colleague := n.personAt(url, "exchange-2")
	contains(t, colleague.post(path, slices.Concat(notice, kept)...).text(), "Choose it again")
	contains(t, colleague.get(translated.path).text(), "不属于您")

	back := p.resumed(p.propose(path, slices.Concat(notice, kept[:4], []string{"Files", file("b.txt", "new")})...), "en")
	if kept = back.keptFiles(); len(kept) != 2*2 {
		t.Fatalf("kept %v after one file was replaced and one removed", kept)
	}
	contains(t, p.sign(back.path, slices.Concat(notice, kept)...).text(), "Booked")
	p.opens("en/notices/1", "a", "new")
}

func TestLockingDropsKeptFiles(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	p := computer(t, t.TempDir())
	p.importKey(newNetwork(t, ""), "region")
	const path = "en/actions/RecordEnforcement"
	kept := p.post(path, "File", "@"+writeFile(t, "a.txt", "a")).keptFiles()
	contains(t, p.post(path, kept...).text(), "Keep the chosen file: a.txt")
	p.post("en/lock")
	p.post("en/unlock", "passphrase", passphrase)
	contains(t, p.post(path, kept...).text(), "Choose it again")
}
