package state_test

import (
	"bytes"
	"slices"
	"strings"

	"carbonledger/internal/correctiontext"
	"carbonledger/state/internal/correction"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// runAndPreview is run. It also checks that each correction which a block records has its labels, and is what a
// preview without any signature shows.
func (s *script) runAndPreview(d *datadriven.TestData) string {
	if d.Cmd != "block" || s.ledger == nil {
		return s.run(d)
	}
	before, err := s.ledger.View()
	s.must(err)
	defer before.Close()
	answer := s.run(d)
	if before.Head().ProtocolVersion < correction.Since {
		return answer
	}
	after, err := s.ledger.View()
	s.must(err)
	defer after.Close()
	records, _, _, err := after.Corrections(nil, func(r *tx.CorrectionRecord) bool { return r.Height > before.Head().Height }, "", 1000)
	s.must(err)
	for _, r := range records {
		s.checkLabels(d, &r)
		raw, _, err := after.Transaction(tx.ID(r.Transaction))
		s.must(err)
		i := slices.IndexFunc(s.before, func(other []byte) bool { return bytes.Equal(other, raw) })
		previewed := before.PreviewLast(s.before[:i+1], after.Head().Time)
		r.Number, r.Height, r.Transaction = 0, 0, nil
		if !slices.ContainsFunc(previewed, func(p tx.CorrectionRecord) bool { return p.Equal(&r) }) {
			s.t.Errorf("%s: transaction %d records %v, but its preview has %v: see internal/correcting", d.Pos, i, &r, previewed)
		}
	}
	return answer
}

func (s *script) checkLabels(d *datadriven.TestData, r *tx.CorrectionRecord) {
	if !slices.Contains(correctiontext.Kinds(), r.Kind) {
		s.t.Errorf("%s: add the kind %q to internal/correctiontext/labels.go", d.Pos, r.Kind)
	}
	for _, c := range r.Changes {
		if correctiontext.Chinese.Name(c.Name) == c.Name && !strings.Contains(c.Name, ".") {
			s.t.Errorf("%s: add the name %q to internal/correctiontext/labels.go", d.Pos, c.Name)
		}
	}
}
