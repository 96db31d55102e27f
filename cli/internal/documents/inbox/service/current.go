package service

import (
	"context"
	"net/http"
	"path"
	"slices"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
)

// failed reports whether a request stays on its sender's list although it has ended, so that the sender learns of it.
func (q *request) failed() bool {
	return q.State != inbox.Open && q.State != inbox.Booked && !q.withdrawn
}

// unlist takes a request that has ended off the lists of all its parties. The sender's next posting does this, so its
// ended requests cannot pile up at an addressee.
func (s *Service) unlist(ctx context.Context, q *request) {
	for _, party := range q.to {
		s.leave(ctx, q.ID, index(indexCurrent, party, q.sender))
	}
	if q.failed() {
		s.ended.Store(q.ID, q.sender)
	} else {
		s.ended.Store(q.ID, "") // a bucket may refuse to delete the entries
		s.leave(ctx, q.ID, index(indexCurrent, q.sender, q.sender))
	}
}

// current returns the open requests in a directory of indexCurrent, and the IDs of the reader's own that have failed.
func (s *Service) current(ctx context.Context, dir, reader string) (open []*request, failed []string, err error) {
	entries, err := s.Stores.List(ctx, dir)
	if err != nil {
		return nil, nil, err
	}
	for _, o := range entries {
		id := ItemOf(o.Key)
		if listedBy, ended := s.ended.Load(id); ended {
			if listedBy == reader {
				failed = append(failed, id)
			}
			continue
		}
		switch q, err := s.loadRequest(ctx, id, reader); {
		case err != nil:
			return nil, nil, err
		case q == nil:
		case q.State == inbox.Open:
			q.signed = nil // a list does not hold memory for them
			q.leading = nil
			open = append(open, q)
		default:
			s.unlist(ctx, q)
			if q.failed() && q.sender == reader {
				failed = append(failed, id)
			}
		}
	}
	return open, failed, nil
}

// openFrom returns the open requests of a sender.
func (s *Service) openFrom(ctx context.Context, sender string) ([]*request, error) {
	open, _, err := s.current(ctx, index(indexCurrent, sender, sender), sender)
	return open, err
}

func (s *Service) listRequests(r *http.Request, caller documents.Caller) (inbox.Listing, error) {
	if r.URL.Query().Get("all") == "true" {
		return s.listing(r.Context(), index(indexAll, caller.Party))
	}
	open, failed, err := s.current(r.Context(), index(indexCurrent, caller.Party), caller.Party)
	out := inbox.Listing{IDs: append([]string{}, failed...)}
	for _, q := range open {
		out.IDs = append(out.IDs, q.ID)
	}
	return out, err
}

// listing returns the items of an index, without opening their directories.
func (s *Service) listing(ctx context.Context, dir string) (inbox.Listing, error) {
	out := inbox.Listing{IDs: []string{}}
	entries, err := s.Stores.Available(ctx, dir, false)
	if err != nil {
		return out, err
	}
	for key := range entries {
		out.IDs = append(out.IDs, path.Base(key))
	}
	slices.Sort(out.IDs)
	return out, nil
}
