package pages

import (
	"reflect"
	"strings"
	"testing"
)

func TestMetricsIn(t *testing.T) {
	got, err := metricsIn("m.go", []byte(`package m
var a = prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "carbonledger_a", Help: "A" + "."}, []string{"x", "y"})
var b = prometheus.NewDesc("carbonledger_b_total", "B.", nil, nil)`))
	want := []metric{{"carbonledger_a", "histogram", "A.", []string{"x", "y"}}, {"carbonledger_b_total", "counter", "B.", nil}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	_, err = metricsIn("m.go", []byte(`package m; var c = gauge("carbonledger_c", "C.")`))
	if err == nil || !strings.Contains(err.Error(), "carbonledger_c") {
		t.Errorf("a metric in an unknown form gives the error %v", err)
	}
}

func TestTableKeepsTextInItsCell(t *testing.T) {
	var p page
	p.table([]string{"A"}, [][]string{{escape("<b> a|b\n*c*")}})
	if want := "\n| A |\n|---|\n| \\<b> a\\|b \\*c\\* |\n"; p.String() != want {
		t.Errorf("got %q, want %q", p.String(), want)
	}
}
