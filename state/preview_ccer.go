package state

import (
	"bytes"

	"carbonledger/internal/previewing"
	"carbonledger/state/ccer"
	"carbonledger/state/internal/figure"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// reportComputation adds the per-year results of a CCER report to the preview, if changes gives new values to exactly
// one report. The ledger stores only their sum. They are public: GetProjectFile returns them once the values are
// booked.
func (s *series) reportComputation(changes []figure.Change) {
	var keys []string
	for _, c := range changes {
		if c.Key[0] == rule.RangeOf[tx.FileValues]() && !bytes.Equal(c.Before, c.After) {
			keys = append(keys, c.Key)
		}
	}
	if len(keys) != 1 {
		return
	}
	var project, report int64
	rule.Numbers([]byte(keys[0][1:]), &project, &report)
	x := newTx(s.next.Chain, s.store, s.next.Facts)
	_, years, err := ccer.Queries{Source: rule.Source{Tx: x}}.File(tx.ProjectNumber(project), uint32(report))
	must(err)
	s.spend(x.Meter.Used())
	for i := range years {
		raw, err := years[i].Marshal()
		must(err)
		s.Records = append(s.Records, previewing.Record{Type: "carbonledger.tx.v1.ComputedYear", After: raw})
	}
}
