package api

import (
	"context"
	"slices"
	"strings"

	"carbonledger/internal/readwork"
	"carbonledger/tx"
)

const priceReadLogLine = 3 * readwork.Unit

// ListReads answers who read a party's data here. A list of a region, or of all, that
// somebody read counts as read about everybody in it.
func (s service) ListReads(ctx context.Context, in *ListReadsRequest) (*ListReadsResponse, error) {
	const list = "ListReads"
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
		if out.Former, err = s.formerValidators(v, in.From, in.To); err != nil {
			return nil, err
		}
		next, err := s.backend.Reads(in.From, in.To, after, func(r Read) bool {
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
		})
		out.Cursor, out.Breaks = seal(list, next), s.backend.ReadBreaks()
		if log, ok := s.backend.(interface{ ReadGaps(_, _ tx.Day) []string }); ok {
			out.Breaks = log.ReadGaps(in.From, in.To)
		}
		return out, err
	})
}

// formerValidators names those that were validators in a period, and have since been removed or replaced. A
// non-voter that never ran answered no read, and is left out.
func (s service) formerValidators(v View, from, to tx.Day) (names []string, err error) {
	history, ok := v.(interface {
		ValidatorsSince(height uint64) ([][]tx.Validator, error)
	})
	if !ok {
		return nil, nil
	}
	start, end := from.Start()-1, to.Next().Start()-1
	if v.Head().Chain.ScriptClock { // its dates say nothing about the days of a read log
		start, end = v.Founded()-1, v.Head().Time
	}
	if end < v.Founded() {
		return nil, nil
	}
	since := func(at tx.Instant) (_ [][]tx.Validator, err error) {
		var height uint64
		if at >= v.Founded() {
			if height, err = v.HeightAt(at); err != nil {
				return nil, err
			}
		}
		return history.ValidatorsSince(height)
	}
	lists, e1 := since(start)
	later, e2 := since(end)
	if err := first(e1, e2); err != nil {
		return nil, err
	}
	current := map[string]string{}
	for _, validator := range lists[len(lists)-1] {
		current[validator.Name] = string(validator.IncarnationSha256)
	}
	peers, remembers := s.backend.(interface{ HasReportFrom(tx.Validator) bool })
	for _, old := range slices.Concat(lists[:len(lists)-len(later)+1]...) {
		if remembers && !old.Voter && !peers.HasReportFrom(old) {
			continue
		}
		if incarnation, kept := current[old.Name]; !kept {
			names = append(names, old.Name)
		} else if incarnation != string(old.IncarnationSha256) {
			names = append(names, "an earlier "+old.Name)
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
