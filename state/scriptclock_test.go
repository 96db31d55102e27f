package state_test

import (
	"fmt"
	"strings"
	"time"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// stamp is a command's stamp: stamp=MS after genesis, or at=2024-01-02T09:30:00 in UTC+8. It is 0 without either.
func (s *script) stamp(d *datadriven.TestData) tx.Instant {
	var text string
	if d.MaybeScanArgs(s.t, "stamp", &text) {
		return s.f.Start + tx.Instant(whole(text))
	}
	if !d.MaybeScanArgs(s.t, "at", &text) {
		return 0
	}
	at, err := time.Parse(time.RFC3339, text+"+08:00")
	s.must(err)
	return tx.Instant(at.UnixMilli())
}

// emptyBlocks moves a wall clock to the command's stamp, and lists the due work on the way. "catch-up" stamps every
// block alike, as a leader does after an outage. "idle" stamps them two minutes apart, which is no outage.
func (s *script) emptyBlocks(d *datadriven.TestData) string {
	var out strings.Builder
	for end := s.stamp(d); s.ledger.Head().Time < end; {
		b := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32), Stamp: end}
		if d.Cmd == "idle" {
			b.Stamp = min(end, s.ledger.Head().Time+120_000)
		}
		raw, err := b.Marshal()
		s.must(err)
		s.index++ // not by apply, which remembers the whole state of each height
		s.entries = append(s.entries, state.Entry{Index: s.index, Block: raw})
		_, err = s.ledger.Apply(s.entries[len(s.entries)-1:])
		s.must(err)
		out.WriteString(s.newestWork())
	}
	return out.String() + fmt.Sprintf("height %d, %s\n", s.ledger.Head().Height, s.ledger.Head().Time)
}

// newestWork lists the steps that the log has for the newest block.
func (s *script) newestWork() (lines string) {
	v, err := s.ledger.LogView()
	s.must(err)
	defer v.Close()
	first, err := v.SizeAt(v.Head().Height - 1)
	s.must(err)
	s.must(v.Entries(first, first+1, func(_ uint64, entry []byte) error {
		r, err := tx.DecodeRecord(entry)
		if err == nil && r.Work != nil {
			for _, step := range r.Work.Steps {
				lines += fmt.Sprintf("%s %s %s\n", r.Work.Time, step.Kind, step.Day)
			}
		}
		return err
	}))
	return lines
}
