//go:build production && linux

package production

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/test/process"
)

const monitoring = "../../packaging/monitoring"

type prometheus struct{ address string }

type sample struct {
	Metric map[string]string
	Value  [2]any
}

// startPrometheus runs the shipped configuration and rules. Only addresses, paths and the scrape interval differ.
func (n *network) startPrometheus(t *testing.T) *prometheus {
	var targets []string
	var certificates string
	for _, v := range n.Validators {
		targets = append(targets, v.Metrics)
		certificates += string(must(os.ReadFile(n.Path(v.Name + "/tls.pem"))))
	}
	n.write("validators.pem", certificates)
	config := strings.NewReplacer(
		"/usr/share/carbonledger/monitoring", must(filepath.Abs(monitoring)),
		"/etc/prometheus/carbonledger-validators.pem", n.Path("validators.pem"), "15s", "1s", "backup.example:7082", n.backupMetrics,
		"documents.example:7083", n.documentsMetrics,
	).Replace(string(must(os.ReadFile(monitoring + "/prometheus.yml"))))
	config = regexp.MustCompile(`(?s)alerting:.*?\n\n`).ReplaceAllString(config, "")
	config = regexp.MustCompile(`targets: \["wuhan-1.example.*\]`).ReplaceAllString(config, "targets: "+string(must(json.Marshal(targets))))
	n.write("prometheus.yml", config)
	p := &prometheus{process.FreeAddress(t)}
	n.tool("prometheus").Spawn("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", "--web.listen-address="+p.address)
	p.await(t, "sum(up) == 7")
	return p
}

func (p *prometheus) query(expr string) ([]sample, error) {
	response, err := http.PostForm("http://"+p.address+"/api/v1/query", url.Values{"query": {expr}})
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []sample }
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || answer.Error != "" {
		return nil, errors.Join(err, errors.New(answer.Error))
	}
	return answer.Data.Result, nil
}

// await waits until a query returns a number.
func (p *prometheus) await(t *testing.T, expr string) []sample {
	t.Helper()
	return process.Await(t, expr, func() ([]sample, error) {
		all, err := p.query(expr)
		if err == nil && !slices.ContainsFunc(all, func(s sample) bool { return s.Value[1] != "NaN" }) {
			err = errors.New("no data")
		}
		return all, err
	})
}

// fired lists the alerts that have ever fired, with their site.
func (p *prometheus) fired() (all []string) {
	for _, s := range must(p.query(`last_over_time(ALERTS{alertstate="firing"}[1h])`)) {
		all = append(all, fmt.Sprint(s.Metric["alertname"], " ", s.Metric["member_site"]))
	}
	return all
}

func (p *prometheus) checkDashboards(t *testing.T, n *network) {
	// The panel of rejections needs one.
	n.as("bank", "withdraw --from seller --yuan 100,000,000 --cosign signer:second --out refused.tx")
	if n.try("bank", "submit refused.tx").Code == 0 {
		t.Fatal("an overdraft was accepted")
	}
	variables := strings.NewReplacer("$job", "carbonledger", "$__rate_interval", "5m")
	queries := 0
	for _, file := range must(filepath.Glob(monitoring + "/dashboards/*.json")) {
		var dashboard struct {
			Panels []struct{ Targets []struct{ Expr string } }
		}
		if err := json.Unmarshal(must(os.ReadFile(file)), &dashboard); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for _, panel := range dashboard.Panels {
			for _, target := range panel.Targets {
				p.await(t, variables.Replace(target.Expr))
				queries++
			}
		}
	}
	if t.Logf("%d dashboard queries return data", queries); queries == 0 {
		t.Error("the dashboards have no queries")
	}
	p.await(t, `carbonledger_market_price_yuan{instrument="CEA23"} == 70.10`)
	p.await(t, `carbonledger_market_day_yuan{method="listed"} == 140200`)
	p.await(t, `carbonledger_compliance_tonnes{year="2023", kind="due"} == 50000`)
}
