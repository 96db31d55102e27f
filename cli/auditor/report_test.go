package auditor

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/output"
	"carbonledger/node/audit"
	"carbonledger/tx/proof/prooftest"
)

// fill sets every exported field below v, and gives each list one element, so that a report has all its parts.
func fill(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.String:
		v.SetString("text")
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	}
}

// TestReportEscapes: no text of a log becomes a part of the page.
func TestReportEscapes(t *testing.T) {
	const hostile = `</pre><script>alert("1")</script>&amp;'`
	var spoil func(v any) any
	spoil = func(v any) any {
		switch v := v.(type) {
		case output.Record:
			for i := range v.Values {
				v.Values[i] = spoil(v.Values[i])
			}
			return v
		case []output.Record:
			for i := range v {
				spoil(v[i])
			}
			return v
		case []string:
			return []string{hostile}
		case string:
			return hostile
		case output.Verbatim:
			return output.Verbatim(hostile)
		}
		return v
	}
	var report audit.Report
	fill(reflect.ValueOf(&report).Elem())
	f, made := newFinding(&report, nil, time.Now(), time.Second)
	if !made || f.Failed != nil {
		t.Fatalf("the finding is %+v", f)
	}
	r := f.Whole([]audit.Log{audit.Directory(t.TempDir())}, prooftest.New(t).Policy())
	verdict := r.Values[0]
	spoil(r)
	r.Values[0] = verdict
	path := filepath.Join(t.TempDir(), "report.html")
	if err := writeReport(path, r, true); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	n := strings.Count(pagetest.ShownIn(t, string(page)), hostile)
	if n < 25 {
		t.Errorf("the page shows %d of the texts as they are", n)
	}
}

// TestReportSentences: what an audit proves is said as docs/auditors/audit.md says it.
func TestReportSentences(t *testing.T) {
	b, err := os.ReadFile(filepath.Join("..", "..", "docs", "auditors", "audit.md"))
	if err != nil {
		t.Fatal(err)
	}
	guide := strings.Join(strings.Fields(strings.ReplaceAll(string(b), "**", "")), " ")
	for _, s := range auditProves {
		if !strings.Contains(guide, s.EN) {
			t.Errorf("docs/auditors/audit.md does not say %q", s.EN)
		}
	}
}
