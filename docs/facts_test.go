package docs_test

import (
	"os"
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
	version := regexp.MustCompile(`(?i)\bversions?\s+[1-9]\b|协议版本 ?[1-9]|\breleases?\s+0\.\d+|f66bc66[^.]|e3f1a5c|4f746d7|0e068f1|994735b`)
	for name, page := range readAll(t, docs.Files, ".md") {
		if !guide.MatchString(name) || name == "operators/upgrade.md" || name == "operators/migrate-f66bc66.md" {
			continue
		}
		for _, mention := range version.FindAllString(page, -1) {
			t.Errorf("%s names %q: describe the newest version, and move differences to docs/versions", name, mention)
		}
	}
}

// A number of two parts reads as a decimal, so that 0.1214 seems older than 0.677.
func TestReleaseNumbersHaveThreeParts(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	pages := readAll(t, docs.Files, ".md")
	pages["CHANGELOG.md"] = read("../CHANGELOG.md")
	releases := regexp.MustCompile(`(?m)^## (0\.\d+)\.0 `).FindAllStringSubmatch(pages["CHANGELOG.md"], -1)
	if len(releases) == 0 {
		t.Fatal("the changelog numbers no release")
	}
	for _, release := range releases {
		short := regexp.MustCompile(`\b` + regexp.QuoteMeta(release[1]) + `([^.\d]|\.\D)`)
		for name, page := range pages {
			if short.MatchString(page) {
				t.Errorf("%s names release %s: write %[2]s.0", name, release[1])
			}
		}
	}
	if want := `version = "` + releases[0][1] + `.0"`; !strings.Contains(read("../clients/python/pyproject.toml"), want) {
		t.Errorf("the Python client needs the newest release's number: %s", want)
	}
}
