package api

import (
	"context"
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
		out := &ListReadsResponse{Node: s.cfg.Name, Height: h, Breaks: s.backend.ReadBreaks()}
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
		out.Cursor = seal(list, next)
		return out, err
	})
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
