package recovery

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"carbonledger/node/publish"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// weigh chooses a directory, adds what the copies have beyond it, and compares the result with all sources.
func (p *Plan) weigh(by *Planning, all []*opened) (*opened, []history, error) {
	given, err := historiesOf(&by.Founding, by.Shown)
	if err != nil {
		return nil, nil, err
	}
	named := by.Refounding
	if by.WasApplied && named == nil {
		return nil, nil, errors.New("recovery: --was-applied needs --refounding with the signed file of that recovery")
	}
	if by.WasApplied {
		named = new(*named)
		named.Applied = []byte{} // the operator's word counts as a proof in this plan, and is not stored
	}
	signed := signedRefoundings(&by.Founding, named, by.Directories, given)
	logged, loggedBy := newestLog(all, given)
	newest, knownBy := newestKnown(logged, loggedBy, given, signed)
	if named != nil && int(named.Number) > newest {
		return nil, nil, fmt.Errorf("recovery: --refounding, or that setting, names refounding %d, and no source proves that it was applied: "+
			"if it was, add --was-applied, or what it voided would count again; if it was only signed, leave it out", named.Number)
	}
	if p.Resumed, err = lostLogs(signed, logged, newest, knownBy); err != nil {
		return nil, nil, err
	}
	reading := *by
	if p.Resumed != nil {
		reading.BeforeHeight, reading.BeforeTime = p.Resumed[0].Kept.Height+1, 0
	}
	current, own, err := reading.current(all, logged)
	if err != nil {
		return nil, nil, err
	}
	if len(current) == 0 {
		return nil, nil, fmt.Errorf("recovery: %s is from before refounding %d, which %s has, and is not continued: "+
			"name a directory that has it, or a new one (\"carbonledger init node\") and a copy that has it",
			all[0].Path, logged, loggedBy)
	}
	for _, o := range all {
		p.Found = append(p.Found, *o.Found)
	}
	histories, copies := slices.Concat(given, own), copiesOf(given, logged)
	if p.Resumed != nil {
		kept := p.Resumed[0].Kept
		lacks := func(o *opened) bool { return !o.survivor.has(kept.Height, kept.Hash) }
		if whole := slices.DeleteFunc(slices.Clone(current), lacks); len(whole) > 0 {
			current, copies = whole, nil
		}
		histories = given // a directory's own checkpoint may be cosigned by voters of the voided branch
	}
	best, err := choose(current, histories, logged)
	if err != nil {
		return nil, nil, err
	}
	p.Chosen = best.Found
	if err := p.takeCopies(by, best, copies); err != nil {
		return nil, nil, err
	}
	if p.Resumed != nil {
		if err := p.resume(by, best, all); err != nil {
			return nil, nil, err
		}
	}
	founders := Found{validators: by.Founding.Validators} // a drill's validator is not in the ledger
	switch {
	case len(best.refoundings) < newest:
		return nil, nil, p.lacks("recovery: %s follows refounding %d, which the plan would not keep: "+
			"name a copy that has it, and give no --before that drops it", knownBy, newest)
	case best.Head.Height == 0 && !founders.lists(best.Validator):
		return nil, nil, p.lacks("recovery: %s has no ledger: name a copy of the log, or give --backup", best.Path)
	}
	if err := p.compareDirectories(signed, best, all); err != nil {
		return nil, nil, err
	}
	if err := p.compareShown(by, best, histories); err != nil {
		return nil, nil, err
	}
	p.UnknownFrom, p.UnknownAfter = best.LogSize, best.Head.Time
	for _, c := range copies {
		p.UnknownFrom = max(p.UnknownFrom, min(c.end.Size, best.mostEntries()))
	}
	for _, h := range given {
		c := Compared{Name: h.Name, Size: h.end.Size, Copy: h.records != nil}
		if h.refoundings < newest {
			c.EndedBy = h.refoundings + 1
		}
		p.Compared = append(p.Compared, c)
	}
	return best, histories, nil
}

