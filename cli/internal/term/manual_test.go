package term

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// notProse matches code, link targets, and the glossary's list of rejected words.
var notProse = regexp.MustCompile("(?s)```.*?```|`[^`]+`|\\]\\([^)]*\\)|\\| Write \\| Not \\|.*")

// aboutProofs matches the pages for implementers, in which a verifier is a program that checks proofs.
var aboutProofs = regexp.MustCompile(`format\.md|ARCHITECTURE|extending|vectors|adr.0(09|17|25|60|78)`)

func TestTheManualUsesNoRejectedSynonym(t *testing.T) {
	for _, pattern := range []string{"*.md", "*/*.md", "*/*/*.md"} {
		pages, err := filepath.Glob("../../../" + pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, path := range pages {
			if filepath.Base(path) == "cli.md" {
				continue // generated from the help, which package cli checks
			}
			page, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(notProse.ReplaceAllString(string(page), "…")) {
				if aboutProofs.MatchString(path) {
					line = strings.NewReplacer("verifier", "", "Verifier", "").Replace(line)
				}
				for _, problem := range rejected(line) {
					t.Errorf("%s: write %s in: %s", path, problem, strings.TrimSpace(line))
				}
			}
		}
	}
}
