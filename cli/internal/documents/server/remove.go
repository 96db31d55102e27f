package server

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/tx"
)

// listUnnamed shows a party its quota, and a page of the uploads that no record names.
func (s *Server) listUnnamed(w http.ResponseWriter, r *http.Request) error {
	ctx, party := r.Context(), r.PathValue("party")
	if _, err := s.uploader(r); err != nil {
		return err
	}
	now, err := s.syncedClocks(ctx)
	if err != nil {
		return err
	}
	uploads, next, err := s.catalog.Unnamed(ctx, party, r.URL.Query().Get("cursor"), pageSize)
	if err != nil {
		return err
	}
	sums := slices.Sorted(maps.Keys(uploads))
	by, err := s.referencesTo(ctx, now, party, sums)
	if err != nil {
		return err
	}
	year := now.Ledger.Day().Year()
	out := documents.Usage{
		Year: year, Used: s.catalog.Used(party, year), Quota: s.quota(party), Files: []documents.UnnamedFile{}, Next: next,
	}
	for _, sum := range sums {
		u := uploads[sum]
		file := documents.UnnamedFile{SHA256: sum, Size: u.Size, Received: cmp.Or(u.Received, now.Stamp()), NamedBy: by[sum]}
		out.Files = append(out.Files, file)
	}
	return documents.WriteJSON(w, out)
}

// removeOwn removes some uploads of a party, or none if something names one of them.
func (s *Server) removeOwn(w http.ResponseWriter, r *http.Request) error {
	ctx, party := r.Context(), r.PathValue("party")
	sums := strings.Split(strings.ToLower(r.PathValue("sha256")), ",")
	if len(sums) > documents.MaxRemovals {
		return documents.Invalid("a request removes at most %d files: divide it", documents.MaxRemovals)
	}
	for _, sum := range sums {
		if _, err := parseHash(sum); err != nil {
			return err
		}
	}
	caller, err := s.uploader(r)
	if err != nil {
		return err
	}
	now, err := s.clocks(ctx)
	if err := cmp.Or(err, s.stores.Complete()); err != nil {
		return err
	}
	batch := deletion{server: s, party: party, sums: sums, began: now, reason: "removed by " + caller.Party}
	for _, sum := range sums {
		if err := batch.checkUnnamed(ctx, sum); err != nil {
			return err
		}
	}
	out := documents.Removal{Removed: []string{}}
	for _, sum := range sums {
		err := batch.delete(ctx, sum, func(_ store.Entry, resent tx.Instant) error {
			if resent > now.Stamp() && int64(resent) < s.inbox.Now().Add(time.Minute).UnixMilli() { // or its clock was wrong
				return inUse(sum, "it has just been sent again")
			}
			out.Removed = append(out.Removed, sum)
			return nil
		})
		if err != nil {
			return err
		}
	}
	if err := s.catalog.Sync(); err != nil {
		return err
	}
	return documents.WriteJSON(w, out)
}
