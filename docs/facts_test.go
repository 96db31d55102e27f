package docs_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/docs"
	"carbonledger/tx"
)

// TestMetrics compares the metrics that pages name with the generated reference.
func TestMetrics(t *testing.T) {
	pages := readAll(t, docs.Files, ".md")
	metric, suffix := regexp.MustCompile(`carbonledger_[a-z_]+`), regexp.MustCompile(`_(bucket|sum|count)$`)
	for name, page := range pages {
		for _, m := range metric.FindAllString(page, -1) {
			listed := func(m string) bool { return strings.Contains(pages["reference/metrics.md"], "| `"+m+"` |") }
			if !listed(m) && !listed(suffix.ReplaceAllString(m, "")) {
				t.Errorf("%s: there is no metric %s in reference/metrics.md", name, m)
			}
		}
	}
}

// TestEveryReasonHasARemedy checks the ranges of numbers in the table of rejections.
func TestEveryReasonHasARemedy(t *testing.T) {
	page := readAll(t, docs.Files, ".md")["reference/exit-codes.md"]
	ranges := regexp.MustCompile(`(\d+)–(\d+)`).FindAllStringSubmatch(page, -1)
	for _, r := range tx.Reasons()[1:] {
		covers := func(m []string) bool {
			first, _ := strconv.Atoi(m[1])
			last, _ := strconv.Atoi(m[2])
			return first <= int(r) && int(r) <= last
		}
		if !slices.ContainsFunc(ranges, covers) {
			t.Errorf("reference/exit-codes.md has no row for %s (%d)", r, uint32(r))
		}
	}
}

// TestGuidesNameNoVersion keeps the differences of older networks and programs in docs/versions and the upgrade guide.
func TestGuidesNameNoVersion(t *testing.T) {
	guide := regexp.MustCompile(`^((institutions|auditors|operators|roles)/|corrections|quickstart|practice)`)
	version := regexp.MustCompile(`(?i)\bversions?\s+[1-9]\b|协议版本 ?[1-9]|\breleases?\s+0\.\d+|f66bc66[^.]|e3f1a5c|4f746d7|0e068f1`)
	for name, page := range readAll(t, docs.Files, ".md") {
		if !guide.MatchString(name) || name == "operators/upgrade.md" || name == "operators/migrate-f66bc66.md" {
			continue
		}
		for _, mention := range version.FindAllString(page, -1) {
			t.Errorf("%s names %q: describe the newest version, and move differences to docs/versions", name, mention)
		}
	}
}
