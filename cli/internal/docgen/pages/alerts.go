package pages

import (
	"cmp"
	"fmt"
	"io/fs"
	"strings"

	"go.yaml.in/yaml/v3"
)

const alertsFile, runbookFile = "packaging/monitoring/alerts.yml", "docs/operators/runbook.md"

// alertsPage lists the alert rules. It fails for an alert that has no section in the runbook, or does not link to it.
func alertsPage(sources fs.FS) (*page, error) {
	rules, err := fs.ReadFile(sources, alertsFile)
	if err != nil {
		return nil, err
	}
	runbook, err := fs.ReadFile(sources, runbookFile)
	if err != nil {
		return nil, err
	}
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert, For          string
				Labels, Annotations map[string]string
			}
		}
	}
	if err := yaml.Unmarshal(rules, &file); err != nil {
		return nil, fmt.Errorf("%s: %w", alertsFile, err)
	}
	var rows [][]string
	for _, group := range file.Groups {
		for _, r := range group.Rules {
			if r.Alert == "" {
				continue // a recording rule
			}
			section := "/operators/runbook.md#" + strings.ToLower(r.Alert)
			if !strings.Contains(string(runbook), "\n## "+r.Alert+"\n") || !strings.HasSuffix(r.Annotations["runbook_url"], section) {
				return nil, fmt.Errorf("%s needs a section in %s, and a runbook_url that ends in %s", r.Alert, runbookFile, section)
			}
			rows = append(rows, []string{
				fmt.Sprintf("[%s](..%s)", r.Alert, section), r.Labels["severity"], cmp.Or(r.For, "at once"), escape(r.Annotations["summary"]),
			})
		}
	}
	p := newPage("Alerts reference", literal(alertsFile))
	p.paragraph("Each alert links to its section of the runbook. *After* is how long the condition must hold. " +
		"[Monitoring](../operators/monitoring.md#set-up-prometheus-and-grafana) shows how to load the rules.")
	p.table([]string{"Alert", "Severity", "After", "Condition"}, rows)
	return p, nil
}
