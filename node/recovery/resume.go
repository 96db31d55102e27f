package recovery

import (
	"errors"
	"fmt"
	"slices"

	"carbonledger/genesis"
	"carbonledger/internal/voterchain"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

// signedRefounding is a refounding's transaction, and the source that holds it.
type signedRefounding struct {
	*genesis.Refounding
	source string
}

// signedRefoundings collects them from --refounding, data directories and the links of checkpoints. Those that are proven
// to have been applied come first. One that cannot be read is no reason to block a recovery.
func signedRefoundings(f *tx.Founding, named *genesis.Refounding, dirs []string, given []history) []signedRefounding {
	var proven, others []signedRefounding
	add := func(r *genesis.Refounding, source string) {
		switch {
		case r == nil || r.Number == 0:
		case r.Applied != nil:
			proven = append(proven, signedRefounding{r, source})
		default:
			others = append(others, signedRefounding{r, source})
		}
	}
	add(named, "--refounding")
	for _, dir := range dirs {
		for _, file := range append([]string{datadir.SupersededFile(dir), datadir.RefoundingFile(dir)}, plannedRefoundings(dir)...) {
			r, _ := genesis.ReadRefounding(file, f.Hash)
			add(r, file)
		}
	}
	for _, h := range given {
		links, _ := voterchain.LinksOf(h.Note)
		for _, link := range links {
			if r, err := genesis.DecodeRefounding(link.Transaction, f.Hash); err == nil && r.VerifyApplied(link.Applied) {
				r.Applied = link.Applied
				add(r, h.Name)
			}
		}
	}
	return append(proven, others...)
}

// lostLogs returns the refoundings after the last one whose log a source has, up to the newest, which a source follows.
func lostLogs(signed []signedRefounding, logged, newest int, source string) (lost []*genesis.Refounding, err error) {
	for number := logged + 1; number <= newest; number++ {
		i := slices.IndexFunc(signed, func(r signedRefounding) bool { return int(r.Number) == number })
		if i < 0 {
			return nil, fmt.Errorf("recovery: %s follows refounding %d, but no source has its log or its transaction: "+
				"name a copy of the log that has it, or give its signed file with --refounding", source, number)
		}
		lost = append(lost, signed[i].Refounding)
	}
	return lost, nil
}

// resume goes to the end of what each refounding kept, and executes it there again. Its block gets the kept ledger
// time, at which it had not expired, so that the plan and Apply make the same block. The result takes the place of s,
// also after an error.
func (s *survivor) resume(lost []*genesis.Refounding, archives []Archive) (_ *survivor, err error) {
	for _, r := range lost {
		if !s.has(r.Kept.Height, r.Kept.Hash) {
			return s, errors.Join(errors.Join(s.unread...), fmt.Errorf("recovery: refounding %d kept height %d with hash %x, "+
				"which no source has: name a directory or a copy of the log that reaches that height", r.Number, r.Kept.Height, r.Kept.Hash))
		}
		if s, err = s.rewind(r.Kept.Height, archives); err != nil {
			return s, err
		}
		l := s.Ledger()
		voter, _ := r.Voter()
		receipt, err := l.Refound(l.AppliedIndex()+1, voter.Name, l.Head().Time, r.Raw)
		if err != nil {
			return s, err
		}
		if no := receipt.Rejection(); no != nil {
			return s, fmt.Errorf("recovery: the kept ledger refuses refounding %d: %w: give the file that was applied with --refounding, "+
				"or name a copy of the log that has it", r.Number, no)
		}
	}
	return s, nil
}

// resume makes the chosen directory continue from p.Resumed, and all others count as from before it.
func (p *Plan) resume(by *Planning, best *opened, all []*opened) (err error) {
	first := p.Resumed[0]
	take := func(r *tx.OutcomeRecord) error { return best.cut.addExecuted(r, best.survivor.config.Verifier) }
	if err := best.survivor.eachRecord(by.Archives, first.Kept.LogSize, take); err != nil {
		return err
	}
	by.Progress(rebuildStep(first.Kept.Height))
	if best.survivor, err = best.survivor.resume(p.Resumed, by.Archives); err != nil {
		return err
	}
	for i, o := range all {
		o.EndedBy = len(o.refoundings) + 1
		p.Found[i].EndedBy = o.EndedBy
	}
	if best.boundary, err = newBoundary(by.Founding, by.BeforeHeight, by.BeforeTime); err != nil {
		return err
	}
	return best.describe(&by.Founding)
}
