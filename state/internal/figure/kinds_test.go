package figure_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	_ "carbonledger/state" // it declares the records
	"carbonledger/state/internal/figure"
	"carbonledger/state/rule"
)

// A mistyped name would make its record confidential, and a mistyped method would hide it even from the ministry.
func TestNamesAndMethodsExist(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/read-access.md") // other tests hold its table to the program
	if err != nil {
		t.Fatal(err)
	}
	for name, method := range figure.Methods() {
		if !slices.ContainsFunc(rule.Records(), func(r rule.Record) bool { return r.Name == name }) {
			t.Errorf("no record is named %q", name)
		}
		row := regexp.MustCompile("(?m)^(\\| [^|]+){10}\\| [^|]*`" + method + "`")
		if method != "" && method != "public" && !row.Match(page) {
			t.Errorf("%s: the table of read rights has no method %q", name, method)
		}
	}
}

func TestRecordsOfSweeps(t *testing.T) {
	var names []string
	for _, r := range rule.Records() {
		if figure.OfSweep(string([]byte{r.Range}) + "(sweep) e1") {
			names = append(names, r.Name)
		}
	}
	if len(names) != 3 {
		t.Errorf("a record was renamed: only %q are left", names)
	}
}
