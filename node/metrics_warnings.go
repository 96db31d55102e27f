package node

import (
	"carbonledger/internal/warning"

	"github.com/prometheus/client_golang/prometheus"
)

// warningCollector counts the warnings when it is scraped. The metrics page has no access control, so it omits their texts.
type warningCollector struct{ n *Node }

var (
	descWarnings = prometheus.NewDesc("carbonledger_warnings",
		"Warnings of a foreseeable stop, by kind and by severity: warning or critical. The status has their texts.",
		[]string{"kind", "severity"}, nil)
	descClockOffset = prometheus.NewDesc("carbonledger_clock_offset_seconds",
		"This machine's clock minus network time; 0 on a script clock.", nil, nil)
	descLedgerLag = prometheus.NewDesc("carbonledger_ledger_lag_seconds",
		"Network time minus ledger time: up to 75 on an idle network, negative if the ledger is ahead, 0 on a script clock.",
		nil, nil)
)

func (warningCollector) Describe(to chan<- *prometheus.Desc) {
	to <- descWarnings
	to <- descClockOffset
	to <- descLedgerLag
}

func (c warningCollector) Collect(to chan<- prometheus.Metric) {
	s, out := c.n.consensus.Status(), gauges(to)
	out.set(descClockOffset, s.Clock.Offset.Seconds())
	out.set(descLedgerLag, s.Clock.LedgerLag.Seconds())
	counts := map[warning.Warning]float64{}
	for _, kind := range warning.Kinds() {
		counts[warning.Warning{Kind: kind}], counts[warning.Warning{Kind: kind, Critical: true}] = 0, 0
	}
	for _, w := range c.n.warnings(&s) {
		counts[warning.Warning{Kind: w.Kind, Critical: w.Critical}]++
	}
	for w, count := range counts {
		out.set(descWarnings, count, w.Kind, w.Severity())
	}
}
