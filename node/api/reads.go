package api

import (
	"context"
	"slices"
	"strings"

	"carbonledger/internal/readbackup"
	"carbonledger/internal/readwork"
	"carbonledger/tx"
)

const priceReadLogLine = 3 * readwork.Unit

// readArchive is a Backend that takes part in the backup of read logs.
type readArchive interface {
	// ReadLog returns the ID of the node's log, and whether the node has a backup to read.
	ReadLog() (id string, backup bool)
	CopyReads(cursor string) ([]byte, error)
	BackupReads(context.Context, readbackup.Query) (readbackup.Answer, []Read)
}

// ListReads answers who read a party's data here. A list of a region, or of all, that
// somebody read counts as read about everybody in it.
func (s service) ListReads(ctx context.Context, in *ListReadsRequest) (*ListReadsResponse, error) {
	const list = "ListReads"
	archive, archived := s.backend.(readArchive)
	if !archived && (in.Copy || in.Backup) {
		return nil, badRequest("this node has no backup of its read log")
	}
	if in.Copy {
		return s.copyReads(ctx, in, archive)
	}
	limit, e1 := wantLimit(in.Limit)
	after, e2 := open(list, in.Cursor)
	if err := first(mayName("party", in.Party, maxPartyBytes), mayName("reader", in.Reader, maxPartyBytes), wantDay("from", in.From), wantDay("to", in.To), e1, e2); err != nil {
		return nil, err
	}
	if in.From > in.To {
		return nil, badRequest("from %s lies after to %s", in.From, in.To)
	}
	return read(ctx, s.Server, in, 0, func(v View, h uint64, who *access) (*ListReadsResponse, error) {
		party, err := who.list(in.Party)
		if err != nil {
			return nil, err
		}
		out := &ListReadsResponse{Node: s.cfg.Name, Height: h}
		q := readbackup.Query{From: in.From, To: in.To, Answered: strings.Fields(in.Answered), Cursor: after}
		if out.Former, err = s.formerValidators(v, &q); err != nil {
			return nil, err
		}
		take := func(r Read) bool {
			who.failed = first(who.failed, readwork.FromContext(ctx).Spend(priceReadLogLine))
			covers := true
			if party != "" {
				var failed error
				covers, failed = r.covers(v, party)
				who.failed = first(who.failed, failed)
			}
			if covers && (in.Reader == "" || in.Reader == r.Reader) {
				out.Reads = append(out.Reads, r)
			}
			return len(out.Reads) < limit && who.failed == nil && !readwork.FromContext(ctx).PageFull()
		}
		if in.Backup {
			// First, so that a trial run with a small limit ends before it reads the backup.
			if err := readwork.FromContext(ctx).Spend(readwork.Small); err != nil {
				return nil, err
			}
			page, reads := archive.BackupReads(ctx, q)
			for _, r := range reads {
				take(r)
			}
			out.Backup, out.Node, out.Breaks, out.Cursor = page.Readable, page.Validator, page.Gaps, seal(list, page.Next)
			return out, nil
		}
		if archived {
			out.Log, out.Backup = archive.ReadLog()
		}
		next, err := s.backend.Reads(in.From, in.To, after, take)
		out.Cursor, out.Breaks = seal(list, next), s.backend.ReadBreaks()
		if log, ok := s.backend.(interface{ ReadGaps(_, _ tx.Day) []string }); ok {
			out.Breaks = log.ReadGaps(in.From, in.To)
		}
		return out, err
	})
}

// copyReads gives the node's whole read log, page by page, to a reader that may query all of it.
func (s service) copyReads(ctx context.Context, in *ListReadsRequest, from readArchive) (*ListReadsResponse, error) {
	return read(ctx, s.Server, in, 0, func(v View, h uint64, who *access) (out *ListReadsResponse, err error) {
		who.method, who.subject = readbackup.Method, who.about("")
		if who.reach != all {
			return nil, who.denied(v, "%s may not copy the read log", who.party)
		}
		out = &ListReadsResponse{Node: s.cfg.Name, Height: h}
		out.Copy, err = from.CopyReads(in.Cursor)
		return out, err
	})
}

// formerValidators names those that were validators in q's period, and have since been removed or replaced, and sets
// q's Current and Former. A non-voter that never ran answered no read, and is left out.
func (s service) formerValidators(v View, q *readbackup.Query) (names []string, err error) {
	history, ok := v.(interface {
		ValidatorsSince(height uint64) ([][]tx.Validator, error)
	})
	if !ok {
		return nil, nil
	}
	start, end := q.From.Start()-1, q.To.Next().Start()-1
	if v.Head().Chain.ScriptClock { // its dates say nothing about the days of a read log
		start, end = v.Founded()-1, v.Head().Time
	}
	if end < v.Founded() {
		return nil, nil
	}
	since := func(at tx.Instant) (height uint64, lists [][]tx.Validator, err error) {
		if at >= v.Founded() {
			if height, err = v.HeightAt(at); err != nil {
				return 0, nil, err
			}
		}
		lists, err = history.ValidatorsSince(height)
		return height, lists, err
	}
	from, lists, e1 := since(start)
	to, later, e2 := since(end)
	refoundings, e3 := v.Refoundings()
	if err := first(e1, e2, e3); err != nil {
		return nil, err
	}
	// Those who knew whether a non-voter ran may have been lost in a forced recovery.
	remembered := lists
	if len(refoundings) > 0 {
		if remembered, err = history.ValidatorsSince(refoundings[len(refoundings)-1].Height); err != nil {
			return nil, err
		}
	}
	q.Current = readbackup.IDs(lists[len(lists)-1])
	current := map[string]string{}
	for _, validator := range lists[len(lists)-1] {
		current[validator.Name] = string(validator.IncarnationSha256)
	}
	add := func(name, id string) {
		if _, kept := current[name]; kept {
			name = "an earlier " + name
		}
		names, q.Former = append(names, name), append(q.Former, id)
	}
	peers, remembers := s.backend.(interface{ HasReportFrom(tx.Validator) bool })
	for i, list := range lists[:len(lists)-len(later)+1] {
		for _, old := range list {
			incarnation, kept := current[old.Name]
			neverRan := remembers && !old.Voter && i >= len(lists)-len(remembered) && !peers.HasReportFrom(old)
			if neverRan || kept && incarnation == string(old.IncarnationSha256) {
				continue
			}
			add(old.Name, readbackup.ID(old))
		}
	}
	// Of a validator that was admitted in a dropped branch, the ledger has only the name.
	for _, r := range refoundings {
		if to < r.Refound.Kept.Height || from >= r.Height {
			continue
		}
		kept, err := history.ValidatorsSince(r.Refound.Kept.Height)
		if err != nil {
			return nil, err
		}
		for _, name := range r.Refound.Lost {
			if !slices.ContainsFunc(kept[0], func(old tx.Validator) bool { return old.Name == name }) {
				add(name, name+"/")
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// covers reports whether the party is the subject, or one of those in the list that was read.
func (r *Read) covers(v View, party string) (bool, error) {
	region, of := strings.CutSuffix(r.Subject, "/*")
	if !of {
		return r.Subject == party || r.Subject == "*", nil
	}
	p, err := finalSuccessor(party, func(id string) (tx.Party, bool, error) {
		return v.PartyAt(min(r.Height, v.Head().Height), id)
	})
	return party == region || p.Region == region, err
}
