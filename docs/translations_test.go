package docs_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	fencedBlock = regexp.MustCompile("(?s)```.*?```")
	// remark is a comment after a command, which may be translated. An expected exit code may not.
	remark    = regexp.MustCompile(`(?m) +# (exit code \d+)?.*$`)
	wrappable = regexp.MustCompile("`[^`]+`")
	// outline matches the start of each heading and table row.
	outline = regexp.MustCompile(`(?m)^(#+ |\|)`)
)

// untranslated returns the parts of a page that are the same in every language.
func untranslated(page string) (blocks, spans, structure []string) {
	for _, block := range fencedBlock.FindAllString(page, -1) {
		blocks = append(blocks, remark.ReplaceAllString(block, "$1"))
	}
	prose := fencedBlock.ReplaceAllString(page, "")
	for _, span := range wrappable.FindAllString(prose, -1) {
		spans = append(spans, strings.Join(strings.Fields(span), " "))
	}
	return blocks, spans, outline.FindAllString(prose, -1)
}

// differences compares a translation with its original, whose commands test/guides runs.
func differences(original, translation string) (problems []string) {
	wantBlocks, wantSpans, wantOutline := untranslated(original)
	blocks, spans, structure := untranslated(translation)
	report := func(verb string, these, notIn []string) {
		for _, code := range these {
			if !slices.Contains(notIn, code) {
				problems = append(problems, fmt.Sprint(verb, " ", code))
			}
		}
	}
	want, got := slices.Concat(wantBlocks, wantSpans), slices.Concat(blocks, spans)
	report("lacks", want, got)
	report("adds", got, want)
	if problems == nil && !slices.Equal(blocks, wantBlocks) {
		problems = append(problems, "has its code blocks in another order or number")
	}
	if !slices.Equal(structure, wantOutline) {
		problems = append(problems, "has other headings or table rows")
	}
	return problems
}

func TestTranslations(t *testing.T) {
	pages := readAll(t, repository, ".md")
	for name, page := range pages {
		if original, translated := strings.CutSuffix(name, ".zh.md"); translated {
			if !strings.Contains(page, "本页由模型翻译") {
				t.Errorf("%s does not say that a model translated it", name)
			}
			for _, problem := range differences(pages[original+".md"], page) {
				t.Errorf("%s %s", name, problem)
			}
		}
	}
}

func TestOutdatedTranslationsAreFound(t *testing.T) {
	const first, second = "```sh\nsubmit a  # exit code 3\n```\n", "```bash\ndesk  # a remark\n```\n"
	const original = "# Title\n" + first + second + "Run `order\nwithdraw`.\n| a |\n"
	for _, c := range []struct {
		old, new string
		differs  bool
	}{
		{"Title", "标题", false},
		{"a remark", "说明", false},
		{"order\nwithdraw", "order withdraw", false},
		{"submit a", "submit b", true},
		{"code 3", "code 1", true},
		{"desk", "desk --key k", true},
		{"withdraw", "take", true},
		{first + second, second + first, true},
		{"| a |\n", "", true},
	} {
		if got := differences(original, strings.Replace(original, c.old, c.new, 1)); (got != nil) != c.differs {
			t.Errorf("%q instead of %q: got %q", c.new, c.old, got)
		}
	}
}
