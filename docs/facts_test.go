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
