package node

import (
	"slices"

	"carbonledger/consensus"
	"carbonledger/internal/warning"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	descWarnings = prometheus.NewDesc("carbonledger_warnings",
		"Warnings by or about this validator, by kind and by severity: warning or critical. The status has their texts.",
		[]string{"kind", "severity"}, nil)
	descDoubleSigner = prometheus.NewDesc("carbonledger_double_signer",
		"1 for each validator against which this node holds a proof that it signed two histories.",
		[]string{"validator"}, nil)
	descClockOffset = prometheus.NewDesc("carbonledger_clock_offset_seconds",
		"This machine's clock minus network time; 0 on a script clock.", nil, nil)
	descLedgerLag = prometheus.NewDesc("carbonledger_ledger_lag_seconds",
		"Network time minus ledger time: up to 75 on an idle network, negative if the ledger is ahead, 0 on a script clock.",
		nil, nil)
)

// collectWarnings exports the number of warnings by and about this validator, the clock offsets, and the validators
// that are proven to have double-signed. The metrics page has no access control, so it omits the warnings' texts.
func collectWarnings(out gauges, s *consensus.Health) {
	out.set(descClockOffset, s.Clock.Offset.Seconds())
	out.set(descLedgerLag, s.Clock.LedgerLag.Seconds())
	for _, name := range s.DoubleSigners {
		out.set(descDoubleSigner, 1, name)
	}
	counts := map[warning.Warning]float64{}
	for _, kind := range warning.Kinds() {
		counts[warning.Warning{Kind: kind}], counts[warning.Warning{Kind: kind, Critical: true}] = 0, 0
	}
	for _, w := range s.All {
		key := warning.Warning{Kind: w.Kind, Critical: w.Critical}
		if _, known := counts[key]; known && (w.Subject == s.Name || slices.ContainsFunc(s.Own, w.Same)) {
			counts[key]++
		}
	}
	for w, count := range counts {
		out.set(descWarnings, count, w.Kind, w.Severity())
	}
}
