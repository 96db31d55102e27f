package scenario

import (
	"iter"

	"carbonledger/tx"
)

// batchBytes keeps a batch within one block.
const batchBytes = 400_000

// Batches is Steps with consecutive trading days joined. A block that closes days computes one state root, which
// hashes every record, so a large market plays much faster with several days in a block. A batch has the Day of its
// first step, and the days on which a site is lost or returns begin a batch.
func (p *Plan) Batches(chainID string, domain tx.Domain) iter.Seq2[Step, error] {
	most := 1 + len(p.Entities)/230
	return func(yield func(Step, error) bool) {
		var batch Step
		for s, err := range p.Steps(chainID, domain) {
			if err != nil {
				yield(s, err)
				return
			}
			if s.Count = 1; batch.Count > 0 && batch.Count < most && batch.takes(&s) {
				batch.Transactions = append(batch.Transactions, s.Transactions...)
				batch.Count++
				continue
			}
			if batch.Count > 0 && !yield(batch, nil) {
				return
			}
			batch = s
		}
		yield(batch, nil)
	}
}

// takes reports whether the next step may join a batch.
func (s *Step) takes(next *Step) bool {
	year, size := next.Year, 0
	for _, all := range [][][]byte{s.Transactions, next.Transactions} {
		for _, raw := range all {
			size += len(raw)
		}
	}
	lost, back := year.DayOf(year.File.Invented.SiteLost.Day()), year.DayOf(year.File.Invented.SiteBack.Day())
	return s.Year == year && s.Day != 0 && s.What == next.What && next.Day != lost && next.Day != back && size <= batchBytes
}