// newestLog returns the number of the newest refounding whose log a directory or a copy has, and that source.
func newestLog(all []*opened, given []history) (number int, source string) {
	for _, o := range all {
		if len(o.refoundings) > number {
			number, source = len(o.refoundings), o.Path
		}
	}
	for _, h := range given {
		if h.records != nil && h.refoundings > number {
			number, source = h.refoundings, h.Name
		}
	}
	return number, source
}

// newestKnown raises the result of newestLog to the newest refounding that any source shows to have been applied.
func newestKnown(number int, source string, given []history, signed []signedRefounding) (int, string) {
	for _, h := range given {
		if h.voidedBy != nil && h.voidedBy(h.refoundings+1) {
			h.refoundings++
		}
		if h.refoundings > number {
			number, source = h.refoundings, h.Name
		}
	}
	for _, r := range signed {
		if r.Applied != nil && int(r.Number) > number {
			number, source = int(r.Number), r.source
		}
	}
	return number, source
}

// current executes the Raft logs of the directories that may continue, and returns these with their own checkpoints.
func (p *Planning) current(all []*opened, newest int) (current []*opened, own []history, err error) {
	for _, o := range all {
		if empty := o.Head.Height == 0 && len(o.tail) == 0; len(o.refoundings) < newest && !empty {
			o.EndedBy = len(o.refoundings) + 1
			continue
		}
		if err := o.execute(p); err != nil {
			return nil, nil, err
		}
		current = append(current, o)
		note, err := os.ReadFile(filepath.Join(o.Path, "checkpoint"))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, nil, fmt.Errorf("recovery: %w", err)
		}
		if len(note) == 0 { // a power cut can empty it
			continue
		}
		h, err := historiesOf(&p.Founding, []Shown{{Name: o.Path, Note: note}})
		usable := err == nil
		if len(h) > 0 && o.mostEntries() > o.LogSize { // its voters may be named in blocks that were not executed
			usable, err = o.counts(&p.Founding, h[0], 0)
		}
		if err != nil {
			return nil, nil, err
		}
		if usable {
			own = append(own, h...)
		}
	}
	return current, own, nil
}

// choose prefers the directory that has the largest checkpoint. Among those Raft's own order decides: the greater term,
// then the longer log. A rebuilt node has no term, and no entry that was not published.
func choose(current []*opened, histories []history, newest int) (*opened, error) {
	proven := map[*opened]uint64{}
	for _, o := range current {
		for _, h := range histories {
			same, err := o.contains(h.end)
			if err != nil {
				return nil, err
			}
			if same && h.refoundings == newest && h.end.Size <= o.mostEntries() {
				proven[o] = max(proven[o], h.end.Size)
			}
		}
	}
	return slices.MaxFunc(current, func(a, b *opened) int {
		return cmp.Or(cmp.Compare(proven[a], proven[b]), cmp.Compare(a.Term, b.Term), cmp.Compare(a.Head.Height, b.Head.Height),
			cmp.Compare(a.LogSize, b.LogSize)) // with the same blocks, the one that knows more of their outcomes
	}), nil
}

// takeCopies lets the chosen directory catch up with the copies.
func (p *Plan) takeCopies(by *Planning, o *opened, copies []history) (err error) {
	by.Progress("execute the entries of the copies")
	before, size := o.survivor, o.LogSize
	if o.survivor, err = o.survivor.catchUp(copies, o.boundary); err != nil {
		return err
	}
	if o.survivor != before {
		o.abandoned, size = o.tail, o.stored.Size
	}
	err = o.describeAll(&by.Founding)
	p.Taken, p.Unread = o.LogSize-size, o.survivor.unread
	return err
}

