package web_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/certificate"
	"carbonledger/internal/longtest"
	"carbonledger/internal/schematest"
	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"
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
	// The page shows these records in hexadecimal or not at all, so it leaves nothing out.
	notDecoded := regexp.MustCompile(`in range|in correction|entries: .* in number|obligation: .* in value`)
	for i, c := range vectors.Cases {
		genuine, changed := pages[2*i], pages[2*i+1]
		unchecked, noted := c.Kind == "certificate", c.Later && !notDecoded.MatchString(c.Name)
		if (genuine.Class == "good") == unchecked || strings.Contains(genuine.Text, "text was NOT checked") != unchecked ||
			accusing.MatchString(genuine.Text) || strings.Contains(genuine.Text, "written by a later release") != noted {
			t.Errorf("%s of %s: %s", c.Kind, c.Name, genuine.Text)
		}
		if c.Later && changed.Class != "bad" {
			t.Errorf("%s of %s, changed: %s", c.Kind, c.Name, changed.Text)
		}
	}
}

// TestUnknownFormIsNoPass: anyone can change the number of a certificate's form, so that must not hide a false amount.
func TestUnknownFormIsNoPass(t *testing.T) {
	longtest.Slow(t)
	log := prooftest.New(t)
	index := log.Book("bank", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "plant", Amount: 10_000}}})
	c, err := certificate.Sources{Receipt: log.Receipt(index)}.Certify(log.Policy())
	if err != nil {
		t.Fatal(err)
	}
	page, err := c.Page()
	if err != nil {
		t.Fatal(err)
	}
	forged := strings.NewReplacer("100.00", "900,000.00", "certificate/v2", "certificate/v99").Replace(string(page))
	shown := verdictsOf(t, []schematest.Receipt{{File: forged, Policy: log.PolicyText(), Genesis: prooftest.Domain.String()}})[0]
	if shown.Class == "good" || !strings.Contains(shown.Text, "WARNING: the certificate shows 900,000.00") {
		t.Errorf("%s: %s", shown.Class, shown.Text)
	}
}
