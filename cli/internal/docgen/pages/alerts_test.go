package pages

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestEveryAlertNeedsItsRunbookSection(t *testing.T) {
	sources := fstest.MapFS{
		alertsFile: {Data: []byte(`groups: [{rules: [{record: r}, {alert: Down, for: 5m, labels: {severity: warning},
  annotations: {summary: It is down., runbook_url: "x/operators/runbook.md#down"}}]}]`)},
		runbookFile: {Data: []byte("# Runbook\n\n## Down\n")},
	}
	p, err := alertsPage(sources)
	if row := "| [Down](../operators/runbook.md#down) | warning | 5m | It is down. |\n"; err != nil || !strings.HasSuffix(p.String(), row) {
		t.Fatalf("got %v, %v", p, err)
	}
	sources[runbookFile].Data = []byte("# Runbook\n\n## Downstream\n")
	if _, err := alertsPage(sources); err == nil {
		t.Error("an alert without a section is accepted")
	}
}