// compareDirectories refuses two ledgers, and finds the Raft logs whose ends are not continued.
func (p *Plan) compareDirectories(signed []signedRefounding, best *opened, all []*opened) error {
	const twice = "recovery: %s and %s follow two different refoundings %d: the ledger has forked: " +
		"keep both for the auditors, and leave out the one that is wrong"
	for _, r := range signed {
		if r.Applied != nil && !bytes.Equal(best.refoundings[r.Number-1].Id, r.ID[:]) {
			return fmt.Errorf(twice, r.source, best.Path, r.Number)
		}
	}
	for _, o := range all {
		for i := range o.refoundings {
			if !bytes.Equal(o.refoundings[i].Id, best.refoundings[i].Id) {
				return fmt.Errorf(twice, o.Path, best.Path, i+1)
			}
		}
		committed, err1 := best.contains(o.stored)
		continued, err2 := best.contains(o.end())
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		if o.EndedBy > 0 || !continued || o.LogSize > best.LogSize {
			o.abandoned = o.tail
		}
		if o.EndedBy > 0 {
			continue
		}
		if !committed {
			return forked(best.Path, history{Shown: Shown{Name: o.Path}, end: o.stored})
		}
		if o.Seen > best.Head.Height {
			p.LostBlocks = max(p.LostBlocks, o.Seen-best.Head.Height)
		}
	}
	return nil
}

// compareShown verifies every checkpoint, and compares those of the current log with the chosen history.
func (p *Plan) compareShown(by *Planning, best *opened, histories []history) error {
	var current []history
	for _, h := range histories {
		var since uint64
		if h.records != nil && h.refoundings == len(best.refoundings) && h.end.Size > best.LogSize-p.Taken {
			since = h.end.Size // former voters cannot extend the log
		}
		counted, err := best.counts(&by.Founding, h, since)
		if err != nil || !counted {
			return cmp.Or(err, uncounted(h))
		}
		if h.refoundings < len(best.refoundings) {
			continue
		}
		// A refounding that is executed again has another time, and so another entry, than it had in its lost log.
		if same, err := best.contains(h.end); err != nil || !same && p.Resumed == nil {
			return cmp.Or(err, forked(best.Path, h))
		}
		current = append(current, h)
		if h.end.Size > p.Certain {
			p.Certain, p.CertainBy = h.end.Size, h.Name
		}
	}
	if err := oneHistory(best.Found, current); err != nil {
		return err
	}
	size := best.mostEntries()
	if p.LostEntries = max(p.Certain, size) - size; p.LostEntries == 0 || by.AcceptLoss {
		return nil
	}
	return p.lacks("recovery: %s was shown %d entries, and no directory has more than %d with what the copies add: "+
		"name a copy that has them, which needs no \"carbonledger rebuild\"; "+
		"if nobody has one, %d published entries are lost: --accept-loss", p.CertainBy, p.Certain, size, p.LostEntries)
}

// lacks is an error about missing entries, after those of the copies that could not be read.
func (p *Plan) lacks(format string, args ...any) error {
	return errors.Join(errors.Join(p.Unread...), fmt.Errorf(format, args...))
}

// counts reports whether a checkpoint is cosigned by voters that the directory's ledger had at a size from since on.
func (o *opened) counts(of *tx.Founding, h history, since uint64) (bool, error) {
	view, err := o.survivor.Ledger().View()
	if err != nil {
		return false, err
	}
	defer view.Close()
	then := Found{refoundings: o.refoundings[:min(h.refoundings, len(o.refoundings))]}
	origin, _ := then.log(of)
	periods, err := then.periods(view, of)
	if err != nil || origin != h.end.Origin {
		return false, err
	}
	for i, p := range periods {
		if i+1 < len(periods) && periods[i+1].Size < since {
			continue
		}
		policy, err := proof.ParsePolicy(publish.PolicyText(origin, p.LogKey[:], p.Validators))
		if err != nil {
			return false, err
		}
		if _, _, err = policy.Open(h.Note); err == nil {
			return true, nil
		}
	}
	return false, nil
}

// contains reports whether a directory's log begins with a checkpoint's tree. It is true if the log is shorter than that,
// or the network publishes none.
func (o *opened) contains(c proof.Checkpoint) (bool, error) {
	if c.Size == 0 || c.Size > o.LogSize || o.Root == nil {
		return true, nil
	}
	own, err := o.survivor.tree(c.Size)
	return own.Root == c.Root, err
}
