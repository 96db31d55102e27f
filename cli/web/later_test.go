package web_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/schematest"
)

// TestVerifyPageReadsLaterReleases gives the page genuine files with unknown parts, and each with one byte changed.
func TestVerifyPageReadsLaterReleases(t *testing.T) {
	longtest.Slow(t)
	var vectors struct {
		Genesis string `json:"genesis_hash"`
		Policy  string
		Cases   []struct {
			Kind, Name, File string
			Later            bool
			Change           [2]string
		}
	}
	raw, err := os.ReadFile("../../testdata/vectors/later.json")
	if err == nil {
		err = json.Unmarshal(raw, &vectors)
	}
	if err != nil || len(vectors.Cases) == 0 {
		t.Fatalf("no vectors: %v", err)
	}
	var files []schematest.Receipt
	for _, c := range vectors.Cases {
		for _, file := range []string{c.File, strings.Replace(c.File, c.Change[0], c.Change[1], 1)} {
			files = append(files, schematest.Receipt{File: file, Policy: vectors.Policy, Genesis: vectors.Genesis})
		}
	}
	pages, accusing := verdictsOf(t, files), regexp.MustCompile(`(?i)malformed|invalid|failed`)
	for i, c := range vectors.Cases {
		genuine, changed := pages[2*i], pages[2*i+1]
		if genuine.Class != "good" || accusing.MatchString(genuine.Text) ||
			strings.Contains(genuine.Text, "written by a later release") != c.Later ||
			strings.Contains(genuine.Text, "text was NOT checked") != (c.Kind == "certificate") {
			t.Errorf("%s of %s: %s", c.Kind, c.Name, genuine.Text)
		}
		if c.Later && changed.Class != "bad" {
			t.Errorf("%s of %s, changed: %s", c.Kind, c.Name, changed.Text)
		}
	}
}
