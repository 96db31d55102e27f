//go:build unix

package guides

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"carbonledger/docs"
)

// root is the repository.
const root = "../.."

// page is a Markdown file and the script of its hidden steps, which may be empty.
type page struct {
	name         string // docs/operators/deploy.md is operators/deploy, /README.md is readme
	text, script string
}

// allPages reads the manual and the Markdown files at the top of the repository.
func allPages() ([]page, error) {
	var all []page
	add := func(name, path string) error {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		script, err := os.ReadFile(filepath.Join("testdata", name+".sh"))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		all = append(all, page{name, string(text), string(script)})
		return nil
	}
	top, err := filepath.Glob(filepath.Join(root, "*.md"))
	if err != nil {
		return nil, err
	}
	for _, path := range top {
		if err := add(strings.ToLower(strings.TrimSuffix(filepath.Base(path), ".md")), path); err != nil {
			return nil, err
		}
	}
	err = fs.WalkDir(os.DirFS(filepath.Join(root, "docs")), ".", func(path string, _ fs.DirEntry, err error) error {
		name, markdown := strings.CutSuffix(path, ".md")
		if err != nil || !markdown || docs.Moved[path] != "" {
			return err
		}
		return add(name, filepath.Join(root, "docs", path))
	})
	return all, err
}

// block is a fenced code block.
type block struct {
	line           int // of the opening fence
	language, text string
}

// languages are those a block may have. Only sh is run, and compared with an output block that follows it.
var languages = []string{"sh", "output", "bash", "text", "toml", "ini", "yaml", "json", "csv", "nginx", "proto", "python", "js", "go"}

func parseBlocks(text string) ([]block, error) {
	var all []block
	open, indent := false, ""
	for i, line := range strings.Split(text, "\n") {
		language, fence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case fence && open:
			open = false
		case fence && !slices.Contains(languages, language):
			return nil, fmt.Errorf("line %d: a block is marked %q: use one of %v", i+1, language, languages)
		case fence && language == "output" && (len(all) == 0 || all[len(all)-1].language != "sh"):
			return nil, fmt.Errorf("line %d: an output without the commands before it", i+1)
		case fence:
			open, indent = true, line[:strings.Index(line, "```")] // a block in a list item is indented
			all = append(all, block{line: i + 1, language: language})
		case open:
			all[len(all)-1].text += strings.TrimPrefix(line, indent) + "\n"
		}
	}
	if open {
		return nil, fmt.Errorf("line %d: a block does not end", all[len(all)-1].line)
	}
	return all, nil
}

// step is a group of commands that the shell runs at once.
type step struct {
	where            string // for error messages
	commands, output string
}

// hook is a section of a page's script.
type hook struct {
	step
	when, anchor string
}

var directive = regexp.MustCompile(`^#- (setup|end|output|(?:before|after): .+)$`)

// parseHooks splits a script at its "#-" lines. The package comment describes them.
func parseHooks(script string) ([]hook, error) {
	var all []hook
	output := false
	for i, line := range strings.Split(script, "\n") {
		m := directive.FindStringSubmatch(line)
		switch {
		case m == nil && strings.HasPrefix(line, "#-"):
			return nil, fmt.Errorf("script line %d: unknown directive %q", i+1, line)
		case m != nil && m[1] != "output":
			when, anchor, _ := strings.Cut(m[1], ": ")
			all, output = append(all, hook{step{where: fmt.Sprintf("script line %d", i+1)}, when, anchor}), false
		case len(all) == 0 && (m != nil || line != "" && !strings.HasPrefix(line, "#")):
			return nil, fmt.Errorf("script line %d: commands before the first directive", i+1)
		case len(all) == 0:
		case m != nil:
			output = true
		case output:
			all[len(all)-1].output += line + "\n"
		default:
			all[len(all)-1].commands += line + "\n"
		}
	}
	return all, nil
}

// steps merges the page's sh blocks with the hidden steps of its script.
func (p page) steps() ([]step, error) {
	blocks, err := parseBlocks(p.text)
	if err != nil {
		return nil, err
	}
	hooks, err := parseHooks(p.script)
	if err != nil {
		return nil, err
	}
	type position struct {
		when  string
		block int
	}
	hidden := map[position][]step{}
	for _, h := range hooks {
		at := position{when: h.when}
		if h.anchor != "" {
			contains := func(b block) bool { return b.language != "output" && strings.Contains(b.text, h.anchor) }
			at.block = slices.IndexFunc(blocks, contains)
			if at.block < 0 || slices.ContainsFunc(blocks[at.block+1:], contains) {
				return nil, fmt.Errorf("%s: exactly one block of the page must contain %q", h.where, h.anchor)
			}
		}
		hidden[at] = append(hidden[at], h.step)
	}
	all := hidden[position{when: "setup"}]
	for i, b := range blocks {
		all = append(all, hidden[position{"before", i}]...)
		if b.language == "sh" {
			s := step{where: fmt.Sprintf("line %d", b.line), commands: b.text}
			if i+1 < len(blocks) && blocks[i+1].language == "output" {
				s.output = blocks[i+1].text
			}
			all = append(all, s)
		}
		all = append(all, hidden[position{"after", i}]...)
	}
	return append(all, hidden[position{when: "end"}]...), nil
}
